"""Fixtures for a consultation round that accepts opinions, on SQLite and PostgreSQL."""

from contextlib import closing

import pytest

from tests.support.participation.opinions import open_hearing


@pytest.fixture
def hearing(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as product:
        yield product
