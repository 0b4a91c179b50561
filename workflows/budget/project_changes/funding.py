"""Reserves the funds of a project change, and later frees them or applies the change.

An activity id of None means the year's free funds. Callers hold the year's lock.
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Final

from saanphaen.workflows.budget.ledger import funds
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.command_support import lock_year, log_year_event
from saanphaen.workflows.budget.ledger.contracts.values import MovedShare, ShareKey
from saanphaen.workflows.budget.ledger.models import BudgetYear, ContractShare
from saanphaen.workflows.budget.ledger.states import LedgerAction, MovementKind
from saanphaen.workflows.budget.project_changes.compensation import (
    checked_compensation,
    compensated_shares,
    compensating_activity,
    debt_of,
    excess_over,
)
from saanphaen.workflows.budget.project_changes.errors import ChangeOutdated
from saanphaen.workflows.budget.project_changes.models import ChangeDecision, ProjectChange
from saanphaen.workflows.budget.project_changes.notifications import notify_requester
from saanphaen.workflows.budget.project_changes.obstacles import gains_by_activity_id, losses_by_activity_id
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

_LOWERED_TO_DEBT: Final = "ลดเงินชดเชยให้เท่ากับยอดค้างชำระ"  # "The compensation is lowered to the amount owed."


def lock_compensated_contract(uow: Context, year: BudgetYear, proposal: ProjectChangeProposal) -> None:
    """If a change pays a contract that lapsed in an earlier year, lock that year and check the contract again."""
    if compensation := proposal.compensation:
        lock_year(uow, compensation.year_id)
        checked_compensation(uow.session, year, compensation.activity_id, compensation.amount)


def reserve(uow: Context, change: ProjectChange) -> None:
    """Make a change pending, and hold all the money that it takes."""
    funds.reserve_funds(uow, change.year_id, change.reference, losses_by_activity_id(uow.session, change))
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
    moves = list(_plan_transfers(gains_by_activity_id(uow.session, change)))
    funds.move_funds(
        uow, year.id, moves, reference=change.reference, basis=transfer_order.reference, on=transfer_order.dated
    )
    if change.proposal.compensation:
        move_contract_shares(uow, year, change, change.proposal.compensation)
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


def move_contract_shares(uow: Context, year: BudgetYear, change: ProjectChange, compensation: Compensation) -> None:
    """Let an applied compensation continue the lapsed contracts, as far as they are owed and it does not do so yet.

    Payments are not recorded by contract, so the contracts that were signed last are taken to be the unpaid ones.
    """
    lapsed_year = load_year_position(uow.session, compensation.year_id)
    shares = lapsed_year.contracts.shares_of(lapsed_year.settled_with(compensation.activity_id))
    gains = Counter(change.proposal.projects[-1].amounts)
    debt = debt_of(uow.session, compensation)
    for _contract, move in compensated_shares(uow.session, change):
        gains[move.target.activity_uid] -= move.amount
        debt -= move.amount
    on = change.effective_on
    assert on is not None
    for share in sorted(shares, key=lambda share: share.contract.terms.signed_on, reverse=True):
        remaining = share.contract.shares[share.key]
        for uid in gains:
            if (amount := min(remaining, gains[uid], debt)) > 0:
                target = ShareKey(year.fiscal_year, uid)
                _append_moved_share(uow, share.contract.id, MovedShare(share.key, target, amount, on))
                remaining -= amount
                gains[uid] -= amount
                debt -= amount


def lower_to_debt(uow: Context, change: ProjectChange, compensation: Compensation) -> bool:
    """Lower an applied compensation's contract shares to today's debt, and release the money that this frees.

    Return whether anything changed.
    """
    session = uow.session
    debt = debt_of(session, compensation)
    activity = compensating_activity(session, change)
    compensated = compensated_shares(session, change)
    cut_total = remaining = max(0, sum(move.amount for _contract, move in compensated) - debt)
    for contract, move in sorted(compensated, key=lambda pair: pair[0].terms.signed_on):
        if cut := min(remaining, move.amount):
            _append_moved_share(uow, contract.id, move._replace(amount=-cut))
            remaining -= cut
    if cut_total:
        log_year_event(uow, change.year_id, LedgerAction.CONTRACT_AMENDED, activity.name, -cut_total)
    position = load_year_position(session, change.year_id)
    free = 0 if position.has_year_end else position.activities[activity.id].available or 0
    released = max(0, min(excess_over(session, change, debt), free))
    moves = [funds.Move(activity.id, None, released, MovementKind.RELEASE)] if released else []
    funds.move_funds(uow, change.year_id, moves, basis=_LOWERED_TO_DEBT)
    return bool(cut_total or released)


def _append_moved_share(uow: Context, contract_id: int, move: MovedShare) -> None:
    uow.session.add(
        ContractShare(
            version_id=contract_id,
            fiscal_year=move.target.fiscal_year,
            activity_uid=move.target.activity_uid,
            amount=move.amount,
            lapsed_year=move.source.fiscal_year,
            lapsed_uid=move.source.activity_uid,
            moved_on=move.day,
        )
    )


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
