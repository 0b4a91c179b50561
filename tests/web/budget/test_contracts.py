"""Contracts itemise an office's total, span years, and can be amended, cancelled and withdrawn."""

import datetime as dt
import re
from contextlib import closing
from dataclasses import replace

import pytest
from lxml import html

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.contracts import errors
from saanphaen.workflows.budget.contracts.commands import (
    amend_contract,
    cancel_contract,
    record_contract,
    withdraw_contract_version,
)
from saanphaen.workflows.budget.ledger.balances import load_year_position, load_year_positions
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.models import ContractVersion, YearProject
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.reports.queries import count_offices_owing_figures
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.budget.monitoring.schedule import Schedule, set_schedule
from saanphaen.workflows.budget.monitoring.year_end.commands import release_leftover, settle_year
from saanphaen.workflows.budget.monitoring.year_end.errors import FiguresDisagree, ProjectIsShort
from saanphaen.workflows.budget.withdrawals.errors import TransferRestsOnEntry
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import DateOutOfOrder
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.progress import ReportOffice, report, request_now
from tests.support.budget.year_end import YearEndOffice
from tests.support.core.task_forms import date_fields
from tests.support.pages.edit_forms import OpenForm

PAGE = "/budget/1/projects/1"
NEW = f"{PAGE}/contracts/new"
REASON = "ผู้รับจ้างทิ้งงาน"


def january(day):
    return dt.date(2027, 1, day)


def highway(uid, *budgets):
    activities = [ActivityRow(f"{uid}-{index}", "งานทาง", budget * MILLION) for index, budget in enumerate(budgets)]
    return [ProjectRow(uid, "ขยายทางหลวง", activities, owner="TH-55-A1")]


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ReportOffice(database_url, tmp_path, highway("road", 15))) as office:
        yield office


def run(office, command, *arguments, by="planner", **options):
    with office.engine.unit_of_work(office.actor(by)) as uow:
        return command(uow, *arguments, **options)


def ledger(office, year_id=1):
    return run(office, lambda uow: load_year_position(uow.session, year_id))


def millions(office, year_id=1):
    """Return what is paid, committed and short."""
    money = ledger(office, year_id).total
    return tuple((satang or 0) / MILLION for satang in (money.paid, money.committed, money.shortfall))


def inputs(page):
    return dict(html.fromstring(page.text).xpath("//main//form[@method='post']")[0].form_values())


def test_each_contract_form_says_what_it_recorded_and_an_untouched_one_records_nothing(office):
    planner = office.browser("planner")

    def page_after(url, input_name, entries=None):
        response = OpenForm(planner, url, input_name).send(entries)
        assert response.status_code == 303
        return planner.get(response.location).text

    signed = date_fields("signed_on", january(4), prefix="")
    assert "บันทึกสัญญาแล้ว" in page_after(NEW, "value", {"value": "1,000,000", "is_company": "1", **signed})
    amendment = f"{PAGE}/contracts/1"
    assert "ระบบไม่ได้เปลี่ยนข้อมูลใด" in page_after(amendment, "value")
    for entries in ({"value": "900,000"}, date_fields("changed_on", january(4), prefix="")):
        assert OpenForm(planner, amendment).send(entries).status_code == 422, "a change needs its reason"
    assert len(office.rows(ContractVersion)) == 1

    assert "บันทึกการแก้ไขสัญญาแล้ว" in page_after(amendment, "value", {"value": "900,000", "reason": "พิมพ์ผิด"})
    cancellation = {**date_fields("changed_on", january(4), prefix=""), "owed": "0", "reason": REASON}
    assert "บันทึกการเลิกสัญญาแล้ว" in page_after(f"{amendment}/cancellation", "owed", cancellation)


