"""Filters a plan's page for one reader, removing the editions and names that they may not see."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from typing import Any, cast

from sqlalchemy.orm import Session

from workflows.core.lazy_property import lazy_property
from workflows.organization.positions.capacities import split_capacity
from workflows.organization.roles import split_group
from workflows.plans.access.edition_access import (
    KNOWS_MATERIAL,
    KNOWS_SPEAKERS,
    READS,
    Reached,
    Readable,
    Reader,
    Stage,
    reached,
    readable,
    reader_of,
    reads_file,
)
from workflows.plans.access.partner_masking import veil_of
from workflows.plans.editions.required_files import OPINING
from workflows.plans.models import Document
from workflows.plans.queries.consultation_opinions import for_a_partner
from workflows.plans.queries.path import StepView
from workflows.plans.queries.plan import PlanPage
from workflows.plans.queries.registers import EditionView, FileView, OwedView
from workflows.plans.queries.rounds import ConsultationView
from workflows.plans.states import EditionState


def read_by(
    session: Session,
    document: Document,
    page: PlanPage,
    capacity: str,
    load_task_editions: Callable[[], Collection[int]],
    *,
    hides_drafts: bool = False,
) -> PlanPage:
    """Return a plan's page without what a user in this capacity may not read.

    `load_task_editions` returns the numbers of the editions that the user's open tasks are about.
    """
    return cast(
        "PlanPage", _ReaderView(session, document, page, capacity, load_task_editions, hides_drafts=hides_drafts)
    )


class _ReaderView:
    """A proxy for a `PlanPage`.

    It filters and masks each attribute on first access, so no attribute can bypass the mask.
    """

    def __init__(
        self,
        session: Session,
        document: Document,
        page: PlanPage,
        capacity: str,
        in_hand: Callable[[], Collection[int]],
        *,
        hides_drafts: bool,
    ) -> None:
        self._session = session
        self._document = document
        self._whole = page
        self._in_hand = in_hand
        self._hides_drafts = hides_drafts
        self._reader = reader_of(capacity, document)
        self._position = split_capacity(capacity)[0]

    def __getattr__(self, name: str) -> Any:
        attribute = self._filtered(name, getattr(self._whole, name))
        if self._reader not in KNOWS_SPEAKERS:
            # The mask recognises a text by its attribute name.
            attribute_by_name = {name: self._without_speakers(name, attribute)}
            attribute = veil_of(self._session, self._document.id).through(attribute_by_name)[name]
        setattr(self, name, attribute)
        return attribute

    def _filtered(self, name: str, attribute: Any) -> Any:
        if name == "editions":
            return tuple(self._editions(attribute))
        if name == "files" and self._reader is Reader.OWN:
            return _marked(attribute, self._reached.stage_of_plan()) if attribute else ()
        if name == "files":
            return _files(attribute, self._reader) if self._readable.whole else ()
        if name == "owed" and self._reader not in KNOWS_MATERIAL:
            reader_unit = split_group(self._position)[1]
            return tuple(row if row.unit == reader_unit else _without_data(row) for row in attribute)
        return attribute

    def _editions(self, editions: Sequence[EditionView]) -> Iterator[EditionView]:
        for edition in editions:
            if self._hides_drafts and edition.state == EditionState.DRAFT:
                continue
            if self._reader is Reader.OWN:
                predates_consultation = edition.number < (self._reached.consulted or 0)
                yield replace(
                    edition,
                    files=_marked(edition.files, self._reached.stage_of(edition), is_passed=predates_consultation),
                )
            elif edition.number in self._readable.editions.values():
                yield replace(edition, files=_files(edition.files, self._reader))

    def _without_speakers(self, name: str, attribute: Any) -> Any:
        if name == "consultations":
            return tuple(_without_names(consultation, self._position) for consultation in attribute)
        if name in {"steps", "waiting"}:
            return tuple(_without_giver(step, self._position) for step in attribute)
        return attribute

    @lazy_property
    def _reached(self) -> Reached:
        return reached(self._session, self._document)

    @lazy_property
    def _readable(self) -> Readable:
        return readable(self._session, self._document, self._reader, self._in_hand)


def _files(files: Sequence[FileView], reader: Reader) -> tuple[FileView, ...]:
    """Return the files that the reader may read, without references to files that they may not."""
    readable_files = [file for file in files if reads_file(reader, file.role, withheld=file.withheld)]
    readable_keys = {(file.name, file.sha256) for file in readable_files}
    return tuple(
        replace(
            file,
            superseded_by=tuple(
                successor for successor in file.superseded_by if (successor.name, successor.sha256) in readable_keys
            ),
        )
        for file in readable_files
    )


def _marked(files: Sequence[FileView], stage: Stage, *, is_passed: bool = False) -> tuple[FileView, ...]:
    """Mark each file with when partners can read it, for display to the plan's own unit."""
    if Reader.PARTNER in READS[stage]:
        readable_from = "now"
    elif is_passed:
        readable_from = "submitted"
    else:
        readable_from = "later"
    return tuple(
        replace(
            file, partners=readable_from if reads_file(Reader.PARTNER, file.role, withheld=file.withheld) else "never"
        )
        for file in files
    )


def _without_giver(step: StepView, position: str) -> StepView:
    """Hide from a partner the person and the office of a step in which someone else gives an opinion."""
    if (step.process_id, step.element_id) != OPINING or position in step.groups:
        return step
    return replace(step, groups=(), actor=None, capacity=None)


def _without_data(row: OwedView) -> OwedView:
    """Hide the content of an agency's reply from other offices, leaving only whether it replied."""
    return replace(row, summary="", needs="", source="")


def _without_names(consultation: ConsultationView, position: str) -> ConsultationView:
    """Return a consultation round as a partner may see it.

    Partners see the opinions, the sector of each, and which opinions are their own.
    """
    opinions = for_a_partner(consultation.opinions, position, is_answered=consultation.is_answered)
    return replace(consultation, parties=(), opinions=opinions)
