"""What is true of an edition in one word: a signature is no resolution, and a return is neither."""

from __future__ import annotations

from collections.abc import Iterable
from enum import StrEnum
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.organization.bodies import SIGNERS, Body, Outcome
from workflows.plans.models import STANDS, Decision, Document, Edition
from workflows.plans.records import DECISIONS, standing_decisions
from workflows.plans.states import NATIONAL, DocumentState


class Verdict(StrEnum):
    """The last word on an edition; the first three are its states, too."""

    DRAFT = "draft"
    SUBMITTED = "submitted"
    DECIDED = "decided"
    SIGNED = "signed"
    RETURNED = "returned"
    REJECTED = "rejected"


_BY_OUTCOME: Final = {
    Outcome.SIGN: Verdict.SIGNED,
    Outcome.RETURN: Verdict.RETURNED,
    Outcome.REJECT: Verdict.REJECTED,
    Outcome.DEFER: Verdict.SUBMITTED,
    Outcome.SKIPPED: Verdict.SUBMITTED,
    Outcome.RECALLED: Verdict.SUBMITTED,
    Outcome.OBJECT: Verdict.SUBMITTED,
    Outcome.END: Verdict.REJECTED,
}


def verdicts_on(session: Session, document: Document, editions: Iterable[Edition]) -> dict[int, Verdict]:
    """Return the last word on each of some editions of a plan, by number."""
    found = {edition.number: Verdict(edition.state) for edition in editions}
    for decision in DECISIONS.of(session, document.id):
        number, body, outcome = decision.edition_number, decision.body, decision.outcome
        passed_screening = body == Body.CENTRAL_TEAM and outcome not in _BY_OUTCOME  # which is no resolution
        if number is not None and number in found and not passed_screening:
            found[number] = _BY_OUTCOME.get(Outcome(outcome), Verdict.DECIDED)
    return found


def signature_on(session: Session, document: Document, edition: int | None) -> Decision | None:
    """Return the signature of an edition, or the skip in its place, where that is its signer's last word."""
    said = select(Decision).where(Decision.document_id == document.id, Decision.edition_number == edition)
    last = session.scalar(said.where(Decision.body.in_(SIGNERS)).order_by(Decision.id.desc()).limit(1))
    return last if last is not None and last.outcome in {Outcome.SIGN, Outcome.SKIPPED} else None


def unanswered_returns(session: Session, document: Document, edition: int) -> list[Decision]:
    """Return each body's last word on the editions before one, where that was to return the plan; the newest first."""
    before = (row for row in standing_decisions(session, document.id) if 0 < (row.edition_number or 0) < edition)
    last_words = {decision.body: decision for decision in before}.values()
    returns = (decision for decision in last_words if decision.outcome == Outcome.RETURN)
    return sorted(returns, key=lambda decision: decision.id, reverse=True)


def last_outcomes(
    session: Session, documents: Iterable[Document], *, besides: Iterable[Outcome] = ()
) -> dict[int | None, str]:
    """Return what a national body has said last on each plan that is under review or back with its unit."""
    asked = [one.id for one in documents if one.state in (DocumentState.SUBMITTED, DocumentState.RETURNED)]
    if not asked:
        return {}
    stands = (
        Decision.document_id.in_(asked),
        Decision.body.in_(NATIONAL),
        Decision.outcome.not_in((Outcome.RECALLED, *besides)),
        STANDS,
    )
    last = select(func.max(Decision.id)).where(*stands).group_by(Decision.document_id)
    found = select(Decision.document_id, Decision.outcome).where(Decision.id.in_(last))
    return {row.document_id: row.outcome for row in session.execute(found)}


def last_rejection(session: Session, document: Document) -> Decision | None:
    """Return the decision by which a body has last not approved a plan."""
    decisions = reversed(DECISIONS.of(session, document.id))
    return next((decision for decision in decisions if decision.outcome == Outcome.REJECT), None)
