"""Checks in screenshots that the marks above and below Thai letters are not clipped."""

from __future__ import annotations

from pathlib import Path

from playwright.sync_api import Page

STACKED = "ปู่ ที่ นี้ กิ๊ก ซื้อ ฎุ"
_SCRIPT = Path(__file__).with_suffix(".js").read_text("utf-8")


def clipped_pixel_rows(page: Page, within: str = "body") -> dict[str, int]:
    """Return for each kind of element that the window shows how many rows of the screen's pixels are cut off."""
    page.evaluate(f"() => {{ {_SCRIPT} }}")
    camera = page.context.new_cdp_session(page)
    lost = {}
    for placeholders in (False, True):
        for picture in range(page.evaluate("given => thaiMarks.begin(...given)", [STACKED, within, placeholders])):
            page.evaluate("picture => thaiMarks.show(picture)", picture)
            png = camera.send("Page.captureScreenshot", {"optimizeForSpeed": True})["data"]
            lost |= dict(page.evaluate("given => thaiMarks.read(...given)", [picture, png, STACKED]))
        page.evaluate("thaiMarks.end()")
    camera.detach()
    return lost
