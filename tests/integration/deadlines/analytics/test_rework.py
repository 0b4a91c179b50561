"""Work is rework only if the process went back to it."""

import pytest

from tests.integration.deadlines.analytics.conftest import complete, steps
from tests.support.engine.bpmn import process


@pytest.fixture
def database_url(sqlite_url):
    return sqlite_url


def counts(engine):
    return {key: (step.returns, step.rework) for key, step in steps(engine).items() if step.returns or step.rework}


def test_each_occurrence_of_an_event_is_new_work(engine):
    flow = process("p").start().user_task("collect").end()
    flow.boundary("collect", "daily", interrupting=False, signal="next").user_task("remind").end("reminded")
    inside = flow.inner().start("formed", interrupting=False, signal="next").user_task("review", each="=[1, 2]")
    engine.deploy(flow.sub("bundle", inside.user_task("decide").end("over"), event=True).file())
    engine.start("p")
    for at_once in (1, 2):
        for _ in range(at_once):
            engine.broadcast("next")
            engine.run_due()
        for step in ("remind", "review", "review", "decide") * at_once:
            complete(engine, step)

    assert counts(engine) == {}


@pytest.mark.parametrize("order", [{}, {"sequential": "true"}])
def test_a_second_round_of_calls_is_rework(engine, order):
    engine.deploy(process("inner").start().user_task("reply").end().file())
    flow = process("p").start().call("ask", "inner", each="=[1, 2]", **order).user_task("review").exclusive("decided")
    engine.deploy(flow.flow_if("=again").to("ask").at("decided").otherwise().end().file())
    engine.start("p")
    for again in (True, False):
        for step in ("reply", "reply", "review"):
            engine.run_due()
            complete(engine, step, days=1, again=again)

    assert counts(engine) == {"ask": (0, 2), "reply": (0, 2), "review": (1, 1)}


def test_the_reviewer_returns_work_although_its_author_could_withdraw(engine):
    flow = process("p").start().user_task("review").exclusive("decided").flow_if("=again").user_task("amend")
    flow.exclusive("amended").flow_if("=again").to("review").at("amended").otherwise().end("withdrawn")
    engine.deploy(flow.at("decided").otherwise().end().file())
    engine.start("p")
    complete(engine, "review", again=True, outcome="return")
    complete(engine, "amend")

    assert counts(engine) == {"review": (1, 1), "amend": (0, 1)}


def test_every_correction_is_rework_but_the_steps_after_approval_are_not(engine):
    flow = process("p").start().user_task("review").exclusive("decided").flow_if("=again").user_task("amend")
    flow.user_task("proofread").to("review").at("decided").otherwise().user_task("sign").exclusive("signed")
    engine.deploy(flow.flow_if("=again").to("amend").at("signed").otherwise().end().file())
    engine.start("p")
    complete(engine, "review", again=True)
    for step, days in (("amend", 2), ("proofread", 1), ("review", 1), ("sign", 3)):
        complete(engine, step, days, again=False)

    days = {key: step.rework_days for key, step in steps(engine).items()}
    assert days == {"amend": 2, "proofread": 1, "review": 1, "sign": 0}
