"""No remark lapses: in which edition one is due, and how it goes on where that edition does not answer it."""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import ColumnElement, exists, or_, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.organization.bodies import Outcome
from workflows.plans.errors import ObservationClosed, ObservationNotDue, ReasonRequired
from workflows.plans.models import Carrying, Cycle, Decision, Document, Observation
from workflows.plans.rules.plan_types import kind_of, remarks_in_family
from workflows.plans.states import FINAL_STATES, CarriedBy, ObservationState

PROMISED_IN: Final = "consultation"
"""The `body` of a remark that records a promise from a consultation report."""
_COMES_AGAIN: Final = frozenset({Outcome.RETURN, Outcome.REJECT, Outcome.DEFER})
_SENDS_BACK: Final = frozenset({Outcome.RETURN, Outcome.REJECT})


def due_year(cycle: Cycle, decision: Decision | None) -> int:
    """Return the year of the edition in which a remark is due: this one where the plan comes to the body again."""
    return cycle.fiscal_year if decision is not None and decision.outcome in _COMES_AGAIN else cycle.fiscal_year + 1


def carry_on(
    session: Session, remark: Observation, document: Document, *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Leave a remark that is due in a plan to the next edition, with the reason that those who decide will read.

    Raises:
        ObservationClosed: It is answered.
        ObservationNotDue: It is due in a later edition, or the plan has come to its end.
        ReasonRequired: There is no reason.
    """
    if remark.state != ObservationState.OPEN:
        raise ObservationClosed(f"Expected an open remark, but {remark.id} was closed.")
    if document.state in FINAL_STATES or remark.due_fiscal_year > _year_of(session, document):
        raise ObservationNotDue(f"Expected a remark that is due in {document.plan_key}, but {remark.id} is not.")
    if not reason.strip():
        raise ReasonRequired("Expected a reason why a remark is carried on, but there is none.")
    _carry(session, remark, document, CarriedBy.DRAFTERS, reason=reason.strip(), actor=actor, now=now)


def carry_the_rest(
    session: Session, document: Document, why: CarriedBy, *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Carry on what is due in a plan that has ended. An announcement also names the reviewers' new remarks."""
    left = Observation.due_fiscal_year <= _year_of(session, document)
    if why is CarriedBy.ANNOUNCEMENT:
        carried = select(Carrying.observation_id).where(Carrying.document_id == document.id)
        of_reviewers = (Observation.document_id == document.id) & (Observation.body != PROMISED_IN)
        left = or_(left, of_reviewers, Observation.id.in_(carried))
    wanted = select(Observation).where(Observation.unit == document.unit, Observation.state == ObservationState.OPEN)
    wanted = wanted.where(remarks_in_family(kind_of(session, document)))
    for remark in session.scalars(wanted.where(left).order_by(Observation.id).with_for_update()).all():
        _carry(session, remark, document, why, reason=reason, actor=actor, now=now)


def open_again(session: Session, decision: Decision) -> None:
    """Open those of a body's remarks that an edition had answered, where it sends that back; the answer is kept."""
    _set_answered(session, decision, ObservationState.OPEN)


def close_again(session: Session, decision: Decision) -> None:
    """Let the answers of an edition stand again when its return is taken back; what was carried on since stays so."""
    carried = exists().where(Carrying.observation_id == Observation.id, Carrying.at > Observation.closed_at)
    _set_answered(session, decision, ObservationState.CLOSED, ~carried)


def _set_answered(session: Session, decision: Decision, state: ObservationState, *which: ColumnElement[bool]) -> None:
    if decision.outcome not in _SENDS_BACK or decision.edition_number is None:
        return
    unit = session.get_one(Document, decision.document_id).unit
    in_it = (Observation.closed_document_id == decision.document_id, Observation.closed_in == decision.edition_number)
    wanted = select(Observation).where(Observation.unit == unit, Observation.body == decision.body, *in_it, *which)
    for remark in session.scalars(wanted.order_by(Observation.id).with_for_update()).all():
        remark.state = state
    session.flush()


def _carry(
    session: Session, remark: Observation, document: Document, why: CarriedBy, *, reason: str, actor: Actor,
    now: dt.datetime,
) -> None:  # fmt: skip
    remark.due_fiscal_year = max(remark.due_fiscal_year, _year_of(session, document) + 1)
    session.add(
        Carrying(
            observation_id=remark.id, document_id=document.id, why=why, reason=reason, actor=actor.id,
            capacity=actor.capacity, at=now,
        )
    )  # fmt: skip
    session.flush()


def _year_of(session: Session, document: Document) -> int:
    return session.get_one(Cycle, document.cycle_id).fiscal_year
