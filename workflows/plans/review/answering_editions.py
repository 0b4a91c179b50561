"""Finds the editions (versions) of a plan that can answer a reviewer's remark.

Such an edition was written after the remark, was not sent back, and can still be approved.

A postponed edition goes to the next meeting unchanged, so it can answer the remarks of its own postponement with an
explanation.
"""

from __future__ import annotations

from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import shared_row
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.edition_status import EditionVerdict, verdicts_by_edition
from saanphaen.workflows.plans.models import Cycle, Document, Observation
from saanphaen.workflows.plans.queries.remarks import RemarkView
from saanphaen.workflows.plans.records import DECISIONS, EDITIONS, UNIT_PLANS
from saanphaen.workflows.plans.states import FINAL_STATES, DocumentState


@dataclass(frozen=True, slots=True)
class AnsweringEditions:
    """The editions of one plan that may be cited as the answer to a remark, newest first."""

    document_id: int
    numbers: tuple[int, ...]
    later_plans: frozenset[int]  # the ids of the same unit's later plans
    postponement_remark_ids: frozenset[int]  # the ids of this plan's remarks that came with a postponement

    def of(self, remark: Observation | RemarkView) -> tuple[int, ...]:
        """Return the numbers of the editions that can answer a remark made on this plan or another."""
        if remark.document_id in self.later_plans:
            return ()
        raised_on = (remark.raised_on or 0) if remark.document_id == self.document_id else 0
        first = raised_on if remark.id in self.postponement_remark_ids else raised_on + 1
        return tuple(number for number in self.numbers if number >= first)


def find_answering_editions(session: Session, document: Document) -> AnsweringEditions:
    """Return the editions that can answer remarks. Drafts do not count once the plan is submitted."""
    editions = EDITIONS.of(session, document.id)
    excluded_verdicts = {EditionVerdict.RETURNED, EditionVerdict.REJECTED}
    if document.state in {DocumentState.SUBMITTED, DocumentState.APPROVED, *FINAL_STATES}:
        excluded_verdicts.add(EditionVerdict.DRAFT)
    numbers = [
        number
        for number, verdict in verdicts_by_edition(session, document, editions).items()
        if verdict not in excluded_verdicts
    ]
    year = shared_row(session, Cycle, document.cycle_id).fiscal_year
    later = (plan.id for plan, cycle in UNIT_PLANS.of(session, document.unit) if cycle.fiscal_year > year)
    deferrals = [
        decision.id for decision in DECISIONS.of(session, document.id) if decision.outcome == DecisionOutcome.DEFER
    ]
    query = select(Observation.id).where(Observation.document_id == document.id, Observation.decision_id.in_(deferrals))
    postponed = session.scalars(query) if deferrals else ()
    return AnsweringEditions(document.id, tuple(sorted(numbers, reverse=True)), frozenset(later), frozenset(postponed))
