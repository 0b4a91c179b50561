"""Keeps partnerships and offers in step with the tasks that people complete or undo."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from sqlalchemy.orm import Session

import engine
from workflows.budget.context import Acting
from workflows.budget.writing import checked_text
from workflows.calendar import day_of
from workflows.organization.doers import PARTNER_COMMITMENT, PARTNERSHIP, SUPPORT_OFFER
from workflows.paper_records.errors import DateInFuture
from workflows.partnerships.errors import InvalidTerms, PartnershipChanged, RecordMissing
from workflows.partnerships.models import Partnership
from workflows.partnerships.offers import offer_of_instance
from workflows.partnerships.queries import commitment_of_instance, day_text, partnership_of_instance
from workflows.partnerships.states import PENDING, OfferState, State, Step
from workflows.partnerships.writing import log
from workflows.plans.values import day, text
from workflows.process_listeners import for_processes

_OUTCOMES: Final = {"approve": State.APPROVED, "return": State.RETURNED, "reject": State.REJECTED}
_RECORDED: Final[dict[str, State]] = {Step.REVISE: State.PROPOSED, Step.SIGN: State.ACTIVE}


@for_processes(SUPPORT_OFFER, PARTNER_COMMITMENT, PARTNERSHIP)
def follow_partnerships(session: Session, event: object, now: dt.datetime) -> None:
    """Record resolutions, results and declined offers. Refuse to complete a task whose record is missing."""
    events = engine.events
    if not isinstance(event, events.TaskCompleted | events.TaskReopened | events.InstanceEnded):
        return
    uow = Acting(session, engine.Actor(event.actor, event.capacity), now)
    if event.process_id == SUPPORT_OFFER and not isinstance(event, events.TaskCompleted):
        _review(uow, event.instance_id, has_ended=isinstance(event, events.InstanceEnded))
    elif event.process_id == PARTNER_COMMITMENT and not isinstance(event, events.InstanceEnded):
        commitment = commitment_of_instance(session, event.instance_id)
        is_done = isinstance(event, events.TaskCompleted) and commitment and commitment.kept_on
        if event.element_id == Step.FOLLOW and not is_done:
            raise RecordMissing
    elif event.process_id == PARTNERSHIP and (partnership := partnership_of_instance(session, event.instance_id)):
        if isinstance(event, events.TaskCompleted):
            _complete(uow, partnership, event)
        elif isinstance(event, events.TaskReopened):
            _undo(uow, partnership, event.element_id)
        elif partnership.state in PENDING:
            partnership.state = State.WITHDRAWN
            log(uow, partnership, "withdrawn", event.reason or "")


def _review(uow: Acting, instance_id: str, *, has_ended: bool) -> None:
    offer = offer_of_instance(uow.session, instance_id)
    if offer and offer.state != OfferState.ACCEPTED:
        offer.state, offer.decided_at = (OfferState.DECLINED, uow.now) if has_ended else (OfferState.WAITING, None)
        uow.session.flush()
    elif not has_ended:
        raise PartnershipChanged


def _complete(uow: Acting, partnership: Partnership, event: engine.events.TaskCompleted) -> None:
    if event.element_id == Step.COMMITTEE:
        _decide(uow, partnership, {"outcome": event.outcome, "comment": event.comment, **event.variables})
    elif event.element_id == Step.CLOSE and partnership.state == State.ACTIVE:
        if any(one.is_open for one in partnership.commitments):
            raise RecordMissing
        partnership.state = State.CLOSED
        partnership.result = checked_text(text(event.variables, "result"), "result", required=True)
        log(uow, partnership, "closed", partnership.result)
    elif partnership.state != _RECORDED.get(event.element_id, partnership.state):
        raise RecordMissing


def _decide(uow: Acting, partnership: Partnership, answers: Mapping[str, object]) -> None:
    state, dated = _OUTCOMES.get(text(answers, "outcome")), day(answers, "document_date")
    if partnership.state not in PENDING:
        raise PartnershipChanged
    if state is None or dated is None:
        raise InvalidTerms(field="document_date" if state else "outcome")
    if dated > day_of(uow.now):
        raise DateInFuture(field="document_date")
    if state != State.APPROVED and not text(answers, "comment"):
        raise InvalidTerms(field="comment")
    partnership.state, partnership.decided_on = state, dated
    log(uow, partnership, state, f"{text(answers, 'document_number')} · {day_text(dated)}", text(answers, "comment"))


def _undo(uow: Acting, partnership: Partnership, step: str) -> None:
    if step == Step.COMMITTEE and partnership.state in _OUTCOMES.values():
        partnership.state, partnership.decided_on = State.PROPOSED, None
        log(uow, partnership, "undone")
    elif step in tuple(Step):
        raise RecordMissing
