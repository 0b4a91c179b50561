"""The four inbox lists: their contents, order, pagination and counts by due date."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import pytest
from sqlalchemy import Connection, insert, select, update

from saanphaen.engine import CameLate, InvalidArgument, Named, ProcessDefinition, describe_subjects, open_database
from saanphaen.engine.search_text import fold
from saanphaen.engine.services.inbox import Inbox, InboxFilter, TaskList, Withheld
from saanphaen.engine.store import (
    DefinitionRow,
    DeploymentRow,
    InstanceRow,
    SubjectRow,
    TaskCandidateRow,
    TaskNameRow,
    TaskRow,
)
from saanphaen.engine.store.task import ANYBODY, NEVER, NO_ASSIGNEE

NOW = dt.datetime(2026, 11, 24, 2, 30, tzinfo=dt.UTC)
HOUR = dt.timedelta(hours=1)
LAMPANG, LAMPHUN = "planner@TH-52", "planner@TH-51"
DEFINITION = ProcessDefinition(1, "plan", 1, None, "Plan", "0", "plan.bpmn", NOW, "a", "", 1)


class Rows:
    """Writes task rows as the engine leaves them."""

    def __init__(self, connection: Connection) -> None:
        self.connection = connection
        self._count = 0
        for table, values in (
            (DeploymentRow, {"id": 1, "at": NOW, "author": "a", "capacity": "", "note": "", "warnings": "[]"}),
            (
                DefinitionRow,
                {"id": 1, "deployment_id": 1, "key": "plan", "version": 1, "bundle_hash": "0", "file": "plan.bpmn"}
                | {"deployed_at": NOW, "author": "a", "note": ""},
            ),
            (
                InstanceRow,
                {"id": 1, "definition_id": 1, "state": "active", "started_at": NOW, "started_by": "a", "incidents": 0}
                | {"lock_version": 1, "history_count": 0, "history_head": b""},
            ),
        ):
            connection.execute(insert(table).values(**values))

    def task(
        self, name: str, *, due: dt.datetime | None = None, groups: tuple[str, ...] = (LAMPANG,), **more: Any
    ) -> str:
        self._count += 1
        values = {
            "id": self._count,
            "instance_id": 1,
            "definition_id": 1,
            "wait_id": str(self._count),
            "part": "",
            "element_id": f"step-{name}",
            "name": name,
            "state": "assigned" if more.get("assignee") else "created",
            "due_at": due,
            "priority": 50,
            "created_at": NOW,
        }
        self.connection.execute(insert(TaskRow).values(**(values | more)))
        if values["state"] != "completed" and "completed_by" not in more:
            place = {"assignee": more.get("assignee") or NO_ASSIGNEE, "due_at": due or NEVER, "task_id": self._count}
            place |= {"definition_id": 1, "element_id": values["element_id"], "business_key": more.get("business_key")}
            for candidate in [f"g:{group}" for group in groups] or [ANYBODY]:
                self.connection.execute(insert(TaskCandidateRow).values(candidate=candidate, **place))
        self._note(str(values["element_id"]), name)
        self.describe(more.get("business_key"))
        return name

    def describe(self, key: str | None, words: str = "") -> None:
        """Note a subject, with what the host says of it."""
        known = select(SubjectRow.id).where(SubjectRow.key == key)
        if key and (words or not self.connection.execute(known).first()):
            session: Any = SimpleNamespace(connection=lambda: self.connection)
            describe_subjects(session, {key: words})

    def _note(self, element_id: str, name: str) -> None:
        table = TaskNameRow.__table__
        if not self.connection.execute(select(table).where(table.c.element_id == element_id)).first():
            row = {"definition_id": 1, "element_id": element_id, "words": fold(name)}
            self.connection.execute(insert(TaskNameRow).values(**row))


@pytest.fixture
def rows(database_url: str) -> Iterator[Rows]:
    database = open_database(database_url)
    with database.execution_options(bpm_writes=True).begin() as connection:
        yield Rows(connection)
    database.dispose()


def inbox(rows: Rows) -> Inbox:
    models = SimpleNamespace(get=lambda _connection, _id: SimpleNamespace(definition=DEFINITION))
    tx: Any = SimpleNamespace(connection=rows.connection, models=models, read_only=True)
    return Inbox(tx)


def me(**more: Any) -> InboxFilter:
    return InboxFilter(person="me", groups=frozenset({LAMPANG}), **more)


def names(rows: Rows, which: TaskList, wanted: InboxFilter | None = None) -> list[str]:
    return [task.name for task in inbox(rows).page(which, wanted or me(), limit=100).items]


def test_each_task_stands_in_the_list_where_it_belongs(rows: Rows) -> None:
    rows.task("mine", assignee="me")
    rows.task("takeable")
    rows.task("foreign", groups=(LAMPHUN,))
    rows.task("done", state="completed", completed_by="me", ended_at=NOW, business_key="plan-1")
    rows.task("with the governor", groups=("governor@TH-52",), business_key="plan-1")
    rows.task("with a colleague", assignee="you", business_key="plan-1")
    rows.task("of another plan", groups=("governor@TH-52",), business_key="plan-2")

    assert names(rows, TaskList.MINE) == ["mine"]
    assert names(rows, TaskList.TAKEABLE) == ["takeable"]
    assert names(rows, TaskList.TO_DO) == ["mine", "takeable"]
    assert names(rows, TaskList.WAITING) == ["with the governor", "with a colleague"]
    assert names(rows, TaskList.DONE) == ["done"]


def test_a_task_taken_in_another_capacity_is_not_among_mine_in_this_one(rows: Rows) -> None:
    rows.task("as governor", assignee="me", groups=("governor@TH-52",))
    rows.task("given to me by name", assignee="me", groups=())

    assert names(rows, TaskList.MINE) == ["given to me by name"]


def test_the_most_pressing_comes_first_and_those_without_a_date_last(rows: Rows) -> None:
    rows.task("never", assignee="me")
    rows.task("later", assignee="me", due=NOW + 50 * HOUR)
    rows.task("late", assignee="me", due=NOW - HOUR)
    rows.task("soon", assignee="me", due=NOW + HOUR)

    assert names(rows, TaskList.MINE) == ["late", "soon", "later", "never"]


@pytest.mark.both_databases
def test_pages_follow_each_other_without_gap_or_overlap(rows: Rows) -> None:
    wanted = [rows.task(f"dated {n}", assignee="me", due=NOW + n // 3 * HOUR) for n in range(7)]
    wanted += [rows.task(f"undated {n}", assignee="me") for n in range(5)]

    found: list[str] = []
    after: str | None = None
    while True:
        page = inbox(rows).page(TaskList.MINE, me(), limit=4, after=after)
        found += [task.name for task in page.items]
        after = page.next
        if after is None:
            break

    assert found == wanted


def test_the_archive_is_newest_first_and_pages_too(rows: Rows) -> None:
    for n in range(5):
        rows.task(f"done {n}", state="completed", completed_by="me", ended_at=NOW + n * HOUR)

    first = inbox(rows).page(TaskList.DONE, me(), limit=3)
    second = inbox(rows).page(TaskList.DONE, me(), limit=3, after=first.next)

    assert [task.name for task in (*first.items, *second.items)] == [f"done {n}" for n in (4, 3, 2, 1, 0)]
    assert second.next is None


@pytest.mark.both_databases
def test_who_still_does_such_work_finds_what_they_have_finished_of_a_subject_that_is_withheld(rows: Rows) -> None:
    done = {"state": "completed", "completed_by": "me", "ended_at": NOW, "business_key": "cycle"}
    rows.task("in this office", candidate_groups=f'["desk@TH","{LAMPANG}"]', **done)
    rows.task("in an earlier office", candidate_groups=f'["{LAMPHUN}"]', **done)
    withheld = Withheld(select(SubjectRow.key))

    assert names(rows, TaskList.DONE, me(withheld=withheld)) == ["in this office"]
    assert inbox(rows).count(TaskList.DONE, me(withheld=withheld)) == 1


@pytest.mark.both_databases
def test_counts_fall_between_the_bounds(rows: Rows) -> None:
    for hours in (-1, 1, 2, 30, 200):
        rows.task("dated", assignee="me", due=NOW + hours * HOUR)
    rows.task("undated", assignee="me")

    counts = inbox(rows).count_by_due(TaskList.MINE, me(), (NOW, NOW + 12 * HOUR, NOW + 100 * HOUR))

    assert counts == (1, 2, 1, 2)
    assert inbox(rows).count(TaskList.MINE, me()) == 6


@pytest.mark.both_databases
@pytest.mark.parametrize("through", ["subjects", "steps"])
def test_numbers_that_come_with_a_page_are_those_of_the_whole_list(
    rows: Rows, monkeypatch: pytest.MonkeyPatch, through: str
) -> None:
    rows.task("done", state="completed", completed_by="me", ended_at=NOW, business_key="plan-1")
    for hours in (-2, -1, 1, 30, 200):
        rows.task(f"{hours}", groups=(LAMPHUN,), due=NOW + hours * HOUR, business_key="plan-1")
    rows.task("undated", groups=(LAMPHUN,), business_key="plan-1")
    if through == "steps":
        monkeypatch.setattr("saanphaen.engine.services.inbox._MAX_SORTED_TASKS", 0)
    wanted, bounds = me(process_id="plan"), (NOW, NOW + 12 * HOUR, NOW + 100 * HOUR)

    read = inbox(rows)
    page = read.page(TaskList.WAITING, wanted, limit=3, bounds=bounds)

    assert [task.name for task in page.items] == ["-2", "-1", "1"]
    assert page.next is not None
    assert read.count_by_due(TaskList.WAITING, wanted, bounds) == (2, 1, 1, 2)
    assert inbox(rows).count_by_due(TaskList.WAITING, wanted, bounds) == (2, 1, 1, 2)


@pytest.mark.both_databases
@pytest.mark.parametrize(("few", "some"), [(3_000, 5_000), (0, 5_000), (0, 0)])
def test_what_waits_is_the_same_in_every_way_to_find_it(
    rows: Rows, monkeypatch: pytest.MonkeyPatch, few: int, some: int
) -> None:
    monkeypatch.setattr("saanphaen.engine.services.inbox._MAX_SORTED_TASKS", few)
    monkeypatch.setattr("saanphaen.engine.services.inbox._MAX_COMPLETED_STEPS", some)
    rows.task("done", state="completed", completed_by="me", ended_at=NOW, business_key="plan-1")
    rows.task("mine", assignee="me", due=NOW, business_key="plan-1")
    rows.task("takeable", due=NOW, business_key="plan-1")
    rows.task("of another plan", groups=(LAMPHUN,), due=NOW, business_key="plan-2")
    rows.task("of no plan", groups=(LAMPHUN,), due=NOW)
    rows.task("late", groups=(LAMPHUN,), due=NOW - HOUR, business_key="plan-1")
    rows.task("soon", assignee="you", due=NOW + HOUR, business_key="plan-1")
    rows.task("never", groups=(LAMPHUN,), business_key="plan-1")

    assert names(rows, TaskList.WAITING) == ["late", "soon", "never"]
    assert names(rows, TaskList.WAITING, me(process_id="plan")) == ["late", "soon", "never"]
    assert names(rows, TaskList.WAITING, me(text="soon")) == ["soon"]
    assert names(rows, TaskList.WAITING, me(due_from=NOW, without_due=True)) == ["soon", "never"]
    assert names(rows, TaskList.WAITING, me(due_from=NOW)) == ["soon"]
    assert inbox(rows).count_by_due(TaskList.WAITING, me(), (NOW,)) == (1, 2)
    assert inbox(rows).count(TaskList.WAITING, me(process_id="plan")) == 3


@pytest.mark.both_databases
@pytest.mark.parametrize("few", [3_000, 0])
@pytest.mark.parametrize("bounds", [(), (NOW,)])
def test_pages_of_what_waits_go_on_from_what_is_due_to_what_is_not(
    rows: Rows, monkeypatch: pytest.MonkeyPatch, few: int, bounds: tuple[dt.datetime, ...]
) -> None:
    monkeypatch.setattr("saanphaen.engine.services.inbox._MAX_SORTED_TASKS", few)
    rows.task("done", state="completed", completed_by="me", ended_at=NOW, business_key="plan-1")
    never = [rows.task(f"never {n}", groups=(LAMPHUN,), business_key="plan-1") for n in range(5)]
    dated = [rows.task(f"{n}", groups=(LAMPHUN,), due=NOW + n // 2 * HOUR, business_key="plan-1") for n in range(5)]
    wanted = me(due_from=NOW + HOUR, without_due=True)

    found: list[str] = []
    after: str | None = None
    while True:
        page = inbox(rows).page(TaskList.WAITING, wanted, limit=2, after=after, bounds=bounds)
        found += [task.name for task in page.items]
        after = page.next
        if after is None:
            break

    assert found == [*dated[2:], *never]


@pytest.mark.parametrize("few", [3_000, 0])
def test_numbers_are_those_of_the_whole_list_on_every_page(
    rows: Rows, monkeypatch: pytest.MonkeyPatch, few: int
) -> None:
    monkeypatch.setattr("saanphaen.engine.services.inbox._MAX_SORTED_TASKS", few)
    rows.task("done", state="completed", completed_by="me", ended_at=NOW, business_key="plan-1")
    for hours in (-2, -1, 1, 2, 3, None, None):
        due = None if hours is None else NOW + hours * HOUR
        rows.task(f"{hours}", groups=(LAMPHUN,), due=due, business_key="plan-1")
    read = inbox(rows)

    first = read.page(TaskList.WAITING, me(due_from=NOW, without_due=True), limit=2, bounds=(NOW,))
    read.page(TaskList.WAITING, me(due_from=NOW, without_due=True), limit=2, bounds=(NOW,), after=first.next)

    assert read.count_by_due(TaskList.WAITING, me(), (NOW,)) == (2, 5)
    assert read.count_by_due(TaskList.WAITING, me(), (NOW,), parts=[1]) == (5,)


@pytest.mark.both_databases
@pytest.mark.parametrize(("limit", "handed", "numbers"), [(99, False, [2, 4]), (2, False, [2, 3]), (99, True, [2, 5])])
def test_what_came_late_is_counted_apart_whether_a_page_was_read_or_not(
    rows: Rows, monkeypatch: pytest.MonkeyPatch, limit: int, handed: bool, numbers: list[int]
) -> None:
    monkeypatch.setattr("saanphaen.engine.services.inbox.PART_LIMIT", limit)
    rows.task("done", state="completed", completed_by="me", ended_at=NOW, business_key="plan-1")
    for came, due in ((-9, -1), (-9, -2), (0, -1), (0, -2), (0, -3), (0, -4), (0, 1)):
        rows.task("open", groups=(LAMPHUN,), due=NOW + due * HOUR, created_at=NOW + came * HOUR, business_key="plan-1")
    if handed:
        rows.task("handed", groups=("given",), assignee="you", due=NOW - HOUR, business_key="plan-2")
        given = update(TaskCandidateRow).where(TaskCandidateRow.candidate == "g:given")
        rows.connection.execute(given.values(candidate="h:me"))
    begun = select(InstanceRow.id, InstanceRow.started_at)
    kinds = [CameLate(wanted, begun) for wanted in (False, True)]
    parts = [me(due_before=NOW, came_late=kind) for kind in kinds]
    read = inbox(rows)

    read.page(TaskList.WAITING, me(), limit=2, bounds=(NOW,), apart=kinds[1])

    assert [read.count_part(TaskList.WAITING, part) for part in parts] == numbers
    assert [inbox(rows).count_part(TaskList.WAITING, part) for part in parts] == numbers
    for part, number in zip(parts, numbers, strict=True):
        read = inbox(rows)
        read.page(TaskList.WAITING, part, limit=1, bounds=(NOW,), apart=kinds[1])
        assert read.count_part(TaskList.WAITING, part) == number


def test_each_list_is_counted_up_to_its_own_limit(rows: Rows) -> None:
    for number in range(4):
        rows.task(f"{number}", assignee="me")
        rows.task(f"free {number}")

    assert inbox(rows).counts({TaskList.MINE: 2, TaskList.TAKEABLE: 9}, me()) == {
        TaskList.MINE: 3,
        TaskList.TAKEABLE: 4,
    }


@pytest.mark.parametrize(
    ("text", "found"),
    [("ยกร่าง", ["ยกร่างแผน"]), ("PLAN-1", ["ยกร่างแผน"]), ("%", []), ("_", ["with _ in it"]), ("ลำพูน", ["ลงมติ"])],
)
def test_text_is_found_in_names_keys_and_what_the_host_says_of_them(rows: Rows, text: str, found: list[str]) -> None:
    rows.task("ยกร่างแผน", assignee="me", business_key="plan-1")
    rows.task("ลงมติ", assignee="me", business_key="p2")
    rows.task("with _ in it", assignee="me")
    rows.describe("p2", "แผนพัฒนาจังหวัดลำพูน")

    assert names(rows, TaskList.MINE, me(text=text)) == found


@pytest.mark.both_databases
@pytest.mark.parametrize(("few_tasks", "few", "many"), [(3_000, 6_000, 3_000), (0, 6_000, 0), (0, 0, 3_000)])
def test_each_word_is_found_on_its_own_in_every_way_to_walk(
    rows: Rows, monkeypatch: pytest.MonkeyPatch, few_tasks: int, few: int, many: int
) -> None:
    monkeypatch.setattr("saanphaen.engine.services.inbox._MAX_SORTED_TASKS", few_tasks)
    monkeypatch.setattr("saanphaen.engine.services.inbox._MAX_TASKS_AT_STEPS", few)
    monkeypatch.setattr("saanphaen.engine.services.search.MANY_TASKS", many)
    for key, title in (("north", "แผนเชียงใหม่"), ("south", "แผนลำปาง")):
        mine = {"completed_by": "me", "candidate_groups": f'["{LAMPANG}"]'}
        rows.task(f"วางแผน {title[3:5]}", state="completed", ended_at=NOW, business_key=key, **mine)
        rows.describe(key, title)
    others = {"groups": (LAMPHUN,), "candidate_groups": f'["{LAMPHUN}"]'}
    rows.task("บันทึกการประชุม", business_key="north", assignee="you", **others)
    rows.task("บันทึกการประชุมย่อย", business_key="south", groups=("farm",), candidate_groups='["desk","farm"]')
    rows.task("กลั่นกรอง", business_key="south", words=fold("กลั่นกรองแผนน่าน"), **others)
    rows.task("ลงนาม", business_key="north", assignee="me", words=fold("ลงนามแผนน่าน"))
    named = (
        Named("สมชาย", people=frozenset({"you"})),
        Named("มาลี", people=frozenset({"me"})),
        Named("เกษตร", groups=frozenset({"farm"})),
        Named("ยุทธศาสตร์", groups=frozenset({LAMPANG})),
    )

    def found(text: str, which: TaskList = TaskList.WAITING) -> list[str]:
        listed = names(rows, which, me(text=text, named=named))
        assert inbox(rows).count(which, me(text=text, named=named)) == len(listed)
        return listed

    assert found("เชียงใหม่ บันทึกการประชุม") == found("ประชุม · เชียงใหม่") == ["บันทึกการประชุม"]
    assert found("ประชุม สมชาย") == found("สมชาย") == found("3") == found("#๓ บันทึก") == ["บันทึกการประชุม"]
    assert found("เกษตร") == found("ย่อย บันทึก") == found("ลำปาง เกษตร ประชุม") == ["บันทึกการประชุมย่อย"]
    assert found("น่าน") == found("ลำปาง น่าน กลั่น") == ["กลั่นกรอง"]
    assert found("เชียงใหม่ เกษตร") == found("ลำปาง สมชาย") == found("มาลี") == found("9" * 30) == []
    assert found("น่าน มาลี ยุทธศาสตร์", TaskList.MINE) == found("6", TaskList.MINE) == ["ลงนาม"]
    assert found("ยุทธศาสตร์ เชียงใหม่ มาลี", TaskList.DONE) == found("1", TaskList.DONE) == ["วางแผน เช"]
    assert found("สมชาย", TaskList.MINE) == found("เกษตร", TaskList.DONE) == []


@pytest.mark.both_databases
def test_a_due_window_and_a_process_narrow_the_list(rows: Rows) -> None:
    rows.task("late", assignee="me", due=NOW - HOUR)
    rows.task("later", assignee="me", due=NOW + 50 * HOUR)
    rows.task("never", assignee="me")

    assert names(rows, TaskList.MINE, me(due_before=NOW)) == ["late"]
    assert names(rows, TaskList.MINE, me(due_from=NOW, without_due=True)) == ["later", "never"]
    assert names(rows, TaskList.MINE, me(process_id="plan")) == ["late", "later", "never"]
    assert names(rows, TaskList.MINE, me(process_id="other")) == []


@pytest.mark.both_databases
@pytest.mark.parametrize(
    "after",
    [
        "x",
        "~x",
        "yesterday~1",
        "2026-13-01T00:00:00+00:00~1",
        "2026-01-01T00:00:00~1",
        "9999-12-31T23:59:59-12:00~1",
        f"~{2**63}",
    ],
)
def test_a_made_up_continuation_is_refused(rows: Rows, after: str) -> None:
    with pytest.raises(InvalidArgument, match="continuation"):
        inbox(rows).page(TaskList.MINE, me(), limit=4, after=after)
