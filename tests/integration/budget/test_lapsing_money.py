"""The governor's list of money that will lapse, its notification and its tasks."""

import datetime as dt
import json
from contextlib import closing

import pytest

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.errors import BudgetChanged
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.monitoring.lapsing import LapseRisk, lapsing_groups
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalDecision
from saanphaen.workflows.budget.monitoring.signals.withdrawal import withdraw_decision
from saanphaen.workflows.budget.monitoring.year_end.commands import extend_carry_over, release_leftover, settle_year
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.models import Notification
from tests.support.budget.excerpts import excerpts_and_whole
from tests.support.budget.ledger import MILLION, PROJECTS, funded_year
from tests.support.budget.progress import report
from tests.support.budget.signals import SignalOffice, stored_signal
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.pages.form_users import send_drawn_form
from tests.support.plans.data_requests import texts_at_xpath


@pytest.fixture
def office(database_url, tmp_path):
    with closing(SignalOffice(database_url, tmp_path)) as opened:
        yield opened


def listed(office, day):
    """Return each row's days left, risk, project and millions."""
    office.go_to(day)
    with office.engine.reading() as read:
        return [
            (group.days_left, group.risk, row.project and row.project.uid, row.lapsing.amount / MILLION)
            for group in lapsing_groups(read.session, office.unit, day_of(read.now))
            for row in group.rows
        ]


def sign_paving(office, ends_on):
    terms = Terms(6 * MILLION, dt.date(2027, 4, 1), ends_on, "1/2570", shares={ShareKey(2570, "paving"): 6 * MILLION})
    with office.work() as uow:
        record_contract(uow, office.year.projects["road"], terms)


def carry_over(office):
    """Carry over 5 million of the road and 1 million of the weir."""
    office.go_to("2027-09-30")
    office.spend(paving=(5, 1), weir=(1, 3))
    office.go_to("2027-10-04")
    with office.work() as uow:
        settle_year(uow, office.year.id)


def notices(office, day):
    office.go_to(day)
    office.engine.run_due()
    return {row.id: facts for row in office.rows(Notification) if "lapsing" in (facts := json.loads(row.facts))}


def test_unreported_and_leftover_money_is_listed_from_january(office):
    assert listed(office, "2026-12-31") == []
    assert listed(office, "2027-01-01") == [(272, "uncommitted", "road", 8), (272, "uncommitted", "water", 4)]
    office.go_to("2027-04-05")
    office.spend(paving=(6, 1), weir=(2, 1))  # The paving's shortfall does not use the money of the lights.
    with office.work() as uow:
        release_leftover(uow, office.year.id, {office.year.activities["weir"]: MILLION}, "ต่ำกว่าราคากลาง")
    assert listed(office, "2027-09-30") == [(0, "uncommitted", "road", 2), (0, "uncommitted", None, 1)]


@pytest.mark.parametrize(
    ("contract_end", "expected_end", "millions"),
    [
        (dt.date(2027, 12, 20), dt.date(2027, 8, 15), 5),
        (dt.date(2027, 9, 30), dt.date(2027, 8, 15), 0),
        (None, dt.date(2027, 10, 1), 7),
    ],
)
def test_an_unpaid_contract_that_ends_after_the_year_comes_first(office, contract_end, expected_end, millions):
    sign_paving(office, contract_end)
    office.spend(paving=(5, 1), lights=(2, 0))
    with office.work() as uow:
        report(uow, office.year, "road", expected_end=expected_end)
    assert listed(office, "2027-07-10") == [(82, "ends_late", "road", millions)] * bool(millions) + [
        (82, "uncommitted", "water", 4)
    ]


def test_carried_money_is_listed_until_it_is_paid_or_its_last_day_has_passed(office):
    carry_over(office)
    office.spend(paving=(5, 1), weir=(0, 4))
    assert listed(office, "2028-03-22") == [(9, "carried", "road", 5)]
    assert listed(office, "2028-04-01") == []
    with office.work() as uow:
        extend_carry_over(uow, office.year.id, dt.date(2028, 6, 30), "กค 0402/1")
    assert listed(office, "2028-04-01") == [(90, "carried", "road", 5)]


