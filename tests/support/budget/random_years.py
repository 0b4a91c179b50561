"""Invents the history of two fiscal years in the order of its dates, and enters it in any order and with mistakes.

Each event changes the model at once and queues its entries. `enter` then shuffles the queues into each other, so only
the entries of one contract, or a mistake and its withdrawal, keep their order.
"""

import datetime as dt
import random
from collections import Counter, defaultdict
from decimal import Decimal
from functools import partial

from lxml import html

from saanphaen.workflows.budget.contracts import commands as contracts
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, Spending, record_reports
from saanphaen.workflows.budget.monitoring.reports.states import ReportSource
from saanphaen.workflows.budget.monitoring.year_end.commands import (
    release_leftover,
    reverse_year_end,
    settle_year,
    withdraw_leftover,
)
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement, SettlementDecision
from saanphaen.workflows.budget.report_withdrawal import withdraw_report
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.money_model import Activity, Contract, Figure
from tests.support.budget.progress import ReportOffice
from tests.support.budget.progress_files import submit, upload

YEAR_IDS = {2570: 1, 2571: 2}
PROJECT_IDS = {2570: range(1, 6), 2571: range(6, 8)}
HIGHWAY = (1, 6)  # One contract covers both years. Project 7 only repeats project 2.
IDLE = 5  # This project never commits money.
PLANNED_END = dt.date(2028, 6, 30)
CONTRACTORS = {True: "บริษัท ทางดี จำกัด", False: "สมชาย ทดสอบ"}
REASON = "ตามหนังสือแจ้ง"
HEADINGS = ["โครงการ", "กิจกรรม", "งบประมาณ (บาท)", "วงเงินตามสัญญา", "เบิกจ่ายสะสม"]


def project_name(project_id):
    return f"โครงการที่ {(project_id - 1) % 5 + 1}"


