"""A staff change is judged by its result, whoever asks and by whichever form."""

import datetime as dt
import re
from contextlib import closing

import pytest
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM, NotAuthorized
from saanphaen.web.administration.privacy.person import find_subject
from saanphaen.web.organization.accounts.commands import AccountChangeRefused, ConfirmAddress, SetAccountClosed
from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.staffing.absence_command import RecordAbsence
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment, covers
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.staffing.appointments import AppointmentCandidate, AppointPerson, NameSuccessor
from saanphaen.workflows.organization.staffing.judgement import judge
from saanphaen.workflows.organization.staffing.people import CorrectPerson, RecordDeparture, UndoDeparture
from saanphaen.workflows.organization.staffing.preview import try_change
from saanphaen.workflows.organization.staffing.term_commands import (
    CorrectTerm,
    EndTerm,
    TransferPerson,
    UndoAppointment,
    UndoEnd,
)
from saanphaen.workflows.organization.staffing.undo import UndoStaffImport
from tests.support.core.conversions import run_conversion
from tests.support.core.task_forms import date_fields
from tests.support.organization.privacy import erase_all
from tests.support.organization.staff_list_pages import fields, send, workbook
from tests.support.organization.staffed_installation import PLANNERS
from tests.support.organization.staffed_province import GOVERNOR, SECRETARY, TODAY, Province, newcomer
from tests.support.pages.page_text import words

DEPUTY = "deputy_governor@TH-52"


def day(days):
    return TODAY + dt.timedelta(days=days)


@pytest.fixture
def lampang(sqlite_url, tmp_path, mail_server):
    province = Province(sqlite_url, tmp_path, mail_server)
    with closing(province.engine):
        yield province


def unchecked(lampang):
    return dict(lampang.rows(select(Person.id, Person.email_supplied_by).where(Person.email_supplied_by != "")))


def acting(lampang):
    return lampang.rows(select(ActingOrder.person_id).where(covers(ActingOrder, lampang.clock.now())))


def term_of(lampang, person):
    return max(lampang.rows(select(PositionAppointment.id).filter_by(person_id=person)))[0]


def test_only_an_administrator_s_word_checks_an_address(lampang):
    person = lampang.approve("admin", lampang.ask("governor", newcomer(lampang.agency))).person
    promotion = AppointPerson(DEPUTY, person, TODAY)
    assert lampang.approvers(lampang.ask("governor", promotion)) == {"admin"}
    assert "address/checked" not in lampang.browser("governor").get(f"/people/{person}").text
    with pytest.raises(AccountChangeRefused):
        lampang.ask("admin", ConfirmAddress(person, "other@example.go.th"))

    admin = lampang.admin()
    form = re.search(
        r'action="(\S+/checked)".*?name="email" value="(\S+)"', admin.get(f"/people/{person}").text, re.DOTALL
    )
    admin.post(form[1], {"email": form[2]})

    assert lampang.ask("governor", AppointPerson(SECRETARY, person, TODAY)) is None
    lampang.approve("admin", *lampang.waiting())  # The check does not make the earlier request outdated.


def test_a_new_signer_with_an_address_takes_one_approval_which_also_invites(lampang):
    person = lampang.approve("admin", lampang.ask("governor", newcomer(SECRETARY))).person

    assert (lampang.account(person) is not None, lampang.waiting()) == (True, [])


def test_an_administrator_does_not_check_an_address_that_she_supplied_as_a_head(lampang):
    person = lampang.add("head")
    lampang.give("head", ADMIN)

    assert lampang.approvers(lampang.ask("head", ConfirmAddress(person, "new@example.go.th"))) == {"admin"}


def test_a_signer_s_absence_waits_if_the_substitute_s_address_is_unchecked(lampang):
    own = lampang.sign_up(lampang.add("head"))
    secretary = lampang.browser(lampang.user("secretary", SECRETARY))
    form = {"v:substitute": own, "v:reason": "ลา", **date_fields("start", TODAY), **date_fields("end", day(5))}

    page = secretary.get(secretary.post("/away", form).location)

    (number,) = lampang.waiting()
    assert f"/offices/requests/{number}/withdrawn" in page.text
    assert secretary.get(f"/approvals/{number}").status_code == 200  # The notification of the answer links here.
    assert (acting(lampang), lampang.approvers(number)) == ([], {"admin"})
    lampang.clock.advance(days=1)
    admin = lampang.admin()
    assert "new@example.go.th" in admin.get(f"/approvals/{number}").text
    admin.post(f"/approvals/{number}/approved")
    assert acting(lampang) == [(own,)]
    with pytest.raises(NotAuthorized):
        lampang.ask("head", RecordAbsence("secretary", "planner", day(9), day(10), "ลา"))


