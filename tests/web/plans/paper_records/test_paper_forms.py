"""The forms that record from paper keep what was typed and attached, and a second person sees all of it."""

from __future__ import annotations

import datetime as dt
import io
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import update

from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals.models import ApprovalFile, ApprovalRequest
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.editions.files import unreferenced_hashes
from saanphaen.workflows.plans.models import Cycle, DataReturn, Decision, FileRead, Opinion
from tests.acceptance.story import A_PDF
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.pages.form_users import send_drawn_form, text_at_xpath
from tests.support.plans.paper_records import ADOPTED, AGENCY, LoneOffice, ago, decided

MARKUP = "<script>alert(1)</script>"
LETTER = {"document_number": "นร 1112/ว 77", "document_date": ADOPTED}


@pytest.fixture
def nan(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        yield office


def read(browser, url):
    answer = browser.get(url, follow_redirects=True)
    assert answer.status_code == 200
    return html.fromstring(answer.text)


def form_of(office, browser, element):
    return read(browser, f"/plans/{office.key}/from-paper/tasks/{office.task(element).id}")


def send(browser, page, **changes):
    """Send the page's form as it is filled in, with some changes. Bytes are a file."""
    form = page.get_element_by_id("command-form")
    data = dict(form.form_values())
    for key, value in changes.items():
        if isinstance(value, bytes):
            data[key] = (io.BytesIO(value), "หนังสือ.pdf")
        elif isinstance(value, dt.date):
            data |= {f"v:{key}:day": value.day, f"v:{key}:month": value.month, f"v:{key}:year": value.year + 543}
        else:
            data[f"v:{key}"] = value
    answer = browser.client.post(form.action, data=data, follow_redirects=True)
    assert answer.status_code in {200, 422}
    return html.fromstring(answer.text)


def wrong_fields(page):
    boxes = page.xpath("//*[contains(@class, 'has-error')]")
    return [box.xpath(".//@name")[0].removeprefix("v:").split(":")[0] for box in boxes]


def last_request(office):
    return f"/confirmations/{office.rows(ApprovalRequest)[-1].id}"


def test_each_mistake_is_shown_at_its_field_and_text_and_scan_are_kept(nan):
    nan.start_after("submission")
    nan.receive(decided("central_team", "approve", ago(9)), number="นร 1112/501")
    planner = nan.browser("planner")

    page = send(planner, form_of(nan, planner, "record_letter"), **LETTER, cabinet_observations=MARKUP)
    assert wrong_fields(page) == ["scan"]
    for changes, field in [
        ({"scan": b"not a PDF"}, "scan"),
        ({"scan": A_PDF}, "cabinet_outcome"),
        ({"cabinet_outcome": "approve", "cabinet_date": ago(-1)}, "cabinet_date"),
        ({"cabinet_date": ago(1), "document_number": "นร ๑๑๑๒/๕๐๑"}, "document_number"),
        ({"cabinet_date": ago(10), "document_number": "นร 1112/502"}, "cabinet_date"),
    ]:
        page = send(planner, page, **changes)
        assert wrong_fields(page) == [field]
    assert "15 พฤศจิกายน 2569" in text_at_xpath(page, "//details[@open]//*[@class='field-error']")

    page = send(planner, page, cabinet_date=ago(1))

    assert MARKUP in text_at_xpath(page)
    with planner.get(page.xpath("//a[contains(@href, '/files/')]/@href")[0]) as scan:
        assert scan.data == A_PDF
    with nan.engine.reading() as reading:
        assert unreferenced_hashes(reading.session, [nan.rows(ApprovalFile)[-1].sha256]) == frozenset()


def test_a_returned_request_opens_filled_in_and_is_confirmed_from_the_inbox(nan):
    nan.start_after("submission")
    planner, secretary = nan.browser("planner"), nan.browser("secretary")
    nan.submit(nan.decisions(decided("cabinet", "note", ago(2), observations="ข้อสังเกตเดิม")))
    first = last_request(nan)

    assert planner.post(f"{first}/confirm").status_code == 403
    assert secretary.post(f"{first}/refuse").status_code == 422
    assert secretary.post(f"{first}/refuse", {"note": "มติคืออนุมัติ"}).status_code == 303
    told = nan.rows(Notification, Notification.person_id == "planner")[-1]
    assert "มติคืออนุมัติ" in text_at_xpath(read(planner, "/notifications"))
    assert read(planner, f"/tasks/{nan.task('record_letter').id}").xpath("//a[@data-from-paper]/@href") == [first]
    again = read(planner, f"/notifications/{told.id}").xpath("//a[contains(@href, 'again=')]/@href")[0]
    send(planner, read(planner, again), cabinet_outcome="approve")
    (waiting,) = read(secretary, "/").xpath("//ul[@aria-labelledby='group-asked']//a/@href")
    assert secretary.post(f"{waiting}/confirm").status_code == 303

    decision = nan.rows(Decision)[-1]
    assert (decision.outcome, decision.meeting_date, decision.remarks) == ("approve", ago(2), "ข้อสังเกตเดิม")
    assert secretary.post(f"{waiting}/confirm").status_code == 409
    scan = nan.rows(ApprovalFile)[-1]
    for headers in ({}, {"Range": "bytes=5-"}, {}):
        secretary.get(f"{waiting}/files/{scan.id}", headers=headers).close()
    assert [(logged.person_id, logged.sha256) for logged in nan.rows(FileRead)] == [("secretary", scan.sha256)] * 2


def test_the_task_for_a_letter_offers_only_the_letter_form(nan):
    nan.start_after("submission")
    nan.employ("clerk", AGENCY)

    page = read(nan.browser("planner"), f"/tasks/{nan.task('record_letter').id}")

    (url,) = page.xpath("//a[@data-from-paper]/@href")
    assert not page.xpath("//form[contains(@action, '/complete')]")
    assert [nan.browser(who).get(url).status_code for who in ("planner", "secretary", "admin", "clerk")] == [
        200,
        404,
        404,
        403,
    ]


def test_what_would_stop_a_wet_signature_is_told_before_anybody_is_asked(nan):
    nan.start_after("committee")
    secretary = nan.browser("secretary")
    nan.browser("governor").post(f"/plans/{nan.key}/from-paper/wet-signatures", {"allowed": "1"})

    page = send(secretary, form_of(nan, secretary, "sign_submission"), **LETTER, outcome="sign", scan=A_PDF)
    assert wrong_fields(page) == ["comment"]
    assert nan.rows(ApprovalRequest, ApprovalRequest.state == "waiting") == []

    page = send(secretary, page, comment="ส่งแบบภายหลัง")
    nan.browser("planner").post(f"{last_request(nan)}/confirm")

    assert nan.open() == ["record_letter"]
    for shown in (page, read(secretary, last_request(nan))):
        facts = text_at_xpath(shown, "//dt | //dd")
        assert all(fact in facts for fact in (nan.rows(Decision)[-1].edition_hash, "นร 1112/ว 77", "การลงนาม ลงนาม"))


def test_an_agencys_data_and_opinion_are_recorded_in_the_agencys_own_forms(nan):
    planner = nan.browser("planner")
    nan.do("planner", "work_plan", note="แผนงาน", questions="พื้นที่ปลูกข้าว")
    page = form_of(nan, planner, "return_data")
    assert "พื้นที่ปลูกข้าว" in text_at_xpath(page)
    send(planner, page, **LETTER, summary="สองแสนไร่", source="ทะเบียนเกษตรกร", scan=A_PDF)
    assert nan.rows(DataReturn)[0].summary == "สองแสนไร่"

    nan.employ("clerk", AGENCY)
    nan.start_after("draft")
    invited = [{"sector": "regional", "name": "สำนักงานเกษตรจังหวัดน่าน"}]
    nan.do("planner", "plan_meeting", meeting_date=ago(-14), invitations=invited)
    nan.sign_on_paper("sign_invitation")
    page = form_of(nan, planner, "give_opinion")
    field = page.xpath("//textarea[contains(@name, 'text') and not(contains(@name, '__row__'))]/@name")[0].removeprefix(
        "v:"
    )
    opinion = {field: "ขอเพิ่มฝาย", field.replace("text", "on_what"): "ประเด็นที่ 1"}
    send(planner, page, document_number="นน 0009/2", document_date=ADOPTED, scan=A_PDF, **opinion)

    assert [(one.speaker, one.text) for one in nan.rows(Opinion)] == [("สำนักงานเกษตรจังหวัดน่าน", "ขอเพิ่มฝาย")]
    assert "ขอเพิ่มฝาย" in text_at_xpath(read(planner, last_request(nan)))


def test_a_resubmission_on_paper_has_a_clean_print_a_new_number_and_the_signers_warnings(nan):
    nan.start_after("committee")
    first = {"document_number": "นน 0017.2/1001", "document_date": ago(12)}
    nan.do("governor", "sign_submission", "sign", comment="ส่งแบบภายหลัง", **first)
    nan.receive(decided("central_team", "return", ago(10), reason="แก้ไข"))  # after the letter's date, before its entry
    nan.do("planner", "correct", edition=nan.upload("corrected.pdf"), substance_changed=False)
    secretary, letter = nan.browser("secretary"), f"/plans/{nan.key}/letters/submission.pdf"
    draft = bare_text_of(secretary.get(letter).data)
    nan.allow_wet_signatures()
    printed = bare_text_of(secretary.get(letter).data)

    answers = {**first, "document_date": ADOPTED, "outcome": "sign", "comment": "ส่งแบบภายหลัง"}
    page = send(secretary, form_of(nan, secretary, "sign_submission"), scan=A_PDF, **answers)
    assert wrong_fields(page) == ["document_number"]
    send(secretary, page, document_number="นน 0017.2/1002")

    assert len(printed) < len(draft), "the watermark is gone"
    for shown in (page, read(nan.browser("admin"), last_request(nan))):
        assert "ฉบับนี้ไม่ใช่ฉบับที่ ก.บ.จ. มีมติครั้งล่าสุด" in text_at_xpath(shown)
        (code,) = shown.xpath("//dt[contains(., 'พิมพ์ในหนังสือ')]/following-sibling::dd[1]")
        assert code.text_content() in printed


@pytest.mark.parametrize(
    ("number", "sender"), [("มท 0227.1/ว 5", "กระทรวงมหาดไทย"), ("นร 1112/ว 5", "สำนักงานสภาพัฒนาการเศรษฐกิจ")]
)
def test_the_submission_letter_names_the_sender_of_the_circular(nan, number, sender):
    nan.start_after("committee")
    with nan.engine.unit_of_work() as uow:
        uow.session.execute(update(Cycle).values(circular_number=number))

    letter = nan.browser("secretary").get(f"/plans/{nan.key}/letters/submission.pdf")

    assert bare(f"อ้างถึง หนังสือ{sender}") in bare_text_of(letter.data)


def test_a_book_from_before_adoption_is_reported_as_old_once_content_is_added(nan):
    nan.start_after("submission")
    nan.receive(decided("central_team", "return", reason="แก้ไข"))
    planner, task = nan.browser("planner"), f"/tasks/{nan.task('correct').id}"
    nan.engine.claim(nan.task("correct").id, nan.actor("planner"))
    assert read(planner, task).xpath("//*[@data-old-book]") == []

    with nan.engine.unit_of_work(nan.actor("planner")) as uow:
        commands.add(uow, nan.key, Project(name="ฝายห้วยหลวง"))

    (warning,) = read(planner, task).xpath("//*[@data-old-book]")
    assert "ยังเป็นไฟล์เดิม" in warning.text_content()


def test_a_record_that_a_finding_blocks_names_the_finding_and_links_to_it(nan):
    nan.start_after("survey")
    with nan.engine.unit_of_work(nan.actor("planner")) as uow:
        uid = commands.add(uow, nan.key, Project(name="ฝายห้วยหลวง", stated_total=260_000_000)).item.uid
    planner = nan.browser("planner")
    form = read(planner, f"/plans/{nan.key}/from-paper/before-adoption")

    page = send(planner, form, draft_date=ago(1), draft_file=A_PDF)

    assert "โครงการ “ฝายห้วยหลวง”" in text_at_xpath(page, "//*[@data-error-summary]")
    (url,) = page.xpath("//*[@data-remedies]/a/@href")
    assert url == f"/plans/{nan.key}/findings?about={uid}"
    assert read(planner, url).xpath("//li[@data-finding='sum_mismatch']")


def test_earlier_work_is_recorded_and_confirmed(nan):
    planner = nan.browser("planner")
    evidence = {}
    for stage in nan.earlier_work("draft").stages:
        evidence |= {f"{stage.stage}_date": stage.done_on, f"{stage.stage}_reference": stage.reference}
    del evidence["draft_reference"]
    form = planner.get(f"/plans/{nan.key}/from-paper/before-adoption")
    open_before = nan.open()

    sent = send_drawn_form(planner, form, "/before-adoption", **evidence, draft_file=(A_PDF, "ร่างแผน.pdf"))

    assert (sent.location, nan.open()) == (last_request(nan), open_before)
    waits = "แผนจะดำเนินการต่อเมื่อเจ้าหน้าที่อีกคนยืนยัน"
    assert waits in planner.get(f"/plans/{nan.key}").text
    nan.confirm(nan.rows(ApprovalRequest)[-1].id)
    assert (nan.open(), waits in planner.get(f"/plans/{nan.key}").text) == (["plan_meeting"], False)


def test_the_form_for_a_signed_invitation_does_not_say_that_its_number_and_date_may_stay_empty(nan):
    nan.start_after("draft")
    nan.do("planner", "plan_meeting", meeting_date=ago(-20), place="ศาลากลาง", channel="onsite", invitations=[])
    nan.allow_wet_signatures()

    form = form_of(nan, nan.browser("secretary"), "sign_invitation").get_element_by_id("command-form")

    assert ("v:document_number" in form.fields, "หากเว้นว่าง" in form.text_content()) == (True, False)


def test_the_signers_task_leads_to_a_signature_on_paper_that_awaits_confirmation(nan):
    nan.start_after("committee")
    nan.allow_wet_signatures()
    governor, task = nan.browser("governor"), f"/tasks/{nan.task('sign_submission').id}"
    assert read(governor, task).xpath("//a[@data-from-paper]/@href") == []

    nan.submit(nan.signature(), by="secretary")

    assert read(governor, task).xpath("//a[@data-from-paper]/@href") == [last_request(nan)]
