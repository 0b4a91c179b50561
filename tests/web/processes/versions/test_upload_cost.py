"""An upload does each expensive check once, and never reuses a result whose inputs have changed."""

from __future__ import annotations

from contextlib import closing
from unittest.mock import Mock

from saanphaen.engine import validate
from saanphaen.engine.validation.stuck import findings as stuck_findings
from saanphaen.web.processes.text import findings
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.deadlines.impact import impact
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules import required_steps, validation
from saanphaen.workflows.processes.deploy_rules.exemptions import shipped_graph
from saanphaen.workflows.processes.deploy_rules.recent_findings import with_cached_findings
from tests.support.product import Product

CYCLE = "planning-cycle"


def test_an_accepted_upload_repeats_no_expensive_check(tmp_path, monkeypatch):
    expected_calls = {
        (validation, "outcomes_of"): 1,
        (required_steps, "_compare"): 1,
        (stuck_findings, "StateSpaceSearch"): 1,
        (impact, "schedule_of"): 0,
        (findings, "element_names_in"): 0,
    }
    for process_id in PLANNING_CYCLE_PROCESSES:
        shipped_graph(process_id)  # a web process reads the shipped diagrams only once
    files = dict(bundle(CYCLE))
    files[f"{CYCLE}.bpmn"] += b"<!-- The calls of this upload are counted. -->"
    with closing(Product(f"sqlite:///{tmp_path}/upload.db", tmp_path, single_administrator=True)) as product:
        browser = product.browser("demo-th-system-admin")
        for module, name in expected_calls:
            monkeypatch.setattr(module, name, Mock(wraps=getattr(module, name)))

        browser.deploy(*files.items())

        with product.engine.reading() as read:
            assert read.deployments.xml(read.deployments.latest(CYCLE).id) == files[f"{CYCLE}.bpmn"]
    assert {target: getattr(*target).call_count for target in expected_calls} == expected_calls


def test_a_rule_runs_again_for_another_diagram_or_another_form():
    cycle, consultation = (validate(bundle(key)).definitions[0] for key in (CYCLE, "consultation"))
    rule = with_cached_findings(Mock(side_effect=[["first"], ["other form"], ["other diagram"]]))

    assert rule(cycle, {"a.form": b"{}"}) == rule(cycle, {"a.form": b"{}"}) == ["first"]
    assert rule(cycle, {"a.form": b"[]"}) == ["other form"]
    assert rule(consultation, {"a.form": b"{}"}) == ["other diagram"]


def test_required_steps_are_compared_again_when_the_version_in_force_changes():
    cycle, plan = (validate(bundle(key)).definitions[0].processes[0] for key in (CYCLE, "provincial-plan"))

    assert required_steps.required_steps(None, "a.bpmn", cycle, cycle) == []
    assert required_steps.required_steps(None, "a.bpmn", cycle, plan)
