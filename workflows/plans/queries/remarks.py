"""The remarks on a unit's plans as pages show them: in which edition each is due, and how it stands in one plan."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cache
from typing import Any, Final

from sqlalchemy import ColumnElement, Select, bindparam, func, or_, select
from sqlalchemy.orm import Session

from workflows.core.database.read_cache import once_per_reading, shared_row
from workflows.core.database.registers import Register, plain_register
from workflows.core.form_values import points_of
from workflows.organization.bodies import Outcome
from workflows.plans.editions.lifecycle import find_documents
from workflows.plans.models import STANDS, Carrying, Cycle, Decision, Document, Observation
from workflows.plans.rules.plan_types import families_of, remarks_in_family
from workflows.plans.states import FINAL_STATES, CarriedBy, CycleKind, CycleState, ObservationState
from workflows.plans.tracking.carried_remarks import PROMISED_IN

MOST_OF_A_UNIT: Final = 500
"""So many remarks are read for each unit, the open ones first."""

_CARRYINGS: Final[Register[str, Any]] = plain_register(
    select(Carrying.observation_id, Carrying.document_id, Cycle.fiscal_year, Carrying.why, Carrying.reason, Carrying.at)
    .join(Document, Document.id == Carrying.document_id)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .order_by(Carrying.id),
    Document.unit,
)
_IS_OPEN: Final = Observation.state == ObservationState.OPEN
_CONCERNS_PLANS: Final = or_(
    _IS_OPEN,
    Observation.closed_document_id.in_(bindparam("plans")),
    Observation.id.in_(select(Carrying.observation_id).where(Carrying.document_id.in_(bindparam("plans")))),
)


class RemarkStanding(StrEnum):
    """What a plan has done with a remark."""

    OPEN = "open"  # it is due here, and nobody has said anything
    CARRIED = "carried"
    ANSWERED = "answered"
    NEW = "new"  # made on this plan, for a later edition


@dataclass(frozen=True, slots=True)
class DueIn:
    """An edition that is at work or can still come."""

    fiscal_year: int
    kind: CycleKind


@dataclass(frozen=True, slots=True)
class BeforeMeeting:
    """The next meeting of a body that has postponed a plan; `by` is the day for answers, where it has set one."""

    by: dt.date | None


@dataclass(frozen=True, slots=True)
class CarryingView:
    """One time that a remark went on from a plan."""

    document_id: int
    fiscal_year: int
    why: str
    reason: str
    at: dt.datetime


@dataclass(frozen=True, slots=True)
class ObservationView:
    """One remark of a reviewing body."""

    id: int
    document_id: int
    unit: str
    body: str
    text: str
    owner: str
    raised_on: int | None
    raised_at: dt.datetime
    due_fiscal_year: int  # from this year on
    due_in: DueIn
    state: str
    proof: str
    closed_in: int | None
    closed_document_id: int | None
    closed_at: dt.datetime | None
    closed_by: str | None
    carried: tuple[CarryingView, ...]
    before_meeting: BeforeMeeting | None  # while its plan waits for that
    decision_id: int | None = None  # with which it was made
    about: str | None = None  # the uid of the object to which it was pinned
    sent_back: tuple[int, str] | None = None  # an edition that had answered it, and its proof

    def is_promised_after(self, fiscal_year: int) -> bool:
        """Tell whether it is a consultation promise that is not yet due in a year of the Buddhist era."""
        was_due = any(one.fiscal_year == fiscal_year and one.document_id != self.document_id for one in self.carried)
        return self.body == PROMISED_IN and self.due_fiscal_year > fiscal_year and not was_due


@dataclass(frozen=True, slots=True)
class RemarkInPlan:
    """A remark as it stands in one plan."""

    remark: ObservationView
    standing: RemarkStanding
    is_named: bool  # the plan was announced while it was open


@dataclass(frozen=True, slots=True)
class RemarksOfPlan:
    """The remarks that concern one plan."""

    plan_key: str
    title: str
    remarks: tuple[RemarkInPlan, ...]

    def that_are(self, *standings: str) -> list[ObservationView]:
        """Return those that stand so."""
        return [one.remark for one in self.remarks if one.standing in standings]

    @property
    def unanswered(self) -> list[ObservationView]:
        """The open remarks that this plan was due to answer, without those that are first due in a later year."""
        due = self.that_are(RemarkStanding.OPEN, RemarkStanding.CARRIED)
        return [one for one in due if one.state == ObservationState.OPEN]

    @property
    def named(self) -> list[ObservationView]:
        """Those that stayed open when the plan was announced."""
        return [one.remark for one in self.remarks if one.is_named]


def observations(
    session: Session, unit: str, *, kind: str = CycleKind.NEW_PLAN, only_open: bool = False
) -> tuple[ObservationView, ...]:
    """Return the remarks on a unit's plans of one family over the years, the open ones first."""
    remarks = _read(session, [unit], kind, _IS_OPEN) if only_open else _of_unit(session, unit, kind)
    return tuple(sorted(remarks, key=lambda remark: remark.state != ObservationState.OPEN))


