"""A cycle's dates can be rescheduled even after they have passed, and their history is kept."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.plans.errors import CalendarRefused, CycleRefused, ReasonRequired
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.queries import cycle_page
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import (
    NewCycle,
    calendar_rows,
    create_cycle,
    cycle_non_working_days,
    find_cycle_due,
    plans_to_start,
    reschedule_step,
    set_calendar,
)
from saanphaen.workflows.plans.states import CycleKind
from tests.integration.plans.conftest import NOW, PLANNER, UNITS


def no_days(_session: Session, _start: dt.datetime, _end: dt.datetime, _unit: str) -> int:
    return 0


def test_a_date_re_issued_after_it_has_passed_keeps_the_original_and_the_reason(session: Session, cycle: Cycle) -> None:
    before = find_cycle_due(session, cycle, "submission", "TH-52")
    assert before is not None
    first = before.due
    later = first + dt.timedelta(days=19)

    reschedule_step(
        session,
        cycle,
        step="submission",
        due=dt.date(2025, 9, 30),
        reason="อุทกภัย",
        order_ref="มติ ครม. 19 ส.ค. 2568",
        actor=PLANNER,
        now=later,
    )

    due = next(
        row
        for row in cycle_page(session, cycle.code, now=later, working_days=no_days).calendar
        if row.step == "submission"
    )
    assert (due.original_due, due.due) == (first, end_of(dt.date(2025, 9, 30)))
    assert [(row.old_due, row.reason, row.after_expiry) for row in due.reschedulings] == [(first, "อุทกภัย", True)]


@pytest.mark.both_databases
def test_every_re_issue_is_kept_and_none_can_be_changed(session: Session, cycle: Cycle) -> None:
    for day in (1, 2):
        reschedule_step(
            session,
            cycle,
            step="draft",
            due=dt.date(2025, 9, day),
            reason="น้ำท่วม",
            order_ref=f"ว {day}",
            actor=PLANNER,
            now=NOW,
        )
    session.flush()

    page = cycle_page(session, cycle.code, now=NOW, working_days=no_days)
    assert [len(row.reschedulings) for row in page.calendar if row.step == "draft"] == [2]
    with pytest.raises(DBAPIError, match="append-only"):
        session.execute(text("UPDATE plan_cycle_reissue SET reason = 'x'"))


def test_one_unit_may_get_its_own_date(session: Session, cycle: Cycle) -> None:
    reschedule_step(
        session,
        cycle,
        step="draft",
        due=dt.date(2025, 9, 9),
        reason="เหตุการณ์ชายแดน",
        order_ref="ว 9",
        unit="TH-52",
        actor=PLANNER,
        now=NOW,
    )

    own, others = find_cycle_due(session, cycle, "draft", "TH-52"), find_cycle_due(session, cycle, "draft", "TH-50")
    assert own is not None
    assert others is not None
    assert own.due == end_of(dt.date(2025, 9, 9))
    assert others.due == others.original_due == own.original_due


def test_a_re_issue_without_reason_or_order_is_refused(session: Session, cycle: Cycle) -> None:
    with pytest.raises(ReasonRequired):
        reschedule_step(
            session, cycle, step="draft", due=dt.date(2025, 9, 9), reason=" ", order_ref="ว 9", actor=PLANNER, now=NOW
        )


@pytest.mark.parametrize(
    ("typed", "due"),
    [
        ("2025-07-28", "2025-07-29"),  # the King's birthday, a Monday
        ("2025-12-31", "2026-01-05"),  # with the days of a bridge after New Year, as announced
        ("2025-08-02", "2025-08-04"),  # a Saturday
        ("2021-03-26", "2021-03-29"),  # a day off of the North only, in which the units lie
    ],
)
def test_no_date_of_a_calendar_is_a_day_off_in_any_unit_but_an_order_may_set_one(
    session: Session, cycle: Cycle, typed: str, due: str
) -> None:
    rows = [{**row, "due": typed} for row in usual_calendar(dt.date(2025, 6, 13))]

    set_calendar(session, cycle, rows)
    by_calendar = {row["due"] for row in calendar_rows(session, cycle)}
    day = dt.date.fromisoformat(typed)
    kept = reschedule_step(
        session, cycle, step="draft", due=day, reason="ตามมติ", order_ref="ว 9", actor=PLANNER, now=NOW
    )

    assert by_calendar == {dt.date.fromisoformat(due)}
    assert kept.new_due == end_of(day)


def test_the_usual_calendar_proposes_working_days_only(session: Session, cycle: Cycle) -> None:
    off = cycle_non_working_days(session, cycle)
    starts = (dt.date(2025, 6, 13) + dt.timedelta(days=days) for days in range(365))

    proposed = {row["due"] for start in starts for row in usual_calendar(start, off)}

    assert [day for day in proposed if not isinstance(day, dt.date) or off.find(day)] == []


def test_a_calendar_that_forgets_a_step_is_refused_by_name(session: Session, cycle: Cycle) -> None:
    rows = [row for row in usual_calendar(dt.date(2025, 6, 13)) if row["step"] != "submission"]

    with pytest.raises(CalendarRefused, match=r"ส่งแผนถึง สศช\."):
        set_calendar(session, cycle, rows)


def test_a_cycle_is_opened_once(session: Session, cycle: Cycle) -> None:
    again = NewCycle(fiscal_year=2570, kind=CycleKind.REVISION, plan_from=2566, plan_to=2570, units=UNITS)

    with pytest.raises(CycleRefused) as refused:
        create_cycle(session, again, actor=PLANNER, now=NOW)

    assert refused.value.facts["code"] == cycle.code


def test_plans_are_started_with_their_cluster_only_when_it_is_in_the_cycle(
    session: Session, cycle: Cycle, plans: dict[str, Document]
) -> None:
    start = plans_to_start(session, cycle, plans.values())

    assert [row["plan_key"] for row in start["clusters"]] == ["FY2570-REV/NU1"]
    assert {row["unit"]: row["cluster_key"] for row in start["provinces"]} == {
        "TH-50": "FY2570-REV/NU1",
        "TH-52": "FY2570-REV/NU1",
    }
