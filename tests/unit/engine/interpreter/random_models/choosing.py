"""The reference implementation of ad-hoc sub-processes."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from tests.unit.engine.interpreter.random_models.blocks import Choices
from tests.unit.engine.interpreter.random_models.reference_state import Activity, Frame, GoOn, Group, Scope

if TYPE_CHECKING:
    from tests.unit.engine.interpreter.random_models.reference import Reference


class Choosing:
    """One that runs. Whether it is complete is asked each time that something inside is over."""

    def __init__(self, run: Reference, block: Choices, activity: Activity, leaves: GoOn) -> None:
        self.run, self.block, self.activity, self.leaves = run, block, activity, leaves
        self.path = activity.scope.path
        self.inside = Scope(Frame({}, activity.scope.frame), self.path)
        self.group = Group(self.inside, lambda: None)
        self.running: list[int] = []
        self.queued: list[int] = []
        self.complete = False
        activity.inside.append(self.inside)

    @property
    def options(self) -> tuple[str, ...]:
        """What may be begun now."""
        busy = self.complete or (self.block.sequential and self.running)
        return () if busy else self.block.names()

    @property
    def free(self) -> list[int]:
        """What may be begun and does not run: two of one piece could not be told apart."""
        return [number for number in range(len(self.options)) if number not in self.running]

    def begin(self, chosen: Sequence[int]) -> None:
        """Begin what is chosen, one after another where it says so."""
        now = list(chosen[:1] if self.block.sequential else chosen)
        self.queued = list(chosen[len(now) :])
        self.running += now
        for number in now:
            self._go(number, 0)

    def _go(self, number: int, at: int) -> None:
        self.run.follow(self.block.pieces[number][at], self.group, lambda: self._is_over(number, at))

    def _is_over(self, number: int, at: int) -> None:
        block = self.block
        if block.until is not None and not self.complete and self.inside.frame.get(block.until):
            self.complete, self.queued = True, []
            if block.cancels:
                self.run.finish(self.activity, self.leaves)
                return
        if at + 1 < len(block.pieces[number]):
            self._go(number, at + 1)
            return
        self.running.remove(number)
        if self.running:
            return
        if self.queued:
            self.begin(self.queued)
        elif self.complete or block.until is None:
            self.run.finish(self.activity, self.leaves)
