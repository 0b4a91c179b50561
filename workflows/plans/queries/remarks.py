"""Reads the remarks on a unit's plans, with when each is due and its status in a given plan.

A remark (`Observation`) is a reviewing body's comment, which the province or cluster (the unit) must answer in an
edition of a plan. An unanswered remark is carried over to a later year's plan of the same family: development plans, or
annual action plans. Promises made in a consultation are tracked as remarks too.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cache
from typing import Final

from sqlalchemy import ColumnElement, Select, bindparam, func, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading, shared_row
from saanphaen.workflows.core.form_values import split_stored_points
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.lifecycle import find_documents
from saanphaen.workflows.plans.models import IS_CURRENT_DECISION, Carrying, Cycle, Decision, Document, Observation
from saanphaen.workflows.plans.rules.plan_types import families_of, remarks_in_family
from saanphaen.workflows.plans.states import (
    FINAL_STATES,
    CarriedBy,
    CycleKind,
    CycleState,
    DocumentState,
    RemarkState,
)
from saanphaen.workflows.plans.tracking.carried_remarks import CONSULTATION_PROMISE_BODY

MAX_REMARKS_PER_UNIT: Final = 500
"""At most this many remarks are read for each unit, starting with the open ones."""

_IS_OPEN: Final = Observation.state == RemarkState.OPEN
_CONCERNS_PLANS: Final = or_(
    _IS_OPEN,
    Observation.closed_document_id.in_(bindparam("plans")),
    Observation.id.in_(select(Carrying.observation_id).where(Carrying.document_id.in_(bindparam("plans")))),
)


class RemarkStatus(StrEnum):
    """The status of a remark in one plan."""

    OPEN = "open"  # due in this plan, and neither answered nor carried over
    CARRIED = "carried"
    ANSWERED = "answered"
    NEW = "new"  # made on this plan, for a later edition


@dataclass(frozen=True, slots=True)
class DueIn:
    """The plan in which a remark is due. It is either in progress or not yet started."""

    fiscal_year: int
    kind: CycleKind


@dataclass(frozen=True, slots=True)
class BeforeMeeting:
    """The next meeting of a body that postponed a plan. `by` is the deadline for answers, if any."""

    by: dt.date | None


@dataclass(frozen=True, slots=True)
class CarryingView:
    """A record that a remark was carried over from one plan to a later one."""

    document_id: int
    fiscal_year: int
    # A `CarriedBy` value: the event that caused it.
    why: str
    reason: str
    at: dt.datetime


@dataclass(frozen=True, slots=True)
class RemarkView:
    """One remark of a reviewing body."""

    id: int
    document_id: int
    unit: str
    body: str
    text: str
    # The position that must answer.
    owner: str
    # The number of the edition on which the remark was made.
    raised_on: int | None
    raised_at: dt.datetime
    due_fiscal_year: int  # the first year in which the remark is due
    due_in: DueIn
    state: str
    # The planners' evidence of their answer.
    proof: str
    # The number of the edition that answered the remark.
    closed_in: int | None
    closed_document_id: int | None
    closed_at: dt.datetime | None
    closed_by: str | None
    carried: tuple[CarryingView, ...]
    before_meeting: BeforeMeeting | None  # set while the postponed plan waits for the body's next meeting
    decision_id: int | None = None  # the decision with which the remark was made
    about: str | None = None  # the uid of the content object to which the remark is pinned
    sent_back: tuple[int, str] | None = None  # the edition number and proof of an answer that no longer counts

    def is_promised_after(self, fiscal_year: int) -> bool:
        """Return whether the remark is a consultation promise that is not yet due in a fiscal year (B.E.)."""
        was_due = any(
            carry_over.fiscal_year == fiscal_year and carry_over.document_id != self.document_id
            for carry_over in self.carried
        )
        return self.body == CONSULTATION_PROMISE_BODY and self.due_fiscal_year > fiscal_year and not was_due


@dataclass(frozen=True, slots=True)
class RemarkInPlan:
    """A remark with its status in one plan."""

    remark: RemarkView
    status: RemarkStatus
    was_open_at_announcement: bool


@dataclass(frozen=True, slots=True)
class RemarksOfPlan:
    """The remarks that concern one plan."""

    plan_key: str
    title: str
    remarks: tuple[RemarkInPlan, ...]

    def that_are(self, *standings: str) -> list[RemarkView]:
        """Return the remarks that have any of these statuses."""
        return [entry.remark for entry in self.remarks if entry.status in standings]

    @property
    def unanswered(self) -> list[RemarkView]:
        """The open remarks that this plan was due to answer, without those that are first due in a later year."""
        due = self.that_are(RemarkStatus.OPEN, RemarkStatus.CARRIED)
        return [remark for remark in due if remark.state == RemarkState.OPEN]

    @property
    def named(self) -> list[RemarkView]:
        """The remarks that were still open when the plan was announced."""
        return [entry.remark for entry in self.remarks if entry.was_open_at_announcement]


def remarks_of_unit(
    session: Session, unit: str, *, kind: str = CycleKind.NEW_PLAN, only_open: bool = False
) -> tuple[RemarkView, ...]:
    """Return the remarks on a unit's plans of one family over the years, the open ones first."""
    remarks = _read_remarks(session, [unit], kind, _IS_OPEN) if only_open else _remarks_of_unit(session, unit, kind)
    return tuple(sorted(remarks, key=lambda remark: remark.state != RemarkState.OPEN))


