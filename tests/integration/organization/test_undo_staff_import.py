"""A staff import is undone with the approval that it needed, unless people have started to work."""

import datetime as dt
from unittest.mock import Mock

import pytest
from sqlalchemy import delete, select

from saanphaen.engine import SYSTEM, Actor, NotAuthorized, TaskFilter
from saanphaen.web.administration.privacy.anonymisation import anonymise
from saanphaen.web.administration.privacy.person import find_subject
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.address_changes import StoredAccounts, account_settings
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose
from saanphaen.web.organization.accounts.invites.invitations import issue_links
from saanphaen.web.organization.accounts.models import Account, OneTimeLink
from saanphaen.web.organization.staffing.staff_import.command import ImportStaffList, Selection
from saanphaen.web.organization.staffing.staff_import.store import StaffReader
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.imports.undo import ImportInUse, UndoUnavailable
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.commands import register
from saanphaen.workflows.organization.approvals.differences import read_differences
from saanphaen.workflows.organization.delegation.absences import record_absence
from saanphaen.workflows.organization.models import (
    Absence,
    ActingOrder,
    Person,
    PositionAppointment,
    RegisterCorrection,
    TwoPersonRuleRow,
    Unit,
    covers,
)
from saanphaen.workflows.organization.positions.appointments import ProposedAppointment, appoint_all, record_departure
from saanphaen.workflows.organization.staffing import undo as staff_undo
from saanphaen.workflows.organization.staffing.accounts import connect_accounts
from tests.support.engine.bpmn import process
from tests.support.imports.list_files import HEADS, workbook
from tests.support.imports.undo import FIRST, approve, dependencies, undo
from tests.support.security.permissions import A_FORM

KONG, BUN, JOB, OFFICE = "นายก้อง สมมติ", "นางสาวบุญ ทดลอง", "นักวิเคราะห์นโยบายและแผน", "สนง.เกษตร จ.น่าน"


@pytest.fixture
def engine(staffed_engine, database_url):
    register(ImportStaffList)
    connect_accounts(staffed_engine, StoredAccounts(Settings(database_url=database_url, secret_key="k" * 40)))
    with staffed_engine.unit_of_work() as uow:
        uow.session.execute(delete(TwoPersonRuleRow))
    return staffed_engine


def import_staff(engine, email="kong@example.go.th", job=JOB, end=None):
    file = workbook(HEADS, (1, KONG, job, OFFICE, email, "1 ม.ค. 2568", end), (2, BUN, JOB, OFFICE, None, None, None))
    with engine.unit_of_work(FIRST) as uow:
        parsed = read_table(uow.session, StaffReader("TH-55", "a.xlsx"), open_file(file), {})
        number = add_import(uow, ImportKind.STAFF, "TH-55", "a.xlsx", parsed).id
        request = changes.submit(uow, ImportStaffList("TH-55", number)).request
    approve(engine, request)
    return number


def state(engine):
    with engine.reading() as read:
        queries = [
            select(Unit.code, Unit.name_th).filter_by(closed_at=None),
            select(Person.name, Person.email).filter_by(left_at=None),
            select(
                Person.name,
                PositionAppointment.position,
                PositionAppointment.title,
                PositionAppointment.valid_to,
                PositionAppointment.ended_by,
                PositionAppointment.settled_at,
            )
            .join(PositionAppointment)
            .where(covers(PositionAppointment, read.now)),
            select(*(column for column in Absence.__table__.c if column.name != "handed_at")),
            select(ActingOrder.id, ActingOrder.valid_to, ActingOrder.ended_by),
        ]
        return [sorted(read.session.execute(query), key=repr) for query in queries]


def term(uow, name=KONG):
    return uow.session.scalars(select(PositionAppointment).join(Person).where(Person.name == name)).one()


def account(uow, **values):
    uow.session.add(added := Account(person_id=term(uow).person_id, login="kong", created_at=uow.now, **values))
    uow.session.flush()
    return added


