"""Warnings follow the data, become tasks, stay quiet once decided, and are scored."""

import datetime as dt
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from decimal import Decimal

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.ledger.errors import BudgetChanged
from saanphaen.workflows.budget.ledger.funds import Move, move_funds
from saanphaen.workflows.budget.monitoring.actuals import record_actual
from saanphaen.workflows.budget.monitoring.indicators import IndicatorPoint
from saanphaen.workflows.budget.monitoring.national.commands import record_report
from saanphaen.workflows.budget.monitoring.national.figures import SpendingFigures
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import withdraw_reports
from saanphaen.workflows.budget.monitoring.signals import commands
from saanphaen.workflows.budget.monitoring.signals.queries import warning_rule_scores
from saanphaen.workflows.budget.monitoring.signals.recompute import RecomputeSignals, recompute_signals
from saanphaen.workflows.budget.monitoring.year_end.commands import release_leftover, settle_year
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.plans.models import Consultation, Document, Effect, Opinion, OpinionGroup
from tests.support.budget.ledger import MILLION, PROJECTS
from tests.support.budget.progress import report
from tests.support.budget.signals import SignalOffice
from tests.support.budget.spending import register_indicators, submit
from tests.support.pages.flashed import DONE_THEN_NOT, tones_of_two_tabs

DUE = dt.date(2027, 4, 20)


@pytest.fixture
def office(database_url, tmp_path):
    with closing(SignalOffice(database_url, tmp_path)) as one:
        yield one


def score(office, rule):
    """Return how many items occurred, did not occur and are pending."""
    office.engine.run_due()
    with office.engine.reading() as read:
        return next((one[3:] for one in warning_rule_scores(read.session, office.unit) if one.rule == rule), None)


def evidence(office, rule):
    """Return the text of a signal's evidence, after opening each of its links."""
    browser = office.browser("planner")
    items = html.fromstring(browser.get(f"{office.url}/{office.signal(rule).id}").text).xpath("//*[@data-item]")
    assert {browser.get(url).status_code for one in items for url in one.xpath(".//a/@href")} == {200}
    return " ".join(one.text_content() for one in items)


@pytest.mark.both_databases
def test_one_warning_follows_reports_and_their_withdrawal(office):
    assert office.signal() is None
    office.slip("road", "water")
    assert (office.signal().state, office.signal().count) == ("open", 2)
    with office.work() as uow:
        assert RecomputeSignals().run(uow) == 0
        recompute_signals(uow, [office.year.id])
    assert score(office, "slipping") == (0, 0, 2)
    with office.work() as uow:
        withdraw_reports(uow, office.year.id, sorted(row.id for row in office.rows(ProgressReport))[2:])
    assert (office.signal().state, score(office, "slipping")) == ("cleared", None)


def test_old_data_keeps_a_warning(office):
    office.slip("road")
    assert not office.signal().stale
    office.go_to("2027-09-01")
    signal = office.signal()
    assert (signal.count, signal.stale, signal.as_of) == (1, True, dt.date(2027, 4, 5))


def test_the_year_end_scores_chased_money(office):
    office.spend(paving=(3, 0))
    with office.work() as uow:
        release_leftover(uow, office.year.id, {office.year.activities["paving"]: MILLION}, "ต่ำกว่าราคากลาง")
    for uid in ("road", "water", None):
        office.chase(uid)
    assert all(text in evidence(office, "not_contracted") for text in ("4,000,000", "1,000,000"))
    office.go_to("2027-09-30")
    office.spend(weir=(0, 4), paving=(3, 0))
    office.go_to("2027-10-04")
    assert score(office, "not_contracted") == (0, 0, 3)
    with office.work() as uow:
        settle_year(uow, office.year.id)
    assert score(office, "not_contracted") == (2, 1, 0)
    page = html.fromstring(office.browser("governor").get(office.url).text)
    assert page.xpath("//*[@data-score='not_contracted']/td/text()") == ["3", "2", "1", "0"]


