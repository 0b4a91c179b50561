"""Staffing and account commands enforce permissions and two-person approval without a web application."""

import datetime as dt
from dataclasses import replace

import pytest
from sqlalchemy import delete, select

from saanphaen.engine import Actor, Base, NotAuthorized
from saanphaen.web.administration.privacy.person import find_subject, named_subject
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.address_changes import StoredAccounts
from saanphaen.web.organization.accounts.commands import (
    IssueSignInSlip,
    ResetSecondFactor,
    SetAccountClosed,
    UnlinkIdentity,
)
from saanphaen.web.organization.accounts.models import Account, AccountAction, Identity, OneTimeLink, SecondFactor
from saanphaen.web.organization.first_steps.views import AddFirstColleague
from saanphaen.web.organization.staffing.staff_import.command import ImportStaffList, Selection, StaffImportPreview
from saanphaen.web.organization.staffing.staff_import.store import dump_staff, load_staff, save_choice
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.store import ParsedFile, add_import
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.approvals.differences import CodedValue, read_differences, text
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated, as_requester
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from saanphaen.workflows.organization.area import STAFFING_COMMANDS
from saanphaen.workflows.organization.delegation.absences import record_absence
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment, TwoPersonRuleRow, Unit
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.positions.dates import end_of_day, start_of_day
from saanphaen.workflows.organization.safeguards.two_person_rule import ApprovalNeeded
from saanphaen.workflows.organization.staff_import.applying import preview_staff_import
from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices
from saanphaen.workflows.organization.staffing.accounts import connect_accounts
from saanphaen.workflows.organization.staffing.appointments import (
    AddMember,
    AppointmentCandidate,
    AppointPerson,
    IssueActingOrder,
    NameSuccessor,
)
from saanphaen.workflows.organization.staffing.people import CorrectPerson, EndLastDay, RecordDeparture, UndoDeparture
from saanphaen.workflows.organization.staffing.preview import staff_label
from saanphaen.workflows.organization.staffing.term_commands import (
    CloseOffice,
    CorrectTerm,
    EndTerm,
    TransferPerson,
    UndoAppointment,
    UndoEnd,
)
from tests.support.organization.privacy import erase_all
from tests.support.organization.staff_list_pages import workbook
from tests.support.organization.staffing_forms import IDS, PLANNERS, add_people

FIRST, SECOND = Actor("demo-th-system-admin"), Actor("demo-th-second-admin")
GOVERNOR, HEAD, DEPUTY = Actor("demo-th52-governor"), Actor("demo-th52-head"), Actor("demo-th52-deputy")
TODAY, START, END = dt.date(2025, 6, 13), dt.date(2025, 6, 14), dt.date(2025, 6, 30)
OFFICE_HEAD, COMMITTEE, NEW = "province_office_head@TH-52", "province_committee@TH-52", "นางใหม่ สมมติ"
LISTED = ("นายก้อง สมมติ", "นางสาวบุญ ทดลอง", "นายกล้า ตัวอย่าง")


def has(table, **values):
    return lambda session: session.scalars(select(table).filter_by(**values)).first() is not None


def lacks(table, **values):
    return lambda session: not has(table, **values)(session)


