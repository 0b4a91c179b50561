"""Checks that a new version keeps the legally required steps and adds no path around them.

A step of the current version (`in_force`) is required if it is marked `saanphaen:requiredBy`, either there or in the
diagram that is shipped with the application. The paths of the shipped diagram itself are always allowed. Throughout
this module, `laws` holds the IDs of the required steps.

Ending a plan before anything is submitted is not a bypass. Changing the condition under which a required step is
skipped, or the values that the condition reads, counts as one.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from saanphaen.engine import ElementKind, Problem, Rule, Severity
from saanphaen.workflows.organization.assignees import UNIT_VARIABLE, fixed_to_a_unit
from saanphaen.workflows.processes.definitions import flows_of, legally_required_steps
from saanphaen.workflows.processes.deploy_rules.exemptions import Exemptions, shipped_graph
from saanphaen.workflows.processes.deploy_rules.moved_steps import moved_steps
from saanphaen.workflows.processes.deploy_rules.paths import Edge, ProcessGraph
from saanphaen.workflows.processes.deploy_rules.recent_findings import RecentFindings

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine import Element, Process

REQUIRED_STEP_GONE: Final = Rule(
    "required_step_gone",
    "The law requires `{name}` ({law}), but this version removes it or gives it to somebody else.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_AVOIDED: Final = Rule(
    "required_step_avoided",
    "The law requires `{name}` ({law}), but this version has a path from {source} to {target} without it.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_DECIDED_ANEW: Final = Rule(
    "required_step_decided_anew",
    "The law requires `{name}` ({law}), but this version has a new path on which {source} comes before it and decides"
    " again whether it is needed.",
    "Send back to the step that the plan came from, or put your steps after the one that the law requires. If the law"
    " has changed, name the change when you propose this.",
    Severity.WARNING,
)
REQUIRED_STEP_EXEMPTED: Final = Rule(
    "required_step_exempted",
    "The law requires `{name}` ({law}), but this version changes how {source} says whether it is needed.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_MOVED: Final = Rule(
    "required_step_moved",
    "The law requires `{name}` ({law}), but this version moves it: plans would pass it by, or come to it out of turn.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_UNIT: Final = Rule(
    "required_step_unit",
    "The law requires `{name}` ({law}), but this version changes the unit that does it, for the plans of all units.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
STEP_WITH_BASIS_GONE: Final = Rule(
    "step_with_basis_gone",
    "This version removes `{name}`, which cites {law}. The step is not marked as required by law.",
    "Check whether that law needs the step, and say so in the proposal.",
    Severity.WARNING,
)
_AGAINST_THE_LAW: Final = (
    REQUIRED_STEP_GONE,
    REQUIRED_STEP_AVOIDED,
    REQUIRED_STEP_DECIDED_ANEW,
    REQUIRED_STEP_EXEMPTED,
    REQUIRED_STEP_MOVED,
    REQUIRED_STEP_UNIT,
)
LAW_RULES: Final = (*_AGAINST_THE_LAW, STEP_WITH_BASIS_GONE)
# A proposal may break these rules only with a justification, which the approver must confirm.
NEED_GROUNDS: Final = frozenset(rule.code for rule in _AGAINST_THE_LAW)
REQUIRED_BY_ATTRIBUTE: Final = "saanphaen:requiredBy"
_BASIS: Final = "saanphaen:legalBasis"
# Tasks are assigned to `role@unit`. This matches the unit: a literal code, or an expression appended with `+`.
_UNIT: Final = re.compile(r'@([\w-]*)"?((?:\s*\+\s*[^\s,\])]+)*)')
_ROLE: Final = re.compile(r"(\w+)@")
_RECENT: Final = RecentFindings()


def required_steps(_session: Session | None, file: str, process: Process, in_force: Process | None) -> list[Problem]:
    """Report the required steps that a new version weakens, and removed steps with a legal basis (ChangeRule)."""
    if in_force is None:
        return []
    return _RECENT.get_or_check([process, in_force], file, lambda: _compare(file, process, in_force))


def weakened_steps(process: Process, reference: Process) -> set[str]:
    """Return the required steps of `reference` that a process removes, moves or leads around."""
    laws = laws_by_step(reference)
    return set(_find_violations(laws, reference, process)) if laws else set()


def _compare(file: str, process: Process, in_force: Process) -> list[Problem]:
    laws = laws_by_step(in_force)

    def finding(rule: Rule, step: str, law: str, facts: Mapping[str, str]) -> Problem:
        name = " ".join((in_force.elements[step].name or step).split())
        location = process.elements.get(step) or process
        return rule.problem(element_id=location.id, file=file, line=location.line, name=name, law=law, **facts)

    violations = _find_violations(laws, in_force, process) if laws else {}
    if violations and (rerouted_steps := _rerouted_as_shipped(laws, in_force, process)):
        violations = _find_violations(laws, in_force, process, rerouted_steps)
    removed = (
        element
        for element in in_force.elements.values()
        if element.id not in process.elements and element.id not in laws
    )
    return [
        *(finding(rule, step, laws[step], facts) for step, (rule, facts) in violations.items()),
        *(
            finding(STEP_WITH_BASIS_GONE, element.id, law, {})
            for element in removed
            if (law := element.properties.get(_BASIS))
        ),
    ]


def _rerouted_as_shipped(laws: Collection[str], in_force: Process, process: Process) -> Collection[str]:
    """Return the steps whose new paths come from the shipped diagram, also if it is merged with an office's changes."""
    graph = ProcessGraph(process)
    if {(flow.source, flow.target, graph.guard_of(flow)[1]) for flow in process.flows.values()} == flows_of(process.id):
        return laws
    if (shipped := shipped_graph(process.id)) is None:
        return ()
    shipped_laws = legally_required_steps(process.id)
    rerouted = shipped_laws.keys() & _find_violations(laws, in_force, shipped.process).keys()
    return rerouted if rerouted and not _find_violations(shipped_laws, shipped.process, process) else ()