@pytest.mark.both_databases
def test_two_assignments_at_once_give_each_owner_one_task(office):
    office.slip("road", "water")
    signal = office.signal()
    instruction = "เร่งลงนามก่อนสงกรานต์"
    reply = "ลงนามเดือนหน้า"

    def assign(by):
        with office.work(by) as uow:
            commands.assign_signal_items(uow, office.year.id, signal.id, commands.OWNERS, DUE, instruction=instruction)

    with pytest.raises(NotAuthorized):
        assign("secretary")
    with ThreadPoolExecutor() as pool:
        attempts = [pool.submit(assign, "governor") for _attempt in range(2)]
    assert {type(attempt.exception()) for attempt in attempts} == {type(None), BudgetChanged}
    with pytest.raises(BudgetChanged):
        assign("planner")
    assert [day_of(one.due_at) for one in office.engine.tasks(process_id="warning-action")] == [DUE, DUE]
    tasks = office.action_tasks()
    agency = office.browser("agency")
    page = agency.get(f"/tasks/{tasks['agency'].id}").text
    assert instruction in page
    assert PROJECTS["road"][0] in page
    assert PROJECTS["water"][0] not in page
    for role, person in (("agency", "agency"), ("province_strategy", "planner")):
        assert office.signal().state == "assigned"
        office.engine.complete(tasks[role].id, {"comment": reply}, office.actor(person), comment=reply)
        awaited = agency.get(f"/tasks/{tasks['province_strategy'].id}?detail=all")
        assert (awaited.status_code, instruction in awaited.text, reply in awaited.text) == (200, False, False)
    assert reply in agency.get(f"/tasks/{tasks['agency'].id}?detail=all").text
    assert office.signal().state == "done"
    office.go_to("2027-05-05")
    assert office.signal().state == "open"


def test_a_cancelled_task_reopens_its_warning(office):
    office.slip("water")
    submit(office.browser("planner"), f"{office.url}/{office.signal().id}")
    task = office.action_tasks()["province_strategy"]
    with office.work(None) as uow:
        uow.instances.cancel(task.instance_id, reason="มอบหมายผิด")
    assert office.signal().state == "open"


def test_postponed_and_dismissed_warnings_stay_quiet(office):
    office.slip("road")
    url, browser = f"{office.url}/{office.signal().id}", office.browser("planner")
    assert submit(browser, f"{url}?do=postpone").status_code == 422
    with pytest.raises(commands.InvalidDate), office.work() as uow:
        commands.postpone_or_dismiss(uow, office.year.id, 1, "รอ", dt.date(2027, 4, 5))
    submit(browser, f"{url}?do=postpone", {"v:reason": "รอผลอุทธรณ์"})
    for day, state in (("2027-05-02", "postponed"), ("2027-05-03", "open")):
        office.go_to(day)
        assert office.signal().state == state
    browser = office.browser("planner")
    submit(browser, f"{url}?do=dismiss", {"v:reason": "<b>รอฤดูแล้ง"})
    office.slip("road")
    assert office.signal().state == "dismissed"
    assert "&lt;b&gt;รอฤดูแล้ง" in browser.get(url).text
    office.slip("water")
    assert (office.signal().state, office.signal().count) == ("open", 1)
    assert browser.post(f"{url}?do=reopen", {"seen": "1"}).status_code in (409, 422)
    assert office.signal().count == 1
    browser.post(f"{url}?do=reopen", {})
    assert office.signal().count == 2


def test_national_figures_flag_and_score_the_unit(office):
    assert office.signal() is None
    for day, own, expected in (("2027-04-05", 20, (0, 0, 1)), ("2027-10-01", 58, (0, 1, 0))):
        office.go_to(day)
        paid = dict.fromkeys(provinces(), 60) | {office.unit: own}
        figures = {unit: SpendingFigures(100 * MILLION, 0, one * MILLION) for unit, one in paid.items()}
        with office.work() as uow:
            record_report(uow, office.unit, 2570, day_of(uow.now) - dt.timedelta(days=1), figures)
        assert score(office, "not_contracted") == expected
    assert "20.0%" in evidence(office, "not_contracted")


