"""Whether the marks above and below Thai letters are drawn whole, by the pixels of a screenshot."""

from __future__ import annotations

import base64
from pathlib import Path

from playwright.sync_api import Page

STACKED = "ปู่ ที่ นี้ กิ๊ก ซื้อ ฎุ"
ZOOMS = (1, 1.25)
_SCRIPT = Path(__file__).with_suffix(".js").read_text("utf-8")


def lost_rows(page: Page, within: str = "body") -> dict[tuple[str, float], int]:
    """Return for each kind of element that the window shows, and each zoom, how many rows of pixels are cut off."""
    page.evaluate(f"() => {{ {_SCRIPT} }}")
    lost = {}
    for zoom in ZOOMS:
        for picture in range(page.evaluate("given => thaiMarks.begin(...given)", [STACKED, zoom, within])):
            page.evaluate("picture => thaiMarks.show(picture)", picture)
            png = base64.b64encode(page.screenshot()).decode()
            read = page.evaluate("given => thaiMarks.read(...given)", [picture, png, STACKED])
            lost |= {(kind, zoom): rows for kind, rows in read}
        page.evaluate("thaiMarks.end()")
    return lost