# A command, the action that it counts as, and its effect.
CASES = [
    (
        AppointPerson(COMMITTEE, "appoint", START, END),
        "appoint",
        has(PositionAppointment, person_id="appoint", valid_to=end_of_day(END)),
    ),
    (AddMember(COMMITTEE, AppointmentCandidate(name=NEW), START), "appoint", has(Person, name=NEW)),
    (
        NameSuccessor(PLANNERS, AppointmentCandidate(name="นายต่อ สมมติ"), START, "x", after=IDS["follow"]),
        "appoint",
        has(PositionAppointment, replaces=IDS["follow"]),
    ),
    (
        IssueActingOrder(OFFICE_HEAD, "order", ActingKind.ON_BEHALF, "7/2568", TODAY, START),
        "acting_order",
        has(ActingOrder, number="7/2568"),
    ),
    (EndTerm(IDS["end"], "x"), "dismiss", has(PositionAppointment, person_id="end", ended_by=FIRST.id)),
    (
        TransferPerson(IDS["move"], COMMITTEE, START, "x"),
        "appoint",
        has(PositionAppointment, person_id="move", position=COMMITTEE),
    ),
    (
        CorrectTerm(IDS["term"], START, END, ""),
        "dismiss",
        has(PositionAppointment, person_id="term", valid_from=start_of_day(START)),
    ),
    (UndoEnd(IDS["go_on"]), "appoint", has(PositionAppointment, person_id="go_on", valid_to=None)),
    (
        UndoAppointment(IDS["call_off"], "x"),
        "dismiss",
        has(PositionAppointment, person_id="call_off", valid_to=PositionAppointment.valid_from),
    ),
    (CloseOffice("TH-52-AGRI", "x"), "dismiss", lacks(Unit, code="TH-52-AGRI", closed_at=None)),
    (
        CorrectPerson("correct", "นายอื่น สมมติ", "new@example.go.th"),
        "account_access",
        has(Person, email="new@example.go.th"),
    ),
    (RecordDeparture("leave", END, "x"), "dismiss", has(Person, id="leave", left_at=end_of_day(END))),
    (UndoDeparture("return"), "appoint", has(PositionAppointment, person_id="return", valid_to=None)),
    (ImportStaffList("TH-55", 1), "appoint", has(Person, name=LISTED[2])),
    (AddFirstColleague("TH-51", "นางแรก สมมติ"), "appoint", has(AccountAction, kind="invited_by_slip")),
    (SetAccountClosed(IDS["closed"], True, "x"), "dismiss", lacks(Account, person_id="closed", disabled_at=None)),
    (ResetSecondFactor(IDS["factor"]), "account_access", lacks(SecondFactor)),
    (UnlinkIdentity(IDS["identity"], 1), "account_access", lacks(Identity)),
    (IssueSignInSlip(IDS["slip"]), "account_access", has(OneTimeLink, account_id=IDS["slip"])),
]


@pytest.fixture
def engine(staffed_engine, database_url):
    connect_accounts(staffed_engine, StoredAccounts(Settings(database_url=database_url, secret_key="k" * 40)))
    rows = [(1, name, "นักวิเคราะห์นโยบายและแผน", "สนง.เกษตร จ.น่าน") for name in LISTED]
    with staffed_engine.unit_of_work() as uow:
        uow.session.execute(delete(TwoPersonRuleRow))
        add_people(uow)
        listed = read_staff(workbook(*rows), province="TH-55", name="a.xlsx")
        add_import(uow, ImportKind.STAFF, "TH-55", "a.xlsx", ParsedFile(dump_staff(listed)))
    return staffed_engine


def submit(engine, command, actor=FIRST):
    with engine.unit_of_work(actor) as uow:
        return changes.submit(uow, command).request


def approve(engine, request):
    with engine.unit_of_work(SECOND) as uow:
        changes.approve(uow, request.id)


def holds(engine, effect):
    with engine.reading() as read:
        return effect(read.session)


def records(engine):
    tables = [one for one in Base.metadata.tables.values() if one.name.startswith(("org_", "web_"))]
    with engine.reading() as read:
        return {table.name: set(map(repr, read.session.execute(select(table)))) for table in tables}


def test_every_staffing_command_has_a_case():
    assert set(STAFFING_COMMANDS) - {type(command) for command, _, _ in CASES} == {EndLastDay}


def test_commands_change_nothing_until_they_are_approved_days_later(engine, clock):
    before = records(engine)
    requests = [submit(engine, command) for command, _, _ in CASES]
    assert records(engine) == before
    clock.advance(days=3)

    for request, (command, action, effect) in zip(requests, CASES, strict=True):
        assert (request.act, request.is_waiting, holds(engine, effect)) == (action, True, False), command
        approve(engine, request)
        assert holds(engine, effect), command
    with engine.reading() as read:
        assert set(read.session.execute(select(AccountAction.actor, AccountAction.approved_by))) == {
            (FIRST.id, SECOND.id)
        }


def test_a_person_cannot_apply_a_command_directly(engine):
    for command, _, _ in CASES:
        with engine.trying(FIRST) as uow, as_requester(uow), pytest.raises(ApprovalNeeded):
            command.apply(uow)


