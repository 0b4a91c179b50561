"""The summary is true with any mix of sources, prints on one page, and compares units."""

import csv
import re
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import update

from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.public_commitments import promises_of_group, promises_of_year
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.places.geography import cluster_of
from saanphaen.workflows.plans.models import Consultation
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.progress import report
from tests.support.budget.promises import PROMISED, publish_effect, set_budget
from tests.support.budget.summary import LONG, crowded_year, record_control, record_spending
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.participation.opinions import WEIR, open_hearing, uid_of
from tests.support.product import Product

SUMMARY = "/monitoring/TH-55/2570"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        yield made


def find(browser, path, url="/monitoring"):
    answer = browser.get(url)
    assert answer.status_code == 200
    return html.fromstring(answer.text).xpath(path)


def section(browser, name):
    return find(browser, f"string(//*[@data-section='{name}'])", SUMMARY)


def amounts(browser, url=SUMMARY):
    return find(browser, "//*[@data-amount]/text()", url)


def running_year(uow, unit="TH-55", **options):
    return funded_year(uow, unit, fiscal_year(day_of(uow.now)), **options)


def broken_links(browser, page=SUMMARY):
    urls = {url for url in find(browser, "//main//a/@href", page) if "/sheet" not in url}
    return [url for url in urls if browser.get(url, follow_redirects=True).status_code != 200]


def test_each_gap_names_a_step_that_only_planners_can_open(office):
    planner, governor = office.browser("planner"), office.browser("governor")
    assert {"/budget/register?year=2570", "/spending/import"} == set(find(planner, "//a[@class='summary-step']/@href"))
    assert find(governor, "//@data-section") == ["decisions", "money"]
    assert "ลงทะเบียน" not in section(governor, "money")
    assert amounts(governor) == broken_links(planner) == broken_links(governor) == []


@pytest.mark.both_databases
def test_the_national_workbook_alone_gives_money_target_and_rank(office):
    with office.engine.unit_of_work() as uow:
        record_control(uow)
    governor = office.browser("governor")
    assert amounts(governor) == ["50.00", "30.00", "120.00"]
    for text in ("40.0% จาก 200.00", "ขาดอีก 40.00", "อันดับ 3 จาก 76", "มัธยฐาน 25.0%"):
        assert text in section(governor, "money")
    office.clock.advance(days=366)
    assert amounts(office.browser("governor"), "/monitoring")[0] == "50.00"


def test_unknown_is_not_zero_and_own_spending_data_leads(office):
    planner = office.browser("planner")
    with office.engine.unit_of_work() as uow:
        year = running_year(uow, standby=())
        report(uow, year, "road", percent=10)
    assert amounts(planner) == ["–", "–", "–", "16.00"]
    assert "ยังไม่มีโครงการที่รายงานวันที่" in section(planner, "late")
    assert broken_links(planner) == []
    for change, expected in (
        (record_control, ["50.00", "30.00", "120.00"]),
        (lambda uow: record_spending(uow, year, days_ago=2, committed=None), ["5.00", "–", "–", "11.00"]),
        # One activity has used 1.5 million of its 1 million, which is a shortfall.
        (lambda uow: record_spending(uow, year), ["5.00", "2.50", "9.00"]),
    ):
        with office.engine.unit_of_work() as uow:
            change(uow)
        assert amounts(planner) == expected
    assert "500,000 บาท" in section(planner, "money")
    assert "40.0% ตามกรมบัญชีกลาง" in find(planner, "string(//li[contains(., 'อันดับ 3')])", SUMMARY)
    assert find(planner, "//@data-control-difference", "/budget/1/projects")
    assert planner.get("/monitoring").location == "/budget/1/projects"


def test_counts_lead_to_their_rows(office):
    crowded_year(office)
    governor = office.browser("governor")
    for text, rows in (("30 จาก 40", 30), ("ไม่มีรายงานผล 5", 5), ("คำขอเปลี่ยนแปลง 4", 4), ("เสร็จ 1 จาก 5", 5)):
        (url,) = find(governor, f"//main//a[contains(., '{text}')]/@href")
        assert len(find(governor, "//tbody[.//@data-row-link]/tr[not(.//summary)]", url)) == rows
    assert find(governor, "//*[@data-section='late']//b/text()") == ["30 วัน", "29 วัน", "28 วัน"]
    assert [name[-2:] for name in find(governor, "//*[@data-section='late']//li/a/span/text()")] == ["29", "28", "27"]
    assert find(governor, "//*[@data-section='promises']//@data-status") == ["not_funded", "late", "late"]
    assert "1 จาก 3" in section(governor, "indicators")
    assert broken_links(governor) == []


