"""Serialises deployments and approvals, so that each sees the version that the previous one deployed."""

from __future__ import annotations

from typing import Final

from sqlalchemy import text

from saanphaen.engine.execution.transaction import Transaction

_ACQUIRE_VERSION_LOCK: Final = text("SELECT pg_advisory_xact_lock(5170020)")  # The number is arbitrary.


def lock_versions(tx: Transaction) -> None:
    """Block other deployments until the transaction ends. SQLite needs no lock, because it has one writer."""
    if tx.connection.dialect.name == "postgresql":
        tx.connection.execute(_ACQUIRE_VERSION_LOCK)
