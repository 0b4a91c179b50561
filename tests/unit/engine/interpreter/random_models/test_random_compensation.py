"""In random processes, compensation runs once and in reverse order across scopes, multi-instances and loops.

The order is worked out from what the drawing says and from the order in which the work was done; the engine has no say.
"""

from __future__ import annotations

from random import Random
from typing import Any

from hypothesis import HealthCheck, given, note, settings
from hypothesis import strategies as st

from saanphaen.engine.interpreter.contract import ElementEntered, ElementLeft
from tests.support.engine.bpmn import Builder, process
from tests.support.speedups.sampling import rounds
from tests.unit.engine.interpreter.driver import Driver

Record = tuple[str, list[Any]]  # of a task: what undoes it; of a sub-process: what is inside
PARTS = (
    "parts of "  # before the id of a sub-process that was called off: what was completed in it is undone, not the whole
)
PLACE = "place of "  # before the id of an activity beside which an event has begun something: it is undone after that


class UndoneModel:
    """Tasks, sub-processes, branches side by side and rounds; some can be undone, in one way or another."""

    def __init__(self, random: Random, size: int, *, transaction: bool) -> None:
        self.random = random
        self.left = size
        self.number = 0
        self.scope: dict[str, str] = {}  # of tasks and sub-processes that are done
        self.undone_by: dict[str, str] = {}  # tasks, by what they undo
        self.own: dict[str, str] = {}  # tasks in compensation event sub-processes, by the sub-process
        self.rest: set[str] = set()  # sub-processes whose own handler undoes the parts, too
        self.bodies: dict[str, int] = {}
        self.limits: dict[str, str] = {}  # timers by sub-process that they end
        self.beside: dict[str, str] = {}  # activities, by timers that begin a task beside them
        self.builder = process("p").start()
        if transaction:
            inner = self.builder.inner().start("in")
            self._work(inner, "tx")
            inner.end("end", cancel="yes")
            inner.sub("off", inner.inner().start("stop", signal="stop").end("stopped", cancel="yes"), event=True)
            self.builder.sub("tx", inner, transaction=True).end("never")
            self.builder.boundary("tx", "cancelled", cancel="yes").end("gone")
        else:
            self._work(self.builder, "")
            self.builder.throw("undo", compensate="").user_task("after").end("gone")

    def _id(self, kind: str) -> str:
        self.number += 1
        return f"{kind}{self.number}"

    def _work(self, to: Builder, scope: str) -> None:
        for _ in range(self.random.randint(1, 3)):
            if self.left <= 0:
                break
            self.left -= 1
            kind = self.random.choice(("task", "task", "sub", "fork"))
            if kind == "fork":
                self._fork(to, scope)
            else:
                self._activity(to, scope, kind)

    def _fork(self, to: Builder, scope: str) -> None:
        fork, join = self._id("fork"), self._id("join")
        to.parallel(fork)
        for number in range(2):
            to.at(fork)
            self._work(to, scope)
            to.to(join) if number else to.parallel(join)
        to.at(join)

    def _activity(self, to: Builder, scope: str, kind: str) -> None:
        key = self._id(kind)
        self.scope[key] = scope
        many: dict[str, str] = {}
        if self.random.random() < 0.2:
            self.bodies[key] = self.random.randint(1, 3)
            many = {"each": f"= 1..{self.bodies[key]}".replace("= ", "= for i in ") + " return i", "sequential": "yes"}
        if kind == "task":
            to.user_task(key, **many)
        else:
            inner = to.inner().start(self._id("start"))
            self._work(inner, key)
            inner.end(self._id("end"))
            if self.random.random() < 0.3:
                self._own_handler(inner, key)
            to.sub(key, inner, **many)
            if self.random.random() < 0.2 and not many:
                self.limits[key] = self._id("late")
                meet = self._id("meet")
                to.exclusive(meet).boundary(key, self.limits[key], timer="PT1H").to(meet)
        if self.random.random() < 0.2 and not many:
            self._beside(to, scope, key)
        if self.random.random() < (0.7 if kind == "task" else 0.2):
            self.undone_by[key] = f"un_{key}"
            cursor = to.cursor
            to.apart().user_task(f"un_{key}").undo(key, f"un_{key}").at(cursor)

    def _beside(self, to: Builder, scope: str, host: str) -> None:
        cursor, event, task = to.cursor, self._id("beside"), self._id("task")
        self.beside[event], self.scope[task], self.undone_by[task] = host, scope, f"un_{task}"
        to.boundary(host, event, interrupting=False, timer="PT1H").user_task(task).end(self._id("end"))
        to.apart().user_task(f"un_{task}").undo(task, f"un_{task}").at(cursor)

    def _own_handler(self, inner: Builder, key: str) -> None:
        cursor = inner.cursor
        self.own[key] = f"own_{key}"
        handler = inner.inner().start(self._id("on"), compensate="").user_task(self.own[key])
        if self.random.random() < 0.5:
            self.rest.add(key)
            handler.throw(self._id("rest"), compensate="")
        inner.sub(self._id("esp"), handler.end(self._id("end")), event=True).at(cursor)

    # -- what is expected ---------------------------------------------------------------------------------------------

    def records(self, effects: list[Any], until: int) -> list[Record]:
        """Work out what there is to undo in the outermost scope, from who left in which order; `until` it was called off."""
        found: dict[str, list[Record]] = {}
        bodies: dict[str, int] = {}
        held: dict[str, list[Record]] = {}  # of bodies, until the whole is over
        for number, effect in enumerate(effects):
            if isinstance(effect, ElementEntered) and effect.element_id in self.beside:
                host = self.beside[effect.element_id]
                found.setdefault(self.scope[host], []).append((f"{PLACE}{host}", []))
            if not isinstance(effect, ElementLeft) or effect.element_id not in self.scope:
                continue
            key = effect.element_id
            inside = found.pop(key, [])
            around = found.setdefault(self.scope[key], [])
            if effect.cancelled:
                if number >= until:
                    around += [*held.pop(key, []), (f"{PARTS}{key}", inside)]
                continue
            if key in self.bodies:
                bodies[key] = bodies.get(key, 0) + 1
                is_task = key.startswith("task")  # undone at once, sub-processes one by one
                if bodies[key] > self.bodies[key]:  # the whole
                    around.extend(held.pop(key, []))
                    del bodies[key]
                    if not is_task:
                        continue
                elif is_task:
                    continue
                else:
                    around = held.setdefault(key, [])
            if key in self.undone_by:
                place(around, key, (self.undone_by[key], []))
            elif inside or key in self.own:
                place(around, key, (key, inside))
        return found.get("tx" if "cancelled" in self.builder.xml().decode() else "", [])

    def order(self, records: list[Record]) -> list[str]:
        """List the tasks that undo, in the order in which they come."""
        found: list[str] = []
        for key, inside in reversed(records):
            if key.startswith(PLACE):
                continue
            if key.startswith(PARTS):
                found += self.order(inside)
            elif key not in self.scope:
                found.append(key)
            elif key in self.own:
                found += [self.own[key], *(self.order(inside) if key in self.rest else [])]
            else:
                found += self.order(inside)
        return found


