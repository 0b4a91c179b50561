"""Checks the browser's warning about unsaved input."""

from __future__ import annotations

from playwright.sync_api import Dialog, Page


def warns_on_reload(page: Page) -> bool:
    """Reload the page, and return whether the browser asked first. If it asks, stay on the page."""
    events = []

    def stay(dialog: Dialog) -> None:
        dialog.dismiss()
        events.append(dialog.type)

    page.click("h1")  # browsers ask only after the user has interacted with the page
    page.on("dialog", stay)
    page.once("load", lambda _page: events.append("load"))
    page.evaluate("setTimeout(() => location.reload())")
    for _attempt in range(600):
        if events:
            page.remove_listener("dialog", stay)
            return events[0] == "beforeunload"
        page.wait_for_timeout(50)
    raise AssertionError("The page neither reloaded nor asked.")
