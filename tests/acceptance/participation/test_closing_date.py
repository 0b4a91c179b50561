"""The advertised closing date holds whatever staff do. Only the signer's order shortens it, in public."""

from __future__ import annotations

import datetime as dt
import io
from contextlib import closing
from dataclasses import replace

import pytest
from lxml import html

from saanphaen.engine import SYSTEM, NotAuthorized, RepairAct, RepairStep, downgrade, open_database, upgrade
from saanphaen.web.core.task_forms.schema_reader import parse_form
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.participation.documents.opinion_answers import build_answers_sheet
from saanphaen.workflows.participation.opinions.closing_orders import RecordClosingOrder
from saanphaen.workflows.participation.opinions.early_closing import ClosingOrder, shorten_comment_period
from saanphaen.workflows.participation.opinions.errors import OpinionsUnanswered, WindowClosed, WindowOpen
from saanphaen.workflows.participation.opinions.public_queries import early_closings, find_plan, public_unit
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.paper_records.errors import WetSignaturesOff
from tests.acceptance.story import A_PDF, LETTER, MEETING
from tests.support.participation.answers import consultation_without_answering
from tests.support.participation.comment_period import wait_for_closing
from tests.support.participation.consultation_steps import (
    PLAN,
    UNIT,
    day_ahead,
    invite,
    meet,
    of_round,
    repair,
    send_opinion,
)
from tests.support.plans.paper_records import ADOPTED, LoneOffice
from tests.support.processes.diagram_edits import deploy_without_contracts
from tests.support.processes.protected_decisions import Station
from tests.support.processes.skipped_steps import BOB

ADVERTISED = dt.date(2026, 12, 9)
ORDER = ClosingOrder(dt.date(2026, 12, 1), "2145/2569", "ต้องส่งแผน<b>เร็วขึ้น")
BEFORE_SHORTENINGS = "20261231_0936"


def open_round(story):
    with story.engine.reading() as read:
        plan = find_plan(read.session, public_unit(read.session, UNIT), None, now=read.now)
        return plan.open_round and plan.open_round.consultation.round


def test_early_minutes_close_nothing_and_later_opinions_need_an_answer(story):
    invite(story)
    task = meet(story, early=True)
    with story.engine.unit_of_work() as uow:
        uow.reopenings.reopen(task, reason="จดผิด")
    meet(story, early=True)
    assert of_round(story, "window_closes_at") == end_of(day_ahead(story, 7))

    story.clock.advance(days=7)
    story.engine.run_due()
    assert (story.open(UNIT), open_round(story)) == ([], 1)
    send_opinion(story, "ขอฝาย")
    wait_for_closing(story.engine, story.clock, PLAN)
    with pytest.raises(OpinionsUnanswered):
        story.do("answer", unit=UNIT)


@pytest.mark.parametrize("way", ["skipped", "another round", "another diagram"])
def test_the_committee_waits_for_the_date_however_the_plan_reached_it(story, way):
    if way == "another diagram":
        files = consultation_without_answering()
        without_timer = files["consultation.bpmn"].replace(b"=open_until != null", b"=opinion_count = null")
        deploy_without_contracts(story.engine, files | {"consultation.bpmn": without_timer})
    invite(story)
    advertised = of_round(story, "window_closes_at")
    if way == "skipped":
        at = Station.at(story, "consult", UNIT)
        with story.engine.unit_of_work(BOB) as uow:
            at.repair(RepairStep(RepairAct.LEAVE_OUT, (at.token.id,), basis="ประกาศเขตภัยพิบัติ"))(uow)
    else:
        if way == "another round":
            repair(story, "consult", "move", "draft")
            invite(story, last_day=day_ahead(story, 0))
        meet(story, early=True)
    story.clock.advance(days=1)
    story.engine.run_due()

    assert (of_round(story, "window_closes_at", f"{PLAN}/1"), open_round(story)) == (advertised, 1)
    with pytest.raises(WindowOpen):
        story.do("committee_resolution", MEETING, "approve", unit=UNIT)
    wait_for_closing(story.engine, story.clock, PLAN)
    story.do("committee_resolution", MEETING, "approve", unit=UNIT)
    assert (story.open(UNIT), story.engine.incidents()) == (["sign_submission"], [])


