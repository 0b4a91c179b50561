"""Indexes and finds the issued letters of plans, and those recorded from paper, by kind and number."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import lru_cache
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, false, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.form_values import day, text
from saanphaen.workflows.core.search.models import SearchEntry
from saanphaen.workflows.core.search.queries import ReadableEntries
from saanphaen.workflows.core.search.sources import Changes, IndexableEntry, IndexSource
from saanphaen.workflows.organization.directory.search_scope import unit_keywords
from saanphaen.workflows.plans.access.edition_access import Reader
from saanphaen.workflows.plans.documents.official_letters.facts import printed_number
from saanphaen.workflows.plans.documents.official_letters.printing import list_plan_letters, may_read_letter
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LETTER_DEFINITIONS
from saanphaen.workflows.plans.models import Document, PaperRecord, PaperRecordKind
from saanphaen.workflows.plans.search.scope import VisiblePlan

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def readable_letters(plans: Collection[VisiblePlan]) -> ReadableEntries:
    """Return the letters that the user may read."""
    by_reader: dict[Reader, list[int]] = {}
    for plan in plans:
        by_reader.setdefault(plan.reader, []).append(plan.id)
    is_allowed = _is_allowed(tuple((reader, tuple(plan_ids)) for reader, plan_ids in by_reader.items()))
    return ReadableEntries("letter", [plan.id for plan in plans], [is_allowed])


@lru_cache(maxsize=64)  # The same condition object lets the search reuse its statements.
def _is_allowed(by_reader: tuple[tuple[Reader, tuple[int, ...]], ...]) -> ColumnElement[bool]:
    allowed = (
        SearchEntry.audience.like(f"%{reader.value}%") & (len(by_reader) == 1 or SearchEntry.record.in_(plan_ids))
        for reader, plan_ids in by_reader
    )
    return or_(false(), *allowed)


def _entries(read: UnitOfWork, changes: Changes) -> Iterator[IndexableEntry]:
    for document in read.session.scalars(select(Document).where(Document.id.in_(changes))).all():
        yield from _issued_letter_entries(read, document)
        yield from _paper_letter_entries(read.session, document)


def _issued_letter_entries(read: UnitOfWork, document: Document) -> Iterator[IndexableEntry]:
    for letter in list_plan_letters(read, document):
        if letter.is_draft:
            continue
        number = printed_number(
            read.session, document, letter.kind, text(letter.form_values, "document_number"), letter.at
        )
        dated = day(letter.form_values, "document_date") or day_of(letter.at)
        yield IndexableEntry(
            record=document.id,
            category="letter",
            scope=document.id,
            kind=letter.kind,
            audience=" ".join(reader.value for reader in Reader if may_read_letter(reader, letter)),
            title=f"{LETTER_DEFINITIONS[letter.kind].name} {number}",
            keywords=f"{letter.kind} letter {number.replace(' ', '')} {unit_keywords(document.unit)}",
            facts={"number": number, "date": dated.isoformat()},
        )


def _paper_letter_entries(session: Session, document: Document) -> Iterator[IndexableEntry]:
    is_letter = PaperRecord.kind.not_in((PaperRecordKind.BEFORE_ADOPTION, PaperRecordKind.AGENCY_REPLY))
    for paper in session.scalars(select(PaperRecord).filter_by(document_id=document.id).where(is_letter)):
        yield IndexableEntry(
            record=document.id,
            category="letter",
            scope=document.id,
            audience=f"{Reader.OWN.value} {Reader.WATCHER.value}",
            title=paper.reference,
            keywords=f"หนังสือ letter {paper.reference.replace(' ', '')} {unit_keywords(document.unit)}",
            facts={"number": paper.reference, "date": paper.dated.isoformat()},
        )


LETTERS: Final = IndexSource("letter", _entries, batch_size=10)
