"""Finds the pasted lines that are already in a list, so that pasting twice creates no duplicates."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from flask_babel import ngettext

from saanphaen.web.core.task_forms.schema import Field, FieldType
from saanphaen.web.core.task_forms.values import RawInputs
from saanphaen.workflows.core.thai import canonical

TEXT_FIELD_TYPES = frozenset({FieldType.TEXTFIELD, FieldType.TEXTAREA})


def find_repeated_lines(parent: Field, lines: Sequence[RawInputs], typed: RawInputs) -> set[int]:
    """Return the indexes of the lines, each given as row inputs, whose values are all in an existing row.

    Each row matches at most one line, and identical lines within one paste are kept because two people may say the same
    thing. A line without the required texts, such as one from a column of speakers, is never a repeat.
    """
    text_fields = [child for child in parent.children if child.has_value and child.type in TEXT_FIELD_TYPES]
    key_names = [child.name for child in text_fields if child.required] or [child.name for child in text_fields]
    rows_by_key: dict[tuple[str, ...], list[RawInputs]] = defaultdict(list)
    for row in typed.get(f"{parent.name}:row", ()):
        names = (zip(child.names(), child.in_row(parent, row).names(), strict=True) for child in parent.children)
        row_inputs = {name: typed.get(in_row, ()) for pairs in names for name, in_row in pairs}
        rows_by_key[_normalized_values(row_inputs, key_names)].append(row_inputs)
    repeated_indexes = set()
    for line_index, line in enumerate(lines):
        candidates = rows_by_key[key] if any(key := _normalized_values(line, key_names)) else []
        matching_indexes = (
            index
            for index, row_inputs in enumerate(candidates)
            if _normalized_values(row_inputs, [*line]) == _normalized_values(line, [*line])
        )
        if (index := next(matching_indexes, None)) is not None:
            repeated_indexes.add(line_index)
            del candidates[index]
    return repeated_indexes


def describe_repeated_lines(count: int) -> str:
    """Return a message with the number of lines that were not added again."""
    return str(
        ngettext(
            "%(num)d pasted line appears in the list already, and was not added again.",
            "%(num)d pasted lines appear in the list already, and were not added again.",
            count,
        )
    )


def _normalized_values(inputs: RawInputs, names: Sequence[str]) -> tuple[str, ...]:
    return tuple(canonical("".join(inputs.get(name, ()))) for name in names)
