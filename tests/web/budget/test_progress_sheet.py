"""A lone province registers its running year from a sheet, and keeps importing that sheet."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.budget.ledger.balances import load_year_positions
from saanphaen.workflows.budget.ledger.owners import is_own_office
from saanphaen.workflows.budget.monitoring.progress_sheet.matching import RowTargets
from saanphaen.workflows.budget.monitoring.releases.queries import released_years
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ledger import PROJECTS, funded_year
from tests.support.budget.progress_files import FAIR, FIRST, WEIR, fair, imported, sheet, submit, upload, weir
from tests.support.budget.proposals import register_plan
from tests.support.budget.spending import import_report
from tests.support.imports.account import OPEN, send_account
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import QUESTION, answer_sheet_question, send_sheet_form
from tests.support.pages.page_text import find_elements


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        made.client = made.browser("planner")
        yield made


def money(office, name="paid"):
    """Return the baht of each project, and then of the year."""
    with office.engine.reading() as read:
        found = RowTargets(read.session, 1)
        positions = [*(found.balances.projects[one.id] for one in found.projects), found.balances.total]
        return [getattr(one, name) and getattr(one, name) / 100 for one in positions]


def projects(office, *names):
    with office.engine.reading() as read:
        return [tuple(getattr(one, name) for name in names) for one in RowTargets(read.session, 1).projects]


def tasks(office):
    office.engine.run_due()
    return {one.element_id for one in office.engine.tasks(process_id="follow-up-year")}


def progress(office):
    with office.engine.reading() as read:
        return [
            (one.percent, str(one.expected_end)) for one in reported_statuses(read.session, [1], dt.date.max).values()
        ]


def test_a_sheet_of_another_province_waits_for_an_answer(office):
    rows = [["โครงการ", "พื้นที่", "งบประมาณ", "เบิกจ่าย"], [WEIR, "อ.สังขะ", 900_000, 1000], [FAIR, "อ.บัวเชด", 650_000, 3000]]
    url = upload(office, rows)
    page = office.client.get(url)

    assert find_elements(page, f"{OPEN}/@data-account-question") == ["doubt_other_province"]
    assert not find_elements(answer_sheet_question(office.client, page, "accept"), OPEN)
    assert submit(office, url) == 303
    assert money(office) == [1000, 3000, 4000]


def test_one_upload_registers_the_year_and_can_be_undone(office):
    assert "/budget/register" in office.client.get("/budget").text
    file = workbook(*FIRST)
    first, opened = imported(office, file), tasks(office)
    assert office.browser("agency").get(first).status_code == 404
    assert projects(office, "owner", "district") == [("TH-55-A1", ""), ("", "5505")]
    assert [money(office, name)[-1] for name in ("budget", "committed", "paid")] == [2_500_000, 1_850_000, 500_000]
    assert progress(office) == [(25, "2026-09-30"), (40, "2026-08-31")]
    assert "ไม่มีตัวเลขที่ใหม่กว่า" in office.client.get(imported(office, file)).text

    second = imported(office, sheet(2, weir(900_000)))
    assert office.client.post(f"{first}/undo", {}).status_code == 409
    for url, paid in ((second, [400_000, 100_000, 500_000]), (first, [None])):
        submit(office, f"{url}/undo")
        assert money(office) == paid
    assert not progress(office)
    assert tasks(office) == set()
    assert not any("/budget/1" in office.client.get(url).text for url in ("/budget", "/monitoring"))
    imported(office, FIRST)
    assert tasks(office) == opened != set()
    assert money(office) == [400_000, 100_000, 500_000]


def test_the_summary_bar_leaves_budget_without_spending_data_empty(office):
    imported(office, sheet(1, weir(), fair()[:4]))
    page = html.fromstring(office.client.get("/monitoring", follow_redirects=True).text)
    widths = [page.xpath(f"//rect[@class='is-{name}']/@width") for name in ("paid", "committed", "uncommitted")]
    assert widths == [["16.0%"], ["60.0%"], ["4.0%"]]


def test_undoing_the_registration_withdraws_the_public_release(office):
    url = imported(office, FIRST)
    (previewed,) = html.fromstring(office.client.get("/budget/1/public").text).xpath("//*[@name='previewed']/@value")
    assert office.client.post("/budget/1/public", {"previewed": previewed}).status_code == 303
    assert "data-figures" in office.client.get(f"{url}/undo").text
    assert submit(office, f"{url}/undo") == 303
    with office.engine.reading() as read:
        assert released_years(read.session, "TH-55") == []


def test_each_project_keeps_its_newest_figures(office):
    imported(office, FIRST)
    imported(office, sheet(3, weir(900_000, name="ฝายน้ำพาง")))
    assert money(office) == [900_000, 100_000, 1_000_000]
    with office.engine.reading() as read:
        position = RowTargets(read.session, 1).balances
        assert [str(position.spending_date([key])) for key in (1, 2)] == ["2026-06-30", "2025-12-31"]
    assert "31 ธ.ค." in office.client.get("/budget/1/projects/2").text
    imported(office, sheet(2, weir(600_000), fair(200_000)))
    assert money(office) == [900_000, 200_000, 1_100_000]


def test_unusual_figures_and_other_budgets_need_consent(office):
    imported(office, FIRST)
    url = upload(office, sheet(2, weir(budget=20_000_000), fair(510_000)))
    assert html.fromstring(office.client.get(url).text).xpath("//@data-doubt") == ["budget_jump", "overspent"]
    assert [submit(office, url), submit(office, url, "confirmed")] == [422, 303]
    assert money(office, "budget") == [2_000_000, 500_000, 2_500_000]
    imported(office, sheet(3, weir(budget=1_900_000), ["N-03", "ขุดสระ", None, 70_000]), "budgets", choice="new")
    assert money(office, "budget") == [1_900_000, 500_000, 70_000, 2_470_000]


def test_rows_are_assigned_once_and_survive_the_prefilled_sheet(office):
    with office.engine.unit_of_work() as uow:
        funded_year(uow, office.unit, 2569)
    head = ["โครงการ", "เบิกจ่าย (บาท)"]
    imported(office, [head, ["งานน้ำ", 50_000], [PROJECTS["road"][0], 1_000_000.01]], choice="P2")
    imported(office, [head, ["งานน้ำ", 70_000], ["ค่าเช่ารถ", 30_000]])
    assert "ค่าเช่ารถ" in office.client.get("/budget/1/matching?kind=spending").text
    expected = [1_000_000.01, 70_000, None, None, 1_100_000.01]
    assert money(office) == expected
    imported(office, office.client.get("/budget/1/sheet.xlsx").data)
    assert money(office) == expected


def test_a_plain_list_is_tied_to_the_development_plan(office):
    register_plan(office)
    rows = [
        ["ลำดับความสำคัญ", "โครงการ", "ปี 2571", "ปี 2572", "Y1/Y2", "Flagship"],
        [1, f"โครงการ{WEIR}", 2_000_000, 300_000, "Y1", "✓"],
        [2, FAIR, 500_000, None, "Y2"],
        [3, "ขุดสระ", None, 80_000],
    ]
    imported(office, rows, year=2571)
    assert projects(office, "uid", "issue_uid", "owner")[0] == ("weir", "issue", "TH-55-A1")
    assert projects(office, "rank", "flagship") == [(1, True), (2, False)]
    assert (money(office, "budget"), money(office, "standby")) == ([2_000_000, 0, 2_000_000], [0, 500_000, 500_000])


def test_a_list_without_ranks_explains_y2_and_is_ranked_in_its_order(office):
    head = ["ลำดับ", "ชื่อโครงการ", "งบประมาณ (บาท)", "ผลการพิจารณา", "รหัสโครงการ", "Flagship"]
    title = ["บัญชีโครงการ ปีงบประมาณ พ.ศ. 2569"]
    url = upload(office, [title, head, [1, WEIR, 2_000_000, "Y1", "N-01", "✓"], [2, FAIR, 500_000, "Y2", "N-02"]])
    page = html.fromstring(office.client.get(url).text)
    labels = page.xpath("string(//*[@id='sheet']//thead)")
    assert "รหัสโครงการ" in labels
    assert "ไม่นำเข้า" not in labels
    assert "500,000" in page.xpath("string(//*[@data-unfunded])")
    assert office.client.get(f"{url}?sheet_edit=1").status_code == 200
    assert submit(office, url) == 303
    assert projects(office, "rank") == [(1,), (2,)]


def test_an_office_that_is_added_later_gets_its_projects(office):
    imported(office, [["โครงการ", "หน่วยงาน", "งบประมาณ", "เบิกจ่าย"], [WEIR, "สนง.ประมงจังหวัด", 900_000, 0]])
    office.engine.run_due()
    with office.engine.unit_of_work() as uow:
        code = add_office(uow.session, "TH-55", kind=UnitKind.AGENCY, name_th="สำนักงานประมงจังหวัดน่าน").code
    office.engine.run_due()
    assert projects(office, "owner") == [(code,)]


def test_the_provincial_office_needs_no_registration():
    names = ["สำนักงานจังหวัดน่าน", "สนง.จังหวัด", "สำนักงานจังหวัดแพร่", "สำนักงานประมงจังหวัด", ""]
    assert [one for one in names if is_own_office(one, "TH-55")] == names[:2]


def test_a_project_without_figures_is_not_uncommitted(office):
    head = ["โครงการ", "งบประมาณ", "PO", "เบิกจ่าย"]
    imported(office, [head, [WEIR, 900_000, 300_000, 500_000], [FAIR, 700_000]])
    assert (money(office, "uncommitted"), money(office, "unreported")[-1]) == ([100_000, None, 100_000], 700_000)
    for url in ("/budget/1/projects", "/budget/1/spending", "/budget/1/evaluation"):
        page = office.client.get(url, follow_redirects=True).text
        assert (">100,000<" in page, ">800,000<" in page) == (True, False)
    imported(office, [head, ["ชื่อที่จับคู่ไม่ได้", 700_000, 0, 200_000]])
    assert (money(office, "uncommitted")[-1], money(office, "unreported")[-1]) == (600_000, 0)


def test_a_cluster_runs_its_year_with_the_offices_of_its_provinces(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, "NU2", opened=False)) as office:
        office.client = office.browser("planner")
        head = ["โครงการ", "หน่วยงาน", "งบประมาณ", "PO", "เบิกจ่าย"]
        rows = [[name, f"สำนักงานเกษตรจังหวัด{at}", 900_000, 0, 500_000] for name, at in ((WEIR, "น่าน"), (FAIR, "แพร่"))]
        imported(office, [head, *rows])
        import_report(office.client)
        assert "evaluate" in tasks(office)
        assert projects(office, "owner") == [("TH-55-A1",), ("",)]
        assert "18 กลุ่มจังหวัด" in office.client.get("/budget/1/summary").text
        for tab in ("projects", "progress", "spending", "evaluation"):
            assert office.client.get(f"/budget/1/{tab}", follow_redirects=True).status_code == 200
        page = office.browser("agency").get("/budget/1/progress/report").text
        assert (WEIR in page, FAIR in page) == (True, False)


def test_the_preview_explains_extra_payment_rows(office):
    head = ["โครงการ", "งบประมาณ", "เบิกจ่าย", "สต.", "ไตรมาส", "เดือน"]
    file = workbook(head, ["ฝาย", 900_000, 200_000, 50, "แรก", "ก่อน"], [None, None, 300_000, 25])
    assert "แถว 3 มีเพียงยอดเบิกจ่าย" in office.client.get(upload(office, file)).text


@pytest.mark.both_databases
def test_an_older_sheet_is_previewed_again_and_counts_once_the_wrong_one_is_undone(office):
    imported(office, FIRST)
    wrong = imported(office, sheet(3, weir(500_000), fair()))
    right = upload(office, sheet(4, weir(900_000), fair(200_000)))
    assert submit(office, right, day="31/3/2569") == 422
    assert "เก็บไว้เป็นประวัติ" in office.client.get(right).text
    assert submit(office, right) == 303
    assert money(office)[-1] == 600_000
    assert submit(office, f"{wrong}/undo") == 303
    assert money(office) == [900_000, 200_000, 1_100_000]


def test_rows_that_repeat_a_wrong_sheet_survive_its_undo(office):
    imported(office, FIRST)
    wrong = imported(office, sheet(2, [*weir(900_000)[:6], 50], [*fair()[:6], 99]))
    imported(office, sheet(2, [*weir(900_000)[:6], 50], [*fair()[:6], 60]))
    assert submit(office, f"{wrong}/undo") == 303
    assert (money(office)[0], [percent for percent, _end in progress(office)]) == (900_000, [50, 60])


def test_a_contract_without_payments_takes_those_of_an_earlier_sheet_that_is_entered_later(office):
    imported(office, sheet(3, weir(None), fair()))
    imported(office, sheet(2, weir(600_000)))
    assert (money(office)[0], money(office, "committed")[0]) == (600_000, 1_300_000)


def test_a_file_keeps_its_earlier_quarters(office):
    rows = [["โครงการ", "ไตรมาส", "งบประมาณ", "เบิกจ่ายสะสม"], [WEIR, 1, 900_000, 123_000], [WEIR, 2, 900_000, 456_000]]
    url = imported(office, [["ปีงบประมาณ พ.ศ. 2569"], *rows])
    assert money(office) == [456_000, 456_000]
    assert "123,000" in office.client.get("/budget/1/projects/1").text
    assert submit(office, f"{url}/undo") == 303


def test_unassigned_rows_of_several_sheets_are_matched_together(office):
    imported(office, FIRST)
    for name in ("งานน้ำ", "งานผ้า"):
        imported(office, [["โครงการ", "เบิกจ่าย (บาท)"], [name, 50_000]])
    assert "งานน้ำ" in office.client.get("/budget/1/matching?kind=spending").text
    assert office.client.post("/budget/1/matching", {"match": ["5:1", "6:2"]}).status_code == 303
    assert money(office) == [50_000, 50_000, 100_000]


def test_a_first_file_keeps_an_earlier_quarter_with_another_spelling(office):
    head = ["รหัสโครงการ", "โครงการ", "ไตรมาส", "งบประมาณ", "เบิกจ่ายสะสม"]
    rows = [["N-01", "ฝายเดิม", 1, 900_000, 123_000], ["N-01", WEIR, 2, 900_000, 456_000]]
    imported(office, [["ปีงบประมาณ พ.ศ. 2569"], head, *rows])
    assert money(office) == [456_000, 456_000]
    assert "123,000" in office.client.get("/budget/1/projects/1").text


@pytest.mark.both_databases
def test_overviews_skip_earlier_sheets_only_if_the_newest_restates_them(office):
    imported(office, FIRST)
    for rows, sheet_count in ((sheet(2, weir(500_000)), 2), (sheet(3, weir(600_000), fair()), 1)):
        imported(office, rows)
        with office.engine.reading() as read:
            position = load_year_positions(read.session, [1], all_sheets=False)[1]
            assert len(position.sheets) == sheet_count
            assert position.activities == load_year_positions(read.session, [1])[1].activities


def test_an_unassigned_row_that_a_newer_sheet_replaces_is_announced_and_can_be_found(office):
    imported(office, sheet(3, weir(), fair()))
    url = upload(office, sheet(2, weir(), fair(), ["N-03", "ขุดสระ", *fair(45_000)[2:]]))
    assert "data-replaced" in office.client.get(url).text
    assert submit(office, url) == 303
    assert money(office)[-1] == 500_000

    result = html.fromstring(office.client.get(url).text)
    assert not result.xpath("//a[contains(@href, '/matching')]")
    (statement,) = result.xpath("//a[contains(@href, '/statements/')]/@href")
    (line,) = html.fromstring(office.client.get(statement).text).xpath("//a[contains(@href, '/lines/')]/@href")
    assert "ขุดสระ" in office.client.get(line).text


def answer(office, url, **fields):
    """Answer the open question, and return the page that follows."""
    page = office.client.get(url)
    return send_sheet_form(office.client, page, QUESTION, fields)


def paid_rows(year, odd_amount):
    payments = {"ซ่อมฝาย": 48_500, "ขุดสระ": odd_amount, "ลานตาก": 92_300, "ไฟทาง": 150_000}
    titles = [[f"ปีงบประมาณ {year}"], ["ข้อมูล ณ วันที่ 25 ธันวาคม 2568"], ["โครงการ", "งบประมาณ (บาท)", "เบิกจ่าย (บาท)"]]
    return [*titles, *([name, 500_000, paid] for name, paid in payments.items())]


def test_a_doubtful_amount_is_asked_about_after_another_answer(office):
    url = upload(office, workbook(*paid_rows(2568, 236), three_decimals=["C5"]))

    answer(office, url, other="2569")

    page = html.fromstring(office.client.get(url).text)
    assert page.xpath("//form[contains(@action, '/sheets/')]//*[@data-doubts][contains(., '236.000')]")
    assert page.xpath("//*[@name='v:as_of:day']/@value") == ["25"]


@pytest.mark.parametrize(("typed", "paid"), [("236,000", 236_000), ("23,600", 23_600)])
def test_an_unclear_amount_takes_an_offered_or_a_typed_answer(office, typed, paid):
    url = upload(office, paid_rows(2569, "236.000"))

    page = office.client.get(url)
    (name,) = find_elements(page, f"{OPEN}//input[@type='text']/@name")
    send_account(office.client, page, imports=False, **{name: typed})

    assert submit(office, url) == 303
    assert money(office)[-1] == 290_800 + paid
