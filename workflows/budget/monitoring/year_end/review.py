"""Says when the planners prepare a year end, and asks them to review one that later figures contradict."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger import follow_up
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.project_changes.compensation import compensations, debt_under, excess_over


def has_last_quarter_begun(year: BudgetYear, today: dt.date) -> bool:
    """Return whether it is 1 July of the fiscal year or later, when the planners prepare the year end."""
    return today >= follow_up.last_day(year).replace(month=7, day=1)


def excess_compensations(
    session: Session, year: BudgetYear, position: YearPosition, *, nothing_lapses: bool = False
) -> dict[int, int]:
    """Return the satang by which each activity's compensation exceeds what its lapsed contract still owes.

    Money that the compensating project has since given up no longer counts. `nothing_lapses` gives the excesses
    that would remain without the year end.
    """
    excesses = {}
    compensated = compensations(session, year.unit, year.fiscal_year)
    for activity_id, change in compensated.items():
        if activity_id not in position.activities or change.proposal.compensation is None:
            continue
        owed = 0 if nothing_lapses else debt_under(session, position, activity_id, compensated)
        if excess := excess_over(session, change, owed):
            excesses[activity_id] = excess
    return excesses


def update_review_task(uow: UnitOfWork, year: BudgetYear) -> None:
    """Keep a task open while a locked year's lapses are outdated or undecided, or a compensation is too high."""
    position = load_year_position(uow.session, year.id)
    needs_decision = position.outdated_lapses or position.undecided
    if needs_decision or (position.settled and excess_compensations(uow.session, year, position)):
        follow_up.ask_for_review(uow, year)
    else:
        follow_up.close_reentries(uow, year, {follow_up.REVIEW_YEAR_END.name})
