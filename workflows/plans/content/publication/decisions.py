"""The commands with which a planner releases or replaces a private file, and takes that back.

A sealed edition cannot change, so a replacement is a copy that only the public site uses. Each command writes to the
plan's audit trail, and starts or ends the planners' task.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.core.files.kinds import DOCX, ODT, PDF
from saanphaen.workflows.core.personal_data.citizen_numbers import find_citizen_numbers
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.assignees import REGISTRATION
from saanphaen.workflows.plans.content.publication.errors import (
    CitizenNumberInReason,
    CopyInvalid,
    NoPictureChosen,
    PublicationChanged,
)
from saanphaen.workflows.plans.content.publication.models import PublicationDecision, Ruling
from saanphaen.workflows.plans.content.publication.queries import reviewable_files
from saanphaen.workflows.plans.content.publication.rule import Book, Hold, decisions_in_force, private_pictures
from saanphaen.workflows.plans.content.publication.searches import queue_search
from saanphaen.workflows.plans.content.publication.tasks import lock_plan, update_task
from saanphaen.workflows.plans.editions.lifecycle import get_document, planner_group_of
from saanphaen.workflows.plans.errors import ReasonRequired
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# The kinds of audit entry.
DECIDED: Final = "publication_decided"
WITHDRAWN: Final = "publication_decision_withdrawn"
PUBLICATION_KINDS: Final = (DECIDED, WITHDRAWN)
RULING_FOR: Final = {Hold.CITIZEN_NUMBER: Ruling.CLEAR, Hold.UNSEARCHABLE: Ruling.CONFIRM}
"""The ruling that lifts each hold."""


def may_decide(read: UnitOfWork, actor: Actor, document: Document) -> bool:
    """Return whether somebody is one of a plan's planners."""
    return planner_group_of(document) in read.tasks.groups_of(actor)


def release_book(uow: UnitOfWork, plan_key: str, sha256: str, ruling: str, reason: str) -> None:
    """Record that a book's matches are not citizen numbers, or that its unsearchable parts show none.

    Raises:
        NotAuthorized: The actor is not a planner of the plan.
        PublicationChanged: The plan has no book with these bytes that waits for this ruling.
        ReasonRequired: There is no reason.
        CitizenNumberInReason: The reason contains a citizen number.
    """
    document = _lock_for_planner(uow, plan_key)
    book = _get_book(uow, document, sha256)
    if book.hold is None or RULING_FOR.get(book.hold) != ruling:
        raise PublicationChanged
    if not reason.strip():
        raise ReasonRequired("Expected a reason for releasing the file, but there is none.", field="reason")
    if any(find_citizen_numbers(reason)):
        raise CitizenNumberInReason
    _record(uow, document, [PublicationDecision(sha256=sha256, name=book.name, ruling=ruling, reason=reason)])


def confirm_pictures(uow: UnitOfWork, plan_key: str, hashes: Collection[str]) -> int:
    """Record that some pictures of a plan's chapters show no citizen number. Those already confirmed are skipped.

    Return how many of them still waited for a decision.

    Raises:
        NotAuthorized: The actor is not a planner of the plan.
        NoPictureChosen: There are no hashes.
        PublicationChanged: None of the pictures waits for a confirmation.
    """
    document = _lock_for_planner(uow, plan_key)
    if not hashes:
        raise NoPictureChosen
    waiting = private_pictures(uow.session, document, reviewable_files(uow.session, document).pictures)
    if not (chosen := sorted(waiting.intersection(hashes))):
        raise PublicationChanged
    decisions = [PublicationDecision(sha256=sha256, name="", ruling=Ruling.CONFIRM, reason="") for sha256 in chosen]
    _record(uow, document, decisions)
    return len(chosen)


