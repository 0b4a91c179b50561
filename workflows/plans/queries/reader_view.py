"""Filters a plan's page for one reader, removing the editions and names that they may not see.

A user's `capacity` is the position in which they act, and determines their kind of `Reader`. `Reader.OWN` belongs to
the province or cluster that writes the plan. A partner is an outside organisation with limited access.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from typing import Any, cast

from sqlalchemy.orm import Session

from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.access.edition_access import (
    AGENCY_DATA_READERS,
    READERS_BY_STAGE,
    SPEAKER_NAME_READERS,
    EditionAccessStage,
    PlanMilestones,
    ReadableEditions,
    Reader,
    classify_reader,
    find_readable_editions,
    load_plan_milestones,
    may_read_file,
)
from saanphaen.workflows.plans.access.partner_masking import load_partner_mask
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.queries.consultation_opinions import redact_for_partner
from saanphaen.workflows.plans.queries.path import StepView
from saanphaen.workflows.plans.queries.plan import PlanPage
from saanphaen.workflows.plans.queries.registers import EditionView, FileView, OwedView
from saanphaen.workflows.plans.queries.rounds import ConsultationView
from saanphaen.workflows.plans.states import EditionState


def filter_page_for_reader(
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
        load_task_editions: Callable[[], Collection[int]],
        *,
        hides_drafts: bool,
    ) -> None:
        self._session = session
        self._document = document
        self._unfiltered_page = page
        self._load_task_editions = load_task_editions
        self._hides_drafts = hides_drafts
        self._reader = classify_reader(capacity, document)
        self._position = split_capacity(capacity)[0]

    def __getattr__(self, name: str) -> Any:
        attribute = self._filter_attribute(name, getattr(self._unfiltered_page, name))
        if self._reader not in SPEAKER_NAME_READERS:
            # The mask recognises a text by its attribute name.
            attribute_by_name = {name: self._without_speakers(name, attribute)}
            attribute = load_partner_mask(self._session, self._document.id).mask_view(attribute_by_name)[name]
        setattr(self, name, attribute)
        return attribute

    def _filter_attribute(self, name: str, attribute: Any) -> Any:
        if name == "editions":
            return tuple(self._readable_editions(attribute))
        if name == "files" and self._reader is Reader.OWN:
            return _mark_partner_access(attribute, self._milestones.stage_of_plan()) if attribute else ()
        if name == "files":
            # `includes_plan_files` says whether the reader may read the files that belong to no edition.
            return _readable_files(attribute, self._reader) if self._readable.includes_plan_files else ()
        # "owed" lists the agencies that were asked for data, with their replies.
        if name == "owed" and self._reader not in AGENCY_DATA_READERS:
            reader_unit = split_group(self._position)[1]
            return tuple(row if row.unit == reader_unit else _without_data(row) for row in attribute)
        return attribute

    def _readable_editions(self, editions: Sequence[EditionView]) -> Iterator[EditionView]:
        for edition in editions:
            if self._hides_drafts and edition.state == EditionState.DRAFT:
                continue
            if self._reader is Reader.OWN:
                predates_consultation = edition.number < (self._milestones.first_consulted_edition or 0)
                yield replace(
                    edition,
                    files=_mark_partner_access(
                        edition.files, self._milestones.stage_of(edition), predates_consultation=predates_consultation
                    ),
                )
            elif edition.number in self._readable.editions.values():
                yield replace(edition, files=_readable_files(edition.files, self._reader))

    def _without_speakers(self, name: str, attribute: Any) -> Any:
        if name == "consultations" and self._reader is Reader.BUDGET:
            attribute = [replace(consultation, opinions=(), spoken=0) for consultation in attribute]
        if name == "consultations":
            return tuple(_without_names(consultation, self._position) for consultation in attribute)
        if name in {"steps", "waiting"}:
            return tuple(_without_opinion_author(step, self._position) for step in attribute)
        return attribute

    @lazy_property
    def _milestones(self) -> PlanMilestones:
        return load_plan_milestones(self._session, self._document)

    @lazy_property
    def _readable(self) -> ReadableEditions:
        return find_readable_editions(self._session, self._document, self._reader, self._load_task_editions)


def _readable_files(files: Sequence[FileView], reader: Reader) -> tuple[FileView, ...]:
    """Return the files that the reader may read, without references to files that they may not."""
    readable_files = [file for file in files if may_read_file(reader, file.role, withheld=file.withheld)]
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


def _mark_partner_access(
    files: Sequence[FileView], stage: EditionAccessStage, *, predates_consultation: bool = False
) -> tuple[FileView, ...]:
    """Mark each file with when partners can read it, for display to the plan's own unit."""
    if Reader.PARTNER in READERS_BY_STAGE[stage]:
        readable_from = "now"
    elif predates_consultation:
        readable_from = "submitted"
    else:
        readable_from = "later"
    return tuple(
        replace(
            file,
            partners=readable_from if may_read_file(Reader.PARTNER, file.role, withheld=file.withheld) else "never",
        )
        for file in files
    )


def _without_opinion_author(step: StepView, position: str) -> StepView:
    """Hide from a partner the person and the office of a step in which someone else gives an opinion."""
    if (step.process_id, step.element_id) != GIVE_OPINION_STEP or position in step.groups:
        return step
    return replace(step, groups=(), actor=None, capacity=None)


def _without_data(row: OwedView) -> OwedView:
    """Hide the content of an agency's reply from other offices, leaving only whether it replied."""
    return replace(row, summary="", needs="", source="")


def _without_names(consultation: ConsultationView, position: str) -> ConsultationView:
    """Return a consultation round as a partner may see it.

    Partners see the opinions, the sector of each, and which opinions are their own.
    """
    opinions = redact_for_partner(consultation.opinions, position, is_answered=consultation.is_answered)
    return replace(consultation, parties=(), opinions=opinions)
