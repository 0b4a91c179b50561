"""A province goes from the link that `init` prints to its plan in force, and opens its next cycle."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from saanphaen.web import create_app
from saanphaen.web.cli.administration.scope import apply_scope
from saanphaen.web.cli.init.administrator import FirstAdministrator, invite_administrator, make_administrator
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.workflows import install
from tests.acceptance.story import A_PDF
from tests.support.clock import ManualClock
from tests.support.organization.enrolment import ENROLMENT, SET_UP, enrolment_form
from tests.support.pages.browser import flaws, served

pytestmark = pytest.mark.browser
NOW = "2026-11-24T02:30:00"


@pytest.fixture
def link(sqlite_url, tmp_path):
    engine = install.open_engine(sqlite_url, clock=ManualClock(NOW), deploy=True)
    settings = Settings(database_url=sqlite_url, data_dir=tmp_path, secret_key="k" * 40)
    apply_scope(engine, "TH-55")
    make_administrator(engine, FirstAdministrator("นายเริ่ม ก่อนใคร", "", "first"))
    with served(create_app(settings, engine=engine, people=OrganizationDirectory())) as address:
        yield address, invite_administrator(engine, settings).token
    engine.close()


def leave(page, screens, by="main button.btn-primary", *, check=True):
    """Count the screen, check it unless the test has seen it before, and go on to the next one."""
    screens.append(page.title())
    if check:
        assert flaws(page) == []
    with page.expect_navigation():
        page.locator(by).first.click()


def set_password(page, screens, address, code, *, check=True):
    page.goto(f"{address}/begin#{code}")
    page.locator("[type=password]").first.wait_for()
    for field in page.locator("[type=password]").all():
        field.fill("ดอกชมพูภูคา บานหน้าหนาว 69")
    leave(page, screens, check=check)


def enrol(page, address):
    """Set up the administrator's authenticator. These screens protect the account, and are not part of the way to a plan."""
    assert ENROLMENT in page.url
    page.goto(f"{address}{SET_UP}")
    page.fill("[name='code']", enrolment_form(page.content(), ManualClock(NOW).now())["code"])
    leave(page, [], check=False)
    page.goto(address)


def fill_date(page, key, day, month, year):
    page.fill(f"[name='v:{key}:day']", day)
    page.select_option(f"[name='v:{key}:month']", month)
    page.fill(f"[name='v:{key}:year']", year)


def test_the_plan_in_force_takes_ten_screens_and_the_planner_starts_mid_cycle(link, desk, phone, tmp_path):
    address, admin_code = link
    admin, planner, screens = desk, phone, []

    # The administrator invites the planner and registers the plan in force.
    set_password(admin, screens, address, admin_code)
    enrol(admin, address)
    admin.fill("[name='v:name']", "นางสาวแผน ดีงาม")
    leave(admin, screens)
    code = admin.locator(".mono.slip-code").inner_text()
    leave(admin, screens, "main a[href='/plans/register']")
    admin.fill("[name='v:period']", "2566-2570")
    fill_date(admin, "approved_on", "5", "4", "2565")
    admin.fill("[name='v:letter']", "นร 1112/ว 2268")
    admin.screenshot(path=tmp_path / "letter.jpg")
    admin.set_input_files("#file-scan", tmp_path / "letter.jpg")
    admin.set_input_files("#file-book", {"name": "แผน 2566-2570.pdf", "mimeType": "application/pdf", "buffer": A_PDF})
    leave(admin, screens)
    screens.append(admin.title())

    # The planner confirms it.
    set_password(planner, screens, address, code, check=False)
    leave(planner, screens, "main a[href*='/confirmations/']")
    leave(planner, screens)
    screens.append(planner.title())

    assert "/plans/" in planner.url
    expect(planner.locator("h1")).to_contain_text("2566–2570")
    assert len(screens) <= 10, screens
    admin.goto(address)
    expect(admin.locator("main h2[id^='step-'] .chip-done")).to_have_count(2)

    # The planner opens the next cycle at the committee's step with the circular alone.
    planner.goto(f"{address}/cycles/new")
    planner.select_option("[name='v:first_step']", "committee")
    leave(planner, screens)
    expect(planner.locator("main")).not_to_contain_text("สศช.")
    leave(planner, screens)
    planner.fill("[name='v:document_number']", "นร 1100/ว 12")
    fill_date(planner, "document_date", "15", "6", "2569")
    leave(planner, screens, "button.btn-primary:has-text('บันทึกและเริ่มรอบ')")
    leave(planner, screens, "[data-confirm]")
    assert planner.request.get(f"{address}/plans/FY2571-NEW/TH-55").status == 200
