"""Plan content is edited in a working copy, sealed on submission and continued in the next edition."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from decimal import Decimal

import pytest
from sqlalchemy import func, select, text
from sqlalchemy.exc import DBAPIError

from saanphaen.workflows.plans import commands as plans
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.commands import StaleRevision
from saanphaen.workflows.plans.content.errors import ContentBegun, ContentHasParts, ContentMisplaced, ContentRefused
from saanphaen.workflows.plans.content.models import ContentChange, ContentFile
from saanphaen.workflows.plans.content.new_plan import copying
from saanphaen.workflows.plans.content.objects.kinds import Activity, Indicator, Issue, Project, ProjectSet, Section
from saanphaen.workflows.plans.content.objects.tree import ObjectOrigin
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money, Stage, YearValue
from saanphaen.workflows.plans.content.offers.answering import take_from_edition
from saanphaen.workflows.plans.content.storage.change_log import Log
from saanphaen.workflows.plans.errors import PlanClosed, PlanNotFound, ReasonRequired
from saanphaen.workflows.plans.handover.shown_content import (
    ShownChanged,
    editions_shown_by_task,
    ensure_shown_editions_unchanged,
    selectable_editions,
)
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from tests.acceptance.story import MEETING, NESDC, UNITS, Story
from tests.support.plans.approval_steps import announce, approve, screen
from tests.support.plans.editions import LAMPANG, at_once, doing, edition


@pytest.mark.both_databases
def test_the_working_copy_is_changed_by_revision_and_keeps_a_log(story: Story) -> None:
    story.open_cycle(LAMPANG)
    do = doing(story)
    one, two = (do(commands.add, Section(name=name)).item for name in ("หนึ่ง", "สอง"))
    part = do(commands.add, Section(name="ย่อย"), parent=one.uid).item
    do(commands.add, Section(name="ศูนย์"), before=one.uid)
    do(commands.move, two.uid, parent=one.uid, before=part.uid)
    assert [item.body.name for item in do(queries.working_copy).items.values()] == ["ศูนย์", "หนึ่ง", "สอง", "ย่อย"]

    rivals = at_once(*(lambda name=name: do(commands.change, two.uid, Section(name=name), revision=1) for name in "กข"))
    saved, stale = sorted(rivals, key=lambda came: isinstance(came, Exception))
    assert isinstance(stale, StaleRevision)
    assert (stale.theirs, saved.item.revision) == (saved.item, 2)
    assert {stale.yours.name, stale.theirs.body.name} == {"ก", "ข"}
    assert do(commands.change, two.uid, saved.item.body, revision=1) == saved, "a save that comes twice"

    for refusal, verb, arguments, more in (
        (ContentMisplaced, commands.move, (one.uid,), {"parent": part.uid}),
        (ContentMisplaced, commands.move, (part.uid,), {"parent": None, "before": two.uid}),
        (ContentMisplaced, commands.add, (Activity(),), {"parent": one.uid}),
        (PlanNotFound, commands.add, (Section(),), {"parent": "none"}),
        (ContentRefused, commands.change, (one.uid, Project()), {"revision": 1}),
        (StaleRevision, commands.remove, (two.uid,), {"revision": 1}),
        (ContentHasParts, commands.remove, (one.uid,), {"revision": 1}),
    ):
        with pytest.raises(refusal):
            do(verb, *arguments, **more)
    do(commands.remove, one.uid, revision=1, with_parts=True)
    with pytest.raises(StaleRevision) as gone:
        do(commands.change, part.uid, Section(name="พิมพ์ไว้"), revision=1)
    assert (gone.value.theirs, gone.value.yours.name, len(do(queries.working_copy).items)) == (None, "พิมพ์ไว้", 1)

    with story.engine.reading() as read:
        log = Log(read.session, story.document(LAMPANG).id).latest(ContentChange.uid == two.uid)
        assert [row.act for row in log] == ["removed", "changed", "moved", "added"]
        assert (log[1].field, log[1].old, log[1].new) == ("name", "สอง", saved.item.body.name)


@pytest.mark.both_databases
def test_content_is_sealed_with_its_edition_and_a_change_begins_the_next(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    do, key = doing(story), story.key(LAMPANG)
    story.upload(LAMPANG)
    offered = do(lambda uow, key: selectable_editions(uow.session, key))
    project = do(commands.add, Project(name="ฝาย")).item
    task = story.task("draft", LAMPANG)
    with pytest.raises(ShownChanged), story.engine.unit_of_work() as uow:
        ensure_shown_editions_unchanged(uow.session, task, offered, chosen_edition=1)
    drafted, working = edition(story, 1).hash, do(queries.edition_content)
    assert do(lambda uow, _key: uow.session.scalar(select(func.count()).select_from(ContentFile))) == 0

    story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)

    sealed = do(queries.edition_content)
    assert (sealed.sealed, working.sealed, sealed.file, edition(story, 1).hash) == (True, False, working.file, drafted)
    assert (
        do(lambda uow, _key: uow.session.scalar(select(ContentFile.sha256))) == hashlib.sha256(sealed.file).hexdigest()
    )
    deciding = story.task("committee_resolution", LAMPANG)
    shown = do(lambda uow, _key: editions_shown_by_task(uow.session, deciding))
    assert do(commands.change, project.uid, project.body, revision=1).edition == 1, "nothing has changed"
    assert do(commands.change, project.uid, Project(name="อ่าง"), revision=1).edition == 2
    do(lambda uow, _key: ensure_shown_editions_unchanged(uow.session, deciding, shown))
    assert [do(queries.edition_content, n).content.items[project.uid].body.name for n in (1, 2)] == ["ฝาย", "อ่าง"]
    for statement in ("UPDATE content_file SET body = '{}'", "DELETE FROM content_change"):
        with pytest.raises(DBAPIError, match="append-only"), story.engine.unit_of_work() as uow:
            uow.session.execute(text(statement))

    story.do("committee_resolution", MEETING, "return", unit=LAMPANG, comment="แก้ชื่อ")
    (again,) = story.open(LAMPANG)
    do(commands.change, project.uid, project.body, revision=2)
    with pytest.raises(ReasonRequired, match="but a copy"):
        story.do(again, {"edition": 2, "substance_changed": False}, unit=LAMPANG)
    do(commands.change, project.uid, Project(name="ฝายน้ำล้น"), revision=3)
    story.do(again, {"edition": 2, "substance_changed": False}, unit=LAMPANG)
    with story.engine.reading() as read:
        assert [queries.edition_content(read, key, n).sealed for n in (1, 2)] == [True, True]


@pytest.mark.both_databases
def test_last_years_plan_keeps_its_ids_and_a_clusters_copy_names_its_origin(story: Story) -> None:
    story.open_cycle(LAMPANG, "NU1", year=2569)
    do, of_cluster = doing(story), doing(story, "NU1")
    issue = do(commands.add, Issue(name="น้ำ")).item
    years = (YearValue(year=2023, target=Decimal(5), actual=Decimal(4)),)
    indicator = do(commands.add, Indicator(name="น้ำ", values=years), parent=issue.uid).item
    gathering = do(commands.add, ProjectSet(name="น้ำ")).item
    links = (Link(kind=Kind.ISSUE, uid=issue.uid),)
    project = do(commands.add, Project(name="ฝาย", first_year=2023, links=links), parent=gathering.uid).item
    money = (Money(year=2023, satang=900_000), Money(year=2023, satang=8, stage=Stage.SPENT))
    activity = do(commands.add, Activity(name="ฝาย", money=money), parent=project.uid).item
    origin = ObjectOrigin(plan=story.key(LAMPANG), edition=1, uid=project.uid)
    with pytest.raises(PlanNotFound):
        of_cluster(take_from_edition, origin)
    screen(story, LAMPANG)
    story.do("close_intake", comment="ปิดรับ")
    approve(story)
    announce(story, LAMPANG)

    uid, _is_copied = of_cluster(take_from_edition, origin)
    copy, its_activity = of_cluster(queries.working_copy).subtree(uid)
    assert (copy.derived_from, its_activity.derived_from) == (origin, replace(origin, uid=activity.uid))
    assert (uid != project.uid, copy.body.links) == (True, (Link(kind=Kind.ISSUE, typed="น้ำ"),))
    with pytest.raises(PlanClosed):
        do(commands.add, Project())

    last = do(queries.edition_content).content
    story.open_cycle(LAMPANG, year=2570)
    do(plans.begin_edition)
    with pytest.raises(PlanNotFound):
        do(queries.edition_content)
    assert do(copying.carry_over) == 5
    assert do(queries.edition_content).content.items == last.items
    do(commands.mark_seen, issue.uid)
    assert [item.unseen for item in do(queries.working_copy).items.values()] == [False, True, True, True, True]
    with pytest.raises(ContentBegun):
        do(copying.carry_over)

    with story.engine.unit_of_work(NESDC) as uow:
        units = [unit for unit in UNITS if unit.unit == LAMPANG]
        new = NewCycle(fiscal_year=2571, kind=CycleKind.NEW_PLAN, plan_from=2571, plan_to=2575, units=units)
        story.cycle = plans.open_cycle(uow, new)
    story.to_circular()
    do(copying.carry_over)
    moved = do(queries.working_copy).items
    assert (moved[project.uid].body.first_year, moved[activity.uid].body.money) == (
        2028,
        (Money(year=2028, satang=900_000),),
    )
    assert [(one.year, one.actual, one.target) for one in moved[indicator.uid].body.values] == [
        (2023, 4, None),
        (2028, None, 5),
    ]
