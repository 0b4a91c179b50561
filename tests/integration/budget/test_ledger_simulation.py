"""Any history of the ledger's commands agrees with independent books, also when people act at the same moment."""

import datetime as dt
import random
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from threading import Barrier

import pytest

from saanphaen.engine import InstanceNotActive, TaskNotActive
from saanphaen.workflows.budget.ledger.errors import FundsInUse, InsufficientFunds
from saanphaen.workflows.budget.ledger.states import ScreeningOutcome
from saanphaen.workflows.budget.ledger.years import set_screening
from saanphaen.workflows.budget.project_changes.errors import ChangeClosed, ChangePending, NotCompensable
from tests.support.budget.ledger_simulation import checks
from tests.support.budget.ledger_simulation.entries import (
    LEFTOVER,
    Act,
    AllotmentFile,
    Approval,
    Projects,
    Release,
    Request,
    Row,
    Sheet,
    Transfer,
    YearEnd,
)
from tests.support.budget.ledger_simulation.history import History
from tests.support.budget.ledger_simulation.office import LedgerOffice
from tests.support.budget.ledger_simulation.search import RandomLedgers
from tests.support.plans.paper_records import ago
from tests.support.random_actions import Action, play_or_shrink
from tests.support.speedups.sampling import rounds

YEAR = 2571


def test_random_histories_agree_with_the_books_in_any_order(sqlite_url, tmp_path):
    """The seeds are fixed. After the first two, each history tries what the product has not accepted yet."""
    least = rounds(4, 40)
    with closing(RandomLedgers(tmp_path, sqlite_url)) as ledgers:
        for seed in range(least + 4):
            if seed < least or ledgers.never_accepted:
                ledgers.search(seed, wanted=ledgers.never_accepted if seed >= 2 else ())

    assert not ledgers.never_accepted
    assert ledgers.accepted["transfer_free_money"] >= least // 2
    assert ledgers.replayed >= least // 2


def test_a_failure_shrinks_to_the_actions_that_cause_it():
    def play(actions):
        assert not {"3", "11"} <= {action.name for action in actions}, "Both happened"

    with pytest.raises(AssertionError) as failure:
        play_or_shrink(play, [Action(str(number), ()) for number in range(20)])

    assert failure.value.__notes__ == ["These actions cause the failure:\n  3()\n  11()"]


def at_once(calls, refusals=()):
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


