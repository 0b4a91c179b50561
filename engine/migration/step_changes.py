"""Compares the future of an instance in two versions of its process: the steps that it gains, misses and loses."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace
from typing import Final

from engine.bpmn.model import Element, Process
from engine.bpmn.vocabulary import ACTIVITIES
from engine.migration import mapping
from engine.migration.forecast import Forecast
from engine.migration.paths import Paths
from engine.migration.plan import StepChange, StepOutlook
from engine.migration.positions import Position
from engine.migration.settled_conditions import Evaluate, SettledConditions
from engine.migration.state import Migrated
from engine.ports import Reserved

_MOST_COMPARED: Final = 300  # elements; comparing the certainty of all existing steps takes quadratic time
_DEEPEST_CALL: Final = 5
_BY_CERTAINTY: Final = (StepOutlook.WILL, StepOutlook.MAY, StepOutlook.IF_RETURNED, StepOutlook.OFF_ROUTE)


class Version:
    """One version of a process. Instances at the same positions share a forecast."""

    def __init__(
        self,
        process: Process,
        form: Callable[[str], bytes],
        called: Callable[[Element], Version | None],
        reserved: Reserved | None = None,
    ) -> None:
        """Args: `form` reads a form by its ID, and `called` finds the version that a call activity would start."""
        self.process = process
        self.called = called
        self._drawn = Paths(process, {})
        self._conditions = SettledConditions(self._drawn, form, reserved)
        self._forecasts: dict[object, Forecast] = {}

    def forecast(self, positions: frozenset[Position], evaluate: Evaluate | None = None) -> Forecast:
        """Return the future of an instance. Without `evaluate`, every condition can be true or false."""
        settled = self._conditions.at(positions, evaluate) if evaluate else {}
        key = positions, tuple(settled.items())
        if key not in self._forecasts:
            paths = Paths(self.process, settled) if settled else self._drawn
            self._forecasts[key] = Forecast(self._drawn, paths, positions)
        return self._forecasts[key]

    def from_start(self) -> Forecast:
        """Return the future of an instance that a call activity starts."""
        starts = [self.process.elements[one] for one in self._drawn.starts(self.process.id)]
        return self.forecast(frozenset(Position(one.id) for one in starts if not (one.events or one.instantiate)))


def step_changes(old: Version, new: Version, places: Mapping[str, str], migrated: Migrated) -> tuple[StepChange, ...]:
    """Return how a migration changes the steps of one instance."""
    # The conditions of the old version may be what stops a stuck instance, so its whole diagram counts as ahead.
    before = old.forecast(migrated.before, None if migrated.stuck else migrated.evaluate)
    after = new.forecast(migrated.after, migrated.evaluate)
    own = _compare(before, after, places, migrated.entered, by_certainty=not migrated.stuck)
    return (*own, *_in_calls((old, new), (before, after), places, _DEEPEST_CALL))


def _steps(process: Process) -> list[Element]:
    return [one for one in process.elements.values() if one.kind in ACTIVITIES]


def _compare(
    before: Forecast, after: Forecast, places: Mapping[str, str], done: Collection[str], *, by_certainty: bool = True
) -> Iterator[StepChange]:
    origins = {new: old for old, new in places.items()}
    visited = {places[one] for one in done if one in places}
    by_certainty = by_certainty and len(after.process.elements) <= _MOST_COMPARED
    for step in _steps(after.process):
        origin, name = origins.get(step.id), step.name or step.id
        if origin is None:
            outlook = after.outlook(step.id) or (
                StepOutlook.PASSED if after.has_passed(step.id, visited) else StepOutlook.OFF_ROUTE
            )
            yield StepChange(step.id, name, outlook, is_new=True)
        elif by_certainty or _side(before, origin) != _side(after, step.id):
            was, now = before.outlook(origin), after.outlook(step.id)
            # A return repeats finished steps as a matter of course, so that is not reported as a change.
            if now is not None and now != was and not (origin in done and now is StepOutlook.IF_RETURNED and not was):
                yield StepChange(step.id, name, now, again=origin in done)
    for step in _steps(before.process):
        # A step that keeps its ID but changes its type or sub-process cannot be mapped, and is listed as new above.
        place = places.get(step.id, None if step.id in origins else step.id)
        is_gone = step.id in before.ahead and place not in after.ahead
        if is_gone and not (step.id in done and before.outlook(step.id) is StepOutlook.IF_RETURNED):
            yield StepChange(step.id, step.name or step.id, StepOutlook.LOST, again=step.id in done)


def _side(forecast: Forecast, step: str) -> tuple[bool, bool]:
    return step in forecast.ahead, step in forecast.behind


def _in_calls(
    versions: tuple[Version, Version], forecasts: tuple[Forecast, Forecast], places: Mapping[str, str], depth: int
) -> Iterator[StepChange]:
    """Yield the changes inside the calls ahead that will start another process or version than before."""
    (old, new), (before, after) = versions, forecasts
    for was in _steps(old.process) if depth else ():
        if was.call is None or was.id not in before.ahead or places.get(was.id) not in after.ahead:
            continue
        now = new.process.elements[places[was.id]]
        if was.call == now.call and was.call.binding != "deployment":
            continue
        first, second, reached = old.called(was), new.called(now), after.outlook(now.id)
        if first is None or second is None or first is second or reached is None:
            continue
        if reached is StepOutlook.WILL and _may_be_cut_short(new.process, now):
            reached = StepOutlook.MAY
        inner, starts = mapping.propose(first.process, second.process), (first.from_start(), second.from_start())
        for change in (*_compare(*starts, inner, ()), *_in_calls((first, second), starts, inner, depth - 1)):
            outlook = change.outlook
            if outlook in _BY_CERTAINTY:
                outlook = max(outlook, reached, key=_BY_CERTAINTY.index)
            yield replace(change, outlook=outlook, calls=(now.id, *change.calls))


def _may_be_cut_short(process: Process, call: Element) -> bool:
    """Tell whether a call that is reached may start no instance, or may cancel the one that it started."""
    elements = process.elements
    around = [call]
    while around[-1].scope in elements:
        around.append(elements[around[-1].scope])
    interrupted = any(elements[event].interrupting for one in around for event in one.boundary)
    return interrupted or bool(call.multi_instance or call.standard_loop)
