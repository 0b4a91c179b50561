"""What somebody did in a trial, as data: played again on the same files and calendar it comes to the same."""

from __future__ import annotations

import dataclasses
import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final, TypeAlias

from engine import read_variables, write_variables


@dataclass(frozen=True, slots=True, kw_only=True)
class Answer:
    """Somebody finishes a task."""

    element_id: str
    place: int = 0
    """Which of the open tasks of its step: 0 for the one that came first."""
    values: Mapping[str, object] = field(default_factory=dict)
    outcome: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Message:
    """A message or signal arrives from elsewhere."""

    name: str
    key: str = ""
    values: Mapping[str, object] = field(default_factory=dict)
    signal: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Date:
    """Time goes on to a moment; what falls due on the way happens at its own moment."""

    until: dt.datetime


@dataclass(frozen=True, slots=True, kw_only=True)
class LastDay:
    """Time goes on to the last day of a task, whichever day that is by then."""

    element_id: str
    place: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Choice:
    """Somebody begins a step that is left to choice, in the part of the process that holds it.

    Without a step they say that this part is done.
    """

    element_id: str
    chosen: str


Move: TypeAlias = Answer | Message | Date | LastDay | Choice
_KINDS: Final[Mapping[str, type[Move]]] = {
    "answer": Answer,
    "message": Message,
    "date": Date,
    "last_day": LastDay,
    "choice": Choice,
}
_NAMES: Final = {kind: name for name, kind in _KINDS.items()}


@dataclass(frozen=True, slots=True, kw_only=True)
class Script:
    """A trial from its beginning: when it begins, with which data, and what was done since."""

    begins: dt.datetime
    variables: Mapping[str, object] = field(default_factory=dict)
    moves: tuple[Move, ...] = ()
    answers: Mapping[str, Mapping[str, object]] = field(default_factory=dict)
    """What the system answers at a step, where somebody has chosen it."""

    def then(self, *moves: Move) -> Script:
        """Return the script with more moves."""
        return dataclasses.replace(self, moves=(*self.moves, *moves))

    def upto(self, count: int) -> Script:
        """Return the script with its first moves only."""
        return dataclasses.replace(self, moves=self.moves[: max(0, count)])


def written(script: Script) -> str:
    """Return a script as it is stored; values keep their types."""
    moves = [{"do": _NAMES[type(move)], **_fields(move)} for move in script.moves]
    kept = {"begins": script.begins, "variables": script.variables, "moves": moves, "answers": script.answers}
    return write_variables(kept).decode()


def read_script(stored: str) -> Script:
    """Return a stored script."""
    found: dict[str, Any] = read_variables(stored)
    moves = tuple(_KINDS[move.pop("do")](**move) for move in found["moves"])
    answers = found.get("answers", {})  # scripts of before have none
    return Script(begins=found["begins"], variables=found["variables"], moves=moves, answers=answers)


def _fields(move: Move) -> dict[str, object]:
    return {each.name: getattr(move, each.name) for each in dataclasses.fields(move)}
