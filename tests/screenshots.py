"""`make screenshots`: regenerate the manual's pictures from a fresh demo."""

from __future__ import annotations

from pathlib import Path
from urllib.parse import urljoin

from playwright.sync_api import expect, sync_playwright

from tests.support.pages.browser import launch
from tests.support.pages.demo_controls import click, open_sample_proposal, open_start_page
from tests.support.simulation.demo import running_demo

IMAGES = Path(__file__).resolve().parents[1] / "docs" / "images"


def inbox(page):
    click(page, "Work an inbox")
    page.wait_for_load_state("networkidle")
    expect(page.locator("form[data-draft]")).to_be_visible()


def editor(page):
    click(page, "Change a diagram")
    click(page, "Change this process")
    page.wait_for_selector("[data-editor][data-state=ready]")
    click(page, "Full window")
    page.locator("[data-canvas] .djs-shape[data-element-id=plan_meeting]").first.click()
    page.get_by_text("Basic details").click()


def deadline_impact(page):
    open_sample_proposal(page)
    click(page, "See the dates", "link")


def mailbox(page):
    click(page, "Watch a deadline escalate")
    click(page, "Advance to the next escalation")
    expect(page.locator(".demo-email[open]")).to_be_visible()


def slow_steps(page):
    click(page, "Change a diagram")
    page.set_viewport_size({"width": 1280, "height": 1000})
    page.goto(urljoin(page.url, "/analytics"))
    page.wait_for_selector("[data-diagram][data-state=ready]")


def main():
    with running_demo() as address, sync_playwright() as playwright:
        page = launch(playwright).new_page(reduced_motion="reduce")
        for scene in (inbox, editor, deadline_impact, slow_steps, mailbox):
            page.set_viewport_size({"width": 1280, "height": 720})
            open_start_page(page, address)
            scene(page)
            page.wait_for_load_state("networkidle")
            page.screenshot(path=IMAGES / f"{scene.__name__}.png")
            page.context.clear_cookies()
            print(f"Wrote docs/images/{scene.__name__}.png")


if __name__ == "__main__":
    main()
