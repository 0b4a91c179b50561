"""Lists the variables that a process gets at its start, from its steps and from the built-in service tasks."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from typing import Final

from saanphaen.engine import Element, ElementKind, EventKind, Process
from saanphaen.workflows.core.job_types import PLAN_FACTS, PLAN_TOTAL, is_built_in
from saanphaen.workflows.core.process_ids import PLAN_PROCESSES, SHIPPED
from saanphaen.workflows.organization.assignees import OFFICE_VARIABLE, PLANNING_PROCESSES
from saanphaen.workflows.processes.contracts import shipped_process
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.lost_results import StepResults, expressions_read, names_read

_LOOP_NAMES: Final = frozenset(
    {"loopCounter", *(f"numberOf{state}Instances" for state in ("", "Active", "Completed", "Terminated"))}
)
_CYCLE_SIGNAL: Final = "cycle-due-changed"  # No API client may send it.
_THROWING: Final = frozenset({ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT})
_FEATURE_START: Final = frozenset({"unit", "level", "secretariat"})
_CUSTOM_START: Final = _FEATURE_START | {"matter", "unit_name", "convener", OFFICE_VARIABLE}
_CYCLE_START: Final = ("cycle", "kind", "fiscal_year", "calendar", "announced", "recorders")
_FURTHER_START_NAMES: Final[Mapping[str, tuple[str, ...]]] = {
    "planning-cycle": _CYCLE_START,
    "action-cycle": (*_CYCLE_START, "circular"),
    "agency-objection": ("plan",),
    "opinion-answers": ("plan", "round"),
    "partnership": ("sha256",),
    "plan-part": ("plan", "part"),
    "project-call": ("plan", "request"),
    "project-change": ("sha256",),
    "proposal-follow-up": ("plan", "kind"),
    "publication-check": ("plan",),
    "warning-action": ("rule",),
}
"""The start values that neither a call activity nor the shipped diagram's own expressions reveal."""
RESULTS_BY_JOB_TYPE: Final[Mapping[str, tuple[str, ...]]] = {
    PLAN_FACTS: (PLAN_TOTAL,),
    "action.ask_agencies": ("agencies",),
    "action.open": ("level", "secretariat", "committee_secretary", "signer"),
    "cluster.close_inputs": ("inputs", "missing"),
    "cluster.read_cut_off": ("cut_off",),
    "cluster.submit_input": ("cluster_input",),
    "consultation.close_answers": ("must_amend", "opinion_count"),
    "consultation.count_opinions": ("open_until", "opinion_count", "unanswered"),
    "consultation.invite": ("participants", "invited"),
    "consultation.keep_answers": ("must_amend",),
    "consultation.keep_minutes": ("minutes", "unanswered"),
    "consultation.open": ("consultation", "suggested"),
    "cycle.apply_reissue": ("calendar",),
    "cycle.issue": ("provinces", "clusters"),
    "plan.ask_agencies": ("agencies",),
    "plan.keep_unchanged": ("submission",),
    "plan.open": ("agencies", "members", "external_members", "external_cluster"),
    "plan.submit": ("submission",),
    "progress.request": ("next_check",),
    "review.agenda": ("plans", "ends"),
    "review.count_rest": ("more",),
    "review.form_bundle": ("formed", "more"),
    "review.log_arrival": ("arrival",),
    "review.make_bundle": ("regions", "more"),
    "review.national_item": ("plans",),
    "review.open_bundle": ("bundle", "by_letter", "awaited"),
    "review.place": ("place",),
    "review.record": ("told", "forwarded", "settled", "again"),
    "review.record_letter": ("review",),
    "review.record_screening": ("review",),
}


def supplied_names(process: Process, files: Mapping[str, bytes], *, with_answers: bool = False) -> set[str]:
    """Return the variables that anything sets. `with_answers` adds the answers that stay inside their steps."""
    results = StepResults(process, files)
    names = names_set_by_steps(process, results) | names_given_to(process.id)
    for step in process.elements.values():
        if step.call and step.call.propagate_all_child_variables and (called := step.call.process_id.text) in SHIPPED:
            names |= supplied_names(shipped_process(called), bundle(called))
    return names.union(*results.local_variables.values()) if with_answers else names


def has_only_known_names(process: Process, files: Mapping[str, bytes]) -> bool:
    """Return whether no API client, worker, message or other diagram of the draft can set further variables.

    That can hold only for a plan's process, because only its cycle starts it.

    If a customised cycle passes a further value, an earlier step of the plan must name it in an output mapping.
    """
    is_alone = sum(name.lower().endswith((".bpmn", ".xml")) for name in files) == 1
    return process.id in PLAN_PROCESSES and is_alone and not any(map(_admits_any_name, process.elements.values()))


def _admits_any_name(step: Element) -> bool:
    if step.work:  # A worker's error can carry variables past the output mappings.
        return not is_built_in(step.work.type.text)
    if step.outputs and not step.brings_all:
        return False
    if step.call:
        return step.call.propagate_all_child_variables
    events = (event for event in step.events if not (event.name and event.name.text == _CYCLE_SIGNAL))
    has_payload = any(event.kind in {EventKind.MESSAGE, EventKind.SIGNAL} for event in events)
    return step.kind is ElementKind.RECEIVE_TASK or (has_payload and step.kind not in _THROWING)


def names_given_to(process_id: str) -> frozenset[str]:
    """Return the variables with which the application starts a process."""
    return _given_to(process_id) if process_id in SHIPPED else _CUSTOM_START


def names_set_by_steps(process: Process, results: StepResults) -> set[str]:
    """Return the variables that the steps and events of a process set."""
    names = {*results.supplier_by_variable, *process.data_objects}
    for step in process.elements.values():
        names.update(step.data_objects, (mapping.target.partition(".")[0] for mapping in step.inputs))
        names.update(name for event in step.events for name in (event.code_variable, event.message_variable) if name)
        if step.multi_instance or step.standard_loop:
            names |= _LOOP_NAMES
        if step.multi_instance and step.multi_instance.input_element:
            names.add(step.multi_instance.input_element)
        if step.work:
            names.update(RESULTS_BY_JOB_TYPE.get(step.work.type.text, ()))
    return names


@cache
def _given_to(process_id: str) -> frozenset[str]:
    """Return the variables that the application and the shipped callers give to a shipped process."""
    process = shipped_process(process_id)
    files = bundle(process_id)
    results = StepResults(process, files)
    names = set(_FURTHER_START_NAMES.get(process_id, ()))
    for element_id, _line, _setting, text in expressions_read(process, files):
        names |= names_read(text) - results.local_variables.get(element_id, set())
    if process_id not in PLANNING_PROCESSES:
        return _FEATURE_START | names
    steps = (step for caller in PLANNING_PROCESSES for step in shipped_process(caller).elements.values())
    calls = (step for step in steps if step.call and step.call.process_id.text == process_id)
    return frozenset(names.union(mapping.target for call in calls for mapping in call.inputs))
