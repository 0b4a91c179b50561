"""Leftover money, carry-over, lapse and compensation."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown
from saanphaen.workflows.budget.ledger.contracts.values import Terms
from saanphaen.workflows.budget.ledger.errors import (
    BudgetChanged,
    FundsInUse,
    ImpossibleFigures,
    InsufficientFunds,
    InvalidEntry,
)
from saanphaen.workflows.budget.ledger.funds import Move, append_moves
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearEvent
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.reports.form_input import read_report_form
from saanphaen.workflows.budget.monitoring.reports.queries import all_progress
from saanphaen.workflows.budget.monitoring.year_end import errors
from saanphaen.workflows.budget.monitoring.year_end.commands import (
    extend_carry_over,
    release_leftover,
    reverse_year_end,
    settle_year,
)
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from saanphaen.workflows.budget.project_changes.errors import NotCompensable, YearOver
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from tests.support.budget.ledger import MILLION
from tests.support.budget.year_end import SPENT, YearEndOffice

PAVING, WEIR = 1, 3
MARKET = ProjectEdit("market", budgets={"fair": MILLION})


@pytest.fixture
def office(database_url, tmp_path):
    with closing(YearEndOffice(database_url, tmp_path)) as opened:
        yield opened


def asked(office):
    office.engine.run_due()
    (year,) = office.rows(BudgetYear, BudgetYear.id == office.year_id)
    tasks = office.engine.tasks(instance_id=str(year.process_instance_id))
    return [one.element_id for one in tasks if one.element_id.endswith(("settlement", "expiry", "closing"))]


def test_only_free_money_is_released_and_its_use_is_case_5(office):
    with pytest.raises(errors.NotLeftover):
        office.run(release_leftover, {PAVING: 1}, "ประหยัด")
    office.spend()
    with pytest.raises(InsufficientFunds):
        office.run(release_leftover, {PAVING: 2 * MILLION + 1}, "ประหยัด")
    with pytest.raises(NotAuthorized):
        office.run(release_leftover, {WEIR: 1}, "ประหยัด", by="agency")
    for _click in range(2):
        office.run(release_leftover, {PAVING: 2 * MILLION}, "ประหยัด", by="agency")
    change = office.send(MARKET)
    assert (change.proposal.case, change.proposal.leftover) == (5, MILLION)
    with pytest.raises(FundsInUse):
        office.run(release_leftover, {PAVING: MILLION - 1}, "แจ้งผิด")
    office.run(release_leftover, {PAVING: MILLION}, "แจ้งผิด")
    office.run(settle_year)
    assert office.money("lapsed") == {"paving": MILLION, "weir": MILLION}
    with pytest.raises(YearOver):
        office.approve(change)
    with pytest.raises(errors.YearEndRecorded):
        office.run(release_leftover, {PAVING: 0}, "แจ้งผิด")
    office.run(reverse_year_end, "บันทึกผิด")
    office.approve(change)
    office.spend({uid: (budget, 0) for uid, budget in office.money().items()})
    with pytest.raises(errors.BudgetUsedUp):
        office.run(release_leftover, {PAVING: 0}, "แจ้งผิด")


def test_the_tasks_follow_the_year_until_it_closes(office):
    assert asked(office) == ["record_settlement"]
    office.spend()
    office.run(settle_year)
    assert (asked(office), office.money("carried")) == ([], {"paving": MILLION, "weir": 3 * MILLION})
    office.go_to("2027-04-01")
    assert asked(office) == ["record_expiry"]
    with pytest.raises(errors.CarryOverExpired):
        office.run(settle_year, {WEIR: SettlementDecision(1, 0, "รอส่งมอบ")})
    with pytest.raises(InvalidEntry):
        office.run(extend_carry_over, dt.date(2027, 10, 1), "กค 0402/1")
    office.run(extend_carry_over, dt.date(2027, 9, 30), "กค 0402/1")
    assert asked(office) == []
    office.go_to("2027-10-01")
    assert asked(office) == ["record_closing"]
    office.spend(SPENT | {"paving": (4 * MILLION, 0), "weir": (3 * MILLION, 0)})
    assert (asked(office), office.money("outstanding")) == ([], {})


def test_exceptions_need_reasons_and_corrections_append(office):
    office.spend()
    for decision, error in (
        (SettlementDecision(0), errors.ReasonRequired),
        (SettlementDecision(4 * MILLION + 1, 0, "x"), errors.AmountTooHigh),
        (SettlementDecision(0, MILLION + 1, "x"), errors.AmountTooHigh),
    ):
        with pytest.raises(error):
            office.run(settle_year, {WEIR: decision})
    with pytest.raises(BudgetChanged):
        office.run(settle_year, seen_digest="outdated")
    office.run(settle_year, {WEIR: SettlementDecision(0, MILLION, "ไม่ได้กันเงิน")})
    assert (office.money("lapsed_contract"), office.money("committed")) == ({"weir": 3 * MILLION}, {"paving": MILLION})
    office.run(settle_year, {WEIR: SettlementDecision(4 * MILLION, 0, "บันทึกผิด")})
    office.run(settle_year)
    amounts = [event.amount // MILLION for event in office.rows(YearEvent, YearEvent.detail.contains(" · "))]
    assert sorted(amounts) == [-3, -1, 1, 3, 4]
    office.run(reverse_year_end, "เริ่มใหม่")
    assert office.money("carried") == office.money("lapsed") == {}


def test_a_running_year_only_returns_money(office):
    office.year_id = office.later.id
    office.spend()
    office.run(settle_year, {office.later.activities["weir"]: SettlementDecision(0, 5, "ส่งคืน")})
    assert (office.money("returned"), office.money("lapsed"), office.money("carried")) == ({"weir": 5}, {}, {})


def test_a_lapsed_contract_is_compensated_once(office):
    office.spend()
    office.run(settle_year, {WEIR: SettlementDecision(0, 0, "ไม่ได้กันเงิน")})
    for year, key, amount in ((office.later, WEIR, 3 * MILLION + 1), (office.later, PAVING, 1), (office.year, WEIR, 1)):
        with pytest.raises(NotCompensable):
            office.compensate(year, key, amount)
    office.withdraw(office.compensate(office.later, WEIR, 1))
    change = office.compensate(office.later, WEIR, MILLION)
    assert (change.proposal.case, office.approve(change)[-2]) == (6, "regional_decision")
    with pytest.raises(NotCompensable):
        office.compensate(office.fund(2571), WEIR, 1)
    with pytest.raises(errors.AlreadyCompensated):
        office.run(reverse_year_end, "เริ่มใหม่")


def breakdown(office):
    money = office.run(lambda uow, year_id: budget_breakdown(load_year_position(uow.session, year_id)))
    return {name: satang / MILLION for name, satang in money.shown_amounts.items() if satang}


def asked_again(office):
    office.engine.run_due()
    return office.engine.tasks(process_id="budget-reentry")


def test_late_figures_flow_through_and_bring_back_the_expiry(office):
    with pytest.raises(errors.SpendingUnknown):
        office.run(settle_year)
    office.run(settle_year, unknown_is_zero=True)
    office.go_to("2026-12-01")
    office.spend(SPENT | {"weir": (MILLION, 3 * MILLION)})
    assert office.money("carried") == {}
    office.spend(on=dt.date(2026, 9, 30))
    assert breakdown(office) == {"paid": 6, "committed": 3, "lapsed": 3}
    assert office.money("lapsed_contract") == {"weir": MILLION}
    assert not asked_again(office)

    office.go_to("2027-04-02")
    assert len(asked_again(office)) == 1
    office.run(settle_year)
    office.spend(SPENT | {"weir": (MILLION, 0)})
    assert breakdown(office) == {"paid": 6, "lapsed": 6}
    assert office.money("lapsed_contract") == {"paving": MILLION, "weir": 3 * MILLION}
    assert not asked_again(office)


def test_a_payment_dated_after_the_carry_over_needs_confirmation(office):
    def questions(today, paid="3,000,000", paid_on=""):
        day = dt.date.fromisoformat(today)
        with office.engine.reading() as read:
            rows = [row for row in all_progress(read.session, office.year_id, day) if row.project.uid == "water"]
            answers = {"answer": "changed", f"paid-{WEIR}": paid, "paid_on": paid_on}
            reply = read_report_form(rows, {str(rows[0].project.id): answers}, day, require_all=False)
        return list(reply.questions.values())

    office.spend(on=dt.date(2026, 9, 30))
    office.run(settle_year)

    assert questions("2027-03-31") == []
    assert questions("2027-04-01") == questions("2027-04-04", paid_on="1/4/2570") == ["lapsed"]
    assert questions("2027-04-04", paid_on="31/3/2570") == questions("2027-04-04", paid="0") == []
    assert questions("2027-04-04", paid="3") == ["very_small"]

    office.run(extend_carry_over, dt.date(2027, 6, 30), "กค 0402/1")
    assert (questions("2027-06-30"), questions("2027-07-01")) == ([], ["lapsed"])


def test_outdated_stored_lapses_open_a_task_and_block_releases(office):
    lapses = [Move(key, None, millions * MILLION, "lapse") for key, millions in enumerate((6, 2, 4), 1)]
    office.run(append_moves, lapses, basis="")
    office.spend(on=dt.date(2026, 9, 30))
    assert breakdown(office) == {"paid": 5, "lapsed": 12, "paid_from_lapse": 5}
    (task,) = asked_again(office)
    planner = office.browser("planner")
    assert "/budget/1/year-end" in planner.get(f"/tasks/{task.id}").text
    assert "data-outdated" in planner.get("/budget/1/year-end").text
    assert "data-impossible" in planner.get("/budget/1/public").text
    with pytest.raises(ImpossibleFigures):
        office.run(publish_year_progress)

    office.run(settle_year)
    assert breakdown(office) == {"paid": 5, "committed": 4, "lapsed": 3}
    assert not asked_again(office)
    office.run(publish_year_progress)


@pytest.mark.parametrize("is_applied", [False, True])
def test_a_payment_that_undercuts_a_compensation_opens_a_task(office, is_applied):
    office.spend()
    office.run(settle_year, {WEIR: SettlementDecision(0, 0, "ไม่ได้กันเงิน")})
    change = office.compensate(office.later, WEIR, 3 * MILLION)
    if is_applied:
        office.approve(change)
    office.spend(SPENT | {"weir": (MILLION, 2 * MILLION)})
    assert len(asked_again(office)) == 1
    assert "data-excess-compensation" in office.browser("planner").get("/budget/1/year-end").text
    if is_applied:
        project = change.proposal.projects[-1].after
        office.year_id = office.later.id
        office.approve(office.send(ProjectEdit(project.uid, budgets={project.activities[0].uid: 2 * MILLION})))
    else:
        office.withdraw(change)
    assert not asked_again(office)


def test_spending_above_a_budget_has_its_own_name(office):
    office.spend(SPENT | {"lights": (3 * MILLION, 0), "weir": (MILLION, 5 * MILLION)})
    assert breakdown(office) == {"paid": 7, "committed": 6, "uncommitted": 2, "overspent": 1, "shortfall": 2}
    office.run(settle_year)
    office.run(publish_year_progress)
    planner = office.browser("planner")
    total = planner.get(f"/p/{office.unit}/delivery/2569.json").json["total"]
    assert [total[f"{name}_baht"] for name in ("uncommitted", "overspent", "shortfall")] == [0, 1e6, 2e6]
    for path in ("summary", "projects"):
        assert "งบประมาณไม่พอจ่ายตามสัญญา" in planner.get(f"/budget/1/{path}").text, path
    for path in ("projects/2", "year-end", "public"):
        assert "เรียกคืนเงินเหลือจ่าย" in planner.get(f"/budget/1/{path}").text, path

    office.spend(SPENT | {"lights": (-1, 0)})
    with pytest.raises(ImpossibleFigures):
        office.run(publish_year_progress)


def test_a_shortfall_outlasts_the_expiry(office):
    office.spend(SPENT | {"weir": (MILLION, 5 * MILLION)})
    office.run(settle_year)
    office.go_to("2027-04-02")
    office.run(settle_year)
    assert (office.money("lapsed")["weir"], office.money("shortfall")) == (3 * MILLION, {"weir": 2 * MILLION})


def test_the_spending_of_a_shared_line_does_not_also_lapse(office):
    line = NewLine("ถนน", 8 * MILLION, paid=3 * MILLION, committed=MILLION, shares={1: 6 * MILLION, 2: 2 * MILLION})
    office.run(record_statement, NewStatement("spending", dt.date(2026, 9, 30), [line]))
    office.run(settle_year, unknown_is_zero=True)
    assert breakdown(office) == {"paid": 3, "committed": 1, "lapsed": 8}


@pytest.mark.parametrize("is_stored_as_amounts", [False, True])
def test_the_expiry_keeps_what_was_carried_over(office, is_stored_as_amounts):
    office.spend(on=dt.date(2026, 9, 15))
    if is_stored_as_amounts:
        office.run(append_moves, [Move(WEIR, None, 3 * MILLION, "carry_over")], basis="")
    else:
        office.run(settle_year)
    office.go_to("2027-04-02")
    office.spend(SPENT | {"paving": (3 * MILLION, 2 * MILLION), "weir": (3 * MILLION, 0)}, on=dt.date(2027, 2, 1))
    office.run(settle_year)
    assert office.money("carried") == {"paving": MILLION, "weir": 3 * MILLION}
    page = html.fromstring(office.browser("planner").get("/budget/1/projects/2").text)
    assert "เงินพับ" in page.get_element_by_id("history").text_content()


def test_a_row_whose_figures_disagree_needs_a_decision_whenever_they_change(office):
    def sign(number, satang):
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            record_contract(uow, 2, Terms(satang, dt.date(2026, 9, 25), number=number))

    office.spend(SPENT | {"weir": (0, 0)}, on=dt.date(2026, 9, 30))
    office.run(settle_year)
    sign("88/2569", 3 * MILLION)
    assert (office.money("carried")["weir"], office.money("lapsed")["weir"]) == (3 * MILLION, MILLION)
    assert len(asked_again(office)) == 1
    (row,) = html.fromstring(office.browser("planner").get("/budget/1/year-end").text).xpath("//*[@data-disagreement]")
    assert "3,000,000" in row.text_content()
    with pytest.raises(errors.CarryOverUndecided):
        office.run(settle_year)

    office.run(settle_year, {WEIR: SettlementDecision(0, 0, "ไม่มีใบสั่งซื้อ")})
    assert (office.money("lapsed")["weir"], asked_again(office)) == (4 * MILLION, [])

    sign("89/2569", MILLION // 2)
    assert (office.money("lapsed")["weir"], len(asked_again(office))) == (MILLION // 2, 1)

    office.run(settle_year, {WEIR: SettlementDecision(4 * MILLION, 0, "กันเงินทั้งหมด")})
    office.spend(SPENT | {"weir": (0, 7 * MILLION // 2)}, on=dt.date(2026, 9, 30))
    assert (office.money("carried")["weir"], asked_again(office)) == (4 * MILLION, []), "An exception outlasts it."
