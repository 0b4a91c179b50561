"""Sets the year in which a remark is due and carries unanswered remarks over, so that none lapses.

A remark (`Observation`) is a comment from a reviewing body (committee), which the planners must answer in an edition of
their plan. A `Carrying` records that it moved to the next year's plan.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import ColumnElement, exists, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.errors import ReasonRequired, RemarkClosed, RemarkNotDue
from saanphaen.workflows.plans.models import Carrying, Cycle, Decision, Document, Observation
from saanphaen.workflows.plans.rules.plan_types import cycle_kind_of, remarks_in_family
from saanphaen.workflows.plans.states import FINAL_STATES, CarriedBy, RemarkState

CONSULTATION_PROMISE_BODY: Final = "consultation"
"""The `body` of a remark that records a promise from a consultation report."""
_REVIEWED_AGAIN: Final = frozenset({DecisionOutcome.RETURN, DecisionOutcome.REJECT, DecisionOutcome.DEFER})
_SENDS_BACK: Final = frozenset({DecisionOutcome.RETURN, DecisionOutcome.REJECT})


def due_year(cycle: Cycle, decision: Decision | None) -> int:
    """Return a remark's due year, which is the cycle's if the plan returns to the body and otherwise the next."""
    return cycle.fiscal_year if decision is not None and decision.outcome in _REVIEWED_AGAIN else cycle.fiscal_year + 1


def carry_remark_over(
    session: Session, remark: Observation, document: Document, *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Carry a due remark over to the next year's plan, with a reason that the reviewers will see.

    Raises:
        RemarkClosed: The remark is already answered.
        RemarkNotDue: The remark is due in a later year, or the plan has ended.
        ReasonRequired: There is no reason.
    """
    if remark.state != RemarkState.OPEN:
        raise RemarkClosed(f"Expected an open remark, but {remark.id} was closed.")
    if document.state in FINAL_STATES or remark.due_fiscal_year > _year_of(session, document):
        raise RemarkNotDue(f"Expected a remark that is due in {document.plan_key}, but {remark.id} is not.")
    if not reason.strip():
        raise ReasonRequired("Expected a reason why a remark is carried forward, but there is none.")
    _carry(session, remark, document, CarriedBy.DRAFTERS, reason=reason.strip(), actor=actor, now=now)


def carry_over_open_remarks(
    session: Session, document: Document, why: CarriedBy, *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Carry over the remarks due in a plan that has ended. An announcement also includes new reviewer remarks."""
    is_outstanding = Observation.due_fiscal_year <= _year_of(session, document)
    if why is CarriedBy.ANNOUNCEMENT:
        carried = select(Carrying.observation_id).where(Carrying.document_id == document.id)
        from_reviewers = (Observation.document_id == document.id) & (Observation.body != CONSULTATION_PROMISE_BODY)
        is_outstanding = or_(is_outstanding, from_reviewers, Observation.id.in_(carried))
    query = select(Observation).where(Observation.unit == document.unit, Observation.state == RemarkState.OPEN)
    query = query.where(remarks_in_family(cycle_kind_of(session, document)))
    for remark in session.scalars(query.where(is_outstanding).order_by(Observation.id).with_for_update()).all():
        _carry(session, remark, document, why, reason=reason, actor=actor, now=now)


def reopen_answered_remarks(session: Session, decision: Decision) -> None:
    """Reopen a body's remarks when it sends back the edition that answered them. The answers stay stored."""
    _set_answered(session, decision, RemarkState.OPEN)


def restore_remark_answers(session: Session, decision: Decision) -> None:
    """Close the remarks again when a return is withdrawn, except any that were carried over since."""
    carried = exists().where(Carrying.observation_id == Observation.id, Carrying.at > Observation.closed_at)
    _set_answered(session, decision, RemarkState.CLOSED, ~carried)


def _set_answered(session: Session, decision: Decision, state: RemarkState, *conditions: ColumnElement[bool]) -> None:
    """If a decision sends an edition back, set the state of that body's remarks that the edition answered."""
    if decision.outcome not in _SENDS_BACK or decision.edition_number is None:
        return
    unit = session.get_one(Document, decision.document_id).unit
    answered_in_edition = (
        Observation.closed_document_id == decision.document_id,
        Observation.closed_in == decision.edition_number,
    )
    query = select(Observation).where(
        Observation.unit == unit, Observation.body == decision.body, *answered_in_edition, *conditions
    )
    for remark in session.scalars(query.order_by(Observation.id).with_for_update()).all():
        remark.state = state
    session.flush()


def _carry(
    session: Session,
    remark: Observation,
    document: Document,
    why: CarriedBy,
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> None:
    remark.due_fiscal_year = max(remark.due_fiscal_year, _year_of(session, document) + 1)
    session.add(
        Carrying(
            observation_id=remark.id,
            document_id=document.id,
            why=why,
            reason=reason,
            actor=actor.id,
            capacity=actor.capacity,
            at=now,
        )
    )
    session.flush()


def _year_of(session: Session, document: Document) -> int:
    return session.get_one(Cycle, document.cycle_id).fiscal_year
