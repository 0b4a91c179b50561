"""Creates, issues and closes planning cycles, and sets and reschedules their due dates.

A cycle is one round in which provinces and clusters (units) write their plans. It is issued by a circular, the official
letter that announces its criteria and calendar. A `CycleDue` with an empty unit applies to all units.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, describe_subjects, make_final
from saanphaen.workflows.core.calendar import DaysOff, end_of, read_calendar
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.form_values import as_day, day, mapping, rows, text
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.units import cluster_at, get_unit
from saanphaen.workflows.plans.errors import (
    CalendarRefused,
    CycleExists,
    CycleRefused,
    PeriodFixed,
    PeriodReversed,
    PlanNotFound,
    ReasonRequired,
    YearOutsidePeriod,
)
from saanphaen.workflows.plans.models import Cycle, CycleDue, CycleRescheduling, CycleUnit, Document
from saanphaen.workflows.plans.rules.steps import calendar_row, calendar_steps_for
from saanphaen.workflows.plans.schedule.cancelled_records import (
    IS_RESTARTABLE,
    reset_cycle,
    reset_plan,
    restartable_plans,
)
from saanphaen.workflows.plans.schedule.local_calendar import required_steps
from saanphaen.workflows.plans.states import CycleKind, CycleState, DocumentState, PlanLevel, ReviewStage
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES
from saanphaen.workflows.processes.final_steps import FinalReason

# The outcomes that a cycle can offer as the Cabinet's default.
CABINET_VERBS = (DecisionOutcome.APPROVE_WITH_OBSERVATIONS, DecisionOutcome.APPROVE, DecisionOutcome.NOTE)
# The bodies whose rejection can end a plan.
ENDING_BODIES = (DecisionBody.CABINET, DecisionBody.POLICY_COMMITTEE)
USUAL_NOTICE_DAYS = 3
_CODES = {CycleKind.NEW_PLAN: "NEW", CycleKind.REVISION: "REV", CycleKind.ACTION_PLAN: "ACT"}


@dataclass(frozen=True, slots=True)
class UnitOfCycle:
    """A province or cluster chosen for a cycle, with its details as they were when the cycle was opened."""

    unit: str
    level: PlanLevel
    name: str
    region: str
    cluster: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class NewCycle:
    """The settings with which a cycle is opened."""

    fiscal_year: int
    kind: CycleKind
    plan_from: int
    plan_to: int
    units: Sequence[UnitOfCycle]
    cabinet_verb: DecisionOutcome = DecisionOutcome.APPROVE_WITH_OBSERVATIONS
    # The notice period for consultation meetings.
    notice_days: int = USUAL_NOTICE_DAYS
    ending_body: DecisionBody = DecisionBody.CABINET
    announced: bool = False
    """Whether a circular already announced the criteria, so they are only recorded here and not decided."""
    first_step: str = ""
    """The calendar step with which a unit starts mid-cycle in its own installation; earlier steps get no date."""

    @property
    def code(self) -> str:
        """The cycle's code, which is the business key of its process."""
        return f"FY{self.fiscal_year}-{_CODES[self.kind]}"

    @property
    def name(self) -> str:
        """The cycle's Thai display name."""
        if self.kind is CycleKind.ACTION_PLAN:
            return f"แผนปฏิบัติราชการประจำปีงบประมาณ พ.ศ. {self.fiscal_year}"
        plan = f"แผนพัฒนา พ.ศ. {self.plan_from}–{self.plan_to}"
        if self.kind is CycleKind.NEW_PLAN:
            return plan
        return f"{plan} ฉบับทบทวน ประจำปีงบประมาณ พ.ศ. {self.fiscal_year}"


def unit_of_cycle(session: Session, code: str, at: dt.datetime) -> UnitOfCycle:
    """Return a province or cluster as a cycle records it. Raises `UnknownUnit` or `CycleRefused`."""
    unit = get_unit(session, code)
    if unit.kind == UnitKind.PROVINCE:
        name = unit.name_th.removeprefix("จังหวัด")
        return UnitOfCycle(code, PlanLevel.PROVINCE, name, unit.parent or "", cluster_at(session, code, at))
    if unit.kind == UnitKind.CLUSTER:
        return UnitOfCycle(code, PlanLevel.CLUSTER, unit.name_th, unit.parent or "")
    raise CycleRefused(f"Expected provinces and clusters, but {code} is a {unit.kind}.", unit=code)


