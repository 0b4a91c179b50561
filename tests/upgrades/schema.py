"""Upgrades a closed database, or moves only its schema to another revision."""

from saanphaen.engine import downgrade, open_database, upgrade
from saanphaen.workflows.install import open_engine
from tests.support.clock import ManualClock


def upgrade_database(url, moment=None):
    """Upgrade the schema, and convert the data at the given moment."""
    open_engine(url, clock=moment and ManualClock(moment), migrate=True).close()


def upgrade_schema(url, revision="head"):
    database = open_database(url)
    upgrade(database, revision, engine_only=False)
    database.dispose()


def downgrade_schema(url, revision):
    database = open_database(url)
    try:
        downgrade(database, revision)
    finally:
        database.dispose()
