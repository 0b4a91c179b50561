"""A head recovers from a mistyped address, and everybody concerned learns what a request does."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import closing

import pytest
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.authentication.worker import PasswordRequests
from saanphaen.web.organization.accounts.models import Account, OneTimeLink
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.errors import AddressDiffers
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.safeguards.two_person_rule import set_single_administrator
from saanphaen.workflows.organization.staffing.appointments import AddMember, AppointmentCandidate, NameSuccessor
from saanphaen.workflows.organization.staffing.term_commands import EndTerm, UndoAppointment
from tests.support.core.task_forms import date_fields
from tests.support.organization.staffed_installation import PLANNERS, code_in, set_password
from tests.support.organization.staffed_province import TODAY, Province, newcomer
from tests.support.pages.page_text import words

OPEN_LINKS = select(OneTimeLink.id).where(OneTimeLink.replaced_at.is_(None))


@pytest.fixture
def lampang(sqlite_url, tmp_path, mail_server) -> Iterator[Province]:
    province = Province(sqlite_url, tmp_path, mail_server)
    with closing(province.engine):
        yield province


def only_term(lampang: Province, **columns: str) -> tuple[int, str]:
    (term,) = lampang.rows(select(PositionAppointment.id, PositionAppointment.person_id).filter_by(**columns))
    return term


def test_a_head_recovers_from_a_mistyped_address(lampang) -> None:
    head, planner = lampang.browser("head"), lampang.browser("planner")
    page = f"/offices/{lampang.agency.partition('@')[2]}/people/new"
    form = {"v:name": "นายใหม่ มาดี", "v:email": "right@example.go.th", **date_fields("start", TODAY)}
    head.post(page, {**form, "v:email": "typo@example.go.th"})
    planner.post(f"/approvals/{lampang.waiting()[0]}/approved")
    (misdirected,) = lampang.deliver()
    term, mistake = only_term(lampang, position=lampang.agency)

    assert head.post(f"/withdraw/appointment/{term}", {"reason": "พิมพ์อีเมลผิด"}).status_code == 303

    assert set_password(lampang.visitor(), code_in(misdirected)) != 303
    lampang.visitor().post("/forgotten", {"login": "typo@example.go.th"})
    with lampang.engine.unit_of_work(SYSTEM) as uow:
        assert PasswordRequests(lampang.settings).run(uow) == 1
    assert lampang.deliver() == []

    refused = head.post(page, {**form, "v:same": mistake})
    assert (refused.status_code, lampang.waiting()) == (422, [])
    assert "ไม่ตรงกับอีเมลในทะเบียน" in refused.text
    assert 'value="right@example.go.th"' in refused.text

    head.post(page, {**form, "v:same": mistake, "v:email": ""})
    asked = f"/approvals/{lampang.waiting()[0]}"
    assert "typo@example.go.th" in planner.get(asked).text
    head.post(f"{asked}/withdrawn")

    head.post(page, {**form, "v:same": "other"})
    (number,) = lampang.waiting()
    assert "right@example.go.th" in planner.get(f"/approvals/{number}").text
    planner.post(f"/approvals/{number}/approved")
    (letter,) = lampang.deliver()
    assert "right@" in letter["To"]
    assert "ผู้ดูแลระบบเปิดบัญชี" not in letter.get_body(("plain",)).get_content()
    assert set_password(lampang.visitor(), code_in(letter)) == 303
    assert lampang.account(mistake).password_hash is None


@pytest.mark.parametrize("in_days", [0, 10])
@pytest.mark.parametrize("ending", [EndTerm, UndoAppointment])
def test_losing_the_only_term_cancels_the_invitation_and_its_email(lampang, ending, in_days) -> None:
    candidate = AppointmentCandidate(name="นายใหม่ มาดี", email="typo@example.go.th")
    lampang.ask("head", AddMember(PLANNERS, candidate, TODAY + dt.timedelta(days=in_days)))
    assert len(lampang.rows(OPEN_LINKS)) == 1

    lampang.ask("head", ending(only_term(lampang, recorded_by="head")[0], "ผิด"))

    assert (lampang.rows(OPEN_LINKS), lampang.deliver()) == ([], [])


def test_a_future_term_keeps_the_invitation(lampang) -> None:
    person = lampang.add("head")
    lampang.give(person, lampang.agency, in_days=10)

    lampang.ask("head", UndoAppointment(only_term(lampang, recorded_by="head")[0], "ผิด"))

    assert len(lampang.rows(OPEN_LINKS)) == 1


@pytest.mark.parametrize("command", [AddMember, NameSuccessor])
def test_an_appointment_accepts_only_the_registered_address(lampang, command) -> None:
    def appoint(email: str) -> int | None:
        return lampang.ask("head", command(lampang.agency, AppointmentCandidate("planner", email=email), TODAY, "ย้าย"))

    with pytest.raises(AddressDiffers):
        appoint("other@example.go.th")
    assert lampang.approvers(appoint("Planner@example.go.th")) == {"governor"}


def test_an_agency_s_appointment_waits_before_any_administrator_can_sign_in(lampang) -> None:
    with lampang.engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(update(Account).filter_by(person_id="admin").values(password_hash=None))

    assert lampang.approvers(lampang.ask("head", newcomer(lampang.agency))) == {"governor", "planner"}


def test_the_person_s_page_says_which_correction_waits(lampang) -> None:
    set_single_administrator(lampang.engine, enabled=True)
    page = f"/people/{lampang.user('officer', lampang.agency)}"

    for login, effect in (("head", "เมื่อผู้ดูแลระบบอนุมัติแล้ว"), ("admin", "ทันที")):
        form = lampang.browser(login).get(page).text.partition("แก้ไขชื่อหรืออีเมล")[2].partition("</details>")[0]
        assert f"อีเมลใหม่มีผล{effect}" in form
        assert ("data-alone" in form) == (login == "admin")


def test_the_second_person_is_emailed_at_once_and_the_owner_even_at_night(lampang) -> None:
    number = lampang.ask("head", lampang.lost_phone("planner"))
    (request,) = lampang.deliver()
    assert "governor@" in request["To"]
    lampang.clock.advance(hours=13)

    lampang.approve("governor", number)

    assert [letter["To"].addresses[0].username for letter in lampang.deliver()] == ["planner"]


def test_a_requester_sees_their_request_before_and_after_its_answer(lampang) -> None:
    number = lampang.ask("head", lampang.lost_phone("planner"))
    head, page = lampang.browser("head"), f"/approvals/{number}"

    waiting = head.get(page).text
    assert "นางสมมติ governor" in words(waiting)
    assert f"{page}/withdrawn" in waiting
    assert f"{page}/approved" not in waiting
    assert head.post(f"{page}/refused", {"note": "ไม่ใช่"}).status_code == 403
    assert "อีกคน" not in words(lampang.browser("governor").get(page).text)
    lampang.approve("governor", number)
    assert head.get(page).status_code == 200
    ((answer,),) = lampang.rows(select(Notification.id).filter_by(person_id="head"))
    assert head.get(f"/notifications/{answer}").location == page