def replace_book(uow: UnitOfWork, plan_key: str, sha256: str, copy: Attachment) -> None:
    """Give the public a corrected copy instead of a book or its earlier copy. The same rule applies to the new copy.

    Raises:
        NotAuthorized: The actor is not a planner of the plan.
        PublicationChanged: The plan has no private book with these bytes.
        CopyInvalid: The copy is not a text document, or is the same file.
    """
    document = _lock_for_planner(uow, plan_key)
    book = _get_book(uow, document, sha256)
    stored = copy.stored
    if book.hold is None:
        raise PublicationChanged
    if stored.media_type not in {PDF, DOCX, ODT} or stored.sha256 in {sha256, book.original.sha256}:
        raise CopyInvalid(field="copy")
    earlier = (decision for decision in decisions_in_force(uow.session, document) if decision.ruling == Ruling.REPLACE)
    if outdated := [decision for decision in earlier if decision.sha256 == book.original.sha256]:
        _withdraw(uow, document, outdated)
    queue_search(uow.session, stored.sha256, stored.media_type)
    decision = PublicationDecision(sha256=book.original.sha256, name=copy.name, ruling=Ruling.REPLACE, reason="")
    decision.copy_sha256 = stored.sha256
    decision.copy_media_type = stored.media_type
    decision.copy_size = stored.size
    _record(uow, document, [decision])


def withdraw_decision(uow: UnitOfWork, plan_key: str, decision_id: int) -> None:
    """Take a decision back. A file that it released is private again at once.

    Raises:
        NotAuthorized: The actor is not a planner of the plan.
        PublicationChanged: The plan has no such decision in force.
    """
    document = _lock_for_planner(uow, plan_key)
    decisions = [decision for decision in decisions_in_force(uow.session, document) if decision.id == decision_id]
    if not decisions:
        raise PublicationChanged
    end_decision(uow, document, decisions[0])


def end_decision(uow: UnitOfWork, document: Document, decision: PublicationDecision) -> None:
    """Withdraw a decision that is in force. The caller checks the permission."""
    _withdraw(uow, document, [decision])
    update_task(uow, document)


def _lock_for_planner(uow: UnitOfWork, plan_key: str) -> Document:
    document = get_document(uow.session, plan_key)
    if not may_decide(uow, uow.actor, document):
        raise NotAuthorized(act="decide_publication", capacity=uow.actor.capacity)
    if document.process_instance_id:
        uow.instances.hold(str(document.process_instance_id))
    lock_plan(uow, document)
    return document


def _get_book(uow: UnitOfWork, document: Document, sha256: str) -> Book:
    for book in reviewable_files(uow.session, document).books:
        if book.stored.sha256 == sha256:
            return book
    raise PublicationChanged


def _record(uow: UnitOfWork, document: Document, decisions: Sequence[PublicationDecision]) -> None:
    for decision in decisions:
        decision.document_id = document.id
        decision.actor = uow.actor.id
        decision.capacity = uow.actor.capacity
        decision.at = uow.now
    uow.session.add_all(decisions)
    _attest(uow, document, DECIDED, decisions)
    update_task(uow, document)


def _withdraw(uow: UnitOfWork, document: Document, decisions: Sequence[PublicationDecision]) -> None:
    for decision in decisions:
        decision.withdrawn_at = uow.now
    _attest(uow, document, WITHDRAWN, decisions)


def _attest(uow: UnitOfWork, document: Document, kind: str, decisions: Sequence[PublicationDecision]) -> None:
    """Write one audit entry for decisions that share their ruling and reason."""
    registrations = uow.instances.find(process_id=REGISTRATION, business_key=document.plan_key, limit=1)
    instance_id = registrations[0].id if registrations else document.process_instance_id
    if instance_id is None:  # A plan that has not begun has no audit trail, and nothing of it is public.
        raise PublicationChanged
    details = {
        "plan": document.plan_key,
        "ruling": str(decisions[0].ruling),
        "reason": decisions[0].reason,
        "subjects": [{"name": row.name, "sha256": row.sha256, "copy": row.copy_sha256} for row in decisions],
        "of_task": "",  # The entry concerns no task, so the last one can still be withdrawn.
    }
    uow.history.attest(str(instance_id), kind, details, element_id=None)
