"""Concurrent edits to the staff register never overwrite each other silently or remove the last administrator."""

from __future__ import annotations

import re
from html import unescape

from lxml.html import fromstring
from sqlalchemy import select

from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.workflows.organization.approvals.change_queries import get_change
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.models import Person, PositionAppointment, Unit
from saanphaen.workflows.organization.positions.dates import last_day
from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import AGENCY_PAGE, holders
from tests.support.organization.demo_people import ADMIN, GOVERNOR, HEAD
from tests.support.organization.staffing_forms import send_staffing_form, undoing
from tests.support.pages.edit_forms import OpenForm
from tests.support.product import Product

SECOND_ADMIN, CLERK = "demo-th-second-admin", "demo-th52-agency"


def name_of(product: Product, person: str) -> str:
    with product.engine.reading() as read:
        return read.session.get_one(Person, person).name


def term(product: Product, person: str) -> str:
    with product.engine.reading() as read:
        return str(
            read.session.scalars(select(PositionAppointment.id).where(PositionAppointment.person_id == person)).one()
        )


def test_the_last_administrator_cannot_take_back_the_own_position(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    other = browser.post(*undoing(term(drafting, SECOND_ADMIN)))
    mine = {"which": term(drafting, ADMIN)}

    undone = browser.post(*undoing(mine["which"]))
    ended = browser.post(
        "/positions/system_admin@TH", {"act": "end", "which": f"holding:{mine['which']}", "v:reason": "ย้าย"}
    )

    assert other.status_code == 303
    assert "จะไม่เหลือผู้ดูแลระบบที่เข้าสู่ระบบได้" in undone.text
    assert undone.status_code == 422
    assert "บันทึกผิดคน" in undone.text
    assert ended.status_code == 422
    assert "จะไม่เหลือผู้ดูแลระบบที่เข้าสู่ระบบได้" in ended.text


def shown(page: str, act: str) -> dict[str, str]:
    """Return the versions that the form of an act carries."""
    (form,) = fromstring(page).xpath("//form[input[@name='act'][@value=$act]]", act=act)
    return {"act": act} | {name: value for name, value in form.form_values() if name.startswith("version:")}


def test_only_what_was_changed_in_a_form_is_written(drafting: Product) -> None:
    page, his, hers = f"/people/{CLERK}", drafting.browser(HEAD), drafting.browser(GOVERNOR)
    opened = shown(his.get(page).text, "correct")
    with drafting.engine.reading() as read:
        before = read.session.get_one(Person, CLERK)
        name, email = before.name, before.email or ""
    hers.post(page, {**opened, "v:name": name, "v:email": "new@lampang.example"})

    saved = his.post(page, {**opened, "v:name": "นางสมศรี ใจดี", "v:email": email})

    assert saved.status_code == 303
    with drafting.engine.reading() as read:
        now = read.session.get_one(Person, CLERK)
        assert (now.name, now.email) == ("นางสมศรี ใจดี", "new@lampang.example")


def test_of_the_same_field_both_are_shown_and_nothing_is_lost(drafting: Product) -> None:
    page, his, hers = f"/people/{CLERK}", drafting.browser(HEAD), drafting.browser(GOVERNOR)
    opened = shown(his.get(page).text, "correct")
    hers.post(page, {**opened, "v:name": "นางสมศรี ใจงาม", "v:email": "new@lampang.example"})

    refused = his.post(page, {**opened, "v:name": "นางสมศรี ใจดี", "v:email": ""})
    again = {**shown(refused.text, "correct"), "v:name": "นางสมศรี ใจดี", "v:email": ""}
    sure = his.post(page, again)

    assert refused.status_code == 409
    assert "นางสมศรี ใจดี" in refused.text
    assert f"{name_of(drafting, GOVERNOR)} แก้ไขข้อมูลนี้เป็น “นางสมศรี ใจงาม”" in refused.text
    assert sure.status_code == 303
    assert name_of(drafting, CLERK) == "นางสมศรี ใจดี"
    assert OpenForm(his, page, "v:email")["v:email"] == "new@lampang.example", "the untouched field keeps her value"


def test_a_waiting_correction_keeps_the_values_that_its_form_showed(drafting: Product) -> None:
    drafting.for_two()
    page, name = "/people/demo-th52-governor", name_of(drafting, "demo-th52-governor")

    asked = OpenForm(drafting.browser(ADMIN), page, "v:name").send({"v:name": "นายสมชาย ใจดี"})

    with drafting.engine.reading() as read:
        command = command_of(get_change(read.session, int(asked.location.rpartition("/")[2])))
    assert (command.name, command.shown["name"]) == ("นายสมชาย ใจดี", name)


def test_a_last_day_does_not_replace_the_one_that_a_colleague_recorded(drafting: Product) -> None:
    page, his, hers = f"/people/{CLERK}", drafting.browser(HEAD), drafting.browser(GOVERNOR)
    leaving = {**shown(his.get(page).text, "leave"), "v:reason": "ลาออก"}
    assert hers.post(page, {**leaving, **date_fields("end", drafting.day(30))}).status_code == 303

    refused = his.post(page, {**leaving, **date_fields("end", drafting.day(20))})

    assert refused.status_code == 409
    assert f"{name_of(drafting, GOVERNOR)} แก้ไขข้อมูลนี้เป็น" in refused.text
    with drafting.engine.reading() as read:
        assert last_day(read.session.get_one(Person, CLERK).left_at) == drafting.day(30)


def test_a_page_that_showed_a_vacancy_ends_nobodys_term(drafting: Product) -> None:
    typed = {"v:name": "นายใหม่ มาดี", "v:reason": "แต่งตั้ง", **date_fields("start", drafting.day(30))}

    refused = drafting.browser(ADMIN).post("/positions/governor@TH-52/successor", {**typed, "vacant": "1"})

    assert refused.status_code == 422
    assert name_of(drafting, GOVERNOR) in refused.text
    assert OpenForm(drafting.browser(ADMIN), refused, "v:name").send().status_code == 303


def test_title_and_last_day_of_a_position_do_not_undo_each_other(drafting: Product) -> None:
    page, his, hers = f"/people/{CLERK}", drafting.browser(HEAD), drafting.browser(GOVERNOR)
    which = term(drafting, CLERK)
    opened = {**shown(his.get(f"{page}?term={which}").text, "term"), "which": which}
    with drafting.engine.reading() as read:
        start = date_fields("start", bangkok_date(read.session.get_one(PositionAppointment, int(which)).valid_from))
    last = date_fields("end", drafting.day(30))

    ended = hers.post(page, {**opened, **start, **last, "v:title": ""})
    titled = his.post(page, {**opened, **start, "v:title": "นักวิชาการเกษตร"})

    assert (ended.status_code, titled.status_code) == (303, 303)
    with drafting.engine.reading() as read:
        now = read.session.get_one(PositionAppointment, int(which))
        assert (now.title, last_day(now.valid_to)) == ("นักวิชาการเกษตร", drafting.day(30))


def test_an_office_keeps_what_both_have_corrected_and_is_not_opened_by_closing_it_twice(drafting: Product) -> None:
    his, hers = drafting.browser(HEAD), drafting.browser(GOVERNOR)
    page = his.get(AGENCY_PAGE).text
    opened, closing = shown(page, "correct"), shown(page, "close")
    form = OpenForm(his, AGENCY_PAGE, "v:name_th")
    typed = {name: form[name] for name in ("v:name_th", "v:name_en", "v:sector")}
    hers.post(AGENCY_PAGE, {**opened, **typed, "v:name_en": "Office of farming", "v:owes_data": "true"})

    named = his.post(AGENCY_PAGE, {**opened, **typed, "v:name_th": "สำนักงานเกษตรลำปาง", "v:owes_data": "true"})
    first = hers.confirm(AGENCY_PAGE, {**closing, "v:reason": "ยุบรวม"})
    second = his.post(AGENCY_PAGE, {**closing, "v:reason": "ยุบรวมตามคำสั่ง"})

    assert (named.status_code, first.status_code, second.status_code) == (303, 303, 409)
    assert f"{name_of(drafting, GOVERNOR)} ปิดหน่วยงานนี้แล้ว" in second.text
    assert "ยุบรวมตามคำสั่ง" in second.text
    with drafting.engine.reading() as read:
        office = read.session.get_one(Unit, "TH-52-AGRI")
        assert (office.name_th, office.name_en) == ("สำนักงานเกษตรลำปาง", "Office of farming")
        assert office.closed_at is not None


def test_a_move_typed_while_somebody_records_the_leaving_stays_on_the_page(drafting: Product) -> None:
    page, his, hers = f"/people/{CLERK}", drafting.browser(HEAD), drafting.browser(GOVERNOR)
    move = {"act": "move", "v:holding": term(drafting, CLERK), "v:position": "local_government@TH-52-PAO"}
    typed = {**move, "v:title": "นักวิชาการเกษตร", "v:reason": "ย้ายตามคำสั่งที่ 12", **date_fields("start", drafting.day())}
    leaving = shown(his.get(page).text, "leave")
    left = {**leaving, "v:reason": "ลาออก", **date_fields("end", drafting.day(-1))}
    sure = re.search(r'name="sure" value="([^"]+)"', hers.post(page, left).text)
    assert sure is not None
    assert hers.post(page, {**left, "sure": sure[1]}).status_code == 303

    refused = his.post(page, typed)
    again = his.post(page, {**leaving, "v:reason": "เกษียณอายุราชการ", **date_fields("end", drafting.day(20))})

    assert (refused.status_code, again.status_code) == (422, 409)
    for answer, kept in ((refused, "ย้ายตามคำสั่งที่ 12"), (again, "เกษียณอายุราชการ")):
        assert kept in answer.text
        assert name_of(drafting, GOVERNOR) in answer.text
    assert "นักวิชาการเกษตร" in refused.text
    assert "โปรดเลือกจากตัวเลือก" not in refused.text


def test_the_history_says_from_what_to_what_and_by_whom(drafting: Product) -> None:
    page, browser, was = f"/people/{CLERK}", drafting.browser(HEAD), name_of(drafting, CLERK)

    send_staffing_form(browser, page, {"act": "correct", "v:name": "นางสมศรี ใจดี", "v:email": "a@lampang.example"})
    send_staffing_form(browser, AGENCY_PAGE, {"act": "correct", "v:name_th": "สำนักงานเกษตรลำปาง", "v:sector": "none"})

    history = browser.get(page).text
    assert f"จาก “{was}” เป็น “นางสมศรี ใจดี”" in history
    assert f"แก้ไขโดย {name_of(drafting, HEAD)}" in history
    assert "เป็น “สำนักงานเกษตรลำปาง”" in browser.get(AGENCY_PAGE).text


def test_a_new_governor_is_led_to_the_page_for_successors_with_what_was_typed(drafting: Product) -> None:
    browser, first = drafting.browser(ADMIN), drafting.day(30)
    typed = {
        "v:position": "governor@TH-52",
        "v:name": "นายใหม่ มาดี",
        "v:title": "นักปกครอง",
        "v:email": "mai@lampang.example",
    }

    led = browser.post("/offices/TH-52/people/new", {**typed, **date_fields("start", first)})

    assert led.status_code == 422
    assert f"{name_of(drafting, GOVERNOR)} ดำรงตำแหน่งนี้อยู่" in led.text
    form = led.text[led.text.index('action="/positions/governor@TH-52/successor') :]
    sent = dict(re.findall(r'<input[^>]* name="(v:[^"]+)"[^>]* value="([^"]+)"', form.partition("</form>")[0]))
    assert {sent["v:name"], sent["v:title"], sent["v:email"]} == {typed["v:name"], typed["v:title"], typed["v:email"]}
    address = unescape(re.findall(r'action="([^"]+)"', form)[0])
    follows = browser.post(address, {**typed, **date_fields("start", first), "v:reason": "แต่งตั้ง"})
    assert follows.status_code == 303
    drafting.clock.advance(days=31)
    assert holders(drafting, "governor@TH-52")[0] == "นายใหม่ มาดี"
