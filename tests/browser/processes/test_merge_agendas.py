"""Merging agendas into one task keeps input that has not yet been autosaved."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.pages.browser import open_detail, served, sign_in
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import Product

pytestmark = pytest.mark.browser


def test_what_was_typed_a_moment_ago_goes_into_the_united_task(sqlite_url: str, tmp_path: Path, desk: Page) -> None:
    product = Product(sqlite_url, tmp_path)
    bodies = ReviewStory(product, tmp_path / "files")
    bodies.open_cycle("TH-50", "TH-52")
    bodies.to_review("TH-52")
    bodies.do("screen", {}, "approve", plan="TH-52")
    bodies.do("close_intake", {}, "close")
    task = bodies.task("regional_review")
    bodies.to_review("TH-50")
    bodies.do("screen", {}, "approve", plan="TH-50")
    bodies.post(task, "/claim", {})

    with served(product.app) as site:
        sign_in(desk, site, person=bodies.actor(task).id)
        desk.goto(f"{site}/tasks/{task.id}")
        desk.click("[data-concerns] [data-other-agendas] summary")
        desk.locator("[name='v:meeting_no']").fill("7/2569")
        desk.get_by_role("button", name="รวมไว้ในงานเดียว").click()

        expect(desk.locator("[data-agendas]")).to_have_count(0)
        expect(desk.locator("[name='v:meeting_no']")).to_have_value("7/2569")
        assert len(bodies.task("regional_review").variables["plans"]) == 2

        open_detail(desk, "about")
        desk.locator("[name='v:meeting_no']").fill("8/2569")
        saved = []
        desk.on("request", lambda sent: saved.append(sent.url.rpartition("/")[2]) if sent.method == "POST" else None)
        with desk.expect_navigation():
            desk.get_by_role("button", name="คืนงาน").click()
        assert saved[0] == "draft"  # while the task is still one's own
        bodies.post(bodies.task("regional_review"), "/claim", {})
        desk.goto(f"{site}/tasks/{bodies.task('regional_review').id}")
        expect(desk.locator("[name='v:meeting_no']")).to_have_value("8/2569")
    product.close()
