"""Simulates a process, within limits, to find where an instance can get stuck.

The search explores one scope (a process or sub-process) at a time. A state is the positions of the tokens plus the
symbolic data, and a move advances one token. A fault is the reason why a token cannot continue: no condition holds, a
join never fires, or a loop never ends.

`_StateSpace` holds the search of one scope, which has three parts:

1. `expand` makes the moves of one queued state. States that are certain (their path can really occur) go first.
2. Tokens move in a fixed order, so an endless loop keeps the other tokens from moving. When the queue is empty,
   `postpone_loop` moves the looping token to the back, and the search continues.
3. `endless_loops` looks for states from which no end can be reached.
"""

from __future__ import annotations

import heapq
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from typing import Final

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.validation.catalogue.structure import CANNOT_END
from saanphaen.engine.validation.reachability import entry_element_ids
from saanphaen.engine.validation.stuck.data import PathData
from saanphaen.engine.validation.stuck.effects import MAX_BRANCHES, StepEffects, drop_dead_variables
from saanphaen.engine.validation.stuck.liveness import Liveness
from saanphaen.engine.validation.stuck.moves import ProcessScope
from saanphaen.engine.validation.stuck.routing import dead_join_fault, without_tokens
from saanphaen.engine.validation.stuck.states import Fault, Move, State, Token, Visit, ending_move
from saanphaen.engine.validation.stuck.steps import Graph, ProcessSource, Step
from saanphaen.engine.validation.stuck.symbols import reads_clock

MAX_MOVES: Final = 20_000
_TOKENS_PER_MOVE: Final = 16  # This many tokens in a state cost about as much as one more move.
_END: Final = -1  # The state number that stands for any end of the scope.
_MAX_FIRINGS: Final = 2  # How often non-interrupting boundary events may fire on one path through a scope.
_MAX_POSTPONEMENTS: Final = 4  # How often the token at one step may be postponed.
_MAX_COPIES: Final = 3  # A loop that makes more copies of one token or escalation is not followed further.


class StateSpaceSearch:
    """Finds the ways in which a process ends or gets stuck."""

    def __init__(self, source: ProcessSource) -> None:
        graphs: dict[ProcessSource, Graph] = {}
        graph = Graph(source, graphs)
        liveness = Liveness(graphs.values())
        self._root = ProcessScope(
            graph, graph.process.id, frozenset(), liveness, StepEffects(liveness.relevant), self._explore
        )
        self._cached_ends: dict[tuple[ProcessScope, PathData], Sequence[Move]] = {}
        self.moves = 0  #: The number of moves made so far, weighted by the size of their states.
        self._hit_limit = False

    def run(self) -> Sequence[Move]:
        """Return a path to each distinct end, including faults."""
        root = self._root
        ends = self._explore(root, PathData().updated(root.effects.initial_values(root.graph)))
        has_fault = any(isinstance(move.end, Fault) and move.state.data.certain for move in ends)
        return [*ends, *_structural_dead_joins(root.graph)] if self._hit_limit and not has_fault else ends

    def _explore(self, scope: ProcessScope, data: PathData) -> Sequence[Move]:
        """Return the ways in which a scope can end when it starts with this data. The result is cached."""
        data = drop_dead_variables(
            data, scope.live_variables(Token(step.id) for step in scope.graph.children(scope.id))
        )
        if (scope, data) not in self._cached_ends:
            # An inner scope leaves half of the remaining moves for what follows it.
            limit = MAX_MOVES if scope is self._root else (self.moves + MAX_MOVES) // 2
            space = _StateSpace(scope, data)
            while self.moves < limit and (space.queue or space.postpone_loop()):
                cost = space.expand()
                self.moves += cost
            self._hit_limit |= bool(space.queue)
            self._cached_ends[scope, data] = [*space.ends.values(), *space.endless_loops()]
        return self._cached_ends[scope, data]


