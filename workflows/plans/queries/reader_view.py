"""The page of a plan as somebody reads it: without the editions and names that are not for them."""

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
    in_hand: Callable[[], Collection[int]],
    *,
    hides_drafts: bool = False,
) -> PlanPage:
    """Return the facts of a plan without what is not read in this position; `in_hand` is that of `readable`."""
    return cast("PlanPage", _ReaderView(session, document, page, capacity, in_hand, hides_drafts=hides_drafts))


class _ReaderView:
    """Stands in for a `PlanPage`. It filters and masks each fact at its first use, so no fact can bypass the mask."""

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
        self._session, self._document, self._whole = session, document, page
        self._in_hand, self._hides_drafts = in_hand, hides_drafts
        self._reader, self._position = reader_of(capacity, document), split_capacity(capacity)[0]

    def __getattr__(self, name: str) -> Any:
        fact = self._filtered(name, getattr(self._whole, name))
        if self._reader not in KNOWS_SPEAKERS:
            named = {name: self._without_speakers(name, fact)}  # The mask recognises a text by its name.
            fact = veil_of(self._session, self._document.id).through(named)[name]
        setattr(self, name, fact)
        return fact

    def _filtered(self, name: str, fact: Any) -> Any:
        if name == "editions":
            return tuple(self._editions(fact))
        if name == "files" and self._reader is Reader.OWN:
            return _marked(fact, self._reached.stage_of_plan()) if fact else ()
        if name == "files":
            return _files(fact, self._reader) if self._readable.whole else ()
        if name == "owed" and self._reader not in KNOWS_MATERIAL:
            seat = split_group(self._position)[1]
            return tuple(row if row.unit == seat else _without_data(row) for row in fact)
        return fact

    def _editions(self, editions: Sequence[EditionView]) -> Iterator[EditionView]:
        for edition in editions:
            if self._hides_drafts and edition.state == EditionState.DRAFT:
                continue
            if self._reader is Reader.OWN:
                is_passed = edition.number < (self._reached.consulted or 0)
                yield replace(
                    edition, files=_marked(edition.files, self._reached.stage_of(edition), is_passed=is_passed)
                )
            elif edition.number in self._readable.editions.values():
                yield replace(edition, files=_files(edition.files, self._reader))

    def _without_speakers(self, name: str, fact: Any) -> Any:
        if name == "consultations":
            return tuple(_without_names(consultation, self._position) for consultation in fact)
        if name in {"steps", "waiting"}:
            return tuple(_without_giver(step, self._position) for step in fact)
        return fact

    @lazy_property
    def _reached(self) -> Reached:
        return reached(self._session, self._document)

    @lazy_property
    def _readable(self) -> Readable:
        return readable(self._session, self._document, self._reader, self._in_hand)


def _files(files: Sequence[FileView], reader: Reader) -> tuple[FileView, ...]:
    """Return the files that are read; none of them names another that is not."""
    read = [file for file in files if reads_file(reader, file.role, withheld=file.withheld)]
    known = {(file.name, file.sha256) for file in read}
    return tuple(
        replace(file, superseded_by=tuple(one for one in file.superseded_by if (one.name, one.sha256) in known))
        for file in read
    )


def _marked(files: Sequence[FileView], stage: Stage, *, is_passed: bool = False) -> tuple[FileView, ...]:
    """Tell the plan's own unit from when partners read each file."""
    when = "now" if Reader.PARTNER in READS[stage] else "submitted" if is_passed else "later"
    return tuple(
        replace(file, partners=when if reads_file(Reader.PARTNER, file.role, withheld=file.withheld) else "never")
        for file in files
    )


def _without_giver(step: StepView, position: str) -> StepView:
    """Return a step as a partner reads it: of the opinion of another, neither person nor office."""
    if (step.process_id, step.element_id) != OPINING or position in step.groups:
        return step
    return replace(step, groups=(), actor=None, capacity=None)


def _without_data(row: OwedView) -> OwedView:
    """Return an office as another one reads it: whether it has answered, not what."""
    return replace(row, summary="", needs="", source="")


def _without_names(consultation: ConsultationView, position: str) -> ConsultationView:
    """Return a round as a partner reads it: what was said, by which sector, and which of it is their own."""
    said = for_a_partner(consultation.opinions, position, is_answered=consultation.is_answered)
    return replace(consultation, parties=(), opinions=said)
