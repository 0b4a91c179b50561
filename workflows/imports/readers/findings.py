"""What is odd about a list: told with its place, so that a person finds it in the file."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum


class Code(StrEnum):
    """What was found."""

    AREA_GUESSED = "area_guessed"  # a place, `text`, is spelt a little otherwise than the area it was taken for
    ASSUMED = "assumed"  # the file does not state the aspect `kind`, so the value `text` was used
    BESIDE_YEAR = "beside_year"  # words, `text`, beside a year were left out; of the `kind` `measure`: named one
    CHOICE_UNUSED = "choice_unused"  # the user's choice, `text`, had no effect
    CODE_RESTORED = "code_restored"  # Excel dropped the last zero of the code `text`
    CODES_NUMBERED = "codes_numbered"  # goals without a unique code were numbered, the first as `text`
    COLUMN_UNUSED = "column_unused"  # nothing is taken from a column; `text` is its heading
    DUPLICATE = "duplicate"  # the same person or thing twice: `at` the first time, `other` again
    HEADING_GUESSED = "heading_guessed"  # a lone `text` was taken for the heading of the rows below it
    HIDDEN = "hidden"  # a hidden column, which is not taken over
    HIDDEN_ROWS = "hidden_rows"  # rows that a filter hides: they were read; `text` names them
    HIDDEN_SHEET = "hidden_sheet"  # it has something in it, and was left out
    HIDDEN_TEXT = "hidden_text"  # invisible text was skipped, from `at` on; `text` names its cells
    INCOMPLETE_YEAR = "incomplete_year"  # years, `text`, that lack months and so give no sum or mean
    JOINED = "joined"  # a row was taken as a part of the line at `other`
    JUMP = "jump"  # a value, `text`, is many times more or less than those beside it
    LATE = "late"  # the expected end has passed, and the work is not done
    MISSING = "missing"  # a line without what it cannot be without
    NO_MONEY = "no_money"  # a project without money in any year
    OTHER_AREAS = "other_areas"  # the number, `text`, of areas outside a plan whose values were left out
    NO_YEAR = "no_year"  # an amount, `text`, has no year, so it is missing from the yearly sums
    OTHER_CATALOGUE = "other_catalogue"  # a table covers the province `text` and not the one that imports it
    OTHER_PROVINCE = "other_province"  # most places lie in the province `text`; of the `kind` `title`: that names it
    OTHER_REGION = "other_region"  # the region `text` has other provinces than the planning region of that name
    OTHER_UNITS = "other_units"  # the lines of the budget units `text` were left out
    OTHER_YEARS = "other_years"  # the rows `text` belong to other fiscal years and were left out
    OVERSPENT = "overspent"  # more is paid than allotted
    PARENT_MISSING = "parent_missing"  # a dotted code implies the parent `text`, which the file lacks
    PART_OF_AREA = "part_of_area"  # districts leave out the local governments beside them, and get the label `text`
    PERIOD_REVERSED = "period_reversed"  # it ends before it begins
    PERSONAL_DATA = "personal_data"  # phone or ID numbers, which are not taken over; `kind` says which
    QUESTION = "question"  # it blocks the import; `field` is the key that answers it, `kind` its reason
    RATINGS_ONLY = "ratings_only"  # the rows `text` answer only closed questions, so they are not opinions
    REPEATED_LABEL = "repeated_label"  # the labels of `other` recur with another number, in the series `text`
    REPEATED_SHEET = "repeated_sheet"  # all its lines stand on other sheets, too: it was left out
    ROWS_EXCLUDED = "rows_excluded"  # the user's choices exclude the rows `text`
    ROW_UNUSED = "row_unused"  # nothing is taken from a row, which says `text`
    SEVERAL_ANSWERS = "several_answers"  # a row gives the answers `text` for a `field` that takes one; none was used
    SHARED_EMAIL = "shared_email"  # two people with one address
    SHEET_SKIPPED = "sheet_skipped"  # by the user's choice
    SHEET_UNUSED = "sheet_unused"  # it holds no list of the kind that was asked for
    SMALL_AMOUNTS = "small_amounts"  # no unit is named, and as baht they are too small for projects
    STRUCK_OUT = "struck_out"  # in the cells `text`; `kind` is what was done: skip_row, skip, part or read
    SUM_MISMATCH = "sum_mismatch"  # the years of a project do not add up to its total
    SUSPECT_ZERO = "suspect_zero"  # the number, `text`, of zeros that probably mean no data
    TINY_AMOUNT = "tiny_amount"  # one project costs under 100 baht, unlike the others
    TOTAL_MISMATCH = "total_mismatch"  # a total is not the sum of its rows; `kind` `unreadable`: some are no number
    UNCOMPUTED = "uncomputed"  # formulas saved without their values, from `at` on; `text` names their cells
    UNKNOWN_AREA = "unknown_area"  # a place, `text`, names what is no area here, or fits several
    UNREADABLE = "unreadable"  # a cell that cannot be what its column says; `text` is what stands there
    VACANT = "vacant"  # a position that nobody has: `text`
    WENT_BACK = "went_back"  # a cumulative `field` is lower than in the period before
    YEARLY_TOTAL_USED = "yearly_total_used"  # a plan gets the stated yearly values instead of their months


@dataclass(frozen=True, slots=True, order=True)
class Place:
    """A row as Excel shows it; of a file without sheets the number of the record, from 1."""

    sheet: str | None
    row: int


@dataclass(frozen=True, slots=True, kw_only=True)
class Finding:
    """One thing that is odd: about a line (`at`), two lines (`other`) or a column of a sheet."""

    code: Code
    at: Place | None = None
    other: Place | None = None
    field: str | None = None
    sheet: str | None = None
    column: str | None = None  # its letters
    kind: str | None = None
    text: str = ""
    difference: int | None = None  # written less computed, in satang
    computed: int | None = None
    stated: str = ""  # of a total that is no money: as it is written, and the sum of its rows
    summed: str = ""
