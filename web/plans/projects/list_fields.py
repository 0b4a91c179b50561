"""A form has one text in each of its inputs: a field that lists stands in several, `place/0`, `place/1`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from web.plans.projects.fields import (
    CODES,
    LINKED,
    OF_MONEY,
    PARTIES,
    PERIOD,
    PLACE,
    SERVED,
    SET,
    TEXTS,
    halves,
    is_field,
    joined_halves,
    spelt,
)
from workflows.plans.content.errors import ContentRefused
from workflows.plans.content.imports.lines import MONEY, TOTAL

POINT: Final = "/at"
"""Ends the input for the coordinates of a place, or the day of a code."""
_LISTS: Final = (PLACE, *PARTIES)
_SPARE: Final = 5
"""Empty inputs of a list; the page shows one at a time."""

Slots = dict[str, list[str]]
"""The inputs of each field."""


def slots_for(
    fields: Mapping[str, str], activities: Sequence[str], years: Sequence[int], provinces: Sequence[str] = ()
) -> Slots:
    """Return the inputs that a new page has; that of a cluster one for each of its provinces."""

    def several(name: str, spare: int) -> list[str]:
        return [f"{name}/{n}" for n in range(max(1, len(fields.get(name, "").splitlines()) + spare))]

    slots = {name: [name] for name in ("name", SET, TOTAL, *TEXTS, *PERIOD, *(SERVED + code for code in provinces))}
    slots |= {str(name): several(name, _SPARE) for name in (*_LISTS, *LINKED, *CODES)}
    for uid in activities:
        slots |= {f"{uid}:{name}": [f"{uid}:{name}"] for name in ("name", *OF_MONEY)}
        slots |= {f"{uid}:{name}": several(f"{uid}:{name}", _SPARE) for name in _LISTS}
        slots |= {f"{uid}:{MONEY}.{year}": several(f"{uid}:{MONEY}.{year}", 0) for year in years}
    return slots


def slots_in(keys: Iterable[str]) -> Slots:
    """Return the inputs that a form has sent.

    Raises:
        ContentRefused: One is of no field.
    """
    slots: defaultdict[str, list[str]] = defaultdict(list)
    for key in keys:
        name = key.partition("/")[0]
        if not is_field(name):
            raise ContentRefused(f"Expected a field of a project, but got {key[:60]!a}.", field="base")
        slots[name] += [] if key.endswith(POINT) else [key]
    return dict(slots)


def gathered(slots: Slots, inputs: Mapping[str, str]) -> dict[str, str]:
    """Return the fields that inputs come to."""
    return {name: spelt(name, _entries(name, keys, inputs)) for name, keys in slots.items()}


def spread(slots: Slots, fields: Mapping[str, str], typed: Mapping[str, str] | None = None) -> dict[str, str]:
    """Return fields as inputs; a list that says what was `typed` keeps its gaps, so that nothing moves under a hand."""
    inputs: dict[str, str] = {}
    for name, keys in slots.items():
        text, has_halves = fields.get(name, ""), _has_halves(name)
        entries = [text] if keys == [name] else text.splitlines()
        if len(keys) > 1 and MONEY not in name and spelt(name, own := _entries(name, keys, typed or {})) == text:
            entries = [one and spelt(name, [one]) for one in own]
        for key, entry in zip(keys, [*entries, *[""] * len(keys)], strict=False):
            if has_halves:
                inputs[key], inputs[key + POINT] = halves(entry)
            else:
                inputs[key] = entry
    return inputs


def _entries(name: str, keys: Sequence[str], inputs: Mapping[str, str]) -> list[str]:
    if _has_halves(name):
        return [joined_halves(inputs.get(key, ""), inputs.get(key + POINT, "")) for key in keys]
    return [inputs.get(key, "") for key in keys]


def _has_halves(name: str) -> bool:
    return name.rpartition(":")[2] in (PLACE, *CODES)
