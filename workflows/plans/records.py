"""The read model of plans: each table's rows for a plan, which all parts of a page share.

A `Register` loads and caches the rows for a key. Rules that need a plan's editions, files, decisions or steps filter
these lists and run no query of their own. The registers are keyed by the ID of the plan unless they say otherwise.
Decisions, sendings (submissions), steps, invitations, attendance and dates are named tuples with the columns of their
model, so they cannot be changed.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from operator import itemgetter
from typing import Final, NamedTuple

from sqlalchemy import exists, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.registers import Register, mapped_register, plain_register
from saanphaen.workflows.plans.models import (
    Attendance,
    Consultation,
    Cycle,
    CycleDue,
    Decision,
    Document,
    Edition,
    Invitation,
    Opinion,
    PlanFile,
    PlanStep,
    Sending,
)
from saanphaen.workflows.plans.states import INTAKE_KIND, Presence


class RoundRecord(NamedTuple):
    """A consultation round with summary figures, so that most pages need not load its lists."""

    consultation: Consultation
    invited_at: dt.datetime | None  # None if nobody was invited
    # The number of attendees.
    came: int
    has_attendance: bool  # also if it only records absences
    has_opinions: bool


class UnitPlan(NamedTuple):
    """One of a unit's plans."""

    document: Document
    cycle: Cycle


_ATTENDED: Final = Attendance.consultation_id == Consultation.id
_ROUNDS: Final = select(
    Consultation,
    select(func.min(Invitation.invited_at)).where(Invitation.consultation_id == Consultation.id).scalar_subquery(),
    select(func.count()).where(_ATTENDED, Attendance.presence != Presence.ABSENT).scalar_subquery(),
    exists().where(_ATTENDED),
    exists().where(Opinion.consultation_id == Consultation.id),
).order_by(Consultation.round)

EDITIONS: Final[Register[int, Edition]] = mapped_register(
    select(Edition).order_by(Edition.number), Edition.document_id, itemgetter(0)
)
FILES: Final[Register[int, PlanFile]] = mapped_register(
    select(PlanFile).order_by(PlanFile.id), PlanFile.document_id, itemgetter(0)
)
ROUNDS: Final[Register[int, RoundRecord]] = mapped_register(
    _ROUNDS, Consultation.document_id, lambda row: RoundRecord._make(row[:-1])
)
DECISIONS: Final[Register[int, Decision]] = plain_register(
    select(Decision.__table__).order_by(Decision.id), Decision.document_id
)
SENDINGS: Final[Register[int, Sending]] = plain_register(
    select(Sending.__table__).order_by(Sending.id), Sending.document_id
)
STEPS: Final[Register[int, PlanStep]] = plain_register(
    select(PlanStep.__table__).order_by(PlanStep.id), PlanStep.document_id
)
INVITATIONS: Final[Register[int, Invitation]] = plain_register(
    select(Invitation.__table__).order_by(Invitation.id), Invitation.consultation_id
)
"""Invitations, keyed by the ID of the round."""
ATTENDANCE: Final[Register[int, Attendance]] = plain_register(
    select(Attendance.__table__).order_by(Attendance.id), Attendance.consultation_id
)
"""Attendance records, keyed by the ID of the round."""
CYCLE_DUES: Final[Register[int, CycleDue]] = plain_register(
    select(CycleDue.__table__).order_by(CycleDue.id), CycleDue.cycle_id
)
"""Due dates, keyed by the ID of the cycle."""
UNIT_PLANS: Final[Register[str, UnitPlan]] = mapped_register(
    select(Document, Cycle)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .where(Cycle.kind != INTAKE_KIND)
    .order_by(Cycle.fiscal_year, Cycle.id),
    Document.unit,
    lambda row: UnitPlan(row[0], row[1]),
)
"""Plans, keyed by the code of the unit, oldest first."""


def standing_decisions(session: Session, plan_id: int) -> list[Decision]:
    """Return the decisions on a plan that no later version has replaced, the oldest first."""
    decisions = DECISIONS.of(session, plan_id)
    replaced = {decision.corrects for decision in decisions}
    return [decision for decision in decisions if decision.id not in replaced]


def consultations(session: Session, plan_id: int) -> Sequence[Consultation]:
    """Return the rounds of consultation on a plan in their order."""
    return [record.consultation for record in ROUNDS.of(session, plan_id)]
