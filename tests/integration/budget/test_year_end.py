"""Leftover money, carry-over, lapse and compensation."""

import datetime as dt
from contextlib import closing

import pytest

from engine import NotAuthorized
from tests.support.budget.ledger import MILLION
from tests.support.budget.year_end import SPENT, YearEndOffice
from workflows.budget.ledger.errors import BudgetChanged, FundsInUse, InsufficientFunds, InvalidEntry
from workflows.budget.ledger.models import BudgetYear, Movement
from workflows.budget.monitoring.year_end import errors
from workflows.budget.monitoring.year_end.commands import (
    extend_carry_over,
    release_leftover,
    reverse_year_end,
    settle_year,
)
from workflows.budget.monitoring.year_end.settlement import SettlementDecision
from workflows.budget.project_changes.errors import NotCompensable
from workflows.budget.project_changes.proposals import ProjectEdit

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
    office.approve(change)
    with pytest.raises(errors.SpendingUnknown):
        office.run(settle_year)
    office.run(settle_year, unknown_is_zero=True)
    assert office.money("lapsed")["fair"] == MILLION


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
    amounts = [one.amount // MILLION for one in office.rows(Movement, Movement.source_id == WEIR)]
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
