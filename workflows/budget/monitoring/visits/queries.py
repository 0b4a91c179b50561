"""Finds visits and photographs. These queries check no permission."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.monitoring.visits.models import Photo, Visit
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.personal_data.masking import PUBLIC_ANSWER


class PublicPhoto(NamedTuple):
    """The public fields of an approved photograph."""

    id: int
    project_id: int
    visited_on: dt.date
    caption: str
    width: int
    height: int
    sha256: str
    small_sha256: str


_APPROVED: Final = (
    select(Photo.id, Visit.project_id, Visit.visited_on, *(getattr(Photo, name) for name in PublicPhoto._fields[3:]))
    .join_from(Photo, Visit)
    .where(Photo.approved_at.is_not(None))
    .order_by(Visit.visited_on.desc(), Photo.id)
)


def approved_photos(session: Session, project_ids: Collection[int]) -> dict[int, list[PublicPhoto]]:
    """Return the approved photographs by project id, those of the newest visit first."""
    photos: dict[int, list[PublicPhoto]] = {}
    for row in session.execute(_APPROVED.where(Visit.project_id.in_(project_ids))):
        photos.setdefault(row.project_id, []).append(_masked(PublicPhoto(*row)))
    return photos


def approved_photo(session: Session, photo_id: int) -> PublicPhoto | None:
    """Return a photograph for as long as it is approved."""
    row = session.execute(_APPROVED.where(Photo.id == photo_id)).first() if is_valid_id(photo_id) else None
    return _masked(PublicPhoto(*row)) if row else None


def _masked(photo: PublicPhoto) -> PublicPhoto:
    return photo._replace(caption=PUBLIC_ANSWER.mask(photo.caption))


def unused_by_visits(session: Session, hashes: Collection[str]) -> set[str]:
    """Return the hashes that no photograph refers to."""
    used = (session.scalars(select(column).where(column.in_(hashes))) for column in (Photo.sha256, Photo.small_sha256))
    return set(hashes).difference(*used)


def report_photos(session: Session, project_ids: Collection[int], day: dt.date) -> dict[int, list[Photo]]:
    """Return the photographs that were sent from the report form on a day, by project id."""
    query = select(Visit.project_id, Photo).join(Visit.photos).order_by(Photo.id)
    query = query.where(
        Visit.project_id.in_(project_ids), Visit.visited_on == day, Visit.finding == "", Visit.verdict == ""
    )
    photos: dict[int, list[Photo]] = {}
    for project_id, photo in session.execute(query):
        photos.setdefault(project_id, []).append(photo)
    return photos