def remarks_in(session: Session, plan_keys: Collection[str]) -> list[RemarksOfPlan]:
    """Return what is due in some plans, was answered or carried on there, or was said of them; each plan that is."""
    return list(_remarks_in(session, *plan_keys))


@once_per_reading
def _of_unit(session: Session, unit: str, kind: str) -> list[ObservationView]:
    return _read(session, [unit], kind)


@once_per_reading
def _remarks_in(session: Session, *plan_keys: str) -> list[RemarksOfPlan]:
    documents = sorted(find_documents(session, plan_keys).values(), key=lambda plan: (plan.level, plan.unit))
    plans = [(document, shared_row(session, Cycle, document.cycle_id)) for document in documents]
    by_unit: dict[tuple[str, str], list[ObservationView]] = defaultdict(list)
    for kind in {cycle.kind for _document, cycle in plans}:
        for remark in _concerning(session, [document for document, cycle in plans if cycle.kind == kind], kind):
            by_unit[remark.unit, kind].append(remark)
    return [_of_plan(document, cycle.fiscal_year, by_unit[document.unit, cycle.kind]) for document, cycle in plans]


def _concerning(session: Session, documents: Sequence[Document], kind: str) -> list[ObservationView]:
    """Return at least the remarks that concern some plans. One plan shares the list of its unit, if that is whole."""
    if len(documents) == 1 and len(remarks := _of_unit(session, documents[0].unit, kind)) < MOST_OF_A_UNIT:
        return remarks
    units = {document.unit for document in documents}
    return _read(session, units, kind, _CONCERNS_PLANS, plan_ids=[document.id for document in documents])


def _of_plan(document: Document, year: int, remarks: Sequence[ObservationView]) -> RemarksOfPlan:
    found = []
    for remark in remarks:
        ways = {one.why for one in remark.carried if one.document_id == document.id}
        if remark.is_promised_after(year):
            ways.clear()  # earlier releases carried promises over with the announcement
        standing = _standing(remark, document, year, ways)
        if standing is not None:
            found.append(RemarkInPlan(remark, standing, is_named=CarriedBy.ANNOUNCEMENT in ways))
    found.sort(key=lambda one: one.standing is RemarkStanding.NEW)
    return RemarksOfPlan(document.plan_key, document.title, tuple(found))


def _standing(remark: ObservationView, document: Document, year: int, ways: set[str]) -> RemarkStanding | None:
    is_open = remark.state == ObservationState.OPEN
    if remark.closed_document_id == document.id:
        return RemarkStanding.ANSWERED
    if ways - {CarriedBy.ANNOUNCEMENT}:
        return RemarkStanding.CARRIED
    if ways or (is_open and remark.due_fiscal_year <= year):
        return RemarkStanding.OPEN
    return RemarkStanding.NEW if is_open and remark.document_id == document.id else None


@cache
def _remarks(kind: str, *which: ColumnElement[bool]) -> Select[Observation, str, str]:
    """Build the statement once. The conditions must be module constants."""
    return (
        select(Observation, Decision.remarks, Decision.outcome)
        .outerjoin(Decision, Decision.id == Observation.decision_id)
        .where(Observation.unit.in_(bindparam("units")), remarks_in_family(kind), *which)
        .order_by(Observation.state != ObservationState.OPEN, Observation.due_fiscal_year, Observation.id)
        .limit(bindparam("limit"))
    )


