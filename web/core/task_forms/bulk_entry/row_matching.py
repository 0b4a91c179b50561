"""Which row of a table with fixed rows a pasted line names: by office, person or post, or by the text that it shows."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from web.core.task_forms.bulk_entry.known_rows import JOINT, written_out
from web.core.task_forms.field_tree import Node
from web.core.task_forms.schema import FieldType
from workflows.core.numbers import without_exponent
from workflows.imports.readers.pasted import plain, row_holding, row_named

_POST: Final = re.compile(r"(?:ผู้แทน|แทน|รอง|หัวหน้า|ผู้อำนวยการ|ประธาน(?:กรรมการ)?|นายแพทย์|นายก|ปลัด(?!อำเภอ))")
_HEADED_BY: Final = (
    (re.compile("^สำนักงาน(?!จังหวัด)"), ""),
    (re.compile("^(?:ที่ว่าการ|ที่ทำการปกครอง)?(?=อำเภอ)"), "นาย"),
    (re.compile("^เทศบาล"), "เทศมนตรี"),
)
"""Minutes name an office by the post of its head: เกษตรจังหวัด, นายอำเภอ, นายกเทศมนตรี."""
_INSTEAD: Final = re.compile(r"(?<!\S)((?:ผู้)?แทน)(?=\S)")
_WORDS: Final = re.compile(r"[\s(),]+")
_MOST_WORDS: Final = 30  # of a cell that names somebody
_NAME_WORDS: Final = 6
_TEXT_BEGINS: Final = 12  # letters by which a long text is known


class Rows:
    """The rows of a table, by what lines call them."""

    def __init__(self, node: Node) -> None:
        shown = [child for child in node.field.children if child.shown]
        facts, naming = shown[:-1], shown[-1:]
        self.names = ["".join(str(row.base.get(one.key) or "") for one in naming) for row in node.children]
        self._is_long = any(one.type is FieldType.TEXTAREA for one in naming)
        self._full = [written_out(name) for name in self.names]
        self._plain = [plain(name) for name in self._full]
        self._called: dict[str, set[int]] = defaultdict(set)
        self._facts: dict[str, set[int]] = defaultdict(set)
        for at, row in enumerate(node.children):
            for word in filter(None, [self._plain[at]] if self._is_long else _called(self.names[at])):
                self._called[word].add(at)
            for fact in facts:
                self._facts[plain(written_out(str(without_exponent(row.base.get(fact.key) or ""))))].add(at)

    def named(self, cells: Sequence[str]) -> list[int]:
        """Return the rows that cells name in full: several where they do not decide between them."""
        phrases = (phrase for cell in cells for phrase in self._phrases(cell))
        return _agreed([self._called[phrase] for phrase in phrases])

    def begun(self, cells: Sequence[str]) -> list[int]:
        """Return the only row with whose name a cell begins or ends; of a long text, with whose beginning."""
        said = [written_out(cell) for cell in cells]
        if not self._is_long:
            row = row_named(said, self._full)
            return [] if row is None else [row]
        words = [word for cell in said if len(word := plain(cell)) >= _TEXT_BEGINS and word not in self._facts]
        return [at for at, name in enumerate(self._plain) if any(map(name.startswith, words))]

    def guessed(self, cells: Sequence[str]) -> list[int]:
        """Return the only row of whose name a cell is a part; beside a long text, the rows of that speaker or topic."""
        said = [written_out(cell) for cell in cells]
        if self._is_long:
            return _agreed([self._facts[word] for cell in said if (word := plain(cell)) and word in self._facts])
        row = row_holding(said, self._full)
        return [] if row is None else [row]

    def _phrases(self, cell: str) -> Iterator[str]:
        """Yield the names of rows that stand in a cell, the longest of those that share a word."""
        if (whole := plain(written_out(cell))) in self._called:
            yield whole
            return
        words = [] if self._is_long else _WORDS.split(written_out(_INSTEAD.sub(r"\1 ", cell)))[:_MOST_WORDS]
        start = 0
        while start < len(words):
            ends = range(min(len(words), start + _NAME_WORDS), start, -1)
            found = ((end, name) for end in ends if (name := self._without_post(plain(" ".join(words[start:end])))))
            start, name = next(found, (start + 1, ""))
            yield from filter(None, [name])

    def _without_post(self, words: str) -> str:
        while words not in self._called:
            if (post := _POST.match(words)) is None:
                return ""
            words = words[post.end() :]
        return words


def _called(name: str) -> set[str]:
    parts = [plain(written_out(part)) for part in (name, *name.split(JOINT))]
    return {*parts, *(office.sub(post, part) for part in parts for office, post in _HEADED_BY)}


def _agreed(meant: Sequence[set[int]]) -> list[int]:
    return sorted(set.intersection(*meant) or set.union(*meant)) if meant else []
