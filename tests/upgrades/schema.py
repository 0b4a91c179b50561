"""Moves the schema of a closed database to another revision."""

from engine import downgrade, open_database, upgrade


def upgrade_schema(url, revision="head"):
    database = open_database(url)
    upgrade(database, revision)
    database.dispose()


def downgrade_schema(url, revision):
    database = open_database(url)
    downgrade(database, revision)
    database.dispose()
