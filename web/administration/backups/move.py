"""Moves a SQLite database into PostgreSQL, in one transaction that any failure or difference rolls back.

The migrations create the schema at the backup's revision, so the result equals a database that began on PostgreSQL.
Only the database's owner is needed, not a superuser. A SQLite file with tables or columns that Saanphaen did not create
is refused. Later backups count fewer rows, because SQLite keeps its search index in tables of its own.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any, Final

import psycopg
from psycopg import sql
from sqlalchemy import Connection, insert, inspect
from sqlalchemy.engine import URL
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import open_database, sqlite3, upgrade_within
from saanphaen.web.administration.backups.archive import ProgressCallback
from saanphaen.web.administration.backups.disk_space import SERVER_DISK_FULL
from saanphaen.web.administration.backups.errors import (
    BackupRefused,
    DiskFull,
    NoBackup,
    TargetNotEmpty,
    ValueNotMovable,
)
from saanphaen.web.administration.backups.manifest import Manifest
from saanphaen.web.administration.backups.sqlite_rows import TableCopy
from saanphaen.web.administration.backups.stores import AddedSetting, count_rows_by_table, verify_audit_log
from saanphaen.workflows.core.models import Setting

Driver = psycopg.Connection[Any]

_FOREIGN_KEYS: Final = """
    SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname),
           format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid))
    FROM pg_constraint WHERE contype = 'f' AND connamespace = current_schema()::regnamespace
"""
_INDEXES: Final = """
    SELECT format('DROP INDEX %s', indexrelid::regclass), pg_get_indexdef(indexrelid)
    FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid
    WHERE relnamespace = current_schema()::regnamespace AND NOT indisunique
"""
_TRIGGERS: Final = """
    SELECT format('ALTER TABLE %s DISABLE TRIGGER %I', tgrelid::regclass, tgname),
           format('ALTER TABLE %s ENABLE TRIGGER %I', tgrelid::regclass, tgname)
    FROM pg_trigger JOIN pg_class ON pg_class.oid = tgrelid
    WHERE relnamespace = current_schema()::regnamespace AND NOT tgisinternal
"""
_SEQUENCES: Final = """
    SELECT table_name, column_name, pg_get_serial_sequence(quote_ident(table_name), column_name)
    FROM information_schema.columns
    WHERE table_schema = current_schema() AND (column_default LIKE 'nextval(%' OR is_identity = 'YES')
"""
_FULL_TEXT_TABLES: Final = """
    SELECT part.name FROM sqlite_master AS whole JOIN sqlite_master AS part ON part.name IN (
        whole.name, whole.name || '_config', whole.name || '_data', whole.name || '_docsize', whole.name || '_idx'
    ) WHERE whole.sql LIKE 'CREATE VIRTUAL TABLE%fts5%'
"""


def move_to_postgresql(
    dump: Path,
    url: URL,
    manifest: Manifest,
    added: AddedSetting,
    *,
    drop_script: str,
    report_progress: ProgressCallback,
) -> None:
    """Load a SQLite file into a PostgreSQL database, which must be empty after `drop_script` has run.

    SQLite's full-text tables are not copied. PostgreSQL builds its own search indexes from the same texts.

    Raises:
        BackupRefused: The data cannot be loaded or differs afterwards. The database is then unchanged.
    """
    with closing(sqlite3.connect(dump)) as source, _transaction(url) as connection:
        source.text_factory = _decode
        skipped = {name for (name,) in source.execute(_FULL_TEXT_TABLES)}
        counts = {name: rows for name, rows in manifest.counts.items() if name not in skipped}
        report_progress("Creating the tables", 0, 0)
        connection.exec_driver_sql(drop_script)
        _create_tables(connection, manifest.revision, counts)
        report_progress("Creating the tables", 1, 1)
        target = connection.connection.driver_connection
        assert isinstance(target, psycopg.Connection)
        tables = [TableCopy(name, source, target) for name in counts]
        with _without_indexes_and_guards(target, report_progress):
            count_copied = _counter("Copying the rows", sum(counts.values()), report_progress)
            for name, table in zip(counts, tables, strict=True):
                target.execute(sql.SQL("DELETE FROM {}").format(sql.Identifier(name)))  # what the migrations added
                table.copy(count_copied)
        _continue_sequences(source, target)
        count_compared = _counter("Comparing the rows", sum(counts.values()), report_progress)
        for name, table in zip(counts, tables, strict=True):
            table.compare(count_compared)
            target.execute(sql.SQL("ANALYZE {}").format(sql.Identifier(name)))
        if count_rows_by_table(connection) != counts:
            raise NoBackup("Expected the rows that the manifest counts, but the dump holds others.")
        connection.execute(insert(Setting).values(name=added.name, value=added.value))
        # This comes last, because it makes the transaction read-only.
        if verify_audit_log(connection, report_progress)[0] != manifest.audit:
            raise BackupRefused(
                "Expected the backup's audit trail in PostgreSQL, but it differs. Nothing was changed. Go on using"
                " SQLite, and report this."
            )


@contextmanager
def _transaction(url: URL) -> Iterator[Connection]:
    """Open the transaction, and explain the server's errors. One during the commit passes, as its effect is unknown."""
    database = open_database(url)
    try:
        with database.connect() as connection, connection.begin():
            try:
                connection.exec_driver_sql("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")
                connection.exec_driver_sql("SET LOCAL TimeZone = 'UTC'; SET LOCAL statement_timeout = 0")
                yield connection
            except DBAPIError as error:
                raise _refusal_for(error.orig) from error
            except psycopg.Error as error:
                raise _refusal_for(error) from error
    finally:
        database.dispose()


