"""The thread on the task page, the colleague's page and the superior's page."""

import datetime as dt
import io
import uuid
from types import SimpleNamespace

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.web.administration.backups.stores import referenced_upload_hashes
from saanphaen.web.deadlines.conversation import entries
from saanphaen.web.deadlines.conversation.thread import TaskThread
from saanphaen.web.notifications.messages.email_rendering import render_parcel
from saanphaen.workflows.deadlines.conversation.commands import add_comment, answer_question, ask_colleague
from saanphaen.workflows.deadlines.conversation.models import NoteKind
from saanphaen.workflows.deadlines.conversation.queries import unused_by_notes
from saanphaen.workflows.deadlines.conversation.time_requests import decline_time, grant_time, request_time
from saanphaen.workflows.deadlines.due_dates import find_deadline
from saanphaen.workflows.deadlines.overview import Cause
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import Parcel
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.notifications.models import Delivery, Notification
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.units import add_unit
from saanphaen.workflows.plans.access.partner_masking import PartnerMask
from tests.support.core.task_forms import date_fields
from tests.support.deadlines.conversation import AGENCY, GOVERNOR, HEAD, NESDC, PLANNER, act, give_task
from tests.support.security.permissions import PDF

LATER = dt.date(2026, 3, 20)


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


def until(day):
    return date_fields("until", day, prefix="")


def test_a_tasks_heading_offers_time_and_counts_the_notes_and_the_thread_folds_its_history(product):
    task = give_task(product)
    officer = browser_of(product, AGENCY)
    before = html.fromstring(officer.get(f"/tasks/{task.id}").text)
    (url,) = before.xpath("//a[@data-ask-for-time]/@href")

    officer.post(url, {"cause": "disaster", "text": "At the flood", **until(LATER)})

    after = html.fromstring(officer.get(f"/tasks/{task.id}").text)
    thread = html.fromstring(browser_of(product, GOVERNOR).get(deadline_url(product, task)).text)
    assert [page.xpath("//a[@data-has-notes]/@href") for page in (before, after)] == [[], ["#detail-history"]]
    assert thread.xpath("//li[@data-note][not(ancestor::details)]/@data-note") == ["request"]
    assert thread.xpath("//details[@data-history][not(@open)]//li")


def test_a_superior_gives_time_with_one_button_and_a_second_answer_is_refused(product):
    task = give_task(product)
    officer, governor = browser_of(product, AGENCY), browser_of(product, GOVERNOR)
    url, request = f"/conversations/{task.id}/time-request", {"cause": "disaster", "text": "At the flood"}
    early = officer.post(url, {**request, **until(dt.date(2026, 3, 4))})
    assert early.status_code == 422
    assert "At the flood" in early.text
    assert html.fromstring(early.text).xpath("//*[contains(@class, 'has-error')]//*[starts-with(@name, 'until')]")
    assert officer.post(url, {**request, **until(dt.date(2026, 3, 20))}).status_code == 303
    above = browser_of(product, NESDC).get(deadline_url(product, task)).text
    assert 'data-cause="disaster"' in above
    assert "At the flood" not in above
    assert product.holder(AGENCY).name in governor.get("/notifications", follow_redirects=True).text

    (give,) = html.fromstring(follow_notification(product, GOVERNOR).text).xpath("//*[@data-time-request]//form")
    page = governor.post(give.action, dict(give.form_values()), follow_redirects=True)

    assert 'data-note="grant"' in page.text
    for action in (give.action, f"/conversations/{task.id}/decline"):
        assert browser_of(product, HEAD).post(action, dict(give.form_values())).status_code == 409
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
    too_long = officer.post(url, {"text": "a" * 5001, "attachment": (io.BytesIO(PDF), "a.pdf")})

    assert (bad_file.status_code, too_long.status_code) == (422, 422)
    assert "My words" in bad_file.text
    assert "attachment:kept" in too_long.text
    assert html.fromstring(too_long.text).xpath("//textarea[@aria-invalid]")


def test_a_comment_is_not_sent_without_a_file_that_another_key_signed(product):
    officer, url = browser_of(product, AGENCY), f"/conversations/{give_task(product).id}/comment"
    values = {"text": "My words", "attachment:kept": "signed.before"}

    refused = officer.post(url, values)

    assert (refused.status_code, "My words" in refused.text) == (422, True)
    assert officer.post(url, values | {"attachment": (io.BytesIO(PDF), "a.pdf")}).status_code == 303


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
    for day in (dt.date(2026, 3, 20), dt.date(2026, 3, 25)):
        assert f"{url}/time-request" in officer.get(url).text
        assert officer.get(f"{url}/time-request").status_code == 200
        assert officer.post(f"{url}/time-request", {"cause": "staff", **until(day)}).status_code == 303
    (request,) = html.fromstring(governor.get(f"{url}/decline").text).xpath("//input[@name='request_id']/@value")

    assert governor.post(f"{url}/decline", {"request_id": request, "text": "We meet on Monday"}).status_code == 303
    assert governor.get(f"{url}/decline").status_code == 303
    assert "We meet on Monday" in officer.get(url).text


