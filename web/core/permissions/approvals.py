"""What needs a second person: who may approve it, what waits for whoever is signed in, and how one is asked."""

from __future__ import annotations

from collections.abc import Collection

from flask import flash
from flask_babel import gettext as _
from flask_login import current_user

from engine import Draft, DraftState, ObstacleCode, RepairPlan, RepairRefused, UnitOfWork
from web.core.composition import Reading, composition, reading, transact
from workflows.organization.approvals.change_queries import find_changes
from workflows.organization.approvals.models import ChangeRequest
from workflows.organization.authority import administers
from workflows.organization.safeguards.two_person_rule import acts_alone
from workflows.processes.repairs import (
    RepairRequested,
    approve_request,
    as_it_stands,
    ask_for_repair,
    request_of,
    requests,
    same_request,
)
from workflows.simulation.test_runs.scenarios import set_aside


def may_approve(*authors: str | None) -> bool:
    """Tell whether the signed-in person may approve what these have made: a second one, unless there is one alone."""
    return composition().settings.single_administrator or current_user.person_id not in authors


def may_approve_repair(read: Reading, author: str) -> bool:
    """Tell whether the signed-in person may approve a repair: the one who asked only while there is nobody else."""
    return author != current_user.person_id or acts_alone(read.session, author)


def approve_draft(
    uow: UnitOfWork, draft_id: int, *, revision: int, note: str = "", confirmed: Collection[str] = ()
) -> Draft:
    """Approve a proposal; going back to an earlier version sets the scenarios aside that it undoes.

    Raises:
        NotAuthorized: The actor proposed or edited it, and is not the only administrator.
        DeploymentRejected: The gate refuses it by now.
    """
    if uow.proposals.goes_back_to(draft_id) is not None:
        set_aside(uow, draft_id)
    single = composition().settings.single_administrator
    return uow.proposals.approve(draft_id, revision=revision, note=note, single=single, confirmed=confirmed)


def waiting_proposals(read: Reading) -> list[Draft]:
    """Return the proposals that wait for the signed-in person, the newest first; none for who is no administrator."""
    if not administers(current_user.all_groups):
        return []
    return [
        draft for draft in read.drafts.find(states=[DraftState.PROPOSED]) if may_approve(*read.drafts.authors(draft.id))
    ]


def waiting_repairs(read: Reading) -> list[RepairRequested]:
    """Return the repairs that wait for the signed-in person, the newest first; none for who is no administrator."""
    if not administers(current_user.all_groups):
        return []
    found = (asked for asked in requests(read.session, waiting=True) if may_approve_repair(read, asked.asked_by))
    return [asked for asked in found if as_it_stands(read, asked).is_waiting]


def waiting_acts(read: Reading) -> list[ChangeRequest]:
    """Return the other acts that wait for the signed-in person, the newest first; none for who is no administrator."""
    if not administers(current_user.all_groups):
        return []
    return [asked for asked in find_changes(read.session, waiting=True) if may_approve_repair(read, asked.asked_by)]


def ask_second_person(plan: RepairPlan, reason: str) -> RepairRequested:
    """Ask another administrator for a repair; where there is one alone it is done at once, and the history says so.

    Raises:
        RepairRefused: Something is in the way already; nobody is asked.
    """

    def act(uow: UnitOfWork) -> RepairRequested:
        request = ask_for_repair(uow, plan, reason=reason)
        if request.is_waiting and acts_alone(uow.session, uow.actor.id):
            approve_request(uow, request.id, revision=plan.revision)
            return request_of(uow.session, request.id)
        return request

    try:
        verdict = composition().engine.preview_repair(plan)
        if any(one.code is not ObstacleCode.SUSPENDED for one in verdict.obstacles):  # that one only makes it wait
            raise RepairRefused(verdict)  # noqa: TRY301 (told like one that the act itself meets)
        request = transact(act)
    except RepairRefused:  # perhaps because the same form came twice at the same moment
        with reading() as read:
            done = same_request(read.session, plan, reason=reason, person=current_user.person_id, now=read.now)
        if done is None:
            raise
        request = done
    if request.is_waiting:
        flash(_("Nothing has changed yet. Another administrator has been asked to approve it."), "due")
    else:
        flash(_("Done. See the history for details."), "done")
    return request
