"""Outcomes that change nothing: whoever finishes a task chooses among them, and all that follows treats them alike."""

from __future__ import annotations

import dataclasses
import datetime as dt
import json
import re
from collections import deque
from collections.abc import Container, Iterator, Mapping, Sequence
from enum import StrEnum
from typing import TYPE_CHECKING, Any, Final

from engine import ElementKind, Expression, FeelError, Rule, Severity, compile_expression, link_targets, walk_from
from workflows.organization.bodies import Outcome
from workflows.processes.decision_tasks import SAYS

if TYPE_CHECKING:
    from engine import Element, Process

OUTCOMES_ALIKE: Final = Rule(
    "outcomes_alike",
    "Expected a separate path for each outcome of this task, but {outcomes} lead to the same steps.",
    "If they mean different things, draw a flow for each from a gateway after the task.",
    Severity.WARNING,
)
OUTCOME_WITHOUT_WAY: Final = Rule(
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
_RECORDABLE: Final = tuple(Outcome)
_APPROVING: Final = ("approve", "approve_with_observations", "note")  # share a default flow in the built-in processes
_UNKNOWN: Final = "\0"  # an outcome that no condition names
_NOW: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)
Form = Mapping[str, Any]
Values = dict[str, Any]


class Stance(StrEnum):
    """What whoever chooses an outcome expects of it."""

    ON = "on"
    NO = "no"
    BACK = "back"


def stance_of(code: str, words: str) -> Stance:
    """Tell by its usual code, or by its words, whether an outcome sends a matter back, refuses it or lets it go on."""
    if code in {"return", "revise"} or any(said in words for said in ("ส่งกลับ", "ตีกลับ", "ส่งคืน")):
        return Stance.BACK
    return Stance.NO if code == "reject" or words.startswith(("ไม่เห็นชอบ", "ไม่อนุมัติ", "ไม่ผ่าน")) else Stance.ON


