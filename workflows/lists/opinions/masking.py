"""Removes from an opinion list what identifies its senders, before the sheet is stored or shown."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from workflows.lists.errors import FileUnreadable
from workflows.lists.interpretation.choices import Aspect, Choices, chosen
from workflows.lists.masking import mask_sheet
from workflows.lists.opinions.headings import MARK, NAME, PLACEHOLDERS, TEXT, sender_tables
from workflows.lists.opinions.reader import digest_key, read_opinions
from workflows.lists.opinions.rows import is_label, sender_in
from workflows.lists.opinions.sender_names import Names, without_full_names
from workflows.lists.personal_numbers import mask_numbers
from workflows.lists.reading.validation import validated
from workflows.lists.sheets import Opened, Row, Sheet, letters
from workflows.lists.tables import Column, Table
from workflows.lists.values.digests import digest_of


def mask_opinions(opened: Opened, choices: Choices | None = None) -> Opened:
    """Mask names, contact details, phone and ID numbers and hidden columns. Choices can only add to what is masked.

    A number inside an opinion's text stays, because the opinion is imported with it and held for moderation.
    """
    choices = validated(choices or {}, opened)
    tables = [[_with_chosen(one, choices) for one in sender_tables(sheet)] for sheet in opened.sheets]
    names = Names(sender_in(table, row) for found in tables for table in found for row in table.rows)
    digests = dict(opened.digests)
    if any(column.field == NAME for found in tables for table in found for column in table.columns):
        with suppress(FileUnreadable):
            for line in read_opinions(opened, choices=choices).lines:
                if (masked := names.struck(line.nameless)) != line.text:
                    digests[digest_key(line.at, masked)] = line.digest or digest_of(line.text)
    sheets = [_masked(sheet, found, names) for sheet, found in zip(opened.sheets, tables, strict=True)]
    return replace(opened, sheets=sheets, digests=digests)


def _with_chosen(table: Table, choices: Choices) -> Table:
    def column(one: Column) -> Column:
        subjects = (f"{letters(one.at)}{suffix}" for suffix in (*table.header_rows[:1], ""))
        field = next(filter(None, (chosen(choices, Aspect.COLUMN, key, table.sheet.name) for key in subjects)), None)
        return replace(one, field=field) if field in PLACEHOLDERS and one.field != NAME else one

    return replace(table, columns=[*map(column, table.columns)])


def _masked(sheet: Sheet, tables: Sequence[Table], names: Names) -> Sheet:
    fields: dict[int, dict[int, str]] = {}
    senders: dict[int, str] = {}
    for table in tables:
        kept = {at: field for field in (TEXT, MARK) for at in table.of_field(field)}
        personal = {one.at: one.field for one in table.columns if one.field in PLACEHOLDERS}
        for row in table.rows:
            if not is_label(row):
                fields[row.number] = kept | fields.get(row.number, {}) | personal
                senders[row.number] = senders.get(row.number) or sender_in(table, row)

    def special(row: Row, at: int, text: str) -> str | None:
        field = fields.get(row.number, {}).get(at)
        if field in PLACEHOLDERS:
            return PLACEHOLDERS[field]
        if field is not None:
            return names.struck(text, senders[row.number])
        if at in sheet.hidden_columns:
            return None
        nameless = without_full_names(names.struck(text))
        return None if nameless == text else mask_numbers(nameless)

    return mask_sheet(sheet, tables, special)
