"""Plays random fiscal years, and compares every output with a simple model of the money and with each other."""

import csv
import datetime as dt
import random
from collections import Counter
from contextlib import closing
from dataclasses import dataclass
from decimal import Decimal
from io import BytesIO
from zipfile import ZipFile

import pytest
from lxml import etree, html

from tests.support.api.client import Api
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import ReportOffice
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.speedups.sampling import IN_FULL
from web.api.mounting import mount_api
from web.core.composition import EXTENSION
from workflows.budget.evaluation.scopes import EvaluationScope
from workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from workflows.budget.ledger.years import ActivityRow, ProjectRow
from workflows.budget.monitoring.releases.commands import publish_year_progress
from workflows.budget.monitoring.reports.recording import Spending
from workflows.budget.monitoring.year_end.commands import release_leftover, settle_year
from workflows.budget.monitoring.year_end.settlement import SettlementDecision

PARTS = {
    "paid": "เบิกจ่ายแล้ว",
    "committed": "ก่อหนี้แล้ว ยังไม่เบิกจ่าย",
    "uncommitted": "ยังไม่ก่อหนี้",
    "returned": "เงินส่งคืน",
    "lapsed": "เงินพับ",
    "unreported": "ไม่มีข้อมูลการเบิกจ่าย",
}
PUBLIC = "/p/TH-55/delivery/2570"
EVALUATION = f"/evaluations/{EvaluationScope('TH-55', 2570, 2570).key}"
PROJECT_IDS = range(1, 6)


@dataclass
class Activity:
    """The model of one activity. The leftover money is one with the id and project 0."""

    id: int
    project_id: int
    budget: int
    contracted: int = 0
    paid: int = 0
    returned: int = 0
    lapsed: int = 0
    is_known: bool = False

    @property
    def parts(self):
        rest = self.budget - self.paid - self.returned - self.lapsed
        committed = min(rest, self.contracted - self.paid)
        parts = Counter(paid=self.paid, committed=committed, returned=self.returned, lapsed=self.lapsed)
        return parts + Counter({"uncommitted" if self.is_known else "unreported": rest - committed})


