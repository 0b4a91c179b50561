"""Each approval and the transfer check again that a project change's money is there."""

import datetime as dt
from contextlib import closing

import pytest

from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.models import LedgerStatement
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from saanphaen.workflows.budget.project_changes import errors
from saanphaen.workflows.budget.project_changes.commands import lower_compensation, send_change
from saanphaen.workflows.budget.project_changes.paper_resolution import RecordSignedOrder
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest, ProjectEdit
from saanphaen.workflows.budget.project_changes.values import ProjectChangeStep
from saanphaen.workflows.budget.withdrawals.errors import RequestRestsOnEntry
from tests.support.budget.ledger import MILLION
from tests.support.budget.project_changes import CUT
from tests.support.budget.project_rows import CLOSE, Road
from tests.support.budget.year_end import SPENT, YearEndOffice
from tests.support.pages.form_users import send_drawn_form
from tests.support.plans.data_requests import texts_at_xpath
from tests.support.processes.diagram_edits import DiagramEdit, propose

REASON = "บันทึกผิดรายการ"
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


def test_an_added_approval_checks_the_money_too_and_does_not_stop_a_signed_order(office):
    assert propose(office.engine, DiagramEdit("project-change", "approve_after", ProjectChangeStep.OPINION.value)) == ""
    change = office.send(CUT)
    office.decide(change)
    office.spend({"paving": (0, 6 * MILLION)})
    added = office.task_of(change)
    assert added.element_id not in STEPS

    with pytest.raises(errors.MoneyGone):
        office.engine.complete(added.id, {"outcome": "approve"}, office.actor("governor"))
    page = office.browser("planner").get(f"/project-changes/{change.id}/from-paper?signed=1")
    assert texts_at_xpath(page, "//input[@name='task']/@value") == [added.id]

    record_signed_order(office, change)
    assert (office.state(change), office.money("shortfall")) == ("applied", {"paving": MILLION})


def recall(office, satang, meaning):
    line = NewLine("paving", -satang, shares={office.year.activities["paving"]: -satang}, meaning=meaning)
    letter = NewStatement("allotment", dt.date(2026, 2, 1), [line], is_partial=True)
    return office.run(record_statement, letter).statement.id


def test_a_recall_or_a_row_for_the_whole_project_can_take_the_money(office):
    change = office.send(CUT)
    letter = recall(office, 6 * MILLION, "activity")
    with pytest.raises(errors.MoneyGone):
        office.decide(change)
    office.run(withdraw_statement, letter, REASON)

    office.run(lambda uow, _year_id: Road(uow, office.year).row(100, 0, 5.5))
    with pytest.raises(errors.MoneyGone) as refused:
        office.decide(change)
    assert refused.value.facts["baht"] == "500,000"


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


def lower(office, change):
    return office.run(lambda uow, _year_id: lower_compensation(uow, change.id))


def last_statement(office):
    return max(row.id for row in office.rows(LedgerStatement))


@pytest.mark.parametrize("is_signed_after_payment", [False, True])
def test_a_compensation_rises_again_when_the_payment_is_withdrawn(office, compensation, is_signed_after_payment):
    if not is_signed_after_payment:
        office.approve(compensation)
    office.clock.advance(minutes=1)
    pay_one_million(office)
    record_signed_order(office, compensation)
    assert lower(office, compensation)
    planner, url = office.browser("planner"), f"/withdraw/statement/{last_statement(office)}"
    assert any("ชดเชย" in text and "หนี้" in text for text in texts_at_xpath(planner.get(url), "//*[@data-dependent]"))

    assert planner.post(url, {"reason": REASON}).status_code == 303

    assert compensating_money(office) == (3 * MILLION, 3 * MILLION)
    assert office.run(lambda uow, _year_id: load_year_position(uow.session, office.later.id)).leftover == 0


def test_a_payment_stays_while_a_request_holds_the_money_that_it_freed(office, compensation):
    office.approve(compensation)
    office.clock.advance(minutes=1)
    pay_one_million(office)
    lower(office, compensation)
    request = ChangeRequest(office.later.id, [ProjectEdit("market", budgets={"fair": MILLION})], "เพิ่มงาน")
    office.run(lambda uow, _year_id: send_change(uow, request))

    with pytest.raises(RequestRestsOnEntry):
        office.run(withdraw_statement, last_statement(office), REASON)


def test_a_project_with_a_row_is_compensated_for_each_share_of_its_contract(office):
    shares = {ShareKey(2569, "paving"): 2 * MILLION, ShareKey(2569, "lights"): MILLION}
    terms = Terms(3 * MILLION, dt.date(2026, 6, 1), number="1/2569", shares=shares)
    office.run(lambda uow, _year_id: record_contract(uow, office.year.projects["road"], terms))
    office.run(lambda uow, _year_id: Road(uow, office.year).row(CLOSE, 0, 3))
    paving = office.year.activities["paving"]
    office.run(settle_year, {paving: SettlementDecision(0, 0, "ไม่ได้กันเงิน")}, unknown_is_zero=True)
    change = office.compensate(office.later, paving, 3 * MILLION)
    office.approve(change)

    def yearly_shares():
        (contract,) = office.run(lambda uow, year_id: load_year_position(uow.session, year_id)).contracts.in_force(1)
        return contract.yearly_shares

    assert yearly_shares() == {2570: 3 * MILLION}
    office.clock.advance(minutes=1)
    payment = office.run(lambda uow, _year_id: Road(uow, office.year).row(CLOSE + 1, 2.5, 3))
    assert lower(office, change)
    assert compensating_money(office) == (MILLION // 2, MILLION // 2)
    assert yearly_shares() == {2569: 2.5 * MILLION, 2570: MILLION // 2}
    office.run(withdraw_statement, payment, REASON)
    assert (compensating_money(office), yearly_shares()) == ((3 * MILLION, 3 * MILLION), {2570: 3 * MILLION})


def test_two_requests_never_block_each_other(office):
    """The free funds have 3 million, of which two requests reserve 1 and 2. Then a recall takes 1 away."""
    office.approve(office.send(ProjectEdit("road", budgets={"paving": 3 * MILLION})))
    first = office.send(ProjectEdit("market", budgets={"fair": MILLION}))
    second = office.send(ProjectEdit("craft", budgets={"course": 2 * MILLION}))
    recall(office, MILLION, "leftover")
    for change in (first, second):
        office.approve(change, until=ProjectChangeStep.TRANSFER)

    office.decide(second)

    with pytest.raises(errors.LeftoverGone):
        office.decide(first)
