"""The JSON in which the diagram editor receives known values: the process variables that conditions can use."""

from __future__ import annotations

from typing import TypedDict

from saanphaen.web.processes.text.choices import PickerOption


class EditorValue(TypedDict):
    """A known value in the diagram editor's format."""

    # The variable's name.
    value: str
    label: str
    kind: str
    choices: list[PickerOption]
    unit: str
    # The choices that return or reject a case.
    against: list[str]
    is_given: bool  # A step sets the value. It is not part of the start data.


class EditorValues(TypedDict):
    """All known values, and the indexes of those that are available at each element."""

    values: list[EditorValue]
    # Indexes into `values`, by element ID.
    places: dict[str, list[int]]
    before: dict[str, list[int]]  # For each task, the values that earlier steps have set.
