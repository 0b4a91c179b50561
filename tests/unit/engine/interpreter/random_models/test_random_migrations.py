"""A migrated instance of a random model has the state that the target version would store, or can still complete."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Mapping
from random import Random

from hypothesis import HealthCheck, given, note, settings
from hypothesis import strategies as st

from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.interpreter.process import ProcessModel, build
from saanphaen.engine.migration.mapping import check, propose
from saanphaen.engine.migration.plan import TimeChoice
from saanphaen.engine.migration.state import Route, migrate
from tests.support.engine.bpmn import Builder
from tests.support.engine.builder_edits import with_a_branch_more, with_a_step_less, with_a_step_more
from tests.support.speedups.sampling import rounds
from tests.unit.engine.interpreter.driver import NOW
from tests.unit.engine.interpreter.random_models.drawing import draw
from tests.unit.engine.interpreter.random_models.random_blocks import Model
from tests.unit.engine.interpreter.random_models.stored_run import CONTEXT, Run, answer

BOUNDED = settings(
    max_examples=rounds(50, 150),
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.data_too_large, HealthCheck.large_base_example],
)
_IDS = re.compile(rb'\b(id|default|\w+Ref)="([^"]+)"')
_CHOSEN = re.compile(rb"activeElementsCollection='[^']*'")


def _route(run: Run, target: ProcessModel, places: Mapping[str, str]) -> Route:
    choices = dict.fromkeys(target.process.elements, TimeChoice.KEEP)
    began = defaultdict(lambda: NOW)
    return Route(run.model, target, places, choices, began, dict.fromkeys(run.entered, NOW), due={})


@BOUNDED
@given(st.randoms(use_true_random=True), st.integers(1, 45))
def test_a_run_under_other_names_is_stored_as_if_it_had_always_had_them(random: Random, size: int) -> None:
    model = Model(random, size)
    note(f"{model.body}")
    xml, variables = draw(model.body).builder.xml(), model.variables()
    old = build(read(xml, "old.bpmn").processes[0])
    names = {element_id: f"{element_id}_z" for element_id in old.process.elements}
    text = _IDS.sub(rb'\1="\2_z"', xml).replace(b'<bpmn:process id="p_z"', b'<bpmn:process id="p"')
    text = _CHOSEN.sub(lambda chosen: re.sub(rb'"(\w+)"', rb'"\1_z"', chosen[0]), text)
    new = build(read(text, "new.bpmn").processes[0])
    assert not check(old.process, new.process, names)
    run, twin = Run(old, variables, model.begins), Run(new, variables, model.begins and f"{model.begins}_z")

    for number in range(12):
        if run.ended:
            break
        moved = migrate(run.state, _route(run, new, names), CONTEXT)
        if moved.obstacles:
            assert {str(obstacle.code) for obstacle in moved.obstacles} == {"complex_gateway"}
        else:
            assert moved.change is not None
            assert {**run.parts, **moved.change.written} == twin.parts
            assert (moved.effects, moved.change.removed) == ([], ())
        choices = run.choices
        if choices and (not run.open or random.random() < 0.3):
            token, _element, options = random.choice(choices)
            chosen = random.choice(options)
            run.do(lambda process, token=token, chosen=chosen: process.activate(token, [chosen]))
            twin.do(lambda process, token=token, chosen=chosen: process.activate(token, [names[chosen]]))
            continue
        wait, values = random.choice(list(run.open)), answer(random, model, number)
        run.happen(wait, values)
        twin.happen(wait, values)


@BOUNDED
@given(
    st.randoms(use_true_random=True),
    st.integers(1, 30),
    st.sampled_from([with_a_step_more, with_a_branch_more, with_a_step_less]),
)
def test_who_may_go_over_comes_to_the_end_there(
    random: Random, size: int, edit: Callable[[Random, Builder], None]
) -> None:
    model = Model(random, size)
    note(f"{edit.__name__} {model.body}")
    old = build(read(draw(model.body).builder.xml(), "old.bpmn").processes[0])
    changed = draw(model.body).builder
    edit(random, changed)
    new = build(read(changed.xml(), "new.bpmn").processes[0])
    run = Run(old, model.variables(), model.begins)
    for number in range(random.randint(0, 8)):
        if not run.ended and run.open:
            run.happen(random.choice(list(run.open)), answer(random, model, number))
    if run.ended:
        return
    places = propose(old.process, new.process)
    moved = migrate(run.state, _route(run, new, places), CONTEXT)
    note(f"{[run.model.process.elements[wait.element_id].id for wait in run.open.values()]} {moved.obstacles}")
    if moved.obstacles:
        return
    run.go_over(new, moved)

    run.finish(random, model.closing())
