"""Matches a pasted line to a fixed table row by office, person, job title or displayed text."""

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
"""Rewrites an office as its head's title, as minutes do: เกษตรจังหวัด, นายอำเภอ, นายกเทศมนตรี."""
_INSTEAD: Final = re.compile(r"(?<!\S)((?:ผู้)?แทน)(?=\S)")
_WORDS: Final = re.compile(r"[\s(),]+")
_MOST_WORDS: Final = 30  # Only this many words of a cell are searched for names.
_NAME_WORDS: Final = 6
_TEXT_BEGINS: Final = 12  # The characters needed to recognise a long text.


class Rows:
    """An index of a table's rows by the names that pasted lines may use for them."""

    def __init__(self, node: Node) -> None:
        display_fields = [child for child in node.field.children if child.shown]
        detail_fields = display_fields[:-1]
        name_fields = display_fields[-1:]
        self.names = [
            "".join(str(row.base.get(name_field.key) or "") for name_field in name_fields) for row in node.children
        ]
        self._is_long = any(name_field.type is FieldType.TEXTAREA for name_field in name_fields)
        self._full = [written_out(name) for name in self.names]
        self._plain = [plain(name) for name in self._full]
        self._called: dict[str, set[int]] = defaultdict(set)
        self._facts: dict[str, set[int]] = defaultdict(set)
        for index, row in enumerate(node.children):
            for alias in filter(None, [self._plain[index]] if self._is_long else _called(self.names[index])):
                self._called[alias].add(index)
            for detail_field in detail_fields:
                self._facts[plain(written_out(str(without_exponent(row.base.get(detail_field.key) or ""))))].add(index)

    def named(self, cells: Sequence[str]) -> list[int]:
        """Return the rows whose full name appears in the cells. There are several if the cells are ambiguous."""
        phrases = (phrase for cell in cells for phrase in self._phrases(cell))
        return _agreed([self._called[phrase] for phrase in phrases])

    def begun(self, cells: Sequence[str]) -> list[int]:
        """Return the only row whose name begins or ends a cell. Long texts match if they start with a cell."""
        expanded_cells = [written_out(cell) for cell in cells]
        if not self._is_long:
            row = row_named(expanded_cells, self._full)
            return [] if row is None else [row]
        prefixes = [
            prefix
            for cell in expanded_cells
            if len(prefix := plain(cell)) >= _TEXT_BEGINS and prefix not in self._facts
        ]
        return [index for index, name in enumerate(self._plain) if any(map(name.startswith, prefixes))]

    def guessed(self, cells: Sequence[str]) -> list[int]:
        """Return the only row whose name contains a cell. For long texts, return the rows of that speaker or topic."""
        expanded_cells = [written_out(cell) for cell in cells]
        if self._is_long:
            return _agreed(
                [self._facts[word] for cell in expanded_cells if (word := plain(cell)) and word in self._facts]
            )
        row = row_holding(expanded_cells, self._full)
        return [] if row is None else [row]

    def _phrases(self, cell: str) -> Iterator[str]:
        """Yield the row names that occur in a cell, preferring the longest where they overlap."""
        if (whole := plain(written_out(cell))) in self._called:
            yield whole
            return
        words = [] if self._is_long else _WORDS.split(written_out(_INSTEAD.sub(r"\1 ", cell)))[:_MOST_WORDS]
        start = 0
        while start < len(words):
            ends = range(min(len(words), start + _NAME_WORDS), start, -1)
            matches = ((end, name) for end in ends if (name := self._without_post(plain(" ".join(words[start:end])))))
            start, name = next(matches, (start + 1, ""))
            yield from filter(None, [name])

    def _without_post(self, phrase: str) -> str:
        """Strip leading job titles until the phrase is a row's name. Return "" if it never becomes one."""
        while phrase not in self._called:
            if (title_match := _POST.match(phrase)) is None:
                return ""
            phrase = phrase[title_match.end() :]
        return phrase


def _called(name: str) -> set[str]:
    """Return the normalised forms of a name, of its parts and of the title of the office's head."""
    parts = [plain(written_out(part)) for part in (name, *name.split(JOINT))]
    return {*parts, *(office.sub(post, part) for part in parts for office, post in _HEADED_BY)}


def _agreed(candidate_sets: Sequence[set[int]]) -> list[int]:
    """Return the rows common to all sets, or the rows of every set if they have none in common."""
    return sorted(set.intersection(*candidate_sets) or set.union(*candidate_sets)) if candidate_sets else []