def test_every_kind_of_note_has_a_notification_and_an_email(product):
    task = give_task(product)
    kinds = set()

    def send(writer, reader, sentence, command, *arguments):
        note = act(product, writer, command, *arguments, "Private words")
        person = product.holder(reader).actor.id
        subjects = {}
        for language in ("en", "th"):
            with product.app.test_request_context(), product.engine.reading() as read:
                message = list_notifications(read.session, person)[0]
                parcel = Parcel(
                    id=1,
                    key=uuid.UUID(int=1),
                    person=person,
                    channel=Channel.EMAIL,
                    language=language,
                    digest=False,
                    attempts=1,
                    since=read.now,
                    until=read.now,
                    messages=(message,),
                )
                email = render_parcel(read, parcel)
            subjects[language] = email.subject
        assert message.facts["note_id"] == note
        assert sentence in subjects["en"]
        page = browser_of(product, reader).get("/notifications", follow_redirects=True)
        assert subjects["th"] in html.fromstring(page.text).text_content()
        kinds.add(message.facts["how"])
        return note

    send(PLANNER, AGENCY, "has written", add_comment, task.id)
    question = send(AGENCY, HEAD, "has a question", ask_colleague, task.id, product.holder(HEAD).actor.id)
    send(HEAD, AGENCY, "has answered", answer_question, question)
    send(AGENCY, PLANNER, "has written", request_time, task.id, None, Cause.STAFF)
    request = send(AGENCY, HEAD, "asks for time until Friday 20", request_time, task.id, LATER, Cause.STAFF)
    send(HEAD, AGENCY, "has declined", decline_time, task.id, request)
    send(HEAD, AGENCY, "has given time until Friday 20", grant_time, task.id, LATER)
    assert kinds == set(NoteKind) - {NoteKind.RETURN_REQUEST, NoteKind.RETURN}  # test_taking_back.py has these.


@pytest.mark.parametrize("kind", ["comment", "question"])
def test_a_withdrawn_note_keeps_its_place_but_hides_its_text_and_file(product, kind):
    text = f"Misdirected-{kind}"  # Both cases share the reader's inbox.
    url = f"/conversations/{give_task(product).id}"
    author, reader = browser_of(product, AGENCY), browser_of(product, HEAD)
    values = {"colleague": product.holder(HEAD).actor.id, "text": text}
    author.post(f"{url}/{kind}", {**values, "attachment": (io.BytesIO(PDF), f"{text}.pdf")})
    withdraw, file = html.fromstring(author.get(url).text).xpath("//*[@data-note]//a/@href")
    note = file.partition("/files")[0]
    assert withdraw not in reader.get(url).text
    assert reader.post(withdraw, {"reason": "Not mine"}).status_code == 403
    assert "data-consequences" in author.get(withdraw).text

    assert author.post(withdraw, {"reason": "Wrong file"}).status_code == 303

    for page in (reader.get(url), reader.get(note, follow_redirects=True)):
        assert "Wrong file" in page.text
        assert text not in page.text
    assert text not in reader.get("/", follow_redirects=True).text + reader.get(withdraw).text
    assert reader.get(file).status_code == 404
    assert "data-refusal" in author.get(withdraw).text
    if kind == "question":
        assert reader.post(note, {"text": "An answer"}).status_code == 409
    author.post(f"{url}/{kind}", {**values, "attachment": (io.BytesIO(PDF), f"{text}.pdf")})
    assert text in reader.get(url).text


def test_a_colleague_who_withdraws_an_answer_can_answer_again(product):
    url = f"/conversations/{give_task(product).id}"
    author, colleague = browser_of(product, AGENCY), browser_of(product, HEAD)
    author.post(f"{url}/question", {"colleague": product.holder(HEAD).actor.id, "text": "Which year?"})
    withdraw = html.fromstring(author.get(url).text).xpath("//*[@data-note]//a/@href")[0]
    note = f"/notes/{withdraw.rpartition('/')[2]}"
    for wrong in ("Use-2565", "Use-2566"):
        assert colleague.post(note, {"text": wrong}).status_code == 303
        (withdraw,) = html.fromstring(colleague.get(note).text).xpath("//*[@class='note-reply']//a/@href")
        colleague.post(withdraw, {"reason": "Wrong year"})
        assert 'name="text"' in colleague.get(note).text

    assert colleague.post(note, {"text": "Use-2567"}).status_code == 303

    assert colleague.post(note, {"text": "Use-2568"}).status_code == 409
    replies = html.fromstring(author.get(url).text).xpath("//*[@data-note='question']//*[@class='note-reply']")
    assert ["Use-" in reply.text_content() for reply in replies] == [False, False, True]


