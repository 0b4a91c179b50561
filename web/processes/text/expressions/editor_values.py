"""The JSON in which the diagram editor receives known values."""

from __future__ import annotations

from typing import TypedDict

from web.processes.text.choices import PickerOption


class EditorValue(TypedDict):
    """A known value in the diagram editor's format."""

    value: str
    label: str
    kind: str
    choices: list[PickerOption]
    unit: str
    against: list[str]
    is_given: bool  # A step sets the value. It is not part of the start data.


class EditorValues(TypedDict):
    """All known values, and the indexes of those that are available at each element."""

    values: list[EditorValue]
    places: dict[str, list[int]]
    before: dict[str, list[int]]  # For each task, the values that earlier steps have set.
