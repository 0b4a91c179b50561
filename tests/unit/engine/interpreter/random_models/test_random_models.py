"""Random block-structured models match the reference implementation, however often their state is stored."""

from __future__ import annotations

from collections import Counter
from random import Random
from typing import Any

from hypothesis import HealthCheck, given, note, settings
from hypothesis import strategies as st

from tests.support.speedups.sampling import rounds
from tests.unit.engine.interpreter.driver import Driver
from tests.unit.engine.interpreter.failing_scripts import Patient
from tests.unit.engine.interpreter.random_models.choosing import Choosing
from tests.unit.engine.interpreter.random_models.drawing import Drawing, draw
from tests.unit.engine.interpreter.random_models.random_blocks import Model
from tests.unit.engine.interpreter.random_models.reference import Reference, Wait

RANDOM = st.randoms(use_true_random=True)  # by seed: drawn value by value the models would be small and alike
SIZE = st.integers(1, 45)
BOUNDED = settings(
    max_examples=rounds(100, 300),
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.data_too_large, HealthCheck.large_base_example],
)


@BOUNDED
@given(RANDOM, SIZE)
def test_every_block_model_runs_as_the_standard_says_however_it_is_stored(random: Random, size: int) -> None:
    model = Model(random, size)
    note(f"{model.body}")
    drawing, variables = draw(model.body), model.variables()
    note(f"{variables}")
    expected = Reference(model.body, variables, model.first)
    run = Driver(drawing.builder, variables, start_element_id=model.begins)
    _compare(run, expected)

    for step in range(200):
        closing = step >= 12
        wait = _choose(random, expected, closing=closing)
        if wait is None:
            break
        if isinstance(wait, Choosing):
            chosen = _begin(random, wait)
            note(f"{wait.block.id} {wait.path} {chosen}")
            run.activate(_token_of(run, drawing, wait), *chosen)
            _compare(run, expected)
            continue
        submitted: dict[str, Any] = {f"v_{wait.element}": step, f"res_{wait.element}": step}
        submitted |= model.closing() if closing else _some_of(random, model.decisions())
        note(f"{wait.element} {wait.path} {submitted}")
        _act(run, drawing, wait, submitted)
        wait.happen(submitted)
        _compare(run, expected)

    assert expected.ended


def _some_of(random: Random, values: dict[str, bool]) -> dict[str, bool]:
    return {name: value for name, value in values.items() if random.random() < 0.5}


def _choose(random: Random, expected: Reference, *, closing: bool) -> Wait | Choosing | None:
    waits = [wait for wait in expected.waits if not (closing and wait.is_boundary)]
    choices = [one for one in expected.choices if one.free]
    if choices and (not waits or (not closing and random.random() < 0.3)):
        return random.choice(choices)
    assert waits or expected.ended
    return random.choice(waits) if waits else None


def _begin(random: Random, one: Choosing) -> list[str]:
    """Choose what begins in an ad-hoc sub-process, and begin it in the reference."""
    most = 1 if one.block.sequential else len(one.free)
    numbers = random.sample(one.free, random.randint(1, most))
    names = [one.options[number] for number in numbers]
    one.begin(numbers)
    return names


def _token_of(run: Driver, drawing: Drawing, one: Choosing) -> str:
    """Find the engine's ad-hoc sub-process in the same bodies."""
    names = drawing.items[one.block.id]

    def look(process: Any) -> list[str]:
        found = [token for token, element, _ in process.choices() if element == one.block.id]
        scopes = [process._instance.find(token).scope for token in found]
        return [t for t, scope in zip(found, scopes, strict=True) if tuple(map(scope.get, names)) == one.path]

    return run.look(look)[0]


def _act(run: Driver, drawing: Drawing, wait: Wait, submitted: dict[str, Any]) -> None:
    """Do it to the engine's wait of the same element in the same bodies."""
    found = [one for one in run.open.values() if one.element_id == wait.element]
    names = drawing.items.get(wait.element, ())
    paths = []
    for one in found:
        seen = run.look(lambda process, one=one: process.variables(one.id, one.part)) if names else {}
        paths.append((one.kind, tuple(seen[name] for name in names)))
    nth = paths.index((wait.kind, wait.path if names else ()))
    act = run.complete if found[nth].kind == "user_task" else run.fire
    act(wait.element, submitted, nth=nth)


def _compare(run: Driver, expected: Reference) -> None:
    waits = Counter((wait.element, wait.kind) for wait in expected.waits)
    assert Counter((wait.element_id, str(wait.kind)) for wait in run.open.values()) == waits
    if expected.choosing:
        choices = sorted((one.block.id, one.options) for one in expected.choices)
        assert sorted((element, options) for _, element, options in run.choices) == choices
    assert Counter(run.visited) == +expected.visits
    assert (run.ended is not None) == expected.ended
    assert run.variables == expected.frame.values


@BOUNDED
@given(RANDOM, SIZE)
def test_what_fails_and_is_repaired_goes_on_as_if_it_had_not_failed(random: Random, size: int) -> None:
    model = Model(random, size)
    note(f"{model.body}")
    drawing, variables = draw(model.body), model.variables()
    expected = Reference(model.body, variables, model.first)
    run = Patient(drawing, dict(variables), model.begins)

    for step in range(200):
        closing = step >= 12
        wait = _choose(random, expected, closing=closing)
        if wait is None:
            break
        if isinstance(wait, Choosing):
            run.begin(wait, _begin(random, wait))
            continue
        submitted: dict[str, Any] = {f"v_{wait.element}": step}
        submitted |= model.closing() if closing else _some_of(random, model.decisions())
        run.broken = frozenset(name.removeprefix("n_") for name in model.counters if random.random() < 0.6)
        note(f"{wait.element} {wait.path} {submitted} {sorted(run.broken)}")
        run.act(wait, submitted)
        run.repair()
        wait.happen(submitted)
        assert run.parked == ()
        assert Counter(one.element_id for one in run.open.values()) == Counter(one.element for one in expected.waits)
        assert run.visited == +expected.visits
        assert run.ended == expected.ended
        assert run.variables == expected.frame.values