def delivery_states(product, note):
    states = select(Delivery.state).join(Notification, Notification.id == Delivery.notification_id)
    with product.engine.reading() as read:
        return set(read.session.scalars(states.where(Notification.key == f"note:{note}")))


def test_a_replaced_request_is_not_sent_and_its_answer_leads_to_the_new_one(product, monkeypatch):
    email = SimpleNamespace(channel=Channel.EMAIL, digest=False, at=product.clock.now())  # Demo staff have no address.
    monkeypatch.setattr("saanphaen.workflows.notifications.messages.schedule_deliveries", lambda *_, **__: [email])
    task = give_task(product)
    url, head = f"/conversations/{task.id}", browser_of(product, HEAD)
    old = act(product, AGENCY, request_time, task.id, LATER, Cause.STAFF, "Two are ill")
    assert "Two are ill" in browser_of(product, AGENCY).get(f"{url}/time-request").text
    new = act(product, AGENCY, request_time, task.id, dt.date(2026, 3, 25), Cause.STAFF)
    assert (delivery_states(product, old), delivery_states(product, new)) == ({"dropped"}, {"waiting"})

    page = head.post(f"{url}/time", {"request_id": old, **until(LATER), "text": "My words"})

    assert page.status_code == 409
    assert "My words" in page.text
    assert set(html.fromstring(page.text).xpath("//input[@name='request_id']/@value")) == {str(new)}
    act(product, HEAD, decline_time, task.id, new)
    assert delivery_states(product, new) == {"dropped"}


def test_a_cycle_date_says_why_it_needs_an_order_which_starts_with_the_requested_date(product):
    task = product.task(f"{product.open_cycle(['TH-52'])}/TH-52", "work_plan")
    url = f"/conversations/{task.id}"
    act(product, PLANNER, request_time, task.id, LATER, Cause.STAFF)

    for position, path in ((PLANNER, f"{url}/time-request"), (GOVERNOR, url)):
        assert 'data-order-reason="cycle_date"' in browser_of(product, position).get(path).text
    order = html.fromstring(browser_of(product, NESDC).get(f"{url}/time", follow_redirects=True).text)
    assert order.xpath("//input[@name='v:due:day']/@value") == ["20"]


def test_an_escalation_policy_folds_the_roles_that_are_not_chosen(product):
    page = html.fromstring(browser_of(product, "system_admin@TH").get("/escalation-policies/default").text)
    roles = page.xpath("//input[starts-with(@value, 'role:')]")

    assert "role:deputy_governor" in {role.get("value") for role in roles}
    assert all(role.checked != bool(role.xpath("../parent::details[not(@open)]")) for role in roles)


def test_the_pages_say_which_day_applies_and_that_a_requested_day_has_passed(product, monkeypatch):
    task = give_task(product)
    governor = browser_of(product, GOVERNOR)
    monday = dt.date(2026, 3, 23)
    asked = browser_of(product, AGENCY).post(
        f"/conversations/{task.id}/time-request",
        {"cause": "disaster", **until(dt.date(2026, 3, 21))},
        follow_redirects=True,
    )
    offered = governor.get(deadline_url(product, task)).text
    with monkeypatch.context() as later:
        later.setattr(TaskThread, "has_passed", lambda _thread, day: day == monday)
        passed = governor.get(deadline_url(product, task)).text
    given = governor.post(f"/conversations/{task.id}/time", until(dt.date(2026, 3, 28)), follow_redirects=True)

    assert "ไม่ใช่วันทำการ จึงใช้วันจันทร์ที่ 23 มีนาคม" in asked.text
    assert "ขยายเวลาให้ถึงวันจันทร์ที่ 23 มีนาคม" in offered
    assert ("ขยายเวลาให้ถึงวันจันทร์" in passed, "ที่ขอขยายเวลาไว้ผ่านไปแล้ว" in passed) == (False, True)
    assert "ไม่ใช่วันทำการ จึงใช้วันจันทร์ที่ 30 มีนาคม" in given.text
