"""Citizens, invitees and offices get their answers alike, and a planner can correct a published answer."""

import re
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import NotAuthorized, downgrade, open_database, upgrade
from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.notifications.delivery.channels import transports_of
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.web.public.worker import Teller
from saanphaen.workflows.install import search_indexer
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.organization.models import Person, Unit
from saanphaen.workflows.participation.documents.opinion_answers import build_answers_annex
from saanphaen.workflows.participation.invitations import issuing, replies
from saanphaen.workflows.participation.invitations.queries import get_invitee
from saanphaen.workflows.participation.opinions import contacts
from saanphaen.workflows.participation.opinions.answers import agency_tasks, groups
from saanphaen.workflows.participation.opinions.answers.groups import GroupAnswer
from saanphaen.workflows.participation.opinions.answers.lost_effects import list_lost_effects
from saanphaen.workflows.participation.opinions.answers.redaction import redact_phrase
from saanphaen.workflows.participation.opinions.intake import moderation, public_text
from saanphaen.workflows.participation.opinions.models import AnswerCorrection, Contact
from saanphaen.workflows.participation.opinions.process.closing import publish_later
from saanphaen.workflows.participation.opinions.process.corrections import (
    AnswerNotPublished,
    CorrectedAnswer,
    NewTopic,
    correct_answer,
    move_published_opinions,
)
from saanphaen.workflows.plans.editions.lifecycle import get_edition
from saanphaen.workflows.plans.models import Invitation, Observation, Opinion, OpinionGroup
from saanphaen.workflows.plans.models.opinion import NOT_SHOWN
from saanphaen.workflows.plans.queries.consultation_opinions import NOT_RELEASED
from saanphaen.workflows.plans.queries.remarks import remarks_of_unit
from saanphaen.workflows.plans.states import Disposition
from tests.support.budget.promises import BEFORE, promise, resolve, set_budget
from tests.support.pages.edit_forms import OpenForm
from tests.support.participation.invitations import links_of, planner
from tests.support.participation.opinion_pages import DESK
from tests.support.participation.opinions import (
    enter_opinions,
    group_opinions,
    open_hearing,
    round_transaction,
    write_draft,
)
from tests.support.participation.plan_page_crawl import pages_about
from tests.support.participation.public_client import PAGES, post, public_page_text, rows, send_public_opinion
from tests.support.plans.drafting import LAMPANG
from tests.support.product import Product

SITE = "https://plan.example.go.th"
SMOKE, WRONG, RIGHT = "ควันจากการเผาไร่เข้าหมู่บ้าน", "ชลประทานจะสำรวจฝาย", "จังหวัดจะตั้งจุดเฝ้าระวังการเผา"
CORRECTED_ON = "แก้ไขคำตอบนี้เมื่อวันที่"
CHAMBER = "business@TH-52-CHAMBER"


