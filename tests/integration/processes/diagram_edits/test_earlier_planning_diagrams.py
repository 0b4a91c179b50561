"""Planning diagrams that were deployed before their contracts applied."""

from __future__ import annotations

import datetime as dt
from contextlib import closing
from pathlib import Path

import pytest

from saanphaen.engine import DiagramSteps
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.install import CONTRACTS
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.processes.bindings.missing_steps import missing_step_in
from saanphaen.workflows.processes.contracts import shipped_process
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.declared_steps import DeclaredSteps, step_name
from tests.support.processes.diagram_edits import DiagramEdit, deploy_without_contracts
from tests.support.processes.planning_cases import PlanningCase, Route

RELEASES = Path(__file__).parents[3] / "fixtures" / "releases"
RELEASED = sorted(file for file in RELEASES.glob("*/files/*/*.bpmn") if file.stem in PLANNING_CYCLE_PROCESSES)


@pytest.mark.parametrize("file", RELEASED, ids=lambda file: f"{file.parts[-4]}-{file.parent.name}")
def test_the_diagrams_of_every_release_meet_the_contracts(file):
    files = {other.name: other.read_bytes() for other in file.parent.iterdir()}

    assert DeclaredSteps(CONTRACTS)(DiagramSteps(files[file.name], file.name).parsed(), files) == []


@pytest.fixture
def case(database_url, tmp_path):
    with closing(PlanningCase(database_url, tmp_path, Route(kind=CycleKind.NEW_PLAN))) as case:
        yield case


def incident_under(case, files):
    """Deploy files without the rule, run a case until it is stuck, and return its incident."""
    deploy_without_contracts(case.engine, files)
    case.run()
    case.clock.set(case.clock.now() + dt.timedelta(days=1))
    case.engine.run_due()
    (incident,) = case.engine.incidents()
    return incident


@pytest.mark.parametrize(
    ("edit", "failing"),
    [
        (DiagramEdit("planning-cycle", "skip", "adopt_criteria"), "keep_announced"),
        (DiagramEdit("provincial-plan", "skip", "announce"), "publish"),
        (DiagramEdit("provincial-plan", "skip", "sign_submission"), "submit"),
        (DiagramEdit("consultation", "skip", "sign_invitation"), "invite"),
    ],
    ids=str,
)
def test_the_incident_of_a_failed_step_names_the_step_that_is_missing(case, edit, failing):
    incident = incident_under(case, edit.files())

    assert incident.element_id == failing
    assert missing_step_in(incident.message) == step_name(shipped_process(edit.process_id), edit.step)


def test_a_failure_with_another_cause_names_no_step(case):
    files = bundle("planning-cycle")
    files["planning-cycle.bpmn"] = files["planning-cycle.bpmn"].replace(b'source="=criteria"', b'source="=null"')

    incident = incident_under(case, files)

    assert incident.element_id == "keep_announced"
    assert not missing_step_in(incident.message)
