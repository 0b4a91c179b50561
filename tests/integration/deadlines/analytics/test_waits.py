"""Analytics of tasks that time out, and of loops that only repeat a wait."""

import pytest

from saanphaen.workflows.deadlines.analytics import Spread, event_log, step_cases
from tests.integration.deadlines.analytics.conftest import ask, complete, steps
from tests.support.engine.bpmn import process


def wait(engine, days):
    engine.clock.advance(days=days)
    engine.run_due()


@pytest.mark.parametrize("is_called", [False, True])
def test_a_task_that_timed_out_is_unfinished_at_that_age(engine, is_called):
    engine.deploy(process("inner").start().user_task("reply").end().file())
    flow = process("p").start()
    flow = flow.call("ask", "inner") if is_called else flow.user_task("reply")
    engine.deploy(flow.end().boundary("ask" if is_called else "reply", "late", timer="P14D").end("over").file())
    started = [engine.start("p") for _ in range(4)]
    engine.cancel(started[0].id, reason="mistake")
    complete(engine, "reply", days=1)
    engine.claim(engine.tasks()[0].id, "somchai")
    wait(engine, 13)
    wait(engine, 30)

    found = steps(engine)

    for step in found.values():
        assert step.total == Spread(3, 10, 10, median_at_least=True, p90_at_least=True)
        assert (step.completed, step.open, step.timed_out, step.cancelled) == (1, 0, 2, 1)
    assert (found["reply"].waiting.median, found["reply"].working.count) == (1, 2)
    rows = ask(engine, step_cases, found["reply"].process_id, "reply").rows
    assert [(row.waiting_days, row.working_days) for row in rows] == [(1, 9), (10, None), (1, 0)]
    assert ask(engine, lambda *given: "".join(event_log(*given)), "csv").count(",complete,") == len(found)


@pytest.mark.parametrize(("gives_work", "expected"), [(False, (1, 0)), (True, (1, 3))])
def test_a_loop_that_only_waits_again_is_one_execution(engine, gives_work, expected):
    flow = process("p").start().catch("pause", timer="P1D").exclusive("ready").flow_if("=again")
    if gives_work:
        flow.parallel("fork").user_task("note").end("noted").at("fork")
    engine.deploy(flow.to("pause").at("ready").otherwise().end().file())
    engine.start("p", {"again": True})
    for _ in range(3):
        wait(engine, 1)

    pause = steps(engine)["pause"]

    assert (pause.open, pause.completed) == expected
    assert pause.total.median == (1 if gives_work else 3)
