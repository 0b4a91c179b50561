"""The plan in force is registered on a page or by command, and is then sealed, searched, published and carried over."""

from __future__ import annotations

import json
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import update

from saanphaen.engine import SYSTEM, NotAuthorized
from saanphaen.web.organization.accounts.account_log import operator_name
from saanphaen.workflows import install
from saanphaen.workflows.organization.structure.installation_scope import set_served_unit
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.content.new_plan.copying import can_carry_over, carry_over
from saanphaen.workflows.plans.content.objects.funders import totals_by_funder
from saanphaen.workflows.plans.content.queries import edition_content
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import PlanClosed
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from saanphaen.workflows.plans.registration.queries import check_unit
from saanphaen.workflows.plans.schedule import cycles
from saanphaen.workflows.plans.states import CycleKind
from tests.support.command import Command
from tests.support.files import word_files
from tests.support.imports.list_files import csv_text, workbook
from tests.support.organization.demo_people import browser_of
from tests.support.plans.registration import (
    BOOK,
    FORM,
    HEAD,
    INDICATORS,
    LETTER,
    PLANNER,
    PROJECTS,
    by_command,
    fields_in_error,
    filled,
    plan_keys,
    send,
    upload,
    values_of,
)
from tests.support.product import NESDC, Product

KEY = "FY2566-REG1/TH-52"


@pytest.fixture
def both(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        yield product


@pytest.fixture
def cli(product, sqlite_url):
    return Command(sqlite_url, product.files.parent)


def on_page(product, data):
    sent = send(browser_of(product, PLANNER), data)
    assert sent.status_code == 303, fields_in_error(sent)
    confirmed = browser_of(product, "province_office_head@TH-52").post(f"{sent.location}/confirm")
    assert confirmed.status_code == 303
    return confirmed.location


def next_plan(product, kind, year, first):
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        units = install.units_for_cycle(uow.session, ["TH-52"], uow.now)
        new = cycles.NewCycle(fiscal_year=year, kind=kind, plan_from=first, plan_to=first + 4, units=units)
        return cycles.issue(uow.session, cycles.get_cycle(uow.session, commands.open_cycle(uow, new)), {})[0].plan_key


def carried_money(product, key):
    with product.engine.unit_of_work() as uow:
        carry_over(uow, key)
        return edition_content(uow, key, None).content.money()


def test_nothing_is_registered_until_a_second_person_has_seen_the_totals(product):
    planner = browser_of(product, PLANNER)
    data = workbook(*INDICATORS)
    sent, again = (send(planner, filled(indicators=upload(data, "a.xlsx"))) for _ in range(2))
    assert sent.location == again.location
    assert "4,750,000.50" in browser_of(product, "governor@TH-52").get(sent.location).text
    assert planner.post(f"{sent.location}/confirm").status_code in {403, 409}
    assert plan_keys(product) == []


def test_the_second_person_sees_the_personal_data_in_the_book(product, monkeypatch):
    monkeypatch.setattr("saanphaen.web.plans.attachments.personal_data.WAIT_SECONDS", 60)
    book = word_files.document(word_files.p("ติดต่อผู้ประสานงานโครงการ โทร 080-000-0123"))
    sent = send(browser_of(product, PLANNER), filled(book=upload(book, "book.docx")))
    page = html.fromstring(browser_of(product, "governor@TH-52").get(sent.location).text)
    assert "080-000-0123" in page.xpath("string(//*[@data-book-findings])")
    assert "สถิติที่ยังไม่เผยแพร่" in page.xpath("string(//*[@data-book-checked])")


@pytest.mark.both_databases
def test_a_registered_plan_is_marked_searched_public_and_no_cycle(both, monkeypatch):
    monkeypatch.setattr("saanphaen.web.plans.attachments.personal_data.WAIT_SECONDS", 60)
    assert on_page(both, filled()) == f"/plans/{KEY}"
    planner, visitor = browser_of(both, PLANNER), both.app.test_client()
    assert f"บันทึกจากหนังสือ {LETTER} โดย" in planner.get(f"/plans/{KEY}").text
    found = planner.get("/projects?q=ฝาย").text
    assert "ฝายห้วยหลวง" in found
    assert f"ลงทะเบียนจากหนังสือ {LETTER}" in found
    status = visitor.get("/p/TH-52").text
    assert f"บันทึกจากหนังสือ {LETTER} โดย" in status
    assert "is-done" not in status
    projects = visitor.get("/p/TH-52/FY2566-REG1/projects").text
    assert "ถนนสายใหม่" in projects
    with visitor.get(html.fromstring(projects).xpath("//a[contains(@href, '/book/')]/@href")[0]) as book:
        assert book.data == BOOK
    assert "/cycles/FY2566-REG1" not in planner.get("/plans").text
    assert planner.get("/cycles/FY2566-REG1").status_code == 404
    assert not both.engine.tasks()
    with pytest.raises(PlanClosed), both.engine.unit_of_work() as uow:
        commands.begin_edition(uow, KEY)


@pytest.mark.parametrize(
    ("kind", "year", "first"),
    [(CycleKind.REVISION, 2570, 2566), (CycleKind.NEW_PLAN, 2571, 2571), (CycleKind.NEW_PLAN, 2566, 2566)],
)
def test_any_cycle_opens_and_carries_it_over(product, kind, year, first):
    on_page(product, filled())
    key = next_plan(product, kind, year, first)
    assert carried_money(product, key) == {first - 543: 450_000_000, first - 542: 25_000_050}


@pytest.mark.both_databases
def test_a_correction_supersedes_it_with_the_same_letter_and_another_period(both):
    wrong = on_page(both, filled(period="2567-2571", projects=upload(PROJECTS.replace("ฝาย", "สระ"), "a.csv")))
    planner = browser_of(both, PLANNER)
    assert fields_in_error(send(planner, filled(letter="นร ๑๑๑๒/ว๒๒๔๔"))) == ["letter"]
    assert fields_in_error(send(planner, filled(letter="นร 1/2"))) == ["period"]
    (link,) = html.fromstring(planner.get(wrong).text).xpath("//a[contains(@href, 'supersedes')]/@href")
    right = on_page(both, values_of(planner.get(link)) | {"period": "2566-2570", "projects": upload(PROJECTS, "b.csv")})
    assert right in planner.get(wrong).text
    assert "สระห้วยหลวง" not in planner.get("/projects?cycle=FY2567-REG1").text
    assert both.app.test_client().get("/p/TH-52/FY2567-REG1").status_code == 404
    assert list(carried_money(both, next_plan(both, CycleKind.NEW_PLAN, 2571, 2571))) == [2028, 2029]
    for page in (wrong, right):
        report = browser_of(both, "auditor@TH").get(f"/audit{page}")
        assert (report.status_code, 'id="differences"' in report.text) == (200, False)
    with both.engine.reading() as read:
        assert not read.history.verify().findings


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("approved_on", "5/4/2570"),
        ("approved_on", "2/3/2569"),
        ("approved_on", "5/4/2555"),
        ("period", "2023-2037"),
        ("unit", "TH-50"),
        ("scan", ""),
        ("projects", (b"%PDF-1.7", "list.pdf")),
        ("projects", (csv_text(HEAD), "empty.csv")),
        ("indicators", (b"\x00\x01", "list.xlsx")),
    ],
)
def test_bad_input_is_marked_at_its_field_and_loses_nothing(product, field, value):
    planner = browser_of(product, PLANNER)
    refused = send(planner, filled(**{field: upload(*value) if isinstance(value, tuple) else value}))
    assert (refused.status_code, fields_in_error(refused)) == (422, [field])
    page = planner.get(on_page(product, values_of(refused) | {field: filled()[field]})).text
    assert "4,750,000.50" in page
    assert "book.pdf" in page


