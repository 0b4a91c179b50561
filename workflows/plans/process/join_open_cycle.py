"""Adds provinces and clusters (units) to a planning cycle that is already open.

A cycle is `ISSUED` once its circular, the official letter with the planning criteria, has gone out. Units that join
after that start their plans at once, with their own due dates. A cancelled plan starts again in the same way,
even if its cycle has closed.

A cluster that joins after its provinces does not ask them for input.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Instance, InstanceState, TaskFilter
from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.core.form_values import as_day, day, rows, text
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
from saanphaen.workflows.organization.roles import CYCLE_MANAGER
from saanphaen.workflows.organization.structure.installation_scope import planner_of, served_unit_code, served_units
from saanphaen.workflows.plans.errors import (
    CalendarRefused,
    CycleNotJoinable,
    CycleOutdated,
    CycleRefused,
    NoUnitMissing,
)
from saanphaen.workflows.plans.models import Cycle, CycleDue, Document
from saanphaen.workflows.plans.review.national_review import awaited_plan
from saanphaen.workflows.plans.rules.steps import calendar_row, calendar_steps_for
from saanphaen.workflows.plans.schedule import cycles
from saanphaen.workflows.plans.schedule.cancelled_records import restartable_plans
from saanphaen.workflows.plans.schedule.cycle_permissions import as_cycle_manager, ensure_served
from saanphaen.workflows.plans.schedule.local_calendar import proposed_calendar
from saanphaen.workflows.plans.states import CycleState, ReviewStage
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS
from saanphaen.workflows.processes.calendar_steps import CalendarStep

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# This step only copies a circular that was issued elsewhere.
ADOPT_CRITERIA_STEP: Final = "adopt_criteria"
# The names of the BPMN messages to the cycle's process and to the national review.
UNITS_JOINED: Final = "units-joined"
PLANS_JOINED: Final = "plans-joined"
CYCLE_JOINED_AUDIT_KIND: Final = "cycle_joined"
"""The kind of the audit entry that records new units in a cycle's history."""
_NATIONAL_STEPS: Final = frozenset({"central_screening", "regional_review", "policy_committee", "notification"})
"""The steps whose date applies to all plans.

The Cabinet's step is not among them, because its date is also the date by which a unit expects its result.
"""


def proposed_dates(session: Session, cycle: Cycle, now: dt.datetime) -> list[dict[str, object]]:
    """Propose due dates for units that join today: the usual intervals from now, or the cycle's dates if later.

    Before the circular is issued the list is empty, because all units then start together.
    """
    if cycle.state not in {CycleState.ISSUED, CycleState.CLOSED}:
        return []
    cycle_dates = _dates_by_step(cycles.calendar_rows(session, cycle))
    today = as_day(now)
    days_off = cycles.cycle_non_working_days(session, cycle)
    usual_dates = _dates_by_step(
        proposed_calendar(NATION, cycle.kind, "", today=today, days_off=days_off, notice_days=cycle.notice_days)
    )
    return [
        calendar_row(step, max(usual_dates[step.code], cycle_dates.get(step.code, dt.date.min)))
        for step in _unit_steps(cycle)
    ]


def why_not_join(read: UnitOfWork, cycle: Cycle) -> CycleRefused | CycleOutdated | None:
    """Return why no unit can join a cycle now, or None if one can. It does not check permission."""
    if refusal := why_not_start_plans(read, cycle):
        return refusal
    return None if missing_units(read.session, cycle, read.now) else NoUnitMissing(cycle=cycle.code)


def missing_units(session: Session, cycle: Cycle, now: dt.datetime) -> set[str]:
    """Return the served units that have no plan in a cycle. In a closed cycle, only cancelled plans count."""
    served = served_units(session, now)
    units = {*provinces(), *clusters()} if served is None else set(served)
    if cycle.state == CycleState.CLOSED:
        units &= restartable_plans(session, cycle).keys()
    return units - cycles.participating_units(session, cycle)


