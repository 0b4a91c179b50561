"""What the diagram of a version says, in the words of its own steps, forms and decisions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from engine import Bundle, Change, ChangeKind, form_ids, walk_from
from web.core.composition import Reading
from web.core.text.areas import area_name
from web.core.text.escalation import role_words
from web.core.text.labels import PROCESS_MESSAGES, cycle_date_words
from web.core.text.translated_names import translated
from web.processes.text.choices import KEYS, WORK
from web.processes.text.decisions import decisions_in
from web.processes.text.diagrams import names_in
from web.processes.text.expressions.condition_form import condition_words, quoted_expression
from web.processes.text.expressions.diagram_values import CYCLE, OTHER, Due, read_due, read_wait, read_who
from web.processes.text.expressions.known_values import Known, KnownValue, KnownValues
from web.processes.text.expressions.result_roles import ByResult, answers_of, read_by_result
from web.processes.text.forms import form_title, labels_in
from web.processes.text.named_offices import note_offices, unit_words
from web.processes.text.step_names import kind_words
from web.processes.text.step_order import steps_before
from workflows.install import CONTRACTS
from workflows.organization.assignees import OFFICE, role_at_level
from workflows.organization.roles import UnitKind, find_role
from workflows.processes.calendar_steps import CALENDAR_NAMES
from workflows.processes.contracts import ACTION
from workflows.processes.cycle_dates import CYCLE_DUE, read_cycle_date

_FACTS: Final[tuple[tuple[str, LazyString], ...]] = (
    (r"name", _l("the name")),
    (r"documentation", _l("the explanation")),
    (r"properties\.saanphaen:legalBasis", _l("the legal basis")),
    (r"properties\.saanphaen:requiredBy", _l("the legal basis")),
    (r"properties\.saanphaen:action", _l("what completing it records")),
    (r"properties\.saanphaen:stageName", _l("the stage that it begins")),
    (r"properties\.saanphaen:stage", _l("the stage of the plan")),
    (r"properties\.saanphaen:ladder", _l("the reminders")),
    (r"lane", _l("the lane")),
    (r"user_task\.(candidate_groups|candidate_users|assignee)", _l("who does it")),
    (r"user_task\.form_(id|key)", _l("the form")),
    (r"user_task\.due_date", _l("the due date")),
    (r"user_task\.priority", _l("the urgency")),
    (r"events\.\d+\.timer\..*", _l("the time")),
    (r"condition|events\.\d+\.condition", _l("the condition")),
    (r"default_flow", _l("the default path")),
    (r"kind", _l("the kind of step")),
    (r"work\..*|script\..*", _l("what the system does")),
    (r"call\..*", _l("the process that runs there")),
    (r"decision\..*", _l("the decision that is made")),
    (r"(events\.\d+\.)?message\..*", _l("the message")),
    (r"interrupting", _l("whether it interrupts the step")),
    (r"attached_to", _l("the step it is attached to")),
    (r"scope", _l("the sub-process that it is in")),
    (r"multi_instance\..*|standard_loop\..*|ad_hoc\..*", _l("for whom or how often it is done")),
    (r"(inputs|outputs|keeps|data|data_objects)\..*", _l("its inputs and outputs")),
    (r"version_tag", _l("the label of the version")),
)
_CONDITIONS: Final = re.compile(
    r"(events\.\d+\.|standard_loop\.)?condition|(multi_instance|ad_hoc)\.completion_condition|activation"
)
_NAMED: Final = frozenset({"default_flow", "attached_to", "scope"})
_GROUP: Final = re.compile(r'=?"?(\w+)@[^"]*"?(?: \+ \w+)?')
_LONGEST: Final = 200


class VersionWords:
    """The names and values of one version as people say them."""

    def __init__(self, read: Reading, bundle: Bundle) -> None:
        files = {name: file.content for name, file in bundle.files.items()}
        self._read, self._process, self._files = read, bundle.process, files
        self._known = KnownValues([bundle.process], files)
        note_offices(read, self._files)
        self._names = names_in(files)

    def name(self, element_id: str) -> str:
        """Return what people call a step, a way or the process."""
        return self._names.get(element_id, element_id)

    def target(self, flow_id: str | None) -> str:
        """Return the step to which a way leads; empty where there is no such way."""
        flow = self._process.flows.get(flow_id or "")
        return flow.target if flow is not None else ""

    def form(self, form_id: str) -> str:
        """Return what people call a form: by the name that somebody gave it, else by the steps that ask with it."""
        elements = self._process.elements.values()
        users = [one.id for one in elements if one.user_task is not None and one.user_task.form_id == form_id]
        return form_title(form_id, map(self.name, users))

    def answers(self, element_id: str) -> dict[str, str]:
        """Return what the form of a step asks for: the labels by the names of the answers."""
        element = self._process.elements.get(element_id)
        form_id = element.user_task.form_id if element is not None and element.user_task is not None else None
        file = form_ids(self._files).get(form_id or "")
        return labels_in(self._files[file]) if file else {}

    def near(self, element_id: str, other: VersionWords) -> str:
        """Return the nearest step before one that another version has, too; empty where there is none."""
        both = self._process.elements.keys() & other._process.elements.keys()
        earlier = steps_before(self._process, element_id) if element_id in self._process.elements else ()
        return next((step for step in earlier if step in both), "")

    def task(self, element_id: str) -> str:
        """Return who does a step and until when; empty where it is nobody's."""
        element = self._process.elements.get(element_id)
        asked = element.user_task if element is not None else None
        if asked is None:
            return ""
        found = {"user_task.candidate_groups": asked.candidate_groups, "user_task.due_date": asked.due_date}
        return " · ".join(
            f"{fact_words(fact)}: {self.value(fact, f'={said.text}' if said.is_feel else said.text, element_id)}"
            for fact, said in found.items()
            if said is not None
        )

    def over(self, source: str, target: str, other: VersionWords) -> str:
        """Return the first step on a way that leads to another one only by steps that another version lacks."""
        new = self._process.elements.keys() - other._process.elements.keys()
        for first in self._after(source):
            beyond = self._after(first) if first in new else []
            if target in walk_from(beyond, lambda step: self._after(step) if step in new else ()):
                return first
        return ""

    def ways_of_new_steps(self, other: VersionWords) -> list[Change]:
        """Return the ways at steps that another version lacks, but for those that only put a step into a way."""
        old = other._process.elements
        return [
            Change(ChangeKind.ADDED, flow.id, "sequenceFlow", source=flow.source, target=flow.target)
            for flow in self._process.flows.values()
            if not (flow.source in old and flow.target in old)
            if (len(self._after(flow.source)) > 1 and not self._is_led_over(flow.id, other))
            or (flow.target in old and not self._goes_on(flow.target, flow.source, other))
        ]

    def _is_led_over(self, flow_id: str, other: VersionWords) -> bool:
        """Tell whether a way is one of another version, taken as it was, that now leads over new steps."""
        flow = self._process.flows[flow_id]
        return any(
            self.over(old.source, old.target, other) == flow.target and other._taken(old.id) == self._taken(flow_id)
            for old in other._process.flows.values()
            if old.source == flow.source and old.target not in self._after(flow.source)
        )

    def _taken(self, flow_id: str) -> tuple[bool, str]:
        flow = self._process.flows[flow_id]
        return self._process.elements[
            flow.source
        ].default_flow == flow_id, flow.condition.text if flow.condition else ""

    def _goes_on(self, target: str, new: str, other: VersionWords) -> bool:
        """Tell whether a new step leads to where the way led into which it was put."""
        source = self.near(new, other)
        return target in other._after(source) and target not in self._after(source)

    def when(self, flow_id: str) -> str:
        """Return when a way is taken; empty where it always is."""
        flow = self._process.flows[flow_id]
        if self._process.elements[flow.source].default_flow == flow_id:
            return fact_words("default_flow")
        if flow.condition is None:
            return ""
        said = f"={flow.condition.text}" if flow.condition.is_feel else flow.condition.text
        return f"{fact_words('condition')}: {self.value('condition', said, flow.source)}"

    def _after(self, step: str) -> list[str]:
        element = self._process.elements.get(step)
        return [self.target(flow) for flow in element.outgoing] if element is not None else []

    def looked_at(self, decision_id: str) -> Known:
        """Return the values that a decision can look at, by name."""
        return {value.name: value for value in self._known.before_decision(decision_id)}

    def value(self, fact: str, text: str | None, element_id: str) -> str:
        """Return what a diagram says at a step, or at a way from a step, in words."""
        if not text:
            return str(_("nothing"))
        if _CONDITIONS.fullmatch(fact):
            return condition_words(text, self._known.at(element_id))
        if (chosen := read_by_result(text)) is not None:
            return by_result_words(chosen, self._known.everywhere())
        named = self._action(text) if fact == f"properties.{ACTION}" else self._named(fact, text)
        return named or value_words(text)

    def _named(self, fact: str, text: str) -> str:
        """Return the name of what a fact refers to; empty where it refers to nothing that has one."""
        if fact in _NAMED:
            return self.name(text)
        if fact == "kind":
            return kind_words(text)
        if fact == "user_task.form_id":
            title = self.form(text)
            return f"“{title}”" if title == text else str(_("that of “%(steps)s”", steps=title))
        if fact == "decision.decision_id":
            return next((one.name for one in decisions_in(self._files) if one.id == text), "")
        if fact == "call.process_id":
            called = self._read.deployments.find(process_id=text, limit=1)
            return (translated(called[0].name)) if called else ""
        return str(translated(CALENDAR_NAMES.get(text, ""))) if fact == "properties.saanphaen:stage" else ""

    def _action(self, name: str) -> str:
        contract = CONTRACTS.get(self._process.id)
        action = contract.named(name) if contract else None
        return f"“{translated(contract.title(action))}”" if contract and action else ""


