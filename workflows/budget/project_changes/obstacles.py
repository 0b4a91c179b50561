"""Says why the money of a pending change cannot move today, and what a signed order has left uncovered.

The ledger accepts contracts, payments and recalls as facts, even against a reservation. Money that was free when a
change was sent can therefore be gone when the change is decided.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.errors import FallUnexplained, InsufficientFunds
from saanphaen.workflows.budget.ledger.funds import why_not_give
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.project_changes.compensation import debt_of
from saanphaen.workflows.budget.project_changes.errors import (
    DebtFell,
    DecidedTooLate,
    LeftoverGone,
    MoneyGone,
    YearOver,
)
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.values import ProjectChangeProposal
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.paper_records.recording import LETTER_DATE_FIELD


def gains_by_activity_id(session: Session, change: ProjectChange) -> dict[int | None, int]:
    """Return the gains and losses of the activities that exist, and of the free funds under None."""
    ids: dict[str | None, int | None] = {
        uid: activity.id for uid, activity in activities_of(session, change.year_id).items()
    }
    ids[None] = None
    return {ids[uid]: gain for uid, gain in change.proposal.amounts.items() if uid in ids}


def losses_by_activity_id(session: Session, change: ProjectChange) -> dict[int | None, int]:
    """Return what each giver gives."""
    return {activity_id: -gain for activity_id, gain in gains_by_activity_id(session, change).items() if gain < 0}


def why_year_is_over(position: YearPosition, proposal: ProjectChangeProposal) -> YearOver | None:
    """Refuse to move money once the year end is recorded, because the receiver could not use it."""
    return YearOver(limit=position.last_day) if proposal.moved and position.has_year_end else None


def why_not_move_money(session: Session, change: ProjectChange, decided_on: dt.date) -> DomainError | None:
    """Return why a pending change cannot be approved or transferred.

    Reservations do not count. Otherwise two requests would block each other when the money suffices for one. It does
    not check permission.
    """
    proposal = change.proposal
    if not proposal.moved:
        return None
    position = load_year_position(session, change.year_id)
    if refusal := why_year_is_over(position, proposal):
        return refusal
    if lack := why_not_give(position, losses_by_activity_id(session, change), may_use_reserved=True):
        return lack if isinstance(lack, FallUnexplained) else _money_gone(lack)
    if proposal.compensation and (debt := debt_of(session, proposal.compensation)) < proposal.compensation.amount:
        return DebtFell(baht=format_baht(debt))
    if decided_on > position.last_day:
        return DecidedTooLate(field=LETTER_DATE_FIELD, limit=position.last_day)
    return None


def _money_gone(lack: InsufficientFunds) -> DomainError:
    refusal_type = MoneyGone if lack.facts["name"] else LeftoverGone
    return refusal_type(name=lack.facts["name"], baht=format_baht(int(str(lack.facts["missing"]))))


def uncovered_givers(session: Session, change: ProjectChange) -> list[tuple[str, int]]:
    """Return the name and the shortfall of each giver that lacks money since an applied change.

    The free funds have an empty name.
    """
    position = load_year_position(session, change.year_id)
    givers = []
    for activity_id, loss in losses_by_activity_id(session, change).items():
        if activity_id is None:
            free_funds = position.outside_activities
            name, missing = "", -(free_funds.available or 0) - free_funds.reserved
        else:
            name = position.activity_names[activity_id]
            missing = position.projects[position.activity_projects[activity_id]].excess
        if missing > 0:
            givers.append((name, min(loss, missing)))
    return givers
