"""Checks an imported table of statistics for wrong totals, sudden jumps, and zeros that mean no data.

An `IndicatorLine` is one series of the table, with a figure (`ValueCell`) for each period. A finding is a warning for
the import preview. A `Check` records whether a total adds up, as evidence that the table was read correctly.

Totals of rates, averages, regions and clusters are not checked. A jump is a value at least six times larger or
smaller than those of the neighbouring years.
"""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import lru_cache
from itertools import accumulate, chain, takewhile
from typing import Final

from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.province_table import NATION
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation, quote_figures
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind
from saanphaen.workflows.imports.readers.kinds.statistics.locations import Location, LocationLevel
from saanphaen.workflows.imports.readers.kinds.statistics.periods import Frequency
from saanphaen.workflows.imports.readers.kinds.statistics.series import IndicatorLine, ValueCell
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.values.outliers import find_outliers

# Finds a word for a rate, mean or rank, which cannot be added, such as `ร้อยละ` (per cent), `เฉลี่ย` (mean) or `index`.
_RATE: Final = re.compile(
    r"ร้อยละ|%|อัตรา|เฉลี่ย|ต่อ|/|สัดส่วน|ดัชนี|คะแนน|หนาแน่น|อันดับ|ลำดับ|percent|average|index"
    r"|(?<![a-z])(?:rate|ratio|mean|per|rank)(?![a-z])",
    re.IGNORECASE,
)
_SMALL_ERROR: Final = Decimal("0.01")  # a share of the total
_ROUNDING_TOLERANCE: Final = Decimal("0.001")
# A zero is suspect only if all other values are at least this large.
_FAR_FROM_ZERO: Final = 100
_MIN_YEARS_FOR_PATTERN: Final = 4
_LARGE_ERROR: Final = Decimal("0.1")
_QUOTED_NEIGHBOURS: Final = 2  # on each side of a jump

_TotalWithParts = tuple[IndicatorLine, ValueCell, Sequence[ValueCell]]
"""A stated total in its series, and the figures that should add up to it."""


def is_additive(line: IndicatorLine) -> bool:
    """Return whether the name and unit of a series allow its values to be added."""
    name = " ".join([line.label, *line.dimensions.values()]) if line.label else line.measure
    return _is_additive(name, line.unit)


@lru_cache(maxsize=4_096)
def _is_additive(measure: str | None, unit: str | None) -> bool:
    return not _RATE.search(f"{measure} {unit}")


def check_values(lines: Sequence[IndicatorLine], interpreter: Interpreter) -> list[ReaderFinding]:
    """Record the totals as checks, and return findings for jumps, suspect zeros and wrong totals."""
    findings: list[ReaderFinding] = []
    outliers: set[ValueCell] = set()
    for line in (line for line in lines if line.frequency is Frequency.YEAR and len(line.figures) > 1):
        figures = line.figures_by_date()  # Months and quarters are seasonal, so only years are compared.
        for index in find_outliers({index: figure.value for index, figure in enumerate(figures)}):
            outliers.add(figures[index])
            findings.append(_jump(line, figures, index))
        findings += _suspect_zeros(figures)
    areas = {line.area for line in lines} - {None}
    if any(line.is_total or _parent_area(line.location) in areas for line in lines):
        additive = list(filter(is_additive, lines))
        sums = chain(
            _sums_over_areas(additive),
            _sums_over_dimensions(additive),
            _sums_over_measures(additive),
            _sums_over_months(additive),
        )
        findings += _check_totals(sums, outliers, interpreter)
    return findings


def _jump(line: IndicatorLine, figures: Sequence[ValueCell], index: int) -> ReaderFinding:
    figure = figures[index]
    place = line.place or (thai_area_name(line.area) if line.area else "")
    nearby = figures[max(0, index - _QUOTED_NEIGHBOURS) : index + _QUOTED_NEIGHBOURS + 1]
    return replace(
        _finding(Code.JUMP, figure, figure.value or Decimal(0)),
        cell=CellRef(figure.at.sheet, figure.at.row, figure.column),
        quote=quote_figures(f"{place} {line.label or ''}", (neighbour.value for neighbour in nearby)),
    )


