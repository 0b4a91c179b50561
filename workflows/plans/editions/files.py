"""Adds, removes and finds the files of a plan.

A file belongs to one edition (version) or to the plan as a whole, and its role says what it is, such as the plan book
or minutes. Submitting the plan to a deciding body seals its files, which means that they can no longer change. A
`copied` file is one that a new draft inherited from the previous edition.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.database.read_cache import is_reading
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE
from saanphaen.workflows.core.files.names import clean_name
from saanphaen.workflows.core.files.store import StoredFile
from saanphaen.workflows.organization.approvals.models import ApprovalFile
from saanphaen.workflows.plans.editions.generated_files import ensure_uploadable_role
from saanphaen.workflows.plans.editions.lifecycle import ensure_draft, update_draft_hash
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP
from saanphaen.workflows.plans.errors import EditionFrozen, PlanNotFound
from saanphaen.workflows.plans.models import Decision, Document, Edition, PlanFile, PlanStep, ReturnFile, Sending
from saanphaen.workflows.plans.states import FileRole, StepState


def add_file(
    session: Session,
    document: Document,
    stored: StoredFile,
    *,
    name: str,
    role: FileRole,
    actor: Actor,
    now: dt.datetime,
    edition: Edition | None = None,
    supersedes: int | None = None,
) -> PlanFile:
    """Attach a stored file to a draft edition or to the plan as a whole.

    Uploading the same file twice attaches it once. The new file replaces an existing file with the same role and name.
    The exception is a file of the plan as a whole that was already submitted to a body: it is kept but no longer
    counts, and the new file refers to it in `supersedes`.

    Raises:
        EditionFrozen: The edition is sealed.
        NotUploaded: Files of this role are generated.
    """
    ensure_uploadable_role(role)
    if edition is not None:
        ensure_draft(session, edition)
    else:
        session.refresh(document, with_for_update=True)
    edition_id = edition.id if edition is not None else None
    cleaned_name = clean_name(name, KIND_OF_TYPE[stored.media_type])
    same_name_files = [
        existing for existing in files_named(session, document, edition_id, cleaned_name) if existing.role == role
    ]
    sealed_files = [
        existing for existing in same_name_files if edition is None and was_submitted_with_plan(session, existing)
    ]
    # Of the sealed files, only the newest still counts, so only that one can be a duplicate.
    identical_files = (
        existing
        for existing in same_name_files
        if existing.sha256 == stored.sha256 and not existing.copied and existing not in sealed_files[:-1]
    )
    duplicate = next((existing for existing in identical_files if supersedes in {None, existing.supersedes}), None)
    for existing in same_name_files:
        if existing is not duplicate and existing not in sealed_files:
            supersedes = supersedes or existing.supersedes
            remove_file(session, existing, now=now)
    if duplicate is not None:
        return duplicate
    file = PlanFile(
        document_id=document.id,
        edition_id=edition_id,
        role=role,
        name=cleaned_name,
        media_type=stored.media_type,
        size=stored.size,
        sha256=stored.sha256,
        uploaded_at=now if edition is not None else _upload_time(session, document, now),
        uploaded_by=actor.id,
        capacity=actor.capacity,
        supersedes=supersedes or (sealed_files[-1].id if sealed_files else None),
    )
    session.add(file)
    session.flush()
    if edition is not None:
        update_draft_hash(session, edition, now=now)
    return file


def files_named(session: Session, document: Document, edition_id: int | None, name: str) -> list[PlanFile]:
    """Return the files with this name, ignoring case, in an edition or in the plan as a whole."""
    query = select(PlanFile).where(PlanFile.document_id == document.id, PlanFile.edition_id == edition_id)
    return [file for file in session.scalars(query.order_by(PlanFile.id)) if file.name.casefold() == name.casefold()]


@dataclass(frozen=True, slots=True)
class Upload:
    """The details that distinguish a file from another file with the same name."""

    name: str
    sha256: str
    uploaded_at: dt.datetime

    def came_after(self, submitted_at: dt.datetime | None) -> bool:
        """Return whether the file was uploaded after a submission, and so is not part of it."""
        return submitted_at is not None and self.uploaded_at > submitted_at


def upload_of(file: PlanFile) -> Upload:
    """Return the name, hash and upload time of a file."""
    return Upload(file.name, file.sha256, file.uploaded_at)


def with_successors(files: Sequence[PlanFile]) -> list[tuple[PlanFile, tuple[Upload, ...]]]:
    """Pair each file with the uploads that supersede it. Superseded files come last."""
    pairs = [
        (file, tuple(upload_of(successor) for successor in files if successor.supersedes == file.id)) for file in files
    ]
    return sorted(pairs, key=lambda pair: bool(pair[1]))


def _upload_time(session: Session, document: Document, now: dt.datetime) -> dt.datetime:
    """Return the upload time to record for a file of the plan as a whole.

    An upload may have begun before a signature or decision and then waited for its lock. Its time is moved past that
    event, so that the file does not count as sealed by it.
    """
    until = sealed_until(session, document)
    if until is None or (now >= until and now != document.submitted_at):
        return now
    return until + dt.timedelta(microseconds=1)


def remove_file(session: Session, file: PlanFile, *, now: dt.datetime) -> None:
    """Remove a file from a draft. The stored bytes are kept, because other editions may use them.

    Raises:
        EditionFrozen: The edition is sealed, or the file was submitted together with an edition.
        NotUploaded: The file is generated from the plan's content.
    """
    ensure_uploadable_role(file.role)
    edition = session.get(Edition, file.edition_id) if file.edition_id is not None else None
    if edition is not None:
        ensure_draft(session, edition)
    elif was_submitted_with_plan(session, file):
        raise EditionFrozen("Expected a file that was not sent on yet, but the plan went to a body with it.")
    session.delete(file)
    session.flush()
    if edition is not None:
        update_draft_hash(session, edition, now=now)


def was_submitted_with_plan(session: Session, file: PlanFile) -> bool:
    """Return whether a file of the plan as a whole already existed when the plan was submitted or decided on."""
    until = sealed_until(session, session.get_one(Document, file.document_id, with_for_update=True))
    return until is not None and file.uploaded_at <= until


def sealed_until(session: Session, document: Document) -> dt.datetime | None:
    """Return when a plan was last submitted, signed or decided on.

    Files of the plan as a whole that were uploaded by then can no longer be removed.
    """
    queries = (
        select(func.max(Edition.sealed_at)).where(Edition.document_id == document.id),
        select(func.max(Sending.at)).where(Sending.document_id == document.id),
        select(func.max(Decision.at)).where(Decision.document_id == document.id, Decision.edition_number.is_not(None)),
        # Completing the step that invites people to a consultation also seals the files.
        select(func.max(PlanStep.done_at)).where(
            PlanStep.document_id == document.id,
            PlanStep.element_id == SIGN_INVITATION_STEP,
            PlanStep.state == StepState.DONE,
        ),
    )
    moments: Sequence[dt.datetime | None] = session.execute(
        select(*(query.scalar_subquery() for query in queries))
    ).one()
    return max(filter(None, (*moments, document.submitted_at)), default=None)


def ensure_within_quota(session: Session, document: Document, *, added_bytes: int, quota: int) -> None:
    """Check that new files fit in a plan's quota. Other uploads to the plan wait until the transaction ends.

    Args:
        session: The session.
        document: The plan.
        added_bytes: The number of bytes to add.
        quota: The maximum total size of a plan's files, in bytes.

    Raises:
        FileRefused: The quota would be exceeded.
    """
    session.refresh(document, with_for_update=True)
    sizes = select(func.coalesce(func.sum(PlanFile.size), 0))
    used_bytes = session.scalar(sizes.where(PlanFile.document_id == document.id, ~PlanFile.copied))
    if int(used_bytes or 0) + added_bytes > quota:
        raise FileRefused(
            f"Expected at most {quota} bytes of files with {document.plan_key}, but there would be more.",
            reason="quota",
            limit=quota,
        )


def unreferenced_hashes(session: Session, hashes: Sequence[str]) -> frozenset[str]:
    """Return the hashes that no file of a plan, a data return or an approval request refers to."""
    queries = (select(model.sha256).where(model.sha256.in_(hashes)) for model in (PlanFile, ReturnFile, ApprovalFile))
    return frozenset(hashes).difference(*map(session.scalars, queries))


def get_file(session: Session, file_id: int) -> PlanFile:
    """Return a file's record.

    Raises:
        PlanNotFound: The file does not exist.
    """
    file = (
        session.get(PlanFile, file_id)
        if is_reading(session)
        else session.scalar(select(PlanFile).filter_by(id=file_id))
    )
    if file is None:
        raise PlanNotFound(f"Expected a file {file_id}, but there is none.", file=file_id)
    return file
