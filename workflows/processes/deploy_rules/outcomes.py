"""Finds task outcomes that have no effect, because the rest of the process treats them like another outcome.

An outcome is the choice with which a user completes a task, such as approve or return. It is an option of the form's
outcome field. The check computes the variables that each outcome produces, and evaluates the later expressions with
them. An outcome is "named" if a condition tests for it, and "recordable" if the register of formal decisions knows its
code. An element with `work` is a service task, which a handler performs.
"""

from __future__ import annotations

import dataclasses
import datetime as dt
import json
import re
from collections import deque
from collections.abc import Container, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Final

from saanphaen.engine import (
    ElementKind,
    Expression,
    FeelError,
    Rule,
    Severity,
    compile_expression,
    link_targets,
    walk_from,
)
from saanphaen.workflows.organization.assignees import has_task_per_role
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.form_fields import fields_of, is_outcome_field
from saanphaen.workflows.processes.decision_tasks import DECISION_INPUTS
from saanphaen.workflows.processes.stances import Stance, stance_of

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process

OUTCOMES_ALIKE: Final = Rule(
    "outcomes_alike",
    "Expected a separate path for each outcome of this task, but {outcomes} lead to the same steps.",
    "If they mean different things, draw a flow for each from a gateway after the task.",
    Severity.WARNING,
)
OUTCOME_WITHOUT_PATH: Final = Rule(
    "outcome_without_way",
    "Expected a separate path for `{name}`, but it leads to the same steps as {outcomes}.",
    "Draw a flow for this outcome from a gateway after the task. "
    "If it means the same as another outcome, name both in the condition of that outcome's flow.",
    Severity.WARNING,
)
OUTCOME_NOT_RECORDABLE: Final = Rule(
    "outcome_not_recordable",
    "Saanphaen cannot record `{name}` as a resolution, because it is not one of the standard outcomes.",
    "Remove this outcome from the form, and delete its flow if it has one. "
    "Use a standard outcome with a comment, or insert a separate approval step for your own outcomes.",
    Severity.WARNING,
)
_OUTCOME: Final = "outcome"
_DECISION: Final = "decision"
_RECORDABLE: Final = tuple(DecisionOutcome)
# These share a default flow in shipped processes.
_APPROVING: Final = ("approve", "approve_with_observations", "note")
_UNKNOWN: Final = "\0"  # an outcome that no condition names
_NOW: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)
# The JSON of a form, of one of its fields or of one of a field's options.
Form = Mapping[str, Any]
Values = dict[str, Any]


