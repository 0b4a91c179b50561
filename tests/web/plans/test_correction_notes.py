"""A correction note follows a record that is never changed."""

from contextlib import closing
from dataclasses import replace

import pytest
from sqlalchemy import select, update

from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.safeguards.two_person_rule import ApprovalNeeded
from saanphaen.workflows.plans.documents.official_letters.printing import build_letter_order, list_plan_letters
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import build_letter
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.models import Consultation, Decision, Document, PaperRecord, PlanStep
from saanphaen.workflows.plans.process.correction_notes.commands import CorrectPaperRecord, add_correction
from saanphaen.workflows.plans.process.correction_notes.related import corrections_of_sealed_file
from tests.support.files.letters import letters_of_all
from tests.support.pages.flashed import DONE_THEN_NOT, tones_of_two_tabs
from tests.support.plans.paper_records import AGENCY, NAMES, LoneOffice, ago
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import Product

NOTE = "วันที่ในหนังสือคลาดเคลื่อน"
PHONE = "081-234-5678"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as opened:
        opened.employ("auditor", "auditor@TH")
        opened.start_after("committee")
        yield opened


def test_a_note_follows_a_signature_and_is_masked_in_public(office):
    task = office.task("sign_submission")
    governor, citizen = office.browser("governor"), office.app.test_client()
    link, plan = f"/corrections/completed_task/{task.id}", f"/plans/{office.key}"
    assert governor.get(link).status_code == 404
    office.do("governor", "sign_submission", "sign", comment="ส่งแบบภายหลัง", document_number="นน 0017.2/900")
    etag = citizen.get("/p/TH-55").headers["ETag"]

    assert link in governor.get(f"/tasks/{task.id}").text
    assert office.browser("planner").post(link, {"correction": NOTE}).status_code == 404
    assert governor.post(link, {"correction": " "}).status_code == 422
    assert tones_of_two_tabs(governor, link, "correction", {"correction": f"{NOTE} โทร {PHONE}"}) == DONE_THEN_NOT

    for url in (f"/tasks/{task.id}", f"{plan}?tab=documents", f"{plan}?tab=history"):
        assert NOTE in governor.get(url).text, url
    auditor = office.browser("auditor")
    for url in ("/audit", f"/processes/instances/{task.instance_id}"):
        assert NOTE in auditor.get(url).text, url
    public = citizen.get("/p/TH-55", headers={"If-None-Match": etag}).text
    assert (NOTE in public, PHONE in public, NAMES["governor"] in public) == (True, False, False)
    pdf = governor.get(f"{plan}/letters/submission.pdf?task={task.id}").data
    with office.engine.reading() as read:
        assert len(corrections_of_sealed_file(read.session, pdf)) == 1


def test_a_note_on_a_paper_record_needs_the_second_person(office):
    task = office.task("sign_submission")
    office.sign_on_paper()
    (signature,) = office.rows(Decision, Decision.body == "governor")
    (paper,) = office.rows(PaperRecord, PaperRecord.id == signature.paper_id)
    secretary, planner, citizen = office.browser("secretary"), office.browser("planner"), office.app.test_client()
    with office.engine.unit_of_work(office.actor("secretary")) as uow, pytest.raises(ApprovalNeeded):
        add_correction(uow, "completed_task", task.id, NOTE)

    link = f"/corrections/paper_record/{paper.request_id}"
    assert link in secretary.get(f"/tasks/{task.id}/withdraw").text
    waiting = secretary.post(link, {"correction": NOTE, "letter_number": "นน 0017.2/901"}).location
    assert f"/confirmations/{paper.request_id}/files/" in planner.get(waiting).text
    assert secretary.post(f"{waiting}/confirm", {}).status_code == 403
    assert NOTE not in citizen.get("/p/TH-55").text
    original = planner.post(f"{waiting}/confirm", {}).location

    for page in (planner.get(original), planner.get(f"/plans/{office.key}?tab=history"), citizen.get("/p/TH-55")):
        assert all(text in page.text for text in (NOTE, "0017.2/900", "0017.2/901"))


