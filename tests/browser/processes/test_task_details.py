"""A detail of the task page opens with one tap, and the form keeps what was typed."""

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import sign_in

pytestmark = pytest.mark.browser


@pytest.mark.parametrize("scripts", [True, False])
def test_a_detail_opens_with_one_tap_and_keeps_text_and_focus(office, address, own_page, scripts):
    task, page = office.taken(), own_page("phone", java_script_enabled=scripts, has_touch=True)
    sign_in(page, address, person="somchai")
    page.goto(f"{address}/tasks/{task.id}")
    expect(page.locator("[data-detail] section")).to_have_count(0)
    page.get_by_label("ชื่อแผน").fill("แผนลำปาง")

    def opened_by(action, *arguments):
        """Return the page that shows the detail, which is a new tab without JavaScript."""
        if scripts:
            action(*arguments)
            return page
        with page.context.expect_page() as opened:
            action(*arguments)
        return opened.value

    expect(
        opened_by(page.tap, "#open-history").locator("#detail-history [data-history] > .timeline")
    ).to_be_in_viewport()
    diagram = opened_by(page.press, "#open-diagram", "Enter").locator("#detail-diagram")

    if scripts:
        expect(diagram.locator("[data-state=ready] .djs-shape").first).to_be_visible()
        expect(diagram.locator(".token-badge")).to_have_text("1")
        assert page.context.pages == [page]
    else:
        diagram.locator(".fold > summary").press("Enter")
        expect(diagram.locator("li", has_text="ยกร่างแผน")).to_be_visible()
    expect(page.locator("#open-diagram")).to_be_focused()
    expect(page.get_by_label("ชื่อแผน")).to_have_value("แผนลำปาง")
