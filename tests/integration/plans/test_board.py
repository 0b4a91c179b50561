"""The cycle board: cell states, unit status, row visibility and query count."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from sqlalchemy import event
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.core.places import geography
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.access.visibility import Visibility, seen_plans, sees_plan
from saanphaen.workflows.plans.consultation.consultations import invite
from saanphaen.workflows.plans.models import Consultation, Cycle, Document
from saanphaen.workflows.plans.queries import (
    BoardCell,
    BoardRow,
    CellState,
    UnitBoardStatus,
    board,
    count_by_status,
    cycles,
    next_dues,
)
from saanphaen.workflows.plans.review.decisions import DecisionTarget, record_decision
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import (
    NewCycle,
    UnitOfCycle,
    create_cycle,
    issue,
    reschedule_step,
    set_calendar,
)
from saanphaen.workflows.plans.states import CycleKind, DocumentState, PlanLevel, StepState
from tests.integration.plans.conftest import NOW, PLANNER
from tests.support.plans.approval_steps import add_step


def calendar_days(_session: Session, start: dt.datetime, end: dt.datetime, _unit: str) -> int:
    return max(0, (as_day(end) - as_day(start)).days)


def row_of(session: Session, cycle: Cycle, unit: str, *, after: int = 0) -> BoardRow:
    now = NOW + dt.timedelta(days=after)
    found = board(session, cycle.code, now=now, working_days=calendar_days)
    return next(row for row in found.rows if row.unit == unit)


def cell_of(session: Session, cycle: Cycle, unit: str, stage: str, *, after: int = 0) -> BoardCell:
    return next(cell for cell in row_of(session, cycle, unit, after=after).cells if cell.stage == stage)


@pytest.mark.parametrize(
    ("days", "expected"),
    [
        (10, (CellState.ON_TIME, 10, UnitBoardStatus.ON_TIME)),
        (3, (CellState.DUE_SOON, 3, UnitBoardStatus.DUE_SOON)),
        (0, (CellState.DUE_SOON, 0, UnitBoardStatus.DUE_SOON)),
        (-1, (CellState.LATE, 1, UnitBoardStatus.LATE)),
        (-7, (CellState.LATE, 7, UnitBoardStatus.LATE)),
    ],
)
def test_an_open_step_is_on_time_due_soon_or_late(
    session: Session, cycle: Cycle, lampang: Document, days: int, expected: tuple[CellState, int, UnitBoardStatus]
) -> None:
    add_step(session, lampang, "draft", due=as_day(NOW) + dt.timedelta(days=days))

    cell = cell_of(session, cycle, "TH-52", "draft")

    assert cell.task_name == "งาน draft"
    assert (cell.state, cell.working_days, row_of(session, cycle, "TH-52").overall_status) == expected


def test_what_was_due_before_the_weekend_is_late_on_it(session: Session, cycle: Cycle, lampang: Document) -> None:
    add_step(session, lampang, "draft", due=as_day(NOW))
    saturday = NOW + dt.timedelta(days=1)

    found = board(session, cycle.code, now=saturday, working_days=lambda *_: 0)

    cell = next(cell for row in found.rows if row.unit == "TH-52" for cell in row.cells if cell.stage == "draft")
    assert (cell.state, cell.working_days) == (CellState.LATE, 0)


def test_what_is_done_keeps_how_late_it_was(session: Session, cycle: Cycle, lampang: Document) -> None:
    add_step(session, lampang, "analysis", due=as_day(NOW), state=StepState.DONE, late=4)
    add_step(session, lampang, "survey", due=as_day(NOW), state=StepState.DONE)

    assert cell_of(session, cycle, "TH-52", "analysis").state is CellState.DONE_LATE
    assert cell_of(session, cycle, "TH-52", "analysis").working_days == 4
    assert cell_of(session, cycle, "TH-52", "survey").state is CellState.DONE


def test_a_stage_that_was_passed_by_is_not_needed_any_more(session: Session, cycle: Cycle, lampang: Document) -> None:
    add_step(session, lampang, "draft", due=as_day(NOW), state=StepState.DONE)
    add_step(session, lampang, "committee", due=as_day(NOW) + dt.timedelta(days=9))

    assert cell_of(session, cycle, "TH-52", "consultation").state is CellState.SKIPPED
    assert cell_of(session, cycle, "TH-52", "cluster_inputs").state is CellState.UPCOMING  # it goes its own way
    assert cell_of(session, cycle, "TH-52", "submission").state is CellState.UPCOMING


def test_a_plan_at_its_end_waits_for_nothing(session: Session, cycle: Cycle, lampang: Document) -> None:
    add_step(session, lampang, "review_decision", due=as_day(NOW), state=StepState.DONE)
    lampang.state = DocumentState.UNCHANGED
    session.flush()

    row = row_of(session, cycle, "TH-52")

    assert row.overall_status is UnitBoardStatus.DONE
    lampang.state = DocumentState.REJECTED
    assert row_of(session, cycle, "TH-52").overall_status is UnitBoardStatus.REJECTED
    assert {cell.state for cell in row.cells} <= {CellState.DONE, CellState.SKIPPED, CellState.NONE}


def test_the_national_review_counts_from_submission_to_cabinet(
    session: Session, cycle: Cycle, lampang: Document
) -> None:
    lampang.state, lampang.submitted_at = DocumentState.SUBMITTED, NOW
    session.flush()
    assert cell_of(session, cycle, "TH-52", "review").state is CellState.ON_TIME
    assert cell_of(session, cycle, "TH-52", "review", after=100).state is CellState.LATE  # for the screening

    about = DecisionTarget(cycle=cycle, body=DecisionBody.CABINET, document=lampang)
    record_decision(session, about, {"outcome": DecisionOutcome.NOTE}, actor=PLANNER, now=NOW + dt.timedelta(days=183))
    lampang.state = DocumentState.APPROVED
    session.flush()

    cell = cell_of(session, cycle, "TH-52", "review", after=190)
    assert (cell.state, cell.working_days) == (CellState.DONE_LATE, 2)  # day 180 is off: due the day after


def test_a_clusters_intake_runs_until_it_is_closed(session: Session, cycle: Cycle, plans: dict[str, Document]) -> None:
    cluster = plans["NU1"]
    assert cell_of(session, cycle, "NU1", "cluster_inputs").state is CellState.UPCOMING
    cluster.opened_at = NOW
    session.flush()
    assert cell_of(session, cycle, "NU1", "cluster_inputs").state is CellState.ON_TIME

    cluster.inputs_closed_at = NOW + dt.timedelta(days=32)  # day 30 is a Sunday
    session.flush()

    cell = cell_of(session, cycle, "NU1", "cluster_inputs", after=40)
    assert (cell.state, cell.working_days) == (CellState.DONE_LATE, 1)


def test_a_unit_with_a_date_of_its_own_is_measured_by_it(
    session: Session, cycle: Cycle, plans: dict[str, Document]
) -> None:
    reschedule_step(
        session,
        cycle,
        step="draft",
        due=as_day(NOW) + dt.timedelta(days=99),
        reason="น้ำท่วม",
        order_ref="ว 9",
        unit="TH-52",
        actor=PLANNER,
        now=NOW,
    )

    assert cell_of(session, cycle, "TH-52", "draft").due == end_of(as_day(NOW) + dt.timedelta(days=99))
    assert cell_of(session, cycle, "TH-50", "draft").due == end_of(as_day(NOW) + dt.timedelta(days=40))
    assert plans["TH-50"].unit == "TH-50"


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("visibility", "units"),
    [
        (Visibility("TH"), ["NU1", "TH-50", "TH-52"]),
        (Visibility("NORTH"), ["NU1", "TH-50", "TH-52"]),
        (Visibility("SOUTH"), []),
        (Visibility("NU1"), ["NU1", "TH-50", "TH-52"]),
        (Visibility("TH-52"), ["NU1", "TH-52"]),
        (Visibility("TH-52", upward=False), ["TH-52"]),
        (Visibility("TH-57"), []),
        (Visibility(), []),
    ],
)
def test_everybody_sees_the_rows_of_their_own_level(
    session: Session, cycle: Cycle, plans: dict[str, Document], visibility: Visibility, units: list[str]
) -> None:
    found = board(session, cycle.code, now=NOW, working_days=calendar_days, visibility=visibility)

    assert [row.unit for row in found.rows] == units
    assert [unit for unit in plans if sees_plan(session, visibility, cycle.id, unit)] == units
    assert [listed.units for listed in cycles(session, visibility=visibility)] == ([len(units)] if units else [])


def test_an_office_sees_the_plan_of_a_cluster_once_it_is_consulted_on_it(
    session: Session, cycle: Cycle, plans: dict[str, Document]
) -> None:
    office, other = (Visibility("TH-52", upward=False, seat=f"TH-52-{mark}") for mark in ("CHAMBER", "BASIN"))
    held = Consultation(
        document_id=plans["NU1"].id, round=1, place="", channel="", letter_number="", summary="", opened_at=NOW
    )
    session.add(held)
    session.flush()
    asked = {
        "date": dt.date(2025, 8, 1),
        "place": "หอประชุม",
        "invitations": [{"sector": "business", "name": "หอการค้า"}],
    }

    before = sees_plan(session, office, cycle.id, "NU1")
    invite(
        session,
        held,
        asked,
        {},
        known_parties=[{"name": "หอการค้า", "unit": "TH-52-CHAMBER", "role": "business"}],
        now=NOW,
    )

    keys = [plan.plan_key for plan in plans.values()]
    assert (before, sees_plan(session, office, cycle.id, "NU1"), sees_plan(session, other, cycle.id, "NU1")) == (
        False,
        True,
        False,
    )
    assert seen_plans(session, office, keys) == {plans["NU1"].plan_key, plans["TH-52"].plan_key}
    assert seen_plans(session, other, keys) == {plans["TH-52"].plan_key}


def test_the_next_date_is_the_first_that_has_not_passed(session: Session, cycle: Cycle) -> None:
    early, late = NOW + dt.timedelta(days=22), NOW + dt.timedelta(days=500)

    assert next_dues(session, [cycle.code], now=early)[cycle.code].step == "analysis"
    assert next_dues(session, [cycle.code], now=late) == {}


def test_the_board_of_the_nation_asks_no_more_than_that_of_one_cluster(session: Session) -> None:
    nation = [
        *(
            UnitOfCycle(code, PlanLevel.CLUSTER, area.name_th, area.region)
            for code, area in geography.clusters().items()
        ),
        *(
            UnitOfCycle(code, PlanLevel.PROVINCE, place.name_th, place.region, place.cluster)
            for code, place in geography.provinces().items()
        ),
    ]
    few = _cycle_of(session, 2571, [unit for unit in nation if "NU1" in (unit.unit, unit.cluster)])
    many = _cycle_of(session, 2572, nation)

    with _counted(session) as of_few:
        board(session, few.code, now=NOW, working_days=calendar_days)
    with _counted(session) as of_many:
        found = board(session, many.code, now=NOW, working_days=calendar_days)

    assert len(found.rows) == 94
    assert sum(count_by_status(found.rows).values()) == 94
    assert 0 < len(of_many) == len(of_few) <= 9


def _cycle_of(session: Session, year: int, units: list[UnitOfCycle]) -> Cycle:
    new = NewCycle(fiscal_year=year, kind=CycleKind.REVISION, plan_from=2571, plan_to=2575, units=units)
    cycle = create_cycle(session, new, actor=PLANNER, now=NOW)
    set_calendar(session, cycle, usual_calendar(as_day(NOW)))
    for document in issue(session, cycle, {"number": "ว 1", "date": as_day(NOW)}):
        add_step(session, document, "review_decision", due=as_day(NOW), state=StepState.DONE)
        add_step(session, document, "draft", due=as_day(NOW) - dt.timedelta(days=1))
    session.expire_all()
    return cycle


@contextmanager
def _counted(session: Session) -> Iterator[list[str]]:
    connection = session.connection()
    asked: list[str] = []

    def note(_connection: object, _cursor: object, statement: str, *_rest: object) -> None:
        asked.append(statement)

    event.listen(connection, "before_cursor_execute", note)
    try:
        yield asked
    finally:
        event.remove(connection, "before_cursor_execute", note)
