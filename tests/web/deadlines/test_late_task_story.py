"""The demo's late officer: what the inbox, the escalation and the on-time rate say about a delay."""

from __future__ import annotations

import datetime as dt
import re
import uuid
from types import SimpleNamespace

import pytest
from lxml import html
from sqlalchemy import update

from saanphaen.web.core.text.formatting import Urgency
from saanphaen.web.notifications.messages import email_rendering, escalation_texts
from saanphaen.web.notifications.messages.email_rendering import render_parcel
from saanphaen.web.notifications.messages.template_language import MessageTemplate
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.deadlines.conversation.queries import Delay
from saanphaen.workflows.deadlines.conversation.time_requests import grant_time
from saanphaen.workflows.deadlines.due_dates import OrganizationPositions
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import Parcel
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.participation.meeting_days import meeting_days
from saanphaen.workflows.simulation.replay.people import office_holder
from tests.support.simulation.demo import demo_app
from tests.support.web import new_browser

GOVERNOR = "demo-th58-governor"
NOTE = "น้ำท่วมที่อำเภอปาย"


@pytest.fixture
def app(tmp_path_factory):
    with demo_app(tmp_path_factory) as app:
        yield app


@pytest.fixture
def engine(app):
    return app.extensions["saanphaen"].engine


def read_page(app, person, url):
    browser = new_browser(app)
    browser.post("/demo/switch", {"person": person, "language": "en"})
    return html.fromstring(browser.get(url).text)


def test_an_escalation_explains_the_delay_and_quotes_the_note_only_in_emails_to_its_readers(app, engine, monkeypatch):
    engine.clock.advance(dt.timedelta(hours=62))
    engine.run_due()
    with engine.reading() as read:
        messages = list_notifications(read.session, GOVERNOR, limit=50)
    message = next(message for message in messages if message.facts.get("rung") == 1)

    def render(person=GOVERNOR, channel=Channel.EMAIL, *, digest=False):
        with app.test_request_context(), engine.reading() as read:
            parcel = Parcel(
                id=1,
                key=uuid.uuid4(),
                person=person,
                channel=channel,
                language="en",
                digest=digest,
                attempts=1,
                since=read.now,
                until=read.now,
                messages=(message,),
            )
            return render_parcel(read, parcel)

    email = render()
    headline, context, request, cause, holder, link, outlook, _why = (part.words or part.block for part in email.parts)
    officer = office_holder(engine, "agency@TH-58-AGRI", engine.clock.now()).name
    office = "Mae Hong Son Provincial Agriculture and Cooperatives Office"
    assert email.subject == f"1 working day late: Write a part of the plan – {office}"
    assert headline == f"{office} is 1 working day late with “Write a part of the plan”."
    assert email.text.startswith(headline)
    assert " ".join(html.fromstring(email.html).body.text_content().split()).startswith(headline)
    assert " · due " in context
    assert re.fullmatch(f"{re.escape(officer)} asks for time until .*Nobody has answered.", request)
    assert NOTE in cause
    assert re.match(f"The task has been with {re.escape(officer)} .* for \\d+ working days, since ", holder)
    assert (link, email.facts, "Open the request" in email.html or not email.url) == ("link", (), True)
    assert re.search("If it is still late on .*NESDC.* will be told", outlook)
    assert office in render(channel=Channel.LINE).subject
    assert NOTE in render(digest=True).text
    national = render("demo-th-nesdc")
    assert "Cause: " in national.text
    for rendered in (national, *(render(channel=channel) for channel in (Channel.LINE, Channel.PUSH, Channel.WEBHOOK))):
        assert NOTE not in repr(rendered)
    monkeypatch.setattr(escalation_texts, "partner_mask_for", lambda *_: SimpleNamespace(mask_text=lambda _: "masked"))
    assert "“masked”" in render().text
    own = MessageTemplate("Late: {{task}}", "{{sentence}}\n\n{{facts}}", "overdue_below/en/1")
    with monkeypatch.context() as patch:
        patch.setattr(email_rendering, "find_template", lambda *_: own)
        assert re.search("1 working day late.*Task: .*Status: .*asks for time", render().text, re.DOTALL)
    monkeypatch.setattr(escalation_texts, "find_delay", lambda *_: Delay(None, None))
    assert f"The task has been with {officer}" in render().text
    monkeypatch.setattr(OrganizationPositions, "holders_of", lambda *_: {})
    assert "Nobody holds this position" in render().text


def test_the_inbox_lists_what_is_asked_after_what_is_late_and_a_meeting_by_its_day(app, engine):
    late = read_page(app, "demo-th58-planner", "/tasks")
    consulting = read_page(app, "demo-th50-planner", "/tasks")

    assert late.xpath("//h2[starts-with(@id, 'group-')]/@id")[:2] == ["group-overdue", "group-asked"]
    first_asked = "string(//ul[@aria-labelledby='group-asked']/li)"
    question = late.xpath(first_asked)
    request = read_page(app, GOVERNOR, "/tasks").xpath(first_asked)
    assert "has a question" in question
    assert "Mae Hong Son" not in question
    assert "asks for more time" in request
    (meeting,) = consulting.xpath("//ul[@aria-labelledby='group-soon']/li[.//@data-meeting]/@data-task-row")
    assert engine.task(meeting).due_at > engine.clock.now() + dt.timedelta(days=14)
    assert meeting in read_page(app, "demo-th50-planner", f"/tasks?due={Urgency.SOON}").xpath("//@data-task-row")
    on_agenda = engine.tasks(business_key="FY2571-NEW/TH-51", element_id="committee_resolution")
    with engine.reading() as read:
        assert len(meeting_days(read.session, on_agenda)) == 1


def test_the_rate_counts_a_task_as_extended_only_if_it_needed_the_time(app, engine):
    (task,) = engine.tasks(element_id="write_part")
    with engine.unit_of_work(office_holder(engine, "governor@TH-58", engine.clock.now()).actor) as uow:
        grant_time(uow, task.id, day_of(task.due_at) + dt.timedelta(days=2))
    engine.clock.advance(dt.timedelta(days=7))

    for hours, is_extended in ((-1, False), (12, True)):
        with engine.unit_of_work() as uow:
            ended_at = task.due_at + dt.timedelta(hours=hours)
            uow.session.execute(
                update(TaskDeadline).filter_by(task_id=int(task.id)).values(state="met", ended_at=ended_at)
            )
        page = read_page(app, GOVERNOR, "/deadlines/rates").text_content()
        assert ("1 was met only after an extension." in page) is is_extended
