"""Builds the test run behind "Play it", which leads to a finding or to a step that no run has reached."""

from __future__ import annotations

from collections.abc import Sequence

from saanphaen import engine
from saanphaen.engine import DeploymentRejected, Draft, PathProblem, PathStep, Process, Severity
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Action, Code
from saanphaen.web.processes.test_runs.coverage import tested_bundle
from saanphaen.web.processes.test_runs.forms import answer_with_examples
from saanphaen.web.processes.test_runs.start_form import newest_cycle
from saanphaen.web.processes.text.findings import describe_problem
from saanphaen.workflows.core.calendar import OFFICE_OPENS, day_of, moment_of
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.deadlines.impact.units import units_running
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.processes.deploy_rules.playable.unset_names import NAME_NEVER_SET
from saanphaen.workflows.simulation.test_runs.autoplay import script_along, with_examples
from saanphaen.workflows.simulation.test_runs.environment import environment_for_draft
from saanphaen.workflows.simulation.test_runs.script import Script
from saanphaen.workflows.simulation.test_runs.start_data import start_data


class PlayTarget(Action):
    """The `mark` of the finding, or the ID of the step, to which a new test run leads."""

    play_finding = Code()
    play_step = Code()


def script_to_target(read: Reading, draft: Draft, target: PlayTarget) -> tuple[Script, bool] | None:
    """Return a script towards the target and whether it arrives there, or None if no path is known.

    Raises:
        DeploymentRejected: The draft fails the deployment check.
    """
    bundle = tested_bundle(draft, read.drafts.bundles(draft.id))
    if bundle is None:
        return None
    environment = environment_for_draft(read, draft.id)
    problems = read.drafts.problems(draft.id)
    if any(problem.severity is Severity.ERROR for problem in read.deployments.check(environment.files)):
        raise DeploymentRejected(problems)
    path: Sequence[PathStep] = ()
    for problem in problems:
        if isinstance(problem, PathProblem) and describe_problem(problem, {}).mark == target.play_finding:
            path = problem.path
    if target.play_step in bundle.process.elements:
        files = {name: file.content for name, file in bundle.files.items()}
        path = engine.ExamplePaths(bundle.file, bundle.process, files).to_element(target.play_step)
    # The path of a finding can begin in a process that calls this one.
    first = next((index for index, step in enumerate(path) if step.process_id == bundle.process.id), None)
    if first is None:
        return None
    # A value that real cases lack must not make the test run succeed.
    unset = {problem.facts["value"] for problem in problems if problem.rule == NAME_NEVER_SET.code}
    examples = {name: value for name, value in path[0].examples if name.partition(".")[0] not in unset}
    unit = _choose_unit(read, bundle.process, examples.pop("unit", None), examples.pop("level", None))
    day = day_of(read.now)
    cycle = newest_cycle(read, draft.process_id)
    data = start_data(read, bundle.process, environment.files, unit=unit, cycle=cycle, day=day).variables
    variables = with_examples({name: value for name, value in data.items() if name not in unset}, examples.items())
    start = Script(begins=moment_of(day, OFFICE_OPENS), variables=variables)
    return script_along(environment, start, path[first:], answer_with_examples)


def _choose_unit(read: Reading, process: Process, wanted: object, level: object) -> str:
    """Return the unit that a path needs, or else one of the right level that no condition singles out."""
    conditions = " ".join(flow.condition.text for flow in process.flows.values() if flow.condition)
    return min(
        units_running(process, served_unit_code(read.session)),
        key=lambda unit: (unit != wanted, (unit in clusters()) != (level == "cluster"), f'"{unit}"' in conditions),
    )
