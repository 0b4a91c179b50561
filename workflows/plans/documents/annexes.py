"""Finds the consultations whose answers are annexed to a plan book. A hook supplies their tables."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.models import Consultation, Edition

if TYPE_CHECKING:
    from saanphaen.workflows.plans.documents.rendering.filled_forms import Sheet

ANSWERS_ANNEX: Final = Hook[Callable[[Session, Consultation, Edition], "Sheet"]]("answers annex")
"""Returns the table of a consultation's answers, with the status of their effects in an edition."""


def annexed_consultations(session: Session, edition: Edition) -> Sequence[Consultation]:
    """Return the published consultations that led to this edition or an earlier one."""
    up_to_edition = func.coalesce(Consultation.amended_number, Consultation.edition_number) <= edition.number
    query = (
        select(Consultation)
        .filter_by(document_id=edition.document_id)
        .where(up_to_edition, Consultation.published_at.is_not(None))
    )
    return session.scalars(query.order_by(Consultation.round)).all()
