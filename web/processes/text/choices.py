"""The options of the process editor's drop-down lists, such as roles, units, forms and legal bases."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final, TypedDict

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Limits, ProcessDefinition, form_ids, read_decisions
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.areas import area_choices
from saanphaen.web.core.text.escalation import current_role_names, role_display_name
from saanphaen.web.core.text.labels import PROCESS_MESSAGES, label
from saanphaen.web.core.text.request_results import RESULT_LABELS
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.diagrams import diagrams_in, step_names_by_setting
from saanphaen.web.processes.text.named_offices import load_office_names
from saanphaen.workflows.core.job_types import NOTIFY, PLAN_FACTS, PLAN_FACTS_PROCESSES
from saanphaen.workflows.core.places.geography import clusters, provinces, regions
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES, SHIPPED
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.listener import BASIS
from saanphaen.workflows.install import known_work
from saanphaen.workflows.organization.assignees import FEATURE_PROCESSES, OFFICE_VARIABLE, PLANNING_PROCESSES
from saanphaen.workflows.organization.roles import IN_PROVINCES, READ_ONLY_ROLES, UnitKind, find_role, role_of
from saanphaen.workflows.processes.calendar_steps import EVERY_STEP
from saanphaen.workflows.processes.cycle_dates import CYCLE_DUE
from saanphaen.workflows.processes.definitions import legal_bases, messages
from saanphaen.workflows.processes.requests.marks import MARKS

MAX_CHOICES: Final = 500
SERVICE_TASK_LABELS: Final[dict[str, LazyString]] = {
    "saanphaen.notify": _l("Send a notice"),
    "saanphaen.plan_facts": _l("Read the plan's total"),
    "cycle.set_calendar": _l("Set the calendar of the cycle"),
    "cycle.record_decision": _l("Record the criteria that were decided"),
    "cycle.issue": _l("Issue the circular and open the plans"),
    "cycle.apply_reissue": _l("Apply rescheduled dates"),
    "cycle.close": _l("Close the cycle"),
    "plan.open": _l("Open the file of the plan"),
    "action.open": _l("Start the action plan"),
    "action.ask_agencies": _l("Ask agencies for proposals"),
    "plan.ask_agencies": _l("Ask the offices of the province for data"),
    "plan.keep_return": _l("Store the data that an agency sent"),
    "plan.record_decision": _l("Record a resolution on the plan"),
    "plan.submit": _l("Hand the plan in"),
    "plan.keep_unchanged": _l("Keep the plan unchanged"),
    "plan.note_outcome": _l("Note the outcome of the review"),
    "plan.end": _l("End a plan that was not approved"),
    "plan.announce": _l("Announce and publish the plan"),
    "cluster.submit_input": _l("Send the province's input to the cluster"),
    "cluster.read_cut_off": _l("Read the cut-off date of the cluster"),
    "cluster.close_inputs": _l("Close the inputs to the cluster"),
    "cluster.settle_addendum": _l("Decide on late input"),
    "consultation.open": _l("Open a consultation"),
    "consultation.invite": _l("Invite the participants"),
    "consultation.keep_opinions": _l("Store the opinions"),
    "consultation.keep_minutes": _l("Store the minutes"),
    "consultation.keep_answers": _l("Store the answers to opinions"),
    "consultation.count_opinions": _l("Count the opinions in the register"),
    "consultation.close_answers": _l("Check that every opinion is answered"),
    "consultation.publish": _l("Publish the report of a consultation"),
    "consultation.close": _l("Close a consultation"),
    "progress.request": _l("Request progress reports"),
    "review.open_bundle": _l("Open the batch for the review"),
    "review.log_arrival": _l("Log a plan that arrived"),
    "review.record_letter": _l("Store the decisions of a letter"),
    "review.record_screening": _l("Record the screening"),
    "review.place": _l("Put a screened plan into a batch"),
    "review.form_bundle": _l("Close the intake and form the batch"),
    "review.agenda": _l("Put the plans of a batch on the agenda"),
    "review.make_bundle": _l("Batch the plans of a region"),
    "review.national_item": _l("Prepare the item of the national committee"),
    "review.record": _l("Record the outcome for each plan"),
    "review.count_rest": _l("Count the plans that are still outstanding"),
}
"""The labels of the automatic steps, by the task type that diagrams use."""


CORRELATION_KEY_LABELS: Final[dict[str, LazyString]] = {
    "=plan_key": _l("the same plan"),
    "=cluster_key": _l("the plan of the same cluster"),
    "=cycle": _l("the same cycle"),
}
"""The labels of the correlation keys, with which a message finds the instance that waits for it."""


POSITION_LABELS: Final[dict[str, LazyString]] = {
    "=secretariat": _l("The planners of the province or cluster"),
    "=recorders": _l("The planners of the province or cluster"),
    "=convener": _l("The governor, or the head of the cluster"),
    "=signer": _l("The governor, or the head of the cluster"),
    "=committee_secretary": _l("The secretary of the province's or cluster's committee"),
    "=committee_position": _l("Whoever records the decision of the province's or cluster's committee"),
    "=regional_position": _l("Whoever records the regional subcommittee's decision"),
    "=national_position": _l("Whoever records the national committee's decision"),
    "=organisers": _l("The organisers of the meeting"),
    "=requester": _l("The office that made the request"),
    "=position": _l("The office that was asked"),
    '=agency.role + "@" + agency.unit': _l("Each office that was asked"),
    '=participant.role + "@" + participant.unit': _l("Each office that was asked"),
    '=sender + "@" + unit': _l("Each office that was asked"),
    '="regional_subcommittee@" + region.unit': _l("Whoever records the regional subcommittee's decision"),
}
"""The labels of the assignees that shipped diagrams read from variables, by expression."""


class PickerOption(TypedDict):
    """One entry of a picker."""

    value: str
    label: str


Choices = dict[str, list[PickerOption]]
"""The options of all pickers, by picker name. Units are listed by kind, for example `unit-province`."""


def load_picker_choices(read: Reading, files: Mapping[str, bytes], process_id: str | None = None) -> Choices:
    """Return the options of every picker for a draft with these files."""
    deployed = read.deployments.find(latest_only=True, limit=MAX_CHOICES)
    # The other shipped processes need a record of their feature, which a call activity cannot give them.
    callees = [version for version in deployed if version.key in PLANNING_CYCLE_PROCESSES or version.key not in SHIPPED]
    return {
        "roles": _roles(process_id),
        "positions": [_choice(expression, str(name)) for expression, name in POSITION_LABELS.items()],
        **_units(),
        "offices": [_choice(code, name) for code, name in load_office_names(read, files).items()],
        "forms": _forms(files),
        "work": [_choice(kind, str(SERVICE_TASK_LABELS.get(kind, kind))) for kind in _job_types(process_id, files)],
        "steps": _calendar_steps(process_id, files),
        "processes": [_choice(callee.key, translated(callee.name) or callee.key) for callee in callees],
        "decisions": _decisions(files),
        # Escalation policies.
        "ladders": [
            _choice(policy.name, translated(policy.title))
            for policy in read_escalation_policies(read.session).policies_by_name.values()
        ],
        "results": [] if process_id in SHIPPED else [_choice(mark, str(RESULT_LABELS[mark])) for mark in MARKS],
        "laws": _laws(read, deployed, files),
        "messages": [_choice(name, label(PROCESS_MESSAGES, name)) for name in sorted(messages())],
        "keys": [_choice(key, str(key_label)) for key, key_label in CORRELATION_KEY_LABELS.items()],
    }


def unit_kind_of_role(role: str) -> str:
    """Return the kind of unit that has a role, or an empty string for an unknown role."""
    return str(role_of(role).level) if find_role(role) is not None else ""


def _calendar_steps(process_id: str | None, files: Mapping[str, bytes]) -> list[PickerOption]:
    """Return the dates of a cycle's calendar, if the process runs in a cycle or already uses one of them."""
    if process_id not in PLANNING_PROCESSES and not _diagrams_contain(files, CYCLE_DUE):
        return []
    return [_choice(step.code, translated(step.name)) for step in EVERY_STEP]


