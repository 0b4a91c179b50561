"""Defines a row of a progress sheet, and selects the latest rows of each project."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from saanphaen.workflows.core.fiscal_years import fiscal_quarter
from saanphaen.workflows.core.typed_values.dates import PartialDate
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.tables import plain_heading


@dataclass(frozen=True, slots=True, kw_only=True)
class ProgressLine:
    """One row of a progress sheet. Amounts are in satang, counted from the start of the year."""

    at: RowLocation
    name: str
    activity: str = ""
    code: str = ""
    mark: str = ""  # Distinguishes projects with equal names in the prefilled sheet.
    has_unreadable_budget: bool = False
    # The name of the responsible office.
    unit: str = ""
    # The development issue, which is a theme of the plan.
    issue: str = ""
    place: str = ""
    category: str = ""
    year: int | None = None  # fiscal, C.E.
    as_of: dt.date | None = None
    month: int | None = None  # the calendar month of a sheet that names no year
    allotted: int | None = None
    committed: int | None = None  # The amount as the sheet states it.
    includes_paid: bool = True  # Whether `committed` includes the payments.
    paid: int | None = None
    dashes: tuple[str, ...] = ()  # which of `committed` and `paid` are written as a dash
    progress: float | None = None  # per cent of the work
    expected_end: PartialDate | None = None
    note: str = ""
    obstacles: str | None = None  # empty if the row says that there are none
    remark: str | None = None  # `note` without the obstacles; None in a preview stored without this field
    rank: int | None = None
    result: str = ""  # The screening result: Y1 (supported), Y2 (in reserve) or unsupported.
    flagship: bool = False

    @property
    def quarter(self) -> int | None:
        """The quarter of the fiscal year."""
        month = self.as_of.month if self.as_of else self.month
        return fiscal_quarter(month) if month else None

    @property
    def title(self) -> str:
        """The project's name, followed by the activity's."""
        return " / ".join(filter(None, (self.name or self.code, self.activity)))

    @property
    def identity(self) -> str:
        """A key that is equal for rows about the same project or activity."""
        return "|".join(map(plain_heading, (self.code, self.name, self.activity, self.unit, self.place, self.category)))

    @property
    def unpaid(self) -> int | None:
        """The amount that is committed and not yet paid."""
        if self.committed is None or not self.includes_paid:
            return self.committed
        return max(0, self.committed - max(0, self.paid or 0))

    @property
    def has_spending(self) -> bool:
        """Whether the row states a payment or a commitment."""
        return self.paid is not None or self.committed is not None

    @property
    def has_figures(self) -> bool:
        """Whether the row states spending or progress."""
        return self.has_spending or self.progress is not None

    def with_zeros(self) -> ProgressLine:
        """Return the row with its dashes read as 0, which is what they mean in accounting.

        Call this only after choosing the latest period.
        """
        committed = 0 if self.committed is None and "committed" in self.dashes else self.committed
        return replace(self, committed=committed, paid=0 if self.paid is None and "paid" in self.dashes else self.paid)


def latest_lines(lines: Iterable[ProgressLine]) -> list[ProgressLine]:
    """Return each project's rows of its latest period with figures. A negative row is netted with the one before it."""
    periods: dict[str, dict[tuple[dt.date, str | None], list[ProgressLine]]] = {}
    for line in lines:
        project = plain_heading(line.code) or line.identity
        rows = periods.setdefault(project, {}).setdefault((line.as_of or dt.date.min, line.at.sheet), [])
        if rows and not line.allotted and min(line.paid or 0, line.committed or 0) < 0:
            last = rows[-1]
            rows[-1] = replace(
                last,
                paid=sum_known_amounts(last.paid, line.paid),
                committed=sum_known_amounts(last.committed, line.committed),
            )
        else:
            rows.append(line)
    return [line for project_periods in periods.values() for line in _latest_rows(list(project_periods.values()))]


def newest_line(lines: Sequence[ProgressLine], fiscal_year: int | None) -> ProgressLine | None:
    """Return the row whose date is that of the file: the latest one with figures of a fiscal year (C.E.)."""
    of_year = (line for line in lines if fiscal_year is None or line.year in (None, fiscal_year))
    return max(of_year, key=lambda line: (line.has_figures, line.as_of or dt.date.min), default=None)


def earlier_periods(lines: Sequence[ProgressLine]) -> dict[dt.date, list[ProgressLine]]:
    """Return the dated rows that a later period of the same file updates, by date in ascending order."""
    newest = {plain_heading(line.code) or line.identity: line.as_of or dt.date.min for line in latest_lines(lines)}
    periods: dict[dt.date, list[ProgressLine]] = {}
    for line in lines:
        if line.as_of and line.as_of < newest[plain_heading(line.code) or line.identity]:
            periods.setdefault(line.as_of, []).append(line)
    return {day: latest_lines(periods[day]) for day in sorted(periods)}


def _latest_rows(groups: list[list[ProgressLine]]) -> list[ProgressLine]:
    """Return a project's rows of the latest period that has figures.

    Sheets of the same period are combined. If they repeat a row, the later sheet is used.
    """
    filled = [rows for rows in groups if any(line.has_figures for line in rows)] or groups
    day = max(rows[0].as_of or dt.date.min for rows in filled)
    lines = [line for rows in groups for line in rows if (line.as_of or dt.date.min) == day]
    sheets = {line.identity: line.at.sheet for line in sorted(lines, key=lambda line: line.has_figures)}
    return [line for line in lines if sheets[line.identity] == line.at.sheet]


def sum_known_amounts(*amounts: int | None) -> int | None:
    """Return the sum of the known amounts, or None if none is known."""
    known = [amount for amount in amounts if amount is not None]
    return sum(known) if known else None
