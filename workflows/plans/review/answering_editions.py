"""Which editions of a plan can answer a remark: those written after it that were not sent back, and can still count.

A postponed edition comes to the next meeting as it is, so it answers the remarks of its postponement by an explanation.
"""

from __future__ import annotations

from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.database.read_cache import shared_row
from workflows.organization.bodies import Outcome
from workflows.plans.editions.edition_status import Verdict, verdicts_on
from workflows.plans.models import Cycle, Document, Observation
from workflows.plans.queries.remarks import ObservationView
from workflows.plans.records import DECISIONS, EDITIONS, UNIT_PLANS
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
    editions = EDITIONS.of(session, document.id)
    unfit = {Verdict.RETURNED, Verdict.REJECTED}
    if document.state in {DocumentState.SUBMITTED, DocumentState.APPROVED, *FINAL_STATES}:
        unfit.add(Verdict.DRAFT)
    fit = [number for number, verdict in verdicts_on(session, document, editions).items() if verdict not in unfit]
    year = shared_row(session, Cycle, document.cycle_id).fiscal_year
    later = (plan.id for plan, cycle in UNIT_PLANS.of(session, document.unit) if cycle.fiscal_year > year)
    deferrals = [decision.id for decision in DECISIONS.of(session, document.id) if decision.outcome == Outcome.DEFER]
    made = select(Observation.id).where(Observation.document_id == document.id, Observation.decision_id.in_(deferrals))
    postponed = session.scalars(made) if deferrals else ()
    return Answerers(document.id, tuple(sorted(fit, reverse=True)), frozenset(later), frozenset(postponed))
