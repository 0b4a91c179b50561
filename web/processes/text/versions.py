"""Describes the settings in a version's diagram with the names of its steps, forms and decisions.

The comparison of two versions uses these texts. A setting is identified by its attribute path, such as
`user_task.due_date`. Elsewhere in this module, a path is a sequence flow.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Bundle, Change, ChangeKind, Element, ElementKind, form_ids, walk_from
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.escalation import role_display_name
from saanphaen.web.core.text.labels import PROCESS_MESSAGES, describe_cycle_date
from saanphaen.web.core.text.request_results import RESULT_LABELS
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.choices import CORRELATION_KEY_LABELS, POSITION_LABELS, SERVICE_TASK_LABELS
from saanphaen.web.processes.text.decisions import decisions_in
from saanphaen.web.processes.text.diagrams import element_names_in
from saanphaen.web.processes.text.expressions.condition_form import describe_condition, quoted_expression
from saanphaen.web.processes.text.expressions.conditions import read_condition
from saanphaen.web.processes.text.expressions.diagram_values import (
    CYCLE,
    OTHER,
    Due,
    read_assignee,
    read_due,
    read_wait,
)
from saanphaen.web.processes.text.expressions.known_values import KnownValue, KnownValues, KnownValuesByName
from saanphaen.web.processes.text.expressions.result_roles import AssignmentByResult, answer_labels_of, read_by_result
from saanphaen.web.processes.text.forms import field_labels_by_key, form_title
from saanphaen.web.processes.text.named_offices import load_office_names, office_or_area_name
from saanphaen.web.processes.text.step_names import element_kind_label
from saanphaen.web.processes.text.step_order import steps_before
from saanphaen.web.processes.text.word_lists import all_of, any_of, every_role
from saanphaen.workflows.core.calendar.durations import MONTHS
from saanphaen.workflows.core.calendar.late_choice import IF_LATE, LAPSE, LateAction, read_late_choice
from saanphaen.workflows.core.job_types import NOTIFY
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.install import CONTRACTS
from saanphaen.workflows.organization.assignees import (
    OFFICE_VARIABLE,
    candidate_groups_of,
    has_task_per_role,
    role_at_level,
)
from saanphaen.workflows.organization.requests.readers import BELONGS_TO, POSITION
from saanphaen.workflows.organization.roles import UnitKind, find_role
from saanphaen.workflows.organization.safeguards.excluded_people import NOT_BY
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES
from saanphaen.workflows.processes.conditional_steps import Guard, guards_of
from saanphaen.workflows.processes.contracts import ACTION
from saanphaen.workflows.processes.cycle_dates import CYCLE_DUE, read_cycle_date
from saanphaen.workflows.processes.lateness import lapse_of, late_choice_of
from saanphaen.workflows.processes.requests.marks import RESULT_ATTRIBUTE

if TYPE_CHECKING:
    from saanphaen.workflows.processes import step_edits

_SETTING_LABELS: Final[tuple[tuple[str, LazyString], ...]] = (
    (r"name", _l("the name")),
    (r"documentation", _l("the explanation")),
    (r"properties\.saanphaen:legalBasis", _l("the legal basis")),
    (r"properties\.saanphaen:requiredBy", _l("the legal basis")),
    (r"properties\.saanphaen:action", _l("what completing it records")),
    (r"properties\.saanphaen:stageName", _l("the stage that it begins")),
    (r"properties\.saanphaen:stage", _l("the stage of the plan")),
    (r"properties\.saanphaen:ladder", _l("the escalation policy")),
    (r"properties\.saanphaen:ifLate", _l("what happens if it is late")),
    (r"properties\.saanphaen:at", _l("the time")),
    (r"properties\.saanphaen:notBy", _l("who may not do it")),
    (r"properties\.saanphaen:result", _l("the result of the request")),
    (r"properties\.saanphaen:belongsTo", _l("to whom its requests belong")),
    (r"work\.headers\.text", _l("the message")),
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
    (r"multi_instance\.completion_condition", _l("when it ends early")),
    (r"multi_instance\..*|standard_loop\..*|ad_hoc\..*", _l("for whom or how often it is done")),
    (r"(inputs|outputs|keeps|data|data_objects)\..*", _l("its inputs and outputs")),
    (r"version_tag", _l("the label of the version")),
)
_UNSET_VALUES: Final = {
    "properties.saanphaen:ladder": _l("the default policy"),
    f"properties.{BELONGS_TO}": _l("The requester alone"),
}
_CONDITIONS: Final = re.compile(
    r"(events\.\d+\.|standard_loop\.)?condition|(multi_instance|ad_hoc)\.completion_condition|activation"
)
_ELEMENT_REFERENCES: Final = frozenset({"default_flow", "attached_to", "scope"})
_GROUP: Final = re.compile(r'=?"?(\w+)@[^"]*"?(?: \+ \w+)?')
ROLES_SETTING: Final = "user_task.candidate_groups"
LATE_SETTING: Final = f"properties.{IF_LATE}"
_MAX_TEXT_LENGTH: Final = 200


class VersionDescriber:
    """Describes the elements and settings of one process version for readers."""

    def __init__(self, read: Reading, bundle: Bundle) -> None:
        files = {name: file.content for name, file in bundle.files.items()}
        self._read = read
        self._bundle = bundle
        self._process = bundle.process
        self._files = files
        self._known_values = KnownValues([bundle.process], files)
        load_office_names(read, self._files)
        self._names = element_names_in(files)
        self._added_approvals: dict[VersionDescriber, Mapping[str, step_edits.AddedApproval]] = {}

    def name(self, element_id: str) -> str:
        """Return the display name of a step, a path or the process."""
        return self._names.get(element_id, element_id)

    def target(self, flow_id: str | None) -> str:
        """Return the ID of a path's target step, or an empty string if the path does not exist."""
        flow = self._process.flows.get(flow_id or "")
        return flow.target if flow is not None else ""

    def form(self, form_id: str) -> str:
        """Return a form's name or, if it has only a technical ID, the names of the steps that use it."""
        elements = self._process.elements.values()
        step_ids = [
            element.id for element in elements if element.user_task is not None and element.user_task.form_id == form_id
        ]
        return form_title(form_id, map(self.name, step_ids))

    def field_labels_of_step(self, element_id: str) -> dict[str, str]:
        """Return the labels of the fields in a step's form, by variable name."""
        element = self._process.elements.get(element_id)
        form_id = element.user_task.form_id if element is not None and element.user_task is not None else None
        file = form_ids(self._files).get(form_id or "")
        return field_labels_by_key(self._files[file]) if file else {}

    def nearest_shared_step(self, element_id: str, other: VersionDescriber) -> str:
        """Return the nearest step, at or before this one, that the other version also has, or ""."""
        both = self._process.elements.keys() & other._process.elements.keys()
        earlier = steps_before(self._process, element_id) if element_id in self._process.elements else ()
        return next((step for step in earlier if step in both), "")

    def task(self, element_id: str) -> str:
        """Describe a task's assignees and due date, or a notice. The result is empty for other kinds of step."""
        element = self._process.elements.get(element_id)
        user_task = element.user_task if element is not None else None
        if element is None or user_task is None:
            return self.notice(element_id)
        settings = {ROLES_SETTING: user_task.candidate_groups, "user_task.due_date": user_task.due_date}
        descriptions: list[str] = []
        for setting, expression in settings.items():
            if expression is not None:
                text = f"={expression.text}" if expression.is_feel else expression.text
                descriptions.append(f"{setting_label(setting)}: {self.value(setting, text, element_id)}")
        if late_choice := self.late_choices().get(element_id):
            descriptions.append(f"{setting_label(LATE_SETTING)}: {_describe_late_choice(late_choice)}")
        if excluded := element.properties.get(NOT_BY):
            descriptions.append(f"{_('who may not do it')}: {self._describe_excluded(excluded)}")
        return " · ".join(descriptions)

    def late_choices(self) -> dict[str, str]:
        """Return what happens at each task if it is late. The text is empty if the escalation policy decides."""
        tasks = (step for step in self._process.elements.values() if step.user_task is not None)
        return {task.id: str(late_choice_of(self._process, task)) for task in tasks}

    def lapse_parts(self) -> set[str]:
        """Return the IDs of the timers, paths and ends that serve only to let a request lapse."""
        elements = self._process.elements
        lapses = filter(None, (lapse_of(self._process, step) for step in elements.values()))
        own = (lapse for lapse in lapses if len(elements[lapse.end].incoming) == 1)
        return {part for lapse in own for part in (lapse.timer, lapse.flow, lapse.end)}

    def everyone(self, element_id: str) -> str:
        """Describe the roles of a step that all of them must answer. The result is empty for any other step."""
        element = self._process.elements.get(element_id)
        return describe_everyone(element) if element else ""

    def notice(self, element_id: str) -> str:
        """Describe whom a step notifies, and of what. The result is empty for any other step."""
        element = self._process.elements.get(element_id)
        return describe_notice(element) if element else ""

    def first_inserted_step(self, source: str, target: str, other: VersionDescriber) -> str:
        """Return the first step of a route from `source` to `target` whose steps the other version lacks.

        A return or a refusal is no part of such a route, because approved work would skip `target`.
        """
        from saanphaen.workflows.processes.step_edits import is_objection

        new = self._process.elements.keys() - other._process.elements.keys()

        def onward(step: str) -> list[str]:
            flows = (self._process.flows[flow] for flow in self._process.elements[step].outgoing) if step in new else ()
            return [flow.target for flow in flows if not is_objection(flow)]

        for first in self._successors(source):
            if target in walk_from(onward(first), onward):
                return first
        return ""

    def new_guards(self, other: VersionDescriber) -> dict[str, Guard]:
        """Return the gateways around each conditional step that the other version lacks, by the step's ID."""
        old = other._process.elements.keys()
        guards = guards_of(self._process)
        return {step: guard for step, guard in guards.items() if old.isdisjoint([step, *guard.element_ids])}

    def added_approvals(self, other: VersionDescriber) -> Mapping[str, step_edits.AddedApproval]:
        """Return the approvals that the other version lacks, by ID."""
        from saanphaen.workflows.processes.step_edits import added_approvals

        if other not in self._added_approvals:
            self._added_approvals[other] = added_approvals(self._bundle, other._process)
        return self._added_approvals[other]

    def step_of(self, element_id: str) -> str:
        """Return the step that a guard or the gateway after a task serves. Any other element stands for itself."""
        for step, guard in guards_of(self._process).items():
            if element_id in guard.element_ids:
                return step
        gateway = self._process.elements.get(element_id)
        if gateway and gateway.kind is ElementKind.EXCLUSIVE_GATEWAY and len(gateway.incoming) == 1:
            source = self._process.elements[self._process.flows[gateway.incoming[0]].source]
            return source.id if source.user_task else element_id
        return element_id

    def name_in_path(self, element_id: str, other: VersionDescriber) -> str:
        """Name one end of a path. The gateways of a new conditional step are named after that step."""
        for step, guard in self.new_guards(other).items():
            if element_id == guard.merge.id:
                return str(_("the end of %(step)s", step=self.name(step)))
            if element_id in guard.element_ids:
                return self.name(step)
        return self.name(element_id)

    def paths_of_new_steps(self, other: VersionDescriber) -> list[Change]:
        """Return the paths to and from new steps, except those that only insert a step into an existing path."""
        old = other._process.elements
        return [
            Change(ChangeKind.ADDED, flow.id, "sequenceFlow", source=flow.source, target=flow.target)
            for flow in self._process.flows.values()
            if not (flow.source in old and flow.target in old)
            if ((len(self._successors(flow.source)) > 1 or flow.condition) and not self._is_rerouted(flow.id, other))
            or (flow.target in old and not self._rejoins_original_path(flow.target, flow.source, other))
        ]

    def _is_rerouted(self, flow_id: str, other: VersionDescriber) -> bool:
        """Return whether a path is one of the other version's, with the same condition, now through new steps."""
        flow = self._process.flows[flow_id]
        return any(
            self.first_inserted_step(old.source, old.target, other) == flow.target
            and other._path_condition(old.id) == self._path_condition(flow_id)
            for old in other._process.flows.values()
            if old.source == flow.source and old.target not in self._successors(flow.source)
        )

    def _path_condition(self, flow_id: str) -> tuple[bool, str]:
        """Return whether a path is the default, and the text of its condition."""
        flow = self._process.flows[flow_id]
        is_default = self._process.elements[flow.source].default_flow == flow_id
        return is_default, flow.condition.text if flow.condition else ""

    def _rejoins_original_path(self, target: str, new: str, other: VersionDescriber) -> bool:
        """Return whether a new step leads to the original target of the path into which it was inserted."""
        source = self.nearest_shared_step(new, other)
        return target in other._successors(source) and target not in self._successors(source)

    def describe_path_condition(self, flow_id: str) -> str:
        """Describe when a path is taken. The result is empty if it has no condition."""
        flow = self._process.flows[flow_id]
        if self._process.elements[flow.source].default_flow == flow_id:
            return setting_label("default_flow")
        if flow.condition is None:
            return ""
        expression = f"={flow.condition.text}" if flow.condition.is_feel else flow.condition.text
        return f"{setting_label('condition')}: {self.value('condition', expression, flow.source)}"

    def _successors(self, step: str) -> list[str]:
        element = self._process.elements.get(step)
        return [self.target(flow) for flow in element.outgoing] if element is not None else []

    def decision_inputs(self, decision_id: str) -> KnownValuesByName:
        """Return the values that are available to a decision, by name."""
        return {value.name: value for value in self._known_values.before_decision(decision_id)}

    def value(self, setting: str, text: str | None, element_id: str) -> str:
        """Describe the value of a setting of a step, or of a path that leaves the step."""
        if setting == LATE_SETTING:
            return _describe_late_choice(text or "")
        if not text:
            return str(_UNSET_VALUES.get(setting) or _("nothing"))
        if _CONDITIONS.fullmatch(setting):
            return describe_condition(text, self._known_values.at(element_id))
        if setting == ROLES_SETTING and (everyone := self.everyone(element_id)):
            return everyone
        if (assignment := read_by_result(text)) is not None:
            return describe_assignment_by_result(assignment, self._known_values.of_all_steps())
        describers = {f"properties.{ACTION}": self._action_title, f"properties.{NOT_BY}": self._describe_excluded}
        named = describers[setting](text) if setting in describers else self._referenced_name(setting, text)
        return named or describe_setting_value(text)

    def _referenced_name(self, setting: str, text: str) -> str:
        """Return the name of the thing that a setting refers to, or an empty string if there is none."""
        if setting in _ELEMENT_REFERENCES:
            return self.name(text)
        if setting == "kind":
            return element_kind_label(text)
        if setting == "user_task.form_id":
            title = self.form(text)
            return f"“{title}”" if title == text else str(_("that of “%(steps)s”", steps=title))
        if setting == "decision.decision_id":
            return next((decision.name for decision in decisions_in(self._files) if decision.id == text), "")
        if setting == "call.process_id":
            called = self._read.deployments.find(process_id=text, limit=1)
            return (translated(called[0].name)) if called else ""
        return str(translated(self._titles(setting).get(text, "")))

    def _titles(self, setting: str) -> Mapping[str, str]:
        """Return the titles of the escalation policies, results, stages or owners that a setting can name, by code."""
        if setting == f"properties.{BELONGS_TO}":
            return {POSITION: _("The requester's position")}
        if setting == "properties.saanphaen:ladder":
            policies = read_escalation_policies(self._read.session).policies_by_name
            return {name: policy.title for name, policy in policies.items()}
        if setting == f"properties.{RESULT_ATTRIBUTE}":
            return {result: str(title) for result, title in RESULT_LABELS.items()}
        if setting == "properties.saanphaen:at":
            return {"due": _("Until the task is due")}
        return CALENDAR_NAMES if setting == "properties.saanphaen:stage" else {}

    def _describe_excluded(self, step_ids: str, /) -> str:
        steps = [f"“{self.name(step.strip())}”" for step in step_ids.split(",")]
        return str(_("whoever did %(steps)s", steps=any_of(steps)))

    def _action_title(self, name: str, /) -> str:
        """Return the quoted title of a built-in action of a shipped process, or "" if there is no such action."""
        contract = CONTRACTS.get(self._process.id)
        action = contract.named(name) if contract else None
        return f"“{translated(contract.title(action))}”" if contract and action else ""


