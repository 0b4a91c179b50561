"""Defines the button beside each finding in the diagram editor, which opens a field or fixes the problem.

A finding is a violation of a validation rule, and its `facts` hold the details. This module only maps each rule to an
instruction for the editor's JavaScript in `web/frontend/src/modeler`. `_field` takes the IDs of property panel fields,
and `_clean` takes XML names. `_draw` names an operation in `redrawing.js`, and `_fix` one in `mending.js`.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from enum import StrEnum
from typing import Final

from saanphaen.web.processes.text.findings import DescribedProblem


class FixAction(StrEnum):
    """The kinds of quick-fix buttons. The editor's script implements each of them."""

    FIELD = "field"  # Opens the first of the listed fields that exists.
    MAPPING = "mapping"  # Opens a field of the input or output mapping for a variable.
    CHANGE = "change"  # Opens the menu for changing the shape's type.
    REMOVE = "remove"  # Removes the shape or flow.
    CONNECT = "connect"  # Draws a flow `to` or `from` a step that the user chooses by name.
    DRAW = "draw"  # Applies the named drawing operation, leaving no path unconnected.
    CLEAN = "clean"  # Removes the named setting from a shape.
    AUTOMATIC_FIX = "mend"  # Applies the named automatic fix.
    FILES = "files"  # Links to the files of the draft.
    LAW = "law"  # Links to the proposal form, where the user can cite a legal change.
    NONE = "none"  # Shows no button, because no quick fix applies.


@dataclass(frozen=True, slots=True)
class Remedy:
    """A quick fix: an action of the editor's script, and its arguments."""

    action: FixAction
    arguments: tuple[str, ...] = ()
    # The key of the fact that names the element to fix, if it is not the finding's own element.
    at: str = ""
    # The key of the fact that names the setting concerned.
    setting_fact: str = ""
    fields_to_open: tuple[str, ...] = ()  # The first of these fields that exists is opened afterwards.
    alternative: Remedy | None = None  # An alternative fix that is offered as well.


def _field(*fields: str, element_fact: str = "") -> Remedy:
    return Remedy(FixAction.FIELD, fields, element_fact)


_CHANGE: Final = Remedy(FixAction.CHANGE)
_REMOVE: Final = Remedy(FixAction.REMOVE)
_REMOVE_FLOW: Final = Remedy(FixAction.REMOVE, at="flow")
_CONNECT_ONWARD: Final = Remedy(FixAction.CONNECT, ("to",), alternative=Remedy(FixAction.DRAW, ("end",)))
_CONNECT_INCOMING: Final = Remedy(FixAction.CONNECT, ("from",), alternative=_REMOVE)
_FILES: Final = Remedy(FixAction.FILES)
_CLEAN: Final = Remedy(FixAction.CLEAN, setting_fact="name")
_MESSAGE: Final = _field("message")
_CORRELATION_KEY: Final = _field("message-key", "message")
_TIME: Final = _field("timerEventDefinitionValue", "wait-kind")
_FORM: Final = _field("form")
_CODE: Final = _field("errorCode", "escalationCode", "errorRef", "escalationRef")
_SCRIPT: Final = Remedy(FixAction.AUTOMATIC_FIX, ("script",), fields_to_open=("scriptExpression",))
_OPEN_EXPRESSION_FIELD: Final = Remedy(FixAction.FIELD, setting_fact="place")
_DRAW_OUTCOME_FLOW: Final = Remedy(FixAction.DRAW, ("outcome",))
_REDIRECT_BYPASSES: Final = Remedy(FixAction.DRAW, ("gather",))
_OPEN_ROLE_ROW: Final = Remedy(FixAction.FIELD, setting_fact="row")


def _draw(name: str, *then: str, element_fact: str = "") -> Remedy:
    return Remedy(FixAction.DRAW, (name,), element_fact, fields_to_open=then)


def _clean(*parts: str) -> Remedy:
    return Remedy(FixAction.CLEAN, parts)


def _fix(name: str, *, element_fact: str = "") -> Remedy:
    return Remedy(FixAction.AUTOMATIC_FIX, (name,), element_fact)