@once_per_reading
def find_cycle(session: Session, code: str) -> Cycle | None:
    """Return a cycle by its code, or None if there is none."""
    return session.scalar(select(Cycle).where(Cycle.code == code))


def get_cycle(session: Session, code: str) -> Cycle:
    """Return a cycle by its code.

    Raises:
        PlanNotFound: There is none, or it only holds a plan that was entered after its approval.
    """
    cycle = find_cycle(session, code)
    if cycle is None or cycle.state == CycleState.REGISTERED:
        raise PlanNotFound(f"Expected a cycle {code!r}, but there is none.", cycle=code)
    return cycle


def why_not_open(session: Session, new: NewCycle) -> CycleRefused | None:
    """Return why a cycle with these years cannot be opened now, or None if it can.

    A cancelled cycle can start again. Plans that were submitted before its cancellation fix its period, and do not
    start again. It does not check permission.
    """
    if new.plan_to < new.plan_from:
        return PeriodReversed()
    if new.kind is CycleKind.REVISION and not new.plan_from <= new.fiscal_year <= new.plan_to:
        return YearOutsidePeriod(first_year=new.plan_from, last_year=new.plan_to)
    cycle = find_cycle(session, new.code)
    if cycle is None:
        return None
    if cycle.state != CycleState.CANCELLED:
        return CycleExists(name=cycle.name, code=cycle.code)
    submitted = set(session.scalars(select(Document.unit).where(Document.cycle_id == cycle.id, ~IS_RESTARTABLE)))
    keeps_period = (new.plan_from, new.plan_to) == (cycle.plan_from, cycle.plan_to)
    if submitted and not (keeps_period and any(unit.unit not in submitted for unit in new.units)):
        return PeriodFixed(first_year=cycle.plan_from, last_year=cycle.plan_to)
    return None


def create_cycle(session: Session, new: NewCycle, *, actor: Actor, now: dt.datetime) -> Cycle:
    """Store a cycle with its units, or reuse a cancelled one. The caller starts its process in the same transaction.

    Raises:
        CycleRefused: The cycle already exists, has no units, or has invalid settings.
    """
    locked = select(Cycle).filter_by(code=new.code).with_for_update().execution_options(populate_existing=True)
    cycle = session.scalar(locked)
    if refusal := why_not_open(session, new):
        raise refusal
    if not new.units:
        raise CycleRefused("Expected at least one province or cluster, but none was chosen.")
    if new.cabinet_verb not in CABINET_VERBS:
        raise CycleRefused(f"Expected the cabinet to approve or note, but got {new.cabinet_verb}.")
    if new.ending_body not in ENDING_BODIES:
        raise CycleRefused(f"Expected ก.น.บ. or cabinet to be able to end a plan, but got {new.ending_body}.")
    if cycle is None:
        # No batch of national review has been formed yet.
        cycle = Cycle(code=new.code, fiscal_year=new.fiscal_year, kind=new.kind, bundle=0)
    else:
        reset_cycle(session, cycle)
    cycle.name = new.name
    cycle.plan_from = new.plan_from
    cycle.plan_to = new.plan_to
    cycle.state = CycleState.PREPARING
    cycle.cabinet_verb = new.cabinet_verb
    cycle.notice_days = new.notice_days
    cycle.ending_body = new.ending_body
    cycle.gathering = 0
    cycle.opened_at = now
    cycle.opened_by = actor.id
    session.add(cycle)
    session.flush()
    add_units(session, cycle, new.units, joining=0)
    describe_subjects(session, {cycle.code: cycle.name})
    return cycle


def add_units(session: Session, cycle: Cycle, units: Iterable[UnitOfCycle], *, joining: int) -> list[CycleUnit]:
    """Add units to a cycle. `joining` is 0 for the original units, and counts up with each later addition.

    A unit whose plan was cancelled keeps its place in that order, and its plan is reset.
    """
    members = {member.unit: member for member in units_of(session, cycle)}
    added = [
        members.get(unit.unit)
        or CycleUnit(
            cycle_id=cycle.id,
            unit=unit.unit,
            level=unit.level,
            name=unit.name,
            region=unit.region,
            cluster=unit.cluster,
            joining=joining,
        )
        for unit in units
    ]
    for unit, plan in restartable_plans(session, cycle).items():
        if members[unit] in added:
            reset_plan(session, plan, {member.unit for member in added})
    session.add_all(added)
    session.flush()
    return added


