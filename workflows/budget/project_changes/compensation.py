"""Finds the lapsed contracts that a later year can compensate, each at most once.

A contract has lapsed if its budget expired before it was paid. A compensation is a project change that pays it from a
later year's budget.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import (
    BudgetPosition,
    YearPosition,
    load_year_position,
    load_year_positions,
)
from saanphaen.workflows.budget.ledger.contracts.values import Contract, MovedShare
from saanphaen.workflows.budget.ledger.models import BudgetYear, Movement, YearActivity, YearEnd, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.ledger.states import MovementKind
from saanphaen.workflows.budget.project_changes.errors import NotCompensable
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.values import ChangeState, Compensation
from saanphaen.workflows.core import fiscal_years


class LapsedContract(NamedTuple):
    """An activity whose budget lapsed while it still owed `amount` satang."""

    fiscal_year: int
    project: YearProject
    activity: YearActivity
    amount: int
    name: str  # The project's name if the debt is that of all the activities that a sheet's row covers.


class CompensationOptions(NamedTuple):
    """How the lapsed contracts of a year can be compensated."""

    requested: dict[int, ProjectChange]  # By the id of the lapsed activity.
    fiscal_year: int  # The year that would pay.
    year_id: int | None  # None if the ledger lacks that year, or the person cannot request a change in it.


def compensation_options(
    session: Session, year: BudgetYear, access: BudgetAccess, today: dt.date
) -> CompensationOptions:
    """Return the compensations that were requested for a year, and the year in which a person can request more."""
    paying_year = max(year.fiscal_year + 1, fiscal_years.fiscal_year(today))
    year_id = None
    if access.may_write(year.unit) or access.offices:
        year_id = session.scalar(
            select(BudgetYear.id).filter_by(unit=year.unit, fiscal_year=paying_year).where(access.years())
        )
    return CompensationOptions(compensations(session, year.unit, year.fiscal_year), paying_year, year_id)


def compensations(session: Session, unit: str, after: int) -> dict[int, ProjectChange]:
    """Return the pending and applied compensations of the years after a fiscal year, by the lapsed activity's id."""
    query = select(ProjectChange).join(BudgetYear).where(BudgetYear.unit == unit, BudgetYear.fiscal_year > after)
    changes = session.scalars(query.where(ProjectChange.state.in_((ChangeState.PENDING, ChangeState.APPLIED))))
    return {change.proposal.compensation.activity_id: change for change in changes if change.proposal.compensation}


def lapsed_contracts(
    session: Session, year: BudgetYear, access: BudgetAccess | None = None
) -> dict[int, LapsedContract]:
    """Return the uncompensated lapsed contracts of a unit's earlier years, by activity id.

    An office that may not read the whole year gets only the contracts of its own projects.
    """
    earlier_year_ids = select(BudgetYear.id).where(
        BudgetYear.unit == year.unit, BudgetYear.fiscal_year < year.fiscal_year
    )
    has_year_end = BudgetYear.id.in_(select(YearEnd.year_id)) | BudgetYear.id.in_(
        select(Movement.year_id).filter_by(kind=MovementKind.CONTRACT_LAPSE)
    )
    if not (year_ids := session.scalars(earlier_year_ids.where(has_year_end)).all()):
        return {}
    positions = load_year_positions(session, year_ids)
    debtors = [
        (position, key)
        for position in positions.values()
        for key, money in position.spending_positions.items()
        if money.lapsed_contract
    ]
    if not debtors:
        return {}
    compensated = compensations(
        session, year.unit, min(fiscal_years.fiscal_year(old.last_day) for old, _key in debtors)
    )
    amounts = {}
    for position, key in debtors:
        open_id = next((other for other in position.settled_with(key) if other not in compensated), None)
        if open_id and (debt := debt_under(session, position, open_id, compensated)):
            amounts[open_id] = debt
    query = (
        select(BudgetYear.fiscal_year, YearProject, YearActivity)
        .join_from(BudgetYear, YearProject)
        .join(YearActivity, YearActivity.project_id == YearProject.id)
        .where(YearActivity.id.in_(amounts))
    )
    if access and not access.may_read(year.unit):
        query = query.where(YearProject.owner.in_(access.offices))
    rows = session.execute(query.order_by(BudgetYear.fiscal_year, YearActivity.id)).all()
    return {
        activity.id: LapsedContract(
            fiscal_year,
            project,
            activity,
            amounts[activity.id],
            project.name if activity.id in positions[activity.year_id].whole_projects else activity.name,
        )
        for fiscal_year, project, activity in rows
    }


