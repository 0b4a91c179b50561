"""Users are invited in bulk by email or on paper, each with a link that is not stored elsewhere."""

from __future__ import annotations

import dataclasses
import datetime as dt
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from sqlalchemy import select, update
from werkzeug.test import TestResponse

from saanphaen.engine import SYSTEM, Base
from saanphaen.web import create_app
from saanphaen.web.core.config.providers import Provider
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.notifications.delivery.channels import transports_of
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.web.organization.accounts.authentication.worker import PasswordRequests
from saanphaen.web.organization.accounts.models import OneTimeLink
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.notifications.preference_commands import get_preferences, save_preferences
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from tests.support.organization.staffed_installation import PLANNERS, SITE, StaffedInstallation, code_in, set_password
from tests.support.organization.staffing_forms import send_staffing_form, staffing_inputs
from tests.support.servers.smtp_process import SmtpProcess
from tests.support.web import PASSWORD

LAMPANG = "/users/invite?area=TH-52"


@pytest.fixture
def staffed(database_url: str, tmp_path: Path, mail_server: SmtpProcess) -> Iterator[StaffedInstallation]:
    opened = StaffedInstallation(database_url, tmp_path, mail_server)
    opened.employ("kanda", "นางสาวกานดา ใจดี", email="Kanda@lampang.go.th")
    opened.employ("wipa", "นางวิภา คำปัน", email="saraban@lampang.go.th")
    opened.employ("somchai", "นายสมชาย แสงทอง", email="saraban@lampang.go.th")
    opened.employ("prasert", "นายประเสริฐ บุญมา")
    opened.employ("orathai", "นางอรทัย วงศ์เรือน", "province_strategy@TH-51", email="orathai@lamphun.go.th")
    yield opened
    opened.engine.close()


def deliveries(staffed: StaffedInstallation) -> list[tuple[str, str, str | None]]:
    with staffed.engine.reading() as read:
        rows = read.session.execute(select(Delivery.state, Delivery.trouble, Delivery.enclosed).order_by(Delivery.id))
        return [(state, trouble, enclosed) for state, trouble, enclosed in rows]


def everything(staffed: StaffedInstallation) -> str:
    """Return all that the database holds, as text."""
    with staffed.engine.reading() as read:
        rows = (read.session.execute(table.select()).all() for table in Base.metadata.sorted_tables)
        return "\n".join(map(str, rows))


