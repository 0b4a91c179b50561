from contextlib import closing

import pytest

from tests.support.plans.paper_records import LoneOffice


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as office:
        yield office


@pytest.fixture
def planner(office):
    return office.browser("planner")
