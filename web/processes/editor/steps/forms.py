"""The form of one step of a process draft: its name, who does it and by when, or what the system does there.

A task is assigned to a role at a unit (an area or office), written as a candidate group expression. The role can depend
on a result, which is a variable from an earlier step that has a fixed set of answers. The form then asks who does the
step for each answer.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import ElementKind, EventKind, Step
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.page_forms import OFFICES
from saanphaen.web.core.record_forms import Checkbox, Choice, LongText, Search, Text
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.editor.steps.due_fields import (
    days_field,
    due_date_from_values,
    due_field_group,
    due_field_values,
    required_due_field,
    strip_due_unit,
    unless,
)
from saanphaen.web.processes.text.choices import Choices, PickerOption, unit_kind_of_role
from saanphaen.web.processes.text.editor_forms import Fields, editor_form, picker, refuse_setting
from saanphaen.web.processes.text.expressions.diagram_values import (
    default_unit_of_role,
    for_provinces_and_clusters,
    read_assignee,
    read_wait,
    write_assignee,
    write_wait,
)
from saanphaen.web.processes.text.expressions.known_values import KnownValue
from saanphaen.web.processes.text.expressions.result_roles import (
    RESULT_PREFIX,
    AssignmentByResult,
    answer_labels_of,
    assignee_for_role,
    read_by_result,
    suggest_assignment,
    write_by_result,
)
from saanphaen.web.processes.text.step_rows import ACTIVITY_KINDS
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.assignees import OFFICE_VARIABLE
from saanphaen.workflows.organization.roles import IN_PROVINCES, ROLES, UnitKind
from saanphaen.workflows.organization.units import get_unit

_ELSE: Final = "else"

_PICKED_SETTINGS: Final[Mapping[ElementKind, tuple[str, ...]]] = {
    ElementKind.USER_TASK: ("role", "form"),
    ElementKind.SERVICE_TASK: ("work",),
    ElementKind.SEND_TASK: ("work",),
    ElementKind.CALL_ACTIVITY: ("process",),
    ElementKind.BUSINESS_RULE_TASK: ("decision",),
}
_CHOICE_LIST_BY_SETTING: Final = {"form": "forms", "work": "work", "process": "processes", "decision": "decisions"}
_REQUIRED_FOR_DEPLOYMENT: Final = frozenset(
    {"role", *_CHOICE_LIST_BY_SETTING, "result", "message", "key", "due_days", "due_step", "due_text"}
)
_AREAS: Final = (UnitKind.REGION, UnitKind.CLUSTER, UnitKind.PROVINCE)
_OFFICE_ROLES: Final = [code for code, role in ROLES.items() if role.level in IN_PROVINCES]
AT_DUE: Final = "due"
"""The setting of a boundary timer that fires at its task's due date."""
NO_LAW: Final = ":none"
OTHER_LAW: Final = ":other"
"""The two extra options in the choice of a legal basis: none, or one that the user enters."""
MAX_NAME_LENGTH: Final = 255
MAX_TEXT_LENGTH: Final = 5000


def open_step_form(
    read: Reading, step: Step, choices: Choices, results: Sequence[KnownValue], *, kept: Collection[str] = ()
) -> BoundForm:
    """Return a step's form, filled with its settings from the diagram. The settings in `kept` get no fields."""
    form_values, fields = _values_and_fields(step, choices, results, kept)
    return _mark_needed_fields(editor_form(read, fields).open(form_values))


