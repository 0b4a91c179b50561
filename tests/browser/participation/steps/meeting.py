"""A secretary holds a committee meeting, and the chair signs its minutes."""

from playwright.sync_api import expect

from tests.browser.participation.steps.pages import press
from tests.support.pages.browser import flaws, submit_task
from tests.support.participation.committees import SIX_SEATS


def set_up_seats(page):
    press(page)
    page.fill("[name=seats]", "\n".join(f"{number}. {one[0]}\tกรรมการ" for number, one in enumerate(SIX_SEATS, 1)))
    page.locator("main summary").last.click()
    assert flaws(page) == []
    press(page)


def call_meeting(page, day):
    """Plan a meeting on what waits and one free item, and issue its notice."""
    press(page)
    page.fill("[name='v:day:day']", str(day.day))
    page.select_option("[name='v:day:month']", str(day.month))
    page.fill("[name='v:day:year']", str(day.year + 543))
    page.fill("[name='v:place']", "ศาลากลางจังหวัด")
    page.fill("[name='v:reason']", "เรื่องเร่งด่วน")
    assert flaws(page) == []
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
    assert flaws(page) == []
    press(page)
    expect(page.locator("[data-quorum=met]")).to_be_visible()


def break_the_quorum(page, word):
    press(page, f"[data-item] a:has-text('{word}')")
    page.click("[data-recusal] summary")
    page.check("#recused-4")
    press(page)
    expect(page.locator("[data-quorum=lacking]")).to_be_visible()
    expect(page.locator("[name='v:outcome']")).to_have_count(0)
    assert flaws(page) == []
    press(page, "[data-to-meeting]")


def open_next_item(page):
    """Open the item and, if it is a plan that lacks files, explain why."""
    press(page)
    for reason in page.locator("[name='v:missing_files_reason']").all():
        reason.fill("แบบ จ.1 อยู่ในเล่ม")


def agree_to_next_item(page):
    open_next_item(page)
    assert flaws(page) == []
    press(page)


def vote_on_next_item(page):
    open_next_item(page)
    page.click("[data-vote] summary")
    page.fill("[name=in_favour]", "2")
    page.fill("[name=against]", "1")
    page.fill("[name=dissent]", "ประธานหอการค้าเห็นว่าควรเลื่อนวันจัดงาน")
    assert flaws(page) == []
    press(page, "[data-vote] [value=approve]")


def sign_minutes(page, url):
    page.goto(url)
    press(page)
    assert flaws(page) == []
    submit_task(page, page.locator("button[value=sign]"))
    page.goto(url)
    expect(page.locator("[data-stage=signed]")).to_be_visible()
