"""Handles two-person approval: who may approve, which requests are waiting, and how to request a repair.

Three things need a second administrator: a proposal (a new version of a process), a repair (a manual change to a
running instance) and a change request (any other administrative change).
"""

from __future__ import annotations

from flask import flash
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Draft, DraftState, ObstacleCode, RepairPlan, RepairRefused, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, transact
from saanphaen.workflows.organization.approvals.changes import requests_to_answer
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.safeguards.two_person_rule import is_exempt_from_approval
from saanphaen.workflows.processes.repairs import (
    RepairRequested,
    approve_request,
    ask_for_repair,
    get_repair_request,
    list_repair_requests,
    with_current_state,
)


def may_approve(*authors: str | None) -> bool:
    """Return whether the user may approve these authors' work. Self-approval needs `single_administrator`."""
    return composition().settings.single_administrator or current_user.person_id not in authors


def may_approve_repair(read: Reading, author: str) -> bool:
    """Return whether the user may approve a repair. Its requester may do so only if nobody else can."""
    return author != current_user.person_id or is_exempt_from_approval(read.session, author)


def waiting_proposals(read: Reading) -> list[Draft]:
    """Return the proposals that the user may approve, newest first. Only administrators have any."""
    if not administers(current_user.all_groups):
        return []
    return [
        draft for draft in read.drafts.find(states=[DraftState.PROPOSED]) if may_approve(*read.drafts.authors(draft.id))
    ]


def waiting_repairs(read: Reading) -> list[RepairRequested]:
    """Return the pending repairs that the user may approve, newest first. Only administrators have any."""
    if not administers(current_user.all_groups):
        return []
    approvable = (
        request
        for request in list_repair_requests(read.session, waiting=True)
        if may_approve_repair(read, request.asked_by)
    )
    return [request for request in approvable if with_current_state(read, request).is_waiting]


def waiting_change_requests(read: Reading) -> list[ChangeRequest]:
    """Return the change requests that the user may approve, newest first."""
    return requests_to_answer(read.session, current_user.person_id, current_user.all_groups, read.now)


def request_repair_approval(plan: RepairPlan, reason: str) -> RepairRequested:
    """Ask another administrator to approve a repair.

    If there is no other administrator, the repair is applied at once, and the history records that.

    Raises:
        RepairRefused: The preview finds an obstacle, so no request is created.
    """

    def submit_request(uow: UnitOfWork) -> RepairRequested:
        request = ask_for_repair(uow, plan, reason=reason)
        if request.is_waiting and is_exempt_from_approval(uow.session, uow.actor.id):
            approve_request(uow, request.id, revision=plan.revision)
            return get_repair_request(uow.session, request.id)
        return request

    verdict = composition().engine.preview_repair(plan)
    # A suspended instance only delays the repair.
    if any(obstacle.code is not ObstacleCode.SUSPENDED for obstacle in verdict.obstacles):
        raise RepairRefused(verdict)
    request = transact(submit_request)
    # "due" and "done" are the warning and success styles of a flashed message.
    if request.is_waiting:
        flash(_("Nothing has changed yet. Another administrator has been asked to approve it."), "due")
    else:
        flash(_("Done. See the history for details."), "done")
    return request