def setting_label(path: str) -> str:
    """Return the label of a diagram setting, given its attribute path."""
    label = next((text for pattern, text in _SETTING_LABELS if re.fullmatch(pattern, path)), None)
    return str(label) if label is not None else _("the setting “%(name)s”", name=path)


def describe_setting_value(text: str) -> str:
    """Describe a setting's value. An unrecognised expression is quoted, and other text is only shortened."""
    if description := _describe_timer(text) or _describe_due_date(read_due(text)) or _describe_assignee(text):
        return description
    if description := describe_dialog_setting(text):
        return description
    labels: Mapping[str, LazyString] = {
        **SERVICE_TASK_LABELS,
        **PROCESS_MESSAGES,
        **CORRELATION_KEY_LABELS,
        "True": _l("yes"),
    }
    if text in labels:
        return str(labels[text])
    short = text if len(text) <= _MAX_TEXT_LENGTH else f"{text[:_MAX_TEXT_LENGTH]}…"
    return quoted_expression(short) if text.startswith("=") else short


def describe_dialog_setting(text: str) -> str:
    """Describe a list of roles, months or due dates by unit, which only the step dialog edits. Other texts give ""."""
    from saanphaen.workflows.processes import step_edits

    if roles := listed_roles(text):
        return any_of(roles)
    due, unit_dues = step_edits.read_due(text)
    return describe_due_dates(due, unit_dues) if unit_dues or due.startswith(MONTHS) else ""


