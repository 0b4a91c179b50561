"""Decides what runs next in an instance: conditional events, moving tokens, queued work, then joins.

A parked token waits for a job of its own, because it has failed or its work was postponed. `endings` holds back tokens
whose process or sub-process is about to end.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Container
from typing import Any

from typing_extensions import override

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.interpreter.conditional_events import check_conditional_events, schedule_recheck
from saanphaen.engine.interpreter.contract import StepFailed
from saanphaen.engine.interpreter.elements.join import Join
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.inclusive_joins import next_join, refuse_dead_joins
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import DONE, IN_TRANSIT, READY, Token
from saanphaen.engine.interpreter.state_codec import load_body
from saanphaen.engine.ports import CallAgain


class RunningInstance(Instance):
    """A process instance whose tokens move."""

    @override
    def load_body(self, wrapper: Token, index: int) -> None:
        load_body(self, wrapper, index)

    def run(self, budget: int, avoid: frozenset[str] = frozenset()) -> bool:
        """Move tokens until none can move. Return False if the budget of elements runs out first.

        All moving tokens arrive before an element executes, so catching events listen before anything is thrown. With a
        budget of zero nothing moves, which allows saving an action whose consequences fail. The tokens in `avoid` are
        parked.

        Raises:
            StepFailed: An element failed.
        """
        remaining = budget
        self.unfinished = False
        self.avoid = avoid
        while not self.ended:
            if self.needs_condition_check and remaining > 0:
                check_conditional_events(self)
                continue
            queue = self._skip_removed_tokens(self.moving) or self._skip_removed_tokens(self.work)
            if queue is None and self.endings.release():
                continue
            join = next_join(self.workflows()) if queue is None else None
            if queue is None and join is None and not self.needs_condition_check:
                for workflow in self.workflows():
                    refuse_dead_joins(workflow)
                return True
            if remaining <= 0:
                self.unfinished = True
                return False
            if queue is not None:
                remaining -= self._advance_next_token(queue, remaining)
            elif join is not None:
                remaining -= self._fire_join(*join)
        return True

    def run_only(self, kinds: Container[ElementKind], budget: int) -> None:
        """Move tokens until the next one is at an element of another kind, or the budget of elements runs out.

        Raises:
            StepFailed: An element failed.
        """
        while budget > 0:
            queue = self._skip_removed_tokens(self.moving) or self._skip_removed_tokens(self.work)
            if queue is None or not (queue[0].task_spec.element.kind in kinds or queue[0].task_spec.beside_scope):
                return
            budget -= self._advance_next_token(queue, budget) or 1

    def take_up(self, token_id: str) -> None:
        """Retry a parked token."""
        if token_id not in self.parked:
            return
        del self.parked[token_id]
        token = self.find(token_id)
        if token is not None and token.state in (IN_TRANSIT, DONE):
            self.moving.append(token)
        elif token is not None and token.state == READY:
            self.work.append(token)
        elif token is not None and token.wait is not None:
            schedule_recheck(self, token)

    def _advance_next_token(self, queue: deque[Token], remaining: int) -> int:
        """Advance the first token of a queue, and return the number of elements entered."""
        token = queue[0]
        node: RoutingNode = token.task_spec
        if self.park(token):
            queue.popleft()
            self.endings.release()
            return 0
        try:
            # A token with `many` represents a loop or multi-instance activity, which now starts its next repetitions.
            if token.state == READY and token.many is not None:
                token.task_spec.spawn(token, remaining)
                return 0
            queue.popleft()
            if token.state == IN_TRANSIT:
                if self.endings.holds(token):
                    return 0
                if node.arrive(token):
                    token.set_state(READY)
                    node.start(token)
                return 1
            if token.state == DONE:
                node.leave(token)
            else:
                node.run(token)
                self.endings.release()
        except CallAgain:
            self.parked[token.id] = None
            self.postponed.append(token.id)
            self.endings.release()
        except StepFailed as failure:
            failure.blame(token.id)
            raise
        return 0

    def _fire_join(self, join: Join, workflow: Any) -> int:
        """Continue from a join. A failure is attributed to its oldest token, which represents the others."""
        token = join.first(workflow)
        if self.park(token):
            return 0
        try:
            join.go_on(workflow)
        except StepFailed as failure:
            failure.blame(token.id)
            raise
        return 1

    def _skip_removed_tokens(self, queue: deque[Token]) -> deque[Token] | None:
        """Drop removed tokens from the front of a queue, and return the queue unless it is then empty."""
        while queue and not queue[0].alive:
            queue.popleft()
        return queue or None
