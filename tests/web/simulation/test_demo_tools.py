"""The demo's clock and mailbox work, and a real installation has neither."""

from __future__ import annotations

import datetime as dt
import re
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import lxml.html
import pytest
from sqlalchemy import select, update

from saanphaen.web.cli.context import open_installation, read_settings
from saanphaen.web.cli.demo_processes import StallDetector
from saanphaen.web.cli.serve.application import make_application
from saanphaen.web.core.config.settings import Settings, SettingsError
from saanphaen.web.core.outbound.smtp import read_address, send
from saanphaen.web.simulation.demo.people import PLANNER
from saanphaen.web.simulation.demo.views import PAGE_SIZE
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.simulation.demo.marker import DemoRefused
from saanphaen.workflows.simulation.replay.people import office_holder
from tests.support.simulation.demo import demo_app
from tests.support.web import new_browser


@pytest.fixture
def app(tmp_path_factory):
    with demo_app(tmp_path_factory) as app:
        yield app


@pytest.fixture
def parts(app):
    return app.extensions["saanphaen"]


@pytest.fixture
def visitor(app):
    browser = new_browser(app)
    browser.post("/demo/switch", {"person": PLANNER, "language": "en"})
    return browser


def emails(browser, page=1):
    return lxml.html.fromstring(browser.get(f"/demo/mailbox?page={page}").text).xpath("//*[@class='demo-emails']//a")


def open_email(browser, listed):
    (email,) = lxml.html.fromstring(browser.get(listed.get("href")).text).find_class("demo-email")
    return email


def follow_first_link(browser, email):
    link = {**dict(email.forms[0].fields), "next": email.xpath(".//button/@value")[0]}
    return browser.post("/demo/switch", link, follow_redirects=True)


def test_the_sample_import_asks_for_its_unit_of_money(app, parts):
    browser = new_browser(app)
    planner = office_holder(parts.engine, "province_strategy@TH-58", parts.engine.clock.now())
    browser.post("/demo/switch", {"person": planner.actor.id, "language": "en"})

    (question,) = lxml.html.fromstring(browser.get("/imports/1").text).xpath("//*[@data-account-question]")

    assert question.xpath(".//*[starts-with(@name, 'account:money_unit')]")
    assert "12,500,000 baht" in question.text_content()


def test_the_manual_and_the_start_page_have_the_same_tour(visitor):
    manual = (Path(__file__).parents[3] / "docs/simulation/demo.md").read_text("utf-8")
    titles = lxml.html.fromstring(visitor.get("/sign-in").text).xpath("//button[@data-tour-stop]/text()")
    table = manual.partition("| Stop |")[2].partition("\n\n")[0]

    assert [title.strip() for title in titles[3:]] == re.findall(r"(?m)^\| (\w.*?) \|", table)
    assert [title.strip() for title in titles[:3]] == re.findall(r"(?m)^### \d+\. (.+)$", manual)


def test_the_start_page_uses_the_browsers_language_until_the_visitor_chooses(app, visitor):
    def language(browser, accepted):
        return lxml.html.fromstring(browser.get("/sign-in", headers={"Accept-Language": accepted}).text).get("lang")

    expected = {"en-GB,th;q=0.5": "en", "th-TH,en;q=0.8": "th", "de,th;q=0.5": "th", "fr": "en", "": "th"}

    assert {accepted: language(app.test_client(), accepted) for accepted in expected} == expected
    assert language(visitor, "th") == "en"


def test_the_page_of_components_shows_every_tone(visitor):
    page = lxml.html.fromstring(visitor.get("/demo/components").text)

    assert {chip.text_content() for chip in page.find_class("chip")} >= {"active", "due", "late", "done", "neutral"}


def test_the_inbox_offers_no_new_case_where_nothing_can_be_started(visitor):
    assert "Start a new case" not in visitor.get("/tasks").text


def set_demo_environment(monkeypatch, url, folder):
    for name, value in {"SETTINGS": "", "DEMO": "1", "DATABASE_URL": url, "DATA_DIR": str(folder)}.items():
        monkeypatch.setenv(f"SAANPHAEN_{name}", value)


@pytest.mark.parametrize("hours", [0, 34.5, 62], ids=["saturday-night", "monday-opening", "tuesday-noon"])
def test_one_click_delivers_an_escalation_whose_link_opens_the_deadline(app, parts, hours):
    parts.engine.clock.advance(dt.timedelta(hours=hours))
    browser = new_browser(app)

    browser.post("/demo/clock", {"to": "escalation", "language": "en"})

    shown = emails(browser)
    assert "Escalated to a superior" in shown[0].text_content()
    assert "1 working day" in shown[0].text_content()
    with parts.engine.reading() as read:
        assert len(set(read.session.scalars(select(Delivery.parcel).filter_by(state="sent")))) == len(shown)
    assert browser.get("/tasks").status_code == 303, "rendering emails signs nobody in"
    for email in [email for email in shown if email.find_class("chip-late")]:
        assert follow_first_link(browser, open_email(browser, email)).request.path.startswith("/deadlines/")


