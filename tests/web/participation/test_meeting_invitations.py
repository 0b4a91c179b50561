"""Personal links, replies, the check-in and its way into the minutes."""

from __future__ import annotations

import io
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from lxml import html
from pypdf import PdfReader

from saanphaen.engine import NotAuthorized, sqlite3
from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.core.outbound.smtp import MailUnavailable
from saanphaen.web.participation.invitations.worker import InvitationMailer
from saanphaen.web.processes.tasks.page_sections.missing_minutes import minutes_advice
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.invitations import check_in, contacts, replies
from saanphaen.workflows.participation.invitations.issuing import issue_links, send_link
from saanphaen.workflows.participation.invitations.links import find_link, scanned_code
from saanphaen.workflows.participation.invitations.models import InviteeContact, Participation, WalkIn
from saanphaen.workflows.participation.invitations.report import SectorCounts, count_by_sector, sum_sector_counts
from saanphaen.workflows.participation.opinions.rounds import Round, get_round
from saanphaen.workflows.plans.consultation import consultations
from saanphaen.workflows.plans.editions.generated_minutes import generated_minutes
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import FileRole
from tests.support.environment.captured_logs import capture_logs
from tests.support.files.letters import docx_text
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value
from tests.support.participation.invitations import (
    EMAIL,
    MEETING,
    THAI_KEYS,
    invented_invitees,
    links_of,
    open_invitations,
    planner,
)
from tests.support.participation.opinions import round_transaction
from tests.support.participation.public_client import post, rows, send_public_opinion
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import WRITERS
from tests.support.servers.smtp_process import running_smtp_server

NAMES = [one["name"] for one in invented_invitees(6)]
DOOR, WISH, CODE = f"{MEETING}/door", "ขอให้เพิ่มฝาย <b>ชะลอน้ำ</b>", "00000012345678901234567890123456"


@pytest.fixture
def product(database_url, tmp_path):
    with closing(open_invitations(database_url, tmp_path)) as opened:
        yield opened


def visit(product, link):
    return product.app.test_client().get(link)


def scan(desk, typed):
    return html.fromstring(desk.post(DOOR, {"scan_token": typed}).text).xpath("string(//@data-result)")


def present(product):
    return {key: how for key, how in rows(product, Participation.invitation_id, Participation.presence) if how}


def record_minutes(product):
    product.clock.advance(days=10)
    minutes = {"held_on": product.day(), "attendance": [{"id": 2, "status": "attended"}], "opinions": []}
    task, actor = product.task(LAMPANG, "hold_meeting").id, product.holder(WRITERS).actor
    product.engine.claim(task, actor)
    product.engine.complete(task, {**minutes, "summary": "สรุป"}, actor)


def text_of(answer):
    return [page.extract_text() for page in PdfReader(io.BytesIO(answer.data)).pages]


@pytest.mark.parametrize("keys", ["1234567890", "๑๒๓๔๕๖๗๘๙๐", "ๅ/-ภถุึคตจ", "ๅ/_ภถุึคตจ", "+๑๒๓๔ู฿๕๖๗"])
def test_a_scanned_code_is_read_in_each_keyboard_layout(keys):
    assert scanned_code(f"https://x.go.th/p/i/{CODE}\r\n".translate(str.maketrans("1234567890", keys))) == CODE
    assert scanned_code(NAMES[0] * 2) is None


def test_a_link_opens_one_invitation_and_stays_out_of_logs_caches_and_the_database(sqlite_url, tmp_path):
    with closing(open_invitations(sqlite_url, tmp_path)) as product, capture_logs() as logged:
        link = links_of(product)[0]
        page = visit(product, link)
        assert [name for name in NAMES if name in page.text] == NAMES[:1]
        assert (page.headers["Cache-Control"], page.headers["Referrer-Policy"]) == ("no-store", "no-referrer")
        assert visit(product, link.replace("/00000001", "/00000002")).status_code == 404
        assert post(product, link, {"reply": "maybe"}).status_code == 422
        assert scan(planner(product), link) == "arrived"
        with product.engine.reading() as read:
            assert find_link(read.session, link[-32:], "another key", purpose="consultation") is None
            assert find_link(read.session, link[-32:], product.app.secret_key, purpose="survey") is None
    with closing(sqlite3.connect(sqlite_url.removeprefix("sqlite:///"))) as database:
        tables = database.execute("SELECT name FROM sqlite_master WHERE type = 'table'").fetchall()
        stored = [row for (table,) in tables for row in database.execute(f'SELECT * FROM "{table}"')]
    assert logged
    assert stored
    assert link[-24:] not in f"{logged}{stored}"