@pytest.fixture
def hearing(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        yield product


@pytest.fixture
def mailing(database_url, tmp_path, mail_server):
    mail_server.empty()
    mail = {"smtp_url": mail_server.url, "mail_from": "plan@example.go.th", "site_url": SITE}
    with closing(open_hearing(database_url, tmp_path, **mail)) as product:
        yield product


def all_opinions(product):
    return [opinion_id for (opinion_id,) in rows(product, Opinion.id)]


def publish(product):
    product.clock.advance(days=11)
    product.act(LAMPANG, "hold_meeting", {"held_on": product.day(), "summary": "สรุป"})
    product.act(LAMPANG, "answer")
    product.act(LAMPANG, "publish_answers", {}, "publish")
    product.clock.advance(hours=1)


def correct(product, group, reason=RIGHT, disposition=Disposition.NOTED):
    with round_transaction(product) as (uow, round_):
        return correct_answer(uow, round_, group, CorrectedAnswer(GroupAnswer(disposition, reason)))


def comment_as_invitee(product, text, email=""):
    with round_transaction(product) as (uow, round_):
        invitation = issuing.add_invitee(uow, round_, f"กลุ่มเกษตรกรสมมติ {email}", "civil")
        if email:
            issuing.send_link(uow, round_, invitation, email)
    link = links_of(product)[-1]
    assert post(product, link, {"text": text, "comment": "1"}).status_code == 303
    return link, invitation


def comment_as_office(product, text):
    (task,) = (task for task in product.engine.tasks(business_key=LAMPANG) if CHAMBER in task.candidate_groups)
    actor = product.holder(CHAMBER).actor
    product.engine.complete(task.id, {"opinions": [{"text": text}]}, actor)
    with product.engine.unit_of_work() as uow:
        uow.session.get_one(Person, actor.id).email = "office@example.com"
    return f"/tasks/{task.id}"


def office_browser(product):
    actor = product.holder(CHAMBER).actor
    return product.browser(actor.id, actor.capacity)


def emails_by_receiver(product, server):
    """Run the senders twice after a week, and return and forget the texts that arrived."""
    settings = product.app.extensions[EXTENSION].settings
    product.clock.advance(days=7)
    for _repeat in range(2):
        Teller(product.engine, settings, lambda: product.app).send_due()
        Courier(product.engine, transports_of(settings), lambda: product.app, site=SITE).deliver(Channel.EMAIL)
    texts = {}
    for message in server.messages():
        texts.setdefault(message["To"].addresses[0].username, []).append(message.get_body(("plain",)).get_content())
    server.empty()
    return texts


@pytest.mark.both_databases
def test_each_kind_of_participant_gets_one_answer_and_one_correction(mailing, mail_server):
    receipt = send_public_opinion(mailing, SMOKE, {"email": "citizen@example.com"})
    link, _invitation = comment_as_invitee(mailing, "ขอแก้ปัญหาควัน", "invitee@example.com")
    post(mailing, link, {"text": "ขอรถดับไฟป่า", "comment": "1"})
    task = comment_as_office(mailing, "ควันกระทบการท่องเที่ยว")
    group = group_opinions(mailing, "ฝาย", all_opinions(mailing), "declined", WRONG)
    assert WRONG not in public_page_text(mailing, link)
    assert emails_by_receiver(mailing, mail_server) == {}
    publish(mailing)

    answers = emails_by_receiver(mailing, mail_server)
    assert public_page_text(mailing, link).count(WRONG) == 2
    assert [correct(mailing, group), correct(mailing, group)] == [True, False]
    corrections = emails_by_receiver(mailing, mail_server)

    for emails, is_correction in ((answers, False), (corrections, True)):
        (to_citizen,), (to_invitee,), (to_office,) = (emails[name] for name in ("citizen", "invitee", "office"))
        assert SITE + receipt in to_citizen
        assert SITE + link in to_invitee
        assert "ความเห็นของท่าน" in to_office
        assert ["แก้ไขคำตอบ" in text for text in (to_citizen, to_invitee, to_office)] == [is_correction] * 3
    for page in (receipt, link, f"{PAGES}/report/{group}"):
        assert re.search(f"{CORRECTED_ON}.+{RIGHT}.+{WRONG}", public_page_text(mailing, page))
    assert re.search(f"{RIGHT}.+{CORRECTED_ON}", office_browser(mailing).get(task).text, re.DOTALL)
    assert RIGHT in mailing.app.test_client().get(f"{PAGES}/report.csv").text


def test_an_invitee_is_answered_after_the_link_has_expired_but_never_gets_a_replaced_link(mailing, mail_server):
    link, _invitation = comment_as_invitee(mailing, SMOKE, "late@example.com")
    _old_link, replaced = comment_as_invitee(mailing, "ขอถนน", "wrong@example.com")
    _link, removed = comment_as_invitee(mailing, "ขอประปา", "removed@example.com")
    withheld, _invitation = comment_as_invitee(mailing, "ขายปุ๋ย", "withheld@example.com")
    with round_transaction(mailing) as (uow, round_):
        issuing.reissue_link(uow, round_, replaced)
        issuing.send_link(uow, round_, removed, "")
        moderation.withhold(
            uow, round_, [uow.session.scalar(select(Opinion.id).filter_by(text="ขายปุ๋ย"))], "spam", "ขาย"
        )
    group_opinions(mailing, "ควัน", all_opinions(mailing), "declined", RIGHT)
    mailing.clock.advance(days=11)
    mailing.act(LAMPANG, "hold_meeting", {"held_on": mailing.day(), "summary": "สรุป"})
    mailing.clock.advance(days=60)
    parts = mailing.app.extensions[EXTENSION]
    purge_expired(mailing.engine, parts.settings, parts.files)
    mailing.act(LAMPANG, "answer")
    mailing.act(LAMPANG, "publish_answers", {}, "publish")

    emails = emails_by_receiver(mailing, mail_server)

    has_link = {name: "/p/i/" in emails[name][0] for name in ("late", "wrong", "withheld", "removed") if name in emails}
    assert has_link == {"late": True, "wrong": False, "withheld": True}
    assert RIGHT in public_page_text(mailing, link)
    assert "โฆษณา" in public_page_text(mailing, withheld)
    assert post(mailing, link, {"text": "ขออีกเรื่อง", "comment": "1"}).status_code == 422
    assert mailing.app.test_client().get(links_of(mailing)[0]).status_code == 404
    assert len(all_opinions(mailing)) == 4


def test_an_office_that_comments_through_its_link_is_told_once(mailing, mail_server):
    comment_as_office(mailing, "ควันกระทบการท่องเที่ยว")
    with round_transaction(mailing) as (uow, round_):
        chamber = uow.session.scalar(select(Invitation.id).filter_by(unit=CHAMBER.partition("@")[2]))
        issuing.send_link(uow, round_, chamber, "link@example.com")
        replies.add_comment(uow.session, get_invitee(uow.session, round_.id, chamber), SMOKE, "", uow.now)
    group = group_opinions(mailing, "ฝาย", all_opinions(mailing), "declined", WRONG)
    publish(mailing)
    answers = emails_by_receiver(mailing, mail_server)
    correct(mailing, group)

    for emails in (answers, emails_by_receiver(mailing, mail_server)):
        assert (len(emails["office"]), "link" in emails) == (1, False)


def test_an_office_is_told_of_answers_that_are_published_after_the_round(mailing, mail_server):
    comment_as_office(mailing, SMOKE)
    group_opinions(mailing, "ควัน", all_opinions(mailing), "declined", RIGHT)
    mailing.clock.advance(days=11)
    mailing.act(LAMPANG, "hold_meeting", {"held_on": mailing.day(), "summary": "สรุป"})
    with round_transaction(mailing) as (uow, round_):
        round_.consultation.closed_at = uow.now
    with round_transaction(mailing) as (uow, round_):
        publish_later(uow, round_)

    assert len(emails_by_receiver(mailing, mail_server)["office"]) == 1


def repeat_the_upgrade(database_url):
    database = open_database(database_url)
    downgrade(database, "20270106_0610")
    upgrade(database, engine_only=False)
    database.dispose()


@pytest.mark.both_databases
def test_the_upgrade_emails_no_published_answer_but_its_correction(mailing, mail_server, database_url):
    comment_as_invitee(mailing, SMOKE, "invitee@example.com")
    group = group_opinions(mailing, "ฝาย", all_opinions(mailing), "declined", WRONG)
    publish(mailing)
    repeat_the_upgrade(database_url)

    assert "invitee" not in emails_by_receiver(mailing, mail_server)
    correct(mailing, group)
    assert len(emails_by_receiver(mailing, mail_server)["invitee"]) == 1


@pytest.mark.both_databases
def test_a_comment_from_before_the_upgrade_gets_its_email(mailing, mail_server, database_url):
    link, _invitation = comment_as_invitee(mailing, SMOKE, "invitee@example.com")
    comment_as_invitee(mailing, "ขอถนน")
    group_opinions(mailing, "ควัน", all_opinions(mailing), "declined", RIGHT)
    repeat_the_upgrade(database_url)
    assert rows(mailing, Contact.invitee_email, Contact.follows_plan) == [("invitee@example.com", False)]
    publish(mailing)

    (email,) = emails_by_receiver(mailing, mail_server)["invitee"]

    assert SITE + link in email


def test_a_correction_that_comes_while_the_answer_is_being_sent_stays_in_the_queue(mailing):
    send_public_opinion(mailing, SMOKE, {"email": "citizen@example.com"})
    group = group_opinions(mailing, "ฝาย", all_opinions(mailing), "declined", WRONG)
    publish(mailing)
    with mailing.engine.unit_of_work() as uow:
        due = contacts.lease_email(uow.session, contacts.find_due(uow.session, uow.now), uow.now, uow.now)
    correct(mailing, group)

    with mailing.engine.unit_of_work() as uow:
        contacts.record_attempt(uow.session, due, is_sent=True, retry_at=None, now=uow.now)
        assert contacts.lease_email(
            uow.session, contacts.find_due(uow.session, uow.now), uow.now, uow.now
        ).is_correction


def test_no_outside_organisation_reads_a_text_that_is_not_shown(hearing):
    link, _invitation = comment_as_invitee(hearing, "สมชายเผาไร่ทุกปี")
    comment_as_invitee(hearing, "สมหญิงขอถนนลาดยาง", "other@example.com")
    comment_as_office(hearing, "ความเห็นของหอการค้าเอง")
    office = office_browser(hearing)
    with round_transaction(hearing) as (uow, round_):
        opinions = uow.session.scalars(select(Opinion).order_by(Opinion.id)).all()
        releases = [
            public_text.TextRelease(opinion.id, public_text.text_version_of(opinion), text)
            for opinion, text in zip(opinions, ("", "ขอถนนลาดยาง", ""), strict=True)
        ]
        public_text.release_texts(uow, round_, releases)
    group = group_opinions(hearing, "ควัน", all_opinions(hearing))
    with round_transaction(hearing) as (uow, _round):
        uow.session.get_one(OpinionGroup, group).owner = CHAMBER

    pages = {address: page.text_content() for address, page in pages_about(hearing, office, LAMPANG, open_only=False)}
    for address in (f"/plans/{LAMPANG}/spoken?round=1", f"{DESK}/topics/{group}"):
        pages[address] = office.get(address).text
        assert NOT_SHOWN in pages[address]

    assert [address for address, text in pages.items() if "สมชายเผา" in text or "สมหญิงขอ" in text] == []
    assert all(text in pages[f"/plans/{LAMPANG}?tab=all"] for text in ("ขอถนนลาดยาง", "ความเห็นของหอการค้าเอง"))
    assert "สมชายเผาไร่ทุกปี" in planner(hearing).get(f"/plans/{LAMPANG}?tab=all").text
    assert "สมชายเผาไร่ทุกปี" in public_page_text(hearing, link)


def test_partners_read_a_comment_from_a_link_only_once_it_is_published(hearing):
    link, _invitation = comment_as_invitee(hearing, "ขอฝาย")
    assert post(hearing, link, {"subject": "เรื่องของสมชาย", "text": "สมชายเผาไร่ทุกปี", "comment": "1"}).status_code == 303
    office = office_browser(hearing)

    def readings():
        search_indexer(hearing.engine, str).run_due()
        pages = [page.text_content() for _address, page in pages_about(hearing, office, LAMPANG, open_only=False)]
        pages.append(office.get("/search?q=เผาไร่").text)
        return [text for text in (NOT_RELEASED, "สมชาย", "เผาไร่ทุกปี") if any(text in page for page in pages)]

    assert readings() == [NOT_RELEASED]
    with round_transaction(hearing) as (uow, round_):
        releases = [
            public_text.TextRelease(
                opinion.id, public_text.text_version_of(opinion), opinion.text.removeprefix("สมชาย")
            )
            for opinion in uow.session.scalars(select(Opinion))
        ]
        public_text.release_texts(uow, round_, releases)
    assert readings() == ["เผาไร่ทุกปี"]


def test_an_office_that_is_invited_late_is_answered_in_its_inbox(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as product:
        write_draft(product)
        product.act(LAMPANG, "draft", {"edition": 1})
        invited = [{"sector": "civil", "name": "กลุ่มเกษตรกรสมมติ"}]
        meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
        product.act(LAMPANG, "plan_meeting", meeting)
        product.act(LAMPANG, "sign_invitation", {}, "sign")
        with round_transaction(product) as (uow, round_):
            issuing.add_invitee(uow, round_, uow.session.get_one(Unit, "TH-52-CHAMBER").name_th, "business")
        post(product, links_of(product)[-1], {"text": SMOKE, "comment": "1"})
        group_opinions(product, "ควัน", all_opinions(product), "noted", RIGHT)
        publish(product)

        office = office_browser(product)
        assert RIGHT in office.get("/notifications").text
        assert SMOKE in office.get(f"/plans/{LAMPANG}/spoken?round=1").text


def test_only_a_confirmed_number_is_shown(hearing):
    receipt = send_public_opinion(hearing, SMOKE)
    task = comment_as_office(hearing, "ควันกระทบการท่องเที่ยว")
    reason = "แขวงทางหลวง ลำปาง โทร 054-265-014 ผู้แจ้งใช้ 081-234-5678"
    group = group_opinions(hearing, "ควัน", all_opinions(hearing), "passed_on", reason)
    publish(hearing)
    staff, office, visitor = planner(hearing), office_browser(hearing), hearing.app.test_client()
    public_pages = (receipt, f"{PAGES}/report", f"{PAGES}/report/{group}", f"{PAGES}/report.csv")

    def readings():
        texts = [*(visitor.get(page).text for page in public_pages), office.get(task).text]
        texts.append(staff.get(f"{DESK}/export?format=csv").text)
        return {("แขวงทางหลวง ลำปาง โทร 054-265-014" in text, "081-234-5678" in text) for text in texts}

    def form():
        return OpenForm(staff, f"{DESK}/topics/{group}", containing="/phones")

    assert readings() == {(False, False)}
    older = form()
    assert form().send({"office_phones": ["054-265-014"]}).status_code == 303
    older.send()
    assert readings() == {(True, False)}
    assert form().send({"office_phones": None}).status_code == 303
    assert readings() == {(False, False)}


def test_the_planner_is_asked_about_a_number_in_an_offices_answer(hearing):
    group = group_opinions(hearing, "ควัน", enter_opinions(hearing, SMOKE))
    with round_transaction(hearing) as (uow, round_):
        agency_tasks.assign_group(uow, round_, group, position=CHAMBER, due=hearing.day(3))
    with round_transaction(hearing, CHAMBER) as (uow, round_):
        groups.answer_group(uow, round_, group, GroupAnswer(Disposition.NOTED, "สอบถามได้ที่ 054-265-014"))
    staff, question = planner(hearing), "หมายเลขโทรศัพท์ที่ยังปิดบังไว้"

    assert question in staff.get(DESK).text
    OpenForm(staff, f"{DESK}/topics/{group}", containing="/phones").send({"office_phones": ["054-265-014"]})
    assert question not in staff.get(DESK).text


def test_a_repeat_or_a_colleagues_correction_does_no_harm(hearing):
    group = group_opinions(hearing, "ฝาย", enter_opinions(hearing, SMOKE), "declined", WRONG)
    with pytest.raises(AnswerNotPublished):
        correct(hearing, group)
    publish(hearing)
    first, same, other = (OpenForm(planner(hearing), f"{DESK}/topics/{group}/correction", "reason") for _ in range(3))

    assert first.send({"reason": " "}).status_code == 422
    assert [first.send({"reason": RIGHT}).status_code for _repeat in range(2)] == [303, 303]
    same.send({"reason": RIGHT})
    conflict = other.send({"reason": "จังหวัดจะแจกหน้ากาก"})

    assert (conflict.status_code, RIGHT in conflict.text, "จังหวัดจะแจกหน้ากาก" in conflict.text) == (409, True, True)
    assert (rows(hearing, Opinion.reason), rows(hearing, AnswerCorrection.reason)) == ([(RIGHT,)], [(WRONG,)])
    with pytest.raises(NotAuthorized), round_transaction(hearing, CHAMBER) as (uow, round_):
        correct_answer(uow, round_, group, CorrectedAnswer(GroupAnswer(Disposition.NOTED, WRONG)))
    with round_transaction(hearing) as (uow, round_):
        redact_phrase(uow, round_, group, "ชลประทาน")
    assert "ชลประทาน" not in public_page_text(hearing, f"{PAGES}/report/{group}")


def test_an_opinion_moves_to_a_new_or_a_published_topic(hearing):
    smoke, weir = (send_public_opinion(hearing, text) for text in (SMOKE, "ขอซ่อมฝาย"))
    group = group_opinions(hearing, "ฝาย", all_opinions(hearing), "declined", WRONG)
    publish(hearing)
    staff = planner(hearing)

    def move_form(topic):
        page = html.fromstring(staff.get(f"{DESK}/topics/{topic}").text)
        return OpenForm(staff, page.xpath("//a[contains(@href, '/move')]/@href")[0], "into")

    first, late = move_form(group), move_form(group)
    new_topic = {"into": "new", "topic": "ควัน", "disposition": "noted", "reason": RIGHT}
    taken = first.send(new_topic | {"topic": "ฝาย"})
    assert (taken.status_code, RIGHT in taken.text) == (422, True)
    moved = first.send(new_topic)
    assert (moved.status_code, late.send(new_topic | {"topic": "หมอกควัน"}).status_code) == (303, 409)

    assert re.search(f"{CORRECTED_ON}.+{RIGHT}.+“ฝาย”.+{WRONG}", public_page_text(hearing, smoke))
    assert CORRECTED_ON not in public_page_text(hearing, weir)
    assert public_page_text(hearing, f"{PAGES}/report").count("แก้ไขการจัดความเห็น") == 2
    assert move_form(moved.location.rpartition("/")[2]).send({"into": str(group)}).status_code == 303
    assert rows(hearing, Opinion.group_id, Opinion.reason) == [(group, WRONG)] * 2


def test_a_correction_that_accepts_needs_an_effect(hearing):
    receipt = send_public_opinion(hearing, SMOKE)
    group = group_opinions(hearing, "ควัน", all_opinions(hearing), "declined", WRONG)
    publish(hearing)
    form = OpenForm(planner(hearing), f"{DESK}/topics/{group}/correction", "reason")
    accepted = {"disposition": "accepted", "reason": RIGHT}

    assert form.send(accepted).status_code == 422
    assert form.send(accepted | {"effect": "observation", "effect_text": "ตั้งงบในปีถัดไป"}).status_code == 303

    assert "ตั้งงบในปีถัดไป" in public_page_text(hearing, receipt)
    assert rows(hearing, Observation.text) == [("ควัน: ตั้งงบในปีถัดไป",)]
    for disposition, states in ((Disposition.DECLINED, []), (Disposition.ACCEPTED, ["open"])):
        correct(hearing, group, RIGHT, disposition)
        with hearing.engine.reading() as read:
            assert [remark.state for remark in remarks_of_unit(read.session, "TH-52")] == states


def test_corrections_leave_a_sealed_editions_annex_and_end_a_promise(hearing):
    opinions = enter_opinions(hearing, "ขอเพิ่มงบฝาย", SMOKE)
    group = promise(hearing, opinions)
    resolve(hearing, "return")
    set_budget(hearing, BEFORE)

    def annex_and_losses():
        with round_transaction(hearing) as (uow, round_):
            annex = build_answers_annex(uow.session, round_.consultation, get_edition(uow.session, round_.document, 2))
            return annex, len(list_lost_effects(uow.session, round_, edition=3))

    sealed, losses = annex_and_losses()
    with round_transaction(hearing) as (uow, round_):
        topic = NewTopic("ควัน", CorrectedAnswer(GroupAnswer(Disposition.NOTED, RIGHT)))
        move_published_opinions(uow, round_, group, uow.session.get_one(Opinion, opinions[1]).digest, topic)
    correct(hearing, group, "งบประมาณไม่พอสำหรับฝาย", Disposition.DECLINED)

    assert (losses, annex_and_losses()) == (1, (sealed, 0))
