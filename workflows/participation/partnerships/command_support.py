"""Helpers with which the commands lock a partnership, store proofs and write its history."""

from __future__ import annotations

import datetime as dt
from dataclasses import asdict, dataclass

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import checked_text
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.participation.partnerships.errors import ProofMissing
from saanphaen.workflows.participation.partnerships.models import Partnership, PartnershipEvent, ProofFile
from saanphaen.workflows.participation.partnerships.permissions import access_of
from saanphaen.workflows.participation.partnerships.queries import readable_partnership


@dataclass(frozen=True, slots=True)
class Proof:
    """The day of a signature or a delivery, with a document's reference, a file or both."""

    day: dt.date
    reference: str = ""
    file: Attachment | None = None


def lock_partnership(uow: UnitOfWork, partnership_id: int) -> Partnership:
    """Lock and return a partnership that the actor may read. Its process instance is locked first."""
    session = uow.session
    partnership = readable_partnership(session, partnership_id, access_of(uow))
    uow.instances.hold(partnership.instance_id)
    session.flush()
    for commitment in partnership.all_commitments:
        session.expire(commitment)
    session.expire(partnership)
    session.refresh(partnership, with_for_update={"key_share": True})
    return partnership


def store_proof(uow: UnitOfWork, partnership: Partnership, proof: Proof, *, is_agreement: bool) -> ProofFile | None:
    """Check a proof and record its file. A corrected agreement keeps its earlier proof."""
    has_file = proof.file or (is_agreement and partnership.signed_on and not partnership.reference)
    if not checked_text(proof.reference, "reference") and not has_file:
        raise ProofMissing(field="reference")
    if proof.file is None:
        return None
    stored = asdict(proof.file.stored)
    file = ProofFile(partnership_id=partnership.id, is_agreement=is_agreement, name=proof.file.name, **stored)
    uow.session.add(file)
    return file


def record_event(uow: Context, partnership: Partnership, action: str, *lines: str) -> None:
    """Add an entry to the history, and increase the revision."""
    partnership.revision += 1
    author = {"recorded_by": uow.actor.id, "capacity": uow.actor.capacity or "", "recorded_at": uow.now}
    detail = "\n".join(filter(None, lines))
    uow.session.add(PartnershipEvent(partnership_id=partnership.id, action=action, detail=detail, **author))
    uow.session.flush()
