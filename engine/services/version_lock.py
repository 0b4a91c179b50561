"""Deployments and approvals take turns, so that each sees the version that the one before it has put in force."""

from __future__ import annotations

from typing import Final

from sqlalchemy import text

from engine.execution.transaction import Transaction

_ONE_AT_A_TIME: Final = text("SELECT pg_advisory_xact_lock(5170020)")  # any constant number; ends with the transaction


def hold_versions(tx: Transaction) -> None:
    """Let the versions in force stay so until the transaction ends; SQLite has one writer at a time anyway."""
    if tx.connection.dialect.name == "postgresql":
        tx.connection.execute(_ONE_AT_A_TIME)
