"""Each escalation level notifies each person once and never early, and delayed reminders are marked as such."""

from __future__ import annotations

import datetime as dt
import threading
from collections import Counter

import pytest
from sqlalchemy import select

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.core.calendar import HolidayKind, SeedHoliday, add_holidays, day_of, end_of, moment_of
from saanphaen.workflows.notifications.delivery.log import LogFilter, find_deliveries
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.organization.models import Person
from tests.integration.deadlines.due_dates.conftest import DUE, GOVERNOR, HEAD, PLANNER, Clockwork

MINUS_5 = dt.date(2026, 1, 12)
MINUS_1 = dt.date(2026, 1, 16)
PLUS_1 = dt.date(2026, 1, 20)
PLUS_3 = dt.date(2026, 1, 22)
PLUS_5 = dt.date(2026, 1, 26)
SOON = [("due_soon", -5), ("due_soon", -1)]
OPENS = dt.time(8, 30)


def test_no_level_is_climbed_a_second_early(clockwork: Clockwork) -> None:
    clockwork.begin()

    before = clockwork.at(MINUS_5, "08:29:59")
    nobody = clockwork.told("ann")
    then = clockwork.at(MINUS_5, "08:30:00")

    assert (before, nobody) == (0, [])
    assert then == 1
    assert clockwork.told("ann") == [("due_soon", -5)]


def test_each_level_tells_those_whom_the_policy_names(clockwork: Clockwork) -> None:
    clockwork.begin()

    for day in (MINUS_5, MINUS_1, DUE, PLUS_1, PLUS_3, PLUS_5, PLUS_5 + dt.timedelta(days=60)):
        clockwork.at(day)

    assert clockwork.told("ann") == clockwork.told("bob") == [*SOON, ("due_today", 0), ("overdue", 1)]
    assert clockwork.told("head") == [("overdue_below", 1)]
    assert clockwork.told("governor") == [("overdue_below", 3)]
    assert clockwork.told("desk") == [("overdue_below", 5)]
    assert [escalation_level["rung"] for escalation_level in clockwork.escalation_levels()] == [-5, -1, 0, 1, 3, 5]
    assert clockwork.clock().next_at is None


