"""The fixtures of the tests of purging."""

from tests.support.engine.purging import embedded, embedded_postgres_template, embedded_sqlite_template

__all__ = ["embedded", "embedded_postgres_template", "embedded_sqlite_template"]
