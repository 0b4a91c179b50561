"""The reference implementation of multi-instance activities and standard loops."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from tests.unit.engine.interpreter.random_models.blocks import Again, Many, Sub, Task
from tests.unit.engine.interpreter.random_models.reference_state import Activity, Frame, GoOn, Scope

if TYPE_CHECKING:
    from tests.unit.engine.interpreter.random_models.reference import Reference


class Repetition:
    """The bodies of a multi-instance."""

    def __init__(self, run: Reference, block: Task | Sub, whole: Activity, leaves: GoOn) -> None:
        assert isinstance(block.many, Many)
        self.run, self.block, self.whole, self.leaves, self.many = run, block, whole, leaves, block.many
        self.done: dict[int, Any] = {}

    def begin(self) -> None:
        if self.many.count == 0:
            self._end()
        for number in range(1, (min(1, self.many.count) if self.many.sequential else self.many.count) + 1):
            self._start(number)

    def _start(self, number: int) -> None:
        block, scope = self.block, self.whole.scope
        frame = Frame({f"item_{block.id}": number}, scope.frame, of_body=True)
        if isinstance(block, Task):
            frame.values[f"res_{block.id}"] = None
        body = Activity(Scope(scope.frame))
        self.whole.bodies.append(body)
        self.run.visits[block.id] += 1
        self.run.body(block, body, frame, (*scope.path, number), lambda: self._is_done(number, body, frame))

    def _is_done(self, number: int, body: Activity, frame: Frame) -> None:
        self.whole.bodies.remove(body)
        self.done[number] = frame.get(f"{'res' if isinstance(self.block, Task) else 'item'}_{self.block.id}")
        if len(self.done) in (self.many.count, self.many.until):
            self._end()
        elif self.many.sequential:
            self._start(number + 1)

    def _end(self) -> None:
        outputs = [self.done.get(number) for number in range(1, self.many.count + 1)]
        self.whole.scope.frame.write(f"out_{self.block.id}", outputs, stays_in_body=True)
        self.run.finish(self.whole, self.leaves)


class Rerun:
    """The runs of an activity with a loop marker, one after another."""

    def __init__(self, run: Reference, block: Task | Sub, whole: Activity, leaves: GoOn) -> None:
        assert isinstance(block.many, Again)
        self.run, self.block, self.whole, self.leaves, self.loop = run, block, whole, leaves, block.many

    def begin(self) -> None:
        if self.loop.before and not self.whole.scope.frame.get(self.loop.flag):
            self.run.finish(self.whole, self.leaves)
        else:
            self._start(1)

    def _start(self, number: int) -> None:
        scope = self.whole.scope
        frame = Frame({"loopCounter": number}, scope.frame)
        body = Activity(Scope(scope.frame))
        self.whole.bodies.append(body)
        self.run.visits[self.block.id] += 1
        self.run.body(self.block, body, frame, scope.path, lambda: self._is_done(number, body, frame))

    def _is_done(self, number: int, body: Activity, frame: Frame) -> None:
        """What the run has made of the flag counts, also where it is the run's own."""
        self.whole.bodies.remove(body)
        if number < self.loop.most and frame.get(self.loop.flag):
            self._start(number + 1)
        else:
            self.run.finish(self.whole, self.leaves)
