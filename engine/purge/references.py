"""Finds the application's rows whose foreign keys would stop a purge, before it has deleted part of a tree."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any, Final

from sqlalchemy import ColumnElement, Connection, Table, and_, bindparam, column, exists, select, table, text, true

from saanphaen.engine.store import Base, InstanceRow
from saanphaen.engine.store.last_id import TABLES_WITH_PUBLIC_IDS

_INSTANCES: Final = Base.metadata.tables[InstanceRow.__tablename__]
_ENGINE_TABLES: Final = frozenset(name for name in Base.metadata.tables if name.startswith("bpm_"))
# Each query lists the foreign keys that refuse a deletion, with their schema, table, column and referred table.
_BLOCKING_KEYS: Final = {
    "sqlite": """
        SELECT 'main', host.name, key."from", lower(key."table")
        FROM sqlite_master AS host, pragma_foreign_key_list(host.name) AS key
        WHERE host.type = 'table' AND key.on_delete IN ('NO ACTION', 'RESTRICT') AND lower(key."table") IN :referred
    """,
    "postgresql": """
        SELECT nspname, host.relname, attname, referred.relname
        FROM pg_constraint
        JOIN pg_class AS host ON host.oid = conrelid
        JOIN pg_namespace ON pg_namespace.oid = host.relnamespace
        JOIN pg_attribute ON attrelid = conrelid AND ARRAY[attnum] = conkey
        JOIN pg_class AS referred ON referred.oid = confrelid
        WHERE confdeltype IN ('a', 'r') AND referred.relname::text IN :referred AND pg_table_is_visible(referred.oid)
          AND has_table_privilege(host.oid, 'SELECT') AND has_schema_privilege(host.relnamespace, 'USAGE')
    """,
}


def find_references(connection: Connection, root_ids: Collection[int]) -> dict[int, str]:
    """Return, by root ID, a column of the application (`table.column`) that refers to a row of the tree."""
    references: dict[int, str] = {}
    for name, foreign_key, referred in _blocking_keys(connection, TABLES_WITH_PUBLIC_IDS):
        roots = select(_INSTANCES.c.root_id).where(_INSTANCES.c.root_id.in_(root_ids), foreign_key == referred.c.id)
        if referred is not _INSTANCES:
            roots = roots.where(referred.c.instance_id == _INSTANCES.c.id)
        references |= dict.fromkeys(connection.scalars(roots.distinct()), name)
    return references


def is_unreferenced(connection: Connection, referred: Table) -> ColumnElement[bool]:
    """Return the condition that no foreign key of the application stops the deletion of a table's row."""
    keys = _blocking_keys(connection, [referred.name])
    return and_(true(), *(~exists().where(foreign_key == referred.c.id) for _name, foreign_key, _referred in keys))


def _blocking_keys(
    connection: Connection, referred_names: Sequence[str]
) -> Iterator[tuple[str, ColumnElement[Any], Table]]:
    """Yield the name, column and referred table of each of the application's keys that would refuse a deletion."""
    catalogue = text(_BLOCKING_KEYS[connection.dialect.name]).bindparams(
        bindparam("referred", list(referred_names), expanding=True)
    )
    for schema, table_name, column_name, referred_name in connection.execute(catalogue).all():
        if table_name not in _ENGINE_TABLES:
            foreign_key = table(table_name, column(column_name), schema=schema).c[column_name]
            yield f"{table_name}.{column_name}", foreign_key, Base.metadata.tables[referred_name]
