"""The migration preview is true: migrate a random instance, play it on, and compare."""

from __future__ import annotations

import copy
from collections import Counter, defaultdict
from itertools import count
from random import Random

from saanphaen.engine import StepOutlook
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.interpreter.process import LoadedProcess, build
from saanphaen.engine.migration.mapping import propose
from saanphaen.engine.migration.plan import TimeChoice
from saanphaen.engine.migration.state import Route, migrate
from saanphaen.engine.migration.step_changes import step_changes
from saanphaen.engine.migration.version_analysis import VersionAnalysis
from tests.support.engine.bpmn import process
from tests.support.engine.builder_edits import with_a_branch_more, with_a_step_less, with_a_step_more
from tests.support.speedups.sampling import rounds
from tests.unit.engine.interpreter.driver import NOW
from tests.unit.engine.interpreter.random_models.drawing import draw
from tests.unit.engine.interpreter.random_models.random_blocks import Model
from tests.unit.engine.interpreter.random_models.stored_run import CONTEXT, Run, answer

REACHED = {StepOutlook.WILL: {True}, StepOutlook.MAY: {True, False}, StepOutlook.IF_RETURNED: {True, False}}
"""Whether the possible futures reach a step. For the other outlooks, none does."""


def _model(builder):
    return build(read(builder.xml(), "p.bpmn").processes[0])


def _copy(run):
    other = copy.copy(run)
    other.parts, other.open, other.entered = dict(run.parts), dict(run.open), []
    return other


def _migrated(run, new, renamed=()):
    """Return a migrated copy of a run with its preview, or None if it cannot be migrated."""
    if run.ended:
        return None
    places = propose(run.model.process, new.process) | dict(renamed)
    times = dict.fromkeys(new.process.elements, TimeChoice.KEEP)
    route = Route(run.model, new, places, times, defaultdict(lambda: NOW), dict.fromkeys(run.entered, NOW), due={})
    moved = migrate(run.state, route, CONTEXT)
    if moved.obstacles:
        return None
    versions = [VersionAnalysis(one.process, {}.__getitem__, lambda _call: None) for one in (run.model, new)]
    other = _copy(run)
    other.go_over(new, moved)
    return other, {one.element_id: one.outlook for one in step_changes(*versions, places, moved)}


def _diagram(seed, steps):
    """Draw random nested blocks. `steps` names the task of a numbered slot; other slots stay empty."""
    random, ids, slots = Random(seed), count(), count()

    def task(built, key):
        return built.user_task(key, outputs={f"{key}_said": "= said"})

    def block(built, depth):
        if name := steps.get(next(slots)):
            task(built, name)
        key = f"n{next(ids)}"
        kind = random.choice(["choice", "settled", "loop", "parallel", "sub", "timer"]) if depth else "task"
        if kind == "task":
            task(built, key)
        elif kind == "sub":
            built.sub(key, block(built.inner().start(f"{key}_s"), depth - 1).end(f"{key}_e"))
        elif kind == "loop":
            task(block(task(built, key), depth - 1), f"back{key}").exclusive(f"{key}_x")
            built.flow_if(f"= back{key}_said").to(key).at(f"{key}_x").otherwise().task(f"{key}_j")
        elif kind == "timer":
            task(built, key).exclusive(f"{key}_j").boundary(key, f"{key}_t", timer="P1D")
            block(built, depth - 1).to(f"{key}_j").at(f"{key}_j")
        elif kind == "parallel":
            block(built.parallel(key), depth - 1).parallel(f"{key}_j")
            block(built.at(key), 0).to(f"{key}_j").at(f"{key}_j")
        else:
            condition = f"= {key}_said" if kind == "choice" else f"= amount > {random.choice([1, 9])}"
            block(task(built, key).exclusive(f"{key}_x").flow_if(condition), depth - 1).exclusive(f"{key}_j")
            block(built.at(f"{key}_x").otherwise(), 0).to(f"{key}_j").at(f"{key}_j")
        return built

    return _model(block(block(process("p").start(), 2), 2).end()), next(slots)