class Outcomes:
    """The outcomes of the tasks of one process; `tables` is the text of the decisions that come with it."""

    def __init__(self, process: Process, forms: Mapping[str, Form], tables: str) -> None:
        self._process = process
        self._fields = {name: list(fields_of(form)) for name, form in forms.items()}
        self._forms = forms
        self._tables = tables
        self._links = link_targets(process)

    def findings(self, task: Element) -> Iterator[tuple[Rule, dict[str, str]]]:
        """Yield each outcome that goes the way of one that means something else; else those that only go one way."""
        if unrecordable := self._unrecordable(task):
            yield from ((OUTCOME_NOT_RECORDABLE, {"name": name}) for name in unrecordable)
            return
        field = next(filter(_is_outcome, self._asked(task)), None)
        if field is None or self._is_one_of_several(task):
            return
        for group in self._alike(task, field):
            if self._are_named_together(task, field, group):
                continue
            mildest = min(map(_stance, group), key=list(Stance).index)
            harmless = {mildest, Stance.NO} if self._is_last(task) else {mildest}  # the answer itself is the result
            same = ", ".join(f"`{_words(one)}`" for one in group if _stance(one) in harmless)
            others = [one for one in group if _stance(one) not in harmless]
            for one in others:
                way = {"stance": str(_stance(one)), "condition": _condition(task, field, one)}
                yield OUTCOME_WITHOUT_WAY, {"name": _words(one), "outcomes": same, **way}
            if len(group) - len(others) > 1:
                yield OUTCOMES_ALIKE, {"outcomes": same}

    def without_flow(self, task: Element, before: Outcomes | None) -> Iterator[dict[str, str]]:
        """Yield the facts of each outcome that shares another's default flow, unless it did so in version `before`."""
        field = next(filter(_is_outcome, self._asked(task)), None)
        named, unnamed = self.by_naming(task.id)
        if field is None or not unnamed[1:] or self._unrecordable(task):  # A flow would not help the latter.
            return
        was_named, was_unnamed = before.by_naming(task.id) if before else ([], [])
        if not named and not was_named:  # The task only records an answer.
            return
        accepted = [one.get("value") for one in was_unnamed]
        owners = [one for one in unnamed if one.get("value") in accepted] or [
            min(unnamed, key=lambda one: (one.get("value") not in _APPROVING, list(Stance).index(_stance(one))))
        ]
        if any(one.get("value") in _APPROVING for one in owners):
            owners = [one for one in unnamed if one in owners or one.get("value") in _APPROVING]
        same = ", ".join(f"`{_words(one)}`" for one in owners)
        # The editor draws the flow right after the task, where it would bypass a step that records the decision.
        is_recorded = any(self._process.elements[self._process.flows[flow].target].work for flow in task.outgoing)
        for one in unnamed:
            if one not in owners:
                flow = {} if is_recorded else {"stance": str(_stance(one)), "condition": _condition(task, field, one)}
                yield {"name": _words(one), "outcomes": same, **flow}

    def variables(self) -> set[str]:
        """Return the variables that the tasks with outcomes set."""
        tasks = self._process.elements.values()
        fields = ((task, field) for task in tasks for field in self._asked(task) if _is_outcome(field))
        return {name for task, field in fields for name in self._recorded(task, field, _UNKNOWN)}

    def by_naming(self, task_id: str) -> tuple[list[Form], list[Form]]:
        """Return the outcomes that a condition names, and those that go wherever an unknown outcome would go.

        The second list is empty if a table or script decides, or if an unknown outcome gets stuck.
        """
        task = self._process.elements.get(task_id)
        field = next(filter(_is_outcome, self._asked(task)), None) if task else None
        if task is None or field is None or task.multi_instance is not None:
            return [], []
        options = [one for one in field["values"] if isinstance(one, Mapping)]
        values = [one.get("value") for one in options]
        unknown, *cases = (self._recorded(task, field, value) for value in (_UNKNOWN, *values))
        names = {name for case in cases for name in case if case[name] != unknown.get(name)}
        named, closed = set[int](), set[str]()
        for element in self._following(task, names, closed):
            if element is not task and self._writes_anew(element, names):
                continue
            for flow in element.outgoing:
                condition = self._process.flows[flow].condition
                if condition is None or not _reads(text := condition.text, names):
                    continue
                otherwise = _value(text, unknown)
                differing = {number for number, case in enumerate(cases) if _value(text, case) != otherwise}
                # A condition that also needs other data can be false for every outcome here.
                named |= differing | {number for number, value in enumerate(values) if f'"{value}"' in text}
                if differing and otherwise is False:
                    closed.add(flow)
            if self._computes_from(element, names) or (element.outgoing and closed.issuperset(element.outgoing)):
                return options, []
        return [options[n] for n in sorted(named)], [one for n, one in enumerate(options) if n not in named]

    def _unrecordable(self, task: Element) -> list[str]:
        """Return the names of a task's outcomes that the register of decisions would reject."""
        form = self._forms.get(task.user_task.form_id or "", {}) if task.user_task else {}
        options = [one for one in _agenda_options(form) if one.get("value") not in _RECORDABLE]
        for field in filter(_is_outcome, self._asked(task)):
            custom = (one for one in _objects(field["values"]) if one.get("value") not in _RECORDABLE)
            options += [one for one in custom if self._is_rejected(task, {field["key"]: one.get("value")})]
        return list(dict.fromkeys(map(_words, options)))

    def _is_rejected(self, task: Element, answer: Values) -> bool:
        """Tell whether an answer reaches a step that records a decision, with a code which that step does not know."""
        process, known = self._process, _brought(task, answer)
        names = set(known)

        def onward(step_id: str) -> list[str]:
            step = process.elements[step_id]
            if step is not task and self._writes_anew(step, names):
                return []
            flows = [process.flows[one] for one in step.outgoing if one in process.flows]
            texts = {one.id: one.condition.text for one in flows if one.condition}
            holds = {flow: _value(text, known) for flow, text in texts.items() if _reads(text, names)}
            if step.default_flow and True in holds.values():
                holds[step.default_flow] = False
            return [one.target for one in flows if holds.get(one.id) is not False and one.target in process.elements]

        steps = (process.elements[one] for one in walk_from([task.id], onward))
        recording = (one for one in steps if one.work and SAYS.get(one.work.type.text) == _DECISION)
        given = [_value(one.source.text, known) for step in recording for one in step.inputs if one.target == _DECISION]
        return any(one.get(_OUTCOME) not in (None, *_RECORDABLE) for one in _objects(given))

    def _recorded(self, task: Element, field: Form, value: object) -> Values:
        """Return the variables after an outcome. A handler that records it next repeats it in its own result."""
        known = _brought(task, {field["key"]: value})
        elements = self._process.elements
        steps = [elements[self._process.flows[flow].target] for flow in task.outgoing]
        if any(step.user_task for step in steps):  # An inserted review can stand between the task and its handler.
            after_handlers = {flow for step in elements.values() if step.work for flow in step.outgoing}
            steps = list(self._following(task, set(known), after_handlers))
        for step in steps:
            if step.work is not None and any(one.source.text.strip() in known for one in step.inputs):
                known = {one.target: {_OUTCOME: value} for one in step.outputs} | known
        return known

    def _computes_from(self, element: Element, names: set[str]) -> bool:
        if element.decision is None and element.kind is not ElementKind.SCRIPT_TASK:
            return False
        return any(_reads(text, names) for text in (self._tables if element.decision else "", *_expressions(element)))

    def _are_named_together(self, task: Element, field: Form, group: Sequence[Form]) -> bool:
        """Tell whether one condition gives outcomes the same flow on purpose. No return may go with an approval."""
        if any(one.get("value") in (*_APPROVING, "sign") for one in group) and set(map(_stance, group)) != {Stance.ON}:
            return False
        names = set(_brought(task, {field["key"]: _UNKNOWN}))
        flows = (self._process.flows.get(flow) for step in self._following(task, names) for flow in step.outgoing)
        texts = (text for text in _expressions(tuple(flows)) if _reads(text, names))
        return any(all(f'"{one.get("value")}"' in text for one in group) for text in texts)

    def _alike(self, task: Element, field: Form) -> list[list[Form]]:
        """Return those outcomes of a task that nothing tells apart, in their groups."""
        options = [one for one in field["values"] if isinstance(one, Mapping)]
        cases = [_brought(task, {field["key"]: one.get("value")}) for one in options]
        names = {name for case in cases for name in case if case[name] != cases[0].get(name)}
        marks = [""] * len(cases)
        for element in self._following(task, names):
            if element.decision is not None and any(name in self._tables for name in names):
                return []
            for text in self._read_at(element, is_behind=element is not task):
                if any(name in text for name in names):
                    marks = [f"{mark}{_value(text, case)!r}," for mark, case in zip(marks, cases, strict=True)]
            if len(set(marks)) == len(marks):
                return []
        groups: dict[str, list[Form]] = {}
        for mark, option in zip(marks, options, strict=True):
            groups.setdefault(mark, []).append(option)
        return [group for group in groups.values() if len(group) > 1]

    def _is_last(self, task: Element) -> bool:
        """Tell whether the process ends with a task."""
        process = self._process
        targets = (process.flows[flow].target for flow in task.outgoing if flow in process.flows)
        ends = (name in process.elements and process.elements[name].kind is ElementKind.END_EVENT for name in targets)
        return task.scope == process.id and all(ends)

    def _asked(self, element: Element) -> Sequence[Form]:
        return self._fields.get(element.user_task.form_id or "", ()) if element.user_task is not None else ()

    def _is_one_of_several(self, element: Element) -> bool:
        """Tell whether a task's answer goes into a list, where no way can ask for it."""
        while element.multi_instance is None and element.scope in self._process.elements:
            element = self._process.elements[element.scope]
        return element.multi_instance is not None

    def _following(self, task: Element, names: set[str], closed: Container[str] = ()) -> Iterator[Element]:
        """Yield a task and what follows it, as far as these values are still the task's, without the `closed` flows."""
        process, seen, waiting = self._process, {task.id}, [task]
        while waiting:
            element = waiting.pop()
            yield element
            if element is not task and self._writes_anew(element, names):
                continue
            flows = (flow for flow in element.outgoing if flow in process.flows and flow not in closed)
            ahead = [process.flows[flow].target for flow in flows]
            ahead += [*element.boundary, *process.children.get(element.id, ())]
            if not element.outgoing:
                ahead.append(self._links.get(element.id, element.scope))
            fresh = [name for name in dict.fromkeys(ahead) if name not in seen and name in process.elements]
            seen.update(fresh)
            waiting += [process.elements[name] for name in fresh]

    def _writes_anew(self, element: Element, names: set[str]) -> bool:
        asked = {field.get("key") for field in self._asked(element)}
        written = {mapping.target.partition(".")[0] for mapping in element.outputs}
        return bool(asked) and names <= (written if element.outputs and not element.brings_all else asked | written)

    def _read_at(self, element: Element, *, is_behind: bool) -> Iterator[str]:
        """Yield the expressions of a step and of its ways; what a later task answers itself is not asked about."""
        asks = bool(self._asked(element))
        if is_behind:
            yield from _expressions(dataclasses.replace(element, outputs=()) if asks else element)
        if not (is_behind and any(map(_is_outcome, self._asked(element)))):
            yield from _expressions(tuple(self._process.flows.get(flow) for flow in element.outgoing))


