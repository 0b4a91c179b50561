"""Reads the text, date, sector, subject and channel of each opinion in an uploaded spreadsheet.

The sender is never read. The `Interpreter` holds the user's choices about the layout, and collects questions and checks
for the preview. A `RowTally` counts a sheet's rows, to compare them with the totals that the sheet states.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.findings import ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    Choices,
    InterpretationChoice,
    get_chosen_value,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion
from saanphaen.workflows.imports.readers.kinds.participation.opinions.headings import (
    ABOUT,
    CHANNEL,
    COUNT,
    FIELDS,
    IMPORTED_FIELDS,
    OTHER,
    PLACEHOLDERS,
    RECEIVED,
    SECTOR,
    TEXT,
    field_of,
    is_enough,
    sender_tables,
    tables_of,
)
from saanphaen.workflows.imports.readers.kinds.participation.opinions.rows import OpinionLine, OpinionReader, sender_in
from saanphaen.workflows.imports.readers.kinds.participation.opinions.sender_names import SenderNames
from saanphaen.workflows.imports.readers.masking import HIDDEN, without_chosen_numbers
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind, sheet_tables
from saanphaen.workflows.imports.readers.pipeline.repeated_sheets import (
    SUMMARY_SHEET_NAME,
    repeated_sheets,
    unless_included,
    without_sheets,
)
from saanphaen.workflows.imports.readers.pipeline.row_roles import RowTally, check_grand_totals
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of

__all__ = ["OpinionLine", "OpinionList", "digest_key", "read_opinions"]
_JSON: Final = re.compile(r'[\s\[]*\{\s*(?:"|\n)')  # The keys of a JSON export could be mistaken for headings.
_COUNT_UNITS: Final = "ข้อ|รายการ|ความคิดเห็น|ความเห็น"
_TOTAL_COUNT_UNITS: Final = f"{_COUNT_UNITS}|เรื่อง|คน|ราย"  # In a title, a number of people means the attendees.
_KIND: Final = TableKind(
    field_of=field_of,
    is_enough=is_enough,
    detect=tables_of,
    fields=FIELDS,
    required_field=TEXT,
    single_fields=(RECEIVED, SECTOR, CHANNEL, ABOUT),
    ignored_field=OTHER,
)


@dataclass(frozen=True, slots=True)
class OpinionList:
    """The opinions in a file, with the findings and the interpretation from reading it."""

    lines: Sequence[OpinionLine]
    findings: Sequence[ReaderFinding]
    interpretation: Interpretation = field(default_factory=Interpretation)


def read_opinions(content: bytes | OpenedFile, *, choices: Choices | None = None) -> OpinionList:
    """Read a list of opinions.

    Raises:
        FileUnreadable: The file is not a list of opinions. The error's `reason` says why.
    """
    reading = interpret(content, choices, _read_sheets, has_figures=False)
    return OpinionList(reading.lines, reading.findings, reading.interpretation)


def digest_key(place: RowLocation, masked_text: str) -> str:
    """Return the key of an opinion in `OpenedFile.digests`."""
    return f"{place.sheet}:{place.row}:{digest_of(masked_text)}"


def _chosen_tables(sheet: Sheet, interpreter: Interpreter) -> list[SheetTable]:
    """Return the tables with the user's choices applied. A column of personal data cannot be reassigned."""
    if _JSON.match("\n".join(format_cell_value(row.values[0]) for row in sheet.rows[:3])):
        return []
    # A summary that counts opinions has the same headings as a list of them, so headings alone need a user's choice.
    has_header = get_chosen_value(interpreter.user_choices, Aspect.HEADER_ROWS, sheet=sheet.name)
    tables = sheet_tables(sheet, interpreter, _KIND if has_header else replace(_KIND, is_enough=lambda _fields: False))
    if not interpreter.user_choices:
        return tables
    personal: dict[int, dict[int, str | None]] = {}
    for detected in sender_tables(sheet):
        fields = {column.at: column.field for column in detected.columns if column.field in PLACEHOLDERS}
        personal |= {row.number: {**personal.get(row.number, {}), **fields} for row in detected.rows}

    def protected(table: SheetTable) -> SheetTable:
        personal_fields = next((personal[row.number] for row in table.rows if row.number in personal), {})
        return replace(
            table,
            columns=[replace(column, field=personal_fields.get(column.at, column.field)) for column in table.columns],
        )

    return [_without_masked(protected(without_chosen_numbers(table)), interpreter) for table in tables]


def _without_masked(table: SheetTable, interpreter: Interpreter) -> SheetTable:
    """Ask the user to withdraw the choice of a column whose cells were not stored."""
    picked = (
        column.at
        for column in table.columns
        if column.is_chosen and column.field in IMPORTED_FIELDS and not column.is_hidden
    )
    masked = [
        column_index
        for column_index in picked
        if any(HIDDEN in row.values[column_index : column_index + 1] for row in table.rows)
    ]
    for column_index in masked:
        choice = InterpretationChoice(
            aspect=Aspect.COLUMN,
            subject=table.subject(column_index),
            sheet=table.sheet.name,
            value=IGNORE,
            source=table.heading_cell(column_index),
            options=(IGNORE,),
        )
        interpreter.add_question(
            InterpretationQuestion(
                choice=choice, reason="masked_column", facts={"column": column_to_letters(column_index)}
            )
        )
    return replace(
        table, columns=[replace(column, field=OTHER) if column.at in masked else column for column in table.columns]
    )


def _read_sheets(opened: OpenedFile, interpreter: Interpreter) -> Reading[OpinionLine]:
    sheets = [(RowTally(sheet, interpreter), _chosen_tables(sheet, interpreter)) for sheet in opened.sheets]
    names = SenderNames(sender_in(table, row) for _tally, tables in sheets for table in tables for row in table.rows)
    readers = [OpinionReader(table, names, tally) for tally, tables in sheets for table in tables]
    lines = [line for reader in readers for line in reader.lines()]
    if not any(line.text or line.mark for line in lines):
        raise no_table("opinions", [])
    for tally, tables in sheets:
        has_frequencies = any(table.columns_with_field(COUNT) for table in tables)
        tally.check(tables, _COUNT_UNITS, _COUNT_UNITS if has_frequencies else _TOTAL_COUNT_UNITS)
    check_grand_totals(interpreter, [tally for tally, _tables in sheets])
    if opened.digests:
        lines = [replace(line, digest=opened.digests.get(digest_key(line.at, line.text), "")) for line in lines]
    used = {line.at.sheet for line in lines}
    findings = list(dict.fromkeys(finding for reader in readers for finding in reader.findings))
    repeated = _duplicate_sheet_names(lines) if len(used) > 1 else set()
    repeated = unless_included(repeated, interpreter.user_choices)
    lines = [line for line in lines if line.at.sheet not in repeated]
    return Reading(lines, without_sheets(findings, repeated))


def _duplicate_sheet_names(lines: Sequence[OpinionLine]) -> set[str]:
    """Return the names of the sheets that repeat other sheets.

    Two villages may give the same opinions, so this applies only if a sheet is named as a summary or a copy.
    """
    if not any(
        SUMMARY_SHEET_NAME.search(name) or name.endswith("(2)") for name in {line.at.sheet or "" for line in lines}
    ):
        return set()
    return repeated_sheets((line.at, (canonical(line.text), line.received)) for line in lines)
