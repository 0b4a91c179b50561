"""The pages of participation confirm only what their commands did, and drop nothing that was typed."""

from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.workflows.participation.committees import agenda
from saanphaen.workflows.participation.committees.models import AgendaItem, AgendaSection, Meeting
from saanphaen.workflows.participation.invitations.models import WalkIn
from saanphaen.workflows.participation.opinions.answers import agency_tasks
from saanphaen.workflows.participation.partnerships import commands
from saanphaen.workflows.participation.partnerships.errors import AgreementExists
from saanphaen.workflows.participation.partnerships.models import Offer, Partnership
from saanphaen.workflows.participation.partnerships.states import OfferState
from saanphaen.workflows.participation.stakeholders.quotas import DEFAULTS
from saanphaen.workflows.participation.surveys.models import SurveyReply
from saanphaen.workflows.plans.models import Opinion, OpinionGroup
from tests.support.pages.flashed import DONE, NOT_DONE, assert_confirms_once, confirmations, open_form, tones
from tests.support.participation.committees import MeetingInSession, office_with_matters
from tests.support.participation.invitations import MEETING, open_invitations, planner
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import enter_opinions, group_opinions, open_hearing, round_transaction
from tests.support.participation.partnerships import dated, fields, offered, proposed, terms
from tests.support.participation.public_client import rows
from tests.support.participation.surveys import running_survey
from tests.support.plans.paper_records import LoneOffice


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(office_with_matters(sqlite_url, tmp_path)) as opened:
        yield opened