def _suspect_zeros(figures: Sequence[ValueCell]) -> Iterator[ReaderFinding]:
    """Report zeros before or after large values: publishers write them for years without data."""
    for ordered in (figures, figures[::-1]):
        zeros = list(takewhile(lambda figure: figure.value == 0, ordered))
        others = [abs(figure.value) for figure in ordered if figure.value] if zeros else []
        if len(others) > 1 and len(zeros) + len(others) >= _MIN_YEARS_FOR_PATTERN and min(others) >= _FAR_FROM_ZERO:
            yield _finding(Code.SUSPECT_ZERO, zeros[0], Decimal(len(zeros)))


def _check_totals(
    sums: Iterator[_TotalWithParts], outliers: Collection[ValueCell], interpreter: Interpreter
) -> Iterator[ReaderFinding]:
    """Yield a finding for each total that differs from the sum of its parts.

    A failed check is recorded only if most totals are wrong, or if the only row of totals is far off.
    """
    agreeing: list[Check] = []
    far_off: list[Check] = []
    rows: list[RowLocation] = []
    for line, total, parts in sums:
        values = [part.value for part in parts if part.value is not None and part not in outliers]
        if total.value is None or len(values) < max(len(parts), 2):
            continue
        # Each part may have been rounded by half of the last decimal place.
        rounding_step = Decimal(1).scaleb(min(0, *(int(value.normalize().as_tuple().exponent) for value in values)))
        source = CellRef(total.at.sheet, total.at.row, total.column)
        check = Check(
            kind=CheckKind.SUM,
            source=source,
            stated=total.value,
            read=sum(values, Decimal(0)),
            tolerance=rounding_step * len(values) / 2,
            is_partial=True,
        )
        difference = check.stated - check.read
        is_far = abs(difference) > _SMALL_ERROR * abs(total.value)
        if check.agrees:
            agreeing.append(check)
        elif min(values) <= total.value <= max(values) or (is_far and not line.is_total and difference > 0):
            continue  # a mean, or a larger area of which the table lists only some parts
        else:
            if is_far:
                far_off.append(replace(check, is_partial=False))
            finding = _finding(Code.TOTAL_MISMATCH, total, difference)
            yield replace(finding, stated=format_trimmed(check.stated), summed=format_trimmed(check.read))
        rows.append(total.at)
    is_large = any(abs(check.stated - check.read) > _LARGE_ERROR * abs(check.stated) for check in far_off)
    is_misread = 2 * len(far_off) > len(rows) or (is_large and len(set(rows)) == 1)
    interpreter.checks += [*agreeing, *(far_off if is_misread else ())]


def _parent_area(location: Location) -> str | None:
    if location.level is LocationLevel.TAMBON:
        return location.district
    return {LocationLevel.DISTRICT: location.province, LocationLevel.PROVINCE: NATION}.get(
        location.level or LocationLevel.NATION
    )


def _pair_with_parts(total: IndicatorLine, parts: Sequence[IndicatorLine]) -> Iterator[_TotalWithParts]:
    """Pair each figure of a total with its parts for that period, preferring parts on the same sheet."""
    for period, figure in total.figures.items():
        figures = [part.figures[period] for part in parts if period in part.figures]
        yield total, figure, [part for part in figures if part.at.sheet == figure.at.sheet] or figures


def _sums_over_areas(lines: Sequence[IndicatorLine]) -> Iterator[_TotalWithParts]:
    """Yield each figure of an area with the figures of the areas directly below it."""
    parts: defaultdict[object, list[IndicatorLine]] = defaultdict(list)
    unclear = set()  # measures with rows that may or may not be part of a total
    for line in lines:
        parts[line.measure, line.unit, line.frequency, _parent_area(line.location)].append(line)
        if line.location.level is LocationLevel.CLUSTER or (
            line.area is None and line.location.level is not LocationLevel.REGION
        ):
            unclear.add(line.measure)
    for line in lines:
        if line.area and line.measure not in unclear:
            yield from _pair_with_parts(line, parts.pop((line.measure, line.unit, line.frequency, line.area), []))


