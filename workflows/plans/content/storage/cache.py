"""Caches sealed content and working copies in each process. Of a working copy, only what changed is reloaded.

Code that changes a content row without writing to the change log must increment the row's revision, or this cache
becomes stale.
"""

from __future__ import annotations

import threading
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, bindparam, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache, Prepared, PreparedOfSome
from saanphaen.workflows.plans.content.models import ContentChange, ContentObject
from saanphaen.workflows.plans.content.objects.kinds import Body
from saanphaen.workflows.plans.content.objects.rows import (
    STORED_ROWS_QUERY,
    StoredRow,
    content_from_file,
    in_plan_order,
    item_from_row,
    load_plan_frame,
)
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.models import Document, PlanFile

WRITES_CONTENT_KEY: Final = "writes_content"
"""Marks a session in which a working copy was opened."""
_PARSER_KEY: Final = "content_parser"
_MAX_CHARACTERS: Final = 6_000_000
"""The size of the cache in characters, which is about 30 MB."""
_MAX_CHANGES: Final = 500
_OBJECTS_OF_PLAN: Final = ContentObject.document_id == bindparam("plan")
_CHANGES_OF_PLAN: Final = ContentChange.document_id == bindparam("plan")
_STATE_QUERY: Final = Prepared(
    select(
        select(func.coalesce(func.max(ContentChange.id), 0)).where(_CHANGES_OF_PLAN).scalar_subquery().label("logged"),
        func.count().label("objects"),
        func.coalesce(func.sum(ContentObject.revision), 0).label("revisions"),
        func.count().filter(ContentObject.unseen).label("unseen"),
    ).where(_OBJECTS_OF_PLAN)
)
_CHANGES_SINCE_QUERY: Final = Prepared(
    select(ContentChange.uid, ContentChange.field)
    .where(_CHANGES_OF_PLAN, ContentChange.id > bindparam("after"))
    .limit(_MAX_CHANGES)
)
_OBJECTS_BY_UID_QUERY: Final = PreparedOfSome(lambda uids: STORED_ROWS_QUERY.where(ContentObject.uid.in_(uids)))


class _CachedRow(NamedTuple):
    uid: str
    kind: str
    parent: str | None
    position: int
    characters: int
    fingerprint: int  # The hash of all the columns from which `item` is built.
    item: Item[Body]


@dataclass(frozen=True, slots=True)
class _CachedCopy:
    last_change_id: int  # The last change log entry that this copy is known to include.
    rows: dict[str, _CachedRow]
    content: Content
    # The object count, the sum of revisions and the count of unseen objects. They reveal the changes that are not
    # logged: viewing a part and erasing a name.
    checksums: tuple[int, ...]
    characters: int


_copies: WeakKeyDictionary[Engine, Cache[int, _CachedCopy]] = WeakKeyDictionary()
_lock: Final = threading.Lock()
_MAX_SEALED_BYTES: Final = 8_000_000
_sealed: Final = Cache[str, tuple[int, Content]](_MAX_SEALED_BYTES, weigh=lambda entry: entry[0])


class RowParser:
    """Parses the rows of one working copy, unless this transaction or the cache has an object for an equal row."""

    def __init__(self, session: Session, document_id: int) -> None:
        self.document_id = document_id
        cached = _cached_copies(session).get(document_id)
        self._cached = cached.rows if cached is not None else {}
        self._parsed: dict[str, _CachedRow] = {}

    @classmethod
    def of(cls, session: Session, document_id: int) -> RowParser:
        """Return the transaction's parser. It keeps only that of the last plan, because some work visits all plans."""
        parser: RowParser | None = session.info.get(_PARSER_KEY)
        if parser is None or parser.document_id != document_id:
            parser = session.info[_PARSER_KEY] = cls(session, document_id)
        return parser

    def parse(self, row: ContentObject | StoredRow) -> _CachedRow:
        """Return a row with its object."""
        fingerprint = hash((row.kind, row.parent, row.body, row.derived_from, row.revision, row.unseen))
        known = self._parsed.get(row.uid) or self._cached.get(row.uid)
        if known is None or known.fingerprint != fingerprint:
            item = item_from_row(row)
        elif known.position != row.position:
            item = known.item
        else:
            return known
        parsed = _CachedRow(row.uid, row.kind, row.parent, row.position, len(row.body), fingerprint, item)
        self._parsed[row.uid] = parsed
        return parsed


def working_copy_version(session: Session, document_id: int) -> tuple[int, ...]:
    """Return numbers that change with a working copy: the ID of its last log entry, and its checksums."""
    session.flush()
    return tuple(_STATE_QUERY.rows(session.connection(), {"plan": document_id})[0].values())


