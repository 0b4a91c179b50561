"""Derives what became of each budget: payments, commitments, the year end and excesses."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Collection, Sequence
from itertools import accumulate

from saanphaen.workflows.budget.ledger.balances.lapses import YearEndAmounts, YearEndDecision, YearEndRule
from saanphaen.workflows.budget.ledger.balances.positions import YearPosition, add_amount, sum_positions
from saanphaen.workflows.budget.ledger.balances.project_row_history import projects_with_rows
from saanphaen.workflows.budget.ledger.balances.whole_projects import (
    keep_known_excesses,
    limit_activities,
    set_whole_projects,
    whole_project_year_end,
)
from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending
from saanphaen.workflows.budget.ledger.reconciliation import (
    SpendingFigure,
    UnattributedSpending,
    deduct_overlap,
    is_report_outdated,
)
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.fiscal_years import fiscal_year_start


def derive_spending(year: YearPosition) -> None:
    """Complete the positions of a year whose budgets and facts are set, and add up the totals."""
    for position in (*year.activities.values(), year.pool, year.unassigned):
        position.returned = position.recorded_return + position.recalled
    _set_spending(year)
    _set_year_end(year)
    for activity_id in year.disagreements:
        year.activities[activity_id].disputes = 1
    _set_unreported(year)
    _set_excesses(year)
    _set_unknown_contracts(year)
    for key, whole in year.whole_projects.items():
        if key == whole.key:
            limit_activities(year, whole)
    year.total = sum_positions([*year.spending_positions.values(), year.pool, year.unassigned])
    for project_id, activity_ids in year.project_activities.items():
        year.projects[project_id] = sum_positions(year.spending_positions_of(activity_ids).values())


def _date_spending(year: YearPosition) -> dt.date | None:
    """Set `spending_days`, and return the median date of the spending figures, weighted by budget."""
    amounts: Counter[dt.date] = Counter()
    from_reports = {key for key, figure in year.figures.items() if figure.report_id or key not in year.imported}
    dated_apart = from_reports | year.whole_projects.keys()
    for activity_id in dated_apart:
        source = year.whole_projects.get(activity_id) or year.figures[activity_id]
        amounts[source.as_of] += year.activities[activity_id].budget or 0
    for assigned in year.lines.get(StatementKind.SPENDING, ()):
        replaced = [portion.amount for key, portion in assigned.portions.items() if key in dated_apart]
        amount = assigned.line.amount - sum(replaced)
        if amount or not replaced:
            amounts[assigned.line.as_of or year.statements[StatementKind.SPENDING].as_of] += abs(amount)
    days = year.spending_days = sorted(amounts)
    sums = accumulate(amounts[day] for day in days)
    total = amounts.total()
    return next((day for day, running_total in zip(days, sums, strict=True) if 2 * running_total >= total), None)


def _set_spending(year: YearPosition) -> None:
    """Set each activity's spending from the figure that counts, and add the rest to the unassigned money."""
    year.figures = dict(year.imported)
    remainders = [remainder for remainder in year.unattributed if remainder.paid or remainder.committed]
    rows = projects_with_rows(year.lines.get(StatementKind.SPENDING, ()), year.activity_projects)
    in_rows = {key for row in rows.values() for key in row.activity_ids}
    for activity_id in sorted({*year.imported, *year.reported, *year.contracts.by_activity}):
        imported = year.imported.get(activity_id)
        if year.has_office_figures(activity_id):
            # A project's row holds the spending of its activities, so no other line can contain it.
            _apply_office_figures(year, activity_id, () if activity_id in in_rows else remainders)
        elif imported and (imported.paid is None) != (imported.committed is None) and year.has_several_sheets:
            year.figures[activity_id] = year.spending_of(activity_id).on().figure  # An earlier sheet may fill the gap.
    for activity_id, figure in year.figures.items():
        year.activities[activity_id].committed = figure.committed
        year.activities[activity_id].paid = figure.paid
    set_whole_projects(year, rows)
    day = _date_spending(year)
    for name in ("committed", "paid"):
        for remainder in year.unattributed:
            add_amount(year.unassigned, name, getattr(remainder, name))
        if day and getattr(year.unassigned, name) is not None:
            year.dates[name] = day


