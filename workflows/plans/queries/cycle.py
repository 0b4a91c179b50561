"""Reads the list of cycles, and a single cycle with its calendar and the history of its due dates.

A cycle is one round in which provinces and clusters (units) write their plans. A `REGISTERED` cycle only holds plans
that were recorded after approval, and is not listed.
"""

from __future__ import annotations

import datetime as dt
import math
from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import bindparam, exists, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.access.visibility import NATION, Visibility
from saanphaen.workflows.plans.models import Cycle, CycleDue, CycleRescheduling, CycleUnit, Decision, Document, PlanStep
from saanphaen.workflows.plans.queries.path import StepView, step_view
from saanphaen.workflows.plans.queries.registers import DecisionView, decision_views
from saanphaen.workflows.plans.queries.skipped_decisions import skips_of_cycle
from saanphaen.workflows.plans.records import CYCLE_DUES
from saanphaen.workflows.plans.rules.steps import calendar_steps_for
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from saanphaen.workflows.plans.states import CycleState, DecisionSubject, PlanLevel, StepState
from saanphaen.workflows.plans.tracking.progress import WorkingDays
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES, EVERY_STEP

MAX_CYCLES = 50
_RESCHEDULINGS: Final = (
    select(CycleRescheduling)
    .join(CycleDue, CycleDue.id == CycleRescheduling.due_id)
    .where(CycleDue.cycle_id == bindparam("cycle"))
    .order_by(CycleRescheduling.id)
)


def any_cycle(session: Session) -> bool:
    """Return whether any cycle was ever opened."""
    return bool(session.scalar(select(exists().where(Cycle.state != CycleState.REGISTERED))))


@dataclass(frozen=True, slots=True)
class CycleSummary:
    """A cycle in a list."""

    code: str
    name: str
    fiscal_year: int
    kind: str
    state: str
    units: int
    instance_id: str | None
    # The first and last year that the cycle's plans cover.
    plan_from: int
    plan_to: int


@dataclass(frozen=True, slots=True)
class UnitOfPage:
    """A unit on a cycle's page. `title` is its full name, including the word for province."""

    unit: str
    title: str
    level: str
    plan_state: str | None = None  # None until the circular creates the plan


@dataclass(frozen=True, slots=True)
class NextDue:
    """The next due date in a cycle's calendar."""

    step: str
    name: str
    due: dt.datetime


@dataclass(frozen=True, slots=True)
class ReschedulingView:
    """One rescheduling of a due date."""

    old_due: dt.datetime
    new_due: dt.datetime
    reason: str
    # The reference of the official order for the change.
    order_ref: str
    actor: str
    # The position in which the actor acted.
    capacity: str
    at: dt.datetime
    # Whether the old date had already passed.
    after_expiry: bool
    withdraws: bool = False  # undoes the previous rescheduling
    id: int = 0


@dataclass(frozen=True, slots=True)
class DueView:
    """A due date in the calendar. `unit` is empty if the date applies to all units."""

    step: str
    name: str
    unit: str
    original_due: dt.datetime
    due: dt.datetime
    reschedulings: tuple[ReschedulingView, ...]


@dataclass(frozen=True, slots=True)
class CyclePage:
    """The data on a cycle's page, apart from its board."""

    summary: CycleSummary
    # The Cabinet's usual outcome in this cycle, such as approve.
    cabinet_verb: str
    # The circular is the official letter that announced the cycle.
    circular_number: str | None
    circular_date: dt.date | None
    calendar: tuple[DueView, ...]
    decisions: tuple[DecisionView, ...]
    open_steps: tuple[StepView, ...]  # the open national tasks: criteria, screening and resolutions
    units: tuple[UnitOfPage, ...]
    # The latest batch of plans in national review, or 0.
    batch_number: int


def cycles(session: Session, *, visibility: Visibility | None = None, limit: int = MAX_CYCLES) -> list[CycleSummary]:
    """Return the newest cycles in which at least one unit is visible."""
    is_visible = (visibility or Visibility(NATION)).of_units()
    unit_counts = (
        select(CycleUnit.cycle_id, func.count().label("units"))
        .where(is_visible)
        .group_by(CycleUnit.cycle_id)
        .subquery()
    )
    rows = session.execute(
        select(Cycle, unit_counts.c.units)
        .join(unit_counts, unit_counts.c.cycle_id == Cycle.id)
        .where(Cycle.state != CycleState.REGISTERED)
        .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc())
        .limit(limit)
    )
    return [_summary(cycle, units) for cycle, units in rows]


def is_cycle_visible(session: Session, cycle: Cycle, visibility: Visibility) -> bool:
    """Return whether a cycle has pages, and a unit that the user may see."""
    has_visible_unit = exists().where(CycleUnit.cycle_id == cycle.id, visibility.of_units())
    return cycle.state != CycleState.REGISTERED and bool(session.scalar(select(has_visible_unit)))


def next_dues(session: Session, codes: Collection[str], *, now: dt.datetime) -> dict[str, NextDue]:
    """Return the next due date of each of these cycles. A cycle whose dates have all passed is omitted."""
    rows = session.execute(
        select(Cycle.code, Cycle.kind, CycleDue.step, CycleDue.due)
        .join(CycleDue, CycleDue.cycle_id == Cycle.id)
        .where(Cycle.code.in_(codes), CycleDue.unit == "", CycleDue.due >= now)
        .order_by(CycleDue.due.desc(), CycleDue.id.desc())  # on a tie, the earliest calendar step wins
    )
    return {
        code: NextDue(step, CALENDAR_NAMES.get(step, step), due)
        for code, kind, step, due in rows
        if step in {calendar_step.code for calendar_step in calendar_steps_for(kind)}  # older cycles have all steps
    }


