"""The Alembic environment, which runs the migrations on the caller's connection or on `DATABASE_URL`.

It imports the models only when Alembic may need to compare them with the database.
"""

from __future__ import annotations

import os

from alembic import context
from sqlalchemy import Connection

from saanphaen.migrations import models


def _run(connection: Connection) -> None:
    needs_models = bool(context.config.attributes.get("compare")) or bool(getattr(context.config.cmd_opts, "cmd", None))
    context.configure(
        connection=connection,
        target_metadata=models.metadata_of_all_rooms() if needs_models else None,
        render_as_batch=True,
        transactional_ddl=True,
        compare_type=True,
        include_name=models.is_modelled,
        version_table=context.config.attributes.get("version_table", "alembic_version"),
    )
    with context.begin_transaction():
        context.run_migrations()


def _run_by_command_line() -> None:
    from saanphaen.engine import open_database

    engine = open_database(os.environ.get("DATABASE_URL", "sqlite:///saanphaen.db"))
    with engine.begin() as connection:
        _run(connection)
    engine.dispose()


given = context.config.attributes.get("connection")
if given is not None:
    _run(given)
else:
    _run_by_command_line()