@pytest.mark.both_databases
def test_an_invitee_replies_and_comments_but_cannot_check_in(product, monkeypatch):
    link, sent = links_of(product)[1], {"reply": "represented", "representative": "นางสมมติ", "text": WISH}
    replied = html.fromstring(post(product, link, sent).text)
    assert (replied.forms[0].fields["text"], rows(product, Opinion.text)) == (WISH, [])
    assert replied.xpath("//*[@data-unsent-comment]")
    assert ("represented",) in rows(product, Participation.reply)
    for _ in range(2):
        assert post(product, link, sent | {"presence": "attended", "comment": "1"}).status_code == 303
    assert rows(product, Opinion.way, Opinion.speaker, Opinion.text) == [("invited", NAMES[1], WISH)]
    assert "&lt;b&gt;" in visit(product, link).text
    post(product, DOOR, {"scan_token": link})
    with pytest.raises(NotAuthorized), round_transaction(product, "governor@TH-52") as (uow, round_):
        check_in.set_presence(uow, round_, 2, "attended")
    assert present(product) == {}

    monkeypatch.setattr(replies, "MAX_COMMENTS", 1)
    refused = post(product, link, {"comment": "1", "text": "ขอถนนอีกสาย"})
    assert (refused.status_code, "ขอถนนอีกสาย" in refused.text) == (422, True)
    post(product, link, {"reply": "coming", "representative": "นางสมมติ"})
    assert "นางสมมติ" not in visit(product, link).text


def test_links_are_revoked_and_replaced(product):
    desk, old = planner(product), links_of(product)[0]
    desk.post(f"{MEETING}/1/revoke")
    assert (visit(product, old).status_code, scan(desk, old)) == (404, "revoked")
    assert post(product, old, {"text": WISH, "comment": "1"}).status_code == 404
    desk.post(f"{MEETING}/1/reissue")
    new = links_of(product)[0]
    assert (visit(product, old).status_code, scan(desk, old), present(product)) == (404, "unknown", {})
    assert visit(product, new).status_code == 200


@pytest.mark.both_databases
def test_links_and_contacts_of_an_abandoned_meeting_end_after_a_year(product):
    link, parts = links_of(product)[0], product.app.extensions[EXTENSION]
    post(product, link, {"reply": "represented", "representative": "นางสมมติ"})
    assert "ใช้ได้ถึง" in visit(product, link).text

    product.clock.advance(days=360)
    purge_expired(product.engine, parts.settings, parts.files)
    page = visit(product, link)
    assert (page.status_code, "ใช้ได้ถึง" in page.text) == (200, False)
    assert ("นางสมมติ",) in rows(product, InviteeContact.representative)

    product.clock.advance(days=90)
    purge_expired(product.engine, parts.settings, parts.files)
    assert visit(product, link).status_code == 404
    assert ("นางสมมติ",) not in rows(product, InviteeContact.representative)
    assert scan(planner(product), link) == "arrived"


def test_links_and_contacts_outlast_a_postponement(product):
    link, parts = links_of(product)[0], product.app.extensions[EXTENSION]

    def representatives_after_purge():
        purge_expired(product.engine, parts.settings, parts.files)
        return [name for (name,) in rows(product, InviteeContact.representative) if name]

    product.clock.advance(days=60)
    reply = {"reply": "represented", "representative": "นางสมมติ", "text": WISH, "comment": "1"}
    assert post(product, link, reply).status_code == 303
    assert link[-32:] in planner(product).get(f"{MEETING}/1").text
    assert representatives_after_purge() == ["นางสมมติ"]
    with round_transaction(product) as (uow, round_):
        send_link(uow, round_, 1, "invitee@example.org")
        due = contacts.lease_email(uow.session, 1, uow.now, uow.now)
        assert contacts.invitee_to_email(uow.session, due, uow.now).invitation.id == 1
    assert links_of(product)[0] == link

    record_minutes(product)
    product.clock.advance(days=14)
    without_comment = links_of(product)[1]
    assert visit(product, without_comment).status_code == 200
    product.clock.advance(days=1)
    assert (visit(product, without_comment).status_code, representatives_after_purge()) == (404, ["นางสมมติ"])
    assert WISH in html.fromstring(visit(product, link).text).text_content()
    product.clock.advance(days=30)
    assert representatives_after_purge() == []


