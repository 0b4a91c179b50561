"""Finds a short path to a given step, and paths on which a second token arrives at an open user task.

The moves are those of the search for stuck paths, which advances parallel tokens in one order. To cover the other
orders, this search may also hold a waiting token for the rest of a path. It does not enter called processes.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import islice
from typing import Final

from saanphaen.engine.bpmn.model import ElementKind, Process
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.problems import PathStep
from saanphaen.engine.validation.stuck.data import PathData
from saanphaen.engine.validation.stuck.effects import MAX_BRANCHES, StepEffects, drop_dead_variables
from saanphaen.engine.validation.stuck.findings import describe_path
from saanphaen.engine.validation.stuck.liveness import Liveness
from saanphaen.engine.validation.stuck.moves import ProcessScope
from saanphaen.engine.validation.stuck.routing import without_tokens
from saanphaen.engine.validation.stuck.states import Fault, Move, State, Token, Visit
from saanphaen.engine.validation.stuck.steps import Graph, ProcessSource, Step

_MAX_STATES: Final = 4_000
_MAX_HELD: Final = 2


@lru_cache(maxsize=64)
def find_doubled_tasks(source: ProcessSource) -> Mapping[str, tuple[PathStep, ...]]:
    """Return a path for each user task that can certainly be open twice, by its ID.

    Non-interrupting events and loops that only wait for the next event are meant to open a task each time, so they
    never fire here. A task whose two tokens have both passed another doubled task is left out.
    """
    if not _has_concurrency(source.process):
        return {}
    paths: dict[str, tuple[PathStep, ...]] = {}
    for element_id, path in _PathSearch(source, target=None).run().items():
        passes = Counter(step.element_id for step in path)
        if all(passes[earlier] <= 1 for earlier in paths):
            paths[element_id] = path
    return paths


@lru_cache(maxsize=64)
def find_path_to(source: ProcessSource, element_id: str) -> tuple[PathStep, ...]:
    """Return a path from the start to an element, or an empty one if the search finds none."""
    return _PathSearch(source, target=element_id).run().get(element_id, ())


def _has_concurrency(process: Process) -> bool:
    return any(
        len(element.outgoing) > 1 and element.kind is not ElementKind.EXCLUSIVE_GATEWAY
        for element in process.elements.values()
    )


def _is_listening_loop(step: Step) -> bool:
    """Return whether an event waits again as soon as it has occurred."""
    return bool(step.catches) and step in walk_from(
        step.targets, lambda after: () if after.wait_rank else after.targets
    )


class _PathSearch:
    """A breadth-first search for the element `target`, or for doubled tasks if that is None."""

    def __init__(self, source: ProcessSource, target: str | None) -> None:
        self._graph = Graph(source, {})
        self._target = target
        self._listeners = {step.id for step in self._graph.steps.values() if _is_listening_loop(step)}
        self._found: dict[str, tuple[Visit, ...]] = {}
        self._ends: dict[tuple[ProcessScope, PathData], Sequence[Move]] = {}
        self._path_so_far: tuple[Visit, ...] = ()  # It leads to the state that is being expanded.
        self._states_left = _MAX_STATES

    def run(self) -> dict[str, tuple[PathStep, ...]]:
        graph = self._graph
        try:
            liveness = Liveness([graph])
            effects = StepEffects(liveness.relevant)
            root = ProcessScope(graph, graph.process.id, frozenset(), liveness, effects, self._explore)
            self._explore(root, PathData().updated(effects.initial_values(graph)))
        except RecursionError:  # Forms or expressions are nested too deeply.
            return {}
        return {element_id: tuple(describe_path(visits)) for element_id, visits in self._found.items()}

    def _explore(self, scope: ProcessScope, data: PathData) -> Sequence[Move]:
        """Return the ways in which a scope ends."""
        everywhere = (Token(step.id) for step in self._graph.children(scope.id))
        data = drop_dead_variables(data, scope.live_variables(everywhere))
        if (scope, data) not in self._ends:
            before = self._path_so_far
            self._ends[scope, data] = list(self._search(scope, data, before))
            self._path_so_far = before
        return self._ends[scope, data]

    def _search(self, scope: ProcessScope, data: PathData, before: tuple[Visit, ...]) -> Iterator[Move]:
        certain = deque(scope.initial_moves(data))
        uncertain: deque[Move] = deque()
        seen: set[object] = set()
        while (certain or uncertain) and self._states_left > 0 and self._target not in self._found:
            (tokens, data, escalated), visits, end = (certain or uncertain).popleft()
            state = State(tuple(sorted(tokens)), drop_dead_variables(data, scope.live_variables(tokens)), escalated)
            if (state, end) in seen or isinstance(end, Fault) or not (data.certain or self._target):
                continue
            seen.add((state, end))
            self._states_left -= 1
            self._path_so_far = (*before, *visits)
            if not tokens:
                yield Move(state, visits, end)
            elif self._visit(state):
                for move in islice(self._moves(scope, state), MAX_BRANCHES):
                    queue = certain if move.state.data.certain else uncertain
                    queue.append(move._replace(visits=(*visits, *move.visits)))

    def _visit(self, state: State) -> bool:
        """Record what a state shows, and return whether to search on from it."""
        counts = Counter(token.at for token in state.tokens if not token.flow or token.at == self._target)
        for element_id, count in counts.items():
            step = self._graph.steps[element_id]
            is_doubled = count > step.element.start_quantity and step.element.kind is ElementKind.USER_TASK
            if element_id == self._target or (is_doubled and self._target is None):
                self._found.setdefault(element_id, (*self._path_so_far, Visit(step)))
            if is_doubled:
                return False
        return max(Counter(state.tokens).values()) <= _MAX_HELD

    def _moves(self, scope: ProcessScope, state: State) -> Iterator[Move]:
        """Yield the moves of the next token, and the move that holds it instead."""
        held = Counter(token for token in state.tokens if token.postponed)
        token = next((token for token in scope.movable_tokens(state) if not token.postponed), None)
        if token is not None and len(state.tokens) > 1:
            others = without_tokens(state.tokens, [token])
            is_listener = token.at in self._listeners
            if is_listener or self._is_worth_holding(token, others):
                yield Move(state._replace(tokens=(*others, token._replace(postponed=True))), ())
            if is_listener and self._target is None:
                return
        for move in scope.moves(state):
            tokens = move.state.tokens
            keeps_held = not held or held <= Counter(tokens) or (token is not None and not tokens)
            if keeps_held and (self._target is not None or not any(after.fired for after in tokens)):
                yield move

    def _is_worth_holding(self, token: Token, others: Sequence[Token]) -> bool:
        """Return whether another token can catch up with this one, or its loop can keep the others from moving."""
        steps = self._graph.steps
        step = steps[token.at]
        held_count = sum(other.postponed and other.at not in self._listeners for other in others)
        free = [steps[other.at] for other in others if not (other.postponed or other.flow)]
        if not step.wait_rank or held_count >= _MAX_HELD:
            return False
        return any(step.is_in_loop or step in other.reachable_steps for other in free)
