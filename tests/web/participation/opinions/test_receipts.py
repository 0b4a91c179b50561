"""A receipt lets its holder view or withdraw an opinion, and one email announces the answer."""

from __future__ import annotations

import re
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace

import pytest
from lxml import html
from sqlalchemy import update

from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.public.worker import Teller
from saanphaen.workflows.participation.opinions.intake.receipts import issue
from saanphaen.workflows.participation.opinions.models import Contact
from saanphaen.workflows.participation.opinions.process.closing import publish
from saanphaen.workflows.plans.models import Document, Opinion, OpinionGroup
from tests.support.budget.promises import BEFORE, PROMISED, explain, promise, resolve, set_budget, submit
from tests.support.environment.captured_logs import capture_logs
from tests.support.participation.opinions import enter_opinions, group_opinions, open_hearing, round_transaction
from tests.support.participation.public_client import PAGES, SAY, post, public_page_text, rows, send_public_opinion
from tests.support.servers.smtp_process import running_smtp_server

SITE, WISH, REASON = "https://plan.example.go.th", "ขอถนนเข้าบ้านป่าตาล", "ถนนสายนี้เป็นของกรมทางหลวง"


@pytest.fixture
def hearing(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        yield product


@pytest.fixture(scope="module")
def office(tmp_path_factory):
    with running_smtp_server(tmp_path_factory.mktemp("mail")) as running:
        yield running


@pytest.fixture
def mailing(database_url, tmp_path, office):
    office.empty()
    mail = {"smtp_url": office.url, "mail_from": "plan@example.go.th", "site_url": SITE}
    with closing(open_hearing(database_url, tmp_path, **mail)) as product:
        yield product


def change(product, *which, table=Opinion, **values):
    with product.engine.unit_of_work() as uow:
        uow.session.execute(update(table).where(*which).values(values))


def answer_all(product):
    group_opinions(product, "ถนน", [one for (one,) in rows(product, Opinion.id)], "passed_on", REASON)


def published(product):
    with round_transaction(product) as (uow, round_):
        publish(uow.session, round_, edition=None, actor=uow.actor, now=uow.now)


def teller(product, **other):
    return Teller(product.engine, replace(product.app.extensions[EXTENSION].settings, **other), lambda: product.app)


def left_after(product, **time):
    product.clock.advance(**time)
    parts = product.app.extensions[EXTENSION]
    purge_expired(product.engine, parts.settings, parts.files)
    return len(rows(product, Contact.opinion_id))


def test_a_code_opens_its_receipt_however_it_is_typed_and_leaves_no_trace(hearing):
    (opinion,), receipt = enter_opinions(hearing, WISH), "/p/receipt/4K70-91PX-A3TD"
    with round_transaction(hearing) as (uow, _round):
        issue(uow.session, uow.session.get(Opinion, opinion), "4K70-91PX-A3TD")

    for typed in (" ๔k๗o ๙lpx–a๓td", f"ใบรับ {SITE}{receipt}?done=correct"):
        assert post(hearing, "/p/receipt", {"code": typed}).location == receipt
    for typed in ("", "4K70-91PX-A3TE", "ก" * 9000):
        answer = post(hearing, "/p/receipt", {"code": typed})
        assert (answer.status_code, html.fromstring(answer.text).forms[0].fields["code"]) == (422, typed)
    with capture_logs() as logged:
        page = hearing.app.test_client().get(receipt)
    assert WISH in page.text.partition("<body")[2]
    assert (page.headers["Cache-Control"], page.headers["Referrer-Policy"]) == ("no-store", "no-referrer")
    assert not re.search(r"91PX|127\.0\.0\.1", str(logged))


def test_a_correction_is_neither_released_nor_answered_and_a_late_one_is_not_lost(hearing):
    receipt, facts = send_public_opinion(hearing, WISH), (Opinion.state, Opinion.public_text, Opinion.disposition)
    answer_all(hearing)
    change(hearing, public_text=WISH)

    for text, status, expected in (
        ("ก", 422, ("in", WISH, "passed_on")),
        (WISH, 303, ("in", WISH, "passed_on")),
        ("ขอถนน โทร 0812345678", 303, ("held", None, None)),
        ("ขอถนนลาดยาง", 303, ("in", None, None)),
    ):
        assert post(hearing, f"{receipt}/correct", {"text": text}).status_code == status
        assert rows(hearing, *facts) == [expected]
    hearing.clock.advance(days=11)
    late = post(hearing, f"{receipt}/correct", {"text": "ขอถนนคอนกรีต"})
    (form,) = html.fromstring(late.text).forms
    assert (late.status_code, form.action) == (409, f"{SAY}?send=1")
    assert (form.fields["text"], form.fields["next"]) == ("ขอถนนคอนกรีต", "1")
    assert rows(hearing, Opinion.text, Opinion.group_id) == [("ขอถนนลาดยาง", None)]


def test_no_correction_leads_past_the_person_and_a_threat_stays_as_evidence(hearing):
    receipts = [
        send_public_opinion(hearing, WISH, {"work_token": ""}),
        send_public_opinion(hearing, "ขายปุ๋ย"),
        send_public_opinion(hearing, "กูจะฆ่ามึง"),
    ]
    change(hearing, Opinion.text == "ขายปุ๋ย", state="withheld", ground="spam", ground_note="บันทึกภายใน")
    assert "โฆษณา" in public_page_text(hearing, receipts[1])
    assert "บันทึกภายใน" not in public_page_text(hearing, receipts[1])

    assert [post(hearing, f"{one}/correct", {"text": "ขอฝาย"}).status_code for one in receipts] == [303, 303, 409]
    assert rows(hearing, Opinion.state, Opinion.held_for) == [
        ("held", why) for why in ("no_work", "corrected", "threat")
    ]
    for one in receipts * 2:
        post(hearing, f"{one}/withdraw")
    assert rows(hearing, Opinion.state, Opinion.text) == [("withdrawn", text) for text in ("", "", "กูจะฆ่ามึง")]


def test_the_answer_shows_once_published_and_the_words_can_still_be_withdrawn(hearing):
    receipt = send_public_opinion(hearing, WISH)
    answer_all(hearing)
    change(hearing, public_text=WISH)
    assert REASON not in public_page_text(hearing, receipt)

    published(hearing)
    change(hearing, table=OpinionGroup, reply="จะซ่อมในปี 2571")

    assert all(one in public_page_text(hearing, receipt) for one in (REASON, "แขวงทางหลวง", "จะซ่อมในปี 2571"))
    assert WISH in public_page_text(hearing, f"{PAGES}/opinions")
    post(hearing, f"{receipt}/withdraw")
    assert not any(
        WISH in public_page_text(hearing, page) for page in (receipt, f"{PAGES}/opinions", f"{PAGES}/report")
    )


@pytest.mark.both_databases
def test_a_mailbox_is_told_once_without_a_word_of_the_sender_and_then_forgotten(mailing, office):
    first, second = (
        send_public_opinion(mailing, WISH, {"email": " Malee@Example.com"}),
        send_public_opinion(mailing, WISH),
    )
    assert post(mailing, f"{second}/tell", {"email": "malee@example.com\nBcc: b@example.com"}).status_code == 422
    post(mailing, f"{second}/tell", {"email": "malee@example.com"})
    send_public_opinion(mailing, WISH, {"email": "malee+again@example.com"})
    for act in ("withdraw", "forget"):
        post(mailing, f"{send_public_opinion(mailing, WISH, {'email': 'left@example.com'})}/{act}")
    send_public_opinion(mailing, "โปรโมชัน", {"email": "stranger@example.com", "work_token": ""})
    change(mailing, Opinion.state == "held", state="withheld", ground="spam")
    answer_all(mailing)
    assert "example" not in str(rows(mailing, Contact.sealed, Contact.mailbox))
    assert teller(mailing).send_due() == 0
    published(mailing)

    with ThreadPoolExecutor(2) as workers:
        assert sum(workers.map(Teller.send_due, [teller(mailing), teller(mailing)])) == 1

    (letter,) = office.messages()
    assert letter["To"] == "malee@example.com"
    assert re.findall(r"\S+/receipt/\S+", letter.get_content()) == [SITE + first, SITE + second]
    assert WISH not in letter.get_content()
    post(mailing, f"{first}/tell", {"email": "another@example.com"})
    assert (left_after(mailing, days=29), teller(mailing).send_due(), left_after(mailing, days=2)) == (4, 0, 0)


def test_the_privacy_notice_mentions_stored_addresses_after_email_is_turned_off(mailing, monkeypatch):
    def is_mentioned():
        return "อีเมล หากท่านให้ไว้" in mailing.app.test_client().get("/p/privacy").text

    receipt = send_public_opinion(mailing, WISH, {"email": "malee@example.com"})
    monkeypatch.setattr("saanphaen.web.public.opinion_form.has_mail", lambda _settings: False)
    while_stored = is_mentioned()
    post(mailing, f"{receipt}/forget")

    assert (while_stored, is_mentioned()) == (True, False)


def test_a_sender_is_emailed_once_when_an_effect_is_lost_and_once_when_it_is_restored(mailing, office):
    receipt, *_others = (
        send_public_opinion(mailing, WISH, {"email": f"{name}@example.com"}) for name in ("malee", "old", "other")
    )
    own, old, other = sorted(one for (one,) in rows(mailing, Opinion.id))
    change(mailing, Contact.opinion_id == old, table=Contact, follows_plan=False)
    group_opinions(mailing, "ถนน", [other], "declined")
    group = promise(mailing, [own, old])
    assert (teller(mailing).send_due(), left_after(mailing, days=40)) == (3, 1)

    resolve(mailing, "return")
    set_budget(mailing, BEFORE)
    explain(mailing, group, 3)
    assert teller(mailing).send_due() == 0
    submit(mailing, 3)
    assert teller(mailing).send_due() == 1
    mailing.clock.advance(days=1)
    resolve(mailing, "return")
    set_budget(mailing, PROMISED)
    submit(mailing, 4)
    assert teller(mailing).send_due() == 1
    resolve(mailing, "approve")
    assert teller(mailing).send_due() == 0

    emails = [one for one in office.messages() if SITE + receipt in one.get_content()]
    assert len({one["Message-ID"] for one in emails}) == 3
    assert sum("มีการเปลี่ยนแปลง" in one["Subject"] for one in emails) == 2
    change(mailing, table=Document, state="announced")
    assert left_after(mailing, days=1) == 0


def test_a_letter_that_could_not_leave_is_tried_again_and_one_refused_for_good_is_not(mailing, office):
    # The mail server takes no letter to the first.
    receipts = [send_public_opinion(mailing, WISH, {"email": f"{name}@example.com"}) for name in ("huge", "malee")]
    answer_all(mailing)
    published(mailing)
    without_access = teller(mailing, smtp_url=office.url.replace("//", "//nobody:wrong@"))

    assert (without_access.send_due(), without_access.send_due(), teller(mailing).send_due()) == (0, 0, 0)
    mailing.clock.advance(minutes=1)

    teller(mailing)(mailing.clock.now())  # as after a beat of the worker
    for thread in (one for one in threading.enumerate() if one.name == "teller"):
        thread.join()

    assert rows(mailing, Contact.next_at) == [(None,)] * 2
    pages = [mailing.app.test_client().get(receipt).text for receipt in receipts]
    assert ["ส่งอีเมลถึงท่านไม่ได้" in page for page in pages] == [True, False]
    assert [one["To"] for one in office.messages()] == ["malee@example.com"]
