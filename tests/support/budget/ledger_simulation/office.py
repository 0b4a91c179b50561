"""Makes every call of the simulation to the product: it enters and withdraws entries, and reads the figures."""

import datetime as dt
import re
from dataclasses import replace
from typing import NamedTuple

from sqlalchemy import func, select

from saanphaen.workflows.budget.contracts import commands as contracts
from saanphaen.workflows.budget.ledger.balances import load_year_positions
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.models import BudgetYear, ContractVersion, YearActivity, YearEnd, YearProject
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.ledger.states import LineMeaning
from saanphaen.workflows.budget.ledger.typed.manual_entry import record_typed_statement
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow, open_year
from saanphaen.workflows.budget.monitoring.lapsing import lapsing_amounts
from saanphaen.workflows.budget.monitoring.overview import load_monitoring_overviews
from saanphaen.workflows.budget.monitoring.progress_sheet import imports as sheets
from saanphaen.workflows.budget.monitoring.progress_sheet.preview import PreviewAnswers
from saanphaen.workflows.budget.monitoring.project_rows import project_rows
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, Spending, record_reports
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.budget.monitoring.schedule import Schedule, set_schedule
from saanphaen.workflows.budget.monitoring.undo_progress import UndoProgressImport
from saanphaen.workflows.budget.monitoring.year_end import commands as year_end
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement, SettlementDecision
from saanphaen.workflows.budget.project_changes.commands import send_change, withdraw_change
from saanphaen.workflows.budget.project_changes.paper_resolution import RecordChangeDecision, RecordSignedOrder
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest, ProjectEdit
from saanphaen.workflows.budget.project_changes.values import ProjectChangeStep
from saanphaen.workflows.budget.report_withdrawal import withdraw_report
from saanphaen.workflows.budget.withdrawals.repeats import find_repeats
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine
from saanphaen.workflows.imports.store import ParsedFile, add_import
from saanphaen.workflows.organization.approvals import changes
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.excerpts import excerpts_and_whole
from tests.support.budget.ledger_simulation import entries
from tests.support.budget.ledger_simulation.books import last_day
from tests.support.budget.ledger_simulation.entries import LEFTOVER, LINKABLE, SAME_UID

Refusal = DomainError
REASON = "ตามหนังสือแจ้ง"
CONTRACTORS = {True: "บริษัท ทางดี จำกัด", False: "สมชาย ทดสอบ"}
_PROGRESS = ("as_of", "milestone", "percent", "expected_end", "days_late", "stale", "postponements", "finished_on")


class Figures(NamedTuple):
    """What the product says of one year. Each value of the first two holds amounts by name."""

    holders: dict  # By activity, with the leftover money.
    projects: dict  # With their statuses and progress.
    total: dict
    undecided: set  # The projects whose carry-over awaits a planner.