def submit_step_form(
    read: Reading,
    step: Step,
    choices: Choices,
    results: Sequence[KnownValue],
    form_data: Mapping[str, Sequence[str]],
    *,
    kept: Collection[str] = (),
) -> BoundForm:
    """Return a step's form with the submitted values and their errors."""
    form_values, fields = _values_and_fields(step, choices, results, kept)
    form_data, wrong_unit = strip_due_unit(form_data)
    bound = _mark_needed_fields(editor_form(read, fields).submit(form_values, form_data))
    if step.kind is not ElementKind.USER_TASK:
        return bound
    needed = required_due_field(bound.values)
    if wrong_unit:
        refuse_setting(bound, "due_days", wrong_unit)
    elif (
        needed
        and bound.values.get(needed) is None
        and not any(control.error for control in bound.walk() if control.field.key == needed)
    ):
        refuse_setting(bound, needed, _("This is needed for the kind of due date that you chose."))
    role = str(bound.values.get("role") or "")
    unit = str(bound.values.get("unit") or "")
    units = choices.get(f"unit-{unit_kind_of_role(role)}", ())
    default_unit = default_unit_of_role(role) if unit_kind_of_role(role) else ""
    office = str(bound.values.get("office") or "")
    if office and get_unit(read.session, office).kind != unit_kind_of_role(role):
        refuse_setting(bound, "office", _("This office has no such role. Choose another office, or another role."))
    elif (
        unit
        and not (default_unit and unit in {default_unit, NATION})
        and all(choice["value"] != unit for choice in units)
    ):
        refuse_setting(
            bound,
            "unit",
            _(
                "There is no such role in this unit. Choose another unit, or leave it empty for the unit whose plan "
                "or case it is."
            ),
        )
    return bound


def step_settings_from_form(
    step: Step, values: Mapping[str, object], results: Sequence[KnownValue], *, shared: bool
) -> dict[str, str]:
    """Return the settings that a filled form gives a step. `shared` is for a process of provinces and clusters."""
    settings = {name: _answer(values, name) for name in _PICKED_SETTINGS.get(step.kind, ())}
    if step.kind is ElementKind.BUSINESS_RULE_TASK:
        settings["result"] = _answer(values, "result")
    if step.kind is ElementKind.USER_TASK:
        settings["role"] = _assignee_from_form(step, settings["role"], values, results, shared=shared)
        settings["due"] = due_date_from_values(values)
        # The setting `ladder` names the escalation policy.
        settings["ladder"] = _answer(values, "ladder")
    if step.event is EventKind.MESSAGE:
        settings |= {name: _answer(values, name) for name in ("message", "key")}
    if values.get("time") is not None:
        # `whole` marks a statutory period, which does not end on a holiday.
        settings["time"] = write_wait(int(str(values["time"])), statutory=values.get("whole") is True)
    if step.event is EventKind.TIMER and step.attached_to:
        settings |= {"at": AT_DUE, "time": ""} if values.get("at_due") is True else {"at": ""}
    if step.kind in ACTIVITY_KINDS:
        settings["documentation"] = _answer(values, "documentation")
        law = _answer(values, "law") or NO_LAW
        settings["law"] = {NO_LAW: "", OTHER_LAW: _answer(values, "other_law")}.get(law, law)
    return settings


def _answer(values: Mapping[str, object], name: str) -> str:
    return str(values.get(name) or "")


def _assignee_from_form(
    step: Step, role: str, values: Mapping[str, object], results: Sequence[KnownValue], *, shared: bool
) -> str:
    """Return the expression for who does a task: the chosen role at its unit, or a role for each answer of a result."""
    assignee = role
    if unit_kind_of_role(role):
        unit = _answer(values, "office") or default_unit_of_role(role) or _answer(values, "unit")
        assignee = write_assignee(role, unit)
    current = step.settings.get("role", "")
    if shared:
        current_role_and_unit = read_assignee(current)
        is_unchanged = current_role_and_unit is not None and current_role_and_unit == read_assignee(assignee)
        assignee = current if is_unchanged else for_provinces_and_clusters(assignee)
    return result_assignment_from_form(values, current, results) or assignee


def _mark_needed_fields(form: BoundForm) -> BoundForm:
    """Mark the fields that validation requires, so they are not labelled optional. A step saves without them."""
    for control in form.walk():
        control.needed = control.field.key in _REQUIRED_FOR_DEPLOYMENT
    return form


