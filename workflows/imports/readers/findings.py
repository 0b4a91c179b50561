"""The problems that readers find in a file, each with its location so that a user can look it up."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum
from typing import Final, Protocol, TypeVar

from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.thai import shortened, tidy
from saanphaen.workflows.imports.readers.sheets import CellRef

_MAX_QUOTED_NAME: Final = 60


class Code(StrEnum):
    """The kind of a finding. Names in backticks refer to the fields of `ReaderFinding`."""

    AREA_GUESSED = "area_guessed"  # the place `text` was matched to an area with a similar spelling
    ASSUMED = "assumed"  # the file does not state the aspect `kind`, so the value `text` was used
    BESIDE_YEAR = "beside_year"  # `text` beside a year was dropped, or read as a measure if `kind` is `measure`
    CHOICE_UNUSED = "choice_unused"  # the user's choice, `text`, had no effect
    CODE_RESTORED = "code_restored"  # Excel dropped the last zero of the code `text`
    CODES_NUMBERED = "codes_numbered"  # goals without a unique code were numbered, the first as `text`
    COLUMNS_COMBINED = "columns_combined"  # the columns below the equal headings in the cells `text` were read as one
    COLUMN_UNUSED = "column_unused"  # a column was not read; `text` is its heading
    DUPLICATE = "duplicate"  # the record in the row `at` occurs again in the row `other`
    EQUAL_HEADING = "equal_heading"  # a column repeats a heading, so `text` was added to the name of its measure
    HEADING_GUESSED = "heading_guessed"  # a lone `text` was taken for the heading of the rows below it
    HIDDEN = "hidden"  # a hidden column was not imported
    HIDDEN_ROWS = "hidden_rows"  # the rows `text` are hidden by a filter, but were read
    HIDDEN_SHEET = "hidden_sheet"  # a hidden sheet has content and was skipped
    HIDDEN_TEXT = "hidden_text"  # invisible text was skipped, from `at` on; `text` names its cells
    INCOMPLETE_YEAR = "incomplete_year"  # the years `text` lack some months, so they have no sum or mean
    INCREASE = "increase"  # the amount `text` is at least ten times the one that the plan has
    JOINED = "joined"  # a row was read as part of the record at `other`
    JUMP = "jump"  # the value `text` is many times larger or smaller than its neighbours
    LATE = "late"  # the expected end has passed, and the work is not done
    MARK_UNUSED = "mark_unused"  # marked values were read as final; `text` is the note about the mark
    MISSING = "missing"  # a row lacks a required field
    MONEY_LOST = "money_lost"  # the cells of a record or an unread row hold `difference` that is not imported
    NOTE_UNUSED = "note_unused"  # the note `text` speaks of provisional values or estimates, but of none that was read
    NO_MONEY = "no_money"  # a project without money in any year
    ODD_NUMBER = "odd_number"  # the point or comma of the number `text` is unlike the rest of its `column`
    OTHER_AREAS = "other_areas"  # values of areas outside the plan were skipped; `text` is the number of areas
    NO_YEAR = "no_year"  # an amount, `text`, has no year, so it is missing from the yearly sums
    OTHER_CATALOGUE = "other_catalogue"  # a table covers the province `text` and not the one that imports it
    # most places, or the title if `kind` is `title`, are in the province `text`
    OTHER_PROVINCE = "other_province"
    OTHER_REGION = "other_region"  # the region `text` has other provinces than the planning region of that name
    OTHER_UNITS = "other_units"  # the lines of the budget units `text` were left out
    OTHER_YEARS = "other_years"  # the rows `text` belong to other fiscal years and were left out
    OVERSPENT = "overspent"  # more is paid than allotted
    PARENT_MISSING = "parent_missing"  # a dotted code implies the parent `text`, which the file lacks
    PART_OF_AREA = "part_of_area"  # districts leave out the local governments beside them, and get the label `text`
    PERIOD_REVERSED = "period_reversed"  # a period ends before it begins
    PERSONAL_DATA = "personal_data"  # phone or ID numbers were not imported; `kind` says which
    POSSIBLE_TOTAL = "possible_total"  # a row was read as a record, but its cell `text` begins like a total
    QUESTION = "question"  # an open question blocks the import; `field` is its key and `kind` its reason
    RATINGS_ONLY = "ratings_only"  # the rows `text` answer only closed questions, so they are not opinions
    REPEATED_LABEL = "repeated_label"  # the labels of `other` recur with another number, in the series `text`
    REPEATED_SHEET = "repeated_sheet"  # a sheet was skipped because all its rows are also on other sheets
    ROWS_EXCLUDED = "rows_excluded"  # the user's choices exclude the rows `text`
    ROW_UNUSED = "row_unused"  # a row was not read; `text` is its content
    SEVERAL_ANSWERS = "several_answers"  # a row gives the answers `text` for a `field` that takes one; none was used
    SHARED_EMAIL = "shared_email"  # two people have the same email address
    SHEET_SKIPPED = "sheet_skipped"  # the user chose to skip a sheet
    SHEET_UNUSED = "sheet_unused"  # a sheet has no list of the expected kind
    SMALL_AMOUNTS = "small_amounts"  # the amounts have no unit, and are too small for projects if they are baht
    # the cells `text` are struck out; `kind` is the action: skip_row, skip, part or read
    STRUCK_OUT = "struck_out"
    SUM_MISMATCH = "sum_mismatch"  # the years of a project do not add up to its total
    SUSPECT_ZERO = "suspect_zero"  # some zeros probably mean no data; `text` is their count
    TINY_AMOUNT = "tiny_amount"  # one project costs under 1,000 baht, unlike the others
    TITLE_IN_NAMES = "title_in_names"  # the words `text` above a table were added to the names of its measures
    # a total is not the sum of its rows; `kind` is `unreadable` if some rows are
    TOTAL_MISMATCH = "total_mismatch"
    UNCOMPUTED = "uncomputed"  # formulas saved without their values, from `at` on; `text` names their cells
    UNKNOWN_AREA = "unknown_area"  # the place `text` matches no area here, or matches several
    UNLISTED_YEAR = "unlisted_year"  # a changed project has `text` baht in the year `field`, which the list lacks
    UNREADABLE = "unreadable"  # a cell is not valid for its column; `text` is its content
    VACANT = "vacant"  # the position `text` has no holder
    WENT_BACK = "went_back"  # a cumulative `field` is lower than in the period before
    YEARLY_TOTAL_USED = "yearly_total_used"  # a plan gets the stated yearly values instead of their months


AMOUNT_DOUBTS: Final = frozenset(
    {
        Code.DUPLICATE,
        Code.JUMP,
        Code.MONEY_LOST,
        Code.ODD_NUMBER,
        Code.POSSIBLE_TOTAL,
        Code.SMALL_AMOUNTS,
        Code.SUM_MISMATCH,
        Code.TINY_AMOUNT,
        Code.TOTAL_MISMATCH,
        Code.UNCOMPUTED,
    }
)
"""The findings that put an imported amount in doubt. Each code is one question (see `pipeline/doubts.py`)."""


@dataclass(frozen=True, slots=True, order=True)
class RowLocation:
    """A sheet and a row number as Excel shows it. In a file without sheets, records count from 1."""

    sheet: str | None
    row: int


class Located(Protocol):
    """A record of a list."""

    @property
    def at(self) -> RowLocation:
        """The row where the record begins."""


RecordT = TypeVar("RecordT", bound=Located)


@dataclass(frozen=True, slots=True, kw_only=True)
class ReaderFinding:
    """A problem with one row (`at`), two rows (`at` and `other`) or a column of a sheet."""

    code: Code
    at: RowLocation | None = None
    other: RowLocation | None = None
    field: str | None = None
    sheet: str | None = None
    column: str | None = None  # the column's letters, such as AB
    kind: str | None = None
    text: str = ""
    difference: int | None = None  # the stated total minus the computed one, in satang (hundredths of a baht)
    computed: int | None = None
    stated: str = ""  # the total as written, if it is not an amount of money
    # The sum of the rows that `stated` should equal.
    summed: str = ""
    # For a doubt: the cell to correct, if there is a single one, and the name and figures that its question shows.
    cell: CellRef | None = None
    quote: str = ""


def quote_figures(name: str, figures: Iterable[Decimal | None]) -> str:
    """Return the `quote` of a finding, such as "ถนนสายหลัก: 500,000 · 5,000,000"."""
    numbers = " · ".join("–" if figure is None else format_trimmed(figure) for figure in figures)
    return ": ".join(filter(None, (shortened(tidy(name), _MAX_QUOTED_NAME), numbers)))
