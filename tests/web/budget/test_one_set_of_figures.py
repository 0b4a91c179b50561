"""Plays random fiscal years, and compares every output with a simple model of the money and with each other."""

import csv
import datetime as dt
from collections import Counter
from contextlib import closing
from decimal import Decimal
from io import BytesIO
from zipfile import ZipFile

import pytest
from lxml import etree, html
from openpyxl import load_workbook

from saanphaen.web.api.mounting import mount_api
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.breakdown import EXCESSES
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.core.money import format_baht
from tests.support.api.client import Api
from tests.support.budget.ledger import MILLION
from tests.support.budget.random_years import (
    CONTRACTORS,
    HIGHWAY,
    IDLE,
    PLANNED_END,
    PROJECT_IDS,
    YEAR_IDS,
    RandomYears,
)
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.speedups.sampling import rounds

PARTS = {
    "paid": "เบิกจ่ายแล้ว",
    "committed": "ก่อหนี้แล้ว ยังไม่เบิกจ่าย",
    "uncommitted": "ยังไม่ก่อหนี้",
    "returned": "เงินส่งคืน",
    "lapsed": "เงินพับ",
    "unreported": "ไม่มีข้อมูลการเบิกจ่าย",
    "overspent": "เบิกจ่ายเกินงบประมาณ",
    "shortfall": "งบประมาณไม่พอจ่ายตามสัญญา",
    "paid_from_lapse": "เบิกจ่ายแล้ว แต่บันทึกเป็นเงินพับ",
    "unmatched": "ยังไม่ได้จับคู่กับงบประมาณ",
}
BREAKDOWN_AND_EXCESSES = "//*[@data-breakdown or @data-excess]"


def in_satang(baht):
    texts = {name: str(baht.get(name) or "").strip("– \n").replace(",", "") for name in PARTS}
    return Counter({name: round(Decimal(text or 0) * 100) for name, text in texts.items()})


def shown(element, path):
    containers = element.xpath(path)
    assert containers, path
    cells = (cell for container in containers for cell in container.xpath(".//*[@data-amount]"))
    return in_satang({cell.get("data-amount"): cell.text for cell in cells})


def published(record):
    return in_satang({name: record[f"{name}_baht"] for name in PARTS})


def exported(row):
    return in_satang({name: row[f"{label} (บาท)"] for name, label in PARTS.items()})


def answered(record):
    return Counter({name: record["breakdown"][name.replace("_from_lapse", "FromLapse")] or 0 for name in PARTS})


