"""Reads what a year's list adds to its projects: code, rank, screening result and flagship mark."""

from __future__ import annotations

import re
from typing import Final, TypedDict

from workflows.budget.readers.progress.headings import MARKS
from workflows.core.thai import canonical
from workflows.imports.readers.context import titles_of
from workflows.imports.readers.sheets import shown
from workflows.imports.readers.tables import Table, plain_heading
from workflows.imports.readers.values.amounts import says_nothing

_RESULTS: Final = {
    "Y1": re.compile(r"(?<![a-z])y1|ภายในกรอบ"),
    "Y2": re.compile(r"(?<![a-z])y2|(?<!ไม่)เกินกรอบ|^(?:บัญชี|โครงการ)*สำรอง$"),
    "unsupported": re.compile("^ไม่.{0,12}(?:สนับสนุน|ผ่าน|อนุมัติ|จัดสรร)"),
}
_NO: Final = re.compile("ไม่.*|no?|false|0|ทั่วไป|ปกติ|[☐□✗]|", re.IGNORECASE)


class Marks(TypedDict):
    """Fields of a `ProgressLine`."""

    code: str
    rank: int | None
    result: str
    flagship: bool


def mark_columns(table: Table) -> dict[str, int]:
    """Return the column of each mark. Y1 and Y2 are recognised under any heading."""
    columns = {name: at for name in MARKS for at in table.of_field(name)[:1]}
    found = (at for row in table.rows for at, one in enumerate(row.values) if shown(one).strip().upper() in _RESULTS)
    if "result" not in columns and (at := next(found, None)) is not None:
        columns["result"] = at
    return columns


def marks_of(table: Table) -> dict[int, Marks]:
    """Return the marks by row. A title or heading can give the result of the rows below it."""
    columns = {name: at for name in MARKS for at in table.of_field(name)[:1]}
    section = next(filter(None, (_result(title.text) for title in titles_of(table))), "")
    found = {}
    for row in table.rows:
        texts = {at: canonical(shown(value)) for at, value in enumerate(row.values) if not says_nothing(value)}
        code, rank, result, flagship = (texts.get(columns.get(name, -1), "") for name in MARKS)
        words = [text for text in texts.values() if any(map(str.isalpha, text))]
        if len(words) == 1 and words[0] == next(iter(texts.values())) and not words[0].startswith("รวม"):
            section = _result(words[0]) or section
        result = result or next((text for text in words if text.upper() in _RESULTS), "")
        found[row.number] = Marks(
            code=code.lstrip("'")[:100],
            rank=int(rank) if re.fullmatch("[0-9]{1,4}", rank) else None,
            result=_result(result) or section,
            flagship=not _NO.fullmatch(flagship),
        )
    return found


def _result(text: str) -> str:
    plain = plain_heading(text[:200])
    named = [result for result, pattern in _RESULTS.items() if pattern.search(plain)]
    return named[0] if len(named) == 1 else ""
