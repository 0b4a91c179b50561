"""Helpers that identify the test cycle and its managing user, and parse its board."""

from __future__ import annotations

import re
from html import unescape

from tests.support.product import Product
from tests.support.web import Browser

CYCLE = "FY2571-NEW"
UNITS = ("NU1", "TH-50", "TH-51", "TH-52")


def desk(product: Product) -> Browser:
    """Open the browser of the secretariat, which opens cycles and moves dates."""
    return product.browser("demo-th-nesdc")


def rows(page: str) -> list[str]:
    """Return the units of the board, in the order of the table."""
    table = page.split('<table class="board"')[1].split("</table>", maxsplit=1)[0]
    return re.findall(r'<th scope="row"[^>]*>\s*<a href="/plans/FY2571-NEW/([^"#]+)"', table)


def cell(page: str, unit: str, stage: str) -> str:
    """Return the words of a cell of the board."""
    found = re.search(rf'href="/plans/{CYCLE}/{unit}#stage-{stage}"[^>]*>(.*?)</a>', page)
    assert found, f"no cell {unit} {stage}"
    return re.sub(r"\s+", " ", re.sub(r"<[^>]+>", " ", unescape(found[1]))).strip()