@pytest.fixture
def hearing(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as opened:
        yield opened


def test_an_agenda_item_is_a_repeat_only_under_the_same_heading(office):
    meeting, secretary = MeetingInSession(office), office.browser("secretary")
    page = f"/meetings/{meeting.id}"
    for section in (AgendaSection.DECISION, AgendaSection.INFORMATION):
        assert_confirms_once(
            secretary, page, changes={"act": "add", "title": "ภัยแล้ง", "section": section.value}, name="title"
        )
    assert len(office.rows(AgendaItem, AgendaItem.title == "ภัยแล้ง")) == 2

    with office.engine.unit_of_work() as uow:
        uow.session.get_one(Meeting, meeting.id).chair = 0  # Items move only before the attendance is taken.
    outdated = open_form(secretary, page, name="item")
    move = {"act": "up", "item": meeting.item("งานประจำปี").id}
    while meeting.do(agenda.move_up, move["item"]):
        pass
    assert tones(outdated, move) == [NOT_DONE]


def test_an_unchanged_save_of_a_meeting_or_its_seats_is_not_confirmed(office):
    meeting, secretary = MeetingInSession(office), office.browser("secretary")
    changes_by_page = {
        f"/meetings/{meeting.id}/schedule": ("v:place", "ห้องประชุมชั้น 5"),
        f"/meetings/{meeting.id}/attendance": ("guests", "นายสมชาย ใจดี"),
        f"/meetings/{meeting.id}/items/{meeting.item('งานประจำปี').id}": ("discussion", "อภิปรายแล้ว"),
        f"/participation/{office.unit}/meetings/seats": ("notice_days", "9"),
    }
    for page, (name, value) in changes_by_page.items():
        assert tones(open_form(secretary, page, name=name)) == [NOT_DONE], page
        assert tones(open_form(secretary, page, name=name), {name: value}) == [DONE], page


@pytest.mark.parametrize(
    "button", [{}, {"v:outcome": "approve", "recused": ["2", "3", "4"]}], ids=["save", "no quorum"]
)
def test_a_vote_and_remarks_stay_in_the_form_until_a_resolution_stores_them(office, button):
    meeting, secretary = MeetingInSession(office), office.browser("secretary")
    page = f"/meetings/{meeting.id}/items/{meeting.item('งานประจำปี').id}"
    typed = {"discussion": "อภิปรายแล้ว", "v:comment": "ให้รายงานทุกเดือน", "in_favour": "4"}

    kept = open_form(secretary, open_form(secretary, page, name="discussion").send(typed | button), name="discussion")

    assert {name: kept[name].strip() for name in typed} == typed
    assert (meeting.item("งานประจำปี").discussion, meeting.item("งานประจำปี").outcome) == ("อภิปรายแล้ว", "")
    assert kept.send({"v:outcome": "approve", "recused": None}).status_code == 303
    resolution = meeting.item("งานประจำปี").resolution
    assert (resolution.votes.in_favour, resolution.wording.splitlines()[-1]) == (4, "ให้รายงานทุกเดือน")


def test_an_agreement_with_another_proof_is_refused_and_can_be_saved_under_another_title(office):
    browser = office.browser("planner")
    url = f"/participation/{office.unit}/partnerships/new"
    typed = {
        "title": "ความร่วมมือด้านน้ำ",
        "partner": "หอการค้า",
        "gives": "kind",
        "description": "ท่อส่งน้ำ",
        **dated("due_on"),
        **dated("day"),
    }
    assert browser.post(url, fields(browser.get(url), **typed, reference="ที่ 1/2569")).status_code == 303

    refused = browser.post(url, fields(browser.get(url), **typed, reference="ที่ 2/2569"))

    assert refused.status_code == 422
    assert browser.post(url, fields(refused, title="ความร่วมมือด้านน้ำ ระยะที่ 2")).status_code == 303
    assert sorted(agreement.reference for agreement in office.rows(Partnership)) == ["ที่ 1/2569", "ที่ 2/2569"]


def test_an_offer_is_not_lost_in_an_agreement_with_the_same_terms_and_is_declined_once(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        proposed(uow, office.unit)
        offer = offered(uow, office.unit)
        with pytest.raises(AgreementExists):
            commands.create(uow, office.unit, terms(uow), offer_id=offer.id)
        fields_of_offer = {
            key: getattr(offer, key)
            for key in ("unit", "about", "about_name", "organisation", "contact", "text", "amount")
        }
        uow.session.add(Offer(key="held", state=OfferState.HELD, received_at=uow.now, **fields_of_offer))

    assert_confirms_once(office.browser("planner"), f"/participation/{office.unit}/partnerships/offers", name="up_to")


def test_the_desk_says_that_a_visitor_is_checked_in_already_and_keeps_another_sector(sqlite_url, tmp_path):
    with closing(open_invitations(sqlite_url, tmp_path)) as product:
        desk, door, guest = planner(product), f"{MEETING}/door", {"name": "สมชาย ใจดี", "sector": "civil"}
        assert_confirms_once(desk, door, "/walk-ins", guest, name="name")

        refused = open_form(desk, door, "/walk-ins", "name").send(guest | {"sector": "business"})
        kept = open_form(desk, refused, "/walk-ins", "name")
        assert (refused.status_code, kept["name"], kept["sector"]) == (422, guest["name"], "business")
        assert tones(kept, {"name": "สมชาย ใจดี (หอการค้า)"}) == [DONE]

        ((first_id,), _second) = rows(product, WalkIn.id)
        assert_confirms_once(desk, door, "/walk-ins", {"remove": first_id}, name="remove")
        assert_confirms_once(desk, f"{MEETING}/1", "/revoke")


def test_unchanged_opinions_topics_and_templates_are_not_confirmed_as_changed(hearing):
    browser = OpinionRegisterClient(hearing).browser
    topic = f"{DESK}/topics/{group_opinions(hearing, 'ฝาย', enter_opinions(hearing, 'ขอฝาย'))}"
    assert_confirms_once(browser, f"{DESK}/announce", changes={"for_whom": "ทุกคน"}, name="for_whom")
    assert_confirms_once(browser, f"{DESK}/reasons", changes={"text": "อยู่นอกอำนาจหน้าที่"}, name="text")
    assert_confirms_once(browser, f"{DESK}/reasons", changes={"remove": "อยู่นอกอำนาจหน้าที่"}, name="remove")

    renaming = open_form(browser, topic, name="topic")
    renaming.action = f"{topic}/name"
    assert confirmations(renaming, {"topic": "ฝาย"}) == [(NOT_DONE, "Nothing was changed.")]

    typed = {"text": "ขอถนน", "way": "line", "day": hearing.day().isoformat()}
    entries = open_form(browser, f"{DESK}/key", "/key").send(typed)
    correction = html.fromstring(browser.get(entries.location).text).xpath("//a[contains(@href, '/keyed/')]/@href")[0]
    assert_confirms_once(browser, correction, "/keyed/", {"sector": "civil"})


def test_a_single_answer_for_another_office_is_not_taken_for_a_repeat(hearing):
    browser = OpinionRegisterClient(hearing).browser
    (opinion_id,) = enter_opinions(hearing, "ขอถนน")
    first, second = (open_form(browser, f"{DESK}/register/{opinion_id}", name="reason") for _window in range(2))
    answer = {"topic": "ถนน", "disposition": "passed_on", "reason": "เป็นอำนาจหน้าที่ของหน่วยงานอื่น"}
    assert first.send(answer | {"passed_to": "แขวงทางหลวง"}).status_code == 303

    refused = second.send(answer | {"passed_to": "องค์การบริหารส่วนจังหวัด"})

    assert (refused.status_code, open_form(browser, refused, name="reason")["passed_to"]) == (
        409,
        "องค์การบริหารส่วนจังหวัด",
    )
    with round_transaction(hearing) as (uow, _round):
        topic = f"{DESK}/topics/{uow.session.scalar(select(OpinionGroup.id))}"
    assert_confirms_once(browser, topic, "/reply", {"reply": "จะซ่อมในปีหน้า"})


def test_a_request_to_an_office_that_begins_like_an_earlier_one_reaches_it(hearing):
    group_id = group_opinions(hearing, "ฝาย", enter_opinions(hearing, "ขอฝาย"))
    with round_transaction(hearing) as (uow, round_):
        position = min(agency_tasks.assignable_offices(uow.session, "TH-52", uow.now))
        changes = [
            agency_tasks.assign_group(uow, round_, group_id, position=position, due=hearing.day(7), request=request)
            for request in ("โปรดตอบเรื่องงบประมาณ", "โปรดตอบ", "โปรดตอบ")
        ]
        task = agency_tasks.assigned_offices(uow, round_)[position].task
        assert uow.tasks.get(task.id).variables["request"] == "ฝาย: โปรดตอบเรื่องงบประมาณ\nฝาย: โปรดตอบ"
    assert changes == [True, True, False]

    topic = f"{DESK}/topics/{group_id}"
    assert_confirms_once(OpinionRegisterClient(hearing).browser, topic, "/back")


def test_a_surveys_pages_say_what_a_colleague_has_already_done(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        running_survey(office.engine, office.unit, office.settings.secret_key)
        browser, survey = office.browser("planner"), "/surveys/1"
        with office.engine.unit_of_work() as uow:
            uow.session.scalars(select(SurveyReply)).first().held = "flood"

        assert_confirms_once(browser, survey, "/held")
        assert tones(open_form(browser, f"{survey}/invitees", name="revoke")) == [NOT_DONE]  # no sector is ticked
        assert_confirms_once(browser, f"{survey}/invitees", "", {"revoke": "1"}, name="revoke")
        assert_confirms_once(browser, f"{survey}/results/1?option=0", name="name")
        assert_confirms_once(browser, survey, "/period", {"close": "1"})


def test_typed_options_of_a_written_question_are_refused_until_they_are_removed(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        running_survey(office.engine, office.unit, office.settings.secret_key)
        browser = office.browser("planner")
        typed = {"text": "ท่านต้องการอะไร", "kind": "text", "options": "ถนน\nน้ำ"}

        refused = open_form(browser, "/surveys/1/questions/0", name="options").send(typed)

        kept = open_form(browser, refused, name="options")
        assert (refused.status_code, kept["options"].split()) == (422, ["ถนน", "น้ำ"])
        assert tones(kept, {"options": ""}) == [DONE]


def test_an_unchanged_questionnaire_and_unchanged_quotas_are_not_confirmed(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        running_survey(office.engine, office.unit, office.settings.secret_key)
        browser = office.browser("planner")
        assert_confirms_once(browser, "/surveys/1/questions", changes={"title": "ความต้องการ"}, name="title")
        assert tones(open_form(browser, "/surveys/1/questions/1", name="options")) == [NOT_DONE]
        assert tones(open_form(browser, "/surveys/1/questions/0", name="options"), {"text": "อื่น", "kind": "text"}) == [
            DONE
        ]

        quotas = open_form(browser, f"/participation/{office.unit}/stakeholders/quotas", name="version:*")
        assert tones(quotas) == [NOT_DONE]
        assert tones(quotas, {next(iter(DEFAULTS)): "7"}) == [DONE]


def test_moving_no_opinion_is_not_confirmed_but_removing_an_empty_topic_is(hearing):
    browser = OpinionRegisterClient(hearing).browser
    topic = f"{DESK}/topics/{group_opinions(hearing, 'ฝาย', enter_opinions(hearing, 'ขอฝาย'))}"
    ((digest,),) = rows(hearing, Opinion.digest)
    first, second = (open_form(browser, topic, name="topic") for _window in range(2))
    first.action = second.action = f"{topic}/out"

    assert tones(first, {"same": digest}) == [DONE]
    assert confirmations(second, {"same": digest}) == [(NOT_DONE, "No opinion was moved.")]
    assert confirmations(open_form(browser, topic, "/remove")) == [(DONE, "The topic is removed. It had no opinions.")]
