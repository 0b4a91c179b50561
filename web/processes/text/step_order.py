"""Which steps may be done when a run comes to a step."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator, Sequence

from engine import Element, Process


class StepOrder:
    """What lies before each step of a process, worked out for all at once; a set of steps is a number, a bit each.

    `steps` are in the order of the bits: what a run comes to later has a higher one.
    """

    def __init__(self, process: Process) -> None:
        ahead = {name: _ahead(process, element) for name, element in process.elements.items()}
        self.steps = _in_order(ahead)
        self._bits = {name: 1 << place for place, name in enumerate(self.steps)}
        whole = {name: sum(self._bits[one] for one in (name, *_inside(process, name))) for name in ahead}
        self._before = dict.fromkeys(ahead, 0)
        changed = True
        while changed:
            changed = False
            for name in (*self.steps, *reversed(self.steps)):  # backwards for the ways that lead back
                found = was = self._before[name]
                for one in ahead[name]:
                    found |= whole[one] | self._before[one]
                self._before[name], changed = found, changed or found != was

    def before(self, step: str, *, but: Iterable[str] = ()) -> int:
        """Return the other steps that may be done when a run comes to one."""
        return self._before[step] & ~sum(self._bits[one] for one in {step, *but})


def _in_order(ahead: dict[str, list[str]]) -> list[str]:
    """Return the steps so that each stands behind those that lead to it, ways back aside."""
    behind: dict[str, list[str]] = {name: [] for name in ahead}
    for name, earlier in ahead.items():
        for one in earlier:
            behind[one].append(name)
    done, seen = list[str](), set[str]()
    waiting = [(name, False) for name in sorted(ahead, key=lambda name: not ahead[name])]
    while waiting:
        name, is_done = waiting.pop()
        if is_done:
            done.append(name)
        elif name not in seen:
            seen.add(name)
            waiting += [(name, True), *((one, False) for one in behind[name])]
    return done[::-1]


def steps_before(process: Process, element_id: str) -> Sequence[str]:
    """Return the steps that may be done when a run has come through a step, the nearest first, with what is in them."""
    return tuple(walk_back(process, element_id))


def walk_back(process: Process, element_id: str) -> Iterator[str]:
    """Yield the same steps one by one, for whoever needs only the nearest."""
    found, waiting = set[str](), deque([element_id])
    while waiting:
        name = waiting.popleft()
        if name in found:
            continue
        for one in (name, *(_inside(process, name) if name != element_id else ())):
            if one not in found:
                found.add(one)
                yield one
        waiting.extend(_ahead(process, process.elements[name]))


def _ahead(process: Process, element: Element) -> list[str]:
    """Return the steps right before one: of a boundary event those before its host, which is not done yet."""
    if element.attached_to is not None:
        element = process.elements[element.attached_to]
    while not element.incoming and element.scope in process.elements:  # the first ones in a sub-process
        element = process.elements[element.scope]
    return [process.flows[way].source for way in element.incoming if way in process.flows]


def _inside(process: Process, scope: str) -> Iterator[str]:
    """Yield what lies in a sub-process; what each of several does for itself is not known outside."""
    waiting = [scope]
    while waiting:
        name = waiting.pop()
        if process.elements[name].multi_instance is None:
            inner = process.children.get(name, ())
            yield from inner
            waiting += inner
