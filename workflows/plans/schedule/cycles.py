"""Cycles: open one, give it its calendar, issue it to its units, re-issue a due date with its reason, close it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from engine import Actor, describe_subjects
from workflows.core.calendar import DaysOff, end_of, read_calendar
from workflows.core.database.read_cache import once_per_reading
from workflows.core.form_values import as_day, day, mapping, rows, text
from workflows.organization.bodies import Body, Outcome
from workflows.organization.roles import UnitKind
from workflows.organization.structure.calendar_areas import areas_of
from workflows.organization.units import cluster_at, get_unit
from workflows.plans.errors import CalendarRefused, CycleRefused, PlanNotFound, ReasonRequired
from workflows.plans.models import Cycle, CycleDue, CycleReissue, CycleUnit, Document
from workflows.plans.rules.steps import calendar_row, steps_of
from workflows.plans.schedule.local_calendar import required_steps
from workflows.plans.states import CycleKind, CycleState, DocumentState, Level, ReviewStage
from workflows.processes.calendar_steps import CALENDAR_NAMES

CABINET_VERBS = (Outcome.APPROVE_WITH_OBSERVATIONS, Outcome.APPROVE, Outcome.NOTE)
ENDING_BODIES = (Body.CABINET, Body.POLICY_COMMITTEE)
USUAL_NOTICE_DAYS = 3
_CODES = {CycleKind.NEW_PLAN: "NEW", CycleKind.REVISION: "REV", CycleKind.ACTION_PLAN: "ACT"}


@dataclass(frozen=True, slots=True)
class UnitOfCycle:
    """A province or cluster chosen for a cycle, with what must stay as it was when the cycle was opened."""

    unit: str
    level: Level
    name: str
    region: str
    cluster: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class NewCycle:
    """What somebody who opens a cycle says."""

    fiscal_year: int
    kind: CycleKind
    plan_from: int
    plan_to: int
    units: Sequence[UnitOfCycle]
    cabinet_verb: Outcome = Outcome.APPROVE_WITH_OBSERVATIONS
    notice_days: int = USUAL_NOTICE_DAYS
    ending_body: Body = Body.CABINET
    announced: bool = False
    """Its criteria are known by circular already: they are recorded, not drafted and resolved here."""
    first_step: str = ""
    """The calendar step with which a unit starts mid-cycle in its own installation; earlier steps get no date."""

    @property
    def code(self) -> str:
        """The cycle's code, by which its process is known."""
        return f"FY{self.fiscal_year}-{_CODES[self.kind]}"

    @property
    def name(self) -> str:
        """The cycle's name as it is written."""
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
        return UnitOfCycle(code, Level.PROVINCE, name, unit.parent or "", cluster_at(session, code, at))
    if unit.kind == UnitKind.CLUSTER:
        return UnitOfCycle(code, Level.CLUSTER, unit.name_th, unit.parent or "")
    raise CycleRefused(f"Expected provinces and clusters, but {code} is a {unit.kind}.", unit=code)


@once_per_reading
def find_cycle(session: Session, code: str) -> Cycle | None:
    """Return a cycle by its code, None where there is none."""
    return session.scalar(select(Cycle).where(Cycle.code == code))


def get_cycle(session: Session, code: str) -> Cycle:
    """Return a cycle by its code.

    Raises:
        PlanNotFound: There is none, or it only holds a registered plan.
    """
    cycle = find_cycle(session, code)
    if cycle is None or cycle.state == CycleState.REGISTERED:
        raise PlanNotFound(f"Expected a cycle {code!r}, but there is none.", cycle=code)
    return cycle


