"""The building blocks of random processes. `drawing` converts them to BPMN, and `reference` defines their semantics."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

AWAITED: Final[Mapping[str, tuple[str, ...]]] = {
    "timer": ("timer",),
    "cycle": ("timer",),
    "message": ("message",),
    "either": ("message", "timer"),
    "both": ("message", "message"),
}
"""Kinds of events, and what is waited for at each; a cycle has two firings, of `both` the two have to come."""


@dataclass(frozen=True)
class Block:
    """One way in, one way out."""


@dataclass(frozen=True)
class Sequence(Block):
    """One block after the other."""

    blocks: tuple[Block, ...] = ()


@dataclass(frozen=True)
class Boundary:
    """A boundary event; it joins its host's way out, or ends by itself."""

    id: str
    kind: str
    interrupting: bool
    path: Sequence
    merges: bool


@dataclass(frozen=True)
class Handler:
    """An event sub-process of a sub-process; each of its runs knows itself by what its event brought."""

    id: str
    kind: str
    interrupting: bool
    path: Sequence

    @property
    def event(self) -> str:
        """Its start event."""
        return f"{self.id}_on"


@dataclass(frozen=True)
class Many:
    """Multi-instance over the numbers 1 to `count`; `until` so many are done."""

    count: int
    sequential: bool
    until: int | None


@dataclass(frozen=True)
class Again:
    """The loop marker: at most so many runs, while the flag is set; it may be asked before the first one, too."""

    flag: str
    most: int
    before: bool


@dataclass(frozen=True)
class Task(Block):
    """A user task; one that turns a flag reads it when it begins and sets the contrary when it ends.

    Then nothing of what is submitted comes out of it but `v_<id>`, as `got_<id>`.
    """

    id: str
    boundaries: tuple[Boundary, ...] = ()
    many: Many | Again | None = None
    turns: str | None = None


@dataclass(frozen=True)
class Catch(Block):
    """An intermediate event."""

    id: str
    kind: str


@dataclass(frozen=True)
class Script(Block):
    """Counts its own visits in `n_<id>`."""

    id: str


@dataclass(frozen=True)
class Choice(Block):
    """An exclusive gateway and its merge; the branch without a flag is the default."""

    id: str
    branches: tuple[tuple[str | None, Sequence], ...]


@dataclass(frozen=True)
class Together(Block):
    """A parallel gateway, or a task with several flows, and its join."""

    id: str
    branches: tuple[Sequence, ...]
    by_task: bool = False


@dataclass(frozen=True)
class Some(Block):
    """An inclusive gateway, or a task with conditional flows, and its join; the branch without a flag is the default."""

    id: str
    branches: tuple[tuple[str | None, Sequence], ...]
    by_task: bool = False


@dataclass(frozen=True)
class Loop(Block):
    """Its body, again and again while the flag is set."""

    id: str
    body: Sequence
    again: str


@dataclass(frozen=True)
class Rounds(Block):
    """A sub-process that goes round so many times without waiting, counting in a variable of its own."""

    id: str
    times: int


@dataclass(frozen=True)
class Sub(Block):
    """An embedded sub-process; each of `shadows` is a flag turned round inside it; `tells` comes out as `got_<id>`."""

    id: str
    body: Sequence
    shadows: tuple[str, ...] = ()
    boundaries: tuple[Boundary, ...] = ()
    many: Many | Again | None = None
    handlers: tuple[Handler, ...] = ()
    tells: str | None = None


@dataclass(frozen=True)
class Jump(Block):
    """A pair of links."""

    id: str


@dataclass(frozen=True)
class Leave(Block):
    """Ends its token early when the flag is set."""

    id: str
    flag: str


@dataclass(frozen=True)
class Spread(Block):
    """A task with several flows that meet without a join: what follows runs once for each token."""

    id: str
    branches: tuple[Sequence, ...]
    tail: Sequence


@dataclass(frozen=True)
class Quorum(Block):
    """A parallel gateway and a complex one, which goes on when so many branches have come, and takes in the others."""

    id: str
    branches: tuple[Sequence, ...]
    enough: int
    tail: Sequence


@dataclass(frozen=True)
class Crowd(Block):
    """A task that sends out so many tokens, and one that begins when so many have come."""

    id: str
    size: int
    path: Sequence


@dataclass(frozen=True)
class Race(Block):
    """An event-based gateway and its merge; one that `opens` begins the process by its first event.

    A parallel one waits for the other events, too, and for all branches.
    """

    id: str
    branches: tuple[tuple[str, Sequence], ...]  # each with the kind of its event
    opens: bool = False
    parallel: bool = False

    def event(self, number: int) -> str:
        """The id of an event."""
        return f"{self.id}_on{number}"


@dataclass(frozen=True)
class Choices(Block):
    """An ad-hoc sub-process of pieces, each a task with what follows it; `until` is the flag that completes it."""

    id: str
    pieces: tuple[tuple[Block, ...], ...]
    active: tuple[int, ...]
    sequential: bool
    until: str | None
    cancels: bool
    boundaries: tuple[Boundary, ...] = ()
    many: None = None

    def names(self) -> tuple[str, ...]:
        """What may be chosen."""
        return tuple(str(getattr(piece[0], "id", "")) for piece in self.pieces)