class LedgerOffice(ActionOffice):
    """A province whose planner enters everything. `ids` holds what the product has stored for each entry."""

    def __init__(self, url, folder):
        super().__init__(url, folder, opened=False)
        self.ids = {}
        self.read_names()

    def read_names(self):
        with self.engine.reading() as read:
            self.years = {year.fiscal_year: year.id for year in read.session.scalars(select(BudgetYear))}
            self.projects = {row.name: row for row in read.session.execute(select(YearProject.__table__))}
            self.activities = {row.name: row for row in read.session.execute(select(YearActivity.__table__))}

    @property
    def today(self):
        return day_of(self.clock.now())

    def run(self, command, *arguments, **options):
        self.clock.advance(seconds=1)  # What rests on an entry was recorded after it.
        with self.engine.unit_of_work(self.actor("planner")) as uow:
            return command(uow, *arguments, **options)

    def enter(self, entry):
        """Enter something or raise a `Refusal`. Return False if the product takes it for a repetition."""
        words = re.findall("[A-Z][a-z]+", type(entry).__name__)
        self.ids[entry] = getattr(self, "_".join(["enter", *words]).lower())(entry)
        return self.ids[entry] is not False

    def enter_new_day(self, entry):
        self.clock.set(f"{entry.day}T10:00:00+07:00")

    def enter_projects(self, entry):
        rows = [
            ProjectRow(SAME_UID.get(name, name), name, [ActivityRow(SAME_UID.get(part, part), part) for part in parts])
            for name, parts in entry.activities.items()
        ]
        self.run(open_year, self.unit, entry.year, rows)
        self.read_names()

    def enter_act(self, entry, kind="act"):
        lines = self._lines(entry.amounts)
        if entry.unassigned:
            capital = {self.activities[name].id: amount // 3 for name, amount in entry.amounts.items()}
            current = {self.activities[name].id: amount - amount // 3 for name, amount in entry.amounts.items()}
            lines = [
                NewLine("งบลงทุน", sum(capital.values()), shares=capital),
                NewLine("งบดำเนินงาน", sum(current.values()) + entry.unassigned, shares=current),
            ]
        return self._record(entry, NewStatement(kind, min(self.today, dt.date(entry.year - 544, 10, 1)), lines))

    def enter_allotment_file(self, entry):
        statement = NewStatement("allotment", entry.day, self._lines(entry.totals), file_name="allotments.xlsx")
        return self._record(entry, statement)

    def enter_letter(self, entry, corrects=None):
        lines = [
            replace(self._lines({line.activity: line.amount})[0], meaning=LineMeaning(line.meaning))
            for line in entry.lines
        ]
        letter = NewStatement("allotment", entry.day, lines, entry.number, supersedes_id=corrects, is_partial=True)
        statement, is_new = self.run(record_typed_statement, self.years[entry.year], letter)
        return is_new and statement.id

    def correct_letter(self, wrong, right):
        self.ids[right] = self.enter_letter(right, corrects=self.ids[wrong])

    def _lines(self, amounts):
        return [
            NewLine(name, amount, key=f"activity-{key}", shares={key: amount})
            for name, amount in amounts.items()
            if (key := self.activities[name].id)
        ]

    def _record(self, entry, statement):
        stored, is_new = self.run(record_statement, self.years[entry.year], statement)
        return is_new and stored.id

    def names_in_sheet(self, row):
        """Return the project's and the activity's name. A row for a whole project names no activity."""
        return (row.subject, "") if row.subject in self.projects else (self._project_of(row.subject).name, row.subject)

    def enter_sheet(self, entry):
        lines = []
        for number, row in enumerate(entry.rows, 2):
            name, activity = self.names_in_sheet(row)
            figures = {"paid": row.paid, "committed": row.total, "progress": row.percent}
            lines.append(ProgressLine(at=RowLocation(None, number), name=name, activity=activity, **figures))

        def apply(uow):
            parsed = ParsedFile(dump(sheets.SheetFile(lines, ())), rows=len(lines))
            stored = add_import(uow, ImportKind.PROGRESS, f"{self.unit}/{entry.year}", "sheet.xlsx", parsed)
            preview = sheets.build_sheet_preview(uow.session, stored, PreviewAnswers(entry.day))
            record = sheets.apply_sheet(uow, stored, PreviewAnswers(entry.day, confirmed=preview.fingerprint))
            return bool(record.statements) and (stored.id, record.statements[-1])

        return self.run(apply)

    def enter_report(self, entry):
        spending = {self.activities[row.subject].id: Spending(row.total, row.paid) for row in entry.rows}
        progress = {name: getattr(entry, name) for name in ("percent", "milestone", "expected_end")}
        report = NewReport(self.projects[entry.project].id, entry.day, source="form", spending=spending, **progress)
        return next(iter(self.run(record_reports, self.years[entry.year], [report])), False)

    def enter_signature(self, entry):
        return self.run(contracts.record_contract, self._project_of(entry.activity).id, _terms(entry, entry.shares))

    def enter_amendment(self, entry):
        terms = _terms(entry.contract, entry.shares)
        day = None if entry.is_correction else entry.day
        return self.run(contracts.amend_contract, *self._contract_ids(entry.contract), terms, REASON, on=day)

    def enter_cancellation(self, entry):
        def cancel(uow):
            ids = self._contract_ids(entry.contract)
            version_id = contracts.cancel_contract(uow, *ids, entry.owed, REASON, on=entry.day)
            for share in uow.session.get_one(ContractVersion, version_id).shares:
                shares[share.fiscal_year, share.activity_uid] = share.amount
            return version_id

        shares = {}
        version_id = self.run(cancel)
        if not entry.shares:
            entry.shares.update(shares)
        return version_id

    def _contract_ids(self, signature):
        return self._project_of(signature.activity).id, self.ids[signature]

    def _project_of(self, activity):
        return next(row for row in self.projects.values() if row.id == self.activities[activity].project_id)

    def enter_link(self, entry):
        for earlier, later in LINKABLE.items():
            schedule = Schedule(continues_id=self.projects[earlier].id if entry.is_linked else None)
            self.run(set_schedule, self.years[entry.year], self.projects[later].id, schedule, REASON)

    def enter_release(self, entry):
        totals = {self.activities[entry.activity].id: entry.total}
        self.run(year_end.release_leftover, self.years[entry.year], totals, REASON)

    def enter_request(self, entry):
        def send(uow):
            year_id = self.years[entry.year]
            position = load_year_positions(uow.session, [year_id])[year_id]
            budgets = {}
            for name, gain in ((entry.source, -entry.taken), (entry.target, entry.given)):
                if activity := self.activities.get(name):
                    budget = (position.activities[activity.id].budget or 0) + gain
                    budgets.setdefault(self._project_of(name).uid, {})[activity.uid] = budget
            edits = [ProjectEdit(uid, budgets=amounts) for uid, amounts in budgets.items()]
            if entry.cancels_source:
                edits[0] = replace(edits[0], cancel=True)
            if entry.target not in (LEFTOVER, *self.activities):
                edits.append(ProjectEdit(texts={"name": entry.target}, added=[(entry.target, entry.given)]))
            lapsed_id = self.activities[entry.compensates].id if entry.compensates else None
            return send_change(uow, ChangeRequest(year_id, edits, REASON, REASON, compensates=lapsed_id))

        return self.run(send)

    def enter_approval(self, entry):
        while self.task_of(entry.request).element_id != ProjectChangeStep.TRANSFER:
            self.decide(entry.request)

    def enter_transfer(self, entry):
        if entry.is_signed:
            task_id = self.task_of(entry.request).id
            self.confirm(self.submit(RecordSignedOrder(task_id, self.letter(dated=entry.day), {})))
        else:
            self.decide(entry.request)
        self.read_names()

    def task_of(self, request):
        return self.engine.tasks(instance_id=self.ids[request].instance_id)[0]

    def decide(self, request, outcome="approve", task=None):
        """Complete the open step of a request. The higher bodies decide on paper."""
        task = task or self.task_of(request)
        self.clock.advance(seconds=1)
        day = min(self.today, last_day(request.year))
        answers = {"outcome": outcome, "comment": REASON}
        if task.element_id in {ProjectChangeStep.REGIONAL, ProjectChangeStep.NATIONAL}:
            self.confirm(self.submit(RecordChangeDecision(task.id, self.letter(dated=day), answers)))
        else:
            actor = self.actor("secretary" if task.element_id == ProjectChangeStep.COMMITTEE else "planner")
            letter = {"document_number": "21/2570", "document_date": day}
            self.engine.complete(task.id, answers | letter, actor, outcome=outcome)

    def enter_year_end(self, entry):
        """Record the list, and return whether it stored a decision on what is carried over and what lapses."""

        def settle(uow):
            year = uow.session.get_one(BudgetYear, self.years[entry.year])
            rows = {row.key: row for row in Settlement(uow.session, year, self.today).rows}
            decisions = {
                key: row.suggestion._replace(reason=entry.reason)
                for key, row in rows.items()
                if row.suggested.is_undecided and self.today > last_day(entry.year)
            }
            for name in {*entry.returns, *entry.carries}:
                key = self.activities[name].id
                suggestion = rows[key].suggestion if key in rows else SettlementDecision(0)
                returned = suggestion.returned + entry.returns.get(name, 0)
                decisions[key] = SettlementDecision(entry.carries.get(name, suggestion.carry), returned, entry.reason)
            count = select(func.count(YearEnd.id))
            before = uow.session.scalar(count)
            year_end.settle_year(uow, year.id, decisions, unknown_is_zero=True)
            return "decided" if uow.session.scalar(count) > before else "unchanged"

        return self.run(settle)

    def enter_reversal(self, entry):
        self.run(year_end.reverse_year_end, self.years[entry.year], REASON)

    def enter_extension(self, entry):
        self.run(year_end.extend_carry_over, self.years[entry.year], entry.until, REASON)

    def withdraw(self, entry, *, is_other_way=False):
        """Withdraw an entry, and return each repeat that goes with it as a report's id, an activity and an amount.

        The other way leads through a sheet's statement, says that a report's repeats are wrong, or rejects a request.
        """
        year_id = self.years[entry.year]
        match entry:
            case entries.Sheet() if is_other_way:
                self.run(withdraw_statement, year_id, self.ids[entry][1], REASON)
            case entries.Sheet():
                self.run(changes.submit, UndoProgressImport(self.ids[entry][0], reason=REASON))
            case entries.Act() | entries.Letter() | entries.AllotmentFile():
                self.run(withdraw_statement, year_id, self.ids[entry], REASON)
            case entries.Report():
                return self.run(self._withdraw_report, self.ids[entry], are_repeats_wrong=is_other_way)
            case entries.Signature() | entries.Amendment() | entries.Cancellation():
                project_id, _first_id = self._contract_ids(getattr(entry, "contract", entry))
                self.run(contracts.withdraw_contract_version, project_id, self.ids[entry], REASON)
            case entries.Release():
                self.run(year_end.withdraw_leftover, year_id, self._project_of(entry.activity).id, REASON)
            case entries.Request() if is_other_way:
                while self.task_of(entry).element_id == ProjectChangeStep.OPINION:
                    self.decide(entry)
                self.decide(entry, "reject")
            case entries.Request():
                self.run(withdraw_change, self.ids[entry].id, REASON)
        return []

    def _withdraw_report(self, uow, report_id, *, are_repeats_wrong):
        repeats = find_repeats(uow.session, [uow.session.get_one(ProgressReport, report_id)]) * are_repeats_wrong
        withdraw_report(uow, report_id, REASON, {repeat.key for repeat in repeats})
        names = {row.id: name for name, row in self.activities.items()}
        return [
            (report.id, names.get(repeat.activity_id), repeat.amount.value)
            for repeat in repeats
            for report in repeat.reports
        ]

    def withdraw_withdrawal(self, *, of_report):
        """Try to withdraw the row that records the latest withdrawal of a report or a contract."""
        model = ProgressReport if of_report else ContractVersion
        for row in self.rows(model, model.withdraws_id.is_not(None))[-1:]:
            if of_report:
                self.run(withdraw_report, row.id, REASON)
            else:
                self.run(contracts.withdraw_contract_version, row.project_id, row.id, REASON)

    def run_worker(self):
        """Do the work that is due, and return whether the planners have a task to enter or review something."""
        self.engine.run_due()
        return bool(self.engine.tasks(process_id="budget-reentry"))

    def figures(self):
        """Return the figures by fiscal year, from the plain calculation."""
        with self.engine.reading() as read:
            positions = load_year_positions(read.session, self.years.values())
            progress = reported_statuses(read.session, list(positions), self.today)
            return {
                year: self._figures(read.session, key, positions[key], progress) for year, key in self.years.items()
            }

    def _figures(self, session, year_id, position, progress):
        rows = project_rows(session, YearProject.year_id == year_id, position, progress)
        holders = {name: _amounts(position, position.activities[key]) for key, name in position.activity_names.items()}
        holders[LEFTOVER] = _amounts(position, position.outside_activities) | {"leftover": position.leftover}
        for key, money in position.spending_positions.items():
            holders[position.activity_names[key]]["debt"] = money.lapsed_contract
        names = {row.project.id: row.project.name for row in rows}
        undecided = {names[position.activity_projects[key]] for key in position.undecided}
        projects = {row.project.name: _project(position, row) for row in rows}
        for lapsing in lapsing_amounts(position, progress, self.today):
            if lapsing.project_id:
                projects[names[lapsing.project_id]]["lapsing"][lapsing.risk] = lapsing.amount
        year = {"is_balanced": position.balanced, "unassigned": position.unassigned.budget or 0}
        return Figures(holders, projects, _amounts(position, position.total) | year, undecided)

    def project_pages(self, year):
        """Return what each project's page reads from its own excerpt of the ledger, and from the whole year."""
        with self.engine.reading() as read:
            return excerpts_and_whole(read.session, self.years[year], self.today)

    def shortcuts(self, year):
        """Return the breakdown of a year, and those of its projects with their statuses, from the national totals."""

        def load(uow):
            return load_monitoring_overviews(uow.session, budget_access_of(uow), [self.unit], year, self.today)

        (overview,) = self.run(load)
        projects = {row.project.name: (row.money.shown_amounts, row.status) for row in overview.projects.values()}
        return overview.own and overview.own.shown_amounts, projects


def _terms(signature, shares):
    return Terms(
        sum(shares.values()),
        signature.day,
        signature.ends_on,
        signature.number,
        CONTRACTORS[signature.is_company],
        signature.is_company,
        {ShareKey(*key): amount for key, amount in shares.items()},
    )


def _amounts(position, money):
    """Return every amount of a position, and the same sums as the books have."""
    breakdown = budget_breakdown(position, money)
    amounts = {name: getattr(money, name) or 0 for name in money.__slots__}
    return amounts | {
        "used": amounts["paid"] + (money.stated_committed or amounts["committed"]),
        "debt": money.lapsed_contract,
        "rest": (breakdown.uncommitted or 0) + breakdown.unreported,
        "unreported": breakdown.unreported,
        "excess": sum(breakdown.excesses.values()),
        "disagrees": bool(money.disputes),
        "shown": breakdown.shown_amounts,
    }


def _project(position, row):
    progress = {name: getattr(row.progress, name, None) for name in _PROGRESS}
    return _amounts(position, row.position) | progress | {"status": row.status, "lapsing": {}}