def test_an_overspent_activity_does_not_hide_the_carry_over_of_another(office):
    carry_over(office)
    office.spend(paving=(5, 1), lights=(0, 3), weir=(0, 4))
    assert listed(office, "2028-03-22") == [(9, "carried", "road", 5)]


def test_a_row_counts_for_its_project_and_recalled_money_is_not_listed(office):
    paving, lights, weir = (office.year.activities[uid] for uid in ("paving", "lights", "weir"))
    shares = {paving: 6 * MILLION, lights: 2 * MILLION}
    row = NewLine("road", 8 * MILLION, key="road", shares=shares, paid=MILLION, committed=4 * MILLION)
    recall = NewLine("weir", -MILLION, shares={weir: -MILLION}, meaning="activity")
    office.go_to("2027-04-05")
    with office.work() as uow:
        for kind, line in (("spending", row), ("allotment", recall)):
            record_statement(uow, office.year.id, NewStatement(kind, dt.date(2027, 4, 1), [line], is_partial=True))
    assert listed(office, "2027-09-30") == [(0, "uncommitted", "road", 3), (0, "uncommitted", "water", 3)]

    office.go_to("2027-10-04")
    with office.work() as uow:
        settle_year(uow, office.year.id, unknown_is_zero=True)
    assert listed(office, "2028-03-22") == [(9, "carried", "road", 4)]


@pytest.mark.parametrize("is_reported", [False, True])
def test_a_recall_from_a_shared_line_does_not_lapse_before_it_is_divided(office, is_reported):
    paving, weir = (office.year.activities[uid] for uid in ("paving", "weir"))
    allotted = NewLine("works", 10 * MILLION, shares={paving: 6 * MILLION, weir: 4 * MILLION})
    office.go_to("2027-04-05")
    with office.work() as uow:
        for day, line in ((1, allotted), (2, NewLine("works", -MILLION, meaning="activity"))):
            letter = NewStatement("allotment", dt.date(2027, 4, day), [line], is_partial=True)
            record_statement(uow, office.year.id, letter)
    if is_reported:
        office.spend(paving=(0, 0), lights=(0, 0), weir=(0, 0))
    with office.engine.reading() as read:
        assert [group.total for group in lapsing_groups(read.session, office.unit, day_of(read.now))] == [11 * MILLION]
    page = office.browser("governor").get(f"/budget/{office.year.id}/lapsing")
    assert "1,000,000" in texts_at_xpath(page, "//*[@data-undivided]/b")[0]

    office.go_to("2027-10-04")
    with office.work() as uow:
        settle_year(uow, office.year.id, unknown_is_zero=True)
        total = load_year_position(uow.session, office.year.id).total
    assert (total.returned, total.lapsed) == (MILLION, 11 * MILLION)
    with office.engine.reading() as read:
        excerpts, whole = excerpts_and_whole(read.session, office.year.id, day_of(read.now))
    assert excerpts == whole


def test_commitments_are_listed_although_nobody_has_recorded_the_year_end(office):
    sign_paving(office, None)
    assert listed(office, "2028-03-22") == [(9, "carried", "road", 6)]


