"""Plays random fiscal years, and compares every output with the simulation's figures and with each other."""

import csv
import datetime as dt
import random
from collections import Counter, defaultdict
from contextlib import closing
from decimal import Decimal
from io import BytesIO
from zipfile import ZipFile

import pytest
from lxml import etree, html
from openpyxl import load_workbook
from sqlalchemy import select

from saanphaen.web.api.mounting import mount_api
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.breakdown import EXCESSES
from saanphaen.workflows.budget.monitoring.progress_sheet.imports import SheetRecord
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.organization.approvals.undo import load_undo_record
from tests.support.api.client import Api
from tests.support.budget.ledger import MILLION
from tests.support.budget.ledger_simulation import checks
from tests.support.budget.ledger_simulation.entries import LEFTOVER, Cancellation, Sheet
from tests.support.budget.ledger_simulation.history import History
from tests.support.budget.ledger_simulation.office import CONTRACTORS, REASON, LedgerOffice
from tests.support.budget.ledger_simulation.search import BUDGET, PROJECTS, STAGES, choices, opening_entries
from tests.support.budget.progress_files import upload
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.random_actions import draw_actions
from tests.support.speedups.sampling import rounds

UNIT = 61_803_399  # satang; no sum of a few units is a round number of baht
BRIDGES = ("bridge", "next bridge")  # One contract covers both years.
PLANNED_END = dt.date(2028, 6, 30)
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


def terms(number, cancelled_on, satang, shares):
    return number, str(cancelled_on), satang, *sorted((year, share) for year, share in shares if share)


def answered_terms(contract):
    shares = ((share["fiscalYearBe"], share["satang"]) for share in contract["shares"])
    return terms(contract["number"], contract["cancelledOn"], contract["satang"], shares)


def published_terms(contract):
    shares = ((share["fiscal_year"], round(share["amount_baht"] * 100)) for share in contract["shares"])
    return terms(contract["number"], contract["cancelled_on"], round(contract["value_baht"] * 100), shares)


class Outputs:
    """Everything that the product says about the year on one day."""

    def __init__(self, office, fiscal_year):
        self.year_id = office.years[fiscal_year]
        self.project_ids = [office.projects[name].id for name in PROJECTS[fiscal_year]]
        self.public_path = f"/p/TH-55/delivery/{fiscal_year}"
        self.briefing_path = f"/monitoring/TH-55/{fiscal_year}/sheet"
        self.evaluation_path = f"/evaluations/{EvaluationScope('TH-55', fiscal_year, fiscal_year).key}"
        office.run(publish_year_progress, self.year_id)
        self.browser = office.client
        self.api = Api(office).client("TH-55")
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

    def check_contracts(self, project_id, contracts, entries):
        index = self.project_ids.index(project_id)
        agreed, contractors, values = Counter(), Counter(), defaultdict(list)
        for contract in contracts:
            signature = contract.signature
            changes = (entry for entry in entries if getattr(entry, "contract", None) is signature)
            versions = sorted([signature, *changes], key=lambda version: version.day)
            value = sum([version for version in versions if not isinstance(version, Cancellation)][-1].shares.values())
            shares = [(year, share) for (year, _uid), share in versions[-1].shares.items()]
            agreed[terms(signature.number, contract.cancelled_on, value, shares)] += 1
            contractors[signature.number, CONTRACTORS[True] if signature.is_company else None] += 1
            values[signature.number].append(value)
        public = self.public["projects"][index]["contracts"]
        assert Counter(map(answered_terms, self.answers[index]["contracts"])) == agreed
        assert Counter(map(published_terms, public)) == agreed
        assert Counter((row["number"], row["contractor"]) for row in public) == contractors
        for number, expected in values.items():
            rows = (list(row.values()) for row in self.contracts if number in row.values())
            assert sorted(Decimal(row[7]) * 100 for row in rows) == sorted(expected)

    def check_progress(self, project_id, expected, planned_end):
        index = self.project_ids.index(project_id)
        progress = self.answers[index]["progress"] or {}
        assert progress.get("milestone") == expected["milestone"]
        end = planned_end and str(planned_end)
        assert self.answers[index]["plannedEnd"] == self.public["projects"][index]["planned_end"] == end
        assert bool(self.export[index]["กำหนดแล้วเสร็จตามแผน"]) == bool(planned_end)
        if planned_end:
            assert progress["percent"] == self.public["projects"][index]["percent"] == expected["percent"]
            assert progress["daysLate"] == max(0, (expected["expected_end"] - planned_end).days)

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