def cycle_page(session: Session, code: str, *, now: dt.datetime, working_days: WorkingDays) -> CyclePage:
    """Return the page of a cycle.

    Raises:
        PlanNotFound: No cycle has this code.
    """
    cycle = get_cycle(session, code)
    units = session.execute(
        select(CycleUnit, Document.state)
        .outerjoin(Document, (Document.cycle_id == CycleUnit.cycle_id) & (Document.unit == CycleUnit.unit))
        .where(CycleUnit.cycle_id == cycle.id)
        .order_by(CycleUnit.unit)
    ).all()
    criteria = session.scalars(
        select(Decision)
        .where(Decision.cycle_id == cycle.id, Decision.subject == DecisionSubject.CRITERIA)
        .order_by(Decision.id)
    )
    skipped_steps = skips_of_cycle(session, cycle)
    waiting = session.scalars(
        select(PlanStep)
        .where(PlanStep.cycle_id == cycle.id, PlanStep.document_id.is_(None), PlanStep.state == StepState.OPEN)
        .order_by(PlanStep.id)
    )
    return CyclePage(
        summary=_summary(cycle, len(units)),
        cabinet_verb=cycle.cabinet_verb,
        circular_number=cycle.circular_number,
        circular_date=cycle.circular_date,
        calendar=_calendar(session, cycle),
        decisions=decision_views(list(criteria), skipped_steps),
        open_steps=tuple(step_view(session, step, "TH", now=now, working_days=working_days) for step in waiting),
        units=tuple(UnitOfPage(unit.unit, _title(unit), unit.level, plan_state) for unit, plan_state in units),
        batch_number=cycle.bundle,
    )


def calendar_of(session: Session, cycle_id: int, unit: str) -> tuple[DueView, ...]:
    """Return a unit's due dates, each with the reschedulings that affected that unit."""
    cycle = session.get(Cycle, cycle_id)
    member = session.get(CycleUnit, (cycle_id, unit))
    if cycle is None:
        return ()
    calendar = _calendar(session, cycle)
    unit_dates = {due.step: due for due in calendar if due.unit == unit}
    dates = tuple(_due_for_unit(due, unit_dates.get(due.step)) for due in calendar if not due.unit)
    # `joining` is 0 for a unit that was in the cycle from the start.
    if member is None or not member.joining:
        return dates
    joined_at = session.scalar(select(Document.opened_at).where(Document.cycle_id == cycle_id, Document.unit == unit))
    return tuple(_history_since_joining(due, joined_at) for due in dates)


def _due_for_unit(cycle_date: DueView, unit_date: DueView | None) -> DueView:
    """Return a unit's date with its own reschedulings, and the cycle's while the unit followed the cycle."""
    if unit_date is None:
        return cycle_date
    if not unit_date.reschedulings or unit_date.original_due != cycle_date.original_due:  # joined with its own date
        return unit_date
    first, *later = unit_date.reschedulings
    shared = [rescheduling for rescheduling in cycle_date.reschedulings if rescheduling.id < first.id]
    if later and later[0].withdraws:  # the unit followed the cycle again until its next own date
        until = later[1].id if later[1:] else math.inf
        shared += [rescheduling for rescheduling in cycle_date.reschedulings if later[0].id < rescheduling.id < until]
    return replace(
        unit_date,
        reschedulings=tuple(sorted((*shared, *unit_date.reschedulings), key=lambda rescheduling: rescheduling.id)),
    )


def _history_since_joining(due: DueView, joined_at: dt.datetime | None) -> DueView:
    """Drop the reschedulings from before a unit joined. The date at joining becomes its original date."""
    reschedulings = tuple(
        rescheduling for rescheduling in due.reschedulings if joined_at is not None and rescheduling.at >= joined_at
    )
    return replace(
        due, original_due=reschedulings[0].old_due if reschedulings else due.due, reschedulings=reschedulings
    )


def _calendar(session: Session, cycle: Cycle) -> tuple[DueView, ...]:
    order = {step.code: index for index, step in enumerate(EVERY_STEP)}
    reschedulings: dict[int, list[CycleRescheduling]] = {}
    for row in session.scalars(_RESCHEDULINGS, {"cycle": cycle.id}):
        reschedulings.setdefault(row.due_id, []).append(row)
    dues = CYCLE_DUES.of(session, cycle.id)
    return tuple(
        DueView(
            step=due.step,
            name=CALENDAR_NAMES.get(due.step, due.step),
            unit=due.unit,
            original_due=due.original_due,
            due=due.due,
            reschedulings=tuple(
                ReschedulingView(
                    old_due=row.old_due,
                    new_due=row.new_due,
                    reason=row.reason,
                    order_ref=row.order_ref,
                    actor=row.actor,
                    capacity=row.capacity,
                    at=row.at,
                    after_expiry=row.at > row.old_due,
                    withdraws=row.withdraws is not None,
                    id=row.id,
                )
                for row in reschedulings.get(due.id, ())
            ),
        )
        for due in sorted(dues, key=lambda due: (order.get(due.step, len(order)), due.unit))
    )


def _summary(cycle: Cycle, units: int) -> CycleSummary:
    instance_id = str(cycle.process_instance_id) if cycle.process_instance_id is not None else None
    return CycleSummary(
        code=cycle.code,
        name=cycle.name,
        fiscal_year=cycle.fiscal_year,
        kind=cycle.kind,
        state=cycle.state,
        units=units,
        instance_id=instance_id,
        plan_from=cycle.plan_from,
        plan_to=cycle.plan_to,
    )


def _title(unit: CycleUnit) -> str:
    return f"จังหวัด{unit.name}" if unit.level == PlanLevel.PROVINCE else unit.name
