"""The preview of rescheduling a cycle's date matches the actual result."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import (
    CalendarPeriod,
    CountedDate,
    DueDates,
    HolidayKind,
    SeedHoliday,
    Unit,
    add_holidays,
    read_calendar,
)
from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.plans.errors import CalendarRefused
from saanphaen.workflows.plans.models import Cycle, CycleDue, Document, PlanStep
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due, reschedule_step
from saanphaen.workflows.plans.schedule.due_dates import CycleDueDates
from saanphaen.workflows.plans.schedule.rescheduling import find_following_tasks, find_moved_tasks, preview
from saanphaen.workflows.plans.states import StepState
from tests.integration.plans.conftest import NOW, PLANNER
from tests.support.plans.approval_steps import add_step

TODAY = as_day(NOW)
DRAFT_DUE = TODAY + dt.timedelta(days=40)
LATER = TODAY + dt.timedelta(days=60)


def test_the_open_tasks_of_the_step_move_and_no_others(
    session: Session, cycle: Cycle, plans: dict[str, Document]
) -> None:
    add_step(session, plans["TH-50"], "draft", due=DRAFT_DUE)
    add_step(session, plans["TH-52"], "draft", due=DRAFT_DUE, state=StepState.DONE)
    add_step(session, plans["TH-52"], "committee", due=DRAFT_DUE)

    told = preview(session, cycle, step="draft", due=LATER, now=NOW)

    assert [(task.unit, task.unit_name) for task in told.moved] == [("TH-50", "เชียงใหม่")]
    assert (as_day(told.old_due), as_day(told.new_due)) == (DRAFT_DUE, LATER)
    assert (told.expired, told.in_the_past) == (False, False)


def test_a_unit_with_a_date_of_its_own_stays_and_is_named(
    session: Session, cycle: Cycle, plans: dict[str, Document]
) -> None:
    for unit in ("TH-50", "TH-52"):
        add_step(session, plans[unit], "draft", due=DRAFT_DUE)
    reschedule_step(
        session,
        cycle,
        step="draft",
        due=DRAFT_DUE + dt.timedelta(days=5),
        reason="น้ำท่วม",
        order_ref="ว 9",
        unit="TH-52",
        actor=PLANNER,
        now=NOW,
    )

    told = preview(session, cycle, step="draft", due=LATER, now=NOW)
    of_one = preview(session, cycle, step="draft", due=LATER, now=NOW, unit="TH-52")

    assert [task.unit for task in told.moved] == ["TH-50"]
    assert told.units_with_own_date == ("ลำปาง",)
    assert [task.unit for task in of_one.moved] == ["TH-52"]
    assert as_day(of_one.old_due) == DRAFT_DUE + dt.timedelta(days=5)
    assert of_one.units_with_own_date == ()


def test_how_many_are_late_before_and_after_is_told(session: Session, cycle: Cycle, plans: dict[str, Document]) -> None:
    for unit in ("TH-50", "TH-52"):
        add_step(session, plans[unit], "draft", due=DRAFT_DUE)
    afterwards = NOW + dt.timedelta(days=50)

    rescued = preview(session, cycle, step="draft", due=LATER, now=afterwards)
    hopeless = preview(session, cycle, step="draft", due=DRAFT_DUE + dt.timedelta(days=2), now=afterwards)

    assert (rescued.expired, rescued.late_before, rescued.late_after) == (True, 2, 0)
    assert (hopeless.in_the_past, hopeless.late_before, hopeless.late_after) == (True, 2, 2)


def test_tasks_of_the_nation_follow_the_date_of_all(session: Session, cycle: Cycle, lampang: Document) -> None:
    add_step(session, lampang, "draft", due=DRAFT_DUE)

    assert [task.unit for task in find_following_tasks(session, cycle, "draft")] == ["TH-52"]
    assert find_following_tasks(session, cycle, "draft", "TH-50") == []


def test_a_date_before_that_of_a_step_is_counted_from_it_and_goes_with_it(
    session: Session, cycle: Cycle, lampang: Document
) -> None:
    five_days_before = "draft:working-days:-5"
    add_step(session, lampang, "draft", due=DRAFT_DUE)
    session.execute(update(PlanStep).values(due_step=five_days_before))
    days_off = read_calendar(session, areas_of(session, "TH-52")).non_working_days

    due = CycleDueDates(DueDates(areas_of)).resolve(
        session, f"cycle:{five_days_before}", now=NOW, variables={"cycle": cycle.code, "unit": "TH-52"}
    )
    ((task, moved_to),) = find_moved_tasks(session, cycle, "draft", LATER)

    assert as_day(due) == days_off.shift(DRAFT_DUE, -5)
    assert (task.unit, as_day(moved_to)) == ("TH-52", days_off.shift(LATER, -5))


def test_a_date_on_which_offices_close_meanwhile_runs_on_for_tasks_that_open_later(
    session: Session, cycle: Cycle
) -> None:
    row = find_cycle_due(session, cycle, "draft", "TH-52")
    assert row is not None
    day, known = as_day(row.due), {"cycle": cycle.code, "unit": "TH-52"}
    add_holidays(session, [SeedHoliday(day, "วันหยุดพิเศษ", HolidayKind.SPECIAL)], actor="admin", note="มติ", now=NOW)
    days_off = read_calendar(session, areas_of(session, "TH-52")).non_working_days

    calendar = CycleDueDates(DueDates(areas_of))
    by_calendar = calendar.resolve(session, "cycle:draft", now=NOW, variables=known)
    told = calendar.spell(session, "cycle:draft", now=NOW, variables=known)

    assert as_day(by_calendar) == days_off.next_working(day) > day
    assert isinstance(told, CountedDate)
    assert (told, told.period, told.since) == ("cycle:draft", CalendarPeriod(0, Unit.CALENDAR, "TH-52"), day)
    session.execute(delete(CycleDue))
    assert calendar.resolve(session, told, now=NOW, variables=known) == by_calendar, "what was read is not read again"


@pytest.mark.both_databases
def test_before_the_calendar_is_there_ten_working_days_are_counted_and_told(session: Session, cycle: Cycle) -> None:
    session.execute(delete(CycleDue))
    known = {"cycle": cycle.code, "unit": "TH-52"}
    calendar = CycleDueDates(DueDates(areas_of))

    told = calendar.spell(session, "cycle:draft", now=NOW, variables=known)
    due = calendar.resolve(session, told, now=NOW, variables=known)

    assert isinstance(told, CountedDate)
    assert (told, told.period, told.since) == ("cycle:draft", CalendarPeriod(10, Unit.WORKING, "TH-52"), TODAY)
    assert as_day(due) == read_calendar(session, areas_of(session, "TH-52")).non_working_days.shift(TODAY, 10)


def test_a_step_that_the_calendar_does_not_have_is_refused(session: Session, cycle: Cycle) -> None:
    with pytest.raises(CalendarRefused):
        preview(session, cycle, step="party", due=LATER, now=NOW)