def set_calendar(session: Session, cycle: Cycle, calendar: object) -> None:
    """Store the due dates from the criteria form, moving them off the holidays of the cycle's units.

    Under section 64 of the Administrative Procedure Act, B.E. 2539, a deadline on a day when offices are closed moves
    to the next working day.

    Raises:
        CalendarRefused: A step is unknown or has no date.
    """
    dates_by_step = {text(row, "step"): day(row, "due") for row in rows(calendar)}
    unknown = dates_by_step.keys() - CALENDAR_NAMES.keys()
    missing = [
        step.name for step in required_steps(session, cycle, dates_by_step) if dates_by_step.get(step.code) is None
    ]
    if unknown or missing:
        invalid_steps = ", ".join([*sorted(unknown), *missing])
        raise CalendarRefused(
            f"Expected a date for every step, but these are unknown or have none: {invalid_steps}.", steps=invalid_steps
        )
    days_off = cycle_non_working_days(session, cycle)
    stored_dues = {due.step: due for due in session.scalars(select(CycleDue).filter_by(cycle_id=cycle.id, unit=""))}
    followers = session.scalars(select(CycleDue).filter_by(cycle_id=cycle.id, follows=True)).all()
    for step in (
        calendar_step.code for calendar_step in calendar_steps_for(cycle.kind) if dates_by_step.get(calendar_step.code)
    ):
        due_date = dates_by_step[step]
        assert due_date is not None
        moment = end_of(days_off.next_working(due_date))
        for follower in followers:
            if follower.step == step:
                follower.original_due = follower.due = moment
        if step in stored_dues:
            # Dates are not binding before the circular, so the original date changes too.
            make_final(session, FinalReason.RECORDED)
            stored_dues[step].original_due = stored_dues[step].due = moment
        else:
            session.add(CycleDue(cycle_id=cycle.id, step=step, unit="", original_due=moment, due=moment))
    session.flush()


def cycle_non_working_days(session: Session, cycle: Cycle) -> DaysOff:
    """Return the days on which the offices of any unit of a cycle are closed."""
    areas = dict.fromkeys(area for unit in units_of(session, cycle) for area in areas_of(session, unit.unit))
    return read_calendar(session, list(areas)).non_working_days


def issue(session: Session, cycle: Cycle, circular: object) -> list[Document]:
    """Record the circular and create the plan of every unit."""
    values = mapping(circular)
    cycle.state = CycleState.ISSUED
    cycle.circular_number = text(values, "number") or None
    cycle.circular_date = day(values, "date")
    return open_plans(session, cycle, units_of(session, cycle))


def open_plans(session: Session, cycle: Cycle, units: Iterable[CycleUnit]) -> list[Document]:
    """Create the missing plans of these units, and return all their plans that have yet to start."""
    existing = {plan.unit: plan for plan in session.scalars(select(Document).filter_by(cycle_id=cycle.id))}
    documents = []
    for unit in units:
        document = existing.get(unit.unit) or Document(
            cycle_id=cycle.id,
            unit=unit.unit,
            level=unit.level,
            plan_key=plan_key(cycle.code, unit.unit),
            state=DocumentState.PLANNED,
            review_stage=ReviewStage.AWAITED,
            bundle=0,
        )
        if document.state == DocumentState.PLANNED:
            document.title = _title(cycle, unit)
            session.add(document)
            documents.append(document)
    session.flush()
    describe_subjects(session, {document.plan_key: document.title for document in documents})
    return documents


def close(session: Session, cycle: Cycle) -> None:
    """Close a cycle whose plans have all ended."""
    cycle.state = CycleState.CLOSED
    session.flush()


def find_cycle_due(session: Session, cycle: Cycle, step: str, unit: str) -> CycleDue | None:
    """Return a unit's own due date for a step, or else the date that applies to all units."""
    dues = session.scalars(
        select(CycleDue)
        .where(CycleDue.cycle_id == cycle.id, CycleDue.step == step, CycleDue.unit.in_(["", unit]))
        .order_by(CycleDue.unit.desc())
    )
    return dues.first()


