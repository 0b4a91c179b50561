"""What is pasted beside rows that are there: lines of Excel, Word or a mail, found by the names of rows or in order."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from engine import mended
from workflows.core.thai import canonical
from workflows.imports.readers.cells.ditto import Dittos
from workflows.imports.readers.formats.quoting import Splitter, without_text_prefix
from workflows.imports.readers.sheets import shown

_NUMBERING: Final = re.compile(r"^[(\[]?\d{1,3}(?:\.\d{1,2})*[.)\]]*\s*(?=\D)")
_BETWEEN: Final = re.compile(r"[\s.,;:/()\[\]\-–—_\"'“”]+")  # no vowel or tone, which are no letters to Python
_BEFORE_A_NUMBER: Final = re.compile(r"\D+")
_SHORTEST: Final = 6  # letters of a name of which another one may be a part
_TOTAL: Final = re.compile(
    r"(?:รวม(?:ทั้งสิ้น|ทั้งหมด)?|ยอดรวม|total)[\s:/]*(?:จำนวน\s*)?"
    r"(?:\d[\d,.]*+\s*+(?:ข้อ|คน|รายการ|ราย|ท่าน|เรื่อง|ความเห็น|หน่วยงาน|แห่ง|โครงการ|บาท)?\s*+)++",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class Line:
    """One line as it was pasted: counted from 1, and its cells."""

    number: int
    cells: Sequence[str]
    written: Sequence[str] = ()  # the same with their line breaks and their digits

    @property
    def text(self) -> str:
        """The line as people read it."""
        return " ".join(cell for cell in self.cells if cell)

    @property
    def is_total(self) -> bool:
        """Whether it only counts the lines above it: รวม 5 ข้อ."""
        return _TOTAL.fullmatch(self.text) is not None


@dataclass(frozen=True, slots=True)
class Placed:
    """Which line belongs to which row, by its index; `left` are those that belong to none."""

    rows: Mapping[int, Line]
    left: Sequence[Line]


def read_lines(text: str) -> list[Line]:
    """Return the lines of a pasted table, without empty ones before and after it."""
    lines = [
        Line(number, [canonical(cell) for cell in cells], [mended(cell).strip() for cell in cells])
        for number, cells in enumerate(_records(text), 1)
    ]
    while lines and not lines[-1].text:
        lines.pop()
    first = next((index for index, line in enumerate(lines) if line.text), 0)
    return lines[first:]


def place(lines: Sequence[Line], names: Sequence[str]) -> Placed:
    """Find the row of each line: by its name where lines have them, else in order; an empty line leaves its row alone.

    Where there are as many lines as rows, and no name says otherwise, the order tells: people word steps their own way.
    """
    bare = [plain(name) for name in names]
    named = {line.number: _named(line, bare) for line in lines}
    if lines and not _has_number(lines[0]) and named[lines[0].number] is None and len(lines) > 1:
        lines = lines[1:]  # the headings of its columns
    known = {index: named[line.number] for index, line in enumerate(lines) if named[line.number] is not None}
    in_order = all(index == row for index, row in known.items()) and len(lines) == len(names)
    if not known and not in_order:
        lines = [line for line in lines if line.text]
    rows: dict[int, Line] = {}
    left: list[Line] = []
    for index, line in enumerate(lines):
        row = index if in_order or not known else named[line.number]
        if row is None or row >= len(names) or row in rows:
            left.append(line)
        else:
            rows[row] = line
    return Placed(
        {row: line for row, line in rows.items() if line.text},
        [line for line in left if line.text],
    )


def row_named(cells: Sequence[str], names: Sequence[str]) -> int | None:
    """Return the row that one of some cells names: by its name, its beginning, or with a title before it."""
    bare = [plain(name) for name in names]
    said = [word for cell in cells if (word := plain(cell))]
    same = next((bare.index(word) for word in said if word in bare), None)
    if same is not None:
        return same
    for word in reversed(said):
        alike = [row for row, name in enumerate(bare) if name.startswith(word) or word.endswith(name)]
        if len(alike) == 1 and _is_name(word, bare[alike[0]]):
            return alike[0]
    return None


def row_holding(cells: Sequence[str], names: Sequence[str]) -> int | None:
    """Return the only row of whose name a cell is a part, as เกษตรจังหวัด is of its office's."""
    bare = [plain(name) for name in names]
    said = (word for cell in cells if len(word := plain(cell)) >= _SHORTEST)
    holding = ([row for row, name in enumerate(bare) if word in name] for word in said)
    found = {rows[0] for rows in holding if len(rows) == 1}
    return found.pop() if len(found) == 1 else None


def without_name(line: Line, name: str) -> list[str]:
    """Return the cells of a line without the name of its row, behind which a date may stand in the same cell."""
    found = []
    for cell in filter(None, line.cells):
        own = [part for part in _parts(cell) if _is_name(plain(part), plain(name))]
        if plain(cell) != plain(name):
            found.append(cell.removeprefix(own[-1]).strip() if own else cell)
    return [cell for cell in found if cell]


def _records(text: str) -> Iterator[list[str]]:
    """Yield the cells of each line, with ditto marks resolved."""
    dittos = Dittos()
    for cells in Splitter(text, "\t").records():
        yield [shown(dittos.resolve(at, without_text_prefix(cell), words=False)) for at, cell in enumerate(cells)]


def _named(line: Line, names: Sequence[str]) -> int | None:
    """Return the row that a line names: by just its name, else by words that fit the name of no other row."""
    said = [word for cell in line.cells for part in _parts(cell) if (word := plain(part))]
    for word in said:
        if word in names:
            return names.index(word)
    for word in said:
        alike = [index for index, name in enumerate(names) if _is_name(word, name)]
        if len(alike) == 1:
            return alike[0]
    return None


def _is_name(word: str, name: str) -> bool:
    return word == name or (min(len(word), len(name)) >= _SHORTEST and (word in name or name in word))


def _parts(cell: str) -> list[str]:
    """Return what may be a name in a cell: all of it, and what stands before a number, with how the row is counted."""
    counted = _NUMBERING.match(cell)
    start = counted.end() if counted else 0
    before = _BEFORE_A_NUMBER.match(cell, start)
    return [cell, *([cell[: before.end()]] if before else [])]


def counts(cell: str) -> bool:
    """Tell whether a cell is nothing but the number of its line."""
    return cell.strip("().").isdecimal()


def plain(text: str) -> str:
    """Return a name as it is compared: without its number, spaces and punctuation."""
    return _BETWEEN.sub("", _NUMBERING.sub("", canonical(text))).lower()


def _has_number(line: Line) -> bool:
    return any(char.isdigit() for char in line.text)
