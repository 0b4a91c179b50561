"""The fullest summary fits one screen, and a phone's navigation fits one line."""

from contextlib import closing

import pytest

from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.summary import crowded_year
from tests.support.pages.browser import assert_accessible, served

pytestmark = pytest.mark.browser


def test_the_summary_fits_one_screen(sqlite_url, tmp_path, desk, phone):
    desk.set_viewport_size({"width": 1280, "height": 800})
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as office, served(office.app) as address:
        crowded_year(office)
        cookies = office.browser("governor").get("/monitoring").request.cookies
        for page in (desk, phone):
            page.context.add_cookies(
                [{"name": name, "value": value, "url": address} for name, value in cookies.items()]
            )
            page.goto(f"{address}/monitoring")
            assert_accessible(page, "summary")
        assert desk.evaluate("document.documentElement.scrollHeight") <= 800
        rail = phone.locator(".rail")
        assert rail.get_by_role("link").count() == 4
        assert rail.locator(".rail-more summary").is_visible()
        assert rail.evaluate("rail => rail.scrollWidth <= 360 && rail.offsetHeight <= 60")
