"""Builds the audit details that prove which files were submitted or decided on (see docs/audit.md).

An edition is a version of a plan. Plan-level files belong to no edition, and are stored under the key "kept".
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.files import Upload, with_successors
from saanphaen.workflows.plans.editions.lifecycle import files_of, hash_files
from saanphaen.workflows.plans.editions.printed_documents import list_generated_documents
from saanphaen.workflows.plans.editions.submission_package import plan_level_files
from saanphaen.workflows.plans.errors import DecisionOnItsWay
from saanphaen.workflows.plans.models import Decision, Delivery, Document, Edition, PaperRecord, PlanFile
from saanphaen.workflows.plans.rules.paper_source import paper_audit_details
from saanphaen.workflows.plans.states import DocumentState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# The kinds of audit entry.
EDITION_SENT: Final = "edition_sent"
EDITION_DECIDED: Final = "edition_decided"
EDITION_PRINTED: Final = "edition_printed"
PLAN_FILES_CHANGED: Final = "kept_files_changed"
LETTER_STORED: Final = "letter_kept"
# Keys in an entry's details.
AUTHORITY: Final = "authority"
LETTER_NOTES: Final = "letter_notes"  # marks a signature whose letter may carry notes on the resolution
PRINTED: Final = "printed"
SUPERSEDED_BY: Final = "superseded_by"


def edition_evidence(session: Session, document: Document, edition: Edition) -> dict[str, object]:
    """Describe an edition's hash, files and generated documents, and the current plan-level files."""
    files = files_of(session, edition)
    printed = list_generated_documents(session, files)
    return {
        "plan": document.plan_key,
        "edition": edition.number,
        "hash": hash_files(files),
        "files": [_file_details(file) for file in files],
        "kept": [
            _file_details(file, successors) for file, successors in with_successors(plan_level_files(session, document))
        ],
        **({PRINTED: printed} if printed else {}),
    }


def decision_evidence(session: Session, document: Document, edition: Edition, decision: Decision) -> dict[str, object]:
    """Return the audit details of a decision, including the files on which it was made."""
    details: dict[str, object] = {"body": str(decision.body), "outcome": str(decision.outcome), "decision": decision.id}
    # The outcome's label in the form.
    details["word"] = decision.word
    if decision.outcome == DecisionOutcome.SIGN:
        details[LETTER_NOTES] = True
    if decision.corrects is not None:
        details["corrects"] = decision.corrects
    if decision.paper_id is not None:
        details["paper"] = paper_audit_details(session, session.get_one(PaperRecord, decision.paper_id))
    if decision.outcome != DecisionOutcome.SKIPPED:
        details |= authority_details(session, Actor.recorded(decision.actor, decision.capacity), decision.at)
    return edition_evidence(session, document, edition) | details


def attest_printed_documents(uow: UnitOfWork, file: PlanFile) -> None:
    """Write an audit entry that ties the documents generated from a content file to the hash of its edition."""
    document = uow.session.get_one(Document, file.document_id)
    if document.process_instance_id is None:
        return
    edition = uow.session.get_one(Edition, file.edition_id)
    printed = list_generated_documents(uow.session, [file])
    details = {"plan": document.plan_key, "edition": edition.number, "hash": edition.hash, PRINTED: printed}
    details["of_task"] = ""  # The entry concerns no task, so the last one can still be withdrawn.
    uow.history.attest(str(document.process_instance_id), EDITION_PRINTED, details, element_id=None)


def authority_details(session: Session, actor: Actor, now: dt.datetime) -> dict[str, object]:
    """Return a snapshot of the actor's authority, because no hash protects the staff register itself."""
    from saanphaen.workflows.plans.signing.authority_evidence import authority_evidence_of

    return {AUTHORITY: authority_evidence_of(session, actor, now).to_audit_details()}


@contextmanager
def auditing_plan_files(uow: UnitOfWork, document: Document) -> Iterator[None]:
    """Write an audit entry if the `with` block changes the plan-level files after a decision on an edition.

    Raises:
        DecisionOnItsWay: A body has decided, and the record that will name these files is not written yet.
    """
    session = uow.session
    if document.process_instance_id is not None:
        uow.instances.hold(str(document.process_instance_id))
    session.refresh(document, with_for_update=True)
    if _awaits_delivery(uow, document):
        raise DecisionOnItsWay
    before = [_file_details(file) for file in plan_level_files(session, document)]
    yield
    decided = select(Decision).where(Decision.document_id == document.id, Decision.edition_number.is_not(None))
    last_decision = session.scalar(decided.order_by(Decision.id.desc()).limit(1))
    plan_files = plan_level_files(session, document)
    after = [_file_details(file) for file in plan_files]
    if last_decision is None or document.process_instance_id is None or before == after:
        return
    details = {
        "plan": document.plan_key,
        "after": {
            "decision": last_decision.id,
            "body": str(last_decision.body),
            "outcome": str(last_decision.outcome),
            "edition": last_decision.edition_number,
        },
        "added": [entry for entry in after if after.count(entry) > before.count(entry)],
        "removed": [entry for entry in before if before.count(entry) > after.count(entry)],
        "kept": [_file_details(file, successors) for file, successors in with_successors(plan_files)],
    }
    uow.history.attest(str(document.process_instance_id), PLAN_FILES_CHANGED, details, element_id=None)


def _awaits_delivery(uow: UnitOfWork, document: Document) -> bool:
    if document.state != DocumentState.SUBMITTED:
        return False
    return any(
        document.plan_key in delivery.plans.split()[delivery.delivered :]
        and uow.jobs.postponed(str(delivery.instance_id))
        for delivery in uow.session.scalars(select(Delivery).where(Delivery.plans.contains(document.plan_key)))
    )


def _file_details(file: PlanFile, successors: tuple[Upload, ...] = ()) -> dict[str, object]:
    details: dict[str, object] = {"role": str(file.role), "name": file.name, "sha256": file.sha256}
    if successors:
        details[SUPERSEDED_BY] = [successor.sha256 for successor in successors]
    return details
