"""Groups the changes to a plan into steps that can be undone, and decides whose steps a writer sees.

A step is one command, or one author's successive saves of the same pieces. A piece (change unit) is a field, paragraph
or yearly amount.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import islice
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy.orm import Session

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.plans.content.history.change_units import ChangeUnits, changed_cells, split_into_change_units
from saanphaen.workflows.plans.content.history.log_search import ChangeFilter, command_batches, latest_matches
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.annual_values import BASIS_UID
from saanphaen.workflows.plans.content.objects.kinds import Body
from saanphaen.workflows.plans.content.objects.rows import item_from_entry
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.storage.change_log import Author, Entry, Log
from saanphaen.workflows.plans.content.storage.working_copy import POLICY, ChangeAction
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

UNDO_LABEL: Final = {"undo": True}
_MERGE_WINDOW: Final = dt.timedelta(minutes=10)
# A page ends with the batch of commands that reaches any of these limits.
_ENOUGH_STEPS: Final = 25
_MAX_BATCHES: Final = 25
_MAX_COMMANDS: Final = 240
_MAX_OBJECTS: Final = 3_000
_REPLAY_LIMIT: Final = 100


@dataclass(slots=True)
class TouchedObject:
    """The effect of a step on one object."""

    uid: str
    action: ChangeAction
    snapshot: Any = None  # the logged form of an object that was added or removed
    old: ChangeUnits = field(default_factory=dict)  # only the pieces that differ
    new: ChangeUnits = field(default_factory=dict)
    cells: set[str] = field(default_factory=set)  # the changed table cells


@dataclass(slots=True)
class EditStep:
    """One author's change log entries, with IDs from `first` to `last`."""

    first: int
    last: int
    author: Author
    at: dt.datetime
    previous_by_author: int | None  # the ID of the same person's latest entry before `first`
    object_count: int
    touched: list[TouchedObject]  # only the first few if there are many
    label: dict[str, Any] | None = None  # set for a bulk change or an undo

    @property
    def is_undo(self) -> bool:
        """Whether the step undid an earlier one."""
        return self.label == UNDO_LABEL

    @property
    def is_reversible(self) -> bool:
        """Whether the step can be undone. The start of an action plan cannot."""
        return all((change.uid, change.action) != (BASIS_UID, ChangeAction.ADDED) for change in self.touched)

    @property
    def changed_units(self) -> set[tuple[str, str]]:
        """The changed pieces. The set is empty unless the step only changed fields and lists all its objects."""
        is_plain = len(self.touched) == self.object_count and all(
            change.action is ChangeAction.CHANGED for change in self.touched
        )
        return (
            {(change.uid, key) for change in self.touched for key in (*change.old, *change.new, *change.cells)}
            if is_plain
            else set()
        )


def oversees_changes(read: UnitOfWork, document: Document, actor: Actor) -> bool:
    """Return whether a writer sees and may undo everybody's changes, and not only their own.

    The plan's planners do. An intake is excepted, because it holds the drafts that offices have not sent.
    """
    try:
        POLICY.check_position(read.session, "write_content", actor, read.now, position=planner_group_of(document))
    except NotAuthorized:
        return False
    return not document.is_intake


def latest_steps(
    session: Session, document: Document, only: ChangeFilter, *, before: int | None = None
) -> tuple[list[EditStep], int | None]:
    """Return a page of the steps that have a matching entry, the latest first, and the next page's `before`."""
    log = Log(session, document.id, replay_limit=_REPLAY_LIMIT)
    steps: list[EditStep] = []
    earliest_by_author: dict[Author, EditStep] = {}
    command_count = object_count = 0
    for batch in islice(command_batches(session, document.id, only, before), _MAX_BATCHES):
        entries = log.latest(ContentChange.id.in_([entry_id for command in batch for entry_id in command.shown_ids]))
        labels = log.labels([command.last for command in batch])
        for command in batch:
            step = EditStep(
                first=command.first,
                last=command.last,
                author=command.author,
                at=command.at,
                previous_by_author=command.previous_by_author,
                object_count=command.object_count,
                touched=_summarize_entries([entry for entry in reversed(entries) if entry.id in command.shown_ids]),
                label=labels.get(command.last),
            )
            if (later := earliest_by_author.get(step.author)) and _continues(later, step):
                _absorb(later, step)
            else:
                steps.append(step)
                earliest_by_author[step.author] = step
            object_count += command.object_count
        before = batch[-1].first
        command_count += len(batch)
        if len(steps) >= _ENOUGH_STEPS or command_count >= _MAX_COMMANDS or object_count >= _MAX_OBJECTS:
            break
    return steps, before if steps and latest_matches(session, document.id, only, before) else None


def removed_objects(
    session: Session, document: Document, steps: Sequence[EditStep], content: Content
) -> dict[str, Item[Body]]:
    """Return the objects that these steps edited and that have since been removed, as they were when removed."""
    uids = {change.uid for step in steps for change in step.touched if not change.snapshot} - content.items.keys()
    log = Log(session, document.id)
    last_entries = (entry for uid in uids for entry in log.latest(ContentChange.uid == uid, most=1))
    return {entry.uid: item_from_entry(entry.old) for entry in last_entries if entry.act is ChangeAction.REMOVED}


def _summarize_entries(entries: Sequence[Entry]) -> list[TouchedObject]:
    changes: dict[tuple[str, ChangeAction], TouchedObject] = {}
    for entry in entries:
        change = changes.setdefault((entry.uid, entry.act), TouchedObject(entry.uid, entry.act))
        if entry.act is ChangeAction.CHANGED:
            # `said` is the pair of an entry's old and new field values.
            old, new = map(split_into_change_units, entry.said)
            differing = [key for key in old | new if old.get(key) != new.get(key)]
            change.old = {key: old.get(key) for key in differing} | change.old
            change.new |= {key: new.get(key) for key in differing}
            change.cells.update(*(changed_cells(old.get(key), new.get(key)) for key in differing))
        elif entry.act is not ChangeAction.MOVED:
            change.snapshot = entry.old or entry.new
    return list(changes.values())


def _continues(later: EditStep, step: EditStep) -> bool:
    """Return whether an author's step only goes on with their previous one, as typing saves every few seconds."""
    is_next_save = later.previous_by_author == step.last and later.at - step.at <= _MERGE_WINDOW
    has_same_pieces = bool(step.changed_units) and step.changed_units == later.changed_units
    is_unchanged_between = [change.new for change in step.touched] == [change.old for change in later.touched]
    return is_next_save and has_same_pieces and is_unchanged_between and not (step.label or later.label)


def _absorb(later: EditStep, step: EditStep) -> None:
    later.first = step.first
    later.previous_by_author = step.previous_by_author
    for change, earlier_change in zip(later.touched, step.touched, strict=True):
        change.old = earlier_change.old