@pytest.mark.both_databases
def test_a_province_is_invited_by_mail_and_the_rest_on_paper(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    page = admin.get(LAMPANG).text
    assert "ทุกคนในรายการนี้ (4 คน)" in page
    assert "นางอรทัย" not in page

    answer = admin.post(LAMPANG, {"area": "TH-52", "who": "all", "way": "mail"}, follow_redirects=True).text
    assert "กำลังส่งคำเชิญ 1 ฉบับ" in answer
    assert "3 คนไม่ได้รับอีเมล" in answer
    assert answer.count("ใช้อีเมลร่วมกับผู้อื่น") == 2
    assert answer.count("ไม่มีอีเมล") == 1
    (letter,) = staffed.deliver()
    assert letter["to"] == "kanda@lampang.go.th"
    assert "นางสาวกานดา ใจดี" in letter["subject"]
    code = code_in(letter)
    assert code not in everything(staffed)
    assert deliveries(staffed) == [("sent", "", None)]
    assert "ส่งแล้ว 1 ฉบับ" in admin.get("/users/invite/letters?area=TH-52").text

    with staffed.engine.unit_of_work(SYSTEM) as uow:
        wishes = dataclasses.replace(get_preferences(uow.session, "wipa"), language="en")
        save_preferences(uow.session, "wipa", wishes, now=uow.now)
    admin.post("/preferences/language", {"language": "en"})
    slips = admin.post(LAMPANG, {"area": "TH-52", "who": "all", "way": "paper"}).text
    admin.post("/preferences/language", {"language": "th"})
    assert "Sign-in slips" in slips
    assert [
        slips.count(words) for words in ("Valid once, until", "Afterwards you sign in as", "Scan with your phone")
    ] == [1, 1, 1]
    assert len(re.findall(r'slip-until">[^<a-z]+ที่ \d+ [^<a-z]+ 25\d\d', slips)) == 2
    codes = re.findall(r'slip-code" translate="no">([A-Z0-9]{4}(?:-[A-Z0-9]{4}){3})<', slips)
    logins = re.findall(r'slip-code" translate="no">(\d{3} \d{3})<', slips)
    assert len(codes) == len(logins) == 3
    assert slips.count("<svg") >= 3

    for token, login in [(code, "Kanda@Lampang.go.th"), *zip(codes, logins, strict=True)]:
        assert set_password(staffed.visitor(), token) == 303
        assert staffed.visitor().post("/sign-in", {"login": login, "password": PASSWORD}).status_code == 303
    assert "ทุกคนในรายการนี้มีบัญชีแล้ว" in admin.get(LAMPANG).text
    assert "ครบทุกคนแล้ว" in admin.get(f"{LAMPANG}&show=invited").text


@pytest.mark.parametrize(
    ("emergency", "asked", "names"),
    [
        ("", "เข้าสู่ระบบด้วย บัญชีจังหวัดลำปาง หรือตั้งรหัสผ่าน", 2),
        ("admin", "เข้าสู่ระบบด้วย บัญชีจังหวัดลำปาง แล้วเริ่มใช้งาน", 0),
    ],
)
def test_with_office_accounts_letter_slip_and_page_say_how_one_comes_in(
    staffed: StaffedInstallation, emergency: str, asked: str, names: int
) -> None:
    office = Provider(
        key="office",
        name="บัญชีจังหวัดลำปาง",
        issuer="https://sso.example.go.th",
        client_id="saanphaen",
        client_secret="of a test",
    )
    parts = staffed.app.extensions["saanphaen"]
    settings = dataclasses.replace(staffed.settings, sign_in_providers=(office,), emergency_account=emergency)
    staffed.app.extensions["saanphaen"] = dataclasses.replace(parts, settings=settings)
    admin = staffed.admin()

    admin.post(LAMPANG, {"who": "ticked", "way": "mail", "person": "kanda"})
    slips = admin.post(LAMPANG, {"who": "ticked", "way": "paper", "person": ["prasert", "wipa"]}).text
    (letter,) = staffed.deliver()
    text = letter.get_body(("plain",)).get_content()  # type: ignore[union-attr]

    assert asked in text
    assert slips.count("บัญชีจังหวัดลำปาง") == 2
    assert len(re.findall(r'slip-code" translate="no">\d{3} \d{3}<', slips)) == names
    page = staffed.visitor().post("/begin", {"code": code_in(letter)}).text
    assert ("รหัสผ่าน" in text, 'name="new_password"' in page) == (not emergency,) * 2
    if not emergency:  # on a day without the provider: who has never set a password gets one
        staffed.visitor().post("/forgotten", {"login": "kanda@lampang.go.th"})
        with staffed.engine.unit_of_work(SYSTEM) as uow:
            PasswordRequests(staffed.settings).run(uow)
        (letter,) = staffed.deliver()
        assert "รหัสผ่านเดิม" not in letter.get_body(("plain",)).get_content()  # type: ignore[union-attr]
        page = staffed.visitor().post("/begin", {"code": code_in(letter)}).text
        assert ('name="new_password"' in page, "/sign-in/with/office" in page) == (True, False)


def test_shared_addresses_get_a_letter_for_each_reader_when_asked(staffed: StaffedInstallation) -> None:
    form = {"area": "TH-52", "who": "ticked", "way": "mail", "shared": "1", "person": ["wipa", "somchai"]}
    staffed.admin().post(LAMPANG, form)

    letters = {str(letter["subject"]): code_in(letter) for letter in staffed.deliver()}

    assert len(letters) == len(set(letters.values())) == 2
    assert all(letter["to"] == "saraban@lampang.go.th" for letter in staffed.mail.messages())  # type: ignore[union-attr]
    (code,) = (code for subject, code in letters.items() if "นางวิภา" in subject)
    browser = staffed.visitor()
    assert "นางวิภา คำปัน" in browser.post("/begin", {"code": code}).text


def test_letters_leave_at_night_and_a_new_one_takes_the_place_of_the_one_before(staffed: StaffedInstallation) -> None:
    staffed.clock.set("2026-11-27T22:30:00+07:00")  # Friday
    admin = staffed.admin()
    admin.post(LAMPANG, {"who": "ticked", "way": "mail", "person": "kanda"})
    again = {"area": "TH-52", "show": "invited", "who": "all", "way": "mail"}
    admin.post(LAMPANG, again)

    (letter,) = staffed.deliver()
    assert deliveries(staffed) == [("dropped", "replaced", None), ("sent", "", None)]
    assert "วันศุกร์ที่ 4 ธันวาคม 2569" in letter.get_body(("plain",)).get_content()  # type: ignore[union-attr]
    admin.post(LAMPANG, again)
    (newer,) = staffed.deliver()
    assert set_password(staffed.visitor(), code_in(letter)) == 422
    assert set_password(staffed.visitor(), code_in(newer)) == 303


def test_a_link_that_ends_before_its_letter_can_leave_is_not_sent(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    admin.post(LAMPANG, {"who": "ticked", "way": "mail", "person": "kanda"})
    assert deliveries(staffed)[0][2]

    staffed.clock.advance(days=12)

    assert staffed.deliver() == []
    assert deliveries(staffed) == [("dropped", "link_over", None)]


def test_a_worker_with_another_key_says_so_and_keeps_the_letter(staffed: StaffedInstallation) -> None:
    staffed.admin().post(LAMPANG, {"who": "ticked", "way": "mail", "person": "kanda"})
    settings = staffed.settings.with_secret("another key of a worker that was set up apart")
    stranger = create_app(settings, engine=staffed.engine, people=OrganizationDirectory())
    courier = Courier(staffed.engine, transports_of(settings), lambda: stranger, site=SITE)

    assert courier.deliver(Channel.EMAIL) == 0
    ((state, trouble, enclosed),) = deliveries(staffed)
    assert (state, trouble, bool(enclosed)) == ("waiting", "other_key", True)

    staffed.clock.advance(minutes=5)
    assert len(staffed.deliver()) == 1


def test_the_log_of_messages_does_not_send_a_link_once_more(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    admin.post(LAMPANG, {"who": "ticked", "way": "mail", "person": "kanda"})
    staffed.deliver()

    log = admin.get("/deliveries").text
    assert "คำเชิญให้เข้าสู่ระบบครั้งแรก" in log
    assert 'name="delivery"' not in log
    assert "ไม่ได้เก็บลิงก์" in admin.post("/deliveries/again", {"delivery": "1"}, follow_redirects=True).text
    assert staffed.courier.deliver(Channel.EMAIL) == 0


@pytest.mark.parametrize("person", ["", "nobody", "admin"])
def test_who_cannot_be_invited_is_not(staffed: StaffedInstallation, person: str) -> None:
    answer = staffed.admin().post(LAMPANG, {"who": "ticked", "way": "mail", "person": person}, follow_redirects=True)

    assert answer.status_code == 200
    assert staffed.deliver() == []


def test_without_a_mail_server_there_is_paper(sqlite_url: str, tmp_path: Path) -> None:
    staffed = StaffedInstallation(sqlite_url, tmp_path, site_url="http://127.0.0.1:8104")
    staffed.employ("kanda", "นางสาวกานดา ใจดี", email="kanda@lampang.go.th")
    admin = staffed.admin()

    assert 'value="mail"' not in admin.get(LAMPANG).text
    assert "ลิงก์ในคำเชิญนำไปที่ http://127.0.0.1:8104" in admin.get(LAMPANG).text
    admin.post(LAMPANG, {"who": "all", "way": "mail"})
    assert staffed.account("kanda") is None
    asked = admin.post(LAMPANG, {"who": "all", "way": "paper"}).text
    assert "http://127.0.0.1:8104" in asked
    assert staffed.account("kanda") is None
    kept = dict(re.findall(r'<input type="hidden" name="(who|way)" value="(\w+)"', asked))
    slips = admin.post(LAMPANG, {**kept, "here_only": "1"}).text
    assert "127.0.0.1:8104/begin" in slips
    assert "หรืออีเมลของท่าน" in slips, "either name opens the account"
    staffed.engine.close()


@pytest.mark.both_databases
def test_somebody_is_found_by_name_and_invited_alone(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()

    found = admin.get("/users?q=อรทัย").text
    assert "ยังไม่มีบัญชี" in found
    assert "/users/invite?person=orathai" in found
    page = admin.get("/users/invite?person=orathai").text
    assert "นางอรทัย" in page
    assert "นางวิภา" not in page
    admin.post("/users/invite", {"who": "ticked", "way": "mail", "person": "orathai"})
    account = staffed.account("orathai")
    assert account is not None
    found = admin.get("/users?q=อรทัย").text
    assert f"/users/{account.id}" in found
    assert "ยังไม่มีบัญชี" not in found


def test_who_begins_later_is_invited_before(staffed: StaffedInstallation) -> None:
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        register_person(uow.session, "นายสมมติ มาใหม่", email="new@lampang.go.th", person_id="later")
        start = uow.now + dt.timedelta(days=40)
        appoint(uow.session, "later", "governor@TH-52", start=start, actor=uow.actor, now=uow.now)

    listed = staffed.admin().get(LAMPANG).text
    staffed.admin().post(LAMPANG, {"who": "ticked", "way": "mail", "person": "later"})

    assert "เริ่ม " in listed.partition("นายสมมติ มาใหม่")[2].partition("</tr>")[0]
    assert staffed.account("later") is not None
    with staffed.engine.reading() as read:  # a link that ended before the first day would be of no use
        (ends_at,) = read.session.scalars(select(OneTimeLink.ends_at))
    assert start + dt.timedelta(days=7) <= ends_at < start + dt.timedelta(days=14)


def correct(staffed: StaffedInstallation, person: str, name: str, email: str) -> str:
    """Correct somebody's address as a clerk does; returns the page that follows."""
    form = {"act": "correct", "v:name": name, "v:email": email}
    admin, page = staffed.admin(), f"/people/{person}"
    return admin.post(page, staffing_inputs(admin, page, form), follow_redirects=True).text


def test_a_corrected_address_moves_the_letter_and_ends_the_slip(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    admin.post(LAMPANG, {"who": "ticked", "way": "mail", "person": "kanda"})
    slips = admin.post(LAMPANG, {"who": "ticked", "way": "paper", "person": "prasert"}).text
    (slip,) = re.findall(r'slip-code" translate="no">([A-Z0-9]{4}(?:-[A-Z0-9]{4}){3})<', slips)
    (wrong,) = staffed.deliver()

    page = correct(staffed, "kanda", "นางสาวกานดา ใจดี", "kanda.j@lampang.go.th")
    assert "ใบเชิญเดิมใช้ไม่ได้แล้ว" in correct(staffed, "prasert", "นายประเสริฐ บุญมา", "prasert@lampang.go.th")

    assert "ส่งลิงก์ใหม่ไปที่ kanda.j@lampang.go.th" in page
    (right,) = staffed.deliver()
    assert right["to"] == "kanda.j@lampang.go.th"
    assert staffed.visitor().post("/begin", {"code": code_in(wrong)}).status_code == 422
    assert "พิมพ์ใบที่มีลิงก์" in correct(staffed, "kanda", "นางสาวกานดา ใจดี", "")
    assert set_password(staffed.visitor(), code_in(right)) == 422, "it lies at an address that is hers no longer"
    assert staffed.deliver() == []
    assert set_password(staffed.visitor(), slip) == 422
    assert "ลิงก์" not in correct(staffed, "prasert", "นายประเสริฐ บุญมา", "p.boonma@lampang.go.th")


def test_an_address_of_somebody_else_is_asked_about_and_locks_nobody_out(staffed: StaffedInstallation) -> None:
    admin, slip = staffed.admin(), {"who": "ticked", "way": "paper"}

    def print_slip(person: str) -> str:
        page = admin.post(LAMPANG, {**slip, "person": person}).text
        return re.findall(r'slip-code" translate="no">([A-Z0-9]{4}(?:-[A-Z0-9]{4}){3})<', page)[0]

    assert set_password(staffed.visitor(), print_slip("kanda")) == 303
    mistyped = {"act": "correct", "v:name": "นายประเสริฐ บุญมา", "v:email": " Kanda@lampang.go.th"}
    new = {"v:name": "นายใหม่ มาดี", "v:email": "kanda@lampang.go.th", "v:position": PLANNERS}
    new |= {"v:start:day": "24", "v:start:month": "11", "v:start:year": "2569"}

    asked = [send_staffing_form(admin, "/people/prasert", mistyped), admin.post("/offices/TH-52/people/new", new)]

    for answer in asked:
        assert answer.status_code == 422
        assert "นางสาวกานดา ใจดี ใช้อีเมลนี้อยู่แล้ว" in answer.text
        assert 'name="v:shared"' in answer.text
    assert send_staffing_form(admin, "/people/prasert", {**mistyped, "v:shared": "true"}).status_code == 303
    unchanged = {**mistyped, "v:name": "นายประเสริฐ บุญมาก"}
    assert send_staffing_form(admin, "/people/prasert", unchanged).status_code == 303, "it was said already"

    def sign_in(name: str, password: str = PASSWORD) -> TestResponse:
        return staffed.visitor().post("/sign-in", {"login": name, "password": password})

    assert sign_in("kanda@lampang.go.th").status_code == 303
    assert set_password(staffed.visitor(), print_slip("prasert"), "ข้าวเหนียว น้ำพริกอ่อง") == 303
    refused = sign_in("kanda@lampang.go.th", "ข้าวเหนียว น้ำพริกอ่อง")
    assert "ชื่อบัญชี 6 หลัก" in refused.text
    account = staffed.account("prasert")
    assert account is not None
    assert sign_in(account.login, "ข้าวเหนียว น้ำพริกอ่อง").status_code == 303
    staffed.visitor().post("/forgotten", {"login": "kanda@lampang.go.th"})
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        PasswordRequests(staffed.settings).run(uow)
    (letter,) = staffed.deliver()
    assert "กานดา" in str(letter["subject"])


@pytest.mark.both_databases
def test_people_are_listed_by_name_as_in_a_dictionary_not_by_title_or_number(staffed: StaffedInstallation) -> None:
    admin, names = staffed.admin(), ["นางสาวกานดา ใจดี", "นายประเสริฐ บุญมา", "นางวิภา คำปัน", "นายสมชาย แสงทอง"]

    def listed(address: str) -> list[str]:
        page = admin.get(address).text.partition("<table")[2]
        return sorted((name for name in names if name in page), key=page.index)

    assert listed(LAMPANG) == names
    admin.post(LAMPANG, {"who": "all", "way": "paper"})
    assert listed("/users") == names
    assert listed("/offices/TH-52") == names
    third = staffed.account("wipa")
    assert third is not None
    assert listed(f"/users?after={third.login}") == names[3:]


def test_a_lost_invitation_is_taken_care_of_by_the_next_one(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    admin.post("/users/invite", {"person": "kanda", "who": "ticked", "way": "mail"})
    with staffed.engine.unit_of_work() as uow:
        uow.session.execute(update(Delivery).values(state="dead", enclosed=None))

    admin.post("/users/invite", {"person": "kanda", "who": "ticked", "way": "mail", "show": "invited"})

    assert [state for state, *_ in deliveries(staffed)] == ["repeated", "waiting"]


@pytest.mark.both_databases
def test_an_account_is_found_by_its_number_as_it_is_printed(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    slip = admin.post("/users/invite", {"person": "prasert", "who": "ticked", "way": "paper"}).text
    (printed,) = set(re.findall(r">(\d{3} \d{3})<", slip))

    for typed in (printed, printed.translate(str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙"))):
        assert "นายประเสริฐ บุญมา" in admin.get(f"/users?q={typed}").text
