"""Upgrades a closed database, or moves only its schema to another revision."""

from engine import downgrade, open_database, upgrade
from tests.support.clock import ManualClock
from workflows.install import open_engine


def upgrade_database(url, moment=None):
    """Upgrade the schema, and convert the data at the given moment."""
    open_engine(url, clock=moment and ManualClock(moment), migrate=True).close()


def upgrade_schema(url, revision="head"):
    database = open_database(url)
    upgrade(database, revision)
    database.dispose()


def downgrade_schema(url, revision):
    database = open_database(url)
    downgrade(database, revision)
    database.dispose()
