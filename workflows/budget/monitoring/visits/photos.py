"""Adds photographs to a visit, compares their place with the project, and approves them for the public."""

from __future__ import annotations

import io
import math
from typing import Final

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import audit_columns, checked_text, lock_year
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, BudgetNotFound, InvalidEntry
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.projects_from_plan import load_project_brief
from saanphaen.workflows.budget.monitoring.visits.commands import Site, editable_visit, load_project_site
from saanphaen.workflows.budget.monitoring.visits.models import Photo, Visit
from saanphaen.workflows.budget.monitoring.visits.states import Location
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.charts.geometry import is_in_province
from saanphaen.workflows.core.files.erasure import erase_files
from saanphaen.workflows.core.files.errors import ImageRefused
from saanphaen.workflows.core.files.kinds import PHOTOGRAPHS, chosen_kinds
from saanphaen.workflows.core.files.photographs import Coordinates, Photograph
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.projects.summaries import summary_of

MAX_PHOTOS: Final = 20
MAX_CAPTION: Final = 200
_NEAR_METRES: Final = 500
_METRES_PER_DEGREE: Final = 111_000


def add_photo(uow: UnitOfWork, files: FileStore, year_id: int, visit_id: int, picture: Photograph) -> int:
    """Store a photograph and return its id. If the visit already has it, return the existing id."""
    site, visit = editable_visit(uow, year_id, visit_id)
    image = picture.image
    if existing_id := {existing.sha256: existing.id for existing in visit.photos}.get(image.sha256):
        return existing_id
    if len(visit.photos) >= MAX_PHOTOS:
        raise ImageRefused(reason="quota")
    for rendition in (image, picture.thumbnail):
        files.receive(io.BytesIO(rendition.data), also=chosen_kinds(PHOTOGRAPHS)).keep()
    photo = Photo(sha256=image.sha256, small_sha256=picture.thumbnail.sha256, width=image.width, height=image.height)
    photo.taken_on = picture.taken_on
    photo.location = _locate(site, picture.place)
    photo.recorded_by = uow.actor.id
    visit.photos.append(photo)
    uow.session.flush()
    return photo.id


def add_report_photo(uow: UnitOfWork, files: FileStore, year_id: int, project_id: int, picture: Photograph) -> Photo:
    """Store a photograph from the report form. A person's photographs of one day share a visit without a finding."""
    load_project_site(uow.session, year_id, project_id, budget_access_of(uow)).require_edit()
    lock_year(uow, year_id)
    values = {"project_id": project_id, "visited_on": day_of(uow.now), "visitors": "", "finding": "", "verdict": ""}
    actor_visits = select(Visit).filter_by(recorded_by=uow.actor.id, capacity=uow.actor.capacity or "", withdrawn=False)
    visit = uow.session.scalar(actor_visits.filter_by(**values)) or Visit(**audit_columns(uow, year_id), **values)
    uow.session.add(visit)
    uow.session.flush()
    return get_visit_photo(visit, add_photo(uow, files, year_id, visit.id, picture))


def get_visit_photo(visit: Visit, photo_id: int) -> Photo:
    """Return a visit's photograph, or raise `BudgetNotFound`."""
    for photo in visit.photos:
        if photo.id == photo_id:
            return photo
    raise BudgetNotFound(photo_id=photo_id)


def approve_photo(
    uow: UnitOfWork, year_id: int, visit_id: int, photo_id: int, caption: str, *, seen_caption: str | None = None
) -> None:
    """Record that a planner has looked at a photograph, and that the public may see it with this caption.

    Raises:
        BudgetChanged: A colleague has changed the caption since the planner saw `seen_caption`.
    """
    site, visit = editable_visit(uow, year_id, visit_id)
    site.access.require_write(site.year.unit)
    photo = get_visit_photo(visit, photo_id)
    caption = checked_text(caption, "caption")
    if len(caption) > MAX_CAPTION:
        raise InvalidEntry(field="caption")
    if seen_caption is not None and photo.caption.split() not in (seen_caption.split(), caption.split()):
        raise BudgetChanged
    photo.caption = caption
    photo.approved_by = uow.actor.id
    photo.approved_at = uow.now


def withdraw_approval(uow: UnitOfWork, year_id: int, visit_id: int, photo_id: int) -> None:
    """Take a photograph off the public site."""
    photo = get_visit_photo(editable_visit(uow, year_id, visit_id)[1], photo_id)
    photo.approved_by = photo.approved_at = None


def delete_photo(uow: UnitOfWork, year_id: int, visit_id: int, photo_id: int) -> None:
    """Delete a photograph. The next purge removes its files."""
    _site, visit = editable_visit(uow, year_id, visit_id)
    photo = get_visit_photo(visit, photo_id)
    visit.photos.remove(photo)
    erase_files(uow, (photo.sha256, photo.small_sha256))


def _locate(site: Site, place: Coordinates | None) -> Location:
    """Compare a photograph's coordinates with the project's, or with its provinces if it has none.

    A photograph within 500 metres is at the site. Phones often remove the coordinates, and anyone can edit them, so the
    result is a hint and not proof.
    """
    if place is None:
        return Location.UNKNOWN
    brief = load_project_brief(site.project)
    points = [point for project in brief.every(Project) for point in summary_of(brief, project).points] if brief else []
    if not points:
        inside = any(is_in_province(province, *place) for province in provinces_overlapping(site.year.unit))
        return Location.IN_AREA if inside else Location.OUTSIDE_AREA
    longitude_scale = math.cos(math.radians(place[0]))
    degrees = min(
        math.hypot(float(north) - place[0], (float(east) - place[1]) * longitude_scale) for north, east in points
    )
    return Location.AT_SITE if degrees * _METRES_PER_DEGREE <= _NEAR_METRES else Location.AWAY