class RandomYears(ReportOffice):
    def __init__(self, url, folder, seed):
        self.random = random.Random(seed)
        self.activities = []
        for key, owner in enumerate(sorted([*range(1, 8), *self.random.choices(range(1, 6), k=2)]), 1):
            uid = f"a{owner % 5}-{len(self.of(owner))}"
            fiscal_year = 2570 if owner in PROJECT_IDS[2570] else 2571
            self.activities.append(Activity(key, uid, owner, fiscal_year, self.random.randint(MILLION, 9 * MILLION)))
        self.leftover = Activity(0, "", 0, 2570, 0)
        self.settled_on = {2570: None}  # It has a key for each open year.
        self.progress = {}  # The newest percentage and expected end, by project.
        self.contracts = []
        self.queues = defaultdict(list)
        self.today = dt.date(2026, 10, 20)
        super().__init__(url, folder, self._rows(2570))
        self.sign(self.today, *(self.of(project_id)[0] for project_id in HIGHWAY))

    def _rows(self, fiscal_year):
        rows = []
        for key in PROJECT_IDS[fiscal_year]:
            parts = [ActivityRow(part.uid, f"งาน {part.id}", part.budget) for part in self.of(key)]
            rows.append(ProjectRow(f"p{key % 5}", project_name(key), parts, issue_name=f"ประเด็น {key % 2}"))
        return rows

    def of(self, *project_ids):
        return [activity for activity in self.activities if activity.project_id in project_ids]

    def parts(self, activities):
        return sum((part.parts(self.settled_on[part.fiscal_year]) for part in activities), Counter())

    def total(self, fiscal_year):
        return self.parts(part for part in (*self.activities, self.leftover) if part.fiscal_year == fiscal_year)

    def run(self, command, *arguments, **options):
        with self.engine.unit_of_work(self.actor("planner")) as uow:
            return command(uow, *arguments, **options)

    def enter(self, day):
        """Enter everything that is queued."""
        self.today = dt.date.fromisoformat(day)
        self.clock.set(f"{day}T10:00:00+07:00")
        self.client = self.browser("planner")
        while queues := [queue for queue in self.queues.values() if queue]:
            queue = self.random.choice(queues)
            if withdrawal := queue.pop(0)():
                queue.insert(0, withdrawal)

    def queue(self, entry, *arguments, after=None, **options):
        self.queues[after or object()].append(partial(entry, *arguments, **options))

    def open_next_year(self):
        self.run(funded_year, self.unit, 2571, rows=self._rows(2571))
        self.settled_on[2571] = None

    def live_until(self, last_day):
        """Let one thing happen on each of some days."""
        events = [self.send_report, self.send_sheet, self.let, self.amend, self.cancel, self.make_mistake]
        events += [self.send_report, self.make_mistake, *self.random.choices(events, k=3)]
        self.random.shuffle(events)
        offsets = self.random.sample(range(1, (dt.date.fromisoformat(last_day) - self.today).days), len(events))
        for event, offset in zip(events, sorted(offsets), strict=True):
            event(self.today + dt.timedelta(days=offset))

    def _advance(self, day, activities, is_wrong, *, is_report):
        figures = {}
        for part in activities:
            paid, used, _disagrees = part.money()
            added = 0
            if is_wrong or (part.project_id != IDLE and not self.settled_on[part.fiscal_year]):
                added = self.random.randint(1, part.budget // 3) * (is_wrong or self.random.random() < 0.5)
            paid = self.random.randint(paid, (paid if is_wrong else used) + added)
            figures[part] = Figure(day, is_report, paid, used + added)
            if not is_wrong:
                part.figures.append(figures[part])
        return figures

    def send_report(self, day, project_id=None, *, is_wrong=False):
        project_id = project_id or self.random.choice(PROJECT_IDS[self.random.choice(list(self.settled_on))])
        milestone = "started" if project_id in HIGHWAY else self.random.choice(["started", "stopped", "finished"])
        progress = {"milestone": "procuring" if project_id == IDLE else milestone}
        progress["expected_end"] = day + dt.timedelta(days=self.random.randint(1, 300))
        if project_id in HIGHWAY:
            progress["percent"] = self.random.randint(1, 99)
            progress["expected_end"] = PLANNED_END + dt.timedelta(days=self.random.randint(-30, 30))
        if not is_wrong:
            self.progress |= dict.fromkeys(HIGHWAY if project_id in HIGHWAY else [project_id], progress)
        figures = self._advance(day, self.of(project_id), is_wrong, is_report=True)
        self.queue(self._enter_report, day, figures, progress, is_wrong)

    def _enter_report(self, day, figures, progress, is_wrong):
        spending = {part.id: Spending(figure.total, figure.paid) for part, figure in figures.items()}
        first = next(iter(figures))
        report = NewReport(first.project_id, day, source=ReportSource.FORM, spending=spending, **progress)
        (report_id,) = self.run(record_reports, YEAR_IDS[first.fiscal_year], [report])
        return is_wrong and partial(self.run, withdraw_report, report_id, REASON)

    def send_sheet(self, day, *, is_whole=False, is_wrong=False):
        fiscal_year = self.random.choice(list(self.settled_on))
        activities = self.of(*PROJECT_IDS[fiscal_year])
        if not is_whole:
            activities = self.random.sample(activities, len(activities) // 2 + 1)
        figures = self._advance(day, activities, is_wrong, is_report=False)
        self.queue(self._enter_sheet, day, fiscal_year, figures, is_wrong)

    def _enter_sheet(self, day, fiscal_year, figures, is_wrong):
        rows = [HEADINGS]
        for part, figure in figures.items():
            amounts = (part.budget, figure.total, figure.paid)
            rows.append(
                [project_name(part.project_id), f"งาน {part.id}", *(Decimal(satang) / 100 for satang in amounts)]
            )
        url = upload(self, rows, fiscal_year)
        date = {"v:as_of:day": day.day, "v:as_of:month": day.month, "v:as_of:year": day.year + 543}
        response = self._confirm(self.client.get(url), date)
        if response.status_code != 303:  # The preview now shows that day's effect and doubts.
            assert self._confirm(response, {}).status_code == 303

        def undo():
            assert submit(self, f"{url}/undo") == 303

        return is_wrong and undo

    def _confirm(self, preview, values):
        (form,) = html.fromstring(preview.text).xpath("//form[.//input[@name='shown']]")
        ticked = {"confirmed": form.xpath("string(.//input[@name='confirmed']/@value)")}
        return self.client.post(form.action, dict(form.form_values()) | ticked | values)

    def make_mistake(self, day):
        self.random.choice([self.send_report, self.send_sheet, self.let, self.amend])(day, is_wrong=True)

    def let(self, day, *, is_wrong=False):
        activities = self.of(*(key for key in PROJECT_IDS[max(self.settled_on)] if key != IDLE))
        self.sign(day, self.random.choice(activities), is_wrong=is_wrong)

    def sign(self, day, *activities, is_wrong=False):
        ends_on = PLANNED_END if activities[1:] else day + dt.timedelta(days=90)
        contract = Contract(f"{day:%j/%Y}", self.random.random() < 0.5, ends_on)
        contract.versions[day] = Counter({part: self.random.randint(1, part.budget * 2 // 3) for part in activities})
        contract.value = contract.shares().total()
        if not is_wrong:
            for holder in (self, *activities):
                holder.contracts.append(contract)
        self.queue(self._enter_contract, day, contract, is_wrong, after=contract)

    def _enter_contract(self, day, contract, is_wrong):
        first = next(iter(contract.shares()))
        terms = terms_of(contract, contract.shares(day))
        contract.id = self.run(contracts.record_contract, first.project_id, terms)
        return is_wrong and partial(
            self.run, contracts.withdraw_contract_version, first.project_id, contract.id, REASON
        )

    def _running_contract(self):
        running = [contract for contract in self.contracts if not contract.cancelled_on]
        return self.random.choice(running)

    def amend(self, day, *, is_wrong=False):
        contract = self._running_contract()
        shares = Counter()
        for part, share in contract.shares().items():
            most = share if self.settled_on.get(part.fiscal_year) else share + part.budget // 4
            shares[part] = self.random.randint(max(1, paid_share(contract, part)), most)
        if not is_wrong:
            contract.versions[day] = shares
            contract.value = shares.total()
        self.queue(self._enter_amendment, day, contract, shares, is_wrong, after=contract)

    def _enter_amendment(self, day, contract, shares, is_wrong):
        project_id = next(iter(shares)).project_id
        version_id = self.run(
            contracts.amend_contract, project_id, contract.id, terms_of(contract, shares), REASON, on=day
        )
        return is_wrong and partial(self.run, contracts.withdraw_contract_version, project_id, version_id, REASON)

    def cancel(self, day):
        """Cancel a contract and let its work again. The earlier year pays what is owed first."""
        contract = self._running_contract()
        shares = contract.shares().copy()
        for part in reversed(shares):
            least = paid_share(contract, part)
            shares[part] = self.random.choice([least, self.random.randint(least, shares[part])])
            if shares[part]:
                break
        contract.versions[day] = shares
        contract.cancelled_on = day
        self.queue(self._enter_cancellation, day, contract, after=contract)
        if payers := [part for part in shares if not self.settled_on.get(part.fiscal_year)]:
            self.sign(day, *payers)

    def _enter_cancellation(self, day, contract):
        shares = contract.shares()
        self.run(contracts.cancel_contract, next(iter(shares)).project_id, contract.id, shares.total(), REASON, on=day)

    def give_up_money(self):
        """Release and return free money, which later contracts may then lack."""
        free = {
            part: part.budget - part.money().used
            for part in self.of(*PROJECT_IDS[2570])
            if part.money().used and not part.money().disagrees
            if all(other.money().used < other.budget for other in self.of(part.project_id))
        }
        if not free:
            return
        donor, returner = self.random.choices(list(free), k=2)
        self.run(release_leftover, 1, {returner.id: free[returner]}, REASON)
        self.run(withdraw_leftover, 1, returner.project_id, REASON)
        self.leftover.budget = self.random.randint(1, free[donor] // 2)
        donor.budget -= self.leftover.budget
        self.run(release_leftover, 1, {donor.id: self.leftover.budget}, REASON)
        returner.returned = self.random.randint(1, free[returner] // 2)
        self.run(settle_year, 1, {returner.id: SettlementDecision(0, returner.returned, REASON)}, unknown_is_zero=True)

    def settle(self):
        """Queue the first year's year-end list. Sometimes it is reversed and recorded again."""
        self.queue(self._enter_year_end, after="year end")
        if self.random.random() < 0.3:
            self.queue(self.run, reverse_year_end, 1, REASON, after="year end")
            self.queue(self._enter_year_end, after="year end")

    def _enter_year_end(self):
        """Confirm the suggested amounts with a reason, because figures disagree while entries are missing."""
        with self.engine.unit_of_work(self.actor("planner")) as uow:
            rows = Settlement(uow.session, uow.session.get_one(BudgetYear, 1), self.today).rows
            settle_year(uow, 1, {row.key: row.suggestion._replace(reason=REASON) for row in rows}, unknown_is_zero=True)
        self.settled_on[2570] = self.today


def paid_share(contract, activity):
    """Return the payments that nothing but this contract explains."""
    return max(0, activity.money().paid - activity.money().used + contract.shares()[activity])


def terms_of(contract, shares):
    return Terms(
        shares.total(),
        signed_on=min(contract.versions),
        ends_on=contract.ends_on,
        number=contract.number,
        contractor=CONTRACTORS[contract.is_company],
        is_company=contract.is_company,
        shares={ShareKey(part.fiscal_year, part.uid): share for part, share in shares.items()},
    )
