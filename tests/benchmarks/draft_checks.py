"""Times the check of the largest shipped diagram, and the deadline impact of a draft for all 94 units."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import closing

from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.deadlines.impact.impact import draft_impact
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.processes.contracts import shipped_process
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.benchmarks.measuring import database_and_folder
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun

_OWN_RULE = b"if unit = &quot;TH-52&quot; then &quot;working-days:60&quot; else &quot;working-days:1&quot;"


def _draft_with_own_rule() -> dict[str, bytes]:
    """Return the provincial plan with a review that takes longer in one province."""
    step = NewStep(name="Legal review", role="nesdc", due="working-days:60", approval=True)
    files = insert_step(bundle("provincial-plan"), "provincial-plan.bpmn", step, before="sign_submission").files
    return {name: content.replace(b"&quot;working-days:60&quot;", _OWN_RULE) for name, content in files.items()}


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the slowest round's processor time. Each round checks other bytes, so no result comes from a cache."""
    largest = max(PLANNING_CYCLE_PROCESSES, key=lambda process_id: len(shipped_process(process_id).elements))
    files = bundle(largest)
    checks = []
    impacts = []
    units = 0
    with (
        database_and_folder(run) as (database, _folder),
        closing(open_engine(database, migrate=True, deploy=True)) as engine,
    ):
        with engine.unit_of_work() as uow:
            draft = uow.drafts.create({**files, **bundle("cluster-plan"), **_draft_with_own_rule()})
        for _round in range(run.full_or_quick(5, 2)):
            files[f"{largest}.bpmn"] += b"\n"
            with engine.reading() as read:
                started = time.process_time()
                read.deployments.check_proposed(files)
                checked = time.process_time()
                impact = draft_impact(read, draft.id)
                impacts.append(time.process_time() - checked)
                checks.append(checked - started)
            units = sum(len(group.units) for process in impact.processes for group in process.by_unit)
    yield run.row("draft-checks/first-check", checks[0] * 1000)  # It also analyses the shipped diagrams, once.
    yield run.row("draft-checks/check", max(checks[1:]) * 1000)
    yield run.row("draft-checks/impact", max(impacts) * 1000)

    yield run.row("draft-checks/units", units, unit="units")
