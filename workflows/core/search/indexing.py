"""Keeps the search index up to date in the background.

Database triggers queue each changed record as a `SearchChange`, which names either one part of the record or, with an
empty `part`, all of it. An `IndexSource` turns the records of one kind into index entries.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

import orjson
from sqlalchemy import delete, func, insert, select
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import fold
from workflows.core.jobs.runner import Runner
from workflows.core.search.models import SearchChange, SearchEntry
from workflows.core.search.sources import Changes, IndexableEntry, IndexSource
from workflows.core.search.terms import Translate, correct_typing, normalised

if TYPE_CHECKING:
    from engine import ProcessEngine, UnitOfWork

_LOCK: Final = 0x5EA2C4  # the key of the PostgreSQL advisory lock that lets one worker write at a time
_MAX_CHANGES: Final = 1_000
EntryValues = dict[str, object]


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
        """Index until the queue is empty. Entries are built outside the writing transaction, to keep it short."""
        while not self._stopping.is_set():
            with self._engine.reading() as read:
                name = read.session.scalar(select(SearchChange.source).order_by(SearchChange.id.desc()).limit(1))
                if name is None:
                    return
                source = self._sources[name]
                change_ids, changes = _next_batch(read.session, source)
                rows = self._build_rows(read, source, changes)
            with self._engine.unit_of_work() as uow:
                _save(uow.session, name, change_ids, changes, rows)

    def _build_rows(self, read: UnitOfWork, source: IndexSource, changes: Changes) -> list[EntryValues]:
        """Build the rows of the changed records. After an error, retry each record and skip those that fail."""
        try:
            return [build_index_row(source.name, entry, self._translate) for entry in source.entries(read, changes)]
        except DBAPIError:
            raise
        except Exception as error:  # noqa: BLE001 (a damaged record must not block the queue)
            if len(changes) > 1:
                return [
                    row for record, parts in changes.items() for row in self._build_rows(read, source, {record: parts})
                ]
            self._log_failure(error, kind=f"search_{source.name}")
            return []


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


def _next_batch(session: Session, source: IndexSource) -> tuple[list[int], Changes]:
    queued = select(SearchChange.id, SearchChange.record, SearchChange.part).order_by(SearchChange.id.desc())
    # The concatenation keeps the databases from reading and sorting the source's whole backlog.
    latest = queued.where(SearchChange.source + "" == source.name).limit(source.batch_size)
    records = {change.record for change in session.execute(latest)}
    queued = queued.filter_by(source=source.name)
    batch = session.execute(queued.where(SearchChange.record.in_(records)).limit(_MAX_CHANGES)).all()
    changes: dict[int, set[str]] = {}
    for change in batch:
        changes.setdefault(change.record, set()).add(change.part)
    return [change.id for change in batch], changes


def _save(session: Session, source: str, change_ids: list[int], changes: Changes, rows: list[EntryValues]) -> None:
    """Replace the entries of a batch, and remove its changes from the queue."""
    connection = session.connection()
    if connection.dialect.name == "postgresql":
        connection.execute(select(func.pg_advisory_xact_lock(_LOCK)))
    in_batch = SearchChange.id.in_(change_ids)
    if not change_ids or connection.scalar(select(func.count()).where(in_batch)) != len(change_ids):
        return  # Another worker was faster.
    connection.execute(delete(SearchChange).where(in_batch))
    fully_changed_records = {record for record, parts in changes.items() if "" in parts}
    outdated = delete(SearchEntry).filter_by(source=source)
    connection.execute(outdated.where(SearchEntry.record.in_(fully_changed_records)))
    for record in changes.keys() - fully_changed_records:
        connection.execute(outdated.where(SearchEntry.record == record, SearchEntry.part.in_(changes[record])))
    # A text that was changed or erased since it was read must not come back.
    later = select(SearchChange.record, SearchChange.part).where(SearchChange.source + "" == source)
    stale = {tuple(change) for change in connection.execute(later.where(SearchChange.id > max(change_ids)))}
    requested = {(record, part) for record, parts in changes.items() for part in parts}
    current = []
    for row in rows:
        keys = {(row["record"], row["part"]), (row["record"], "")}
        if stale.isdisjoint(keys) and not requested.isdisjoint(keys):
            current.append(row)
    if current:
        insert_entries(session, current)
