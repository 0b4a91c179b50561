"""The page of a plan as somebody reads it: without the editions and names that are not for them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace

from sqlalchemy.orm import Session

from workflows.organization.positions.capacities import split_capacity
from workflows.organization.roles import split_group
from workflows.plans.access.edition_access import (
    KNOWS_MATERIAL,
    KNOWS_SPEAKERS,
    READS,
    Reached,
    Reader,
    Stage,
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
from workflows.plans.queries.registers import FileView, OwedView
from workflows.plans.queries.rounds import ConsultationView


def read_by(
    session: Session, document: Document, page: PlanPage, capacity: str, in_hand: Callable[[], Collection[int]]
) -> PlanPage:
    """Return the page of a plan without what is not read in this position; `in_hand` is that of `readable`."""
    reader, (_role, seat) = reader_of(capacity, document), split_group(split_capacity(capacity)[0])
    if reader is Reader.OWN:
        return _with_what_partners_read(page)
    open_now = readable(session, document, reader, in_hand)
    owed = tuple(row if reader in KNOWS_MATERIAL or row.unit == seat else _without_data(row) for row in page.owed)
    if reader not in KNOWS_SPEAKERS:
        page = veil_of(session, document.id).through(_without_speakers(page, split_capacity(capacity)[0]))
    editions = (edition for edition in page.editions if edition.number in open_now.editions.values())
    return replace(
        page,
        editions=tuple(replace(edition, files=_files(edition.files, reader)) for edition in editions),
        files=_files(page.files, reader) if open_now.whole else (),
        owed=owed,
    )


def _files(files: Sequence[FileView], reader: Reader) -> tuple[FileView, ...]:
    """Return the files that are read; none of them names another that is not."""
    read = [file for file in files if reads_file(reader, file.role, withheld=file.withheld)]
    known = {(file.name, file.sha256) for file in read}
    return tuple(
        replace(file, superseded_by=tuple(one for one in file.superseded_by if (one.name, one.sha256) in known))
        for file in read
    )


def _with_what_partners_read(page: PlanPage) -> PlanPage:
    consulted = min((one.edition for one in page.consultations if one.edition is not None), default=None)
    far = Reached(consulted, page.submitted_at)

    def marked(files: Sequence[FileView], stage: Stage, *, is_passed: bool = False) -> tuple[FileView, ...]:
        when = "now" if Reader.PARTNER in READS[stage] else "submitted" if is_passed else "later"
        return tuple(
            replace(one, partners=when if reads_file(Reader.PARTNER, one.role, withheld=one.withheld) else "never")
            for one in files
        )

    editions = tuple(
        replace(one, files=marked(one.files, far.stage_of(one), is_passed=one.number < (consulted or 0)))
        for one in page.editions
    )
    return replace(page, editions=editions, files=marked(page.files, far.stage_of_plan()))


def _without_speakers(page: PlanPage, position: str) -> PlanPage:
    return replace(
        page,
        consultations=tuple(_without_names(one, position) for one in page.consultations),
        steps=tuple(_without_giver(one, position) for one in page.steps),
        waiting=tuple(_without_giver(one, position) for one in page.waiting),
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