def _objects(items: object) -> list[Form]:
    return [one for one in items if isinstance(one, Mapping)] if isinstance(items, list) else []


def _agenda_options(form: Form) -> Iterator[Form]:
    """Yield the outcomes that a form offers for each plan on an agenda, also those written out in an expression."""
    for part in _objects(form.get("components")):
        if part.get("type") != "dynamiclist" or "outcomes" not in (part.get("path"), part.get("key")):
            continue
        for field in fields_of({"components": part.get("components")}):
            if field["key"] == _DECISION:
                yield from _objects(field.get("values"))
                codes = re.findall(r'\bvalue:\s*"([^"]*)"\s*[,}]', str(field.get("valuesExpression")))
                yield from ({"value": code} for code in codes)


def _reads(text: str, names: set[str]) -> bool:
    return any(re.search(rf"(?<![\w.]){re.escape(name)}(?!\w)", text) for name in names)


def _words(option: Form) -> str:
    return str(option.get("label") or option.get("value"))


def _stance(option: Form) -> Stance:
    return stance_of(str(option.get("value")), _words(option))


def _condition(task: Element, field: Form, option: Form) -> str:
    """Return what holds behind a task after an outcome; empty where no one way behind it could ask for that."""
    if len(task.outgoing) != 1:
        return ""
    waiting = deque(_brought(task, {field["key"]: option.get("value")}).items())
    while waiting:
        name, value = waiting.popleft()
        if value == option.get("value"):
            return f"={name} = {json.dumps(value, ensure_ascii=False)}"
        if isinstance(value, dict):
            waiting.extend((f"{name}.{part}", inner) for part, inner in value.items())
    return ""


