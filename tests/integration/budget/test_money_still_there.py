"""Each approval and the transfer check again that a project change's money is there."""

import datetime as dt
from contextlib import closing

import pytest

from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.funds import Move, append_moves
from saanphaen.workflows.budget.ledger.states import MovementKind
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from saanphaen.workflows.budget.project_changes import errors
from saanphaen.workflows.budget.project_changes.paper_resolution import RecordSignedOrder
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from saanphaen.workflows.budget.project_changes.values import ProjectChangeStep
from tests.support.budget.ledger import MILLION
from tests.support.budget.project_changes import CUT
from tests.support.budget.year_end import SPENT, YearEndOffice
from tests.support.pages.form_users import send_drawn_form
from tests.support.plans.data_requests import texts_at_xpath

STEPS = (ProjectChangeStep.OPINION, ProjectChangeStep.COMMITTEE, ProjectChangeStep.TRANSFER)


@pytest.fixture
def office(database_url, tmp_path):
    with closing(YearEndOffice(database_url, tmp_path)) as opened:
        yield opened


def record_signed_order(office, change):
    while task := office.task_of(change):
        office.confirm(office.submit(office.on_paper(task, kind=RecordSignedOrder)))


@pytest.mark.parametrize("step", STEPS)
def test_money_that_was_used_since_the_request_moves_only_after_a_correction(office, step):
    change = office.send(CUT)
    office.approve(change, until=step)
    office.spend({"paving": (MILLION, 4 * MILLION + 1)})

    with pytest.raises(errors.MoneyGone) as refused:
        office.decide(change)
    assert (refused.value.facts["baht"], office.task_of(change).element_id) == ("0.01", step)
    assert (office.state(change), office.money()["paving"]) == ("pending", 6 * MILLION)

    office.spend({"paving": (MILLION, 4 * MILLION)})
    office.approve(change)
    assert office.money()["paving"] == 5 * MILLION


def test_a_blocked_request_can_be_rejected(office):
    change = office.send(CUT)
    office.approve(change, until=ProjectChangeStep.COMMITTEE)
    office.spend({"paving": (0, 6 * MILLION)})
    with pytest.raises(errors.MoneyGone):
        office.confirm(office.submit(office.on_paper(office.task_of(change))))
    office.decide(change, "reject")
    assert office.state(change) == "rejected"


def test_a_signed_order_is_recorded_from_any_step_with_its_shortfall(office):
    change = office.send(CUT)
    office.spend({"paving": (0, 6 * MILLION)})
    record_signed_order(office, change)
    assert (office.state(change), office.money("shortfall")) == ("applied", {"paving": MILLION})


def test_no_money_moves_after_the_year(office):
    change = office.send(CUT)
    office.approve(change, until=ProjectChangeStep.TRANSFER)
    with pytest.raises(errors.DecidedTooLate):
        office.answer(office.task_of(change), "planner", document_date=dt.date(2026, 10, 1))
    office.spend()
    weir = office.year.activities["weir"]
    office.run(settle_year, {weir: SettlementDecision(4 * MILLION, 0, "กันเงินทั้งหมด")})

    with pytest.raises(errors.YearOver):
        office.decide(change)
    with pytest.raises(errors.YearOver):
        office.send(ProjectEdit("water", budgets={"weir": 3 * MILLION}))
    renaming = office.send(ProjectEdit("water", texts={"name": "ฝายน้ำล้น"}))
    office.approve(renaming)
    assert (office.state(change), office.state(renaming)) == ("pending", "applied")


@pytest.fixture
def compensation(office):
    """A request to compensate 3 million that lapsed on the weir's contract."""
    terms = Terms(3 * MILLION, dt.date(2026, 6, 1), number="1/2569", shares={ShareKey(2569, "weir"): 3 * MILLION})
    office.run(lambda uow, _year_id: record_contract(uow, office.year.projects["water"], terms))
    office.spend()
    weir = office.year.activities["weir"]
    office.run(settle_year, {weir: SettlementDecision(0, 0, "ไม่ได้กันเงิน")})
    return office.compensate(office.later, weir, 3 * MILLION)


def pay_one_million(office):
    office.spend(SPENT | {"weir": (MILLION, 2 * MILLION)})


def compensating_money(office):
    later = office.run(lambda uow, _year_id: load_year_position(uow.session, office.later.id))
    money = later.activities[max(later.activities)]
    return money.budget, money.committed


def test_a_compensation_is_at_most_todays_debt(office, compensation):
    office.approve(compensation, until=ProjectChangeStep.TRANSFER)
    pay_one_million(office)
    with pytest.raises(errors.DebtFell) as refused:
        office.decide(compensation)
    assert refused.value.facts["baht"] == "2,000,000"

    office.withdraw(compensation)
    office.approve(office.compensate(office.later, office.year.activities["weir"], 2 * MILLION))
    assert compensating_money(office) == (2 * MILLION, 2 * MILLION)


def test_a_signed_compensation_commits_only_the_debt(office, compensation):
    pay_one_million(office)
    record_signed_order(office, compensation)
    assert compensating_money(office) == (3 * MILLION, 2 * MILLION)


def test_the_review_task_offers_to_lower_a_compensation_after_a_late_payment(office, compensation):
    office.approve(compensation)
    pay_one_million(office)
    office.engine.run_due()
    planner, url = office.browser("planner"), f"/project-changes/{compensation.id}"
    (task,) = office.engine.tasks(process_id="budget-reentry")
    page = planner.get(f"/tasks/{task.id}")
    assert " 1,000,000 บาท" in texts_at_xpath(page, "//*[@data-excess-compensation-1]")[0]
    assert url in texts_at_xpath(page, "//@href")

    assert send_drawn_form(planner, url, "/lower-compensation").status_code == 303

    office.engine.run_due()
    assert compensating_money(office) == (2 * MILLION, 2 * MILLION)
    assert not office.engine.tasks(process_id="budget-reentry")


def test_two_requests_never_block_each_other(office):
    """The free funds have 3 million, of which two requests reserve 1 and 2. Then a return takes 1 away."""
    office.approve(office.send(ProjectEdit("road", budgets={"paving": 3 * MILLION})))
    first = office.send(ProjectEdit("market", budgets={"fair": MILLION}))
    second = office.send(ProjectEdit("craft", budgets={"course": 2 * MILLION}))
    office.run(append_moves, [Move(None, None, MILLION, MovementKind.RETURN)], basis="ส่งคืน")
    for change in (first, second):
        office.approve(change, until=ProjectChangeStep.TRANSFER)

    office.decide(second)

    with pytest.raises(errors.LeftoverGone):
        office.decide(first)