class Outcomes:
    """The outcomes of the tasks of one process; `tables` is the text of the decisions that come with it."""

    def __init__(self, process: Process, forms: Mapping[str, Form], tables: str) -> None:
        self._process = process
        self._fields = {name: list(fields_of(form)) for name, form in forms.items()}
        self._forms = forms
        self._tables = tables
        self._links = link_targets(process)

    def findings(self, task: Element) -> Iterator[tuple[Rule, dict[str, str]]]:
        """Yield a finding for each outcome that cannot be recorded or that shares its path with another.

        Outcomes with different stances get `OUTCOME_WITHOUT_PATH`, and equivalent ones get `OUTCOMES_ALIKE`.
        """
        if unrecordable := self._unrecordable(task):
            yield from ((OUTCOME_NOT_RECORDABLE, {"name": name}) for name in unrecordable)
            return
        field = next(filter(is_outcome_field, self._form_fields(task)), None)
        if field is None or self._is_in_multi_instance(task):
            return
        for group in self._indistinguishable_groups(task, field):
            if self._are_named_together(task, field, group):
                continue
            mildest = min(map(_stance, group), key=list(Stance).index)
            # A final task needs no separate path for a rejection.
            harmless = {mildest, Stance.NO} if self._is_last(task) else {mildest}
            labels = ", ".join(f"`{_label_of(option)}`" for option in group if _stance(option) in harmless)
            conflicting = [option for option in group if _stance(option) not in harmless]
            for option in conflicting:
                flow_facts = {"stance": str(_stance(option)), "condition": _condition(task, field, option)}
                yield OUTCOME_WITHOUT_PATH, {"name": _label_of(option), "outcomes": labels, **flow_facts}
            if len(group) - len(conflicting) > 1:
                yield OUTCOMES_ALIKE, {"outcomes": labels}

    def find_outcomes_without_flow(self, task: Element, before: Outcomes | None) -> Iterator[dict[str, str]]:
        """Yield the facts of each outcome that shares another's default flow, unless it did so in version `before`."""
        field = next(filter(is_outcome_field, self._form_fields(task)), None)
        named, unnamed = self.split_named_and_unnamed(task.id)
        # A flow cannot fix an unrecordable outcome.
        if field is None or not unnamed[1:] or self._unrecordable(task):
            return
        was_named, was_unnamed = before.split_named_and_unnamed(task.id) if before else ([], [])
        if not named and not was_named:  # The task only records an answer.
            return
        accepted = [option.get("value") for option in was_unnamed]
        # The owners are the outcomes that may keep using the default flow.
        owners = [option for option in unnamed if option.get("value") in accepted]
        if not owners:
            mildest = min(
                unnamed, key=lambda option: (option.get("value") not in _APPROVING, list(Stance).index(_stance(option)))
            )
            owners = [mildest]
        if any(option.get("value") in _APPROVING for option in owners):
            owners = [option for option in unnamed if option in owners or option.get("value") in _APPROVING]
        labels = ", ".join(f"`{_label_of(option)}`" for option in owners)
        # The editor draws the flow right after the task, where it would bypass a step that records the decision.
        is_recorded = any(self._process.elements[self._process.flows[flow].target].work for flow in task.outgoing)
        for option in unnamed:
            if option not in owners:
                flow = (
                    {}
                    if is_recorded
                    else {"stance": str(_stance(option)), "condition": _condition(task, field, option)}
                )
                yield {"name": _label_of(option), "outcomes": labels, **flow}

    def variables(self) -> set[str]:
        """Return the variables that the tasks with outcomes set."""
        tasks = self._process.elements.values()
        fields = ((task, field) for task in tasks for field in self._form_fields(task) if is_outcome_field(field))
        return {name for task, field in fields for name in self._variables_after_outcome(task, field, _UNKNOWN)}

    def split_named_and_unnamed(self, task_id: str) -> tuple[list[Form], list[Form]]:
        """Return the outcomes that a condition names, and those that go wherever an unknown outcome would go.

        The second list is empty if a table or script decides, or if an unknown outcome gets stuck.
        """
        task = self._process.elements.get(task_id)
        field = next(filter(is_outcome_field, self._form_fields(task)), None) if task else None
        if task is None or field is None or _hides_answers(task):
            return [], []
        options = _json_objects(field.get("values"))
        values = [option.get("value") for option in options]
        unknown_outcome_variables, *variables_by_option = (
            self._variables_after_outcome(task, field, value) for value in (_UNKNOWN, *values)
        )
        outcome_variables = {
            name for case in variables_by_option for name in case if case[name] != unknown_outcome_variables.get(name)
        }
        named = set[int]()
        flows_closed_to_unknown = set[str]()
        for element in self._following(task, outcome_variables, flows_closed_to_unknown):
            if element is not task and self._overwrites(element, outcome_variables):
                continue
            for flow in element.outgoing:
                condition = self._process.flows[flow].condition
                if condition is None or not _reads(text := condition.text, outcome_variables):
                    continue
                result_for_unknown = _evaluate(text, unknown_outcome_variables)
                differing = {
                    index
                    for index, case in enumerate(variables_by_option)
                    if _evaluate(text, case) != result_for_unknown
                }
                # A condition that also needs other data can be false for every outcome here.
                named |= differing | {index for index, value in enumerate(values) if f'"{value}"' in text}
                if differing and result_for_unknown is False:
                    flows_closed_to_unknown.add(flow)
            if self._computes_from(element, outcome_variables) or (
                element.outgoing and flows_closed_to_unknown.issuperset(element.outgoing)
            ):
                return options, []
        return [options[index] for index in sorted(named)], [
            option for index, option in enumerate(options) if index not in named
        ]

    def _unrecordable(self, task: Element) -> list[str]:
        """Return the names of a task's outcomes that the register of decisions would reject."""
        form = self._forms.get(task.user_task.form_id or "", {}) if task.user_task else {}
        options = [option for option in _agenda_options(form) if option.get("value") not in _RECORDABLE]
        for field in filter(is_outcome_field, self._form_fields(task)):
            custom = (option for option in _json_objects(field.get("values")) if option.get("value") not in _RECORDABLE)
            options += [option for option in custom if self._fails_to_record(task, {field["key"]: option.get("value")})]
        return list(dict.fromkeys(map(_label_of, options)))

    def _fails_to_record(self, task: Element, answer: Values) -> bool:
        """Return whether an answer reaches a step that records decisions but does not know the answer's code."""
        process = self._process
        variables = _variables_from_answer(task, answer)
        names = set(variables)

        def successors(step_id: str) -> list[str]:
            step = process.elements[step_id]
            if step is not task and self._overwrites(step, names):
                return []
            flows = [process.flows[flow_id] for flow_id in step.outgoing if flow_id in process.flows]
            texts = {flow.id: flow.condition.text for flow in flows if flow.condition}
            holds = {flow: _evaluate(text, variables) for flow, text in texts.items() if _reads(text, names)}
            if step.default_flow and True in holds.values():
                holds[step.default_flow] = False
            return [
                flow.target for flow in flows if holds.get(flow.id) is not False and flow.target in process.elements
            ]

        steps = (process.elements[step_id] for step_id in walk_from([task.id], successors))
        recording = (step for step in steps if step.work and DECISION_INPUTS.get(step.work.type.text) == _DECISION)
        decisions = [
            _evaluate(mapping.source.text, variables)
            for step in recording
            for mapping in step.inputs
            if mapping.target == _DECISION
        ]
        return any(decision.get(_OUTCOME) not in (None, *_RECORDABLE) for decision in _json_objects(decisions))

    def _variables_after_outcome(self, task: Element, field: Form, value: object) -> Values:
        """Return the variables after an outcome. A handler that records it next repeats it in its own result."""
        variables = _variables_from_answer(task, {field["key"]: value})
        elements = self._process.elements
        steps = [elements[self._process.flows[flow].target] for flow in task.outgoing]
        # An inserted review can come between the task and its handler.
        if any(step.user_task for step in steps):
            after_handlers = {flow for step in elements.values() if step.work for flow in step.outgoing}
            steps = list(self._following(task, set(variables), after_handlers))
        for step in steps:
            if step.work is not None and any(mapping.source.text.strip() in variables for mapping in step.inputs):
                variables = {mapping.target: {_OUTCOME: value} for mapping in step.outputs} | variables
        return variables

    def _computes_from(self, element: Element, names: set[str]) -> bool:
        """Return whether an element is a decision or script task that reads one of these variables."""
        if element.decision is None and element.kind is not ElementKind.SCRIPT_TASK:
            return False
        return any(_reads(text, names) for text in (self._tables if element.decision else "", *_expressions(element)))

    def _are_named_together(self, task: Element, field: Form, group: Sequence[Form]) -> bool:
        """Return whether one condition deliberately gives these outcomes the same flow.

        An approval may never share its flow with a return or a rejection.
        """
        if any(option.get("value") in (*_APPROVING, "sign") for option in group) and set(map(_stance, group)) != {
            Stance.ON
        }:
            return False
        names = set(_variables_from_answer(task, {field["key"]: _UNKNOWN}))
        flows = (self._process.flows.get(flow) for step in self._following(task, names) for flow in step.outgoing)
        texts = (text for text in _expressions(tuple(flows)) if _reads(text, names))
        return any(all(f'"{option.get("value")}"' in text for option in group) for text in texts)

    def _indistinguishable_groups(self, task: Element, field: Form) -> list[list[Form]]:
        """Return the groups of a task's outcomes that no later expression distinguishes."""
        options = _json_objects(field.get("values"))
        variables_by_option = [_variables_from_answer(task, {field["key"]: option.get("value")}) for option in options]
        names = {
            name for case in variables_by_option for name in case if case[name] != variables_by_option[0].get(name)
        }
        # An option's signature is the list of results that the later expressions give for it.
        signatures = [""] * len(variables_by_option)
        for element in self._following(task, names):
            if element.decision is not None and any(name in self._tables for name in names):
                return []
            for text in self._expressions_at(element, is_later_step=element is not task):
                if any(name in text for name in names):
                    signatures = [
                        f"{signature}{_evaluate(text, case)!r},"
                        for signature, case in zip(signatures, variables_by_option, strict=True)
                    ]
            if len(set(signatures)) == len(signatures):
                return []
        groups: dict[str, list[Form]] = {}
        for signature, option in zip(signatures, options, strict=True):
            groups.setdefault(signature, []).append(option)
        return [group for group in groups.values() if len(group) > 1]

    def _is_last(self, task: Element) -> bool:
        """Return whether the process ends with a task."""
        process = self._process
        targets = (process.flows[flow].target for flow in task.outgoing if flow in process.flows)
        ends = (name in process.elements and process.elements[name].kind is ElementKind.END_EVENT for name in targets)
        return task.scope == process.id and all(ends)

    def _form_fields(self, element: Element) -> Sequence[Form]:
        return self._fields.get(element.user_task.form_id or "", ()) if element.user_task is not None else ()

    def _is_in_multi_instance(self, element: Element) -> bool:
        """Return whether a task's answer is collected into a list, where no flow condition can test it."""
        while not _hides_answers(element) and element.scope in self._process.elements:
            element = self._process.elements[element.scope]
        return _hides_answers(element)

    def _following(self, task: Element, names: set[str], closed: Container[str] = ()) -> Iterator[Element]:
        """Yield a task and the elements after it until `names` are overwritten, skipping the `closed` flows."""
        process = self._process
        seen = {task.id}
        pending = [task]
        while pending:
            element = pending.pop()
            yield element
            if element is not task and self._overwrites(element, names):
                continue
            flows = (flow for flow in element.outgoing if flow in process.flows and flow not in closed)
            successors = [process.flows[flow].target for flow in flows]
            successors += [*element.boundary, *process.children.get(element.id, ())]
            if not element.outgoing:
                successors.append(self._links.get(element.id, element.scope))
            unvisited = [name for name in dict.fromkeys(successors) if name not in seen and name in process.elements]
            seen.update(unvisited)
            pending += [process.elements[name] for name in unvisited]

    def _overwrites(self, element: Element, names: set[str]) -> bool:
        """Return whether an element has a form and overwrites all of these variables."""
        field_keys = {field.get("key") for field in self._form_fields(element)}
        written = {mapping.target.partition(".")[0] for mapping in element.outputs}
        return bool(field_keys) and names <= (
            written if element.outputs and not element.brings_all else field_keys | written
        )

    def _expressions_at(self, element: Element, *, is_later_step: bool) -> Iterator[str]:
        """Yield the expressions of a step and its flows, except those that read a later task's own answers."""
        has_form = bool(self._form_fields(element))
        if is_later_step:
            yield from _expressions(dataclasses.replace(element, outputs=()) if has_form else element)
        if not (is_later_step and any(map(is_outcome_field, self._form_fields(element)))):
            yield from _expressions(tuple(self._process.flows.get(flow) for flow in element.outgoing))


