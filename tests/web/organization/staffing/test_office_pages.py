"""The pages that add, correct and move offices and people, name successors and warn of vacancies."""

from __future__ import annotations

import datetime as dt
import re

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.web.core.pagination import PAGE_SIZE
from saanphaen.workflows.organization.models import Person, PositionAppointment, Unit
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import AGENCY_PAGE, holders, new_person
from tests.support.organization.demo_people import ADMIN, GOVERNOR, HEAD
from tests.support.organization.staffing_forms import send_staffing_form, staffing_inputs
from tests.support.product import Product

PLANNER = "demo-th52-planner"
LAMPANG = "/offices/TH-52"
HEALTH = "สำนักงานสาธารณสุขจังหวัดลำปาง"


@pytest.mark.parametrize("who", [GOVERNOR, HEAD, ADMIN])
def test_heads_of_a_province_run_its_offices(drafting: Product, who: str) -> None:
    browser = drafting.browser(who)
    made = browser.post(f"{LAMPANG}/new", {"v:kind": "agency", "v:name_th": HEALTH})
    assert made.status_code == 303
    office = made.location

    begins = browser.post(
        f"{office}/people/new",
        {**new_person(email="mai@lampang.example", title="นักวิชาการสาธารณสุข"), **date_fields("start", drafting.day())},
    )

    assert begins.status_code == 303
    page = browser.get(office).text
    assert HEALTH in page
    assert "นายใหม่ มาดี" in page
    assert "นักวิชาการสาธารณสุข" in page
    assert holders(drafting, f"agency@{office.rpartition('/')[2]}") == ["นายใหม่ มาดี"]


def test_others_are_refused_and_heads_stay_in_their_province(drafting: Product) -> None:
    for who, address in (
        (PLANNER, LAMPANG),
        (PLANNER, AGENCY_PAGE),
        (GOVERNOR, "/offices/TH-51-AGRI"),
        (GOVERNOR, "/offices/TH"),
    ):
        assert drafting.browser(who).get(address).status_code == 403, (who, address)
    assert drafting.browser(GOVERNOR).get("/people/demo-th51-agency").status_code == 403
    refused = drafting.browser(HEAD).post("/positions/governor@TH-52/successor", new_person())
    assert refused.status_code == 403


def test_an_office_is_added_once_and_what_was_typed_stays(drafting: Product) -> None:
    browser = drafting.browser(HEAD)
    browser.post(f"{LAMPANG}/new", {"v:kind": "agency", "v:name_th": HEALTH})

    again = browser.post(f"{LAMPANG}/new", {"v:kind": "agency", "v:name_th": "สนง.สาธารณสุขจังหวัดลำปาง"})

    assert again.status_code == 422
    assert "มีหน่วยงานชื่อนี้อยู่แล้ว" in again.text
    assert "สนง.สาธารณสุขจังหวัดลำปาง" in again.text


def test_all_districts_are_added_by_one_click(drafting: Product) -> None:
    browser = drafting.browser(HEAD)
    assert "มีอำเภอในจังหวัด 12 แห่งที่ยังไม่อยู่ในทะเบียน" in browser.get(LAMPANG).text

    browser.post(LAMPANG, {"act": "districts"})

    page = browser.get(f"{LAMPANG}?kind=district").text
    assert page.count("ที่ว่าการอำเภอ") > 13
    assert "ยังไม่อยู่ในทะเบียน" not in page


def test_a_corrected_name_and_a_closed_office_are_seen_everywhere(drafting: Product) -> None:
    browser = drafting.browser(HEAD)
    name = "สำนักงานเกษตรลำปาง"

    send_staffing_form(
        browser, AGENCY_PAGE, {"act": "correct", "v:name_th": name, "v:sector": "none", "v:reason": "พิมพ์ผิด"}
    )
    corrected = drafting.browser("demo-th52-agency").get("/positions").text
    nameless = send_staffing_form(browser, AGENCY_PAGE, {"act": "close", "v:reason": ""})
    closed = browser.confirm(AGENCY_PAGE, staffing_inputs(browser, AGENCY_PAGE, {"act": "close", "v:reason": "ยุบรวม"}))

    assert name in corrected
    assert (nameless.status_code, closed.status_code) == (422, 303)
    assert holders(drafting, "agency@TH-52-AGRI") == []
    page = browser.get(AGENCY_PAGE).text
    assert "หน่วยงานนี้ปิดเมื่อ" in page
    assert "สำนักงานเกษตรและสหกรณ์จังหวัดลำปาง" in page, "the earlier name, in what was corrected"
    assert name not in browser.get(LAMPANG).text
    assert name in browser.get(f"{LAMPANG}?closed=1").text