class Rivalry(History):
    """A year from random proposals to its close, in which colleagues compete for the same money."""

    def __init__(self, office, seed):
        self.random = random.Random(seed)
        office.open_action_plan()
        asked = {f"โครงการ {number}": self.random.randrange(10**7, 10**9) for number in range(14)}
        for name, amount in asked.items():
            office.add_project(name, amount)
        office.play_to("record_letter")
        office.read_names()
        self.supported = {name: self.random.randint(10**6, asked[name]) for name in list(asked)[:11]}
        results = {
            office.activities[name].uid: (
                (ScreeningOutcome.Y1, self.supported[name]) if name in self.supported else (ScreeningOutcome.Y2, amount)
            )
            for name, amount in asked.items()
        }
        office.run(set_screening, office.years[YEAR], results, on=ago(90))
        office.enter_act(Act(YEAR, self.supported, unassigned=1), kind="bill")
        super().__init__(office, [Projects(YEAR, {name: [name] for name in asked})])
        self.active = list(asked)
        assert (self.amounts("requested"), self.amounts("supported")) == (asked, self.supported)
        assert not self.amounts("budget")
        act = {name: amount - self.random.randrange(1000) for name, amount in self.supported.items()}
        self.enter(Act(YEAR, act, unassigned=self.random.randrange(1, 1000)))

    def amounts(self, name):
        return {holder: money[name] for holder, money in self.figures[YEAR].holders.items() if money[name]}

    def race(self, entries, refusals):
        """Enter all at once. The books must allow those that the product accepts. Return the refusals by type."""
        results = at_once([partial(self.office.enter, entry) for entry in entries], refusals)
        for entry, result in zip(entries, results, strict=True):
            if not isinstance(result, Exception):
                assert not checks.why_not(entry, self.entries, self.figures)
                self.entries.append(entry)
        self.check(YEAR)
        return Counter(type(result) for result in results if isinstance(result, Exception))

    def send_rivals(self):
        """Two requests want the same project, and two want more than half of the free funds each."""
        books, draw = self.books(YEAR), self.random
        sources = draw.sample([name for name in self.active if books.budget(name) > 2], 3)
        targets = draw.sample([name for name in self.active if name not in sources], 5)
        requests = []
        for source, target in zip([*sources, sources[0]], [f"นอกแผน {len(self.entries)}", *targets[:3]], strict=True):
            cancels = source == sources[1] and draw.random() < 0.5
            taken = books.budget(source) if cancels else draw.randrange(2, books.budget(source))
            requests.append(Request(YEAR, source, taken, target, draw.randrange(1, taken), cancels_source=cancels))
        half = books.budget(LEFTOVER) // 2 + 1
        requests += [Request(YEAR, LEFTOVER, half, target, half) for target in targets[3:]]
        refused = self.race(requests, (ChangePending, InsufficientFunds))
        assert refused == {ChangePending: 1, InsufficientFunds: 1 if books.budget(LEFTOVER) else 2}

    def decide_all(self):
        """Refuse one request. Each other one is transferred in a race with a second click or a withdrawal."""
        office = self.office
        refused = self.random.choice(self.books(YEAR).pending)
        office.decide(refused)
        office.decide(refused, self.random.choice(["reject", "return"]))
        self.forget(refused)
        pending = self.books(YEAR).pending
        self.race([Approval(YEAR, request) for request in pending], ())
        calls = []
        for request in pending:
            transfer = partial(office.decide, request, task=office.task_of(request))
            calls += [transfer, partial(office.withdraw, request) if request is pending[1] else transfer]
        results = at_once(calls, (TaskNotActive, InstanceNotActive, ChangeClosed))
        for index, request in enumerate(pending):
            assert sum(isinstance(result, Exception) for result in results[2 * index : 2 * index + 2]) == 1
            if request is pending[1] and results[2]:
                self.entries = [entry for entry in self.entries if request not in (entry, getattr(entry, "request", 0))]
            else:
                self.entries.append(Transfer(YEAR, request, office.today))
                self.active = [name for name in self.active if not (request.cancels_source and name == request.source)]
        office.read_names()
        self.check(YEAR)

    def lower_act(self):
        books = self.books(YEAR)
        name = self.random.choice(list(self.supported))
        cut = self.random.randint(0, books.act.amounts[name])
        if cut > books.budget(name):
            with pytest.raises(FundsInUse):
                self.correct_act(name, -cut)
        else:
            self.correct_act(name, -cut)
        halves = {name: amount // 2 for name, amount in self.books(YEAR).act.amounts.items()}
        self.enter(AllotmentFile(YEAR, self.office.today, halves))

    def pay(self):
        """Import a sheet in which up to a third of each budget is paid, or up to half of what is owed."""
        books, rows = self.books(YEAR), []
        for name in filter(books.budget, books.activities):
            paid, used, _disagrees = books.spending(name).money()
            used = used or self.random.randint(1, books.budget(name) * 2 // 3 + 1)
            rows.append(Row(name, paid + self.random.randint(0, (used - paid) // 2), used))
        self.enter(Sheet(YEAR, self.office.today, rows))

    def use_leftover(self):
        books = self.books(YEAR)
        source, target = self.random.sample([name for name in self.active if books.free(name) > 0], 2)
        releases = [Release(YEAR, source, books.free(source) + more) for more in (0, 0, 1)]
        assert self.race(releases, InsufficientFunds) == {InsufficientFunds: 1}
        self.transfer(LEFTOVER, target, self.random.randint(1, books.free(source)))
        assert self.office.ids[self.books(YEAR).applied[-1]].proposal.case == 5

    def record_year_end(self):
        self.settle(self.active[0], None, 0, False)

    def make_exceptions(self):
        for name in self.random.sample([name for name in self.active if self.books(YEAR).budget(name)], 2):
            books = self.books(YEAR)
            paid, used, _disagrees = books.spending(name).money()
            returned = self.random.randint(0, books.free(name))
            self.settle(name, used - paid + self.random.randint(0, books.free(name) - returned), returned, True)

    def compensate_twice(self):
        """Two later years want to compensate the same contract."""
        lapsed, debt = self.random.choice(list(self.amounts("debt").items()))
        for year in (YEAR + 2, YEAR + 3):
            self.enter(Projects(year, {f"road {year}": [f"road {year}"]}))
            self.enter(Act(year, {f"road {year}": 2 * debt}))
        requests = [Request(year, f"road {year}", debt, f"ชดเชย {year}", debt, lapsed) for year in (YEAR + 2, YEAR + 3)]
        assert self.race(requests, NotCompensable) == {NotCompensable: 1}
        self.approve(0, True)


@pytest.mark.parametrize("seed", range(rounds(1, 2)))
def test_no_satang_appears_or_vanishes_when_colleagues_act_at_once(database_url, tmp_path, seed):
    with closing(LedgerOffice(database_url, tmp_path)) as office:
        year = Rivalry(office, seed)
        for step in (year.send_rivals, year.decide_all, year.lower_act) * rounds(2, 4):
            step()
        year.go_to(dt.date(2028, 9, 30))
        year.pay()
        year.use_leftover()

        year.go_to(dt.date(2028, 10, 2))
        year.record_year_end()
        year.reverse_year_end(year.active[0])
        year.race([YearEnd(YEAR, office.today, {}, {}, {}, "") for _click in range(2)], ())
        for step in (year.make_exceptions, year.pay) * 2:
            step()

        year.go_to(dt.date(2029, 4, 2))
        year.extend(year.active[0])
        year.record_year_end()
        year.make_exceptions()

        year.go_to(dt.date(2029, 10, 1))
        for step in (year.record_year_end, year.pay, year.record_year_end):
            step()
        holders = year.figures[YEAR].holders
        assert year.amounts("debt") == +Counter(
            {name: money["used"] - money["paid"] for name, money in holders.items()}
        )
        assert year.figures[YEAR].total["is_balanced"]
        year.compensate_twice()
