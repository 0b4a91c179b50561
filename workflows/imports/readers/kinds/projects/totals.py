"""Compares the totals and counts that a file states with the projects that were read."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from math import isqrt

from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.imports.readers.figures import YEAR
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind
from saanphaen.workflows.imports.readers.kinds.projects.budgets import RowMoney, contribution_to_totals
from saanphaen.workflows.imports.readers.kinds.projects.stated_totals import StatedFigures
from saanphaen.workflows.imports.readers.sheets import CellRef

Span = tuple[int, int]
"""A slice of the projects of a file."""


@dataclass(slots=True, kw_only=True)
class Total:
    """A row or sentence that sums or counts projects. It rarely says which, so it has several candidate spans."""

    source: CellRef
    text: str
    money: RowMoney = field(default_factory=RowMoney)
    counts: dict[int | None, int] = field(default_factory=dict)
    """The number of projects that have money in each year. The key None counts all projects."""
    year_columns: dict[int | None, int] = field(default_factory=dict)
    """The column of each year's amount. The key None is the total of all years."""
    statement: StatedFigures | None = None
    # the unit of the row's amounts, in baht
    scale: int = 1
    spans: list[Span] = field(default_factory=list)
    may_cover_file: bool = False
    first_below: int | None = None
    """The index of the next project, if the total names a part of the list and may stand above that part."""

    def shift_years(self, shift: int) -> None:
        """Move the figures of each year by a number of years."""
        self.money.shift_years(shift)
        self.counts = {year and year + shift: count for year, count in self.counts.items()}
        self.year_columns = {year and year + shift: column for year, column in self.year_columns.items()}


@dataclass(frozen=True, slots=True)
class _Comparison:
    """A stated figure and the figure that was read for one span of projects."""

    stated: int
    read: int
    span: Span
    tolerance: int = 0
    is_one_year: bool = False
    column: int | None = None

    @property
    def error(self) -> int:
        return max(0, abs(self.stated - self.read) - self.tolerance)


