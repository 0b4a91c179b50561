"""Checks the values of indicators: totals against their parts, sudden jumps, and zeros that mean no data."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from decimal import Decimal
from itertools import chain, takewhile
from typing import Final

from workflows.lists.findings import Code, Finding
from workflows.lists.indicators.locations import Level, Location
from workflows.lists.indicators.periods import Frequency
from workflows.lists.indicators.series import Figure, IndicatorLine
from workflows.lists.interpretation.choices import CellRef
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import Check, CheckKind
from workflows.lists.other_rows import TOTAL
from workflows.lists.values.outliers import jumps
from workflows.province_table import NATION

_RATE: Final = re.compile(
    r"ร้อยละ|%|อัตรา|เฉลี่ย|ต่อ|/|สัดส่วน|ดัชนี|คะแนน|หนาแน่น|percent|average|index|(?<![a-z])(?:rate|ratio|mean|per)(?![a-z])",
    re.IGNORECASE,
)
_SMALL_ERROR: Final = Decimal("0.01")  # of the total
_FAR_FROM_ZERO: Final = 100
_FEWEST_YEARS: Final = 4  # that show a pattern
_FEWEST_TOTALS: Final = 2  # that must differ before the interpretation is in doubt

_Sum = tuple[IndicatorLine, Figure, Sequence[Figure]]
"""A stated total in its series, and the figures that should add up to it."""


def is_additive(line: IndicatorLine) -> bool:
    """Return whether the name and unit of a series allow its values to be added."""
    return not _RATE.search(f"{line.measure} {line.unit}")


def check_values(lines: Sequence[IndicatorLine], interpreter: Interpreter) -> list[Finding]:
    """Record the totals as checks, and return what is odd about single values."""
    findings: list[Finding] = []
    jumped: set[Figure] = set()
    for line in (one for one in lines if one.frequency is Frequency.YEAR and len(one.figures) > 1):
        figures = line.in_order()  # Months and quarters are seasonal, so only years are compared.
        for index in jumps({index: one.value for index, one in enumerate(figures)}):
            jumped.add(figures[index])
            findings.append(_finding(Code.JUMP, figures[index], figures[index].value or Decimal(0)))
        findings += _suspect_zeros(figures)
    if any(line.is_total or line.area == NATION for line in lines):
        additive = list(filter(is_additive, lines))
        sums = chain(_over_areas(additive), _over_dimensions(additive), _over_months(additive))
        findings += _compare(sums, jumped, interpreter)
    return findings


def _suspect_zeros(figures: Sequence[Figure]) -> Iterator[Finding]:
    """Report zeros before or after large values: publishers write them for years without data."""
    for run in (figures, figures[::-1]):
        zeros = list(takewhile(lambda one: one.value == 0, run))
        others = [abs(one.value) for one in run if one.value] if zeros else []
        if len(others) > 1 and len(zeros) + len(others) >= _FEWEST_YEARS and min(others) >= _FAR_FROM_ZERO:
            yield _finding(Code.SUSPECT_ZERO, zeros[0], Decimal(len(zeros)))


def _compare(sums: Iterator[_Sum], jumped: Collection[Figure], interpreter: Interpreter) -> Iterator[Finding]:
    """Report each wrong total. It fails a check only if most totals are far off, which suggests a misread table."""
    agreeing, far_off, count = [], [], 0
    for line, total, parts in sums:
        values = [one.value for one in parts if one.value is not None and one not in jumped]
        if total.value is None or len(values) < max(len(parts), 2):
            continue
        finest = Decimal(1).scaleb(min(0, *(int(one.normalize().as_tuple().exponent) for one in values)))
        source = CellRef(total.at.sheet, total.at.row, total.column)
        check = Check(
            kind=CheckKind.SUM,
            source=source,
            stated=total.value,
            read=sum(values, Decimal(0)),
            tolerance=finest * len(values) / 2,
            is_partial=True,
        )
        difference = check.stated - check.read
        is_far = abs(difference) > _SMALL_ERROR * abs(total.value)
        if check.agrees:
            agreeing.append(check)
        elif total.value <= max(values) or (is_far and not line.is_total):
            continue  # a mean, or a larger area of which the table lists only some parts
        else:
            far_off += [replace(check, is_partial=False)] if is_far else []
            found = _finding(Code.TOTAL_MISMATCH, total, difference)
            yield replace(found, stated=_shown(check.stated), summed=_shown(check.read))
        count += 1
    is_misread = len(far_off) >= _FEWEST_TOTALS and 2 * len(far_off) > count
    interpreter.checks += [*agreeing, *(far_off if is_misread else ())]


def _parent(location: Location) -> str | None:
    if location.level is Level.TAMBON:
        return location.district
    return {Level.DISTRICT: location.province, Level.PROVINCE: NATION}.get(location.level or Level.NATION)


def _with_parts(total: IndicatorLine, parts: Sequence[IndicatorLine]) -> Iterator[_Sum]:
    for period, figure in total.figures.items():
        yield total, figure, [one.figures[period] for one in parts if period in one.figures]


def _over_areas(lines: Sequence[IndicatorLine]) -> Iterator[_Sum]:
    parts: defaultdict[object, list[IndicatorLine]] = defaultdict(list)
    unclear = set()  # measures with rows that may or may not be part of a total
    for line in lines:
        parts[line.measure, line.unit, line.frequency, _parent(line.location)].append(line)
        if line.location.level is Level.CLUSTER or (line.area is None and line.location.level is not Level.REGION):
            unclear.add(line.measure)
    for line in lines:
        if line.area and line.measure not in unclear:
            yield from _with_parts(line, parts.pop((line.measure, line.unit, line.frequency, line.area), []))


def _over_dimensions(lines: Sequence[IndicatorLine]) -> Iterator[_Sum]:
    groups: defaultdict[object, tuple[list[IndicatorLine], list[IndicatorLine]]] = defaultdict(lambda: ([], []))
    for line in lines:
        for dimension, text in line.dimensions.items():
            others = tuple(item for item in line.dimensions.items() if item[0] != dimension)
            totals, parts = groups[line.name, line.unit, line.area, line.place, line.frequency, dimension, others]
            (totals if TOTAL.fullmatch(text) else parts).append(line)
    for totals, parts in groups.values():
        if len(totals) == 1:
            yield from _with_parts(totals[0], parts)


def _over_months(lines: Sequence[IndicatorLine]) -> Iterator[_Sum]:
    parts: defaultdict[object, list[Figure]] = defaultdict(list)
    for line in (one for one in lines if one.frequency is not Frequency.YEAR):
        for period, figure in line.figures.items():
            year = period.reporting_year(is_fiscal=line.is_fiscal)
            parts[line.measure, line.unit, line.location, line.frequency, year].append(figure)
    for line in (one for one in lines if parts and one.frequency is Frequency.YEAR):
        for period, figure in line.figures.items():
            for frequency in (Frequency.MONTH, Frequency.QUARTER):
                yield line, figure, parts.pop((line.measure, line.unit, line.location, frequency, period.year), [])


def _shown(value: Decimal) -> str:
    return f"{value.normalize():,f}"


def _finding(code: Code, figure: Figure, number: Decimal) -> Finding:
    return Finding(code=code, at=figure.at, field=f"values.{figure.period.text}", text=_shown(number))