def test_neither_an_earlier_meeting_nor_dropping_the_revision_ends_the_period(story):
    invite(story, last_day=day_ahead(story, 20))
    repair(story, "hearing", "move", "plan_meeting")
    story.do("plan_meeting", {"meeting_date": day_ahead(story, 7), "invitations": []}, unit=UNIT)
    story.do("sign_invitation", LETTER, "sign", unit=UNIT)
    assert of_round(story, "window_closes_at") == end_of(day_ahead(story, 20))

    repair(story, "consult", "move", "decide_review")
    story.do("decide_review", MEETING, "no_change", unit=UNIT, comment="ยังเหมาะสม")
    with pytest.raises(WindowOpen):
        story.do("sign_unchanged", LETTER, "sign", unit=UNIT)


@pytest.fixture
def office(database_url, tmp_path):
    """A plan whose minutes are recorded, and which waits for the advertised date."""
    with closing(LoneOffice(database_url, tmp_path)) as office:
        office.start_after("draft")
        office.do("planner", "plan_meeting", meeting_date=dt.date(2026, 12, 15), last_day=ADVERTISED, invitations=[])
        office.do("governor", "sign_invitation", "sign")
        office.minutes = office.task("hold_meeting").id
        with office.engine.unit_of_work(office.actor("planner")) as uow, uow.reopenings.keeping(office.minutes):
            uow.tasks.complete(office.minutes, {"held_on": ADOPTED})
        yield office


def give(office, order=ORDER, actor=None):
    with office.engine.unit_of_work(actor or office.actor("governor")) as uow:
        shorten_comment_period(uow, get_round(uow.session, office.key), order)


def closings(office):
    with office.engine.reading() as read:
        return early_closings(read.session, get_round(read.session, office.key))


def published(office):
    """Return the public pages of the round, the plan's tab, and the heading lines of its PDF and annex."""
    plan = f"/p/{office.unit}/{office.cycle}"
    pages = [office.app.test_client().get(plan + path).text for path in ("", "/1", "/1/draft", "/1/report", "/1/say")]
    pages.append(office.browser("planner").get(f"/plans/{office.key}?tab=consultations").text)
    with office.engine.reading() as read:
        return [*pages, str(build_answers_sheet(read.session, get_round(read.session, office.key)).lines)]


def test_only_the_signer_shortens_it_with_a_complete_order(office):
    for actor in (SYSTEM, *map(office.actor, ("planner", "secretary", "admin"))):
        with pytest.raises(NotAuthorized):
            give(office, actor=actor)
    for field, change in (
        ("last_day", {"last_day": ADVERTISED}),
        ("last_day", {"last_day": ADOPTED - dt.timedelta(days=1)}),
        ("reason", {"reason": " "}),
        ("reason", {"reason": "ก" * 5001}),
        ("document_number", {"number": ""}),
    ):
        with pytest.raises(DomainError) as refused:
            give(office, replace(ORDER, **change))
        assert refused.value.facts["field"] == field

    give(office)
    assert office.open() == []
    office.clock.set(end_of(ORDER.last_day))
    office.engine.run_due()

    assert office.open() == ["committee_resolution"]
    for text in published(office):
        assert all(part in text for part in ("9 ธันวาคม 2569", "1 ธันวาคม 2569", ORDER.number, "เร็วขึ้น"))
    last_row = office.app.test_client().get(f"/p/{office.unit}/{office.cycle}/1/report.csv").text.splitlines()[-1]
    assert all(part in last_row for part in ("9 ธันวาคม 2569", "1 ธันวาคม 2569", ORDER.number))
    assert ORDER.reason not in published(office)[0], "markup is escaped"
    with pytest.raises(WindowClosed):
        give(office)


