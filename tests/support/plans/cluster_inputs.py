"""The plans, offices and sample inputs of the cluster NU1, and a story that has not opened a cycle yet."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html

from tests.support.pages.form_users import text_at_xpath
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import Product

OFFICE = "cluster_office@NU1"
INPUT = {"projects": "เส้นทางเชื่อมสองจังหวัด", "summary": "ประโยชน์ร่วม"}


@pytest.fixture
def bodies(sqlite_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    product = Product(sqlite_url, tmp_path)
    yield ReviewStory(product, tmp_path / "files")
    product.close()


def read(bodies: ReviewStory, office: str, address: str, part: str = "//main") -> str:
    return text_at_xpath(html.fromstring(bodies.browser(office).get(address).text), part)
