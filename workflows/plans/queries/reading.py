"""The page of a plan as somebody reads it: without the editions and names that are not for them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import replace

from sqlalchemy.orm import Session

from workflows.organization.capacities import split_capacity
from workflows.organization.roles import split_group
from workflows.plans.models import Document
from workflows.plans.queries.plan import PlanPage
from workflows.plans.queries.registers import FileView, OwedView
from workflows.plans.queries.rounds import ConsultationView
from workflows.plans.reach import KNOWS_MATERIAL, KNOWS_SPEAKERS, Reader, readable, reader_of, reads_kind


def read_by(
    session: Session, document: Document, page: PlanPage, capacity: str, in_hand: Callable[[], Collection[int]]
) -> PlanPage:
    """Return the page of a plan without what is not read in this position; `in_hand` is that of `readable`."""
    reader, (_role, seat) = reader_of(capacity, document), split_group(split_capacity(capacity)[0])
    if reader is Reader.OWN:
        return page
    open_now = readable(session, document, reader, in_hand)
    rounds = page.consultations
    editions = (edition for edition in page.editions if edition.number in open_now.editions.values())
    return replace(
        page,
        editions=tuple(replace(edition, files=_files(edition.files, reader)) for edition in editions),
        files=_files(page.files, reader) if open_now.whole else (),
        owed=tuple(row if reader in KNOWS_MATERIAL or row.unit == seat else _without_data(row) for row in page.owed),
        consultations=rounds if reader in KNOWS_SPEAKERS else tuple(map(_without_names, rounds)),
    )


def _files(files: Iterable[FileView], reader: Reader) -> tuple[FileView, ...]:
    return tuple(file for file in files if reads_kind(reader, file.role))


def _without_data(row: OwedView) -> OwedView:
    """Return an office as another one reads it: whether it has answered, not what."""
    return replace(row, summary="", needs="", source="")


def _without_names(consultation: ConsultationView) -> ConsultationView:
    """Return a round as a partner reads it: what was said, and by which sector."""
    opinions = tuple(replace(opinion, speaker="") for opinion in consultation.opinions)
    return replace(consultation, parties=(), opinions=opinions)
