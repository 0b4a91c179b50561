"""A lone province runs a survey and uses its results."""

import io
from concurrent.futures import ThreadPoolExecutor

import pytest
from lxml import html
from openpyxl import load_workbook

from saanphaen.engine import SYSTEM
from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.participation.surveys.commands import lock_survey, set_closing_time
from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply, WrittenAnswer
from saanphaen.workflows.participation.surveys.questions import QuestionKind, SurveyQuestion
from saanphaen.workflows.participation.surveys.results import Tally
from saanphaen.workflows.plans.content.objects.kinds import Need
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.editions.required_files import missing_files_at_step, signing_step_for
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.simulation.replay.participation.surveys import add_survey
from tests.support.core.lock_waits import wait_until_blocked
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.files.scanner_outage import scanner_outage
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.form_users import send_drawn_form
from tests.support.participation.stakeholders import fill_register
from tests.support.participation.surveys import results_of, submit

PUBLIC, ROADS = "/p/survey/1", "ถนนและการเดินทาง"


@pytest.fixture
def citizen(office, planner):
    client = office.app.test_client()
    url = planner.post("/participation/TH-55/surveys").location
    assert client.get(PUBLIC).status_code == 404
    assert submit(planner, url).status_code == 303
    return client


def filled_form(citizen, url=PUBLIC):
    return dict(html.fromstring(citizen.get(url).text).forms[0].form_values()) | {"q1": ROADS}


def personal_link(planner):
    submit(planner, "/surveys/1/invitees")
    return html.fromstring(planner.get("/surveys/1/invitees").text).findtext(".//td[@data-link]")


def test_a_survey_offers_deletion_until_it_has_a_reply(planner, citizen):
    assert "/surveys/1/delete" in planner.get("/surveys/1").text
    citizen.post(PUBLIC, data=filled_form(citizen))
    assert "delete-survey" not in planner.get("/surveys/1").text


def test_a_reply_counts_once_and_its_text_is_masked_and_expires(office, citizen):
    assert PUBLIC in citizen.get("/p/TH-55").text
    form = filled_form(citizen) | {"q6-text": "ซ่อมถนน โทร 0812345678"}
    for invalid in ({"q2": "no option"}, {"q2": ROADS, "q2-text": "ช้าง"}, {"q1-text": "ก" * 2001}):
        refused = citizen.post(PUBLIC, data=form | invalid)
        assert (refused.status_code, "ซ่อมถนน โทร" in refused.text) == (422, True)
    assert submit(citizen, PUBLIC).status_code == 422
    for _tap in range(2):
        assert "Set-Cookie" not in citizen.post(PUBLIC, data=form).headers
    assert [one.text for one in office.rows(WrittenAnswer)] == ["ซ่อมถนน โทร [ไม่แสดงหมายเลข]"]
    office.clock.advance(days=5 * 366)
    purge_expired(office.engine, office.settings, office.store)
    assert (office.rows(WrittenAnswer), results_of(office).replies) == ([], 1)


@pytest.mark.parametrize(
    ("options", "shown"),
    [
        (("ถนน", "ฝาย โทร 080-000-0123"), ["ถนน", "ฝาย โทร [ไม่แสดงหมายเลข]"]),
        (("นายสมมติ ทดลองดี", "นางทดสอบ นามแฝง"), ["นายสมมติ ทดลองดี", "นางทดสอบ นามแฝง"]),
    ],
)
def test_options_are_masked_unless_they_would_look_the_same(office, citizen, options, shown):
    with office.engine.unit_of_work() as uow:
        survey = uow.session.get(Survey, 1)
        survey.questionnaire = dump(
            [SurveyQuestion(key=1, kind=QuestionKind.MULTIPLE, text="เลือกข้อใด", options=options)]
        )
    page = html.fromstring(citizen.get(PUBLIC).text)
    assert page.xpath("//input[@name='q1']/@value") == shown
    assert [one.text_content().strip() for one in page.xpath("//label[input[@name='q1']]")] == shown
    assert citizen.post(PUBLIC, data=filled_form(citizen) | {"q1": shown[1]}).status_code == 303


