"""What the inbox transfers on a first visit, and what it requests before a click."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.support.pages.browser import ConsoleErrors, sign_in
from tests.support.web import Office

pytestmark = pytest.mark.browser
BUDGET = 200_000  # bytes


def test_the_first_visit_to_the_inbox_is_within_its_budget(office: Office, address: str, desk: Page) -> None:
    office.taken()
    sign_in(desk, address, "สมชาย ใจดี")
    tools = desk.context.new_cdp_session(desk)
    tools.send("Network.enable")
    tools.send("Network.clearBrowserCache")
    urls = []
    desk.on("request", lambda request: urls.append(request.url))

    desk.goto(f"{address}/tasks")
    expect(desk.locator("[data-inbox-pane] article")).to_be_visible()
    desk.wait_for_load_state("networkidle")

    assert {"css", "js", "woff2", "svg"} <= {url.rpartition(".")[2] for url in urls}
    for accepted in ("gzip, br", "gzip"):  # Browsers accept Brotli only over HTTPS.
        headers = {"Accept-Encoding": accepted}
        sizes = {url: int(desk.request.head(url, headers=headers).headers["content-length"]) for url in set(urls)}
        assert sum(sizes.values()) <= BUDGET, (accepted, sizes)


@pytest.fixture
def inbox(office: Office, address: str, desk: Page):
    """The second of two tasks, its link, and for each request for it whether that was a prefetch."""
    first = office.taken(due="2026-11-20T16:30:00+07:00")
    second = office.taken(key="plan:2", due="2026-11-30T16:30:00+07:00")
    sign_in(desk, address, "สมชาย ใจดี")
    desk.goto(f"{address}/tasks")
    expect(desk.locator("[data-inbox-pane] article")).to_have_attribute("data-task", first.id)
    desk.wait_for_load_state("networkidle")
    desk.evaluate("() => { window.elapsed = 0; performance.now = () => window.elapsed; }")
    requests = []

    def note(request):
        if f"/tasks/{second.id}?" in request.url:
            requests.append("x-saanphaen-prefetch" in request.headers)

    desk.on("request", note)
    link = desk.locator(f"[data-task-row='{second.id}'] a[data-task-link]")
    with desk.expect_response(f"**/tasks/{second.id}?*"):
        link.hover()
    return second, link, requests


def test_a_click_opens_the_task_that_hovering_has_fetched(desk: Page, inbox) -> None:
    task, link, requests = inbox
    complaints = ConsoleErrors(desk)

    link.click()

    expect(desk.locator("[data-inbox-pane] article")).to_have_attribute("data-task", task.id)
    expect(desk.locator("[data-inbox-pane] h2").first).to_be_focused()
    desk.get_by_label("ชื่อแผน").fill("แผนพัฒนาจังหวัดลำปาง")
    expect(desk.locator(".draft-state")).to_contain_text("บันทึกร่างแล้ว")
    assert requests == [True]
    assert complaints.serious() == []


def test_a_task_that_was_fetched_a_second_ago_is_fetched_again(desk: Page, inbox) -> None:
    task, link, requests = inbox
    desk.evaluate("window.elapsed = 1000")

    link.dispatch_event("click")

    expect(desk.locator("[data-inbox-pane] article")).to_have_attribute("data-task", task.id)
    assert requests == [True, False]


def test_what_was_typed_just_before_the_click_is_saved(desk: Page, inbox) -> None:
    task, link, _requests = inbox
    opened = desk.locator("[data-inbox-pane] article")
    first = opened.get_attribute("data-task")

    with desk.expect_response(f"**/tasks/{first}/draft"):
        desk.get_by_label("ชื่อแผน").fill("แผนพัฒนาจังหวัดลำปาง")
        link.dispatch_event("click")
    expect(opened).to_have_attribute("data-task", task.id)
    desk.locator(f"[data-task-row='{first}'] a[data-task-link]").click()

    expect(opened).to_have_attribute("data-task", first)
    expect(desk.get_by_label("ชื่อแผน")).to_have_value("แผนพัฒนาจังหวัดลำปาง")
