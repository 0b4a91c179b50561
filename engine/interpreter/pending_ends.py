"""Keeps tokens from entering elements in a scope that is about to end, so that history is accurate.

An end event executes after the work that was queued before it. Tokens that move in the meantime are held, and are
released if the event does not end the scope after all.

A scope's host is the token of its sub-process. `moving` is the instance's queue of moving tokens, and `parked` has the
IDs of failed tokens that wait for a retry.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Container

from saanphaen.engine.interpreter.spiffworkflow import READY, Token


class PendingEnds:
    """The queued end events, keyed by the scope that each will end, and the tokens held for them."""

    def __init__(self, moving: deque[Token], parked: Container[str]) -> None:
        self._moving = moving
        self._parked = parked
        self._events_by_host: dict[str, Token] = {}
        self.held: list[Token] = []

    def expect(self, event: Token, host: Token | None) -> None:
        """Register that an event will end the scope of `host`, or the whole instance if that is None."""
        self._events_by_host["" if host is None else host.id] = event

    def holds(self, token: Token) -> bool:
        """Hold a moving token if one of its scopes is about to end, and return whether it was held."""
        if not self._events_by_host:
            return False
        self._events_by_host = {
            key: event for key, event in self._events_by_host.items() if self._is_still_pending(event)
        }
        if self._events_by_host.keys().isdisjoint(_enclosing_ids(token)):
            return False
        self.held.append(token)
        return True

    def release(self) -> bool:
        """Requeue the held tokens in order, and return whether there were any. They can be held again."""
        if not self.held:
            return False
        self._moving.extendleft(reversed(self.held))
        self.held.clear()
        return True

    def _is_still_pending(self, event: Token) -> bool:
        return event.alive and event.state == READY and event.id not in self._parked


def _enclosing_ids(token: Token) -> list[str]:
    """Return the IDs of all tokens that enclose this one, and the empty ID of the instance."""
    token_ids = [""]
    host = token.workflow.host
    while host is not None:
        token_ids.append(host.id)
        if host.wrapper is not None:
            token_ids.append(host.wrapper.id)
        host = host.workflow.host
    return token_ids