@pytest.mark.parametrize("is_invited", [False, True])
def test_a_reply_that_arrives_after_the_closing_is_refused_with_its_text(office, planner, citizen, is_invited):
    url = personal_link(planner) if is_invited else PUBLIC
    form = filled_form(citizen, url) | {"q6-text": "ขุดลอกคลอง"}
    submit(planner, "/surveys/1", close="1")

    refused = citizen.post(url, data=form)

    assert (refused.status_code, office.rows(SurveyReply)) == (409, [])
    (kept,) = html.fromstring(refused.text).forms
    assert (dict(kept.form_values())["q1"], dict(kept.form_values())["q6-text"]) == (ROADS, "ขุดลอกคลอง")
    assert "<form" not in citizen.get(url).text


@pytest.mark.parametrize("is_invited", [False, True])
def test_a_counted_reply_that_is_repeated_after_the_closing_is_still_confirmed(office, planner, citizen, is_invited):
    url = personal_link(planner) if is_invited else PUBLIC
    form = filled_form(citizen, url)
    citizen.post(url, data=form)
    submit(planner, "/surveys/1", close="1")

    repeated = citizen.post(url, data=form, follow_redirects=True)

    assert (repeated.status_code, "data-sent" in repeated.text, len(office.rows(SurveyReply))) == (200, True, 1)


@pytest.mark.both_databases
def test_a_reply_that_waits_for_the_closing_is_refused(office, citizen, database_url):
    form = filled_form(citizen)

    with ThreadPoolExecutor() as pool, office.engine.unit_of_work(SYSTEM) as uow:
        survey = lock_survey(uow, 1)
        sending = pool.submit(citizen.post, PUBLIC, data=form)
        wait_until_blocked(database_url)
        office.clock.advance(seconds=1)
        set_closing_time(uow.session, survey, office.clock.now())

    assert (sending.result().status_code, office.rows(SurveyReply)) == (409, [])


def test_a_link_says_that_its_survey_has_not_opened_and_works_once_it_has(office, planner):
    planner.post("/participation/TH-55/surveys")
    link, invitee = personal_link(planner), office.app.test_client()
    office.clock.advance(minutes=45)
    assert "ยังไม่เปิดรับคำตอบ" in invitee.get(link).text
    submit(office.browser("planner"), "/surveys/1")
    assert invitee.post(link, data=filled_form(invitee, link)).status_code == 303


def test_a_flood_is_held_until_staff_decide(office, planner, citizen):
    for number in range(32):
        citizen.post(PUBLIC, data=filled_form(citizen) | {"q6-text": str(number)})
    citizen.post(PUBLIC, data={"q1": ROADS})
    assert results_of(office).replies == 30
    submit(planner, "/surveys/1", "//form[@data-held]")
    submit(planner, "/surveys/1", "//form[@data-held]", delete="1")
    assert results_of(office).replies == len(office.rows(SurveyReply)) == 32


@pytest.mark.parametrize("is_invited", [False, True])
def test_other_answers_on_a_used_form_or_link_are_refused_and_can_be_sent_as_another_reply(
    office, planner, citizen, is_invited
):
    submit(planner, "/surveys/1/invitees")
    url = (
        html.fromstring(planner.get("/surveys/1/invitees").text).findtext(".//td[@data-link]") if is_invited else PUBLIC
    )
    form = filled_form(citizen, url)
    citizen.post(url, data=form)

    refused = citizen.post(url, data=form | {"q6-text": "ขุดลอกคลอง"})

    assert (refused.status_code, len(office.rows(SurveyReply))) == (409, 1)
    (kept,) = html.fromstring(refused.text).forms
    assert "data-sent" in citizen.post(kept.action, data=dict(kept.form_values()), follow_redirects=True).text
    assert [reply.invited for reply in office.rows(SurveyReply)] == [is_invited, False]
    assert [answer.text for answer in office.rows(WrittenAnswer)] == ["ขุดลอกคลอง"]


