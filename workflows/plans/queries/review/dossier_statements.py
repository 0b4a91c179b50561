"""The statements that read dossiers. Each takes the IDs of `plans`, and most take a row `limit`."""

from __future__ import annotations

from typing import Final

from sqlalchemy import Integer, bindparam, exists, func, select

from workflows.plans.editions.required_files import COMMITTEE, INVITING
from workflows.plans.models import (
    IS_COUNTED,
    Attendance,
    Consultation,
    Decision,
    Document,
    Edition,
    Invitation,
    LeftOutStep,
    Opinion,
    PlanFile,
    Sending,
)
from workflows.plans.states import Presence, Subject

_PLANS: Final = bindparam("plans", type_=Document.id.type, expanding=True)
_LIMIT: Final = bindparam("limit", type_=Integer())
_ROUND_IDS: Final = select(Consultation.id).where(Consultation.document_id.in_(_PLANS))
_BY_ANSWER: Final = (Opinion.consultation_id, Opinion.disposition)
_BY_ROUND: Final = (Consultation.id, Consultation.document_id, Consultation.edition_number)
_INVITATION_SKIPPED: Final = exists().where(
    LeftOutStep.business_key == Document.plan_key,
    Document.id == Consultation.document_id,
    LeftOutStep.instance_id == Consultation.process_instance_id,
    LeftOutStep.element_id == INVITING,
)

FILES: Final = (
    select(PlanFile, Edition.number)
    .outerjoin(Edition, Edition.id == PlanFile.edition_id)
    .where(PlanFile.document_id.in_(_PLANS))
    .order_by(PlanFile.id)
    .limit(_LIMIT)
)
DECISIONS: Final = (
    select(Decision)
    .where(Decision.document_id.in_(_PLANS), Decision.subject == Subject.PLAN)
    .order_by(Decision.id)
    .limit(_LIMIT)
)
SENDINGS: Final = (
    select(Sending)
    .where(Sending.document_id.in_(_PLANS), Sending.reason != "")
    .where((Sending.element_id != COMMITTEE) | (Sending.missing == ""))  # That reason is shown with the missing files.
    .order_by(Sending.id)
    .limit(_LIMIT)
)
ROUNDS: Final = (
    select(Consultation).where(Consultation.document_id.in_(_PLANS)).order_by(Consultation.round).limit(_LIMIT)
)
ATTENDANCE: Final = (
    select(Attendance.consultation_id, func.count())
    .where(Attendance.consultation_id.in_(_ROUND_IDS), Attendance.presence != Presence.ABSENT)
    .group_by(Attendance.consultation_id)
)
ANSWERS: Final = (
    select(*_BY_ANSWER, func.count())
    .where(Opinion.consultation_id.in_(_ROUND_IDS), IS_COUNTED)
    .group_by(*_BY_ANSWER)
    .order_by(*_BY_ANSWER)
)
SIGNED_INVITATIONS: Final = (
    select(*_BY_ROUND, func.min(Invitation.invited_at))
    .join(Invitation, Invitation.consultation_id == Consultation.id)
    .where(Consultation.document_id.in_(_PLANS), ~_INVITATION_SKIPPED)
    .group_by(*_BY_ROUND)
    .order_by(Consultation.id)
    .limit(_LIMIT)
)
