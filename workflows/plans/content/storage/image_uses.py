"""Records which chapters hold which images, so that a hash alone never brings an image into a plan.

An image's holder is either a chapter's uid or the position of the user who uploaded it.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Collection
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.plans.content.errors import ImageUnavailable
from workflows.plans.content.models import ContentImage

_HASH: Final = re.compile(r'"sha256":"([0-9a-f]{64})"')  # typed text cannot match, because JSON escapes its quotes


def image_hashes_in(canonical_json: str) -> frozenset[str]:
    """Return the hashes of the images in a stored object or a content file."""
    return frozenset(_HASH.findall(canonical_json))


def image_holders(session: Session, document_id: int, hashes: Collection[str]) -> defaultdict[str, set[str]]:
    """Return, by hash, the positions that uploaded an image to a plan and the chapters that have held it."""
    query = select(ContentImage.sha256, ContentImage.holder).filter_by(document_id=document_id)
    holders: defaultdict[str, set[str]] = defaultdict(set)
    for sha256, holder in session.execute(query.where(ContentImage.sha256.in_(hashes))):
        holders[sha256].add(holder)
    return holders


def record_uses(
    session: Session, document_id: int, uid: str, hashes: Collection[str], may_use: Callable[[str], bool]
) -> None:
    """Record images that enter a chapter. `may_use` returns whether the writer may use a holder's images.

    Raises:
        ImageUnavailable: The plan has no holder of an image from which the writer may take it.
    """
    holders = image_holders(session, document_id, hashes)
    for sha256 in sorted(hashes):
        if uid not in holders[sha256]:
            if not any(map(may_use, holders[sha256])):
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
