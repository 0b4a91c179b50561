"""Puts imports of an earlier release into a test's database by running their migration."""

from importlib import import_module

import sqlalchemy as sa
from alembic.migration import MigrationContext
from alembic.operations import Operations

MIGRATION = import_module("saanphaen.migrations.versions.20261231_0950_imports")
LATER = import_module("saanphaen.migrations.versions.20261231_0952_import_links")


def migrate_in(engine, **rows_by_table):
    """Insert rows into web_staff_list or web_content_list, and upgrade them."""
    with engine.unit_of_work() as uow:
        connection = uow.session.connection()
        with Operations.context(MigrationContext.configure(connection)):
            LATER.downgrade()
            MIGRATION.downgrade()
            for name, rows in rows_by_table.items():
                table = sa.Table(name, sa.MetaData(), autoload_with=connection, resolve_fks=False)
                connection.execute(table.insert(), [row | {"changed_at": uow.now} for row in rows])
            MIGRATION.upgrade()
            LATER.upgrade()
