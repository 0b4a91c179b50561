"""The reference implementation of waiting for one event, either of two, or both."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

from tests.unit.engine.interpreter.random_models.blocks import AWAITED, Race
from tests.unit.engine.interpreter.random_models.reference_state import Activity, GoOn, Group, Wait

if TYPE_CHECKING:
    from tests.unit.engine.interpreter.random_models.reference import Reference

Happen = Callable[[Mapping[str, Any]], None]


class Awaited:
    """An event beside an activity; one that stays is waited for anew, as often as it can come."""

    def __init__(
        self,
        run: Reference,
        activity: Activity,
        event: tuple[str, str],
        path: tuple[int, ...],
        happen: Happen,
        *,
        stays: bool = False,
        aside: bool = True,
    ) -> None:
        self.run, self.activity, self.path, self.happen = run, activity, path, happen
        self.element, self.kind = event
        self.stays, self.aside = stays, aside
        self.fired = 0
        self.came: dict[str, Any] = {}
        self._begin()

    def _begin(self) -> None:
        self.missing = 2 if self.kind == "both" else 1
        for kind in AWAITED[self.kind]:
            self._open(kind)

    def _open(self, kind: str) -> None:
        wait = Wait(self.element, self.path, self.aside, lambda values: self._come(wait, values), kind)
        self.run.add(self.activity, wait)

    def _come(self, wait: Wait, values: Mapping[str, Any]) -> None:
        self.came |= values
        self.missing -= 1
        if self.kind == "both":
            self.run.remove(self.activity, wait)
        if self.missing > 0:
            return
        values, self.came = self.came, {}
        if self.stays and self.kind == "both":
            self._begin()
        elif self.stays and wait.kind == "timer":
            self.fired += 1
            if self.kind != "cycle" or self.fired == 2:
                self.run.remove(self.activity, wait)
        self.happen(values)


def race(run: Reference, block: Race, group: Group, go_on: GoOn) -> None:
    """Wait for all events of an event-based gateway; the first takes its branch."""
    gateway = Activity(group.scope)
    group.scope.live.append(gateway)

    def wins(number: int) -> Happen:
        def happen(values: Mapping[str, Any]) -> None:
            run.cancel(gateway)
            _came(run, block, number, group, values)
            run.follow(block.branches[number][1], group, run.passing(f"{block.id}_join", go_on))

        return happen

    for number, (kind, _) in enumerate(block.branches):
        Awaited(run, gateway, (block.event(number), kind), group.scope.path, wins(number), aside=False)


def begin_with(run: Reference, block: Race, first: int, group: Group, go_on: GoOn) -> None:
    """Begin with one event of a gateway; a parallel one waits for the others, too."""
    run.visit(block.id)
    others = [number for number in range(len(block.branches)) if number != first and block.parallel]
    left = len(others)
    group.add(left)

    def meet() -> None:
        nonlocal left
        if left:
            left -= 1
            return
        group.add(-len(others))
        run.visit(f"{block.id}_join")
        go_on()

    for number in others:
        kind, branch = block.branches[number]
        run.visit(block.event(number))
        run.wait_for((block.event(number), kind), group, lambda branch=branch: run.follow(branch, group, meet))
    _came(run, block, first, group, {})
    run.follow(block.branches[first][1], group, meet)


def _came(run: Reference, block: Race, number: int, group: Group, values: Mapping[str, Any]) -> None:
    for name, value in values.items():
        group.scope.frame.write(name, value)
    run.visit(block.event(number))
