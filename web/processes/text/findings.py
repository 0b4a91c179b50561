"""Describes the findings of deployment validation in the language of the page.

A finding (`Problem`) is a violation of a validation rule, and its `facts` are the values for the placeholders in the
rule's message. A path on which an instance gets stuck is described by a short list of steps and the elements to
highlight.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import Final

import structlog
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import (
    GATE_RULES,
    ElementKind,
    PathAnswer,
    PathProblem,
    PathStep,
    Problem,
    Rule,
    Severity,
    StuckProblem,
)
from saanphaen.web.core.text.escalation import role_display_name
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.diagrams import element_names_in
from saanphaen.web.processes.text.parser_reasons import translate_parser_reason
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.organization.translations.catalogue import has_thai
from saanphaen.workflows.processes.deploy_rules.required_steps import NEED_GROUNDS
from saanphaen.workflows.processes.deploy_rules.validation import DOMAIN_RULES

_EVENTS: Final = frozenset({ElementKind.BOUNDARY_EVENT, ElementKind.INTERMEDIATE_CATCH_EVENT})
_WORK: Final = frozenset({ElementKind.USER_TASK, ElementKind.RECEIVE_TASK, ElementKind.CALL_ACTIVITY})
_MAX_PATH_LINES: Final = 6

log = structlog.get_logger(__name__)

# Phrases that the validator itself uses as facts. Text quoted from a file is not translated.
_VALIDATOR_PHRASES: Final[dict[str, LazyString]] = {
    "a date or a cycle": _l("a date or a cycle"),
    "a date or a duration": _l("a date or a duration"),
    "an ISO 8601 duration": _l("an ISO 8601 duration"),
    "an ISO 8601 date and time with its zone": _l("an ISO 8601 date and time with its zone"),
    "an ISO 8601 repeating interval": _l("an ISO 8601 repeating interval"),
    "P5D or PT12H": _l("P5D or PT12H"),
    "R/P1D or R3/PT10H": _l("R/P1D or R3/PT10H"),
    "true or false": _l("true or false"),
    "incoming": _l("incoming"),
    "outgoing": _l("outgoing"),
    "input": _l("input"),
    "output": _l("output"),
    "boundary events": _l("boundary events"),
    "multi-instance": _l("multi-instance"),
    "input mappings": _l("input mappings"),
    "The output element": _l("The output element"),
    "The output collection": _l("The output collection"),
    "an output element": _l("an output element"),
    "an output collection": _l("an output collection"),
    "it holds something else": _l("it contains something else"),
    "it is nested too deeply": _l("it is nested too deeply"),
    "its components are not a list of fields": _l("its components are not a list of fields"),
    "a repeating list has no fields": _l("a repeating list has no fields"),
    "a repeating list contains a group, a list or an outcome": _l(
        "a repeating list contains a group, a list or an outcome"
    ),
    "it has more than 300 fields": _l("it has more than 300 fields"),
    "it has more than one outcome field": _l("it has more than one outcome field"),
    "it is not a simple value or condition": _l("it is not a simple value or condition"),
    "it calls a method or function": _l("it calls a method or function"),
    "it uses an object of the other engine": _l("it uses an object of the other engine"),
    "it uses a name that no variable can have": _l("it uses a name that no variable can have"),
    "condition": _l("condition"),
    "assignee": _l("assignee"),
    "candidate groups": _l("candidate groups"),
    "candidate users": _l("candidate users"),
    "due date": _l("due date"),
    "follow-up date": _l("follow-up date"),
    "priority": _l("priority"),
    "work type": _l("work type"),
    "retries": _l("retries"),
    "script": _l("script"),
    "called decision": _l("called decision"),
    "called process": _l("called process"),
    "input collection": _l("input collection"),
    "output element": _l("output element"),
    "completion condition": _l("completion condition"),
    "task name": _l("task name"),
    "condition of the behavior": _l("condition of the behavior"),
    "active elements": _l("active elements"),
    "activation condition": _l("activation condition"),
    "loop condition": _l("loop condition"),
    "end of the timer": _l("end of the timer"),
    "result variable": _l("result variable"),
    "input element": _l("input element"),
    "output collection": _l("output collection"),
    "cardinality": _l("cardinality"),
    "timer": _l("timer"),
    "signal name": _l("signal name"),
    "code": _l("code"),
    "message name": _l("message name"),
    "correlation key": _l("correlation key"),
    "input mapping": _l("input mapping"),
    "output mapping": _l("output mapping"),
    "a literal expression": _l("a literal expression"),
    "an input of the table": _l("an input of the table"),
    "the outputs of the table": _l("the outputs of the table"),
    "the allowed values": _l("the allowed values"),
    "the allowed values of a column": _l("the allowed values of a column"),
    "a default output": _l("a default output"),
    "the function": _l("the function"),
    "a context entry": _l("a context entry"),
    "an invocation": _l("an invocation"),
    "a binding": _l("a binding"),
    "the boxed expression": _l("the boxed expression"),
    "column": _l("column"),
    "number": _l("a number"),
    "boolean": _l("yes or no"),
    "date": _l("a date"),
    "string": _l("text"),
    "any values": _l("any values"),
    "an input": _l("an input"),
    "a decision": _l("a decision"),
    "a whole number from 1 on": _l("a whole number of 1 or more"),
    "an error": _l("an error"),
    "an escalation": _l("an escalation"),
    "messages and signals": _l("messages and signals"),
    "a repetition": _l("a repetition"),
    "a flow into it": _l("a flow into it"),
    "a sub-process around it": _l("a sub-process around it"),
    "an incoming or outgoing flow": _l("an incoming or outgoing flow"),
    "nothing": _l("nothing"),
    "has no compensation boundary event": _l("has no compensation boundary event"),
    "is none": _l("is not an activity"),
    "stands in another scope": _l("is in another scope"),
    "a business knowledge model or a decision service": _l("a business knowledge model or a decision service"),
}
_VERBATIM: Final = frozenset({"allowed", "form", "function", "handler", "id", "key", "role", "text", "unit", "value"})
"""Facts that quote a file, where the reader has to find or type them. Any other fact is translated if it is a name."""
# Facts that are never one of the validator's own phrases.
_NON_PHRASE_FACTS: Final = _VERBATIM | {"name", "reference", "process", "law", "outcomes"}

_ELEMENT_ID_FACTS: Final = frozenset(
    {
        *("activity", "element", "elements", "flow", "flows", "host", "other", "reference", "source", "starts"),
        *("process", "processes", "scope", "target"),
    }
)
_SHAPE_FACTS: Final = frozenset({"kind", "event"})
# The validator quotes a file's text in backticks, for terminals and logs.
_QUOTED: Final = re.compile(r"`([^`]*)`")
_CAPITAL: Final = re.compile(r"(?<=[a-z])[A-Z]")


@dataclass(frozen=True, slots=True)
class StuckPath:
    """The path to a finding as pages show it. The `earlier` lines are collapsed."""

    earlier: Sequence[str]
    lines: Sequence[str]
    highlight: Mapping[str, object]
    title: str
    is_stuck: bool


def stuck_path(problem: Problem, names: Mapping[str, str]) -> StuckPath | None:
    """Return a problem's path in the reader's language, or None if it has none."""
    if not isinstance(problem, PathProblem):
        return None
    path = problem.path
    last = problem.path[-1]
    process_id = next((step for step in reversed(path) if step.element_id == problem.element_id), last).process_id
    is_stuck = isinstance(problem, StuckProblem)
    name = _describe_step(last, names)
    ids = [
        element_id for step in path if step.process_id == process_id for element_id in (step.element_id, *step.flows)
    ]
    lines = [
        *_describe_path(path[:-1], names),
        _("The case gets stuck at “%(step)s”.", step=name)
        if is_stuck
        else _("The case arrives at “%(step)s”.", step=name),
    ]
    collapsed_count = len(lines) - _MAX_PATH_LINES if len(lines) > _MAX_PATH_LINES + 1 else 0
    return StuckPath(
        lines[:collapsed_count],
        lines[collapsed_count:],
        {"kind": "stuck", "path": ids, "focus": problem.element_id},
        _("Path that gets stuck") if is_stuck else _("Path to this problem"),
        is_stuck,
    )


def _describe_path(path: Sequence[PathStep], names: Mapping[str, str]) -> Iterator[str]:
    """Yield people's tasks, events and choices. A gateway that only follows the answer before it is left out."""
    answered = False
    for step in path:
        is_work = step.kind in _WORK and bool(step.flows)
        if step.answers or is_work or step.kind in _EVENTS or (step.choices and not answered):
            yield _describe_step(step, names)
        if is_work or step.choices:
            answered = bool(step.answers)


