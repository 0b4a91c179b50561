"""After any accepted repair, an instance of a random model can be stored and completed."""

from __future__ import annotations

from random import Random

from hypothesis import HealthCheck, event, given, note, settings
from hypothesis import strategies as st

from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.interpreter.contract import StepFailed
from saanphaen.engine.interpreter.process import LoadedProcess, build
from saanphaen.engine.repair.plan import RepairAct, RepairStep
from saanphaen.engine.repair.process import Refused, RepairedProcess, RepairTimings
from tests.support.speedups.sampling import rounds
from tests.unit.engine.interpreter.random_models.drawing import draw
from tests.unit.engine.interpreter.random_models.random_blocks import Model
from tests.unit.engine.interpreter.random_models.stored_run import CONTEXT, Run, answer


@settings(
    max_examples=rounds(50, 150),
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.data_too_large, HealthCheck.large_base_example],
)
@given(st.randoms(use_true_random=True), st.integers(1, 30))
def test_after_an_accepted_repair_a_run_comes_to_its_end(random: Random, size: int) -> None:
    model = Model(random, size)
    note(f"{model.body}")
    run = Run(build(read(draw(model.body).builder.xml(), "p.bpmn").processes[0]), model.variables(), model.begins)
    for number in range(random.randint(0, 8)):
        if not run.ended and run.open:
            run.happen(random.choice(list(run.open)), answer(random, model, number))
    for _ in range(10):
        if run.ended:
            return
        step = _some_step(random, run)
        try:
            run.do(
                lambda process, step=step: process.repair([step], RepairTimings(), frozenset(run.entered)),
                RepairedProcess,
            )
        except (Refused, StepFailed) as refused:
            event(f"{step.act}: {refused}" if isinstance(refused, StepFailed) else f"{step.act}: refused")
            continue
        event(f"{step.act}: done")
        note(f"{step}")
        if not run.ended:
            stored = LoadedProcess.load(run.model, run.state, CONTEXT)
            stored.tokens()  # loads every part
            assert stored.change().written == {}, "what is loaded is what was stored"
    run.finish(random, model.closing())


def _some_step(random: Random, run: Run) -> RepairStep:
    tokens = [token for token, _element, _kind in LoadedProcess.load(run.model, run.state, CONTEXT).tokens()]
    some = tuple(random.sample(tokens, random.randint(1, min(3, len(tokens)))))
    act = random.choice([RepairAct.MOVE, RepairAct.REPEAT, RepairAct.SKIP, RepairAct.DROP])
    return RepairStep(act, some, random.choice([*run.entered, *run.model.process.elements]))
