"""Finds end events whose mark names no result of a request."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Final

from saanphaen.engine import ElementKind, Problem, Rule
from saanphaen.workflows.processes.requests.marks import RESULT_ATTRIBUTE, read_mark

if TYPE_CHECKING:
    from saanphaen.engine import Definitions

RESULT_UNKNOWN: Final = Rule(
    "result_unknown",
    "This end is marked with the result `{value}`, which a request cannot have.",
    "Choose one of the results, or none. In a file, write `approved`, `refused`, `lapsed` or `cancelled`.",
)


def check_marks(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Report the ends whose mark would be ignored (engine.DefinitionRule)."""
    return [
        RESULT_UNKNOWN.problem(element_id=end.id, file=definitions.file, line=end.line, value=mark)
        for process in definitions.processes
        for end in process.elements.values()
        if end.kind is ElementKind.END_EVENT and (mark := end.properties.get(RESULT_ATTRIBUTE)) and not read_mark(end)
    ]
