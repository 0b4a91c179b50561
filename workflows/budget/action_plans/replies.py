"""Tells which kinds of reply an action plan has received."""

from __future__ import annotations

from typing import NamedTuple

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.action_plans.ministries.models import AgencyPlan, MinistryAnswer
from saanphaen.workflows.budget.action_plans.screening.models import ScreeningEntry
from saanphaen.workflows.plans.models import Document, Edition


class RecordedReplies(NamedTuple):
    """Whether an action plan has at least one record of each kind."""

    has_screening: bool
    has_ministry_answers: bool
    has_agency_plans: bool


def recorded_replies(session: Session, plan: Document) -> RecordedReplies:
    """Look for the three kinds of reply in one query."""
    query = select(
        exists().where(ScreeningEntry.edition_id == Edition.id, Edition.document_id == plan.id),
        exists().where(MinistryAnswer.document_id == plan.id),
        exists().where(AgencyPlan.document_id == plan.id),
    )
    return RecordedReplies(*session.execute(query).one())
