"""A committee meets on three items. A recusal breaks the quorum for one of them, which waits again."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.browser import flaws, look, served, submit_task
from tests.support.committees import SIX_SEATS, make_packs, office_with_matters
from tests.support.paper_records import ADOPTED
from tests.support.web import PASSWORD

pytestmark = [pytest.mark.browser, pytest.mark.slow]


def press(page, selector="main .btn-primary:visible"):
    with page.expect_navigation():
        page.locator(selector).first.click()


def inspect(page, name):
    for width in (360, 1280):
        page.set_viewport_size({"width": width, "height": 800})
        look(page, f"meeting-{name}")
    assert flaws(page) == []


def sign_in(page, address, login):
    page.context.clear_cookies()
    page.goto(f"{address}/sign-in")
    page.fill("[name=login]", login)
    page.fill("[name=password]", PASSWORD)
    press(page)


def set_up_seats(page):
    press(page)
    page.fill("[name=seats]", "\n".join(f"{number}. {one[0]}\tกรรมการ" for number, one in enumerate(SIX_SEATS, 1)))
    page.locator("main summary").last.click()
    inspect(page, "seats")
    press(page)


def call_meeting(page, day, leave_out=()):
    """Plan a meeting on what waits and one free item, and issue its notice."""
    press(page)
    page.fill("[name='v:day:day']", str(day.day))
    page.select_option("[name='v:day:month']", str(day.month))
    page.fill("[name='v:day:year']", str(day.year + 543))
    page.fill("[name='v:place']", "ศาลากลางจังหวัด")
    page.fill("[name='v:reason']", "เรื่องเร่งด่วน")
    for word in leave_out:
        page.get_by_label(word).uncheck()
    inspect(page, "new")
    press(page)
    page.click("[data-add] summary")
    page.fill("[name=title]", "การจัดงานประจำปี")
    press(page, "[value=add]")
    press(page)


def record_half_as_present(page):
    press(page)
    page.check("#present-1")
    page.check("#present-4")
    page.fill("[name=representative_3]", "นางสาวมาลี ใจดี")
    inspect(page, "attendance")
    press(page)
    expect(page.locator("[data-quorum=met]")).to_be_visible()


def break_the_quorum(page, word):
    press(page, f"[data-item] a:has-text('{word}')")
    page.click("[data-recusal] summary")
    page.check("#recused-4")
    press(page)
    expect(page.locator("[data-quorum=lacking]")).to_be_visible()
    expect(page.locator("[name='v:outcome']")).to_have_count(0)
    inspect(page, "no-quorum")
    press(page, "[data-to-meeting]")


def agree_to_next_item(page):
    press(page)
    inspect(page, "item")
    press(page)


def vote_on_next_item(page):
    press(page)
    page.click("[data-vote] summary")
    page.fill("[name=in_favour]", "2")
    page.fill("[name=against]", "1")
    page.fill("[name=dissent]", "ประธานหอการค้าเห็นว่าควรเลื่อนวันจัดงาน")
    inspect(page, "vote")
    press(page, "[data-vote] [value=approve]")


def sign_minutes(page, url):
    page.goto(url)
    press(page)
    inspect(page, "sign")
    submit_task(page, page.locator("button[value=sign]"))
    page.goto(url)
    expect(page.locator("[data-stage=signed]")).to_be_visible()


def test_a_recusal_breaks_the_quorum_for_one_of_three_items(desk, sqlite_url, tmp_path):
    with closing(office_with_matters(sqlite_url, tmp_path)) as office, served(office.app) as address:
        sign_in(desk, address, "secretary")
        desk.goto(index := f"{address}/participation/TH-55/meetings")
        set_up_seats(desk)
        call_meeting(desk, ADOPTED, leave_out=["ประเมิน"])
        url = desk.url
        expect(desk.locator("[data-item]")).to_have_count(3)
        make_packs(office)
        expect(desk.locator("[data-pack] a")).to_be_visible()
        record_half_as_present(desk)
        break_the_quorum(desk, "คำขอ")
        agree_to_next_item(desk)
        vote_on_next_item(desk)
        expect(desk.locator("[data-status=resolved]")).to_have_count(2)
        inspect(desk, "page")
        press(desk)
        sign_in(desk, address, "governor")
        sign_minutes(desk, url)
        for name in ("pack", "minutes"):
            assert desk.request.get(f"{url}/{name}").body().startswith(b"%PDF")
        desk.goto(index)
        expect(desk.locator("[data-waiting]")).to_contain_text("คำขอเปลี่ยนแปลง")
        inspect(desk, "list")
        assert {"sign_submission", "committee_decision"} <= {one.element_id for one in office.engine.tasks()}