def _describe_step(step: PathStep, names: Mapping[str, str]) -> str:
    name = translated(step.name) or names.get(step.element_id) or step.element_id
    choices = [*map(_describe_answer, step.answers)] or [*map(translated, step.choices)]
    return f"{name} → {', '.join(choices)}" if choices else name


def _describe_answer(answer: PathAnswer) -> str:
    if answer.value is None:
        value = _("left blank")
    elif isinstance(answer.value, bool):
        value = _("yes") if answer.value else _("no")
    else:
        value = translated(answer.label) or str(without_exponent(answer.value))
    return f"{translated(answer.question)}: {value}" if answer.question else str(value)


@dataclass(frozen=True, slots=True)
class DescribedProblem:
    """A problem as the page shows it."""

    rule: str
    # Whether it is an error, which blocks deployment, and not a warning.
    refuses: bool
    file: str
    element_id: str
    place: str  # The element's display name, or empty if it has only an ID.
    line: int | None
    message: str
    # Advice on how to fix the problem.
    remedy: str
    facts: Mapping[str, str] = field(default_factory=dict)
    cause: str = ""  # the deletion that led to it, in a sentence
    consequences: tuple[str, ...] = ()  # the messages of other problems with the same cause
    deleted_flow: tuple[str, str] | None = None  # its source and target, which the editor offers to connect
    path: StuckPath | None = None
    is_hint: bool = False  # Advice on how to begin, shown as neither an error nor a warning.

    @property
    def needs_grounds(self) -> bool:
        """Whether the problem is accepted if the proposal cites a change in the law."""
        return self.rule in NEED_GROUNDS

    @property
    def message_with_place(self) -> str:
        """The message with its file and line, for display on its own."""
        message = f"{self.file}: {self.message}" if self.file else self.message
        return f"{message} ({_('line %(number)s', number=self.line)})" if self.line else message

    @property
    def mark(self) -> str:
        """A key that identifies this finding within its diagram across requests."""
        return hashlib.sha256(repr((self.rule, self.element_id, sorted(self.facts.items()))).encode()).hexdigest()[:16]