def test_a_personal_link_takes_one_reply_and_can_end(office, planner, citizen):
    with office.engine.unit_of_work() as uow:
        fill_register(uow, office.unit, 3)
    submit(planner, "/surveys/1/invitees")
    page = html.fromstring(planner.get("/surveys/1/invitees").text)
    first, second, third, _fourth = links = page.xpath("//td[@data-link]/text()")
    assert [row[2] for row in load_workbook(io.BytesIO(planner.get("/surveys/1/links.xlsx").data)).active.values][
        1:
    ] == links
    assert first[-32:] in bare_text_of(planner.get("/surveys/1/slips.pdf").data)
    form = filled_form(citizen, first)
    for _tap in range(2):
        assert "data-sent" in citizen.post(first, data=form, follow_redirects=True).text
    planner.post("/surveys/1/invitees", {"revoke": page.xpath("//button[@name='revoke']/@value")[1]})
    assert citizen.post(second, data={"q1": ROADS}).status_code == 404
    assert citizen.get(third).headers["Referrer-Policy"] == "no-referrer"
    submit(planner, "/surveys/1", close="1")
    office.clock.advance(hours=1)
    assert (citizen.get(third).status_code, citizen.post(third, data={"q1": ROADS}).status_code) == (404, 409)
    assert (results_of(office).replies, results_of(office, invited=True).replies) == (0, 1)


def test_invitees_are_told_that_staff_can_see_whether_they_have_replied(office, planner, citizen):
    disclosure = "ทราบได้ว่าท่านตอบแล้วหรือไม่"
    submit(planner, "/surveys/1/invitees")
    (link,) = html.fromstring(planner.get("/surveys/1/invitees").text).xpath("//td[@data-link]/text()")

    form = citizen.get(link).text
    assert form.index(disclosure) < form.index("ใช้ตอบได้ครั้งเดียว") < form.index("โดยไม่ระบุชื่อ โปรด")
    assert bare(disclosure) in bare_text_of(planner.get("/surveys/1/slips.pdf").data)
    assert disclosure not in citizen.get(PUBLIC).text


def test_edits_keep_the_meaning_of_existing_answers(office, planner, citizen):
    url = "/surveys/1/questions"
    submit(planner, f"{url}/0", text="<b>เพศ</b> #x", options="ชาย\nหญิง", position="1")
    submit(planner, f"{url}/5", remove="1")
    submit(citizen, PUBLIC, q7="หญิง")
    for change in ({"options": "หญิง\nชาย"}, {"options": "ชาย\nอื่น\nหญิง"}, {"kind": "text"}, {"remove": "1"}):
        assert submit(planner, f"{url}/7", **change).status_code == 422
    assert submit(planner, f"{url}/7", options="ผู้ชาย\nผู้หญิง\nไม่ระบุ").status_code == 303
    assert submit(planner, url, smallest_group="1").status_code == planner.post("/surveys/1/delete").status_code == 422
    assert [one.key for one in office.rows(Survey)[0].questions] == [7, 1, 2, 3, 4, 6]
    assert "<b>" not in citizen.get(PUBLIC).text
    assert bare("<b>เพศ</b> #x") in bare_text_of(planner.get("/surveys/1/form.pdf").data)
    assert bare(PUBLIC) in bare_text_of(planner.get("/surveys/1/poster.pdf").data)


