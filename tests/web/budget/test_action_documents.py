"""The printed documents of action plans and project changes, and the sheet for other systems."""

import datetime as dt
import io
import zipfile
from contextlib import closing
from decimal import Decimal

import pytest
from lxml import etree
from openpyxl import load_workbook
from sqlalchemy import select, update

from saanphaen.workflows.budget.action_plans.ministries.answers import RecordAnswer
from saanphaen.workflows.budget.action_plans.process.opening import set_envelope
from saanphaen.workflows.budget.action_plans.ranking.commands import move_project
from saanphaen.workflows.budget.action_plans.rules.checks import edition_checks
from saanphaen.workflows.budget.action_plans.rules.overrides import override_rule
from saanphaen.workflows.budget.action_plans.screening.commands import record_results
from saanphaen.workflows.budget.action_plans.screening.results import ScreeningResult
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from saanphaen.workflows.core.charts import Bar, BarChart
from saanphaen.workflows.core.money import to_fixed_baht
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.plans.content.objects.annual_values import Evidence
from saanphaen.workflows.plans.content.objects.rule_facts import Facts, Works
from saanphaen.workflows.plans.documents.models import GeneratedDocument, Printing
from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.documents.reports.layout import PROVISIONAL
from saanphaen.workflows.plans.documents.reports.model import Heading, PrintableReport, ReportColumn, ReportTable
from saanphaen.workflows.plans.documents.reports.printing import print_report
from saanphaen.workflows.plans.documents.requested_forms import RequestedFormRenderer
from saanphaen.workflows.plans.models import Document
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.project_changes import CUT, ChangeOffice
from tests.support.budget.ranking import MILLION, add_projects, content
from tests.support.plans.data_requests import texts_at_xpath
from tests.support.plans.paper_records import ADOPTED

REASON = "=ช่วยผู้ประสบภัย <b> #panic()"


def sheets(data):
    """Return each worksheet's rows without their empty cells."""
    return {
        page.title: [[cell for cell in row if cell not in (None, "")] for row in page.values]
        for page in load_workbook(io.BytesIO(data), data_only=True)
    }


def word_text(data):
    with zipfile.ZipFile(io.BytesIO(data)) as file:
        parts = [etree.fromstring(file.read(f"word/{name}.xml")) for name in ("document", "footer")]
    return "".join(text for part in parts for text in part.itertext())


def links(office, planner):
    page = planner.get(f"/plans/{office.key}?tab=documents")
    urls = texts_at_xpath(page, "//*[@data-report]//a/@href")
    return {url.rpartition("/")[2].replace("?format=", "."): url for url in urls}


def print_draft_book(office, planner, urls):
    papers, _anchor = planner.get(urls["annual-book.pdf"]).location.split("#")
    planner.post(f"{papers}/forms", {})
    RequestedFormRenderer(office.engine, site="").print_due()


def fill(office):
    evidence = (Evidence(topic="other", note="หนังสือยินยอม"),)
    add_projects(office, {"a": MILLION + 1}, activities=2, part=1, evidence=evidence, brief={"reason": "ขาดน้ำ"})
    add_projects(office, {"b": 298 * MILLION}, facts=Facts(works=Works.TRAINING))
    add_projects(office, {"admin": MILLION + 25}, administration=True)
    add_projects(office, {"m": 9 * MILLION}, ministry="กระทรวงคมนาคม")
    draft = content(office)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        check = edition_checks(uow.session, uow.session.get_one(Document, office.document_id), draft)["b"]
        override_rule(uow, office.key, "b", check.results[0].key, amount=check.amount, reason=REASON)


def reply(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        results = {
            "a-0": ScreeningResult("Y1", MILLION, "ปรับลด โทร 081-234-5678"),
            "a-1": ScreeningResult("Y2", MILLION + 1),
        }
        record_results(uow, office.document_id, results, source="นร 1/1")
    answer = {"answer": "accepted", "letter": "คค 1/2", "dated": ADOPTED, "satang": 150}
    office.submit(RecordAnswer(document_id=office.document_id, project="m", **answer))


def test_a_draft_prints_every_document_with_its_overrides(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path)) as office:
        fill(office)
        planner = office.browser("planner")
        urls = links(office, planner)
        print_draft_book(office, planner, urls)
        files = {name: planner.get(url).data for name, url in urls.items()}
        assert [data[:2] for data in files.values()] == [b"%P", b"PK", b"PK"] * 4
        for name in ("annual-book", "ranking", "briefs"):
            for text in (word_text(files[f"{name}.docx"]), str(sheets(files[f"{name}.xlsx"]))):
                assert [one for one in (REASON, PROVISIONAL, "ใช้อ้างอิงไม่ได้") if one not in text] == []
        ranked = sheets(files["ranking.xlsx"])["บัญชีลำดับความสำคัญ"]
        assert [row[5] for row in ranked if row[5:]][1:] == [1_000_000.25, 3_000_000.27, 301_000_000.27]
        assert ["รวมทั้งสิ้น", 301_000_000.27] in ranked
        assert [row[0] for row in ranked if "เกินกรอบวงเงิน" in str(row)] == [2]
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            set_envelope(uow, office.key, 310 * MILLION, provisional=False)
        assert texts_at_xpath(planner.get(urls["annual-book.pdf"], follow_redirects=True), "//*[@data-older]")
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            move_project(uow, office.key, "b", 1)
        assert "299000000.25" in str(sheets(planner.get(urls["ranking.xlsx"]).data))
        single = word_text(planner.get(urls["briefs.docx"] + "&project=a").data)
        assert ("หนังสือยินยอม" in single, REASON in single) == (True, False)
        assert urls["ranking.pdf"] in texts_at_xpath(
            planner.get(f"/action-plans/{office.document_id}/ranking"), "//a/@href"
        )
        assert planner.get(urls["ranking.pdf"] + "x").status_code == 404
        assert office.browser("agency").get(urls["ranking.pdf"]).status_code == 404


