"""A budget year whose projects can be made to fall behind."""

import datetime as dt

from saanphaen.engine import SYSTEM
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.monitoring.lapsing import LapseRisk
from saanphaen.workflows.budget.monitoring.signals.chasing import chase_lapsing_money
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalItem
from saanphaen.workflows.budget.monitoring.signals.queries import open_signals
from saanphaen.workflows.budget.monitoring.signals.states import SignalState, WarningRule
from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.progress import report

BUDGETS = {"paving": 6, "lights": 2, "weir": 4}


def stored_signal(uow, year_id, project_id):
    """Store an open signal without running the rules, and return its id."""
    day = day_of(uow.now)
    evidence = {"days": 90}
    item = SignalItem(key=str(project_id), project_id=project_id, name="โครงการพัฒนาแหล่งน้ำ", active=True, stale=False)
    item.as_of = day
    item.raised_on = day
    item.version = 1
    item.evidence = evidence
    item.first_evidence = evidence
    signal = Signal(
        year_id=year_id,
        rule=WarningRule.SLIPPING,
        state=SignalState.OPEN,
        as_of=day,
        count=1,
        stale=False,
        items=[item],
    )
    uow.session.add(signal)
    uow.session.flush()
    return signal.id


class SignalOffice(ActionOffice):
    """It is April of fiscal year 2570. The agency owns the road."""

    def __init__(self, url, data_dir):
        super().__init__(url, data_dir, opened=False)
        self.go_to("2027-04-05")
        with self.work() as uow:
            self.year = funded_year(uow, self.unit, 2570, owner="TH-55-A1")
        self.url = f"/budget/{self.year.id}/warnings"

    def work(self, by="planner"):
        return self.engine.unit_of_work(self.actor(by) if by else SYSTEM)

    def go_to(self, day):
        self.clock.set(f"{day}T09:00:00+07:00")

    def spend(self, *, omitted_since=None, **amounts):
        """Record a statement with the millions that each activity has (committed, paid), and return its id."""
        lines = []
        for uid, millions in BUDGETS.items():
            budget = millions * MILLION
            committed, paid = amounts.get(uid, (0, 0))
            money = {"committed": committed * MILLION, "paid": paid * MILLION}
            as_of = None if uid in amounts else omitted_since
            lines.append(NewLine(uid, budget, shares={self.year.activities[uid]: budget}, as_of=as_of, **money))
        with self.work() as uow:
            new = NewStatement(StatementKind.SPENDING, day_of(uow.now), lines)
            return record_statement(uow, self.year.id, new).statement.id

    def slip(self, *uids):
        """Report that these projects end four months later than their offices first expected."""
        for end in (dt.date(2027, 5, 1), dt.date(2027, 9, 1)):
            with self.work() as uow:
                for uid in uids:
                    report(uow, self.year, uid, expected_end=end)
            self.clock.advance(minutes=1)

    def chase(self, uid, risk=LapseRisk.UNCOMMITTED, by="governor"):
        """Chase a project's lapsing money, and return the new task's URL."""
        with self.work(by) as uow:
            due_on = day_of(uow.now) + dt.timedelta(days=15)
            chase_lapsing_money(uow, self.year.id, risk, self.year.projects.get(uid), due_on)
        return f"/tasks/{max(self.engine.tasks(process_id='warning-action'), key=lambda task: int(task.id)).id}"

    def signal(self, rule=WarningRule.SLIPPING):
        """Run the jobs that are due, and return a rule's signal if there is one."""
        self.engine.run_due()
        with self.engine.reading() as read:
            signals = open_signals(read.session, [self.year.id], list(SignalState))[self.year.id]
            return next((signal for signal in signals if signal.rule == rule), None)

    def action_tasks(self):
        return {task.candidate_groups[0].split("@")[0]: task for task in self.engine.tasks(process_id="warning-action")}
