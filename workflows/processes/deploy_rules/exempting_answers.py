"""Finds new form fields that can overwrite a variable which exempts an instance from a legally required step.

Such a change is not visible in the diagram. A `Version` is a `(process, files)` pair, and `in_force` is the currently
deployed one.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING

from saanphaen.workflows.processes.deploy_rules.exemptions import Exemptions
from saanphaen.workflows.processes.deploy_rules.lost_results import StepResults, names_read
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph
from saanphaen.workflows.processes.deploy_rules.required_steps import REQUIRED_STEP_EXEMPTED, laws_by_step

if TYPE_CHECKING:
    from saanphaen.engine import Problem, Process
    from saanphaen.workflows.processes.deploy_rules.lost_results import Version


def exempting_answers(file: str, new: Version, in_force: Version) -> list[Problem]:
    """Report required steps whose exemptions read a variable that a form newly sets (engine.VersionRule)."""
    laws = laws_by_step(in_force[0])
    if not laws:
        return []
    old_results = StepResults(*in_force)
    new_results = StepResults(*new)
    tasks = (element.id for element in new[0].elements.values() if element.user_task is not None)
    newly_exported_answers = {
        task: new_results.local_variables[task]
        & new_results.exported_variables[task] - old_results.exported_variables.get(task, set())
        for task in tasks
    }
    if not any(newly_exported_answers.values()):
        return []
    old_graph = ProcessGraph(in_force[0])
    new_graph = ProcessGraph(new[0])
    problems = []
    for step in (element for element in new[0].elements.values() if element.id in laws):
        exemption_variables = Exemptions(step.id, old_graph, new_graph, laws).condition_variables
        exemption_variables |= set(_source_variables(exemption_variables, new[0], new_results))
        if source := next(
            (task for task, names in newly_exported_answers.items() if names & exemption_variables), None
        ):
            facts = {"name": " ".join((step.name or step.id).split()), "law": laws[step.id], "source": source}
            problems.append(REQUIRED_STEP_EXEMPTED.problem(element_id=step.id, file=file, line=step.line, **facts))
    return problems


def _source_variables(names: Collection[str], process: Process, results: StepResults) -> Iterator[str]:
    """Yield the variables from which output mappings compute `names`, except each step's own answers."""
    for step in process.elements.values():
        for mapping in (output for output in step.outputs if output.target in names):
            yield from {name.partition(".")[0] for name in names_read(mapping.source.text)} - results.local_variables[
                step.id
            ]
