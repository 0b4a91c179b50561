"""The schema migrations produce a database that matches the models. See tests/upgrades for downgrades."""

from __future__ import annotations

import pytest
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext

from saanphaen.engine import current_revision, head_revision, open_database
from saanphaen.migrations.models import is_modelled, metadata_of_all_rooms


@pytest.mark.both_databases
def test_an_upgraded_database_is_what_the_models_say(database_url: str) -> None:
    engine = open_database(database_url)  # a copy of an empty one that was upgraded

    with engine.connect() as connection:
        context = MigrationContext.configure(connection, opts={"compare_type": True, "include_name": is_modelled})
        assert compare_metadata(context, metadata_of_all_rooms()) == []
    assert current_revision(engine) == head_revision()
    engine.dispose()