REMEDIES: Final[Mapping[str, Remedy]] = {
    # File contents
    **dict.fromkeys(
        (
            "file_too_large",
            "wrong_encoding",
            "doctype",
            "malformed_xml",
            "not_bpmn",
            "too_many_elements",
            "too_deep",
            "too_many_attributes",
            "text_too_long",
            "no_process_file",
            "too_many_files",
            "no_process",
            "form_json",
            "duplicate_form",
            "decision_twice",
            "form_shape",
            "form_field_type",
            "form_field_key",
            "form_field_setting",
            "form_field_twice",
            "table_missing",
            "table_unknown_input",
            "table_output_missing",
            "table_fails",
            "table_input_misspelt",
            "table_cell_misfits_field",
        ),
        _FILES,
    ),
    "too_many_problems": Remedy(FixAction.NONE),
    "too_many_warnings": Remedy(FixAction.NONE),
    "name_too_long": _field("name"),
    "duplicate_id": _FILES,  # The editor reads only one of the two elements.
    "duplicate_process": _fix("id"),
    "missing_id": _FILES,  # The editor does not draw an element without an ID.
    "bad_attribute": Remedy(FixAction.CLEAN, setting_fact="attribute"),
    "dangling_reference": Remedy(FixAction.CLEAN, setting_fact="attribute"),
    "empty_reference": Remedy(FixAction.CLEAN, setting_fact="attribute"),
    "lane_reference": _fix("again"),
    "lane_twice": _fix("lane", element_fact="reference"),
    "flow_mismatch": _fix("ends"),
    "doubled_setting": Remedy(FixAction.CLEAN, setting_fact="setting"),
    "flow_between_pools": _REMOVE,
    "message_flow_inside": _REMOVE,
    "message_flow_end": _REMOVE,
    "assumed_condition": _field("way", element_fact="flow"),
    "named_by_id": _field("work-type", "message"),
    "setting_without_effect": _CLEAN,
    "lost_assignment": _field("role"),
    "said_otherwise": _CLEAN,
    "not_drawn": _FILES,
    "assumed_executable": _fix("executable"),
    "not_executable": _fix("executable"),
    "pool_not_executed": _fix("executable"),
    # Element types
    "multiple_event": Remedy(FixAction.CLEAN, setting_fact="event"),
    "event_position": _draw("ordinary"),
    "sub_process_start": _draw("ordinary"),
    "error_non_interrupting": _fix("interrupting"),
    "not_executed": _CLEAN,
    "data_association": _CLEAN,
    "correlation": _CLEAN,
    "resource_role": _CLEAN,
    "listener": _clean("taskListeners", "executionListeners", "taskListener", "executionListener", "eventListener"),
    "foreign_script": _SCRIPT,
    "foreign_extension": _CLEAN,
    "foreign_code": Remedy(FixAction.CLEAN, setting_fact="name", fields_to_open=("work-type",)),
    "unknown_extension": _CLEAN,
    "misplaced_setting": _CLEAN,
    "embedded_form": _clean("userTaskForm"),
    # Start events and control flow
    "no_start": _draw("start"),
    "no_end": _draw("ends"),
    "sub_process_empty": _draw("start"),
    "several_starts": _draw("twin"),
    "several_plain_starts": _draw("twin"),
    "instantiate": _draw("begun"),
    "instantiate_event": _draw("begun"),
    "parallel_event_gateway": _clean("eventGatewayType"),
    "ad_hoc_content": _REMOVE,
    "ad_hoc_end": _REMOVE,
    "ad_hoc_empty": _draw("step"),
    "gateway_idle": _draw("dissolve"),
    "gateway_direction": _clean("gatewayDirection"),
    "implicit_start": _CONNECT_INCOMING,
    "start_with_incoming": _draw("past", element_fact="flow"),
    "start_passed": _draw("past", element_fact="flow"),
    "end_with_outgoing": _draw("onward", element_fact="flow"),
    "boundary_with_incoming": _draw("past", element_fact="flow"),
    "event_without_outgoing": _CONNECT_ONWARD,
    "boundary_host": _REMOVE,
    "flow_crosses": _REMOVE,
    "unreachable": _CONNECT_INCOMING,
    "cannot_end": _draw("way out"),
    "join_never_fires": _draw("merge"),
    "condition_missing": _field("way", element_fact="flow"),
    "condition_not_allowed": _fix("always"),
    "condition_ignored": _fix("always"),
    "activation_missing": _draw("merge"),
    "case_missing": _fix("otherwise"),
    "default_missing": _fix("otherwise"),
    "default_with_condition": _fix("always", element_fact="flow"),
    "default_not_outgoing": _clean("default"),
    "default_not_allowed": _clean("default"),
    "event_gateway_successor": _draw("wait", "wait-kind", element_fact="target"),
    "event_gateway_shared": _fix("own way", element_fact="target"),
    "event_gateway_few": _draw("dissolve"),
    "event_gateway_one": _draw("dissolve"),
    "event_gateway_mixed": _draw("events"),
    "event_gateway_plain": _draw("events"),
    "event_sub_process_start": _draw("start"),
    "event_sub_process_plain": _fix("plain"),
    "link_name_missing": _field("linkName"),
    "link_dangling": _field("linkName"),
    "link_doubled": _draw("twin"),
    "link_flow": _REMOVE_FLOW,
    "event_condition_missing": _field("more-0"),
    "compensation_handler": _draw("undoing"),
    "compensation_flow": _REMOVE_FLOW,
    "compensation_unused": _REMOVE,
    "compensation_target": _clean("activityRef"),
    "compensation_scope": _draw("handler"),
    "compensation_doubled": _draw("less undoing"),
    "compensation_of_undoing": _draw("less undoing"),
    "cancel_outside": _draw("ordinary"),
    "cancel_uncaught": _draw("cancelled"),
    # Step settings
    "message_missing": _MESSAGE,
    "message_name_missing": _field("message-name", "message"),
    "message_unsent": _MESSAGE,
    "correlation_key_missing": _CORRELATION_KEY,
    "found_by_name": _CORRELATION_KEY,
    "start_key_unused": _CORRELATION_KEY,
    "start_name_not_literal": _draw("literal", "message-name", "signalName"),
    "start_event_value": _FILES,  # This is found at deployment, when no editor is open.
    "starts_of_one_run": _draw("twin"),
    "duplicate_start": _draw("twin"),
    "duplicate_handler": _draw("twin"),
    "signal_ends_both": _draw("twin"),
    "signal_missing": _field("signalName", "signalRef"),
    "code_missing": _CODE,
    "code_not_literal": _CODE,
    "error_uncaught": _draw("caught"),
    "timer_missing": _TIME,
    "timer_syntax": _TIME,
    "timer_unknown_zone": _TIME,
    "timer_without_zone": _TIME,
    "timer_cron": _TIME,
    "timer_before_due": _TIME,
    **dict.fromkeys(
        (
            "feel_syntax",
            "feel_function",
            "expression_expected",
            "expression_empty",
            "vendor_expression",
            "expression_translated",
            "foreign_language",
            "mapping_target",
        ),
        _OPEN_EXPRESSION_FIELD,
    ),
    "mapping_not_applied": _clean("ioMapping"),
    "work_missing": _field("work-type"),
    "message_and_work": _clean("taskDefinition"),
    "decision_and_work": _clean("taskDefinition"),
    "retries": _field("taskDefinitionRetries"),
    "priority": _field("priority"),
    "script_missing": _SCRIPT,
    "result_variable_missing": _field("result", "resultVariable"),
    "decision_missing": _field("decision"),
    "unknown_decision": _draw("unbound", "decision"),
    "call_missing": _field("called-process"),
    "unknown_process": _draw("unbound", "called-process"),
    "call_without_start": _field("called-process"),
    "call_recursion": _fix("calls"),
    "unknown_binding": _clean("bindingType"),
    "version_tag_missing": _clean("bindingType"),
    "version_missing": _clean("bindingType"),
    "multi_instance_source": _field("multiInstance-inputCollection"),
    "multi_instance_pair": Remedy(FixAction.CLEAN, setting_fact="one"),
    "multi_instance_both": _clean("loopCardinality"),
    "cardinality": Remedy(FixAction.CLEAN, ("loopCardinality",), fields_to_open=("multiInstance-inputCollection",)),
    "loop_endless": _field("more-0"),
    "behavior_event_missing": _clean("behavior"),
    "behavior_event": _clean("behavior"),
    "unknown_form": _FORM,
    "form_id_expression": _FORM,
    "form_key": _FORM,
    "task_without_form": _FORM,
    "step_of_nobody": _CHANGE,
    "unknown_role": _field("role"),
    "role_without_tasks": _field("role"),
    "role_without_authority": _field("role"),
    "unknown_office": _field("unit", "role"),
    "role_not_there": _field("unit", "role"),
    "outcomes_alike": _FORM,
    "outcome_not_recordable": _FORM,
    "outcome_without_way": _DRAW_OUTCOME_FLOW,
    "roles_alike": _field("role-1", "role"),
    "required_step_gone": Remedy(FixAction.LAW),
    "required_step_avoided": Remedy(FixAction.LAW),
    "required_step_decided_anew": Remedy(FixAction.LAW),
    "required_step_exempted": Remedy(FixAction.LAW),
    "required_step_moved": Remedy(FixAction.LAW),
    "required_step_unit": Remedy(FixAction.LAW),
    "needed_step_missing": Remedy(FixAction.NONE),  # The editor's undo brings it back.
    "needed_step_skipped": Remedy(FixAction.NONE),
    "needed_step_skipped_to_end": Remedy(FixAction.NONE),
    "refusal_ignored": Remedy(FixAction.NONE),
    "step_too_late": Remedy(FixAction.NONE),
    "role_fixed": _field("role"),
    "action_unknown": _field("action"),
    "action_answer_missing": _FORM,
    "action_outcome_unknown": _FORM,
    "action_repeated": _CHANGE,
    "process_closed": _REMOVE,
    "decision_breaks_process": Remedy(FixAction.NONE),
    "decision_without_process": Remedy(FixAction.NONE),
    "stuck_in_other_process": Remedy(FixAction.NONE),  # It is fixed in a draft of the other process.
    "step_with_basis_gone": Remedy(FixAction.NONE),  # This only informs the approver.
    "step_on_one_way": _REDIRECT_BYPASSES,
    "unit_fixed": _field("unit", "role"),
    "result_shared": _FORM,
    "answer_may_be_blank": _FORM,
    "answers_not_collected": _field("multiInstance-outputCollection"),
    "task_doubled": Remedy(FixAction.NONE),  # Only the author knows where the paths should join.
    "name_never_set": _OPEN_EXPRESSION_FIELD,
    "unit_unknown": _OPEN_EXPRESSION_FIELD,
    "field_unfillable": _FORM,
    "result_gone": _OPEN_EXPRESSION_FIELD,
    "answer_gone": _FORM,
    "way_stops": _CONNECT_ONWARD,
    "nobody_may_take_it": _field("role"),
    "answer_without_role": _OPEN_ROLE_ROW,
    "other_answer_without_role": _field("role-else", "role"),
    "unknown_handler": _field("work-type"),
    "similar_job_type": _field("work-type"),
    "notice_incomplete": _REMOVE,
    "total_without_plan": _field("work-type"),
    "own_request": Remedy(FixAction.NONE),  # These are fixed in the step's dialog.
    "condition_never_holds": Remedy(FixAction.NONE),
    "correction_without_fields": Remedy(FixAction.NONE),
    "condition_misfits_field": Remedy(FixAction.NONE),
    "condition_without_field": Remedy(FixAction.NONE),
    "reserved_step_passed_on": Remedy(FixAction.NONE),
    "late_role_out_of_reach": Remedy(FixAction.NONE),
    "late_without_due_date": Remedy(FixAction.NONE),
    "not_by_unknown_step": Remedy(FixAction.NONE),
    "result_unknown": _field("end-result"),
    "unknown_due_step": _field("due-step", "due-kind"),
    "buddhist_year": _field("timerEventDefinitionValue", "wait-kind", "due-expression", "due-kind"),
}
"""The remedy of every rule that a draft can break, by its code."""
_FIELDS_BY_PLACE: Final[Mapping[str, tuple[str, ...]]] = {
    "condition": ("condition",),
    "completion condition": ("condition",),
    "loop condition": ("condition",),
    "candidate groups": ("role",),
    "assignee": ("assignmentDefinitionAssignee",),
    "candidate users": ("assignmentDefinitionCandidateUsers",),
    "due date": ("due-expression", "due-kind"),
    "follow-up date": ("taskScheduleFollowUpDate",),
    "priority": ("priority",),
    "work type": ("work-type",),
    "retries": ("taskDefinitionRetries",),
    "script": ("scriptExpression",),
    "called decision": ("decision",),
    "called process": ("called-process",),
    "input collection": ("multiInstance-inputCollection",),
    "output element": ("multiInstance-outputElement",),
    "timer": ("timerEventDefinitionValue", "wait-kind"),
    "signal name": ("signalName",),
    "code": ("errorCode", "escalationCode"),
    "message name": ("message-name", "message"),
    "correlation key": ("message-key",),
}
"""The editor fields for each expression location that a finding can name. Mappings are handled separately."""
_SETTINGS: Final = {
    "The output element": "outputElement",
    "The output collection": "outputCollection",
}
"""Maps the descriptions of settings in findings to their XML attribute names."""
_MAPPING: Final = re.compile(r"(input|output) mapping(?: to (.*))?", re.DOTALL)


