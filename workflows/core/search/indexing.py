"""Keeps the search index up to date in the background.

Database triggers queue each changed record as a `SearchChange`, which names either one part of the record or, with an
empty `part`, all of it. An `IndexSource` turns the records of one kind into index entries.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any, Final

import orjson
from sqlalchemy import ColumnElement, Row, delete, func, insert, select, true, tuple_
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import DatabaseUnavailable, fold
from saanphaen.workflows.core.jobs.runner import Runner
from saanphaen.workflows.core.search.failures import KIND, due_retries, forget_failures, queue_retries, record_failure
from saanphaen.workflows.core.search.models import SearchChange, SearchEntry
from saanphaen.workflows.core.search.sources import Changes, IndexableEntry, IndexSource
from saanphaen.workflows.core.search.terms import Translate, correct_typing, normalised

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_LOCK: Final = 0x5EA2C4  # the key of the PostgreSQL advisory lock that lets one worker write at a time
_MAX_CHANGES: Final = 1_000
EntryValues = dict[str, object]
Batch = Sequence[Row[int, int, str]]  # the `id`, `record` and `part` of queued changes


class Indexer(Runner):
    """Indexes the queued records. The latest changes go first, so that a backlog does not delay them."""

    def __init__(
        self, engine: ProcessEngine, sources: Iterable[IndexSource], translate: Translate | None = None
    ) -> None:
        super().__init__(engine)
        self._translate = translate
        self._sources = {source.name: source for source in sources}

    @override
    def __call__(self, _now: dt.datetime, /) -> None:
        """Work through the queue in a thread."""
        self._start(self.run_due)

    def run_due(self) -> None:
        """Index until the queue is empty. If a batch fails, its records are tried one by one."""
        self._queue_retries()
        while not self._stopping.is_set():
            skipped = self._skipped()
            is_wanted = tuple_(SearchChange.source, SearchChange.record).not_in(skipped) if skipped else true()
            with self._engine.reading() as read:
                latest = select(SearchChange.source).where(is_wanted).order_by(SearchChange.id.desc())
                if (name := read.session.scalar(latest.limit(1))) is None:
                    return
                size = self._sources[name].batch_size if name in self._sources else 1
                batch = _next_batch(read.session, name, size, is_wanted)
            try:
                self._index(name, batch)
            except DatabaseUnavailable:
                raise
            except Exception:  # noqa: BLE001 (the record at fault fails again, and is logged then)
                self._index_separately(name, batch)

    def _queue_retries(self) -> None:
        with self._engine.reading() as read:
            is_due = bool(due_retries(read.session, read.now))
        if is_due:
            with self._isolated((KIND, 0)), self._engine.unit_of_work() as uow:
                queue_retries(uow.session, uow.now)

    def _index_separately(self, name: str, batch: Batch) -> None:
        for record in dict.fromkeys(change.record for change in batch):
            own = [change for change in batch if change.record == record]
            with self._isolated((name, record), partial(self._postpone, name, own), record_dequeues=True):
                self._index(name, own)

    def _index(self, name: str, batch: Batch) -> None:
        """Index a batch. Entries are built outside the writing transaction, to keep it short."""
        changes = _parts_by_record(batch)
        with self._engine.reading() as read:
            entries = self._sources[name].entries(read, changes)
            rows = [build_index_row(name, entry, self._translate) for entry in entries]
        with self._engine.unit_of_work() as uow:
            if _save(uow.session, name, batch, rows):
                forget_failures(uow.session, name, [record for record, parts in changes.items() if "" in parts])

    def _postpone(self, name: str, batch: Batch, error: Exception) -> None:
        """Schedule a record's retry, and remove its outdated entries, which may hold text that has been erased."""
        with self._engine.unit_of_work() as uow:
            record_failure(uow.session, name, batch[0].record, error, now=uow.now)
        with self._engine.unit_of_work() as uow:
            _save(uow.session, name, batch, [])


def build_index_row(source: str, entry: IndexableEntry, translate: Translate | None = None) -> EntryValues:
    """Return the column values of an entry. The searched columns are normalised with `fold`."""
    title = correct_typing(entry.title)
    text = correct_typing(entry.text)
    titles = [title]
    texts = [text]
    if translate:
        titles.append(translate(title))
        texts.append(translate(entry.text))
    return {
        "source": source,
        "record": entry.record,
        "part": entry.part,
        "category": entry.category,
        "scope": str(entry.scope),
        "kind": str(entry.kind),
        "audience": entry.audience,
        "title": title,
        "title_words": "\n".join(map(fold, titles)),
        "facts": orjson.dumps(entry.facts).decode(),
        "words": fold(" ".join((*titles, correct_typing(entry.keywords), *texts))),
        "text": text,
    }