@pytest.mark.both_databases
def test_four_desks_scanning_at_once_count_one_arrival(product):
    desks, typed = [planner(product) for _ in range(4)], links_of(product)[0].translate(THAI_KEYS)
    OpenForm(desks[0], f"{MEETING}/1", containing="/reply").send({"reply": "represented"})
    with ThreadPoolExecutor(4) as pool:
        assert sorted(pool.map(scan, desks, [typed] * 4)) == ["arrived", "repeated", "repeated", "repeated"]
    assert present(product) == {1: "represented"}
    desks[0].post(DOOR, {"invitation": "1", "presence": "absent"})
    assert present(product) == {}


def test_the_printed_list_adds_to_the_scans(product):
    desk = planner(product)
    ticks = dict(html.fromstring(desk.get(f"{MEETING}/list").text).xpath("//main//form")[-1].form_values())
    scan(desk, links_of(product)[5])
    for wrong in ("7", "3-1", "1 และ"):
        assert desk.post(f"{MEETING}/list", ticks | {"numbers": wrong}).status_code == 422
    desk.post(f"{MEETING}/list", ticks | {"numbers": "๑ – 2, 4", "presence-2": "represented"})
    assert present(product) == {1: "attended", 2: "represented", 4: "attended", 6: "attended"}


def test_a_walk_in_counts_once_even_if_invited_later(product):
    desk, guest = planner(product), {"name": "ชมรมจักรยาน", "sector": "civil"}
    for _ in range(2):
        desk.post(f"{MEETING}/walk-ins", guest)
    assert desk.post(f"{MEETING}/walk-ins", {"name": "อบต. สมมติ ๐๐๑"}).status_code == 422
    assert rows(product, WalkIn.name) == [(guest["name"],)]
    assert desk.post(MEETING, guest).location == f"{MEETING}/7"
    desk.post(f"{MEETING}/walk-ins", {"name": links_of(product)[0]})  # scanned into the wrong field
    assert (rows(product, WalkIn.name), present(product)) == ([], {1: "attended", 7: "attended"})


def test_later_arrivals_reach_a_draft_of_the_minutes_and_a_stale_form_is_questioned(product):
    product.clock.advance(days=10)
    desk, task = planner(product), product.task(LAMPANG, "hold_meeting").id
    product.engine.claim(task, product.holder(WRITERS).actor)

    def form():
        return html.fromstring(desk.get(f"/tasks/{task}").text).xpath("//form[@data-draft]")[0]

    assert form().fields["v:attendance:s0:status"] is None
    scan(desk, links_of(product)[0])
    stale = dict(form().form_values()) | {"v:summary": "สรุป", "v:attendance:s2:status": "represented"}
    assert desk.post(f"/tasks/{task}/draft", stale).status_code < 400
    scan(desk, links_of(product)[1])
    desk.post(f"{MEETING}/walk-ins", {"name": "ชมรมจักรยาน"})
    fields = form().fields
    statuses = [fields[f"v:attendance:s{row}:status"] for row in range(4)]
    assert statuses == ["attended", "attended", "represented", "absent"]
    assert (fields["v:summary"].strip(), fields["v:uninvited:n0:name"].strip()) == ("สรุป", "ชมรมจักรยาน")
    asked = desk.post(f"/tasks/{task}/complete", stale | {"draft_version": fields["draft_version"]})
    assert f"{NAMES[1]}, {NAMES[2]}, ชมรมจักรยาน" in asked.text


def test_the_desk_expands_abbreviations_and_warns_before_the_day(product):
    desk = planner(product)
    names = {"รพ.ปัว": "โรงพยาบาลสมเด็จพระยุพราชปัว", "สถานีตำรวจ ปัว": "สภ.ปัว", "สสจ": "สำนักงานสาธารณสุขจังหวัดน่าน"}
    for name in names.values():
        desk.post(MEETING, {"name": name, "sector": "regional"})
    for typed, name in names.items():
        found = html.fromstring(desk.post(DOOR, {"scan_token": typed}).text)
        assert found.xpath("//*[@data-result]//strong/text()") == [name]
    assert all("data-early" in desk.get(url).text for url in (DOOR, f"{MEETING}/list"))
    product.clock.advance(days=10)
    assert "data-early" not in planner(product).get(DOOR).text


