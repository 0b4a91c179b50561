"""The committee's secretary reorders the list while a projector on another computer shows it."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.web.budget.action_plans.ranking import page as ranking_page
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ranking import MILLION, add_projects, order
from tests.support.pages.browser import assert_accessible, served
from tests.support.pages.session_cookie import open_as

pytestmark = pytest.mark.browser


def layout(page):
    expect(page.locator("[data-ranking-list][aria-busy]")).to_have_count(0)
    rows = page.locator("[data-ranked], [data-line=envelope]")
    return rows.evaluate_all("rows => rows.map(row => row.dataset.ranked ?? '|').join('')")


def reorder(page, office):
    page.focus("#handle-a")
    for _ in range(3):
        page.keyboard.press("ArrowDown")
    assert layout(page) == "bcd|a"
    expect(page.locator("#handle-a")).to_be_focused()
    expect(page.locator("[data-ranking-status]")).to_contain_text("ไปลำดับที่ 4")
    page.fill("#rank-a", "๒")
    page.keyboard.press("Enter")
    assert layout(page) == "ba|cd"
    expect(page.locator("#project-a [data-running]")).to_have_text("300,000,000")
    page.drag_and_drop("#handle-c", "#project-b")
    assert layout(page) == "cb|ad"
    page.click("[data-ranking-undo]")
    assert (layout(page), order(office)) == ("ba|cd", "bacd")


def fail_to_move(page, office):
    page.context.set_offline(True)
    page.press("#handle-d", "Home")
    expect(page.locator("[data-ranking-error]")).to_contain_text("ยังไม่ได้บันทึก")
    assert layout(page) == "ba|cd"
    page.context.set_offline(False)
    assert_accessible(page, "ranking-not-saved")
    add_projects(office, {"e": MILLION})
    page.press("#handle-d", "Home")
    expect(page.locator("#project-e")).to_be_visible()
    expect(page.locator("[data-ranking-error]")).to_contain_text("มีการเปลี่ยนแปลง")
    page.keyboard.press("Home")
    assert layout(page) == "db|ace"


def test_a_meeting_reorders_by_keyboard_number_and_drag(sqlite_url, tmp_path, own_page, desk):
    with closing(ActionOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        add_projects(office, {"a": 200 * MILLION}, part=1, flagship=True)
        add_projects(office, {"b": 90 * MILLION, "c": 50 * MILLION, "d": 120 * MILLION})
        add_projects(office, {"z": 10 * MILLION}, administration=True)
        office.play_to("committee_resolution")
        page, projector = desk, own_page("desk")
        for window, login in ((page, "secretary"), (projector, "planner")):
            open_as(window, office, login, f"{address}/action-plans/{office.document_id}/ranking")
            expect(window.locator("#handle-a")).to_be_visible()
        projector.click("[data-projector]")

        reorder(page, office)
        fail_to_move(page, office)
        page.set_viewport_size({"width": 360, "height": 740})
        page.click("#project-a [data-edit]")
        page.fill("#amount-a-0", "80 ล้านบาท")
        assert_accessible(page, "ranking-cut")
        page.keyboard.press("Enter")
        expect(projector.locator("[data-total]")).to_have_text("351,000,000", timeout=15_000)
        assert layout(projector) == "dba|ce"
        expect(projector.locator("nav:visible")).to_have_count(0)
        assert_accessible(projector, "ranking-projector")
        projector.close()


def test_a_project_moves_to_another_page_and_back(sqlite_url, tmp_path, desk, monkeypatch):
    monkeypatch.setattr(ranking_page, "_PAGE_SIZE", 3)
    with closing(ActionOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        add_projects(office, dict.fromkeys("abcde", 70 * MILLION))
        open_as(desk, office, "planner", f"{address}/action-plans/{office.document_id}/ranking")

        desk.press("#handle-c", "ArrowDown")
        assert (layout(desk), desk.url[-7:]) == ("c|e", "?page=2")
        desk.keyboard.press("ArrowDown")
        assert layout(desk) == "e|c"
        expect(desk.locator("#rank-c")).to_have_value("5")
        desk.fill("#rank-c", "1")
        desk.keyboard.press("Enter")
        assert layout(desk) == "cab"
        for expected in ("e|c", "c|e", "abc"):
            desk.click("[data-ranking-undo]")
            assert layout(desk) == expected
        assert order(office) == "abcde"