def reschedule_step(
    session: Session,
    cycle: Cycle,
    *,
    step: str,
    due: object,
    reason: str,
    order_ref: str,
    actor: Actor,
    now: dt.datetime,
    unit: str = "",
    withdraws: int | None = None,
) -> CycleRescheduling:
    """Reschedule a step for all units or for one, and record the change. The date may have passed.

    `order_ref` cites the official order. `withdraws` is the ID of the rescheduling that this one undoes.

    Raises:
        ReasonRequired: There is no reason or no order.
        CalendarRefused: The cycle has no such step.
    """
    if not reason.strip() or not order_ref.strip():
        raise ReasonRequired("Expected a reason and the order behind it, but one is missing.")
    row = find_cycle_due(session, cycle, step, unit)
    if row is None:
        raise CalendarRefused(f"Expected a step of the calendar, but {step!r} is not one.", steps=step)
    session.refresh(row, with_for_update=True)  # The lock serialises concurrent reschedulings.
    if row.unit != unit:
        row = CycleDue(cycle_id=cycle.id, step=step, unit=unit, original_due=row.original_due, due=row.due)
        session.add(row)
        session.flush()
    change = CycleRescheduling(
        due_id=row.id,
        old_due=row.due,
        new_due=end_of(as_day(due)),
        reason=reason.strip(),
        order_ref=order_ref.strip(),
        actor=actor.id,
        capacity=actor.capacity,
        at=now,
        withdraws=withdraws,
    )
    session.add(change)
    row.due = change.new_due
    # A unit's row that `follows` tracks the date for all units.
    row.follows = False
    if not unit:
        followers = (CycleDue.cycle_id == cycle.id, CycleDue.step == step, CycleDue.follows)
        session.execute(update(CycleDue).where(*followers).values(due=change.new_due))
    session.flush()
    return change


def calendar_rows(session: Session, cycle: Cycle) -> list[dict[str, object]]:
    """Return the current calendar as rows for the process and its forms."""
    dues = session.scalars(select(CycleDue).where(CycleDue.cycle_id == cycle.id, CycleDue.unit == ""))
    by_step = {due.step: as_day(due.due) for due in dues}
    return [calendar_row(step, by_step[step.code]) for step in calendar_steps_for(cycle.kind) if step.code in by_step]


def units_of(session: Session, cycle: Cycle) -> Sequence[CycleUnit]:
    """Return the units of a cycle."""
    return session.scalars(select(CycleUnit).where(CycleUnit.cycle_id == cycle.id).order_by(CycleUnit.unit)).all()


def participating_units(session: Session, cycle: Cycle) -> set[str]:
    """Return the codes of a cycle's units, except those whose plans are cancelled and can start again."""
    cancelled = select(Document.unit).where(Document.cycle_id == cycle.id, IS_RESTARTABLE)
    query = select(CycleUnit.unit).where(CycleUnit.cycle_id == cycle.id, CycleUnit.unit.not_in(cancelled))
    return set(session.scalars(query))


def plan_key(cycle: str, unit: str) -> str:
    """Return the key by which the processes of one plan find each other."""
    return f"{cycle}/{unit}"


def plans_to_start(session: Session, cycle: Cycle, documents: Iterable[Document]) -> dict[str, list[dict[str, object]]]:
    """Return the lists of provinces and clusters from which the cycle's process starts the plans."""
    units = {unit.unit: unit for unit in units_of(session, cycle)}
    provinces: list[dict[str, object]] = []
    clusters: list[dict[str, object]] = []
    for document in documents:
        row: dict[str, object] = {"unit": document.unit, "plan_key": document.plan_key, "name": document.title}
        if document.level == PlanLevel.CLUSTER:
            clusters.append(row)
            continue
        cluster = units[document.unit].cluster or ""
        provinces.append(row | {"cluster_key": plan_key(cycle.code, cluster) if cluster in units else None})
    return {"provinces": provinces, "clusters": clusters}


def _title(cycle: Cycle, unit: CycleUnit) -> str:
    name = f"จังหวัด{unit.name}" if unit.level == PlanLevel.PROVINCE else unit.name
    if cycle.kind == CycleKind.ACTION_PLAN:
        return f"แผนปฏิบัติราชการประจำปีของ{name} ปีงบประมาณ พ.ศ. {cycle.fiscal_year}"
    return f"แผนพัฒนา{name} {cycle.name.removeprefix('แผนพัฒนา ')}"


def plans_of_cycle(session: Session, cycle: Cycle) -> Sequence[Document]:
    """Return the plans of a cycle."""
    return session.scalars(select(Document).where(Document.cycle_id == cycle.id).order_by(Document.unit)).all()
