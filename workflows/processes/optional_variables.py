"""Names the variables that a valid case may lack. The engine reads them as null, and not as a misspelt name.

A form stores no answer for a hidden field, and a step that a case has not passed has stored nothing at all. Such a
value is as empty as that of a field left blank. This also holds for the cases that earlier releases started.

In an office's own process, a name is not optional if no valid case can lack it where the diagram reads it: a required
question has always been answered before, or the only steps that set it come later, so that the start must supply it.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Final, NamedTuple

from saanphaen.engine import expressions_in
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process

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


class _Reading(NamedTuple):
    """An element that reads a name, either when it begins or once its own results are known."""

    element_id: str
    is_after_results: bool


def optional_variables(process: Process, forms: Mapping[str, bytes]) -> frozenset[str]:
    """Return the names of the answers, step results and other values that a valid case of a version may lack."""
    schemas = {form_id: json.loads(form) for form_id, form in forms.items()}
    # By name, the steps that can set it, and whether each of them always does.
    setters: dict[str, dict[str, bool]] = defaultdict(dict)
    for step in process.elements.values():
        for path, is_certain in _paths_set_by(step, schemas):
            for name in _names_in(path):
                setters[name][step.id] = is_certain and setters[name].get(step.id, True)
    # A form of no task, such as that of a calling process, can leave its fields out at any time.
    other_forms = schemas.keys() - {_form_id(step) for step in process.elements.values()}
    other_answers = [answer for form_id in other_forms for answer in _answers(schemas[form_id], is_always_asked=True)]
    optional = {name for path, is_required in other_answers if not is_required for name in _names_in(path)}
    if process.id in SHIPPED:  # The application completes many of their steps itself, without the form.
        return frozenset(optional.union(setters, _OMITTED_BY_THE_APPLICATION.get(process.id, ())))
    graph = ProcessGraph(process)
    readings = list(_readings(process))
    for name, steps in setters.items():
        word = re.compile(rf"(?<!\w){re.escape(name)}(?!\w)")
        if _may_be_unset(graph, steps, {reading for reading, text in readings if text is None or word.search(text)}):
            optional.add(name)
    return frozenset(optional)


def _may_be_unset(graph: ProcessGraph, setters: Mapping[str, bool], readings: set[_Reading]) -> bool:
    """Return whether a case can read a name after the steps that set it were skipped or have left it out."""
    if not readings:
        return False
    if all(setters.values()):
        unanswered = graph.reachable({edge for step_id in setters for edge in graph.edges_leaving(step_id)})
        readings = {
            reading
            for reading in readings
            if reading.element_id in unanswered and not (reading.is_after_results and reading.element_id in setters)
        }
    after_setters = {element_id for step_id in setters for element_id in graph.reachable(start=step_id)}
    return any(
        element_id in after_setters or not _comes_before(graph, element_id, setters) for element_id, _ in readings
    )


def _comes_before(graph: ProcessGraph, element_id: str, step_ids: Iterable[str]) -> bool:
    """Return whether a case must have left an element before it reaches any of some steps."""
    is_container = bool(graph.process.children.get(element_id))
    return not is_container and graph.reachable(graph.edges_leaving(element_id)).isdisjoint(step_ids)


def _readings(process: Process) -> Iterator[tuple[_Reading, str | None]]:
    """Yield the place and text of each expression. A decision has no text, because it can read any variable."""
    for owner, setting, text in expressions_in(process):
        if owner.id in process.flows:
            yield _Reading(process.flows[owner.id].source, is_after_results=True), text
        else:
            yield _Reading(owner.id, is_after_results=setting.startswith("output mapping")), text
    for step in process.elements.values():
        if step.decision is not None:
            yield _Reading(step.id, is_after_results=False), None


def _paths_set_by(step: Element, forms: Mapping[str, object]) -> Iterator[tuple[str, bool]]:
    """Yield the results and answers of a step, and whether each is an answer that the step always gets."""
    yield from ((mapping.target, False) for mapping in step.outputs)
    for work in (step.script, step.decision):
        if work is not None and work.result_variable:
            yield work.result_variable, False
    if step.user_task is not None:
        runs_once = step.multi_instance is None and step.standard_loop is None
        yield from _answers(forms.get(_form_id(step)), is_always_asked=runs_once)


def _answers(form: object, *, is_always_asked: bool) -> Iterator[tuple[str, bool]]:
    """Yield the keys of all fields and the paths of groups and lists, and whether each must be answered."""
    pending = [(form, is_always_asked)]
    while pending:
        component, is_asked = pending.pop()
        if not isinstance(component, dict):
            continue
        is_locked = component.get("readonly") or component.get("disabled") or _setting(component, "saanphaen", "shown")
        is_asked = is_asked and not (is_locked or _setting(component, "conditional", "hide"))
        is_required = is_asked and _setting(component, "validate", "required") is True
        yield from ((component[name], is_required) for name in ("key", "path") if isinstance(component.get(name), str))
        if isinstance(children := component.get("components"), list):
            pending += ((child, is_asked and component.get("type") != "dynamiclist") for child in children)


def _form_id(step: Element) -> str:
    return (step.user_task.form_id or "").strip() if step.user_task else ""


def _names_in(path: str) -> list[str]:
    return [name.strip() for name in path.split(".")]


def _setting(component: Mapping[str, object], section: str, name: str) -> object:
    settings = component.get(section)
    return settings.get(name) if isinstance(settings, dict) else None