def test_a_slipping_project_that_finishes_within_the_year(office):
    for day, end in (("2027-04-05", dt.date(2027, 5, 1)), ("2027-04-06", dt.date(2027, 9, 1))):
        assert office.signal("slipping") is None
        office.go_to(day)
        with office.work() as uow:
            report(uow, office.year, "road", expected_end=end)
    assert "123" in evidence(office, "slipping")
    with office.work() as uow:
        report(uow, office.year, "road", milestone="finished")
    assert score(office, "slipping") == (0, 1, 0)


def test_an_indicator_is_scored_by_its_next_value(office):
    register_indicators(office)
    for year, value, expected in ((2024, 118, None), (2025, 103, (0, 0, 1)), (2026, 105, (1, 0, 0))):
        with office.work() as uow:
            record_actual(uow, office.unit, 2570, "income", IndicatorPoint(year, Decimal(value), "สำนักงานสถิติ"))
        assert score(office, "off_pace") == expected
    assert "45 พันบาท" in evidence(office, "off_pace")


def test_only_released_money_is_offered_to_a_standby_project(office):
    office.spend(weir=(0, 2))
    assert office.signal("leftover") is None
    with office.work() as uow:
        release_leftover(uow, office.year.id, {office.year.activities["weir"]: 2 * MILLION}, "ต่ำกว่าราคากลาง")
    assert PROJECTS["market"][0] in evidence(office, "leftover")
    with office.work() as uow:
        funding = Move(None, office.year.activities["fair"], MILLION)
        move_funds(uow, office.year.id, [funding], reference="change:1", basis="มติ", on=day_of(uow.now))
    assert score(office, "leftover") == (1, 0, 0)


@pytest.mark.both_databases
def test_a_large_topic_without_a_project_is_an_opportunity(office):
    register_indicators(office)
    with office.work() as uow:
        session, blank = uow.session, dict.fromkeys(("place", "channel", "letter_number", "summary"), "")
        times = dict.fromkeys(("opened_at", "closed_at", "published_at"), uow.now)
        heard = Consultation(document_id=session.scalar(select(Document.id)), round=1, **times, **blank)
        session.add(heard)
        session.flush()
        blank = dict.fromkeys(("sector", "speaker", "on_what", "reason"), "")
        common = {"consultation_id": heard.id, "given_at": uow.now, "channel": "site", **blank}
        topics = (("ขยะ", 20, "declined"), ("ตลาด", 19, "declined"), ("ชมเชย", 30, "noted"), ("ฝาย", 30, "accepted"))
        for topic, count, disposition in topics:
            session.add(group := OpinionGroup(consultation_id=heard.id, topic=topic, disposition=disposition))
            session.flush()
            session.add_all(Opinion(group_id=group.id, text=topic, **common) for _ in range(count))
        session.add(Effect(group_id=group.id, kind="project", uid="weir", text=""))
    assert "ขยะ" in evidence(office, "needs")
    url = f"{office.url}/{office.signal('needs').id}?do=meet"
    answer = {"v:topic": "1", "v:project": "โครงการคัดแยกขยะ"}
    assert tones_of_two_tabs(office.browser("planner"), url, "v:project", answer) == DONE_THEN_NOT
    slower = office.browser("governor").post(url, {"v:topic": "1", "v:project": "โครงการเตาเผา"})
    assert html.fromstring(slower.text).xpath("//*[@name='v:project']/@value") == ["โครงการเตาเผา"]
    office.go_to("2027-04-06")
    assert office.signal("needs").state == "cleared"
    assert score(office, "needs") == (1, 0, 0)


def test_the_governors_instruction_reaches_the_task_and_outlasts_it(office):
    office.slip("water")
    url, governor = f"{office.url}/{office.signal().id}", office.browser("governor")
    (form,) = html.fromstring(governor.get(url).text).xpath("//main//form[.//textarea]")
    values = dict(form.form_values()) | {form.find(".//textarea").name: "เร่งลงนาม <b>"}
    assert governor.post(form.action, values).status_code == 303
    task = office.action_tasks()["province_strategy"]
    assert "เร่งลงนาม &lt;b&gt;" in office.browser("planner").get(f"/tasks/{task.id}").text
    office.engine.complete(task.id, {"comment": "ลงนามแล้ว"}, office.actor("planner"))
    assert all(one in governor.get(url).text for one in ("เร่งลงนาม &lt;b&gt;", "ลงนามแล้ว"))
