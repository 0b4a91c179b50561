"""Splits a row whose cells list several numbered goals, one below the other."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from workflows.lists.sheets import Row
from workflows.lists.tables import Table
from workflows.lists.trees.codes import number_of, split_code
from workflows.lists.trees.headings import KPI, cell_text


class CellLines:
    """Remembers the lines of cells by their text, so that merged cells and ditto marks are split alike."""

    def __init__(self, table: Table, names: Sequence[int], codes: Mapping[int, int]) -> None:
        self._names, self._codes, self._kpis = names, codes, table.of_field(KPI)
        self._lines = {
            cell_text(row, at): [text for line in value.splitlines() if (text := cell_text(Row(0, [line]), 0))]
            for row in table.rows
            for at, value in enumerate(row.values)
            if isinstance(value, str) and "\n" in value
        }

    def split(self, cells: dict[int, str]) -> list[dict[int, str]]:
        """Return a row for each goal. They share the indicator, unless it has one line for each of them."""
        if not any(text in self._lines for text in cells.values()):
            return [cells]
        rows = [{at: text for at, text in cells.items() if at not in self._names and at not in self._codes.values()}]
        numbers = [""]
        for at in self._names:
            positions = {number: index for index, number in enumerate(numbers)}
            below: list[list[tuple[str, dict[int, str]]]] = [[] for _row in rows]
            for goal in self._goals(cells, at):
                number = _number(next(iter(goal.values())))
                index = positions.get(number.rpartition(".")[0], -1)
                below[index].append((number, rows[index] | goal))
            pairs = [one for index, some in enumerate(below) for one in some or [(numbers[index], rows[index])]]
            numbers, rows = [number for number, _row in pairs], [row for _code, row in pairs]
        for at in self._kpis:
            if len(lines := self._lines.get(cells.get(at, ""), [])) == len(rows):
                rows = [row | {at: line} for row, line in zip(rows, lines, strict=True)]
        return rows

    def _goals(self, cells: dict[int, str], at: int) -> list[dict[int, str]]:
        """Return the cells of each goal of one level, with the code first."""
        lines, code_at = self._lines.get(cells.get(at, ""), []), self._codes.get(at, -1)
        if code_at not in cells:
            return [{at: text} for text in _items(lines or [cells[at]])] if at in cells else []
        codes = _items(self._lines.get(cells[code_at], []))
        if len(codes) == len(lines) > 1:
            return [{code_at: code, at: name} for code, name in zip(codes, lines, strict=True)]
        return [{column: cells[column] for column in (code_at, at) if column in cells}]


def _items(lines: Sequence[str]) -> list[str]:
    """Start an item only where the numbering continues, because a wrapped name can also begin with a figure."""
    items: list[list[str]] = []
    for line in lines:
        if not items or _number(line) in _successors(_number(items[-1][0])):
            items.append([])
        items[-1].append(line)
    return [" ".join(item) for item in items]


def _number(text: str) -> str:
    return number_of(split_code(text)[0])


def _successors(number: str) -> list[str]:
    """Return 3.1 and 2.2 for 2.1."""
    parts = number.split(".") if re.fullmatch(r"\d{1,6}(?:\.\d{1,6}){0,9}", number) else []
    return [
        ".".join([*parts[:at], str(int(part) + 1).zfill(len(part)), *["1"] * (len(parts) - at - 1)])
        for at, part in enumerate(parts)
    ]