def test_a_kept_list_cannot_be_used_as_the_scan(product):
    planner = browser_of(product, PLANNER)
    kept = values_of(send(planner, filled(scan="")))
    assert fields_in_error(send(planner, kept | {"scan:kept": kept["projects:kept"]})) == ["scan"]


def test_totals_without_years_are_shown_apart_and_every_sum_says_that_it_leaves_them_out(product):
    totals = csv_text((*HEAD[:2], "งบประมาณ"), ("ฝายห้วยหลวง", "ชลประทาน", 765_432))
    asked = send(browser_of(product, PLANNER), filled(projects=upload(totals, "totals.csv")))
    year = html.fromstring(asked.text).get_element_by_id("answer")
    assert "none" in year.value_options
    on_page(product, filled(projects=upload(totals, "totals.csv")) | {year.name: "none"})
    for path in (f"/plans/{KEY}", "/p/TH-52/FY2566-REG1/projects"):
        assert "765,432" in browser_of(product, PLANNER).get(path).text, path
    for path in ("/projects", f"/plans/{KEY}/projects"):
        assert "หรือปีไม่ชัดเจน 1 รายการ" in browser_of(product, PLANNER).get(path).text, path


@pytest.mark.parametrize("position", ["province_strategy@TH-50", "auditor@TH", NESDC])
def test_others_may_not_register_for_a_unit(product, position):
    actor = product.holder(position).actor
    with pytest.raises(NotAuthorized), product.engine.reading() as read:
        check_unit(read, actor, "TH-52")