def _diagrams_contain(files: Mapping[str, bytes], text: str) -> bool:
    return any(text.encode() in files[name] for name in diagrams_in(files))


def _job_types(process_id: str | None, files: Mapping[str, bytes]) -> list[str]:
    """Return the automatic steps that a list offers. A notice needs its text and roles, so the step dialog adds it.

    The others need a plan, so an office's own process gets them only if it already has one, as a copied process does.
    """
    unusable = {NOTIFY} if process_id in PLAN_FACTS_PROCESSES else {NOTIFY, PLAN_FACTS}
    job_types = [job_type for job_type in known_work() if job_type not in unusable]
    has_plan = process_id in SHIPPED or any(_diagrams_contain(files, f'"{job_type}"') for job_type in job_types)
    return job_types if has_plan else []


def _roles(process_id: str | None) -> list[PickerOption]:
    """Return the roles that can get a task. A feature's process knows only its own province or cluster."""
    levels = {UnitKind.PROVINCE, UnitKind.CLUSTER, UnitKind.NATION} if process_id in FEATURE_PROCESSES else {*UnitKind}
    roles = current_role_names().roles.items()
    return [
        _choice(code, role_display_name(code))
        for code, role in roles
        if code not in READ_ONLY_ROLES and role.level in levels
    ]


def _units() -> Choices:
    """Return the units in which a role can exist, by kind. Below a province, that is the case's office."""
    kinds = {UnitKind.REGION: set(regions()), UnitKind.CLUSTER: set(clusters()), UnitKind.PROVINCE: set(provinces())}
    areas = area_choices(clusters_too=True)
    units_by_kind = {
        f"unit-{kind}": [_choice(code, name) for code, name in areas if code in codes] for kind, codes in kinds.items()
    }
    units_by_kind |= {
        f"unit-{kind}": [_choice(OFFICE_VARIABLE, _("Office that owns the case"))] for kind in IN_PROVINCES
    }
    return {f"unit-{UnitKind.NATION}": [_choice(*areas[0])], **units_by_kind}


def _forms(files: Mapping[str, bytes]) -> list[PickerOption]:
    """Return the forms, labelled with the steps that use them, because users know those and not the IDs."""
    used = step_names_by_setting(files, "form")
    return [_choice(form, " · ".join([*used.get(form, ()), form])) for form in sorted(form_ids(files))]


def _laws(read: Reading, deployed: Sequence[ProcessDefinition], files: Mapping[str, bytes]) -> list[PickerOption]:
    """Return the legal bases cited in the shipped processes, the newest versions and this draft."""
    elements = (
        element for definition in deployed for element in read.deployments.process(definition.id).elements.values()
    )
    laws = {element.properties.get(BASIS, "") for element in elements}.union(
        legal_bases(), step_names_by_setting(files, "law")
    )
    return [_choice(law, translated(law)) for law in sorted(laws - {""})]


def _decisions(files: Mapping[str, bytes]) -> list[PickerOption]:
    tables = {name: content for name, content in files.items() if name.lower().endswith(".dmn")}
    decisions = (element for file in read_decisions(tables, Limits()).files.values() for element in file.own())
    return [_choice(element.id, translated(element.name) or element.id) for element in decisions]


def _choice(value: str, label: str) -> PickerOption:
    return {"value": value, "label": label}
