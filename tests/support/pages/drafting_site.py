"""Fixtures that serve a plan at its draft to a browser."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.pages.browser import served
from tests.support.plans.drafting import open_drafting
from tests.support.product import Product

PLANNER = "กลุ่มงานยุทธศาสตร์ฯ สำนักงานจังหวัดลำปาง"


@pytest.fixture
def product(prepared: Path, tmp_path: Path) -> Iterator[Product]:
    product = open_drafting(prepared, tmp_path)
    yield product
    product.close()


@pytest.fixture
def site(product: Product) -> Iterator[str]:
    """Where the product is served."""
    with served(product.app) as url:
        yield url
