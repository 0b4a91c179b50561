"""Stops a downgrade after which an earlier version would disclose or misread stored data."""

from __future__ import annotations

from collections.abc import Iterable

from alembic import context

from saanphaen.engine import DatabaseUnavailable


def refuse_downgrade(problem: str, affected: Iterable[object]) -> None:
    """Refuse if any records are affected, unless the downgrade removes all tables. The whole downgrade is rolled back.

    Args:
        problem: What the earlier version would do, as a clause that the list of names completes.
        affected: The names of the affected records.

    Raises:
        DatabaseUnavailable: A record is affected.
    """
    names = sorted(set(map(str, affected)))
    if names and context.get_revision_argument() is not None:
        raise DatabaseUnavailable(
            f"{problem}: {', '.join(names)}. Nothing was changed. To return to such a version, restore the backup that"
            " you made before the upgrade.",
            reason="newer",
        )