def describe_due_dates(due: str, unit_dues: Sequence[step_edits.UnitDue] = ()) -> str:
    """Describe a due date of the step dialog, followed by those of the units that have their own."""
    unit, _colon, number = due.partition(":")
    period = ngettext("%(num)d month", "%(num)d months", int(number)) if unit == MONTHS else ""
    usual = (
        period
        or _describe_due_date(read_due(due))
        or (_("The date that the diagram calculates") if due else _("No due date"))
    )
    exceptions = [f"{all_of([*map(area_name, row.units)])}: {describe_due_dates(row.due)}" for row in unit_dues]
    return f"{usual} ({'; '.join(exceptions)})" if exceptions else str(usual)


def describe_everyone(element: Element) -> str:
    """Describe the roles of a step that all of them must answer. The result is empty for any other step."""
    roles = listed_roles(_role_collection(element))
    return str(_("all of %(roles)s", roles=every_role(roles))) if roles else ""


def describe_notice(element: Element) -> str:
    """Describe whom a step notifies, and of what. The result is empty for any other step."""
    if element.work is None or element.work.type.text != NOTIFY:
        return ""
    recipients = next((f"={mapping.source.text}" for mapping in element.inputs if mapping.target == "recipients"), "")
    roles = all_of(listed_roles(recipients)) or describe_setting_value(recipients)
    return str(_("notifies %(roles)s: “%(text)s”", roles=roles, text=element.work.headers.get("text", "")))


