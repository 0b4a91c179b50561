"""Manages an edition's content file, which has the role `content`.

A draft stores only the file's hash, which is updated at every change. Sealing, which happens when the edition is
submitted, stores the bytes permanently. A live block is a chart or table that is generated from data until then.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Any, Final

from sqlalchemy import LargeBinary, bindparam, cast, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, Cache
from saanphaen.workflows.core.database.read_cache import last_per_reading, once_per_reading
from saanphaen.workflows.core.files.integrity import Damage
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.models import ContentFile, ContentObject
from saanphaen.workflows.plans.content.objects.rows import file_from_rows, load_plan_frame, stored_rows
from saanphaen.workflows.plans.content.objects.tree import PlanFrame
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.editions.lifecycle import files_of, find_documents, update_draft_hash
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.records import EDITIONS, FILES
from saanphaen.workflows.plans.states import EditionState, FileRole, is_action_key

NAME: Final = "เนื้อหาแผน.json"
MEDIA_TYPE: Final = "application/json"
LIVE_MARK: Final = '"live":{'
"""Occurs in a stored chapter only as the field of a live block, because texts escape their quotes."""

Resolver = Callable[[Session, PlanFrame, Sequence[ContentObject], dt.datetime | None], Sequence[ContentObject]]
LIVE_BLOCK_RESOLVER: Final = Hook[Resolver]("live block resolver")
"""Fills the live blocks of a draft. It depends on modules above this one."""
Checker = Callable[[Session, PlanFrame, Sequence[ContentObject]], object]
ACTION_PLAN_CHECKER: Final = Hook[Checker]("action plan checker")
"""Evaluates an action plan's decision tables for its content file."""


_OF_HASH: Final = ContentFile.sha256 == bindparam("sha256")
_SEALED_TEXT: Final = select(ContentFile.body).where(_OF_HASH)
_SEALED_BYTES: Final = select(cast(ContentFile.body, LargeBinary).label("body")).where(_OF_HASH)
_MAX_FILES_IN_MEMORY: Final = 4  # A page compares a few editions, but an agenda goes through many plans.


def has_live_blocks(row: ContentObject) -> bool:
    """Return whether a row is a chapter with live blocks, without parsing it."""
    return row.kind == Kind.SECTION and LIVE_MARK in row.body


def draft_file(
    session: Session, frame: PlanFrame, rows: Sequence[ContentObject], at: dt.datetime | None = None
) -> bytes:
    """Serialise ordered rows as sealing would, with their live blocks filled as of now or of `at`."""
    filled = LIVE_BLOCK_RESOLVER.get()(session, frame, rows, at) if any(map(has_live_blocks, rows)) else rows
    check_results = ACTION_PLAN_CHECKER.get()(session, frame, rows) if is_action_key(frame.plan) else None
    return file_from_rows(frame, filled, check_results)


def find_content_file(session: Session, edition: Edition) -> PlanFile | None:
    """Return the content file of an edition, or None if it has none."""
    return next((file for file in files_of(session, edition) if file.role == FileRole.CONTENT), None)


def content_files_by_plan(session: Session, editions: Mapping[str, int]) -> dict[str, PlanFile]:
    """Return the content file of the given edition of each plan, by plan key, omitting those without one."""
    documents = find_documents(session, sorted(editions))
    plan_ids = [document.id for document in documents.values()]
    all_editions = EDITIONS.of_each(session, plan_ids)
    all_files = FILES.of_each(session, plan_ids)
    return {
        key: file
        for key, document in documents.items()
        for edition, file in _with_content(all_editions[document.id], all_files[document.id])
        if edition.number == editions[key]
    }


def editions_with_content(session: Session, document: Document) -> list[tuple[Edition, PlanFile]]:
    """Return the editions of a plan that have content, each with its content file, the oldest first."""
    return _with_content(EDITIONS.of(session, document.id), FILES.of(session, document.id))


def _with_content(editions: Sequence[Edition], files: Sequence[PlanFile]) -> list[tuple[Edition, PlanFile]]:
    contents = {file.edition_id: file for file in files if file.role == FileRole.CONTENT}
    return [(edition, contents[edition.id]) for edition in editions if edition.id in contents]


