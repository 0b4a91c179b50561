"""List queries filter, sort and paginate without gaps, even while rows are added and removed."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

import pytest
from sqlalchemy import text

from saanphaen.engine import (
    SYSTEM,
    Actor,
    InboxFilter,
    InvalidArgument,
    TaskFilter,
    TaskList,
    TaskNotFound,
    open_database,
)
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver

PLANNERS = ["planner@TH-50", "planner@TH-51", "planner@TH-52"]
ANN, BOB = Actor("ann", groups=PLANNERS), Actor("bob", groups=PLANNERS)


@pytest.fixture
def board(driver: Driver) -> Driver:
    """Twelve runs: provinces take turns, due dates differ, every fourth has none."""
    driver.deploy(process("p").start().user_task("work", groups="= group", due="= due", name="ร่างแผน").end())
    driver.deploy(process("q").start().user_task("other").end())
    for number in range(12):
        due = None if number % 4 == 3 else f"2026-02-{(number * 7) % 28 + 1:02d}"
        group = f"planner@TH-5{number % 3}"
        driver.start("p", {"group": group, "due": due}, f"key-{number}")
    driver.start("q")
    return driver


def test_a_pool_holds_what_its_groups_may_take(board: Driver) -> None:
    lampang = board.engine.tasks(candidate_groups=["planner@TH-52"])

    assert [task.business_key for task in lampang] == ["key-2", "key-5", "key-8", "key-11"]
    assert {group for task in lampang for group in task.candidate_groups} == {"planner@TH-52"}


@pytest.mark.both_databases
@pytest.mark.parametrize(("unassigned", "expected"), [(False, [1, 3, 4]), (True, [3, 4, 6])])
def test_a_pools_first_page_has_its_oldest_open_tasks(board, unassigned, expected):
    tasks = board.engine.tasks()
    board.engine.complete(tasks[0].id)
    board.engine.claim(tasks[1].id, BOB)
    wanted = TaskFilter(candidate_groups=["planner@TH-50", "planner@TH-51"], unassigned=unassigned)

    with board.engine.reading() as reading:
        assert [task.id for task in reading.tasks.find(wanted, limit=3)] == [tasks[place].id for place in expected]


def test_an_actor_sees_what_they_have_and_what_they_may_take(board: Driver) -> None:
    ann = Actor("ann", groups=frozenset({"planner@TH-50"}))
    taken = board.engine.tasks(candidate_groups=["planner@TH-51"])[0]
    board.engine.assign(taken.id, "ann", SYSTEM)
    board.engine.claim(board.engine.tasks(candidate_groups=["planner@TH-50"])[0].id, BOB)

    found = board.engine.tasks(actor=ann, process_id="p")

    assert [task.business_key for task in found] == ["key-1", "key-3", "key-6", "key-9"]


@pytest.mark.parametrize("order", ["created", "due"])
def test_pages_join_to_the_whole_list(board: Driver, order: str) -> None:
    whole = [task.id for task in board.engine.tasks(order=order)]

    paged: list[str] = []
    while page := board.engine.tasks(order=order, limit=5, after=paged[-1] if paged else None):
        paged += [task.id for task in page]

    assert paged == whole
    assert len(whole) == 13


def test_the_most_urgent_come_first_and_those_without_due_date_last(board: Driver) -> None:
    due = [task.due_at for task in board.engine.tasks(order="due")]

    known = [moment for moment in due if moment is not None]
    assert known == sorted(known)
    assert due == known + [None] * (len(due) - len(known))


@pytest.mark.both_databases
def test_tasks_are_counted_as_they_are_listed(board: Driver) -> None:
    with board.engine.reading() as reading:
        tasks = reading.tasks
        limit = dt.datetime(2026, 2, 10, tzinfo=dt.UTC)
        for wanted in (
            TaskFilter(),
            TaskFilter(process_id="p"),
            TaskFilter(due_before=limit),
            TaskFilter(due_from=limit, process_id="p"),
            TaskFilter(without_due=True),
            TaskFilter(unassigned=True, candidate_groups=["planner@TH-50", "planner@TH-51"]),
            TaskFilter(business_key="key-3"),
            TaskFilter(name_contains="แผน"),
            TaskFilter(element_id="other"),
            TaskFilter(candidate_user="nobody"),
        ):
            assert tasks.count(wanted) == len(tasks.find(wanted))


def test_an_archive_lists_what_a_person_finished_newest_first(board: Driver) -> None:
    finished = []
    for task in board.engine.tasks(process_id="p", limit=3):
        board.clock.advance(minutes=1)
        board.engine.complete(task.id, {}, ANN)
        finished.insert(0, task.id)

    with board.engine.reading() as reading:
        archive = reading.tasks.find(TaskFilter(completed_by="ann"), order="ended")

    assert [task.id for task in archive] == finished


@pytest.mark.both_databases
def test_what_somebody_has_handed_on_waits_among_what_others_have_until_it_is_done(board: Driver) -> None:
    ann, bounds = (
        InboxFilter(person="ann", groups=frozenset({"planner@TH-50"})),
        (dt.datetime(2026, 2, 10, tzinfo=dt.UTC),),
    )
    dated, undated = (
        next(task for task in board.engine.tasks() if task.business_key == key) for key in ("key-0", "key-3")
    )
    for task in (dated, undated):
        board.engine.claim(task.id, ANN)
        board.engine.assign(task.id, "bob", "ann")
    board.engine.assign(undated.id, "eve", "bob")

    def waiting(**wanted: object) -> tuple[list[str | None], int, tuple[int, ...]]:
        with board.engine.reading() as read:
            asked = replace(ann, **wanted)
            first = read.inbox.page(TaskList.WAITING, asked, limit=1, bounds=bounds)
            rest = read.inbox.page(TaskList.WAITING, asked, limit=9, after=first.next).items if first.next else ()
            found = [task.business_key for task in (*first.items, *rest)]
            numbers = read.inbox.count_by_due(TaskList.WAITING, asked, bounds)
            return found, read.inbox.count(TaskList.WAITING, asked), numbers

    assert waiting() == (["key-0", "key-3"], 2, (1, 1))
    assert waiting(task_id=dated.id)[0] == ["key-0"]
    board.engine.complete(dated.id, {}, BOB)
    assert waiting() == (["key-3"], 1, (0, 1))
    board.engine.assign(undated.id, "ann", "eve")
    assert waiting() == ([], 0, (0, 0))


def test_pages_are_bounded_and_nonsense_is_refused(board: Driver) -> None:
    board.configure(page_limit=4)

    assert len(board.engine.tasks(limit=1_000_000)) == 4
    for wrong in ({"limit": 0}, {"order": "best"}):
        with pytest.raises(InvalidArgument):
            board.engine.tasks(**wrong)
    with pytest.raises(TaskNotFound):
        board.engine.tasks(after="999999")


def test_runs_are_found_by_what_people_know_of_them(board: Driver) -> None:
    assert [run.business_key for run in board.engine.instances(business_key="key-7")] == ["key-7"]
    assert len(board.engine.instances(process_id="p", version=1)) == 12
    assert board.engine.instances(process_id="p", version=2) == []
    board.engine.cancel(board.engine.instances(business_key="key-7")[0].id, reason="withdrawn")

    assert len(board.engine.instances(process_id="p", state="active")) == 11
    with board.engine.reading() as reading:
        (counts,) = reading.instances.count_by_version("p").values()
    assert counts == {"active": 11, "cancelled": 1, "incidents": 0}


@pytest.mark.parametrize(
    ("query", "index"),
    [
        (
            "SELECT id FROM bpm_job WHERE state = 'waiting' AND NOT held AND kind <> 'external' AND due_at <= '2026' ORDER BY due_at, id LIMIT 9",
            "ix_bpm_job_due",
        ),
        (
            "SELECT id FROM bpm_task WHERE state IN ('created', 'assigned') AND assignee = 'ann' ORDER BY due_at",
            "ix_bpm_task_open_assignee",
        ),
        ("SELECT id FROM bpm_task WHERE instance_id = 5", "instance_id"),
        ("SELECT task_id FROM bpm_task_candidate WHERE candidate IN ('g:a', 'g:b')", "PRIMARY KEY"),
        (
            "SELECT id FROM bpm_message WHERE state = 'buffered' AND name = 'm' AND correlation_key = 'k' ORDER BY id",
            "ix_bpm_message_buffered",
        ),
        (
            "SELECT id FROM bpm_subscription WHERE kind = 'message' AND name = 'm' AND correlation_key = 'k'",
            "ix_bpm_subscription_name",
        ),
        ("SELECT id FROM bpm_process_instance WHERE parent_id = 5", "ix_bpm_process_instance_parent_id"),
        ("SELECT * FROM bpm_history WHERE instance_id = 5 AND seq > 3 ORDER BY seq", "PRIMARY KEY"),
    ],
)
def test_growing_queries_use_their_index(sqlite_url: str, query: str, index: str) -> None:
    engine = open_database(sqlite_url)
    with engine.connect() as connection:
        plan = " ".join(row.detail for row in connection.execute(text(f"EXPLAIN QUERY PLAN {query}")))
    engine.dispose()

    assert index in plan
    assert "SCAN" not in plan


@pytest.mark.both_databases
def test_the_list_of_instances_may_exceed_the_databases_limits_on_parameters(board):
    first, second, *_ = board.engine.tasks()
    unknown = map(str, range(1_000, 301_000))
    wanted = TaskFilter(instance_ids=[second.instance_id, *unknown, first.instance_id, first.instance_id])

    with board.engine.reading() as uow:
        assert uow.tasks.find(wanted) == [first, second]
        assert uow.tasks.find(TaskFilter(instance_ids=[])) == []
