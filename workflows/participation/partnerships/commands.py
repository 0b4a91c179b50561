"""Records, corrects, signs and closes a unit's agreements with partner organisations.

The planners do so, and the process diagram says who signs. An agreement (`Partnership`) has commitments, which are the
partners' promises of money or help. `AGREEMENT` connects it to its process.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import select, tuple_

from saanphaen.engine import SYSTEM, NotAuthorized, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import checked_text
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import (
    EventDay,
    ensure_not_after,
    ensure_not_before,
    ensure_recorded_date,
)
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.thai import comparison_key
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess
from saanphaen.workflows.participation.partnerships import offers, tasks
from saanphaen.workflows.participation.partnerships.command_support import (
    Proof,
    lock_partnership,
    record_event,
    store_proof,
)
from saanphaen.workflows.participation.partnerships.errors import AgreementExists, HasDeliveries, PartnershipChanged
from saanphaen.workflows.participation.partnerships.models import Commitment, Offer, Partnership, ProofFile
from saanphaen.workflows.participation.partnerships.permissions import access_of
from saanphaen.workflows.participation.partnerships.process import AGREEMENT, CLOSE, REVISE, SETTLE, SIGN
from saanphaen.workflows.participation.partnerships.queries import day_text, describe_terms, in_signed_agreement
from saanphaen.workflows.participation.partnerships.states import SIGNED_STATES, UNSIGNED_STATES, State
from saanphaen.workflows.participation.partnerships.terms import AgreementTerms, write_terms

AGREEMENT_ENTRY: Final = "partnership"


def create(
    uow: UnitOfWork, unit: str, terms: AgreementTerms, signature: Proof | None = None, *, offer_id: int | None = None
) -> Partnership:
    """Record a signed agreement, or propose an unsigned one to the committee.

    If the same agreement is submitted again, return the existing one.

    Raises:
        AgreementExists: The agreement is already recorded with another proof or offer, or in other words.
    """
    session = uow.session
    access_of(uow).require_write(unit)
    session.get_one(Unit, unit, with_for_update={"key_share": True})
    duplicates = select(Partnership).filter_by(unit=unit, sha256=terms.sha256, signed_on=signature and signature.day)
    if existing := session.scalar(duplicates.where(Partnership.state.in_((*UNSIGNED_STATES, *SIGNED_STATES)))):
        if not _is_same_entry(uow, existing, signature, offer_id):
            raise AgreementExists(field="title")
        return existing
    offer = offers.undecided_offer(uow, unit, offer_id) if offer_id else None
    partnership = Partnership(unit=unit, state=State.ACTIVE if signature else State.PROPOSED)
    write_terms(uow, partnership, terms, {offer.about: offer.about_name} if offer else {})
    if signature:
        _refuse_second_record(uow, partnership, signature)
        _write_signature(uow, partnership, signature)
    record_event(uow, partnership, "recorded" if signature else "proposed", *_history_lines(partnership))
    tasks.start_partnership(uow, partnership)
    if offer:
        offers.accept(uow, offer, partnership.id)
    tasks.update_tasks(uow, partnership)
    return partnership


def why_not_edit(partnership: Partnership) -> DomainError | None:
    """Return why the terms of an agreement can be neither proposed again nor corrected.

    It does not check permission.
    """
    return None if partnership.state in {*UNSIGNED_STATES, State.ACTIVE} else PartnershipChanged()


def resubmit(uow: UnitOfWork, partnership_id: int, terms: AgreementTerms) -> None:
    """Change an unsigned agreement. The committee gets a new task, so that it never approves terms unseen."""
    partnership = _lock_for_editing(uow, partnership_id, *UNSIGNED_STATES)
    write_terms(uow, partnership, terms, {})
    partnership.decided_on = None
    record_event(uow, partnership, "proposed", *_history_lines(partnership))
    if not AGREEMENT.complete(uow, partnership, REVISE, {"sha256": partnership.sha256}, for_anyone=True):
        partnership.state = State.PROPOSED
        tasks.start_partnership(uow, partnership)


def may_sign(read: UnitOfWork, partnership: Partnership, person: str, access: PlanningOfficeAccess) -> bool:
    """Return whether a person may record the signatures.

    If a signing task is open, it must be offered to that person. Otherwise the planners may record them.
    """
    task = AGREEMENT.open_task(read, partnership, SIGN)
    if task is None or person == SYSTEM.id:
        return access.may_write(partnership.unit)
    return task.is_offered_to(person, access.groups)


def sign(uow: UnitOfWork, partnership_id: int, signature: Proof) -> None:
    """Record the signature when the process asks for it, and start tracking the commitments."""
    partnership = lock_partnership(uow, partnership_id)
    if not may_sign(uow, partnership, uow.actor.id, access_of(uow)):
        raise NotAuthorized(
            "Only the position that has this step may record the signatures.",
            act="sign_partnership",
            unit=partnership.unit,
        )
    if AGREEMENT.open_task(uow, partnership, SIGN) is None:
        raise PartnershipChanged
    _refuse_second_record(uow, partnership, signature)
    _write_signature(uow, partnership, signature)
    record_event(uow, partnership, "signed", day_text(signature.day), partnership.reference)
    AGREEMENT.complete(uow, partnership, SIGN)
    tasks.update_tasks(uow, partnership)


def correct(uow: UnitOfWork, partnership_id: int, terms: AgreementTerms, signature: Proof, reason: str) -> None:
    """Correct or amend a signed agreement. The history keeps the reason and the earlier terms."""
    partnership = _lock_for_editing(uow, partnership_id, State.ACTIVE)
    reason = checked_text(reason, "reason", required=True)
    before = _history_lines(partnership)
    earlier_assignments = {commitment: _assignment_of(commitment) for commitment in partnership.commitments}
    write_terms(uow, partnership, terms, {})
    _write_signature(uow, partnership, signature)
    for commitment, earlier in earlier_assignments.items():
        if earlier != _assignment_of(commitment):
            tasks.COMMITMENT.stop(uow, commitment, tasks.TASK_OBSOLETE_REASON)
    after = _history_lines(partnership)
    old = [f"เดิม: {line}" for line in before if line not in after]
    new = [f"ใหม่: {line}" for line in after if line not in before]
    record_event(uow, partnership, "corrected", reason, *old, *new)
    tasks.update_tasks(uow, partnership)


def close(uow: UnitOfWork, partnership_id: int, result: str) -> None:
    """Close an agreement with its result. Open commitments stay in the totals as promised but not delivered."""
    partnership = _lock_for_editing(uow, partnership_id, State.ACTIVE)
    result = checked_text(result, "reason", required=True)
    if not partnership.has_open_commitments and AGREEMENT.complete(uow, partnership, CLOSE, {"result": result}):
        return
    if AGREEMENT.is_running(uow, partnership):
        if not AGREEMENT.waits_at(uow, partnership, SETTLE):  # Closing early must not skip an open step.
            raise PartnershipChanged
        with uow.as_system():
            uow.instances.set_variables(partnership.instance_id, {"is_closed": True, "result": result})
    partnership.state = State.CLOSED
    partnership.result = result
    record_event(uow, partnership, "closed", result)
    tasks.update_tasks(uow, partnership)


def reopen(uow: UnitOfWork, partnership_id: int, reason: str) -> None:
    """Reopen a closed agreement, so that it can be corrected."""
    partnership = _lock_for_editing(uow, partnership_id, State.CLOSED)
    partnership.state = State.ACTIVE
    partnership.result = ""
    record_event(uow, partnership, "reopened", checked_text(reason, "reason", required=True))
    tasks.start_partnership(uow, partnership)
    tasks.update_tasks(uow, partnership)


def why_not_withdraw(partnership: Partnership) -> DomainError | None:
    """Return why a planner cannot withdraw a partnership. It does not check permission."""
    if refusal := why_not_edit(partnership):
        return refusal
    deliveries = (delivery for commitment in partnership.commitments for delivery in commitment.deliveries)
    return None if all(delivery.withdrawn for delivery in deliveries) else HasDeliveries(field="reason")


def withdraw(uow: UnitOfWork, partnership_id: int, reason: str) -> None:
    """Withdraw a proposal, or an agreement that was recorded by mistake. It no longer counts in any total."""
    partnership = _lock_for_editing(uow, partnership_id, *State)
    if refusal := why_not_withdraw(partnership):
        raise refusal
    partnership.state = State.WITHDRAWN
    record_event(uow, partnership, "withdrawn", checked_text(reason, "reason", required=True))
    note_withdrawal(uow, AGREEMENT_ENTRY, partnership.id, reason)
    AGREEMENT.withdraw(uow, partnership, reason)
    tasks.update_tasks(uow, partnership)


def _assignment_of(commitment: Commitment) -> tuple[object, ...]:
    """Return the facts with which a commitment's task starts, and whose correction needs a new task."""
    return commitment.due_on, commitment.owner_code, commitment.partner_code, commitment.description


