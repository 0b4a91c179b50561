"""Which new steps of a version a run has left behind already: on every way to its place, or on one of several."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from engine import MigrationVerdict, Process, walk_from


class NewSteps:
    """The steps of a version that the one before did not have; a way back to an earlier step does not count."""

    def __init__(self, process: Process, known: Iterable[str]) -> None:
        self._process, old = process, set(known)
        steps = (one.id for one in process.elements.values() if not one.kind.endswith(("Event", "Gateway")))
        self._new = [step for step in steps if step not in old]
        self._after = _onward(process) if self._new else {}
        self._before: dict[str, list[str]] = {}
        for step, following in self._after.items():
            for one in following:
                self._before.setdefault(one, []).append(step)

    def passed_by(self, verdict: MigrationVerdict) -> list[str]:
        """Return the steps that lie behind a run that can go over, and that it has never done."""
        if not (self._new and verdict.moves):
            return list(verdict.passed_over)
        places = {scope for _step, place in verdict.steps for scope in self._with_scopes(place)}
        ahead = set(walk_from(places, lambda step: self._after.get(step, ())))
        behind = {step for step in walk_from(places, lambda step: self._before.get(step, ())) if step not in ahead}
        passed = (step for step in self._new if not behind.isdisjoint(self._with_scopes(step)))
        return list(dict.fromkeys((*verdict.passed_over, *passed)))

    def _with_scopes(self, step: str) -> Iterator[str]:
        while step in self._process.elements:
            yield step
            step = self._process.elements[step].scope


def _onward(process: Process) -> dict[str, list[str]]:
    """Return what follows each element, without the lines that close a circle."""

    def following(step: str) -> Iterator[str]:
        element = process.elements[step]
        return iter([*(process.flows[way].target for way in element.outgoing), *element.boundary])

    found: dict[str, list[str]] = {}
    for first in (one.id for one in process.elements.values() if not (one.incoming or one.attached_to)):
        found[first], way = [], {first: following(first)}
        while way:
            step = next(reversed(way))
            after = next(way[step], None)
            if after is None:
                way.popitem()
            elif after not in way:
                found[step].append(after)
                if after not in found:
                    found[after], way[after] = [], following(after)
    return found
