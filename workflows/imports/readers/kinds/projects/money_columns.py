"""Selects the columns that hold a project's planned money. A list often has other figures next to them.

`guesses` records each guess about the table and returns the user's choice instead, if there is one. A column
`is_chosen` if the user has set its meaning, and its `levels` are its stacked headings.

Several columns of one year are added if the totals confirm the sum, if no row fills two of them, or if they are
different expense categories. Months and quarters are a schedule, which is added only without another money column.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.typed_values.dates import PLAIN_MONTH_NAME
from saanphaen.workflows.imports.readers.cells.ticks import are_marks
from saanphaen.workflows.imports.readers.figures import REMARK
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin
from saanphaen.workflows.imports.readers.kinds.projects import headings as known_headings
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.pipeline.equal_headings import have_equal_headings
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetColumn, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import named_scale, read_money
from saanphaen.workflows.imports.readers.values.years import split_years

# The options for a year that has several money columns.
FIRST = "first"
LAST = "last"
SUM = "sum"

# Headings of targets, quantities, percentages, durations and codes.
_NO_MONEY: Final = re.compile(r"เป้าหมาย|ผลผลิต|ตัวชี้วัด|ปริมาณ|หน่วยนับ|จำนวน(?!เงิน)|ร้อยละ|%|ระยะเวลา|รหัส|target")
_ENACTED: Final = re.compile(r"บัญญัติ|พรบ|ได้รับ|จัดสรร|อนุมัติ|หลังโอน|approved|enacted")
_REQUESTED: Final = re.compile(r"ขอ(?!ง)|ตามแผน")
_SCHEDULE: Final = re.compile(rf"(?:(?:เดือน)?{PLAIN_MONTH_NAME}|\d){{1,8}}|(?:ไตรมาส|งวด|q[1-4]).*")
_CATEGORY: Final = re.compile(r"ดำเนินงาน|ลงทุน|บุคลากร|อุดหนุน|รายจ่ายอื่น|รายจ่ายประจำ|งบประจำ")
_FUNDER: Final = re.compile(r"จังหวัด|กระทรวง|กรม|อปท|อบ[จต]|ท้องถิ่น|เอกชน|สมทบ|อื่น|นอกงบ|รายได้")

ByYear = Mapping[int | None, Sequence[SheetColumn]]


@dataclass(frozen=True, slots=True)
class MoneyColumns:
    """The columns of a table that say how much a project costs, and when."""

    amounts: ByYear
    """The columns of one year are added up. The key None has the total, or the amount without a year."""
    ticks: Mapping[int, int]
    """The year of each column that is ticked instead of holding an amount."""
    schedule: Sequence[SheetColumn]
    """The months or quarters of an action plan."""
    ignored: Sequence[SheetColumn]


def select_money_columns(guesses: TableGuesses) -> MoneyColumns:
    """Return the money columns. Enacted money is used only if there is no planned money, and payments never are."""
    candidates = [column for column in guesses.table.columns if not column.is_hidden and _may_be_money(column, guesses)]
    if not candidates:
        unknown = (column for column in guesses.table.columns if column.field is None and not column.is_hidden)
        candidates = [column for column in unknown if named_scale(column.heading)]
    schedule = [column for column in candidates if is_schedule(column) and not column.is_chosen]
    columns = [column for column in candidates if column not in schedule]
    ticks = _year_ticks(columns, guesses)
    columns = [column for column in columns if column.at not in ticks and (column.is_chosen or _is_budget(column))]
    planned = [column for column in columns if column.is_chosen or not _is_enacted(column)]
    if any(guesses.sample(column.at) for column in planned):
        columns = planned
    by_year: defaultdict[int | None, list[SheetColumn]] = defaultdict(list)
    for column in columns:
        by_year[year_of(column)].append(column)
    amounts = _combine({year: _alternatives(year_columns, guesses) for year, year_columns in by_year.items()}, guesses)
    if not amounts and (instalments := [column for column in schedule if not are_marks(guesses.sample(column.at))]):
        amounts = {None: instalments}
    used = {*ticks, *(column.at for year_columns in amounts.values() for column in year_columns)}
    return MoneyColumns(amounts, ticks, schedule, [column for column in candidates if column.at not in used])


def year_of(column: SheetColumn) -> int | None:
    """Return the one year that a column's headings name; the lowest heading takes precedence."""
    years = next((named for level in reversed(column.levels) if (named := split_years(level)[0])), [])
    return years[0] if len(years) == 1 else None


def _may_be_money(column: SheetColumn, guesses: TableGuesses) -> bool:
    if column.field in (known_headings.MONEY, known_headings.TOTAL) or (column.field or "").startswith(
        YEAR_FIELD_PREFIX
    ):
        return True
    if column.field == REMARK or column.is_chosen:
        return False
    if column.field is None:
        undated_heading = plain_heading(split_years(column.heading)[1])
        is_headed = (
            bool(year_of(column) and named_scale(column.heading))
            or known_headings.field_for_heading(undated_heading) == known_headings.MONEY
        )
    else:  # A funder's name below the heading of the money.
        parent_fields = {known_headings.field_for_heading(plain_heading(level)) for level in column.levels[:-1]}
        is_headed = not parent_fields.isdisjoint((known_headings.MONEY, known_headings.SOURCE))
    cells = guesses.sample(column.at) if is_headed else []
    return not are_marks(cells) and 2 * sum(read_money(cell) is not None for cell in cells) > len(cells)


def is_schedule(column: SheetColumn) -> bool:
    """Return whether a column is a month or a quarter."""
    return any(
        _SCHEDULE.fullmatch(plain := plain_heading(split_years(level)[1])) and not plain.isdecimal()
        for level in column.levels
    )


