"""Reads and writes the mark of an end event's result, for example `<bpmn:endEvent saanphaen:result="approved">`."""

from __future__ import annotations

from enum import StrEnum
from typing import TYPE_CHECKING, Final

from saanphaen.engine import ElementKind

if TYPE_CHECKING:
    from saanphaen.engine import DiagramSteps, Element

RESULT_ATTRIBUTE: Final = "saanphaen:result"
RESULT_SETTING: Final = "end_result"
"""The name of the mark among the `Step.settings` of an end event."""


class RequestResult(StrEnum):
    """How a request ended. `FINISHED` is the result of an end without a mark, and says nothing about approval."""

    APPROVED = "approved"
    REFUSED = "refused"
    LAPSED = "lapsed"
    CANCELLED = "cancelled"
    FINISHED = "finished"


MARKS: Final = tuple(result for result in RequestResult if result is not RequestResult.FINISHED)
"""The results with which an end event can be marked."""


def read_mark(element: Element) -> RequestResult | None:
    """Return the result with which an end event is marked, or None if it has no valid mark."""
    mark = element.properties.get(RESULT_ATTRIBUTE, "").strip()
    return RequestResult(mark) if element.kind is ElementKind.END_EVENT and mark in MARKS else None


def mark_end(diagram: DiagramSteps, end_id: str, result: RequestResult) -> None:
    """Mark an end event with a result. `FINISHED` removes the mark."""
    diagram.assign(end_id, RESULT_SETTING, result.value if result in MARKS else "")
