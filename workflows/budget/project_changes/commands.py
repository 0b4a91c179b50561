"""Sends and withdraws project changes.

A change is a request to edit, cancel or fund projects of a budget year, which committees (bodies) must approve. A
command locks the process instance first, and then the year.
"""

from __future__ import annotations

from collections.abc import Callable

from sqlalchemy import func, select

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import checked_text, lock_year
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.project_changes import funding
from saanphaen.workflows.budget.project_changes.approval_routes import (
    highest_authority,
    position_for_change_step,
    table_inputs,
)
from saanphaen.workflows.budget.project_changes.decisions import CHANGE
from saanphaen.workflows.budget.project_changes.errors import ChangeClosed, FormOutdated
from saanphaen.workflows.budget.project_changes.models import ChangedProject, ProjectChange
from saanphaen.workflows.budget.project_changes.notifications import change_title
from saanphaen.workflows.budget.project_changes.proposals import (
    ChangeRequest,
    build_change_proposal,
    requesting_position,
)
from saanphaen.workflows.budget.project_changes.queries import readable_change
from saanphaen.workflows.budget.project_changes.values import BODIES, ChangeState, digest
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.payloads import dump_payload
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.structure.installation_scope import is_external, planner_of


def why_not_withdraw_change(
    access: BudgetAccess, year: BudgetYear, change: ProjectChange
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot withdraw a change. It checks permission."""
    return _why_not_manage(access, year, change) or (None if change.state == ChangeState.PENDING else ChangeClosed())


def why_not_send_again(
    access: BudgetAccess, year: BudgetYear, change: ProjectChange
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot correct a change and send it again. Only an unsuccessful one can be.

    It checks permission.
    """
    is_unsuccessful = change.state not in {ChangeState.PENDING, ChangeState.APPLIED}
    return _why_not_manage(access, year, change) or (None if is_unsuccessful else ChangeClosed())


def send_change(
    uow: UnitOfWork, request: ChangeRequest, *, preview_digest: str = "", replaces: int | None = None
) -> ProjectChange:
    """Store a request with its hash, reserve its funds and start its process.

    `preview_digest` identifies what the user confirmed. `replaces` is the id of an unsuccessful change that this one
    corrects.
    """
    session = uow.session
    access = budget_access_of(uow)
    if replaces:
        earlier = _lock_change(uow, replaces, why_not_send_again)
        if earlier.year_id != request.year_id:
            raise BudgetNotFound(change_id=replaces)
        CHANGE.stop(uow, earlier, "แก้ไขและส่งคำขอใหม่แล้ว")
    year = lock_year(uow, request.year_id)
    proposal = build_change_proposal(session, access, request)
    if preview_digest and preview_digest != digest(proposal):
        raise FormOutdated
    funding.lock_compensated_contract(uow, year, proposal)
    last_number = session.scalar(select(func.max(ProjectChange.number)).where(ProjectChange.year_id == year.id))
    change = ProjectChange(
        year_id=year.id,
        number=(last_number or 0) + 1,
        content=dump_payload(proposal),
        sha256=digest(proposal),
        state=ChangeState.PENDING,
        instance_id="",
        requester=requesting_position(year, access),
        recorded_by=uow.actor.id,
        recorded_at=uow.now,
    )
    session.add(change)
    session.flush()
    session.add_all(ChangedProject(change_id=change.id, uid=difference.after.uid) for difference in proposal.projects)
    funding.reserve(uow, change)
    _start_process(uow, year, change)
    session.flush()
    return change


def withdraw_change(uow: UnitOfWork, change_id: int, reason: str) -> None:
    """Withdraw a pending change and free its funds."""
    change = _lock_change(uow, change_id, why_not_withdraw_change)
    reason = checked_text(reason, "reason", required=True)
    funding.close(uow, change, ChangeState.WITHDRAWN, reason)
    CHANGE.withdraw(uow, change, reason)
    note_withdrawal(uow, "change-request", change_id, reason)


def lower_compensation(uow: UnitOfWork, change_id: int) -> bool:
    """Lower a transferred compensation to what is owed today. Return whether it was higher."""
    change = _lock_change(uow, change_id, lambda access, year, _change: access.why_not_write(year.unit))
    compensation = change.proposal.compensation
    if compensation is None or change.state != ChangeState.APPLIED:
        return False
    lock_year(uow, compensation.year_id)
    return funding.lower_to_debt(uow, change, compensation)


def _why_not_manage(access: BudgetAccess, year: BudgetYear, change: ProjectChange) -> NotAuthorized | None:
    if access.may_write(year.unit) or change.requester in access.groups:
        return None
    return NotAuthorized("Only the planning office or the requester may do this.", act="change_project")


def _lock_change(
    uow: UnitOfWork, change_id: int, why_not: Callable[[BudgetAccess, BudgetYear, ProjectChange], Exception | None]
) -> ProjectChange:
    """Lock a change's instance and its year, and return the change unless `why_not` refuses."""
    access = budget_access_of(uow)
    change, year = readable_change(uow.session, change_id, access)
    uow.instances.hold(change.instance_id)
    lock_year(uow, year.id)
    uow.session.refresh(change)
    if refusal := why_not(access, year, change):
        raise refusal
    return change


def _start_process(uow: UnitOfWork, year: BudgetYear, change: ProjectChange) -> None:
    """Start the approval process. The planners get the tasks of bodies that have no staff in this installation."""
    planner = planner_of(year.unit)
    proposal = change.proposal
    variables = table_inputs(year.unit, proposal.case, proposal.moved)
    variables |= {
        "authority": highest_authority(proposal.route),
        "requester": change.requester,
        "sha256": change.sha256,
    }
    for step in BODIES:
        position = position_for_change_step(step, year.unit)
        is_served = not is_external(uow.session, split_group(position)[1], uow.now)
        works_here = is_served and filter_filled_positions(uow.session, [position], uow.now)
        variables[f"{step.name.lower()}_position"] = position if works_here else planner
    CHANGE.start(uow, change, year.unit, change_title(year, change), variables)
