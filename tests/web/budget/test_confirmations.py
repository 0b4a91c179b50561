"""A budget page confirms only what its command did, and refuses a text that it would not store."""

import datetime as dt
import io
from contextlib import closing

import pytest

from saanphaen.workflows.budget.action_plans.process.opening import set_envelope
from saanphaen.workflows.budget.action_plans.proposals.answers import decline_proposals, return_proposals
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import propose_from_plan
from saanphaen.workflows.budget.evaluation.commands import (
    conclude_evaluation,
    reopen_evaluation,
    save_judgement,
    save_lesson,
)
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.monitoring.reports.periods import set_monthly
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.budget.monitoring.reports.states import ReportSource
from saanphaen.workflows.budget.monitoring.signals.commands import (
    postpone_or_dismiss,
    reopen_signal,
)
from saanphaen.workflows.budget.monitoring.visits.commands import (
    NewVisit,
    assign_follow_up,
    correct_visit,
    record_visit,
)
from saanphaen.workflows.budget.monitoring.visits.errors import FollowUpAssigned
from saanphaen.workflows.budget.monitoring.year_end.commands import extend_carry_over, release_leftover, settle_year
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from saanphaen.workflows.budget.report_withdrawal import withdraw_report
from saanphaen.workflows.core.errors import NothingToChange
from saanphaen.workflows.plans.content.history.undo import undo
from saanphaen.workflows.plans.content.models import ContentChange
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import ReportOffice
from tests.support.budget.proposals import register_plan
from tests.support.budget.signals import SignalOffice
from tests.support.budget.visits import phone_photo
from tests.support.budget.year_end import YearEndOffice
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import DONE_THEN_NOT, flashed, refusal_keeps, tone, tones_of_two_tabs
from tests.support.pages.page_text import fetch_texts

TODAY = dt.date(2027, 2, 10)
REASON = "ตามหนังสือ ที่ 12/2570"


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(ReportOffice(sqlite_url, tmp_path)) as opened:
        yield opened


