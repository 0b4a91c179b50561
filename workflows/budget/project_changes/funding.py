"""Reserves the funds of a project change, and later frees them or applies the change.

An activity id of None means the year's free funds. Callers hold the year's lock.
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Iterator, Mapping

from saanphaen.workflows.budget.ledger import funds
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.models import BudgetYear, ContractShare
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.project_changes.compensation import checked_compensation
from saanphaen.workflows.budget.project_changes.errors import ChangeOutdated
from saanphaen.workflows.budget.project_changes.models import ChangeDecision, ProjectChange
from saanphaen.workflows.budget.project_changes.notifications import notify_requester
from saanphaen.workflows.budget.project_changes.projects import find_project, store_difference, take_project_snapshot
from saanphaen.workflows.budget.project_changes.values import (
    ChangeState,
    Compensation,
    ProjectChangeProposal,
    ProjectDifference,
    ProjectSnapshot,
)
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.plans.content.errors import SealBroken


def lock_compensated_contract(uow: Context, year: BudgetYear, proposal: ProjectChangeProposal) -> None:
    """If a change pays a contract that lapsed in an earlier year, lock that year and check the contract again."""
    if compensation := proposal.compensation:
        lock_year(uow, compensation.year_id)
        checked_compensation(uow.session, year, compensation.activity_id, compensation.amount)


def reserve(uow: Context, change: ProjectChange) -> None:
    """Make a change pending, and hold all the money that it takes."""
    losses = {activity_id: -gain for activity_id, gain in _gains_by_activity_id(uow, change).items() if gain < 0}
    funds.reserve_funds(uow, change.year_id, change.reference, losses)
    change.state = ChangeState.PENDING
    change.note = ""


def close(uow: Context, change: ProjectChange, state: ChangeState, note: str) -> None:
    """End a change without effect."""
    change.state = state
    change.note = note
    funds.free_reservation(uow, change.year_id, change.reference)
    notify_requester(uow, change)


def apply(uow: Context, year: BudgetYear, change: ProjectChange, transfer_order: ChangeDecision) -> None:
    """Update the projects in force and move the money."""
    for difference in change.proposal.projects:
        store_difference(uow, year, difference)
    change.state = ChangeState.APPLIED
    change.effective_on = transfer_order.dated
    moves = list(_plan_transfers(_gains_by_activity_id(uow, change)))
    funds.move_funds(
        uow, year.id, moves, reference=change.reference, basis=transfer_order.reference, on=transfer_order.dated
    )
    if change.proposal.compensation:
        _move_contract_shares(uow, year, change, change.proposal.compensation)
    notify_requester(uow, change)


def ensure_current(uow: Context, change: ProjectChange) -> None:
    """Refuse a change whose content does not match its hash, or that edits something that has since been altered."""
    if hashlib.sha256(change.content.encode()).hexdigest() != change.sha256:
        raise SealBroken
    position = load_year_position(uow.session, change.year_id)
    for difference in change.proposal.projects:
        project = find_project(uow.session, change.year_id, difference.after.uid)
        if project and _conflicts(difference, take_project_snapshot(uow.session, project, position)):
            raise ChangeOutdated


def _move_contract_shares(uow: Context, year: BudgetYear, change: ProjectChange, compensation: Compensation) -> None:
    """Let the compensating project continue the lapsed contracts.

    Payments are not recorded by contract, so the contracts that were signed last are taken to be the unpaid ones.
    """
    shares = load_year_position(uow.session, compensation.year_id).contracts.by_activity.get(
        compensation.activity_id, []
    )
    gains = Counter(change.proposal.projects[-1].amounts)
    for share in sorted(shares, key=lambda share: share.contract.terms.signed_on, reverse=True):
        remaining = share.amount()
        for uid in gains:
            if amount := min(remaining, gains[uid]):
                uow.session.add(
                    ContractShare(
                        version_id=share.contract.id,
                        fiscal_year=year.fiscal_year,
                        activity_uid=uid,
                        amount=amount,
                        lapsed_year=share.key.fiscal_year,
                        lapsed_uid=share.key.activity_uid,
                        moved_on=change.effective_on,
                    )
                )
                remaining -= amount
                gains[uid] -= amount


def _conflicts(difference: ProjectDifference, snapshot: ProjectSnapshot) -> bool:
    """Return whether the project was altered, since the request, in a way that affects the change."""
    before = difference.before
    # A registered office is compared by its code, because it may have been renamed.
    is_same_office = snapshot.brief.owner in {before.brief.owner, difference.after.brief.owner} - {""}
    texts = {name: values for name, values in difference.texts.items() if name != "owner_name" or not is_same_office}
    current = {activity.uid: (activity.name, activity.budget or 0) for activity in snapshot.activities}
    return (
        (snapshot.active, snapshot.flagship) != (before.active, before.flagship)
        or (not difference.after.active and snapshot.budget != before.budget)
        or any(getattr(snapshot.brief, name) not in values for name, values in texts.items())
        or any(current.get(old.uid, ("", 0)) != (old.name, old.budget or 0) for old, _new in difference.activities)
    )


def _gains_by_activity_id(uow: Context, change: ProjectChange) -> dict[int | None, int]:
    """Return the gains and losses of the free funds and of the activities that exist."""
    ids: dict[str | None, int | None] = {
        uid: activity.id for uid, activity in activities_of(uow.session, change.year_id).items()
    }
    ids[None] = None
    return {ids[uid]: gain for uid, gain in change.proposal.amounts.items() if uid in ids}


def _plan_transfers(amounts: Mapping[int | None, int]) -> Iterator[funds.Move]:
    """Pair the losses with the gains in order, and yield a transfer for each pair."""
    needs = {activity_id: gain for activity_id, gain in amounts.items() if gain > 0}
    for source, gain in amounts.items():
        remaining = -gain
        while remaining > 0:
            target = next(iter(needs))
            amount = min(remaining, needs[target])
            yield funds.Move(source, target, amount)
            remaining -= amount
            needs[target] -= amount
            if not needs[target]:
                del needs[target]
