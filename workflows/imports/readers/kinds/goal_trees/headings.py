"""Finds the tables of an imported tree of goals, and the meanings (fields) of their columns.

A table has either one `NAME` column, or a `LEVEL` column with the names for each level of the tree. A `DEPTH` column
gives each row's level as a number.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import replace
from itertools import groupby
from typing import Final

from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.kinds.goal_trees.codes import GOAL_LEVEL_WORDS, split_code
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind
from saanphaen.workflows.imports.readers.sheets import Sheet, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable, find_tables, plain_heading

CODE = "tree_code"
PARENT = "parent"
NAME = "name"
LEVEL = "tree_level"
KPI = "kpi"
SELECTABLE = "selectable"
DEPTH: Final = "depth"
# These columns are used if a table has no code or name column.
_NUMBER = "number"
_DETAIL = "detail"
_LEVEL: Final = (
    rf"(?:(?:{GOAL_LEVEL_WORDS})(?:{GOAL_LEVEL_WORDS}|ย่อย|หลัก|การพัฒนา|ระดับ|ของ|ภาค|ฯ|s){{0,4}}|(?:ระดับ(?:ที่)?|level)\d)"
)
_HEADINGS: Final = {
    PARENT: r"(?:รหัส)?(?:รายการ|หัวข้อ|เป้าหมาย)?(?:แม่|ระดับบน|ระดับเหนือ|ต้นสังกัด|(?:อยู่)?ภายใต้(?:รหัส)?)|parent(?:id|code)?",
    CODE: rf"รหัส(?:{_LEVEL}|รายการ)?|{_LEVEL}?(?:code|id)|{_LEVEL}ที่",
    _NUMBER: r"ลำดับ(?:ที่)?|ที่|ข้อ(?:ที่)?|เลข(?:ที่|ข้อ)|no",
    DEPTH: r"ระดับ(?:ที่|ชั้น)?|level|depth",
    KPI: r"ตัวชี้วัด(?:หลัก|และค่าเป้าหมาย|ค่าเป้าหมาย)?|kpis?|indicators?",
    SELECTABLE: r"(?:ให้)?เลือกได้|selectable",
    NAME: r"ชื่อ(?:รายการ|เรื่อง|(?:ภาษา)?ไทย)?|รายการ|หัวข้อ|name(?:th)?|title",
    LEVEL: rf"(?:ชื่อ)?{_LEVEL}(?:name)?",
    _DETAIL: r"รายละเอียด|คำอธิบาย|ข้อความ|สาระสำคัญ|description",
}
_PATTERNS: Final = {field: re.compile(rf"(?:{pattern})(?:ถ้ามี|{pattern})?") for field, pattern in _HEADINGS.items()}


def cell_text(row: SheetRow, position: int | None) -> str:
    """Return the text of a cell in one line. A dash counts as empty."""
    text = tidy(format_cell_value(row.values[position])) if position is not None and position < len(row.values) else ""
    return "".join(filter(str.isprintable, text)) if text.strip("-–— ") else ""


def row_texts(row: SheetRow) -> dict[int, str]:
    """Return the filled cells of a row by column."""
    return {position: text for position in range(len(row.values)) if (text := cell_text(row, position))}


def has_codes(table: SheetTable, position: int, *, with_name: bool) -> bool:
    """Return whether most cells of a column hold a code, followed by a name if `with_name` is true."""
    parts = [split_code(text) for text in {cell_text(row, position) for row in table.rows} if text]
    return 2 * sum(bool(code) and bool(name) is with_name for code, name in parts) > len(parts)


def _field_of(heading: str) -> str | None:
    return next((field for field, pattern in _PATTERNS.items() if pattern.fullmatch(heading)), None)


def _is_enough(fields: Collection[str]) -> bool:
    return any(field in fields for field in (NAME, LEVEL, _DETAIL))


def _is_data_row(row: SheetRow) -> bool:
    texts = row_texts(row).values()
    return sum(bool(_field_of(plain_heading(text))) for text in texts) <= 1 or any(text[0].isdigit() for text in texts)


def _detect(sheet: Sheet) -> list[SheetTable]:
    tables = []
    for _rows, group in groupby(
        find_tables(sheet, _field_of, _is_enough, _is_data_row), lambda table: table.header_rows
    ):
        parts = list(group)  # Headings that repeat side by side are levels, not separate lists.
        tables.append(
            _refine_columns(replace(parts[0], columns=[column for part in parts for column in part.columns], span=None))
        )
    return tables or _detect_outline(sheet)


def _refine_columns(table: SheetTable) -> SheetTable:
    """Resolve the headings whose meaning depends on the cells or on the other columns."""
    fields = {column.at: column.field for column in table.columns if not column.is_hidden}
    for position, field in fields.items():
        if (
            field == LEVEL
            and fields.get(position + 1) in (NAME, _DETAIL)
            and has_codes(table, position, with_name=False)
        ):
            fields[position] = CODE
            fields[position + 1] = NAME
    names = [position for position, field in fields.items() if field in (NAME, LEVEL)] or table.columns_with_field(
        _DETAIL
    )[:1]
    if PARENT in fields.values():
        names = (table.columns_with_field(NAME) or names)[:1]
    if len(names) == 1 and CODE not in fields.values() and not has_codes(table, names[0], with_name=True):
        fields |= dict.fromkeys(table.columns_with_field(_NUMBER)[-1:], CODE)
    elif len(table.columns_with_field(_NUMBER)) == len(names) > 1:
        fields |= dict.fromkeys(table.columns_with_field(_NUMBER), CODE)
    fields = {position: field for position, field in fields.items() if field in (CODE, PARENT, KPI, SELECTABLE)}
    fields |= {
        position: DEPTH for position in table.columns_with_field(DEPTH) if has_codes(table, position, with_name=False)
    }
    fields |= dict.fromkeys(names, LEVEL if len(names) > 1 else NAME)
    return replace(table, columns=[replace(column, field=fields.get(column.at)) for column in table.columns])


def _detect_outline(sheet: Sheet) -> list[SheetTable]:
    """Recognise a table without headings, in which most rows are a code and a name."""
    cells = {row.number: row_texts(row) for row in sheet.rows}
    coded_rows = {
        number: texts
        for number, texts in cells.items()
        if texts and all(all(split_code(text)) for text in texts.values())
    }
    if 2 * len(coded_rows) <= len(cells):
        return []
    positions = sorted({position for texts in coded_rows.values() for position in texts})
    first_row = min(coded_rows)
    columns = [SheetColumn(position, "", LEVEL if len(positions) > 1 else NAME) for position in positions]
    return [SheetTable(sheet=sheet, columns=columns, rows=[row for row in sheet.rows if row.number >= first_row])]


GOAL_TREE_TABLES: Final = TableKind(
    field_of=_field_of,
    is_enough=_is_enough,
    detect=_detect,
    fields=(CODE, NAME, PARENT, LEVEL, DEPTH, KPI, SELECTABLE),
    required_field=NAME,
)
