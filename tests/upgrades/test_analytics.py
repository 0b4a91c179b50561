"""Analytics reads the history that earlier releases stored."""

from contextlib import closing

import pytest
from sqlalchemy import text

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.deadlines.analytics import Selection, StepKind, refresh, step_report, visible_processes
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.rules.steps import COLLECTION_CLOSING_STEPS
from tests.support.speedups.sampling import sample_cases
from tests.upgrades.conftest import IN_DEPTH, Released

TASKS = text(
    "SELECT d.key, t.element_id, count(*), count(t.ended_at) FROM bpm_task t"
    " JOIN bpm_process_definition d ON d.id = t.definition_id GROUP BY d.key, t.element_id"
)


@pytest.mark.parametrize("name", ["waits", "planning"])
@pytest.mark.parametrize("release", sample_cases(IN_DEPTH, "analytics", every=4), indirect=True)
def test_every_stored_task_is_counted_once(release, name, request):
    with closing(ProcessEngine.open(Released(release, "sqlite", request).load(name), migrate=True)) as engine:
        assert refresh(engine)
        assert refresh(engine, batches=0)
        with engine.reading() as read:
            stored = {(key, step): (count - ended, ended) for key, step, count, ended in read.session.execute(TASKS)}
            counted = {
                (key, step.element_id): (step.open, step.completed + step.timed_out + step.cancelled + step.paper)
                for key in visible_processes(read, Visibility("TH"))
                for step in step_report(read, Selection(key, Visibility("TH"))).steps
                if step.process_id == key
                and (step.kind is StepKind.TASK or (key, step.element_id) in COLLECTION_CLOSING_STEPS)
            }

    assert stored
    assert counted == stored