def create_cycle(session: Session, new: NewCycle, *, actor: Actor, now: dt.datetime) -> Cycle:
    """Write a cycle with its units; its process is started by the caller in the same unit of work.

    Raises:
        CycleRefused: It exists, has no units, or its settings do not fit.
    """
    if find_cycle(session, new.code) is not None:
        raise CycleRefused(f"Expected a new cycle, but {new.code} exists.", cycle=new.code)
    if not new.units:
        raise CycleRefused("Expected at least one province or cluster, but none was chosen.")
    if new.cabinet_verb not in CABINET_VERBS:
        raise CycleRefused(f"Expected the cabinet to approve or note, but got {new.cabinet_verb}.")
    if new.ending_body not in ENDING_BODIES:
        raise CycleRefused(f"Expected ก.น.บ. or cabinet to be able to end a plan, but got {new.ending_body}.")
    if not new.plan_from <= new.plan_to:
        raise CycleRefused("Expected a plan period that ends after it began, but it does not.")
    cycle = Cycle(
        code=new.code,
        name=new.name,
        fiscal_year=new.fiscal_year,
        kind=new.kind,
        plan_from=new.plan_from,
        plan_to=new.plan_to,
        state=CycleState.PREPARING,
        cabinet_verb=new.cabinet_verb,
        notice_days=new.notice_days,
        ending_body=new.ending_body,
        bundle=0,
        gathering=0,
        opened_at=now,
        opened_by=actor.id,
    )
    session.add(cycle)
    session.flush()
    add_units(session, cycle, new.units, joining=0)
    describe_subjects(session, {cycle.code: cycle.name})
    return cycle


def add_units(session: Session, cycle: Cycle, units: Iterable[UnitOfCycle], *, joining: int) -> list[CycleUnit]:
    """Write down that units are in a cycle."""
    added = [
        CycleUnit(
            cycle_id=cycle.id, unit=unit.unit, level=unit.level, name=unit.name, region=unit.region,
            cluster=unit.cluster, joining=joining,
        )
        for unit in units
    ]  # fmt: skip
    session.add_all(added)
    session.flush()
    return added


def set_calendar(session: Session, cycle: Cycle, calendar: object) -> None:
    """Take the due date of every step from the rows of the criteria form; none is a day off in any unit of the cycle.

    What somebody must do by a day on which offices are closed is due on the next working day: Administrative
    Procedure Act 2539, s. 64.

    Raises:
        CalendarRefused: A step is unknown or has no date.
    """
    given = {text(row, "step"): day(row, "due") for row in rows(calendar)}
    unknown = given.keys() - CALENDAR_NAMES.keys()
    missing = [step.name for step in required_steps(session, cycle, given) if given.get(step.code) is None]
    if unknown or missing:
        wrong = ", ".join([*sorted(unknown), *missing])
        raise CalendarRefused(f"Expected a date for every step, but not so for: {wrong}.", steps=wrong)
    days_off = days_off_of(session, cycle)
    known = {due.step: due for due in session.scalars(select(CycleDue).where(CycleDue.cycle_id == cycle.id))}
    for step in (each.code for each in steps_of(cycle.kind) if given.get(each.code)):
        when = given[step]
        assert when is not None
        moment = end_of(days_off.next_working(when))
        if step in known:
            # Before the circular nothing was promised yet: the draft calendar simply changes.
            known[step].original_due = known[step].due = moment
        else:
            session.add(CycleDue(cycle_id=cycle.id, step=step, unit="", original_due=moment, due=moment))
    session.flush()


def days_off_of(session: Session, cycle: Cycle) -> DaysOff:
    """Return the days on which the offices of any unit of a cycle are closed."""
    areas = dict.fromkeys(area for unit in units_of(session, cycle) for area in areas_of(session, unit.unit))
    return read_calendar(session, list(areas)).days_off


def issue(session: Session, cycle: Cycle, circular: object) -> list[Document]:
    """Issue the circular and open a file for the plan of every unit."""
    values = mapping(circular)
    cycle.state = CycleState.ISSUED
    cycle.circular_number = text(values, "number") or None
    cycle.circular_date = day(values, "date")
    return open_plans(session, cycle, units_of(session, cycle))


def open_plans(session: Session, cycle: Cycle, units: Iterable[CycleUnit]) -> list[Document]:
    """Open a file for the plan of each of these units."""
    documents = []
    for unit in units:
        document = Document(
            cycle_id=cycle.id,
            unit=unit.unit,
            level=unit.level,
            plan_key=plan_key(cycle.code, unit.unit),
            title=_title(cycle, unit),
            state=DocumentState.PLANNED,
            review_stage=ReviewStage.AWAITED,
            bundle=0,
        )
        session.add(document)
        documents.append(document)
    session.flush()
    describe_subjects(session, {document.plan_key: document.title for document in documents})
    return documents