@pytest.mark.parametrize("by", ["head", "admin"])
def test_a_substitute_s_successor_inherits_a_signer_s_powers_only_with_a_checked_address(lampang, by):
    lampang.ask(lampang.user("secretary", SECRETARY), RecordAbsence("secretary", "planner", TODAY, day(9), "ลา"))
    candidate = AppointmentCandidate(name="นายใหม่ มาดี", email="new@example.go.th")
    assert lampang.ask(by, NameSuccessor(PLANNERS, candidate, day(2), "x", after=term_of(lampang, "planner"))) is None

    lampang.clock.advance(days=3)
    lampang.engine.run_due()

    assert len(acting(lampang)) == (by == "admin")


@pytest.mark.parametrize(("by", "days", "waits"), [("head", -1, True), ("admin", 5, True), ("head", 5, False)])
def test_every_way_back_for_a_leaver_gets_the_same_verdict(lampang, by, days, waits):
    lampang.clock.advance(days=3)
    for person in ("a", "b", "c"):
        lampang.user(person, PLANNERS)
    lampang.clock.advance(days=3)
    for person in ("a", "b", "c"):
        assert lampang.ask(by, RecordDeparture(person, day(6 + days), "x")) is None

    for command in (UndoDeparture("a"), UndoEnd(term_of(lampang, "b")), AppointPerson(PLANNERS, "c", day(12))):
        number = lampang.ask("head", command)
        assert (number is not None) == waits
        if waits:
            assert lampang.approvers(number) == {"admin"}
            lampang.approve("admin", number)

    assert lampang.rows(select(Person.id).where(Person.left_at.is_not(None))) == []


def test_a_head_ends_the_appointment_of_somebody_from_another_unit_only_with_an_administrator(lampang):
    lampang.user("shared", "province_strategy@TH-55")
    term = lampang.give("shared", PLANNERS)
    lampang.clock.advance(days=3)

    assert lampang.ask("head", EndTerm(term_of(lampang, "planner"), "x")) is None
    assert lampang.approvers(lampang.ask("head", CorrectTerm(term, TODAY, day(9), ""))) == {"admin"}
    number = lampang.ask("head", EndTerm(term, "x"))
    assert lampang.approvers(number) == {"admin"}
    lampang.approve("admin", number)

    assert lampang.rows(select(PositionAppointment.valid_to).filter_by(id=term)) == [(lampang.clock.now(),)]


def test_a_head_does_not_make_an_administrator_s_departure_her_own_by_bringing_it_forward(lampang):
    assert lampang.ask("admin", RecordDeparture("planner", day(5), "x")) is None
    assert lampang.ask("head", RecordDeparture("planner", day(4), "x")) is None

    assert lampang.approvers(lampang.ask("head", UndoDeparture("planner"))) == {"admin"}


@pytest.mark.parametrize("is_transfer", [False, True])
def test_withdrawing_a_reappointment_restores_the_departure(lampang, is_transfer):
    old = term_of(lampang, "planner")
    ends = select(Person.left_at, PositionAppointment.valid_to).join_from(Person, PositionAppointment)
    ends = ends.where(PositionAppointment.id == old)
    lampang.ask("governor", RecordDeparture("planner", day(5), "x"))
    recorded = lampang.rows(ends)
    command = TransferPerson(old, SECRETARY, day(2), "x") if is_transfer else AppointPerson(PLANNERS, "planner", day(6))
    assert lampang.ask("governor", command) is None
    assert lampang.rows(ends)[0][0] is None

    assert lampang.ask("governor", UndoAppointment(term_of(lampang, "planner"), "x")) is None

    assert lampang.rows(ends) == recorded


def test_a_successor_s_later_start_does_not_keep_a_leaver_in_the_position(lampang):
    old = term_of(lampang, "planner")
    lampang.ask("head", NameSuccessor(PLANNERS, AppointmentCandidate("governor"), day(3), "x", after=old))
    lampang.ask("head", RecordDeparture("planner", day(4), "x"))

    assert lampang.ask("head", CorrectTerm(term_of(lampang, "governor"), day(9), None, "", "x")) is None

    end = select(PositionAppointment.valid_to).filter_by(id=old)
    assert lampang.rows(end) == lampang.rows(select(Person.left_at).filter_by(id="planner"))