class RandomYear(ReportOffice):
    def __init__(self, url, folder, seed):
        self.random = random.Random(seed)
        owners = sorted([*PROJECT_IDS, *self.random.choices(PROJECT_IDS, k=2)])
        self.activities = [
            Activity(key, owner, self.random.randint(MILLION, 9 * MILLION)) for key, owner in enumerate(owners, 1)
        ]
        self.leftover = Activity(0, 0, 0, is_known=True)
        super().__init__(url, folder, [self._row(project_id) for project_id in PROJECT_IDS])
        mount_api(self.app, self.app.extensions[EXTENSION])
        self.skipped = self.random.choice(PROJECT_IDS)  # This project never signs a contract.

    def _row(self, project_id):
        parts = [ActivityRow(f"a{part.id}", f"งาน {part.id}", part.budget) for part in self.of(project_id)]
        return ProjectRow(f"p{project_id}", f"โครงการที่ {project_id}", parts, issue_name=f"ประเด็น {project_id % 2}")

    def of(self, project_id):
        return [activity for activity in self.activities if activity.project_id == project_id]

    def run(self, command, *arguments, **options):
        with self.engine.unit_of_work(self.actor("planner")) as uow:
            command(uow, self.year.id, *arguments, **options)

    def go_to(self, day):
        self.today = dt.date.fromisoformat(day)
        self.clock.set(f"{day}T10:00:00+07:00")

    def spend(self):
        """Let three projects advance. Their figures arrive in reports, in a statement, or in both."""
        sources = self.random.choice([{"report"}, {"statement"}, {"report", "statement"}])
        for project_id in self.random.sample(PROJECT_IDS, 3):
            for activity in self.of(project_id):
                activity.is_known = True
                if project_id != self.skipped:
                    activity.contracted = activity.contracted or self.random.randint(1, activity.budget // 2)
                    activity.paid = self.random.randint(activity.paid, activity.contracted)
            spending = {part.id: Spending(part.contracted, part.paid) for part in self.of(project_id)}
            milestone = self.random.choice(["started", "started", "stopped", "finished"])
            self.report(
                f"p{project_id}",
                milestone="procuring" if project_id == self.skipped else milestone,
                expected_end=self.today + dt.timedelta(days=self.random.randint(1, 300)),
                spending=spending if "report" in sources else {},
            )
        if "statement" in sources:
            lines = [
                NewLine(
                    f"งาน {part.id}",
                    part.budget,
                    paid=part.paid,
                    committed=part.contracted - part.paid,
                    shares={part.id: part.budget},
                )
                for part in self.activities
                if part.is_known
            ]
            self.run(record_statement, NewStatement("spending", self.today, lines))

    def give_up_money(self):
        donor, returner = self.random.sample([activity for activity in self.activities if activity.contracted], 2)
        self.leftover.budget = self.random.randint(1, donor.budget - donor.contracted)
        donor.budget -= self.leftover.budget
        self.run(release_leftover, {donor.id: self.leftover.budget}, "ประหยัด")
        returner.returned = self.random.randint(1, returner.budget - returner.contracted)
        self.run(settle_year, {returner.id: SettlementDecision(0, returner.returned, "ส่งคืน")}, unknown_is_zero=True)

    def lapse(self, *parts):
        self.run(settle_year, unknown_is_zero=True)
        for activity in (*self.activities, self.leftover):
            activity.lapsed += sum(activity.parts[name] for name in parts)


def total(activities):
    return sum((activity.parts for activity in activities), Counter())


def in_satang(baht):
    texts = {name: str(baht.get(name) or "").strip("– \n").replace(",", "") for name in PARTS}
    return Counter({name: int(Decimal(text or 0) * 100) for name, text in texts.items()})


def shown(element, path):
    (container,) = element.xpath(path)
    return in_satang({cell.get("data-amount"): cell.text for cell in container.xpath(".//*[@data-amount]")})


def published(record):
    return in_satang({name: record[f"{name}_baht"] for name in PARTS})


def answered(record):
    return Counter({name: record["breakdown"][name] or 0 for name in PARTS})


class Outputs:
    """Everything that the product says about the year on one day."""

    def __init__(self, year):
        year.run(publish_year_progress)
        self.browser = year.browser("planner")
        self.api = Api(year).client("TH-55")
        self.table = self.page("/budget/1/projects")
        self.evaluated = self.page(f"{EVALUATION}/projects")
        self.export = self.rows("/budget/1/projects.csv")
        self.public = self.browser.get(f"{PUBLIC}.json").json
        self.answers = self.api.get("/api/v1/budget-years/1/projects").json["items"]

    def page(self, path):
        return html.fromstring(self.browser.get(path).text)

    def rows(self, path):
        return list(csv.DictReader(self.browser.get(path).text.splitlines()))

    def check_total(self, expected):
        for path in ("projects", "spending", "year-end"):
            assert shown(self.page(f"/budget/1/{path}"), "//*[@data-breakdown]") == expected, path
        for path in (EVALUATION, PUBLIC):
            assert shown(self.page(path), "//*[@data-total]") == expected, path
        for table in ("projects", "districts"):
            assert sum(map(published, self.rows(f"{PUBLIC}/{table}.csv")), Counter()) == expected, table
        assert published(self.public["total"]) == expected
        assert answered(self.api.get("/api/v1/budget-years/1").json) == expected
        in_millions = Counter({name: round(Decimal(satang) * 100 / MILLION) for name, satang in expected.items()})
        assert shown(self.page("/budget/1/summary"), "//*[@data-section='money']") == in_millions

    def check_project(self, project_id, expected):
        """Compare a project's money and status everywhere."""
        index = project_id - 1
        page = self.page(f"/budget/1/projects/{project_id}")
        public_page = self.page(f"{PUBLIC}/projects/{project_id}")
        (row,) = self.table.xpath(f"//tr[@data-project={project_id}]")
        (evaluated,) = self.evaluated.xpath(f"//tr[.//a[@href='/budget/1/projects/{project_id}']]")

        assert shown(page, "//*[@data-breakdown]") == expected
        assert shown(public_page, "//*[@data-total]") == expected
        assert shown(evaluated, ".") == expected
        assert shown(row, ".") == Counter(paid=expected["paid"], uncommitted=expected["uncommitted"])
        assert in_satang({name: self.export[index][f"{label} (บาท)"] for name, label in PARTS.items()}) == expected
        assert published(self.public["projects"][index]) == expected
        assert answered(self.answers[index]) == expected

        status = self.answers[index]["status"]
        labels = [place.xpath(".//*[@data-status]")[0] for place in (page, public_page, row, evaluated)]
        assert {(label.get("data-status"), label.text) for label in labels} == {(status, self.export[index]["สถานะ"])}
        assert self.public["projects"][index]["project_status"] == status

    def check_printed(self, expected):
        briefing = bare_text_of(self.browser.get("/monitoring/TH-55/2570/sheet").data)
        # Thai does not extract reliably from the PDF, so the words come from the same briefing as a Word file.
        with ZipFile(BytesIO(self.browser.get("/monitoring/TH-55/2570/sheet?format=docx").data)) as document:
            words = "".join(etree.fromstring(document.read("word/document.xml")).itertext()).replace("\u200b", "")
        evaluation = bare_text_of(self.browser.get(f"{EVALUATION}/report?format=pdf").data)
        for name, satang in expected.items():
            assert f"{PARTS[name]} {Decimal(satang) / MILLION:,.2f}" in words
            assert bare(f"{Decimal(satang) / MILLION:,.2f}") in briefing
            assert bare(f"{Decimal(satang) / 100:,.2f}") in evaluation
        for label, count in Counter(row["สถานะ"] for row in self.export[: len(PROJECT_IDS)]).items():
            assert f"{label} {count}" in words


def compare(year, budget):
    outputs = Outputs(year)
    expected = total([*year.activities, year.leftover])
    assert expected.total() == budget
    outputs.check_total(expected)
    for project_id in PROJECT_IDS:
        outputs.check_project(project_id, total(year.of(project_id)))
    return outputs


# The first two seeds between them take figures from reports, from a statement and from both.
@pytest.mark.parametrize("seed", range(25 if IN_FULL else 2))
def test_all_outputs_agree_throughout_a_random_year(sqlite_url, tmp_path, seed):
    with closing(RandomYear(sqlite_url, tmp_path, seed)) as year:
        budget = total(year.activities).total()
        year.go_to("2027-03-31")
        year.spend()
        compare(year, budget)

        year.go_to("2027-06-30")
        year.give_up_money()
        year.spend()
        compare(year, budget)

        year.go_to("2027-10-05")
        year.lapse("uncommitted", "unreported")
        compare(year, budget).check_printed(total([*year.activities, year.leftover]))

        year.go_to("2028-04-05")
        year.lapse("committed")
        never_contracted = compare(year, budget).public["projects"][year.skipped - 1]
        assert (never_contracted["project_status"], never_contracted["expected_end"]) == ("lapsed", None)
