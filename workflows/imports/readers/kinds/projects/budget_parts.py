"""Divides a project's budget among the activities that its rows list."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from saanphaen.workflows.imports.readers.kinds.projects.budgets import RowMoney
from saanphaen.workflows.imports.readers.kinds.projects.records import ActivityLine


def budget_parts(activities: Sequence[ActivityLine], project: RowMoney) -> list[ActivityLine]:
    """Return the activities with their amounts in the project's years, one for each name and place.

    There are none if an amount has no certain year, or if the activities have more in some year than the project.
    """
    years = [year for year, amount in project.years.items() if amount]
    parts: dict[tuple[str, str | None], ActivityLine] = {}
    for activity in activities:
        money = {year: amount for year, amount in activity.money.items() if amount}
        if activity.total and not money:
            if len(years) != 1:
                return []
            money = {years[0]: activity.total}
        earlier = parts.setdefault((activity.name, activity.place), replace(activity, money={}, total=None))
        summed = {year: (earlier.money.get(year) or 0) + amount for year, amount in money.items()}
        parts[activity.name, activity.place] = replace(earlier, money={**earlier.money, **summed})
    listed_years = {year for part in parts.values() for year in part.money}
    fits = all(
        sum(part.money.get(year) or 0 for part in parts.values()) <= (project.years.get(year) or 0)
        for year in listed_years
    )
    return list(parts.values()) if fits else []
