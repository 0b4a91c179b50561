"""Matches a pasted line to a fixed table row by office, person, job title or displayed text.

A row's name is its last display-only field, which holds either an office or person, or a long text such as an opinion.
Its other display-only fields are details, such as the speaker. Rows are identified by their index.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from saanphaen.web.core.task_forms.bulk_entry.known_rows import NAME_SEPARATOR, unabbreviated_name
from saanphaen.web.core.task_forms.field_tree import FieldNode
from saanphaen.web.core.task_forms.schema import FieldType
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.imports.readers.pasted.rows import comparable_name, find_row_by_name, find_row_by_partial_name

# Words that may precede an office's name, such as "representative of", "deputy", "head" and "director".
_JOB_TITLE: Final = re.compile(r"(?:ผู้แทน|แทน|รอง|หัวหน้า|ผู้อำนวยการ|ประธาน(?:กรรมการ)?|นายแพทย์|นายก|ปลัด(?!อำเภอ))")
_HEADED_BY: Final = (
    (re.compile("^สำนักงาน(?!จังหวัด)"), ""),
    (re.compile("^(?:ที่ว่าการ|ที่ทำการปกครอง)?(?=อำเภอ)"), "นาย"),
    (re.compile("^เทศบาล"), "เทศมนตรี"),
)
"""Rewrites an office as its head's title, as minutes do: เกษตรจังหวัด, นายอำเภอ, นายกเทศมนตรี."""
_ON_BEHALF: Final = re.compile(r"(?<!\S)((?:ผู้)?แทน)(?=\S)")
_WORD_SEPARATORS: Final = re.compile(r"[\s(),]+")
_MAX_CELL_WORDS: Final = 30  # Only this many words of a cell are searched for names.
_MAX_NAME_WORDS: Final = 6
_MIN_PREFIX_LENGTH: Final = 12  # The characters needed to recognise a long text.


class RowMatcher:
    """An index of a table's rows by the names that pasted lines may use for them."""

    def __init__(self, node: FieldNode) -> None:
        display_fields = [child for child in node.field.children if child.shown]
        detail_fields = display_fields[:-1]
        name_fields = display_fields[-1:]
        self.names = [
            "".join(str(row.base.get(name_field.key) or "") for name_field in name_fields) for row in node.children
        ]
        self._names_are_long_texts = any(name_field.type is FieldType.TEXTAREA for name_field in name_fields)
        self._expanded_names = [unabbreviated_name(name) for name in self.names]
        self._normalized_names = [comparable_name(name) for name in self._expanded_names]
        self._rows_by_alias: dict[str, set[int]] = defaultdict(set)
        self._rows_by_detail: dict[str, set[int]] = defaultdict(set)
        for index, row in enumerate(node.children):
            for alias in filter(
                None, [self._normalized_names[index]] if self._names_are_long_texts else _aliases(self.names[index])
            ):
                self._rows_by_alias[alias].add(index)
            for detail_field in detail_fields:
                self._rows_by_detail[
                    comparable_name(unabbreviated_name(str(without_exponent(row.base.get(detail_field.key) or ""))))
                ].add(index)

    def match_full_name(self, cells: Sequence[str]) -> list[int]:
        """Return the rows whose full name appears in the cells. There are several if the cells are ambiguous."""
        phrases = (phrase for cell in cells for phrase in self._phrases(cell))
        return _combine_candidates([self._rows_by_alias[phrase] for phrase in phrases])

    def match_partial_name(self, cells: Sequence[str]) -> list[int]:
        """Return the only row whose name begins or ends a cell. Long texts match if they start with a cell."""
        expanded_cells = [unabbreviated_name(cell) for cell in cells]
        if not self._names_are_long_texts:
            row = find_row_by_name(expanded_cells, self._expanded_names)
            return [] if row is None else [row]
        prefixes = [
            prefix
            for cell in expanded_cells
            if len(prefix := comparable_name(cell)) >= _MIN_PREFIX_LENGTH and prefix not in self._rows_by_detail
        ]
        return [index for index, name in enumerate(self._normalized_names) if any(map(name.startswith, prefixes))]

    def guess_rows(self, cells: Sequence[str]) -> list[int]:
        """Return the only row whose name contains a cell. For long texts, return the rows of that speaker or topic."""
        expanded_cells = [unabbreviated_name(cell) for cell in cells]
        if self._names_are_long_texts:
            return _combine_candidates(
                [
                    self._rows_by_detail[word]
                    for cell in expanded_cells
                    if (word := comparable_name(cell)) and word in self._rows_by_detail
                ]
            )
        row = find_row_by_partial_name(expanded_cells, self._expanded_names)
        return [] if row is None else [row]

    def _phrases(self, cell: str) -> Iterator[str]:
        """Yield the row names that occur in a cell, preferring the longest where they overlap."""
        if (whole := comparable_name(unabbreviated_name(cell))) in self._rows_by_alias:
            yield whole
            return
        words = (
            []
            if self._names_are_long_texts
            else _WORD_SEPARATORS.split(unabbreviated_name(_ON_BEHALF.sub(r"\1 ", cell)))[:_MAX_CELL_WORDS]
        )
        start = 0
        while start < len(words):
            ends = range(min(len(words), start + _MAX_NAME_WORDS), start, -1)
            matches = (
                (end, name)
                for end in ends
                if (name := self._strip_job_titles(comparable_name(" ".join(words[start:end]))))
            )
            start, name = next(matches, (start + 1, ""))
            yield from filter(None, [name])

    def _strip_job_titles(self, phrase: str) -> str:
        """Strip leading job titles until the phrase is a row's name. Return "" if it never becomes one."""
        while phrase not in self._rows_by_alias:
            if (title_match := _JOB_TITLE.match(phrase)) is None:
                return ""
            phrase = phrase[title_match.end() :]
        return phrase


def _aliases(name: str) -> set[str]:
    """Return the normalised forms of a name, of its parts and of the title of the office's head."""
    parts = [comparable_name(unabbreviated_name(part)) for part in (name, *name.split(NAME_SEPARATOR))]
    return {*parts, *(office.sub(post, part) for part in parts for office, post in _HEADED_BY)}


def _combine_candidates(candidate_sets: Sequence[set[int]]) -> list[int]:
    """Return the rows common to all sets, or the rows of every set if they have none in common."""
    return sorted(set.intersection(*candidate_sets) or set.union(*candidate_sets)) if candidate_sets else []