def _hides_answers(element: Element) -> bool:
    """Return whether an element repeats, unless it is a task that collects one answer from each of several roles."""
    loop = element.multi_instance
    return loop is not None and not (loop.output_collection and loop.output_element and has_task_per_role(element))


def _json_objects(entries: object) -> list[Form]:
    return [entry for entry in entries if isinstance(entry, Mapping)] if isinstance(entries, list) else []


def _agenda_options(form: Form) -> Iterator[Form]:
    """Yield the outcomes that a form offers for each plan on an agenda, also those written out in an expression."""
    for part in _json_objects(form.get("components")):
        if part.get("type") != "dynamiclist" or "outcomes" not in (part.get("path"), part.get("key")):
            continue
        for field in fields_of({"components": part.get("components")}):
            if field["key"] == _DECISION:
                yield from _json_objects(field.get("values"))
                codes = re.findall(r'\bvalue:\s*"([^"]*)"\s*[,}]', str(field.get("valuesExpression")))
                yield from ({"value": code} for code in codes)


def _reads(text: str, names: set[str]) -> bool:
    return any(re.search(rf"(?<![\w.]){re.escape(name)}(?!\w)", text) for name in names)


def _label_of(option: Form) -> str:
    return str(option.get("label") or option.get("value"))


def _stance(option: Form) -> Stance:
    return stance_of(str(option.get("value")), _label_of(option))


