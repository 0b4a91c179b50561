"""The ledger keeps every satang accounted for, in whichever order documents and changes arrive."""

import datetime as dt
import random
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import replace
from threading import Barrier

import pytest
from sqlalchemy import select
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import Base, NotAuthorized
from saanphaen.workflows.budget.ledger import errors
from saanphaen.workflows.budget.ledger.balances import load_year_position, load_year_positions
from saanphaen.workflows.budget.ledger.corrections import ProjectDetails, correct_project
from saanphaen.workflows.budget.ledger.funds import Move, free_reservation, move_funds, reserve_funds
from saanphaen.workflows.budget.ledger.lines import Portion
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.projects_from_plan import load_project_brief
from saanphaen.workflows.budget.ledger.shares import confirm_shares
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.ledger.years import amend_project, open_year
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.large_years import database_work
from tests.support.budget.ledger import DAY, MILLION, funded_year, project_rows

# The ids that `funded_year` gives its year, projects and activities in an empty database.
YEAR = 1
ROAD, WATER, MARKET = 1, 2, 3
PAVING, LIGHTS, WEIR, FAIR = 1, 2, 3, 4
FREE_FUNDS = None


class Ledger(ActionOffice):
    """A year that has projects, but no statements yet."""

    def __init__(self, url, folder):
        super().__init__(url, folder, opened=False)
        with self.engine.unit_of_work() as uow:
            funded_year(uow, self.unit, 2572, act=False)

    def run(self, command, *arguments, by="planner", **options):
        with self.engine.unit_of_work(self.actor(by)) as uow:
            return command(uow, YEAR, *arguments, **options)

    def record(self, kind, *lines, days=0, **options):
        return self.run(record_statement, NewStatement(kind, DAY + dt.timedelta(days), lines, **options))

    def assign(self, kind, shares, **options):
        self.run(confirm_shares, {self.position.lines[kind][0].line.id: shares}, **options)

    def money(self, activity_id):
        return self.position.activity_or_pool(activity_id)

    @property
    def position(self):
        return self.run(lambda uow, year_id: load_year_position(uow.session, year_id))

    def asked_on(self, day):
        self.clock.set(f"{day}T10:00:00+07:00")
        self.engine.run_due()
        return [task.element_id for task in self.engine.tasks(process_id="follow-up-year")]


@pytest.fixture
def ledger(database_url, tmp_path):
    with closing(Ledger(database_url, tmp_path)) as office:
        yield office


def test_only_lines_whose_shares_change_are_counted(ledger):
    ledger.record("act", NewLine("a", 90), NewLine("b", 10))
    first, second = (assigned.line.id for assigned in ledger.position.lines["act"])
    choices = [{first: {PAVING: 90}}, {first: {PAVING: 90}}, {first: {PAVING: 90}, second: {WEIR: 10}}]
    assert [ledger.run(confirm_shares, shares) for shares in choices] == [1, 0, 1]


@pytest.mark.both_databases
def test_only_the_latest_valid_statement_counts(ledger):
    assert ledger.record("bill", NewLine("a", 90), NewLine("b", 10)).created
    assert not ledger.record("bill", NewLine("b", 10), NewLine("a", 90)).created
    assert ledger.record("bill", NewLine("b", 10), NewLine("a", 90), days=3).created
    assert ledger.position.total.budget is None
    latest = ledger.record("allotment", NewLine("a", 70), days=9).statement.id
    ledger.record("allotment", NewLine("a", 30), days=1)
    corrected = ledger.record("allotment", NewLine("a", 60), days=8, supersedes_id=latest).statement.id
    for statement_id, before, after in ((corrected, 60, 70), (latest, 70, 30)):
        assert ledger.position.total.budget == before
        ledger.run(withdraw_statement, statement_id, "wrong")
        assert ledger.position.total.budget == after
    with pytest.raises(errors.TotalMismatch):
        ledger.record("act", NewLine("a", 1), stated_total=2)
    with pytest.raises(NotAuthorized):
        ledger.run(withdraw_statement, latest, "wrong", by="governor")
    for table in ("statement", "line", "withdrawal", "event"):
        with pytest.raises(DBAPIError, match="append-only"), ledger.engine.unit_of_work() as uow:
            uow.session.execute(Base.metadata.tables[f"budget_{table}"].delete())


