"""Reads staff lists, which say who holds which position in which office, from when until when.

The reader also finds people who are listed twice, and email addresses that two people share.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from difflib import SequenceMatcher
from functools import partial
from typing import Final

from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
from saanphaen.workflows.imports.readers.kinds.staff.headings import (
    EMAIL,
    END,
    FIELDS,
    NAME,
    POSITION,
    REASON_HEADINGS,
    START,
    UNIT,
    field_of,
    has_required_fields,
    is_person,
    table_from_content,
    with_inferred_columns,
)
from saanphaen.workflows.imports.readers.kinds.staff.records import StaffLine
from saanphaen.workflows.imports.readers.kinds.staff.rows import PeopleReader
from saanphaen.workflows.imports.readers.masking import mask_sheet, without_chosen_numbers
from saanphaen.workflows.imports.readers.owners.selection import OwnerSelection, with_members
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind, sheet_tables
from saanphaen.workflows.imports.readers.pipeline.repeated_sheets import (
    repeated_sheets,
    unless_included,
    without_sheets,
)
from saanphaen.workflows.imports.readers.pipeline.row_roles import RowTally, check_grand_totals
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet
from saanphaen.workflows.imports.readers.tables import SheetTable, find_tables

__all__ = ["StaffLine", "StaffList", "mask_staff", "read_staff"]

_MAX_NAMESAKES: Final = 50  # the most lines with the same name that a line is compared with
_HEADCOUNT_WORDS: Final = "คน|ราย|ท่าน|อัตรา|ตำแหน่ง|people|persons"


def find_duplicate_lines(lines: Sequence[StaffLine]) -> Iterator[ReaderFinding]:
    """Yield a finding for each line that repeats an earlier one, or has another person's email address."""
    by_name: dict[str, list[StaffLine]] = {}
    by_email: dict[str, StaffLine] = {}
    for line in lines:
        name = canonical(line.name)
        namesakes = by_name.setdefault(name, [])
        first = next((other for other in namesakes if _is_duplicate(line, other)), None) if name else None
        if first is not None:
            yield ReaderFinding(code=Code.DUPLICATE, at=first.at, other=line.at)
        if len(namesakes) < _MAX_NAMESAKES:
            namesakes.append(line)
        if line.email is None:
            continue
        holder = by_email.setdefault(line.email, line)
        if canonical(holder.name) != name and name and holder.name:
            code = Code.DUPLICATE if _is_typo(canonical(holder.name), name) else Code.SHARED_EMAIL
            yield ReaderFinding(code=code, at=holder.at, other=line.at)


def _is_typo(name: str, other_name: str) -> bool:
    """Return whether two names with the same email address differ by only one character."""
    matching_length = sum(
        block.size for block in SequenceMatcher(None, name, other_name, autojunk=False).get_matching_blocks()
    )
    return max(len(name), len(other_name)) - matching_length <= 1


def _is_duplicate(line: StaffLine, other: StaffLine) -> bool:
    """Return whether two lines with the same name describe one person in one position at the same time."""
    field_pairs = ((line.email, other.email), (line.position, other.position), (line.unit, other.unit))
    if any(first and second and canonical(first) != canonical(second) for first, second in field_pairs):
        return False
    starts_before_other_ends = (line.start or dt.date.min) <= (other.end or dt.date.max)
    ends_after_other_starts = (other.start or dt.date.min) <= (line.end or dt.date.max)
    return starts_before_other_ends and ends_after_other_starts


@dataclass(frozen=True, slots=True)
class StaffList:
    """The lines that were read from a staff file, with the findings about them."""

    lines: Sequence[StaffLine]
    findings: Sequence[ReaderFinding]
    interpretation: Interpretation = field(default_factory=Interpretation)

    @property
    def emails(self) -> set[str]:
        """All email addresses in the list."""
        return {line.email for line in self.lines if line.email}


def read_staff(
    content: bytes | OpenedFile, *, province: str, name: str = "", choices: Choices | None = None
) -> StaffList:
    """Read a list of staff.

    Args:
        content: The file.
        province: The province that the list is about, such as `TH-52`, or `TH` for the whole country.
        name: The file's name, for error messages.
        choices: The user's corrections to the interpretation.

    Raises:
        FileUnreadable: The file is not a staff list. The error's `reason` says why.
    """
    reading = interpret(content, choices, partial(_read, province=province, name=name), has_figures=False)
    return StaffList(reading.lines, reading.findings, reading.interpretation)


def mask_staff(opened: OpenedFile) -> OpenedFile:
    """Mask phone numbers, ID numbers and hidden columns. No choice changes what is masked."""
    return replace(opened, sheets=[mask_sheet(sheet, _tables_of(sheet)) for sheet in opened.sheets])


def _holds_rejected_rows(table: SheetTable) -> bool:
    """Return whether a table holds rejected rows. These keep their original numbers, so gaps are expected."""
    return any(column.heading in REASON_HEADINGS.values() for column in table.columns)


def _tables_of(sheet: Sheet) -> list[SheetTable]:
    tables = find_tables(sheet, field_of, has_required_fields, is_person) or filter(None, [table_from_content(sheet)])
    return [*map(with_inferred_columns, tables)]


_KIND: Final = TableKind(
    field_of=field_of,
    is_enough=has_required_fields,
    detect=_tables_of,
    fields=FIELDS,
    required_field=NAME,
    single_fields=(POSITION, UNIT, EMAIL, START, END),
)


def _read(opened: OpenedFile, interpreter: Interpreter, *, province: str, name: str) -> Reading[StaffLine]:
    lines: list[StaffLine] = []
    findings: list[ReaderFinding] = []
    owners = OwnerSelection(interpreter, province, with_members(province), confirms_others=True)
    if province == NATION:
        owners = OwnerSelection(interpreter, province, {*provinces(), *clusters()}, takes_others=True)
    tallies = [RowTally(sheet, interpreter) for sheet in opened.sheets]
    for sheet, tally in zip(opened.sheets, tallies, strict=True):
        tables = [without_chosen_numbers(table) for table in sheet_tables(sheet, interpreter, _KIND)]
        for table in tables:
            reader = PeopleReader(table, tally)
            people = list(reader.lines())
            left_out = owners.leave_out_of(table, {person.at for person in people})
            lines += [person for person in people if person.at not in left_out]
            findings += reader.findings
        tally.check([table for table in tables if not _holds_rejected_rows(table)], _HEADCOUNT_WORDS)
    check_grand_totals(interpreter, tallies)
    if not lines:
        raise no_table("people", [], name=name, province=province)
    if province == NATION:
        areas = {at: group.name for group in interpreter.owner_groups.values() for at in group.rows}
        lines = [replace(line, area=areas.get(line.at, "")) for line in lines]
    repeated = repeated_sheets((line.at, (canonical(line.name), canonical(line.position or ""))) for line in lines)
    repeated = unless_included(repeated, interpreter.user_choices)
    lines = [line for line in lines if line.at.sheet not in repeated]
    return Reading(lines, [*without_sheets(findings, repeated), *find_duplicate_lines(lines)])
