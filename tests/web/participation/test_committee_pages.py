"""The forms and the printed documents of committee meetings."""

import datetime as dt
import io
import zipfile
from contextlib import closing

import pytest
from lxml import html
from pypdf import PdfReader

from saanphaen.engine import SYSTEM
from saanphaen.workflows.budget.evaluation.commands import save_judgement
from saanphaen.workflows.budget.evaluation.figures import OVERALL
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.core.jobs.queue import Progress
from saanphaen.workflows.organization.positions.appointments import appoint
from saanphaen.workflows.participation.committees import agenda, meetings, minutes_format
from saanphaen.workflows.participation.committees.models import AgendaItem, AgendaSection, Meeting, Seat
from saanphaen.workflows.participation.committees.process import CALL, MEETING
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules, Votes
from saanphaen.workflows.participation.committees.resolutions import Attendance, Notes, record_attendance, save_notes
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.participation.documents.meetings.pack import (
    PackDocument,
    PackSection,
    build_pack,
    plans_in_pack,
)
from saanphaen.workflows.plans.commands import attach_file
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects import kinds
from saanphaen.workflows.plans.documents.official_letters.letterheads import TEXT_FIELDS, change_letterhead
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.documents.reports.model import PrintableReport
from saanphaen.workflows.plans.documents.reports.printing import print_report
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.handover.shown_content import parse_shown_editions
from saanphaen.workflows.plans.models import FileRead
from saanphaen.workflows.plans.states import FileRole
from saanphaen.workflows.simulation.replay.participation.partnerships import propose
from tests.support.files.letters import docx_text
from tests.support.files.pdf_text import bare
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value
from tests.support.pages.form_users import send_drawn_form
from tests.support.pages.recorded_dates import message_at
from tests.support.participation.committees import (
    SIX_SEATS,
    TODAY,
    MeetingInSession,
    make_packs,
    office_with_matters,
    text_of,
)
from tests.support.plans.paper_records import ADOPTED, LoneOffice
from tests.support.plans.rich_chapter import paragraph


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(office_with_matters(sqlite_url, tmp_path)) as opened:
        yield opened


def fields(response):
    return dict(html.fromstring(response.text).xpath("//main//form")[0].form_values())


def english_browser(office, person):
    browser = office.browser(person)
    browser.post("/preferences/language", {"language": "en"})
    return browser


def test_the_pack_holds_the_documents_of_every_item(office):
    office.upload("annex.pdf", FileRole.ATTACHMENT)
    office.upload("signatures.pdf", FileRole.ATTENDANCE)
    sitting = MeetingInSession(office)
    make_packs(office)
    pack = office.browser("governor").get(f"/meetings/{sitting.id}/pack").data
    reader, text = PdfReader(io.BytesIO(pack)), text_of(pack)
    assert len(reader.outline) == 5
    for expected in ("การเกษตร", "ถนนลาดยาง", "ตลาด", "annex.pdf"):
        assert bare(expected) in text
    assert "signatures.pdf" not in text
    with office.engine.reading() as read:
        plan_id = get_document(read.session, office.key).id
        assert plans_in_pack(read.session, Meeting(), pack) == [plan_id]  # The agenda no longer has the plan.
        cover = PrintableReport(title="cover", day=ADOPTED, blocks=[])
        notice = print_report(cover, "pdf")
        omitted_plan = PackSection("item", cover, [PackDocument("word", bytes, office.key)])
        meeting = read.session.get(Meeting, sitting.id)
        assert plans_in_pack(read.session, meeting, build_pack(notice, [omitted_plan], Progress())[0]) == []
        assert plans_in_pack(read.session, meeting, notice) == [plan_id]  # This PDF does not list its plans.
    sitting.resolve("คำขอ")
    assert office.browser("secretary").post(f"/meetings/{sitting.id}", {"act": "pack"}).status_code == 409


def test_a_file_that_cannot_be_joined_is_named():
    cover = PrintableReport(title="cover", day=ADOPTED, blocks=[])
    pdf = print_report(PrintableReport(title="enclosed", day=ADOPTED, blocks=[]), "pdf")
    files = [PackDocument("word", bytes), PackDocument("whole", lambda: pdf), PackDocument("cut", lambda: pdf[:500])]
    body, omitted = build_pack(print_report(cover, "pdf"), [PackSection("item", cover, files)], Progress())
    assert omitted == ["word", "cut"]
    assert ["enclosed" in page.extract_text() for page in PdfReader(io.BytesIO(body)).pages] == [False, False, True]
    for number, page in enumerate(PdfReader(io.BytesIO(body)).pages, 1):
        assert page.extract_text().endswith(f"{number} / 3")