def test_an_order_on_paper_needs_consent_and_confirmation(office):
    command = RecordClosingOrder(f"{office.key}/1", office.letter(ORDER.number), ORDER.last_day, ORDER.reason)
    with pytest.raises(WetSignaturesOff):
        office.submit(command, by="secretary")
    office.allow_wet_signatures()
    with pytest.raises(NotAuthorized):
        office.submit(command, by="planner")
    number = office.submit(command, by="secretary")
    assert closings(office) == []

    office.confirm(number, by="planner")

    assert closings(office) == [(ADVERTISED, ORDER.last_day, ORDER.number, ADOPTED, ORDER.reason, True)]
    assert "คำสั่งย่นระยะเวลา" in office.browser("governor").get("/notifications").text


@pytest.mark.parametrize("person", ["governor", "secretary"])
def test_the_form_keeps_its_input_and_sends_the_order(office, person):
    def post(last_day):
        dates = {"last_day": (last_day, 12, 2569), "document_date": (24, 11, 2569)}
        form = {
            f"v:{key}:{part}": str(date[n])
            for key, date in dates.items()
            for n, part in enumerate(("day", "month", "year"))
        }
        form |= {"v:reason": "น้ำท่วม", "v:document_number": ORDER.number, "scan": (io.BytesIO(A_PDF), "order.pdf")}
        return browser.post(url, form)

    office.allow_wet_signatures()
    browser, url = office.browser(person), f"/plans/{office.key}/from-paper/rounds/1/closing-order"
    refused = post(10)
    assert (refused.status_code, "น้ำท่วม" in refused.text, "field-error" in refused.text) == (422, True, True)

    sent = post(1)
    if person == "governor":
        fields = dict(html.fromstring(sent.text).xpath("//*[@data-confirmation]//form")[0].form_values())
        back = browser.post(url, fields | {"effects_leave": "1"}).text
        assert ("command-form" in back, "น้ำท่วม" in back, closings(office)) == (True, True, [])
        sent = browser.post(url, fields)
    assert sent.status_code == 303
    result = browser.get(sent.location).text
    assert "9 ธันวาคม 2569" in result
    assert "1 ธันวาคม 2569" in result
    if person == "secretary":
        office.confirm(office.rows(ApprovalRequest)[-1].id, by="planner")
    assert [one.is_from_paper for one in closings(office)] == [person == "secretary"]
    assert browser.get(f"/plans/{office.key}").status_code == 200


@pytest.mark.both_databases
def test_a_round_that_an_earlier_release_closed_early_says_so_until_it_is_reopened(office, database_url):
    with office.engine.unit_of_work() as uow:
        get_round(uow.session, office.key).consultation.window_closes_at = uow.now
    database = open_database(database_url)
    downgrade(database, BEFORE_SHORTENINGS)
    upgrade(database, engine_only=False)
    database.dispose()

    assert closings(office) == [(ADVERTISED, ADOPTED, None, None, "", False)]
    assert all("ไม่มีคำสั่ง" in text and "9 ธันวาคม 2569" in text for text in published(office))

    with office.engine.unit_of_work() as uow:
        uow.reopenings.reopen(office.minutes, reason="จดผิด")
        assert get_round(uow.session, office.key).consultation.window_closes_at == end_of(ADVERTISED)
    assert closings(office) == []


def test_reopening_minutes_restores_a_period_that_an_earlier_release_closed_on_its_last_day(office):
    with office.engine.unit_of_work() as uow:
        get_round(uow.session, office.key).consultation.window_closes_at = uow.now

    with office.engine.unit_of_work() as uow:
        uow.reopenings.reopen(office.minutes, reason="จดผิด")
        assert get_round(uow.session, office.key).consultation.window_closes_at == end_of(ADOPTED)


def test_the_minutes_form_of_a_running_plan_does_not_claim_to_close_the_period(office):
    present = parse_form(consultation_without_answering()["consultation-record.form"])
    note = "เมื่อบันทึกแล้ว ผู้รับเชิญจะให้ความเห็นเพิ่มไม่ได้ และเว็บไซต์จะปิดรับความเห็นของประชาชนทันที เว้นแต่กำหนดวันปิดรับไว้หลังวันประชุม"

    with office.app.test_request_context():
        assert translated_form(replace(present, confirm=note, submit_label="บันทึกและปิดรับความเห็น")) == present
