"""Finds the pasted lines that stand in a list already, so that pasting twice doubles nothing."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from flask_babel import ngettext

from web.core.task_forms.schema import Field, FieldType
from web.core.task_forms.values import Raw
from workflows.core.thai import canonical

TEXTS = frozenset({FieldType.TEXTFIELD, FieldType.TEXTAREA})


def repeated_among(parent: Field, lines: Sequence[Raw], typed: Raw) -> set[int]:
    """Return the places of the lines, each given as the inputs of a row, of which a row says all that they say.

    A row answers for one line only, and equal lines of one paste stay: two people may say the same. A line without the
    texts that a row needs repeats nothing, as a column of speakers.
    """
    texts = [one for one in parent.children if one.has_value and one.type in TEXTS]
    naming = [one.name for one in texts if one.required] or [one.name for one in texts]
    standing: dict[tuple[str, ...], list[Raw]] = defaultdict(list)
    for row in typed.get(f"{parent.name}:row", ()):
        names = (zip(one.names(), one.in_row(parent, row).names(), strict=True) for one in parent.children)
        held = {name: typed.get(in_row, ()) for pairs in names for name, in_row in pairs}
        standing[_said(held, naming)].append(held)
    found = set()
    for place, line in enumerate(lines):
        alike = standing[words] if any(words := _said(line, naming)) else []
        same = (at for at, held in enumerate(alike) if _said(held, [*line]) == _said(line, [*line]))
        if (at := next(same, None)) is not None:
            found.add(place)
            del alike[at]
    return found


def told_repeated(count: int) -> str:
    """Say how many lines were not added again."""
    return str(
        ngettext(
            "%(num)d pasted line appears in the list already, and was not added again.",
            "%(num)d pasted lines appear in the list already, and were not added again.",
            count,
        )
    )


def _said(inputs: Raw, names: Sequence[str]) -> tuple[str, ...]:
    return tuple(canonical("".join(inputs.get(name, ()))) for name in names)