class Outputs:
    """Everything that the product says about the year on one day."""

    def __init__(self, years, fiscal_year):
        self.year_id = YEAR_IDS[fiscal_year]
        self.project_ids = PROJECT_IDS[fiscal_year]
        self.public_path = f"/p/TH-55/delivery/{fiscal_year}"
        self.briefing_path = f"/monitoring/TH-55/{fiscal_year}/sheet"
        self.evaluation_path = f"/evaluations/{EvaluationScope('TH-55', fiscal_year, fiscal_year).key}"
        years.run(publish_year_progress, self.year_id)
        self.browser = years.client
        self.api = Api(years).client("TH-55")
        self.table = self.page(f"/budget/{self.year_id}/projects")
        self.evaluated = self.page(f"{self.evaluation_path}/projects")
        self.export = self.rows(f"/budget/{self.year_id}/projects.csv")
        self.contracts = self.rows(f"/budget/{self.year_id}/contracts.csv")
        self.public = self.browser.get(f"{self.public_path}.json").json
        self.answers = self.api.get(f"/api/v1/budget-years/{self.year_id}/projects").json["items"]

    def page(self, path):
        return html.fromstring(self.browser.get(path).text)

    def rows(self, path):
        return list(csv.DictReader(self.browser.get(path).text.splitlines()))

    def check_total(self, expected):
        for path in ("projects", "spending"):
            assert shown(self.page(f"/budget/{self.year_id}/{path}"), "//*[@data-breakdown]") == expected, path
        assert shown(self.page(f"/budget/{self.year_id}/year-end"), BREAKDOWN_AND_EXCESSES) == expected
        for path in (self.evaluation_path, self.public_path, f"/budget/{self.year_id}/public?all=1"):
            assert shown(self.page(path), "//*[@data-total]") == expected, path
        for table in ("projects", "districts"):
            assert sum(map(published, self.rows(f"{self.public_path}/{table}.csv")), Counter()) == expected, table
        assert published(self.public["total"]) == expected
        assert answered(self.api.get(f"/api/v1/budget-years/{self.year_id}").json) == expected
        summary = self.page(f"/budget/{self.year_id}/summary")
        in_millions = {name: round(Decimal(satang) * 100 / MILLION) for name, satang in expected.items()}
        parts = Counter({name: amount for name, amount in in_millions.items() if name not in EXCESSES})
        assert shown(summary, "//*[@data-section='money']") == parts
        for name in EXCESSES:
            assert not expected[name] or f"{PARTS[name]}{format_baht(expected[name])} บาท" in summary.text_content()

    def check_project(self, project_id, expected):
        """Compare a project's money and status everywhere."""
        index = self.project_ids.index(project_id)
        page = self.page(f"/budget/{self.year_id}/projects/{project_id}")
        public_page = self.page(f"{self.public_path}/projects/{project_id}")
        (row,) = self.table.xpath(f"//tr[@data-project={project_id}]")
        (evaluated,) = self.evaluated.xpath(f"//tr[.//a[@href='/budget/{self.year_id}/projects/{project_id}']]")

        assert shown(page, BREAKDOWN_AND_EXCESSES) == expected
        assert shown(public_page, "//*[@data-total]") == expected
        assert CONTRACTORS[False] not in public_page.text_content()
        assert shown(evaluated, ".") == expected
        assert shown(row, ".") == Counter(paid=expected["paid"], uncommitted=expected["uncommitted"])
        assert exported(self.export[index]) == expected
        assert published(self.public["projects"][index]) == expected
        assert answered(self.answers[index]) == expected

        status = self.answers[index]["status"]
        labels = [place.xpath(".//*[@data-status]")[0] for place in (page, public_page, row, evaluated)]
        assert {label.get("data-status") for label in labels} == {status}
        assert {label.text for label in labels[1::2]} == {self.export[index]["สถานะ"]}
        assert self.public["projects"][index]["project_status"] == status

    def check_workbook(self):
        with self.browser.get(f"/budget/{self.year_id}/projects.xlsx") as response:
            headings, *rows = load_workbook(BytesIO(response.data)).active.values
        assert [exported(dict(zip(headings, row, strict=True))) for row in rows] == list(map(exported, self.export))

    def check_contracts(self, project_id, contracts):
        index = self.project_ids.index(project_id)
        answers = {row["number"]: row for row in self.answers[index]["contracts"]}
        public = {row["number"]: row for row in self.public["projects"][index]["contracts"]}
        assert answers.keys() == public.keys() == {contract.number for contract in contracts}
        for contract in contracts:
            answer = answers[contract.number]
            released = public[contract.number]
            shares = Counter({part.fiscal_year: share for part, share in contract.shares().items()})
            assert Counter({row["fiscalYearBe"]: row["satang"] for row in answer["shares"]}) == shares
            assert (
                Counter({row["fiscal_year"]: round(row["amount_baht"] * 100) for row in released["shares"]}) == shares
            )
            assert answer["satang"] == round(released["value_baht"] * 100) == contract.value
            assert str(answer["cancelledOn"]) == str(released["cancelled_on"]) == str(contract.cancelled_on)
            assert released["contractor"] == (CONTRACTORS[True] if contract.is_company else None)
            (row,) = (row for row in self.contracts if contract.number in row.values())
            assert contract.value == Decimal(list(row.values())[7]) * 100

    def check_progress(self, project_id, expected):
        index = self.project_ids.index(project_id)
        progress = self.answers[index]["progress"] or {}
        assert progress.get("milestone") == expected.get("milestone")
        planned_end = str(PLANNED_END) if project_id in HIGHWAY else None
        assert self.answers[index]["plannedEnd"] == self.public["projects"][index]["planned_end"] == planned_end
        assert bool(self.export[index]["กำหนดแล้วเสร็จตามแผน"]) == bool(planned_end)
        if planned_end and expected:
            assert progress["percent"] == self.public["projects"][index]["percent"] == expected["percent"]
            assert progress["daysLate"] == max(0, (expected["expected_end"] - PLANNED_END).days)

    def check_printed(self, expected):
        briefing = bare_text_of(self.browser.get(self.briefing_path).data)
        # Thai does not extract reliably from the PDF, so the words come from the same briefing as a Word file.
        with ZipFile(BytesIO(self.browser.get(f"{self.briefing_path}?format=docx").data)) as document:
            words = "".join(etree.fromstring(document.read("word/document.xml")).itertext()).replace("\u200b", "")
        evaluation = bare_text_of(self.browser.get(f"{self.evaluation_path}/report?format=pdf").data)
        for name, satang in expected.items():
            if name in {"overspent", "shortfall"}:
                amount = f"{satang // 100:,}"
                assert amount in words.partition(PARTS[name])[2]
            else:
                amount = f"{Decimal(satang) / MILLION:,.2f}"
                assert f"{PARTS[name]} {amount}" in words
            assert bare(amount) in briefing
            assert bare(f"{Decimal(satang) / 100:,.2f}") in evaluation
        for label, count in Counter(row["สถานะ"] for row in self.export[: len(self.project_ids)]).items():
            assert f"{label} {count}" in words


