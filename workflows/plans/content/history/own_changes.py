"""Groups a user's changes to a plan into steps that can be undone.

A step is one action, or successive saves of the same pieces. A piece (change unit) is a field, paragraph or yearly
amount.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.plans.content.history.change_units import ChangeUnits, changed_cells, split_into_change_units
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.storage.change_log import Entry, Log
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction
from saanphaen.workflows.plans.models import Document

_PAGE_SIZE: Final = 60
_MAX_ENTRIES_PER_STEP: Final = 12
_MERGE_WINDOW: Final = dt.timedelta(minutes=10)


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
    """One user's change log entries, with IDs from `first` to `last`."""

    first: int
    last: int
    at: dt.datetime
    object_count: int
    touched: list[TouchedObject]  # only the first few if there are many
    label: dict[str, Any] | None = None  # set for a bulk change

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


def written_by_actor(document: Document, actor: Actor) -> ColumnElement[bool]:
    """Return the condition for the log entries that an actor wrote in their current position."""
    log = ContentChange
    position = actor.capacity.partition("#")[0]
    in_position = (log.capacity == position) | log.capacity.startswith(f"{position}#", autoescape=True)
    return (log.document_id == document.id) & (log.actor == actor.id) & in_position


def own_steps(
    session: Session,
    document: Document,
    actor: Actor,
    *,
    object_uids: Collection[str] | None = None,
    before: int | None = None,
) -> tuple[list[EditStep], int | None]:
    """Return a page of an actor's latest steps, and the `before` value for the next page.

    If `object_uids` is given, only the steps that touch those objects are returned.
    """
    log = ContentChange
    by_actor = written_by_actor(document, actor)
    first = func.min(log.id)
    objects = func.count(log.uid.distinct()).filter(log.uid != "")
    query = select(first, func.max(log.id), log.at, objects).where(by_actor).group_by(log.at)
    if object_uids is not None:
        query = query.having(func.count().filter(log.uid.in_(object_uids)) > 0)
    if before is not None:
        query = query.where(log.id < before)
    rows = session.execute(query.order_by(first.desc()).limit(_PAGE_SIZE + 1)).all()
    steps = [EditStep(*row, []) for row in rows[:_PAGE_SIZE]]
    entry_ids = [
        entry_id
        for step in steps
        for entry_id in range(step.first, min(step.last + 1, step.first + _MAX_ENTRIES_PER_STEP))
    ]
    entries = Log(session, document.id).latest(by_actor, log.id.in_(entry_ids))[::-1]
    labels = Log(session, document.id).labels([step.last for step in steps])
    for step in steps:
        step.label = labels.get(step.last)
        step.touched = _summarize_entries([entry for entry in entries if step.first <= entry.id <= step.last])
    merged_steps = list(_merge_autosaves(steps, only_adjacent=object_uids is not None))
    next_before = steps[-1].first if len(rows) > _PAGE_SIZE else None
    return merged_steps, next_before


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


def _merge_autosaves(steps: Sequence[EditStep], *, only_adjacent: bool) -> Iterator[EditStep]:
    """Merge successive steps that change the same pieces, because typing saves every few seconds.

    A filtered list sets `only_adjacent`, which merges only steps whose log entries are consecutive.
    """
    later = None
    for step in steps:
        is_near = (
            later is not None
            and later.at - step.at <= _MERGE_WINDOW
            and not (only_adjacent and step.last + 1 < later.first)
        )
        if (
            later is not None
            and is_near
            and not (step.label or later.label)
            and step.changed_units
            and step.changed_units == later.changed_units
        ):
            old_pieces = {change.uid: change.old for change in step.touched}
            later.first = step.first
            for change in later.touched:
                change.old = old_pieces.get(change.uid, change.old)
            continue
        if later:
            yield later
        later = step
    if later:
        yield later
