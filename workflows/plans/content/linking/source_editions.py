"""Finds the edition of the development plan on which a fiscal year is based."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.linking.issues import with_derived_issues
from saanphaen.workflows.plans.content.linking.offices import with_linked_offices
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.models import Cycle, Document, Edition, PlanFile
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import VOID_STATES, DocumentState, EditionState, FileRole

NOT_IN_FORCE: Final = (DocumentState.REJECTED, *VOID_STATES, DocumentState.UNCHANGED)


@dataclass(frozen=True, slots=True)
class SourceEdition:
    """A submitted, read-only (sealed) edition of a development plan, with the hash of its content."""

    plan: str
    edition: int
    sha256: str

    def content(self, session: Session) -> Content:
        """Return the edition's content, with the offices and issues linked that it knows only by name."""
        return with_linked_offices(session, with_derived_issues(content_from_file(sealed_bytes(session, self.sha256))))


def source_for_year(session: Session, unit: str, year: int) -> SourceEdition | None:
    """Return a unit's newest sealed edition that covers a fiscal year (B.E.). Later years' revisions come last."""
    row = session.execute(
        select(Document.plan_key, Edition.number, PlanFile.sha256)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(Edition, Edition.document_id == Document.id)
        .join(PlanFile, PlanFile.edition_id == Edition.id)
        .where(Document.unit == unit, Document.state.not_in(NOT_IN_FORCE))
        .where(DEVELOPMENT_CYCLE, Cycle.plan_from <= year, Cycle.plan_to >= year)
        .where(Edition.state != EditionState.DRAFT, PlanFile.role == FileRole.CONTENT)
        .order_by(Cycle.fiscal_year > year, Cycle.fiscal_year.desc(), Cycle.id.desc(), Edition.number.desc())
        .limit(1)
    ).first()
    return SourceEdition(*row) if row else None
