"""A round that takes opinions, on both kinds of database."""

from contextlib import closing

import pytest

from tests.support.participation.opinions import open_hearing


@pytest.fixture
def hearing(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as product:
        yield product
