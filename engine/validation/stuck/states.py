"""The states of one scope (a process or sub-process), the moves between them, and how a scope ends.

This module is part of the search that simulates a process to find where an instance can get stuck.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple

from saanphaen.engine.bpmn.model import EventKind
from saanphaen.engine.feel.tree import Node
from saanphaen.engine.problems import Rule
from saanphaen.engine.validation.stuck.data import ChosenOption, PathData
from saanphaen.engine.validation.stuck.steps import Step


class Token(NamedTuple):
    """A position in a scope."""

    # The ID of the step.
    at: str
    flow: str = ""  #: At a join, the flow on which the token arrived.
    fired: str = ""  #: The non-interrupting boundary event that has fired at this activity.
    postponed: bool = False  #: Whether it moves last, because its loop kept the other tokens from moving.


class Thrown(NamedTuple):
    """An error, escalation or cancellation."""

    kind: EventKind
    code: str


class State(NamedTuple):
    """The tokens and data of a scope, and the escalations that it has sent to the scopes around it."""

    tokens: tuple[Token, ...]
    data: PathData
    escalated: tuple[Thrown, ...] = ()


class Visit(NamedTuple):
    """A step on a path, with the flows that the token took and the form answers that decided them."""

    step: Step
    flows: tuple[str, ...] = ()
    answers: tuple[ChosenOption, ...] = ()
    constraints: frozenset[Node] = frozenset()  #: What the data must satisfy when the token leaves.


@dataclass(frozen=True, slots=True)
class Fault:
    """The reason why a token cannot continue at a step."""

    rule: Rule
    step: Step
    facts: dict[str, str] = field(compare=False)


class Move(NamedTuple):
    """A transition to a state, with the steps visited.

    The scope has ended if the state has no tokens. `end` then holds the reason, or None for a normal completion.
    """

    state: State
    visits: tuple[Visit, ...]
    end: Thrown | Fault | None = None


def ending_move(state: State, visits: tuple[Visit, ...], end: Thrown | Fault | None = None) -> Move:
    """Return a move that ends the scope."""
    return Move(state._replace(tokens=()), visits, end)