@pytest.mark.parametrize("name", [LONG, "ฒณญฌ" * 60, "WM " * 80], ids=["long", "wide", "capitals"])
def test_the_sheet_is_one_page(sqlite_url, tmp_path, name):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as office:
        crowded_year(office, name)
        governor = office.browser("governor")
        pdf = governor.get(find(governor, "string(//main//a[@data-busy]/@href)")).data
    assert len(re.findall(rb"/Type\s*/Page\b", pdf)) == 1
    printed = bare_text_of(pdf)
    assert all(bare(text) in printed for text in ("140.00", "3จาก76", "30จาก40", "1จาก5"))


def test_a_task_of_another_year_names_it_and_the_sheet_is_an_image(office):
    with office.engine.unit_of_work() as uow:
        funded_year(uow, "TH-55", 2569)
        running_year(uow)
    office.engine.run_due()
    planner = office.browser("planner")
    assert "งบประมาณ พ.ศ. 2569" in section(planner, "decisions")
    for suffix, signature in (("png", b"\x89PNG"), ("docx", b"PK")):
        assert planner.get(f"/monitoring/TH-55/2570/sheet?format={suffix}").data.startswith(signature)


@pytest.mark.both_databases
def test_an_agency_and_another_province_see_no_summary(office):
    agency = office.browser("agency")
    assert "ยังไม่มีโครงการให้ติดตาม" in agency.get("/monitoring").text
    with office.engine.unit_of_work() as uow:
        running_year(uow, owner="TH-55-A1")
    assert agency.get("/monitoring").location == "/budget/1/projects"
    assert {agency.get(url).status_code for url in ("/budget/1/summary", "/monitoring/TH-55/2570/sheet")} == {404}
    governor = office.browser("governor")
    assert {governor.get(f"/monitoring/{one}").status_code for one in ("TH-52/2570", "TH-55/1", "x/2570")} == {404}


def test_units_without_data_come_last_and_export_as_empty(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        with product.engine.unit_of_work() as uow:
            record_spending(uow, running_year(uow, "TH-52", standby=()))
            record_control(uow, "TH-50")
        ministry = product.browser(product.holder("nesdc@TH").actor.id)
        for order, first in (("paid", ["TH-52", "TH-50"]), ("-paid", ["TH-50", "TH-52"]), ("x", ["TH-50", "TH-52"])):
            units = find(ministry, "//@data-unit", f"/monitoring?sort={order}")
            assert (units[:2], len(units)) == (first, 94)
        rows = list(csv.reader(ministry.get("/monitoring/units.csv").text.splitlines()))
        assert [float(cell) for cell in rows[2][4:8]] == [16e6, 5e6, 2.5e6, 9e6]
        assert set(rows[3][2:]) == {""}
        head = product.holder(f"cluster_head@{cluster_of('TH-52')}").actor
        cluster = product.browser(head.id, head.capacity)
        assert len(find(cluster, "//@data-unit")) == 5
        assert broken_links(cluster, "/monitoring") == []
        planner = product.holder(f"cluster_office@{cluster_of('TH-52')}").actor
        own = find(product.browser(planner.id, planner.capacity), "//details[@open]//@data-unit")
        assert cluster_of("TH-52") in own
        assert find(ministry, "//details[@open]//@data-unit") == []


def test_a_published_promise_is_unfunded_in_its_year_and_follows_its_project_to_a_later_one(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as product:
        set_budget(product, PROMISED)
        uid = uid_of(product, WEIR)
        group = publish_effect(product, kind="project", uid=uid, year=2028)
        rows = [ProjectRow(uid, WEIR, [ActivityRow("build", WEIR, MILLION)])]
        with product.engine.unit_of_work() as uow:
            years = [funded_year(uow, "TH-52", one, rows=None if one % 2 else rows) for one in range(2570, 2574)]
            funded_year(uow, "TH-50", 2572, rows=rows)
            found = [
                (one.year.fiscal_year, one.project and one.project.id) for one in promises_of_group(uow.session, group)
            ]
            assert found == [(2571, None), (2572, years[2].projects[uid])]
        actor = product.holder("governor@TH-52").actor
        governor = product.browser(actor.id, actor.capacity)
        statuses = [find(governor, "//main//@data-status", f"/budget/{year.id}/promises") for year in years]
        assert statuses == [[], ["not_funded"], ["unreported"], []]
        with product.engine.unit_of_work() as uow:
            uow.session.execute(update(Consultation).values(published_at=None))
            assert promises_of_year(uow.session, years[2].id) == []


def test_an_ended_year_says_so_and_a_planner_prints_neither_tasks_nor_steps(office):
    planner, url = office.browser("planner"), "/monitoring/TH-55/2569"
    assert "2569 สิ้นสุดแล้ว · ดูปี 2570" in find(planner, "normalize-space(//*[@class='page-intro'])", url)
    assert "สิ้นสุดแล้ว" not in find(planner, "string(//*[@class='page-intro'])")
    text = bare_text_of(planner.get(f"{url}/sheet").data)
    assert [bare(one) in text for one in ("สุดแล้ว", "งานของท่าน", "ลงทะเบียน")] == [True, False, False]
    assert bare("งานของท่าน") in bare_text_of(office.browser("governor").get(f"{url}/sheet").data)
