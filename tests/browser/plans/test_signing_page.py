"""The governor's page in the demo's tour fits on about two screens of a phone."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import flaws, overflow, served
from tests.support.pages.demo_controls import click, complete_first_task, open_start_page, switch_to
from tests.support.simulation.demo import demo_app

pytestmark = [pytest.mark.browser, pytest.mark.timeout(600)]  # it loads the demo data first

MAX_HEIGHT = 1600


def assert_short(page, language):
    expect(page.locator("html")).to_have_attribute("lang", language)
    page.wait_for_load_state("networkidle")
    assert overflow(page) <= 0
    page.set_viewport_size({"width": 360, "height": 740})
    expect(page.locator("[data-signer-summary] [data-issue-money]")).to_be_visible()
    expect(page.locator("button[value=sign]")).to_be_enabled()
    expect(page.locator(".hash, [name='v:document_number']")).to_have_count(0)
    assert page.evaluate("document.documentElement.scrollHeight") <= MAX_HEIGHT
    assert overflow(page) <= 0


def test_the_signing_page_is_short_in_both_languages(desk, tmp_path_factory):
    with demo_app(tmp_path_factory) as app, served(app) as address:
        open_start_page(desk, address)
        click(desk, "Work an inbox")
        complete_first_task(desk)
        switch_to(desk, "Governor")
        desk.goto(desk.locator("[data-row-link]").first.evaluate("link => link.href"))

        assert_short(desk, "en")
        desk.set_viewport_size({"width": 1280, "height": 800})
        click(desk, "ไทย")
        assert_short(desk, "th")
        assert flaws(desk) == []
