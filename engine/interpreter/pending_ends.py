"""Scopes that an end event is about to end: nothing in them is entered any more, so that history tells what happened.

The end event has its turn after the work that was due before it. What is on its way meanwhile is held, and goes on if
the end event did not end the scope after all.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Container

from engine.interpreter.spiffworkflow import DUE, Token


class Endings:
    """End events that are due, by the scopes that they end, and the tokens that are held for them."""

    def __init__(self, moving: deque[Token], parked: Container[str]) -> None:
        self._moving = moving
        self._parked = parked
        self._due: dict[str, Token] = {}
        self.held: list[Token] = []

    def expect(self, event: Token, host: Token | None) -> None:
        """Note that an end event will end all that is inside a token; without one, the whole instance."""
        self._due["" if host is None else host.id] = event

    def holds(self, token: Token) -> bool:
        """Hold a token that is on its way inside a scope that is about to end."""
        if not self._due:
            return False
        self._due = {key: event for key, event in self._due.items() if self._stands(event)}
        if self._due.keys().isdisjoint(_around(token)):
            return False
        self.held.append(token)
        return True

    def release(self) -> bool:
        """Let what was held go on, in its order; what is still to end is asked again. Tells whether there was any."""
        if not self.held:
            return False
        self._moving.extendleft(reversed(self.held))
        self.held.clear()
        return True

    def _stands(self, event: Token) -> bool:
        return event.alive and event.state == DUE and event.id not in self._parked


def _around(token: Token) -> list[str]:
    """Return the ids of all tokens inside which one is on its way, and that of the instance."""
    found = [""]
    host = token.workflow.host
    while host is not None:
        found.append(host.id)
        if host.wrapper is not None:
            found.append(host.wrapper.id)
        host = host.workflow.host
    return found