def test_a_contract_is_let_again_and_the_shortfall_is_recovered(office):
    agency = office.browser("agency")
    office.report("road", on=january(10), spending={1: Spending(29 * MILLION // 2, 2 * MILLION)})
    run(office, release_leftover, 1, {1: MILLION // 2}, "ประหยัด")
    first = {
        "value": "14,500,000",
        **date_fields("signed_on", dt.date(2027, 1, 4), prefix=""),
        "contractor": "สมชาย ทดสอบ",
    }
    assert "ยอดรวมล่าสุดคือ 14,500,000 บาท ณ 10 มกราคม 2570" in agency.get(NEW).text
    assert agency.post(NEW, first).status_code == 303
    assert millions(office) == (2, 12.5, 0)

    cancellation = {**date_fields("changed_on", dt.date(2027, 1, 20), prefix=""), "reason": REASON}
    assert agency.post(f"{PAGE}/contracts/1/cancellation", cancellation | {"owed": "0"}).status_code == 422
    assert agency.post(f"{PAGE}/contracts/1/cancellation", cancellation | {"owed": "2000000"}).status_code == 303
    second = {
        "value": "12.9 ล้าน",
        **date_fields("signed_on", dt.date(2027, 2, 1), prefix=""),
        "contractor": "บริษัท ทางดี จำกัด",
        "is_company": "true",
    }
    assert agency.post(NEW, second | {"continues": "no"}).status_code == 303
    assert millions(office) == (2, 12.9, 0.4)
    page = html.fromstring(agency.get(PAGE).text)
    assert all(text in page.get_element_by_id("history").text_content() for text in ("14,500,000", "12,900,000"))
    with pytest.raises(ProjectIsShort):
        run(office, release_leftover, 1, {1: MILLION}, "ประหยัด")

    (url,) = page.xpath("//a[@data-recover]/@href")
    assert "400,000" in agency.get(url).text
    assert agency.post(f"{PAGE}/leftover", inputs(agency.get(url)) | {"v:reason": REASON}).status_code == 303
    assert (millions(office), ledger(office).leftover) == ((2, 12.9, 0), MILLION // 10)

    run(office, publish_year_progress, 1)
    for url, is_public in (
        ("/p/TH-55/delivery/2570.json", True),
        ("/p/TH-55/delivery/2570/projects/1", True),
        ("/budget/1/contracts.csv", False),
    ):
        with agency.get(url) as response:
            assert "ทางดี" in response.text
            assert ("สมชาย" not in response.text) is is_public


@pytest.mark.parametrize("budgets", [(10,), (10, 1)])
def test_a_contract_above_the_budget_continues_next_year(office, budgets):
    agency = office.browser("agency")
    typed = {
        "value": "24000000",
        **date_fields("signed_on", dt.date(2027, 1, 4), prefix=""),
        **date_fields("ends_on", dt.date(2028, 6, 30), prefix=""),
    }
    assert "9,000,000" in agency.post(NEW, typed).text
    assert agency.post(NEW, typed | {"continues": "yes"}).status_code == 303
    office.report("road", percent=10, expected_end=dt.date(2028, 6, 30))
    assert (millions(office), office.status().days_late) == ((0, 15, 0), 0)

    later = run(office, funded_year, office.unit, 2571, rows=highway("next", *budgets))
    assert "data-uncovered-share" in agency.get(f"/budget/{later.id}/projects").text
    assert ledger(office).contracts.due_later(1, 2570, [ledger(office, later.id).contracts]) == 9 * MILLION
    with office.engine.unit_of_work() as uow:
        uow.session.get(YearProject, later.projects["next"]).continues_id = 1
    if budgets[1:]:
        assert millions(office, later.id) == (0, 0, 0)
        form = inputs(agency.get(f"{PAGE}/contracts/1"))
        chosen, _other, unchosen = (name for name in form if name.startswith("share_2571"))
        form |= {chosen: form[unchosen], unchosen: "", "reason": "เลือกกิจกรรม"}
        assert agency.post(f"{PAGE}/contracts/1", form).status_code == 303
    assert (millions(office, later.id), ledger(office, later.id).contracts.uncovered) == ((0, 9, 0), [])
    assert ledger(office, later.id).spending_days == [dt.date(2027, 1, 4)]  # The later year has not begun.
    assert "data-contract" in agency.get(f"/budget/{later.id}/projects/{later.projects['next']}").text
    assert "<strong>9,000,000" not in agency.get(PAGE).text
    assert f"/budget/{later.id}/projects/2#contracts" in agency.get(f"{PAGE}/contracts/1?came_from=2").text

    assert "9,000,000" in agency.get("/withdraw/contract/1").text
    assert agency.post("/withdraw/contract/1", {"reason": REASON}).status_code == 303
    assert millions(office) == millions(office, later.id) == (0, 0, 0)
    assert office.status().days_late
    assert REASON in agency.get(PAGE).text


def test_a_contract_keeps_a_sheets_payments_and_their_date(office):
    office.report("road", on=january(5), spending={1: Spending(5 * MILLION, MILLION)})
    run(office, record_contract, 1, Terms(4 * MILLION, january(20)))
    line = NewLine("งานทาง", 15 * MILLION, paid=3 * MILLION, committed=3 * MILLION, shares={1: 15 * MILLION})
    run(office, record_statement, 1, NewStatement("spending", january(10), [line]))
    assert (millions(office), ledger(office).dates["paid"]) == ((3, 7, 0), january(10))

    earlier = run(office, record_contract, 1, Terms(6 * MILLION, january(2)))
    assert millions(office) == (3, 7, 0)
    run(office, cancel_contract, 1, 1, 0, REASON, on=january(25))
    cancellation = run(office, cancel_contract, 1, earlier, 3 * MILLION, REASON, on=january(25))
    assert (millions(office), ledger(office).disagreements) == ((3, 0, 0), {})
    run(office, withdraw_contract_version, 1, cancellation, REASON)
    assert millions(office) == (3, 3, 0)


def test_the_report_form_takes_an_optional_total_and_a_date(office):
    agency = office.browser("agency")
    office.report("road", on=january(5), spending={1: Spending(6 * MILLION, 0)})

    def send(**values):
        form = inputs(agency.get("/budget/1/progress/report?project=1"))
        assert form["v:progress:1:total-1"] == ""
        values |= {"answer": "changed", "milestone": "started", "expected_end": "9/2570"}
        return agency.post(
            "/budget/1/progress/reports?project=1",
            form | {f"v:progress:1:{name}": text for name, text in values.items()},
        )

    question = send(**{"total-1": "24000000"}).text
    assert all(text in question for text in ("9,000,000", f"{NEW}?value=24000000"))
    run(office, record_contract, 1, Terms(5 * MILLION, january(4)))
    for wrong in ("1/3/2570", "1/1/2569", "31/2/2570", "2/1/2570"):
        assert send(paid_on=wrong).status_code == 422
    assert send(paid_on="15/1/2570", **{"paid-1": "2000000"}).status_code == 303
    assert (millions(office), ledger(office).dates["paid"]) == ((2, 4, 0), january(15))
    assert send(**{"contracted-1": "3000000"}).status_code == 303  # A saved draft leaves out the recorded contract.
    assert millions(office) == (2, 6, 0)
    run(office, withdraw_contract_version, 1, 1, REASON)
    assert millions(office) == (2, 6, 0)


def test_an_older_contract_form_shows_a_colleagues_value(office):
    agency = office.browser("agency")
    terms = Terms(5 * MILLION, january(4))
    run(office, record_contract, 1, terms)
    form = inputs(agency.get(f"{PAGE}/contracts/1")) | {"value": "6000000", "reason": "เพิ่มงาน"}
    run(office, amend_contract, 1, 1, replace(terms, value=8 * MILLION), "เพิ่มงาน", on=january(20))
    run(office, amend_contract, 1, 1, replace(terms, value=7 * MILLION), "เพิ่มงาน", on=january(10))
    refused = agency.post(f"{PAGE}/contracts/1", form)
    assert (refused.status_code, millions(office)) == (409, (0, 8, 0))
    assert agency.post(f"{PAGE}/contracts/1", inputs(refused)).status_code == 303
    assert millions(office) == (0, 6, 0)


def test_impossible_contracts_are_refused(office):
    recorded = Terms(value=MILLION, signed_on=january(4))
    run(office, record_contract, project_id=1, terms=recorded)
    ends_before_it_is_signed = replace(recorded, ends_on=january(3))
    shares_are_below_the_value = replace(recorded, shares={ShareKey(2570, "road-0"): 1})

    with pytest.raises(errors.DuplicateContract):
        run(office, record_contract, project_id=1, terms=recorded)
    with pytest.raises(DateOutOfOrder):
        run(office, record_contract, project_id=1, terms=ends_before_it_is_signed)
    with pytest.raises(errors.SharesMismatch):
        run(office, record_contract, project_id=1, terms=shares_are_below_the_value)


def test_a_project_without_a_budget_has_no_contracts(database_url, tmp_path):
    with closing(ReportOffice(database_url, tmp_path)) as office:
        unfunded_id = office.year.projects["market"]
        page = f"/budget/1/projects/{unfunded_id}"
        planner = office.browser("planner")

        assert "contracts/new" not in planner.get(page).text
        assert planner.get(f"{page}/contracts/new").location == f"{page}#contracts"
        with pytest.raises(errors.ProjectNotFunded):
            run(office, record_contract, project_id=unfunded_id, terms=Terms(value=MILLION, signed_on=january(4)))
        with pytest.raises(NotAuthorized):  # Access is checked first.
            run(office, record_contract, project_id=unfunded_id, terms=Terms(MILLION, january(4)), by="governor")


def test_only_timely_contracts_are_carried_and_a_compensation_moves_the_share(database_url, tmp_path):
    with closing(YearEndOffice(database_url, tmp_path)) as office:
        office.go_to("2026-12-20")
        office.run(settle_year, unknown_is_zero=True)
        run(office, record_contract, 2, Terms(3 * MILLION, dt.date(2026, 9, 1)))
        late = Terms(MILLION, dt.date(2026, 10, 5), shares={ShareKey(2569, "lights"): MILLION})
        with pytest.raises(errors.SignedTooLate):
            run(office, record_contract, 1, late)
        assert office.money("carried") == {"weir": 3 * MILLION}
        office.go_to("2027-04-10")
        office.run(settle_year, unknown_is_zero=True)

        office.approve(office.compensate(office.later, 3, 2 * MILLION))

        assert (millions(office), millions(office, office.later.id)) == ((0, 0, 0), (0, 2, 0))
        assert office.money("lapsed_contract")["weir"] == 3 * MILLION
        assert ledger(office).contracts.in_force(2)[0].yearly_shares == {2569: MILLION, 2570: 2 * MILLION}

        assert "data-carried>3,000,000" in office.browser("planner").get("/budget/1/year-end").text
        with pytest.raises(TransferRestsOnEntry):
            run(office, withdraw_contract_version, 2, 1, REASON)

        run(office, cancel_contract, 2, 1, MILLION, REASON, on=dt.date(2027, 4, 10))
        assert office.money("lapsed_contract")["weir"] == MILLION


def test_a_share_of_an_earlier_contract_does_not_replace_the_allotment(office):
    shares = {ShareKey(year, "road-0"): MILLION for year in (2570, 2571)}
    run(office, record_contract, 1, Terms(2 * MILLION, january(4), shares=shares))
    later = run(office, funded_year, office.unit, 2571, rows=highway("road", 10))
    office.asked("2027-10-20")
    assert millions(office, later.id) == (0, 1, 0)
    assert "record_allotment" in {task.element_id for task in office.engine.tasks(process_id="follow-up-year")}


def test_a_contract_that_both_linked_years_have_counts_once_and_says_so(office):
    shares = {ShareKey(year, "road-0"): 4 * MILLION for year in (2570, 2571)}
    run(office, record_contract, 1, Terms(8 * MILLION, january(4), number="20/2570", shares=shares))
    office.clock.set("2027-10-20T10:00:00+07:00")
    later = run(office, funded_year, office.unit, 2571, rows=highway("next", 10))
    copy = run(office, record_contract, 2, Terms(4 * MILLION, dt.date(2027, 10, 1), number="๒๐/๒๕๗๐"))
    run(office, set_schedule, later.id, 2, Schedule(continues_id=1))
    run(office, report, later, "next", spending={2: Spending(None, MILLION)})

    page = html.fromstring(office.browser("agency").get("/budget/2/projects/2").text)
    (warning,) = page.xpath("//*[@data-disagreement]")
    assert all(text in warning.text_content() for text in ("20/2570", "4,000,000", "ถอนรายการสัญญานี้"))
    assert (millions(office, later.id), page.xpath("//*[@id='leftover']")) == ((1, 3, 0), [])
    with pytest.raises(FiguresDisagree):
        run(office, release_leftover, later.id, {2: 1}, "ประหยัด")
    agency = office.browser("agency")
    assert "จึงยังไม่มีเงินเหลือจ่าย" in agency.get(agency.get("/budget/2/projects/2/leftover").location).text

    run(office, withdraw_contract_version, 2, copy, REASON)
    assert (millions(office, later.id), ledger(office, later.id).disagreements) == ((1, 3, 0), {})


def test_a_correction_may_use_the_rest_of_the_total_that_includes_the_contract(office):
    office.report("road", on=january(15), spending={1: Spending(13 * MILLION, 0)})
    run(office, record_contract, 1, Terms(6 * MILLION, january(4)))
    assert office.browser("agency").get(f"{PAGE}/contracts/1").status_code == 200
    raised = Terms(14 * MILLION, january(4))
    with pytest.raises(errors.ContinuationUnknown):
        run(office, amend_contract, 1, 1, raised, REASON, on=january(20))
    run(office, amend_contract, 1, 1, raised, REASON)
    assert millions(office) == (0, 14, 0)


def test_the_history_shows_what_each_source_stated(office):
    office.report("road", on=january(15), spending={1: Spending(5 * MILLION, 2 * MILLION)})
    run(office, record_contract, 1, Terms(6 * MILLION, january(4)))
    run(office, record_contract, 1, Terms(MILLION, january(18)))
    office.report("road", on=january(20), spending={1: Spending(None, 3 * MILLION)})

    entries = html.fromstring(office.browser("agency").get(PAGE).text).xpath("//*[@data-entry != 'budget']")

    assert [(entry.get("data-entry"), re.findall(r"\d+,000,000", entry.text_content())) for entry in entries] == [
        ("report", ["3,000,000", "7,000,000"]),
        ("contract", ["1,000,000"]),
        ("report", ["2,000,000", "5,000,000"]),
        ("contract", ["6,000,000"]),
    ]


def test_a_withdrawn_contract_leaves_the_money_and_is_folded_in_the_history(office):
    run(office, record_contract, 1, Terms(6 * MILLION, january(4)))
    agency = office.browser("agency")
    (url,) = html.fromstring(agency.get(PAGE).text).xpath("//*[@data-contract]//a[contains(@class, 'is-danger')]/@href")

    assert agency.post(url, {"reason": REASON}).status_code == 303

    page = html.fromstring(agency.get(PAGE).text)
    assert page.xpath("//*[@data-contract]") == []
    (entry,) = page.xpath("//*[@data-entry='contract']")
    assert REASON in entry.xpath("string(ancestor::details[not(@open)])")


def test_overviews_keep_the_commitments_that_a_contract_takes_from_an_earlier_sheet(office):
    first = NewLine("งานทาง", 15 * MILLION, paid=MILLION, committed=5 * MILLION, shares={1: 15 * MILLION})
    second = replace(first, paid=2 * MILLION, committed=None)
    for day, line in ((january(10), first), (january(25), second)):
        run(office, record_statement, 1, NewStatement("spending", day, [replace(line, as_of=day)], is_partial=True))
    run(office, record_contract, 1, Terms(4 * MILLION, january(20)))

    overview = run(office, lambda uow: load_year_positions(uow.session, [1], all_sheets=False)[1])

    assert overview.total.committed == ledger(office).total.committed == 8 * MILLION


@pytest.mark.parametrize("has_report", [True, False])
def test_a_new_contract_does_not_supply_the_payments_that_an_office_owes(office, has_report):
    if has_report:
        office.report("road", on=dt.date(2026, 11, 5), spending={1: Spending(5 * MILLION, MILLION)})
    run(office, request_now, 1)
    office.engine.run_due()
    today = run(office, lambda uow: day_of(uow.now))
    run(office, record_contract, 1, Terms(4 * MILLION, today))

    position = ledger(office)
    with office.engine.reading() as read:
        assert count_offices_owing_figures(read.session, 1, position, [read.session.get(YearProject, 1)]) == 1