def _read(
    session: Session, units: Collection[str], kind: str, *which: ColumnElement[bool], plan_ids: Collection[int] = ()
) -> list[ObservationView]:
    values = {"units": list(units), "plans": list(plan_ids), "limit": MOST_OF_A_UNIT * len(units)}
    rows = session.execute(_remarks(kind, *which), values).all()
    found = _as_written([(row, written or "") for row, written, _outcome in rows])
    if not found:
        return []
    plans = {
        unit: [(plan.document.state, plan.cycle) for plan in family]
        for unit, family in families_of(session, units, kind).items()
    }
    carried = _carried(session, units)
    postponed = {row.id: row.document_id for row, _written, outcome in rows if outcome == Outcome.DEFER}
    meetings = _meetings(session, set(postponed.values())) if postponed else {}
    views = [
        ObservationView(
            row.id, row.document_id, row.unit, row.body, row.text, row.owner, row.raised_on, row.raised_at,
            row.due_fiscal_year, _due_in(row.due_fiscal_year, plans[row.unit]), row.state, row.proof, row.closed_in,
            row.closed_document_id, row.closed_at, row.closed_by, tuple(carried[row.id]),
            meetings.get(row.document_id) if row.id in postponed and not carried[row.id] else None, row.decision_id,
            row.about,
        )
        for row in found
    ]  # fmt: skip
    return list(map(_without_lapsed_answer, views))


def _without_lapsed_answer(one: ObservationView) -> ObservationView:
    if one.state != ObservationState.OPEN or one.closed_in is None:
        return one
    return replace(
        one, sent_back=(one.closed_in, one.proof), proof="", closed_in=None, closed_document_id=None, closed_at=None,
        closed_by=None,
    )  # fmt: skip


def _meetings(session: Session, documents: Collection[int]) -> dict[int | None, BeforeMeeting]:
    """Return those of some plans on which a postponement is the last word."""
    last = select(func.max(Decision.id)).where(
        Decision.document_id.in_(documents), Decision.outcome != Outcome.RECALLED, STANDS
    )
    wanted = select(Decision.document_id, Decision.fix_by).where(Decision.outcome == Outcome.DEFER)
    found = session.execute(wanted.where(Decision.id.in_(last.group_by(Decision.document_id))))
    return {document: BeforeMeeting(by) for document, by in found}


def _as_written(rows: Sequence[tuple[Observation, str]]) -> list[Observation]:
    """Return remarks by their decisions, and in the order in which each has them, whatever became of them since."""

    def place(row: Observation, written: str) -> tuple[int, int, int]:
        points = points_of(written)
        return row.decision_id or 0, points.index(row.text) if row.text in points else len(points), row.id

    return [row for row, _written in sorted(rows, key=lambda one: place(*one))]


def _carried(session: Session, units: Collection[str]) -> dict[int, list[CarryingView]]:
    found: dict[int, list[CarryingView]] = defaultdict(list)
    for rows in _CARRYINGS.of_each(session, units).values():
        for observation_id, *carrying in rows:
            found[observation_id].append(CarryingView(*carrying))
    return found


def _due_in(year: int, plans: Sequence[tuple[str, Cycle]]) -> DueIn:
    """Return the first edition from a year on that is at work, else the next to come: in the end a new plan."""
    for state, cycle in plans:
        if cycle.fiscal_year >= year and state not in FINAL_STATES and cycle.state != CycleState.CLOSED:
            return DueIn(cycle.fiscal_year, CycleKind(cycle.kind))
    if not plans:
        return DueIn(year, CycleKind.REVISION)
    _state, last = plans[-1]
    coming = max(year, last.fiscal_year + 1)
    if last.kind == CycleKind.ACTION_PLAN:
        return DueIn(coming, CycleKind.ACTION_PLAN)
    return DueIn(coming, CycleKind.NEW_PLAN if coming > last.plan_to else CycleKind.REVISION)
