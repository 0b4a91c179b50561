"""Lists the consultation rounds whose opinions planners can already answer.

In a round, organisations and the public comment on a draft plan. The plan has no task until the comment period closes,
so the inbox lists these rounds separately.
"""

from __future__ import annotations

from typing import Final, NamedTuple

from sqlalchemy import select

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.workflows.participation.opinions.listing import answer_progress
from saanphaen.workflows.plans.editions.lifecycle import includes_planner_group
from saanphaen.workflows.plans.models import Consultation, Cycle, Document
from saanphaen.workflows.plans.states import FINAL_STATES, PlanLevel

_MAX_ROUNDS: Final = 10


class OpenConsultation(NamedTuple):
    """A round whose minutes are recorded and whose comment period is still open."""

    consultation: Consultation
    document: Document
    cycle: str
    unanswered: int


def open_consultations(read: Reading, user: SignedIn) -> list[OpenConsultation]:
    """Return the rounds of a planner's unit that have unanswered opinions, but no answering task yet."""
    unit = user.capacity.unit if user.capacity else ""
    # Only a user whose current position writes the unit's plan sees the list.
    if not unit or not any(includes_planner_group(user.actor.groups, level, unit) for level in PlanLevel):
        return []
    query = (
        select(Consultation, Document, Cycle.code)
        .join(Document, Document.id == Consultation.document_id)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .where(Document.unit == unit, Document.state.not_in(FINAL_STATES), Consultation.closed_at.is_(None))
        .where(Consultation.held_on.is_not(None), Consultation.window_closes_at > read.now)
    )
    rounds = []
    for consultation, document, cycle in read.session.execute(query.order_by(Consultation.id).limit(_MAX_ROUNDS)).all():
        answered, total = answer_progress(read.session, [consultation.id])[consultation.id]
        if answered < total:
            rounds.append(OpenConsultation(consultation, document, cycle, total - answered))
    return rounds
