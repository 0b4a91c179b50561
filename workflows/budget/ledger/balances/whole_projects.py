"""Derives the positions of the projects for which a sheet has one row. The activities keep only their own figures."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from saanphaen.workflows.budget.ledger.balances.lapses import CarryException, YearEndAmounts, YearEndRule
from saanphaen.workflows.budget.ledger.balances.positions import (
    BudgetPosition,
    WholeProject,
    YearPosition,
    sum_positions,
)
from saanphaen.workflows.budget.ledger.balances.project_row_history import RowHistory, add_row_figures
from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending
from saanphaen.workflows.budget.ledger.contracts.whole_project import ProjectSpending


def set_whole_projects(year: YearPosition, histories: dict[int, RowHistory]) -> None:
    """Combine the rows with their activities, whose own spending must be set."""
    if not histories:
        return
    add_row_figures(histories.values(), [*year.replaced_sheets, *year.sheets], year.sheet_versions)
    for project_id, history in histories.items():
        if history.figures:
            whole = _whole_project(year, project_id, history)
            year.whole_projects |= dict.fromkeys(whole.activity_ids, whole)


def _whole_project(year: YearPosition, project_id: int, history: RowHistory) -> WholeProject:
    activity_ids = sorted(history.activity_ids)
    row = ActivitySpending(
        [figure for _day, figure in sorted(history.figures.items())],
        year.contracts.shares_of(activity_ids),
        year.contracts.shares_of(year.project_activities[project_id]),
    )
    funded_ids = [key for key in activity_ids if year.activities[key].budget] or activity_ids
    spending = ProjectSpending(row, {key: year.spending_of(key) for key in activity_ids}, funded_ids, history.parts)
    money = sum_positions(year.activities[key] for key in activity_ids)
    figure, disagreement = spending.on(compare_totals=not (year.year_end or money.lapsed))
    whole = WholeProject(project_id, activity_ids, history.statement_ids, spending, money, figure.as_of, disagreement)
    whole.has_ended = spending.has_ended
    whole.undivided_paid = (figure.paid or 0) - (money.paid or 0)
    whole.undivided = figure.used - money.used
    money.paid, money.committed = figure.paid, figure.committed
    money.disputes = bool(disagreement) + sum(key in year.disagreements for key in activity_ids)
    return whole


def whole_project_year_end(year: YearPosition, whole: WholeProject, rule: YearEndRule) -> YearEndAmounts:
    """Return what a project carries over and lets lapse as one line.

    If the row arrived after the year end was recorded, the planners' decisions about its activities still hold.
    """
    limits = {
        key: money.budget - money.returned
        for key in whole.activity_ids
        if (money := year.activities[key]).budget is not None
    }
    spending = replace(whole.spending, limits=limits)
    decision = rule.decision
    key = whole.decision_key
    if key not in decision.exceptions and (exception := _combined_exception(spending, rule)):
        decision = decision._replace(exceptions={key: exception})
    if key not in decision.disputes and _are_disputes_decided(spending, rule):
        decision = decision._replace(disputes={key: spending.closing(rule.last_day, decision.first_day).dispute})
    return rule._replace(decision=decision).amounts(key, max(0, whole.money.unpaid - whole.money.returned), spending)


def _combined_exception(spending: ProjectSpending, rule: YearEndRule) -> CarryException | None:
    """Return the project's regular carry-over, plus what the exceptions for its activities add to theirs."""
    exceptions = {key: entry for key, entry in rule.decision.exceptions.items() if key and key in spending.activities}
    if not exceptions:
        return None
    days = rule.last_day, rule.decision.first_day
    closing = spending.closing(*days).figure
    carry = carried = closing.committed or 0
    for key, exception in exceptions.items():
        own = spending.activities[key].closing(*days).figure
        paid = own.paid or 0
        regular = max(0, min(own.used, spending.limits.get(key, 0)) - paid)
        carry += exception.carry + max(0, exception.paid - paid) - regular
        carried += exception.carried - regular
    day = max(exception.day for exception in exceptions.values())
    return CarryException(day, max(0, carry), closing.paid or 0, max(0, carried))


def _are_disputes_decided(spending: ProjectSpending, rule: YearEndRule) -> bool:
    """Return whether activities' figures of the last day disagree, and the planners have decided each such case."""
    days = rule.last_day, rule.decision.first_day
    disputes = {key: dispute for key, own in spending.activities.items() if (dispute := own.closing(*days).dispute)}
    return bool(disputes) and disputes.items() <= rule.decision.disputes.items()


def keep_known_excesses(money: BudgetPosition, activities: Sequence[BudgetPosition]) -> None:
    """Raise a project's excess to that of its activities, because one's free money never hides another's lack."""
    hidden = sum(activity.overspent + activity.shortfall for activity in activities) - money.excess
    if hidden > 0:
        known_shortfall = min(money.committed or 0, sum(activity.shortfall for activity in activities))
        shortfall = max(0, min(hidden, known_shortfall - money.shortfall))
        money.shortfall += shortfall
        money.overspent += hidden - shortfall


def limit_activities(year: YearPosition, whole: WholeProject) -> None:
    """Let each activity give only what stays free if all the undivided money is its own."""
    activities = [year.activities[key] for key in whole.activity_ids]
    rooms = [max(0, (money.budget or 0) - money.returned - money.used) for money in activities]
    lapsed = whole.money.lapsed - sum(money.lapsed for money in activities)
    for money, room in zip(activities, rooms, strict=True):
        money.undivided = max(0, whole.undivided)
        money.undivided += min(lapsed, max(0, money.available or 0))
        money.own_undivided = max(0, min(room, whole.undivided - (sum(rooms) - room)))
        money.disputes = money.disputes or int(whole.disagreement is not None)
