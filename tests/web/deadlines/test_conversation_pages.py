"""The thread on the task page, the colleague's page and the superior's page."""

import io

import pytest
from lxml import html

from tests.support.deadlines.conversation import AGENCY, GOVERNOR, HEAD, NESDC, PLANNER, act, give_task
from tests.support.security.permissions import PDF
from web.administration.backups.stores import referenced_upload_hashes
from web.deadlines.conversation import entries
from workflows.deadlines.conversation.commands import add_comment
from workflows.deadlines.conversation.queries import unused_by_notes
from workflows.deadlines.due_dates import find_deadline
from workflows.notifications.messages import list_notifications
from workflows.organization.roles import UnitKind
from workflows.organization.units import add_unit
from workflows.plans.access.partner_masking import PartnerMask


@pytest.fixture(scope="module")
def product(shared_product):
    return shared_product


def browser_of(product, position):
    return product.browser(product.holder(position).actor.id, position)


def deadline_url(product, task):
    with product.engine.reading() as read:
        return f"/deadlines/{find_deadline(read.session, task.id).id}"


def follow_notification(product, position):
    person = product.holder(position).actor.id
    with product.engine.reading() as read:
        message = list_notifications(read.session, person)[0]
    return browser_of(product, position).get(f"/notifications/{message.id}", follow_redirects=True)


def test_a_superior_gives_time_with_one_button_and_a_second_answer_is_refused(product):
    task = give_task(product)
    officer, governor = browser_of(product, AGENCY), browser_of(product, GOVERNOR)
    url, request = f"/conversations/{task.id}/time-request", {"cause": "disaster", "text": "At the flood"}
    early = officer.post(url, {**request, "until": "2026-03-04"})
    assert early.status_code == 422
    assert "At the flood" in early.text
    assert html.fromstring(early.text).xpath("//*[contains(@class, 'has-error')]//*[starts-with(@name, 'until')]")
    assert officer.post(url, {**request, "until": "2026-03-20"}).status_code == 303
    above = browser_of(product, NESDC).get(deadline_url(product, task)).text
    assert 'data-cause="disaster"' in above
    assert "At the flood" not in above
    assert product.holder(AGENCY).name in governor.get("/notifications", follow_redirects=True).text

    give, decline = html.fromstring(follow_notification(product, GOVERNOR).text).xpath("//*[@data-time-request]//form")
    page = governor.post(give.action, dict(give.form_values()), follow_redirects=True)

    assert 'data-note="grant"' in page.text
    for form in (give, decline):
        assert browser_of(product, HEAD).post(form.action, dict(form.form_values())).status_code == 409
    assert "task_note" not in browser_of(product, NESDC).get(f"/clocks/{task.id}").text


def test_a_colleague_answers_and_reads_the_file_without_gaining_the_task(product):
    task = give_task(product, PLANNER)
    planner, colleague = browser_of(product, PLANNER), browser_of(product, AGENCY)
    question = {
        "colleague": product.holder(AGENCY).actor.id,
        "text": "Which length?",
        "attachment": (io.BytesIO(PDF), "survey.pdf"),
    }
    assert planner.post(f"/conversations/{task.id}/question", question).status_code == 303

    page = follow_notification(product, AGENCY)
    (file,) = html.fromstring(page.text).xpath("//a[@class='note-file']/@href")

    assert task.name not in page.text
    assert colleague.get(file, buffered=True).data == PDF
    assert browser_of(product, GOVERNOR).get(file).status_code == 404
    assert colleague.get(f"/tasks/{task.id}").status_code == 404
    assert colleague.post(page.request.path, {"text": "48 metres"}).status_code == 303
    assert "48 metres" in follow_notification(product, PLANNER).text
    with product.engine.reading() as read:
        hashes = referenced_upload_hashes(read.session.connection())
        assert hashes
        assert unused_by_notes(read.session, hashes | {"other"}) == {"other"}