def test_a_refused_vote_keeps_its_input_and_the_minutes_record_the_corrected_one(office):
    sitting, browser = MeetingInSession(office), office.browser("secretary")
    url = f"/meetings/{sitting.id}/items/{sitting.item('คำขอ').id}"
    form = fields(browser.get(url)) | {"in_favour": "๓", "against": "2", "dissent": "ควรรอ <b>"}
    sitting.do(record_attendance, Attendance([1, 2, 5], {3: "นางสาวมาลี ใจดี"}))
    for more, status in (({}, 422), ({"v:comment": "ไม่จำเป็น"}, 409), ({}, 422), ({"against": "x"}, 422)):
        refused = browser.post(url, form | more | {"v:outcome": "reject"})
        assert refused.status_code == status
        assert "ควรรอ &lt;b&gt;" in refused.text
        form = fields(refused)
    assert browser.post(url, form | {"against": "1", "v:outcome": "reject"}).status_code == 303
    sitting.do(meetings.close)
    sitting.sign()
    word = zipfile.ZipFile(io.BytesIO(browser.get(f"/meetings/{sitting.id}/minutes?format=docx").data))
    text = bare(html.fromstring(word.read("word/document.xml")).text_content())
    assert "๔.๑" in word.read("word/document.xml").decode()
    assert sitting.meeting.sha256[:20] in word.read("word/document.xml").decode()
    for expected in ("ไม่เห็นชอบ ด้วยคะแนน ๓ ต่อ ๑", "ควรรอ <b>", "มาลี", sitting.meeting.sha256[:20]):
        assert bare(expected) in text


def test_seats_come_from_a_list_and_the_register_and_survive_another_save(office):
    browser, url = office.browser("planner"), "/participation/TH-55/meetings/seats"
    for more in ({"seats": "ผู้ว่าราชการจังหวัด | นายสมชาย ดี\nปลัดจังหวัด"}, {}):
        assert browser.post(url, fields(browser.get(url)) | more | {"office": "TH-55-A1"}).status_code == 303
        assert [(one.title, one.holder) for one in office.rows(Seat)] == [
            ("ผู้ว่าราชการจังหวัด", "นายสมชาย ดี"),
            ("ปลัดจังหวัด", ""),
            ("ผู้แทนสำนักงานเกษตรจังหวัดน่าน", ""),
        ]