def place(records: list[Record], key: str, record: Record) -> None:
    """Add the record of an activity at its place, if there is one."""
    places = [at for at, (name, _) in enumerate(records) if name == f"{PLACE}{key}"]
    if places:
        records[places[-1]] = record
    else:
        records.append(record)


@settings(max_examples=rounds(50, 120), deadline=None, suppress_health_check=list(HealthCheck))
@given(st.randoms(use_true_random=True), st.integers(1, 14), st.booleans())
def test_the_last_that_was_completed_is_undone_first(random: Random, size: int, transaction: bool) -> None:
    model = UndoneModel(random, size, transaction=transaction)
    note(model.builder.xml().decode())
    run = Driver(model.builder)
    events = {*model.limits.values(), *model.beside}
    begun = {flow.target.element.id for event in model.beside for flow in run.model.specs[event].flows}
    while forward := [wait for wait in run.waits if wait in model.scope or wait in events]:
        timers = [wait for wait in forward if wait in events]
        tasks = [wait for wait in forward if wait in begun] or [wait for wait in forward if wait in model.scope]
        late = bool(timers) and not begun.intersection(tasks) and (not tasks or random.random() < 0.2)
        key = random.choice(timers if late else tasks)
        run.fire(key) if late else run.complete(key, nth=random.randrange(run.waits.count(key)))
    before = len(run.effects)
    expected = model.order(model.records(run.effects[:before], before))
    for key in expected:
        assert run.waits == [key]
        run.complete(key)

    if transaction:
        assert run.visited[-2:] == ["cancelled", "gone"]
        assert run.ended is not None
    else:
        assert run.waits == ["after"]
        assert run.complete("after").ended


@settings(max_examples=rounds(50, 120), deadline=None, suppress_health_check=list(HealthCheck))
@given(st.randoms(use_true_random=True), st.integers(1, 14))
def test_a_transaction_that_is_called_off_midway_undoes_all_that_was_completed_in_it(random: Random, size: int) -> None:
    model = UndoneModel(random, size, transaction=True)
    note(model.builder.xml().decode())
    run = Driver(model.builder)
    for _ in range(random.randint(0, size)):
        tasks = [wait for wait in run.waits if wait in model.scope]
        timers = [wait for wait in run.waits if wait in model.beside or wait in model.limits.values()]
        if tasks and (not timers or random.random() < 0.8):
            run.complete(random.choice(tasks))
        elif timers:
            run.fire(random.choice(timers))
    before = len(run.effects)
    if "stop" in run.waits:
        run.fire("stop")
    expected = model.order(model.records(run.effects, before))
    undone = []
    while run.waits:
        undone += run.waits
        run.complete(run.waits[0])

    assert sorted(undone) == sorted(expected)
    assert run.visited[-2:] == ["cancelled", "gone"]
