"""No satang appears or vanishes from random proposals, through simultaneous changes, to the closed year.

The model is plain counters. It derives every amount from what the test asked for, never from the product's figures.
"""

import datetime as dt
import random
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from threading import Barrier

import pytest

from saanphaen.engine import InstanceNotActive, TaskNotActive
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.errors import FundsInUse, InsufficientFunds
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import ScreeningOutcome, StatementKind
from saanphaen.workflows.budget.ledger.years import activities_of, find_year, set_screening
from saanphaen.workflows.budget.monitoring.year_end.commands import (
    extend_carry_over,
    release_leftover,
    reverse_year_end,
    settle_year,
)
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from saanphaen.workflows.budget.project_changes.errors import ChangeClosed, ChangePending, NotCompensable
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from saanphaen.workflows.budget.project_changes.values import ProjectChangeStep
from tests.support.budget.year_end import YearEndOffice
from tests.support.plans.paper_records import ago
from tests.support.speedups.sampling import rounds

ROUNDS = 4


def at_once(calls, refusals):
    """Start all calls together, each in its own thread and transaction, and return their results or refusals."""
    barrier = Barrier(len(calls))

    def run(call):
        barrier.wait()
        try:
            return call()
        except refusals as refusal:
            return refusal

    with ThreadPoolExecutor(len(calls)) as pool:
        return list(pool.map(run, calls))


