"""The person picker works with and without JavaScript, and checks the user's access."""

from __future__ import annotations

import pytest
from lxml import html

from saanphaen.engine import SYSTEM
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from tests.support.product import Product

ADMINISTRATOR, HEAD = "demo-th-system-admin", "demo-th52-head"
POSITION = "/positions/province_strategy@TH-52"
TERM = {"act": "appoint", "v:title": "นักวิเคราะห์", "v:start:day": "5"}


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    """Two people of one name in Krabi, and 600 more: as many as no list can hold."""
    product = shared_product
    with product.engine.unit_of_work(SYSTEM) as uow:
        for number in range(600):
            register_person(uow.session, f"นาย{number:03} สมมติ")
        for person, role in (("one", "governor"), ("other", "province_strategy")):
            register_person(uow.session, "นางสาวอรทัย สมมติ", person_id=person, email=f"{person}@example.go.th")
            appoint(uow.session, person, f"{role}@TH-81", start=uow.now, actor=SYSTEM, now=uow.now)
    return product


def test_without_scripts_one_types_searches_and_chooses_and_nothing_typed_is_lost(product: Product) -> None:
    browser = product.browser(ADMINISTRATOR)

    found = browser.post(POSITION, {**TERM, "v:person:text": "อรทัย", "v:person:find": "1"})
    unclear = browser.post(POSITION, {**TERM, "v:person:text": "อรทัย กระบี่"})
    chosen = browser.post(POSITION, {**TERM, "v:person:text": "อรทัย", "v:person": "other"})

    (page,) = html.fromstring(found.text).xpath("//form[.//*[@name='v:title']]")
    hits = {
        radio.get("value"): radio.getparent().text_content().split() for radio in page.xpath(".//*[@name='v:person']")
    }
    assert found.status_code == unclear.status_code == chosen.status_code == 422
    assert hits == {
        "one": ["นางสาวอรทัย", "สมมติ", "ผู้ว่าราชการจังหวัดกระบี่"],
        "other": ["นางสาวอรทัย", "สมมติ", "กลุ่มงานยุทธศาสตร์ฯ", "สำนักงานจังหวัดกระบี่"],
    }
    assert page.xpath(".//*[@name='v:title']/@value") == ["นักวิเคราะห์"]
    assert page.xpath(".//*[@name='v:start:day']/@value")[0] == "5"
    assert 'class="error-summary"' not in found.text  # nothing is wrong with what is not typed yet
    assert "พบ 2 รายการ" in unclear.text
    (line,) = html.fromstring(unclear.text).xpath("//*[@class='error-summary']//a[contains(., 'พบ 2')]")
    (label,) = line.xpath("//label[@for=$id]", id=line.get("href")[1:])
    assert line.text_content().startswith(f"{label.text.strip()}: พบ 2 รายการ")
    assert html.fromstring(chosen.text).xpath("//*[@name='v:person' and @checked]/@value") == ["other"]


def test_whoever_is_chosen_holds_the_position_and_who_cannot_be_is_told(product: Product) -> None:
    browser = product.browser(ADMINISTRATOR)
    today = product.day()
    begin = {"act": "appoint", "v:start:day": today.day, "v:start:month": today.month, "v:start:year": today.year + 543}

    nobody = browser.post(POSITION, {**begin, "v:person": "nobody-is-called-so"})
    only_one = browser.post(POSITION, {**begin, "v:person:text": "นาย599 สมมติ"})

    assert nobody.status_code == 422
    assert "โปรดเลือกใหม่" in nobody.text
    assert only_one.status_code == 303
    assert "นาย599 สมมติ" in browser.get(POSITION).text


def test_the_script_is_answered_for_who_may_open_the_page_and_nobody_else(product: Product) -> None:
    admin, head = product.browser(ADMINISTRATOR), product.browser(HEAD)
    of_admin, of_head = (among_of(who.get(POSITION).text) for who in (admin, head))

    def found(who, among, text):
        return [each["label"] for each in who.post("/people/search", {"among": among, "text": text}).json["found"]]

    assert found(admin, of_admin, "อรทัย") == ["นางสาวอรทัย สมมติ"] * 2
    assert found(head, of_head, "อรทัย") == []  # of another province
    assert found(head, of_head, "อรทัย สมมติ") == ["นางสาวอรทัย สมมติ"] * 2
    assert found(head, of_head, "พิมพ์ใจ") == ["นางสาวพิมพ์ใจ แสงทอง (สมมติ)"]
    assert head.post("/people/search", {"among": of_admin, "text": "อรทัย"}).status_code == 422
    assert head.post("/people/search", {"text": "อรทัย"}).status_code == 422


def among_of(page: str) -> str:
    """Return among whom the form for appointing searches."""
    (field,) = html.fromstring(page).xpath("//form[.//*[@name='v:title']]//record-search")
    return str(field.get("data-among"))


def test_a_position_is_searched_among_all_of_a_province(product: Product) -> None:
    with product.engine.unit_of_work(SYSTEM) as uow:
        for number in range(40):
            add_office(uow.session, "TH-52", kind=UnitKind.LOCAL, name_th=f"เทศบาลตำบลทดสอบ{number:02}")
    browser = product.browser(HEAD)
    page = html.fromstring(browser.get("/people/demo-th52-agency").text)
    (field,) = page.xpath("//record-search[@data-name='v:position']")

    def found(text: str) -> list[str]:
        answer = browser.post("/people/search", {"among": field.get("data-among"), "text": text})
        return [each["label"] for each in answer.json["found"]]

    assert found("ทดสอบ39") == ["เทศบาลตำบลทดสอบ39"]
    assert found("เชียงใหม่") == []
