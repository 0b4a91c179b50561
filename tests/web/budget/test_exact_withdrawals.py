"""After a withdrawal, a year is as if the entry had never been made. What rests on the entry goes too, or refuses."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import delete

from saanphaen.workflows.budget.contracts.commands import (
    amend_contract,
    cancel_contract,
    record_contract,
    withdraw_contract_version,
)
from saanphaen.workflows.budget.contracts.errors import SignedTooLate
from saanphaen.workflows.budget.evaluation.commands import conclude_evaluation, reopen_evaluation
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.contracts.values import Terms
from saanphaen.workflows.budget.ledger.models import LedgerStatement
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, record_visit
from saanphaen.workflows.budget.monitoring.year_end.commands import release_leftover, reverse_year_end, settle_year
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from saanphaen.workflows.budget.report_withdrawal import withdraw_report
from saanphaen.workflows.budget.withdrawals import errors
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import DateOutOfOrder
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.notifications.models import Notification
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import report
from tests.support.budget.progress_files import fair, imported, sheet, weir
from tests.support.budget.project_changes import ChangeOffice
from tests.support.command import Command

REASON = "บันทึกผิดรายการ"
SIGNED = dt.date(2026, 12, 1)
ROAD, WATER = 1, 2  # Projects. The weir, with 4 million baht, is the only activity of the second.
PAVING, WEIR = 1, 3
LATER_SIGNED = dt.date(2027, 10, 3)


class Office(ChangeOffice):
    """Keeps fiscal year 2570. Each command takes a minute, so that entries have an order."""

    def run(self, command, *arguments, by="planner", **options):
        self.clock.advance(minutes=1)
        with self.engine.unit_of_work(self.actor(by)) as uow:
            return command(uow, *arguments, **options)

    def report(self, uid="water", *, paid=None, total=None, **values):
        spending = {} if paid is None else {WEIR if uid == "water" else PAVING: Spending(total, paid)}
        return self.run(report, self.year, uid, spending=spending, **values)[0]

    def go_to(self, day):
        self.clock.set(f"{day}T10:00:00+07:00")

    def ledger(self, year_id=1):
        with self.engine.reading() as read:
            return load_year_position(read.session, year_id)

    def percents(self, year_id=1):
        with self.engine.reading() as read:
            statuses = reported_statuses(read.session, [year_id], day_of(read.now))
        return [statuses[key].percent for key in sorted(statuses)]

    def page(self, url):
        return html.fromstring(self.client.get(url).text)

    def confirm_on(self, page, *answers):
        """Submit the form of a withdrawal, with an answer for each of its questions."""
        (form,) = page.xpath("//main//form[@method='post']")
        questions = dict.fromkeys(form.xpath(".//input[@type='radio']/@name"))
        values = dict(form.form_values()) | dict(zip(questions, answers, strict=True))
        return self.client.post(form.action, values | {"reason": REASON})

    def take_back(self, url, *answers):
        """Withdraw an entry on its page, and return the dependents that the page named."""
        page = self.page(url)
        assert self.confirm_on(page, *answers).status_code == 303
        return [item.text_content() for item in page.xpath("//*[@data-dependent]")]


@pytest.fixture
def office(database_url, tmp_path):
    with closing(Office(database_url, tmp_path, fiscal_year=2570)) as office:
        office.go_to("2027-02-10")
        office.client = office.browser("planner")
        yield office


@pytest.mark.both_databases
@pytest.mark.parametrize(("answer", "paid"), [("yes", MILLION), ("no", None)])
def test_the_page_asks_whether_a_repeated_payment_stands(office, answer, paid):
    url = f"/withdraw/report/{office.report(percent=80, paid=MILLION)}"
    office.report(percent=20, paid=MILLION)
    assert office.client.post(url, {"reason": REASON}).status_code == 422

    office.take_back(url, answer)

    history = office.page(f"/budget/1/projects/{WATER}").xpath("string(//*[@id='history'])")
    assert (office.ledger().projects[WATER].paid, office.percents()) == (paid, [20])
    assert (history.count("1,000,000"), "2,000,000" in history) == (bool(paid), False)
    office.run(report, office.year, "water", percent=20, spending={WEIR: Spending(None, MILLION)})
    assert office.ledger().projects[WATER].paid == MILLION


@pytest.mark.both_databases
@pytest.mark.parametrize(("answer", "percent"), [("yes", 80), ("no", 10)])
def test_repeated_progress_is_withdrawn_without_the_later_payment(office, answer, percent):
    office.report(percent=10, paid=MILLION)
    wrong = office.report(percent=80, paid=MILLION)
    office.report(percent=80, paid=2 * MILLION)

    office.take_back(f"/withdraw/report/{wrong}", answer)

    assert (office.percents(), office.ledger().projects[WATER].paid) == ([percent], 2 * MILLION)
    office.report(percent=30)
    assert office.percents() == [30]


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("later", "answers", "expected"),
    [
        ((2, 4), ["no"], (1, 4)),
        ((2.5, 3), ["no"], (2.5, 2.5)),
        ((2, 3), ["yes", "no"], (2, 2)),
        ((2, 3), ["no", "yes"], (1, 3)),
        ((2, 3), ["no", "no"], (1, 1)),
    ],
)
def test_a_repeated_amount_is_withdrawn_without_the_other_one(office, later, answers, expected):
    def paid_and_used():
        money = office.ledger().projects[WATER]
        return money.paid / MILLION, money.used / MILLION

    office.report(paid=MILLION)
    wrong = office.report(paid=2 * MILLION, total=3 * MILLION)
    office.go_to("2027-02-11")
    office.client = office.browser("planner")
    repeating = office.report(percent=20, paid=int(later[0] * MILLION), total=later[1] * MILLION)

    office.take_back(f"/withdraw/report/{wrong}", *answers)

    history = office.page(f"/budget/1/projects/{WATER}").xpath("string(//*[@id='history'])")
    assert paid_and_used() == expected
    assert [f"{millions},000,000" in history for millions in (2, 3)] == [key in expected for key in (2, 3)]
    office.run(withdraw_report, repeating, REASON)
    assert paid_and_used() == (1, 1)


def test_a_total_that_only_repeats_a_wrong_contract_can_go_with_it(office):
    contract = office.run(record_contract, WATER, Terms(3 * MILLION, SIGNED))
    office.report(paid=0, total=3 * MILLION)

    office.take_back(f"/withdraw/contract/{contract}", "no")

    assert office.ledger().projects[WATER].committed is None


def test_the_command_names_the_public_figures_that_go_with_a_sheet(office, database_url, tmp_path):
    imported(office, sheet(1, weir(), fair()), year=2569)
    office.clock.advance(minutes=1)
    url = imported(office, sheet(2, weir(paid=1_900_000), fair()), year=2569)
    office.run(publish_year_progress, 2)

    result = Command(database_url, tmp_path)("imports", "undo", url.rpartition("/")[2], "--dry-run", "--language", "en")

    assert "The public figures of fiscal year" in result.stdout
    assert [release.ended_at for release in office.rows(DeliveryRelease)] == [None]


@pytest.mark.parametrize("way", ["statement", "statement after 30 days", "import"])
def test_a_sheet_is_withdrawn_with_its_progress(office, way):
    imported(office, sheet(1, weir(), fair()), year=2569)
    before = office.ledger(2).projects, office.percents(2)
    office.clock.advance(minutes=1)
    finished = [*weir(paid=1_900_000)[:6], 100, None]
    url = imported(office, sheet(2, finished, fair()), year=2569)
    with pytest.raises(errors.ReportIsPartOfSheet):
        office.run(withdraw_report, max(row.id for row in office.rows(ProgressReport) if row.percent == 100), REASON)
    if way == "statement after 30 days":
        office.run(lambda uow: uow.session.execute(delete(StoredImport)))

    statement = max(row.id for row in office.rows(LedgerStatement))
    office.take_back(f"{url}/undo" if way == "import" else f"/withdraw/statement/{statement}")

    assert (office.ledger(2).projects, office.percents(2)) == before


@pytest.mark.both_databases
@pytest.mark.parametrize("kind", ["contract", "report", "cancellation"])
def test_a_release_of_leftover_money_goes_with_the_entry_that_it_rests_on(office, kind):
    if kind == "cancellation":
        contract = office.run(record_contract, WATER, Terms(3 * MILLION, SIGNED))
        office.run(release_leftover, 1, {WEIR: MILLION}, "ประหยัด")
    before = office.ledger().total
    entries = {
        "contract": lambda: f"contract/{office.run(record_contract, WATER, Terms(MILLION, SIGNED))}",
        "report": lambda: f"report/{office.report(paid=MILLION)}",
        "cancellation": lambda: f"contract/{office.run(cancel_contract, WATER, contract, MILLION, REASON, on=SIGNED)}",
    }
    url = f"/withdraw/{entries[kind]()}"
    stale_page = office.page(url)
    office.run(release_leftover, 1, {WEIR: 3 * MILLION}, "เหลือจ่าย")
    assert office.confirm_on(stale_page).status_code == 422

    (named,) = office.take_back(url)

    assert "โครงการพัฒนาแหล่งน้ำ" in named
    assert office.ledger().total == before


def test_a_release_stays_if_another_entry_supports_it(office):
    wrong = office.report(paid=2 * MILLION)
    office.run(record_contract, WATER, Terms(3 * MILLION, SIGNED))
    office.run(release_leftover, 1, {WEIR: MILLION}, "เหลือจ่าย")

    assert office.take_back(f"/withdraw/report/{wrong}") == []
    assert office.ledger().leftover == MILLION


@pytest.mark.parametrize("through_leftover", [True, False])
def test_a_request_or_a_transfer_that_rests_on_an_entry_is_named(office, through_leftover):
    contract = office.run(record_contract, WATER, Terms(4 * MILLION, SIGNED))
    wrong = office.run(cancel_contract, WATER, contract, MILLION, REASON, on=SIGNED)
    edits = [ProjectEdit("road", budgets={"paving": 7 * MILLION})]
    if through_leftover:
        office.run(release_leftover, 1, {WEIR: MILLION}, "เหลือจ่าย")
    else:
        edits.append(ProjectEdit("water", budgets={"weir": 3 * MILLION}))
    change = office.send(*edits)

    assert "1/2570" in office.page(f"/withdraw/contract/{wrong}").xpath("string(//*[@data-refusal])")
    with pytest.raises(errors.RequestRestsOnEntry):
        office.run(withdraw_contract_version, WATER, wrong, REASON)
    office.approve(change)
    with pytest.raises(errors.TransferRestsOnEntry):
        office.run(withdraw_contract_version, WATER, wrong, REASON)


def test_a_return_that_rests_on_an_entry_refuses(office):
    office.report(paid=0, total=4 * MILLION)
    wrong = office.report(paid=0, total=MILLION)
    office.run(settle_year, 1, {WEIR: SettlementDecision(0, 3 * MILLION, "ส่งคืน")})

    with pytest.raises(errors.ReturnRestsOnEntry):
        office.run(withdraw_report, wrong, REASON)


def test_a_regular_year_end_follows_and_an_exception_refuses(office):
    regular = office.report("road", paid=MILLION, total=2 * MILLION)
    excepted = office.report(paid=MILLION, total=MILLION)
    office.go_to("2027-10-05")
    office.client = office.browser("planner")
    office.run(settle_year, 1, {WEIR: SettlementDecision(2 * MILLION, 0, "ได้รับอนุมัติ")}, unknown_is_zero=True)

    assert len(office.take_back(f"/withdraw/report/{regular}")) == 1
    assert (office.money("carried"), office.money("lapsed")["paving"]) == ({"weir": 2 * MILLION}, 6 * MILLION)
    with pytest.raises(errors.YearEndRestsOnEntry):
        office.run(withdraw_report, excepted, REASON)
    office.run(reverse_year_end, 1, REASON)
    office.run(withdraw_report, excepted, REASON)


@pytest.mark.both_databases
def test_the_public_figures_end_with_an_entry_that_they_show(office):
    published = office.report("road", by="agency", percent=40)
    office.run(publish_year_progress, 1)
    later = office.report("road", by="agency", percent=50)
    office.report("road", by="agency", percent=60)

    office.run(withdraw_report, later, REASON, by="agency")
    with pytest.raises(errors.PlannerMustWithdraw):
        office.run(withdraw_report, published, REASON, by="agency")
    assert [release.ended_at for release in office.rows(DeliveryRelease)] == [None]

    assert len(office.take_back(f"/withdraw/report/{published}")) == 1
    assert all(release.ended_at for release in office.rows(DeliveryRelease))
    assert office.rows(Notification, Notification.kind == "release_outdated")


def test_an_evaluation_refuses_a_withdrawal_and_shows_later_changes(office):
    scope = EvaluationScope(office.unit, 2570, 2570)
    wrong = office.report(paid=MILLION)
    office.run(conclude_evaluation, scope)
    assert not office.page("/budget/1/evaluation").xpath("//*[@data-changed-since]")
    with pytest.raises(errors.EvaluationRestsOnEntry):
        office.run(withdraw_report, wrong, REASON)

    later = office.report(paid=3 * MILLION)

    notice = office.page("/budget/1/evaluation").xpath("string(//*[@data-changed-since])")
    assert all(baht in notice for baht in ("1,000,000", "3,000,000"))
    office.run(withdraw_report, later, REASON)
    assert not office.page("/budget/1/evaluation").xpath("//*[@data-changed-since]")
    office.run(reopen_evaluation, scope, REASON)
    office.run(withdraw_report, wrong, REASON)


def test_a_check_after_completion_refuses(office):
    finished = office.report(milestone="finished", expected_end=SIGNED)
    office.go_to("2028-01-10")
    office.run(record_visit, 1, WATER, NewVisit(dt.date(2028, 1, 5), "คณะติดตาม", "ใช้งานได้", "in_use"))

    with pytest.raises(errors.CheckRestsOnEntry):
        office.run(withdraw_report, finished, REASON)


@pytest.mark.parametrize("has_year_end", [True, False])
def test_a_contract_is_signed_while_its_money_is_available(office, has_year_end):
    with pytest.raises(DateOutOfOrder):
        office.run(record_contract, WATER, Terms(MILLION, dt.date(2025, 1, 15)))
    first = office.run(record_contract, WATER, Terms(2 * MILLION, SIGNED))
    office.go_to("2027-11-01")
    if has_year_end:
        office.run(settle_year, 1, unknown_is_zero=True)
    for late_entry in (
        lambda: office.run(record_contract, WATER, Terms(MILLION // 2, LATER_SIGNED)),
        lambda: office.run(amend_contract, WATER, first, Terms(2 * MILLION, LATER_SIGNED), REASON),
        lambda: office.run(amend_contract, WATER, first, Terms(3 * MILLION, SIGNED), REASON, on=LATER_SIGNED),
    ):
        with pytest.raises(SignedTooLate):
            late_entry()

    office.run(cancel_contract, WATER, first, 0, "ทิ้งงาน", on=LATER_SIGNED)
    office.go_to("2028-04-10")
    for value, day in ((3 * MILLION, LATER_SIGNED), (MILLION, dt.date(2028, 4, 1))):
        with pytest.raises(SignedTooLate):
            office.run(record_contract, WATER, Terms(value, day))
    office.run(record_contract, WATER, Terms(2 * MILLION, LATER_SIGNED))
    assert office.ledger().projects[WATER].committed == 2 * MILLION


def test_the_expiry_leaves_the_october_lapse_on_its_day(office):
    office.run(record_contract, WATER, Terms(3 * MILLION, SIGNED))
    for day in ("2027-10-05", "2028-04-03"):
        office.go_to(day)
        office.run(settle_year, 1, unknown_is_zero=True)
    office.client = office.browser("planner")

    entries = [
        item.text_content() for item in office.page(f"/budget/1/projects/{WATER}").xpath("//*[@id='history']//li")
    ]

    assert [
        any(day in text and baht in text for text in entries)
        for day in ("5 ต.ค.", "3 เม.ย.")
        for baht in ("1,000,000", "3,000,000")
    ] == [True, True, False, True]
