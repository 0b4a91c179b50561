"""Changes the money that activities request. All arithmetic is in whole satang, so parts add up to their total."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from fractions import Fraction

from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money, Stage

Activities = Sequence[Item[Activity]]


def requested_amounts(activities: Activities, year: int | None = None) -> list[Money]:
    """Return the requested amounts of one year, or of all years."""
    return [amount for activity in activities for amount in activity.body.money if _is_requested(amount, year)]


def requested_total(activities: Activities, year: int | None = None) -> int:
    """Return the sum of the requested amounts."""
    return sum(amount.satang for amount in requested_amounts(activities, year))


def rounded(satang: Fraction, step: int) -> int:
    """Round to the nearest multiple of `step`. A half rounds up."""
    return (2 * satang + step) // (2 * step) * step


def apportion(total: int, weights: Sequence[int], step: int = 1) -> list[int]:
    """Split a multiple of `step` in proportion to the weights. The largest remainders get the steps left over."""
    weights = weights if any(weights) else [1] * len(weights)
    steps = total // step
    total_weight = sum(weights)
    shares = [divmod(steps * weight, total_weight) for weight in weights]
    left_over = steps - sum(share for share, _remainder in shares)
    raised = set(sorted(range(len(shares)), key=lambda index: -shares[index][1])[:left_over])
    return [(share + (index in raised)) * step for index, (share, _remainder) in enumerate(shares)]


def with_totals(activities: Activities, totals: Mapping[int, int | None], step: int = 1) -> list[Item[Activity]]:
    """Scale the existing amounts of some years so that they add up to each year's total. None removes them."""
    shares = {
        year: iter(apportion(total or 0, [amount.satang for amount in requested_amounts(activities, year)], step))
        for year, total in totals.items()
    }
    changed = []
    for activity in activities:
        money = []
        for amount in activity.body.money:
            if amount.stage is not Stage.ASKED or amount.year not in totals:
                money.append(amount)
            elif totals[amount.year] is not None:
                money.append(replace(amount, satang=next(shares[amount.year])))
        changed.append(replace(activity, body=replace(activity.body, money=tuple(money))))
    return changed


def with_stated_total(project: Project, before: Activities, after: Activities) -> Project:
    """Update a project's stated total if it agreed with its activities. A total that differed is kept."""
    return (
        replace(project, stated_total=requested_total(after))
        if project.stated_total == requested_total(before)
        else project
    )


def _is_requested(amount: Money, year: int | None) -> bool:
    return amount.stage is Stage.ASKED and year in (None, amount.year)