def test_last_years_carried_money_heads_this_years_summary(office):
    carry_over(office)
    with office.work() as uow:
        funded_year(uow, office.unit, 2571)
    office.go_to("2028-03-22")
    governor = office.browser("governor")

    page = governor.get("/monitoring")

    assert texts_at_xpath(page, "//@data-section")[0] == "lapsing"
    assert texts_at_xpath(page, "//@data-lapsing") == ["carried", "uncommitted"]
    carried = texts_at_xpath(page, "//*[@data-lapsing='carried']")[0]
    assert all(
        text in carried for text in ("6,000,000 บาท จะพับใน 9 วัน", PROJECTS["road"][0], "5,000,000", "31 มี.ค. 71")
    )
    printed = bare_text_of(governor.get(f"/monitoring/{office.unit}/2571/sheet").data)
    assert bare("6,000,000 บาท จะพับใน 9 วัน") in printed
    url = texts_at_xpath(page, "//*[@data-chase]/@href")[0]
    assert send_drawn_form(governor, url, url.partition("/chase")[2], instruction="เร่งตรวจรับ").status_code == 303
    task = office.action_tasks()["agency"]
    assert day_of(task.due_at) == dt.date(2028, 3, 31)
    assert "เร่งตรวจรับ" in office.browser("agency").get(f"/tasks/{task.id}").text
    page = governor.get("/monitoring")
    assert url not in texts_at_xpath(page, "//@href")
    assert texts_at_xpath(page, "//*[@data-chased]")
    assert "1 โครงการ" not in texts_at_xpath(page, "//*[@data-section='decisions']")[0]


def test_the_governor_and_the_planners_are_told_once_30_days_before_each_last_day(office):
    office.spend(paving=(5, 1), weir=(1, 3))
    assert notices(office, "2027-08-30") == {}
    first = notices(office, "2027-08-31")
    assert {facts["group"].partition("@")[0] for facts in first.values()} == {"governor", "province_strategy"}
    assert {(facts["lapsing"], facts["day"]) for facts in first.values()} == {(2 * MILLION, "2027-09-30")}
    assert len(notices(office, "2027-09-15")) == len(first)
    governor = office.browser("governor")
    assert "2,000,000 บาท" in governor.get("/notifications").text
    own = next(key for key, facts in first.items() if facts["group"].startswith("governor"))
    assert governor.get(f"/notifications/{own}").location == f"/budget/{office.year.id}/lapsing"

    carry_over(office)
    assert len(notices(office, "2028-02-29")) == len(first)
    assert len(notices(office, "2028-03-01")) == 2 * len(first)


@pytest.mark.both_databases
def test_a_row_is_chased_once_and_is_no_warning_without_its_task(office):
    with pytest.raises(NotAuthorized):
        office.chase("road", by="secretary")
    with pytest.raises(BudgetChanged):
        office.chase("road", LapseRisk.CARRIED)
    office.chase("road")
    with pytest.raises(BudgetChanged):
        office.chase("road", by="planner")
    assert office.signal("not_contracted").state == "assigned"
    with office.work("governor") as uow:
        withdraw_decision(uow, office.rows(SignalDecision)[0].id, "มอบหมายผิด")
    assert office.signal("not_contracted").state == "cleared"


def test_a_stored_project_warning_of_an_earlier_release_still_opens(office):
    with office.work() as uow:
        signal = uow.session.get_one(Signal, stored_signal(uow, office.year.id, office.year.projects["water"]))
        signal.rule = "carry_over"
        amounts = {"budget": 4 * MILLION, "paid": 0, "committed": 0, "uncommitted": 4 * MILLION, "statement_id": 1}
        (item,) = signal.items
        item.evidence = item.first_evidence = amounts | {
            "percent": "0.0",
            "benchmark": "40.0",
            "benchmark_kind": "projects",
        }
    for _before_and_after_the_check in range(2):
        assert "40.0%" in office.browser("governor").get(f"{office.url}/{signal.id}").text
        assert office.signal("carry_over").state == "cleared"


def test_the_summary_does_not_deny_a_delay_after_the_money_has_lapsed(office):
    with office.work() as uow:
        report(uow, office.year, "road", percent=40, expected_end=dt.date(2028, 5, 1))
    carry_over(office)
    office.go_to("2028-04-03")
    with office.work() as uow:
        settle_year(uow, office.year.id)

    page = office.browser("governor").get(f"/budget/{office.year.id}/summary")

    assert "1 จาก 2" in texts_at_xpath(page, "//*[@data-section='late']//h2")[0]
    assert texts_at_xpath(page, "//*[@data-section='late']//@data-status")[0] == "lapsed"