def why_not_start_plans(read: UnitOfWork, cycle: Cycle) -> CycleRefused | CycleOutdated | None:
    """Return why a cycle cannot start further plans, or None if it can. A closed one can restart cancelled plans.

    It does not check permission.
    """
    if cycle.process_instance_id is None:
        return CycleNotJoinable(cycle=cycle.code)
    instance_id = str(cycle.process_instance_id)
    instance = read.instances.get_many([instance_id])[instance_id]
    reviews = read.instances.find(process_id=NATIONAL_REVIEW_PROCESS, business_key=cycle.code)
    if any(review.state is InstanceState.SUSPENDED for review in reviews):
        return CycleNotJoinable(cycle=cycle.code)
    review = next((review for review in reviews if review.state is InstanceState.ACTIVE), None)
    if cycle.state == CycleState.CLOSED:
        can_reopen = instance.state is InstanceState.COMPLETED and review is None
        return None if can_reopen and restartable_plans(read.session, cycle) else CycleNotJoinable(cycle=cycle.code)
    if instance.state is not InstanceState.ACTIVE:
        return CycleNotJoinable(cycle=cycle.code)
    if cycle.state != CycleState.ISSUED:
        return None
    cycle_knows_joining = _has_element(read, instance, "units_joined")
    review_knows_joining = review is None or _has_element(read, review, "plans_joined")
    return None if cycle_knows_joining and review_knows_joining else CycleOutdated(cycle=cycle.code)


def join_cycle(uow: UnitOfWork, code: str, units: Sequence[cycles.UnitOfCycle], calendar: object = ()) -> None:
    """Add provinces and clusters to a cycle. After the circular, their plans start with the dates in `calendar`.

    Raises:
        PlanNotFound: There is no such cycle.
        NotAuthorized: The actor may not open cycles.
        CycleRefused: The cycle is not running, no unit was chosen, or a unit is already in it or is external.
        CycleOutdated: The cycle runs on process versions that do not support adding units.
        CalendarRefused: A step has no date, or its date has passed.
    """
    session = uow.session
    cycle = cycles.get_cycle(uow.session, code)
    audit_entry = {"units": [unit.unit for unit in units]}
    uow.history.attest(
        str(cycle.process_instance_id), CYCLE_JOINED_AUDIT_KIND, audit_entry, element_id=None
    )  # locks the cycle
    session.refresh(cycle)
    if refusal := why_not_join(uow, cycle):
        raise refusal
    ensure_served(session, units, uow.now)
    members = cycles.units_of(session, cycle)
    if not units or not cycles.participating_units(session, cycle).isdisjoint(unit.unit for unit in units):
        raise CycleRefused(f"Expected units that are not in {code} yet, but got {audit_entry['units']}.", cycle=code)
    if cycle.state == CycleState.CLOSED:
        _reopen_cycle(uow, cycle, units, calendar)
        return
    if cycle.state != CycleState.ISSUED:
        cycles.add_units(session, cycle, units, joining=0)
        return
    # If a repair of the cycle stopped a plan, the national review was not told and still waits for it.
    awaited_units = {
        unit for unit, plan in restartable_plans(session, cycle).items() if plan.review_stage != ReviewStage.FINAL
    }
    # `joining` numbers the additions to the cycle. The original units have 0.
    new_members = cycles.add_units(session, cycle, units, joining=max(member.joining for member in members) + 1)
    _set_unit_dates(session, cycle, [unit.unit for unit in units], _dates_by_step(calendar), today=as_day(uow.now))
    with as_cycle_manager(uow, cycle):
        _start_plans(uow, cycle, cycles.open_plans(session, cycle, new_members), awaited_units)