def _values_and_fields(
    step: Step, choices: Choices, results: Sequence[KnownValue], kept: Collection[str]
) -> tuple[dict[str, object], Fields]:
    """Return the initial values of a step's form, and the form's fields."""
    form_values: dict[str, object] = {"name": translated(step.name), **step.settings}
    fields: Fields = {"name": Text(_("Name"), limit=MAX_NAME_LENGTH, required=False)}
    labels = {
        "role": _("Assigned to"),
        "form": _("Form"),
        "work": _("What the system does"),
        "process": _("Process to call"),
        "decision": _("Decision to evaluate"),
    }
    if step.kind is ElementKind.USER_TASK and (assignment := _role_and_unit(step)):
        role, unit = assignment
        unit_key = "office" if role in _OFFICE_ROLES else "unit"
        form_values |= {"role": role, unit_key: "" if unit == OFFICE_VARIABLE else unit}
    for name in (name for name in _PICKED_SETTINGS.get(step.kind, ()) if name not in kept):
        if name == "work" and not choices["work"]:  # The job type of one of the office's own workers.
            fields[name] = Text(labels[name], required=False, limit=MAX_NAME_LENGTH)
        elif name != "role":
            fields[name] = picker(labels[name], choices[_CHOICE_LIST_BY_SETTING[name]], form_values.get(name))
        else:
            by_answer = result_fields(step.settings.get("role", ""), results, choices["roles"], form_values)
            current = [position for position in choices["positions"] if position["value"] == form_values.get(name)]
            fields[name] = picker(
                labels[name], [*choices["roles"], *current, *result_choices(results)], form_values.get(name)
            )
            fields |= by_answer
            fields |= _unit_fields(choices, form_values)
    if step.kind is ElementKind.BUSINESS_RULE_TASK:
        fields["result"] = Text(_("Name of the result"), required=False, limit=100)
    if step.kind is ElementKind.USER_TASK:
        form_values |= due_field_values(step.settings.get("due", ""))
        fields |= {} if "due" in kept else due_field_group(form_values, choices)
        hint = _("Sets who is reminded and when. Leave empty to use the default for the role or process.")
        fields["ladder"] = picker(_("Escalation policy"), choices["ladders"], form_values.get("ladder"), hint=hint)
    if step.event is EventKind.MESSAGE:
        fields["message"] = picker(_("Message"), choices["messages"], form_values.get("message"))
        hint = _("Used to match a message to the case that is waiting for it.")
        fields["key"] = picker(_("Relates to"), choices["keys"], form_values.get("key"), hint=hint)
    if step.event is EventKind.TIMER:
        fields |= _wait_fields(step, form_values)
    if step.kind in ACTIVITY_KINDS:
        fields["documentation"] = LongText(_("Description and purpose"), limit=MAX_TEXT_LENGTH, required=False)
        fields |= _law_fields(choices, form_values)
    return form_values, fields


def _unit_fields(choices: Choices, form_values: dict[str, object]) -> Fields:
    """Return the fields for a role's unit: a list of areas, and an office search for roles within a province."""
    areas = [choice for kind in _AREAS for choice in choices[f"unit-{kind}"]]
    hints = [
        _("The step then always goes to this one office, also for the plans of all other provinces."),
        _("While it has the task, it reads the plan and the edition sent to it, never a working copy."),
        _("If empty, this is the office for which a case is started; a plan has none."),
    ]
    at_office = f"list contains({json.dumps(_OFFICE_ROLES)}, role)"
    no_area = f'=role != null and (starts with(role, "{RESULT_PREFIX}") or {at_office})'
    hint = _("Leave it empty for the unit whose plan or case it is.")
    return {
        "unit": picker(_("In which unit"), areas, form_values.get("unit"), hint=hint, hide=no_area),
        "office": Search(
            _("Find an office by its name"),
            OFFICES,
            hint=" ".join(hints),
            required=False,
            hide=unless(f"role != null and {at_office}"),
        ),
    }


def _law_fields(choices: Choices, form_values: dict[str, object]) -> Fields:
    """Return radio buttons that show each legal basis in full, and a text field for a different one."""
    current_law = str(form_values.get("law") or "")
    form_values["law"] = current_law or NO_LAW
    law = picker(_("Legal basis"), choices["laws"], current_law)
    law.choices = {NO_LAW: _("Not given"), **law.choices, OTHER_LAW: _("Other (enter your own)")}
    law.radio = True
    return {
        "law": law,
        "other_law": LongText(_("Another legal basis"), limit=1000, hide=unless(f'law = "{OTHER_LAW}"')),
    }