def test_the_public_and_invitees_read_a_note_on_an_invitation_signed_on_paper(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        office.employ("clerk", AGENCY)
        office.start_after("draft")
        invited = [{"sector": "regional", "name": "สำนักงานเกษตรจังหวัดน่าน"}]
        office.do("planner", "plan_meeting", meeting_date=ago(-14), invitations=invited)
        office.sign_on_paper("sign_invitation")
        with office.engine.unit_of_work() as uow:
            uow.session.execute(update(Consultation).values(window_opens_at=uow.now, window_closes_at=uow.now))
        (paper,) = office.rows(PaperRecord, PaperRecord.kind == "wet_signature")
        for text in (NOTE, "https://meet.example/room"):
            office.confirm(office.submit(CorrectPaperRecord(paper.request_id, text), by="secretary"), by="planner")

        public = office.app.test_client().get("/p/TH-55").text
        assert NOTE in public
        assert "meet.example" not in public
        assert NOTE in office.browser("clerk").get(f"/tasks/{office.task('give_opinion').id}").text
        (consultation,), planner = office.rows(Consultation), office.browser("planner")
        for url in (f"/participation/TH-55/invitations/{consultation.id}", f"/plans/{office.key}/invitation"):
            assert planner.get(url).text.count(NOTE) == 1, url
        assert NOTE in planner.get(f"/plans/{office.key}?tab=consultations").text


def test_an_administrator_corrects_only_the_entries_of_administrators(office):
    office.employ("operator", "system_admin@TH")
    case = office.task("sign_submission").instance_id
    with office.engine.unit_of_work(office.actor("operator")) as uow:
        uow.instances.suspend(case, reason="รอหนังสือ")
        (entry,) = uow.history.latest(case, kinds=("instance_suspended",))
    admin = office.browser("operator")

    for key in (f"{case}-1", f"{case}-0", "999-1", case, "9" * 30):
        assert admin.get(f"/corrections/audit_entry/{key}").status_code == 404
    added = admin.post(f"/corrections/audit_entry/{case}-{entry.seq}", {"correction": NOTE})
    assert "data-correction-note" in admin.get(added.location).text


def test_the_screener_reads_a_note_on_the_signature(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        story = ReviewStory(product, tmp_path / "files")
        story.open_cycle("TH-52")
        story.to_review("TH-52")
        with product.engine.unit_of_work(product.holder("governor@TH-52").actor) as uow:
            task_id = uow.session.scalar(select(PlanStep.task_id).filter_by(element_id="sign_submission"))
            add_correction(uow, "completed_task", task_id, NOTE)

        assert NOTE in story.page(story.task("screen", plan="TH-52")).text


def test_the_signer_and_the_letter_get_a_note_on_the_resolution(office):
    (resolution,) = office.rows(Decision, Decision.body == DecisionBody.PROVINCE_COMMITTEE, Decision.subject == "plan")
    (paper,) = office.rows(PaperRecord, PaperRecord.id == resolution.paper_id)
    office.confirm(office.submit(CorrectPaperRecord(paper.request_id, NOTE)))

    page = office.browser("governor").get(f"/tasks/{office.task('sign_submission').id}").text
    assert NOTE in page.partition("resolution-correction")[2]
    office.do("governor", "sign_submission", "sign", comment="ส่งแบบภายหลัง")
    letter = letters_of_all(office.engine)["submission"]
    assert letter.index("บันทึกงานที่ดำเนินการก่อนเริ่มใช้ระบบ") < letter.index(NOTE) < letter.index("จึงเรียนมา")


def test_a_note_reaches_the_planner_the_slip_and_only_later_letters(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        story = ReviewStory(product, tmp_path / "files")
        story.open_cycle("TH-52")
        story.to_review("TH-52")
        with product.engine.reading() as read:
            resolution = read.session.scalar(
                select(Decision).filter_by(body=DecisionBody.PROVINCE_COMMITTEE, subject="plan")
            )
            plan = read.session.get_one(Document, resolution.document_id)
            earlier_slip = list_plan_letters(read, plan, LetterKind.RESOLUTION)[-1]
        product.clock.advance(minutes=1)
        with product.engine.unit_of_work(product.holder(resolution.capacity).actor) as uow:
            add_correction(uow, "completed_task", resolution.task_id, NOTE)
            task = uow.tasks.get(resolution.task_id)
        page = story.page(task).text
        assert ("data-recorded" in page, f"/tasks/{task.id}/withdraw" in page) == (True, False)
        notices = product.browser(product.holder("province_strategy@TH-52").actor.id).get("/notifications").text
        assert "มีหมายเหตุแก้ไขมติของคณะกรรมการ" in notices
        assert NOTE in notices

        with product.engine.reading() as read:
            plan = read.session.get_one(Document, resolution.document_id)
            slip = list_plan_letters(read, plan, LetterKind.RESOLUTION)[-1]
            assert NOTE in build_letter_order(read, slip).facts.notes[0]
            assert slip.mark != earlier_slip.mark
            (signed,) = list_plan_letters(read, plan, LetterKind.SUBMISSION)
            assert build_letter_order(read, signed).facts.notes == ()
            facts = build_letter_order(read, replace(signed, at=read.now, form_values={"edition": 9})).facts

    own_layout = DocumentStyle(letters="[หนังสือนำส่งแผน]\nย่อหน้า = ขอส่ง{แผน}")
    _body, editions, correction, _signature = build_letter(facts, own_layout).blocks
    assert own_layout.number(f"ฉบับที่ {resolution.edition_number} ส่วนแผนที่ส่งมาด้วยเป็นฉบับที่ 9") in editions.text
    assert NOTE in correction.text


@pytest.mark.parametrize("is_earlier_release", [True, False])
def test_a_letter_signed_under_an_earlier_release_gains_no_note(office, monkeypatch, is_earlier_release):
    if is_earlier_release:
        monkeypatch.setattr("saanphaen.workflows.plans.signing.document_evidence.LETTER_NOTES", "unrelated")
    office.do("governor", "sign_submission", "sign", comment="ส่งแบบภายหลัง")

    with office.engine.reading() as read:
        plan = read.session.scalar(select(Document).filter_by(plan_key=office.key))
        (signed,) = list_plan_letters(read, plan, LetterKind.SUBMISSION)
        facts = build_letter_order(read, replace(signed, form_values={"edition": 9})).facts
    assert bool(facts.notes) is not is_earlier_release