def test_an_escalation_of_work_outside_a_plan_opens_the_late_work(app, parts):
    with parts.engine.unit_of_work() as uow:
        uow.session.execute(
            update(TaskDeadline).where(TaskDeadline.process_id != "committee-meeting").values(next_at=None)
        )
    browser = new_browser(app)
    browser.post("/demo/clock", {"to": "escalation", "language": "en"})

    page = follow_first_link(browser, open_email(browser, emails(browser)[0]))

    assert page.request.path.startswith("/deadlines/")
    assert "Issue the notice" in page.text


def test_a_jump_keeps_the_visitor_signed_in_and_a_new_worker_has_the_same_time(visitor, parts, monkeypatch):
    visitor.post("/demo/clock", {"to": "day"})

    assert visitor.get("/tasks").status_code == 200
    set_demo_environment(monkeypatch, parts.settings.database_url, parts.settings.data_dir)
    with open_installation() as worker:
        assert f"{worker.clock.now().astimezone(BANGKOK):%F %H}" == "2026-10-05 09"


def test_without_a_deadline_to_escalate_the_page_says_so(visitor, parts):
    with parts.engine.unit_of_work() as uow:
        uow.session.execute(update(TaskDeadline).values(next_at=None))

    assert "No deadline is about" in visitor.post("/demo/clock", {"to": "escalation"}, follow_redirects=True).text


def test_the_last_chosen_language_follows_the_visitor(visitor):
    for language in ("th", "en"):
        visitor.post("/preferences/language", {"language": language})
        for person in ("demo-th50-agency", PLANNER):
            assert (
                f'<html lang="{language}"'
                in visitor.post("/demo/switch", {"person": person}, follow_redirects=True).text
            )


def test_a_configured_mail_server_is_still_used(sqlite_url, tmp_path, monkeypatch):
    set_demo_environment(monkeypatch, sqlite_url, tmp_path)
    monkeypatch.setenv("SAANPHAEN_SMTP_URL", "smtp://mail.invalid")
    monkeypatch.setenv("SAANPHAEN_MAIL_FROM", "plans@mail.invalid")

    assert read_settings().smtp_url == "smtp://mail.invalid"


def test_the_mailbox_shows_emails_as_text_a_page_at_a_time(visitor, parts, monkeypatch):
    set_demo_environment(monkeypatch, parts.settings.database_url, parts.settings.data_dir)
    monkeypatch.setattr(
        "saanphaen.web.core.outbound.smtp.connection._dial", lambda *_: pytest.fail("the demo opened a connection")
    )
    server, text = (
        read_address(read_settings().smtp_url),
        "<b>x</b> https://other.example/tasks http://127.0.0.1:9/p/TH-50",
    )

    for _ in range(PAGE_SIZE + 1):
        send(server, sender="a@demo.example", receivers=["b@demo.example"], subject="<b>ก</b>", text=text)

    (listed,) = emails(visitor, page=2)
    oldest = open_email(visitor, listed)
    assert "<b>ก</b>" in oldest.text_content()
    assert not oldest.xpath(".//b")
    assert oldest.xpath(".//a/@href") == ["/p/TH-50"]
    assert "Read the conversation" in visitor.get("/demo/mailbox?email=gone").text, "the tour's story comes first"


def test_the_tools_refuse_bad_requests_and_other_machines(visitor):
    elsewhere = {"environ_overrides": {"REMOTE_ADDR": "192.0.2.1"}}

    assert visitor.post("/demo/clock", {"to": "yesterday"}).status_code == 400
    assert visitor.client.post("/demo/clock", data={"to": "day"}).status_code == 400
    assert visitor.post("/demo/clock", {"to": "day"}, **elsewhere).status_code == 404
    assert visitor.get("/demo/mailbox", **elsewhere).status_code == 404
    assert "/demo/" not in visitor.get("/sign-in", **elsewhere).text
    assert [emails(visitor, page) for page in (1, "x", -1, 10**30)] == [[]] * 4


def test_a_real_installation_has_no_demo_tools(sqlite_url, tmp_path, monkeypatch):
    settings = Settings(database_url=sqlite_url, data_dir=tmp_path, secret_key="k" * 40)
    app = make_application(settings)
    with closing(app.extensions["saanphaen"].engine):
        browser = new_browser(app)
        assert "demo" not in app.blueprints
        assert "/demo/" not in browser.get("/sign-in").text + browser.get("/sign-out").text
        assert browser.get("/demo/mailbox").status_code == 404
        assert browser.post("/demo/clock", {"to": "day"}).status_code == 404
        assert browser.post("/demo/switch", {"person": PLANNER}).status_code == 404

    with pytest.raises(SettingsError, match="SAANPHAEN_SMTP_URL: expected smtp"):
        Settings.from_env({"SAANPHAEN_SMTP_URL": settings.with_demo_mailbox().smtp_url})
    with pytest.raises(DemoRefused):
        make_application(replace(settings, demo=True))
    set_demo_environment(monkeypatch, sqlite_url, tmp_path)
    with pytest.raises(DemoRefused), open_installation():  # as the worker and the other commands open it
        pass


def test_a_slow_start_is_awaited_and_a_hanging_one_is_not():
    detector = StallDetector(0)

    assert not any(detector.is_stalled(second, used=second / 50) for second in range(601))
    assert detector.is_stalled(661, used=12.1)
