"""A cycle on released diagrams continues with paper records after the installation is limited to one province."""

from __future__ import annotations

from contextlib import closing
from pathlib import Path

from saanphaen.workflows import install
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.processes.definitions import bundle
from tests.support.plans import paper_records
from tests.support.plans.paper_records import LoneOffice, decided

RELEASED = Path(__file__).parents[1] / "fixtures/releases/7c84de6d/files"


def deploy_released(engine):
    for folder in (RELEASED / f"{process_id}-1" for process_id in PLANNING_CYCLE_PROCESSES):
        if folder.exists():
            engine.deploy({path.name: path.read_bytes() for path in folder.iterdir()})


def test_a_migrated_national_review_takes_the_decision_from_a_letter(database_url, tmp_path, monkeypatch):
    monkeypatch.setattr(install, "deploy_definitions", deploy_released)
    monkeypatch.setattr(paper_records, "fill_once", lambda _url, _key, fill: fill())
    with closing(LoneOffice(database_url, tmp_path)) as nan:
        review = nan.task("close_intake").instance_id
        for process_id in PLANNING_CYCLE_PROCESSES:
            nan.engine.deploy(bundle(process_id))
        assert nan.engine.migrate(nan.engine.plan_migration("national-review", 1, 2), review).obstacles == ()

        nan.start_after("submission")
        nan.receive(decided("cabinet", "approve"))
        nan.announce()

        assert (nan.rows(Document)[0].state, nan.open()) == ("announced", [])