def _reopen_cycle(uow: UnitOfWork, cycle: Cycle, units: Sequence[cycles.UnitOfCycle], calendar: object) -> None:
    """Start cancelled plans in a new instance of a closed cycle's process. The circular and the calendar still apply.

    Raises:
        NotAuthorized: The actor may not adopt the criteria, which is done again in their name.
        CycleRefused: A unit has no cancelled plan, or an edited diagram needs further steps before the plans start.
    """
    session = uow.session
    unit_codes = [unit.unit for unit in units]
    cancelled = restartable_plans(session, cycle)
    if not cancelled.keys() >= set(unit_codes):
        raise CycleRefused(f"Expected units with cancelled plans, but got {unit_codes}.", cycle=cycle.code)
    for plan in cancelled.values():  # The new national review must not wait for the plans that stay out.
        plan.review_stage = ReviewStage.FINAL
    cycles.add_units(session, cycle, units, joining=0)
    _set_unit_dates(session, cycle, unit_codes, _dates_by_step(calendar), today=as_day(uow.now))
    served_unit = served_unit_code(session)
    variables = {
        "cycle": cycle.code,
        "kind": cycle.kind,
        "fiscal_year": cycle.fiscal_year,
        "calendar": cycles.calendar_rows(session, cycle),
        "circular": {"number": cycle.circular_number, "date": cycle.circular_date},
        "announced": True,
        "recorders": [CYCLE_MANAGER if served_unit == NATION else planner_of(served_unit)],
    }
    process_id = uow.instances.get(str(cycle.process_instance_id)).process_id
    with as_cycle_manager(uow, cycle):
        instance = uow.instances.start(process_id, variables, cycle.code)
    cycle.process_instance_id = int(instance.id)
    circular = {"document_number": cycle.circular_number, "document_date": cycle.circular_date}
    for task in uow.tasks.find(TaskFilter(instance_id=instance.id, element_id=ADOPT_CRITERIA_STEP), limit=1):
        uow.tasks.complete(task.id, {**circular, "calendar": variables["calendar"]})
    if cycle.state != CycleState.ISSUED:
        raise CycleRefused(f"Expected {cycle.code} to start its plans at once, but it did not.", cycle=cycle.code)


def _start_plans(uow: UnitOfWork, cycle: Cycle, plans: Sequence[Document], awaited_units: Collection[str]) -> None:
    uow.messages.correlate(UNITS_JOINED, cycle.code, {"joining": cycles.plans_to_start(uow.session, cycle, plans)})
    if review_instance_id(uow, cycle) is None:  # the review ended with the last of the other plans
        uow.instances.start(NATIONAL_REVIEW_PROCESS, {"cycle": cycle.code, "kind": cycle.kind}, cycle.code)
    elif awaited := [awaited_plan(plan) for plan in plans if plan.unit not in awaited_units]:
        uow.messages.correlate(PLANS_JOINED, cycle.code, {"awaited": awaited})


def _set_unit_dates(
    session: Session, cycle: Cycle, units: Sequence[str], dates: Mapping[str, dt.date], *, today: dt.date
) -> None:
    """Store the units' own due dates. Where a date equals the cycle's, the units follow the cycle's date."""
    invalid_steps = ", ".join(step.name for step in _unit_steps(cycle) if dates.get(step.code, dt.date.min) < today)
    if invalid_steps:
        raise CalendarRefused(
            f"Expected a future date for every step, but these have none: {invalid_steps}.", steps=invalid_steps
        )
    days_off = cycles.cycle_non_working_days(session, cycle)
    stored = {(row.step, row.unit): row for row in session.scalars(select(CycleDue).filter_by(cycle_id=cycle.id))}
    for step in _unit_steps(cycle):
        shared_due = stored.get((step.code, ""))  # A due date with an empty unit applies to all units.
        follows = shared_due is not None and as_day(shared_due.due) == dates[step.code]
        due = end_of(dates[step.code] if follows else days_off.next_working(dates[step.code]))
        for unit in units:
            if earlier := stored.get((step.code, unit)):  # The date of a plan that was cancelled.
                earlier.original_due = earlier.due = due
                earlier.follows = follows
            elif not follows:
                session.add(CycleDue(cycle_id=cycle.id, step=step.code, unit=unit, original_due=due, due=due))
    session.flush()


def review_instance_id(read: UnitOfWork, cycle: Cycle) -> str | None:
    """Return the ID of the national review's running instance, or None if there is none."""
    instances = read.instances.find(
        process_id=NATIONAL_REVIEW_PROCESS, business_key=cycle.code, state="active", limit=1
    )
    return instances[0].id if instances else None


def _has_element(read: UnitOfWork, instance: Instance, element: str) -> bool:
    return element in read.deployments.process(instance.definition_id).elements


def _unit_steps(cycle: Cycle) -> list[CalendarStep]:
    return [step for step in calendar_steps_for(cycle.kind) if step.code not in _NATIONAL_STEPS]


def _dates_by_step(calendar: object) -> dict[str, dt.date]:
    return {text(row, "step"): due for row in rows(calendar) if (due := day(row, "due")) is not None}
