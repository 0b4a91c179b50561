"""Helpers that identify the test cycle and its managing user, and parse its board."""

from __future__ import annotations

import re
from html import unescape

from lxml import html

from tests.support.product import Product
from tests.support.web import Browser

CYCLE = "FY2571-NEW"
UNITS = ("NU1", "TH-50", "TH-51", "TH-52")


def desk(product: Product) -> Browser:
    """Open the browser of the secretariat, which opens cycles and moves dates."""
    return product.browser("demo-th-nesdc")


def rows(page: str) -> list[str]:
    """Return the units of the board, in the order of the table."""
    return [url.rpartition("/")[2] for url in html.fromstring(page).xpath("//table//th/a[@data-row-link]/@href")]


def cell(page: str, unit: str, stage: str) -> str:
    """Return the words of a cell of the board."""
    found = re.search(rf'href="/plans/{CYCLE}/{unit}#stage-{stage}"[^>]*>(.*?)</a>', page)
    assert found, f"no cell {unit} {stage}"
    return re.sub(r"\s+", " ", re.sub(r"<[^>]+>", " ", unescape(found[1]))).strip()