def test_planners_auditors_and_heads_of_other_provinces_are_refused(engine):
    with engine.reading() as read:
        other = read.session.scalars(select(PositionAppointment.person_id).filter_by(position="governor@TH-50")).one()

    for person in ("demo-th52-planner", "demo-th-auditor", other):
        for command in (EndLastDay("leave"), *(command for command, _, _ in CASES)):
            with pytest.raises(NotAuthorized):
                submit(engine, command, Actor(person))


def test_a_head_needs_approval_only_outside_their_own_office_or_as_a_substitute(engine):
    assert submit(engine, AppointPerson(COMMITTEE, "appoint", START), GOVERNOR) is None
    assert holds(engine, has(PositionAppointment, person_id="appoint", position=COMMITTEE))
    assert submit(engine, AppointPerson("agency@TH-52-AGRI", "appoint", START), GOVERNOR).is_waiting
    assert submit(engine, AppointPerson(COMMITTEE, DEPUTY.id, START), DEPUTY).is_waiting


def test_only_a_recorded_last_day_is_ended_without_approval(engine, clock):
    submit(engine, EndLastDay("leave"))
    assert holds(engine, has(Person, id="leave", left_at=None))
    approve(engine, submit(engine, RecordDeparture("leave", TODAY, "x")))

    assert submit(engine, EndLastDay("leave")) is None
    assert holds(engine, has(Person, id="leave", left_at=clock.now()))


def name_substitute(engine, actor):
    with engine.unit_of_work(actor) as uow:
        record_absence(
            uow.session,
            HEAD.id,
            "leave",
            start=uow.now,
            end=end_of_day(END),
            reason="x",
            number="9/2568",
            dated=None,
            actor=actor,
            now=uow.now,
        )


def test_an_absence_for_somebody_else_is_no_way_to_an_acting_order(engine):
    with pytest.raises(ApprovalNeeded):
        name_substitute(engine, FIRST)


def test_the_approver_sees_the_orders_and_absences_that_end_with_a_position(engine, clock):
    earlier = submit(engine, RecordDeparture("leave", START, "x"))
    name_substitute(engine, HEAD)
    with pytest.raises(RequestOutdated):
        approve(engine, earlier)

    request = submit(engine, RecordDeparture("leave", START, "x"))

    service, *terms = read_differences(request.differences)
    assert service.item[0] == staff_label("service")
    assert service.after == (CodedValue("last_day", "2025-06-14"), staff_label("account_ends"))
    assert [(row.item[0], row.after[-1]) for row in terms] == [
        (CodedValue("person", "leave"), CodedValue("last_day", "2025-06-14")),
        *[(CodedValue("ending_order", "leave"), staff_label("ends_with_term"))] * 2,  # the head has two positions
        (staff_label("absence"), staff_label("ends_with_term")),
    ]
    clock.advance(days=3)
    approve(engine, request)
    assert holds(engine, has(ActingOrder, number="9/2568", valid_to=clock.now()))


def test_the_approver_sees_that_a_new_governor_also_heads_the_cluster(engine):
    request = submit(engine, NameSuccessor("governor@TH-50", AppointmentCandidate(name=NEW), START, "x"))

    added = {row.item[1].code for row in read_differences(request.differences) if row.item[0] == text(NEW)}
    assert added == {"governor@TH-50", "cluster_head@NU1"}


def test_an_import_shows_every_row_and_ignores_later_answers(engine, clock):
    selection = Selection(left_out=frozenset({0}))
    with engine.reading() as read:
        content = load_staff(read.session.get_one(StoredImport, 1).content)
        mark = preview_staff_import(
            read.session, content, "TH-55", StaffImportChoices(), may_staff=bool, now=read.now
        ).fingerprint
    request = submit(
        engine, ImportStaffList("TH-55", 1, selection, preview=StaffImportPreview(Selection(), mark, TODAY))
    )
    with engine.unit_of_work() as uow:
        save_choice(uow.session.get_one(StoredImport, 1), StaffImportChoices(left_out={1}), now=uow.now)
    clock.advance(days=1)

    approve(engine, request)

    items = [row.item[0] for row in read_differences(request.differences)]
    assert items == [
        staff_label("office"),
        staff_label("new_person"),
        staff_label("new_person"),
        *map(text, sorted(LISTED[1:])),
    ]
    assert [holds(engine, has(Person, name=name)) for name in LISTED] == [False, True, True]


