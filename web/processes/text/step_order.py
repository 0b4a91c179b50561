"""Finds the steps that may have been completed by the time an instance reaches a step."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator, Sequence

from saanphaen.engine import Element, Process


class StepOrder:
    """The possible earlier steps of every step in a process. Sets of steps are stored as integer bit sets.

    `steps` lists the steps in bit order. A step that an instance reaches later has a higher bit.
    """

    def __init__(self, process: Process) -> None:
        predecessors = {name: _direct_predecessors(process, element) for name, element in process.elements.items()}
        self.steps = _topological_order(predecessors)
        self._bits = {name: 1 << index for index, name in enumerate(self.steps)}
        bits_with_children = {
            name: sum(self._bits[step] for step in (name, *_nested_steps(process, name))) for name in predecessors
        }
        self._before = dict.fromkeys(predecessors, 0)
        changed = True
        while changed:
            changed = False
            for name in (*self.steps, *reversed(self.steps)):  # The reverse pass handles paths that loop back.
                bits = old_bits = self._before[name]
                for predecessor in predecessors[name]:
                    bits |= bits_with_children[predecessor] | self._before[predecessor]
                self._before[name] = bits
                changed = changed or bits != old_bits

    def before(self, step: str, *, excluding: Iterable[str] = ()) -> int:
        """Return the bit set of the steps that may precede `step`, without itself and those in `excluding`."""
        return self._before[step] & ~sum(self._bits[excluded] for excluded in {step, *excluding})


def _topological_order(predecessors: dict[str, list[str]]) -> list[str]:
    """Sort the steps so that each comes after its predecessors, ignoring paths that loop back."""
    successors: dict[str, list[str]] = {name: [] for name in predecessors}
    for name, earlier in predecessors.items():
        for predecessor in earlier:
            successors[predecessor].append(name)
    finished = list[str]()
    seen = set[str]()
    stack = [(name, False) for name in sorted(predecessors, key=lambda name: not predecessors[name])]
    while stack:
        name, is_done = stack.pop()
        if is_done:
            finished.append(name)
        elif name not in seen:
            seen.add(name)
            stack += [(name, True), *((successor, False) for successor in successors[name])]
    return finished[::-1]


def steps_before(process: Process, element_id: str) -> Sequence[str]:
    """Return a step and all that may precede it, nearest first, including the steps inside sub-processes."""
    return tuple(walk_back(process, element_id))


def walk_back(process: Process, element_id: str) -> Iterator[str]:
    """Yield the steps of `steps_before` lazily, for callers that need only the nearest."""
    visited = set[str]()
    queue = deque([element_id])
    while queue:
        name = queue.popleft()
        if name in visited:
            continue
        for step in (name, *(_nested_steps(process, name) if name != element_id else ())):
            if step not in visited:
                visited.add(step)
                yield step
        queue.extend(_direct_predecessors(process, process.elements[name]))


def _direct_predecessors(process: Process, element: Element) -> list[str]:
    """Return the steps directly before an element.

    A boundary event gets the predecessors of its host, because the host has not completed yet.
    """
    if element.attached_to is not None:
        element = process.elements[element.attached_to]
    # The element is first in its sub-process.
    while not element.incoming and element.scope in process.elements:
        element = process.elements[element.scope]
    return [process.flows[flow_id].source for flow_id in element.incoming if flow_id in process.flows]


def _nested_steps(process: Process, scope: str) -> Iterator[str]:
    """Yield the steps inside a sub-process, except in multi-instance ones, whose results stay local."""
    stack = [scope]
    while stack:
        name = stack.pop()
        if process.elements[name].multi_instance is None:
            inner = process.children.get(name, ())
            yield from inner
            stack += inner