def _futures(run, watched, *, returns=True):
    """Play every order and every answer, and return the sets of watched steps with which the run can end."""
    found, seen, queue = set(), set(), [(run, frozenset())]
    for before, reached in queue:
        for wait in before.open.values():
            for said in (False, True) if returns or not wait.element_id.startswith("back") else (False,):
                after = _copy(before)
                after.happen(wait.id, {"said": said})
                now = reached | watched.intersection(after.entered)
                if after.ended:
                    found.add(now)
                    continue
                tokens = LoadedProcess.load(after.model, after.state, CONTEXT).tokens()
                if (key := (now, *sorted(token[1] for token in tokens))) not in seen:
                    seen.add(key)
                    queue.append((after, now))
    return found


def test_the_preview_equals_the_result_of_playing_every_future():
    outlooks = Counter()
    for seed in range(rounds(80, 300)):
        random = Random(-seed)
        new_at, gone_at, from_, to, mapped = random.sample(range(_diagram(seed, {})[1]), 5)
        old, _ = _diagram(seed, {gone_at: "gone", from_: "moved", mapped: "old_name"})
        new, _ = _diagram(seed, {new_at: "new", to: "moved", mapped: "new_name"})
        run = Run(old, {"amount": 5}, None)
        for _ in range(random.randrange(7)):
            if not run.ended:
                run.happen(random.choice(list(run.open)), {"said": random.random() < 0.5})
        if (found := _migrated(run, new, {"old_name": "new_name"})) is None:
            continue
        moved, preview = found
        watched = {"new", "gone", "moved"}
        stayed, futures = _futures(run, watched), _futures(moved, watched)

        assert "new" in preview, seed
        if all(wait.element_id != "moved" for wait in run.open.values()):
            assert preview.keys() <= {"new", "gone", "moved"}, seed
        for step in watched:
            was, now = ({step in future for future in ends} for ends in (stayed, futures))
            if step not in preview:
                assert was == now or (step in run.entered and {True} not in (was, now)), (seed, step)
                continue
            outlooks[preview[step]] += 1
            assert now == REACHED.get(preview[step], {False}), (seed, step, preview)
            if preview[step] is StepOutlook.LOST:
                assert True in was, (seed, step)
            if preview[step] is StepOutlook.IF_RETURNED:
                assert _futures(moved, {step}, returns=False) == {frozenset()}, (seed, step)
    assert outlooks.keys() == set(StepOutlook)


def test_no_future_contradicts_the_preview_with_any_kind_of_element():
    outlooks = Counter()
    for seed in range(rounds(120, 500)):
        random = Random(seed)
        model = Model(random, random.randint(3, 25))
        changed = draw(model.body).builder
        edit = random.choice([with_a_step_more, with_a_step_more, with_a_branch_more, with_a_step_less])
        edit(random, changed)
        run = Run(_model(draw(model.body).builder), model.variables(), model.begins)
        _play(run, random, model, random.randrange(6))
        if (found := _migrated(run, _model(changed))) is None:
            continue
        moved, preview = found
        outlooks.update(preview.values())
        for _ in range(4):
            future = _copy(moved)
            if edit is not with_a_step_less:  # repeating a loop that has lost its only task would never end
                _play(future, random, model, 12)
            future.finish(random, model.closing())
            for step, outlook in preview.items():
                assert (step in future.entered) in REACHED.get(outlook, {False}), (seed, step, outlook)
    assert outlooks.keys() >= {StepOutlook.WILL, StepOutlook.MAY, StepOutlook.PASSED, StepOutlook.LOST}


def _play(run, random, model, actions):
    for number in range(actions):
        if run.open and not run.ended:
            run.happen(random.choice(list(run.open)), answer(random, model, number))
