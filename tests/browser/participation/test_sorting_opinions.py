"""Held opinions are released, compared and sorted into topics by keyboard."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.participation.opinions.classification.comparison_job import Comparer
from tests.support.pages.browser import flaws, sign_in
from tests.support.participation.opinion_pages import DESK
from tests.support.participation.opinions import enter_opinions, group_opinions, open_hearing, stored_opinion_values
from tests.support.plans.writing import WRITERS

pytestmark = [pytest.mark.browser, pytest.mark.slow]


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as opened:
        yield opened


def test_held_released_compared_and_sorted_by_keys(product, address, desk):
    rooms = [f"ขอห้องปลอดฝุ่นให้ศูนย์เด็กเล็กตำบล{one} เด็กป่วยทุกปี" for one in ("พิชัย", "ชมพู", "บ่อแฮ้ว 2 แห่ง")]
    ids = enter_opinions(product, *rooms, "น้ำประปาไม่ไหล <b>" + "w" * 60)
    room = group_opinions(product, "ห้องปลอดฝุ่น", ids[:1])
    ids += enter_opinions(product, "ประปาขุ่น โทร 080-000-0001", state="held", held_for="phone")
    enter_opinions(product, *(f"สมัครวันนี้รับโบนัส {n}" for n in range(9)), state="held", held_for="no_form", burst="f")
    sign_in(desk, address, person=product.holder(WRITERS).actor.id)
    desk.goto(f"{address}{DESK}/held")
    desk.check(f"[data-opinion='{ids[4]}'] input")
    assert flaws(desk) == []
    desk.click("button[value=in]")
    desk.click(".crumbs a")
    desk.click(".opinions-queue a[href$='/release']")
    assert flaws(desk) == []
    desk.goto(f"{address}{DESK}/copies")
    comparer = Comparer(product.engine)
    comparer(product.engine.clock.now())
    desk.click("[data-uncompared='0'] a")
    comparer.stop()
    assert flaws(desk) == []
    desk.click("[data-set] .opinions-aside a")
    assert flaws(desk) == []
    desk.goto(f"{address}{DESK}/sort")
    desk.keyboard.type("104")
    desk.keyboard.insert_text("น้ำประปา")
    desk.keyboard.press("Enter")
    expect(desk.locator("[data-opinion]")).to_have_count(2)
    assert flaws(desk) == []
    desk.keyboard.type("01\n")
    expect(desk.locator("[data-opinion]")).to_have_count(1)
    assert stored_opinion_values(product, "group_id", ids) == [room, room, None, room + 1, room + 1]