def test_the_minutes_name_the_representatives_who_came_even_after_contacts_are_deleted(product):
    links, parts = links_of(product), product.app.extensions[EXTENSION]
    for link, name in zip(links, ("นางสมมติ มาแทน", "นายสมมติ ติดธุระ", ""), strict=False):
        post(product, link, {"reply": "represented", "representative": name})
    product.clock.advance(days=10)
    desk, url = planner(product), f"/tasks/{product.task(LAMPANG, 'hold_meeting').id}"
    desk.post(f"{MEETING}/list", {"numbers": "1, 3, 4"})
    assert bare("มาแทน") in bare_text_of(desk.get(f"/plans/{LAMPANG}/letters/minutes.pdf").data), "also in the draft"
    form = dict(html.fromstring(desk.get(url).text).xpath("//form[@data-draft]")[0].form_values())
    day = day_of(product.clock.now())
    form |= {
        "v:held_on:day": day.day,
        "v:held_on:month": day.month,
        "v:held_on:year": day.year + 543,
        "v:summary": "สรุป",
    }
    assert desk.post(f"{url}/complete", form).status_code == 303
    product.clock.advance(days=46)
    purge_expired(product.engine, parts.settings, parts.files)
    pdf = planner(product).get(f"/plans/{LAMPANG}/letters/minutes.pdf").data
    minutes = bare_text_of(pdf)
    assert bare("นางสมมติ มาแทน แทน องค์การบริหารส่วนตำบลสมมติ") in minutes
    assert (bare("(ผู้แทน)") in minutes, bare("ติดธุระ") in minutes) == (True, False)


def test_a_changed_reply_does_not_rename_a_representative_who_is_checked_in(product):
    link = links_of(product)[0]
    post(product, link, {"reply": "represented", "representative": "นางสมมติ มาแทน"})
    desk = planner(product)

    def minutes():
        return docx_text(desk.get(f"/plans/{LAMPANG}/letters/minutes.docx").data)

    scan(desk, link)
    for reply in ({"reply": "coming"}, {"reply": "represented", "representative": "นายสมมติ ไม่ได้มา"}):
        post(product, link, reply)
        assert scan(desk, link) == "repeated"
        assert ("นางสมมติ มาแทน แทน" in minutes(), "ไม่ได้มา" in minutes()) == (True, False)

    assert_keeps_a_colleagues_value(desk, f"{MEETING}/1", "attending_representative", "นางมาลี ใจดี", "นางมาลี ใจงาม")
    assert ("นางมาลี" in minutes(), "มาแทน" in minutes()) == (True, False)
    assert ("นายสมมติ ไม่ได้มา",) in rows(product, InviteeContact.representative)


def test_the_minutes_count_web_opinions_without_quoting_them(product):
    send_public_opinion(product, "อยากให้มีรถโดยสาร")
    product.clock.advance(days=10)
    minutes = bare(docx_text(planner(product).get(f"/plans/{LAMPANG}/letters/minutes.docx").data))
    assert bare("ความเห็นทางเว็บไซต์และช่องทางอื่น ๑ ข้อ") in minutes
    assert bare("รถโดยสาร") not in minutes


@pytest.mark.both_databases
def test_the_minutes_close_the_meeting_and_personal_data_is_deleted_later(product):
    link, parts = links_of(product)[0], product.app.extensions[EXTENSION]
    planner(product).post(f"{MEETING}/walk-ins", {"name": "นายสมมติ"})
    record_minutes(product)
    assert planner(product).post(DOOR, {"scan_token": link}).status_code == 409
    late = post(product, link, {"comment": "1", "text": "ขอถนนอีกสาย"})
    assert (late.status_code, "ขอถนนอีกสาย" in late.text) == (409, True)
    for days, left in ((1, 2), (45, 0)):
        product.clock.advance(days=days)
        purge_expired(product.engine, parts.settings, parts.files)
        assert len(rows(product, InviteeContact.email) + rows(product, WalkIn.name)) == left