def get_sealed_content(session: Session, file: PlanFile) -> Content:
    """Return the content of a sealed edition's file, which is read and parsed once for each hash.

    Raises:
        SealBroken: The file is not cached, and the stored content is missing or altered.
    """
    sha256 = file.sha256
    return _sealed.get_or_load(sha256, lambda: (file.size, content_from_file(sealed_bytes(session, sha256))))[1]


def get_working_content(session: Session, document: Document) -> Content:
    """Return the current working copy of a plan. The same object is returned until the content changes."""
    last_change_id, *sums = working_copy_version(session, document.id)
    frame = load_plan_frame(session, document)
    copies = _cached_copies(session)
    cached = copies.get(document.id)
    copy = (
        cached
        if cached is not None and cached.content.frame == frame and cached.last_change_id <= last_change_id
        else None
    )
    if copy is not None and copy.last_change_id < last_change_id:
        copy = _apply_logged_changes(session, document, copy, last_change_id)
    if copy is None or copy.checksums != tuple(sums):
        stored = map(StoredRow._make, session.connection().execute(STORED_ROWS_QUERY, {"plan": document.id}).all())
        copy = _build_copy(frame, last_change_id, _parse_rows(session, document, stored), cached)
    if not session.info.get(WRITES_CONTENT_KEY):  # A writing transaction may roll back, so its copy is not cached.
        copies.put(document.id, copy)
    return copy.content


def _cached_copies(session: Session) -> Cache[int, _CachedCopy]:
    engine = session.connection().engine
    with _lock:
        if (copies := _copies.get(engine)) is None:
            copies = _copies[engine] = Cache[int, _CachedCopy](_MAX_CHARACTERS, weigh=lambda entry: entry.characters)
    return copies


def _apply_logged_changes(
    session: Session, document: Document, cached: _CachedCopy, last_change_id: int
) -> _CachedCopy | None:
    """Return the cached copy updated with the changes logged since, or None if it needs a full reload."""
    changes = _CHANGES_SINCE_QUERY.rows(session.connection(), {"plan": document.id, "after": cached.last_change_id})
    if not 0 < len(changes) < _MAX_CHANGES:
        return None
    uids = {change["uid"] for change in changes}
    stored = _OBJECTS_BY_UID_QUERY.rows(session.connection(), uids, {"plan": document.id})
    reloaded = _parse_rows(session, document, (StoredRow(**columns) for columns in stored))
    rows = cached.rows | reloaded
    pairs = [(cached.rows[uid], row) for uid, row in reloaded.items() if uid in cached.rows]
    if len(pairs) == len(uids) and all(change["field"] for change in changes):  # None was added, moved or removed.
        if any(old.parent != new.parent for old, new in pairs):  # An object was moved during this read.
            return None
        old_sums, new_sums = (_calculate_sums(side) for side in zip(*pairs, strict=True))
        sums = tuple(
            total - old_sum + new_sum
            for total, old_sum, new_sum in zip(cached.checksums, old_sums, new_sums, strict=True)
        )
        content = cached.content.with_replaced({new.uid: new.item for _old, new in pairs})
        return _CachedCopy(
            last_change_id,
            rows,
            content,
            sums,
            cached.characters + sum(new.characters - old.characters for old, new in pairs),
        )
    for uid in uids - reloaded.keys():
        rows.pop(uid, None)
    parents = func.coalesce(ContentObject.parent, "").in_({row.parent or "" for row in reloaded.values()})
    # Siblings shift to make room for an added or moved object, which is not logged.
    siblings = select(ContentObject.uid, ContentObject.position).where(_OBJECTS_OF_PLAN, parents)
    for uid, position in session.connection().execute(siblings, {"plan": document.id}):
        if uid in rows and rows[uid].position != position:
            rows[uid] = rows[uid]._replace(position=position)
    return _build_copy(cached.content.frame, last_change_id, rows, cached)


def _parse_rows(session: Session, document: Document, stored: Iterable[StoredRow]) -> dict[str, _CachedRow]:
    return {row.uid: row for row in map(RowParser.of(session, document.id).parse, stored)}


def _build_copy(
    frame: PlanFrame, last_change_id: int, rows: dict[str, _CachedRow], previous: _CachedCopy | None
) -> _CachedCopy:
    items = (row.item for row in in_plan_order(rows.values()))
    content = Content(frame, items, previous=previous.content if previous is not None else None)
    return _CachedCopy(
        last_change_id, rows, content, _calculate_sums(rows.values()), sum(row.characters for row in rows.values())
    )


def _calculate_sums(rows: Collection[_CachedRow]) -> tuple[int, ...]:
    return len(rows), sum(row.item.revision for row in rows), sum(row.item.unseen for row in rows)
