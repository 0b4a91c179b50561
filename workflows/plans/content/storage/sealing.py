"""The file of the role `content`: a draft names its hash at every change, and sealing keeps its bytes (ADR 14)."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final

from sqlalchemy import LargeBinary, bindparam, cast, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.database.read_cache import last_per_reading, once_per_reading
from workflows.core.files.integrity import Damage
from workflows.core.hooks import Hook
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.models import ContentFile, ContentObject
from workflows.plans.content.objects.rows import as_file, frame_of, stored_rows
from workflows.plans.content.objects.tree import Frame
from workflows.plans.content.objects.values import Kind
from workflows.plans.editions.lifecycle import files_changed
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.states import EditionState, FileRole, is_action_key

NAME: Final = "เนื้อหาแผน.json"
MEDIA_TYPE: Final = "application/json"
LIVE_MARK: Final = '"live":{'
"""Occurs in a stored chapter only as the field of a live block, because texts escape their quotes."""

Resolver = Callable[[Session, Frame, Sequence[ContentObject], dt.datetime | None], Sequence[ContentObject]]
LIVE_BLOCK_RESOLVER: Final = Hook[Resolver]("live block resolver")
"""Fills the live blocks of a draft. It depends on modules above this one."""
Checker = Callable[[Session, Frame, Sequence[ContentObject]], object]
ACTION_PLAN_CHECKER: Final = Hook[Checker]("action plan checker")
"""Evaluates an action plan's decision tables for its content file."""
_CONTENT_FILES: Final = (
    select(Document.plan_key, Edition.number, PlanFile)
    .join(Edition, Edition.document_id == Document.id)
    .join(PlanFile, PlanFile.edition_id == Edition.id)
    .where(Document.plan_key.in_(bindparam("keys")), PlanFile.role == FileRole.CONTENT)
    .order_by(Document.plan_key)
)


def has_live_blocks(row: ContentObject) -> bool:
    """Tell whether a row is a chapter with live blocks, without parsing it."""
    return row.kind == Kind.SECTION and LIVE_MARK in row.body


def draft_file(session: Session, frame: Frame, rows: Sequence[ContentObject], at: dt.datetime | None = None) -> bytes:
    """Return ordered rows as sealing would keep them, now or at an earlier moment: with their live blocks filled."""
    filled = LIVE_BLOCK_RESOLVER.get()(session, frame, rows, at) if any(map(has_live_blocks, rows)) else rows
    return as_file(
        frame, filled, ACTION_PLAN_CHECKER.get()(session, frame, rows) if is_action_key(frame.plan) else None
    )


@once_per_reading
def file_of(session: Session, edition: Edition) -> PlanFile | None:
    """Return the file of an edition that is its content; None where it has none."""
    return session.scalar(select(PlanFile).where(PlanFile.edition_id == edition.id, PlanFile.role == FileRole.CONTENT))


def files_of_content(session: Session, editions: Mapping[str, int]) -> dict[str, PlanFile]:
    """Return the same of one edition each of several plans, by their keys; those without content are missing."""
    found = session.execute(_CONTENT_FILES, {"keys": list(editions)})
    return {key: file for key, number, file in found if editions[key] == number}


def contents_of(session: Session, document: Document) -> list[tuple[Edition, PlanFile]]:
    """Return the editions of a plan that have content, each with that file, the oldest first."""
    wanted = select(Edition, PlanFile).join(PlanFile, PlanFile.edition_id == Edition.id)
    wanted = wanted.where(Edition.document_id == document.id, PlanFile.role == FileRole.CONTENT)
    return [(edition, file) for edition, file in session.execute(wanted.order_by(Edition.number))]


def name_in_draft(session: Session, draft: Edition, written: bytes | None, *, actor: Actor, now: dt.datetime) -> None:
    """Let a draft name its content as it is now, so that its hash changes as it does with any other file."""
    file = file_of(session, draft)
    if written is not None:
        file = file or PlanFile(
            document_id=draft.document_id, edition_id=draft.id, role=FileRole.CONTENT, name=NAME, media_type=MEDIA_TYPE
        )
        file.uploaded_at, file.uploaded_by, file.capacity, file.copied = now, actor.id, actor.capacity, False
        file.sha256, file.size = hashlib.sha256(written).hexdigest(), len(written)
        session.add(file)
    elif file is not None:
        session.delete(file)
    session.flush()
    files_changed(session, draft, now=now)


def seal_content(session: Session, file: PlanFile) -> None:
    """Write the working copy as the file of a draft that is being sealed (plans.written.Writer)."""
    written = _working_file(session, file)
    file.sha256, file.size = keep_sealed(session, written), len(written)  # a name may have been erased since
    session.flush()


def keep_sealed(session: Session, written: bytes) -> str:
    """Keep a canonical file for ever, once; returns its hash."""
    sha256 = hashlib.sha256(written).hexdigest()
    if session.scalar(select(ContentFile.sha256).where(ContentFile.sha256 == sha256)) is None:
        session.add(ContentFile(sha256=sha256, body=written.decode()))
    return sha256


def bytes_of(session: Session, file: PlanFile) -> bytes:
    """Return a file of the role `content`: as it was sealed, or of a draft the working copy as it stands.

    Raises:
        SealBroken: What was sealed is gone, or is not what its hash says.
    """
    if session.get_one(Edition, file.edition_id).state == EditionState.DRAFT:
        return _working_file(session, file)
    return sealed_bytes(session, file.sha256)


def damage_of_sealed(session: Session, sha256: str) -> Damage | None:
    """Return what is wrong with sealed content; None where it is intact."""
    try:
        sealed_bytes(session, sha256)
    except SealBroken as broken:
        return Damage(str(broken.facts["damage"]))
    return None


def sealed_bytes(session: Session, sha256: str) -> bytes:
    """Return sealed content by its hash; raises SealBroken where it is gone or another."""
    is_sqlite = session.connection().dialect.name == "sqlite"  # it hands out a text's bytes, in a tenth of the time
    column = cast(ContentFile.body, LargeBinary) if is_sqlite else ContentFile.body
    body: Any = session.scalar(select(column).where(ContentFile.sha256 == sha256))
    written: bytes | None = body.encode() if isinstance(body, str) else body
    if written is None or hashlib.sha256(written).hexdigest() != sha256:
        raise SealBroken(sha256=sha256, damage=Damage.GONE if written is None else Damage.ALTERED)
    return written


@last_per_reading
def _working_file(session: Session, file: PlanFile) -> bytes:
    document = session.get_one(Document, file.document_id)
    return draft_file(session, frame_of(session, document), stored_rows(session, document))
