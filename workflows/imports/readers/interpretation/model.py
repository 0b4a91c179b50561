"""How a file was read: its tables, the role of each row, the choices, the checks and the open questions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from enum import IntEnum, StrEnum

from saanphaen.workflows.imports.readers.findings import ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.account import AccountColumn
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, InterpretationChoice
from saanphaen.workflows.imports.readers.sheets import CellRange, CellRef


class RowRole(StrEnum):
    """The role of a non-empty row."""

    DATA = "data"  # including the further rows of a record
    HEADING = "heading"  # a title, a header row or the heading of a group
    TOTAL = "total"
    NOTE = "note"
    REJECTED = "rejected"  # A finding gives the reason.


class CheckKind(StrEnum):
    """The kind of figure that a file states about its own rows."""

    RUNNING_NUMBERS = "running_numbers"
    COUNT = "count"
    MONEY = "money"  # in baht
    SUM = "sum"  # of values that are not money


@dataclass(frozen=True, slots=True, kw_only=True)
class Check:
    """A figure that the file states, next to the same figure computed from the rows that were read."""

    kind: CheckKind
    source: CellRef
    stated: Decimal
    # The figure computed from the rows that were read.
    read: Decimal
    tolerance: Decimal = Decimal(0)
    """The difference that the file's rounding can explain."""
    is_partial: bool = False
    """Whether the check covers only one group or one year rather than the whole table."""
    is_explained: bool = False
    """Whether a choice, such as leaving out some rows, accounts for the difference."""

    @property
    def agrees(self) -> bool:
        """Whether the two figures match."""
        return abs(self.stated - self.read) <= self.tolerance


@dataclass(frozen=True, slots=True)
class InterpretationOutcome:
    """The number of records that an interpretation gives, and their money in baht."""

    count: int
    baht: Decimal | None = None
    unreadable_amounts: int = 0
    """The number of amounts that `baht` omits."""


@dataclass(frozen=True, slots=True, kw_only=True)
class InterpretationQuestion:
    """A choice that the user must confirm or change before the import. Any value for its key answers it."""

    choice: InterpretationChoice
    reason: str
    """A stable code that selects the wording."""
    facts: Mapping[str, str] = field(default_factory=dict)
    outcomes: Mapping[str, InterpretationOutcome] = field(default_factory=dict)
    """The outcome of each option, if it was computed."""
    findings: Sequence[ReaderFinding] = ()
    """The doubtful rows for which the answer counts."""

    @property
    def differing_outcomes(self) -> Mapping[str, InterpretationOutcome]:
        """The outcomes, unless all options give the same one."""
        return {} if len(self.outcomes) > 1 and len(set(self.outcomes.values())) == 1 else self.outcomes


@dataclass(frozen=True, slots=True)
class StatedDate:
    """A date that a file gives for its figures, with its cell and the text of that cell."""

    day: dt.date
    source: CellRef
    text: str


class OwnerMatch(IntEnum):
    """How the province or budget unit of some rows compares with the importing unit, in the order of the list."""

    EXACT = 0
    AMBIGUOUS = 1  # The name also fits another unit.
    POSSIBLE = 2  # The name is missing or similar.
    OTHER = 3


@dataclass(slots=True, kw_only=True)
class OwnerGroup:
    """The rows of one province or budget unit on one sheet, while the file is read."""

    key: str
    name: str
    source: CellRef
    unit: str  # the importing unit
    aspect: Aspect  # the choice that covers all other owners
    match: OwnerMatch
    is_taken: bool
    is_chosen: bool
    is_doubtful: bool
    rows: set[RowLocation] = field(default_factory=set)
    satang: int | None = None


@dataclass(frozen=True, slots=True)
class RowOwner:
    """A province or budget unit that a file names, with the count and sum of its rows."""

    name: str
    choice: InterpretationChoice
    outcome: InterpretationOutcome

    @property
    def is_taken(self) -> bool:
        """Whether the import takes these rows."""
        return self.choice.value == "read"


@dataclass(frozen=True, slots=True, kw_only=True)
class TableLayout:
    """The position and columns of a table, including its header rows."""

    sheet: str | None
    range: CellRange
    header_rows: Sequence[int]
    columns: Mapping[int, InterpretationChoice]


class TableGap(StrEnum):
    """What a table lacks if it gives no records."""

    REQUIRED_COLUMN = "required_column"
    OTHER_COLUMNS = "other_columns"
    ROWS = "rows"


@dataclass(frozen=True, slots=True, kw_only=True)
class FoundTable:
    """A table as a refusal describes it."""

    at: RowLocation
    headings: str
    required_field: str
    gap: TableGap


@dataclass(frozen=True, slots=True, kw_only=True)
class Interpretation:
    """Everything that was decided between the cells of a file and its records."""

    tables: Sequence[TableLayout] = ()
    choices: Sequence[InterpretationChoice] = ()
    roles: Mapping[RowLocation, RowRole] = field(default_factory=dict)
    continued_rows: Collection[RowLocation] = ()
    """The data rows in which no record begins."""
    owners: Sequence[RowOwner] = ()
    account: Sequence[AccountColumn] = ()
    """The columns of numbers. Only lists of money and statistics have an account."""
    dates: Sequence[StatedDate] = ()
    """The dates of the newest figures in a budget file or a progress sheet. If they differ, none of them counts."""
    checks: Sequence[Check] = ()
    questions: Sequence[InterpretationQuestion] = ()
    outcome: InterpretationOutcome = field(default_factory=lambda: InterpretationOutcome(0))