def fields_of(form: Form) -> Iterator[Form]:
    """Yield the fields of a form that have a key, without those in rows of lists."""
    waiting: list[object] = [form]
    while waiting:
        part = waiting.pop()
        if isinstance(part, Mapping) and part.get("type") != "dynamiclist":
            inner = part.get("components")
            waiting += inner if isinstance(inner, list) else []
            if isinstance(part.get("key"), str):
                yield part


def outcome_field(task: Element, forms: Mapping[str, Form]) -> Form | None:
    """Return the field in which a task's form asks for its outcome."""
    form = forms.get(task.user_task.form_id or "") if task.user_task else None
    return next(filter(_is_outcome, fields_of(form)), None) if form else None


def _is_outcome(field: Form) -> bool:
    own = field.get("saanphaen")
    role = own.get("role") if isinstance(own, Mapping) else None
    return (role or field["key"]) == _OUTCOME and isinstance(field.get("values"), list)


def _brought(task: Element, answer: Values) -> Values:
    """Return what a run knows of an answer behind the task."""
    found = dict(answer) if not task.outputs or task.brings_all else {}
    for mapping in task.outputs:
        *around, name = mapping.target.split(".")
        place = found
        for part in around:
            if not isinstance(place.get(part), dict):
                place[part] = {}
            place = place[part]
        place[name] = _value(mapping.source.text, answer) if mapping.source.is_feel else mapping.source.text
    return found


def _expressions(part: object) -> Iterator[str]:
    if isinstance(part, Expression):
        if part.is_feel:
            yield part.text
    elif isinstance(part, tuple):
        for one in part:
            yield from _expressions(one)
    elif dataclasses.is_dataclass(part):
        yield from _expressions(tuple(getattr(part, field.name) for field in dataclasses.fields(part)))


def _value(text: str, known: Values) -> object:
    try:
        return compile_expression(text).evaluate(known, now=_NOW, zone=dt.UTC)
    except FeelError:  # the engine's own rules tell of it
        return None