def test_the_command_needs_no_files_and_is_audited_as_the_operators(product, cli):
    assert json.loads(by_command(cli).stdout) == {"plan": KEY}
    shown = json.loads(cli("content", "show", KEY, "--json").stdout)
    assert (shown["sealed"], shown["content"]["objects"], shown["registered"]["letter"]) == (True, [], LETTER)
    auditor = browser_of(product, "auditor@TH")
    assert f"“{operator_name()}”" in auditor.get("/audit?act=plan_registered").text
    key = next_plan(product, CycleKind.NEW_PLAN, 2571, 2571)
    with product.engine.unit_of_work() as uow:
        assert not can_carry_over(uow.session, get_document(uow.session, key))
        uow.session.execute(update(Cycle).filter_by(code="FY2566-REG1").values(plan_to=2599))
    assert 'id="differences"' in auditor.get(f"/audit/plans/{KEY}").text


def test_the_command_supersedes_only_when_asked_and_reports_unread_money(cli, tmp_path):
    (projects := tmp_path / "list.csv").write_text(PROJECTS + "อ่างเก็บน้ำ,ชลประทาน,1.2.3,\n", encoding="utf-8")
    (book := tmp_path / "book.pdf").write_bytes(BOOK)
    by_command(cli)
    assert f"--supersedes {KEY}" in by_command(cli).stderr
    corrected = by_command(cli, supersedes=KEY, projects=projects, book=book)
    assert json.loads(corrected.stdout) == {"plan": "FY2566-REG2/TH-52"}
    assert "1.2.3" in corrected.stderr
    assert json.loads(cli("content", "show", KEY, "--json").stdout)["registered"]["superseded"]
    assert "registration_supersedes" in by_command(cli, supersedes=KEY).stderr


def test_the_command_asks_who_pays_before_it_seals(product, cli, tmp_path):
    rows = csv_text(("ชื่อโครงการ", "แหล่งงบประมาณ", "งบประมาณ 2566 (บาท)"), ("โครงการขยายเขตไฟฟ้า", "งบ CEO", 400_000))
    (projects := tmp_path / "list.csv").write_text(rows, encoding="utf-8")
    asked = by_command(cli, projects=projects).stderr
    assert "--funder 'งบ CEO=province|cluster|ministry|other'  # 400,000 baht" in asked
    assert "one of province" in by_command(cli, projects=projects, funder="งบ CEO=king").stderr
    assert json.loads(by_command(cli, projects=projects, funder="งบ ceo=province").stdout) == {"plan": KEY}
    with product.engine.reading() as read:
        assert totals_by_funder(edition_content(read, KEY).content).by_funder == {"province": 400_000_00}


def test_the_command_names_the_wrong_option(product, cli):
    with product.engine.unit_of_work() as uow:
        set_served_unit(uow.session, "TH-52", actor=SYSTEM, now=uow.now)
    for option, value, message in (
        ("approved_on", "2565-04-05", "Write 2022-04-05"),
        ("approved_on", "2022-02-30", "ISO date"),
        ("approved_on", "2099-01-01", "date_in_future"),
        ("approved_on", "2026-03-02", "registration_after_adoption"),
        ("approved_on", "0001-01-01", "registration_dates_out_of_order"),
        ("period", "2570-2566", "registration_period"),
        ("letter", " ", "registration_letter"),
        ("unit", "TH-55", "registration_unit"),
        ("book", __file__, "file_refused"),
    ):
        refused = by_command(cli, **{option: value})
        assert refused.exit_code, message
        assert f"--{option.replace('_', '-')}" in refused.stderr
        assert message in refused.stderr
        assert plan_keys(product) == [], message


@pytest.mark.parametrize(
    "text", ["พ.ศ. ๒๕๖๖ – ๒๕๗๐", "2566-70", "2566 ถึง 2570", "2023-2027", "ค.ศ. 2023-27", "ปี 66-70", "FY2023-FY2027"]
)
def test_a_period_is_read_as_offices_write_it(text):
    assert FiscalYearRange.parse(text) == FiscalYearRange(2566, 2570)


def test_the_plan_of_another_period_can_have_a_letter_with_the_same_number(product):
    on_page(product, filled(letter=f"{LETTER} ลว. 5 เม.ย. 2565"))

    on_page(product, {**FORM, "period": "2561-2565", "approved_on": "5/4/2560", "scan": filled()["scan"]})

    assert len(plan_keys(product)) == 2
