"""A lone province takes its annual action plan from the call for proposals to an approved project change."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.action_plans import MEETING, ActionOffice
from tests.support.budget.proposals import WEIR, register_plan
from tests.support.imports.account import type_missing_date
from tests.support.imports.list_files import workbook
from tests.support.pages.browser import ConsoleErrors, served
from tests.support.pages.browser_person import Person
from tests.support.plans.paper_records import ADOPTED

pytestmark = [pytest.mark.browser, pytest.mark.slow]

PLAN = "/plans/FY2571-ACT/TH-55"
ROAD = "ปรับปรุงถนนสายปัว"
ACT = [
    ("โครงการ", "งบรายจ่าย", "รายการ", "จำนวนเงิน (บาท)"),
    ("โครงการพัฒนาด้านสังคม", "งบลงทุน", "รถพยาบาล 1 คัน", 1_500_000.10),
    ("โครงการพัฒนาโครงสร้างพื้นฐาน", "งบลงทุน", f"{ROAD} 1 สาย", 6_500_000.75),
]


def open_year_and_call(planner):
    planner.go("/action-plans/new")
    planner.fill(envelope_TH55="8 ล้านบาท")
    planner.press()
    planner.take("เปิดรับข้อเสนอโครงการ")
    planner.finish()


def pick_project(person, uid, name, requested):
    person.press("main a[href*='/pick']")
    person.page.check(f"#candidates [value={uid}]")
    person.press("#candidates .btn-primary")
    person.press(f"main a:has-text('{name}')")
    expect(person.page.locator("[data-requested]")).to_contain_text(requested)
    person.page.select_option("#works", "construction")
    person.press("#request .btn-primary")


def propose(agency, planner):
    """The road's agency has no account, so the planner proposes for it."""
    planner.go(PLAN)
    planner.press(".tabs a[href$='/proposals']")
    agency.open_task("เสนอโครงการ")
    pick_project(agency, "weir", WEIR, "2,000,000.25")
    pick_project(planner, "road", ROAD, "7,000,000")
    agency.take("เสนอโครงการ")
    agency.finish()


def rank(planner):
    planner.take("จัดลำดับโครงการ")
    planner.press("main a[href$='/ranking']")
    running = planner.page.locator("[data-ranked] [data-running]")
    expect(running).to_have_text(["2,000,000.25", "9,000,000.25"])
    planner.page.press("#handle-road", "ArrowUp")
    expect(running).to_have_text(["7,000,000", "9,000,000.25"])
    expect(planner.page.locator("[data-ranking-list][aria-busy]")).to_have_count(0)
    planner.press("[data-funders-to-confirm] a")
    expect(planner.page.locator("[data-source] legend")).to_have_text("อปท.")
    planner.press()
    planner.take("จัดลำดับโครงการ")
    planner.finish()


def resolve(secretary):
    secretary.take("บันทึกมติต่อบัญชีโครงการ", folded=True)
    expect(secretary.page.locator("main")).to_contain_text("9,000,000.25")
    secretary.fill(**MEETING)
    secretary.finish("approve")


def sign(office, governor):
    governor.take("ลงนามส่งแผนปฏิบัติราชการ")
    expect(governor.page.locator("button[value=sign]")).to_be_disabled()
    office.skip_printing()
    expect(governor.page.locator("button[value=sign]")).to_be_enabled()
    expect(governor.page.locator("main")).to_contain_text("9,000,000.25")
    governor.finish("sign")


def record_review_and_screening(planner, secretary):
    planner.record_letter("นร 1112/ว 777", "cabinet", cabinet_outcome="approve", cabinet_date=ADOPTED)
    secretary.confirm("action-plan")
    planner.go(PLAN)
    planner.press(".tabs a[href$='/screening']")
    expect(planner.page.locator("#source")).to_have_value("นร 1112/ว 777")
    planner.page.select_option("#outcome-pave", "Y1")
    planner.page.fill("#amount-pave", "6,800,000.50")
    planner.page.select_option("#outcome-build", "Y2")
    planner.press()
    planner.take("ประกาศแผนปฏิบัติราชการ")
    planner.fill(announced_on=ADOPTED, url="https://www.nan.go.th/plan")
    planner.page.check("[name='v:notified']")
    planner.press(".outcome button[type=submit]")
    expect(planner.page.locator("[data-answers] dd").last).to_have_text("ใช่")
    planner.press("[data-confirm]")


