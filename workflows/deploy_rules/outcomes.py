"""Outcomes that change nothing: whoever finishes a task chooses among them, and all that follows treats them alike."""

from __future__ import annotations

import dataclasses
import datetime as dt
import json
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from enum import StrEnum
from typing import TYPE_CHECKING, Any, Final

from engine import ElementKind, Expression, FeelError, Rule, Severity, compile_expression, link_targets

if TYPE_CHECKING:
    from engine import Element, Process

OUTCOMES_ALIKE: Final = Rule(
    "outcomes_alike",
    "Expected a separate path for each outcome of this task, but {outcomes} lead to the same steps.",
    "Add a gateway after the task with a path for each, or remove an outcome from its form.",
    Severity.WARNING,
)
OUTCOME_WITHOUT_WAY: Final = Rule(
    "outcome_without_way",
    "Expected a separate path for `{name}`, but it leads to the same steps as {outcomes}.",
    "Add a gateway after the task with a path for each, or remove an outcome from its form.",
    Severity.WARNING,
)
_OUTCOME: Final = "outcome"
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
        self._tables = tables
        self._links = link_targets(process)

    def findings(self, task: Element) -> Iterator[tuple[Rule, dict[str, str]]]:
        """Yield each outcome that goes the way of one that means something else; else those that only go one way."""
        field = next(filter(_is_outcome, self._asked(task)), None)
        if field is None or self._is_one_of_several(task):
            return
        for group in self._alike(task, field):
            mildest = min(map(_stance, group), key=list(Stance).index)
            harmless = {mildest, Stance.NO} if self._is_last(task) else {mildest}  # the answer itself is the result
            same = ", ".join(f"`{_words(one)}`" for one in group if _stance(one) in harmless)
            others = [one for one in group if _stance(one) not in harmless]
            for one in others:
                way = {"stance": str(_stance(one)), "condition": _condition(task, field, one)}
                yield OUTCOME_WITHOUT_WAY, {"name": _words(one), "outcomes": same, **way}
            if len(group) - len(others) > 1:
                yield OUTCOMES_ALIKE, {"outcomes": same}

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

    def _following(self, task: Element, names: set[str]) -> Iterator[Element]:
        """Yield a task and what follows it, as far as these values are still those of the task."""
        process, seen, waiting = self._process, {task.id}, [task]
        while waiting:
            element = waiting.pop()
            yield element
            if element is not task and self._writes_anew(element, names):
                continue
            ahead = [process.flows[flow].target for flow in element.outgoing if flow in process.flows]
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