def test_an_uploaded_plan_is_in_the_pack_and_is_agreed_in_one_request(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        office.upload("plan.pdf")
        office.start_after("consultation")
        book = office.store.put(
            io.BytesIO(print_report(PrintableReport(title="Vision2575", day=ADOPTED, blocks=[]), "pdf"))
        )
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            edition = attach_file(uow, office.key, book, name="book.pdf", role=FileRole.PLAN, to_edition=True).edition
        office.do("planner", "amend_draft", edition=edition)
        sitting, browser = MeetingInSession(office), office.browser("secretary")
        make_packs(office)
        assert "Vision2575" in text_of(browser.get(f"/meetings/{sitting.id}/pack").data)
        (logged,) = office.rows(FileRead)
        assert (logged.person_id, logged.name.startswith("เอกสารประกอบการประชุม")) == ("secretary", True)
        url = f"/meetings/{sitting.id}/items/{sitting.item('ร่าง').id}"
        assert (
            browser.post(
                url, fields(browser.get(url)) | {"v:outcome": "approve", "v:missing_files_reason": "อยู่ในเล่ม"}
            ).status_code
            == 303
        )
        assert office.task("sign_submission")


def test_a_plan_written_in_the_system_is_in_the_pack_as_a_book(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        office.upload("plan.pdf")
        office.start_after("consultation")
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            commands.add(uow, office.key, kinds.Section(name="บทนำ", blocks=(paragraph("Vision2575", "p"),)))
            commands.add(uow, office.key, kinds.Project(name="Weir"))
        office.do("planner", "amend_draft", edition=2)
        sitting = MeetingInSession(office)
        make_packs(office)
        text = text_of(office.browser("secretary").get(f"/meetings/{sitting.id}/pack").data)
        assert "Vision2575" in text
        assert "Weir" in text


def test_the_notice_is_a_letter_on_the_letterhead(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        head = dict.fromkeys(TEXT_FIELDS, "") | {"prefix": "นน 0017.2/", "address": "ถนนน่าน-พะเยา"}
        change_letterhead(uow, get_document(uow.session, office.key), head, None)
    sitting, browser = MeetingInSession(office), english_browser(office, "secretary")
    url = f"/meetings/{sitting.id}/notice?format=docx"
    notice = docx_text(browser.get(url).data)
    for expected in ("ที่ นน ๐๐๑๗.๒/ว", "ถนนน่าน-พะเยา", "วันอังคารที่ ๒๔ พฤศจิกายน ๒๕๖๙", "นายวิชัย คำปัน", "งานประจำปี"):
        assert expected in notice
    cancel = f"/withdraw/meeting/{sitting.id}"
    schedule = browser.get(f"/meetings/{sitting.id}/schedule")
    assert cancel in schedule.text
    assert not fields(schedule).get("v:reason")
    postponement = fields(schedule) | {"v:day:day": "30", "v:reason": "ประธานติดราชการ"}
    page = browser.post(f"/meetings/{sitting.id}/schedule", postponement, follow_redirects=True).text
    assert "Notice of postponement with the agenda" in page
    assert "Reason for short notice or postponement:" in page
    assert "data-consequences" in browser.get(cancel).text
    assert browser.post(cancel, {"reason": "เนื่องจากน้ำท่วม"}).status_code == 303
    assert "ขอยกเลิกการประชุมดังกล่าว เนื่องจากน้ำท่วม" in docx_text(browser.get(url).data)
    page = browser.get(f"/meetings/{sitting.id}").text
    assert "Notice of cancellation" in page
    assert "Reason for cancelling the meeting:" in page


def test_a_meeting_closes_no_later_than_now(office):
    sitting, browser = MeetingInSession(office), office.browser("secretary")
    office.clock.advance(minutes=45)

    refused = OpenForm(browser, f"/meetings/{sitting.id}", "ends:time").send({"act": "close", "ends:time": "23:00"})

    assert "ขณะนี้เวลา 10:15 น." in message_at(refused, "ends:time")
    assert OpenForm(browser, refused, "ends:time").send({"act": "close", "ends:time": "10:15"}).status_code == 303
    assert office.rows(Meeting)[0].ends == dt.time(10, 15)


def test_returned_minutes_are_corrected_while_the_resolution_holds(office):
    office.clock.advance(hours=3)
    sitting, browser = MeetingInSession(office), office.browser("secretary")
    meeting = f"/meetings/{sitting.id}"
    url = f"{meeting}/items/{sitting.item('คำขอ').id}"
    assert "เป็น 5,000,000 บาท" in browser.get(url).text
    sitting.resolve("คำขอ", votes=Votes(3, 1))
    sitting.do(record_attendance, Attendance([1, 2, 5, 6], {}))
    for ends, status in (("8:00", 422), ("25:00", 422), ("๑๒.๓๐ น.", 303)):
        assert browser.post(meeting, {"act": "close", "ends:time": ends}).status_code == status
    sitting.sign("return", comment="คะแนนผิด")
    assert "รายงานส่งกลับให้แก้ไข" in browser.get(meeting).text
    form = fields(browser.get(url))
    for wrong in ({"in_favour": "1", "against": "3"}, {"recused": ["2", "3", "4"]}, {"recused": "4"}):
        assert browser.post(url, form | wrong).status_code in {409, 422}
    assert browser.post(url, form | {"recused": "2", "in_favour": "2"}).status_code == 303
    assert browser.post(url, form).status_code == 409
    assert browser.post(url, fields(browser.get(url)) | {"recused": "4"}).status_code == 303
    assert sitting.item("คำขอ").resolution.quorum.voters == (1, 2, 3)
    text = bare(docx_text(browser.get(f"{meeting}/minutes?format=docx").data))
    for expected in ("๒ ต่อ ๑", "เลิกประชุมเวลา ๑๒.๓๐", "๔ เรื่องเพื่อพิจารณา", "เป็น ๕,๐๐๐,๐๐๐ บาท", "ตามที่เสนอ"):
        assert bare(expected) in text


def test_a_planner_who_is_also_the_secretary_switches_to_resolve_and_to_sign(office):
    made, _task = propose(office.engine, office.unit, office.actor("planner"))
    with office.engine.unit_of_work() as uow:
        appoint(uow.session, "planner", office.positions["secretary"], start=uow.now, actor=SYSTEM, now=uow.now)
    sitting, browser = MeetingInSession(office), office.browser("planner")
    browser.post("/capacity", {"capacity": office.positions["planner"]})

    def switch(url):
        page = browser.get(url)
        (position,) = html.fromstring(page.text).xpath("//*[@data-switch]//button/@value")
        return browser.get(browser.post("/capacity", fields(page) | {"capacity": position}).location)

    url, sign = f"/meetings/{sitting.id}/items/{sitting.item('ร่วมกับ').id}", f"/partnerships/{made}/signature"
    browser.post(url, fields(switch(url)) | {"v:outcome": "approve", "v:comment": "ห้ามโฆษณา"})
    assert html.fromstring(browser.get(sign).text).xpath("//main//button[@name='capacity']")
    assert sign in switch(f"/partnerships/{made}").text
    assert "ห้ามโฆษณา" in browser.get(sign).text


def test_the_defaults_follow_what_an_item_is_ready_for(office):
    browser, url = office.browser("secretary"), "/participation/TH-55/meetings/new"
    ticked = "//input[@checked][starts-with(@value, 'evaluation:')]"
    assert not html.fromstring(browser.get(url).text).xpath(ticked)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        save_judgement(uow, EvaluationScope(office.unit, 2568, 2568), OVERALL, "ดีขึ้น")
    assert html.fromstring(browser.get(url).text).xpath(ticked)
    sitting = MeetingInSession(office)
    sitting.do(agenda.add_free_item, "ปฏิทิน", "", AgendaSection.INFORMATION)
    page = browser.get(f"/meetings/{sitting.id}/items/{sitting.item('ปฏิทิน').id}").text
    assert "3.1 ปฏิทิน" in page
    assert html.fromstring(page).xpath("//main//button[contains(@class, 'btn-primary')]/@value") == ["note"]


def test_older_forms_of_a_meeting_keep_a_colleagues_values(office):
    sitting, browser = MeetingInSession(office), office.browser("secretary")

    assert_keeps_a_colleagues_value(browser, f"/meetings/{sitting.id}/schedule", "v:place", "ห้อง 1", "ห้อง 2")
    assert_keeps_a_colleagues_value(browser, "/participation/TH-55/meetings/seats", "notice_days", "0", "1")


def test_older_pages_do_not_replace_attendance_or_notes(office):
    sitting, browser = MeetingInSession(office), office.browser("secretary")
    item = f"/meetings/{sitting.id}/items/{sitting.item('คำขอ').id}"
    for page, name in ((item, "discussion"), (f"/meetings/{sitting.id}/attendance", "guests")):
        theirs, mine = OpenForm(browser, page, name), OpenForm(browser, page, name)
        assert theirs.send({name: "ข้อความของเพื่อน"}).status_code == 303
        refused = mine.send({name: "ข้อความของฉัน"})

        assert refused.status_code == 409
        assert "ข้อความของเพื่อน" in refused.text
        assert "ข้อความของฉัน" in refused.text
        assert OpenForm(browser, page, name)[name] == "ข้อความของเพื่อน"


def test_an_older_agenda_does_not_remove_an_item_with_a_colleagues_notes(office):
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        save_committee(uow, office.unit, SIX_SEATS, Rules())
        meeting_id = meetings.plan_meeting(uow, office.unit, "1/2569", TODAY).id
        for title in ("เรื่องที่ถอน", "งานประจำปี"):
            agenda.add_free_item(uow, meeting_id, title)
    browser = office.browser("secretary")
    assert OpenForm(browser, f"/meetings/{meeting_id}", "item").send({"act": "remove"}).status_code == 303
    older = OpenForm(browser, f"/meetings/{meeting_id}", "item")
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        agenda.add_free_item(uow, meeting_id, "เรื่องที่คงไว้")
        meetings.call(uow, meeting_id)
        record_attendance(uow, meeting_id, Attendance([1, 2, 3, 4], {}))
        save_notes(uow, meeting_id, int(older["item"]), Notes("ข้อความของเพื่อน"))

    assert older.send({"act": "remove"}).status_code == 409
    assert [item.discussion for item in office.rows(AgendaItem)] == ["ข้อความของเพื่อน", ""]
    assert older.send({"act": "remove", "seen": None}).status_code == 303
    assert [item.title for item in office.rows(AgendaItem)] == ["เรื่องที่คงไว้"]


def test_minutes_are_reprinted_as_they_were_signed(office, monkeypatch):
    sitting = MeetingInSession(office)
    browser = office.browser("secretary")
    plan = next(item for item in office.rows(AgendaItem) if parse_shown_editions(item.shown))
    edition_hash = parse_shown_editions(plan.shown)[0].hash[:20]
    sitting.do(save_notes, plan.id, Notes(discussion="๗๗๗"))
    sitting.resolve(plan.title)
    sitting.do(meetings.close)

    def printed():
        word = zipfile.ZipFile(io.BytesIO(browser.get(f"/meetings/{sitting.id}/minutes?format=docx").data))
        return word.read("word/document.xml").decode()

    sitting.sign()
    signed = printed()
    assert "๔.๑" in signed
    assert edition_hash not in signed
    monkeypatch.setattr(minutes_format, "style_in_force", lambda *_arguments: DocumentStyle(digits=Digits.ARABIC))
    assert printed() == signed

    with office.engine.unit_of_work() as uow:
        uow.session.get(Meeting, sitting.id).minutes_format = None  # An earlier version stored no format.
    for expected in ("4.1", "๗๗๗", edition_hash):
        assert expected in printed()


def test_a_notice_needs_an_agenda_and_is_withdrawn_until_the_meeting_begins(office):
    browser = office.browser("secretary")
    schedule = meetings.Schedule(TODAY.day + dt.timedelta(days=30), dt.time(9), "ศาลากลาง")
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        save_committee(uow, office.unit, SIX_SEATS, Rules())
        meeting = meetings.plan_meeting(uow, office.unit, "9/2569", schedule)
        url, task = f"/meetings/{meeting.id}", MEETING.open_task(uow, meeting, CALL)

    page, task_page = (html.fromstring(browser.get(address).text) for address in (url, f"/tasks/{task.id}"))

    assert page.xpath("//button[@value='call']") == []
    assert "ยังไม่มีเรื่องในระเบียบวาระ" in page.xpath("string(//*[@data-refusal])")
    assert "ยังไม่มีเรื่องในระเบียบวาระ" in task_page.xpath("string(//main)")
    assert task_page.xpath("//button[@disabled][@data-shortcut]")
    assert browser.post(url, {"act": "add", "title": "เรื่องอื่น", "section": "4"}).status_code == 303
    assert html.fromstring(browser.get(url).text).xpath("//button[@value='call']")

    issued = html.fromstring(browser.post(url, {"act": "call"}, follow_redirects=True).text)
    removal = {"act": "remove", "item": str(office.rows(AgendaItem)[0].id)}
    assert issued.xpath("//*[@data-removal-refusal]")
    assert issued.xpath("//button[@value='remove']") == []
    assert browser.post(url, removal).status_code == 409
    (undo,) = issued.xpath("//a[@data-undo]/@href")
    assert "/withdraw" in browser.get(f"/tasks/{task.id}").text
    assert OpenForm(browser, undo, "reason").send({"reason": "ออกเร็วไป"}).status_code == 303
    assert [(meeting.stage, meeting.called_on) for meeting in office.rows(Meeting)] == [("draft", None)]

    browser = english_browser(office, "secretary")
    new = "/participation/TH-55/meetings/new"
    today = {"v:day:day": str(TODAY.day.day), "v:day:month": str(TODAY.day.month)}
    refused = browser.post(new, fields(browser.get(new)) | today)
    assert "fill in “Reason for short notice or postponement”" in refused.text

    browser.post(url, {"act": "call"})
    office.clock.advance(days=30)
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        record_attendance(uow, meeting.id, Attendance([1, 2, 3, 4], {}))
    browser = english_browser(office, "secretary")
    assert browser.post(f"/withdraw/task/{undo.split('/')[2]}", {"reason": "ออกเร็วไป"}).status_code == 409
    submitted = browser.post(url, {"act": "close"}, follow_redirects=True).text
    assert "The minutes are submitted. Items without a resolution: 1." in submitted
    assert "data-undo" in submitted


def test_the_first_meeting_is_planned_with_the_ticked_matters_once_the_seats_are_entered(office):
    secretary, url = office.browser("secretary"), "/participation/TH-55/meetings/new"
    (seats,) = html.fromstring(secretary.get(url).text).xpath("//*[@data-lacks-seats]//a/@href")
    assert send_drawn_form(secretary, seats, "/seats", seats="ผู้ว่าฯ\nปลัดจังหวัด\nคลังจังหวัด").status_code == 303
    page = secretary.get(url)
    assert "data-lacks-seats" not in page.text
    ticked = html.fromstring(page.text).xpath("//input[@name='matter'][@checked]")

    planned = send_drawn_form(secretary, page, "/meetings/new", place="ห้องประชุมศาลากลาง")

    assert planned.status_code == 303
    assert [meeting.place for meeting in office.rows(Meeting)] == ["ห้องประชุมศาลากลาง"]
    assert len(office.rows(AgendaItem)) == len(ticked) > 0
    assert "ห้องประชุมศาลากลาง" in secretary.get(planned.location).text