def test_a_pending_departure_hides_no_new_address_of_an_account_in_use(lampang):
    lampang.ask("admin", CorrectPerson("planner", "นางสมมติ planner", ""))
    lampang.ask("head", RecordDeparture("planner", day(5), "x"))

    def reappoint_with_address(uow):  # as a staff list does
        person = uow.session.get(Person, "planner")
        person.left_at, person.email = None, "mine@example.go.th"

    with lampang.engine.unit_of_work(lampang.actor("head")) as uow:
        assert "account_access" in judge(uow, try_change(uow, reappoint_with_address))


def test_undoing_an_import_brings_back_an_unchecked_address_as_unchecked(lampang):
    person = lampang.add("head")
    admin = lampang.admin()
    row = (1, "นายใหม่ new", "นักวิเคราะห์นโยบายและแผน", "กลุ่มงานยุทธศาสตร์ฯ", "real@example.go.th")
    address = send(admin, workbook(row), address="/people/import/TH-52").location
    admin.post(address, {**fields(admin.get(address).text), "act": "take"})
    assert unchecked(lampang) == {}

    lampang.ask("admin", UndoStaffImport(*lampang.rows(select(StoredImport.id))[0]))

    assert unchecked(lampang) == {person: "head"}


def test_erasing_a_leaver_closes_the_request_that_would_bring_them_back(lampang):
    lampang.clock.advance(days=3)
    lampang.ask("head", RecordDeparture("planner", day(1), "x"))
    assert lampang.ask("head", UndoDeparture("planner")) is not None

    with lampang.engine.unit_of_work(lampang.actor("admin")) as uow:
        erase_all(uow, find_subject(uow.session, "planner"), reason="x")

    assert lampang.waiting() == []


def test_administrators_are_notified_once_when_a_request_passes_to_them(lampang):
    number = lampang.ask("head", lampang.lost_phone("planner"))
    notified = select(Notification.person_id).filter_by(key=f"act:{number}:waiting")
    lampang.end("governor", GOVERNOR)
    assert lampang.rows(notified) == [("governor",)]

    for _hour in range(2):
        lampang.clock.advance(hours=1)
        lampang.engine.run_due()

    assert sorted(lampang.rows(notified)) == [("admin",), ("governor",)]


def test_the_page_names_the_operator_s_command_if_the_only_approver_is_locked_out(lampang):
    admin = lampang.admin()
    reset = lampang.ask("admin", lampang.lost_phone(lampang.user("second", ADMIN)))
    other = lampang.ask("admin", AppointPerson(DEPUTY, "planner", TODAY))

    for number in (reset, other):
        assert "saanphaen users reset-totp second" in words(admin.get(f"/approvals/{number}").text)
    lampang.user("third", ADMIN)
    assert "reset-totp" not in admin.get(f"/approvals/{reset}").text
    assert lampang.waiting() == [other, reset]


@pytest.mark.parametrize("has_new_phone", [False, True])
def test_a_request_about_a_lost_phone_ends_with_that_authenticator(lampang, has_new_phone):
    reset = lampang.lost_phone("planner")
    lampang.ask("head", reset)
    other = lampang.ask("admin", lampang.lost_phone(lampang.user("second", ADMIN)))

    with lampang.engine.unit_of_work(SYSTEM) as uow:
        if has_new_phone:
            two_factor.enable(uow.session, reset.account, "y", step=0, now=uow.now)
        else:
            two_factor.remove(uow.session, reset.account, now=uow.now)

    assert lampang.waiting() == [other]


def test_closing_an_account_ends_a_colleague_s_request_to_close_it(lampang):
    close = SetAccountClosed(lampang.account("planner").id, closed=True, reason="x")
    lampang.user("second", ADMIN)
    first, second = lampang.ask("admin", close), lampang.ask("second", close)
    assert lampang.waiting() == [second, first]

    lampang.approve("second", first)

    assert lampang.waiting() == []


def test_the_upgrade_marks_what_heads_supplied_and_takes_no_position_away(lampang):
    added, corrected = (lampang.add("head", email=f"{name}@example.go.th") for name in ("one", "two"))
    lampang.add("admin", email="three@example.go.th")
    lampang.give(added, DEPUTY)
    lampang.ask("admin", CorrectPerson(corrected, "นายใหม่ two", "real@example.go.th"))
    lampang.approve("admin", lampang.ask("head", CorrectPerson("planner", "นางสมมติ planner", "mine@example.go.th")))
    terms = select(PositionAppointment.id, PositionAppointment.valid_to)
    before = unchecked(lampang), lampang.rows(terms)
    with lampang.engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(update(Person).values(email_supplied_by=""))

    run_conversion(lampang.engine, "unchecked_addresses")

    assert (unchecked(lampang), lampang.rows(terms)) == before
    assert before[0] == {added: "head", "planner": "head"}