def test_who_is_in_the_register_is_not_written_twice_unseen(drafting: Product) -> None:
    browser, start = drafting.browser(HEAD), date_fields("start", drafting.day())
    with drafting.engine.reading() as read:
        known = read.session.get_one(Person, "demo-th52-agency").name.removesuffix(" (สมมติ)")
    browser.post(f"{AGENCY_PAGE}/people/new", {**new_person("นางสาวซ้ำ ชื่อ"), **start})

    typed = browser.post(f"{AGENCY_PAGE}/people/new", {**new_person("นาง ซ้ำ  ชื่อ"), **start})
    sure = browser.post(f"{AGENCY_PAGE}/people/new", {**new_person("นาง ซ้ำ  ชื่อ", same="other"), **start})
    nobody = browser.post(f"{AGENCY_PAGE}/people/new", start)

    assert known
    assert typed.status_code == 422
    assert "นางสาวซ้ำ ชื่อ · " in typed.text, "with what she is, to choose from"
    assert (sure.status_code, nobody.status_code) == (303, 422)
    assert holders(drafting, "agency@TH-52-AGRI").count("นาง ซ้ำ  ชื่อ") <= 1


def test_a_new_person_counts_where_nobody_was_chosen_by_the_search_above(drafting: Product) -> None:
    browser, start = drafting.browser(HEAD), date_fields("start", drafting.day())
    new = {**new_person("นางสาวมาใหม่ สมมติ"), **start}

    sought = browser.post(f"{AGENCY_PAGE}/people/new", {**new, "v:person": "", "v:person:text": "นาย"})
    nobody = browser.post(f"{AGENCY_PAGE}/people/new", {**start, "v:person:text": "นาย"})
    known = {"v:person": PLANNER, "v:present": "keeps"}
    both = browser.post(f"{AGENCY_PAGE}/people/new", {**new_person("นายอีกคน สมมติ"), **start, **known})

    assert (sought.status_code, nobody.status_code, both.status_code) == (303, 422, 422)
    assert "นางสาวมาใหม่ สมมติ" in holders(drafting, "agency@TH-52-AGRI")
    assert "อย่างใดอย่างหนึ่ง" in both.text


def test_a_governor_is_followed_on_the_first_of_october(drafting: Product) -> None:
    """In August the transfers are known: Lampang's governor goes to Chiang Mai, somebody new comes to Lampang."""
    drafting.clock.set(dt.datetime(2026, 8, 10, 3, tzinfo=dt.UTC))
    browser = drafting.browser(ADMIN)
    there, here = "/positions/governor@TH-50/successor", "/positions/governor@TH-52/successor"
    with drafting.engine.reading() as read:
        names = {person: read.session.get_one(Person, person).name for person in (GOVERNOR, "demo-th50-governor")}
    form = browser.get(there).text
    october = {**date_fields("start", dt.date(2026, 10, 1)), "v:reason": "แต่งตั้งโยกย้าย"}
    assert 'value="2569"' in form
    assert "หัวหน้ากลุ่มจังหวัดภาคเหนือตอนบน 1" in form, "which the governor of Chiang Mai is, too"

    unsaid = browser.post(there, {"v:person": GOVERNOR, **october})
    with drafting.engine.reading() as read:
        heads = read.session.scalars(
            select(PositionAppointment.id).where(PositionAppointment.position == "cluster_head@NU1")
        ).one()
    moved = browser.post(there, {"v:person": GOVERNOR, "v:present": "leaves", "v:also": str(heads), **october})
    vacant = browser.get("/offices/TH-52/vacancies?on=2026-10-01").text
    comes = browser.post(here, {**new_person(), **october})

    assert unsaid.status_code == 422
    assert "โปรดระบุว่าจะพ้นจากตำแหน่งนี้หรือไม่" in unsaid.text
    assert (moved.status_code, comes.status_code) == (303, 303)
    assert "ผู้ว่าราชการจังหวัดลำปาง" in vacant
    assert "ผู้ว่าราชการจังหวัดลำปาง" not in browser.get("/offices/TH-52/vacancies?on=2026-10-01").text
    first = dt.datetime(2026, 9, 30, 17, tzinfo=dt.UTC)
    before = first - dt.timedelta(seconds=1)
    assert holders(drafting, "governor@TH-50", before)[0] == names["demo-th50-governor"]
    assert holders(drafting, "governor@TH-50", first) == [names[GOVERNOR]]
    assert holders(drafting, "cluster_head@NU1", first) == [names[GOVERNOR]]
    assert holders(drafting, "governor@TH-52", first)[0] == "นายใหม่ มาดี"


