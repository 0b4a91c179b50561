"""The demo's legal review, as its approver sees it."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import assert_accessible, overflow, served
from tests.support.pages.demo_controls import click, open_sample_proposal, open_start_page
from tests.support.simulation.demo import demo_app

pytestmark = [pytest.mark.browser, pytest.mark.timeout(600)]  # it loads the demo data first


def test_the_approver_sees_the_missed_submission_date_and_its_critical_path(desk, tmp_path_factory):
    with demo_app(tmp_path_factory) as app, served(app) as address:
        open_start_page(desk, address)
        open_sample_proposal(desk)
        verdict = desk.locator("[data-deadline-verdict]").first
        expect(verdict).to_contain_text("plans miss the submission date by 55 working days")
        expect(verdict).to_be_in_viewport()
        click(desk, "See the dates", "link")
        due = desk.locator("[data-basis=due]")
        expect(due.locator("[data-milestone=submission]")).to_be_in_viewport()
        deadline, reached = (due.locator(f"svg .is-{mark}").first.bounding_box() for mark in ("deadline", "missed"))
        assert reached["x"] > deadline["x"] + 50

        due.get_by_text("its longest step is “Legal review”").click()
        due.locator(".diagram").scroll_into_view_if_needed()
        expect(due.locator(".path-critical[data-element-id=sign_submission]")).to_have_count(1)
        expect(due.locator(".path-focus")).to_be_in_viewport()
        assert_accessible(desk, "deadline-impact")

        desk.set_viewport_size({"width": 360, "height": 740})
        due.locator("[data-critical-path] summary").click()
        assert overflow(desk) <= 0
