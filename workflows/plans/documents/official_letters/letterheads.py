"""Manages a unit's letterhead: its address, letter number prefix, signer and emblem."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import case, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading, shared_row
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.image_size import read_image_size
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.titles import position_title
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.plans.content.storage.working_copy import POLICY
from saanphaen.workflows.plans.documents.errors import EmblemRefused, NotPrinted
from saanphaen.workflows.plans.documents.models import Letterhead
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import build_letter, sample_facts
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf_letter
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# `owner` is the office responsible for the letters, and `post` is the signer's title.
TEXT_FIELDS: Final = ("address", "prefix", "owner", "contact", "signer", "post")
MAX_EMBLEM_BYTES: Final = 500 * 1024
_ALLOWED_PIXELS: Final = range(1, 4_001)


def letterhead_of(session: Session, document: Document, at: dt.datetime) -> Letterhead:
    """Return the letterhead of a plan's unit at a moment."""
    return unit_letterhead(session, document.unit, at)


@once_per_reading
def unit_letterhead(session: Session, unit: str, at: dt.datetime) -> Letterhead:
    """Return a unit's letterhead at a moment, or else its first one, or else the default."""
    newest_then_first = case((Letterhead.at <= at, -Letterhead.id), else_=Letterhead.id)
    if letterhead := session.scalar(
        select(Letterhead).where(Letterhead.unit == unit).order_by(newest_then_first).limit(1)
    ):
        return letterhead
    return default_letterhead(session, unit)


def default_letterhead(session: Session, unit: str) -> Letterhead:
    """Return the letterhead of a unit that has saved none."""
    owner = shared_row(session, Unit, unit)
    defaults = {
        "address": f"ศาลากลาง{owner.name_th}" if owner.kind == PlanLevel.PROVINCE else owner.name_th,
        "owner": position_title(session, planner_of(unit)),
    }
    return Letterhead(id=0, emblem=b"", **dict.fromkeys(TEXT_FIELDS, "") | defaults)


def check_emblem(picture: bytes, day: dt.date) -> None:
    """Validate an emblem by rendering a sample letter with it.

    Raises:
        EmblemRefused: The picture is not a printable PNG or JPEG, or is too large.
    """
    try:
        pixels = read_image_size(picture)
    except FileRefused as error:
        raise EmblemRefused from error
    if len(picture) > MAX_EMBLEM_BYTES or pixels is None or any(side not in _ALLOWED_PIXELS for side in pixels):
        raise EmblemRefused
    facts = replace(sample_facts(LetterKind.ANNOUNCEMENT, day), emblem=picture)
    try:
        as_pdf_letter(build_letter(facts, DocumentStyle()), DocumentStyle())
    except NotPrinted as error:
        raise EmblemRefused from error


def locked_letterhead(uow: UnitOfWork, document: Document) -> Letterhead:
    """Return the newest letterhead of a plan's unit, and make others who change it wait."""
    uow.session.execute(select(Unit.code).where(Unit.code == document.unit).with_for_update(key_share=True))
    newest = select(Letterhead).where(Letterhead.unit == document.unit).order_by(Letterhead.id.desc()).limit(1)
    return uow.session.scalar(newest) or letterhead_of(uow.session, document, uow.now)


def change_letterhead(
    uow: UnitOfWork, document: Document, settings: Mapping[str, str | None], emblem: bytes | None
) -> bool:
    """Save a new letterhead for all plans of a unit. If `emblem` is None, the current emblem is kept.

    Return whether anything changed.

    Raises:
        NotAuthorized: The actor is not a writer of the unit's plans.
    """
    POLICY.check_position(uow.session, "change_letterhead", uow.actor, uow.now, position=planner_group_of(document))
    before = locked_letterhead(uow, document)
    values = {"book_digits": before.book_digits, **settings, "emblem": before.emblem if emblem is None else emblem}
    is_changed = any(getattr(before, name) != value for name, value in values.items())
    if is_changed:
        author_columns = {"actor": uow.actor.id, "capacity": uow.actor.capacity, "at": uow.now}
        uow.session.add(Letterhead(unit=document.unit, **values, **author_columns))
    return is_changed
