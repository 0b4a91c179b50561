"""Scores a flagged item: True if the problem occurred or the opportunity was used, and None until that is known."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from typing import Final

from workflows.core.fiscal_years import fiscal_month_end, fiscal_year
from workflows.monitoring import indicators
from workflows.monitoring.signals.facts import Facts, Project
from workflows.monitoring.signals.models import SignalItem
from workflows.monitoring.signals.states import UNIT, Rule

_FINAL_GAP: Final = 5  # percentage points; the units are closer together at the end of the year
_LAST_WEEK: Final = dt.timedelta(days=7)


def outcome_of(rule: str, item: SignalItem, facts: Facts) -> bool | None:
    """Return the outcome of an item."""
    missed = False if facts.today > facts.month_end(12) else None
    if rule == Rule.NEEDS:
        return item.outcome or missed  # a person records the project
    if rule == Rule.OFF_PACE:
        return _still_behind(item, facts)
    if item.key == UNIT:
        return _ended_behind(facts, "used" if rule == Rule.NOT_CONTRACTED else "paid")
    project = facts.projects[int(item.key)]
    if rule == Rule.LEFTOVER:
        return True if (project.money.budget or 0) > item.first_evidence["budget"] else missed
    if rule == Rule.SLIPPING:
        return _unfinished(project, fiscal_month_end(fiscal_year(item.raised_on), 12))
    return _money_left(rule, project, item.first_evidence["budget"]) if facts.settled else None


def _money_left(rule: str, project: Project, budget: int) -> bool | None:
    money = project.money
    if rule == Rule.CARRY_OVER:
        return True if money.carried or money.lapsed else None if money.paid is None else False
    if money.paid is None and not money.lapsed:
        return None
    used = (money.paid or 0) + (money.committed or 0) + money.lapsed_contract
    return (budget - used) * 10 > budget


def _ended_behind(facts: Facts, measure: str) -> bool | None:
    report, end = facts.national, facts.month_end(12)
    if report is None or facts.today <= end or report.as_of < end - _LAST_WEEK:
        return None
    standing = report.standing(facts.unit, measure)
    return standing.median - standing.percent >= _FINAL_GAP if standing else None


def _unfinished(project: Project, deadline: dt.date) -> bool | None:
    status = project.status
    if status and status.finished_on:
        return status.finished_on > deadline
    return True if not project.followed or (status and (status.closed or status.as_of >= deadline)) else None


def _still_behind(item: SignalItem, facts: Facts) -> bool | None:
    """Judge by the first value after the one that raised the warning."""
    for one in (one for one in facts.indicators if one.uid == item.key):
        for count, point in enumerate(one.actuals, 1):
            if point.year > item.first_evidence["year"]:
                state = replace(one, year=point.year, actuals=one.actuals[:count]).state
                return {indicators.State.BEHIND: True, indicators.State.ON_TRACK: False}.get(state)
    return None