def _sums_over_dimensions(lines: Sequence[IndicatorLine]) -> Iterator[_TotalWithParts]:
    """Yield the total of each dimension with the figures for the dimension's other values."""
    groups: defaultdict[object, tuple[list[IndicatorLine], list[IndicatorLine]]] = defaultdict(lambda: ([], []))
    for line in lines:
        for dimension, text in line.dimensions.items():
            others = tuple((name, label) for name, label in line.dimensions.items() if name != dimension)
            totals, parts = groups[line.name, line.unit, line.area, line.place, line.frequency, dimension, others]
            if TOTAL.fullmatch(text):
                totals.append(line)
            else:
                parts.append(line)
    for totals, parts in groups.values():
        if len(totals) == 1:
            yield from filter(_has_no_nested_parts, _pair_with_parts(totals[0], parts))


def _sums_over_measures(lines: Sequence[IndicatorLine]) -> Iterator[_TotalWithParts]:
    """Yield the totals in the first or last row of a table whose other rows each name a measure."""
    groups: defaultdict[object, list[IndicatorLine]] = defaultdict(list)
    for line in lines:
        groups[line.at.sheet, line.unit, line.location, line.frequency].append(line)
    for group in groups.values():
        parts = [line for line in group if not line.is_total and not line.dimensions]
        if len(parts) == len(group) - 1 and len({line.at for line in group}) == len(group):
            for total in (line for line in (group[0], group[-1]) if line.is_total):
                yield from filter(_has_no_nested_parts, _pair_with_parts(total, parts))


def _has_no_nested_parts(stated: _TotalWithParts) -> bool:
    """Return False if the parts exceed their total because they include subtotals or further breakdowns."""
    _line, total, parts = stated
    values = [part.value for part in parts if part.value]
    sums = list(accumulate(values, initial=Decimal(0)))
    if total.value is None or sums[-1] <= total.value * (1 + _SMALL_ERROR):
        return True
    ordered = sorted(sums)

    def is_reached(start: Decimal, amount: Decimal) -> bool:
        """Return whether the consecutive parts after the running sum `start` add up to `amount` at some point."""
        slack = abs(amount) * _ROUNDING_TOLERANCE
        return bisect_left(ordered, start + amount - slack) < bisect_right(ordered, start + amount + slack)

    excess = sums[-1] - total.value
    # The parts are nested if consecutive ones add up to the total, to the excess, or to the part before them.
    return not (
        any(is_reached(start, total.value) or is_reached(start, excess) for start in sums)
        or any(is_reached(start, value) for start, value in zip(sums[1:], values, strict=True))
    )


def _sums_over_months(lines: Sequence[IndicatorLine]) -> Iterator[_TotalWithParts]:
    """Yield each yearly figure with the figures of its months, and again with those of its quarters."""
    parts: defaultdict[object, list[ValueCell]] = defaultdict(list)
    for line in (line for line in lines if line.frequency is not Frequency.YEAR):
        for period, figure in line.figures.items():
            year = period.reporting_year(is_fiscal=line.is_fiscal)
            parts[line.measure, line.unit, line.location, line.frequency, year].append(figure)
    for line in (line for line in lines if parts and line.frequency is Frequency.YEAR):
        for period, figure in line.figures.items():
            for frequency in (Frequency.MONTH, Frequency.QUARTER):
                yield line, figure, parts.pop((line.measure, line.unit, line.location, frequency, period.year), [])


def _finding(code: Code, figure: ValueCell, number: Decimal) -> ReaderFinding:
    return ReaderFinding(code=code, at=figure.at, field=f"values.{figure.period.text}", text=format_trimmed(number))