def test_a_refused_comment_keeps_its_text_and_its_file(product):
    officer, url = browser_of(product, AGENCY), f"/conversations/{give_task(product).id}/comment"

    bad_file = officer.post(url, {"text": "My words", "attachment": (io.BytesIO(b"text"), "a.pdf")})
    too_long = officer.post(url, {"text": "a" * 2001, "attachment": (io.BytesIO(PDF), "a.pdf")})

    assert (bad_file.status_code, too_long.status_code) == (422, 422)
    assert "My words" in bad_file.text
    assert "attachment:kept" in too_long.text
    assert html.fromstring(too_long.text).xpath("//textarea[@aria-invalid]")


def test_a_superior_reassigns_only_to_somebody_who_may_do_the_task(product):
    url = f"/conversations/{give_task(product).id}/reassign"

    for position, status in ((PLANNER, 422), (AGENCY, 303)):
        values = {"colleague": product.holder(position).actor.id, "reason": "Urgent"}
        assert browser_of(product, GOVERNOR).post(url, values).status_code == status


def test_a_vacancy_leads_to_an_appointment(product):
    with product.engine.unit_of_work() as uow:
        add_unit(
            uow.session,
            "TH-52-NEW",
            kind=UnitKind.AGENCY,
            parent="TH-52",
            name_th="สำนักงานใหม่",
            name_en="New office",
            sector="agency",
        )
    governor = browser_of(product, GOVERNOR)

    page = governor.get(deadline_url(product, give_task(product, "agency@TH-52-NEW")))

    (link,) = html.fromstring(page.text).xpath("//*[@data-vacant]//a/@href")
    assert governor.get(link).status_code == 200


def test_an_old_link_names_who_finished_and_the_next_task_folds_the_notes(product):
    task = give_task(product)
    act(product, PLANNER, add_comment, task.id, "Use the drawing")
    product.engine.complete(task.id, {}, product.holder(AGENCY).actor)
    (following,) = product.engine.tasks(instance_id=task.instance_id)

    old = html.fromstring(browser_of(product, GOVERNOR).get(deadline_url(product, task)).text)
    page = html.fromstring(browser_of(product, AGENCY).get(f"/tasks/{following.id}?detail=history").text)

    assert product.holder(AGENCY).name in old.find_class("notice-done")[-1].text_content()
    assert "Use the drawing" in page.xpath("string(//*[@data-earlier-notes])")


def test_a_masked_reader_gets_no_name_from_a_note_or_its_file_name_unless_they_wrote_it(product, monkeypatch):
    monkeypatch.setattr(entries, "partner_mask_for", lambda *_: PartnerMask(["Somsak Invented"]))
    url = f"/conversations/{give_task(product).id}"
    planner, partner = browser_of(product, PLANNER), browser_of(product, AGENCY)
    comment = {"text": "Ask Somsak Invented first", "attachment": (io.BytesIO(PDF), "Somsak Invented letter.pdf")}
    assert planner.post(f"{url}/comment", comment).status_code == 303

    page = partner.get(url).text
    (file,) = html.fromstring(page).xpath("//a[@class='note-file']/@href")

    assert "Somsak" not in page + partner.get(file, buffered=True).headers["Content-Disposition"]
    assert comment["text"] in planner.get(url).text


def test_a_holder_changes_their_request_and_reads_why_it_is_declined(product):
    url = f"/conversations/{give_task(product).id}"
    officer, governor = browser_of(product, AGENCY), browser_of(product, GOVERNOR)
    for until in ("2026-03-20", "2026-03-25"):
        assert f"{url}/time-request" in officer.get(url).text
        assert officer.get(f"{url}/time-request").status_code == 200
        assert officer.post(f"{url}/time-request", {"cause": "staff", "until": until}).status_code == 303
    (request,) = html.fromstring(governor.get(f"{url}/decline").text).xpath("//input[@name='request_id']/@value")

    assert governor.post(f"{url}/decline", {"request_id": request, "text": "We meet on Monday"}).status_code == 303
    assert "We meet on Monday" in officer.get(url).text