class OfficeWithPages(LedgerOffice):
    """Uploads, confirms and withdraws each sheet through the pages."""

    def enter_sheet(self, entry):
        rows = [["โครงการ", "กิจกรรม", "งบประมาณ (บาท)", "วงเงินตามสัญญา", "เบิกจ่ายสะสม", "ความก้าวหน้า"]]
        for number, row in enumerate(entry.rows):
            budget = (BUDGET + number) * UNIT  # The reader would ask whether an equal row is a subtotal.
            amounts = (satang and Decimal(satang) / 100 for satang in (budget, row.total, row.paid))
            rows.append([*self.names_in_sheet(row), *amounts, row.percent])
        url = upload(self, rows, entry.year)
        day = entry.day
        date = {"v:as_of:day": day.day, "v:as_of:month": day.month, "v:as_of:year": day.year + 543}
        response = self._confirm(self.client.get(url), date)
        if response.status_code != 303:  # The preview now shows that day's effect and doubts.
            assert self._confirm(response, {}).status_code == 303
        with self.engine.reading() as read:
            stored = read.session.scalars(select(StoredImport).order_by(StoredImport.id.desc())).first()
            return bool(load_undo_record(stored, SheetRecord).statements) and url

    def withdraw(self, entry, *, is_other_way=False):
        if not isinstance(entry, Sheet):
            return super().withdraw(entry, is_other_way=is_other_way)
        (form,) = html.fromstring(self.client.get(f"{self.ids[entry]}/undo").text).xpath("//form[.//*[@name='reason']]")
        repeats_stand = dict.fromkeys(form.xpath(".//input[@value='yes']/@name"), "yes")
        response = self.client.post(form.action, dict(form.form_values()) | repeats_stand | {"reason": REASON})
        assert response.status_code == 303, " ".join(html.fromstring(response.text).xpath("string(//main)").split())
        return []

    def _confirm(self, preview, values):
        page = html.fromstring(preview.text)
        forms = page.xpath("//form[.//input[@name='shown']]")
        assert forms, " ".join(page.xpath("string(//main)").split())
        (form,) = forms
        ticked = {"confirmed": form.xpath("string(.//input[@name='confirmed']/@value)")}
        return self.client.post(form.action, dict(form.form_values()) | ticked | values)


def live(history, seed, stage):
    """Move to a stage, and do each kind of action once. The fair stays idle, and the bridge keeps its contract."""
    history.go_to(STAGES[stage])
    history.office.client = history.office.browser("planner")
    activities = ["north", "south", "weir", "highway", *["hall", "next highway"] * (stage > 1)]
    by_name = {choice[0]: choice for family in choices(activities, stage, UNIT).values() for choice in family}
    by_name["sign"] = (*by_name["sign"][:-1], (0,))  # Only the bridge has a share in the next year.
    right = ("sign", "amend", "cancel", "import_sheet", "report", "report", "allot", "recall", "release_unused")
    wrong = {"sign": "contract", "amend": "contract", "import_sheet": "sheet", "report": "report", "recall": "letter"}
    draw = random.Random(f"{seed}/{stage}")
    events = [*((name, None) for name in right), *draw.sample(list(wrong.items()), 3)]
    draw.shuffle(events)
    for name, withdrawn_kind in events:
        (action,) = draw_actions([by_name[name]], draw.random(), 1)
        if history.perform(action) and withdrawn_kind:
            history.withdraw(withdrawn_kind, 0, False)