def _refusal_for(error: BaseException | None) -> BackupRefused:
    reason = str(error).strip().rstrip(".")
    if isinstance(error, psycopg.errors.DiskFull):
        return DiskFull(SERVER_DISK_FULL)
    if isinstance(error, psycopg.IntegrityError | psycopg.errors.ProgramLimitExceeded):
        return ValueNotMovable(
            f"Expected rows that PostgreSQL accepts, but it says: {reason}. Nothing was changed. Correct the row in the"
            " SQLite installation and back it up again."
        )
    return BackupRefused(f"Expected PostgreSQL to load the backup, but it says: {reason}. Nothing was changed.")


def _create_tables(connection: Connection, revision: str, counts: Mapping[str, int]) -> None:
    if (encoding := connection.exec_driver_sql("SHOW server_encoding").scalar_one()) != "UTF8":
        raise BackupRefused(
            f"Expected a database with the encoding UTF8, but it uses {encoding}: create it with"
            " `createdb --template=template0 --encoding=UTF8 --locale=C.UTF-8`."
        )
    if inspect(connection).get_table_names():
        raise TargetNotEmpty("Expected an empty database, but something created tables in it during the restore.")
    upgrade_within(connection, revision)
    if different := set(inspect(connection).get_table_names()) ^ set(counts):
        raise BackupRefused(
            f"Expected the tables that Saanphaen creates, but the backup differs in {', '.join(sorted(different))}."
            " Nothing was changed. Move tables of your own out of the SQLite database and back it up again."
        )


@contextmanager
def _without_indexes_and_guards(target: Driver, report_progress: ProgressCallback) -> Iterator[None]:
    """Let rows be loaded in any order and without side effects. Adding the foreign keys again checks every row."""
    statements = [pair for query in (_INDEXES, _FOREIGN_KEYS, _TRIGGERS) for pair in target.execute(query)]
    for remove, _add in statements:
        target.execute(remove)
    yield
    for number, (_remove, add) in enumerate(statements, start=1):
        target.execute(add)
        report_progress("Building the search and other indexes", number, len(statements))


def _continue_sequences(source: sqlite3.Connection, target: Driver) -> None:
    """Let new IDs follow the copied ones, and also the IDs of deleted rows where SQLite promises not to reuse them."""
    last_used: dict[str, int] = {}
    if source.execute("SELECT 1 FROM sqlite_master WHERE name = 'sqlite_sequence'").fetchone():
        last_used = dict(source.execute("SELECT name, seq FROM sqlite_sequence"))
    if source.execute("SELECT 1 FROM sqlite_master WHERE name = 'bpm_last_id'").fetchone():
        last_used |= dict(source.execute("SELECT table_name, last_id FROM bpm_last_id"))
    for table, column, sequence in target.execute(_SEQUENCES).fetchall():
        statement = sql.SQL("SELECT setval(%s, greatest(max({}), %s) + 1, false) FROM {}")
        target.execute(
            statement.format(sql.Identifier(column), sql.Identifier(table)), [sequence, last_used.get(table, 0)]
        )


def _counter(stage: str, total: int, report_progress: ProgressCallback) -> Callable[[int], None]:
    done = 0

    def count(rows: int) -> None:
        nonlocal done
        done += rows
        report_progress(stage, done, total)

    return count


def _decode(text: bytes) -> str | bytes:
    """Decode SQLite's text. Invalid UTF-8 stays bytes, so that the refusal can name its row."""
    try:
        return text.decode()
    except UnicodeDecodeError:
        return text