@pytest.fixture
def proposing(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as opened:
        register_plan(opened)
        opened.open_action_plan()
        opened.play_to("propose")
        yield opened


def run(office, command, *arguments, **options):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        return command(uow, *arguments, **options)


def twice(office, command, *arguments, **options):
    return [run(office, command, *arguments, **options) for _time in range(2)]


def paid(office):
    return run(office, lambda uow: load_year_position(uow.session, 1)).activities[1].paid


def test_a_report_whose_amounts_were_withdrawn_is_recorded_again(office):
    planner = office.browser("planner")

    def send(percent):
        form = OpenForm(planner, "/budget/1/progress/report?project=1", "v:progress:1:answer")
        entries = {"answer": "changed", "milestone": "started", "expected_end": "ส.ค. 70", "percent": percent}
        entries |= {"total-1": "2,000,000", "paid-1": "1,000,000"}
        return tone(planner, form.send({f"v:progress:1:{name}": value for name, value in entries.items()}))

    assert [send("20"), send("30")] == ["done", "done"]
    run(office, withdraw_report, 1, "บันทึกผิด")

    send("30")

    assert paid(office) == MILLION


def test_only_the_same_authors_last_report_of_a_day_is_a_repeat(office):
    def is_recorded(**options):
        return bool(office.report("road", percent=50, spending={1: Spending(None, MILLION)}, **options))

    assert [is_recorded(), is_recorded(), is_recorded(by="agency"), is_recorded()] == [True, False, True, True]
    office.report("road", percent=60, source=ReportSource.API)
    assert (is_recorded(), office.status().percent) == (True, 50)
    run(office, withdraw_report, office.status().report_id, "บันทึกผิด")
    assert is_recorded()


def test_a_statement_with_another_number_or_stated_total_is_no_duplicate(office):
    def is_recorded(**details):
        statement = NewStatement("spending", TODAY, [NewLine("ถนน", MILLION, paid=0)], **details)
        return run(office, record_statement, 1, statement).created

    assert [is_recorded(reference=number) for number in ("ว 1", "ว 1", "", "ว 2")] == [True, False, False, True]
    assert [is_recorded(stated_total=MILLION) for _time in range(2)] == [True, False]


def test_project_details_and_a_release_are_confirmed_only_if_they_changed(office):
    planner = office.browser("planner")
    office.report("road", percent=40)

    assert tones_of_two_tabs(planner, "/budget/1/projects/1?edit=1", "v:gfmis", {"v:gfmis": "0070"}) == DONE_THEN_NOT
    assert tones_of_two_tabs(planner, "/budget/1/public", "previewed") == DONE_THEN_NOT
    assert twice(office, set_monthly, 1, monthly=True) == [True, False]


def test_a_reason_without_a_change_is_refused_until_the_change_is_made(office):
    planner = office.browser("planner")
    schedule = OpenForm(planner, "/budget/1/projects/1/schedule", "reason")
    assert tone(planner, schedule.send()) == "due"

    refused = OpenForm(planner, "/budget/1/projects/1/schedule", "reason").send({"reason": REASON})

    assert refusal_keeps(refused, REASON)
    end = {"planned_end:day": "30", "planned_end:month": "9", "planned_end:year": "2571"}
    assert tone(planner, OpenForm(planner, refused, "reason").send(end)) == "done"
    assert REASON in planner.get("/budget/1/history").text


def test_a_source_without_a_changed_target_is_refused(office):
    planner, page = office.browser("planner"), "/spending/targets?fiscal_year=2570"

    assert tones_of_two_tabs(planner, page, "source", {"used_all_9": "80", "source": "ว 1"}) == DONE_THEN_NOT
    assert refusal_keeps(OpenForm(planner, page, "source").send({"source": "ว 2"}), "ว 2")


def test_a_follow_up_with_another_date_is_no_repeat(office):
    visit = NewVisit(TODAY, "คณะติดตาม", "ถนนทรุด")
    visit_id = run(office, record_visit, 1, 1, visit)
    due = TODAY + dt.timedelta(days=14)

    assert not run(office, correct_visit, 1, visit_id, visit)
    assert twice(office, assign_follow_up, 1, visit_id, "ซ่อมถนน", due) == [True, False]
    with pytest.raises(FollowUpAssigned):
        run(office, assign_follow_up, 1, visit_id, "ซ่อมถนน", due + dt.timedelta(days=7))


def test_the_commands_of_an_evaluation_say_whether_they_acted(office):
    office.asked("2027-10-05")
    scope = EvaluationScope("TH-55", 2570, 2570)

    assert twice(office, save_judgement, scope, "overall", "บรรลุบางส่วน") == [True, False]
    assert twice(office, save_lesson, scope, "land", "overall", "ขอใช้ที่ดินก่อน") == [2, None]
    assert twice(office, conclude_evaluation, scope) == [True, False]
    assert twice(office, reopen_evaluation, scope) == [True, False]


def test_a_warning_is_reopened_once(sqlite_url, tmp_path):
    with closing(SignalOffice(sqlite_url, tmp_path)) as office:
        office.slip("road")
        signal_id = office.signal().id
        run(office, postpone_or_dismiss, 1, signal_id, "รอผู้รับจ้าง")

        assert twice(office, reopen_signal, 1, signal_id) == [True, False]


def test_a_withdrawal_that_a_colleague_has_made_is_not_confirmed_again(office):
    (report_id,) = office.report("road", percent=40)
    planner = office.browser("planner")
    first, same, other = (OpenForm(planner, f"/withdraw/report/{report_id}", "reason") for _tab in range(3))

    assert [tone(planner, form.send({"reason": "บันทึกผิด"})) for form in (first, same)] == DONE_THEN_NOT
    refused = other.send({"reason": REASON})
    assert (refused.status_code, REASON in refused.text) == (422, True)


def test_a_photograph_that_the_visit_already_has_is_skipped(office):
    planner = office.browser("planner")
    visit_id = run(office, record_visit, 1, 1, NewVisit(TODAY, "คณะติดตาม", "ถนนทรุด"))
    photos = [(io.BytesIO(phone_photo()), name) for name in ("a.jpg", "b.jpg")]

    sent = OpenForm(planner, f"/budget/1/visits/{visit_id}", "photos").send({"photos": photos})

    assert [(style, "1" in text) for style, text in flashed(planner, sent)] == [("done", True), ("due", True)]


def test_the_year_end_stores_each_reason_or_refuses_it(sqlite_url, tmp_path):
    with closing(YearEndOffice(sqlite_url, tmp_path)) as office:
        office.spend()

        assert twice(office, release_leftover, office.year_id, {1: MILLION // 2}, "ประหยัด") == [True, False]
        with pytest.raises(NothingToChange):
            office.run(release_leftover, {1: MILLION // 2}, REASON)

        running = office.later
        with pytest.raises(NothingToChange):
            run(office, settle_year, running.id, {running.activities["paving"]: SettlementDecision(0, 0, REASON)})

        office.go_to("2027-01-05")
        planner, page = office.browser("planner"), f"/budget/{office.year_id}/year-end"
        assert office.run(settle_year, unknown_is_zero=True)
        assert tone(planner, OpenForm(planner, page, "seen").send()) == "due"
        assert tone(planner, OpenForm(planner, page, "seen").send({"reason-1": "รอตรวจรับงาน"})) == "done"
        assert "รอตรวจรับงาน" in planner.get(f"/budget/{office.year_id}/history").text
        saved = OpenForm(planner, page, "seen").send({"reason-1": "รอส่งมอบงาน"})
        assert "บันทึกรายการสิ้นปีแล้ว" in planner.get(saved.location).text

        until = dt.date(2027, 6, 30)
        assert twice(office, extend_carry_over, office.year_id, until, "ว 5") == [True, False]
        with pytest.raises(NothingToChange):
            office.run(extend_carry_over, until, REASON)


def test_a_change_of_many_proposals_counts_those_that_changed(proposing):
    planner, page = proposing.browser("planner"), f"/action-plans/{proposing.document_id}/proposals"
    picker = OpenForm(planner, page.replace("/proposals", "/pick"), "uid")
    run(proposing, propose_from_plan, proposing.key, ["weir"])

    picked = flashed(planner, picker.send({"uid": ["weir", "road"]}))
    ministry = {"change": "ministry", "text": "กระทรวงคมนาคม"}
    OpenForm(planner, page, "change").send({"uid": "weir", **ministry})
    changed = flashed(planner, OpenForm(planner, page, "change").send({"uid": ["weir", "road"], **ministry}))

    for messages in (picked, changed):
        assert [(style, "1" in text) for style, text in messages] == [("done", True), ("due", True)]
    assert tones_of_two_tabs(planner, f"{page}/weir", "ministry", {"ministry": "กระทรวงมหาดไทย"}) == DONE_THEN_NOT


def test_the_commands_of_an_action_plan_say_whether_they_acted(proposing):
    planner, key = proposing.browser("planner"), proposing.key
    run(proposing, propose_from_plan, key, ["weir"])
    due = proposing.engine.clock.now().date() + dt.timedelta(days=14)

    assert twice(proposing, set_envelope, key, 7 * MILLION, provisional=False) == [True, False]
    assert twice(proposing, return_proposals, key, ["weir"], reason="ลดวงเงิน", due=due) == [1, 0]
    assert tone(planner, planner.post(f"/action-plans/{proposing.document_id}/source")) == "due"


def test_undo_restores_a_declined_proposal(proposing):
    page = f"/action-plans/{proposing.document_id}/proposals"
    run(proposing, propose_from_plan, proposing.key, ["weir"])
    first = proposing.rows(ContentChange)[-1].id + 1
    assert run(proposing, decline_proposals, proposing.key, ["weir"], reason="ซ้ำซ้อน") == 1

    run(proposing, undo, proposing.key, first, first + 99)

    assert fetch_texts(proposing.browser("planner"), page, "//input[@name='uid']/@value") == ["weir"]
    assert fetch_texts(proposing.browser("agency"), page, "//*[@data-answers]/p") == []