def update_draft_content_file(
    session: Session, draft: Edition, content_bytes: bytes | None, *, actor: Actor, now: dt.datetime
) -> None:
    """Record the hash of the current content in a draft, so that the draft's own hash changes too.

    If `content_bytes` is None, the draft's content file is removed.
    """
    file = find_content_file(session, draft)
    if content_bytes is not None:
        file = file or PlanFile(
            document_id=draft.document_id, edition_id=draft.id, role=FileRole.CONTENT, name=NAME, media_type=MEDIA_TYPE
        )
        file.uploaded_at = now
        file.uploaded_by = actor.id
        file.capacity = actor.capacity
        file.copied = False
        file.sha256 = hashlib.sha256(content_bytes).hexdigest()
        file.size = len(content_bytes)
        session.add(file)
    elif file is not None:
        session.delete(file)
    session.flush()
    update_draft_hash(session, draft, now=now)


def seal_content(session: Session, file: PlanFile) -> bytes:
    """Store the working copy as the content file of a draft that is being sealed, and return its bytes."""
    content_bytes = _working_file(session, file)
    # The hash is calculated again because a name may have been erased since the last change.
    file.sha256 = store_sealed(session, content_bytes)
    file.size = len(content_bytes)
    session.flush()
    return content_bytes


def store_sealed(session: Session, content_bytes: bytes) -> str:
    """Store a canonical file permanently, unless it is already stored, and return its hash."""
    sha256 = hashlib.sha256(content_bytes).hexdigest()
    if session.scalar(select(ContentFile.sha256).where(ContentFile.sha256 == sha256)) is None:
        session.add(ContentFile(sha256=sha256, body=content_bytes.decode()))
    return sha256


def read_content_bytes(session: Session, file: PlanFile) -> bytes:
    """Return the bytes of a content file: the sealed bytes or, for a draft, the current working copy.

    Raises:
        SealBroken: The sealed content is missing or does not match its hash.
    """
    if session.get_one(Edition, file.edition_id).state == EditionState.DRAFT:
        return _working_file(session, file)
    return sealed_bytes(session, file.sha256)


def damage_of_sealed(session: Session, sha256: str) -> Damage | None:
    """Return how sealed content is damaged, or None if it is intact."""
    try:
        sealed_bytes(session, sha256)
    except SealBroken as broken:
        return Damage(str(broken.facts["damage"]))
    return None


def sealed_bytes(session: Session, sha256: str) -> bytes:
    """Return sealed content by its hash, or raise `SealBroken` if it is missing or altered."""
    return _checked_files(session).get_or_load(sha256, lambda: _read_sealed(session, sha256))


@once_per_reading
def _checked_files(_session: Session) -> Cache[str, bytes]:
    """Return the files whose hash this transaction has checked. Every other transaction checks them again."""
    return Cache(_MAX_FILES_IN_MEMORY)


def intact_files(session: Session, hashes: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield the hash and text of each given sealed file that is intact, loading only a few at a time."""
    query = select(ContentFile.sha256, ContentFile.body).where(ContentFile.sha256.in_(hashes))
    for sha256, body in session.execute(query, execution_options={"yield_per": _MAX_FILES_IN_MEMORY}):
        if hashlib.sha256(body.encode()).hexdigest() == sha256:
            yield sha256, body


def _read_sealed(session: Session, sha256: str) -> bytes:
    session.flush()
    # SQLite can return text as bytes, which takes a tenth of the time.
    is_sqlite = session.connection().dialect.name == "sqlite"
    body: Any = session.connection().scalar(_SEALED_BYTES if is_sqlite else _SEALED_TEXT, {"sha256": sha256})
    content_bytes: bytes | None = body.encode() if isinstance(body, str) else body
    if content_bytes is None or hashlib.sha256(content_bytes).hexdigest() != sha256:
        raise SealBroken(sha256=sha256, damage=Damage.GONE if content_bytes is None else Damage.ALTERED)
    return content_bytes


@last_per_reading
def _working_file(session: Session, file: PlanFile) -> bytes:
    document = session.get_one(Document, file.document_id)
    return draft_file(session, load_plan_frame(session, document), stored_rows(session, document))
