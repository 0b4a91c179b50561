"""Reads, checks and upgrades the database's schema revision, always with Alembic and never `create_all`."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import column, inspect, select, table, text

from saanphaen.engine.errors import DatabaseUnavailable
from saanphaen.engine.installed import has_planning_application
from saanphaen.engine.store.database import begin, is_in_memory
from saanphaen.engine.store.engine_schema import (
    ENGINE_VERSIONS,
    add_product_tables,
    is_engine_only,
    upgrade_engine_tables,
)
from saanphaen.engine.store.errors import explaining_failed_access
from saanphaen.engine.store.sqlite import sqlite3

if TYPE_CHECKING:
    from alembic.config import Config
    from sqlalchemy import Connection, Engine

_ADVISORY_LOCK: Final = 5_170_001  # An arbitrary lock key that allows one upgrade at a time on PostgreSQL.
_VERSION_TABLE: Final = "alembic_version"
_FALLBACK_VERSION_TABLE: Final = "bpm_alembic_version"  # Used if the host's migrations own the usual table.
_OUR_REVISION: Final = re.compile(r"\d{8}_\d{4}")
_REVISION_ASSIGNMENT: Final = re.compile(r"""^(revision|down_revision) = ["'](\w+)["']""", re.MULTILINE)
_FIRST_TABLE: Final = "bpm_process_instance"
_SCRIPTS: Final = Path(__file__).parents[2] / "migrations"
_memory_templates: Final[dict[bool, sqlite3.Connection]] = {}  # Empty databases, by whether they are engine-only.


@cache
def head_revision() -> str:
    """Return the latest database schema revision of this release.

    This runs at every start, so it reads the migration scripts as text to avoid the memory cost of importing Alembic.
    """
    scripts = [
        dict(_REVISION_ASSIGNMENT.findall(path.read_text("utf-8")))
        for path in (_SCRIPTS / "versions").glob("[!_.]*.py")
    ]
    heads: set[str] = {script["revision"] for script in scripts} - {script.get("down_revision") for script in scripts}
    assert len(heads) == 1, f"Expected migrations in one line, but they end in {sorted(heads)}."
    return heads.pop()


def knows_revision(revision: str) -> bool:
    """Return whether this release has the given schema revision among its migrations."""
    from alembic.script import ScriptDirectory
    from alembic.util import CommandError

    try:
        return ScriptDirectory.from_config(_config()).get_revision(revision) is not None
    except CommandError:
        return False


def ensure_not_newer(revision: str | None) -> None:
    """Reject a database that a later release has created or upgraded.

    Raises:
        DatabaseUnavailable: This code does not know the revision.
    """
    if revision in {None, head_revision()} or knows_revision(str(revision)):
        return
    raise DatabaseUnavailable(
        f"Expected a database of this version or of an earlier one, but it is at revision {revision}, which this"
        " version does not know: start the version that made it, or a later one.",
        reason="newer",
        revision=revision,
    )


def current_revision(engine: Engine) -> str | None:
    """Return the database's schema revision, or None if it has no engine tables."""
    with engine.connect() as connection:
        return _read_current_revision(connection)


def is_empty(engine: Engine) -> bool:
    """Return whether the database has no tables at all."""
    with engine.connect() as connection:
        return not inspect(connection).get_table_names()


def has_only_engine_tables(engine: Engine) -> bool:
    """Return whether the database has the engine's tables but not those of the planning application."""
    with engine.connect() as connection:
        return is_engine_only(connection)


def upgrade(engine: Engine, revision: str = "head", *, engine_only: bool = True) -> None:
    """Upgrade the database schema to `revision` in one transaction. Several processes can call this concurrently.

    An interrupted upgrade leaves the database unchanged and can be run again. For speed, only a process's first
    in-memory database is migrated, and later ones are copied from it.

    A new database gets only the engine's tables, and a database that has the planning application's keeps them.
    `engine_only=False` adds those where they are missing.

    Raises:
        DatabaseUnavailable: A newer release created or upgraded the database.
    """
    uses_template = revision == "head" and is_in_memory(engine.url) and is_empty(engine)
    has_template = uses_template and engine_only in _memory_templates
    if not has_template:
        is_upgraded = engine_only and _upgrade_engine_only(engine, revision)
        if not is_upgraded:
            _migrate(engine, revision, up=True)
    if uses_template:
        _copy_tables(engine, engine_only=engine_only)


def upgrade_within(connection: Connection, revision: str) -> None:
    """Upgrade the database schema to `revision` in the caller's transaction, which can then fill it or roll it back."""
    from alembic import command

    command.upgrade(_config_for(connection), revision)


def downgrade(engine: Engine, revision: str) -> None:
    """Downgrade the database schema to `revision` in one transaction. The revision `base` drops the tables.

    An engine-only database first gets the remaining tables, which earlier releases expect.

    Raises:
        DatabaseUnavailable: A newer release created or upgraded the database.
    """
    _migrate(engine, revision, up=False)


def _copy_tables(engine: Engine, *, engine_only: bool) -> None:
    """Save the first in-memory database as a template, or copy that template into a later one."""
    pooled = engine.raw_connection()
    try:
        driver: Any = pooled.driver_connection
        if engine_only in _memory_templates:
            _memory_templates[engine_only].backup(driver)
        else:
            template = sqlite3.connect(":memory:", check_same_thread=False)
            driver.backup(template)
            _memory_templates[engine_only] = template
    finally:
        pooled.close()


@contextmanager
def _changing_schema(engine: Engine) -> Iterator[Connection]:
    """Open a transaction that excludes other upgrades."""
    with explaining_failed_access(), engine.connect() as connection, begin(connection, writes=True):
        if connection.dialect.name == "postgresql":
            connection.execute(text("SELECT pg_advisory_xact_lock(:key)"), {"key": _ADVISORY_LOCK})
        ensure_not_newer(_read_current_revision(connection))
        yield connection


def _upgrade_engine_only(engine: Engine, revision: str) -> bool:
    """Create or upgrade an engine-only database. Return False, without a change, if the database is a full one."""
    with _changing_schema(engine) as connection:
        if _read_current_revision(connection) is not None and not is_engine_only(connection):
            return False
        upgrade_engine_tables(connection, _config(), revision)
        return True


def _migrate(engine: Engine, revision: str, *, up: bool) -> None:
    from alembic import command

    if not has_planning_application():
        raise DatabaseUnavailable(
            "Expected the distribution saanphaen, because this changes the planning application's tables, but only"
            " saanphaen-engine is installed: change the schema once with saanphaen. Nothing was changed.",
            reason="engine_only",
        )
    with _changing_schema(engine) as connection:
        if is_engine_only(connection):
            shared = inspect(connection).has_table(_VERSION_TABLE) or inspect(connection).has_table(
                _FALLBACK_VERSION_TABLE
            )
            add_product_tables(
                connection,
                _config(),
                str(_read_current_revision(connection)),
                _FALLBACK_VERSION_TABLE if shared else _VERSION_TABLE,
            )
        if up:
            upgrade_within(connection, revision)
        else:
            command.downgrade(_config_for(connection), revision)


def _config_for(connection: Connection) -> Config:
    config = _config()
    config.attributes["connection"] = connection
    config.attributes["version_table"] = _version_table(connection)
    return config


def _read_current_revision(connection: Connection) -> str | None:
    return _revision_in(connection, _version_table(connection))


def _version_table(connection: Connection) -> str:
    """Return the name of the table that stores this application's schema revision."""
    tables = inspect(connection)
    for name in (ENGINE_VERSIONS, _FALLBACK_VERSION_TABLE):
        if tables.has_table(name):
            return name
    revision = None if tables.has_table(_FIRST_TABLE) else _revision_in(connection, _VERSION_TABLE)
    return _VERSION_TABLE if revision is None or _OUR_REVISION.fullmatch(revision) else _FALLBACK_VERSION_TABLE


def _revision_in(connection: Connection, table_name: str) -> str | None:
    if not inspect(connection).has_table(table_name):
        return None
    revision: str | None = connection.execute(select(column("version_num")).select_from(table(table_name))).scalar()
    return revision


def _config() -> Config:
    from alembic.config import Config

    config = Config()
    config.set_main_option("script_location", str(_SCRIPTS).replace("%", "%%"))
    # File names start with the date, as revision IDs do, so that they sort chronologically.
    config.set_main_option("file_template", "%%(year)d%%(month).2d%%(day).2d_%%(hour).2d%%(minute).2d_%%(slug)s")
    return config
