"""Reuses browser pages between tests, keeping only cached scripts, styles and fonts."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from playwright.sync_api import Browser, Page

from tests.support.pages.browser import BLANK, SIZES


def new_page(chromium: Browser, size: str, **options: Any) -> Page:
    """Open a page that shares nothing with others."""
    width, height = SIZES[size]
    viewport = {"width": width, "height": height}
    return chromium.new_context(viewport=viewport, locale="th-TH", reduced_motion="reduce", **options).new_page()


class BrowserPagePool:
    """A pool of pages with separate cookies and storage. Clock and network changes are not reset."""

    def __init__(self, chromium: Browser, address: str) -> None:
        self._chromium = chromium
        self._address = address
        self._free: list[Page] = []

    @contextmanager
    def lent(self, size: str) -> Iterator[Page]:
        """Lend a page; one that cannot be tidied afterwards is not lent again."""
        page = self._free.pop() if self._free else new_page(self._chromium, size)
        page.context.clear_cookies()  # only now: a request sent while the last test's page unloaded can still set one
        page.set_viewport_size(dict(zip(("width", "height"), SIZES[size], strict=True)))
        listeners: list[tuple[str, Callable[..., Any]]] = []

        def listen(event: str, listener: Callable[..., Any]) -> None:
            listeners.append((event, listener))
            Page.on(page, event, listener)

        page.on = listen
        yield page
        for event, listener in listeners:
            page.remove_listener(event, listener)
        self._tidy(page)
        self._free.append(page)

    def _tidy(self, page: Page) -> None:
        for other in page.context.pages:
            if other is not page:
                other.close()
        page.unroute_all(behavior="ignoreErrors")
        page.goto(f"{self._address}{BLANK}")
        page.evaluate("localStorage.clear(), sessionStorage.clear()")
        page.emulate_media(media="null")
        page.mouse.move(0, 0)
        tools = page.context.new_cdp_session(page)
        tools.send("Page.resetNavigationHistory")
        tools.detach()