def _wait_fields(step: Step, form_values: dict[str, object]) -> Fields:
    """Return the fields for a timer's duration, or none if only an expression can represent it."""
    wait = read_wait(step.settings.get("time", "P0D"))
    if wait is None:
        return {}
    is_at_due = step.settings.get("at") == AT_DUE
    form_values |= {"time": None if is_at_due else wait[0], "whole": wait[1], "at_due": is_at_due}
    statutory_label = _("A statutory period: where its last day is a holiday, it ends on the next working day")
    fields: Fields = {"at_due": Checkbox(_("Until the task is due"))} if step.attached_to else {}
    hide = "=at_due = true" if step.attached_to else ""
    return fields | {
        "time": days_field(_("Days to wait"), required=True, hide=hide),
        "whole": Checkbox(statutory_label, hide=hide),
    }


def _role_and_unit(step: Step) -> tuple[str, str] | None:
    """Return a step's role and unit, or None if its assignment cannot be chosen from the lists."""
    assignment = read_assignee(step.settings.get("role", ""))
    return assignment if assignment is not None and unit_kind_of_role(assignment[0]) else None


def result_choices(results: Sequence[KnownValue]) -> list[PickerOption]:
    """Return the options for assigning a step by a result, which are listed together with the roles."""
    return [
        {"value": RESULT_PREFIX + variable.name, "label": _("From a result: %(value)s", value=variable.label)}
        for variable in results
    ]


def result_fields(
    current_assignment: str,
    results: Sequence[KnownValue],
    roles: Sequence[PickerOption],
    form_values: dict[str, object],
) -> Fields:
    """Return a role field for each answer of each result, and add the fields' values to `form_values`.

    A result's fields are shown only while that result is selected.
    """
    fields: Fields = {}
    role_labels = {role["value"]: role["label"] for role in roles}
    for number, variable in enumerate(results):
        assignment = _assignment_by_result(variable, current_assignment)
        hide = unless(f'role = "{RESULT_PREFIX}{variable.name}"')
        if (parsed := read_by_result(current_assignment)) is not None and parsed.value == variable.name:
            form_values["role"] = RESULT_PREFIX + variable.name
        answer_rows = {
            str(index): (
                _("If it is “%(answer)s”", answer=answer_label),
                assignment.cases.get(answer, assignment.otherwise),
            )
            for index, (answer, answer_label) in enumerate(answer_labels_of(variable).items())
        }
        for key, (label, group) in {
            **answer_rows,
            _ELSE: (_("For any other answer, or none"), assignment.otherwise),
        }.items():
            form_values[f"by_{number}_{key}"] = _role_of_group(group) or None
            fields[f"by_{number}_{key}"] = Choice(label, role_labels, hide=hide)
    return fields


def result_assignment_from_form(
    values: Mapping[str, object], current_assignment: str, results: Sequence[KnownValue]
) -> str:
    """Return the expression that assigns a step by the selected result, or "" if no result is selected."""
    number = next(
        (index for index, candidate in enumerate(results) if RESULT_PREFIX + candidate.name == values.get("role")), None
    )
    if number is None:
        return ""
    variable = results[number]
    previous = _assignment_by_result(results[number], current_assignment)

    def group_for(key: object, previous_group: str) -> str:
        role = str(values.get(f"by_{number}_{key}") or "")
        previous_role, previous_unit = read_assignee(previous_group) or ("", "")
        # An explicitly named unit is preserved as long as the role is unchanged.
        return previous_group if role == previous_role and previous_unit else assignee_for_role(role)

    cases = {
        answer: group_for(index, previous.cases.get(answer, previous.otherwise))
        for index, answer in enumerate(answer_labels_of(variable))
    }
    return write_by_result(AssignmentByResult(variable.name, cases, group_for(_ELSE, previous.otherwise)))


def _assignment_by_result(variable: KnownValue, current_assignment: str) -> AssignmentByResult:
    """Return the step's present assignment if it depends on this result, or else a suggested one."""
    parsed = read_by_result(current_assignment)
    return (
        parsed
        if parsed is not None and parsed.value == variable.name
        else suggest_assignment(variable, current_assignment)
    )


def _role_of_group(group: str) -> str:
    return (read_assignee(group) or ("", ""))[0]
