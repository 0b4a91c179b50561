"""The choices that determine how an imported file is read, and the keys by which a user overrides them.

A choice has an aspect (the kind of decision), optionally a subject (such as a column) and a sheet, and a value. For
example, the key `column:C@Sheet1` with the value `name` says that column C holds the names.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from saanphaen.workflows.imports.readers.sheets import CellRef

Choices = Mapping[str, str]
"""The values that a user has chosen, by key. Forms, command-line options and storage all use this format."""
CONTINUED_ROW: Final = "continued"
"""The choice for a data row that belongs to the record above it."""
SUBTOTAL_ANSWERS: Final = ("skip", "read")
"""The choices for rows that may add up others: skip them as subtotals, or read them as items."""
WHOLE_NAME_PREFIX: Final = "name:"
"""Begins a table's subject that replaces the name in its title. Any other subject completes that name."""


class Aspect(StrEnum):
    """The kind of decision that a choice makes. The comments give its subject, if any, and its values.

    For a second table on a sheet, the subject includes its first header row (`column:C40`, `unit:40/ตัน`). In a project
    list, `money_unit`, `period` and `context` take the first data row instead (`period:41`, `context:unit/41`).

    The fields of `context` are `unit` for the office, and `received`, `sector`, `about` or `way` for opinions. Two rows
    with numbers in the same column can be joined as `continued` only in a project list.
    """

    SHEET = "sheet"  # read or skip
    LAYOUT = "layout"  # flat (every row is a record) or printed
    RANGE = "range"  # A3:K120
    HEADER_ROWS = "header_rows"  # 3, 3-4 or none
    COLUMN = "column"  # Subject: the column's letters. A field name, year:2028 or ignore.
    ROW = "row"  # Subject: the row's number, or a range such as 10-40. A `RowRole`, record or continued.
    CELL = "cell"  # Subject: the cell's address. The text to read instead, or keep
    OTHER_TABLE = "other_table"  # Subject: the row of a header of another kind. skip or read the rows below it
    SUBTOTALS = "subtotals"  # Subject: the first of some rows that may add up others. skip them, or read them as items
    RECORD_START = "record_start"  # row, number or amount
    MONEY_UNIT = "money_unit"  # Optional subject: a column, a table's first row or both. baht, thousand or million
    MONEY_COLUMNS = "money_columns"  # Which of several money columns of one year to read: first, last or sum
    SEVERAL_YEARS = "several_years"  # What one amount for several years means: undivided, evenly or repeated
    REPEATED_NAMES = "repeated_names"  # What the rows that repeat a project's name are: activities or projects
    NAME_COLUMN = "name_column"  # The letters of the column that names the projects, if two could
    OTHER_PROVINCES = "other_provinces"  # skip or read
    ROWS_OF = "rows_of"  # Subject: a province, a budget unit or empty; without one, all other owners. skip or read
    DECIMAL_MARK = "decimal_mark"  # point or comma
    AREA = "area"  # TH, TH-52 or another area code
    PERIOD = "period"  # 2028 or 2022-12
    SUBJECT = "subject"  # What a table of statistics is about, as text, or none, or name:TEXT
    UNIT = "unit"  # Subject: the unit that a table of statistics states, none, or none/MEASURE. The right unit
    VALUE_STATUS = "value_status"  # Subject: a mark such as *, a Buddhist year or all. final, provisional or estimate
    EMPTY_CELLS = "empty_cells"  # Subject: the letters of a column of labels. above (they repeat that label) or empty
    MEASURE_NAME = "measure_name"  # Subject: the proposed name of a measure. The name to use instead
    MEASURE_UNIT = "measure_unit"  # Subject: the proposed name of a measure. Its unit, or none
    OLDER_NAME = "older_name"  # Whether a table continues measures that were stored without its subject: same or new
    STORED_FIGURES = "stored_figures"  # accept: the figures are right although they are far from the stored ones
    YEARLY_VALUE = "yearly_value"  # Subject: amounts or rates. How months become a year: sum, mean, last or skip
    DATE_ORDER = "date_order"  # dmy or mdy
    SHORT_YEARS = "short_years"  # Subject: the column's letters. buddhist (1970 means B.E. 2570) or keep
    SWAPPED_DATES = "swapped_dates"  # swap or keep the day and month of the cells that are stored as dates
    CONTEXT = "context"  # Subject: a field that has no column. Its value for all rows, as text, or none
    STRUCK_OUT = "struck_out"  # skip or read. With a column's letters as its subject, also skip_row.
    HIDDEN_TEXT = "hidden_text"  # skip or read
    HIDDEN_ROWS = "hidden_rows"  # read or skip the rows that a filter hides
    HIDDEN_CONTENT = "hidden_content"  # skip or read the hidden sheets and columns of the whole file
    MISMATCH = "mismatch"  # accept: the rows are right although a count or total of the file differs
    # Subject: a cause and a digest of its rows. accept, empty (formulas), or keep or clear (years that a list lacks)
    DOUBT = "doubt"


class ChoiceOrigin(StrEnum):
    """Why a choice has its value."""

    FILE = "file"  # A cell or the sheet's name states it.
    CHECKED = "checked"  # It is the only option that agrees with the file's counts and totals.
    ASSUMED = "assumed"  # Nothing in the file states it.
    USER = "user"


@dataclass(frozen=True, slots=True, kw_only=True)
class InterpretationChoice:
    """One decision about a sheet, with the cell that it came from."""

    aspect: Aspect
    value: str
    sheet: str | None = None
    subject: str = ""
    origin: ChoiceOrigin = ChoiceOrigin.FILE
    source: CellRef | None = None
    options: Sequence[str] = ()
    """The values that a user can pick from. Without options, the user types the value."""
    basis: str = ""
    """The part of the title that concerns this choice.

    A correction is remembered for later tables with the same text.
    """
    conflict: tuple[str, ...] = ()
    """The values of the clues that disagree. They extend the basis, so an answer applies only to the same conflict."""

    @property
    def key(self) -> str:
        """The key that overrides exactly this choice."""
        return choice_key(self.aspect, self.subject, self.sheet)


def choice_key(aspect: Aspect, subject: str = "", sheet: str | None = None) -> str:
    """Return `aspect[:subject][@sheet]`. A key without a subject or a sheet applies to all of them."""
    subject_suffix = f":{subject}" if subject else ""
    sheet_suffix = "" if sheet is None else f"@{sheet}"
    return f"{aspect}{subject_suffix}{sheet_suffix}"


def split_key(key: str) -> tuple[Aspect, str, str | None]:
    """Return the aspect, subject and sheet of a key. An unknown aspect raises `ValueError`."""
    general, has_sheet, sheet = key.partition("@")
    aspect, _colon, subject = general.partition(":")
    return Aspect(aspect), subject, sheet if has_sheet else None


def reads_hidden(choices: Choices | None) -> bool:
    """Return whether to open a file with its hidden sheets and columns."""
    return (choices or {}).get(Aspect.HIDDEN_CONTENT) == "read"


def get_chosen_value(choices: Choices, aspect: Aspect, subject: str = "", sheet: str | None = None) -> str | None:
    """Return the user's value; the most specific key wins."""
    keys = (choice_key(aspect, key_subject, key_sheet) for key_subject in (subject, "") for key_sheet in (sheet, None))
    return next((choices[key] for key in keys if key in choices), None)