def describe_problems(problems: Iterable[Problem], files: Mapping[str, bytes] | None = None) -> list[DescribedProblem]:
    """Describe problems, errors first and then by file and line.

    If the checked files are passed, processes and steps appear with their names instead of their generated IDs.
    """
    names = element_names_in(files or {})
    descriptions = [describe_problem(problem, names) for problem in problems]
    return sorted(descriptions, key=lambda problem: (not problem.refuses, problem.file, problem.line or 0))


@cache
def rules() -> dict[str, Rule]:
    """Return every validation rule, by code."""
    return {**GATE_RULES, **DOMAIN_RULES}


def _format_fact(name: str, value: str, names: Mapping[str, str]) -> str:
    """Format a fact for the page. Kinds of shape get the names that the editor's menus use."""
    if not value.strip():
        return str(_VALIDATOR_PHRASES["nothing"])
    element_ids = value.split(", ") if name in _ELEMENT_ID_FACTS else []
    if not names.keys().isdisjoint(element_ids):
        return ", ".join(f"“{names[key]}”" if key in names else key for key in element_ids)
    if name == "role_name":
        return role_display_name(value)
    if name not in _VERBATIM and has_thai(value):
        value = _QUOTED.sub(lambda quoted: f"`{translated(quoted[1])}`", translated(value))
    return value if name in _NON_PHRASE_FACTS else _translate_phrase(name, value)


def _translate_phrase(name: str, value: str) -> str:
    """Translate a fact that the validator has phrased itself."""
    if value in _VALIDATOR_PHRASES:
        return str(_VALIDATOR_PHRASES[value])
    if name in {"reason", "encoding"}:
        return translate_parser_reason(value)
    if name == "place" and value.startswith("rule "):
        return str(_("rule %(number)s", number=value.removeprefix("rule ")))
    if name in _SHAPE_FACTS:
        shape_name = _CAPITAL.sub(lambda capital: f" {capital[0].lower()}", value)
        return str(_(shape_name[:1].upper() + shape_name[1:]))
    mapping, _to, variable = value.partition(" to ")
    return f"{_VALIDATOR_PHRASES[mapping]} “{variable}”" if variable and mapping in _VALIDATOR_PHRASES else value


def _with_quotation_marks(text: str) -> str:
    """Replace backticks with quotation marks, except around the names of elements, which already have them."""
    return _QUOTED.sub(lambda quoted: quoted[1] if quoted[1].startswith("“") else f"“{quoted[1]}”", text)


def describe_problem(problem: Problem, names: Mapping[str, str]) -> DescribedProblem:
    """Describe one problem. `names` are the names of the elements, by ID."""
    message = problem.message
    remedy = problem.remedy
    rule = rules().get(problem.rule)
    if rule is not None:
        facts = {name: _format_fact(name, value, names) for name, value in problem.facts.items()}
        if "why_th" in facts and language() == "th":
            facts["why"] = facts["why_th"]
        try:
            # Assigned together, so that both keep their original text if either translation fails.
            message, remedy = _(rule.message).format(**facts), _(rule.remedy).format(**facts)
        except (KeyError, IndexError, ValueError):  # The translation names a fact that does not exist.
            log.exception("gate_text_unusable", rule=problem.rule)
    return DescribedProblem(
        rule=problem.rule,
        refuses=problem.severity is Severity.ERROR,
        file=problem.file,
        element_id=problem.element_id or "",
        place=names.get(problem.element_id or "", ""),
        line=None if "at_line" in problem.facts else problem.line,  # The message already names the line.
        message=_with_quotation_marks(message),
        remedy=_with_quotation_marks(remedy),
        facts=problem.facts,
        path=stuck_path(problem, names),
    )