def _is_budget(column: SheetColumn) -> bool:
    """Return whether a column holds a budget, and not a quantity, payment or balance."""
    lowest_heading = column.levels[-1] if column.levels else ""
    is_called_money = (
        named_scale(lowest_heading)
        or known_headings.field_for_heading(plain_heading(lowest_heading)) == known_headings.MONEY
    )
    if not is_called_money and _NO_MONEY.search(lowest_heading if named_scale(column.heading) else column.heading):
        return False
    is_named_stage = _REQUESTED.search(lowest_heading) or _ENACTED.search(lowest_heading)
    return not known_headings.NO_BUDGET.search(plain_heading(lowest_heading if is_named_stage else column.heading))


def _is_enacted(column: SheetColumn) -> bool:
    heading = plain_heading(column.heading)
    return bool(_ENACTED.search(heading)) and not _REQUESTED.search(heading)


def _year_ticks(columns: Sequence[SheetColumn], guesses: TableGuesses) -> dict[int, int]:
    """Return the year of each tick column. Such columns hold only marks, while another column has the amount."""
    years = {column.at: year for column in columns if (year := year_of(column))}
    cells = [cell for index in years for cell in guesses.sample(index)]
    has_amount = any(guesses.sample(column.at) for column in columns if column.at not in years)
    marks = [cell for cell in cells if not cell.isdecimal()] if {*cells} != {"1"} else cells
    is_ticked = marks and 2 * len(marks) > len(cells) and are_marks(cells)
    return years if has_amount and is_ticked else {}


def _alternatives(columns: Sequence[SheetColumn], guesses: TableGuesses) -> Sequence[SheetColumn]:
    """Return the columns of one year that remain after the user's choice and the year's own total are considered."""
    if len(columns) == 1:
        return columns
    filled = [column for column in columns if guesses.sample(column.at)] or columns[:1]
    filled = [column for column in filled if not are_marks(guesses.sample(column.at))] or filled
    filled = [column for column in filled if any(map(str.isdigit, "".join(guesses.sample(column.at))))] or filled
    totals = [column for column in filled if column.field == known_headings.TOTAL]
    grand_totals = [column for column in totals if len(column.levels) == min(len(total.levels) for total in totals)]
    whole_amounts = [column for column in filled if not _is_share(column)]
    is_broken_down = len(filled) - len(whole_amounts) > 1
    chosen = [column for column in filled if column.is_chosen]
    if chosen or grand_totals:
        return chosen or grand_totals
    return whole_amounts if is_broken_down and whole_amounts else filled


def _is_share(column: SheetColumn) -> bool:
    """Return whether a column holds the share of one funding source or expense category."""
    heading = plain_heading(column.heading)
    return bool(heading.startswith("แหล่ง") or _CATEGORY.search(heading))


def _combine(by_year: ByYear, guesses: TableGuesses) -> ByYear:
    """Add several columns of one year only if the file confirms that they are parts of one amount."""
    competing = [year_columns for year_columns in by_year.values() if len(year_columns) > 1]
    if not competing:
        return by_year
    options = {
        FIRST: {year: year_columns[:1] for year, year_columns in by_year.items()},
        LAST: {year: year_columns[-1:] for year, year_columns in by_year.items()},
        SUM: by_year,
    }
    columns = [column.at for year_columns in by_year.values() for column in year_columns]
    rows = [
        {index: amount for index in columns if index < len(row.values) and (amount := read_money(row.values[index]))}
        for row in guesses.table.rows
    ]
    confirmed = [name for name, option in options.items() if _matches_row_totals(option, rows)]
    overlap = any(sum(column.at in row for column in year_columns) > 1 for row in rows for year_columns in competing)
    are_copies = all(
        len({row.get(column.at) for column in year_columns}) == 1 for row in rows for year_columns in competing
    )
    are_equal = any(have_equal_headings(guesses.table, year_columns) for year_columns in competing)
    source = guesses.heading_of(competing[0][1])
    if confirmed:
        choice = guesses.decide(
            Aspect.MONEY_COLUMNS, confirmed[0], source, options=options, origin=ChoiceOrigin.CHECKED
        )
    elif not (overlap or are_equal) or all(_have_distinct_names(_CATEGORY, year_columns) for year_columns in competing):
        choice = guesses.decide(Aspect.MONEY_COLUMNS, SUM, source, options=options)
    elif are_copies and not _have_distinct_names(_FUNDER, competing[0]):
        choice = guesses.decide(Aspect.MONEY_COLUMNS, FIRST, source, options=options)
    else:
        guess = SUM if not overlap or _have_distinct_names(_FUNDER, competing[0]) else FIRST
        headings = ", ".join(column.heading for column in competing[0])
        choice = guesses.ask(
            "several_money_columns", Aspect.MONEY_COLUMNS, guess, source, options=options, text=headings
        )
    return options[choice]


def _have_distinct_names(pattern: re.Pattern[str], columns: Sequence[SheetColumn]) -> bool:
    """Return whether each column's heading names a different expense category, or a different funder."""
    names = {tuple(pattern.findall(plain_heading(column.heading))) for column in columns}
    return len(names - {()}) == len(columns)


def _matches_row_totals(option: ByYear, rows: Sequence[Mapping[int, int]]) -> bool:
    totals = option.get(None, ())
    parts = [column.at for year, year_columns in option.items() if year for column in year_columns]
    stated = [row for row in rows if totals[0].at in row] if len(totals) == 1 else []
    return bool(stated) and all(
        abs(row[totals[0].at] - sum(row.get(index, 0) for index in parts)) <= 1 for row in stated
    )