def test_a_person_is_corrected_moves_and_leaves(drafting: Product) -> None:
    browser, page = drafting.browser(HEAD), "/people/demo-th52-agency"
    with drafting.engine.reading() as read:
        held = read.session.scalars(
            select(PositionAppointment.id).where(PositionAppointment.person_id == "demo-th52-agency")
        ).one()
    tomorrow = drafting.day(1)

    wrong = send_staffing_form(browser, page, {"act": "correct", "v:name": "นางสมศรี ใจดี", "v:email": "ไม่ใช่อีเมล"})
    send_staffing_form(browser, page, {"act": "correct", "v:name": "นางสมศรี ใจดี", "v:email": "somsri@lampang.example"})
    moves = {"act": "move", "v:holding": str(held), "v:position": "local_government@TH-52-PAO", "v:reason": "ย้าย"}
    elsewhere = browser.post(page, {**moves, "v:position": "agency@TH-51-AGRI", **date_fields("start", tomorrow)})
    moved = browser.post(page, {**moves, **date_fields("start", tomorrow)})
    leaves = send_staffing_form(
        browser, page, {"act": "leave", "v:reason": "เกษียณ", **date_fields("end", drafting.day(30))}
    )

    assert (wrong.status_code, elsewhere.status_code) == (422, 422)
    assert "ไม่ใช่อีเมล" in wrong.text
    assert (moved.status_code, leaves.status_code) == (303, 303)
    drafting.clock.advance(days=2)
    assert "นางสมศรี ใจดี" in holders(drafting, "local_government@TH-52-PAO")
    drafting.clock.advance(days=30)
    assert "นางสมศรี ใจดี" not in holders(drafting, "local_government@TH-52-PAO")
    assert "วันสุดท้ายในราชการ" in drafting.browser(HEAD).get(page).text


def test_a_move_finds_the_office_that_is_typed_and_names_the_one_where_somebody_is(drafting: Product) -> None:
    browser, page, name = drafting.browser(GOVERNOR), "/people/demo-th52-agency", "สำนักงานจังหวัดลำปาง"
    office = browser.post(f"{LAMPANG}/new", {"v:kind": "agency", "v:name_th": name}).location.rsplit("/", 1)[-1]
    search = {"act": "move", "v:position:find": "1"}

    found = browser.post(page, {**search, "v:position:text": name}).text
    own = browser.post(page, {**search, "v:position:text": "เกษตรและสหกรณ์จังหวัดลำปาง"}).text

    assert found.index(f'value="agency@{office}"') < found.index('value="province_office_head@TH-52"')
    assert "อยู่ในตำแหน่งนี้แล้ว: สำนักงานเกษตรและสหกรณ์จังหวัดลำปาง" in own


def test_nobody_becomes_deputy_governor_in_a_hurry(drafting: Product) -> None:
    browser = drafting.browser(GOVERNOR)

    page = browser.get(f"{LAMPANG}/people/new").text
    sent = browser.post(f"{LAMPANG}/people/new", {**new_person(), **date_fields("start", drafting.day())})

    assert 'value="deputy_governor@TH-52"' in page
    assert not re.search(r'name="v:position"[^>]* checked', page)
    assert f'href="{LAMPANG}#offices"' in page
    assert sent.status_code == 422


def test_long_lists_end_nowhere_unseen(drafting: Product) -> None:
    count = PAGE_SIZE + 5
    with drafting.engine.unit_of_work(SYSTEM) as uow:
        for number in range(count):
            add_office(uow.session, "TH-52", kind=UnitKind.LOCAL, name_th=f"เทศบาลตำบลทดสอบ{number:03}")
            who = register_person(uow.session, f"นายลำดับ ที่{number:03}").id
            appoint(uow.session, who, "agency@TH-52-AGRI", start=uow.now, actor=SYSTEM, now=uow.now)
    browser = drafting.browser(GOVERNOR)

    for address, part, mark in (
        (LAMPANG, "page", "เทศบาลตำบลทดสอบ"),
        (AGENCY_PAGE, "people", "นายลำดับ"),
        ("/positions/agency@TH-52-AGRI", "page", "นายลำดับ"),
        ("/positions", "page", "เทศบาลตำบลทดสอบ"),
    ):
        pages = [browser.get(f"{address}?{part}={number}").text for number in (1, 2)]
        seen = {f"{mark}{' ที่' if mark == 'นายลำดับ' else ''}{number:03}" for number in range(count)}
        assert {name for name in seen if any(name in page for page in pages)} == seen, address
        assert browser.get(f"{address}?{part}=99").status_code == 200


def test_opening_a_cycle_names_where_nobody_could_act(drafting: Product) -> None:
    form = {
        "v:fiscal_year": "2573",
        "v:kind": "revision",
        "v:plan_from": "2571",
        "v:plan_to": "2575",
        "v:notice_days": "3",
        "v:cabinet_verb": "approve_with_observations",
        "v:criteria": "drafted",
        "unit": ["TH-52", "TH-81"],
    }
    with drafting.engine.unit_of_work(SYSTEM) as uow:
        assert uow.session.get(Unit, "TH-81") is not None

    review = drafting.browser("demo-th-nesdc").post("/cycles/new", form)

    assert review.status_code == 200
    assert "ผู้ว่าราชการจังหวัดกระบี่" in review.text
    assert "/offices/SA/vacancies" in review.text
    assert "ผู้ว่าราชการจังหวัดลำปาง" not in review.text
    assert drafting.browser("demo-th-nesdc").get("/offices/SA/vacancies").status_code == 200
