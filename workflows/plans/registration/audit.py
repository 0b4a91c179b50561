"""Writes registrations to the audit trail, and compares the stored records with it.

A registration enters a plan that was approved before its province or cluster used the application.
"""

from __future__ import annotations

import hashlib
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.organization.approvals.queries import files_of
from saanphaen.workflows.organization.assignees import REGISTRATION
from saanphaen.workflows.plans.editions.lifecycle import get_edition
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.registration.queries import RegisteredPlan, find_registered
from saanphaen.workflows.plans.signing.document_evidence import edition_evidence
from saanphaen.workflows.plans.states import DocumentState
from saanphaen.workflows.processes.contracts import Contract, Ground, Reason
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.shipped.commands import deploy_if_missing

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

REGISTERED: Final = "plan_registered"
SUPERSEDED: Final = "registration_superseded"
# Closes the process to editing by administrators, with the reason in English and Thai.
CONTRACT: Final = Contract(
    REGISTRATION,
    closed=Reason(
        Ground.RECORD,
        "It only holds the audit trail of a plan that a second person has already confirmed as registered.",
        "กระบวนการนี้ใช้เก็บประวัติการตรวจสอบของแผนที่มีผู้ยืนยันการขึ้นทะเบียนแล้วเท่านั้น",
    ),
)


def start_chain(uow: UnitOfWork, document: Document) -> int:
    """Return a new hash chain. Chains belong to process instances, so this runs a process that ends at once."""
    with uow.as_system():
        deploy_if_missing(uow, REGISTRATION, bundle)
        return int(uow.instances.start(REGISTRATION, {}, document.plan_key, version=1).id)


def attest(uow: UnitOfWork, new: RegisteredPlan, superseded: RegisteredPlan | None) -> None:
    """Add a registration to its own chain, and to the chain of the one that it supersedes."""
    uow.history.attest(str(new.registration.instance_id), REGISTERED, _audit_details(uow.session, new), element_id=None)
    if superseded is not None:
        details = {
            "plan": superseded.document.plan_key,
            "superseded_by": new.document.plan_key,
            **_approval_details(new),
        }
        uow.history.attest(str(superseded.registration.instance_id), SUPERSEDED, details, element_id=None)


def matches_trail(read: UnitOfWork, plan_key: str) -> bool:
    """Return whether the stored letter, dates, people, file hashes and state match the audit trail."""
    registered = find_registered(read.session, plan_key)
    if registered is None:
        return False
    entries = read.history.of_instance(str(registered.registration.instance_id), kinds=(REGISTERED, SUPERSEDED))
    expected = [REGISTERED, SUPERSEDED] if registered.document.state == DocumentState.SUPERSEDED else [REGISTERED]
    if [entry.kind for entry in entries] != expected:
        return False
    return (entries[0].actor, entries[0].details) == (
        registered.request.asked_by,
        _audit_details(read.session, registered),
    )


def _audit_details(session: Session, registered: RegisteredPlan) -> dict[str, object]:
    registration, document, cycle, request = registered
    superseded_id = registration.supersedes_id
    return {
        **edition_evidence(session, document, get_edition(session, document, 1)),
        **_approval_details(registered),
        "period": f"{cycle.plan_from}-{cycle.plan_to}",
        "letter": registration.letter,
        "approved_on": registration.approved_on.isoformat(),
        "entered": hashlib.sha256(request.payload.encode()).hexdigest(),
        "attachments": [{"name": file.name, "sha256": file.sha256} for file in files_of(session, request)],
        "supersedes": session.get_one(Document, superseded_id).plan_key if superseded_id else "",
    }


def _approval_details(registered: RegisteredPlan) -> dict[str, object]:
    request = registered.request
    return {"request": request.id, "operator": request.operator, "confirmed_by": request.answered_by or ""}
