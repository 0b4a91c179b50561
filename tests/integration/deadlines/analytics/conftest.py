"""History is written by a plain engine, which knows nothing of plans or analytics."""

from contextlib import closing

import pytest

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.deadlines.analytics import Selection, refresh, step_report
from saanphaen.workflows.plans.access.visibility import Visibility
from tests.support.clock import ManualClock
from tests.support.engine.bpmn import process

MONDAY = "2026-02-02T09:00:00+07:00"  # February 2026 has no national holiday.
NATIONAL = Visibility("TH")


@pytest.fixture
def engine(database_url):
    with closing(ProcessEngine.open(database_url, clock=ManualClock(MONDAY))) as opened:
        yield opened


def review(key="p", name=None):
    flow = process(key).start().user_task("write", name=name).user_task("review").exclusive("decided")
    return flow.flow_if("=again = true").to("write").at("decided").otherwise().user_task("file").end().file()


def ask(engine, query, *arguments, process_id="p", visibility=NATIONAL, options=None, **filters):
    refresh(engine)
    with engine.reading() as read:
        return query(read, Selection(process_id, visibility, **filters), *arguments, **(options or {}))


def steps(engine, **filters):
    return {step.element_id: step for step in ask(engine, step_report, **filters).steps}


def complete(engine, element_id, days=0, **variables):
    engine.clock.advance(days=days)
    return engine.complete(engine.tasks(element_id=element_id)[0].id, variables, "somchai")
