"""Finds the plans of a cycle that have open remarks, and the status of the remarks of decisions.

A remark (`Observation`) is a reviewer's comment that the planners must answer. A `Carrying` records that it was carried
over to a later plan.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection

from sqlalchemy import exists, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.models import Carrying, Cycle, CycleUnit, Document, Observation
from saanphaen.workflows.plans.queries.remarks import RemarkStatus
from saanphaen.workflows.plans.rules.plan_types import remarks_in_family
from saanphaen.workflows.plans.states import CarriedBy, RemarkState


def plans_with_open_remarks(
    session: Session, cycle: Cycle, visibility: Visibility, *, after: str, limit: int
) -> list[Document]:
    """Return a page of the visible plans with an open remark that was made on them or is due in them."""
    concerns_plan = or_(
        Observation.document_id == Document.id,
        Observation.due_fiscal_year <= cycle.fiscal_year,
        exists()
        .where(Carrying.observation_id == Observation.id, Carrying.document_id == Document.id)
        .correlate_except(Carrying),
    )
    has_open_remark = exists().where(
        Observation.unit == Document.unit, Observation.state == RemarkState.OPEN, concerns_plan
    )
    has_open_remark = has_open_remark.where(remarks_in_family(cycle.kind))
    query = (
        select(Document)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(Document.cycle_id == cycle.id, Document.unit > after, visibility.of_units(), has_open_remark)
    )
    return list(session.scalars(query.order_by(Document.unit).limit(limit)))


def remark_statuses_by_decision(
    session: Session, units: Collection[str], decisions: Collection[int]
) -> dict[int | None, dict[str, RemarkStatus]]:
    """Return the current status of the decisions' remarks, by decision id and remark text."""
    carried = exists().where(Carrying.observation_id == Observation.id, Carrying.why != CarriedBy.ANNOUNCEMENT)
    query = select(Observation.decision_id, Observation.text, Observation.state, carried)
    statuses: dict[int | None, dict[str, RemarkStatus]] = defaultdict(dict)
    for decision, text, state, is_carried in session.execute(
        query.where(Observation.unit.in_(units), Observation.decision_id.in_(decisions))
    ):
        unanswered = RemarkStatus.CARRIED if is_carried else RemarkStatus.OPEN
        statuses[decision][text] = unanswered if state == RemarkState.OPEN else RemarkStatus.ANSWERED
    return statuses
