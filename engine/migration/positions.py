"""The positions of an instance's tokens, as plain values that can be compared and cached.

A migration preview uses them to forecast which steps the instance will still reach.
"""

from __future__ import annotations

from typing import NamedTuple

from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import DONE, IN_TRANSIT, Token


class TokenPosition(NamedTuple):
    """The element at which a token is, and the token's progress there."""

    element_id: str
    started: bool = False
    finished: bool = False  # The token has completed the element but could not leave it.
    flow: str | None = None  # The sequence flow on which the token reached a join.
    repeats: bool = False  # Another iteration of the activity may start.
    fired: frozenset[str] = frozenset()  # The boundary events that cannot fire again.


def token_positions(instance: Instance) -> frozenset[TokenPosition]:
    """Return the token positions in the process and all sub-processes of a fully loaded instance."""
    tokens = (token for workflow in instance.workflows() for token in workflow.root_tokens())
    # Omit helper tokens, which listen for an event sub-process or enclose a choice in an ad-hoc sub-process.
    return frozenset(
        token_position(token) for token in tokens if not (token.task_spec.beside_scope or token.task_spec.holds_choice)
    )


def token_position(token: Token) -> TokenPosition:
    """Return the position of a token that is at a step."""
    spec = token.task_spec
    repetition_progress = token.many
    listening = {child.task_spec for child in token.children}
    return TokenPosition(
        spec.element.id,
        started=token.state != IN_TRANSIT,
        finished=token.state == DONE,
        flow=token.flow,
        repeats=spec.element.standard_loop is not None
        or (repetition_progress is not None and repetition_progress.spawned < repetition_progress.total),
        fired=frozenset(
            event_spec.element.id for event_spec in spec.boundary if event_spec.listens and event_spec not in listening
        ),
    )
