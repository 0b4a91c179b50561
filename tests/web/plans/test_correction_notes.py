"""A correction note follows a record that is never changed."""

from contextlib import closing

import pytest
from sqlalchemy import select

from tests.support.plans.paper_records import NAMES, LoneOffice
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import Product
from workflows.organization.safeguards.two_person_rule import SecondPersonNeeded
from workflows.plans.models import Decision, PaperRecord, PlanStep
from workflows.plans.process.correction_notes.commands import add_correction
from workflows.plans.process.correction_notes.related import corrections_of_sealed_file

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
    assert governor.post(link, {"correction": f"{NOTE} โทร {PHONE}"}).status_code == 303

    for url in (f"/tasks/{task.id}", f"{plan}?tab=documents", f"{plan}?tab=history", f"{plan}/letters"):
        assert NOTE in governor.get(url).text, url
    auditor = office.browser("auditor")
    for url in ("/audit", f"/processes/runs/{task.instance_id}"):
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
    with office.engine.unit_of_work(office.actor("secretary")) as uow, pytest.raises(SecondPersonNeeded):
        add_correction(uow, "completed_task", task.id, NOTE)

    link = f"/corrections/paper_record/{paper.request_id}"
    assert link in secretary.get(f"/tasks/{task.id}/take-back").text
    waiting = secretary.post(link, {"correction": NOTE, "letter_number": "นน 0017.2/901"}).location
    assert f"/confirmations/{paper.request_id}/files/" in planner.get(waiting).text
    assert secretary.post(f"{waiting}/confirm", {}).status_code == 403
    assert NOTE not in citizen.get("/p/TH-55").text
    original = planner.post(f"{waiting}/confirm", {}).location

    for page in (planner.get(original), planner.get(f"/plans/{office.key}?tab=history"), citizen.get("/p/TH-55")):
        assert all(text in page.text for text in (NOTE, "0017.2/900", "0017.2/901"))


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
