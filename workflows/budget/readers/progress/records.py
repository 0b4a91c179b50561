"""What a sheet says about one project, and which of several rows about it counts."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable
from dataclasses import dataclass, replace

from workflows.core.fiscal_years import fiscal_quarter
from workflows.imports.readers.findings import Place
from workflows.imports.readers.tables import plain_heading
from workflows.imports.readers.values.dates import ToldDate


@dataclass(frozen=True, slots=True, kw_only=True)
class ProgressLine:
    """One row. Amounts are in satang, counted from the start of the year."""

    at: Place
    name: str
    activity: str = ""
    code: str = ""
    mark: str = ""  # tells equal names apart in the prefilled sheet
    unit: str = ""
    issue: str = ""
    place: str = ""
    category: str = ""
    year: int | None = None  # fiscal, C.E.
    as_of: dt.date | None = None
    month: int | None = None  # the calendar month of a sheet that names no year
    allotted: int | None = None
    committed: int | None = None  # as written
    includes_paid: bool = True  # whether `committed` does
    paid: int | None = None
    dashes: tuple[str, ...] = ()  # which of `committed` and `paid` are written as a dash
    progress: float | None = None  # per cent of the work
    expected_end: ToldDate | None = None
    note: str = ""
    obstacles: str | None = None  # empty if the row says that there are none
    remark: str | None = None  # `note` without the obstacles; None in a preview stored without this field
    rank: int | None = None
    result: str = ""  # Y1, Y2 or unsupported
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
        """What the rows about the same thing share."""
        return "|".join(map(plain_heading, (self.code, self.name, self.activity, self.unit, self.place, self.category)))

    @property
    def unpaid(self) -> int | None:
        """What is committed and not yet paid."""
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
        """Return the row with its dashes as 0, as accounts mean them. Apply it after choosing the latest period."""
        committed = 0 if self.committed is None and "committed" in self.dashes else self.committed
        return replace(self, committed=committed, paid=0 if self.paid is None and "paid" in self.dashes else self.paid)


def latest(lines: Iterable[ProgressLine]) -> list[ProgressLine]:
    """Return each project's rows of its latest period with figures. A negative row is netted with the one before it."""
    periods: dict[str, dict[tuple[dt.date, str | None], list[ProgressLine]]] = {}
    for line in lines:
        project = plain_heading(line.code) or line.identity
        rows = periods.setdefault(project, {}).setdefault((line.as_of or dt.date.min, line.at.sheet), [])
        if rows and not line.allotted and min(line.paid or 0, line.committed or 0) < 0:
            last = rows[-1]
            rows[-1] = replace(last, paid=added(last.paid, line.paid), committed=added(last.committed, line.committed))
        else:
            rows.append(line)
    return [line for one in periods.values() for line in _latest_rows(list(one.values()))]


def _latest_rows(groups: list[list[ProgressLine]]) -> list[ProgressLine]:
    """Sheets of one period complement each other. Where they repeat a row, the later sheet counts."""
    filled = [rows for rows in groups if any(one.has_figures for one in rows)] or groups
    day = max(rows[0].as_of or dt.date.min for rows in filled)
    lines = [one for rows in groups for one in rows if (one.as_of or dt.date.min) == day]
    sheets = {one.identity: one.at.sheet for one in sorted(lines, key=lambda one: one.has_figures)}
    return [one for one in lines if sheets[one.identity] == one.at.sheet]


def added(*amounts: int | None) -> int | None:
    """Return a sum, which is unknown only if all its parts are."""
    known = [one for one in amounts if one is not None]
    return sum(known) if known else None