class Simulation:
    def __init__(self, office, seed):
        self.office, self.random = office, random.Random(seed)
        self.act, self.moved, self.pending, self.statements = Counter(), Counter(), {}, 0
        self.allotment_id = None
        self.remainder = self.random.randrange(1, 1000)

    def budget(self, uid):
        return self.act[uid] + self.moved[uid]

    def propose_and_screen(self):
        office = self.office
        office.open_action_plan()
        asked = {}
        for index in range(14):
            amount = self.random.randrange(10**7, 10**9)
            asked[office.add_project(f"โครงการ {index}", amount)] = amount
        office.play_to("record_letter")
        uids = {one.id: one.uid for one in office.rows(YearProject)}
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            office.year_id = find_year(uow.session, office.unit, 2571).id
            stored = activities_of(uow.session, office.year_id)
            self.ids = {uid: one.id for uid, one in stored.items()}
            self.projects = {uid: uids[one.project_id] for uid, one in stored.items()}
            results = {
                uid: (
                    ScreeningOutcome.Y1 if index < 11 else ScreeningOutcome.Y2,
                    self.random.randint(10**6, asked[project]),
                )
                for index, (uid, project) in enumerate(self.projects.items())
            }
            set_screening(uow, office.year_id, results, on=ago(90))
        supported = {uid: amount for uid, (outcome, amount) in results.items() if outcome == ScreeningOutcome.Y1}
        assert (sum(office.money("requested").values()), office.money("supported")) == (sum(asked.values()), supported)
        self.record(StatementKind.BILL, supported)
        assert office.money() == {}
        self.act.update({uid: amount - self.random.randrange(1000) for uid, amount in supported.items()})
        self.record(StatementKind.ACT, self.act)

    def record(self, kind, amounts, supersedes_id=None):
        """Split each amount over two lines that all activities share."""
        first = {self.ids[uid]: self.random.randint(0, amount) for uid, amount in amounts.items()}
        second = {self.ids[uid]: amount - first[self.ids[uid]] for uid, amount in amounts.items()}
        lines = [
            NewLine("งบลงทุน", sum(first.values()), shares=first),
            NewLine("งบดำเนินงาน", sum(second.values()) + self.remainder, shares=second),
        ]
        self.statements += 1
        with self.office.engine.unit_of_work(self.office.actor("planner")) as uow:
            statement = NewStatement(kind, ago(80 - self.statements), lines, supersedes_id=supersedes_id)
            return record_statement(uow, self.office.year_id, statement).statement.id

    def correct_act(self):
        uid = self.random.choice(list(self.act))
        corrected = Counter({**self.act, uid: self.random.randint(0, self.act[uid])})
        if corrected[uid] + self.moved[uid] < 0:
            with pytest.raises(FundsInUse):
                self.record(StatementKind.ACT, corrected)
        else:
            self.record(StatementKind.ACT, corrected)
            self.act = corrected
        halves = {uid: amount // 2 for uid, amount in self.act.items()}
        self.allotment_id = self.record(StatementKind.ALLOTMENT, halves, self.allotment_id)  # A new one would fall.

    def send(self, source, target, taken, given):
        """Take from one activity and give to another. A target of None is a new project."""
        gains, edits = Counter({None: taken - given}), []
        for uid, gain in ((source, -taken), (target, given)):
            if uid:
                gains[uid] += gain
                budget = self.budget(uid) + gain
                edits.append(ProjectEdit(self.projects[uid], budgets={uid: budget}, cancel=not budget))
        if not target:
            edits.append(ProjectEdit(texts={"name": f"นอกแผน {given}"}, added=[("กิจกรรม", given)]))
        change = self.office.send(*edits, skip_reason="เร่งด่วน")
        if not target:
            gains[change.proposal.projects[-1].after.activities[0].uid] = given
        return change, gains

    def send_rivals(self):
        """Two requests want the same project, and two want more than half of the free funds each."""
        choose = self.random
        sources = choose.sample([uid for uid in self.projects if self.budget(uid) > 2], 3)
        targets = choose.sample([uid for uid in self.projects if uid not in sources], 5)
        calls = []
        for source, target in zip([*sources, sources[0]], [None, *targets[:3]], strict=True):
            whole = source == sources[1] and choose.random() < 0.5
            taken = self.budget(source) if whole else choose.randrange(2, self.budget(source))
            calls.append(partial(self.send, source, target, taken, choose.randrange(1, taken)))
        free = self.budget(None)
        calls += [partial(self.send, None, target, 0, free // 2 + 1) for target in targets[3:]]
        results = at_once(calls, (ChangePending, InsufficientFunds))
        refused = Counter(type(one) for one in results if isinstance(one, Exception))
        assert refused == {ChangePending: 1, InsufficientFunds: 1 if free else 2}
        self.pending = dict(one for one in results if not isinstance(one, Exception))

    def decide_all(self):
        """Reject one change. Each other one is applied in a race with a second click or a withdrawal."""
        office = self.office
        rejected = self.random.choice(list(self.pending))
        office.decide(rejected)
        office.decide(rejected, self.random.choice(["reject", "return"]))
        del self.pending[rejected]
        at_once([partial(office.approve, change, ProjectChangeStep.TRANSFER) for change in self.pending], ())
        self.check()
        calls = []
        for index, change in enumerate(self.pending):
            apply = partial(office.answer, office.task_of(change), "planner")
            calls += [apply, partial(office.withdraw, change) if index == 1 else apply]
        results = at_once(calls, (TaskNotActive, InstanceNotActive, ChangeClosed))
        for index, gains in enumerate(self.pending.values()):
            assert results[2 * index : 2 * index + 2].count(None) == 1
            if index != 1 or results[2] is None:
                self.moved.update(gains)
                self.projects = {uid: one for uid, one in self.projects.items() if self.budget(uid) or not gains[uid]}
        self.pending = {}

    def check(self):
        assert self.office.money() == self.act + self.moved
        assert self.office.money("reserved") == sum((-gains for gains in self.pending.values()), Counter())
        assert min(self.office.money("available").values()) > 0
        with self.office.engine.reading() as read:
            position = load_year_position(read.session, self.office.year_id)
        assert position.total.budget == self.act.total() + self.remainder
        assert position.unassigned.budget == self.remainder


class Closing:
    """Continues a simulation from its first payments until the year is closed."""

    def __init__(self, year):
        self.year, self.office, self.random = year, year.office, year.random
        self.budget = year.act + year.moved
        self.paid, self.owed, self.kept, self.returned = Counter(), Counter(), Counter(), Counter()
        stored = self.office.run(lambda uow, year_id: activities_of(uow.session, year_id))
        self.ids = {uid: stored[uid].id for uid in self.budget if uid}

    def free(self, uid):
        return self.budget[uid] - self.paid[uid] - self.owed[uid]

    def report(self):
        self.office.spend({uid: (self.paid[uid], self.owed[uid]) for uid in self.ids})

    def use_leftover(self):
        for uid in self.ids:
            self.paid[uid], self.owed[uid] = (self.random.randint(0, self.budget[uid] // 3) for _ in range(2))
        self.report()
        source, target = self.random.sample([uid for uid in self.year.projects if self.paid[uid]], 2)
        amount = self.free(source)
        calls = [
            partial(self.office.run, release_leftover, {self.ids[source]: amount + more}, "ประหยัด")
            for more in (0, 0, 1)
        ]
        assert [isinstance(result, InsufficientFunds) for result in at_once(calls, InsufficientFunds)] == [
            False,
            False,
            True,
        ]
        change, gains = self.year.send(None, target, 0, self.random.randint(1, amount))
        self.office.approve(change)
        self.budget.update({source: -amount, None: amount})
        self.budget.update(gains)
        assert (change.proposal.case, self.office.money()) == (5, +self.budget)

    def carry_over(self):
        self.office.go_to("2028-10-02")
        self.office.run(settle_year)
        self.office.run(reverse_year_end, "เริ่มใหม่")
        at_once([partial(self.office.run, settle_year)] * 2, ())
        self.kept = +self.owed
        assert self.office.money("carried") == self.kept

    def correct(self):
        decisions = {}
        for uid in self.random.sample(list(self.ids), 4):
            self.returned[uid] = self.random.randint(0, self.free(uid))
            self.kept[uid] = self.owed[uid] + self.random.randint(0, self.free(uid) - self.returned[uid])
            decisions[self.ids[uid]] = SettlementDecision(self.kept[uid], self.returned[uid], "ข้อยกเว้น")
        self.office.run(settle_year, decisions)

    def pay(self):
        payments = Counter({uid: self.random.randint(0, owed // 2) for uid, owed in self.owed.items()})
        self.paid, self.owed, self.kept = self.paid + payments, self.owed - payments, self.kept - payments
        self.report()

    def extend(self):
        self.office.go_to("2029-04-02")
        self.office.run(extend_carry_over, dt.date(2029, 9, 30), "กค 0402/1")
        self.office.run(settle_year)

    def expire(self):
        self.office.go_to("2029-10-01")
        self.office.run(settle_year)
        self.kept = Counter()
        self.pay()  # a late statement
        self.office.run(settle_year)
        assert self.office.money("lapsed_contract") == self.owed

    def compensate(self):
        """Two later years want to compensate the same contract."""
        office, uid = self.office, self.random.choice(list(self.owed))
        years = [office.fund(number) for number in (2572, 2573)]
        results = at_once(
            [partial(office.compensate, one, self.ids[uid], self.owed[uid]) for one in years], NotCompensable
        )
        (change,) = (one for one in results if not isinstance(one, Exception))
        office.approve(change)
        later = office.run(lambda uow, _id: load_year_position(uow.session, change.year_id))
        assert (later.total.budget, later.activity_or_pool(max(later.activities)).budget) == (
            later.total.act,
            self.owed[uid],
        )

    def check(self):
        money = self.office.money
        assert (money("outstanding"), money("returned")) == (+self.kept, +self.returned)
        assert money("lapsed") == self.budget - self.paid - self.returned - self.kept
        position = self.office.run(lambda uow, year_id: load_year_position(uow.session, year_id))
        total = position.total
        assert (
            total.paid + total.returned + total.lapsed + self.kept.total()
            == self.year.act.total() + self.year.remainder
        )
        assert (position.balanced, position.shortfalls) == (not self.kept, {})


@pytest.mark.parametrize("seed", range(rounds(1, 2)))
def test_no_satang_appears_or_vanishes(database_url, tmp_path, seed):
    with closing(YearEndOffice(database_url, tmp_path)) as office:
        year = Simulation(office, seed)
        year.propose_and_screen()
        for step in (year.send_rivals, year.decide_all, year.correct_act) * ROUNDS:
            step()
            year.check()
        assert +year.moved
        end = Closing(year)
        end.use_leftover()
        for step in (end.carry_over, *(end.correct, end.pay) * 2, end.extend, end.correct, end.expire, end.compensate):
            step()
            end.check()
