"""Receives offers to support a project from the public site, and records the planners' decisions.

An offer normally starts a process with one review task. A held offer may be spam, and has no task.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import ColumnElement, func, select, update
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.database.ids import MAX_ID, is_valid_id
from saanphaen.workflows.organization.assignees import SUPPORT_OFFER
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess
from saanphaen.workflows.participation.opinions.intake import rate_limits
from saanphaen.workflows.participation.partnerships.errors import PartnershipChanged, PartnershipNotFound, TooManyOffers
from saanphaen.workflows.participation.partnerships.models import Offer
from saanphaen.workflows.participation.partnerships.permissions import access_of
from saanphaen.workflows.participation.partnerships.states import OfferState
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, FixedRole, Ground, Reason, single_task_contract

MAX_TASKS: Final = 20
MAX_HELD: Final = 1000
REVIEW: Final = Action("offer.review", "review_offer")
_STEP_REQUIRED_REASON: Final = Reason(
    Ground.RECORD,
    "This step accepts or declines the offer. Without it, the sender gets no answer.",
    "ขั้นตอนนี้ใช้รับหรือไม่รับข้อเสนอ หากไม่มี ผู้เสนอจะไม่ได้รับคำตอบ",
)
_FIXED_ROLE_REASON: Final = Reason(
    Ground.PRIVACY,
    "Only the planning office may see the sender's contact details.",
    "เฉพาะหน่วยจัดทำแผนเท่านั้นที่เห็นข้อมูลติดต่อของผู้เสนอได้",
)


def receive(
    uow: UnitOfWork, offer: Offer, source: rate_limits.SubmissionSource, *, text_key: str, has_ticket: bool
) -> Offer:
    """Store an offer. It gets a task unless it may be spam, so that a flood cannot fill the inbox.

    `has_ticket` says whether the request had a valid token from the site's form.
    """
    session = uow.session
    session.get_one(Unit, offer.unit, with_for_update={"key_share": True})
    verdict = rate_limits.count_submission(
        session, source, text_key=text_key, doubt=None if has_ticket else rate_limits.Doubt.NO_FORM, now=uow.now
    )
    offer.received_at = uow.now
    offer.state = OfferState.HELD
    if not verdict.doubt and count(session, offer.unit, OfferState.WAITING) < MAX_TASKS:
        offer.state = OfferState.WAITING
        OFFER.start(uow, offer, offer.unit, offer.about_name, {})
    elif count(session, offer.unit, OfferState.HELD) >= MAX_HELD:
        raise TooManyOffers
    session.add(offer)
    session.flush()
    return offer


def count(session: Session, unit: str, state: OfferState) -> int:
    """Count a unit's offers in a state."""
    return session.scalar(select(func.count(Offer.id)).filter_by(unit=unit, state=state)) or 0


def readable_offer(session: Session, unit: str, offer_id: int, access: PlanningOfficeAccess) -> Offer:
    """Return an offer to the unit's planners."""
    offer = session.get(Offer, offer_id) if is_valid_id(offer_id) else None
    if offer is None or offer.unit != unit or not access.may_write(unit):
        raise PartnershipNotFound
    return offer


def undecided_offer(uow: UnitOfWork, unit: str, offer_id: int) -> Offer:
    """Lock an offer that is neither accepted nor declined, and that waits for no other step."""
    offer = readable_offer(uow.session, unit, offer_id, access_of(uow))
    if offer.instance_id:
        uow.instances.hold(offer.instance_id)
    uow.session.refresh(offer, with_for_update=True)
    if offer.decided_at or (OFFER.is_running(uow, offer) and OFFER.open_task(uow, offer, REVIEW) is None):
        raise PartnershipChanged
    return offer


def accept(uow: UnitOfWork, offer: Offer, partnership_id: int) -> None:
    """Link a locked offer to the agreement that resulted from it, and complete its task."""
    offer.state = OfferState.ACCEPTED
    offer.decided_at = uow.now
    offer.partnership_id = partnership_id
    OFFER.complete(uow, offer, REVIEW, {"comment": "รับข้อเสนอและจัดทำข้อตกลงแล้ว"}, for_anyone=True)


def decline_held(uow: UnitOfWork, unit: str, up_to: int) -> int:
    """Decline the held offers, except those that arrived after the one with the id `up_to`. Return their number."""
    access_of(uow).require_write(unit)
    held_offers = (
        update(Offer).filter_by(unit=unit, state=OfferState.HELD).where(Offer.id <= max(0, min(up_to, MAX_ID)))
    )
    declined = held_offers.values(state=OfferState.DECLINED, decided_at=uow.now).returning(Offer.id)
    return len(uow.session.scalars(declined).all())


def expired_offers(before: dt.datetime) -> ColumnElement[bool]:
    """Return the condition for the offers that were decided before a moment, or have been held since then."""
    return (Offer.state != OfferState.WAITING) & (func.coalesce(Offer.decided_at, Offer.received_at) < before)


def _await_review(_acting: ActorContext, offer: Offer, _event: engine.events.TaskEvent) -> None:
    if offer.state != OfferState.ACCEPTED:
        offer.state = OfferState.WAITING
        offer.decided_at = None


def _undo_review(_acting: ActorContext, offer: Offer, _event: engine.events.TaskReopened) -> None:
    """Refuse to reopen an accepted offer, because an agreement is based on it."""
    if offer.state == OfferState.ACCEPTED:
        raise PartnershipChanged


def _decline(acting: ActorContext, offer: Offer, _event: engine.events.InstanceEnded) -> None:
    if offer.state != OfferState.ACCEPTED:
        offer.state = OfferState.DECLINED
        offer.decided_at = acting.now


OFFER: Final[Binding[Offer]] = Binding(
    single_task_contract(SUPPORT_OFFER, REVIEW, _STEP_REQUIRED_REASON, FixedRole(REVIEW, _FIXED_ROLE_REASON)),
    Offer.instance_id,
    {REVIEW: ActionEffects(opened=_await_review, undone=_undo_review), None: ActionEffects(undone=_await_review)},
    ended=_decline,
    can_resume=True,
)
