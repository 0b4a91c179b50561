"""Reads the files and content of a submitted, read-only (sealed) edition as the public may see them."""

from __future__ import annotations

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.live.withdrawals import without_withdrawn
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.cache import get_sealed_content
from saanphaen.workflows.plans.editions.lifecycle import files_of, find_edition
from saanphaen.workflows.plans.models import Cycle, Decision, Document, Edition, PlanFile
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import DocumentState, EditionState, FileRole


def find_public_content(session: Session, document: Document, number: int | None) -> Content | None:
    """Return the content of a sealed edition without withdrawn data, or None if there is none.

    The parsed file is cached and shared between callers.
    """
    file = next(iter(public_edition_files(session, document, number, FileRole.CONTENT)), None)
    if file is None:
        return None
    return without_withdrawn(session, file, get_sealed_content(session, file))


def approved_edition(session: Session, document: Document) -> int | None:
    """Return the number of the approved edition, or None if the plan is not approved."""
    if document.state not in {DocumentState.APPROVED, DocumentState.ANNOUNCED}:
        return None
    # A unit can go back to an older edition, so the last decision counts. A registered plan may have none.
    decided = select(Decision.edition_number).filter_by(document_id=document.id, corrects=None)
    last = decided.where(Decision.edition_number.is_not(None)).order_by(Decision.id.desc()).limit(1)
    newest = select(func.max(Edition.number)).filter_by(document_id=document.id, state=EditionState.DECIDED)
    number: int | None = session.scalar(select(func.coalesce(last.scalar_subquery(), newest.scalar_subquery())))
    return number


def announced_action_plans(session: Session, unit: str) -> dict[str, Document]:
    """Return a unit's announced action plans by the codes of their cycles, the newest first."""
    query = select(Cycle.code, Document).join(Cycle, Cycle.id == Document.cycle_id).order_by(Cycle.fiscal_year.desc())
    query = query.where(Document.unit == unit, Document.state == DocumentState.ANNOUNCED, ~DEVELOPMENT_CYCLE)
    return {row.code: row.Document for row in session.execute(query)}


def public_edition_files(session: Session, document: Document, number: int | None, role: FileRole) -> list[PlanFile]:
    """Return a sealed edition's files of one role that are meant for the public. `publication.rule` releases books."""
    edition = find_edition(session, document, number) if number is not None else None
    if edition is None or edition.state == EditionState.DRAFT:
        return []
    role_files = (file for file in files_of(session, edition) if file.role == role)
    return [file for file in role_files if not file.withheld and is_publishable_type(file.media_type)]


def is_publishable_type(media_type: str) -> bool:
    """Return whether the public may get a file of this type. A spreadsheet is more likely a list of people."""
    return "spreadsheet" not in media_type
