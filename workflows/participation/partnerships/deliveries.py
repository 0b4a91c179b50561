"""Records the money or help that partners deliver on their commitments.

The unit's planners may do so, and so may a commitment's owner, which is the office that follows it up.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import checked_text
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, ensure_recorded_date
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.core.money import format_thai_baht
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess
from saanphaen.workflows.participation.partnerships.command_support import (
    Proof,
    lock_partnership,
    record_event,
    store_proof,
)
from saanphaen.workflows.participation.partnerships.errors import PartnershipChanged, PartnershipNotFound
from saanphaen.workflows.participation.partnerships.models import Commitment, PartnerDelivery, Partnership
from saanphaen.workflows.participation.partnerships.permissions import access_of
from saanphaen.workflows.participation.partnerships.queries import day_text, may_deliver
from saanphaen.workflows.participation.partnerships.states import State
from saanphaen.workflows.participation.partnerships.tasks import update_tasks
from saanphaen.workflows.participation.partnerships.terms import check_value, recalculate_delivered

DELIVERY_ENTRY: Final = "partner_delivery"


def owned_commitment(partnership: Partnership, commitment_id: int, access: PlanningOfficeAccess) -> Commitment:
    """Return a commitment whose deliveries the person may record."""
    commitment = next((candidate for candidate in partnership.commitments if candidate.id == commitment_id), None)
    if commitment is None:
        raise PartnershipNotFound
    if not may_deliver(commitment, access):
        raise NotAuthorized("Only the owner or the planning office may record a delivery.", act="record_delivery")
    return commitment


def find_delivery(
    partnership: Partnership, delivery_id: int, access: PlanningOfficeAccess
) -> tuple[Commitment, PartnerDelivery]:
    """Return a delivery's commitment and the delivery, if the person may withdraw it."""
    for commitment in partnership.commitments:
        for delivery in commitment.deliveries:
            if delivery.id == delivery_id:
                return owned_commitment(partnership, commitment.id, access), delivery
    raise PartnershipNotFound


def signature_day(partnership: Partnership) -> EventDay:
    """Return the signature of an agreement, which no delivery can precede."""
    return EventDay(partnership.signed_on, N_("the date of signature"))


def deliver(
    uow: UnitOfWork,
    partnership_id: int,
    commitment_id: int,
    proof: Proof,
    part: int | None = None,
    *,
    seen: str | None = None,
) -> PartnerDelivery:
    """Record a delivery of `part` satang, or else of all that remains.

    `seen` is the commitment's hash when the user loaded the form.
    """
    partnership = lock_partnership(uow, partnership_id)
    commitment = owned_commitment(partnership, commitment_id, access_of(uow))
    if not commitment.is_open or seen not in {None, commitment.content_hash}:
        raise PartnershipChanged
    amount = commitment.amount - commitment.delivered if part is None else part
    check_value(amount, in_kind=commitment.in_kind)
    ensure_recorded_date(proof.day, day_of(uow.now), signature_day(partnership), field="day")
    file = store_proof(uow, partnership, proof, is_agreement=False)
    reference = checked_text(proof.reference, "reference")
    delivery = PartnerDelivery(
        delivered_on=proof.day, amount=amount, completes=part is None, reference=reference, file=file
    )
    commitment.deliveries.append(delivery)
    _apply_delivery_change(uow, commitment, delivery, "delivered", reference)
    return delivery


def withdraw_delivery(uow: UnitOfWork, partnership_id: int, delivery_id: int, reason: str) -> None:
    """Withdraw a wrong entry. The commitment's task opens again if something is then owed."""
    partnership = lock_partnership(uow, partnership_id)
    commitment, delivery = find_delivery(partnership, delivery_id, access_of(uow))
    if partnership.state != State.ACTIVE or delivery.withdrawn:
        raise PartnershipChanged
    delivery.withdrawn = True
    _apply_delivery_change(
        uow, commitment, delivery, "delivery_withdrawn", checked_text(reason, "reason", required=True)
    )
    note_withdrawal(uow, DELIVERY_ENTRY, delivery.id, reason)


def _apply_delivery_change(
    uow: UnitOfWork, commitment: Commitment, delivery: PartnerDelivery, action: str, note: str
) -> None:
    """Recalculate a commitment after a change to its deliveries, and update the history and the tasks."""
    recalculate_delivered(commitment)
    value = f" · {format_thai_baht(delivery.amount)}" if delivery.amount else ""
    record_event(
        uow,
        commitment.partnership,
        action,
        f"{commitment.description} · {day_text(delivery.delivered_on)}{value}",
        note,
    )
    update_tasks(uow, commitment.partnership)
