"""Which editions of a plan can answer a remark: those written after it that were not sent back, and can still count."""

from __future__ import annotations

from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.plans.models import Cycle, Document, Edition
from workflows.plans.states import FINAL_STATES, DocumentState
from workflows.plans.verdicts import Verdict, verdicts_on


@dataclass(frozen=True, slots=True)
class Answerers:
    """The editions of one plan that may stand in a proof, newest first."""

    document_id: int
    numbers: tuple[int, ...]
    later_plans: frozenset[int]  # of the same unit

    def of(self, document_id: int, raised_on: int | None) -> tuple[int, ...]:
        """Return those that can answer a remark that was made on an edition of some plan."""
        if document_id in self.later_plans:
            return ()
        after = (raised_on or 0) if document_id == self.document_id else 0
        return tuple(number for number in self.numbers if number > after)


def answerers_in(session: Session, document: Document) -> Answerers:
    """Return the editions of a plan that can answer; a draft does not once the plan has left its writers."""
    editions = session.scalars(select(Edition).where(Edition.document_id == document.id)).all()
    unfit = {Verdict.RETURNED, Verdict.REJECTED}
    if document.state in {DocumentState.SUBMITTED, DocumentState.APPROVED, *FINAL_STATES}:
        unfit.add(Verdict.DRAFT)
    fit = [number for number, verdict in verdicts_on(session, document, editions).items() if verdict not in unfit]
    year = select(Cycle.fiscal_year).where(Cycle.id == document.cycle_id).scalar_subquery()
    plans = select(Document.id).join(Cycle, Cycle.id == Document.cycle_id).where(Document.unit == document.unit)
    later = session.scalars(plans.where(Cycle.fiscal_year > year))
    return Answerers(document.id, tuple(sorted(fit, reverse=True)), frozenset(later))
