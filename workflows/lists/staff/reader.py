"""Lists of staff: who has which position in which office, from when until when."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

from workflows.lists.errors import no_table
from workflows.lists.findings import Finding
from workflows.lists.interpretation.choices import Choices
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import Interpretation
from workflows.lists.masking import mask_sheet, without_chosen_numbers
from workflows.lists.reading.driver import Reading, interpret
from workflows.lists.reading.layouts import TableKind, sheet_tables
from workflows.lists.repeats import repeated_sheets, without_sheets
from workflows.lists.row_tally import RowTally, check_grand_totals
from workflows.lists.sheets import Opened, Sheet
from workflows.lists.staff.duplicates import pairs
from workflows.lists.staff.headings import (
    FIELDS,
    NAME,
    REASON_HEADINGS,
    by_content,
    field_of,
    is_enough,
    is_person,
    with_inferred_columns,
)
from workflows.lists.staff.records import StaffLine
from workflows.lists.staff.rows import PeopleReader
from workflows.lists.tables import Table, find_tables
from workflows.thai import canonical

__all__ = ["StaffLine", "StaffList", "mask_staff", "read_staff"]
_COUNTED: Final = "คน|ราย|ท่าน|อัตรา|ตำแหน่ง|people|persons"


@dataclass(frozen=True, slots=True)
class StaffList:
    """What a file says of people."""

    lines: Sequence[StaffLine]
    findings: Sequence[Finding]
    interpretation: Interpretation = field(default_factory=Interpretation)


def read_staff(content: bytes | Opened, *, province: str, name: str = "", choices: Choices | None = None) -> StaffList:
    """Read a list of staff.

    Args:
        content: The file.
        province: Whose list it is: `TH-52`.
        name: Of the file, for the words of a refusal.
        choices: The user's corrections to the interpretation.

    Raises:
        FileUnreadable: It is no such list; `reason` says why.
    """
    reading = interpret(content, choices, partial(_read, province=province, name=name))
    return StaffList(reading.lines, reading.findings, reading.interpretation)


def mask_staff(opened: Opened) -> Opened:
    """Mask phone numbers, ID numbers and hidden columns. No choice changes what is masked."""
    return replace(opened, sheets=[mask_sheet(sheet, _tables_of(sheet)) for sheet in opened.sheets])


def _holds_rejected_rows(table: Table) -> bool:
    """Such a table keeps the running numbers of the original list, so gaps are expected."""
    return any(column.heading in REASON_HEADINGS.values() for column in table.columns)


def _tables_of(sheet: Sheet) -> list[Table]:
    found = find_tables(sheet, field_of, is_enough, is_person) or filter(None, [by_content(sheet)])
    return [*map(with_inferred_columns, found)]


_KIND: Final = TableKind(field_of=field_of, is_enough=is_enough, detect=_tables_of, fields=FIELDS, required=NAME)


def _read(opened: Opened, interpreter: Interpreter, *, province: str, name: str) -> Reading[StaffLine]:
    lines: list[StaffLine] = []
    findings: list[Finding] = []
    tallies = [RowTally(sheet, interpreter) for sheet in opened.sheets]
    for sheet, tally in zip(opened.sheets, tallies, strict=True):
        tables = [without_chosen_numbers(one) for one in sheet_tables(sheet, interpreter, _KIND)]
        for table in tables:
            reader = PeopleReader(table, tally)
            lines += reader.lines()
            findings += reader.findings
        tally.check([one for one in tables if not _holds_rejected_rows(one)], _COUNTED)
    check_grand_totals(interpreter, tallies)
    if not lines:
        raise no_table("people", [], name=name, province=province)
    repeated = repeated_sheets((line.at, (canonical(line.name), canonical(line.position or ""))) for line in lines)
    lines = [line for line in lines if line.at.sheet not in repeated]
    return Reading(lines, [*without_sheets(findings, repeated), *pairs(lines)])
