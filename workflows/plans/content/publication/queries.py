"""Finds the editions whose files the public site offers, and the files about which planners must still decide."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.publication.editions import approved_edition, is_publishable_type
from saanphaen.workflows.plans.content.publication.models import PublicationDecision, Ruling
from saanphaen.workflows.plans.content.publication.rule import (
    Book,
    as_books,
    books_of,
    hashes_with,
    pictures_of,
    private_pictures,
)
from saanphaen.workflows.plans.editions.lifecycle import files_of
from saanphaen.workflows.plans.models import Consultation, Document, Edition, PlanFile
from saanphaen.workflows.plans.states import FINAL_STATES, DocumentState, FileRole


class PlanFiles(NamedTuple):
    """Some books of a plan, and the hashes of some pictures in its chapters."""

    books: list[Book]
    pictures: list[str]

    @property
    def hashes(self) -> list[str]:
        """The hashes of the bytes that the public would get."""
        return [*(book.stored.sha256 for book in self.books), *self.pictures]


def shown_editions(session: Session, document: Document, *, open_at: dt.datetime | None = None) -> set[int]:
    """Return the numbers of a plan's approved edition and of the drafts that were put to the public.

    With `open_at`, a draft counts only if its comment period lasts beyond that time.
    """
    if document.is_action_plan or document.state == DocumentState.SUPERSEDED:
        return set()
    drafts = select(Consultation.edition_number).filter_by(document_id=document.id)
    drafts = drafts.where(Consultation.window_opens_at.is_not(None))
    if open_at:
        drafts = drafts.where(Consultation.window_closes_at > open_at)
    return {number for number in (approved_edition(session, document), *session.scalars(drafts)) if number}


def reviewable_files(session: Session, document: Document) -> PlanFiles:
    """Return the files that are meant for the public now, and those of the newest edition, which may be next."""
    if document.is_action_plan or document.state == DocumentState.SUPERSEDED:
        return PlanFiles([], [])
    newest = _newest_edition(session, document)
    shown = _files_of_editions(session, document, shown_editions(session, document))
    books = _distinct([*as_books(session, document, _books_in(session, newest)), *shown.books])
    pictures = pictures_of(session, document, newest.number if newest else None)
    return PlanFiles(books, sorted(pictures.union(shown.pictures)))


def undecided_files(session: Session, document: Document, now: dt.datetime) -> PlanFiles:
    """Return the private files that the public is missing, except those that a planner has chosen to keep private.

    A draft's file is no longer missed once its comment period is over and a later edition has replaced it.
    """
    has_failed = document.state in FINAL_STATES and document.state != DocumentState.ANNOUNCED
    numbers = set() if has_failed else shown_editions(session, document)
    if not numbers:
        return PlanFiles([], [])
    shown = _files_of_editions(session, document, numbers)
    books = [book for book in shown.books if book.needs_decision]
    pictures = private_pictures(session, document, shown.pictures)
    if not books and not pictures:
        return PlanFiles([], [])
    current = _files_of_editions(session, document, shown_editions(session, document, open_at=now))
    newest = _newest_edition(session, document)
    wanted = {book.original.sha256 for book in current.books} | {file.sha256 for file in _books_in(session, newest)}
    wanted |= {*current.pictures, *pictures_of(session, document, max(numbers))}
    return PlanFiles(
        [book for book in books if book.original.sha256 in wanted],
        sorted((pictures & wanted) - hashes_with(session, document, Ruling.KEEP_PRIVATE)),
    )


def unused_as_copies(session: Session, hashes: Collection[str]) -> frozenset[str]:
    """Return the hashes that no public copy of a book has, even a withdrawn one."""
    copies = select(PublicationDecision.copy_sha256).where(PublicationDecision.copy_sha256.in_(hashes))
    return frozenset(hashes).difference(session.scalars(copies))


def _files_of_editions(session: Session, document: Document, numbers: set[int]) -> PlanFiles:
    books = [book for number in sorted(numbers, reverse=True) for book in books_of(session, document, number)]
    pictures = {picture for number in numbers for picture in pictures_of(session, document, number)}
    return PlanFiles(_distinct(books), sorted(pictures))


def _distinct(books: list[Book]) -> list[Book]:
    """Return one book for each content, because a later edition copies the files of the last one."""
    return list({book.original.sha256: book for book in books}.values())


def _newest_edition(session: Session, document: Document) -> Edition | None:
    return session.scalar(select(Edition).filter_by(document_id=document.id).order_by(Edition.number.desc()).limit(1))


def _books_in(session: Session, edition: Edition | None) -> list[PlanFile]:
    books = (file for file in (files_of(session, edition) if edition else ()) if file.role == FileRole.PLAN)
    return [book for book in books if not book.withheld and is_publishable_type(book.media_type)]
