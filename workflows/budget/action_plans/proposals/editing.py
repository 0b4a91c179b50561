"""Changes the requests of one or many proposals, and withdraws proposals.

A proposal is a project in an annual action plan. Its `Request` says in which list it asks for money, and holds the
facts and evidence that the eligibility and readiness rules check.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from http import HTTPStatus
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import func, select

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.action_plans.proposals.initial_content import lock_for_proposals
from saanphaen.workflows.budget.action_plans.proposals.withdrawal_notes import note_proposal_withdrawal
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.files.store import StoredFile
from saanphaen.workflows.plans.commands import ensure_within_quota
from saanphaen.workflows.plans.content.annual.requests import request_of
from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.models import ContentImage
from saanphaen.workflows.plans.content.objects.annual_values import Evidence, Request
from saanphaen.workflows.plans.content.objects.codec import to_json
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.values import Part
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy_or_share
from saanphaen.workflows.plans.errors import PlanNotFound

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# The editable fields of a `Request`. `part` is 1 for a key project and 2 for any other.
FIELDS: Final = ("part", "flagship", "ministry", "administration")
MAX_MINISTRY_LENGTH: Final = 200
MAX_NOTE_LENGTH: Final = 1000
MAX_EVIDENCE: Final = 40


class RequestChanged(DomainError):
    """Expected the value that the page showed, but a colleague has saved another in `field`; see `stored`."""

    code = "request_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("This record has changed since you opened it. Check it, and save again.")


class AdministrationToMinistry(DomainError):
    """Expected either the administration budget or a request to a ministry, but got both; clear one."""

    code = "administration_to_ministry"
    fields = ("ministry", "text")
    user_message = N_("The administration budget cannot be requested from a ministry. Clear one.")


class TooMuchEvidence(DomainError):
    """Expected at most 40 pieces of evidence for a project, but got more; remove some."""

    code = "too_much_evidence"
    user_message = N_("A project can have 40 pieces of evidence. Remove some first.")


@dataclass(frozen=True, slots=True)
class RequestEdit:
    """The values that a user changed in a request. Other fields keep any changes that colleagues made."""

    fields: Mapping[str, Any] = field(default_factory=dict)  # The keys are a subset of `FIELDS`.
    # The changed answers to the eligibility questions, such as `works`, the main kind of work.
    facts: Mapping[str, Any] = field(default_factory=dict)
    added_evidence: Sequence[Evidence] = ()
    removed_evidence_keys: Collection[str] = ()  # The `evidence_key` of each piece of evidence to remove.
    shown_requests: Mapping[str, Request] = field(default_factory=dict)  # by uid, the requests as the page showed them


def evidence_key(evidence: Evidence) -> str:
    """Return the name by which a form refers to a piece of evidence."""
    return hashlib.sha256(to_json(evidence)).hexdigest()[:16]


def record_uploads(uow: UnitOfWork, plan_key: str, files: Sequence[StoredFile], *, quota: int) -> None:
    """Allow the actor to cite files as evidence. They are then kept and verified like the images of chapters.

    Raises:
        FileRefused: The plan's files would exceed the quota, in bytes.
    """
    document = lock_for_proposals(uow, plan_key)
    uploaded_bytes = uow.session.scalar(select(func.sum(ContentImage.size)).filter_by(document_id=document.id)) or 0
    ensure_within_quota(uow, plan_key, incoming_bytes=uploaded_bytes + sum(file.size for file in files), quota=quota)
    for file in files:
        key = {"document_id": document.id, "sha256": file.sha256, "holder": uow.actor.capacity}
        uow.session.merge(ContentImage(**key, size=file.size, uploaded_at=uow.now))
        uow.session.flush()


def edit_requests(uow: UnitOfWork, plan_key: str, uids: Collection[str], edit: RequestEdit) -> int:
    """Apply one edit to some proposals, and return how many of them it changed.

    Raises:
        NotAuthorized: An office edits another's proposal, is not being asked, or marks the administration budget.
        PlanNotFound: A proposal has been withdrawn.
        ContentRefused: A field cannot be edited here, or cannot hold its value.
        RequestChanged: A colleague has given an edited field another value.
    """
    lock_for_proposals(uow, plan_key)
    changed_count = 0
    if not edit.fields.keys() <= set(FIELDS):
        raise ContentRefused(f"Expected only the fields {FIELDS}, but got another.", field="request")
    with edit_working_copy_or_share(uow, plan_key) as copy:
        # `share` is set for an office that may edit only its own proposals. Planners have none.
        if copy.share and "administration" in edit.fields:
            raise NotAuthorized("Expected a planner to mark the administration budget.", act="write_content")
        for uid in uids:
            project = require_project(copy, uid)
            if uid in edit.shown_requests:
                _ensure_no_conflict(request_of(project), edit.shown_requests[uid], edit)
            if (request := _apply_edit(request_of(project), edit)) != request_of(project):
                copy.change(uid, replace(project, request=request))
                changed_count += 1
    return changed_count


def withdraw_proposals(uow: UnitOfWork, plan_key: str, uids: Collection[str], reason: str = "") -> int:
    """Remove proposals with their activities. Undo restores them. Return how many were removed."""
    document = lock_for_proposals(uow, plan_key)
    with edit_working_copy_or_share(uow, plan_key) as copy:
        for uid in dict.fromkeys(uids):
            project = require_project(copy, uid)
            offices = [party.unit for party in project.parties if party.part is Part.LEADS and party.unit]
            note_proposal_withdrawal(uow, document.id, offices, project.name, reason, uid=uid)
            copy.remove(uid)
    return len(set(uids))


def require_project(copy: WorkingCopy, uid: str) -> Project:
    """Return a proposal, or raise `PlanNotFound`."""
    item = copy.find(uid)
    if item is None or not isinstance(item.body, Project):
        raise PlanNotFound(f"Expected a proposal {uid!r}, but there is none.", uid=uid)
    return item.body


def _ensure_no_conflict(stored: Request, shown: Request, edit: RequestEdit) -> None:
    """Raise `RequestChanged` if a colleague has saved a different value in an edited field.

    Only fields with more than two values are compared, because two changes to any other field always agree.
    """
    if "ministry" in edit.fields and stored.ministry not in {shown.ministry, edit.fields["ministry"]}:
        raise RequestChanged(field="ministry", stored=stored.ministry)
    if "works" in edit.facts and stored.facts.works not in {shown.facts.works, edit.facts["works"]}:
        raise RequestChanged(field="works", stored=stored.facts.works)


def _apply_edit(old: Request, edit: RequestEdit) -> Request:
    """Return the edited request. A request that moves to another list loses its rank."""
    remaining = (piece for piece in old.evidence if evidence_key(piece) not in edit.removed_evidence_keys)
    evidence = tuple(
        dict.fromkeys((*remaining, *(piece for piece in edit.added_evidence if piece.note.strip() or piece.sha256)))
    )
    new = replace(old, **edit.fields, facts=replace(old.facts, **edit.facts), evidence=evidence)
    if new.administration and new.ministry:
        raise AdministrationToMinistry
    if len(evidence) > MAX_EVIDENCE:
        raise TooMuchEvidence
    changes_list = (bool(new.ministry), new.administration) != (bool(old.ministry), old.administration)
    return replace(new, order=None) if changes_list else new
