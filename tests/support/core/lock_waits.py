"""Lets a test of a race continue only when its other transaction waits for a lock."""

import time

import pytest

from saanphaen.engine import open_database

_WAITING = "SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"


def wait_until_blocked(url):
    """Wait until another PostgreSQL transaction waits for a lock. On SQLite, a second writer cannot even begin."""
    if url.startswith("sqlite"):
        return
    database = open_database(url)
    try:
        for _ in range(1_000):
            with database.begin() as connection:
                if connection.exec_driver_sql(_WAITING).first():
                    return
            time.sleep(0.02)
    finally:
        database.dispose()
    pytest.fail("No transaction waited for the lock.")