def compare(years, fiscal_year):
    outputs = Outputs(years, fiscal_year)
    for project_id in PROJECT_IDS[fiscal_year]:
        activities = years.of(project_id)
        outputs.check_project(project_id, years.parts(activities))
        outputs.check_contracts(project_id, [contract for part in activities for contract in part.contracts])
        outputs.check_progress(project_id, years.progress.get(project_id, {}))
    outputs.check_total(years.total(fiscal_year))
    outputs.check_workbook()
    return outputs


@pytest.mark.parametrize("seed", (8, 16, 0, 1, 14, 15)[: rounds(1, 6)])
def test_all_outputs_agree_throughout_two_random_years(sqlite_url, tmp_path, seed):
    with closing(RandomYears(sqlite_url, tmp_path, seed)) as years:
        mount_api(years.app, years.app.extensions[EXTENSION])
        years.live_until("2027-03-31")
        years.enter("2027-03-31")
        years.give_up_money()
        compare(years, 2570)

        # The year end is recorded at any point among the entries of the last six months.
        years.live_until("2027-09-30")
        years.send_sheet(dt.date(2027, 9, 30), is_whole=True)
        years.settle()
        years.enter("2027-10-05")
        compare(years, 2570).check_printed(years.total(2570))

        years.open_next_year()
        years.live_until("2028-01-31")
        years.send_report(dt.date(2028, 1, 31), HIGHWAY[1])
        years.enter("2028-01-31")
        compare(years, 2570)
        page = compare(years, 2571).page(f"/budget/2/projects/{HIGHWAY[1]}")
        paid = format_baht(years.parts(years.of(*HIGHWAY))["paid"])
        assert f"เบิกจ่ายแล้ว {paid} บาท" in page.get_element_by_id("years").text_content()

        # So is the expiry of the carry-over.
        years.live_until("2028-03-31")
        years.settle()
        years.enter("2028-04-05")
        compare(years, 2571)
        idle = compare(years, 2570).public["projects"][IDLE - 1]
        assert (idle["project_status"], idle["expected_end"]) == ("lapsed", None)
