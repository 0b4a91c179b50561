"""Names the variables that a valid case may lack. The engine reads them as null, and not as a misspelt name.

A form stores no answer for a hidden field, and a step that a case has not passed has stored nothing at all. Such a
value is as empty as that of a field left blank. This also holds for the cases that earlier releases started.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from saanphaen.engine import Process

_REVIEW_FLAGS: Final = ("asks", "final")
_OMITTED_BY_THE_APPLICATION: Final[Mapping[str, tuple[str, ...]]] = {
    "action-plan": _REVIEW_FLAGS,
    "budget-reentry": ("is_evaluation", "is_upgrade", "due"),
    "cluster-plan": _REVIEW_FLAGS,
    "committee-meeting": ("due", "call_meeting", "record_committee_meeting"),
    "national-review": ("forwarded",),
    "partnership": ("signed", "is_closed"),
    "provincial-plan": (*_REVIEW_FLAGS, "late", "calls_for_projects"),
}
"""The variables and members that this release or an earlier one sets only where they apply, by shipped process."""


def optional_variables(process: Process, forms: Sequence[bytes]) -> frozenset[str]:
    """Return the names of a process version's answers and step results, and of the values that may be omitted."""
    paths = [*_step_results(process), *(key for form in forms for key in _field_keys(json.loads(form)))]
    names = {name.strip() for path in paths for name in path.split(".")}
    return frozenset(names.union(_OMITTED_BY_THE_APPLICATION.get(process.id, ())))


def _step_results(process: Process) -> Iterator[str]:
    for step in process.elements.values():
        yield from (mapping.target for mapping in step.outputs)
        for work in (step.script, step.decision):
            if work is not None and work.result_variable:
                yield work.result_variable


def _field_keys(form: object) -> Iterator[str]:
    """Yield the keys of all fields, also of those in rows, and the paths of groups and lists."""
    pending = [form]
    while pending:
        component = pending.pop()
        if isinstance(component, dict):
            yield from (component[name] for name in ("key", "path") if isinstance(component.get(name), str))
            if isinstance(children := component.get("components"), list):
                pending += children
