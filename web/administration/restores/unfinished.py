"""The record of a restore that has loaded its backup, but has not yet applied the decisions made since."""

from __future__ import annotations

from typing import Final

from sqlalchemy import Connection, inspect, select

from saanphaen.engine import DatabaseUnavailable
from saanphaen.web.administration.backups.data_folder import connect
from saanphaen.workflows.core.models import Setting

NAME_PREFIX: Final = "unfinished restore "
"""The start of the record's name in the table of settings, which every release has. The restore's time follows."""
IS_UNFINISHED_RESTORE: Final = Setting.name.startswith(NAME_PREFIX)


def unfinished_restores(connection: Connection) -> list[str]:
    """Return the records as JSON, oldest first."""
    if not inspect(connection).has_table(Setting.__tablename__):
        return []
    return list(connection.scalars(select(Setting.value).where(IS_UNFINISHED_RESTORE).order_by(Setting.name)))


def ensure_restore_finished(database_url: str) -> None:
    """Refuse a database in which revoked access may still work.

    Raises:
        DatabaseUnavailable: A restore is unfinished.
    """
    with connect(database_url) as connection:
        is_unfinished = bool(unfinished_restores(connection))
    if is_unfinished:
        raise DatabaseUnavailable(
            "Expected a finished restore, but the access that was revoked after the backup has not been revoked again"
            " yet: `saanphaen db upgrade` finishes it.",
            reason="unfinished_restore",
        )
