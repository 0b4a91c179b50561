"""Records a user's actions in a test run of a process draft, as a script of moves.

Replaying a script with the same files and calendar gives the same result.
"""

from __future__ import annotations

import dataclasses
import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final, TypeAlias

from saanphaen.engine import read_variables, write_variables


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskAnswer:
    """A move that completes a task."""

    element_id: str
    place: int = 0
    """The task's index among the open tasks of its step, where 0 is the oldest."""
    values: Mapping[str, object] = field(default_factory=dict)
    outcome: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class MessageMove:
    """A move that delivers a message or signal from outside the process."""

    name: str
    # the message's correlation key
    key: str = ""
    values: Mapping[str, object] = field(default_factory=dict)
    signal: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class AdvanceClock:
    """A move that advances the clock. Work that becomes due in between runs at its own due time."""

    until: dt.datetime


@dataclass(frozen=True, slots=True, kw_only=True)
class AdvanceToLastDay:
    """A move that advances the clock to a task's last day, which is calculated anew on each replay."""

    element_id: str
    # as in `TaskAnswer`
    place: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class OptionalStepMove:
    """A move that starts the optional step `chosen` in the ad hoc subprocess `element_id`.

    If `chosen` is empty, the move completes the subprocess.
    """

    element_id: str
    chosen: str


Move: TypeAlias = TaskAnswer | MessageMove | AdvanceClock | AdvanceToLastDay | OptionalStepMove
_KINDS: Final[Mapping[str, type[Move]]] = {
    "answer": TaskAnswer,
    "message": MessageMove,
    "date": AdvanceClock,
    "last_day": AdvanceToLastDay,
    "choice": OptionalStepMove,
}
_NAMES: Final = {kind: name for name, kind in _KINDS.items()}


@dataclass(frozen=True, slots=True, kw_only=True)
class Script:
    """A whole test run: its start time, its initial variables and the moves made since."""

    begins: dt.datetime
    variables: Mapping[str, object] = field(default_factory=dict)
    moves: tuple[Move, ...] = ()
    answers: Mapping[str, Mapping[str, object]] = field(default_factory=dict)
    """The results that the user has chosen for automatic steps, by element ID."""

    def with_moves(self, *moves: Move) -> Script:
        """Return the script with more moves."""
        return dataclasses.replace(self, moves=(*self.moves, *moves))

    def truncated(self, count: int) -> Script:
        """Return a copy of the script with only its first `count` moves."""
        return dataclasses.replace(self, moves=self.moves[: max(0, count)])


def serialize_script(script: Script) -> str:
    """Serialise a script for storage, preserving the types of its values."""
    moves = [{"do": _NAMES[type(move)], **_fields(move)} for move in script.moves]
    fields = {"begins": script.begins, "variables": script.variables, "moves": moves, "answers": script.answers}
    return write_variables(fields).decode()


def read_script(stored: str) -> Script:
    """Parse a stored script."""
    fields: dict[str, Any] = read_variables(stored)
    moves = tuple(_KINDS[move.pop("do")](**move) for move in fields["moves"])
    answers = fields.get("answers", {})  # Older scripts have no answers.
    return Script(begins=fields["begins"], variables=fields["variables"], moves=moves, answers=answers)


def _fields(move: Move) -> dict[str, object]:
    return {move_field.name: getattr(move, move_field.name) for move_field in dataclasses.fields(move)}
