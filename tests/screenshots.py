"""`make screenshots`: regenerate the manual's pictures from a fresh demo with a fixed date."""

from __future__ import annotations

import tempfile
from pathlib import Path
from types import SimpleNamespace

from playwright.sync_api import expect, sync_playwright

from tests.browser.test_demo_tour import click
from tests.support.browser import launch, one_address, served
from tests.support.demo import demo_app

IMAGES = Path(__file__).resolve().parents[1] / "docs" / "images"


def inbox(page):
    click(page, "Work an inbox")
    page.wait_for_load_state("networkidle")
    page.locator("[data-row-link]").first.click()
    expect(page.locator("[data-claim] button")).to_be_visible()


def editor(page):
    click(page, "Change a diagram")
    click(page, "Change this process")
    page.wait_for_selector("[data-editor][data-state=ready]")
    page.locator("[data-canvas] .djs-shape[data-element-id=plan_meeting]").first.click()


def mailbox(page):
    click(page, "Watch a deadline escalate")
    click(page, "Advance to the next escalation")
    expect(page.locator(".demo-email[open]")).to_be_visible()


def main():
    with tempfile.TemporaryDirectory() as name, sync_playwright() as playwright:
        folders = SimpleNamespace(getbasetemp=lambda: Path(name), mktemp=lambda _: Path(tempfile.mkdtemp(dir=name)))
        with demo_app(folders) as app, one_address(), served(app) as address:
            page = launch(playwright).new_page(viewport={"width": 1280, "height": 720}, reduced_motion="reduce")
            for scene in (inbox, editor, mailbox):
                page.goto(f"{address}/sign-in")
                scene(page)
                page.wait_for_load_state("networkidle")
                page.screenshot(path=IMAGES / f"{scene.__name__}.png")
                page.context.clear_cookies()
                print(f"Wrote docs/images/{scene.__name__}.png")


if __name__ == "__main__":
    main()
