"""What somebody has done in a working copy, step by step: one act, or the saves of a while at the same pieces."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.plans.content.history.change_units import Pieces, changed_cells, pieces_of
from workflows.plans.content.models import ContentChange
from workflows.plans.content.storage.change_log import Entry, Log
from workflows.plans.content.storage.working_copy import Act
from workflows.plans.models import Document

_ACTS_AT_ONCE: Final = 60
_LINES_TOLD: Final = 12
_A_WHILE: Final = dt.timedelta(minutes=10)


@dataclass(slots=True)
class Touched:
    """What a step did to one object."""

    uid: str
    act: Act
    whole: Any = None  # as the log has an object that was added or removed
    old: Pieces = field(default_factory=dict)  # only what differs
    new: Pieces = field(default_factory=dict)
    cells: set[str] = field(default_factory=set)  # of tables


@dataclass(slots=True)
class Step:
    """Somebody's lines of the log from `first` to `last`."""

    first: int
    last: int
    at: dt.datetime
    objects: int
    touched: list[Touched]  # of many, the first few
    label: dict[str, Any] | None = None  # of a bulk change

    @property
    def pieces(self) -> set[tuple[str, str]]:
        """What it has changed; nothing where it has done more than that."""
        is_plain = len(self.touched) == self.objects and all(one.act is Act.CHANGED for one in self.touched)
        return (
            {(one.uid, key) for one in self.touched for key in (*one.old, *one.new, *one.cells)} if is_plain else set()
        )


def is_own(document: Document, actor: Actor) -> ColumnElement[bool]:
    """Return the condition on lines of the log that somebody wrote them in their present position."""
    log, position = ContentChange, actor.capacity.partition("#")[0]
    held = (log.capacity == position) | log.capacity.startswith(f"{position}#", autoescape=True)
    return (log.document_id == document.id) & (log.actor == actor.id) & held


def own_steps(
    session: Session,
    document: Document,
    actor: Actor,
    *,
    about: Collection[str] | None = None,
    before: int | None = None,
) -> tuple[list[Step], int | None]:
    """Return somebody's latest steps, or those `about` some objects; and before which line earlier ones are."""
    log, own = ContentChange, is_own(document, actor)
    first, objects = func.min(log.id), func.count(log.uid.distinct()).filter(log.uid != "")
    acts = select(first, func.max(log.id), log.at, objects).where(own).group_by(log.at)
    acts = acts if about is None else acts.having(func.count().filter(log.uid.in_(about)) > 0)
    acts = acts if before is None else acts.where(log.id < before)
    found = session.execute(acts.order_by(first.desc()).limit(_ACTS_AT_ONCE + 1)).all()
    steps = [Step(*row, []) for row in found[:_ACTS_AT_ONCE]]
    told = [line for one in steps for line in range(one.first, min(one.last + 1, one.first + _LINES_TOLD))]
    entries = Log(session, document.id).latest(own, log.id.in_(told))[::-1]
    labels = Log(session, document.id).labels([one.last for one in steps])
    for step in steps:
        step.label = labels.get(step.last)
        step.touched = _touched([one for one in entries if step.first <= one.id <= step.last])
    return list(_joined(steps, only_next=about is not None)), steps[-1].first if found[_ACTS_AT_ONCE:] else None


def _touched(entries: Sequence[Entry]) -> list[Touched]:
    found: dict[tuple[str, Act], Touched] = {}
    for entry in entries:
        one = found.setdefault((entry.uid, entry.act), Touched(entry.uid, entry.act))
        if entry.act is Act.CHANGED:
            old, new = map(pieces_of, entry.said)
            differing = [key for key in old | new if old.get(key) != new.get(key)]
            one.old = {key: old.get(key) for key in differing} | one.old
            one.new |= {key: new.get(key) for key in differing}
            one.cells.update(*(changed_cells(old.get(key), new.get(key)) for key in differing))
        elif entry.act is not Act.MOVED:
            one.whole = entry.old or entry.new
    return list(found.values())


def _joined(steps: Sequence[Step], *, only_next: bool) -> Iterator[Step]:
    """Typing saves every few seconds. Where other steps are left out, only lines that follow each other are joined."""
    later = None
    for step in steps:
        is_near = (
            later is not None and later.at - step.at <= _A_WHILE and not (only_next and step.last + 1 < later.first)
        )
        if (
            later is not None
            and is_near
            and not (step.label or later.label)
            and step.pieces
            and step.pieces == later.pieces
        ):
            olds = {one.uid: one.old for one in step.touched}
            later.first = step.first
            for one in later.touched:
                one.old = olds.get(one.uid, one.old)
            continue
        yield from [later] if later else ()
        later = step
    yield from [later] if later else ()