def _apply_office_figures(year: YearPosition, activity_id: int, remainders: Sequence[UnattributedSpending]) -> None:
    """Set the figure of an activity that has reports or contracts, and note any disagreement.

    After the year end, sheets stop showing the commitments that have lapsed, so their totals contradict nothing.
    """
    year.unassigned.committed = year.unassigned.paid = 0
    spending = year.spending_of(activity_id)
    imported = year.imported.get(activity_id)
    figure, disagreement = spending.on(compare_totals=not (year.year_end or year.activities[activity_id].lapsed))
    last_day = spending.last_office_day or figure.as_of
    if is_report_outdated(remainders, activity_id, figure._replace(as_of=last_day), imported):
        return
    year.figures[activity_id] = figure
    if spending.shares and not spending.figures:
        year.figures[activity_id] = figure._replace(as_of=_day_of_shares(year, spending, figure.as_of))
    deduct_overlap(remainders, activity_id, figure, imported)
    if disagreement:
        year.disagreements[activity_id] = disagreement


def _day_of_shares(year: YearPosition, spending: ActivitySpending, last_change: dt.date) -> dt.date:
    """Return the date of a figure that has only contracts: their last change, or the day on which they began to count.

    They count from the year's first day, or from the date of its budget if that is earlier. The result is therefore
    never in the future, even in a year that has not begun.
    """
    first_day = fiscal_year_start(spending.shares[0].key.fiscal_year)
    if last_change > first_day:
        return last_change
    changes = (day for share in spending.shares for day in share.contract.days if day <= first_day)
    return max(min(first_day, year.dates.get("budget", first_day)), *changes)


def year_end_amounts(year: YearPosition, decision: YearEndDecision) -> dict[int | None, YearEndAmounts]:
    """Return what a decision carries over and lets lapse, by the keys of `year_end_positions`.

    Spending on shared or unassigned lines is withheld from the lapses of the activities without a figure, in their
    order, so that the year's lapse is right even before those lines are divided. Likewise, a recall is withheld from
    the lapses of the activities that share its line.
    """
    rule = YearEndRule(decision, year.last_day, year.carry_until)
    positions = year.year_end_positions
    outside = positions[None]
    outside_figure = SpendingFigure(min(decision.first_day, year.carry_until), outside.stated_committed, outside.paid)
    undivided = max(0, outside_figure.used + outside.returned - (outside.budget or 0))
    recalled, sharing_ids = year.shared_recalls
    results: dict[int | None, YearEndAmounts] = {}
    for key, money in positions.items():
        if key in year.whole_projects:
            results[key] = whole_project_year_end(year, year.whole_projects[key], rule)
            continue
        spending = ActivitySpending([outside_figure] if key is None else ())
        if key in year.figures and year.figures[key].is_stated:
            spending = year.spending_of(key)
        amounts = rule.amounts(key, max(0, money.unpaid - money.returned), spending)
        is_unknown = money.paid is None or (money.stated_committed is None and key in year.reported)
        withheld = min(undivided, amounts.lapsed - amounts.lapsed_contract) if is_unknown else 0
        undivided -= withheld
        is_undecided = amounts.is_undecided and money.unpaid > withheld
        results[key] = amounts._replace(lapsed=amounts.lapsed - withheld, withheld=withheld, is_undecided=is_undecided)
    recalled = min(recalled, undivided)
    for key in year.spending_positions_of(sorted(sharing_ids & year.activities.keys())):  # An excerpt has only some.
        amounts = results[key]
        withheld = min(recalled, amounts.lapsed - amounts.lapsed_contract)
        recalled -= withheld
        results[key] = amounts._replace(lapsed=amounts.lapsed - withheld, withheld=amounts.withheld + withheld)
    return results


