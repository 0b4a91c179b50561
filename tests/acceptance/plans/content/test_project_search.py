"""The project search covers the latest sealed edition of each plan that the user may read."""

from __future__ import annotations

import datetime as dt
from decimal import Decimal

import pytest

from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.content import queries
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money, Place
from saanphaen.workflows.plans.content.projects.project_index import rebuild
from saanphaen.workflows.plans.content.projects.project_search import (
    ProjectFilter,
    ProjectSearch,
    ProjectTally,
    SearchScope,
    find_unindexed_editions,
    get_search_scope,
)
from saanphaen.workflows.plans.content.projects.summaries import summary_of
from saanphaen.workflows.plans.content.similarity.similar_names import find_similar_in_sealed
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document, last_edition, seal_edition
from saanphaen.workflows.plans.states import EditionState
from tests.acceptance.story import Story

PLACES = {
    "TH-52": (Place(area="520108", latitude=Decimal("18.29"), longitude=Decimal("99.49")), Place(area="5205")),
    "TH-50": (),
}


@pytest.mark.both_databases
def test_the_newest_readable_edition_of_each_plan_is_searched(story: Story) -> None:
    story.open_cycle(*PLACES)
    with story.engine.unit_of_work() as uow:
        session = uow.session
        for unit, places in PLACES.items():
            document = get_document(session, story.key(unit))
            for uid in "ab":
                with edit_working_copy(uow, document.plan_key) as copy:
                    copy.add(Item(uid=uid, body=Project(name=f"ฝายน้ำล้น {uid.upper()}", places=places)))
                    copy.add(Item(uid=f"{uid}1", parent=uid, body=Activity(money=(Money(year=2028, satang=10**12),))))
                seal_edition(session, last_edition(session, document), EditionState.DECIDED, now=uow.now)
        assert get_search_scope(session, Visibility("TH"), "nesdc@TH") == SearchScope({}, []), (
            "not before they are submitted"
        )
        for unit in PLACES:
            get_document(session, story.key(unit)).submitted_at = uow.now
        session.flush()

        assert rebuild(session) == (6, [])
        among = get_search_scope(session, Visibility("TH"), "nesdc@TH").sources
        every = ProjectSearch(session, among, ProjectFilter())
        assert (every.total(), find_unindexed_editions(session, among)) == (ProjectTally(4, 4 * 10**12), [])
        assert every.by_area() == dict.fromkeys(("50", "52"), ProjectTally(2, 2 * 10**12))
        assert sorted(ProjectSearch(session, among, ProjectFilter(area="52")).by_area("52")) == ["5201", "5205"]
        assert sorted(every.points()) == [("ฝายน้ำล้น A", 18.29, 99.49), ("ฝายน้ำล้น B", 18.29, 99.49)]
        found = ProjectSearch(session, among, ProjectFilter(text="b", area="50", min_amount=10**12)).page(
            skip=0, limit=9
        )
        assert [(one.name, among[one.sha256].document.unit) for one in found] == [("ฝายน้ำล้น B", "TH-50")]
        alike = find_similar_in_sealed(session, among, "โครงการฝายน้ำล้น B")
        assert ([one.name for one in alike], find_similar_in_sealed(session, among, "ถนนลาดยาง")) == (
            ["ฝายน้ำล้น B"] * 2 + ["ฝายน้ำล้น A"] * 2,
            [],
        )
        own = get_search_scope(session, Visibility("TH-52"), "governor@TH-52", cycle="another")
        assert (own.sources, len(own.cycles)) == ({}, 1)
        assert list(queries.working_copy(uow, document.plan_key).map_projects(summary_of)) == ["a", "b"]
        assert list(queries.working_copy(uow, document.plan_key).narrowed_to_project("b1").items) == ["b", "b1"]

        with edit_working_copy(uow, document.plan_key) as copy:
            copy.remove("a")
        seal_edition(session, last_edition(session, document), EditionState.DECIDED, now=uow.now + dt.timedelta(days=1))
        read = [
            get_search_scope(session, Visibility("TH-50"), one).sources.values()
            for one in ("governor@TH-50", "nesdc@TH")
        ]
        assert [[one.edition for one in its] for its in read] == [[3], [2]], "what follows a submission is not sent yet"
