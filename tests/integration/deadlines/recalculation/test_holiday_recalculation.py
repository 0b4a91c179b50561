"""A new holiday recalculates each open period-based due date once, and leaves dates set by an order unchanged."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.engine import Actor, JobKind, NotAuthorized
from saanphaen.workflows.core.calendar import (
    BANGKOK,
    CalendarChange,
    DueDates,
    HolidayKind,
    Hours,
    SeedHoliday,
    UnitCalendar,
    end_of,
    moment_of,
    write_statutory_wait,
)
from saanphaen.workflows.core.calendar.errors import HolidayNotFound, HolidayRefused
from saanphaen.workflows.core.places.errors import UnknownUnit
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.deadlines.due_dates.extensions import Order, Orders
from saanphaen.workflows.deadlines.recalculation import job, preview
from saanphaen.workflows.deadlines.recalculation.commands import NoteRequired
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.plans.schedule.due_dates import CycleDueDates
from tests.integration.deadlines.due_dates.conftest import DUE, PLANNER, areas_of
from tests.integration.deadlines.recalculation.conftest import SPECIAL, Announcements
from tests.support.engine.bpmn import process

DAY_LATER = DUE + dt.timedelta(days=1)


def test_an_open_due_date_moves_with_its_task_and_says_why(office: Announcements) -> None:
    run = office.begin()

    office.announce()

    clock = office.clock()
    assert (clock.due, clock.original_due) == (end_of(DAY_LATER), end_of(DUE))
    assert office.driver.task("draft").due_at == end_of(DAY_LATER)
    moved = clock.history[-1]
    assert (moved.kind, moved.old_due, moved.reason) == ("moved", end_of(DUE), "ประกาศวันหยุดพิเศษ")
    assert moved.order_ref == "มติคณะรัฐมนตรีเมื่อวันที่ 6 มกราคม 2569"
    assert office.driver.kinds(run)[-1] == "task_due_changed"


def test_a_step_of_a_cycle_without_a_calendar_is_counted_and_follows_too(office: Announcements) -> None:
    office.driver.plug(calendar=CycleDueDates(DueDates(areas_of)))
    office.begin("cycle:draft", cycle="FY2570-REV")
    opened = office.clock()

    office.announce()

    assert (opened.due, opened.period, opened.period_from) == (
        end_of(DUE),
        "working-days:10@TH-52",
        dt.date(2026, 1, 5),
    )
    assert office.clock().due == office.driver.task("draft").due_at == end_of(DAY_LATER)


@pytest.mark.both_databases
def test_withdrawing_the_day_brings_the_due_date_back(office: Announcements) -> None:
    office.begin()
    office.announce()
    (number,) = office.rows("SELECT max(id) FROM cal_holiday")[0]

    office.change(CalendarChange(withdraw=[number]), note="ยกเลิก")

    assert office.clock().due == end_of(DUE)
    assert [line.kind for line in office.clock().history] == ["opened", "moved", "moved"]


@pytest.mark.both_databases
def test_a_statutory_wait_whose_last_day_becomes_a_holiday_lasts_a_day_longer(office: Announcements) -> None:
    office.driver.configure(zone=BANGKOK).plug(working_days=UnitCalendar(areas_or_nation))
    engine = office.driver.engine
    midnight = moment_of(SPECIAL + dt.timedelta(days=1), dt.time())
    for name, time in (("statutory", write_statutory_wait(9)), ("fixed", midnight.isoformat())):
        office.driver.deploy(process(name).start().catch("wait", date=time).end())
    cases = (("statutory", "TH-52"), ("statutory", "TH-51"), ("fixed", "TH-52"))
    for name, unit in cases:
        engine.start(name, {"unit": unit})

    office.announce(area="TH-52")
    office.driver.pass_time(minutes=2)

    with engine.reading() as read:
        times = [timer.due_at for timer in read.jobs.find(kind=JobKind.TIMER)]
    assert times == [midnight + dt.timedelta(days=1), midnight, midnight]


def test_a_due_date_that_an_order_has_set_stays(office: Announcements) -> None:
    office.begin()
    office.set_due(end_of(DAY_LATER), reason="อุทกภัย", order_ref="ว 9")

    office.announce()

    assert office.clock().due == end_of(DAY_LATER)
    assert len(office.clock().history) == 2


def test_what_is_set_for_the_day_itself_runs_to_the_next_working_day_and_back(office: Announcements) -> None:
    office.begin()
    office.set_due(end_of(SPECIAL), reason="ตามปฏิทิน", order_ref="ว 9")
    change = CalendarChange(add=[SeedHoliday(SPECIAL, "วันหยุดพิเศษ", HolidayKind.SPECIAL)])
    with office.driver.engine.reading() as read:
        seen = preview(read.session, change, areas_of=areas_of, now=read.now)

    office.announce(area="TH-51")
    elsewhere = office.clock().due
    office.announce()
    moved = office.clock().due
    (number,) = office.rows("SELECT max(id) FROM cal_holiday")[0]
    office.change(CalendarChange(withdraw=[number]), note="ยกเลิก")

    assert [clock.due for clock in seen.moved] == [end_of(SPECIAL + dt.timedelta(days=1))]
    assert (elsewhere, moved) == (end_of(SPECIAL), end_of(SPECIAL + dt.timedelta(days=1)))
    assert office.clock().due == end_of(SPECIAL)


def test_what_an_order_has_set_for_a_day_off_stays_when_that_gets_another_name(office: Announcements) -> None:
    office.begin()
    office.announce()
    office.driver.pass_time(minutes=2)
    office.set_due(end_of(SPECIAL), reason="ตามคำสั่ง", order_ref="ว 9")
    (number,) = office.rows("SELECT max(id) FROM cal_holiday")[0]

    office.change(
        CalendarChange(withdraw=[number], add=[SeedHoliday(SPECIAL, "วันหยุดราชการกรณีพิเศษ", HolidayKind.SPECIAL)])
    )

    assert office.clock().due == end_of(SPECIAL)


def test_what_an_order_has_set_for_a_day_off_stays_when_that_becomes_one_of_a_province_too(
    office: Announcements,
) -> None:
    office.begin()
    office.announce()
    office.driver.pass_time(minutes=2)
    office.set_due(end_of(SPECIAL), reason="ตามคำสั่ง", order_ref="ว 9")

    office.announce(area="TH-52")

    assert office.clock().due == end_of(SPECIAL)


def test_a_day_off_that_is_announced_in_a_pause_takes_nothing_of_what_was_left(office: Announcements) -> None:
    office.begin()
    task, orders = office.driver.task("draft").id, Orders(areas_of)
    flood = Order(number="1", dated=dt.date(2026, 1, 5), authority="ก.น.บ.", reason="อุทกภัย")
    office.at(dt.date(2026, 1, 12))
    with office.driver.engine.unit_of_work() as uow:
        orders.pause(uow, task, flood)
    office.announce()
    office.at(dt.date(2026, 2, 2))

    with office.driver.engine.unit_of_work() as uow:
        due = orders.resume(uow, task, flood)

    assert due == end_of(dt.date(2026, 2, 9)), "five working days"


def test_a_day_off_of_another_province_moves_nothing(office: Announcements) -> None:
    office.begin()

    office.announce(area="TH-51")

    assert office.clock().due == end_of(DUE)
    assert office.rows("SELECT seen, moved FROM recount_run") == [(1, 0)]


def test_the_due_date_of_a_suspended_run_moves_too(office: Announcements) -> None:
    run = office.begin()
    office.driver.engine.suspend(run.id)

    office.announce()

    assert office.clock().due == end_of(DAY_LATER)


@pytest.mark.both_databases
def test_many_due_dates_move_at_once_with_their_trail_and_what_is_over_stays(office: Announcements) -> None:
    office.deploy()
    tasks = [office.driver.task("draft", office.driver.start("p", {"unit": "TH-52"})).id for _ in range(20)]
    office.driver.engine.complete(tasks[0])
    moments = dict.fromkeys([*tasks, "987654321"], end_of(DAY_LATER))

    with pytest.raises(NotAuthorized), office.driver.engine.unit_of_work(Actor("x", groups=frozenset({"y"}))) as uow:
        uow.tasks.set_due_of_many(moments)
    with office.driver.engine.unit_of_work() as uow:
        moved = uow.tasks.set_due_of_many(moments, reason="อุทกภัย")

    assert moved == set(tasks[1:])
    assert office.rows("SELECT count(*), count(DISTINCT clock_id) FROM clock_event WHERE kind = 'moved'") == [(19, 19)]
    assert {office.driver.engine.task(task).due_at for task in moved} == {end_of(DAY_LATER)}
    assert office.driver.engine.verify_audit().verified


@pytest.mark.both_databases
def test_a_timer_that_stands_at_the_due_moment_moves_with_it(office: Announcements) -> None:
    asked = process("p").start().user_task("draft", groups=PLANNER, due="working-days:10").end()
    asked.boundary("draft", "over", date="=limit").user_task("remind").end("late")
    office.driver.deploy(asked)
    office.driver.start("p", {"unit": "TH-52", "limit": end_of(DUE)})

    office.announce()
    office.at(DAY_LATER, "08:00")
    before = office.driver.open()
    office.at(DAY_LATER + dt.timedelta(days=1), "08:00")

    assert (before, office.driver.open()) == (["draft"], ["remind"])


@pytest.mark.both_databases
def test_working_hours_move_the_hour(office: Announcements) -> None:
    office.begin()
    hours = Hours(
        area="TH-52", valid_from=dt.date(2026, 1, 1), opens=dt.time(8), closes=dt.time(16), due_at=dt.time(16)
    )

    office.change(CalendarChange(hours=[hours]), note="เวลาราชการของจังหวัด")

    assert office.clock().due == moment_of(DUE, dt.time(16))


def test_each_owner_is_told_once_however_many_tasks_moved(office: Announcements) -> None:
    office.deploy()
    for number in range(3):
        office.driver.start("p", {"unit": "TH-52"}, f"k{number}")

    office.announce()
    office.at(dt.date(2026, 1, 6))

    for person in ("ann", "bob"):
        (message,) = [said for said in office.messages(person) if said.kind is MessageKind.DUE_MOVED]
        assert (message.facts["count"], message.facts["due"]) == (3, end_of(DAY_LATER).isoformat())
    assert not office.messages("governor")


def test_what_is_killed_in_the_middle_goes_on_and_moves_each_once(
    office: Announcements, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(job, "BATCH_SIZE", 2)
    office.deploy()
    for number in range(5):
        office.driver.start("p", {"unit": "TH-52"}, f"k{number}")
    office.announce(run=False)
    (scheduled_job, *_) = office.driver.ports.duties

    with office.driver.engine.unit_of_work() as uow:
        scheduled_job.run(uow)
    with pytest.raises(KeyboardInterrupt), office.driver.engine.unit_of_work() as uow:
        _killed_after(scheduled_job.run(uow))
    half = office.rows("SELECT seen, moved FROM recount_run")
    office.driver.restart().engine.run_due()

    assert half == [(2, 2)]
    assert office.rows("SELECT total, seen, moved FROM recount_run") == [(5, 5, 5)]
    assert office.rows("SELECT count(*) FROM clock_event WHERE kind = 'moved'") == [(5,)]
    assert office.rows("SELECT count(*) FROM recount_clock") == [(5,)]


def _killed_after(_done: object) -> None:
    raise KeyboardInterrupt


def test_two_announcements_at_once_end_at_the_same_due_date(office: Announcements) -> None:
    office.begin()
    first = office.announce(run=False)
    office.announce(SPECIAL + dt.timedelta(days=1), run=False)

    office.driver.engine.run_due()
    office.announce(SPECIAL - dt.timedelta(days=1))
    office.driver.pass_time(minutes=2)

    assert office.clock().due == end_of(DUE + dt.timedelta(days=3))
    assert office.rows(f"SELECT count(*) FROM recount_clock WHERE recount_id = {first.id}") == [(1,)]


def test_what_was_being_written_while_the_calendar_changed_is_found_a_minute_later(office: Announcements) -> None:
    office.announce()
    office.begin()
    task = office.driver.task("draft")
    with office.driver.engine.unit_of_work() as uow:  # as if it had been opened by the calendar of before
        uow.tasks.set_due(task.id, end_of(DUE))
        uow.session.connection().exec_driver_sql(
            "UPDATE clock_clock SET period = 'working-days:10', period_from = '2026-01-05'"
        )

    office.driver.pass_time(minutes=2)

    assert office.clock().due == end_of(DAY_LATER)
    assert office.rows("SELECT next_at FROM recount_run") == [(None,)]


def test_the_preview_tells_what_will_happen_and_changes_nothing(office: Announcements) -> None:
    office.begin()
    holiday = SeedHoliday(SPECIAL, "วันหยุดพิเศษ", HolidayKind.SPECIAL)

    with office.driver.engine.reading() as read:
        seen = preview(read.session, CalendarChange(add=[holiday]), areas_of=areas_of, now=read.now)

    assert [(clock.old_due, clock.due, clock.unit) for clock in seen.moved] == [
        (end_of(DUE), end_of(DAY_LATER), "TH-52")
    ]
    assert (seen.checked_count, dict(seen.units), seen.late_after) == (1, {"TH-52": 1}, 0)
    assert office.clock().due == end_of(DUE)


@pytest.mark.parametrize(
    ("change", "note", "refused"),
    [
        (CalendarChange(add=[SeedHoliday(SPECIAL, "x", HolidayKind.SPECIAL)]), " ", NoteRequired),
        (CalendarChange(add=[SeedHoliday(SPECIAL, " ", HolidayKind.SPECIAL)]), "n", HolidayRefused),
        (CalendarChange(add=[SeedHoliday(SPECIAL, "x" * 201, HolidayKind.SPECIAL)]), "n", HolidayRefused),
        (CalendarChange(add=[SeedHoliday(dt.date(2569, 1, 14), "x", HolidayKind.SPECIAL)]), "n", HolidayRefused),
        (CalendarChange(add=[SeedHoliday(SPECIAL, "x", HolidayKind.SPECIAL)] * 2), "n", HolidayRefused),
        (CalendarChange(add=[SeedHoliday(SPECIAL, "x", HolidayKind.AWAITED)]), "n", HolidayRefused),
        (CalendarChange(add=[SeedHoliday(SPECIAL, "x", HolidayKind.SPECIAL, area="TH-99")]), "n", UnknownUnit),
        (CalendarChange(withdraw=[10**9]), "n", HolidayNotFound),
    ],
)
def test_what_does_not_fit_is_refused_and_nothing_is_changed(
    office: Announcements, change: CalendarChange, note: str, refused: type[Exception]
) -> None:
    before = office.rows("SELECT count(*) FROM cal_revision")

    with pytest.raises(refused):
        office.change(change, note=note)

    assert office.rows("SELECT count(*) FROM cal_revision") == before