def compare(history, fiscal_year):
    """Compare every output with the simulation's books."""
    outputs = Outputs(history.office, fiscal_year)
    books = history.books(fiscal_year)
    figures = history.figures[fiscal_year]
    for name, activities in books.projects.items():
        project_id = history.office.projects[name].id
        outputs.check_project(project_id, parts(books, activities, figures.projects[name]))
        contracts = [
            contract
            for contract in books.contracts.values()
            if any(shares.keys() & activities for shares in contract.versions.values())
        ]
        outputs.check_contracts(project_id, contracts, history.entries)
        work = {bridge: [bridge] for bridge in BRIDGES} if name in BRIDGES else {name: activities}
        progress = figures.projects[name] | checks.latest_progress(history.entries, work)
        outputs.check_progress(project_id, progress, PLANNED_END if name in BRIDGES else None)
    outputs.check_total(total(history, fiscal_year))
    outputs.check_workbook()
    return outputs


def parts(books, activities, checked):
    """Return the parts of a budget, from the amounts that the simulation has checked against its books."""
    overspent = sum(max(0, books.spending(name).money().paid - books.holds(name)) for name in activities)
    amounts = {name: checked[name] for name in ("paid", "committed", "returned", "lapsed", "unreported")}
    uncommitted = checked["rest"] - checked["unreported"]
    return +Counter(amounts, uncommitted=uncommitted, overspent=overspent, shortfall=checked["excess"] - overspent)


def total(history, fiscal_year):
    books, figures = history.books(fiscal_year), history.figures[fiscal_year]
    projects = (parts(books, activities, figures.projects[name]) for name, activities in books.projects.items())
    return sum(projects, parts(books, [], figures.holders[LEFTOVER]))


@pytest.mark.parametrize("seed", range(rounds(1, 6)))
def test_all_outputs_agree_throughout_two_random_years(sqlite_url, tmp_path, seed):
    with closing(OfficeWithPages(sqlite_url, tmp_path)) as office:
        mount_api(office.app, office.app.extensions[EXTENSION])
        history = History(office)
        history.go_to(STAGES[0])
        for entry in opening_entries(2570, UNIT):
            history.enter(entry)
        history.sign("bridge", 1, 4, 3 * UNIT, 5 * UNIT)
        history.amend(0, 3, 4 * UNIT)
        history.sign("canal", 2, 3, 6 * UNIT, 0)
        history.cancel(0, 1, 2 * UNIT)
        history.release("bridge", 2 * UNIT)
        history.withdraw("release", 0, False)
        history.release("bridge", UNIT)
        history.report("bridge", 2, 0, 4 * UNIT, 10)
        history.report("fair", 0, 0, 0, "procuring")
        history.settle("fair", None, UNIT, True)
        live(history, seed, 0)
        compare(history, 2570)

        live(history, seed, 1)
        history.settle("fair", None, 0, True)
        history.reverse_year_end("fair")
        history.settle("fair", None, 0, True)
        compare(history, 2570).check_printed(total(history, 2570))

        history.go_to(STAGES[2])
        for entry in opening_entries(2571, UNIT):
            history.enter(entry)
        live(history, seed, 2)
        history.report("bridge", 1, UNIT, 3 * UNIT, 20)
        history.report("next bridge", 0, 2 * UNIT, 2 * UNIT, 80)
        compare(history, 2570)
        page = compare(history, 2571).page(f"/budget/2/projects/{office.projects[BRIDGES[1]].id}")
        assert f"เบิกจ่ายแล้ว {format_baht(3 * UNIT)} บาท" in page.get_element_by_id("years").text_content()

        live(history, seed, 3)
        history.settle("fair", None, 0, True)
        compare(history, 2571)
        idle = compare(history, 2570).public["projects"][-1]
        assert (idle["project_status"], idle["expected_end"]) == ("lapsed", None)
