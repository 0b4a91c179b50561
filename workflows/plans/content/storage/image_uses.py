"""Records which chapters hold which images, so that a hash alone never brings an image into a plan.

An image's holder is either a chapter's uid or the position of the user who uploaded it. Evidence files are recorded in
the same way, with a project as their holder. A picture is an image that a chapter shows, which evidence is not.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Collection
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.errors import ImageUnavailable
from saanphaen.workflows.plans.content.models import ContentChange, ContentImage, ContentObject
from saanphaen.workflows.plans.content.objects.values import Kind

_HASH: Final = re.compile(r'"sha256":"([0-9a-f]{64})"')  # typed text cannot match, because JSON escapes its quotes
_PICTURE_HASH: Final = re.compile(rf'"pixel_width":\d+,{_HASH.pattern}')  # canonical JSON sorts its keys


def image_hashes_in(canonical_json: str) -> frozenset[str]:
    """Return the hashes of the pictures and evidence files in a stored object or a content file."""
    return frozenset(_HASH.findall(canonical_json))


def image_holders(session: Session, document_id: int, hashes: Collection[str]) -> defaultdict[str, set[str]]:
    """Return, by hash, the positions that uploaded an image to a plan and the chapters that have held it."""
    query = select(ContentImage.sha256, ContentImage.holder).filter_by(document_id=document_id)
    holders: defaultdict[str, set[str]] = defaultdict(set)
    for sha256, holder in session.execute(query.where(ContentImage.sha256.in_(hashes))):
        holders[sha256].add(holder)
    return holders


def picture_hashes_in(canonical_json: str) -> frozenset[str]:
    """Return the hashes of the pictures in a stored object or a content file."""
    return frozenset(_PICTURE_HASH.findall(canonical_json))


def picture_holders(session: Session, document_id: int, sha256: str) -> set[str]:
    """Return the holders of a file as a picture. If a project has cited it as evidence, only chapters count."""
    uploaders, chapters, projects = _holders_by_kind(session, document_id, sha256)
    return chapters if projects else chapters | uploaders


def is_evidence(session: Session, document_id: int, sha256: str) -> bool:
    """Return whether a project of the plan cites a file as evidence, or once did."""
    _uploaders, _chapters, projects = _holders_by_kind(session, document_id, sha256)
    return bool(projects)


def _holders_by_kind(session: Session, document_id: int, sha256: str) -> tuple[set[str], set[str], set[str]]:
    """Return the positions that uploaded a file, the chapters that showed it and the projects that cited it."""
    query = select(ContentImage.holder, ContentImage.uploaded_at, ContentObject.kind).outerjoin(
        ContentObject,
        (ContentObject.document_id == ContentImage.document_id) & (ContentObject.uid == ContentImage.holder),
    )
    rows = session.execute(query.where(ContentImage.document_id == document_id, ContentImage.sha256 == sha256)).all()
    uploaders = {holder for holder, uploaded_at, _kind in rows if uploaded_at}
    kinds: dict[str, str | None] = {holder: kind for holder, uploaded_at, kind in rows if not uploaded_at}
    chapters = {
        uid
        for uid, kind in kinds.items()
        if kind == Kind.SECTION or (kind is None and not _has_cited_as_evidence(session, document_id, uid, sha256))
    }
    return uploaders, chapters, kinds.keys() - chapters


def _has_cited_as_evidence(session: Session, document_id: int, uid: str, sha256: str) -> bool:
    """Search the history of a removed object, whose kind is no longer stored."""
    citation = f'"sha256":"{sha256}","size":'
    changes = select(ContentChange.id).filter_by(document_id=document_id, uid=uid)
    cites = ContentChange.old.contains(citation) | ContentChange.new.contains(citation)
    return session.scalar(changes.where(cites).limit(1)) is not None


def record_uses(
    session: Session, document_id: int, row: ContentObject, hashes: Collection[str], may_use: Callable[[str], bool]
) -> None:
    """Record images that enter an object. `may_use` returns whether the writer may use a holder's images.

    Evidence never enters a chapter, because every view of it must be logged.

    Raises:
        ImageUnavailable: The plan has no holder of an image from which the writer may take it.
    """
    uid = row.uid
    holders = image_holders(session, document_id, hashes)
    for sha256 in sorted(hashes):
        if uid not in holders[sha256]:
            would_show_evidence = row.kind == Kind.SECTION and is_evidence(session, document_id, sha256)
            if would_show_evidence or not any(map(may_use, holders[sha256])):
                raise ImageUnavailable(sha256=sha256, field="blocks")
            session.add(ContentImage(document_id=document_id, sha256=sha256, holder=uid))
    session.flush()


def inherit_uses(session: Session, document_id: int, uid: str, hashes: Collection[str]) -> None:
    """Record that a chapter uses the images that it had in the unit's previous plan."""
    for sha256 in hashes:
        session.merge(ContentImage(document_id=document_id, sha256=sha256, holder=uid))
    session.flush()


def unused_images(session: Session, hashes: Collection[str]) -> frozenset[str]:
    """Return the given hashes that no plan uses as an image."""
    used = select(ContentImage.sha256).where(ContentImage.sha256.in_(hashes))
    return frozenset(hashes).difference(session.scalars(used))