def _is_same_entry(uow: UnitOfWork, existing: Partnership, signature: Proof | None, offer_id: int | None) -> bool:
    """Return whether an agreement already has the proof and the offer that come with its terms."""
    session = uow.session
    if offer_id and not session.scalar(select(Offer.id).filter_by(id=offer_id, partnership_id=existing.id)):
        return False
    if signature is None:
        return True
    files = session.scalars(select(ProofFile.sha256).filter_by(partnership_id=existing.id, is_agreement=True))
    has_file = signature.file is None or signature.file.stored.sha256 in files
    return has_file and checked_text(signature.reference, "reference") == existing.reference


def _refuse_second_record(uow: UnitOfWork, partnership: Partnership, signature: Proof) -> None:
    """Refuse an agreement that a colleague has recorded in other words, because its money would count twice.

    It has the same title and date of signature, and a commitment of the same partner that is due on the same day. Two
    agreements that the committee approved separately are never the same.
    """
    promises = [(commitment.partner_code, commitment.due_on) for commitment in partnership.commitments]
    titles = select(Partnership.title).filter_by(signed_on=signature.day).join(Commitment)
    titles = titles.where(Partnership.id != partnership.id)  # A returned agreement may be signed again.
    titles = titles.where(
        in_signed_agreement(partnership.unit), tuple_(Commitment.partner_code, Commitment.due_on).in_(promises)
    )
    if partnership.decided_on:
        titles = titles.where(Partnership.decided_on.is_(None))
    if comparison_key(partnership.title) in map(comparison_key, uow.session.scalars(titles).all()):
        raise AgreementExists(field="title")


