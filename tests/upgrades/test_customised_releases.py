"""Released databases do not record which versions were shipped. An upgrade still tells them from the office's."""

from __future__ import annotations

from contextlib import closing

import pytest

from saanphaen.engine import DiagramSteps, validate
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.install import deploy_definitions, open_engine
from saanphaen.workflows.processes.definitions import building_block_files, bundle
from saanphaen.workflows.processes.deploy_rules.required_steps import required_steps
from saanphaen.workflows.processes.shipped.commands import upgrade
from tests.support.processes.customising import drafts_of, in_force, with_renamed_task
from tests.support.speedups.sampling import sample_cases
from tests.upgrades.conftest import IN_DEPTH

PLAN = "provincial-plan"


@pytest.mark.parametrize("release", sample_cases(IN_DEPTH, "customised process", every=4), indirect=True)
def test_only_the_customised_process_is_kept(released):
    with closing(open_engine(released.load("planning"), migrate=True)) as engine:
        shipped = in_force(engine, PLAN)
        own = with_renamed_task(shipped, PLAN, "ขั้นตอนของจังหวัด")
        engine.deploy(own)
        text = {"overdue.th.txt": b"Late\n\n{{task}}"}
        with engine.unit_of_work() as uow:
            assert upgrade(uow, PLAN, shipped).draft is None
            assert uow.drafts.files(upgrade(uow, PLAN, shipped | text).draft.id) == own | text

        deploy_definitions(engine)
        drafts = drafts_of(engine)
        deploy_definitions(engine)

        assert drafts_of(engine) == drafts
        assert [key for key in PLANNING_CYCLE_PROCESSES if in_force(engine, key) != bundle(key)] == [PLAN]
        assert in_force(engine, PLAN) == own


@pytest.mark.parametrize(("key", "required"), [("consultation", "answer"), ("national-review", "policy_resolution")])
def test_shipped_paths_need_no_change_of_the_law_beside_a_step_of_the_office(release, key, required):
    file = f"{key}.bpmn"

    def with_own_step(content):
        diagram = DiagramSteps(content)
        start = next(one for one in read(content).elements.values() if one.kind == "startEvent" and one.scope == key)
        flow = next(one for one in read(content).flows.values() if one.source == start.id)
        diagram.insert(building_block_files("statutory-period")["statutory-period.bpmn"], flow.id)
        return diagram

    def read(content):
        return validate({file: content}).definitions[0].processes[0]

    before = read(with_own_step((release / "files" / f"{key}-1" / file).read_bytes()).written())
    merged = with_own_step(bundle(key)[file])
    assert required_steps(None, file, read(merged.written()), before) == []

    flows = read(merged.written()).flows.values()
    previous = next(one.source for one in flows if one.target == required)
    merged.connect(
        next(one.source for one in flows if one.target == previous),
        next(one.target for one in flows if one.source == required),
    )
    assert "required_step_avoided" in {one.rule for one in required_steps(None, file, read(merged.written()), before)}
