"""The project grid in Chromium: a bulk cut, the keyboard, and cells pasted from Excel."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Item
from tests.benchmarks.workloads.content_plans import objects
from tests.support.pages.browser import ConsoleErrors, assert_accessible, flaws, sign_in
from tests.support.pages.drafting_site import PLANNER, product, site
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing_pages import plan

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser
COUNT_CLICKS = "addEventListener('mousedown', () => (sessionStorage.clicks = Number(sessionStorage.clicks ?? 0) + 1))"
PASTE = """(text) => {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", text);
  document.activeElement.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
}"""


def test_thirty_projects_are_cut_with_four_clicks_and_restored_with_one(product, site, desk):
    before = plan(product, *objects(30, chapters=0)).money()
    sign_in(desk, site, PLANNER)
    desk.goto(f"{site}/plans/{LAMPANG}/projects")
    desk.evaluate(COUNT_CLICKS)
    desk.locator("[data-bulk] summary").click()
    desk.locator("#bulk-percent").click()
    desk.keyboard.type("10")
    assert_accessible(desk, "project-grid")
    desk.locator("#bulk button").click()
    expect(desk.locator("[data-changes] tbody tr")).to_have_count(30)
    assert flaws(desk) == []
    desk.evaluate(COUNT_CLICKS)
    desk.locator("main .btn-primary").click()
    expect(desk.locator("[data-saved]")).to_be_visible()
    assert desk.evaluate("sessionStorage.clicks") == "4"
    assert plan(product).money() == {year: satang * 9 // 10 for year, satang in before.items()}
    desk.locator("[data-saved] button").click()
    expect(desk.locator("[data-saved]")).to_have_count(0)
    assert plan(product).money() == before


def test_cells_are_pasted_corrected_and_saved_by_keyboard(product, site, desk):
    uids, complaints = [one.uid for one in plan(product, *objects(2, chapters=0)).every(Project)], ConsoleErrors(desk)
    sign_in(desk, site, PLANNER)
    desk.goto(f"{site}/plans/{LAMPANG}/projects")
    desk.locator("[data-tick-all]").check()
    expect(desk.locator("[name=uid]:checked")).to_have_count(2)
    desk.locator(f"[name='cell:{uids[0]}:2028']").focus()
    desk.evaluate(PASTE, "1\r\n2\r\n3\r\n")
    expect(desk.locator("[data-paste-refused]")).to_be_visible()
    desk.evaluate(PASTE, '๑,๐๐๐,๐๐๐\t\r\n 2,500.50 \t"100\n200"\r\n')
    expect(desk.locator("tfoot [data-sum]").first).to_have_text("1,002,500.50")
    for key in ("Enter", "ArrowRight", "ArrowRight", "9", "Escape"):
        desk.keyboard.press(key)
    expect(desk.locator(f"[name='cell:{uids[1]}:2030']")).to_be_focused()
    expect(desk.locator(".is-edited")).to_have_count(4)
    assert complaints.serious() == []
    desk.locator("[data-bulk] summary").click()
    desk.locator("#bulk button").click()
    expect(desk.locator("[data-save-first]")).to_be_visible()
    desk.locator(".is-edited").first.press("Control+Enter")
    desk.locator("[data-error-summary] a").click()
    expect(desk.locator("[aria-invalid]:focus")).to_have_value("100 / 200")
    assert flaws(desk) == []
    desk.locator("td [aria-invalid]").fill("3 แสน")
    desk.keyboard.press("Control+Enter")
    expect(desk.locator("[data-saved]")).to_be_visible()
    money = [plan(product).money(uid) for uid in uids]
    assert [(one[2028], one.get(2029)) for one in money] == [(100_000_000, None), (250_050, 30_000_000)]


def test_a_laptop_shows_ten_projects_between_fixed_headings_and_totals(product, site, desk):
    plan(product, *objects(30, chapters=0))
    sign_in(desk, site, PLANNER)
    desk.set_viewport_size({"width": 1280, "height": 800})
    desk.goto(f"{site}/plans/{LAMPANG}/projects")
    names, totals = desk.locator(".project-grid [data-row-link]"), desk.locator(".project-grid tfoot th")
    tenth = names.nth(9).bounding_box()
    assert tenth["y"] + tenth["height"] <= totals.bounding_box()["y"]
    expect(totals).to_be_in_viewport(ratio=0.9)
    desk.locator("#project-grid").evaluate("grid => grid.scrollTo(0, grid.scrollHeight)")
    expect(names.last).to_be_in_viewport()
    expect(desk.locator("#column-name")).to_be_in_viewport()


def test_bulk_actions_replace_the_toolbar_while_rows_are_selected(product, site, desk):
    plan(product, *objects(2, chapters=0))
    sign_in(desk, site, PLANNER)
    desk.goto(f"{site}/plans/{LAMPANG}/projects")
    desk.locator("[data-tick-all]").check()
    expect(desk.locator("[data-selected]")).to_contain_text("2")
    expect(desk.locator(".toolbar-actions")).to_be_hidden()
    desk.locator("[data-clear-selection]").click()
    expect(desk.locator(".toolbar-actions")).to_be_visible()


def test_long_names_show_their_differences_and_whole_warnings(product, site, desk):
    start = "ปรับปรุงแหล่งน้ำและระบบกระจายน้ำเพื่อการเกษตร" * 3
    projects = {uid: Project(name=f"{start} ระยะที่ {uid} อำเภองาว จังหวัดลำปาง", stated_total=50_000_000) for uid in "12"}
    plan(product, *(Item(uid=uid, body=body) for uid, body in projects.items()))
    sign_in(desk, site, PLANNER)
    desk.goto(f"{site}/plans/{LAMPANG}/projects")
    links = desk.locator("[data-row-link]")
    expect(links).to_contain_text(["ระยะที่ 1", "ระยะที่ 2"])
    assert links.first.bounding_box()["height"] < 55
    expect(desk.locator("[data-no-year]")).to_contain_text(["500,000", "500,000"])
    for warning in desk.locator(".project-warnings > *").all():
        expect(warning).to_be_in_viewport(ratio=0.99)
        assert warning.evaluate("warning => warning.scrollWidth <= warning.clientWidth")