def _lock_for_editing(uow: UnitOfWork, partnership_id: int, *states: State) -> Partnership:
    partnership = lock_partnership(uow, partnership_id)
    access_of(uow).require_write(partnership.unit)
    if partnership.state not in states:
        raise PartnershipChanged
    return partnership


def _write_signature(uow: UnitOfWork, partnership: Partnership, signature: Proof) -> None:
    resolution = EventDay(partnership.decided_on, N_("the date of the committee's resolution"))
    ensure_recorded_date(signature.day, day_of(uow.now), resolution, field="day", stored=partnership.signed_on)
    deliveries = (delivery for commitment in partnership.commitments for delivery in commitment.deliveries)
    delivered_on = min((delivery.delivered_on for delivery in deliveries if not delivery.withdrawn), default=None)
    first_delivery = EventDay(delivered_on, N_("the date of the first delivery"))
    ensure_not_after(signature.day, first_delivery, field="day", stored=partnership.signed_on)
    ensure_not_before(partnership.ends_on, EventDay(signature.day, N_("the date of signature")), field="ends_on")
    store_proof(uow, partnership, signature, is_agreement=True)
    partnership.reference = checked_text(signature.reference, "reference")
    partnership.signed_on = signature.day


def _history_lines(partnership: Partnership) -> list[str]:
    signature = [f"ลงนาม {day_text(partnership.signed_on)} {partnership.reference}"] if partnership.signed_on else []
    return [*describe_terms(partnership), *signature, "เผยแพร่ต่อสาธารณะ" if partnership.is_public else "ไม่เผยแพร่"]