def test_small_groups_stay_out_of_pages_exports_and_needs(office, planner, citizen):
    for district in ["5501"] * 6 + ["5505"] * 5:
        submit(citizen, PUBLIC, q1=ROADS, district=district)
    submit(citizen, PUBLIC, q1="การรักษาพยาบาล", district="5507", **{"q6-text": "คนเดียว"})
    book, url = load_workbook(io.BytesIO(planner.get("/surveys/1/results.xlsx").data)), "/surveys/1/results/1"
    rows = [row[2:6] for row in book.worksheets[0].values if row[4] == ROADS]
    assert rows == [("ทั้งหมด", 12, ROADS, 11), ("เมืองน่าน", 6, ROADS, 6), ("กลุ่มที่เหลือและไม่ระบุ", 6, ROADS, 5)]
    assert book.worksheets[2].max_row == 1
    assert "ปัว" not in planner.get(url).text
    assert "คนเดียว" not in planner.get("/surveys/1/results/6").text
    assert submit(planner, url, district="5507").status_code == 404
    for _click in range(2):
        assert planner.get(submit(planner, url, district="5501").location).status_code == 200
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        (need,) = working_copy(uow, office.key).every(Need)
    assert (need.body.source, need.body.place.area) == ("survey", "5501")
    assert f"ผู้ตอบทั่วไป อ.เมืองน่าน 6 คน เลือก “{ROADS}” ร้อยละ 100.0" in need.body.name


def test_the_survey_task_is_filled_in_without_adding_the_audiences(office, planner):
    office.start_after("analysis")
    url = f"/tasks/{office.task('survey').id}"
    assert "/participation/TH-55/surveys" in planner.get(url).text
    add_survey(office.engine, office.unit, 80)
    page = html.fromstring(planner.get(url).text)
    assert page.xpath("//input[@name='v:respondents']/@value") == ["80"]
    summary = page.xpath("//textarea[@name='v:summary']")[0].text
    assert all(one in summary for one in ("ผู้ตอบทั่วไป 80 คน", "ผู้ได้รับเชิญ 10 คน", "คะแนนเฉลี่ย"))


@pytest.mark.both_databases
def test_the_survey_task_counts_every_survey_and_attaches_their_report(office, planner):
    office.start_after("analysis")
    for replies in (80, 16):
        add_survey(office.engine, office.unit, replies)
    url = f"/tasks/{office.task('survey').id}"
    form = dict(html.fromstring(planner.get(url).text).xpath("//form[@data-draft]")[0].form_values())
    assert form["v:respondents"] == "96"
    with scanner_outage():
        assert planner.post(f"{url}/complete", form).status_code == 303
    (report,) = [one for one in office.rows(PlanFile) if one.role == "survey"]
    with office.app.extensions[EXTENSION].files.open(report.sha256) as file:
        printed = bare_text_of(file.read())
    for heading in ("80 คน", "16 คน"):
        assert (heading in form["v:summary"], bare(heading) in printed) == (True, True)
    assert bare("มีผู้ตอบน้อย") in printed, "two invited replies are too few to show"
    with office.engine.reading() as read:
        plan = get_document(read.session, office.key)
        assert "survey" not in missing_files_at_step(read.session, signing_step_for(plan), plan, None)


def test_an_average_is_rounded_half_up():
    rating = SurveyQuestion(key=1, text="พอใจ", kind=QuestionKind.RATING, options=tuple("1234"))
    assert str(Tally(rating, 40, {0: 0, 1: 0, 2: 0, 3: 39, 4: 1}).average) == "3.03"


@pytest.mark.both_databases
def test_an_answer_to_a_removed_question_does_not_count_for_its_successor(office, planner, citizen):
    form = filled_form(citizen) | {"q6-text": "สร้างสะพาน"}
    submit(planner, "/surveys/1/questions/6", remove="1")
    submit(planner, "/surveys/1/questions/0", text="สิ่งใดที่ไม่ควรทำ", kind="text")
    assert [one.key for one in office.rows(Survey)[0].questions] == [1, 2, 3, 4, 5, 7]
    refused = citizen.post(PUBLIC, data=form)
    assert (refused.status_code, "สร้างสะพาน" in refused.text, office.rows(SurveyReply)) == (422, True, [])
    assert citizen.post(PUBLIC, data=dict(html.fromstring(refused.text).forms[0].form_values())).status_code == 303
    assert ([one.choices for one in office.rows(SurveyReply)], office.rows(WrittenAnswer)) == (["1 1.4"], [])