def _structural_dead_joins(graph: Graph) -> Iterator[Move]:
    """Yield the shortest path to each join that never continues. This needs no states, so it has no limit."""
    origins: dict[Step, Visit | None] = {
        graph.steps[entry_id]: None for entry_id in entry_element_ids(graph.process, graph.process.id)
    }
    queue = list(origins)
    for step in queue:
        origin = origins[step]
        if origin and step.is_join and step.element.kind is ElementKind.PARALLEL_GATEWAY and step.never_joins:
            path = [Visit(step)]
            while previous_visit := origins[path[-1].step]:
                path.append(previous_visit)
            fault = dead_join_fault(step.graph, [Token(step.id, next(iter(origin.flows), ""))])
            yield ending_move(State((), PathData(certain=False)), tuple(reversed(path)), fault)
            continue
        flows = {step.target(flow): (flow,) for flow in step.element.outgoing}
        starts = (inner for inner in step.body if inner.element.kind is ElementKind.START_EVENT)
        for next_step in (*step.targets, *step.boundaries, *starts):
            if next_step not in origins:
                origins[next_step] = Visit(step, flows.get(next_step, ()))
                queue.append(next_step)


class _StateSpace:
    """The states of one scope that have been reached, numbered in the order of discovery."""

    def __init__(self, scope: ProcessScope, data: PathData) -> None:
        self._scope = scope
        self._number_by_state: dict[State, int] = {}
        self._states: list[State] = []
        # For each state, the state from which it was first reached and the steps visited on that move.
        self._origins: list[tuple[int | None, tuple[Visit, ...]]] = []
        self._firing_counts: list[int] = []  # The number of non-interrupting events on the path to each state.
        self._successors: dict[int, list[int]] = {}  # Only for states whose moves all lead to known states.
        self._predecessors: defaultdict[int, list[int]] = defaultdict(list)
        self._states_that_end: set[int] = {_END}  # The states that lead to an end or a postponement.
        self._postponements: Counter[tuple[str, bool]] = Counter()  # By step ID and certainty.
        # How many states were reached through each step and its flows, and with each set of tokens.
        self._arrivals: Counter[object] = Counter()
        # A heap of unexpanded states, as (is uncertain, earlier arrivals at the same step, state number).
        self.queue: list[tuple[bool, int, int]] = []
        self.ends: dict[object, Move] = {}
        for move in scope.initial_moves(data):
            self._add_state(None, move)

    def expand(self) -> int:
        """Make the moves of the next state, and return their cost."""
        number = heapq.heappop(self.queue)[-1]
        reached = [
            self._add_state(number, move) for move in islice(self._scope.moves(self._states[number]), MAX_BRANCHES)
        ]
        if 0 < len(reached) < MAX_BRANCHES and None not in reached:
            self._successors[number] = [successor for successor in reached if successor is not None]
        states = (self._states[number if successor is None else successor] for successor in reached)
        return sum(1 + len(state.tokens) // _TOKENS_PER_MOVE + len(state.data.constraints) // 2 for state in states)

    def postpone_loop(self) -> bool:
        """Let the other tokens move where one token's loop never ends. Return whether that gave a new state."""
        for number in reversed(range(len(self._states))):
            if number in self._states_that_end:
                continue
            state = self._states[number]
            tokens = [token for token in self._scope.movable_tokens(state) if not token.postponed]
            if len(tokens) <= 1:
                continue
            step = self._scope.graph.steps[tokens[0].at]
            key = (step.id, state.data.certain)
            if step.wait_rank and self._postponements[key] < _MAX_POSTPONEMENTS and step.is_in_loop:
                self._postponements[key] += 1
                new_tokens = (*without_tokens(state.tokens, tokens[:1]), tokens[0]._replace(postponed=True))
                self._add_state(number, Move(state._replace(tokens=new_tokens), ()))
                self._record_transition(number, _END, certain=True)
                self._successors.pop(number, None)
                if self.queue:
                    return True
        return False

    def _record_transition(self, origin: int | None, target: int, *, certain: bool) -> None:
        """Record a move. An end that a certain state reaches only on an uncertain path does not count for it."""

        def unmarked_predecessors(number: int) -> list[int]:
            is_certain = self._states[number].data.certain
            return [
                source
                for source in set(self._predecessors[number]) - self._states_that_end
                if self._states[source].data.certain == is_certain
            ]

        if origin is not None:
            self._predecessors[target].append(origin)
            if target in self._states_that_end and (certain or not self._states[origin].data.certain):
                # The origin now leads to an end, and so does every equally certain state that leads to it.
                ending_states = list(walk_from([origin], unmarked_predecessors))
                self._states_that_end.update(ending_states)

    def _add_state(self, origin: int | None, move: Move) -> int | None:
        """Record the state that a move reaches and return its number, or None at an end or a search limit."""
        tokens, data, escalated = move.state
        data = (
            PathData(certain=data.certain)
            if isinstance(move.end, Fault)
            else drop_dead_variables(data, self._scope.live_variables(tokens))
        )
        state = State(tuple(sorted(tokens)), data, tuple(sorted(escalated)))
        if not tokens:
            self._record_transition(origin, _END, certain=data.certain)
            if (state, move.end) not in self.ends:
                self.ends[state, move.end] = Move(state, (*self._path_to(origin), *move.visits), move.end)
            return None
        copies = Counter(item for item in (*tokens, *escalated))
        if max(copies.values()) > _MAX_COPIES and self._arrivals[frozenset(copies)]:
            return None
        firings = 0 if origin is None else self._firing_counts[origin]
        if move.visits and (element := move.visits[-1].step.element).attached_to and not element.interrupting:
            firings += 1
            if firings > _MAX_FIRINGS and state not in self._number_by_state:
                return None
        number = self._number_by_state.setdefault(state, len(self._states))
        if number == len(self._states):  # The state is new.
            self._states.append(state)
            self._firing_counts.append(firings)
            self._origins.append((origin, move.visits))
            # Steps that were seldom reached go first, so that one part with many states cannot use up the limit.
            arrival = (data.certain, move.visits[-1][:2] if move.visits else None)
            heapq.heappush(self.queue, (not data.certain, self._arrivals[arrival], number))
            self._arrivals.update([arrival, frozenset(copies)])
        self._record_transition(origin, number, certain=data.certain)
        return number

    def _path_to(self, number: int | None) -> list[Visit]:
        backwards: list[Visit] = []
        while number is not None:
            number, visits = self._origins[number]
            backwards += reversed(visits)
        return backwards[::-1]

    def endless_loops(self) -> Iterator[Move]:
        """Yield a path into a set of states that no choice or event can leave, if there is one."""
        # Discard every state that can lead to an end, an unexplored state or an exit that is not modelled.
        trapped = set(range(len(self._states)))
        trapped -= self._states_leading_to(trapped - self._successors.keys())
        trapped -= self._states_leading_to(filter(self._may_escape, trapped))
        state_number = min((number for number in trapped if self._states[number].data.certain), default=None)
        if state_number is None or self._scope.effects.truncated:
            return
        # Follow successors until a state repeats, which gives one cycle.
        walked: dict[int, None] = {}
        while state_number not in walked:
            walked[state_number] = None
            state_number = self._successors[state_number][0]
        cycle = list(walked)[list(walked).index(state_number) :]
        fault = self._loop_fault([self._states[number] for number in cycle])
        state = self._states[state_number]._replace(data=PathData())
        closing_visits = next(self._scope.moves(self._states[cycle[-1]])).visits
        yield ending_move(state, (*self._path_to(cycle[-1]), *closing_visits, Visit(fault.step)), fault)

    def _states_leading_to(self, numbers: Iterable[int]) -> set[int]:
        return set(walk_from(numbers, self._predecessors.__getitem__))

    def _may_escape(self, number: int) -> bool:
        """Return whether something that the search does not model could lead out of a state."""
        scope = self._scope
        state = self._states[number]
        token, *others = scope.movable_tokens(state) or state.tokens
        step = scope.graph.steps[token.at]
        # Handlers and the clock can change data without the diagram saying so.
        data_may_change = bool(
            step.body
            or not step.tested_variables <= scope.graph.form_only_variables
            or any(map(reads_clock, step.conditions))
        )
        return (step.can_end and data_may_change) or scope.may_stop_loop(step, others)

    def _loop_fault(self, cycle: Sequence[State]) -> Fault:
        """Return the fault that explains a cycle of states: a join that never fires, or else the loop itself."""
        graph = self._scope.graph
        steps = [graph.steps[token.at] for state in cycle for token in self._scope.movable_tokens(state)[:1]]
        steps = [step for step in steps if step.is_in_loop]
        # A token that never moves waits at a dead join. That join is the cause, because what follows it might have
        # ended the loop (a reminder, for example).
        reachable = {
            step.id for token in self._scope.movable_tokens(cycle[0]) for step in graph.steps[token.at].reachable_steps
        }
        stranded_tokens = [
            token
            for token in cycle[0].tokens
            if token.at not in reachable and all(token in state.tokens for state in cycle)
        ]
        if stranded_tokens and steps:
            return dead_join_fault(graph, stranded_tokens)
        steps = steps or [graph.steps[token.at] for state in cycle for token in state.tokens]
        return Fault(CANNOT_END, steps[0], {"elements": ", ".join(dict.fromkeys(step.id for step in steps))})
