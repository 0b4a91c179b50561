"""Reads the marks of a year's project list, which are its optional columns.

They hold the code, the rank, the flagship flag and the screening result: Y1 (supported), Y2 (in reserve) or
unsupported.
"""

from __future__ import annotations

import re
from typing import Final, TypedDict

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.context import titles_of
from saanphaen.workflows.imports.readers.kinds.budget.progress.headings import MARKS
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.sheets import format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

_RESULTS: Final = {
    "Y1": re.compile(r"(?<![a-z])y1|ภายในกรอบ"),
    "Y2": re.compile(r"(?<![a-z])y2|(?<!ไม่)เกินกรอบ|^(?:บัญชี|โครงการ)*สำรอง$"),
    "unsupported": re.compile("^ไม่.{0,12}(?:สนับสนุน|ผ่าน|อนุมัติ|จัดสรร)"),
}
# Matches the ways of writing "no" in the flagship column, including an empty cell.
_NO: Final = re.compile("ไม่.*|no?|false|0|ทั่วไป|ปกติ|[☐□✗]|", re.IGNORECASE)


class Marks(TypedDict):
    """The values of a row's optional columns, named like the fields of a `ProgressLine`."""

    code: str
    rank: int | None
    result: str
    flagship: bool


def mark_columns(table: SheetTable) -> dict[str, int]:
    """Return the column of each mark. Y1 and Y2 are recognised under any heading."""
    columns = {name: column for name in MARKS for column in table.columns_with_field(name)[:1]}
    result_columns = (
        column
        for row in table.rows
        for column, cell in enumerate(row.values)
        if format_cell_value(cell).strip().upper() in _RESULTS
    )
    if "result" not in columns and (column := next(result_columns, None)) is not None:
        columns["result"] = column
    return columns


def read_optional_columns(table: SheetTable) -> dict[int, Marks]:
    """Return the marks by row. A title or heading can give the result of the rows below it."""
    columns = {name: column for name in MARKS for column in table.columns_with_field(name)[:1]}
    section_result = next(filter(None, (_screening_result(title.text) for title in titles_of(table))), "")
    marks_by_row = {}
    for row in table.rows:
        texts = {
            column: canonical(format_cell_value(value))
            for column, value in enumerate(row.values)
            if not is_blank_cell(value)
        }
        code, rank, result, flagship = (texts.get(columns.get(name, -1), "") for name in MARKS)
        worded_cells = [text for text in texts.values() if any(map(str.isalpha, text))]
        # A row with a single leading text is a heading, unless it begins like a total.
        if (
            len(worded_cells) == 1
            and worded_cells[0] == next(iter(texts.values()))
            and not TOTAL.match(worded_cells[0])
        ):
            section_result = _screening_result(worded_cells[0]) or section_result
        result = result or next((text for text in worded_cells if text.upper() in _RESULTS), "")
        marks_by_row[row.number] = Marks(
            code=code.lstrip("'")[:100],
            rank=int(rank) if re.fullmatch("[0-9]{1,4}", rank) else None,
            result=_screening_result(result) or section_result,
            flagship=not _NO.fullmatch(flagship),
        )
    return marks_by_row


def _screening_result(text: str) -> str:
    """Return the screening result that a text names, or an empty string if it names none or several."""
    plain = plain_heading(text[:200])
    results = [result for result, pattern in _RESULTS.items() if pattern.search(plain)]
    return results[0] if len(results) == 1 else ""