class RunningSums:
    """Running sums of projects, which give the sum of any span in constant time. A None row is skipped."""

    def __init__(self, rows: Sequence[RowMoney | None], *, is_partial: bool = False) -> None:
        self._all = (0, len(rows))
        self._is_partial = is_partial
        self._sums: list[dict[int | str, int]] = [{"count": 0, "unreadable": 0}]
        for money in rows:
            if money is None:
                self._sums.append(self._sums[-1])
                continue
            sums = self._sums[-1].copy()
            sums["count"] += 1
            counts = {f"count {year}": 1 for year, amount in money.years.items() if amount}
            for key, amount in (*contribution_to_totals(money).items(), *counts.items()):
                sums[key] = sums.get(key, 0) + amount
            sums["unreadable"] += any(name != YEAR for name in money.unreadable)
            self._sums.append(sums)

    def verify(self, totals: Sequence[Total]) -> tuple[list[Check], list[ReaderFinding]]:
        """Check each total against the span that matches it best. A wrong amount is also a finding."""
        checks = []
        findings = []
        accumulated_error = 0  # A grand total may add up the subtotals as they are written.
        for total in totals:
            spans = [*([self._all] if total.may_cover_file else []), *sorted(set(total.spans))]
            spans = [(first, end) for first, end in (*spans, *self._span_below(total)) if first < end]
            for kind, comparison in self._compare(total, spans) if spans else ():
                if kind is CheckKind.MONEY and comparison.error:
                    if comparison.stated - comparison.read == accumulated_error and comparison.span[0] == spans[0][0]:
                        continue
                    accumulated_error += comparison.stated - comparison.read
                    findings.append(self._mismatch(total, comparison))
                source = total.source if comparison.column is None else replace(total.source, column=comparison.column)
                checks.append(self._check(kind, source, comparison))
        return checks, findings

    def _span_below(self, total: Total) -> list[Span]:
        """Return the span of several projects directly below a total that add up to it, if there is one."""
        if (first := total.first_below) is None:
            return []
        target = self._sum("total", (0, first)) + total.money.amount
        end = bisect_left(self._sums, target, lo=first, key=lambda sums: sums.get("total", 0))
        is_exact = first + 1 < end < len(self._sums) and self._sum("total", (0, end)) == target
        return [(first, end)] if is_exact else []

    def _compare(self, total: Total, spans: Sequence[Span]) -> Iterator[tuple[CheckKind, _Comparison]]:
        if total.money.has_amount:
            yield CheckKind.MONEY, _nearest([self._compare_row_money(total, span) for span in spans])
        for year, count in total.counts.items():
            yield CheckKind.COUNT, self._compare_count(count, year, spans)
        if statement := total.statement:
            comparisons = (
                [(CheckKind.COUNT, self._compare_count(statement.count, None, spans))] if statement.count else []
            )
            comparisons += [
                (CheckKind.MONEY, self._compare_stated_amount(*stated, spans))
                for stated in statement.amounts.items()
                if stated[0] != total.money.amount
            ]
            for kind, comparison in comparisons:
                if statement.describes_list or not comparison.error:
                    yield kind, comparison

    def _sum(self, key: int | str, span: Span) -> int:
        return self._sums[span[1]].get(key, 0) - self._sums[span[0]].get(key, 0)

    def _years(self) -> list[int]:
        return [key for key in self._sums[-1] if isinstance(key, int)]

    def _compare_count(self, stated: int, year: int | None, spans: Sequence[Span]) -> _Comparison:
        """Compare a stated number of projects. Local plans count a project once for each year in which it has money."""
        keys = [f"count {counted_year}" for counted_year in ([year] if year else self._years())]
        plain = [_Comparison(stated, self._sum("count", span), span) for span in spans]
        yearly = [
            _Comparison(stated, sum(self._sum(key, span) for key in keys), span, is_one_year=True) for span in spans
        ]
        preferred, fallbacks = (yearly, plain) if year else (plain, yearly)
        return _nearest([*preferred, *(comparison for comparison in fallbacks if not comparison.error)])

    def _compare_stated_amount(self, stated: int, tolerance: int, spans: Sequence[Span]) -> _Comparison:
        """Compare an amount from a sentence, which may be the total of all years or of a single year."""
        overall = [_Comparison(stated, self._sum("total", span), span, tolerance) for span in spans]
        yearly = (
            _Comparison(stated, self._sum(year, span), span, tolerance, is_one_year=True)
            for span in spans
            for year in self._years()
        )
        return _nearest([*overall, *(comparison for comparison in yearly if not comparison.error)])

    def _compare_row_money(self, total: Total, span: Span) -> _Comparison:
        """Compare a row's total, or the first of its years that differs."""
        money = total.money
        tolerance = _rounding_tolerance(total, span)
        years = [
            _Comparison(
                stated=amount,
                read=self._sum(year, span),
                span=span,
                tolerance=tolerance,
                is_one_year=len(money.years) > 1,
                column=total.year_columns.get(year),
            )
            for year, amount in money.years.items()
            if amount is not None
        ]
        if money.total is None and len(years) == 1 and money.sum_of_years == self._sum("total", span):
            # The sum of all years is in one year's column.
            return _Comparison(money.sum_of_years, money.sum_of_years, span)
        if money.total is None:
            read = sum(comparison.read for comparison in years)
            overall = _Comparison(
                stated=money.sum_of_years,
                read=read,
                span=span,
                tolerance=tolerance * len(years),
                is_one_year=read != self._sum("years", span),
            )
        else:
            overall, by_year = (
                _Comparison(money.total, self._sum(key, span), span, tolerance, column=total.year_columns.get(None))
                for key in ("total", "years")
            )
            if overall.error and by_year.error:
                return overall
            overall = _nearest([overall, by_year])
        return next((comparison for comparison in years if comparison.error), overall)

    def _check(self, kind: CheckKind, source: CellRef, comparison: _Comparison) -> Check:
        unit = SATANG_PER_BAHT if kind is CheckKind.MONEY else 1
        return Check(
            kind=kind,
            source=source,
            stated=Decimal(comparison.stated) / unit,
            read=Decimal(comparison.read) / unit,
            tolerance=Decimal(comparison.tolerance) / unit,
            is_partial=self._is_partial
            or comparison.is_one_year
            or self._sum("count", comparison.span) < self._sums[-1]["count"],
        )

    def _mismatch(self, total: Total, comparison: _Comparison) -> ReaderFinding:
        return ReaderFinding(
            code=Code.TOTAL_MISMATCH,
            at=RowLocation(total.source.sheet, total.source.row or 1),
            kind=Code.UNREADABLE if self._sum("unreadable", comparison.span) else None,
            text=total.text,
            difference=comparison.stated - comparison.read,
            computed=comparison.read,
        )


def _nearest(candidates: Sequence[_Comparison]) -> _Comparison:
    return min(candidates, key=lambda comparison: comparison.error)


def _rounding_tolerance(total: Total, span: Span) -> int:
    """Return the error of summing amounts rounded to two or more decimals of a million. Baht must add up exactly."""
    if total.scale == 1:
        return 0
    step = total.scale * SATANG_PER_BAHT // 100
    while total.money.amount % step:
        step //= 10
    # Independent rounding errors grow with the square root of the number of amounts.
    return step * isqrt(span[1] - span[0])
