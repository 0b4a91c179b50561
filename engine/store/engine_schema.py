"""Databases that hold only the engine's tables.

They follow the same revisions as a full database, which also has the tables of the planning application (the
"product"). A migration declares `tables = "engine"` if it changes only the engine's tables, or `tables = "both"` if its
`upgrade` takes the flags `engine` and `product`. All others are skipped.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Literal

from sqlalchemy import MetaData, Table, inspect

if TYPE_CHECKING:
    from alembic.config import Config
    from sqlalchemy import Connection

ENGINE_VERSIONS: Final = "bpm_engine_version"


def is_engine_only(connection: Connection) -> bool:
    """Return whether the database has the engine's tables but not those of the planning application."""
    return inspect(connection).has_table(ENGINE_VERSIONS)


def upgrade_engine_tables(connection: Connection, config: Config, revision: str) -> None:
    """Create or upgrade the engine's tables."""
    _upgrade(connection, config, revision, "engine", ENGINE_VERSIONS)


def add_product_tables(connection: Connection, config: Config, revision: str, version_table: str) -> None:
    """Make an engine-only database at `revision` a full one, by running what its upgrades skipped."""
    _upgrade(connection, config, revision, "product", version_table)
    Table(ENGINE_VERSIONS, MetaData()).drop(connection)


def _upgrade(
    connection: Connection, config: Config, revision: str, part: Literal["engine", "product"], version_table: str
) -> None:
    from alembic.migration import MigrationContext
    from alembic.operations import Operations
    from alembic.script import ScriptDirectory

    scripts = ScriptDirectory.from_config(config)
    context = MigrationContext.configure(connection, opts={"version_table": version_table, "transactional_ddl": True})
    pending = list(scripts.iterate_revisions(revision, context.get_current_revision(), implicit_base=True))
    with Operations.context(context):
        for script in reversed(pending):
            tables = getattr(script.module, "tables", "product")
            if tables == "both":
                script.module.upgrade(engine=part == "engine", product=part == "product")
            elif tables == part:
                script.module.upgrade()
    if pending:
        context.stamp(scripts, pending[0].revision)
