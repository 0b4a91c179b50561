"""Offices get generated codes, are recognised under spelling variants and are never deleted."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy.orm import Session

from saanphaen.engine import ProcessEngine
from saanphaen.workflows import install
from saanphaen.workflows.core.places.errors import UnknownUnit
from saanphaen.workflows.organization.directory.staff import OfficeFilter, offices_below
from saanphaen.workflows.organization.errors import OfficeExists, OfficeRefused, PeriodRefused, PositionTaken
from saanphaen.workflows.organization.models import Position
from saanphaen.workflows.organization.positions.appointments import appoint, correct_person, get_person, register_person
from saanphaen.workflows.organization.positions.capacities import capacities_of, holders_of
from saanphaen.workflows.organization.positions.corrections import corrections_of
from saanphaen.workflows.organization.positions.successions import appoint_successor, transfer_person
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.office_names import unique_office_key
from saanphaen.workflows.organization.structure.offices import (
    add_districts,
    add_office,
    close_office,
    correct_office,
    offices_by_name,
    reopen_office,
)
from saanphaen.workflows.organization.units import unit_names, units_below
from saanphaen.workflows.plans.consultation.organization_parties import KnownParties
from tests.integration.organization.conftest import CLERK, NOW
from tests.support.clock import ManualClock

HEALTH = "สำนักงานสาธารณสุขจังหวัดลำปาง"
OCTOBER = dt.datetime(2025, 9, 30, 17, tzinfo=dt.UTC)  # midnight in Thailand


def test_the_product_chooses_the_code_and_what_is_usual_for_the_kind(session: Session) -> None:
    health = add_office(session, "TH-52", kind=UnitKind.AGENCY, name_th=f" {HEALTH} ")
    works = add_office(session, "TH-52", kind=UnitKind.AGENCY, name_th="แขวงทางหลวงลำปางที่ 1", sector="central")
    town = add_office(session, "TH-52", kind=UnitKind.LOCAL, name_th="เทศบาลนครลำปาง", name_en="Lampang City")
    guild = add_office(session, "TH-52", kind=UnitKind.BUSINESS, name_th="สภาอุตสาหกรรมจังหวัดลำปาง")

    assert [office.code for office in (health, works, town, guild)] == [
        "TH-52-A1",
        "TH-52-A2",
        "TH-52-L1",
        "TH-52-B1",
    ]
    assert (health.name_th, health.name_en, health.sector, health.owes_data) == (HEALTH, HEALTH, "regional", True)
    assert (works.sector, town.name_en, guild.sector, guild.owes_data) == ("central", "Lampang City", "business", False)
    assert session.get(Position, "agency@TH-52-A1") is not None


def test_districts_come_with_their_official_codes_and_only_once(session: Session) -> None:
    ngao = add_office(session, "TH-52", kind=UnitKind.DISTRICT, name_th="ที่ว่าการอำเภองาว")

    added = add_districts(session, "TH-52")

    assert (ngao.code, ngao.name_en) == ("TH-52-5205", "Ngao District Office")
    assert len(added) == 12
    assert added[0].code == "TH-52-5201"
    assert session.get(Position, "district_office@TH-52-5201") is not None
    assert add_districts(session, "TH-52") == []
    shown = offices_below(session, "TH-52", OfficeFilter(UnitKind.DISTRICT), limit=4)
    names = [one.name_th.removeprefix("ที่ว่าการอำเภอ") for one in shown]
    assert names == ["เกาะคา", "งาว", "แจ้ห่ม", "เถิน"], "as in a dictionary"


@pytest.mark.parametrize(
    ("known", "typed"),
    [
        (HEALTH, "สำนักงานสาธารณสุขจังหวัด"),
        (HEALTH, "สนง.สาธารณสุขจังหวัดลำปาง"),
        (HEALTH, "สํานักงานสาธารณสุข จ.ลำปาง"),
        ("องค์การบริหารส่วนจังหวัดลำปาง", "อบจ.ลำปาง"),
        ("องค์การบริหารส่วนตำบลบ้านแลง", "อบต. บ้านแลง"),
        ("เทศบาลเมืองเขลางค์นคร", "ทม.เขลางค์นคร"),
        ("ที่ว่าการอำเภองาว", "อ.งาว"),
        ("ที่ว่าการอำเภองาว", "ที่ทำการปกครองอำเภองาว"),
        ("ที่ว่าการอำเภอเมืองลำปาง", "อำเภอเมือง"),
    ],
)
def test_an_office_is_known_however_its_name_is_written(known: str, typed: str) -> None:
    assert unique_office_key(typed, province="ลำปาง") == unique_office_key(known, province="ลำปาง")


def test_offices_with_other_names_stay_apart() -> None:
    names = [
        HEALTH,
        "สำนักงานสาธารณสุขอำเภองาว",
        "ที่ว่าการอำเภองาว",
        "เทศบาลตำบลงาว",
        "องค์การบริหารส่วนตำบลงาว",
        "องค์การบริหารส่วนจังหวัดลำปาง",
        "แขวงทางหลวงลำปางที่ 1",
        "แขวงทางหลวงลำปางที่ 2",
    ]

    assert len({unique_office_key(name, province="ลำปาง") for name in names}) == len(names)


def test_a_province_has_each_office_once(session: Session) -> None:
    first = add_office(session, "TH-52", kind=UnitKind.AGENCY, name_th=HEALTH)
    second = add_office(session, "TH-52", kind=UnitKind.AGENCY, name_th="สำนักงานคลังจังหวัดลำปาง")

    with pytest.raises(OfficeExists) as refused:
        add_office(session, "TH-52", kind=UnitKind.AGENCY, name_th="สำนักงานสาธารณสุขจังหวัด")
    assert refused.value.facts["unit"] == first.code
    with pytest.raises(OfficeExists):
        correct_office(session, second.code, name_th=HEALTH, sector="regional", owes_data=True, actor=CLERK, now=NOW)
    with pytest.raises(UnknownUnit):
        add_office(session, "TH-10", kind=UnitKind.AGENCY, name_th="สำนักงานใดก็ได้")
    with pytest.raises(OfficeRefused):
        add_office(session, "TH-52", kind=UnitKind.AGENCY, name_th=" ")


def test_a_correction_is_seen_at_once_and_keeps_what_was_there(session: Session) -> None:
    office = add_office(session, "TH-52", kind=UnitKind.AGENCY, name_th="สำนักงานสาธารณสุก")
    assert unit_names(session, [office.code])[office.code].name_th == "สำนักงานสาธารณสุก"

    correct_office(
        session, office.code, name_th=HEALTH, sector="regional", owes_data=False, reason="พิมพ์ผิด", actor=CLERK, now=NOW
    )

    assert unit_names(session, [office.code])[office.code].name_th == HEALTH
    kept = {row.what: (row.before, row.reason, row.recorded_by) for row in corrections_of(session, office)}
    assert kept["name_th"] == ("สำนักงานสาธารณสุก", "พิมพ์ผิด", CLERK.id)
    assert kept["owes_data"][0] == "True"
    assert "sector" not in kept


@pytest.mark.parametrize("hears", ["a request", "a worker"])
def test_other_processes_hear_of_a_corrected_name(
    staffed_engine: ProcessEngine, database_url: str, clock: ManualClock, hears: str
) -> None:
    code, name = "TH-52-AGRI", "สำนักงานเกษตรและสหกรณ์ลำปาง"
    other = install.open_engine(database_url, clock=clock)  # with names of its own, as another process has

    def known() -> str:
        with other.reading() as read:
            if hears == "a request":
                capacities_of(read.session, "demo-th52-planner", read.now)
            return unit_names(read.session, [code])[code].name_th

    before = known()
    with staffed_engine.unit_of_work(CLERK) as uow:
        correct_office(uow.session, code, name_th=name, sector="regional", owes_data=True, actor=CLERK, now=uow.now)
    if hears == "a worker":
        other.run_due()

    assert (before, known()) == ("สำนักงานเกษตรและสหกรณ์จังหวัดลำปาง", name)
    other.close()


def test_a_closed_office_is_asked_no_more_and_has_nobody(staffed: Session) -> None:
    code = "TH-52-AGRI"
    assert holders_of(staffed, f"agency@{code}", NOW)

    with pytest.raises(PeriodRefused):
        close_office(staffed, code, reason=" ", actor=CLERK, now=NOW)
    close_office(staffed, code, reason="ยุบรวม", actor=CLERK, now=NOW)

    assert holders_of(staffed, f"agency@{code}", NOW) == []
    assert code not in {unit.code for unit in units_below(staffed, ["TH-52"])}
    assert code not in {party.unit for party in KnownParties().owing_data(staffed, "TH-52", NOW)}
    assert code in {office.code for office in offices_by_name(staffed, "TH-52").values()}
    who = register_person(staffed, "นายใหม่ มาดี").id
    with pytest.raises(OfficeRefused):
        appoint(staffed, who, f"agency@{code}", start=NOW, actor=CLERK, now=NOW)
    reopen_office(staffed, code, reason="แยกออกอีกครั้ง", actor=CLERK, now=NOW)
    appoint(staffed, who, f"agency@{code}", start=NOW, actor=CLERK, now=NOW)


def test_an_earlier_name_and_address_stay_known(session: Session) -> None:
    who = register_person(session, "นางสาวปราณี ใจดี", email="old@lampang.example").id

    correct_person(session, who, name="นางปราณี  สุขใจ", email="new@lampang.example", actor=CLERK, now=NOW)

    person = get_person(session, who)
    assert (person.name, person.email) == ("นางปราณี สุขใจ", "new@lampang.example")
    assert {(row.what, row.before) for row in corrections_of(session, person)} == {
        ("name", "นางสาวปราณี ใจดี"),
        ("email", "old@lampang.example"),
    }


def test_a_governor_moves_to_another_province_and_another_comes(staffed: Session) -> None:
    leaver, heir = "demo-th52-governor", register_person(staffed, "นายใหม่ มาดี").id
    chiang_mai = holders_of(staffed, "governor@TH-50", NOW)[0].person

    appoint_successor(staffed, "governor@TH-50", leaver, start=OCTOBER, reason="โยกย้าย", actor=CLERK, now=NOW)
    with pytest.raises(PositionTaken):
        appoint(staffed, heir, "governor@TH-52", start=OCTOBER, actor=CLERK, now=NOW)
    came = appoint_successor(
        staffed, "governor@TH-52", heir, start=OCTOBER, title="ผู้ว่าราชการจังหวัด", reason="โยกย้าย", actor=CLERK, now=NOW
    )

    before, after = OCTOBER - dt.timedelta(microseconds=1), OCTOBER
    who = [
        [holders_of(staffed, f"governor@{province}", at)[0].person for province in ("TH-50", "TH-52")]
        for at in (before, after)
    ]
    assert who == [[chiang_mai, leaver], [leaver, heir]]
    assert came.title == "ผู้ว่าราชการจังหวัด"
    assert came.replaces is not None


def test_an_officer_moves_to_another_office(staffed: Session) -> None:
    who = register_person(staffed, "นายย้าย ไปมา").id
    was = appoint(staffed, who, "agency@TH-52-AGRI", start=NOW, actor=CLERK, now=NOW)

    transfer_person(staffed, was.id, "agency@TH-51-AGRI", at=OCTOBER, reason="ย้ายตามคำสั่ง", actor=CLERK, now=NOW)

    assert (was.valid_to, was.end_reason) == (OCTOBER, "ย้ายตามคำสั่ง")
    assert who in {holder.person for holder in holders_of(staffed, "agency@TH-51-AGRI", OCTOBER)}
