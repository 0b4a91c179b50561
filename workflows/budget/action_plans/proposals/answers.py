"""Lets a planner return an action plan's proposals to their offices, or decline them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.action_plans.proposals.editing import require_project
from saanphaen.workflows.budget.action_plans.proposals.initial_content import lock_for_proposals
from saanphaen.workflows.budget.action_plans.proposals.withdrawal_notes import NOTE_KIND, note_key
from saanphaen.workflows.core.database.entry_notes.commands import add_note
from saanphaen.workflows.core.database.entry_notes.models import NoteAction
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.content.assignments.assign_parts import assign, assignable_offices
from saanphaen.workflows.plans.content.objects.kinds import Activity
from saanphaen.workflows.plans.content.objects.lead_offices import project_lead_offices
from saanphaen.workflows.plans.content.ownership.notifications import notify_about_part
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy
from saanphaen.workflows.plans.errors import ReasonRequired
from saanphaen.workflows.plans.models import Document


class NobodyToReturnTo(DomainError):
    """Expected a proposal whose office has staff, but nobody could receive the task; edit it instead."""

    code = "nobody_to_return_to"
    user_message = N_("A ticked project has no office with staff in the system. Edit it yourself, or decline it.")


def return_proposals(uow: UnitOfWork, plan_key: str, uids: Collection[str], *, reason: str, due: dt.date) -> int:
    """Give each proposal's office a task in which it can revise that proposal, even after the call has closed.

    Return how many were returned. One whose office already has the same task is skipped.
    """
    document = _lock(uow, plan_key, reason)
    with edit_working_copy(uow, plan_key) as copy:
        projects = {uid: require_project(copy, uid) for uid in uids}
        offices = {uid: _offices(copy, uid) for uid in uids}
    positions = _positions_by_office(uow, document)
    returned_count = 0
    for uid, project in projects.items():
        office = next((office for office in offices[uid] if office in positions), None)
        if office is None:
            raise NobodyToReturnTo(uid=uid)
        subject = f"ข้อเสนอที่ส่งกลับให้แก้ไข: {project.name}"
        if assign(uow, plan_key, uid, position=positions[office], due=due, note=reason, subject=subject):
            add_note(uow, NOTE_KIND, note_key(document.id, [office]), NoteAction.RETURNED, reason, value=project.name)
            returned_count += 1
    return returned_count


def decline_proposals(uow: UnitOfWork, plan_key: str, uids: Collection[str], *, reason: str) -> int:
    """Remove proposals from the plan, and tell their offices why. Undo restores them. Return how many were removed."""
    document = _lock(uow, plan_key, reason)
    positions = _positions_by_office(uow, document)
    with edit_working_copy(uow, plan_key) as copy:
        for uid in dict.fromkeys(uids):
            project = require_project(copy, uid)
            offices = _offices(copy, uid)
            key = note_key(document.id, offices, uid)
            add_note(uow, NOTE_KIND, key, NoteAction.DECLINED, reason, value=project.name)
            copy.remove(uid)
            facts = {"name": project.name, "reason": reason, "declined": uid}
            for office in positions.keys() & offices:
                notify_about_part(uow.session, document, positions[office], facts, instance_id=uid, now=uow.now)
    return len(set(uids))


def _lock(uow: UnitOfWork, plan_key: str, reason: str) -> Document:
    document = lock_for_proposals(uow, plan_key)
    if not reason.strip():
        raise ReasonRequired
    return document


def _offices(copy: WorkingCopy, uid: str) -> list[str]:
    activities = copy.subtree_content(uid).parts(uid, Activity)
    return [party.unit for party in project_lead_offices(require_project(copy, uid), activities) if party.unit]


def _positions_by_office(uow: UnitOfWork, document: Document) -> dict[str, str]:
    return {split_group(position)[1]: position for position in assignable_offices(uow.session, document.unit, uow.now)}
