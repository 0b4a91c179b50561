"""Files of plans: attached to a draft edition or to the plan as a whole, taken out, found again."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.database.read_cache import is_reading
from workflows.core.files.errors import FileRefused
from workflows.core.files.kinds import KIND_OF_TYPE
from workflows.core.files.names import clean_name
from workflows.core.files.store import StoredFile
from workflows.organization.approvals.models import ApprovalFile
from workflows.plans.editions.generated_files import ensure_uploaded
from workflows.plans.editions.lifecycle import ensure_draft, files_changed
from workflows.plans.editions.required_files import INVITING
from workflows.plans.errors import EditionFrozen, PlanNotFound
from workflows.plans.models import Decision, Document, Edition, PlanFile, ReturnFile, Sending, Step
from workflows.plans.states import FileRole, StepState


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
    """Attach a stored file to a draft edition, or to the plan as a whole; what is sent twice is there once.

    It takes the place of a file of its kind and name, unless that one has gone to a body with the plan as a whole.
    Such a one stays as it is and counts no longer: the new file names it in `supersedes`.

    Raises:
        EditionFrozen: The edition does not change any more.
        NotUploaded: Files of this role are written.
    """
    ensure_uploaded(role)
    if edition is not None:
        ensure_draft(session, edition)
    else:
        session.refresh(document, with_for_update=True)
    place = edition.id if edition is not None else None
    clean = clean_name(name, KIND_OF_TYPE[stored.media_type])
    same = [one for one in namesakes(session, document, place, clean) if one.role == role]
    sealed = [one for one in same if edition is None and went_with_an_edition(session, one)]
    alike = (one for one in same if one.sha256 == stored.sha256 and not one.copied and one not in sealed[:-1])
    known = next((one for one in alike if supersedes in {None, one.supersedes}), None)
    for one in same:
        if one is not known and one not in sealed:
            supersedes = supersedes or one.supersedes
            remove_file(session, one, now=now)
    if known is not None:
        return known
    file = PlanFile(
        document_id=document.id,
        edition_id=place,
        role=role,
        name=clean,
        media_type=stored.media_type,
        size=stored.size,
        sha256=stored.sha256,
        uploaded_at=now if edition is not None else _after_sealing(session, document, now),
        uploaded_by=actor.id,
        capacity=actor.capacity,
        supersedes=supersedes or (sealed[-1].id if sealed else None),
    )
    session.add(file)
    session.flush()
    if edition is not None:
        files_changed(session, edition, now=now)
    return file


def namesakes(session: Session, document: Document, edition_id: int | None, name: str) -> list[PlanFile]:
    """Return the files of an edition, or of the plan as a whole, that are called so, in capitals or not."""
    here = select(PlanFile).where(PlanFile.document_id == document.id, PlanFile.edition_id == edition_id)
    return [file for file in session.scalars(here.order_by(PlanFile.id)) if file.name.casefold() == name.casefold()]


@dataclass(frozen=True, slots=True)
class Upload:
    """What tells a file from another of its name."""

    name: str
    sha256: str
    uploaded_at: dt.datetime

    def came_after(self, signed_at: dt.datetime | None) -> bool:
        """Tell whether a file of the plan as a whole is no part of what was signed at a moment."""
        return signed_at is not None and self.uploaded_at > signed_at


def upload_of(file: PlanFile) -> Upload:
    """Return it of a file."""
    return Upload(file.name, file.sha256, file.uploaded_at)


def with_successors(files: Sequence[PlanFile]) -> list[tuple[PlanFile, tuple[Upload, ...]]]:
    """Return files, each with those that supersede it; the superseded ones come last."""
    named = [(file, tuple(upload_of(one) for one in files if one.supersedes == file.id)) for file in files]
    return sorted(named, key=lambda pair: bool(pair[1]))


def _after_sealing(session: Session, document: Document, now: dt.datetime) -> dt.datetime:
    """Return when a file comes to the plan: an upload that has waited for a signature or a decision began before it."""
    until = sealed_until(session, document)
    if until is None or (now >= until and now != document.submitted_at):
        return now
    return until + dt.timedelta(microseconds=1)


def remove_file(session: Session, file: PlanFile, *, now: dt.datetime) -> None:
    """Take a file out of a draft; its bytes stay, other editions may hold them.

    Raises:
        EditionFrozen: The edition does not change any more, or the file went with one that was sent on.
        NotUploaded: It is written from the plan's content.
    """
    ensure_uploaded(file.role)
    edition = session.get(Edition, file.edition_id) if file.edition_id is not None else None
    if edition is not None:
        ensure_draft(session, edition)
    elif went_with_an_edition(session, file):
        raise EditionFrozen("Expected a file that was not sent on yet, but the plan went to a body with it.")
    session.delete(file)
    session.flush()
    if edition is not None:
        files_changed(session, edition, now=now)


def went_with_an_edition(session: Session, file: PlanFile) -> bool:
    """Tell whether a file of the plan as a whole was there when the plan was sent on or decided on."""
    until = sealed_until(session, session.get_one(Document, file.document_id, with_for_update=True))
    return until is not None and file.uploaded_at <= until


def sealed_until(session: Session, document: Document) -> dt.datetime | None:
    """Return when a plan was last sent on, signed or decided on: what was with it as a whole by then stays."""
    acts = (
        select(func.max(Edition.sealed_at)).where(Edition.document_id == document.id),
        select(func.max(Sending.at)).where(Sending.document_id == document.id),
        select(func.max(Decision.at)).where(Decision.document_id == document.id, Decision.edition_number.is_not(None)),
        select(func.max(Step.done_at)).where(
            Step.document_id == document.id, Step.element_id == INVITING, Step.state == StepState.DONE
        ),
    )
    moments: Sequence[dt.datetime | None] = session.execute(select(*(act.scalar_subquery() for act in acts))).one()
    return max(filter(None, (*moments, document.submitted_at)), default=None)


def ensure_room(session: Session, document: Document, *, coming: int, quota: int) -> None:
    """Refuse files that a plan has no room for; other uploads to it wait until this transaction ends.

    Args:
        session: The session.
        document: The plan.
        coming: Bytes that are to be added.
        quota: Bytes that all files of a plan may have together.

    Raises:
        FileRefused: There would be more.
    """
    session.refresh(document, with_for_update=True)
    sizes = select(func.coalesce(func.sum(PlanFile.size), 0))
    held = session.scalar(sizes.where(PlanFile.document_id == document.id, ~PlanFile.copied))
    if int(held or 0) + coming > quota:
        raise FileRefused(
            f"Expected at most {quota} bytes of files with {document.plan_key}, but there would be more.",
            reason="quota",
            limit=quota,
        )


def unused_of(session: Session, hashes: Sequence[str]) -> frozenset[str]:
    """Return those of some hashes to which no file of any plan, of its data or of an approval request refers."""
    used = (select(kind.sha256).where(kind.sha256.in_(hashes)) for kind in (PlanFile, ReturnFile, ApprovalFile))
    return frozenset(hashes).difference(*map(session.scalars, used))


def get_file(session: Session, file_id: int) -> PlanFile:
    """Return a file's record.

    Raises:
        PlanNotFound: There is none.
    """
    file = (
        session.get(PlanFile, file_id)
        if is_reading(session)
        else session.scalar(select(PlanFile).filter_by(id=file_id))
    )
    if file is None:
        raise PlanNotFound(f"Expected a file {file_id}, but there is none.", file=file_id)
    return file