def test_next_years_meeting_is_compared_with_this_one_and_refuses_its_codes(product):
    link = links_of(product)[1]
    post(product, link, {"reply": "coming", "text": WISH, "comment": "1"})
    record_minutes(product)
    key = f"{product.open_cycle(['TH-52'], fiscal_year=2576)}/TH-52"
    with round_transaction(product) as (uow, round_):
        assert sum_sector_counts(count_by_sector(uow.session, round_).values()) == SectorCounts(6, 1, 1, 1, 0, None)
        document, session = get_document(uow.session, key), uow.session
        run = str(document.process_instance_id)
        held = consultations.open_consultation(session, document, edition=None, instance_id=run, now=uow.now)
        meeting = {"date": product.day(9), "invitations": invented_invitees(1)}
        consultations.invite(session, held, meeting, {}, known_parties=[], now=uow.now)
        issue_links(session, later := Round(held, document), uow.now)
        assert count_by_sector(session, later) == {
            "local": SectorCounts(1, came_last_year=0),
            "civil": SectorCounts(came_last_year=1),
        }
        assert check_in.scan(uow, later, link[-32:], product.app.secret_key) == ("unknown", None)
    (enclosure,) = text_of(planner(product).get(f"{MEETING[:-1]}2/letters.pdf"))  # no letter was signed here
    assert links_of(product, key)[0] in enclosure


def test_each_working_link_has_one_page_of_the_letters(product):
    desk = planner(product)
    desk.post(f"{MEETING}/1/revoke")
    for page, link in zip(text_of(desk.get(f"{MEETING}/letters.pdf")), links_of(product)[1:], strict=True):
        assert link in page
        assert page.count(f" 00{link[12]}") == 2, "the name is the addressee, and is beside the code"
    assert "006" in text_of(desk.get(f"{MEETING}/sign-in-list"))[0]
    assert NAMES[0] not in product.browser(product.holder("governor@TH-52").actor.id).get(MEETING).text


def test_links_are_emailed_once_and_again_after_an_outage(database_url, tmp_path, monkeypatch):
    def unavailable(*_arguments):
        raise MailUnavailable("down")

    with running_smtp_server(tmp_path) as office:
        mail = {"smtp_url": office.url, "mail_from": "plan@example.go.th", "site_url": "http://localhost"}
        with closing(open_invitations(database_url, tmp_path, **mail)) as product:
            desk, settings = planner(product), product.app.extensions[EXTENSION].settings
            assert OpenForm(desk, f"{MEETING}/2", "email").send({"email": "ไม่มี"}).status_code == 422
            for number in (2, 3):
                OpenForm(desk, f"{MEETING}/{number}", "email").send({"email": f"{number}@example.org; b@example.org"})
            desk.post(f"{MEETING}/3/revoke")
            mailer = InvitationMailer(product.engine, settings, lambda: product.app)
            with monkeypatch.context() as outage:
                outage.setattr("saanphaen.web.core.outbound.smtp.connection._connect_and_sign_in", unavailable)
                mailer.send_due()
            for _ in range(2):
                product.clock.advance(hours=2)
                mailer(product.clock.now())
                mailer.wait(60)
            links = links_of(product)
        assert not any("...." in one.get_content() for one in office.messages()), "the meeting has no time"
        sent = sorted((one["To"], [link for link in links if link in one.get_content()]) for one in office.messages())
    assert sent == [("2@example.org, b@example.org", [links[1]]), (EMAIL, [links[0]])]


def test_an_older_page_does_not_replace_an_invitees_own_reply_or_address(sqlite_url, tmp_path):
    mail = {"mail_from": "plan@example.go.th", "site_url": "http://localhost"}
    with (
        running_smtp_server(tmp_path) as office,
        closing(open_invitations(sqlite_url, tmp_path, smtp_url=office.url, **mail)) as product,
    ):
        desk = planner(product)
        older = OpenForm(desk, f"{MEETING}/1", "reply")
        post(product, links_of(product)[0], {"reply": "represented", "representative": "นางมาลี ใจดี"})
        refused = older.send({"reply": "coming"})

        assert (refused.status_code, "นางมาลี ใจดี" in refused.text) == (409, True)
        assert_keeps_a_colleagues_value(desk, f"{MEETING}/1", "email", "a@example.org", "b@example.org")


