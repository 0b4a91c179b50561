"""Invites offices to propose projects, and closes the call.

Each invitation has its own process instance, so a call works with any version of the plan's diagram.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Task, UnitOfWork
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.units import units_below
from saanphaen.workflows.plans.content.call.intake import find_intake, get_calling_plan, open_intake
from saanphaen.workflows.plans.content.call.process import INVITATION, PROPOSE_PROJECTS
from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.models import ContentAssignment
from saanphaen.workflows.plans.content.ownership.assigned_parts import NO_POSITION, PROPOSER_ROLES
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.rules.process_contracts import COLLECT_PROPOSALS
from saanphaen.workflows.plans.states import intake_key
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding

_CLOSED_REASON: Final = "ปิดรับข้อเสนอโครงการแล้ว"
_INVITED_AGAIN_REASON: Final = "เจ้าหน้าที่แผนเชิญให้เสนอโครงการใหม่"


@dataclass(frozen=True, slots=True)
class SendingRights:
    """What a sender may send besides revisions, which need no invitation."""

    may_add: bool  # whether it may send new and declined proposals
    may_resend: bool  # whether it may send the proposals that it has withdrawn
    task: Task | None = None  # an office's open task


def invitable_offices(read: UnitOfWork, plan: Document) -> dict[str, str]:
    """Return the names of the province's agencies, districts and local governments that have staff, by position."""
    names = {
        group(PROPOSER_ROLES[office.kind], office.code): office.name_th
        for office in units_below(read.session, [plan.unit])
        if office.kind in PROPOSER_ROLES
    }
    staffed = filter_filled_positions(read.session, names, read.now)
    return {position: name for position, name in names.items() if position in staffed}


def invitations_of(session: Session, intake: Document) -> Sequence[ContentAssignment]:
    """Return the invitations of an open call, including those of the offices that have finished."""
    query = select(ContentAssignment).filter_by(document_id=intake.id).order_by(ContentAssignment.uid)
    return session.scalars(query.where(ContentAssignment.position != NO_POSITION)).all()


def sending_rights(read: UnitOfWork, intake: Document, position: str) -> SendingRights:
    """Return the rights of an office's position, or those of the planners if `position` is empty.

    An office adds proposals until it finishes its task. It can send a withdrawn one again until the call closes.
    """
    if not position:
        return SendingRights(may_add=True, may_resend=True)
    invitation = read.session.get(ContentAssignment, (intake.id, position))
    task = INVITATION.open_task(read, invitation, PROPOSE_PROJECTS) if invitation else None
    return SendingRights(may_add=task is not None, may_resend=invitation is not None, task=task)


def invite(uow: UnitOfWork, plan_key: str, positions: Collection[str], *, due: dt.date, note: str = "") -> int:
    """Give offices the task of proposing projects. An open task is replaced if its date or note differs.

    Return how many offices got a task. One that already has the same task is skipped.

    Raises:
        NotAuthorized: The actor is not one of the plan's writers.
        ContentRefused: A position is not in `invitable_offices`.
    """
    intake = open_intake(uow, plan_key)
    if not set(positions) <= invitable_offices(uow, intake).keys():
        raise ContentRefused(f"Expected staffed offices of {intake.unit}, but got another.", field="offices")
    invited_count = 0
    for position in dict.fromkeys(positions):
        variables = {"plan": plan_key, "position": position, "due": due.isoformat(), "request": note}
        if earlier := uow.session.get(ContentAssignment, (intake.id, position)):
            task = INVITATION.open_task(uow, earlier, PROPOSE_PROJECTS)
            if task and variables.items() <= uow.tasks.get(task.id).variables.items():
                continue
            _withdraw(uow, earlier, _INVITED_AGAIN_REASON)
        invitation = ContentAssignment(document_id=intake.id, uid=position, position=position)
        INVITATION.start(uow, invitation, intake.unit, intake.title, variables)
        invited_count += 1
    return invited_count


def finish_proposing(uow: UnitOfWork, plan_key: str, position: str) -> bool:
    """Complete an office's task, and return whether it was still open.

    Raises:
        DraftsUnsent: The office has drafts that it could no longer send afterwards.
    """
    intake = get_document(uow.session, intake_key(plan_key))
    invitation = uow.session.get(ContentAssignment, (intake.id, position))
    return invitation is not None and INVITATION.complete(uow, invitation, PROPOSE_PROJECTS, {})


def close_call(uow: UnitOfWork, plan_key: str) -> bool:
    """End the offices' tasks. Drafts and proposals stay, and a writer of the plan can invite offices again.

    Return whether any office was still invited.
    """
    plan = get_calling_plan(uow, plan_key, lock=True)
    intake = find_intake(uow.session, plan)
    was_open = bool(intake and invitations_of(uow.session, intake))
    _close(plan, uow)
    return was_open


def with_call(binding: Binding[Document]) -> Binding[Document]:
    """Extend the binding of provincial plans, so that the call closes with its step or with the plan."""
    effects = {**binding.effects, COLLECT_PROPOSALS: ActionEffects(completed=_close_with_step)}
    return replace(binding, effects=effects, ended=_close_with_plan)


def _close_with_step(acting: ActorContext, plan: Document, _event: engine.events.TaskCompleted) -> None:
    engine.before_commit(acting.session, (COLLECT_PROPOSALS, plan.id), partial(_close, plan))


def _close_with_plan(acting: ActorContext, plan: Document, _event: engine.events.InstanceEnded) -> None:
    """Mark the invitations, whose tasks the job `PartsOfEndedPlans` then ends."""
    if intake := find_intake(acting.session, plan):
        acting.session.execute(update(ContentAssignment).filter_by(document_id=intake.id).values(position=NO_POSITION))


def _close(plan: Document, uow: UnitOfWork) -> None:
    if intake := find_intake(uow.session, plan):
        for invitation in invitations_of(uow.session, intake):
            _withdraw(uow, invitation, _CLOSED_REASON)


def _withdraw(uow: UnitOfWork, invitation: ContentAssignment, reason: str) -> None:
    INVITATION.stop(uow, invitation, reason)
    uow.session.delete(invitation)
    uow.session.flush()