def fact_words(path: str) -> str:
    """Return what a fact of a diagram is about."""
    found = next((words for pattern, words in _FACTS if re.fullmatch(pattern, path)), None)
    return str(found) if found is not None else _("the setting “%(name)s”", name=path)


def value_words(text: str) -> str:
    """Return a value of a diagram as people say it; an expression is called one, the rest stays as it is written."""
    if found := _wait(text) or _due(read_due(text)) or _who(text):
        return found
    known: Mapping[str, LazyString] = {**WORK, **PROCESS_MESSAGES, **KEYS, "True": _l("yes")}
    if text in known:
        return str(known[text])
    short = text if len(text) <= _LONGEST else f"{text[:_LONGEST]}…"
    return quoted_expression(short) if text.startswith("=") else short


def by_result_words(chosen: ByResult, known: Iterable[KnownValue]) -> str:
    """Return who does a step by which answer, in words."""
    value = next((one for one in known if one.name == chosen.value), KnownValue(chosen.value, chosen.value))
    answers, nobody = answers_of(value), _("nothing")
    pairs = [(answers.get(answer, answer).strip(), _who(who) or nobody) for answer, who in chosen.cases.items()]
    cases = [f"{answer} → {who}" for answer, who in pairs if answer != who]
    if named := [answer for answer, who in pairs if answer == who]:
        cases.insert(0, _("whom it names: %(roles)s", roles=", ".join(named)))
    cases.append(f"{_('For any other answer, or none')} → {_who(chosen.otherwise) or nobody}")
    return f"{_('From a result: %(value)s', value=value.label)} ({'; '.join(cases)})"