def close(session: Session, cycle: Cycle) -> None:
    """Close a cycle whose plans are all at their end."""
    cycle.state = CycleState.CLOSED
    session.flush()


def due_row(session: Session, cycle: Cycle, step: str, unit: str) -> CycleDue | None:
    """Return the due date of a step: the unit's own, else that of all."""
    found = session.scalars(
        select(CycleDue)
        .where(CycleDue.cycle_id == cycle.id, CycleDue.step == step, CycleDue.unit.in_(["", unit]))
        .order_by(CycleDue.unit.desc())
    )
    return found.first()


def reissue(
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
) -> CycleReissue:
    """Give a step another due date, for all units or for one; it may have passed already. Nothing is forgotten.

    Raises:
        ReasonRequired: There is no reason or no order.
        CalendarRefused: The cycle has no such step.
    """
    if not reason.strip() or not order_ref.strip():
        raise ReasonRequired("Expected a reason and the order behind it, but one is missing.")
    row = due_row(session, cycle, step, unit)
    if row is None:
        raise CalendarRefused(f"Expected a step of the calendar, but {step!r} is none.", steps=step)
    session.refresh(row, with_for_update=True)  # whoever gives it anew at the same moment comes after
    if row.unit != unit:
        row = CycleDue(cycle_id=cycle.id, step=step, unit=unit, original_due=row.original_due, due=row.due)
        session.add(row)
        session.flush()
    kept = CycleReissue(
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
    session.add(kept)
    row.due, row.follows = kept.new_due, False
    if not unit:
        same = (CycleDue.cycle_id == cycle.id, CycleDue.step == step, CycleDue.follows)
        session.execute(update(CycleDue).where(*same).values(due=kept.new_due))
    session.flush()
    return kept


def calendar_rows(session: Session, cycle: Cycle) -> list[dict[str, object]]:
    """Return the calendar as it stands, for the process and its forms."""
    dues = session.scalars(select(CycleDue).where(CycleDue.cycle_id == cycle.id, CycleDue.unit == ""))
    by_step = {due.step: as_day(due.due) for due in dues}
    return [calendar_row(step, by_step[step.code]) for step in steps_of(cycle.kind) if step.code in by_step]


def units_of(session: Session, cycle: Cycle) -> Sequence[CycleUnit]:
    """Return the units of a cycle."""
    return session.scalars(select(CycleUnit).where(CycleUnit.cycle_id == cycle.id).order_by(CycleUnit.unit)).all()


def plan_key(cycle: str, unit: str) -> str:
    """Return the key by which the processes of one plan find each other."""
    return f"{cycle}/{unit}"


def plans_to_start(session: Session, cycle: Cycle, documents: Iterable[Document]) -> dict[str, list[dict[str, object]]]:
    """Return what the cycle's process needs to start the plans: provinces and clusters."""
    units = {unit.unit: unit for unit in units_of(session, cycle)}
    provinces: list[dict[str, object]] = []
    groups: list[dict[str, object]] = []
    for document in documents:
        row: dict[str, object] = {"unit": document.unit, "plan_key": document.plan_key, "name": document.title}
        if document.level == Level.CLUSTER:
            groups.append(row)
            continue
        home = units[document.unit].cluster or ""
        provinces.append(row | {"cluster_key": plan_key(cycle.code, home) if home in units else None})
    return {"provinces": provinces, "clusters": groups}


def _title(cycle: Cycle, unit: CycleUnit) -> str:
    name = f"จังหวัด{unit.name}" if unit.level == Level.PROVINCE else unit.name
    if cycle.kind == CycleKind.ACTION_PLAN:
        return f"แผนปฏิบัติราชการประจำปีของ{name} ปีงบประมาณ พ.ศ. {cycle.fiscal_year}"
    return f"แผนพัฒนา{name} {cycle.name.removeprefix('แผนพัฒนา ')}"
