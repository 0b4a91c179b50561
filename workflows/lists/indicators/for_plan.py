"""Reduces series to what a plan stores: yearly values of its own area."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from decimal import Decimal
from typing import Final

from workflows.core.fiscal_years import to_buddhist_year
from workflows.lists.findings import Code, Finding
from workflows.lists.indicators.checks import is_additive
from workflows.lists.indicators.context import FileContext
from workflows.lists.indicators.periods import Frequency, Period
from workflows.lists.indicators.series import Figure, IndicatorLine
from workflows.lists.interpretation.choices import Aspect, CellRef, Choice, Origin
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import RowRole
from workflows.lists.values.areas import full_name

SUM, MEAN, LAST, SKIP = "sum", "mean", "last", "skip"
_IN_A_YEAR: Final = {Frequency.QUARTER: 4, Frequency.MONTH: 12, Frequency.DAY: 365}
_MEAN_DIGITS: Final = 4


def own_lines(lines: Sequence[IndicatorLine], file: FileContext, findings: list[Finding]) -> list[IndicatorLine]:
    """Leave out the series of other areas. One finding replaces those of their rows."""
    others = [line for line in lines if file.is_elsewhere(line.location)]
    if not others:
        return list(lines)
    placed = (line for line in lines if line.area or line.location.within or not line.is_total)  # not mixed totals
    own = [line for line in placed if not file.is_elsewhere(line.location)]
    rows = {one.at for line in lines for one in line.figures.values()}
    rows -= {one.at for line in own for one in line.figures.values()}
    file.interpreter.roles.update(dict.fromkeys(rows, RowRole.REJECTED))
    findings[:] = [one for one in findings if one.at not in rows]
    findings.append(Finding(code=Code.OTHER_AREAS, text=str(len({line.area or line.place for line in others}))))
    provinces = {line.location.province for line in others}
    if not own and len(provinces) == 1 and (province := provinces.pop()):
        findings.append(Finding(code=Code.OTHER_PROVINCE, text=full_name(province)))
    return own


def yearly_lines(
    lines: Sequence[IndicatorLine], interpreter: Interpreter, findings: list[Finding]
) -> list[IndicatorLine]:
    """Turn shorter periods into years as the user chooses. A yearly value that the file states takes precedence."""
    result = [line for line in lines if line.frequency is Frequency.YEAR]
    yearly = {(line.measure, line.unit, line.location): line for line in reversed(result)}
    incomplete: set[int] = set()
    for line in (one for one in lines if one.frequency is not Frequency.YEAR):
        key = (line.measure, line.unit, line.location)
        stated = yearly[key].values if key in yearly else {}
        years: defaultdict[int, list[Figure]] = defaultdict(list)
        for figure in (one for one in line.in_order() if one.value is not None):
            year = figure.period.reporting_year(is_fiscal=line.is_fiscal)
            if stated.get(year) is None:
                years[year].append(figure)
            else:
                findings.append(Finding(code=Code.YEARLY_TOTAL_USED))
        if not years or (method := _method(line, interpreter)) == SKIP:
            continue
        for year, figures in years.items():
            if method != LAST and len(figures) < _IN_A_YEAR[line.frequency]:
                incomplete.add(year)
                continue
            if key not in yearly:
                yearly[key] = replace(line, frequency=Frequency.YEAR, figures={})
                result.append(yearly[key])
            yearly[key].figures[Period(year)] = _of_year(year, figures, method)
    if named := ", ".join(str(to_buddhist_year(year)) for year in sorted(incomplete) if year):
        findings.append(Finding(code=Code.INCOMPLETE_YEAR, text=named))
    return result


def _method(line: IndicatorLine, interpreter: Interpreter) -> str:
    """Ask once for all amounts and once for all rates, because rates must not be added."""
    subject, method = ("amounts", SUM) if is_additive(line) else ("rates", MEAN)
    is_once_a_year = len({period[1:] for period in line.figures}) == 1
    proposal = Choice(
        aspect=Aspect.YEARLY_VALUE,
        subject=subject,
        value=LAST if is_once_a_year else method,
        origin=Origin.ASSUMED,
        source=CellRef(line.at.sheet, line.at.row),
        options=(SUM, MEAN, LAST, SKIP),
    )
    name = line.name or line.measure
    return interpreter.ask(proposal, "yearly_value" if name else "yearly_value_unnamed", measure=name or "").value


def _of_year(year: int, figures: Sequence[Figure], method: str) -> Figure:
    used = figures[-1:] if method == LAST else figures
    value = sum((one.value for one in used if one.value), Decimal(0))
    value = Decimal(f"{value / len(used):.{_MEAN_DIGITS}f}") if method == MEAN else value
    return used[0]._replace(period=Period(year), value=value, is_provisional=any(one.is_provisional for one in used))
