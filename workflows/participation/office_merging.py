"""Merges a duplicate office into a target office.

The target takes over the duplicate's statistical measures, partnership commitments, committee seats and survey links.
Submitted editions, invitations and past replies keep the old name.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter

from sqlalchemy import exists, func, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.data.measures import transfer_measures
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.organization.models import ActingOrder, Position, PositionAppointment, Unit
from saanphaen.workflows.organization.permissions import OWNER_ROLES, PlanningOfficeAccess
from saanphaen.workflows.organization.positions.corrections import apply_corrections
from saanphaen.workflows.organization.structure.office_listener import announce_offices
from saanphaen.workflows.organization.structure.undone_imports import is_undone_office
from saanphaen.workflows.participation.committees.models import Seat
from saanphaen.workflows.participation.partnerships.models import Commitment
from saanphaen.workflows.participation.stakeholders.commands import lock_entry
from saanphaen.workflows.participation.stakeholders.errors import MergeRefused, StakeholderChanged
from saanphaen.workflows.participation.stakeholders.models import Profile
from saanphaen.workflows.participation.stakeholders.queries import provinces_of
from saanphaen.workflows.participation.stakeholders.register import CONTACT_FIELDS, PROFILE_FIELDS
from saanphaen.workflows.participation.surveys.models import SurveyInvitee
from saanphaen.workflows.plans.content.linking.merged_offices import merged_items
from saanphaen.workflows.plans.content.linking.offices import find_draft_plans
from saanphaen.workflows.plans.content.storage.cache import get_working_content


def possible_duplicates(session: Session, unit: str, now: dt.datetime) -> dict[str, str]:
    """Return the names of the offices that a unit may merge into another, by code.

    Only the head may end positions. The candidates are therefore closed offices, and offices without staff that were
    added through the stakeholder register.
    """
    positions = select(Position.code).where(Position.unit == Unit.code).correlate(Unit)
    has_staff = positions.join(PositionAppointment).exists() | positions.join(ActingOrder).exists()
    # `added_for` is the unit that added the office to its register. `owes_data` marks an office that must supply data
    # for the plan.
    is_own_entry = (Profile.added_for != "") & ~has_staff & ~Unit.owes_data
    offices = (
        select(Unit.code, Unit.name_th)
        .outerjoin(Profile)
        .where(Unit.parent.in_(provinces_of(session, unit, now)), (Unit.parent == unit) | (Profile.added_for == unit))
        .where(Unit.merged_into.is_(None), ~is_undone_office(), Unit.closed_at.is_not(None) | is_own_entry)
        .order_by(Unit.name_order)
    )
    return {row.code: row.name_th for row in session.execute(offices)}


def can_merge(session: Session, duplicate: Unit, target: Unit) -> bool:
    """Return whether the target is another office of the same province that can own the duplicate's records."""
    is_neighbour = duplicate.code != target.code and duplicate.parent == target.parent
    return is_neighbour and (target.kind in OWNER_ROLES or not _is_owner(session, duplicate.code))


def merge_counts(session: Session, duplicate: Unit, target: Unit) -> dict[str, int]:
    """Count what a merge would move: the items of draft plans by kind, measures, commitments, seats and links."""
    contents = (get_working_content(session, plan) for plan in find_draft_plans(session, duplicate.parent or ""))
    counts = Counter(str(item.body.kind) for content in contents for item in merged_items(content, duplicate, target))
    invited = session.scalars(select(SurveyInvitee.survey_id).filter_by(unit=target.code)).all()
    conditions = {
        "measure": Measure.owner == duplicate.code,
        "commitment": (Commitment.partner_code == duplicate.code) | (Commitment.owner_code == duplicate.code),
        "seat": Seat.reference == duplicate.code,
        "survey_link": (SurveyInvitee.unit == duplicate.code) & SurveyInvitee.survey_id.not_in(invited),
    }
    for kind, condition in conditions.items():
        counts[kind] = session.scalar(select(func.count()).where(condition)) or 0
    return counts


def merge_offices(uow: UnitOfWork, unit: str, duplicate_code: str, target_code: str) -> None:
    """Close a duplicate office. The target takes over its references, and any details that the target lacks."""
    session = uow.session
    register, target = lock_entry(uow, unit, target_code)
    PlanningOfficeAccess.of(session, uow.actor, uow.now).require_write(unit)
    session.refresh(target)
    if target.closed_at or duplicate_code not in possible_duplicates(session, unit, uow.now):
        raise StakeholderChanged(field="duplicate")
    duplicate = register.offices.get(duplicate_code)
    if duplicate is None or not can_merge(session, duplicate, target):
        raise MergeRefused(field="kept")
    entries = register.entry(target), register.entry(duplicate)
    details = {field: getattr(entries[0], field) or getattr(entries[1], field) for field in ("sector", *PROFILE_FIELDS)}
    reason = f"รวม{duplicate.name_th}เข้ากับ{target.name_th}"
    register.write(uow, target, details, reason=reason)
    register.write(uow, duplicate, dict.fromkeys(("sector", *CONTACT_FIELDS), ""), reason=reason)
    closing = {"closed_at": duplicate.closed_at or uow.now, "merged_into": target_code}
    apply_corrections(session, duplicate, closing, reason=reason, actor=uow.actor, now=uow.now)
    _move_references(uow, duplicate_code, target_code)
    announce_offices(uow, register.province)


def _is_owner(session: Session, code: str) -> bool:
    owns = exists().where(Measure.owner == code) | exists().where(Commitment.owner_code == code)
    return bool(session.scalar(select(owns)))


def _move_references(uow: UnitOfWork, duplicate: str, target: str) -> None:
    session = uow.session
    session.execute(update(Unit).filter_by(merged_into=duplicate).values(merged_into=target))
    session.execute(update(Commitment).filter_by(partner_code=duplicate).values(partner_code=target))
    session.execute(update(Commitment).filter_by(owner_code=duplicate).values(owner_code=target))
    session.execute(update(Seat).filter_by(reference=duplicate).values(reference=target))
    invited = session.scalars(select(SurveyInvitee.survey_id).filter_by(unit=target)).all()
    links = update(SurveyInvitee).filter_by(unit=duplicate).where(SurveyInvitee.survey_id.not_in(invited))
    session.execute(links.values(unit=target))
    transfer_measures(session, duplicate, target, actor=uow.actor, now=uow.now)
