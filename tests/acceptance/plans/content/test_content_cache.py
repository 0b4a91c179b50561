"""The cached working copy equals a freshly loaded one after every kind of change."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from sqlalchemy import update

from saanphaen.workflows.plans.content import queries
from saanphaen.workflows.plans.content.checks.findings import list_open_findings
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project, ProjectSet, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money
from saanphaen.workflows.plans.content.projects.summaries import summary_of
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from tests.acceptance.story import Story
from tests.support.plans.editions import LAMPANG
from tests.unit.plans.content.plans import WHOLE

CHANGES = (
    lambda copy: [copy.add(replace(one, unseen=True)) for one in WHOLE],
    lambda copy: copy.add(Item(uid="other", parent="set", body=Project(name="ปลูกข้าวอินทรีย์")), before="project"),
    lambda copy: copy.change("activity", Activity(money=(Money(year=2040, satang=5),))),
    lambda copy: copy.change("other", Project(name="ปลูกข้าว").with_typed_text("total", "ราว ๆ")),
    lambda copy: copy.mark_seen("chapter"),
    lambda copy: copy.move("activity", "other"),
    lambda copy: copy.change("set", ProjectSet(links=(Link(kind=Kind.GUIDELINE, uid="guideline"),))),
    lambda copy: copy.move("other", None),
    lambda copy: copy.move("indicator", "issue"),
    lambda copy: copy.remove("guideline"),
    lambda copy: copy.remove("other"),
    lambda copy: copy.change("chapter", Section(name="บทนำ")),
)


def told(content: Content) -> tuple:
    return (
        list(content.items.values()),
        list_open_findings(content),
        content.money(),
        content.items_with_unparsed_text,
        [*content.map_projects(summary_of).items()],
    )


def test_a_copy_at_hand_follows_every_change_and_none_that_was_rolled_back(story: Story) -> None:
    story.open_cycle(LAMPANG)
    key = story.key(LAMPANG)

    def at_hand() -> Content:
        with story.engine.reading() as read:
            content = queries.working_copy(read, key)
            assert told(content) == told(queries.working_copy(read, key, ContentObject.revision > 0))
            assert queries.working_copy(read, key) is content
            return content

    for change in CHANGES:
        before = at_hand()
        with story.engine.unit_of_work() as uow, edit_working_copy(uow, key) as copy:
            change(copy)
    assert at_hand().map_projects(summary_of)["project"] is before.map_projects(summary_of)["project"]

    with suppress(InterruptedError), story.engine.unit_of_work() as uow:
        with edit_working_copy(uow, key) as copy:
            copy.change("chapter", Section(name="ไม่เก็บ"))
        assert queries.working_copy(uow, key).items["chapter"].body.name == "ไม่เก็บ"
        raise InterruptedError
    with story.engine.unit_of_work() as uow, edit_working_copy(uow, key) as copy:
        copy.change("chapter", Section(name="เก็บ"))
    assert at_hand().items["chapter"].body.name == "เก็บ"

    with story.engine.unit_of_work() as uow:  # as the erasure of a name does
        uow.session.execute(update(ContentObject).values(body='{"name":"ลบ"}', revision=ContentObject.revision + 1))
    assert {one.body.name for one in at_hand().items.values()} == {"ลบ"}
