"""Says whether a sealed edition is in force, for the public page that checks a document."""

from __future__ import annotations

import datetime as dt
from enum import StrEnum

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import FINAL_STATES, DocumentState
from saanphaen.workflows.plans.tracking.plan_status import UPCOMING, first_day_of, status_at


class LegalForce(StrEnum):
    """How an edition stands today."""

    NOT_YET = "not_yet"  # its plan has not been announced
    UPCOMING = "upcoming"  # its plan is announced, but the period has not started
    IN_FORCE = "in_force"
    REPLACED = "replaced"  # another edition of its plan was submitted in its place
    REVISED = "revised"  # a later plan for some of the same years was announced
    VOID = "void"  # its plan has ended without an announcement


def legal_force(session: Session, document: Document, number: int, *, now: dt.datetime) -> LegalForce:
    """Return how a plan's sealed edition with this number stands."""
    if last_submitted_number(session, document) != number:
        return LegalForce.REPLACED
    if document.state != DocumentState.ANNOUNCED:
        return LegalForce.VOID if document.state in FINAL_STATES else LegalForce.NOT_YET
    cycle = session.get_one(Cycle, document.cycle_id)
    if not document.is_action_plan and _has_announced_revision(session, document, cycle):
        return LegalForce.REVISED
    is_upcoming = status_at(document.state, first_day_of(document, cycle), now) == UPCOMING
    return LegalForce.UPCOMING if is_upcoming else LegalForce.IN_FORCE


def _has_announced_revision(session: Session, document: Document, cycle: Cycle) -> bool:
    revisions = (
        select(Document.id)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .where(Document.unit == document.unit, Document.state == DocumentState.ANNOUNCED, DEVELOPMENT_CYCLE)
        .where(Cycle.fiscal_year > cycle.fiscal_year, Cycle.plan_from <= cycle.plan_to)
    )
    return bool(session.scalar(select(revisions.exists())))