def _find_violations(
    laws: Collection[str], in_force: Process, process: Process, rerouted_steps: Collection[str] = ()
) -> dict[str, tuple[Rule, dict[str, str]]]:
    """Return the rule that each required step violates. A bypass caused by a move is reported at the moved step."""
    old_graph = ProcessGraph(in_force)
    new_graph = ProcessGraph(process)
    new_laws = laws_by_step(process)
    unreachable = old_graph.reachable() - new_graph.reachable()
    moved = moved_steps(laws, in_force, process)

    def bypass_of(step: str, ignored: Collection[str] = ()) -> Edge | None:
        bypasses = (
            _find_bypass(scope_id, old_graph, new_graph, laws, ignored)
            for scope_id in _with_scopes(step, in_force, process)
        )
        return (process.id, _first_end_event(process)) if step in unreachable else next(filter(None, bypasses), None)

    violations: dict[str, tuple[Rule, dict[str, str]]] = {}
    for step in laws:
        old_step = in_force.elements[step]
        new_step = process.elements.get(step)
        if new_step is None or step not in new_laws or _essential_settings(new_step) != _essential_settings(old_step):
            violations[step] = REQUIRED_STEP_GONE, {"how": _how_gone(old_step, new_step)}
        elif _units(new_step) != _units(old_step) and (fixed_to_a_unit(new_step) or not fixed_to_a_unit(old_step)):
            violations[step] = REQUIRED_STEP_UNIT, {}
        elif step not in rerouted_steps and (bypass := bypass_of(step)):
            causes = (moved_step for moved_step in moved if moved_step != step and not bypass_of(step, [moved_step]))
            blamed = next(causes, step if step in moved else None)
            if blamed is None:
                violations[step] = REQUIRED_STEP_AVOIDED, {"source": bypass[0], "target": bypass[1]}
            else:
                violations.setdefault(blamed, (REQUIRED_STEP_MOVED, {}))
        elif source := Exemptions(step, old_graph, new_graph, laws).find_changed_writer():
            violations[step] = REQUIRED_STEP_EXEMPTED, {"source": source}
        elif (
            step not in rerouted_steps
            and not moved
            and (source := Exemptions(step, old_graph, new_graph, laws).find_new_overwriter())
        ):
            violations[step] = REQUIRED_STEP_DECIDED_ANEW, {"source": source}
    return violations