def test_the_undo_waits_for_a_second_person_and_the_file_can_be_imported_again(engine, clock):
    before, number, after = state(engine), import_staff(engine), state(engine)
    with engine.unit_of_work() as uow:
        issue_links(
            uow.session, [account(uow)], Purpose.INVITATION, now=uow.now, settings=account_settings(uow.session)
        )
    with pytest.raises(NotAuthorized):
        undo(engine, number, Actor("demo-th52-head"))
    request = undo(engine, number, FIRST)
    with pytest.raises(NotAuthorized):
        approve(engine, request, FIRST)
    assert state(engine) == after
    assert [row.after[0].code for row in read_differences(request.differences) if row.after] == [
        "closed",
        "ends_now",
        "ends_now",
        "cancelled",
        "cancelled",
    ]

    clock.advance(days=2)
    approve(engine, request)
    assert state(engine) == before
    with engine.reading() as read:
        assert read.session.scalars(select(OneTimeLink.replaced_at)).one() == read.now
        assert (
            read.session.scalars(select(RegisterCorrection.recorded_by).filter_by(request_id=request.id)).all()
            == [FIRST.id] * 3
        )

    again = import_staff(engine)
    assert state(engine) == after
    with engine.reading() as read:
        assert read.session.scalars(select(Person.email).filter_by(name=KONG)).all() == ["kong@example.go.th"]
    undo(engine, again)
    assert state(engine) == before


@pytest.mark.parametrize("end", ["10 มิ.ย. 2568", "20 มิ.ย. 2568"])
def test_values_return_and_an_ended_term_resumes_with_its_absence(engine, clock, end):
    import_staff(engine)
    with engine.unit_of_work() as uow:
        days = {"start": uow.now, "end": uow.now + dt.timedelta(days=20), "dated": None}
        order = {
            "kind": "on_behalf",
            "number": "7/2568",
            "valid_from": uow.now,
            "recorded_at": uow.now,
            "end_reason": "",
        }
        uow.session.add(
            ActingOrder(
                person_id=term(uow).person_id, position="province_office_head@TH-55", recorded_by=SYSTEM.id, **order
            )
        )
        record_absence(
            uow.session, term(uow).person_id, term(uow, BUN).person_id, reason="ลา", actor=SYSTEM, now=uow.now, **days
        )
    engine.run_due()
    clock.advance(days=1)
    before, number = state(engine), import_staff(engine, "new@example.go.th", "นิติกร", end)
    engine.run_due()
    assert all(old != new for old, new in zip(before[1:], state(engine)[1:], strict=True))

    clock.advance(days=1)
    approve(engine, undo(engine, number, FIRST))
    assert state(engine) == before


def test_overlapping_imports_are_undone_in_reverse_order(engine):
    before, first, second = state(engine), import_staff(engine), import_staff(engine, end="20 มิ.ย. 2568")
    assert dependencies(engine, first) == [("edited", KONG)]
    undo(engine, second)
    undo(engine, first)
    assert state(engine) == before


def test_a_sign_in_while_the_request_waits_prevents_the_approval(engine):
    request, after = undo(engine, import_staff(engine), FIRST), state(engine)
    with engine.unit_of_work() as uow:
        account(uow, password_hash="a hash")

    with pytest.raises(ImportInUse, match=f"{KONG} .signed_in"):
        approve(engine, request)
    assert state(engine) == after


def test_tasks_and_actions_are_named(engine):
    number = import_staff(engine)
    with engine.reading() as read:
        person, position = term(read).person_id, term(read).position
    engine.deploy(
        {
            "one.bpmn": process("one").start().user_task("a", groups=position, form="note").end().xml(),
            "note.form": A_FORM,
        }
    )
    with engine.unit_of_work() as uow:
        (task,) = uow.tasks.find(TaskFilter(instance_id=uow.instances.start("one").id))
    with engine.unit_of_work(Actor(person, position, frozenset({position}))) as uow:
        uow.tasks.claim(task.id)

    assert dependencies(engine, number) == [("acted", KONG), ("has_tasks", KONG), ("has_tasks", "สำนักงานเกษตรจังหวัดน่าน")]


def test_a_later_appointment_prevents_the_undo_and_nothing_changes(engine):
    first, ending = import_staff(engine), import_staff(engine, end="10 มิ.ย. 2568")
    with engine.unit_of_work() as uow:
        appoint_all(
            uow.session,
            [ProposedAppointment(term(uow).person_id, term(uow).position, uow.now)],
            actor=SYSTEM,
            now=uow.now,
        )
    before = state(engine)

    assert dependencies(engine, ending) == [("appointed", KONG)]
    assert ("appointed", KONG) in dependencies(engine, first)
    assert state(engine) == before


