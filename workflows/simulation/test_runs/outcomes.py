"""Describes the outcome of a test run and compares two outcomes.

A test run plays a script of user actions (moves) on a draft of a process. Comparing the outcomes of the same script
shows what an edit of the draft has changed. Outcomes are plain values that need no engine.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from enum import StrEnum
from typing import TypeAlias

from saanphaen.engine import read_variables, write_variables

Path: TypeAlias = tuple[tuple[str, str], ...]


@dataclass(frozen=True, slots=True)
class TaskDueDate:
    """A task that was created during a test run, and its due date."""

    element_id: str
    name: str
    day: dt.date | None


@dataclass(frozen=True, slots=True, kw_only=True)
class DraftTestOutcome:
    """The path that a test run took, its due dates and its end date."""

    path: Path
    """The ID and name of each element that was entered, in order."""
    dues: tuple[TaskDueDate, ...]
    ended: dt.date | None
    """The date on which the instance ended, or None if it has not ended."""
    undone: int = 0
    """The number of the script's moves that could not be applied."""
    flows: tuple[str, ...] = ()
    """The IDs of the flows taken. Outcomes are not compared by these, because older ones lack them."""


class DifferenceKind(StrEnum):
    """The ways in which an outcome can differ from an earlier one."""

    UNDONE = "undone"  # some moves can no longer be applied
    # a step is no longer reached
    LEFT_OUT = "left_out"
    # a step is reached that was not before
    REACHED = "reached"
    OTHER_WAY = "other_way"  # the path differs between steps that both outcomes reach
    # a task's due date has moved
    DUE = "due"
    ENDS = "ends"  # the instance now ends, but did not before
    # the instance no longer ends
    ENDS_NOT = "ends_not"
    END_MOVED = "end_moved"


@dataclass(frozen=True, slots=True)
class OutcomeDifference:
    """One difference between two outcomes, with the details needed to describe it."""

    difference_kind: DifferenceKind
    step: str = ""
    before: dt.date | None = None
    after: dt.date | None = None
    count: int = 0


def differences(before: DraftTestOutcome, after: DraftTestOutcome) -> list[OutcomeDifference]:
    """Return the differences between two outcomes of the same script."""
    changes: list[OutcomeDifference] = []
    if after.undone > before.undone:
        changes.append(OutcomeDifference(DifferenceKind.UNDONE, count=after.undone))
    changes.extend(_path_differences(before.path, after.path))
    changes.extend(_due_date_differences(_index_by_occurrence(before.dues), _index_by_occurrence(after.dues)))
    changes.extend(_end_date_differences(before.ended, after.ended))
    return changes


def serialize_outcome(outcome: DraftTestOutcome) -> str:
    """Serialise an outcome to JSON for storage."""
    return write_variables(asdict(outcome)).decode()


def read_outcome(stored: str) -> DraftTestOutcome:
    """Parse a stored outcome."""
    fields = read_variables(stored)
    return DraftTestOutcome(
        path=tuple((element, name) for element, name in fields["path"]),
        dues=tuple(TaskDueDate(**due) for due in fields["dues"]),
        ended=fields["ended"],
        undone=fields["undone"],
        flows=tuple(fields.get("flows", ())),
    )


def _path_differences(before: Path, after: Path) -> Iterator[OutcomeDifference]:
    """Yield each named step that is now skipped or reached, and one difference if the remaining paths differ."""
    old_names = dict(before)
    new_names = dict(after)
    skipped = {element: name for element, name in old_names.items() if name and element not in new_names}
    reached = {element: name for element, name in new_names.items() if name and element not in old_names}
    yield from (OutcomeDifference(DifferenceKind.LEFT_OUT, name) for name in skipped.values())
    yield from (OutcomeDifference(DifferenceKind.REACHED, name) for name in reached.values())
    reported = {**skipped, **reached}
    remaining_before = [element for element, _name in before if element not in reported]
    remaining_after = [element for element, _name in after if element not in reported]
    if remaining_before != remaining_after:
        yield OutcomeDifference(DifferenceKind.OTHER_WAY)


def _due_date_differences(
    before: Mapping[tuple[str, int], TaskDueDate], after: Mapping[tuple[str, int], TaskDueDate]
) -> Iterator[OutcomeDifference]:
    for key, due in after.items():
        if key in before and before[key].day != due.day:
            yield OutcomeDifference(DifferenceKind.DUE, due.name, before[key].day, due.day)


def _end_date_differences(before: dt.date | None, after: dt.date | None) -> Iterator[OutcomeDifference]:
    if before == after:
        return
    if before is None:
        yield OutcomeDifference(DifferenceKind.ENDS, after=after)
    elif after is None:
        yield OutcomeDifference(DifferenceKind.ENDS_NOT, before=before)
    else:
        yield OutcomeDifference(DifferenceKind.END_MOVED, before=before, after=after)


def _index_by_occurrence(dues: Sequence[TaskDueDate]) -> dict[tuple[str, int], TaskDueDate]:
    """Return the due dates by element ID and occurrence of that element, counted from 1."""
    by_occurrence: dict[tuple[str, int], TaskDueDate] = {}
    counts: dict[str, int] = {}
    for due in dues:
        counts[due.element_id] = counts.get(due.element_id, 0) + 1
        by_occurrence[due.element_id, counts[due.element_id]] = due
    return by_occurrence