def insert_entries(session: Session, rows: list[EntryValues]) -> None:
    """Insert entries. RETURNING makes SQLAlchemy send them in one statement, so that FTS5 writes only one segment."""
    session.connection().execute(insert(SearchEntry).returning(SearchEntry.id), rows).close()


def queue_record(session: Session, source: str, record: int) -> None:
    """Queue a record after a change that no trigger sees."""
    session.add(SearchChange(source=source, record=record, part=""))


def remove_name_from_index(session: Session, name: str) -> None:
    """Delete the entries that contain a name, and queue their records to be indexed as they now are."""
    has_name = SearchEntry.words.contains(normalised(name), autoescape=True)
    records = select(SearchEntry.source, SearchEntry.record, SearchEntry.part).where(has_name)
    session.execute(insert(SearchChange).from_select(["source", "record", "part"], records))
    session.execute(delete(SearchEntry).where(has_name))


def _next_batch(session: Session, source: str, size: int, is_wanted: ColumnElement[bool]) -> Batch:
    queued = select(SearchChange.id, SearchChange.record, SearchChange.part).order_by(SearchChange.id.desc())
    # The concatenation keeps the databases from reading and sorting the source's whole backlog.
    latest = queued.where(SearchChange.source + "" == source, is_wanted).limit(size)
    records = {change.record for change in session.execute(latest)}
    queued = queued.filter_by(source=source)
    return session.execute(queued.where(SearchChange.record.in_(records)).limit(_MAX_CHANGES)).all()


def _parts_by_record(batch: Batch) -> Changes:
    changes: dict[int, set[str]] = {}
    for change in batch:
        changes.setdefault(change.record, set()).add(change.part)
    return changes


def _save(session: Session, source: str, batch: Batch, rows: list[EntryValues]) -> bool:
    """Replace the entries of a batch, and remove its changes from the queue. Return False if another worker has."""
    change_ids = [change.id for change in batch]
    changes = _parts_by_record(batch)
    connection = session.connection()
    if connection.dialect.name == "postgresql":
        connection.execute(select(func.pg_advisory_xact_lock(_LOCK)))
    in_batch = SearchChange.id.in_(change_ids)
    if not change_ids or connection.scalar(select(func.count()).where(in_batch)) != len(change_ids):
        return False
    connection.execute(delete(SearchChange).where(in_batch))
    # A text that was changed or erased since it was read must not come back.
    later = select(SearchChange.record, SearchChange.part).where(SearchChange.source + "" == source)
    stale = {tuple(change) for change in connection.execute(later.where(SearchChange.id > max(change_ids)))}
    requested = {(record, part) for record, parts in changes.items() for part in parts}
    current = []
    for row in rows:
        keys = {(row["record"], row["part"]), (row["record"], "")}
        if stale.isdisjoint(keys) and not requested.isdisjoint(keys):
            current.append(row)
    outdated = delete(SearchEntry).filter_by(source=source)
    for record, parts in changes.items():
        if "" not in parts:
            connection.execute(outdated.where(SearchEntry.record == record, SearchEntry.part.in_(parts)))
    whole_records = [record for record, parts in changes.items() if "" in parts]
    if new := _remove_outdated_scopes(session, source, whole_records, current):
        insert_entries(session, new)
    return True


def _remove_outdated_scopes(
    session: Session, source: str, records: Sequence[int], rows: list[EntryValues]
) -> list[EntryValues]:
    """Delete the entries of each record and scope that differ from `rows`, and return the rows that are still missing.

    Writing entries costs far more than reading them, and a sealed edition is queued at every change of its state.
    """
    columns = [column for column in SearchEntry.__table__.columns if column.name != "id"]
    of_records = (SearchEntry.source == source, SearchEntry.record.in_(records))
    connection = session.connection()
    stored = _by_scope(connection.execute(select(*columns).where(*of_records).order_by(SearchEntry.id)).mappings())
    wanted = _by_scope(rows)
    unchanged = {scope for scope, entries in stored.items() if entries == wanted.get(scope)}
    if outdated := sorted(stored.keys() - unchanged):
        is_outdated = tuple_(SearchEntry.record, SearchEntry.scope).in_(outdated)
        connection.execute(delete(SearchEntry).where(*of_records, is_outdated))
    return [row for row in rows if (row["record"], row["scope"]) not in unchanged]


def _by_scope(rows: Iterable[Mapping[Any, Any]]) -> dict[tuple[int, str], list[EntryValues]]:
    groups: dict[tuple[int, str], list[EntryValues]] = {}
    for row in rows:
        groups.setdefault((row["record"], row["scope"]), []).append(dict(row))
    return groups