def remarks_for_plans(session: Session, plan_keys: Collection[str]) -> list[RemarksOfPlan]:
    """Return the remarks that are due in, answered in, carried over from or made on each plan.

    Unknown plan keys are ignored.
    """
    return list(_remarks_in(session, *plan_keys))


@once_per_reading
def _remarks_of_unit(session: Session, unit: str, kind: str) -> list[RemarkView]:
    return _read_remarks(session, [unit], kind)


@once_per_reading
def _remarks_in(session: Session, *plan_keys: str) -> list[RemarksOfPlan]:
    documents = sorted(find_documents(session, plan_keys).values(), key=lambda plan: (plan.level, plan.unit))
    plans = [(document, shared_row(session, Cycle, document.cycle_id)) for document in documents]
    by_unit: dict[tuple[str, str], list[RemarkView]] = defaultdict(list)
    for kind in {cycle.kind for _document, cycle in plans}:
        for remark in _remarks_concerning(session, [document for document, cycle in plans if cycle.kind == kind], kind):
            by_unit[remark.unit, kind].append(remark)
    return [
        _classify_remarks(document, cycle.fiscal_year, by_unit[document.unit, cycle.kind]) for document, cycle in plans
    ]


def _remarks_concerning(session: Session, documents: Sequence[Document], kind: str) -> list[RemarkView]:
    """Return the remarks that concern the plans, and possibly others.

    For a single plan, the cached list of its unit is reused unless that list reached the limit.
    """
    if (
        len(documents) == 1
        and len(remarks := _remarks_of_unit(session, documents[0].unit, kind)) < MAX_REMARKS_PER_UNIT
    ):
        return remarks
    units = {document.unit for document in documents}
    return _read_remarks(session, units, kind, _CONCERNS_PLANS, plan_ids=[document.id for document in documents])


def _classify_remarks(document: Document, year: int, remarks: Sequence[RemarkView]) -> RemarksOfPlan:
    """Select the remarks that concern a plan and give each its status, with new remarks last."""
    plan_remarks = []
    for remark in remarks:
        carry_causes = {carry_over.why for carry_over in remark.carried if carry_over.document_id == document.id}
        if remark.is_promised_after(year):
            carry_causes.clear()  # earlier releases carried promises over with the announcement
        status = _status_in_plan(remark, document, year, carry_causes)
        if status is not None:
            plan_remarks.append(
                RemarkInPlan(remark, status, was_open_at_announcement=CarriedBy.ANNOUNCEMENT in carry_causes)
            )
    plan_remarks.sort(key=lambda entry: entry.status is RemarkStatus.NEW)
    return RemarksOfPlan(document.plan_key, document.title, tuple(plan_remarks))


def _status_in_plan(remark: RemarkView, document: Document, year: int, carry_causes: set[str]) -> RemarkStatus | None:
    """Return the status of a remark in a plan, or None if the remark does not concern the plan."""
    is_open = remark.state == RemarkState.OPEN
    if remark.closed_document_id == document.id:
        return RemarkStatus.ANSWERED
    if carry_causes - {CarriedBy.ANNOUNCEMENT}:
        return RemarkStatus.CARRIED
    if carry_causes or (is_open and remark.due_fiscal_year <= year):
        return RemarkStatus.OPEN
    return RemarkStatus.NEW if is_open and remark.document_id == document.id else None


@cache
def _remarks_statement(kind: str, *conditions: ColumnElement[bool]) -> Select[Observation, str, str, Carrying, int]:
    """Build the statement once. It repeats a remark for each carry-over. The conditions must be module constants."""
    remark_ids = (
        select(Observation.id)
        .where(Observation.unit.in_(bindparam("units")), remarks_in_family(kind), *conditions)
        .where(Observation.state != RemarkState.WITHDRAWN)
        .order_by(Observation.state != RemarkState.OPEN, Observation.due_fiscal_year, Observation.id)
        .limit(bindparam("limit"))
        .correlate(None)
    )
    return (
        select(Observation, Decision.remarks, Decision.outcome, Carrying, Cycle.fiscal_year)
        .select_from(Observation)
        .outerjoin(Decision, Decision.id == Observation.decision_id)
        .outerjoin(Carrying, Carrying.observation_id == Observation.id)
        .outerjoin(Document, Document.id == Carrying.document_id)
        .outerjoin(Cycle, Cycle.id == Document.cycle_id)
        .where(Observation.id.in_(remark_ids))
        .order_by(Carrying.id)
    )


