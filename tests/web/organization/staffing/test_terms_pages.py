"""Appointment forms accept past dates, query likely typing errors and let mistakes be undone."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.positions.appointments import (
    appoint,
    end_appointment,
    record_departure,
    register_person,
)
from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import AGENCY_PAGE, holders, new_person
from tests.support.organization.demo_people import ADMIN, GOVERNOR, HEAD
from tests.support.organization.staffing_forms import send_staffing_form, staffing_inputs, undoing
from tests.support.product import Product
from tests.support.web import Browser

PAGE = "/people/demo-th52-agency"
POSITION = "agency@TH-52-AGRI"


def held(product: Product, person: str = "demo-th52-agency") -> list[PositionAppointment]:
    with product.engine.reading() as read:
        return list(
            read.session.scalars(
                select(PositionAppointment)
                .where(PositionAppointment.person_id == person)
                .order_by(PositionAppointment.id)
            )
        )


def name_of(product: Product, person: str = "demo-th52-agency") -> str:
    with product.engine.reading() as read:
        return read.session.get_one(Person, person).name


def sure(answer: str) -> dict[str, str]:
    """Return what is sent to say that the answers asked about are right."""
    return {"sure": answer.partition('name="sure" value="')[2].partition('"')[0]}


def confirm(browser: Browser, address: str, form: dict[str, str]) -> tuple[str, int]:
    """Send a form that asks first; return what it asked, and how it answered to the same form once more."""
    form = staffing_inputs(browser, address, form)
    asked = browser.post(address, form)
    assert asked.status_code == 422
    return asked.text, browser.post(address, {**form, **sure(asked.text)}).status_code


def test_the_register_says_the_day_that_was_typed(drafting: Product) -> None:
    browser, october = drafting.browser(HEAD), drafting.day(-150)

    answer = browser.post(f"{AGENCY_PAGE}/people/new", {**new_person(), **date_fields("start", october)})

    assert answer.status_code == 303
    assert "นายใหม่ มาดี" in holders(drafting, POSITION)
    with drafting.engine.reading() as read:
        person = read.session.scalars(select(Person.id).where(Person.name == "นายใหม่ มาดี")).one()
    (holding,) = held(drafting, person)
    assert holding.valid_from == dt.datetime.combine(october, dt.time(), dt.timezone(dt.timedelta(hours=7)))
    assert "บันทึกวันเริ่มเมื่อ" in browser.get(f"/people/{person}").text


def test_who_leaves_at_once_by_a_wrong_year_is_asked_about_once(drafting: Product) -> None:
    browser = drafting.browser(HEAD)
    form = {"act": "leave", "v:reason": "เกษียณอายุราชการ", **date_fields("end", drafting.day(-153))}

    asked, answered = confirm(browser, PAGE, form)

    assert "จะพ้นจากตำแหน่งทันที" in asked
    assert "เกษียณอายุราชการ" in asked, "what was typed stays"
    assert answered == 303
    assert held(drafting)[0].valid_to == dt.datetime.combine(
        drafting.day(-152), dt.time(), dt.timezone(dt.timedelta(hours=7))
    )


def test_a_beginning_far_away_and_an_end_before_it_are_told(drafting: Product) -> None:
    browser, address = drafting.browser(HEAD), f"{AGENCY_PAGE}/people/new"

    backwards = browser.post(
        address, {**new_person(), **date_fields("start", drafting.day()), **date_fields("end", drafting.day(-1))}
    )
    long_ago = browser.post(address, {**new_person(), **date_fields("start", drafting.day(-9000))})
    far_ahead = browser.post(address, {**new_person(), **date_fields("start", drafting.day(400))})

    assert "วันสุดท้ายมาก่อนวันแรก" in backwards.text
    assert 'name="sure"' not in backwards.text
    assert "เกินสิบปี" in long_ago.text
    assert "เกินหนึ่งปี" in far_ahead.text
    assert {backwards.status_code, long_ago.status_code, far_ahead.status_code} == {422}


def test_a_mistaken_leave_is_taken_back_and_who_left_comes_back(drafting: Product) -> None:
    browser, name = drafting.browser(HEAD), name_of(drafting)
    leaves = {"act": "leave", "v:reason": "ลาออก", **date_fields("end", drafting.day(-3))}

    confirm(browser, PAGE, leaves)
    gone = holders(drafting, POSITION)
    browser.post(PAGE, {"act": "return"})
    back = holders(drafting, POSITION)
    confirm(browser, PAGE, leaves)
    typed = browser.post(f"{AGENCY_PAGE}/people/new", {**new_person(name), **date_fields("start", drafting.day())})
    again = {**new_person(name, same="demo-th52-agency"), **date_fields("start", drafting.day())}
    returned = browser.post(f"{AGENCY_PAGE}/people/new", again)

    assert (name in gone, name in back) == (False, True)
    assert 'value="demo-th52-agency"' in typed.text
    assert returned.status_code == 303
    assert name in holders(drafting, POSITION)
    assert len(held(drafting)) == 2


def test_who_has_left_is_found_when_somebody_is_appointed(drafting: Product) -> None:
    browser = drafting.browser(HEAD)
    confirm(browser, PAGE, {"act": "leave", "v:reason": "ลาออก", **date_fields("end", drafting.day(-3))})
    part = name_of(drafting).split()[0][-5:]

    found = browser.post(f"/positions/{POSITION}", {"act": "appoint", "v:person:text": part, "v:person:find": "1"})
    chosen = browser.post(
        f"/positions/{POSITION}",
        {"act": "appoint", "v:person": "demo-th52-agency", **date_fields("start", drafting.day())},
    )

    assert "demo-th52-agency" in found.text
    assert chosen.status_code == 303
    assert name_of(drafting) in holders(drafting, POSITION)


def test_title_and_days_are_corrected_and_the_old_ones_stay_known(drafting: Product) -> None:
    browser, (holding,) = drafting.browser(HEAD), held(drafting)
    form = browser.get(f"{PAGE}?term={holding.id}").text
    correct = {"act": "term", "which": str(holding.id), "v:title": "นักวิชาการเกษตรชำนาญการ"}

    answer = send_staffing_form(browser, PAGE, {**correct, **date_fields("start", drafting.day(-20))})

    assert "ชื่อตำแหน่งตามคำสั่ง" in form
    assert answer.status_code == 303
    page = browser.get(PAGE).text
    assert "นักวิชาการเกษตรชำนาญการ" in page
    assert "แก้ไขแล้ว" in page
    assert drafting.browser(GOVERNOR).post("/people/demo-th51-agency", correct).status_code == 403


def test_a_move_beyond_the_own_province_is_taken_back_by_who_heads_both(drafting: Product) -> None:
    (holding,) = held(drafting)
    comes = {"v:person": "demo-th52-agency", "v:present": "leaves", **date_fields("start", drafting.day())}
    moved = drafting.browser(ADMIN).post("/offices/TH-51-AGRI/people/new", comes)
    go_on = {"act": "go_on", "which": str(holding.id)}

    browser = drafting.browser(HEAD)
    refused = browser.get(browser.post(PAGE, go_on).location).text
    there = holders(drafting, "agency@TH-51-AGRI")
    admin = drafting.browser(ADMIN)
    undo = f"/withdraw/term_end/{holding.id}"
    assert "ผู้ที่ดูแลทั้งสองหน่วยงาน" in browser.get(undo).text
    assert undo in admin.get(f"{PAGE}?term={holding.id}").text
    assert admin.post(undo, {"reason": ""}).status_code == 422
    assert admin.post(undo, {"reason": "ย้ายผิดคน"}).status_code == 303
    assert "ย้ายผิดคน" in admin.get(f"{PAGE}?term={holding.id}").text
    assert "data-refusal" in admin.get(undo).text

    assert moved.status_code == 303
    assert "ผู้ที่ดูแลทั้งสองหน่วยงาน" in refused
    assert name_of(drafting) in there
    assert name_of(drafting) not in holders(drafting, "agency@TH-51-AGRI")
    assert name_of(drafting) in holders(drafting, POSITION)


def test_a_successor_by_mistake_is_taken_back_and_the_governor_goes_on(drafting: Product) -> None:
    browser, page = drafting.browser(ADMIN), "/positions/governor@TH-52/successor"
    name, (governor, *_others) = name_of(drafting, GOVERNOR), held(drafting, GOVERNOR)
    comes = {**new_person(), "v:reason": "แต่งตั้ง", **date_fields("start", drafting.day(-1))}
    asked, answered = confirm(browser, page, comes)
    with drafting.engine.reading() as read:
        new = read.session.scalars(select(PositionAppointment).where(PositionAppointment.replaces == governor.id)).one()

    go_on = {"act": "go_on", "which": str(governor.id)}
    refused = browser.get(browser.post(f"/people/{GOVERNOR}", go_on).location).text
    browser.post(*undoing(new.id))
    browser.post(f"/people/{GOVERNOR}", go_on)

    assert answered == 303
    assert "ทันที" in asked
    assert "นายใหม่ มาดี ดำรงตำแหน่งนี้" in refused
    assert holders(drafting, "governor@TH-52")[0] == name
    called_off = browser.get(f"/people/{new.person_id}").text
    assert "ยกเลิก" in called_off
    assert "ในอนาคต" not in called_off


def test_who_holds_nothing_any_more_can_leave_and_the_last_day_can_end_at_once(drafting: Product) -> None:
    browser = drafting.browser(HEAD)
    with drafting.engine.unit_of_work(SYSTEM) as uow:
        for one in uow.session.scalars(
            select(PositionAppointment).where(PositionAppointment.person_id == "demo-th52-agency")
        ):
            end_appointment(uow.session, one.id, end=uow.now, reason="ไม่มีในรายชื่อ", actor=SYSTEM)
    offered = browser.get(PAGE).text
    account = drafting.browser(ADMIN).get("/users?person=demo-th52-agency", follow_redirects=True).text

    confirm(browser, PAGE, {"act": "leave", "v:reason": "ลาออก", **date_fields("end", drafting.day())})
    told = browser.get(PAGE).text
    browser.post(PAGE, {"act": "at_once"})

    assert 'value="leave"' in offered
    assert "ไม่มีตำแหน่งในวันนี้" in account
    assert "ถึงเที่ยงคืน" in told
    with drafting.engine.reading() as read:
        assert read.session.get_one(Person, "demo-th52-agency").left_at <= read.now
    assert 'value="leave"' not in browser.get(PAGE).text


def test_who_begins_later_and_who_has_left_are_found_with_that_word(drafting: Product) -> None:
    with drafting.engine.unit_of_work(SYSTEM) as uow:
        for name, days in (("นายสมมติ มาใหม่", 40), ("นางสมมติ ลาไป", 0)):
            person = register_person(uow.session, name).id
            start = uow.now + dt.timedelta(days=days)
            appoint(uow.session, person, POSITION, start=start, actor=SYSTEM, now=uow.now)
        record_departure(uow.session, person, at=uow.now + dt.timedelta(seconds=1), reason="ลาออก", actor=SYSTEM)
    drafting.clock.advance(minutes=1)

    found = drafting.browser(HEAD).post("/offices/TH-52/people", {"text": "สมมติ"}).text
    rows = [row.partition("</tr>")[0] for row in found.split("<tr")]

    assert any("นายสมมติ มาใหม่" in row and "เริ่ม " in row for row in rows)
    assert any("นางสมมติ ลาไป" in row and "พ้นจากหน้าที่เมื่อ" in row for row in rows)
