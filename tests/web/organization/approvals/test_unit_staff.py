"""A province or cluster looks after its own staff, and nobody gains an account or a position in that way."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, NotAuthorized
from saanphaen.web.organization.accounts.commands import AccountChangeRefused, IssueSignInSlip
from saanphaen.web.organization.accounts.invitation_commands import InvitePeople
from saanphaen.web.organization.accounts.models import AccountAction, OneTimeLink, SecondFactor
from saanphaen.workflows.core.database.running_command import applying_command
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.authors import lacks_independent_check
from saanphaen.workflows.organization.approvals.lifecycle import RequestAnswered
from saanphaen.workflows.organization.approvals.models import ApprovalRequest, RequestState
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.roles import ADMIN, IN_PROVINCES, ROLES, UnitKind, position_for_unit
from saanphaen.workflows.organization.safeguards.two_person_rule import save_rule, set_single_administrator
from saanphaen.workflows.organization.safeguards.unchecked_addresses import with_unchecked_address
from saanphaen.workflows.organization.staffing.appointments import (
    AppointmentCandidate,
    AppointPerson,
    IssueActingOrder,
    NameSuccessor,
)
from saanphaen.workflows.organization.staffing.people import CorrectPerson
from saanphaen.workflows.organization.staffing.term_commands import TransferPerson
from tests.support.core.task_forms import date_fields
from tests.support.organization.staff_list_pages import fields, send, workbook
from tests.support.organization.staffed_installation import PLANNERS, code_in, set_password
from tests.support.organization.staffed_province import GOVERNOR, HASH, HEAD, SECRETARY, TODAY, Province, newcomer
from tests.support.pages.page_text import words
from tests.support.web import PASSWORD


@pytest.fixture
def lampang(sqlite_url, tmp_path, mail_server) -> Iterator[Province]:
    province = Province(sqlite_url, tmp_path, mail_server)
    with closing(province.engine):
        yield province


def test_an_officer_goes_from_appointment_to_a_lost_phone_without_an_administrator(lampang) -> None:
    head, planner = lampang.browser("head"), lampang.browser("planner")
    form = {"v:name": "นายใหม่ มาดี", "v:email": "new@example.go.th", **date_fields("start", TODAY)}

    office = head.post(f"/offices/{lampang.agency.partition('@')[2]}/people/new", form).location

    assert "นางสมมติ planner" in words(head.get(office).text)
    asked = re.search(r"/approvals/\d+", planner.get("/tasks").text)[0]
    assert asked not in lampang.admin().get("/tasks").text
    assert sorted(lampang.rows(select(Notification.person_id))) == [("governor",), ("planner",)]
    assert "new@example.go.th" in planner.get(asked).text
    assert "new@example.go.th" in planner.get(planner.post(f"{asked}/approved").location).text
    (first,) = (letter for letter in lampang.deliver() if "new@" in letter["To"])
    ((officer,),) = lampang.rows(select(PositionAppointment.person_id).filter_by(position=lampang.agency))

    assert f"/people/{officer}/invitation" in head.get(f"/people/{officer}").text
    head.post(f"/people/{officer}/invitation")
    (second,) = lampang.deliver()
    assert set_password(lampang.visitor(), code_in(first)) != 303
    assert set_password(lampang.visitor(), code_in(second)) == 303

    lampang.lost_phone(officer)
    assert f"/people/{officer}/second-factor/reset" in head.get(f"/people/{officer}").text
    head.post(f"/people/{officer}/second-factor/reset")
    (number,) = lampang.waiting()
    assert head.post(f"/approvals/{number}/approved").status_code == 403
    assert lampang.rows(select(SecondFactor.account_id)) != []
    planner.post(f"/approvals/{number}/approved")

    told = words(lampang.browser("new@example.go.th").get("/notifications").text)
    assert "นางสมมติ head" in told
    assert "นางสมมติ planner" in told
    log = select(AccountAction.kind, AccountAction.actor, AccountAction.approved_by).order_by(AccountAction.id)
    assert lampang.rows(log) == [
        ("invited_by_unit", "head", "planner"),
        ("invited_by_unit", "head", "head"),
        ("second_step", "head", "planner"),
    ]
    assert ("admin",) not in lampang.rows(select(Notification.person_id))


def test_what_each_role_may_request_and_approve_and_whose_account_a_unit_looks_after(lampang) -> None:
    people = {"governor": "governor", "province_office_head": "head", "system_admin": "admin"}
    for role in ROLES.values():
        if role.code not in people:
            unit = lampang.office(role.level) if role.level in IN_PROVINCES[1:] else lampang.agency.partition("@")[2]
            people[role.code] = lampang.user(role.code, position_for_unit(role.code, unit))
    lampang.user("far-head", "province_office_head@TH-50")
    officer = lampang.user("officer", lampang.agency)
    reset = lampang.lost_phone(officer)
    lampang.employ("unused", "นายยัง ไม่ใช้", email="unused@example.go.th")
    number = lampang.ask("head", reset)
    second_people = {"governor", "deputy_governor", "province_committee", "province_strategy"}

    assert lampang.approvers(number) == second_people | {"planner"}
    for role, person in {**people, "elsewhere": "far-head"}.items():
        browser = lampang.browser(person)
        is_head = role in {"governor", "province_office_head"}
        reads = role in second_people | {"system_admin", "auditor", "province_office_head"}
        assert browser.get(f"/approvals/{number}").status_code == (200 if reads else 404), role
        assert browser.post("/people/unused/invitation").status_code == (303 if is_head else 404), role
        assert browser.post("/people/officer/second-factor/reset").status_code == (303 if is_head else 404), role
        if not is_head and role != "system_admin":
            for command in (reset, InvitePeople(("unused",))):
                with pytest.raises(NotAuthorized):
                    lampang.ask(person, command)
        if role not in second_people | {"system_admin"}:
            with pytest.raises(NotAuthorized):
                lampang.approve(person, number)

    head = lampang.browser("head")
    ordinary = {"province_strategy", "agency", "district_office", "local_government", "civil_society", "business"}
    for role, person in people.items():
        if ROLES[role].level not in {UnitKind.PROVINCE, *IN_PROVINCES}:
            lampang.give(person, PLANNERS)  # A head may appoint anybody to their own office.
            with pytest.raises(NotAuthorized):
                lampang.ask("head", lampang.lost_phone(person))
            assert "account-title" not in head.get(f"/people/{person}").text, role
            for action in ("invitation", "second-factor/reset"):
                assert head.post(f"/people/{person}/{action}").status_code == 404, role
            continue
        approvers = lampang.approvers(lampang.ask("head", lampang.lost_phone(person)))
        assert ("planner" in approvers, approvers == {"admin"}) == (role in ordinary, role not in ordinary), role


def test_a_cluster_looks_after_its_own_office_but_not_its_provinces(lampang) -> None:
    lampang.user("chief", "cluster_head@NU1")
    lampang.user("secretary", "cluster_committee@NU1")

    person = lampang.sign_up(lampang.add("chief", "cluster_office@NU1"))

    assert lampang.rows(select(AccountAction.kind)) == [("invited_by_unit",)]
    assert lampang.approvers(lampang.ask("chief", lampang.lost_phone(person))) == {"secretary"}
    with pytest.raises(NotAuthorized):
        lampang.ask("chief", lampang.lost_phone("planner"))


def test_existing_installations_keep_their_rules_until_they_opt_in(sqlite_url, tmp_path, mail_server) -> None:
    lampang = Province(sqlite_url, tmp_path, mail_server, units_manage_staff=False)
    with closing(lampang.engine):
        lampang.user("second", ADMIN)

        person = lampang.add("head")

        assert (lampang.account(person), lampang.waiting()) == (None, [])
        number = lampang.ask("head", newcomer(lampang.agency, "b@example.go.th"))
        assert lampang.approvers(number) == {"admin", "second"}
        assert lampang.browser("head").post(f"/people/{person}/invitation").status_code == 404


def test_the_confirmation_says_how_to_invite_a_new_administrator(lampang) -> None:
    admin = lampang.admin()
    form = {"v:name": "นายใหม่ มาดี", "v:email": "new@example.go.th", "v:position": ADMIN, **date_fields("start", TODAY)}

    page = admin.get(admin.post("/offices/TH/people/new", form).location)

    assert "ระบบไม่เชิญผู้ดูแลระบบคนใหม่โดยอัตโนมัติ" in words(page.text)


def test_an_administrator_s_appointment_invites_everybody_but_a_new_administrator(lampang) -> None:
    governor = lampang.add("admin", "governor@TH-55")
    administrator = lampang.add("admin", ADMIN, "other@example.go.th")

    assert lampang.rows(select(AccountAction.person_id, AccountAction.kind)) == [(governor, "invited")]
    assert (lampang.account(administrator), lampang.waiting()) == (None, [])


@pytest.mark.parametrize(
    ("by", "position", "email", "slips"),
    [
        ("head", PLANNERS, "", 1),
        ("head", PLANNERS, "head@example.go.th", 1),
        ("governor", SECRETARY, "", 1),
    ],
    ids=["no address", "the head's own address", "a signer"],
)
def test_administrators_get_a_task_for_an_invitation_that_a_head_cannot_send(lampang, by, position, email, slips):
    person = lampang.add(by, position, email)

    (number,) = lampang.waiting()
    assert (lampang.account(person), lampang.approvers(number)) == (None, {"admin"})
    assert lampang.ask(by, InvitePeople((person,))) == number
    assert len(lampang.approve("admin", number).slips) == slips
    assert lampang.rows(select(AccountAction.kind)) == [("invited_by_slip" if slips else "invited",)]


def test_the_task_shows_its_slip_to_the_administrator_and_ends_if_the_person_is_invited_otherwise(lampang) -> None:
    admin = lampang.admin()
    lampang.add("head", email="")
    slip = words(admin.post(f"/approvals/{lampang.waiting()[0]}/approved").text)
    assert set_password(lampang.visitor(), re.search(r"\b\w{4}(-\w{4}){3}\b", slip)[0]) == 303
    person = lampang.add("governor", SECRETARY, "")
    lampang.ask("admin", CorrectPerson(person, "นายใหม่", "new@example.go.th"))

    admin.post("/users/invite", {"person": person, "way": "mail"})

    assert lampang.waiting() == []


def test_a_head_s_list_invites_whom_it_can_and_makes_one_task_of_the_rest(lampang) -> None:
    emails = {"ก้อง": "kong@example.go.th", "บุญ": None, "มาลี": None}
    rows = [(1, f"นาย{name} สมมติ", "นักวิเคราะห์นโยบายและแผน", "กลุ่มงานยุทธศาสตร์ฯ", emails[name]) for name in emails]
    head = lampang.browser("head")
    address = send(head, workbook(*rows), address="/people/import/TH-52").location

    head.post(address, {**fields(head.get(address).text), "act": "take"})

    assert [letter["To"].addresses[0].username for letter in lampang.deliver()] == ["kong"]
    (number,) = lampang.waiting()
    assert [slip.name for slip in lampang.approve("admin", number).slips] == ["นายบุญ สมมติ", "นายมาลี สมมติ"]


def test_an_account_in_use_gets_no_invitation_and_its_owner_hears_of_an_appointment(lampang) -> None:
    lampang.user("far", "province_strategy@TH-50")

    lampang.approve("admin", lampang.ask("head", AppointPerson(PLANNERS, "far", TODAY)))

    for person, error in (("far", NotAuthorized), ("planner", AccountChangeRefused)):
        with pytest.raises(error):
            lampang.ask("head", InvitePeople((person,)))
    assert lampang.rows(select(OneTimeLink.id)) == []
    assert "นางสมมติ head" in words(lampang.browser("far").get("/notifications").text)


def test_appointing_another_unit_s_person_gives_no_way_into_their_unused_account(lampang) -> None:
    lampang.employ("far", "นายไกล มาก", "governor@TH-50", email="far@example.go.th")
    with pytest.raises(NotAuthorized):
        lampang.ask("head", InvitePeople(("far",)))

    number = lampang.ask("head", AppointPerson(PLANNERS, "far", TODAY))

    assert (lampang.account("far"), lampang.approvers(number)) == (None, {"admin"})
    assert lampang.approvers(lampang.ask("head", AppointPerson(lampang.agency, "far", TODAY))) == {"admin"}


def test_addresses_slips_and_resets_are_never_a_head_s_alone_whatever_the_rule_says(lampang) -> None:
    person = lampang.add("head")
    set_single_administrator(lampang.engine, enabled=True)
    with lampang.engine.unit_of_work(SYSTEM) as uow:
        save_rule(uow.session, [], reason="x", actor=SYSTEM, now=uow.now)

    assert lampang.approvers(lampang.ask("head", CorrectPerson(person, "นายใหม่ new", "mine@example.go.th"))) == {
        "admin"
    }
    assert lampang.approvers(lampang.ask("head", lampang.lost_phone("planner"))) == {"governor"}
    with pytest.raises(NotAuthorized):
        lampang.ask("head", IssueSignInSlip(lampang.account(person).id))


@pytest.mark.parametrize("tie", ["future position elsewhere", "acts for the head", "signed until today"])
def test_a_waiting_reset_passes_to_administrators_when_its_subject_gains_a_tie(lampang, tie) -> None:
    number = lampang.ask("head", lampang.lost_phone("planner"))
    assert lampang.approvers(number) == {"governor"}

    if tie == "future position elsewhere":
        lampang.give("planner", "nesdc@TH", in_days=200)
    elif tie == "acts for the head":
        lampang.let_act("planner", HEAD)
    else:
        lampang.give("planner", SECRETARY)
        lampang.end("planner", SECRETARY)

    assert lampang.approvers(number) == {"admin"}
    with pytest.raises(NotAuthorized):
        lampang.approve("governor", number)
    lampang.clock.advance(days=31)
    assert lampang.approvers(number) == ({"governor"} if tie == "signed until today" else {"admin"})


def test_nobody_whom_the_requester_appointed_or_invited_approves_even_through_others(lampang) -> None:
    lampang.end("governor", GOVERNOR)
    reset = lampang.lost_phone(lampang.user("officer", lampang.agency))
    appointed = lampang.sign_up(lampang.add("head"))
    lampang.employ("invited", "นายเชิญ ใหม่", email="invited@example.go.th")
    lampang.ask("head", InvitePeople(("invited",)))
    lampang.sign_up("invited")
    lampang.give(lampang.user("chained", lampang.agency), PLANNERS, by=Actor(appointed))

    number = lampang.ask("head", reset)

    assert lampang.approvers(number) == {"planner"}
    lampang.end("planner", PLANNERS)
    assert lampang.approvers(number) == {"admin"}
    for person in (appointed, "invited", "chained", "head"):
        with pytest.raises(NotAuthorized):
            lampang.approve(person, number)


def test_an_account_that_the_head_set_up_cannot_request_what_the_head_or_another_such_account_approves(lampang):
    first, _second = (lampang.sign_up(lampang.add("head", email=f"{name}@example.go.th")) for name in ("one", "two"))
    lampang.let_act(first, HEAD)

    number = lampang.ask(first, lampang.lost_phone("planner"))

    assert lampang.approvers(number) == {"governor"}


def test_the_head_does_not_approve_the_request_of_a_substitute_whom_they_appointed(lampang) -> None:
    for person in ("one", "two"):
        lampang.give(lampang.user(person, lampang.agency), PLANNERS, by=Actor("head"))
    lampang.let_act("one", HEAD)

    assert lampang.approvers(lampang.ask("one", lampang.lost_phone("planner"))) == {"governor"}


def test_a_substitute_from_another_office_and_the_person_concerned_are_no_second_people(lampang) -> None:
    lampang.user("officer", lampang.agency)
    with lampang.engine.unit_of_work(SYSTEM) as uow:
        order = {"kind": "on_behalf", "number": "1", "valid_from": uow.now, "recorded_at": uow.now, "end_reason": ""}
        uow.session.add(ActingOrder(person_id="officer", position=PLANNERS, recorded_by=SYSTEM.id, **order))

    assert lampang.approvers(lampang.ask("head", AppointPerson(lampang.agency, "planner", TODAY))) == {"governor"}
    assert lampang.approvers(lampang.ask("head", AppointPerson(lampang.agency, "head", TODAY))) == {"admin"}


@pytest.mark.parametrize("is_relaxed", [False, True])
def test_a_head_needs_an_administrator_to_make_a_signer_of_an_account_that_they_set_up(lampang, is_relaxed) -> None:
    if is_relaxed:
        set_single_administrator(lampang.engine, enabled=True)
        with lampang.engine.unit_of_work(SYSTEM) as uow:
            save_rule(uow.session, [], reason="x", actor=SYSTEM, now=uow.now)
    own = lampang.sign_up(lampang.add("governor"))
    order = IssueActingOrder(HEAD, own, ActingKind.ON_BEHALF, "2/2569", TODAY, TODAY)

    assert lampang.approvers(lampang.ask("governor", AppointPerson(SECRETARY, own, TODAY))) == {"admin"}
    assert lampang.approvers(lampang.ask("governor", order)) == {"admin"}
    assert lampang.ask("governor", AppointPerson(SECRETARY, "planner", TODAY)) is None


def test_an_acting_head_s_appointment_of_a_peer_stays_with_administrators(lampang) -> None:
    lampang.let_act("planner", HEAD)

    assert lampang.approvers(lampang.ask("planner", newcomer(PLANNERS))) == {"admin"}
    lampang.employ("officer", "นายย้าย มา", lampang.agency)
    ((term,),) = lampang.rows(select(PositionAppointment.id).filter_by(person_id="officer"))
    transfer = TransferPerson(term, PLANNERS, TODAY + dt.timedelta(days=40), "ย้าย")
    assert lampang.approvers(lampang.ask("planner", transfer)) == {"admin"}


def test_an_administrator_does_not_answer_a_head_s_request_about_their_own_account(lampang) -> None:
    lampang.user("second", ADMIN)
    lampang.give("second", PLANNERS)

    number = lampang.ask("head", CorrectPerson("second", "นางสมมติ second", "mine@example.go.th"))

    assert lampang.approvers(number) == {"admin"}
    with pytest.raises(NotAuthorized):
        lampang.approve("second", number)


def test_two_accounts_that_one_head_invited_are_no_independent_check(lampang) -> None:
    one, two = (lampang.sign_up(lampang.add("head", email=f"{name}@example.go.th")) for name in ("one", "two"))
    lampang.clock.advance(days=60)

    with lampang.engine.reading() as read:
        approved = {"asked_by": one, "state": RequestState.APPROVED, "answered_at": read.now}
        requests = [ApprovalRequest(answered_by=person, **approved) for person in (two, "head", "planner")]
        assert [lacks_independent_check(read.session, request) for request in requests] == [True, True, False]


def test_an_administrator_is_warned_before_trusting_an_account_that_a_head_invited(lampang) -> None:
    own = lampang.sign_up(lampang.add("head"))
    lampang.user("second", ADMIN)

    number = lampang.ask("admin", AppointPerson("deputy_governor@TH-52", own, TODAY))

    second = lampang.browser("second")
    assert "new@example.go.th" in second.get(f"/approvals/{number}").text
    assert "new@example.go.th" in second.get(second.post(f"/approvals/{number}/approved").location).text
    with lampang.engine.reading() as read:
        assert with_unchecked_address(read.session, [own, "planner"]) == {own}


def test_a_new_address_takes_an_account_that_a_head_invited_from_whoever_set_its_password(lampang) -> None:
    own = lampang.sign_up(lampang.add("head"))
    lampang.lost_phone(own)
    lampang.deliver()
    intruder = lampang.browser("new@example.go.th")

    lampang.ask("admin", CorrectPerson(own, "นายใหม่ new", "real@example.go.th"))
    lampang.ask("admin", CorrectPerson("planner", "นางสมมติ planner", "other@example.go.th"))

    assert (lampang.account(own).password_hash, lampang.account("planner").password_hash) == (None, HASH)
    assert lampang.rows(select(SecondFactor.account_id)) == []
    assert "/sign-in" in intruder.get("/tasks").location
    (letter,) = (
        letter
        for letter in lampang.deliver()
        if "real@" in letter["To"] and "/begin#" in letter.get_body(("plain",)).get_content()
    )
    assert set_password(lampang.visitor(), code_in(letter)) == 303


@pytest.mark.parametrize("heads_help", [False, True])
def test_the_code_page_names_the_head_only_where_heads_can_help(sqlite_url, tmp_path, mail_server, heads_help) -> None:
    lampang = Province(sqlite_url, tmp_path, mail_server, units_manage_staff=heads_help)
    with closing(lampang.engine):
        lampang.lost_phone("planner")
        browser = lampang.visitor()

        page = browser.get(browser.post("/sign-in", {"login": "planner", "password": PASSWORD}).location).text

        assert "หากไม่มีทั้งสองอย่าง" in page
        assert ("หัวหน้า" in page) == heads_help


def test_a_unit_approves_an_agency_s_successor(lampang) -> None:
    term = lampang.give(lampang.user("officer", PLANNERS), lampang.agency)
    lampang.clock.advance(days=1)
    candidate = AppointmentCandidate(name="นายใหม่ มาดี", email="new@example.go.th")
    number = lampang.ask("head", NameSuccessor(lampang.agency, candidate, TODAY.replace(day=30), "ย้าย", after=term))

    assert lampang.approvers(number) == {"governor", "planner"}
    assert lampang.account(lampang.approve("planner", number).person) is not None


@pytest.mark.parametrize("leaver", ["head", "officer"])
def test_a_request_lapses_when_its_requester_or_its_subject_leaves_the_unit(lampang, leaver) -> None:
    number = lampang.ask("head", lampang.lost_phone(lampang.user("officer", lampang.agency)))

    lampang.end(leaver, HEAD if leaver == "head" else lampang.agency)

    with pytest.raises(changes.RequesterNotAuthorized):
        lampang.approve("planner", number)


@pytest.mark.both_databases
def test_two_approvals_at_once_appoint_and_invite_once(database_url, tmp_path, mail_server) -> None:
    lampang = Province(database_url, tmp_path, mail_server)
    with closing(lampang.engine), ThreadPoolExecutor(2) as pool:
        number = lampang.ask("head", newcomer(lampang.agency))

        answers = [pool.submit(lampang.approve, person, number) for person in ("governor", "planner")]

        assert {type(answer.exception()) for answer in answers} == {type(None), RequestAnswered}
        assert len(lampang.rows(select(OneTimeLink.id))) == 1


def test_an_approved_invitation_counts_only_those_who_still_needed_one(lampang) -> None:
    lampang.employ("waiting", "นายรอ คำเชิญ", email="waiting@example.go.th")
    command = InvitePeople(("waiting", "planner"))

    with lampang.engine.unit_of_work(lampang.actor("head")) as uow, applying_command(command.covers, None):
        sent = command.apply(uow)

    assert (sent.email_count, sent.slips) == (1, [])
