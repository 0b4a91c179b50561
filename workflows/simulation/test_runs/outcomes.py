"""What a trial came to, and in what two outcomes of the same steps differ: plain values, compared without an engine."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from enum import StrEnum
from typing import TypeAlias

from engine import read_variables, write_variables

Path: TypeAlias = tuple[tuple[str, str], ...]


@dataclass(frozen=True, slots=True)
class Due:
    """A task that appeared, and on which day it was due."""

    element_id: str
    name: str
    day: dt.date | None


@dataclass(frozen=True, slots=True, kw_only=True)
class Outcome:
    """The way of a run, its due dates, and its end."""

    path: Path
    """The elements that were entered, in their order, each with its name."""
    dues: tuple[Due, ...]
    ended: dt.date | None
    """On which day it ended; None while it has not."""
    undone: int = 0
    """How many of the steps could not be done."""


class What(StrEnum):
    """In what an outcome differs."""

    UNDONE = "undone"  # so many steps cannot be done any more
    LEFT_OUT = "left_out"
    REACHED = "reached"
    OTHER_WAY = "other_way"  # between steps that both reach
    DUE = "due"
    ENDS = "ends"  # it did not before
    ENDS_NOT = "ends_not"
    END_MOVED = "end_moved"


@dataclass(frozen=True, slots=True)
class Difference:
    """One difference, with what a sentence about it needs."""

    what: What
    step: str = ""
    before: dt.date | None = None
    after: dt.date | None = None
    count: int = 0


def differences(before: Outcome, after: Outcome) -> list[Difference]:
    """Return in what the same steps come to something else."""
    return [
        *([Difference(What.UNDONE, count=after.undone)] if after.undone > before.undone else ()),
        *_of_paths(before.path, after.path),
        *_of_dues(_numbered(before.dues), _numbered(after.dues)),
        *_of_ends(before.ended, after.ended),
    ]


def written_outcome(outcome: Outcome) -> str:
    """Return an outcome as it is stored."""
    return write_variables(asdict(outcome)).decode()


def read_outcome(stored: str) -> Outcome:
    """Return a stored outcome."""
    found = read_variables(stored)
    return Outcome(
        path=tuple((element, name) for element, name in found["path"]),
        dues=tuple(Due(**due) for due in found["dues"]),
        ended=found["ended"],
        undone=found["undone"],
    )


def _of_paths(before: Path, after: Path) -> Iterator[Difference]:
    """Compare the ways: steps with a name one by one, and whether the rest is the same."""
    old, new = dict(before), dict(after)
    left_out = {element: name for element, name in old.items() if name and element not in new}
    reached = {element: name for element, name in new.items() if name and element not in old}
    yield from (Difference(What.LEFT_OUT, name) for name in left_out.values())
    yield from (Difference(What.REACHED, name) for name in reached.values())
    rest = [[element for element, _name in path if element not in {**left_out, **reached}] for path in (before, after)]
    if rest[0] != rest[1]:
        yield Difference(What.OTHER_WAY)


def _of_dues(before: Mapping[tuple[str, int], Due], after: Mapping[tuple[str, int], Due]) -> Iterator[Difference]:
    for key, due in after.items():
        if key in before and before[key].day != due.day:
            yield Difference(What.DUE, due.name, before[key].day, due.day)


def _of_ends(before: dt.date | None, after: dt.date | None) -> Iterator[Difference]:
    if before == after:
        return
    if before is None:
        yield Difference(What.ENDS, after=after)
    elif after is None:
        yield Difference(What.ENDS_NOT, before=before)
    else:
        yield Difference(What.END_MOVED, before=before, after=after)


def _numbered(dues: Sequence[Due]) -> dict[tuple[str, int], Due]:
    """Return due dates by step and by how often it had come before."""
    found: dict[tuple[str, int], Due] = {}
    times: dict[str, int] = {}
    for due in dues:
        times[due.element_id] = times.get(due.element_id, 0) + 1
        found[due.element_id, times[due.element_id]] = due
    return found