def _read_remarks(
    session: Session,
    units: Collection[str],
    kind: str,
    *conditions: ColumnElement[bool],
    plan_ids: Collection[int] = (),
) -> list[RemarkView]:
    parameters = {"units": list(units), "plans": list(plan_ids), "limit": MAX_REMARKS_PER_UNIT * len(units)}
    rows = session.execute(_remarks_statement(kind, *conditions), parameters)
    with_decision_text: dict[int, tuple[Observation, str]] = {}
    carried: dict[int, list[CarryingView]] = defaultdict(list)
    postponed: dict[int, int] = {}
    for row, decision_remarks, outcome, carrying, year in rows:
        with_decision_text[row.id] = (row, decision_remarks or "")
        if carrying is not None:
            carried[row.id].append(CarryingView(carrying.document_id, year, carrying.why, carrying.reason, carrying.at))
        if outcome == DecisionOutcome.DEFER:
            postponed[row.id] = row.document_id
    remarks = _sort_as_written(list(with_decision_text.values()))
    if not remarks:
        return []
    plans = {
        unit: [(plan.document.state, plan.cycle) for plan in family if plan.document.state != DocumentState.CANCELLED]
        for unit, family in families_of(session, units, kind).items()
    }
    meetings = _awaited_meetings(session, set(postponed.values())) if postponed else {}
    views = [
        RemarkView(
            id=row.id,
            document_id=row.document_id,
            unit=row.unit,
            body=row.body,
            text=row.text,
            owner=row.owner,
            raised_on=row.raised_on,
            raised_at=row.raised_at,
            due_fiscal_year=row.due_fiscal_year,
            due_in=_due_in(row.due_fiscal_year, plans[row.unit]),
            state=row.state,
            proof=row.proof,
            closed_in=row.closed_in,
            closed_document_id=row.closed_document_id,
            closed_at=row.closed_at,
            closed_by=row.closed_by,
            carried=tuple(carried[row.id]),
            before_meeting=meetings.get(row.document_id) if row.id in postponed and not carried[row.id] else None,
            decision_id=row.decision_id,
            about=row.about,
        )
        for row in remarks
    ]
    return list(map(_without_lapsed_answer, views))


def _without_lapsed_answer(remark: RemarkView) -> RemarkView:
    """Move the earlier answer of a reopened remark to `sent_back`."""
    if remark.state != RemarkState.OPEN or remark.closed_in is None:
        return remark
    return replace(
        remark,
        sent_back=(remark.closed_in, remark.proof),
        proof="",
        closed_in=None,
        closed_document_id=None,
        closed_at=None,
        closed_by=None,
    )


def _awaited_meetings(session: Session, documents: Collection[int]) -> dict[int | None, BeforeMeeting]:
    """Return the awaited meeting of each plan whose latest valid decision is a postponement."""
    latest_ids = select(func.max(Decision.id)).where(
        Decision.document_id.in_(documents), Decision.outcome != DecisionOutcome.RECALLED, IS_CURRENT_DECISION
    )
    postponements = select(Decision.document_id, Decision.fix_by).where(Decision.outcome == DecisionOutcome.DEFER)
    rows = session.execute(postponements.where(Decision.id.in_(latest_ids.group_by(Decision.document_id))))
    return {document_id: BeforeMeeting(fix_by) for document_id, fix_by in rows}


def _sort_as_written(rows: Sequence[tuple[Observation, str]]) -> list[Observation]:
    """Sort remarks by decision and by their position in its text, regardless of their state."""

    def sort_key(row: Observation, decision_remarks: str) -> tuple[int, int, int]:
        points = split_stored_points(decision_remarks)
        return row.decision_id or 0, points.index(row.text) if row.text in points else len(points), row.id

    return [row for row, _decision_remarks in sorted(rows, key=lambda pair: sort_key(*pair))]


def _due_in(year: int, plans: Sequence[tuple[str, Cycle]]) -> DueIn:
    """Return the first plan in progress from `year` on, or else the next plan to be written.

    After the end of the plan period, the next development plan is a new plan instead of a revision.
    """
    for state, cycle in plans:
        if cycle.fiscal_year >= year and state not in FINAL_STATES and cycle.state != CycleState.CLOSED:
            return DueIn(cycle.fiscal_year, CycleKind(cycle.kind))
    if not plans:
        return DueIn(year, CycleKind.REVISION)
    _state, last_cycle = plans[-1]
    next_year = max(year, last_cycle.fiscal_year + 1)
    if last_cycle.kind == CycleKind.ACTION_PLAN:
        return DueIn(next_year, CycleKind.ACTION_PLAN)
    return DueIn(next_year, CycleKind.NEW_PLAN if next_year > last_cycle.plan_to else CycleKind.REVISION)
