"""Reads the dates that override a diagram's due dates: resubmission deadlines and meeting notice."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Final

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.models import IS_CURRENT_DECISION, Cycle, Decision, Document
from saanphaen.workflows.plans.records import standing_decisions
from saanphaen.workflows.plans.states import NATIONAL_BODIES, DocumentState

_RETURN_DATES: Final = (
    select(Document.plan_key, Decision.fix_by)
    .join(Document, Document.id == Decision.document_id)
    .where(Document.plan_key.in_(bindparam("keys")), Document.state != DocumentState.SUBMITTED)
    .where(Decision.body.in_(sorted(NATIONAL_BODIES)), IS_CURRENT_DECISION)
    .order_by(Decision.id)
)


def resubmission_deadline(session: Session, plan_key: str) -> dt.date | None:
    """Return the date by which a plan must be resubmitted, or None if none is set or it was resubmitted."""
    return resubmission_deadlines(session, [plan_key]).get(plan_key)


def resubmission_deadlines(session: Session, plan_keys: Collection[str]) -> dict[str, dt.date | None]:
    """Return `resubmission_deadline` for several plans. The latest decision on each plan counts."""
    rows = session.execute(_RETURN_DATES, {"keys": list(plan_keys)}) if plan_keys else ()
    return {row.plan_key: row.fix_by for row in rows}


def last_return(session: Session, document: Document) -> Decision | None:
    """Return the last decision by which a national body has returned a plan."""
    returns = (
        row for row in reversed(standing_decisions(session, document.id)) if row.outcome == DecisionOutcome.RETURN
    )
    return next((decision for decision in returns if decision.body in NATIONAL_BODIES), None)


def last_day_of_notice(session: Session, cycle: str, meeting: dt.date) -> dt.date | None:
    """Return the last day on which an invitation gives the notice that a cycle asks for."""
    days = session.scalar(select(Cycle.notice_days).where(Cycle.code == cycle))
    return meeting - dt.timedelta(days=days) if days is not None else None