def test_a_new_person_is_not_added_twice_by_two_requests(engine):
    command = AddMember(COMMITTEE, AppointmentCandidate(name=NEW), START)
    one, other = submit(engine, command), submit(engine, replace(command, start=END))
    approve(engine, one)

    with pytest.raises(RequestOutdated):
        approve(engine, other)


def submit_list(engine, *details):
    """Submit a list in which each person has an email address, a first day and a last day."""
    rows = [
        (1, name, "นักวิเคราะห์นโยบายและแผน", "สนง.เกษตร จ.น่าน", *more)
        for name, more in zip(LISTED, details, strict=False)
    ]
    with engine.unit_of_work() as uow:
        listed = read_staff(workbook(*rows), province="TH-55", name="b.xlsx")
        add_import(uow, ImportKind.STAFF, "TH-55", "b.xlsx", ParsedFile(dump_staff(listed)))
        number = max(uow.session.scalars(select(StoredImport.id)))
    return submit(engine, ImportStaffList("TH-55", number))


@pytest.mark.parametrize("day", [13, 14])
def test_a_list_with_dated_and_undated_rows_can_be_approved_the_next_day(engine, clock, day):
    request = submit_list(engine, (None, f"{day}/6/2568", None), (None, None, None))
    clock.advance(days=1)

    approve(engine, request)

    with engine.reading() as read:
        rows = read_differences(read.session.get_one(ChangeRequest, request.id).differences)
    starts = {row.item[0].code: row.after[0].code for row in rows}
    assert [starts[name] for name in LISTED[:2]] == [f"2025-06-{day}", "2025-06-14"]
    assert staff_label("owes_data") in rows[0].after


def test_the_approver_sees_whose_work_a_successor_takes_over(engine):
    request = submit(
        engine,
        NameSuccessor(
            PLANNERS, AppointmentCandidate("appoint", leaves_positions=True), START, "x", after=IDS["follow"]
        ),
    )

    assert CodedValue("succeeds", str(IDS["follow"])) in read_differences(request.differences)[-1].after


@pytest.mark.both_databases
def test_anonymisation_removes_names_and_addresses_from_requests_and_closes_them(engine):
    approve(
        engine, submit(engine, CorrectPerson("return", "นายอื่น สมมติ", "Second@example.go.th", "x\nthird@example.go.th"))
    )
    submit(engine, UndoDeparture("return"))
    submit(engine, AddMember(COMMITTEE, AppointmentCandidate(name=NEW, email="new@example.go.th"), START))
    submit_list(engine, ("kong@example.go.th", None, None), ("other@nan.example", None, None))

    with engine.unit_of_work(FIRST) as uow:
        for subject in (find_subject(uow.session, "return"), named_subject(NEW), named_subject(LISTED[0])):
            erase_all(uow, subject, reason="x")

    with engine.reading() as read:
        requests = read.session.scalars(select(ChangeRequest).order_by(ChangeRequest.id)).all()
        stored = str([(command_of(one), read_differences(one.differences)) for one in requests])
        assert [one.state for one in requests] == ["approved", *["outdated"] * 3]
    assert [part in stored for part in ("สมมติ", "@example.go.th", "other@nan.example")] == [False, False, True]


def test_anonymisation_leaves_a_request_open_that_names_the_person_only_in_its_reason(engine):
    request = submit(
        engine,
        NameSuccessor(PLANNERS, AppointmentCandidate(name=NEW), START, "นายเก่า ลาออก แนะนำ", after=IDS["follow"]),
    )

    with engine.unit_of_work(FIRST) as uow:
        erase_all(uow, named_subject("นายเก่า ลาออก"), reason="x")
    approve(engine, request)

    assert holds(engine, has(Person, name=NEW))


def test_a_waiting_list_is_imported_without_the_row_of_an_anonymised_person(engine):
    request = submit_list(engine, ("kong@example.go.th", None, None), ("other@nan.example", None, None))
    with engine.unit_of_work(FIRST) as uow:
        erase_all(uow, named_subject(LISTED[0]), reason="x")

    approve(engine, submit(engine, command_of(request)))

    assert holds(engine, has(Person, name=LISTED[1], email="other@nan.example"))
    with engine.reading() as read:
        assert read.session.scalars(select(Person.name).where(Person.name.contains("["))).all() == []
