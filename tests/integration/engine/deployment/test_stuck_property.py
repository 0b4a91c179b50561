"""The search for stuck paths agrees with the real engine on seeded random diagrams."""

from __future__ import annotations

import itertools
import os
import random

from tests.support.engine.bpmn import process
from tests.support.engine.stuck_paths import FORMS, strict_engine, stuck_in
from tests.support.engine.unchecked import deploy_unchecked

SEEDS = range(int(os.environ.get("STUCK_SEEDS", "40")))
OUTCOMES = ("yes", "no", "later")
INCIDENTS = {"join_never_fires": "dead_join", "case_missing": "no_flow"}


class Diagram:
    """Nested blocks. A faulty block may be harmless, because its gateway can reuse an earlier answer."""

    def __init__(self, seed):
        self.random, self.numbers = random.Random(seed), itertools.count()
        self.key, self.files, self.events, self.faults = f"p{seed}", dict(FORMS), {}, 0
        built = process(self.key).start()
        self.sequence(built, 2, [])
        self.files |= built.end().file()

    def name(self):
        return f"{self.key}_{next(self.numbers)}"

    def is_faulty(self):
        faulty = self.random.random() < 0.15
        self.faults += faulty
        return faulty

    def join(self, built, right):
        getattr(built, "parallel" if self.is_faulty() else right)(name := self.name())
        return name

    def sequence(self, built, depth, known):
        known = list(known)
        for _ in range(self.random.randint(1, 2) if depth else 1):
            blocks = [self.split, self.split, self.correlated, self.loop, self.boundary, self.sub, self.call]
            self.random.choice(blocks if depth else [self.ask])(built, depth - 1, known)

    def ask(self, built, _depth, known):
        known.append(name := self.name())
        built.user_task(name, form="three", outputs={name: "=outcome"})
        return name

    def answer(self, built, known):
        return self.random.choice(known) if known and self.random.random() < 0.7 else self.ask(built, 0, known)

    def split(self, built, depth, known):
        answer, kind = self.answer(built, known), self.random.choice(["exclusive", "inclusive", "parallel"])
        one, other = self.random.sample(OUTCOMES, 2)
        second = f'= "{other}"' if self.is_faulty() else f'!= "{other}"'
        getattr(built, kind)(split := self.name())
        join = self.join(built.apart(), kind)
        for test in (f'!= "{one}"', second):
            built.at(split)
            self.sequence(built if kind == "parallel" else built.flow_if(f"={answer} {test}"), depth, known)
            built.to(join)
        built.at(join)

    def correlated(self, built, _depth, known):
        """Two parallel branches that both go to the first join, or both to the second."""
        answer, (split, first, second, merge) = self.answer(built, known), (self.name() for _ in range(4))
        built.parallel(split).apart().parallel(first).exclusive(merge).apart().parallel(second).to(merge)
        for test in ('= "yes"', '!= "no"' if self.is_faulty() else 'in ("yes")'):
            built.at(split).exclusive(gateway := self.name()).flow_if(f"={answer} {test}").to(first)
            built.at(gateway).otherwise().to(second)
        built.at(merge)

    def loop(self, built, depth, known):
        again = self.join(built, "exclusive")
        self.sequence(built, depth, known)
        answer = self.ask(built, 0, known)
        built.exclusive(gateway := self.name()).flow_if(f'={answer} = "later"').to(again)
        built.at(gateway).otherwise().task(self.name())

    def boundary(self, built, depth, known):
        host, event, interrupting = self.name(), self.name(), self.random.random() < 0.5
        self.events[host] = event
        join = self.join(built.user_task(host, form="plain"), "exclusive" if interrupting else "inclusive")
        self.sequence(built.boundary(host, event, interrupting=interrupting, signal=event), depth, known)
        built.to(join).at(join)

    def sub(self, built, depth, known):
        self.sequence(inner := built.inner().start(self.name()), depth, known)
        built.sub(self.name(), inner.end(self.name()))

    def call(self, built, depth, known):
        self.sequence(child := process(key := self.name()).start(), depth, known)
        answer = self.ask(child, 0, known)
        self.files |= child.end().file()
        built.call(self.name(), key, outputs={answer: f"={answer}"})


def play(engine, diagram, path=()):
    """Follow a path, then act at random. Return the incidents, or nothing if the instance completes."""
    key, fired, chance = diagram.name(), set(), diagram.random
    run = engine.start(diagram.key, business_key=key)
    for step in path:
        if step.kind == "boundaryEvent":
            fired.update(one.id for one in engine.tasks() if diagram.events.get(one.element_id) == step.element_id)
            engine.broadcast(step.element_id)
        elif step.kind == "userTask" and step.flows:
            task = engine.tasks(element_id=step.element_id)[0]
            engine.complete(task.id, {"outcome": "yes"} | {one.key: one.value for one in step.answers})
    while (tasks := engine.tasks()) and (path or not engine.incidents()):
        task = chance.choice(tasks)
        if task.element_id in diagram.events and task.id not in fired and not path and chance.random() < 0.5:
            fired.add(task.id)
            engine.broadcast(diagram.events[task.element_id])
        else:
            engine.complete(task.id, {"outcome": chance.choice(OUTCOMES)})
    incidents = {(one.code, one.element_id) for one in engine.incidents()}
    assert (engine.instance(run.id).state == "completed") == (not incidents)
    if incidents:
        engine.cancel(run.id, reason="stuck")
    return incidents


def test_every_reported_path_strands_an_instance_and_accepted_diagrams_complete():
    refused = 0
    for seed in SEEDS:
        diagram = Diagram(seed)
        with strict_engine() as engine:
            found = stuck_in(engine, diagram.files)
            deploy_unchecked(engine, diagram.files)
            assert diagram.faults or not found, seed
            for problem in found:
                assert problem.path[0].process_id == diagram.key, seed
                incidents = play(engine, diagram, problem.path)
                assert incidents, seed
                assert len(found) > 1 or INCIDENTS[problem.rule] in dict(incidents), seed
            for _ in range(0 if found else 8 if diagram.faults else 1):
                assert not play(engine, diagram), seed
        refused += bool(found)
    assert len(SEEDS) / 5 < refused < len(SEEDS) * 4 / 5
