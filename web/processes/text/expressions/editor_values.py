"""The JSON in which the diagram editor receives known values."""

from __future__ import annotations

from typing import TypedDict

from web.processes.text.choices import Choice


class ToldValue(TypedDict):
    """A known value as the editor of diagrams takes it."""

    value: str
    label: str
    kind: str
    choices: list[Choice]
    unit: str
    against: list[str]
    is_given: bool  # by a step, not at the beginning


class ToldValues(TypedDict):
    """All known values, and which of them are known at a place, by their numbers."""

    values: list[ToldValue]
    places: dict[str, list[int]]
    before: dict[str, list[int]]  # of tasks: what earlier steps have given