def test_an_older_list_keeps_a_presence_that_the_desk_recorded(product):
    desk = planner(product)
    older = OpenForm(desk, f"{MEETING}/list", "numbers")
    scan(desk, links_of(product)[0])
    saved = older.send({"presence-1": "represented", "presence-2": "represented"})

    assert present(product) == {1: "attended", 2: "represented"}
    assert f"{NAMES[0]}: " in desk.get(saved.location).text


def test_an_invitees_older_page_saves_only_what_the_invitee_changed(product):
    link = links_of(product)[0]
    desk = planner(product)
    post(product, link, {"reply": "coming"})
    older = OpenForm(desk, link, "reply")
    OpenForm(desk, f"{MEETING}/1", "reply").send({"reply": "represented", "representative": "นางมาลี ใจดี"})

    def reply_on(page):
        form = OpenForm(desk, page, "reply")
        return form["reply"], form["representative"]

    too_short = OpenForm(desk, older.send({"comment": "1", "text": "ก"}), "reply")
    assert too_short.send({"comment": "1", "text": "ขอฝายเพิ่ม"}).location.endswith("done=comment")
    assert "data-reply-kept" in desk.get(older.send().location).text
    assert reply_on(older.send({"text": "ยังเขียนไม่เสร็จ"})) == ("represented", "นางมาลี ใจดี")
    older.send({"reply": "represented"})
    assert reply_on(link) == ("represented", "นางมาลี ใจดี")

    older.send({"reply": "represented", "representative": "นายสมชาย ใจดี"})
    assert reply_on(link) == ("represented", "นายสมชาย ใจดี")
    older.send({"shown_reply": None})
    assert reply_on(link) == ("coming", "")


def test_the_minutes_take_their_date_from_the_desk_and_offer_chairs_from_the_register(product):
    task, links = f"/tasks/{product.task(LAMPANG, 'hold_meeting').id}", links_of(product)
    with product.engine.unit_of_work() as uow:
        check_in.set_presences(uow, get_round(uow.session, LAMPANG), {}, "4-6")
    assert OpenForm(planner(product), task, "v:chair")["v:held_on:day"] == ""
    scan(planner(product), links[0])  # a test, long before the meeting
    product.clock.advance(days=11)
    held_on = product.day()
    for link in links[1:3]:
        scan(planner(product), link)
    product.clock.advance(days=2)

    page = planner(product).get(task)

    assert OpenForm(planner(product), page, "v:chair")["v:held_on:day"] == str(held_on.day)
    chairs = html.fromstring(page.text).xpath("//datalist[@id = //*[@name='v:chair']/@list]/option/@value")
    assert chairs[0] == f"{product.holder('governor@TH-52').name} ผู้ว่าราชการจังหวัดลำปาง"


@pytest.mark.both_databases
def test_one_list_and_one_page_lead_to_everything_about_a_consultation(product):
    record_minutes(product)
    browser = planner(product)
    meetings = browser.get("/participation/TH-52/meetings")
    (url,) = html.fromstring(meetings.text).xpath("//*[@data-meetings]//a/@href")
    page = html.fromstring(browser.get(url).text)

    assert page.xpath("//@data-letter-kind") == ["invitation", "agenda", "invited", "minutes"]
    assert page.xpath("string(//*[@aria-labelledby='resolutions']//dd)") == "สรุป"
    links = page.xpath("//*[@data-opinions or @data-public-page]/@href")
    assert [browser.get(link).status_code for link in links] == [200, 200]


def test_only_the_recorded_minutes_of_an_editions_own_round_count(product):
    def are_final(edition):
        with product.engine.reading() as read:
            plan = get_document(read.session, LAMPANG)
            return generated_minutes(read.session, plan.id).are_final(plan.id, edition)

    assert not are_final(1)
    record_minutes(product)
    with product.engine.unit_of_work() as uow:
        plan = get_document(uow.session, LAMPANG)
        consultations.open_consultation(uow.session, plan, edition=3, instance_id=plan.process_instance_id, now=uow.now)

    assert [are_final(edition) for edition in (1, 2, 3)] == [True, True, False]
    with product.app.test_request_context():
        assert minutes_advice([FileRole.MINUTES], LAMPANG, 3).endswith("การประชุมปรึกษาหารือ ครั้งที่ 2")
