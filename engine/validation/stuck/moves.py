"""Generates the moves that are possible in a state of one scope (a process or sub-process).

This module is part of the search that simulates a process to find where an instance can get stuck. A state is the
positions of the tokens plus the symbolic data. A move advances one token and records the steps that it visits. A fault
is the reason why a token cannot continue. Data is marked as uncertain when the path may be impossible in reality.

A token has a `flow` only while it waits at a join. Steps are ranked by how they wait: 0 runs at once, 1 waits for a
person or event, and 2 may wait for another token. A step's `body` is the content of its sub-process or called process.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final

from saanphaen.engine.bpmn.model import ElementKind, EventDefinition, EventKind
from saanphaen.engine.bpmn.starts import begins_alone
from saanphaen.engine.validation.catalogue.structure import CANNOT_END
from saanphaen.engine.validation.stuck.data import PathData, branch_on_conditions
from saanphaen.engine.validation.stuck.effects import StepEffects, with_unknown_values, without_saved_variables
from saanphaen.engine.validation.stuck.liveness import Liveness
from saanphaen.engine.validation.stuck.routing import (
    dead_join_fault,
    departure_moves,
    is_dead_join,
    tokens_after_join,
    without_tokens,
)
from saanphaen.engine.validation.stuck.states import Fault, Move, State, Thrown, Token, Visit, ending_move
from saanphaen.engine.validation.stuck.steps import THROWN_EVENT_KINDS, Graph, Step

_MAX_RACING: Final = 4  # tokens whose order is varied because each of them can end the scope


@dataclass(frozen=True)
class ProcessScope:
    """A process or sub-process. `keep` names the variables that are read after it ends."""

    graph: Graph
    id: str
    keep: frozenset[str]
    liveness: Liveness
    effects: StepEffects
    explore: Callable[[ProcessScope, PathData], Sequence[Move]]  #: Returns the ways in which an inner scope ends.

    @cached_property
    def event_sub_process_starts(self) -> list[Step]:
        """The start events of the scope's event sub-processes."""
        return [start for step in self.graph.children(self.id) for start in step.trigger_events]

    def live_variables(self, tokens: Iterable[Token]) -> frozenset[str]:
        """Return the variables that can still matter with tokens at these positions."""
        places = [*(token.at for token in tokens), *(start.element.scope for start in self.event_sub_process_starts)]
        return self.keep.union(*(self.liveness.live_before[self.graph.steps[place]] for place in places))

    def initial_moves(self, data: PathData) -> Iterator[Move]:
        """Yield the first states of the scope, and the results of event sub-processes that can start at any time."""
        steps = self.graph.children(self.id)
        implicit_tokens = tuple(Token(step.id) for step in steps if begins_alone(step.element))
        starts = [step for step in steps if step.element.kind is ElementKind.START_EVENT or step.element.instantiate]
        if self.id != self.graph.process.id and len(self.graph.steps[self.id].trigger_events) > 1:
            # Only one start event fires, and the search does not track which.
            yield from (Move(State((*implicit_tokens, Token(start.id)), data.as_uncertain()), ()) for start in starts)
        elif self.id != self.graph.process.id or not starts:
            yield Move(State((*implicit_tokens, *(Token(start.id) for start in starts)), data), ())
        else:
            # Several start messages can belong to one instance.
            shared = sum(any(event.message for event in start.catches) for start in starts) > 1
            yield from (
                Move(State((*implicit_tokens, Token(start.id)), data.as_uncertain() if shared else data), ())
                for start in starts
            )
        for start in self.event_sub_process_starts:
            if _can_fire_without_throw(start, steps) or not start.element.interrupting:
                later = with_unknown_values(data, {name for step in steps for name in step.all_written_variables})
                moves = self._execute(self.graph.steps[start.element.scope], State((), later))
                yield from (move for move in moves if start.element.interrupting or isinstance(move.end, Fault))

    def moves(self, state: State) -> Iterator[Move]:
        """Yield the moves of the token that goes next."""
        steps = self.graph.steps
        movable = self.movable_tokens(state)
        joins = [steps[name] for name in dict.fromkeys(token.at for token in state.tokens if token.flow)]
        # Joins are considered only when no token can move without waiting.
        for join in () if movable and not steps[movable[0].at].wait_rank else joins:
            if (remaining_tokens := tokens_after_join(join, state.tokens)) is not None:
                yield from departure_moves(join, state._replace(tokens=remaining_tokens))
                return
            if movable and is_dead_join(join, state.tokens, self.event_sub_process_starts):
                fault = dead_join_fault(self.graph, [token for token in state.tokens if token.at == join.id])
                yield ending_move(state, (Visit(join),), fault)
                return
        if not movable:
            yield from self._resolve_blocked_joins(state, joins)
            return
        while movable:
            has_moved = False
            for move in self._first_moves(state, movable):
                has_moved = True
                yield move
            movable = [] if has_moved else movable[1:]

    def _first_moves(self, state: State, movable: Sequence[Token]) -> Iterator[Move]:
        """Move the first token. One order of branches is enough, unless that token can cut the others short."""
        first = self.graph.steps[movable[0].at]
        movable = [token for token in movable if not token.postponed] or movable
        racing = movable if len(movable) <= _MAX_RACING else [movable[0], movable[-1]]
        for token in racing if first.wait_rank and first.can_abort else movable[:1]:
            step = self.graph.steps[token.at]
            data = state.data.as_uncertain() if step.wait_rank > first.wait_rank else state.data
            others = State(without_tokens(state.tokens, [token]), data, state.escalated)
            yield from self._execute(step, others)
            yield from self._boundary_moves(step, token, others)

    def movable_tokens(self, state: State) -> list[Token]:
        """Return the tokens that are not at a join, in the order in which they move."""

        def order(token: Token) -> tuple[int, ...]:
            step = self.graph.steps[token.at]
            return token.postponed, step.wait_rank, step.can_abort, len(step.reachable_steps)

        tokens = [token for token in dict.fromkeys(state.tokens) if not token.flow]
        return sorted(tokens, key=order) if len(tokens) > 1 else tokens

    def may_stop_loop(self, step: Step, others: Iterable[Token]) -> bool:
        """Return whether an event or another token could end a loop through, or inside, this step."""
        rivals = [self.graph.steps[token.at] for token in others if not token.flow]
        rivals += [self.graph.steps[start.element.scope] for start in self.event_sub_process_starts]
        if any(start.element.interrupting for start in self.event_sub_process_starts) or any(
            rival.can_abort for rival in rivals
        ):
            return True
        live = self.liveness.live_before[step]
        return step.can_end and any(
            live & after.all_written_variables for rival in rivals for after in rival.reachable_steps
        )

    def _resolve_blocked_joins(self, state: State, joins: Sequence[Step]) -> Iterator[Move]:
        """Let an inclusive join continue if it waits only for other joins. Without one, the scope is stuck."""
        inclusive_joins = [join for join in joins if join.element.kind is not ElementKind.PARALLEL_GATEWAY]
        if inclusive_joins:
            join = min(inclusive_joins, key=self.graph.children(self.id).index)
            rest = without_tokens(state.tokens, {token for token in state.tokens if token.at == join.id})
            yield from departure_moves(join, state._replace(tokens=rest))
        else:
            fault = dead_join_fault(self.graph, state.tokens)
            yield ending_move(state, (Visit(fault.step),), fault)

    def _boundary_moves(self, step: Step, token: Token, state: State) -> Iterator[Move]:
        """Yield a move for each boundary event that can fire. Non-interrupting events fire once per token."""
        for event in step.boundaries:
            interrupts = event.element.interrupting
            if (interrupts or not token.fired) and _can_fire_without_throw(event, step.body):
                data = with_unknown_values(
                    state.data,
                    step.all_written_variables - step.written_variables - self.graph.form_only_variables
                    if interrupts
                    else (),
                )
                tokens = (*state.tokens, Token(event.id), *(() if interrupts else [token._replace(fired=event.id)]))
                data = data.as_uncertain() if event.is_triggered_internally and state.tokens else data
                yield Move(State(tokens, data, state.escalated), (Visit(step),))

    def _execute(self, step: Step, state: State) -> Iterator[Move]:
        """Yield the moves that run a step, including its body. `state` has only the other tokens."""
        for data in self.effects.enter(step, state.data):
            if not step.body or step.element.ad_hoc:
                yield from self._complete(step, state._replace(data=data))
                continue
            for result in self._run_body(step, data, state.tokens):
                visits = (Visit(step, (), data.answers), *result.visits)
                yield from _prepend_visits(visits, self._resume(step, state, result))

    def _run_body(self, step: Step, data: PathData, others: Iterable[Token]) -> Iterator[Move]:
        """Yield the ways in which the content of a sub-process or called process can end."""
        graph, name = (step.called, step.called.process.id) if step.called else (self.graph, step.id)
        call = step.element.call
        if call is None or call.propagate_all_child_variables or step.outputs or step.aborts:
            keep = self.live_variables(others) | self.liveness.live_after_body(step)
            yield from self.explore(replace(self, graph=graph, id=name, keep=keep), data)
            return
        # The called process returns nothing, so its search does not depend on the caller's own variables.
        ends = self.explore(replace(self, graph=graph, id=name, keep=frozenset()), without_saved_variables(data))
        yield from (move for move in ends if move.end)
        for move in [move for move in ends if not move.end][:1]:
            yield move._replace(state=State((), replace(data, answers=())))

    def _resume(self, step: Step, state: State, result: Move) -> Iterator[Move]:
        """Continue after the body of a sub-process or called process has ended."""
        state = state._replace(data=result.state.data)
        end = result.end
        for thrown in result.state.escalated:
            catcher = _find_catcher(step.boundaries, thrown) or _find_catcher(self.event_sub_process_starts, thrown)
            if catcher is None:
                state = state._replace(escalated=(*state.escalated, thrown))
            elif catcher.element.interrupting:
                return  # The escalation would have interrupted the body before this result.
            elif catcher in step.boundaries:
                state = state._replace(tokens=(*state.tokens, Token(catcher.id)))
        if end is None:
            yield from self._complete(step, state)
        elif isinstance(end, Thrown):
            for data in self.effects.leave(step, state.data, completed=False):
                yield from self._throw(step, state._replace(data=data), end)
        else:
            has_exit = any(event.element.interrupting or event.can_abort for event in step.boundaries)
            # An endless loop in the body is not a fault if something outside can end it.
            if end.rule is not CANNOT_END or not (has_exit or self.may_stop_loop(step, state.tokens)):
                yield ending_move(state, (), end)

    def _complete(self, step: Step, state: State) -> Iterator[Move]:
        """Apply a step's results, and continue with those for which its loop or event condition lets it end."""
        results = self.effects.leave(step, state.data)
        if step.exit_test:
            test, exit_result = step.exit_test
            results = [
                branch.data
                for data in results
                for branch in branch_on_conditions(data, [test])
                if bool(branch.true_conditions) is exit_result
            ]
        for data in results:
            yield from self._depart(step, state._replace(data=data))

    def _depart(self, step: Step, state: State) -> Iterator[Move]:
        """Throw the step's events, and then send the token along its outgoing flows unless an event ends it."""
        for event in step.throws:
            if event.kind is EventKind.TERMINATE:
                yield ending_move(state, (Visit(step),))
                return
            if event.kind in THROWN_EVENT_KINDS:
                thrown = _thrown(event)
                state = state._replace(data=state.data.as_uncertain()) if event.code and event.code.is_feel else state
                yield from _prepend_visits((Visit(step),), self._throw(step, state, thrown))
                catcher = _find_catcher(self.event_sub_process_starts, thrown)
                if event.kind is not EventKind.ESCALATION or (catcher and catcher.element.interrupting):
                    return
                state = state if catcher else state._replace(escalated=(*state.escalated, thrown))
        yield from departure_moves(step, state)

    def _throw(self, step: Step, state: State, thrown: Thrown) -> Iterator[Move]:
        """Yield the moves in which something thrown at, or inside, a step interrupts it."""
        catcher = _find_catcher(step.boundaries, thrown) or _find_catcher(
            () if step.trigger_events else self.event_sub_process_starts, thrown
        )
        if catcher is None:
            yield ending_move(state, (), thrown)
        elif catcher.element.interrupting and catcher in step.boundaries:
            yield Move(state._replace(tokens=(*state.tokens, Token(catcher.id))), ())
        elif catcher.element.interrupting:
            yield from self._execute(self.graph.steps[catcher.element.scope], state._replace(tokens=()))


def _prepend_visits(visits: tuple[Visit, ...], moves: Iterable[Move]) -> Iterator[Move]:
    return (move._replace(visits=(*visits, *move.visits)) for move in moves)


def _thrown(event: EventDefinition) -> Thrown:
    return Thrown(event.kind, event.code.text if event.code else "")


def _find_catcher(events: Iterable[Step], thrown: Thrown) -> Step | None:
    """Return the event that catches exactly this code, or else one that catches any code."""
    candidates = [(step, event) for step in events for event in step.catches if event.kind is thrown.kind]
    exact = (step for step, event in candidates if _thrown(event) == thrown)
    general = (step for step, event in candidates if event.code is None or event.any_code)
    return next(exact, None) or next(general, None)


def _can_fire_without_throw(event: Step, body: Sequence[Step]) -> bool:
    """Return whether an event can occur without a throw event in the body that it watches."""
    if not body or any(definition.kind not in THROWN_EVENT_KINDS for definition in event.catches):
        return True
    inside = [inner for step in body for inner in step.self_and_descendants]
    if any(_find_catcher([event], _thrown(definition)) for step in inside for definition in step.throws):
        return False
    return event.element.event_kind is EventKind.ERROR and any(step.element.work for step in inside)
