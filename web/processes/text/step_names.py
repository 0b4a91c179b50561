"""What people call a step: by its name, else by what it is and where; a way by the steps that it connects."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _

from engine import ElementKind, EventKind, Step
from web.core.text.step_names import Placed, placed_names
from web.core.text.translated_names import translated
from web.processes.text.editor_labels import TEXTS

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


def name_of(step: Step) -> str:
    """Return what people call a step."""
    return translated(step.name) or kind_of(step)


def kind_of(step: Step) -> str:
    """Return what a step is, in the words of the diagram's own menus."""
    text = KINDS.get(step.kind, "")
    if step.kind in _EVENTS:
        plain = _EVENTS[step.kind]
        event = _EVENT_NAMES.get(step.event, step.event.value.capitalize())
        text = plain.capitalize() if step.event is EventKind.NONE else f"{event} {plain}"
    return str(_(text)) if text in TEXTS else text


def kind_words(kind: str) -> str:
    """Return a kind of steps in the words of the diagram's own menus; of events whatever they wait for or throw."""
    found = {**KINDS, **{event: plain.capitalize() for event, plain in _EVENTS.items()}}
    return str(_(found[ElementKind(kind)]))


def names_of(steps: Sequence[Step]) -> dict[str, str]:
    """Return what people call each step and each way between them, by id."""
    ahead: dict[str, list[str]] = {}
    for step in steps:
        for way in step.ways:
            ahead.setdefault(way.target, []).append(step.id)
    names = placed_names(
        {
            step.id: Placed(
                name=translated(step.name),
                kind=kind_of(step),
                host=step.attached_to,
                scope=step.scope,
                before=ahead.get(step.id, ()),
                after=[way.target for way in step.ways],
            )
            for step in steps
        }
    )
    ways = {
        way.id: _way(translated(way.name), names[step.id], names.get(way.target, way.target))
        for step in steps
        for way in step.ways
    }
    return ways | names


def _way(name: str, source: str, target: str) -> str:
    return f"{name} ({source} → {target})" if name else f"{source} → {target}"
