"""The plan page stays short for the plans of the demo, and the inbox opens with its most urgent task."""

from __future__ import annotations

import pytest
from lxml import html
from playwright.sync_api import expect

from saanphaen.web.core.task_panels.briefing import MAX_FACTS
from tests.support.pages.browser import assert_accessible, overflow, served, sign_in
from tests.support.simulation.demo import demo_app

pytestmark = [pytest.mark.browser, pytest.mark.timeout(600)]

MAX_HEIGHTS = {1280: 1200, 360: 1800}
MAX_CONTROLS = 20
CONTROLS = "main :is(a[href], button, input, select, textarea, summary):visible"


def test_plan_pages_are_short_and_accessible(tmp_path_factory, desk):
    sizes, comparisons, checked = [], set(), set()
    with demo_app(tmp_path_factory) as app, served(app) as address:
        for person in ("demo-th52-planner", "demo-th52-governor", "demo-th-nesdc"):
            desk.context.clear_cookies()
            sign_in(desk, address, person=person)
            desk.goto(f"{address}/plans")
            plans = desk.locator("a.plan-name").evaluate_all("links => links.map(link => link.href)")
            assert plans
            for url in plans[:: len(plans) // 6 + 1]:
                desk.goto(url)
                name = "-".join([person, *url.split("/")[-2:]])
                assert desk.locator("[data-facts] > li").count() <= MAX_FACTS
                assert desk.locator("main .btn-primary:visible").count() <= 1
                assert desk.locator("#page-tabs a").count() <= 5
                for width in MAX_HEIGHTS:
                    desk.set_viewport_size({"width": width, "height": 740})
                    height = desk.evaluate("document.documentElement.scrollHeight")
                    sizes.append((name, width, height, desk.locator(CONTROLS).count()))
                    assert overflow(desk) <= 0, name
                # Axe checks the planner's plans, and the first plan of each other person.
                if person == "demo-th52-planner" or person not in checked:
                    assert_accessible(desk, name)
                    checked.add(person)
                documents = html.fromstring(desk.request.get(f"{url}?tab=documents").text())
                for link in documents.xpath("//*[@data-comparison]/@href"):
                    comparisons.add(desk.request.get(address + link).status)

    assert comparisons == {200}
    assert [size for size in sizes if size[2] > MAX_HEIGHTS[size[1]] or size[3] > MAX_CONTROLS] == []


def test_the_inbox_previews_the_most_urgent_task_only_on_a_desktop(office, address, desk, phone):
    later = office.taken(due="2026-12-24T16:30:00+07:00")
    urgent = office.start("plan:2", due="2026-11-25T16:30:00+07:00")
    for page in (desk, phone):
        sign_in(page, address, person="somchai")
        page.goto(f"{address}/tasks", wait_until="networkidle")
        expect(page.locator("[data-task-row]")).to_have_count(2)
        assert_accessible(page, "inbox")

    expect(desk.locator(f"[data-inbox-pane] form[action$='/{urgent.id}/complete']")).to_be_visible()
    assert desk.evaluate("document.activeElement === document.body && scrollY === 0")
    assert [task.assignee for task in office.engine.tasks(business_key="plan:2")] == [None]
    expect(phone.locator("article.task")).to_have_count(0)

    desk.goto(f"{address}/tasks?tab=takeable&task={later.id}", wait_until="networkidle")
    expect(desk.locator(f"[data-inbox-pane] form[action$='/{later.id}/complete']")).to_be_visible()


def test_the_english_inbox_tabs_fit_on_one_line_with_the_largest_counts(address, desk):
    sign_in(desk, address, person="somchai")
    desk.goto(f"{address}/tasks")
    desk.get_by_role("button", name="English").click()
    tabs = desk.locator("#page-tabs")
    expect(tabs).to_contain_text("To do")
    tabs.locator(".count").evaluate_all("counts => counts.forEach(count => count.textContent = '999+')")

    for width in (1280, 360):
        desk.set_viewport_size({"width": width, "height": 740})
        assert len({tab.bounding_box()["y"] for tab in tabs.locator("a").all()}) == 1
        assert tabs.evaluate("bar => bar.scrollWidth <= bar.clientWidth")


def test_a_shortcut_opens_a_page_without_a_navigation_entry(address, desk):
    sign_in(desk, address, person="admin")
    desk.goto(f"{address}/first-steps")
    assert_accessible(desk, "section-tabs")

    desk.keyboard.press("KeyG")
    desk.keyboard.press("KeyU")

    desk.wait_for_url("**/users")