@pytest.mark.parametrize(("key", "answer"), [(4, {"q4": "มาก"}), (6, {"q6-text": "สร้างสะพาน"})])
def test_an_answer_to_a_reworded_question_counts_only_after_its_sender_has_seen_it(
    office, planner, citizen, key, answer
):
    unanswered, answered = filled_form(citizen), filled_form(citizen) | answer
    submit(planner, f"/surveys/1/questions/{key}", text="ท่านกังวลเรื่องใด")
    refused = citizen.post(PUBLIC, data=answered)
    assert (refused.status_code, office.rows(SurveyReply)) == (422, [])
    again = dict(html.fromstring(refused.text).forms[0].form_values())
    assert answer.items() <= again.items()
    assert [citizen.post(PUBLIC, data=form).status_code for form in (again, unanswered)] == [303, 303]


@pytest.mark.parametrize(
    ("key", "before", "after"),
    [
        (4, "มาก", "พอใจมากที่สุด\nพอใจมาก\nพอใจปานกลาง\nพอใจน้อย\nพอใจน้อยที่สุด"),
        (7, "เห็นด้วย", "ไม่เห็นด้วยเลย\nเห็นด้วยมาก"),
    ],
)
def test_rewording_answered_options_needs_a_confirmation(office, planner, citizen, *, key, before, after):
    submit(planner, "/surveys/1/questions/0", text="ควรสร้างฝายหรือไม่", options="เห็นด้วย\nไม่เห็นด้วย")
    submit(citizen, PUBLIC, **{f"q{key}": before})
    url, stored = f"/surveys/1/questions/{key}", office.rows(Survey)[0].questionnaire
    asked = submit(planner, url, options=after)
    assert (asked.status_code, f"{before} → " in asked.text) == (422, True)
    assert office.rows(Survey)[0].questionnaire == stored
    page = html.fromstring(asked.text)
    form = dict(page.xpath("//main//form")[0].form_values())
    form["same_meaning"] = page.xpath("//input[@name='same_meaning']/@value")[0]
    assert planner.post(url, data=form | {"options": f"ก{after}"}).status_code == 422
    assert planner.post(url, data=form).status_code == 303
    assert [one.options for one in office.rows(Survey)[0].questions if one.key == key] == [tuple(after.split("\n"))]


def test_an_older_form_does_not_reopen_a_survey_that_a_colleague_closed(planner, citizen):
    def period_form(page):
        return dict(html.fromstring(page.text).xpath("//form[.//*[@name='version:last_day']]")[0].form_values())

    page = planner.get("/surveys/1")
    url = html.fromstring(page.text).xpath("//form[.//*[@name='version:last_day']]/@action")[0]
    submit(planner, "/surveys/1", close="1")
    refused = planner.post(url, data=period_form(page))
    assert (refused.status_code, "<form" in citizen.get(PUBLIC).text) == (409, False)
    assert planner.post(url, data=period_form(refused)).status_code == 303
    assert "<form" in citizen.get(PUBLIC).text


def test_an_older_page_does_not_delete_replies_that_were_held_later(office, planner, citizen):
    citizen.post(PUBLIC, data={"q1": ROADS})
    older = OpenForm(planner, "/surveys/1", "batch")
    citizen.post(PUBLIC, data={"q1": ROADS, "q6-text": "ขอฝาย"})

    refused = older.send({"delete": "1"})

    assert (refused.status_code, len(office.rows(SurveyReply))) == (409, 2)
    assert OpenForm(planner, refused, "batch").send({"delete": "1"}).status_code == 303
    assert not office.rows(SurveyReply)


def test_a_survey_without_replies_is_deleted(office, planner, citizen):
    deleted = send_drawn_form(planner, "/surveys/1", "/delete")

    assert (deleted.location, office.rows(Survey)) == ("/participation/TH-55/surveys", [])
    assert (planner.get(deleted.location).status_code, citizen.get(PUBLIC).status_code) == (200, 404)
