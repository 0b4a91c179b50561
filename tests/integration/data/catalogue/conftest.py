"""An empty catalogue on both databases."""

import pytest

from tests.support.data import Catalogue


@pytest.fixture
def data(driver):
    with driver.engine.unit_of_work() as uow:
        yield Catalogue(uow.session)