def _condition(task: Element, field: Form, option: Form) -> str:
    """Return a FEEL condition that is true after an outcome, or "" if no single flow after the task can test it."""
    if len(task.outgoing) != 1:
        return ""
    pending = deque(_variables_from_answer(task, {field["key"]: option.get("value")}).items())
    while pending:
        name, value = pending.popleft()
        if value == option.get("value"):
            return f"={name} = {json.dumps(value, ensure_ascii=False)}"
        if isinstance(value, dict):
            pending.extend((f"{name}.{part}", inner) for part, inner in value.items())
        elif isinstance(value, list) and value and task.multi_instance is not None:
            pending.append((f"some answer in {name} satisfies answer", value[0]))
    return ""


def outcome_field(task: Element, forms: Mapping[str, Form]) -> Form | None:
    """Return the field in which a task's form asks for its outcome."""
    form = forms.get(task.user_task.form_id or "") if task.user_task else None
    return next(filter(is_outcome_field, fields_of(form)), None) if form else None


def _variables_from_answer(task: Element, answer: Values) -> Values:
    """Return the process variables that result from completing a task with an answer."""
    variables = dict(answer) if not task.outputs or task.brings_all else {}
    for mapping in task.outputs:
        *parents, name = mapping.target.split(".")
        container = variables
        for part in parents:
            if not isinstance(container.get(part), dict):
                container[part] = {}
            container = container[part]
        container[name] = _evaluate(mapping.source.text, answer) if mapping.source.is_feel else mapping.source.text
    loop = task.multi_instance
    if loop and loop.output_collection and loop.output_element and has_task_per_role(task):
        collected = _evaluate(loop.output_element.text, answer | variables)
        variables.pop(loop.output_element.text.strip(), None)  # This variable is local to one role's task.
        variables[loop.output_collection] = [collected]
    return variables


def _expressions(part: object) -> Iterator[str]:
    """Yield the text of every FEEL expression in a part of the process model."""
    if isinstance(part, Expression):
        if part.is_feel:
            yield part.text
    elif isinstance(part, tuple):
        for child in part:
            yield from _expressions(child)
    elif dataclasses.is_dataclass(part):
        yield from _expressions(tuple(getattr(part, field.name) for field in dataclasses.fields(part)))


def _evaluate(text: str, variables: Values) -> object:
    try:
        return compile_expression(text).evaluate(variables, now=_NOW, zone=dt.UTC)
    except FeelError:  # The engine's own rules report this error.
        return None
