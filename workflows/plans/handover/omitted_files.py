"""Files that the signature asks for and a plan lacks. Whoever hands the plan to its signer explains them."""

from __future__ import annotations

from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.plans.editions.required_files import COMMITTEE, SIGNING, Demand, SendingStep, missing_at, signing_of
from workflows.plans.models import Document, Edition, Sending
from workflows.plans.rules.steps import CORRECTING
from workflows.plans.states import FileRole

OMISSION_REASON: Final = "missing_files_reason"
"""The task variable that holds the explanation."""
BEFORE_SIGNATURE: Final = frozenset(
    SendingStep(process, element)
    for process in ("provincial-plan", "cluster-plan")
    for element in (COMMITTEE, CORRECTING)
)


def files_to_explain(session: Session, document: Document, edition: Edition | None) -> list[FileRole]:
    """Return the missing kinds of file for which the signature accepts a reason."""
    missing = missing_at(session, signing_of(document), document, edition)
    return [role for role, demand in missing.items() if demand is Demand.REASON]


def carried_reason(session: Session, document: Document, edition: Edition) -> str:
    """Return the reason from the last hand-over, if it covers all the files that the edition still lacks."""
    missing = files_to_explain(session, document, edition)
    if not missing:
        return ""
    handovers = select(Sending).where(Sending.document_id == document.id, Sending.element_id != SIGNING)
    last = session.scalar(handovers.order_by(Sending.id.desc()).limit(1))
    if last is None or last.edition_number != edition.number:
        return ""
    return last.reason if set(last.missing.split(",")).issuperset(missing) else ""
