"""The database of a new installation: looked at before anything is written, then brought up."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from web.cli.init.errors import InstallationRefused
from web.core.config.databases import is_kept, revision_at, shown, tables_at
from workflows.install import open_engine
from workflows.simulation.demo.build import is_demo

if TYPE_CHECKING:
    from engine import ProcessEngine


def ensure_fits(url: str) -> None:
    """Refuse a database in which no installation may begin; an empty one, and one that has begun, are fine.

    Raises:
        InstallationRefused: It holds tables of others, or the demo made it.
        DatabaseUnavailable: It is of another version, or its file may not be used.
        DBAPIError: It does not answer, or lets nobody in.
    """
    if not is_kept(url):
        raise InstallationRefused("Expected a database that is kept, but this one would live in memory only.")
    if revision_at(url) is not None:
        with begun(url):
            return
    tables = tables_at(url) - {"alembic_version"}
    if tables:
        raise InstallationRefused(f"Expected an empty database, but {shown(url)} holds other tables: make another.")


@contextmanager
def begun(url: str) -> Iterator[ProcessEngine]:
    """Open the database; an empty one gets its tables, the country and its days off.

    Raises:
        InstallationRefused: The demo made it.
        DatabaseUnavailable: It is of another version, or does not answer.
    """
    engine = open_engine(url)
    try:
        if is_demo(engine):
            raise InstallationRefused(
                f"Expected a database for real work, but the demo made {shown(url)}: name another one, which may not"
                " be there yet."
            )
        yield engine
    finally:
        engine.close()