def _set_year_end(year: YearPosition) -> None:
    """Derive the lapses, charge what exceeds the pool to the unassigned money, and end lapsed commitments."""
    positions = year.spending_positions
    for position in (*positions.values(), year.unassigned):
        position.stated_committed = position.committed
    if year.year_end:
        for activity_id, amounts in year_end_amounts(year, year.year_end).items():
            position = year.pool if activity_id is None else positions[activity_id]
            position.carried = amounts.carried
            position.lapsed = amounts.lapsed
            position.lapsed_contract = amounts.lapsed_contract
            if activity_id and amounts.is_undecided and amounts.disagreement:
                year.undecided.add(activity_id)
    pool = year.pool
    for name in ("lapsed", "returned"):
        # Recalled leftover money stays missing from the pool, even if a request has reserved it.
        excess = min(getattr(pool, name), max(0, -(pool.available or 0) - min(pool.reserved, pool.recalled)))
        add_amount(pool, name, -excess)
        add_amount(year.unassigned, name, excess)
    year.leftover = max(0, min(year.leftover - pool.reserved, pool.available or 0))
    for key, position in (*positions.items(), (0, year.unassigned)):
        if position.lapsed and position.committed:
            uncovered = max(0, position.committed - position.outstanding - position.lapsed)
            if whole := year.whole_projects.get(key):
                uncovered = max(uncovered, _known_lack(year, whole.activity_ids))
            # A shortfall has no budget that could lapse. A year end from an earlier version keeps its amounts.
            shortfall = uncovered if year.year_end and position is not year.unassigned else 0
            position.committed = min(position.committed, max(0, position.outstanding) + shortfall)


def _known_lack(year: YearPosition, activity_ids: Collection[int]) -> int:
    """Return the commitments of some activities that their own budgets do not cover."""
    activities = (year.activities[key] for key in activity_ids)
    return sum(max(0, (money.committed or 0) - max(0, money.outstanding)) for money in activities)


def _set_unreported(year: YearPosition) -> None:
    """Set the budget that has no payment figure.

    Shared and unassigned spending lines reduce the year's unreported total, but not that of any activity.
    """
    unassigned = year.unassigned
    unreported_total = 0
    covered = 0
    for position in year.spending_positions.values():
        if position.paid is None:
            position.unreported = max(0, position.outstanding - (position.committed or 0))
            unreported_total += position.unreported
    with_report_only = year.figures.keys() - year.imported.keys() - year.whole_projects.keys()
    budget_with_report_only = sum(year.activities[key].budget or 0 for key in with_report_only)
    spending_lines = year.lines.get(StatementKind.SPENDING, ()) if unreported_total or unassigned.budget else ()
    for line in spending_lines:
        if line.line.paid is not None:
            overlap = max(0, min(budget_with_report_only, line.remainder))
            budget_with_report_only -= overlap
            covered += line.remainder - overlap + sum(year.activities[key].unreported for key in line.portions)
    covered = max(covered, (unassigned.paid or 0) + (unassigned.committed or 0))
    unassigned.unreported = max(
        -unreported_total, (unassigned.budget or 0) - unassigned.lapsed - unassigned.returned - covered
    )
    if unassigned.paid is not None:
        year.pool.paid = 0


def _set_excesses(year: YearPosition) -> None:
    """Name the spending that each budget does not cover. One activity's free money never hides another's lack."""
    wholes = [whole for key, whole in year.whole_projects.items() if key == whole.key]
    for position in (*year.activities.values(), *(whole.money for whole in wholes), year.unassigned):
        excess = (position.committed or 0) + position.unreported - position.outstanding
        if excess <= 0:
            continue
        if position.budget is None or position is year.unassigned:
            position.unmatched = excess
            continue
        overpaid = min(excess, max(0, -position.outstanding))
        position.paid_from_lapse = min(overpaid, position.lapsed)
        position.overspent = overpaid - position.paid_from_lapse
        position.shortfall = excess - overpaid
    for whole in wholes:
        keep_known_excesses(whole.money, [year.activities[key] for key in whole.activity_ids])


def _set_unknown_contracts(year: YearPosition) -> None:
    """Set the unpaid budget whose contracts are unknown because the imported sheet lists only payments.

    An office's report gives the contracts of its own activities, but not those of the other rows.
    """
    if any(remainder.line.line.committed is not None for remainder in year.unattributed):
        return
    without_report = (
        position
        for key, position in year.spending_positions.items()
        if position.committed is None
        or (key in year.whole_projects and not year.whole_projects[key].spending.knows_commitments)
    )
    for position in (*without_report, year.unassigned):
        position.unknown_contracts = (
            position.outstanding + position.excess - (position.committed or 0) - position.unreported
        )
