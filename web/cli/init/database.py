"""Checks the database of a new installation before anything is written, and then initialises it."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from saanphaen.web.administration.restores.unfinished import ensure_restore_finished
from saanphaen.web.cli.init.errors import InstallationRefused
from saanphaen.web.core.config.databases import (
    describe_database,
    is_persistent,
    read_schema_revision,
    read_server_encoding,
    read_table_names,
)
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.simulation.demo.marker import is_demo

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


def check_database_usable(url: str) -> None:
    """Check that a database is empty or already belongs to a real installation.

    Raises:
        InstallationRefused: The database is in memory, is not in UTF-8, has another program's tables, or was created
            by the demo.
        DatabaseUnavailable: The database has another schema version, or its file is not accessible.
        DBAPIError: The server does not respond or denies access.
    """
    if not is_persistent(url):
        raise InstallationRefused("Expected a persistent database, but this one would live in memory only.")
    if (encoding := read_server_encoding(url)) not in (None, "UTF8"):
        raise InstallationRefused(
            f"Expected a database with the encoding UTF8, but {describe_database(url)} uses {encoding}: create it with"
            " `createdb --template=template0 --encoding=UTF8 --locale=C.UTF-8`."
        )
    if read_schema_revision(url) is not None:
        ensure_restore_finished(url)
        with open_or_initialise(url):
            return
    tables = read_table_names(url) - {"alembic_version"}
    if tables:
        raise InstallationRefused(
            f"Expected an empty database, but {describe_database(url)} holds other tables: make another."
        )


@contextmanager
def open_or_initialise(url: str) -> Iterator[ProcessEngine]:
    """Open the engine. In an empty database, first create the tables, the country's units and the holidays.

    Raises:
        InstallationRefused: The demo created the database.
        DatabaseUnavailable: The database has another schema version or does not respond.
    """
    engine = open_engine(url)
    try:
        if is_demo(engine):
            raise InstallationRefused(
                f"Expected a database for real work, but the demo made {describe_database(url)}:"
                " name another one, which may not be there yet."
            )
        yield engine
    finally:
        engine.close()