def dialog_summaries(bundles: Iterable[Bundle], files: Mapping[str, bytes]) -> dict[str, str]:
    """Return the words that the properties panel shows for what the step dialog has written, by expression.

    A list of roles that must all answer has the prefix `all`.
    """
    summaries = dict[str, str]()
    for process in (bundle.process for bundle in bundles):
        known_values = KnownValues([process], files)
        for element in process.elements.values():
            if task := element.user_task:
                texts = (f"={setting.text}" for setting in (task.candidate_groups, task.due_date) if setting)
                summaries |= {text: describe_dialog_setting(text) for text in texts}
                summaries[f"all{_role_collection(element)}"] = describe_everyone(element)
        for flow in process.flows.values():
            if flow.condition and read_condition(text := f"={flow.condition.text}") is None:
                description = describe_condition(text, known_values.at(flow.source))
                summaries[text] = "" if description == quoted_expression(text) else description
    return {text: summary for text, summary in summaries.items() if summary}


def _role_collection(element: Element) -> str:
    groups = candidate_groups_of(element) if has_task_per_role(element) else None
    return f"={groups.text}" if groups else ""


def listed_roles(text: str) -> list[str]:
    """Return the names in a literal list of positions, or nothing if one of them is not a known role."""
    if not (text.startswith("=[") and text.endswith("]")):
        return []
    names = [_describe_assignee(f"={position.strip(' ()')}") for position in text[2:-1].split(",")]
    return names if all(names) else []