@pytest.mark.both_databases
def test_anonymisation_deletes_the_earlier_address(engine):
    import_staff(engine)
    number = import_staff(engine, "new@example.go.th", end="10 มิ.ย. 2568")
    with engine.unit_of_work() as uow:
        anonymise(uow, find_subject(uow.session, term(uow).person_id), reason="คำขอ")

    with pytest.raises(UndoUnavailable):
        undo(engine, number)


@pytest.mark.both_databases
def test_a_term_does_not_resume_after_a_departure_or_in_a_closed_office(engine, clock):
    import_staff(engine)
    number = import_staff(engine, end="10 มิ.ย. 2568")
    with engine.unit_of_work() as uow:
        uow.session.get_one(Unit, term(uow).position.partition("@")[2]).closed_at = uow.now
    before = state(engine)
    assert dependencies(engine, number) == [("edited", "สำนักงานเกษตรจังหวัดน่าน")]
    assert state(engine) == before

    clock.advance(days=1)
    with engine.unit_of_work() as uow:
        record_departure(uow.session, term(uow).person_id, at=uow.now, reason="ลาออก", actor=SYSTEM, now=uow.now)
    assert dependencies(engine, number) == [("edited", KONG)]


def test_a_withdrawal_parses_the_record_of_its_import_once(engine, monkeypatch):
    number = import_staff(engine)
    monkeypatch.setattr(staff_undo, "load_undo_record", counted := Mock(wraps=staff_undo.load_undo_record))

    with engine.unit_of_work(FIRST) as uow:
        assert changes.submit(uow, staff_undo.UndoStaffImport(number)).waits

    assert counted.call_count == 1


def test_a_list_that_corrects_a_governors_dates_moves_the_head_of_the_cluster_until_it_is_undone(engine):
    def import_governor(*days):
        file = workbook(HEADS, (1, KONG, "ผู้ว่าราชการจังหวัดภูเก็ต", "จังหวัดภูเก็ต", "kong@example.go.th", *days))
        with engine.unit_of_work(FIRST) as uow:
            parsed = read_table(uow.session, StaffReader("TH-83", "a.xlsx"), open_file(file), {})
            number = add_import(uow, ImportKind.STAFF, "TH-83", "a.xlsx", parsed).id
            request = changes.submit(uow, ImportStaffList("TH-83", number)).request
        approve(engine, request)
        return number

    def periods():
        with engine.reading() as read:
            terms = select(PositionAppointment.valid_from, PositionAppointment.valid_to).join(Person)
            return read.session.execute(terms.filter_by(name=KONG)).all()

    import_governor("1 ม.ค. 2568", "30 ก.ย. 2575")
    before = periods()
    number = import_governor("1 ธ.ค. 2567", "30 ก.ย. 2574")

    governorship, headship = periods()
    assert governorship == headship
    assert governorship.valid_from < before[0].valid_from < governorship.valid_to < before[0].valid_to
    approve(engine, undo(engine, number, FIRST))
    assert periods() == before


def test_a_governor_whom_a_list_moves_stops_heading_the_cluster_until_it_is_undone(engine):
    def import_list(row, selection):
        with engine.unit_of_work(FIRST) as uow:
            parsed = read_table(uow.session, StaffReader("TH-83", "a.xlsx"), open_file(workbook(HEADS, row)), {})
            number = add_import(uow, ImportKind.STAFF, "TH-83", "a.xlsx", parsed).id
            request = changes.submit(uow, ImportStaffList("TH-83", number, selection)).request
        approve(engine, request)
        return number

    def positions():
        with engine.reading() as read:
            held = select(PositionAppointment.position).join(Person).filter_by(name=KONG)
            return set(read.session.scalars(held.where(covers(PositionAppointment, read.now))))

    place, email = "จังหวัดภูเก็ต", "kong@example.go.th"
    import_list((1, KONG, f"ผู้ว่าราชการ{place}", place, email, "1 ม.ค. 2568"), Selection())
    before = positions()
    moving = Selection(answers={"move:0": "instead:governor@TH-83"})
    number = import_list((1, KONG, f"รองผู้ว่าราชการ{place}", place, email), moving)

    assert {position.partition("@")[0] for position in before} == {"governor", "cluster_head"}
    assert positions() == {"deputy_governor@TH-83"}
    approve(engine, undo(engine, number, FIRST))
    assert positions() == before
