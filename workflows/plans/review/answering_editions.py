"""Which editions of a plan can answer a remark: those written after it that were not sent back, and can still count.

A postponed edition comes to the next meeting as it is, so it answers the remarks of its postponement by an explanation.
"""

from __future__ import annotations

from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.organization.bodies import Outcome
from workflows.plans.editions.edition_status import Verdict, verdicts_on
from workflows.plans.models import Cycle, Decision, Document, Edition, Observation
from workflows.plans.queries.remarks import ObservationView
from workflows.plans.states import FINAL_STATES, DocumentState


@dataclass(frozen=True, slots=True)
class Answerers:
    """The editions of one plan that may stand in a proof, newest first."""

    document_id: int
    numbers: tuple[int, ...]
    later_plans: frozenset[int]  # of the same unit
    of_postponements: frozenset[int]  # the remarks on this plan that came with one

    def of(self, remark: Observation | ObservationView) -> tuple[int, ...]:
        """Return those that can answer a remark that was made on an edition of some plan."""
        if remark.document_id in self.later_plans:
            return ()
        raised_on = (remark.raised_on or 0) if remark.document_id == self.document_id else 0
        first = raised_on if remark.id in self.of_postponements else raised_on + 1
        return tuple(number for number in self.numbers if number >= first)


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
    made = select(Observation.id).join(Decision, Decision.id == Observation.decision_id)
    postponed = session.scalars(made.where(Observation.document_id == document.id, Decision.outcome == Outcome.DEFER))
    return Answerers(document.id, tuple(sorted(fit, reverse=True)), frozenset(later), frozenset(postponed))
