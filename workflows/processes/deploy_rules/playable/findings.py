"""Adds the playable findings to a new version, and decides which of them block it.

A finding blocks only if it is certain and the version in force does not have it.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import asdict, replace
from typing import TYPE_CHECKING, Final

from saanphaen import engine
from saanphaen.engine import PathProblem, Problem, Severity
from saanphaen.workflows.processes.deploy_rules.lost_results import RESULT_GONE
from saanphaen.workflows.processes.deploy_rules.playable.doubled_tasks import TASK_DOUBLED, replay_doubles_task
from saanphaen.workflows.processes.deploy_rules.playable.unfillable_fields import FIELD_UNFILLABLE, unfillable_fields
from saanphaen.workflows.processes.deploy_rules.playable.unset_names import (
    NAME_NEVER_SET,
    UNIT_UNKNOWN,
    unknown_units,
    unset_names,
)
from saanphaen.workflows.processes.deploy_rules.required_steps import NEED_GROUNDS

if TYPE_CHECKING:
    from saanphaen.workflows.processes.deploy_rules.lost_results import Version

PLAYABLE_RULES: Final = (TASK_DOUBLED, NAME_NEVER_SET, UNIT_UNKNOWN, FIELD_UNFILLABLE)
_MAX_FINDINGS: Final = 10  # Each needs its own search. The next ones appear when these are fixed.


def playable_findings(problems: Sequence[Problem], file: str, new: Version, in_force: Version | None) -> list[Problem]:
    """Return the problems with these findings added (`Ports.proposal_rules`)."""
    process, files = new
    paths = engine.ExamplePaths(file, process, files)
    lost = {problem.facts["value"] for problem in problems if problem.rule == RESULT_GONE.code}
    # In a diagram with errors, a doubled task is often only their consequence.
    has_errors = any(problem.severity is Severity.ERROR and problem.rule not in NEED_GROUNDS for problem in problems)
    findings = [
        *(() if has_errors else _doubled_tasks(paths, file, new, in_force)),
        *_unknown_units(new, in_force),
        *(problem for problem in _unset_names(new, in_force) if problem.facts["value"] not in lost),
        *unfillable_fields(process, files),
    ]
    findings.sort(key=lambda finding: finding.severity is not Severity.ERROR)  # The limit must not hide an error.
    added = []
    for finding in findings[:_MAX_FINDINGS]:
        element_id = finding.element_id or ""
        step = process.flows[element_id].source if element_id in process.flows else element_id
        path = paths.to_doubled_tasks()[step] if finding.rule == TASK_DOUBLED.code else paths.to_element(step)
        problem = replace(finding, file=file, line=process.elements[step].line)
        added.append(PathProblem(**asdict(problem), path=path) if path else problem)
    return [*problems, *added]


def _doubled_tasks(paths: engine.ExamplePaths, file: str, new: Version, in_force: Version | None) -> Iterator[Problem]:
    for element_id, path in paths.to_doubled_tasks().items():
        problem = TASK_DOUBLED.problem(element_id=element_id)
        is_new = in_force is None or element_id not in _paths_of(file, in_force).to_doubled_tasks()
        yield replace(problem, severity=Severity.ERROR) if is_new and replay_doubles_task(new[0], path) else problem


def _paths_of(file: str, version: Version) -> engine.ExamplePaths:
    """Return the paths of a deployed version, whose diagram may have another file name than the draft's."""
    process, files = version
    diagram = next((name for name in files if name.lower().endswith((".bpmn", ".xml"))), next(iter(files)))
    return engine.ExamplePaths(file if file in files else diagram, process, files)


def _unset_names(new: Version, in_force: Version | None) -> list[Problem]:
    problems = list(unset_names(*new))
    old_names = {problem.facts["value"] for problem in unset_names(*in_force)} if problems and in_force else set()
    return [
        replace(problem, severity=Severity.WARNING) if problem.facts["value"] in old_names else problem
        for problem in problems
    ]


def _unknown_units(new: Version, in_force: Version | None) -> Iterator[Problem]:
    for problem in unknown_units(*new):
        yield (
            replace(problem, severity=Severity.WARNING) if in_force and problem in unknown_units(*in_force) else problem
        )
