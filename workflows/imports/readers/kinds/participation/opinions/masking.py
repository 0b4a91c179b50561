"""Masks the data that identifies the senders in an opinion list, before the sheet is stored or shown.

For a column that is not imported, its cells decide whether it could identify the senders. Such a column is called
suspect. `column.at` is a column's index.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, Choices, get_chosen_value
from saanphaen.workflows.imports.readers.kinds.participation.opinions.headings import (
    CONTACT,
    EXPORT_REFERENCE,
    IMPORTED_FIELDS,
    NAME,
    OTHER,
    PLACEHOLDERS,
    TEXT,
    is_option,
    sender_tables,
)
from saanphaen.workflows.imports.readers.kinds.participation.opinions.ratings import is_no_comment
from saanphaen.workflows.imports.readers.kinds.participation.opinions.reader import digest_key, read_opinions
from saanphaen.workflows.imports.readers.kinds.participation.opinions.rows import is_label, sender_in
from saanphaen.workflows.imports.readers.kinds.participation.opinions.sender_names import (
    SenderNames,
    without_full_names,
)
from saanphaen.workflows.imports.readers.masking import hidden_text, mask_sheet
from saanphaen.workflows.imports.readers.personal_numbers import mask_numbers
from saanphaen.workflows.imports.readers.pipeline.validation import validate_choices
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, SheetRow, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable
from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.imports.readers.values.person_names import split_name

_ADDRESS: Final = re.compile(r"(?:บ้านเลขที่|เลขที่)?\s*\d[\d/]*\s*(?:ม\.|หมู่|ถ\.|ถนน|ซ\.|ซอย|ต\.|moo)", re.IGNORECASE)
_NAME: Final = re.compile(r"(?:\S{2,12}|[!-~]{2,80})(?: \S{1,22}){0,3}")
_REMARK: Final = re.compile(r"^\d+[.)]\s*|\s*[(,\n].*", re.DOTALL)
# An earlier date is taken for a date of birth.
_BORN_BEFORE: Final = 2015
# A column is suspect if one in this many of its distinct cells looks personal.
_SUSPECT_RATIO: Final = 3

_SUSPECT: Final = "suspect"
_EMAIL: Final = re.compile(r"[\w.+-]{1,64}@[\w-]+\.[\w.-]+", re.ASCII)


def mask_opinions(opened: OpenedFile, choices: Choices | None = None) -> OpenedFile:
    """Mask names, contact details, phone and ID numbers and hidden columns. No choice prevents that.

    A number inside an opinion's text stays, because the opinion is imported with it and held for moderation.
    """
    choices = validate_choices(choices or {}, opened)
    tables = [[_apply_column_choices(table, choices) for table in sender_tables(sheet)] for sheet in opened.sheets]
    names = SenderNames(
        sender_in(table, row) for sheet_tables in tables for table in sheet_tables for row in table.rows
    )
    digests = dict(opened.digests)
    # Keep the hash of each original text, so that duplicates are still recognised after masking.
    if any(column.field == NAME for sheet_tables in tables for table in sheet_tables for column in table.columns):
        with suppress(FileUnreadable):
            for line in read_opinions(opened, choices=choices).lines:
                if (masked := names.mask_names(line.nameless)) != line.text:
                    digests[digest_key(line.at, masked)] = line.digest or digest_of(line.text)
    has_text = any(table.columns_with_field(TEXT) for sheet_tables in tables for table in sheet_tables)
    tables = [[_with_suspects(table, has_text=has_text) for table in sheet_tables] for sheet_tables in tables]
    sheets = [
        _mask_opinion_sheet(sheet, sheet_tables, names)
        for sheet, sheet_tables in zip(opened.sheets, tables, strict=True)
    ]
    return replace(opened, sheets=sheets, digests=digests)


def _apply_column_choices(table: SheetTable, choices: Choices) -> SheetTable:
    def apply_choice(column: SheetColumn) -> SheetColumn:
        subjects = (f"{column_to_letters(column.at)}{suffix}" for suffix in (*table.header_rows[:1], ""))
        field = next(
            filter(None, (get_chosen_value(choices, Aspect.COLUMN, key, table.sheet.name) for key in subjects)), None
        )
        if field in IMPORTED_FIELDS:
            return replace(column, is_chosen=True)
        return replace(column, field=field) if field in PLACEHOLDERS and column.field != NAME else column

    return replace(table, columns=[*map(apply_choice, table.columns)])


def _with_suspects(table: SheetTable, *, has_text: bool) -> SheetTable:
    """Mark the unused columns that may identify senders. `has_text` is true if the file has an opinion column."""

    def is_suspect(column: SheetColumn) -> bool:
        if column.field not in {None, OTHER} or column.is_chosen or column.is_hidden:
            return False
        texts = [format_cell_value(row.values[column.at]).strip() for row in table.rows if column.at < len(row.values)]
        return may_identify(texts, may_be_opinions=not has_text)

    return replace(
        table, columns=[replace(column, field=_SUSPECT) if is_suspect(column) else column for column in table.columns]
    )


def _mask_opinion_sheet(sheet: Sheet, tables: Sequence[SheetTable], names: SenderNames) -> Sheet:
    fields: dict[int, dict[int, str]] = {}
    senders: dict[int, str] = {}
    for table in tables:
        imported = {
            column_index: field
            for field in (TEXT, EXPORT_REFERENCE)
            for column_index in table.columns_with_field(field)
        }
        personal = {column.at: column.field for column in table.columns if column.field in PLACEHOLDERS}
        suspects = dict.fromkeys(table.columns_with_field(_SUSPECT), _SUSPECT)
        for row in table.rows:
            if not is_label(row):
                is_heading = imported and len(row.values) == 1
                fields[row.number] = ({} if is_heading else suspects) | imported | fields.get(row.number, {}) | personal
                senders[row.number] = senders.get(row.number) or sender_in(table, row)

    def mask_cell(row: SheetRow, column_index: int, text: str) -> str | None:
        field = fields.get(row.number, {}).get(column_index)
        if field in PLACEHOLDERS:
            return PLACEHOLDERS[field]
        if field == _SUSPECT:
            return hidden_text(text)
        if field is not None:
            return names.mask_names(text, senders[row.number])
        if column_index in sheet.hidden_columns:
            return None
        nameless = without_full_names(names.mask_names(text))
        if "@" in nameless:
            nameless = _EMAIL.sub(PLACEHOLDERS[CONTACT], nameless)
        return None if nameless == text else mask_numbers(nameless)

    return mask_sheet(sheet, tables, mask_cell)


def may_identify(texts: Sequence[str], *, may_be_opinions: bool) -> bool:
    """Return whether a third of a column's cells look like names, accounts, addresses or dates of birth.

    Sentences do not count. Single words do not count if they repeat, or if they may be the file's only opinions.
    """
    answers = [text for text in texts if any(map(str.isalnum, text)) and not is_no_comment(text)]
    distinct = set(answers)
    personal = [text for text in distinct if _looks_personal(text)]
    if may_be_opinions or 2 * len(distinct) <= len(answers):
        personal = [text for text in personal if " " in text or split_name(text)[0]]
    return _SUSPECT_RATIO * len(personal) >= len(distinct) > 0


def _looks_personal(text: str) -> bool:
    if day := read_date(text) or read_date(text, month_first=True):
        return day.year < _BORN_BEFORE
    if is_option(text) or not any(map(str.isalpha, text)):
        return False
    return bool(_ADDRESS.match(text) or _NAME.fullmatch(split_name(_REMARK.sub("", text))[1]))