def _how_gone(old_step: Element, new_step: Element | None) -> str:
    """Return "out" if a step was removed, "doer" if only its assignment changed, and "otherwise" for the rest."""
    if new_step is None:
        return "out"
    with_old_assignment = replace(new_step, user_task=old_step.user_task)
    return (
        "doer"
        if _essential_settings(with_old_assignment) == _essential_settings(old_step) != _essential_settings(new_step)
        else "otherwise"
    )


def _first_end_event(process: Process) -> str:
    ends = (element for element in process.elements.values() if element.kind is ElementKind.END_EVENT)
    return next((element.id for element in ends if element.scope == process.id), process.id)


def laws_by_step(process: Process) -> dict[str, str]:
    """Map each legally required step of a version to the law that requires it."""
    shipped = legally_required_steps(process.id)
    laws = (
        (element.id, element.properties.get(REQUIRED_BY_ATTRIBUTE) or shipped.get(element.id))
        for element in process.elements.values()
    )
    return {step: law for step, law in laws if law}


def legally_protected_steps(process: Process) -> list[str]:
    """Return the legally required steps, and those that call a shipped process which has such steps."""
    calls = (
        element
        for element in process.elements.values()
        if element.call and legally_required_steps(element.call.process_id.text)
    )
    return [*laws_by_step(process), *(element.id for element in calls)]


def _with_scopes(step: str, old: Process, new: Process) -> Iterator[str]:
    """Yield a step and its enclosing sub-processes that both versions have. Bypassing these bypasses the step."""
    while step in old.elements:
        if step in new.elements:
            yield step
        step = old.elements[step].scope


def _essential_settings(step: Element) -> tuple[object, ...]:
    """Return the settings that define a step: its kind, assignment, called process, message and repetition."""
    task = step.user_task
    groups = task.candidate_groups.text if task and task.candidate_groups else ""
    return (
        step.kind,
        frozenset(_ROLE.findall(groups)) or groups,
        task and (task.assignee, task.candidate_users),
        step.call and step.call.process_id.text,
        step.message and step.message.name.text,
        step.multi_instance is not None,
        step.standard_loop is not None and step.standard_loop.test_before,
    )


def _units(step: Element) -> set[str]:
    """Return the units of a step's roles, as literal codes or as the expressions that compute them."""
    task = step.user_task
    groups = task.candidate_groups.text if task and task.candidate_groups else ""
    units = {"".join((literal + expression).split()) for literal, expression in _UNIT.findall(groups)}
    return units | {
        mapping.source.text
        for mapping in step.inputs
        if mapping.target == UNIT_VARIABLE and mapping.source.text.strip() != UNIT_VARIABLE
    }


def _find_bypass(
    step: str, old: ProcessGraph, new: ProcessGraph, laws: Collection[str], ignored: Collection[str]
) -> Edge | None:
    """Return both ends of a new path to an element that used to be reachable only through `step`.

    The search starts from the process start and from every task that leads to the step, so that second rounds are
    covered too. A gateway of the current version that exempts instances from the step may still do so under the same
    conditions. The steps in `ignored` are not treated as required.
    """
    required = set(laws).difference(ignored)
    ends = {element.id for element in old.elements if element.kind is ElementKind.END_EVENT}
    exemptions = Exemptions(step, old, new, required)
    old_closed = exemptions.closed_edges(old)
    unguarded = old.reachable(old_closed)
    # Guarded elements are the required steps, ends and service tasks that could be reached only through the step.
    guarded = (
        {element.id for element in old.elements if element.id in required or element.id in ends or element.work}
        - unguarded
        - {step}
    )
    guarded &= old.reachable()
    guarded_job_types = old.work(guarded) - old.work(unguarded)
    scope = old.process.elements[step].scope
    must_pass = not any(old.process.elements[end].scope == scope for end in ends & unguarded)
    guarded_now = {
        element.id
        for element in new.elements
        if element.id in guarded
        or (element.work is not None and element.work.type.text in guarded_job_types)
        or (must_pass and element.scope == scope and element.kind is ElementKind.END_EVENT)
    }
    tasks = {element.id for element in old.elements if element.user_task is not None and element.id not in laws}
    origins = ({old.process.id} | tasks) & (old.leading_to({step}, old_closed) - old.leading_to(guarded, old_closed))
    return new.shortest_path_ends(origins, guarded_now, exemptions.closed_edges(new))
