"""An installation with two administrators, and their browsers."""

from __future__ import annotations

import pytest

from tests.support.product import Product
from tests.support.web import Browser

FIRST, SECOND = "demo-th-system-admin", "demo-th-second-admin"


@pytest.fixture
def two(drafting: Product) -> Product:
    """An installation that has never changed for what a second person is asked."""
    drafting.for_two()
    return drafting


@pytest.fixture
def first(two: Product) -> Browser:
    return two.browser(FIRST)


@pytest.fixture
def second(two: Product) -> Browser:
    return two.browser(SECOND)