def test_shares_follow_paired_lines_without_prorating(ledger):
    for kind, amount in (("act", 100), ("bill", 100), ("allotment", 50)):
        ledger.record(kind, NewLine("a", amount))
    ledger.assign("bill", {PAVING: 60, LIGHTS: 40})
    assert (ledger.money(PAVING).act, ledger.money(WEIR).act) == (60, 0)
    assert (ledger.money(PAVING).allotted, ledger.position.unassigned.allotted) == (None, 50)
    with pytest.raises(errors.SharesExceedLine):
        ledger.assign("allotment", {PAVING: 51})
    ledger.assign("allotment", {PAVING: 50})
    never_confirmed = {ledger.position.lines["allotment"][0].line.id: 0}
    with pytest.raises(errors.BudgetChanged):
        ledger.assign("allotment", {LIGHTS: 50}, versions=never_confirmed)
    ledger.record("allotment", NewLine("a", 80), days=1)
    assert ledger.position.unassigned.allotted == 30
    ledger.record("allotment", NewLine("a", 100), days=2)
    assert (ledger.money(LIGHTS).act, ledger.money(LIGHTS).allotted) == (40, 40)


def test_a_late_act_counts_once_it_covers_the_moved_money(ledger):
    ledger.record("allotment", NewLine("a", 50, shares={PAVING: 50}))
    ledger.run(move_funds, [Move(PAVING, LIGHTS, 20), Move(PAVING, FREE_FUNDS, 5)], on=DAY)
    taken = NewLine("a", -25, shares={PAVING: -25}, meaning="follows")
    given = NewLine("b", 20, shares={LIGHTS: 20}, meaning="follows")
    ledger.record("allotment", taken, given, days=1, is_partial=True)
    ledger.record("act", NewLine("other words", 100))
    assert [ledger.money(key).budget for key in (PAVING, LIGHTS, FREE_FUNDS)] == [25, 20, 5]
    assert ledger.position.total.budget == 50
    ledger.assign("act", {PAVING: 100})
    assert ledger.money(PAVING).budget == 75
    with pytest.raises(errors.FundsInUse):
        ledger.assign("act", {PAVING: 24})


def test_spending_limits_what_can_move(ledger):
    ledger.record("act", NewLine("a", 100, shares={PAVING: 60, LIGHTS: 40}), NewLine("b", 50, shares={WEIR: 50}))
    reversal = NewLine("refund", 0, paid=-5, shares={WEIR: 0})
    ledger.record("spending", NewLine("a", 100, paid=30), NewLine("b", 50, committed=20, paid=15), reversal)
    assert (ledger.money(PAVING).paid, ledger.money(WEIR).paid, ledger.position.total.paid) == (None, 10, 40)
    with pytest.raises(errors.InsufficientFunds):
        ledger.run(reserve_funds, "all", {PAVING: 60, LIGHTS: 40})
    ledger.assign("spending", {PAVING: Portion(60, paid=30), LIGHTS: Portion(40, paid=0)})
    assert ledger.money(PAVING).available == 30
    with pytest.raises(errors.InsufficientFunds):
        ledger.run(move_funds, [Move(WEIR, FREE_FUNDS, 21, "release")])


def test_random_commands_neither_create_nor_lose_money(ledger):
    rng = random.Random(7)
    holders = [FREE_FUNDS, PAVING, LIGHTS, WEIR]
    ledger.record("act", NewLine("a", 300, shares={PAVING: 100, LIGHTS: 100, WEIR: 100}))
    commands = (
        lambda: ledger.run(reserve_funds, rng.choice("xy"), {rng.choice(holders): rng.randrange(80)}),
        lambda: ledger.run(free_reservation, rng.choice("xy")),
        lambda: ledger.run(
            move_funds, [Move(*rng.sample(holders, 2), rng.randrange(-20, 80))], reference=rng.choice("xz")
        ),
        lambda: ledger.assign("act", {key: rng.randrange(130) for key in holders[1:]}),
        lambda: ledger.record("act", NewLine("a", rng.randrange(200, 400))),
    )
    accepted = 0
    for _ in range(80):
        with suppress(errors.FundsInUse, errors.InsufficientFunds, errors.SharesExceedLine):
            rng.choice(commands)()
            accepted += 1
        position = ledger.position
        assert position.total.budget == position.statements["act"].total
        assert all(
            (position.activity_or_pool(key).budget or 0) >= position.activity_or_pool(key).reserved >= 0
            for key in holders
        )
    assert 30 < accepted < 80


