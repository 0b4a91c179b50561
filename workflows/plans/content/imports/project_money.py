"""Converts a project's budget to spreadsheet cells, and applies imported cells to its activities.

Amounts are in satang, and yearly cells have names such as `money.2028`. A `Doubt` marks a cell that needs review, and a
project's `typed` entries keep the text of cells that could not be stored.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.money import SATANG_PER_BAHT, format_fixed_baht
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.imports.readers.values.amounts import MIN_PROJECT_SATANG, would_lose_digits
from saanphaen.workflows.plans.content.imports.lines import (
    MONEY,
    TOTAL,
    Doubt,
    ListRow,
    RowOutcome,
    Value,
    comparable_text,
)
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import AMOUNTS, Money, Stage
from saanphaen.workflows.plans.content.projects.amounts import requested_amounts, requested_total, with_totals

SOURCE: Final = "source"
EXPENSE: Final = "expense"


def money_cells(project: Project, activities: Sequence[Item[Activity]]) -> dict[str, Value]:
    """Return the cells for a project's funding source, yearly requests and total.

    A value that could not be read is returned as it was typed.
    """
    requests = _requested_amounts(*(activity.body for activity in activities))
    cells: dict[str, Value] = {
        SOURCE: "\n".join(dict.fromkeys(request.source for request in requests if request.source))
    }
    cells |= {f"{MONEY}.{year}": _sum_satang(requests, year) for year in sorted({request.year for request in requests})}
    cells[TOTAL] = _sum_satang(requests) if project.stated_total is None else project.stated_total
    return cells | {
        typed_value.field: typed_value.text
        for typed_value in project.typed
        if typed_value.field.partition(".")[0] in (MONEY, TOTAL, SOURCE)
    }


def overwrite_divided_money(
    row: ListRow, activities: Sequence[Item[Activity]], outcome: RowOutcome
) -> list[Item[Activity]]:
    """Return the activities with a row's source and amounts shared among their parts, if the user has allowed that.

    The parts keep their proportions. In a year without money, they take those of their budgets for all years.
    """
    if not (row.overwrites and activities):
        return list(activities)
    totals: dict[int, int | None] = {}
    for year, value in row.cells_by_year(MONEY).items():
        requests = requested_amounts(activities, year)
        is_divided = len(activities) > 1 or len(requests) > 1
        is_usable = f"{MONEY}.{year}" not in row.incomplete and (
            value is None or (isinstance(value, int) and value in AMOUNTS)
        )
        if is_divided and is_usable and value != _sum_satang(requests):
            totals[year] = value if isinstance(value, int) else None
            outcome.changed.add(f"{MONEY}.{year}")
    new_years = [year for year in totals if not requested_amounts(activities, year)]
    has_new_source = row.text(SOURCE) and comparable_text(row.text(SOURCE)) != comparable_text(
        outcome.before.get(SOURCE)
    )
    funded = [activity for activity in activities if requested_amounts([activity])] or activities
    prepared = {activity.uid: activity for activity in activities}
    for activity in funded:
        model = next(iter(requested_amounts([activity])), Money(year=0, satang=0, source=row.text(SOURCE)))
        weights = (replace(model, year=year, satang=requested_total([activity])) for year in new_years)
        money = (
            replace(amount, source=row.text(SOURCE)) if has_new_source and amount.stage is Stage.ASKED else amount
            for amount in sorted((*activity.body.money, *weights), key=lambda amount: amount.year)
        )
        prepared[activity.uid] = replace(activity, body=replace(activity.body, money=tuple(money)))
    is_whole_baht = not any((total or 0) % SATANG_PER_BAHT for total in totals.values())
    return with_totals(list(prepared.values()), totals, SATANG_PER_BAHT if is_whole_baht else 1)


def with_money(
    row: ListRow, project: Project, activities: Sequence[Item[Activity]], outcome: RowOutcome
) -> tuple[Project, Activity]:
    """Return a project and its only activity after applying a row's budget cells.

    Money that the plan divides among several activities or amounts is left unchanged and marked as doubtful, so
    call `overwrite_divided_money` first. Money whose cell lacks an unreadable amount is doubtful too.
    """
    activity = activities[0].body if len(activities) == 1 else Activity(name=project.name)
    is_divided = len(activities) > 1
    requests = _requested_amounts(*(activity_item.body for activity_item in activities))
    source = row.text(SOURCE) or str(outcome.before.get(SOURCE) or "")
    expense = next((request.expense for request in requests), "")
    for year, value in row.cells_by_year(MONEY).items():
        cell_name = f"{MONEY}.{year}"
        year_requests = [request for request in requests if request.year == year]
        if year_requests and cell_name in row.incomplete:
            outcome.doubts[cell_name] = (Doubt.INCOMPLETE, "")
            continue
        project = replace(
            project, typed=outcome.keep_typed(project.typed, cell_name, _flag_invalid_amount(value, cell_name, outcome))
        )
        if cell_name in outcome.doubts or value == _sum_satang(requests, year):
            continue
        if is_divided or len(year_requests) > 1:
            outcome.doubts[cell_name] = (Doubt.DIVIDED, "")
            continue
        amounts = [request for request in activity.money if request not in year_requests]
        if isinstance(value, int):
            new_request = Money(year=year, satang=value, source=source, expense=expense)
            amounts.append(replace(year_requests[0], satang=value) if year_requests else new_request)
            if 0 < value < MIN_PROJECT_SATANG:
                outcome.doubts[cell_name] = (Doubt.SMALL_AMOUNT, "")
        activity = replace(activity, money=tuple(sorted(amounts, key=lambda request: request.year)))
        outcome.changed.add(cell_name)
    if comparable_text(source) != comparable_text(outcome.before.get(SOURCE)):
        has_several_sources = len({request.source for request in requests}) > 1
        if not row.overwrites and (is_divided or has_several_sources):
            outcome.doubts[SOURCE] = (Doubt.DIVIDED, "")
        else:
            activity = _with_requested_source(activity, source)
            outcome.changed.add(SOURCE)
    requests = requests if is_divided else _requested_amounts(activity)
    # The source is stored with each amount, so it is kept as text while there is no amount.
    project = replace(project, typed=outcome.keep_typed(project.typed, SOURCE, None if requests else source))
    return _with_total(row, project, requests, outcome), activity


def _with_requested_source(activity: Activity, source: str) -> Activity:
    """Return an activity whose requested amounts have another source of funding."""
    money = (replace(amount, source=source) if amount.stage is Stage.ASKED else amount for amount in activity.money)
    return replace(activity, money=tuple(money))


def _with_total(row: ListRow, project: Project, requests: Sequence[Money], outcome: RowOutcome) -> Project:
    """Return the project with the row's total as its stated total, where one is needed.

    The total is stored if the project already states it, or if it equals neither the sum of the row's years nor the sum
    of all the project's requests.
    """
    if TOTAL not in row.cells:
        return project
    total = row.cells[TOTAL]
    if any(doubt is Doubt.INCOMPLETE for doubt, _detail in outcome.doubts.values()):
        return project
    typed = outcome.keep_typed(project.typed, TOTAL, _flag_invalid_amount(total, TOTAL, outcome))
    if not isinstance(total, int) or TOTAL in outcome.doubts:
        return replace(project, typed=typed)
    row_sum = sum(value for value in row.cells_by_year(MONEY).values() if isinstance(value, int))
    stated = None if total != project.stated_total and total in (row_sum, _sum_satang(requests)) else total
    if stated != project.stated_total or (outcome.changed and total != outcome.before.get(TOTAL)):
        outcome.changed.add(TOTAL)
    return replace(project, typed=typed, stated_total=stated)


def _flag_invalid_amount(value: Value, name: str, outcome: RowOutcome) -> str | None:
    """Mark an invalid amount as doubtful and return it as text. Return None for a valid or empty cell."""
    if value is None or (isinstance(value, int) and value in AMOUNTS):
        return None
    outcome.doubts[name] = (
        Doubt.SMALL_AMOUNT if isinstance(value, str) and would_lose_digits(value) else Doubt.UNREADABLE,
        "",
    )
    if isinstance(value, int):
        return format_fixed_baht(value)
    return str(without_exponent(value))


def _requested_amounts(*activities: Activity) -> list[Money]:
    return [amount for activity in activities for amount in activity.money if amount.stage is Stage.ASKED]


def _sum_satang(requests: Sequence[Money], year: int | None = None) -> int | None:
    amounts = [request.satang for request in requests if year in (None, request.year)]
    return sum(amounts) if amounts else None