def import_and_match_act(planner, file, today):
    file.write_bytes(workbook(*ACT))
    planner.go(PLAN)
    planner.press("main a[href^='/budget/']")
    planner.press(".toolbar .btn[href*='/import']")
    planner.page.check("[value=act]")
    planner.page.set_input_files("[name=file]", file)
    planner.press()
    type_missing_date(planner.page, today)
    planner.press("button:has-text('นำเข้ารายการงบประมาณ')")
    planner.press(".tabs a:text-is('งบประมาณ')")
    planner.page.locator("[data-more-actions] > summary").click()
    planner.press("[data-more-actions] a:has-text('จับคู่รายการ')")
    expect(planner.page.locator("[data-remainder]")).to_contain_text("8,000,000.85")
    planner.press("button:has-text('ยืนยันคู่ที่เลือก')")
    expect(planner.page.locator("[data-remainder]")).to_contain_text("1,500,000.10")


def open_project(planner, name):
    planner.go("/budget")
    planner.press(".tabs a[href$='/projects']")
    planner.press(f"main a:has-text('{name}')")


def request_change(planner):
    open_project(planner, ROAD)
    planner.page.locator("[data-more-actions] > summary").click()
    planner.press("[data-more-actions] a[href*='/changes/new']")
    planner.fill(budget_0="4,400,000.01", reason="ลดระยะทางที่ซ้ำกับงานของท้องถิ่น")
    planner.page.click("[data-group=target] summary")
    planner.page.select_option("[name='v:target']", index=1)
    planner.press()
    expect(planner.page.locator("main")).to_contain_text(WEIR)
    planner.press()


def approve_change(planner, secretary):
    planner.take("บันทึกความเห็นสำนักงบประมาณ")
    planner.fill(document_number="นร 0729/15", document_date=ADOPTED, comment="วงเงินเหมาะสม")
    planner.finish("approve")
    secretary.take("ต่อคำขอเปลี่ยนแปลง", folded=True)
    secretary.fill(document_number="4/2569", document_date=ADOPTED)
    secretary.finish("approve")
    planner.take("บันทึกการโอนเปลี่ยนแปลง")
    planner.fill(document_number="นน 0017.2/950", document_date=ADOPTED)
    planner.finish()


def satang(office, figure):
    """Return one figure of the ledger wherever it is neither zero nor unknown."""
    (year,) = office.rows(BudgetYear)
    with office.engine.reading() as read:
        position = load_year_position(read.session, year.id)
        rows = {uid: position.activities[one.id] for uid, one in activities_of(read.session, year.id).items()}
    rows |= {"pool": position.pool, "unassigned": position.unassigned, "total": position.total}
    return {name: amount for name, row in rows.items() if (amount := getattr(row, figure))}


def test_a_province_goes_from_the_call_to_a_funded_y2_project(sqlite_url, tmp_path, desk, other_desk):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as office, served(office.app) as address:
        register_plan(office)
        planner, complaints = Person(desk, address, "planner"), ConsoleErrors(other_desk)

        def colleague(login):
            """Sign in at the second desk, which the planner's colleagues use in turn."""
            other_desk.goto("about:blank")
            other_desk.context.clear_cookies()
            return Person(other_desk, address, login)

        open_year_and_call(planner)
        propose(colleague("agency"), planner)
        rank(planner)
        resolve(colleague("secretary"))
        sign(office, colleague("governor"))
        requested = {"pave": 7_000_000_00, "build": 2_000_000_25, "total": 9_000_000_25}
        assert satang(office, "requested") == requested
        assert {one.name: one.rank for one in office.rows(YearProject)} == {ROAD: 1, WEIR: 2}

        secretary = colleague("secretary")
        record_review_and_screening(planner, secretary)
        assert satang(office, "supported") == {"pave": 6_800_000_50, "total": 6_800_000_50}
        assert satang(office, "standby") == {"build": 2_000_000_25, "total": 2_000_000_25}
        assert satang(office, "budget") == {}

        import_and_match_act(planner, tmp_path / "act.xlsx", day_of(office.clock.now()))
        act = {"pave": 6_500_000_75, "unassigned": 1_500_000_10, "total": 8_000_000_85}
        assert satang(office, "budget") == act

        request_change(planner)
        assert satang(office, "reserved") == {"pave": 2_100_000_74, "total": 2_100_000_74}
        assert satang(office, "budget") == act

        approve_change(planner, secretary)
        assert satang(office, "budget") == act | {"pave": 4_400_000_01, "build": 2_000_000_25, "pool": 100_000_49}
        assert [satang(office, figure) for figure in ("requested", "act", "reserved")] == [requested, act, {}]
        for name, amount in ((ROAD, "4,400,000.01"), (WEIR, "2,000,000.25")):
            open_project(planner, name)
            expect(planner.page.locator("[data-breakdown] [data-amount=budget]")).to_contain_text(amount)
        assert planner.complaints.serious() + complaints.serious() == []
