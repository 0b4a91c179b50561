"""The page of a plan as somebody reads it: without the editions and names that are not for them."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import replace

from sqlalchemy.orm import Session

from workflows.plans.models import Document
from workflows.plans.queries.plan import PlanPage
from workflows.plans.queries.rounds import ConsultationView
from workflows.plans.reach import KNOWS_SPEAKERS, Reader, readable


def read_by(
    session: Session, document: Document, page: PlanPage, reader: Reader, in_hand: Callable[[], Collection[int]] = tuple
) -> PlanPage:
    """Return the page of a plan without what this reader does not read yet; `in_hand` is that of `readable`."""
    if reader is Reader.OWN:
        return page
    open_now = readable(session, document, reader, in_hand)
    rounds = page.consultations
    return replace(
        page,
        editions=tuple(edition for edition in page.editions if edition.number in open_now.editions.values()),
        files=page.files if open_now.whole else (),
        consultations=rounds if reader in KNOWS_SPEAKERS else tuple(map(_without_names, rounds)),
    )


def _without_names(consultation: ConsultationView) -> ConsultationView:
    """Return a round as a partner reads it: what was said, and by which sector."""
    opinions = tuple(replace(opinion, speaker="") for opinion in consultation.opinions)
    return replace(consultation, parties=(), opinions=opinions)
