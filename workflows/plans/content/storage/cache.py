"""The working copies that a process has read lately: of each, only what has changed since is read again (ADR 16)."""

from __future__ import annotations

import threading
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, bindparam, func, select
from sqlalchemy.orm import Session

from engine import Cache, Prepared, PreparedOfSome
from workflows.plans.content.models import ContentChange, ContentObject
from workflows.plans.content.objects.kinds import Body
from workflows.plans.content.objects.rows import STORED, Stored, frame_of, in_order, item_of
from workflows.plans.content.objects.tree import Content, Frame, Item
from workflows.plans.content.storage.working_copy import WRITES, Act
from workflows.plans.models import Document

_MOST_SIGNS: Final = 6_000_000
"""The size of the cache in characters, which is about 30 MB."""
_MOST_CHANGES: Final = 500
_OWN: Final = ContentObject.document_id == bindparam("plan")
_LOGGED: Final = ContentChange.document_id == bindparam("plan")
_STANDING: Final = Prepared(
    select(
        select(func.coalesce(func.max(ContentChange.id), 0)).where(_LOGGED).scalar_subquery().label("logged"),
        func.count().label("objects"),
        func.coalesce(func.sum(ContentObject.revision), 0).label("revisions"),
        func.count().filter(ContentObject.unseen).label("unseen"),
    ).where(_OWN)
)
_SINCE: Final = Prepared(
    select(ContentChange.uid, ContentChange.act)
    .where(_LOGGED, ContentChange.id > bindparam("after"))
    .limit(_MOST_CHANGES)
)
_SOME: Final = PreparedOfSome(lambda uids: STORED.where(ContentObject.uid.in_(uids)))


class _Row(NamedTuple):
    uid: str
    kind: str
    parent: str | None
    position: int
    signs: int
    mark: int  # of all that its item is made of
    item: Item[Body]


@dataclass(frozen=True, slots=True)
class _Copy:
    logged: int  # the last line of the log that it is known to hold
    rows: dict[str, _Row]
    content: Content
    sums: tuple[int, ...]  # objects, revisions, unseen ones: looking at a part and erasing a name are not logged
    signs: int


_copies: WeakKeyDictionary[Engine, Cache[int, _Copy]] = WeakKeyDictionary()
_turn: Final = threading.Lock()


def content_of(session: Session, document: Document) -> Content:
    """Return the working copy of a plan as it stands; while nothing changes it is the same value."""
    session.flush()
    connection, frame = session.connection(), frame_of(session, document)
    logged, *sums = _STANDING.rows(connection, {"plan": document.id})[0].values()
    with _turn:
        if (copies := _copies.get(connection.engine)) is None:
            copies = _copies[connection.engine] = Cache[int, _Copy](_MOST_SIGNS, weigh=lambda one: one.signs)
    known = copies.get(document.id)
    copy = known if known is not None and known.content.frame == frame and known.logged <= logged else None
    if copy is not None and copy.logged < logged:
        copy = _brought_up(session, document, copy, logged)
    if copy is None or copy.sums != tuple(sums):
        stored = map(Stored._make, connection.execute(STORED, {"plan": document.id}))
        copy = _copy(frame, logged, _read(stored, known.rows if known is not None else {}), known)
    if not session.info.get(WRITES):  # what a transaction has written may be rolled back
        copies.put(document.id, copy)
    return copy.content


def _brought_up(session: Session, document: Document, known: _Copy, logged: int) -> _Copy | None:
    """Return a copy with what the log names since; None where that is much."""
    lines = _SINCE.rows(session.connection(), {"plan": document.id, "after": known.logged})
    if not 0 < len(lines) < _MOST_CHANGES:
        return None
    uids = {line["uid"] for line in lines}
    found = _read((Stored(**one) for one in _SOME.rows(session.connection(), uids, {"plan": document.id})), known.rows)
    rows = known.rows | found
    pairs = [(known.rows[uid], row) for uid, row in found.items() if uid in known.rows]
    if len(pairs) == len(uids) and all(line["act"] == Act.CHANGED for line in lines):
        if any(old.parent != new.parent for old, new in pairs):  # it was moved while this is read
            return None
        gone, come = (_sums(side) for side in zip(*pairs, strict=True))
        sums = tuple(had - less + more for had, less, more in zip(known.sums, gone, come, strict=True))
        content = known.content.saying({new.uid: new.item for _old, new in pairs})
        return _Copy(logged, rows, content, sums, known.signs + sum(new.signs - old.signs for old, new in pairs))
    for uid in uids - found.keys():
        rows.pop(uid, None)
    parents = func.coalesce(ContentObject.parent, "").in_({row.parent or "" for row in found.values()})
    beside = select(ContentObject.uid, ContentObject.position).where(_OWN, parents)  # they have made room
    for uid, position in session.connection().execute(beside, {"plan": document.id}):
        if uid in rows and rows[uid].position != position:
            rows[uid] = rows[uid]._replace(position=position)
    return _copy(known.content.frame, logged, rows, known)


def _read(stored: Iterable[Stored], known: Mapping[str, _Row]) -> dict[str, _Row]:
    found = {}
    for row in stored:
        mark, had = (
            hash((row.kind, row.parent, row.body, row.derived_from, row.revision, row.unseen)),
            known.get(row.uid),
        )
        item = had.item if had is not None and had.mark == mark else item_of(row)
        found[row.uid] = _Row(row.uid, row.kind, row.parent, row.position, len(row.body), mark, item)
    return found


def _copy(frame: Frame, logged: int, rows: dict[str, _Row], known: _Copy | None) -> _Copy:
    items = (row.item for row in in_order(rows.values()))
    content = Content(frame, items, after=known.content if known is not None else None)
    return _Copy(logged, rows, content, _sums(rows.values()), sum(row.signs for row in rows.values()))


def _sums(rows: Collection[_Row]) -> tuple[int, ...]:
    return len(rows), sum(row.item.revision for row in rows), sum(row.item.unseen for row in rows)
