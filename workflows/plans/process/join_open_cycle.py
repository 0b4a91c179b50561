"""Units join a cycle that is open already: their plans begin at once, by dates of their own."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import InstanceState
from workflows.core.calendar import end_of
from workflows.core.form_values import as_day, day, rows, text
from workflows.organization.geography import NATION
from workflows.plans.errors import CalendarRefused, CycleOutdated, CycleRefused
from workflows.plans.models import Cycle, CycleDue, Document
from workflows.plans.review.national_review import awaited_plan
from workflows.plans.rules.steps import calendar_row, steps_of
from workflows.plans.schedule import cycles
from workflows.plans.schedule.cycle_permissions import ensure_served, managing
from workflows.plans.schedule.local_calendar import proposed_calendar
from workflows.plans.states import CycleState
from workflows.plans.tracking.waiting_for import REVIEW
from workflows.processes.calendar_steps import CalendarStep

if TYPE_CHECKING:
    from engine import UnitOfWork

UNITS_JOINED: Final = "units-joined"
PLANS_JOINED: Final = "plans-joined"
JOINED: Final = "cycle_joined"
"""The kind of the line in the history of a cycle."""
_OF_THE_NATION: Final = frozenset({"central_screening", "regional_review", "policy_committee", "notification"})
"""Steps whose one date holds for all plans; that of cabinet is also the one by which a unit awaits its result."""


def proposed_dates(session: Session, cycle: Cycle, now: dt.datetime) -> list[dict[str, object]]:
    """Return the dates for units that join today: the usual days from now on, or those of the cycle where later.

    There are none before the circular: until then all begin together.
    """
    if cycle.state != CycleState.ISSUED:
        return []
    of_all = _dates(cycles.calendar_rows(session, cycle))
    today, days_off = as_day(now), cycles.days_off_of(session, cycle)
    usual = _dates(
        proposed_calendar(NATION, cycle.kind, "", today=today, days_off=days_off, notice_days=cycle.notice_days)
    )
    return [calendar_row(step, max(usual[step.code], of_all.get(step.code, dt.date.min))) for step in _steps(cycle)]


def ensure_joinable(read: UnitOfWork, cycle: Cycle) -> None:
    """Refuse a cycle that takes no further units.

    Raises:
        CycleRefused: It is closed, ended or paused.
        CycleOutdated: It runs on versions of the processes that cannot take them in.
    """
    run = read.instances.get(str(cycle.process_instance_id))
    if cycle.state == CycleState.CLOSED or run.state is not InstanceState.ACTIVE:
        raise CycleRefused(f"Expected a cycle under way, but {cycle.code} is {run.state}.", cycle=cycle.code)
    if cycle.state != CycleState.ISSUED:
        return
    review = _review(read, cycle)
    if not _has(read, run.id, "units_joined") or (review is not None and not _has(read, review, "plans_joined")):
        raise CycleOutdated(cycle=cycle.code)


def join_cycle(uow: UnitOfWork, code: str, units: Sequence[cycles.UnitOfCycle], calendar: object = ()) -> None:
    """Let provinces and clusters join a cycle; after the circular their plans begin, by the dates of this calendar.

    Raises:
        PlanNotFound: There is no such cycle.
        NotAuthorized: The actor may not open cycles.
        CycleRefused: It is not under way, none was chosen, or one of them is in it or is external.
        CycleOutdated: It runs on versions of the processes that cannot take them in.
        CalendarRefused: A step has no date, or one that has passed.
    """
    session, cycle = uow.session, cycles.get_cycle(uow.session, code)
    line = {"units": [unit.unit for unit in units]}
    uow.history.attest(str(cycle.process_instance_id), JOINED, line, element_id=None)  # others wait from here on
    session.refresh(cycle)
    ensure_joinable(uow, cycle)
    ensure_served(session, units, uow.now)
    known = cycles.units_of(session, cycle)
    if not units or not {one.unit for one in known}.isdisjoint(unit.unit for unit in units):
        raise CycleRefused(f"Expected units that are not in {code} yet, but got {line['units']}.", cycle=code)
    if cycle.state != CycleState.ISSUED:
        cycles.add_units(session, cycle, units, joining=0)
        return
    joined = cycles.add_units(session, cycle, units, joining=max(one.joining for one in known) + 1)
    _give_dates(session, cycle, [unit.unit for unit in units], _dates(calendar), today=as_day(uow.now))
    with managing(uow, cycle):
        _begin(uow, cycle, cycles.open_plans(session, cycle, joined))


def _begin(uow: UnitOfWork, cycle: Cycle, plans: Sequence[Document]) -> None:
    uow.messages.correlate(UNITS_JOINED, cycle.code, {"joining": cycles.plans_to_start(uow.session, cycle, plans)})
    if _review(uow, cycle) is None:  # it has ended with the last of the other plans
        uow.instances.start(REVIEW, {"cycle": cycle.code, "kind": cycle.kind}, cycle.code)
    else:
        uow.messages.correlate(PLANS_JOINED, cycle.code, {"awaited": [awaited_plan(plan) for plan in plans]})


def _give_dates(
    session: Session, cycle: Cycle, units: Sequence[str], given: Mapping[str, dt.date], *, today: dt.date
) -> None:
    """Give units dates of their own; where one is that of all, they go with all."""
    wrong = ", ".join(step.name for step in _steps(cycle) if given.get(step.code, dt.date.min) < today)
    if wrong:
        raise CalendarRefused(f"Expected a date to come for every step, but not so for: {wrong}.", steps=wrong)
    days_off = cycles.days_off_of(session, cycle)
    for_all = select(CycleDue).where(CycleDue.cycle_id == cycle.id, CycleDue.unit == "")
    of_all = {row.step: as_day(row.due) for row in session.scalars(for_all)}
    for step in (one.code for one in _steps(cycle) if given[one.code] != of_all.get(one.code)):
        due = end_of(days_off.next_working(given[step]))
        session.add_all(CycleDue(cycle_id=cycle.id, step=step, unit=unit, original_due=due, due=due) for unit in units)
    session.flush()


def _review(read: UnitOfWork, cycle: Cycle) -> str | None:
    """Return the run of the national review; None where it has ended.

    Raises:
        CycleRefused: It is paused.
    """
    if read.instances.find(process_id=REVIEW, business_key=cycle.code, state="suspended", limit=1):
        raise CycleRefused(f"Expected a review under way, but that of {cycle.code} is paused.", cycle=cycle.code)
    found = read.instances.find(process_id=REVIEW, business_key=cycle.code, state="active", limit=1)
    return found[0].id if found else None


def _has(read: UnitOfWork, run: str, element: str) -> bool:
    return element in read.deployments.process(read.instances.get(run).definition_id).elements


def _steps(cycle: Cycle) -> list[CalendarStep]:
    return [step for step in steps_of(cycle.kind) if step.code not in _OF_THE_NATION]


def _dates(calendar: object) -> dict[str, dt.date]:
    return {text(row, "step"): due for row in rows(calendar) if (due := day(row, "due")) is not None}
