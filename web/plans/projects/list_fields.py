"""Maps project fields to form inputs, which are called slots.

A list field uses one input for each entry: `place/0`, `place/1`. An activity's fields are named `<uid>:<field>`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from saanphaen.web.core.text.years import format_year, format_years_in
from saanphaen.web.plans.projects.fields import (
    CODES,
    FUNDING_FIELDS,
    LINK_KINDS,
    LONG_TEXT_FIELDS,
    PARTIES,
    PERIOD,
    PLACE,
    SERVED_PROVINCE_PREFIX,
    SET,
    is_field,
    is_valid_code_entry,
    join_entry,
    normalise_field_text,
    split_entry,
)
from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.imports.lines import MONEY, TOTAL

SECOND_INPUT_SUFFIX: Final = "/at"
"""The suffix of the input for the coordinates of a place or the date of a code."""
_LISTS: Final = (PLACE, *PARTIES)
_SPARE_INPUTS: Final = 5
"""The number of empty inputs for each list. The page shows one at a time."""

Slots = dict[str, list[str]]
"""The names of the inputs of each field."""


def slots_for(
    fields: Mapping[str, str], activities: Sequence[str], years: Sequence[int], provinces: Sequence[str] = ()
) -> Slots:
    """Return the inputs of a newly rendered page. A cluster's page has one for each of its provinces."""

    def numbered_inputs(name: str, spare: int) -> list[str]:
        return [f"{name}/{n}" for n in range(max(1, len(fields.get(name, "").splitlines()) + spare))]

    slots = {
        name: [name]
        for name in (
            "name",
            SET,
            TOTAL,
            *LONG_TEXT_FIELDS,
            *PERIOD,
            *(SERVED_PROVINCE_PREFIX + code for code in provinces),
        )
    }
    slots |= {str(name): numbered_inputs(name, _SPARE_INPUTS) for name in (*_LISTS, *LINK_KINDS, *CODES)}
    for uid in activities:
        slots |= {f"{uid}:{name}": [f"{uid}:{name}"] for name in ("name", *FUNDING_FIELDS)}
        slots |= {f"{uid}:{name}": numbered_inputs(f"{uid}:{name}", _SPARE_INPUTS) for name in _LISTS}
        slots |= {f"{uid}:{MONEY}.{year}": numbered_inputs(f"{uid}:{MONEY}.{year}", 0) for year in years}
    return slots


def slots_in(keys: Iterable[str]) -> Slots:
    """Return the inputs that a form has sent.

    Raises:
        ContentRefused: An input does not belong to any field.
    """
    slots: defaultdict[str, list[str]] = defaultdict(list)
    for key in keys:
        name = key.partition("/")[0]
        if not is_field(name):
            raise ContentRefused(f"Expected a field of a project, but got {key[:60]!a}.", field="base")
        field_inputs = slots[name]  # Registers the field even if only its second input was sent.
        if not key.endswith(SECOND_INPUT_SUFFIX):
            field_inputs.append(key)
    return dict(slots)


def inputs_to_fields(slots: Slots, inputs: Mapping[str, str]) -> dict[str, str]:
    """Combine the values of inputs into normalised field texts."""
    return {name: normalise_field_text(name, _entries(name, keys, inputs)) for name, keys in slots.items()}


def fields_to_inputs(slots: Slots, fields: Mapping[str, str], typed: Mapping[str, str] | None = None) -> dict[str, str]:
    """Split field texts into the values of their inputs, with years in the reader's era.

    A list that still equals what was `typed` keeps its gaps, so that entries do not move while the user types.
    """
    inputs: dict[str, str] = {}
    for name, keys in slots.items():
        text = fields.get(name, "")
        has_two_inputs = _has_two_inputs(name)
        entries = [text] if keys == [name] else text.splitlines()
        if len(keys) > 1 and MONEY not in name:
            typed_entries = _entries(name, keys, typed or {})
            if normalise_field_text(name, typed_entries) == text:
                entries = [
                    normalise_field_text(name, [typed_entry]) if typed_entry else "" for typed_entry in typed_entries
                ]
        for key, entry in zip(keys, [*entries, *[""] * len(keys)], strict=False):
            if has_two_inputs:
                inputs[key], second = split_entry(entry)
                is_date = name in CODES and is_valid_code_entry(entry)
                inputs[key + SECOND_INPUT_SUFFIX] = format_years_in(second) if is_date else second
            else:
                inputs[key] = format_year(entry) if name in PERIOD else entry
    return inputs


def _entries(name: str, keys: Sequence[str], inputs: Mapping[str, str]) -> list[str]:
    if _has_two_inputs(name):
        return [join_entry(inputs.get(key, ""), inputs.get(key + SECOND_INPUT_SUFFIX, "")) for key in keys]
    return [inputs.get(key, "") for key in keys]


def _has_two_inputs(name: str) -> bool:
    return name.rpartition(":")[2] in (PLACE, *CODES)
