"""Stores, reads and verifies the images of chapters.

Content names an image by hash, so the hash of a submitted (sealed) edition also covers its images. `SealBroken` means
that such content is missing or altered. A `capacity` is the position in which a user acts.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import io
from collections.abc import Callable, Collection, Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, Cache
from saanphaen.workflows.core.files.errors import FileGone, ImageRefused
from saanphaen.workflows.core.files.integrity import Damage, find_damage, is_intact
from saanphaen.workflows.core.files.kinds import PHOTOGRAPHS, chosen_kinds
from saanphaen.workflows.core.files.limits import MEGABYTE
from saanphaen.workflows.core.files.reencoding import EncodedImage
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.richtext.blocks import Image
from saanphaen.workflows.plans.content.errors import ImageUnavailable, SealBroken
from saanphaen.workflows.plans.content.models import ContentImage
from saanphaen.workflows.plans.content.storage.image_uses import image_hashes_in, picture_hashes_in, picture_holders
from saanphaen.workflows.plans.content.storage.sealing import damage_of_sealed, intact_files, sealed_bytes
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan_and_share
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import EditionState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

UPLOAD_RETENTION: Final = dt.timedelta(days=30)
MAX_UPLOADED_BYTES: Final = 1024 * MEGABYTE  # to one plan within UPLOAD_RETENTION
_sealed_images_cache: Final = Cache[str, frozenset[str]](20_000, weigh=lambda hashes: len(hashes) + 1)
_sealed_pictures_cache: Final = Cache[str, frozenset[str]](20_000, weigh=lambda hashes: len(hashes) + 1)
_store_finders: Final[set[Callable[[], FileStore | None]]] = set()


def add_image(uow: UnitOfWork, store: FileStore, plan_key: str, encoded: EncodedImage) -> Image:
    """Store an image, so that the chapters of one plan may hold it.

    Raises:
        NotAuthorized: The actor writes no part of the plan.
        ImageRefused: The plan has reached its upload limit.
        FileRefused: The file store does not accept the image.
    """
    document, _share = get_writable_plan_and_share(uow, plan_key, lock=True)
    key = {"document_id": document.id, "sha256": encoded.sha256, "holder": uow.actor.capacity}
    size_query = select(func.sum(ContentImage.size)).filter_by(document_id=document.id)
    uploaded = uow.session.scalar(size_query.where(ContentImage.sha256 != encoded.sha256)) or 0
    if uploaded + len(encoded.data) > MAX_UPLOADED_BYTES:
        raise ImageRefused(reason="quota")
    store.receive(io.BytesIO(encoded.data), also=chosen_kinds(PHOTOGRAPHS)).keep()
    uow.session.merge(ContentImage(**key, size=len(encoded.data), uploaded_at=uow.now))
    uow.session.flush()
    return Image(sha256=encoded.sha256, pixel_width=encoded.width, pixel_height=encoded.height)


def image_bytes(store: FileStore, sha256: str) -> bytes:
    """Return a stored image. The caller has checked who may read it.

    Raises:
        SealBroken: The image is missing or altered.
    """
    try:
        with store.open(sha256) as stored:
            data = stored.read()
    except (FileGone, OSError) as error:
        raise SealBroken(sha256=sha256, damage=Damage.GONE) from error
    if hashlib.sha256(data).hexdigest() != sha256:
        raise SealBroken(sha256=sha256, damage=Damage.ALTERED)
    return data


def sealed_images(session: Session, content_hash: str) -> frozenset[str]:
    """Return the hashes of the pictures and evidence in sealed content; raises SealBroken if it is damaged."""
    return _sealed_images_cache.get_or_load(
        content_hash, lambda: image_hashes_in(sealed_bytes(session, content_hash).decode())
    )


def sealed_pictures(session: Session, content_hash: str) -> frozenset[str]:
    """Return the hashes of the pictures in sealed chapters."""
    return _sealed_pictures_cache.get_or_load(
        content_hash, lambda: picture_hashes_in(sealed_bytes(session, content_hash).decode())
    )


def is_in_working_copy(
    session: Session, document: Document, sha256: str, actor: Actor, parts: Collection[str] | None
) -> bool:
    """Return whether a working copy or its history has a picture. An office sees only its `parts` and uploads."""
    holders = picture_holders(session, document.id, sha256)
    return any(parts is None or holder in parts or holder == actor.capacity for holder in holders)


def is_in_editions(session: Session, editions: Iterable[tuple[Edition, PlanFile]], sha256: str) -> bool:
    """Return whether any sealed edition among `editions` contains a picture."""
    files = (file for edition, file in editions if edition.state != EditionState.DRAFT)
    return any(sha256 in sealed_pictures(session, file.sha256) for file in files)


def find_content_or_image_damage(session: Session, store: FileStore | None, content_hash: str) -> Damage | None:
    """Return what is wrong with sealed content or, given a store, with one of its images."""
    if (damage := damage_of_sealed(session, content_hash)) or store is None:
        return damage
    damaged = (sha256 for sha256 in sorted(sealed_images(session, content_hash)) if not is_intact(store, sha256))
    return next((find_damage(store, sha256) for sha256 in damaged), None)


def filter_damaged_content(session: Session, store: FileStore, content_hashes: Collection[str]) -> set[str]:
    """Return the content hashes that `find_content_or_image_damage` would report, using a single query."""
    images = {sha256: image_hashes_in(body) for sha256, body in intact_files(session, content_hashes)}
    intact = {sha256 for sha256, used in images.items() if all(is_intact(store, image) for image in used)}
    return set(content_hashes) - intact


def register_store_finder(find_store: Callable[[], FileStore | None]) -> None:
    """Register how `ensure_images_intact` finds the file store, which the engine's listeners do not have."""
    _store_finders.add(find_store)


def ensure_images_intact(session: Session, file: PlanFile, content_bytes: bytes) -> None:
    """Check the images of a content file before its edition is submitted or decided on.

    Raises:
        ImageUnavailable: An image of a draft is missing or altered.
        SealBroken: An image of a sealed edition is missing or altered.
    """
    for store in filter(None, (find() for find in _store_finders)):
        for sha256 in sorted(image_hashes_in(content_bytes.decode())):
            if not is_intact(store, sha256):
                if session.get_one(Edition, file.edition_id).state == EditionState.DRAFT:
                    raise ImageUnavailable(sha256=sha256)
                raise SealBroken(sha256=file.sha256, damage=find_damage(store, sha256))
