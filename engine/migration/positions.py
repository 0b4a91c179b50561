"""Where the tokens of an instance are, as plain values that the step forecast can compare and cache."""

from __future__ import annotations

from typing import NamedTuple

from engine.interpreter.instance import Instance
from engine.interpreter.spiffworkflow import DONE, ON_ITS_WAY, Token


class Position(NamedTuple):
    """One token."""

    element_id: str
    started: bool = False
    finished: bool = False  # its work is done, but it could not leave
    flow: str | None = None  # on which it reached a join
    repeats: bool = False  # another iteration of the activity may start
    fired: frozenset[str] = frozenset()  # boundary events that cannot fire again


def positions_of(instance: Instance) -> frozenset[Position]:
    """Return the positions in all scopes of an instance whose parts are all loaded."""
    tokens = (token for workflow in instance.workflows() for token in workflow.root_tokens())
    return frozenset(_position(one) for one in tokens if not (one.task_spec.beside_scope or one.task_spec.holds_choice))


def _position(token: Token) -> Position:
    spec, many = token.task_spec, token.many
    listening = {child.task_spec for child in token.children}
    return Position(
        spec.element.id,
        started=token.state != ON_ITS_WAY,
        finished=token.state == DONE,
        flow=token.flow,
        repeats=spec.element.standard_loop is not None or (many is not None and many.spawned < many.total),
        fired=frozenset(one.element.id for one in spec.boundary if one.listens and one not in listening),
    )