def _wait(text: str) -> str:
    """Return what a timer waits for in words; empty where the text is no number of days."""
    wait = read_wait(text)
    if wait is None:
        return ""
    if wait[1]:
        return str(_("%(days)s days, not ending on a holiday", days=wait[0]))
    return str(ngettext("%(num)d day", "%(num)d days", wait[0]))


def _due(due: Due) -> str:
    """Return a due date in words; empty where it is none that can be chosen."""
    if due.kind == CYCLE:
        named = read_cycle_date(f"{CYCLE_DUE}{due.value}:{due.distance}" if due.distance else f"{CYCLE_DUE}{due.value}")
        if named is None:
            return ""
        words = cycle_date_words(named)
        return words if due.distance else str(_("the cycle's date of “%(step)s”", step=words))
    if due.kind in {"", OTHER}:
        return ""
    number = int(due.value)
    if due.kind == "working-days":
        days = str(ngettext("%(num)d working day", "%(num)d working days", number))
    else:
        days = str(ngettext("%(num)d day", "%(num)d days", number))
    return (
        str(_("%(days)s using the holidays of %(area)s", days=days, area=area_name(due.whose))) if due.whose else days
    )


def _who(text: str) -> str:
    """Return a role in words, with its unit where the diagram names one; empty where the text is none."""
    if code := role_at_level(text):
        return str(_("%(role)s (in plans of another level: the secretariat)", role=role_words(code)))
    group, who = _GROUP.fullmatch(text), read_who(text)
    role = find_role(group[1]) if group else None
    if role is None:
        return ""
    name = role_words(role.code)
    if who and who[1] == OFFICE:
        return f"{name} ({_('Office that owns the case')})"
    return f"{name} ({unit_words(who[1])})" if who and who[1] and role.level is not UnitKind.NATION else name