def test_a_message_has_the_facts_of_its_task(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.driver.engine.claim(clockwork.driver.task("draft").id, "ann")

    clockwork.at(PLUS_3, "08:31")

    facts = clockwork.messages("governor")[-1].facts
    assert facts["task_id"] == clockwork.driver.task("draft").id
    assert (facts["name"], facts["unit"], facts["due"]) == ("ยกร่างแผน", "TH-52", end_of(DUE).isoformat())
    assert (facts["rung"], facts["working_days_late"], facts["late_seconds"]) == (3, 3, 60)
    assert (facts["as"], facts["group"], facts["assignee"]) == ("role:governor", GOVERNOR, "ann")


def test_who_gets_a_task_late_is_told_the_days_that_are_left(clockwork: Clockwork) -> None:
    clockwork.begin("working-days:3")

    clockwork.driver.engine.run_due()

    (message,) = clockwork.messages("ann")
    assert (message.facts["rung"], message.facts["working_days_left"]) == (-5, 3)


def test_who_has_the_task_is_told_instead_of_all_who_may_take_it(clockwork: Clockwork) -> None:
    clockwork.begin()
    task = clockwork.driver.task("draft").id

    clockwork.driver.engine.claim(task, "ann")
    clockwork.at(MINUS_5)
    clockwork.driver.engine.assign(task, "bob", "ann")
    clockwork.at(DUE)
    clockwork.driver.engine.release(task, "bob")
    clockwork.at(PLUS_1)

    assert clockwork.told("ann") == [*SOON, ("overdue", 1)]
    assert clockwork.told("bob") == [("due_soon", -1), ("due_today", 0), ("overdue", 1)]


def test_for_a_position_that_nobody_holds_the_one_above_is_told(clockwork: Clockwork) -> None:
    clockwork.office.holders[PLANNER] = []
    clockwork.office.holders[HEAD] = []
    clockwork.begin()

    clockwork.at(MINUS_5)
    clockwork.at(PLUS_1)

    assert clockwork.told("governor") == [*SOON, ("due_today", 0), ("overdue_below", 1)]


def test_a_person_in_two_parts_is_told_once(clockwork: Clockwork) -> None:
    clockwork.office.holders[HEAD] = ["ann"]
    clockwork.begin()

    clockwork.at(PLUS_1)

    assert clockwork.told("ann") == [*SOON, ("due_today", 0), ("overdue", 1)]


def test_a_level_for_which_there_is_nobody_is_kept_and_the_policy_goes_on(
    clockwork: Clockwork, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level("INFO")
    clockwork.office.holders.clear()
    clockwork.begin()

    clockwork.at(MINUS_5)
    clockwork.office.holders[PLANNER] = ["ann"]
    clockwork.at(DUE)

    assert [escalation_level["told"] for escalation_level in clockwork.escalation_levels()] == [
        {},
        {"ann": "owner"},
        {"ann": "owner"},
    ]
    assert "rung_without_anybody" in caplog.text


def test_an_outage_of_a_week_is_caught_up_once_in_order_and_says_how_late(clockwork: Clockwork) -> None:
    clockwork.begin()
    back = moment_of(dt.date(2026, 1, 21), dt.time(10, 0))

    clockwork.driver.run_due_at(back)
    clockwork.driver.restart()
    clockwork.driver.run_due_at(back + dt.timedelta(minutes=1))

    assert clockwork.told("ann") == [*SOON, ("due_today", 0), ("overdue", 1)]
    late = [line.at - line.planned_at for line in clockwork.clock().history if line.planned_at is not None]
    assert late == [back - moment_of(day, OPENS) for day in (MINUS_5, MINUS_1, DUE, PLUS_1)]


@pytest.mark.parametrize(("time", "is_in_summary"), [("08:30", True), ("10:00", False)])
def test_a_reminder_on_the_due_day_joins_the_morning_summary_unless_it_comes_after_it(
    clockwork: Clockwork, time: str, *, is_in_summary: bool
) -> None:
    with clockwork.driver.engine.unit_of_work("boss") as uow:
        uow.session.add(Person(id="ann", name="ann", email="ann@example.go.th"))
    clockwork.begin()

    clockwork.at(DUE, time)

    with clockwork.driver.engine.reading() as read:
        (delivery,) = read.session.scalars(select(Delivery))
        assert (delivery.kind, delivery.digest, day_of(delivery.due_at)) == ("due_today", is_in_summary, DUE)


def test_levels_that_are_due_together_send_each_person_one_email(clockwork: Clockwork) -> None:
    people = ["ann", "governor", "head"]
    clockwork.office.holders[HEAD].append("governor")
    with clockwork.driver.engine.unit_of_work("boss") as uow:
        uow.session.add_all(Person(id=name, name=name, email=f"{name}@example.go.th") for name in people)
    clockwork.begin()

    clockwork.at(PLUS_3)

    with clockwork.driver.engine.reading() as read:
        emailed = {delivery.notification_id for delivery in find_deliveries(read.session, LogFilter())}
    assert clockwork.told("governor") == [("overdue_below", 1)]
    assert clockwork.messages("governor")[0].facts["working_days_late"] == 3
    assert emailed == {clockwork.messages(name)[-1].id for name in people}


@pytest.mark.parametrize(("is_superior_by", "levels"), [(PLUS_1, [1]), (PLUS_3, [3])])
def test_a_governor_who_is_also_the_superior_hears_of_a_delay_once(
    clockwork: Clockwork, is_superior_by, levels
) -> None:
    clockwork.begin()

    for day in (PLUS_1, PLUS_3, PLUS_5):
        if day == is_superior_by:
            clockwork.office.holders[HEAD] = ["governor"]
        clockwork.at(day)

    assert [level for _kind, level in clockwork.told("governor")] == levels
    assert clockwork.told("desk") == [("overdue_below", 5)]


def test_more_time_brings_no_reminder_whose_day_has_passed(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.at(PLUS_1)
    before = clockwork.told("ann")

    clockwork.set_due(end_of(dt.date(2026, 1, 23)))
    clockwork.at(PLUS_1, "09:00")
    at_once = clockwork.told("ann")
    clockwork.at(PLUS_3)

    assert at_once == before
    assert clockwork.told("ann") == [*before, ("due_soon", -1)]


def test_a_task_is_counted_once_at_the_bell_however_often_it_was_told(clockwork: Clockwork) -> None:
    clockwork.begin()

    clockwork.driver.run_due_at(moment_of(dt.date(2026, 1, 21), dt.time(10, 0)))

    unread = [message.facts["rung"] for message in clockwork.messages("ann") if message.read_at is None]
    assert unread == [1], "the newest reminder stands for those before it"


def test_a_host_clock_that_is_set_back_repeats_nothing_and_fires_nothing_early(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.at(DUE)

    for day in (MINUS_5, dt.date(2026, 1, 6), MINUS_5, DUE):
        clockwork.at(day)
    clockwork.at(PLUS_1, "08:29:59")
    before = clockwork.told("ann")
    clockwork.at(PLUS_1)

    assert before == [*SOON, ("due_today", 0)]
    assert clockwork.told("ann") == [*before, ("overdue", 1)]


def test_a_deadline_that_begins_late_tells_only_the_newest_level_of_those_passed(clockwork: Clockwork) -> None:
    clockwork.begin(due="2026-01-06")  # tomorrow

    clockwork.driver.engine.run_due()
    clockwork.at(dt.date(2026, 1, 6))

    assert clockwork.told("ann") == [("due_soon", -1), ("due_today", 0)]


def test_what_an_outage_has_left_does_not_ring_on_a_saturday_night(clockwork: Clockwork) -> None:
    clockwork.begin(due="2026-01-16")  # a Friday

    clockwork.at(dt.date(2026, 1, 17), "00:05")
    assert clockwork.told("ann") == []

    clockwork.at(dt.date(2026, 1, 19))
    assert clockwork.told("ann")[-1] == ("overdue", 1)


def test_a_deadline_that_begins_overdue_climbs_from_the_day_on_which_it_came(clockwork: Clockwork) -> None:
    clockwork.begin(due="2025-12-01")

    clockwork.driver.engine.run_due()

    assert (clockwork.told("desk"), clockwork.told("ann")) == ([], [("due_today", 0)])
    facts = clockwork.messages("ann")[0].facts
    assert facts["late_seconds"] == 0, "it was told as soon as there was a clock"
    assert (facts["came_late"], facts["working_days_late"]) == (True, 0)


def test_a_moved_due_date_moves_the_policy(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.at(DUE)

    clockwork.set_due(end_of(dt.date(2026, 2, 27)))
    clockwork.at(PLUS_3)
    quiet = clockwork.told("ann")
    clockwork.at(dt.date(2026, 2, 20))

    assert quiet == [*SOON, ("due_today", 0)]
    assert clockwork.told("ann") == [*quiet, ("due_soon", -5)]
    assert clockwork.told("head") == []


def test_a_due_date_that_is_moved_and_moved_back_tells_no_level_twice(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.at(DUE)

    clockwork.set_due(end_of(dt.date(2026, 2, 27)))
    clockwork.set_due(end_of(DUE))
    clockwork.driver.engine.run_due()
    clockwork.at(PLUS_1)

    assert clockwork.told("ann") == [*SOON, ("due_today", 0), ("overdue", 1)]


def test_a_task_done_in_time_is_told_nothing_more(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.at(MINUS_5)

    clockwork.driver.complete("draft")
    clockwork.at(PLUS_3)

    assert [escalation_level["rung"] for escalation_level in clockwork.escalation_levels()] == [-5]


def test_what_was_told_of_a_task_that_is_done_needs_no_reading_and_does_not_leave(clockwork: Clockwork) -> None:
    engine = clockwork.driver.engine
    with engine.unit_of_work("boss") as uow:
        uow.session.add(Person(id="ann", name="ann", email="ann@example.go.th"))
    clockwork.begin()
    clockwork.begin()
    done, open_ = engine.tasks(element_id="draft")
    clockwork.at(MINUS_5)

    engine.complete(done.id)

    assert [(m.facts["task_id"], m.read_at is None) for m in clockwork.messages("ann")] == [
        (done.id, False),
        (open_.id, True),
    ]
    with engine.reading() as read:
        left = {delivery.notification_id: delivery.trouble for delivery in find_deliveries(read.session, LogFilter())}
    assert [left[message.id] for message in clockwork.messages("ann")] == ["over", ""]


def test_a_suspended_run_is_still_due(clockwork: Clockwork) -> None:
    run = clockwork.begin()
    clockwork.driver.engine.suspend(run.id)

    clockwork.at(MINUS_5)

    assert clockwork.told("ann") == [("due_soon", -5)]


def test_days_off_before_the_due_day_move_its_reminder_forward(clockwork: Clockwork) -> None:
    clockwork.begin(due="2026-04-17")  # after Songkran, 13-15 April

    clockwork.at(dt.date(2026, 4, 7), "08:29")
    early = clockwork.told("ann")
    clockwork.at(dt.date(2026, 4, 7))

    assert early == []
    assert clockwork.told("ann") == [("due_soon", -5)]


def test_a_due_day_on_which_offices_are_closed_is_told_on_the_working_day_before(clockwork: Clockwork) -> None:
    clockwork.begin(due="2026-01-18")  # a Sunday

    clockwork.at(dt.date(2026, 1, 16))

    assert clockwork.told("ann")[-1] == ("due_today", 0)


def test_a_level_is_not_told_early_when_days_off_were_announced_since(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.at(DUE)
    with clockwork.driver.engine.unit_of_work() as uow:
        special = SeedHoliday(PLUS_1, "วันหยุดพิเศษ", HolidayKind.SPECIAL, area="TH-52")
        add_holidays(uow.session, [special], actor="admin", note="special", now=uow.now)

    clockwork.at(PLUS_1)
    held = clockwork.told("head")
    clockwork.at(PLUS_1 + dt.timedelta(days=1))

    assert held == []
    assert clockwork.told("head") == [("overdue_below", 1)]


def test_a_batch_that_fails_is_undone_and_told_once_when_it_can_be(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.office.broken = True
    clockwork.at(MINUS_5)
    undone = (clockwork.told("ann"), clockwork.escalation_levels(), clockwork.clock().next_level)

    clockwork.office.broken = False
    clockwork.at(MINUS_5, "09:00")

    assert undone == ([], [], -5)
    assert clockwork.told("ann") == [("due_soon", -5)]


def test_the_worker_is_told_when_the_next_level_is_due(clockwork: Clockwork) -> None:
    clockwork.begin()

    assert clockwork.driver.engine.earliest_due() == moment_of(MINUS_5, OPENS)


@pytest.mark.both_databases
def test_the_purge_costs_what_is_due_not_what_is_waiting(clockwork: Clockwork) -> None:
    clockwork.begin()
    seen: list[str] = []

    with clockwork.driver.engine.unit_of_work() as uow:
        connection = uow.session.connection()
        lite = connection.dialect.name == "sqlite"
        if not lite:
            connection.exec_driver_sql("SET LOCAL enable_seqscan = off")
        for question in (
            "SELECT min(next_at) FROM clock_clock WHERE next_at IS NOT NULL",
            "SELECT * FROM clock_clock WHERE next_at IS NOT NULL AND next_at <= '2026-01-01' ORDER BY next_at, id LIMIT 9",
        ):
            plan = connection.exec_driver_sql(f"EXPLAIN {'QUERY PLAN ' if lite else ''}{question}")
            seen.append(" ".join(str(row) for row in plan))

    assert all("ix_clock_clock_next" in plan for plan in seen), seen
    assert not any("TEMP B-TREE" in plan or "Sort" in plan for plan in seen), seen


@pytest.mark.both_databases
def test_two_workers_tell_each_level_to_each_person_exactly_once(clockwork: Clockwork) -> None:
    clocks = 150
    clockwork.deploy()
    with clockwork.driver.engine.unit_of_work() as uow:
        for number in range(clocks):
            uow.instances.start("p", {"unit": "TH-52"}, f"run {number}")
    clockwork.driver.clock.set(moment_of(PLUS_3, OPENS))
    ports = clockwork.driver.ports
    workers = [ProcessEngine.open(clockwork.driver.url, clock=clockwork.driver.clock, ports=ports) for _ in range(2)]
    threads = [threading.Thread(target=worker.run_due) for worker in workers]

    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    for worker in workers:
        worker.close()
    clockwork.driver.engine.run_due()

    climbed = Counter(
        (escalation_level["clock"], escalation_level["rung"]) for escalation_level in clockwork.escalation_levels()
    )
    assert set(climbed.values()) == {1}
    assert len(climbed) == 5 * clocks
    with clockwork.driver.engine.reading() as read:
        told = read.session.connection().exec_driver_sql(
            "SELECT person_id, count(*), count(DISTINCT key) FROM note_notification GROUP BY person_id"
        )
        assert {row[0]: (row[1], row[2]) for row in told} == {
            "ann": (4 * clocks, 4 * clocks),
            "bob": (4 * clocks, 4 * clocks),
            "head": (clocks, clocks),
            "governor": (clocks, clocks),
        }


def test_a_chain_of_positions_that_goes_in_a_circle_ends(clockwork: Clockwork) -> None:
    clockwork.office.holders.clear()
    clockwork.office.above[GOVERNOR] = PLANNER
    clockwork.begin()

    clockwork.at(PLUS_3)

    assert [escalation_level["told"] for escalation_level in clockwork.escalation_levels()] == [{}, {}, {}, {}, {}]
