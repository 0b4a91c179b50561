"""Display names for steps and paths.

An unnamed step is described by its kind and position. A path (a sequence flow, listed in its source's `ways`) is
described by the steps that it connects.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import ElementKind, EventKind, Step
from saanphaen.web.core.text.step_names import DiagramStep, step_display_names
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.editor_labels import TEXTS

_EVENTS: Final = {
    ElementKind.START_EVENT: "start event",
    ElementKind.END_EVENT: "end event",
    ElementKind.INTERMEDIATE_CATCH_EVENT: "intermediate catch event",
    ElementKind.INTERMEDIATE_THROW_EVENT: "intermediate throw event",
    ElementKind.BOUNDARY_EVENT: "boundary event",
}
_EVENT_NAMES: Final = {EventKind.COMPENSATE: "Compensation"}
KINDS: Final = {
    ElementKind.TASK: "Task",
    ElementKind.USER_TASK: "User task",
    ElementKind.MANUAL_TASK: "Manual task",
    ElementKind.SERVICE_TASK: "Service task",
    ElementKind.SCRIPT_TASK: "Script task",
    ElementKind.SEND_TASK: "Send task",
    ElementKind.RECEIVE_TASK: "Receive task",
    ElementKind.BUSINESS_RULE_TASK: "Business rule task",
    ElementKind.CALL_ACTIVITY: "Call activity",
    ElementKind.SUB_PROCESS: "Sub-process",
    ElementKind.AD_HOC_SUB_PROCESS: "Ad-hoc sub-process",
    ElementKind.TRANSACTION: "Transaction",
    ElementKind.EXCLUSIVE_GATEWAY: "Exclusive gateway",
    ElementKind.PARALLEL_GATEWAY: "Parallel gateway",
    ElementKind.INCLUSIVE_GATEWAY: "Inclusive gateway",
    ElementKind.COMPLEX_GATEWAY: "Complex gateway",
    ElementKind.EVENT_BASED_GATEWAY: "Event-based gateway",
}


def step_name_or_kind(step: Step) -> str:
    """Return a step's name, or its kind if it has no name."""
    return translated(step.name) or step_kind_label(step)


def step_kind_label(step: Step) -> str:
    """Return a step's kind as the editor's menus name it."""
    text = KINDS.get(step.kind, "")
    if step.kind in _EVENTS:
        plain = _EVENTS[step.kind]
        event = _EVENT_NAMES.get(step.event, step.event.value.capitalize())
        text = plain.capitalize() if step.event is EventKind.NONE else f"{event} {plain}"
    return str(_(text)) if text in TEXTS else text


def element_kind_label(kind: str) -> str:
    """Return the editor's label for an element kind. For an event, the label omits the trigger."""
    labels = {**KINDS, **{event: plain.capitalize() for event, plain in _EVENTS.items()}}
    return str(_(labels[ElementKind(kind)]))


def step_and_path_names(steps: Sequence[Step]) -> dict[str, str]:
    """Return the display name of each step and each path, by ID."""
    predecessors: dict[str, list[str]] = {}
    for step in steps:
        for path in step.ways:
            predecessors.setdefault(path.target, []).append(step.id)
    names = step_display_names(
        {
            step.id: DiagramStep(
                name=translated(step.name),
                kind=step_kind_label(step),
                host=step.attached_to,
                scope=step.scope,
                before=predecessors.get(step.id, ()),
                after=[path.target for path in step.ways],
            )
            for step in steps
        }
    )
    path_names = {
        path.id: _path_name(translated(path.name), names[step.id], names.get(path.target, path.target))
        for step in steps
        for path in step.ways
    }
    return path_names | names


def _path_name(name: str, source: str, target: str) -> str:
    return f"{name} ({source} → {target})" if name else f"{source} → {target}"