def test_replies_appear_in_the_lists_but_leave_the_sealed_book_unchanged(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path)) as office:
        fill(office)
        office.play_to("sign_submission")
        FormRenderer(office.engine, site="https://plan.example").print_due()
        RemainingFormRenderer(office.engine, site="https://plan.example").print_due()
        with office.engine.reading() as read:
            names, code = (
                read.session.scalars(select(GeneratedDocument.name)).all(),
                read.session.scalar(select(Printing.code)),
            )
        assert {name.split(".")[0] for name in names} == {
            "แผนปฏิบัติราชการประจำปี",
            "บัญชีลำดับความสำคัญของโครงการ",
        }
        planner = office.browser("planner")
        urls = links(office, planner)
        book = planner.get(urls["annual-book.docx"]).data
        assert (REASON in word_text(book), "ใช้อ้างอิงไม่ได้" in word_text(book)) == (True, False)
        assert "301,000,000.27" in planner.get(f"/check/{code}").text
        office.play_to("record_letter")
        reply(office)
        screened = sheets(planner.get(urls["ranking.xlsx"]).data)["ผลการกลั่นกรอง"]
        assert ["รวมทั้งสิ้น", 301_000_000.27, 1_000_000, 1_000_000.01, 0.01, 299_000_000.25] in screened
        assert "081-234-5678" not in str(screened)
        (answered,) = sheets(planner.get(urls["ministries.xlsx"]).data).values()
        assert ["รวมทั้งสิ้น", 9_000_000, 1.5] in answered
        assert planner.get(urls["annual-book.docx"]).data == book
        assert {"ขาดน้ำ", 2_000_000.02} <= set(sheets(planner.get("/budget/1/copy.xlsx").data)["โครงการ"][1])


def test_a_cluster_prints_its_own_forms_even_without_projects(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path, provinces()["TH-55"].cluster)) as office:
        planner = office.browser("planner")
        urls = links(office, planner)
        assert "กจ.๑-๑" in word_text(planner.get(urls["briefs.docx"]).data)
        print_draft_book(office, planner, urls)
        assert "กลุ่มจังหวัด" in word_text(planner.get(urls["annual-book.docx"]).data)


@pytest.fixture
def changes(sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path)) as office:
        yield office


def test_a_request_balances_and_hides_other_offices_projects(changes):
    change = changes.send(CUT, ProjectEdit("market", budgets={"fair": MILLION - 1}))
    for login, sees_market in (("planner", True), ("agency", False)):
        file = sheets(changes.browser(login).get(f"/project-changes/{change.id}/report?format=xlsx").data)
        funding = [row[2:4] for row in file["งบประมาณและแหล่งเงิน"] if row[4:]][1:]
        assert sorted(funding, key=str) == [["-", 0.01], ["-", 999_999.99], [1_000_000, "-"]]
        assert ("ตลาดชุมชน" in str(file)) is sees_market
        assert all(text in str(file) for text in ("'มติ ก.บ.จ.'", "หน่วยงานรับผิดชอบ: ", "ลงชื่อ ..."))


def test_a_change_is_reported_in_one_quarter_and_a_pending_one_is_not_added(changes):
    changes.approve(changes.send(CUT))
    changes.send(ProjectEdit("water", budgets={"weir": MILLION}))
    planner, url = changes.browser("planner"), f"/budget/{changes.year_id}/changes/report?format=xlsx&quarter="
    for day, quarter in (("2024-12-31", 1), ("2025-01-01", 2), ("2025-10-01", 4)):
        with changes.engine.unit_of_work() as uow:
            uow.session.execute(
                update(ProjectChange).filter_by(number=1).values(effective_on=dt.date.fromisoformat(day))
            )
        reports = {one: sheets(planner.get(f"{url}{one}").data)["การเปลี่ยนแปลงที่มีผลแล้ว"] for one in ("", 1, 2, 3, 4)}
        assert [one for one, rows in reports.items() if ["รวม", 1_000_000] in rows] == ["", quarter]
    assert (planner.get(url + "5").status_code, changes.browser("agency").get(url).status_code) == (404, 404)


def test_a_year_without_a_plan_can_be_copied_by_its_offices(changes):
    agency, year = changes.browser("agency"), f"/budget/{changes.year_id}"
    page = agency.get(f"{year}/projects/{changes.year.projects['road']}/copy")
    assert {"2568", "8000000.00", "6000000.00"} <= set(texts_at_xpath(page, "//@data-clipboard"))
    assert [len(rows) for rows in sheets(agency.get(f"{year}/copy.xlsx").data).values()] == [2, 3, 1]
    assert agency.get(f"{year}/projects/{changes.year.projects['water']}/copy").status_code == 404


def test_a_report_keeps_text_numbers_and_charts():
    section = [
        Heading("งบ/ปี [1]"),
        ReportTable([ReportColumn("ชื่อ"), ReportColumn("บาท")], [[REASON, to_fixed_baht(-1)]]),
    ]
    blocks = [*section, *section, BarChart("งบ", (Bar("ก", Decimal(1)),))]
    report = PrintableReport(title="รายงาน", day=ADOPTED, blocks=blocks, compact=True)
    assert [[REASON, -0.01] in rows for rows in sheets(print_report(report, "xlsx")).values()] == [True, True]
    assert b"word/media/image1.png" in print_report(report, "docx")
    assert print_report(report, "pdf").startswith(b"%PDF")
