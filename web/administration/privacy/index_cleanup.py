"""Removes deleted texts from the trigram indexes, which keep them after their rows are gone.

SQLite's FTS5 keeps each trigram and its position until it merges its segments, even with `PRAGMA secure_delete`. Its
own `secure-delete` option is not used, because SQLite before 3.42 could no longer read the index. PostgreSQL's GIN
keeps the link from a trigram to its row until a vacuum, and the trigram itself until the index is rebuilt.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import Any, Final

import structlog
from sqlalchemy import Connection, Engine, column, func, insert, select, table, text
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import ConcurrentUpdate, DatabaseUnavailable, ProcessEngine
from saanphaen.workflows.core.search.models import FTS_TABLE, INDEXED_CATEGORIES, SearchEntry

log = structlog.get_logger(__name__)
_PAGES_PER_STEP: Final = 500
_FTS_TABLES: Final = text(
    "SELECT name FROM sqlite_master WHERE name IN ('org_words_index', 'bpm_subject_words', 'search_words')"
)
_GIN_INDEXES: Final = text(
    "SELECT indexrelid::regclass::text FROM pg_index"
    " WHERE indrelid = ANY ('{org_words,bpm_subject,search_entry}'::regclass[])"
    " AND strpos(pg_get_indexdef(indexrelid), 'gin_trgm_ops') > 0"
)


def compact_sqlite_indexes(connection: Connection) -> None:
    """Clear SQLite's indexes in the transaction that erases a name, so that no later backup contains it."""
    if connection.dialect.name != "sqlite":
        return
    for name in connection.scalars(_FTS_TABLES).all():
        if not _rebuild_if_small(connection, name):
            _run_command(connection, name, "optimize")


def clean_after_erasure(engine: ProcessEngine) -> None:
    """Do the part of the cleanup that must follow the commit. If the database is busy, leave it to the daily purge.

    PostgreSQL locks a table while it rebuilds an index. A concurrent rebuild would instead wait for every long
    transaction, such as a backup, and leave an invalid index behind if it timed out.
    """
    with _maintenance(engine) as database:
        if database.dialect.name == "sqlite":
            _truncate_write_ahead_log(database)
            return
        _vacuum(database)
        with engine.reading() as read:
            names = read.session.scalars(_GIN_INDEXES).all()
        for name in names:
            with engine.unit_of_work() as uow:
                uow.session.execute(text("SET LOCAL lock_timeout = '2s'"))
                uow.session.connection().exec_driver_sql(f"REINDEX INDEX {name}")


def clean_after_purge(engine: ProcessEngine) -> None:
    """Remove all deleted rows from the indexes, in steps that keep other writers waiting only briefly."""
    with _maintenance(engine) as database:
        if database.dialect.name != "sqlite":
            _vacuum(database)
            return
        with engine.reading() as read:
            names = read.session.scalars(_FTS_TABLES).all()
        for name in names:
            _compact_in_steps(engine, name)
        _truncate_write_ahead_log(database)


@contextmanager
def _maintenance(engine: ProcessEngine) -> Iterator[Engine]:
    """Yield the database, and only log a failure, because the deletion itself is already committed."""
    with engine.reading() as read:
        database = read.session.connection().engine
    try:
        yield database
    except (ConcurrentUpdate, DatabaseUnavailable, DBAPIError, database.dialect.loaded_dbapi.Error) as error:
        log.warning("index_cleanup_failed", kind=type(error).__name__)


def _compact_in_steps(engine: ProcessEngine, name: str) -> None:
    """Merge all segments of an index, as sqlite.org/fts5.html describes under "The 'optimize' Command"."""
    with engine.unit_of_work() as uow:
        if _rebuild_if_small(uow.session.connection(), name):
            return
        _run_command(uow.session.connection(), name, "merge", -_PAGES_PER_STEP)
    total_changes = select(func.total_changes())
    while True:
        with engine.unit_of_work() as uow:
            connection = uow.session.connection()
            before = connection.execute(total_changes).scalar_one()
            _run_command(connection, name, "merge", _PAGES_PER_STEP)
            if connection.execute(total_changes).scalar_one() - before <= 1:
                return


def _rebuild_if_small(connection: Connection, name: str) -> bool:
    """Rebuild a small index, and return whether it was small.

    All segments of a small index can lie on one level. A merge may then keep the deletion markers with their trigrams.
    """
    if connection.execute(select(func.count()).select_from(table(f"{name}_data"))).scalar_one() > _PAGES_PER_STEP:
        return False
    if name != FTS_TABLE:
        _run_command(connection, name, "rebuild")
        return True
    # This index names no content table, so FTS5 cannot refill it.
    _run_command(connection, name, "delete-all")
    index = table(name, column("rowid"), column("category"), column("words"))
    entries = select(SearchEntry.id, SearchEntry.category, SearchEntry.words).order_by(SearchEntry.id)
    entries = entries.where(SearchEntry.category.in_(INDEXED_CATEGORIES))
    connection.execute(insert(index).from_select(index.c.keys(), entries))
    return True


def _run_command(connection: Connection, name: str, command: str, argument: int | None = None) -> None:
    connection.execute(insert(table(name, column(name), column("rank"))).values({name: command, "rank": argument}))


def _truncate_write_ahead_log(database: Engine) -> None:
    """Overwrite the old pages in the file and empty the log. A long reader postpones this, as writers would wait."""
    with closing(database.raw_connection()) as connection:
        driver: Any = connection.driver_connection
        (timeout,) = driver.execute("PRAGMA busy_timeout").fetchone()
        driver.execute("PRAGMA busy_timeout = 500")
        try:
            driver.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchall()
        finally:
            driver.execute(f"PRAGMA busy_timeout = {timeout:d}")


def _vacuum(database: Engine) -> None:
    with closing(database.raw_connection()) as connection:
        driver: Any = connection.driver_connection
        connection.detach()  # A connection in autocommit mode must not return to the pool.
        driver.autocommit = True
        driver.execute("VACUUM (INDEX_CLEANUP ON, SKIP_LOCKED, TRUNCATE OFF) org_words, bpm_subject, search_entry")
