"""A fiscal year with its sheets, statements, contracts, transfers, year end and pages. The usual one has 150 projects."""

import datetime as dt
import json
import re
from types import SimpleNamespace

from sqlalchemy import select

from saanphaen.engine import Actor
from saanphaen.workflows.administration.exchange.submissions import MAX_ENTRIES
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year, fiscal_year_end, fiscal_year_start
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from tests.benchmarks.growth.visitor import csv_file
from tests.support.api.client import Api
from tests.support.budget.project_changes import ANSWERS
from tests.support.budget.spending import report_file

_UNIT = "TH-51"
_SHEET = ("ลำดับ", "ชื่อโครงการ", "งบประมาณ (บาท)", "เบิกจ่ายแล้ว (บาท)", "ก่อหนี้ผูกพัน PO (บาท)", "ผลการดำเนินงาน (ร้อยละ)")
_STATEMENT = ("โครงการ", "งบรายจ่าย", "รายการ", "จำนวนเงิน (บาท)")
_REASON = "บันทึกผิด"
_MAX_ROWS = 4_990
_MAX_TYPED_LINES = 600


class Year:
    """A planner's budget year. An ended year has a sheet for each quarter, and a running one has those up to today."""

    def __init__(self, trial, *, has_ended, limit=_MAX_ROWS):
        self.trial = trial
        self.planner = trial.visitor("demo-th51-planner")
        self.today = day_of(trial.engine.clock.now())
        self.fiscal_year = fiscal_year(self.today) - has_ended
        first_day = fiscal_year_start(self.fiscal_year)
        last_day = min(self.today, fiscal_year_end(self.fiscal_year))
        self.days = [first_day + (last_day - first_day) * quarter / 4 for quarter in range(1, 5)]
        places = trial.places(trial.size(150, limit=limit))
        self.budgets = {f"โครงการขุดลอกคลองบ้าน{place}": trial.random.randrange(10, 50) * 100_000 for place in places}
        self.url = ""

    def preview_sheet(self, quarter, suffix=""):
        rows = [
            (number, name + suffix, budget, budget * quarter // 10, budget // 5, 10 * quarter)
            for number, (name, budget) in enumerate(self.budgets.items(), 1)
        ]
        return self.planner.upload("/budget/register", csv_file(_SHEET, rows), {"year": self.fiscal_year})

    def import_sheet(self, form, quarter):
        return self.planner.send(form, date_inputs("v:as_of", self.days[quarter - 1]))

    def check_sheet(self, result, quarter):
        self.url = re.search(r"/budget/\d+", result.links(r"/budget/\d+")[0])[0]
        assert self.total().paid == sum(self.budgets.values()) * 10 * quarter, result.text[:500]

    def fill(self, quarters=4):
        for quarter in range(1, quarters + 1):
            self.check_sheet(self.import_sheet(self.preview_sheet(quarter).form("v:as_of"), quarter), quarter)
        return self

    def total(self):
        with self.trial.engine.reading() as read:
            return load_year_position(read.session, int(self.url.rpartition("/")[2])).total

    def project_url(self, index=0):
        return self.planner.get(f"{self.url}/projects").links(r"/projects/\d+$")[index]

    def open(self, action, url):
        with self.trial.measure(action):
            page = self.planner.get(url)
        assert page.status == 200, f"{url}: {page.status}"
        return page

    def send(self, action, form, typed=None):
        with self.trial.measure(action):
            page = self.planner.send(form, typed)
        assert page.status == 200, f"{action}: {page.text[:1500]}"
        return page

    def withdraw(self, what, url):
        form = self.open(f"Preview the withdrawal of {what}", url).form("reason")
        self.send(f"Withdraw {what}", form, {"reason": _REASON})


def date_inputs(name, day):
    return {f"{name}:day": day.day, f"{name}:month": day.month, f"{name}:year": day.year + 543}


def grow_progress_sheets(trial):
    year = Year(trial, has_ended=True)
    results = []
    for quarter, sheet in enumerate(
        ("the list of a new year", "the second sheet", "the third sheet", "the fourth sheet"), 1
    ):
        with trial.measure(f"Preview {sheet}"):
            preview = year.preview_sheet(quarter)
        form = preview.form("v:as_of")
        with trial.measure(f"Import {sheet}"):
            results.append(year.import_sheet(form, quarter))
        year.check_sheet(results[-1], quarter)
    with trial.measure("Preview a sheet with unmatched names"):
        preview = year.preview_sheet(4, suffix="ตอนล่าง")
    assert preview.forms("row:")
    year.withdraw("the fourth sheet", f"{results[3].url}/undo")
    year.check_sheet(results[2], 3)
    with trial.measure("Withdraw the third sheet", through="command"):
        trial.command("imports", "undo", results[2].url.rpartition("/")[2])
    year.check_sheet(results[1], 2)
    trial.command("imports", "undo", results[1].url.rpartition("/")[2])
    year.withdraw("the list of a new year", f"{results[0].url}/undo")
    assert year.total().budget is None


def grow_year_end(trial):
    year = Year(trial, has_ended=True).fill()
    budget = sum(year.budgets.values()) * 100
    page = year.open("The year-end page", f"{year.url}/year-end")
    page = year.send("Record the year end", page.form("carry-"))
    assert (year.total().carried, year.total().lapsed) == (budget // 5, budget * 2 // 5)
    form = page.form("carry-")
    year.open("The year-end list for printing", f"{year.url}/year-end?whole=1")
    keys = [name.removeprefix("carry-") for name in form.values if name.startswith("carry-")][:100]
    changes = {f"{name}-{key}": value for key in keys for name, value in (("returned", "1"), ("reason", _REASON))}
    page = year.send("Correct the year end", form, changes)
    assert year.total().returned == 100 * len(keys)
    year.open("A project's page after the year end", year.project_url())
    with trial.measure("Preview a sheet after the year end"):
        form = year.preview_sheet(5).form("v:as_of")
    with trial.measure("Import a sheet after the year end"):
        result = year.import_sheet(form, 4)
    if result.status == 422:  # The date decides what lapses, so the preview is shown again.
        form = result.form("v:as_of")
        year.send("Confirm a sheet after the year end", form)
    assert year.total().paid == budget // 2
    release = year.open("Preview the public release of a year", f"{year.url}/public")
    assert "were released" in year.send("Release a year to the public", release.form("previewed")).text
    year.open("The evaluation of a year", f"{year.url}/evaluation")
    year.withdraw("the year end", page.links("withdraw/year-end")[0])
    assert not year.total().carried


def grow_budget_statements(trial):
    year = Year(trial, has_ended=False).fill(1)
    for stage in ("bill", "act", "allotment"):
        rows = [(name, "งบลงทุน", name, budget) for name, budget in year.budgets.items()]
        with trial.measure(f"Preview a budget file: {stage}"):
            preview = year.planner.upload(f"{year.url}/import", csv_file(_STATEMENT, rows), {"stage": stage})
        result = year.send(
            f"Import a budget file: {stage}", preview.form("v:as_of"), date_inputs("v:as_of", year.today)
        )
    assert year.total().allotted == year.total().act == sum(year.budgets.values()) * 100
    year.open("Match a year's budget lines", f"{year.url}/matching")
    year.open("Compare a year's budgets", f"{year.url}/comparison")
    year.open("A statement's page", year.planner.get(f"{year.url}/statements").links(r"/statements/\d+$")[0])
    year.withdraw("a file of allotments", f"{result.url}/undo")
    assert year.total().allotted is None


def grow_allotment_letter(trial):
    year = Year(trial, has_ended=False, limit=_MAX_TYPED_LINES).fill(1)
    form = year.open("The form of an allotment letter", f"{year.url}/statements/new").form("v:as_of")
    letter = {"v:reference": "นร 0716/1", "v:in_full": "1", **date_inputs("v:as_of", year.today)}
    page = year.send("Record an allotment letter for all activities", form, letter)
    assert year.total().allotted == sum(year.budgets.values()) * 100
    year.withdraw("an allotment letter", page.links("withdraw/")[0])
    assert year.total().allotted is None


def grow_spending_report(trial):
    """The Comptroller General's report has a row for each of the country's units, so only the year beside it grows."""
    year = Year(trial, has_ended=True).fill(1)
    day = f"6 มีนาคม {year.fiscal_year}"
    content = report_file(day=day).replace(b"2569", str(year.fiscal_year).encode())
    with trial.measure("Preview a spending report"):
        preview = year.planner.upload("/spending/import", ("report.csv", content))
    result = year.send("Import a spending report", preview.form("revision"))
    year.open("A year beside the Comptroller General's figures", f"{year.url}/spending")
    year.withdraw("a spending report", result.links("/undo")[0])


def grow_running_year(trial):
    year = Year(trial, has_ended=False).fill()
    project, other = year.project_url(), year.project_url(1)
    form = year.open("The form of a contract", f"{project}/contracts/new").form("value")
    page = year.send("Record a contract", form, {"value": "100,000", **date_inputs("signed_on", year.today)})
    _transfer(trial, year, other)
    year.open("A project's page", project)
    year.open("The progress form of one project", f"{year.url}/progress/report?project={project.rpartition('/')[2]}")
    form = year.open("The progress form of a year", f"{year.url}/progress/report").form("v:")
    name = next(name for name in form.values if name.endswith(":milestone")).removesuffix("milestone")
    end = year.today + dt.timedelta(days=60)
    update = {"answer": "changed", "milestone": "half", "percent": "60", "expected_end": f"{end:%d/%m/%Y}"}
    answered = year.send("Record a project's progress", form, {name + key: value for key, value in update.items()})
    assert "The progress is recorded" in answered.text
    year.withdraw("a contract", page.links("withdraw/contract")[0])
    with trial.measure("Update a year's tasks and warnings", through="worker"):
        trial.run_worker()
    for name, path in _PAGES.items():
        year.open(name, year.url + path)


def grow_api(trial):
    """Another system reads the year and submits progress. The API has no way to write spending."""
    year = Year(trial, has_ended=False).fill()
    year_id = year.url.rpartition("/")[2]
    token = Api(SimpleNamespace(engine=trial.engine)).token(_UNIT)
    headers = {"Authorization": f"Bearer {token}", "Idempotency-Key": "first"}
    system = trial.visitor()

    def call(path, body=None):
        answer = system.request("POST" if body else "GET", f"/api/v1/{path}", headers=headers, json=body)
        assert answer.status == (202 if body else 200), answer.data[:300]
        return json.loads(answer.data)

    def all_projects():
        projects, after = [], ""
        while after is not None:
            page = call(f"budget-years/{year_id}/projects?limit=200" + (after and f"&after={after}"))
            projects, after = projects + page["items"], page["next"]
        return projects

    with trial.measure("A year's totals", through="API"):
        call(f"budget-years/{year_id}")
    with trial.measure("All pages of a year's projects", through="API"):
        projects = all_projects()
    assert len(projects) == len(year.budgets)
    progress = {"milestone": "half", "percent": 60, "expectedEnd": str(year.today + dt.timedelta(days=60))}
    entries = [{"projectId": project["id"], **progress} for project in projects[: trial.size(20, limit=MAX_ENTRIES)]]
    with trial.measure("Submit progress", through="API"):
        submission = call("submissions/progress", {"yearId": year_id, "asOf": str(year.today), "entries": entries})
    page = year.open("Review submitted progress", f"/confirmations/{submission['id']}")
    year.send("Confirm submitted progress", page.form("seen"))
    assert sum(project["progress"]["percent"] == 60 for project in all_projects()) == len(entries)


_PAGES = {
    "A year's projects": "/projects",
    "A year's budget": "",
    "A year's summary": "/summary",
    "A year's history": "/history",
    "A year's progress reports": "/progress",
    "A year's lapsing money": "/lapsing",
    "A year's early warnings": "/warnings",
    "Export a year's projects": "/projects.xlsx",
    "Export a year's progress": "/progress.xlsx",
    "Download a year's prefilled sheet": "/sheet.xlsx",
}


def _transfer(trial, year, project_url):
    """Cut a project's budget by a tenth, through all steps of a project change."""
    url = f"{year.url}/changes/new?project={project_url.rpartition('/')[2]}"
    form = year.open("The form of a project change", url).form("seen")
    budget = int(form.values["v:budget_0"][0].replace(",", ""))
    preview = year.send("Preview a project change", form, {"v:budget_0": budget * 9 // 10, "v:reason": _REASON})
    year.send("Request a project change", preview.form("seen"))
    assert year.total().reserved == budget * 10
    with trial.engine.reading() as read:
        instance_id = read.session.scalars(select(ProjectChange).order_by(ProjectChange.id.desc())).first().instance_id
    with trial.measure("Approve a project change and record its transfer", through="API"):
        while tasks := trial.engine.tasks(instance_id=instance_id):
            with trial.engine.reading() as read:
                holder, *_others = holders_of_any(read.session, tasks[0].candidate_groups, read.now)
            with trial.engine.unit_of_work(Actor(holder.person, holder.position)) as uow:
                uow.tasks.complete(tasks[0].id, ANSWERS | {"outcome": "approve", "document_date": year.today})
    assert not year.total().reserved