def describe_assignment_by_result(assignment: AssignmentByResult, known_values: Iterable[KnownValue]) -> str:
    """Describe which role gets a task for each answer."""
    value = next(
        (candidate for candidate in known_values if candidate.name == assignment.value),
        KnownValue(assignment.value, assignment.value),
    )
    answers = answer_labels_of(value)
    nobody = _("nothing")
    pairs = [
        (answers.get(answer, answer).strip(), _describe_assignee(assignee) or nobody)
        for answer, assignee in assignment.cases.items()
    ]
    cases = [f"{answer} → {assignee}" for answer, assignee in pairs if answer != assignee]
    if role_answers := [answer for answer, assignee in pairs if answer == assignee]:
        cases.insert(0, _("whom it names: %(roles)s", roles=", ".join(role_answers)))
    cases.append(f"{_('For any other answer, or none')} → {_describe_assignee(assignment.otherwise) or nobody}")
    return f"{_('From a result: %(value)s', value=value.label)} ({'; '.join(cases)})"


def _describe_late_choice(text: str) -> str:
    choice = LAPSE if text == str(LAPSE) else read_late_choice(text)
    role = role_display_name(choice.role)
    descriptions = {
        LateAction.POLICY: _("follow the escalation policy"),
        LateAction.TELL: _("tell %(role)s", role=role),
        LateAction.PASS: _("pass it to %(role)s", role=role),
        LateAction.LAPSE: _("end the request as lapsed"),
    }
    return str(descriptions[choice.action])


