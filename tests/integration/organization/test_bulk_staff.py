"""A long staff list takes as few statements as a short one, and what is prepared ahead is used only while it holds."""

import datetime as dt
from unittest.mock import Mock

import pytest
from sqlalchemy import delete, select

from saanphaen.web.organization.staffing.staff_import.command import ImportStaffList
from saanphaen.web.organization.staffing.staff_import.store import StaffReader
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.commands import command_of, register
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated
from saanphaen.workflows.organization.models import Person, SearchableText, TwoPersonRuleRow
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.safeguards.two_person_rule import ApprovalNeeded
from saanphaen.workflows.organization.staff_import import applying
from saanphaen.workflows.organization.staffing import preview
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.organization.structure.register_version import RegisterVersion
from tests.support.imports.list_files import HEADS, workbook
from tests.support.imports.undo import FIRST, SECOND
from tests.support.organization.staff_list_pages import officers
from tests.support.pages.crawl import sent_statements

JOB = "นักวิเคราะห์นโยบายและแผน"


@pytest.fixture
def engine(staffed_engine):
    register(ImportStaffList)
    with staffed_engine.unit_of_work() as uow:
        uow.session.execute(delete(TwoPersonRuleRow))
    return staffed_engine


def office(number):
    return f"สำนักงานเขต {number} จังหวัดน่าน"


def submit(engine, numbers, job=JOB, domain="nan.example"):
    names = [row[1] for row in officers(60)]
    file = workbook(HEADS, *((n, names[n], job, office(n), f"p{n}@{domain}", None, None) for n in numbers))
    with engine.unit_of_work(FIRST) as uow:
        parsed = read_table(uow.session, StaffReader("TH-55", "a.xlsx"), open_file(file), {})
        number = add_import(uow, ImportKind.STAFF, "TH-55", "a.xlsx", parsed).id
        return changes.submit(uow, ImportStaffList("TH-55", number)).request


def prepare(engine, request):
    command = command_of(request)
    with engine.reading() as read:
        changes.prepare(read, command, request)
    with engine.trying(SECOND) as test_run:
        changes.check_ahead(test_run, command, request)
        changes.assess_ahead(test_run, command, request)
    return command


def approve(engine, request, prepared=None, actor=SECOND):
    with engine.unit_of_work(actor) as uow:
        changes.approve(uow, request.id, prepared)


def test_the_statements_do_not_grow_with_the_list(engine):
    def count(numbers, **values):
        with sent_statements(engine) as statements:
            if request := submit(engine, numbers, **values):
                approve(engine, request)
        return len(statements)

    few, many = range(4), range(4, 44)
    corrected = {"job": f"{JOB}ชำนาญการ", "domain": "new.example"}

    assert count(few) + 5 >= count(many)
    assert count(few, **corrected) + 5 >= count(many, **corrected)
    with engine.reading() as read:
        indexed = read.session.scalars(select(SearchableText.id).where(SearchableText.words.contains("@new.example")))
        assert len(indexed.all()) == 44


@pytest.mark.both_databases
def test_an_approval_neither_matches_nor_tries_a_prepared_list_again(engine, clock, monkeypatch):
    request = submit(engine, range(3))
    prepared = prepare(engine, request)
    clock.advance(seconds=2)
    monkeypatch.setattr(applying, "propose", Mock(side_effect=AssertionError))
    monkeypatch.setattr(preview, "try_change", Mock(side_effect=AssertionError))

    with pytest.raises(ApprovalNeeded):
        approve(engine, request, prepared, actor=FIRST)
    approve(engine, request, prepared)

    with engine.reading() as read:
        assert len(read.session.scalars(select(Person).where(Person.email.endswith("@nan.example"))).all()) == 3


@pytest.mark.both_databases
def test_a_colleagues_change_after_the_preparation_is_noticed(engine):
    request = submit(engine, range(3))
    prepared = prepare(engine, request)
    with engine.unit_of_work() as uow:
        add_office(uow.session, "TH-55", kind=UnitKind.AGENCY, name_th=office(1))

    with pytest.raises(RequestOutdated):
        approve(engine, request, prepared)


def test_a_version_ends_with_any_write_and_when_a_term_ends(engine):
    with engine.unit_of_work() as uow:
        session, minute = uow.session, dt.timedelta(minutes=1)
        person = register_person(session, "นายก้อง สมมติ")
        term = {"start": uow.now, "end": uow.now + 2 * minute}
        appoint(session, person.id, "province_strategy@TH-55", **term, actor=uow.actor, now=uow.now)
        version = RegisterVersion.of(session, uow.now)

        assert version.holds(session, uow.now + minute)
        assert not version.holds(session, uow.now + 2 * minute)
        person.email_supplied_by = "head"
        assert not version.holds(session, uow.now)
