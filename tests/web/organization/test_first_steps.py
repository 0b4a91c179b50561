"""The first-steps page guides an administrator from an empty staff register to the first cycle."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html

from saanphaen.engine import SYSTEM
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.workflows import install
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.installation_scope import set_served_unit
from saanphaen.workflows.organization.structure.offices import add_office, close_office
from saanphaen.workflows.plans.schedule.cycles import NewCycle, create_cycle
from saanphaen.workflows.plans.states import CycleKind
from tests.support.clock import ManualClock
from tests.support.pages.edit_forms import OpenForm
from tests.support.product import MORNING, Product
from tests.support.web import Browser

PASSWORD = "ดอกฝ้าย ลำปาง 2569"


@pytest.fixture
def empty(tmp_path: Path, sqlite_url: str) -> Iterator[tuple[install.ProcessEngine, Browser]]:
    engine = install.open_engine(sqlite_url, clock=ManualClock(MORNING), migrate=True)
    with engine.unit_of_work() as uow:
        hire(uow, "นายเริ่ม ก่อนใคร", "system_admin@TH", login="first")
    settings = Settings(database_url=sqlite_url, data_dir=tmp_path, secret_key="k" * 40)
    browser = Browser(create_app(settings, engine=engine, people=OrganizationDirectory()).test_client())
    browser.sign_in("first")
    yield engine, browser
    engine.close()


def hire(uow, name: str, position: str, *, login: str = "") -> None:
    person = register_person(uow.session, name)
    appoint(uow.session, person.id, position, start=uow.now, actor=uow.actor, now=uow.now)
    if login:
        service.create_account(
            uow.session, person_id=person.id, login=login, password_hash=hash_password(PASSWORD), now=uow.now
        )


def next_step(browser: Browser) -> str:
    return browser.get("/first-steps").text.split("ขั้นต่อไป")[0].rpartition("<h2")[2]


def finished_steps(browser: Browser) -> set[str]:
    return set(html.fromstring(browser.get("/first-steps").text).xpath("//h2[contains(., 'เสร็จแล้ว')]/@id"))


@pytest.mark.parametrize("unit", ["TH", "TH-52"])
def test_the_page_asks_for_holidays_and_an_auditor(empty, unit) -> None:
    engine, browser = empty
    with engine.unit_of_work() as uow:
        if unit != "TH":
            set_served_unit(uow.session, unit, actor=uow.actor, now=uow.now)
    page = html.fromstring(browser.get("/first-steps").text)
    for step in ("holidays", "auditor"):
        (link,) = page.xpath(f"//section[@aria-labelledby='{step}-title']/a/@href")
        assert browser.get(link).status_code == 200
    assert "auditor-title" not in finished_steps(browser)

    with engine.unit_of_work() as uow:
        hire(uow, "นางตรวจ ถี่ถ้วน", "auditor@TH")
    assert "auditor-title" in finished_steps(browser)

    engine.clock.set("2026-06-01T02:30:00+00:00")
    with engine.unit_of_work() as uow:
        hire(uow, "นายก่อน หน้านี้", "system_admin@TH", login="earlier")
    browser.sign_in("earlier")
    assert "holidays-title" in finished_steps(browser)
    engine.clock.advance(days=3650)
    browser.sign_in("earlier")
    assert "holidays-title" not in finished_steps(browser)


@pytest.mark.parametrize(("unit", "signer"), [("TH-52", "governor@TH-52"), ("NU1", "cluster_head@NU1")])
def test_staff_without_an_account_do_not_keep_the_third_step_open(empty, unit, signer) -> None:
    engine, browser = empty
    with engine.unit_of_work() as uow:
        set_served_unit(uow.session, unit, actor=uow.actor, now=uow.now)
        hire(uow, "นางสาวแผน ดีงาม", "province_strategy@TH-52")
    assert "step-3" not in finished_steps(browser)

    with engine.unit_of_work() as uow:
        hire(uow, "นายลง นามแผน", signer, login="signer")
    assert "step-3" in finished_steps(browser)


def test_the_only_administrator_of_a_province_invites_the_first_colleague(empty) -> None:
    engine, browser = empty
    with engine.unit_of_work() as uow:
        set_served_unit(uow.session, "TH-52", actor=uow.actor, now=uow.now)
    form = OpenForm(browser, "/first-steps", "v:name")

    slip = form.send({"v:name": "นางแรก สมมติ"})

    assert slip.status_code == 200
    assert "นางแรก สมมติ" in slip.text
    assert 'name="v:name"' not in browser.get("/first-steps").text


def test_the_steps_follow_what_is_there(empty) -> None:
    engine, browser = empty
    assert browser.get("/").location == "/first-steps"
    assert "รายชื่อบุคลากร" in next_step(browser)

    with engine.unit_of_work() as uow:
        hire(uow, "นางสาวแผน ดีงาม", "province_strategy@TH-52")
    assert "บัญชีผู้ใช้" in next_step(browser)
    assert "ยังไม่มีบัญชีผู้ใช้ 1 คน" in browser.get("/first-steps").text
    assert "people-title" not in finished_steps(browser), "one colleague is not the staff of a province"
    invite = browser.get("/users/invite").text
    assert 'value="paper"' in invite
    assert 'name="shared"' not in invite, "no letter leaves without a mail server"
    with engine.unit_of_work() as uow:
        add_office(uow.session, "TH-52", kind=UnitKind.AGENCY, name_th="สำนักงานเกษตรจังหวัดลำปาง")
    assert "people-title" in finished_steps(browser)

    with engine.unit_of_work() as uow:
        hire(uow, "นายร่าง แผนงาน", "province_strategy@TH-52", login="plan")
    assert "รอบการจัดทำแผน" in next_step(browser)

    with engine.unit_of_work() as uow:
        units = install.units_for_cycle(uow.session, ["TH-52"], uow.now)
        new = NewCycle(fiscal_year=2571, kind=CycleKind.NEW_PLAN, plan_from=2571, plan_to=2575, units=units)
        create_cycle(uow.session, new, actor=uow.actor, now=uow.now)
    page = browser.get("/first-steps").text
    assert "ขั้นต่อไป" not in page
    assert "ยังไม่มีบัญชีผู้ใช้ 1 คน" in page
    assert "ครบทุกขั้นตอน" not in page
    assert browser.get("/").location == "/tasks"


def test_a_chosen_province_leads_to_its_list_of_people(empty) -> None:
    _engine, browser = empty

    assert browser.get("/first-steps?province=TH-52").location == "/people/import/TH-52"
    assert browser.get("/first-steps?province=TH-99").status_code == 200


def test_missing_offices_are_added_where_the_page_leads(empty) -> None:
    engine, browser = empty

    def leads_to() -> str:
        (link,) = html.fromstring(browser.get("/first-steps").text).xpath("//a[contains(., 'หน่วยงานและเพิ่ม')]/@href")
        return str(link)

    assert leads_to() == "/offices/TH"
    assert browser.get("/offices/TH").status_code == 200
    with engine.unit_of_work() as uow:
        add_office(uow.session, "TH-51", kind=UnitKind.AGENCY, name_th="สำนักงานเกษตรจังหวัดลำพูน")
    assert leads_to() == "/offices/TH-51"
    assert "/offices/TH-51/new" in browser.get("/offices/TH-51").text
    with engine.unit_of_work() as uow:
        add_office(uow.session, "TH-52", kind=UnitKind.AGENCY, name_th="สำนักงานเกษตรจังหวัดลำปาง")
    assert leads_to() == "/offices/TH"


def test_offices_that_come_after_the_plan_was_opened_are_asked_too(product: Product) -> None:
    key = f"{product.open_cycle(['TH-52'])}/TH-52"
    with product.engine.unit_of_work(SYSTEM) as uow:
        late = add_office(uow.session, "TH-52", kind=UnitKind.LOCAL, name_th="เทศบาลเมืองทดสอบ").code
        close_office(uow.session, "TH-52-PAO", reason="ยุบรวม", actor=uow.actor, now=uow.now)

    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})

    asked = {task.candidate_groups[0] for task in product.engine.tasks(business_key=key, element_id="return_data")}
    assert f"local_government@{late}" in asked
    assert "local_government@TH-52-PAO" not in asked
    page = product.browser("demo-th52-planner").get(f"/plans/{key}").text
    assert "เทศบาลเมืองทดสอบ" in page


def test_who_opens_a_cycle_hears_which_provinces_would_ask_nobody(empty) -> None:
    engine, browser = empty
    cycle = {
        "v:fiscal_year": "2571",
        "v:kind": "new_plan",
        "v:criteria": "announced",
        "v:plan_from": "2571",
        "v:plan_to": "2575",
        "v:cabinet_verb": "approve",
        "v:notice_days": "3",
        "unit": ["TH-52", "TH-51"],
    }
    with engine.unit_of_work() as uow:
        add_office(uow.session, "TH-51", kind=UnitKind.AGENCY, name_th="สำนักงานเกษตรจังหวัดลำพูน")

    page = html.fromstring(browser.post("/cycles/new", cycle).text)

    assert page.xpath("//div[contains(@class, 'notice-due')]//a/@href") == ["/offices/TH-52"]
