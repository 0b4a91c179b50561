"""An empty catalogue on both databases."""

import pytest

from tests.support.data.catalogue import Catalogue


@pytest.fixture
def data(driver):
    with driver.engine.unit_of_work() as uow:
        yield Catalogue(uow.session)