def debt_under(
    session: Session, position: YearPosition, activity_id: int, compensated: Mapping[int, ProjectChange]
) -> int:
    """Return the debt that a compensation under an activity's id can pay.

    The activities that a project's row covers have one debt, of which the compensations for the others pay a part.
    """
    others = (
        compensated[key] for key in position.settled_with(activity_id) if key != activity_id and key in compensated
    )
    paid_by_others = sum(_amount_after_lowering(session, change) for change in others)
    return max(0, position.spending_position(activity_id).lapsed_contract - paid_by_others)


def _amount_after_lowering(session: Session, change: ProjectChange) -> int:
    amount = change.proposal.compensation.amount if change.proposal.compensation else 0
    return amount - _compensating_money(session, change).released if change.state == ChangeState.APPLIED else amount


def _compensating_money(session: Session, change: ProjectChange) -> BudgetPosition:
    return load_year_position(session, change.year_id).activities[compensating_activity(session, change).id]


def checked_compensation(
    session: Session, year: BudgetYear, activity_id: int, amount: int, access: BudgetAccess | None = None
) -> Compensation:
    """Return a compensation that a year may still make, or raise `NotCompensable`."""
    contract = lapsed_contracts(session, year, access).get(activity_id)
    if contract is None or not 0 < amount <= contract.amount:
        raise NotCompensable(field="amount" if contract else "target")
    activity = contract.activity
    return Compensation(activity.year_id, contract.fiscal_year, activity.id, contract.name, contract.amount, amount)


def debt_of(session: Session, compensation: Compensation) -> int:
    """Return what the lapsed contracts of a compensation still owe today."""
    year = session.get_one(BudgetYear, compensation.year_id)
    compensated = compensations(session, year.unit, year.fiscal_year)
    return debt_under(session, load_year_position(session, year.id), compensation.activity_id, compensated)


def compensating_activity(session: Session, change: ProjectChange) -> YearActivity:
    """Return the activity that an applied compensation has added."""
    uid = change.proposal.projects[-1].after.activities[-1].uid
    return session.scalars(select(YearActivity).filter_by(year_id=change.year_id, uid=uid)).one()


def compensated_shares(session: Session, change: ProjectChange) -> list[tuple[Contract, MovedShare]]:
    """Return the parts of lapsed contracts that an applied compensation pays today."""
    activity_ids = select(YearActivity.id).where(
        YearActivity.year_id == change.year_id, YearActivity.uid.in_(change.proposal.projects[-1].amounts)
    )
    shares = load_year_position(session, change.year_id).contracts.shares_of(session.scalars(activity_ids).all())
    return [
        (share.contract, move._replace(amount=amount))
        for share in shares
        for move, amount in share.contract.moved()
        if move.target == share.key
    ]


def excess_over(session: Session, change: ProjectChange, debt: int) -> int:
    """Return by how much a compensation exceeds a debt. Money that its project has since given up does not count."""
    amount = change.proposal.compensation.amount if change.proposal.compensation else 0
    if amount > debt and change.state == ChangeState.APPLIED:
        money = _compensating_money(session, change)
        amount = min(amount, (money.budget or 0) - money.returned - money.lapsed)
    return max(0, amount - debt)
