"""Finds lost files and restores, from the files that each of two installations says it has received.

A restored installation has forgotten files and reuses their serial numbers, so a file is identified by its time of
issue too. After a lost file or a restore of either side, a plan owes its partner a new file.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.models import ProposalStatement
from saanphaen.workflows.plans.content.offers.follow_up import drop_unsent_explanation, reconcile
from saanphaen.workflows.plans.models import Document, IssuedFile, PackageKind, PaperRecord
from saanphaen.workflows.plans.models.exchange import ExchangeRepair, ResendReason
from saanphaen.workflows.plans.paper_records.exchange.entries import partner_side, shared_proposals
from saanphaen.workflows.plans.paper_records.exchange.package import ExchangePackage, ReceiptEntry
from saanphaen.workflows.plans.paper_records.exchange.queries import (
    LISTING_KINDS,
    STATING_KINDS,
    exchange_partners,
    last_issued,
    latest_received,
    latest_stating_file,
)
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_PLAN
from saanphaen.workflows.plans.states import FINAL_STATES

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(slots=True)
class Delivery:
    """What a partner's file shows about this plan's files."""

    is_latest: bool = False  # an earlier file than one that is already imported shows nothing
    is_partner_restored: bool = False
    received: list[IssuedFile] = field(default_factory=list)
    forgotten: list[IssuedFile] = field(default_factory=list)  # the partner named them before, but no longer has them
    missed: IssuedFile | None = None  # the last file of offers or answers, if the partner wrote later without it
    unknown: list[ReceiptEntry] = field(default_factory=list)  # files that this installation has forgotten issuing

    @property
    def shows_restore(self) -> bool:
        """Whether either installation was restored."""
        return self.is_partner_restored or bool(self.forgotten or self.unknown)


def receipt_entries(session: Session, plan: Document, partner: str) -> tuple[ReceiptEntry, ...]:
    """Name the last file of each kind that a plan has imported from a partner, the latest first."""
    files = (file for file in latest_received(session, plan).values() if file.sender == partner)
    return tuple(
        ReceiptEntry(
            kind=PackageKind(file.kind),
            serial=file.serial,
            at=file.issued_at.isoformat(),
            letter_number=session.get_one(PaperRecord, file.paper_id).reference,
        )
        for file in sorted(files, key=lambda file: (file.issued_at, file.serial), reverse=True)
    )


def find_delivery(session: Session, plan: Document, package: ExchangePackage) -> Delivery:
    """Compare the receipts in a file that is not imported yet with the files that a plan has issued."""
    previous = latest_stating_file(session, plan, package.sender)
    if package.call or (previous and package.order <= (previous.issued_at, previous.serial)):
        return Delivery()
    reuses_serial = previous is not None and package.serial <= previous.serial
    delivery = Delivery(is_latest=True, is_partner_restored=package.is_restored or reuses_serial)
    if not package.states_amounts:
        return delivery
    files = select(IssuedFile).filter_by(document_id=plan.id, recipient=package.sender).order_by(IssuedFile.id)
    issued = session.scalars(files).all()
    named: dict[str, ReceiptEntry] = {
        receipt.kind: receipt for receipt in package.received if receipt.kind in STATING_KINDS
    }
    last_listing = next((file for file in reversed(issued) if file.kind in LISTING_KINDS), None)
    for file in issued:
        receipt = named.get(file.kind)
        if receipt and (receipt.time, receipt.serial) == (file.issued_at, file.id):
            delivery.received.append(file)
        elif receipt and (receipt.time, receipt.serial) > (file.issued_at, file.id):
            continue
        elif file.is_received:
            delivery.forgotten.append(file)
        elif file is last_listing and file.issued_at < package.issuer.time:
            delivery.missed = file
    delivery.unknown = [receipt for receipt in named.values() if _is_unknown(receipt, issued)]
    return delivery


def _is_unknown(receipt: ReceiptEntry, issued: Sequence[IssuedFile]) -> bool:
    """Return whether this installation has forgotten a file, and has not yet told the partner where it stands."""
    successors = (file for file in issued if file.kind in (receipt.kind, *LISTING_KINDS))
    return all((file.issued_at, file.id) < (receipt.time, receipt.serial) for file in successors)


def store_delivery(uow: UnitOfWork, plan: Document, partner: str, delivery: Delivery, *, needs_new_files: bool) -> None:
    """Record what an import has shown. `needs_new_files` says that it has revealed a restore."""
    for file in delivery.received:
        file.is_received = True
    for file in delivery.forgotten:
        file.is_received = False
    if needs_new_files:
        _owe_file(uow, plan, partner, ResendReason.RESTORE)
    elif delivery.missed and resend_reason(uow.session, plan, partner) is ResendReason.NONE:
        _owe_file(uow, plan, partner, ResendReason.MISSED)
    if delivery.is_latest and (repair := uow.session.get(ExchangeRepair, (plan.id, partner))):
        repair.is_restored = False
        has_arrived = last_issued(uow.session, plan, partner, *LISTING_KINDS) in delivery.received
        if has_arrived and repair.resend_reason == ResendReason.MISSED:
            repair.resend_reason = ResendReason.NONE


def note_restore(uow: UnitOfWork) -> dict[str, list[str]]:
    """Make the plans in progress ask their partners for new files, and return those partners by the plan's key.

    A restored installation cannot know what it has forgotten, so no partner's statement is confirmed any longer.
    """
    plans = select(Document).where(DEVELOPMENT_PLAN, Document.state.not_in(sorted(FINAL_STATES))).order_by(Document.id)
    exchanges = {}
    for plan in uow.session.scalars(plans).all():
        partners = exchange_partners(uow.session, plan, uow.now)
        for partner in partners:
            if proposals := shared_proposals(uow.session, plan, partner):
                _owe_file(uow, plan, partner, ResendReason.RESTORE).is_restored = True
                key = {"document_id": plan.id, "province": proposals[0].sender, "side": partner_side(plan)}
                uow.session.execute(update(ProposalStatement).filter_by(**key).values(is_confirmed=False))
        if partners:
            exchanges[plan.plan_key] = partners
            with suppress(SealBroken):  # A damaged edition must not stop a restore.
                reconcile(uow, plan)
    return exchanges


def resend_reason(session: Session, plan: Document, partner: str) -> ResendReason:
    """Return why a plan owes a partner a file although it has changed nothing."""
    repair = session.get(ExchangeRepair, (plan.id, partner))
    return ResendReason(repair.resend_reason) if repair else ResendReason.NONE


def open_repairs(session: Session, plan: Document) -> list[ExchangeRepair]:
    """Return the partners that a plan owes a file, or whose file it awaits, after a lost file or a restore."""
    repairs = session.scalars(select(ExchangeRepair).filter_by(document_id=plan.id).order_by(ExchangeRepair.partner))
    return [repair for repair in repairs if repair.resend_reason or repair.is_restored]


def awaits_file_after_restore(session: Session, plan: Document, partner: str) -> bool:
    """Return whether this installation was restored, and has imported no file of a partner since."""
    repair = session.get(ExchangeRepair, (plan.id, partner))
    return repair is not None and repair.is_restored


def note_resent(session: Session, plan: Document, partner: str) -> None:
    """Record that a partner has a new file of offers or answers coming."""
    if repair := session.get(ExchangeRepair, (plan.id, partner)):
        repair.resend_reason = ResendReason.NONE


def _owe_file(uow: UnitOfWork, plan: Document, partner: str, reason: ResendReason) -> ExchangeRepair:
    repair = _repair_of(uow.session, plan, partner)
    repair.resend_reason = reason
    drop_unsent_explanation(uow, plan)
    return repair


def _repair_of(session: Session, plan: Document, partner: str) -> ExchangeRepair:
    if (repair := session.get(ExchangeRepair, (plan.id, partner))) is None:
        repair = ExchangeRepair(document_id=plan.id, partner=partner, resend_reason="", is_restored=False)
        session.add(repair)
        session.flush()
    return repair
