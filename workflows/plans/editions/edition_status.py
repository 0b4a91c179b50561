"""Derives the status of an edition from its decisions, distinguishing signatures, resolutions and returns.

An edition is a numbered version of a plan (`Document`). A body is a committee or official who decides on it, and may
return it to the planners for changes.
"""

from __future__ import annotations

from collections.abc import Iterable
from enum import StrEnum
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.bodies import SIGNERS, DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.models import IS_CURRENT_DECISION, Decision, Document, Edition
from saanphaen.workflows.plans.records import DECISIONS, standing_decisions
from saanphaen.workflows.plans.states import NATIONAL_BODIES, DocumentState


class EditionVerdict(StrEnum):
    """The status of an edition after its latest decision. The first three values are also edition states."""

    DRAFT = "draft"
    SUBMITTED = "submitted"
    DECIDED = "decided"
    SIGNED = "signed"
    RETURNED = "returned"
    REJECTED = "rejected"


_VERDICT_BY_OUTCOME: Final = {
    DecisionOutcome.SIGN: EditionVerdict.SIGNED,
    DecisionOutcome.RETURN: EditionVerdict.RETURNED,
    DecisionOutcome.REJECT: EditionVerdict.REJECTED,
    DecisionOutcome.DEFER: EditionVerdict.SUBMITTED,
    DecisionOutcome.SKIPPED: EditionVerdict.SUBMITTED,
    DecisionOutcome.RECALLED: EditionVerdict.SUBMITTED,
    DecisionOutcome.OBJECT: EditionVerdict.SUBMITTED,
    DecisionOutcome.END: EditionVerdict.REJECTED,
}


def verdicts_by_edition(session: Session, document: Document, editions: Iterable[Edition]) -> dict[int, EditionVerdict]:
    """Return the status of each of these editions of a plan, by edition number."""
    verdicts = {edition.number: EditionVerdict(edition.state) for edition in editions}
    for decision in DECISIONS.of(session, document.id):
        number = decision.edition_number
        body = decision.body
        outcome = decision.outcome
        passed_screening = body == DecisionBody.CENTRAL_TEAM and outcome not in _VERDICT_BY_OUTCOME  # not a resolution
        if number is not None and number in verdicts and not passed_screening:
            verdicts[number] = _VERDICT_BY_OUTCOME.get(DecisionOutcome(outcome), EditionVerdict.DECIDED)
    return verdicts


def signature_on(session: Session, document: Document, edition: int | None) -> Decision | None:
    """Return the signer's latest decision on an edition, if it is a signature or a skipped signature."""
    query = select(Decision).where(Decision.document_id == document.id, Decision.edition_number == edition)
    last = session.scalar(query.where(Decision.body.in_(SIGNERS)).order_by(Decision.id.desc()).limit(1))
    return last if last is not None and last.outcome in {DecisionOutcome.SIGN, DecisionOutcome.SKIPPED} else None


def unanswered_returns(session: Session, document: Document, edition: int) -> list[Decision]:
    """Return each body's latest decision before an edition, if it returned the plan. The newest comes first."""
    earlier_decisions = (
        decision
        for decision in standing_decisions(session, document.id)
        if 0 < (decision.edition_number or 0) < edition
    )
    latest_decisions = {decision.body: decision for decision in earlier_decisions}.values()
    returns = (decision for decision in latest_decisions if decision.outcome == DecisionOutcome.RETURN)
    return sorted(returns, key=lambda decision: decision.id, reverse=True)


def last_outcomes(
    session: Session, documents: Iterable[Document], *, ignored_outcomes: Iterable[DecisionOutcome] = ()
) -> dict[int | None, str]:
    """Return the outcome of the latest national decision on each submitted or returned plan, by plan ID."""
    document_ids = [
        document.id for document in documents if document.state in (DocumentState.SUBMITTED, DocumentState.RETURNED)
    ]
    if not document_ids:
        return {}
    conditions = (
        Decision.document_id.in_(document_ids),
        Decision.body.in_(NATIONAL_BODIES),
        Decision.outcome.not_in((DecisionOutcome.RECALLED, *ignored_outcomes)),
        IS_CURRENT_DECISION,
    )
    latest_ids = select(func.max(Decision.id)).where(*conditions).group_by(Decision.document_id)
    query = select(Decision.document_id, Decision.outcome).where(Decision.id.in_(latest_ids))
    return {row.document_id: row.outcome for row in session.execute(query)}


def last_rejection(session: Session, document: Document) -> Decision | None:
    """Return the latest decision that rejected a plan."""
    decisions = reversed(DECISIONS.of(session, document.id))
    return next((decision for decision in decisions if decision.outcome == DecisionOutcome.REJECT), None)