def is_of_a_file(rule: str) -> bool:
    """Return whether a rule's finding can only be fixed by replacing a file."""
    return REMEDIES.get(rule) is _FILES


def with_remedies(problems: Iterable[DescribedProblem]) -> list[dict[str, object]]:
    """Return findings in the editor's format, each with its quick-fix buttons."""
    findings: list[dict[str, object]] = []
    for problem in problems:
        remedy = REMEDIES.get(problem.rule, _FILES)
        findings.append(
            {
                **asdict(problem),
                "mark": problem.mark,
                "button": _button(problem, remedy),
                "other": _button(problem, remedy.alternative) if remedy.alternative else None,
            }
        )
    return findings


def _button(problem: DescribedProblem, remedy: Remedy) -> dict[str, object]:
    """Return a quick-fix button for the editor, with its arguments taken from the finding's facts."""
    action = remedy.action
    arguments = remedy.arguments
    facts = problem.facts
    if remedy is _OPEN_EXPRESSION_FIELD:
        place = facts.get("place", "")
        arguments = _FIELDS_BY_PLACE.get(place, ("name",))
        if mapping := _MAPPING.fullmatch(place):
            kind, target = mapping.groups()
            action = FixAction.MAPPING
            arguments = (kind, target, "source") if target else (kind, facts.get("text", ""), "target")
    elif remedy is _OPEN_ROLE_ROW:
        arguments = (f"role-{facts.get('row')}", "role")
    elif remedy is _REDIRECT_BYPASSES:
        arguments = (*arguments, *facts["flows"].split(", "))
    elif "join" in facts:
        arguments = (*arguments, facts["join"])
    elif remedy.setting_fact:
        setting = facts.get(remedy.setting_fact, "")
        arguments = (_SETTINGS.get(setting, setting),)
    elif remedy is _DRAW_OUTCOME_FLOW and "condition" not in facts:
        action = FixAction.NONE
        arguments = ()
    elif remedy is _DRAW_OUTCOME_FLOW:
        # Draw a flow for an outcome that has none. Without a condition for it, open the task's form instead.
        flow_arguments = (*arguments, facts["stance"], facts["condition"], facts["name"])
        action = action if facts["condition"] else _FORM.action
        arguments = flow_arguments if facts["condition"] else _FORM.arguments
    if problem.file.lower().endswith((".dmn", ".form")):
        action = FixAction.FILES
    return {
        "act": action,
        "of": arguments,
        "then": remedy.fields_to_open,
        "at": facts.get(remedy.at) or problem.element_id,
    }