def _describe_timer(text: str) -> str:
    """Describe a timer's period, or return an empty string if the text is not a number of days."""
    wait = read_wait(text)
    if wait is None:
        return ""
    days, is_statutory = wait
    if is_statutory:
        return str(_("%(days)s days, not ending on a holiday", days=days))
    return str(ngettext("%(num)d day", "%(num)d days", days))


def _describe_due_date(due: Due) -> str:
    """Describe a due date, or return an empty string if it is not of a kind that the editor offers."""
    if due.kind == CYCLE:
        cycle_date = read_cycle_date(
            f"{CYCLE_DUE}{due.value}:{due.distance}" if due.distance else f"{CYCLE_DUE}{due.value}"
        )
        if cycle_date is None:
            return ""
        description = describe_cycle_date(cycle_date)
        return description if due.distance else str(_("the cycle's date of “%(step)s”", step=description))
    if due.kind in {"", OTHER}:
        return ""
    number = int(due.value)
    if due.kind == "working-days":
        days = str(ngettext("%(num)d working day", "%(num)d working days", number))
    else:
        days = str(ngettext("%(num)d day", "%(num)d days", number))
    return (
        str(_("%(days)s using the holidays of %(area)s", days=days, area=area_name(due.calendar_unit)))
        if due.calendar_unit
        else days
    )


def _describe_assignee(text: str) -> str:
    """Describe a role, with its unit if the diagram names one. Return "" if the text is not a role."""
    if text in POSITION_LABELS:
        return str(POSITION_LABELS[text])
    if code := role_at_level(text):
        return str(_("%(role)s (in plans of another level: the secretariat)", role=role_display_name(code)))
    group = _GROUP.fullmatch(text)
    assignee = read_assignee(text)
    role = find_role(group[1]) if group else None
    if role is None:
        return ""
    name = role_display_name(role.code)
    if assignee and assignee[1] == OFFICE_VARIABLE:
        return f"{name} ({_('Office that owns the case')})"
    if assignee and assignee[1] and role.level is not UnitKind.NATION:
        return f"{name} ({office_or_area_name(assignee[1])})"
    return name
