"""The money of a project as cells of a list, and what such cells do to its activities."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from workflows.core.money import format_fixed_baht
from workflows.core.numbers import without_exponent
from workflows.imports.readers.values.amounts import SMALL, would_be_cut
from workflows.plans.content.imports.lines import MONEY, TOTAL, Doubt, Line, Outcome, Value, compared
from workflows.plans.content.objects.kinds import Activity, Project
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.objects.values import AMOUNTS, Money, Stage

SOURCE: Final = "source"
EXPENSE: Final = "expense"


def money_cells(project: Project, activities: Sequence[Item[Activity]]) -> dict[str, Value]:
    """Return source, what is asked for year by year, and the total; what could not be read stands as typed."""
    asked = _asked(*(activity.body for activity in activities))
    cells: dict[str, Value] = {SOURCE: "\n".join(dict.fromkeys(one.source for one in asked if one.source))}
    cells |= {f"{MONEY}.{year}": _sum(asked, year) for year in sorted({one.year for one in asked})}
    cells[TOTAL] = _sum(asked) if project.stated_total is None else project.stated_total
    return cells | {
        one.field: one.text for one in project.typed if one.field.partition(".")[0] in (MONEY, TOTAL, SOURCE)
    }


def with_money(
    line: Line, project: Project, activities: Sequence[Item[Activity]], outcome: Outcome
) -> tuple[Project, Activity]:
    """Return a project and its only activity as a line leaves them; money that the plan has in parts is not touched."""
    activity = activities[0].body if len(activities) == 1 else Activity(name=project.name)
    is_divided = len(activities) > 1
    asked = _asked(*(one.body for one in activities))
    source = line.text(SOURCE) or str(outcome.before.get(SOURCE) or "")
    expense = next((one.expense for one in asked), "")
    for year, value in line.of_years(MONEY).items():
        name, of_year = f"{MONEY}.{year}", [one for one in asked if one.year == year]
        project = replace(project, typed=outcome.keep_typed(project.typed, name, _unreadable(value, name, outcome)))
        if name in outcome.doubts or value == _sum(asked, year):
            continue
        if is_divided or len(of_year) > 1:
            outcome.doubts[name] = (Doubt.DIVIDED, "")
            continue
        kept = [one for one in activity.money if one not in of_year]
        if isinstance(value, int):
            new = Money(year=year, satang=value, source=source, expense=expense)
            kept.append(replace(of_year[0], satang=value) if of_year else new)
            if 0 < value < SMALL:
                outcome.doubts[name] = (Doubt.SMALL_AMOUNT, "")
        activity = replace(activity, money=tuple(sorted(kept, key=lambda one: one.year)))
        outcome.changed.add(name)
    if compared(source) != compared(outcome.before.get(SOURCE)):
        if is_divided or len({one.source for one in asked}) > 1:
            outcome.doubts[SOURCE] = (Doubt.DIVIDED, "")
        else:
            money = (replace(one, source=source) if one.stage is Stage.ASKED else one for one in activity.money)
            activity = replace(activity, money=tuple(money))
            outcome.changed.add(SOURCE)
    asked = asked if is_divided else _asked(activity)
    project = replace(project, typed=outcome.keep_typed(project.typed, SOURCE, None if asked else source))
    return _with_total(line, project, asked, outcome), activity


def _with_total(line: Line, project: Project, asked: Sequence[Money], outcome: Outcome) -> Project:
    """Keep a total that is stated already, or is not the sum: of the line's years, or of all that the plan has."""
    if TOTAL not in line.cells:
        return project
    total = line.cells[TOTAL]
    typed = outcome.keep_typed(project.typed, TOTAL, _unreadable(total, TOTAL, outcome))
    if not isinstance(total, int) or TOTAL in outcome.doubts:
        return replace(project, typed=typed)
    of_line = sum(value for value in line.of_years(MONEY).values() if isinstance(value, int))
    stated = None if total != project.stated_total and total in (of_line, _sum(asked)) else total
    if stated != project.stated_total or (outcome.changed and total != outcome.before.get(TOTAL)):
        outcome.changed.add(TOTAL)
    return replace(project, typed=typed, stated_total=stated)


def _unreadable(value: Value, name: str, outcome: Outcome) -> str | None:
    if value is None or (isinstance(value, int) and value in AMOUNTS):
        return None
    outcome.doubts[name] = (
        Doubt.SMALL_AMOUNT if isinstance(value, str) and would_be_cut(value) else Doubt.UNREADABLE,
        "",
    )
    if isinstance(value, int):
        return format_fixed_baht(value)
    return str(without_exponent(value))


def _asked(*activities: Activity) -> list[Money]:
    return [one for activity in activities for one in activity.money if one.stage is Stage.ASKED]


def _sum(asked: Sequence[Money], year: int | None = None) -> int | None:
    amounts = [one.satang for one in asked if year in (None, one.year)]
    return sum(amounts) if amounts else None