@pytest.mark.both_databases
def test_two_changes_cannot_hold_the_same_money(ledger):
    ledger.record("act", NewLine("a", 100, shares={PAVING: 100}))
    barrier = Barrier(2)

    def hold(reference):
        barrier.wait()
        with suppress(errors.InsufficientFunds):
            ledger.run(reserve_funds, reference, {PAVING: 60})

    with ThreadPoolExecutor(2) as pool:
        list(pool.map(hold, "xy"))
    assert ledger.position.total.reserved == 60


def test_a_resubmission_keeps_money_corrections_and_changes(ledger):
    road, water, *_rest = project_rows()
    ledger.record("act", NewLine("a", 100, shares={FAIR: 100}))
    ledger.run(correct_project, ROAD, ProjectDetails("TH-55-A1", "", "5501", {}))
    ledger.run(amend_project, water, state=ProjectState.CANCELLED)
    with ledger.engine.unit_of_work() as uow:
        open_year(uow, ledger.unit, 2572, [replace(road, name="new"), water])
        stored = {key: uow.session.get(YearProject, key) for key in (ROAD, WATER, MARKET)}
        assert (stored[ROAD].name, stored[ROAD].owner) == ("new", "TH-55-A1")
        assert (stored[WATER].state, stored[MARKET].state) == ("cancelled", "dropped")
    assert (ledger.position.total.requested, ledger.position.projects[MARKET].budget) == (12 * MILLION, 100)


def test_the_process_asks_in_season_for_what_is_missing(ledger):
    assert ledger.asked_on("2028-05-31") == []
    assert ledger.asked_on("2028-06-01") == ["record_bill"]
    ledger.record("act", NewLine("a", 1))
    assert ledger.asked_on("2028-10-14") == []
    assert ledger.asked_on("2028-10-15") == ["record_allotment"]
    (task,) = ledger.engine.tasks()
    assert "/budget/1/statements/new?kind=allotment" in ledger.browser("planner").get(f"/tasks/{task.id}").text
    ledger.engine.complete(task.id, {}, ledger.actor("planner"))
    assert ledger.asked_on("2029-09-30") == []
    assert ledger.record("bill", NewLine("a", 1)).created


def test_a_running_year_is_not_asked_for_its_documents(ledger):
    with ledger.engine.unit_of_work() as uow:
        year = open_year(uow, ledger.unit, 2570, project_rows())
        record_statement(uow, year.id, NewStatement("registered", DAY, [NewLine("a", 1)]))
    ledger.engine.run_due()
    with ledger.engine.reading() as read:
        assert not read.session.execute(Base.metadata.tables["bpm_task"].select()).all()


def test_a_submission_opens_the_year_and_its_process(ledger):
    ledger.open_action_plan()
    ledger.play_to("rank")
    uid = ledger.add_project(satang=123_456_789)
    ledger.play_to("record_letter")
    with ledger.engine.reading() as read:
        project = read.session.scalars(select(YearProject).filter_by(uid=uid)).one()
        assert (project.rank, load_project_brief(project).items[uid].body.name) == (1, project.name)
        assert load_year_position(read.session, project.year_id).total.requested == 123_456_789
    assert ledger.key in ledger.browser("governor").get("/budget/2").text
    assert ledger.asked_on("2027-06-02") == ["record_bill"]


def test_more_years_need_no_more_queries(ledger):
    with ledger.engine.unit_of_work() as uow:
        ids = [funded_year(uow, unit).id for unit in ("TH-50", "TH-51", "NU1")]
    with ledger.engine.reading() as read, database_work(ledger.engine) as work:
        assert [year.total.budget for year in load_year_positions(read.session, ids).values()] == [12 * MILLION] * 3
    assert 0 < work.statements <= 8
