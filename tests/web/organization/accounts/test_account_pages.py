"""An account's administration page shows its emails, its person and where to grant permissions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.credentials.one_time_links import end_links
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.models import Throttle
from saanphaen.web.organization.accounts.service import any_account, create_account, disable_account
from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.staffing.people import RecordDeparture
from tests.support.organization.staffed_installation import PLANNERS, StaffedInstallation, code_in, set_password
from tests.support.organization.staffed_province import Province
from tests.support.organization.staffing_forms import staffing_inputs
from tests.support.pages.flashed import DONE, NOT_DONE, assert_confirms_once, confirmations, open_form, tones
from tests.support.servers.smtp_process import SmtpProcess
from tests.support.web import PASSWORD

ADMINISTRATORS = "/positions/system_admin@TH"


@pytest.fixture
def staffed(sqlite_url: str, tmp_path: Path, mail_server: SmtpProcess) -> Iterator[StaffedInstallation]:
    opened = StaffedInstallation(sqlite_url, tmp_path, mail_server)
    opened.employ("kanda", "นางสาวกานดา ใจดี", email="kanda@lampang.go.th")
    yield opened
    opened.engine.close()


def test_the_page_of_an_account_tells_what_became_of_its_letters(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    admin.post("/users/invite", {"who": "ticked", "way": "paper", "person": "kanda"})
    page = admin.get("/users?person=kanda", follow_redirects=True).text
    assert "ยังไม่เคยส่งอีเมลที่มีลิงก์" in page

    admin.post("/users/invite", {"who": "ticked", "way": "mail", "person": "kanda", "show": "invited"})
    assert "รอส่ง" in letters(admin.get("/users?person=kanda", follow_redirects=True).text)
    staffed.deliver()

    page = admin.get("/users?person=kanda", follow_redirects=True).text
    assert "24 พ.ย. 69" in letters(page)
    assert "kanda@lampang.go.th" in letters(page)
    assert "ส่งแล้ว" in letters(page)
    assert "อีเมลขยะ" in page


def letters(page: str) -> str:
    """Return the list of letters as it is read."""
    (shown,) = html.fromstring(page).xpath("//section[@aria-labelledby='password-title']//ul")
    return str(shown.text_content())


def test_person_and_account_lead_to_each_other_and_to_where_rights_are_given(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    assert admin.get("/users?person=kanda").location == "/users/invite?person=kanda"
    admin.post("/users/invite", {"who": "ticked", "way": "paper", "person": "kanda"})
    account = staffed.account("kanda")
    assert account is not None
    appoint = f"{ADMINISTRATORS}?appoint=kanda"

    assert {"/users?person=kanda", appoint} <= set(html.fromstring(admin.get("/people/kanda").text).xpath("//a/@href"))
    assert admin.get("/users?person=kanda").location == f"/users/{account.id}"
    for listed in ("/users", "/users/invite?show=invited"):
        assert f"/users/{account.id}" in html.fromstring(admin.get(listed).text).xpath("//table//a/@href")
    page = html.fromstring(admin.get(f"/users/{account.id}").text)
    assert {"/people/kanda", appoint} <= set(page.xpath("//a/@href"))
    assert f"{ADMINISTRATORS}?appoint=1" in html.fromstring(admin.get("/rights").text).xpath("//a/@href")

    (form,) = html.fromstring(admin.get(appoint).text).xpath("//details[@open]//form")
    assert form.fields["act"] == "appoint"
    assert form.fields["v:person"] == "kanda"
    assert not html.fromstring(admin.get(f"{ADMINISTRATORS}?appoint=nobody").text).xpath("//input[@value='nobody']")


def test_a_new_colleague_is_made_administrator_where_the_page_offers_it(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    (add,) = html.fromstring(admin.get(f"{ADMINISTRATORS}?appoint=1").text).xpath("//a[contains(@href, 'people/new')]")
    (form,) = html.fromstring(admin.get(add.get("href")).text).xpath("//form[contains(@action, 'people/new')]")
    assert form.fields["v:position"] == "system_admin@TH"
    typed = dict(form.form_values()) | {"v:name": "นายสมมติ ดูแลดี", "v:email": "it@lampang.go.th"}

    assert admin.post(form.action, typed).status_code == 303

    page = html.fromstring(admin.get(ADMINISTRATORS).text)
    (person,) = page.xpath("//a[text()='นายสมมติ ดูแลดี']/@href")
    assert not html.fromstring(admin.get(person).text).xpath("//a[contains(@href, 'appoint=')]")  # is one already


def test_an_invitation_names_its_sender_and_the_first_day(
    sqlite_url: str, tmp_path: Path, mail_server: SmtpProcess
) -> None:
    staffed = StaffedInstallation(sqlite_url, tmp_path, mail_server, help_contact="กลุ่มงานข้อมูล โทร. 054 123 456")
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        appoint(uow.session, "admin", PLANNERS, start=uow.now, actor=uow.actor, now=uow.now)
        for person, days in (("now", 0), ("later", 38)):
            register_person(uow.session, "นายสมมติ มาใหม่", email=f"{person}@lampang.go.th", person_id=person)
            start = moment_of(day_of(uow.now) + dt.timedelta(days=days), dt.time.min)
            appoint(
                uow.session, person, "governor@TH-52" if days else PLANNERS, start=start, actor=uow.actor, now=start
            )
    form = {"who": "ticked", "way": "mail", "person": ["now", "later"]}
    staffed.admin().post("/users/invite", form)

    sent = {str(letter["to"]).partition("@")[0]: letter for letter in staffed.deliver()}
    texts = {to: letter.get_body(("plain",)).get_content() for to, letter in sent.items()}  # type: ignore[union-attr]

    for text in texts.values():
        assert "ผู้ส่ง: นางวนิดา ดูแลดี · " in text
        assert "จังหวัดลำปาง" in text.partition("ผู้ส่ง: ")[2].partition("\n")[0]
        assert "สอบถาม: กลุ่มงานข้อมูล โทร. 054 123 456" in text
    assert "เริ่มใช้งานได้ทันที" in texts["now"]
    assert "เริ่มใช้งานได้ทันที" not in texts["later"]
    assert "1 มกราคม 2570 ในตำแหน่งผู้ว่าราชการจังหวัดลำปาง" in texts["later"]
    browser = staffed.visitor()
    assert set_password(browser, code_in(sent["later"])) == 303
    page = browser.get("/tasks").text
    assert "1 มกราคม 2570 ในตำแหน่งผู้ว่าราชการจังหวัดลำปาง" in page
    assert "ไม่มีตำแหน่งในวันนี้" not in page
    staffed.engine.close()


def test_a_slip_names_what_goes_on_working_and_a_changed_address_what_works_now(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    slip = admin.post("/users/invite", {"who": "ticked", "way": "paper", "person": "kanda"}).text
    code, login = html.fromstring(slip).xpath("//dd[contains(@class, 'slip-code')]/text()")
    assert set_password(staffed.visitor(), code) == 303

    form = {"act": "correct", "v:name": "นางสาวกานดา ใจดี", "v:email": ""}
    page = admin.post("/people/kanda", staffing_inputs(admin, "/people/kanda", form), follow_redirects=True).text

    assert f"เข้าสู่ระบบด้วยชื่อ {login}" in page
    assert staffed.visitor().post("/sign-in", {"login": login, "password": PASSWORD}).status_code == 303


def test_the_account_page_confirms_only_what_it_still_had_to_do(staffed: StaffedInstallation) -> None:
    admin = staffed.admin()
    admin.post("/users/invite", {"person": "kanda", "way": "mail"})
    set_password(staffed.visitor(), code_in(staffed.deliver()[0]))
    account_id = staffed.account("kanda").id
    page = f"/users/{account_id}"
    admin.get(page)
    assert_confirms_once(admin, page, "/sessions/end")

    for blocked_account, blocks_page in ((account_id, page), (None, "/users")):
        with staffed.engine.unit_of_work() as uow:
            times = {"at": uow.now, "free_at": uow.now + dt.timedelta(minutes=5)}
            uow.session.add(Throttle(key="address:x", account_id=blocked_account, address="x", attempts=9, **times))
        assert_confirms_once(admin, blocks_page, "/waiting/clear", {"key": "address:x"})

    reason = {name: "ย้ายหน่วยงาน" for name in open_form(admin, page, "/closed").values if name.endswith("reason")}
    assert_confirms_once(admin, page, "/closed", reason)


def test_somebody_whom_a_colleague_has_just_invited_is_reported_as_skipped(staffed: StaffedInstallation) -> None:
    staffed.employ("wipa", "นางวิภา คำปัน", email="wipa@lampang.go.th")
    admin = staffed.admin()
    first, second = (open_form(admin, "/users/invite?area=TH-52", name="who") for _window in range(2))

    assert tones(first, {"person": "kanda", "way": "mail"}) == [DONE]
    assert confirmations(second, {"person": ["kanda", "wipa"], "way": "mail"})[1:] == [
        (NOT_DONE, "ระบบข้ามไป 1 คน เพราะไม่ต้องรับคำเชิญแล้ว")
    ]


def test_the_list_shows_the_last_sign_in_and_finds_open_accounts_that_are_unused(staffed: StaffedInstallation) -> None:
    for person in ("never", "closed"):
        staffed.employ(person, f"นาย{person} สมมติ")
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        for person in ("kanda", "never", "closed"):
            create_account(
                uow.session, person_id=person, login=person, password_hash=hash_password(PASSWORD), now=uow.now
            )
    staffed.visitor().sign_in("kanda")
    staffed.clock.advance(days=100)
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        disable_account(uow.session, any_account(uow.session, login="closed"), now=uow.now)
    admin = staffed.admin()

    def listed(days: str) -> dict[str, str]:
        page = html.fromstring(admin.get("/users").text)
        (form,) = page.xpath("//form[.//select[@name='unused']]")
        form.fields["unused"] = days
        rows = html.fromstring(admin.get(form.action, query_string=form.form_values()).text).xpath("//tbody/tr")
        return {row[1].text_content(): row[3].text_content().strip() for row in rows}

    assert listed("90") == {"kanda": "24 พ.ย. 69", "never": "ไม่มีบันทึก"}
    assert set(listed("180")) == {"never"}
    assert set(listed("")) == {"admin", "kanda", "never", "closed"}


def test_a_revoked_invitation_is_not_shown_as_valid(sqlite_url, tmp_path, mail_server):
    lampang = Province(sqlite_url, tmp_path, mail_server)
    with closing(lampang.engine):
        person, head = lampang.add("head"), lampang.browser("head")
        assert "คำเชิญใช้ได้ถึงวันที่" in head.get(f"/people/{person}").text

        with lampang.engine.unit_of_work(SYSTEM) as uow:
            end_links(uow.session, [any_account(uow.session, person_id=person).id], now=uow.now)

        assert "บุคคลนี้ไม่มีคำเชิญที่ยังใช้ได้" in head.get(f"/people/{person}").text


def test_the_account_list_names_a_leaver_s_last_day(sqlite_url, tmp_path, mail_server):
    lampang = Province(sqlite_url, tmp_path, mail_server)
    with closing(lampang.engine):
        lampang.ask("head", RecordDeparture("planner", dt.date(2026, 11, 30), "x"))

        assert "30 พ.ย. 69" in lampang.admin().get("/users").text


def test_an_invitation_that_the_mail_server_turned_down_is_not_shown_as_on_its_way(sqlite_url, tmp_path, mail_server):
    lampang = Province(sqlite_url, tmp_path, mail_server)
    with closing(lampang.engine):
        person = lampang.add("admin")
        with lampang.engine.unit_of_work(SYSTEM) as uow:
            uow.session.execute(update(Delivery).values(trouble="mail_policy"))

        assert "ยังไม่รับคำเชิญ" in lampang.browser("governor").get(f"/people/{person}").text
        assert "ยังไม่รับอีเมล 1 ฉบับ" in lampang.admin().get("/users/invite?show=invited").text


def test_an_appointment_emails_no_link_that_works_only_on_this_machine(sqlite_url, tmp_path, mail_server) -> None:
    mail = {"smtp_url": mail_server.url, "mail_from": "plans@lampang.go.th"}
    lampang = Province(sqlite_url, tmp_path, site_url="http://127.0.0.1:8104", **mail)
    with closing(lampang.engine):
        person = lampang.add("admin")

        assert lampang.account(person) is None
        assert lampang.rows(select(Delivery.id).filter_by(person_id=person)) == []
