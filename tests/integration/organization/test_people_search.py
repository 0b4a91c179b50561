"""The people search matches partial text, respects visibility and follows changes to the staff register."""

from __future__ import annotations

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM, ProcessEngine, UnitOfWork, downgrade, open_database, upgrade
from saanphaen.workflows.organization.models import PositionAppointment, SearchableText, Unit
from saanphaen.workflows.organization.people_search import Among, Others, Post, find_people, find_selectable_person
from saanphaen.workflows.organization.positions.appointments import (
    appoint,
    end_appointment,
    record_departure,
    register_person,
)

EVERYBODY = Among(others=Others.EVERYBODY)


def enter(uow: UnitOfWork, name: str, position: str, email: str | None = None, title: str = "") -> str:
    person = register_person(uow.session, name, email=email)
    appoint(uow.session, person.id, position, start=uow.now, title=title, actor=SYSTEM, now=uow.now)
    return person.id


def names(engine: ProcessEngine, text: str, among: Among = EVERYBODY) -> list[str]:
    with engine.reading() as read:
        return [each.name for each in find_people(read.session, text, among, read.now).people]


TYPED = (
    "สมหญิง",
    "หญิง ทดสอบ",  # within a word
    "ทดสอบ สมหญิง",
    "ทด",  # short: the beginning of a word
    "นางสาวสมหญิง",
    "น.ส. สมหญิง",
    "ผู้ว่าราชการจังหวัดกระบี่",
    "ผู้ว่า กระบี่",
    "กระบี่ สมหญิง",
    "governor krabi",
    "somying@",
    "นักปกครอง สมหญิง",  # of her job
    "ทํา\u200bงาน",  # in two marks, with a sign that nobody sees
    "เเก้วทอง",
    "",  # before anything is typed: who is likely
)


@pytest.mark.both_databases
def test_whatever_part_is_typed_finds_the_person(staffed_engine: ProcessEngine) -> None:
    with staffed_engine.unit_of_work() as uow:
        found = enter(uow, "นางสาวสมหญิง ทดสอบ ทำงานแก้วทอง", "governor@TH-81", "Somying@example.go.th", "นักปกครองระดับสูง")
        enter(uow, "นายสมศักดิ์ อื่นๆ", "governor@TH-82")
    among = Among(units=("TH-81",), others=Others.EVERYBODY)

    with staffed_engine.reading() as read:
        people = {typed: find_people(read.session, typed, among, read.now).people for typed in TYPED}

    assert {typed: [each.person for each in some] for typed, some in people.items()} == {
        typed: [found] for typed in TYPED
    }
    assert people["สมหญิง"][0].posts == (Post("governor@TH-81", "นักปกครองระดับสูง"),)


def test_the_likely_ones_come_first_and_a_former_position_finds_nobody(staffed_engine: ProcessEngine) -> None:
    with staffed_engine.unit_of_work() as uow:
        enter(uow, "นายทดสอบ กระบี่เดิม", "governor@TH-81")
        moved = enter(uow, "นายทดสอบ ย้ายแล้ว", "province_strategy@TH-81")
        enter(uow, "นายทดสอบ ฮุย", "province_strategy@TH-82")
        held = uow.session.scalars(select(PositionAppointment).where(PositionAppointment.person_id == moved)).one()
        end_appointment(uow.session, held.id, end=uow.now, reason="ย้าย", actor=SYSTEM)
        appoint(uow.session, moved, "province_strategy@TH-83", start=uow.now, actor=SYSTEM, now=uow.now)

    assert names(staffed_engine, "ทดสอบ", Among(units=("TH-82",), others=Others.EVERYBODY)) == [
        "นายทดสอบ ฮุย",
        "นายทดสอบ กระบี่เดิม",
        "นายทดสอบ ย้ายแล้ว",
    ]
    assert names(staffed_engine, "ทดสอบ ยุทธศาสตร์ กระบี่") == []
    assert names(staffed_engine, "ทดสอบ ยุทธศาสตร์ ภูเก็ต") == ["นายทดสอบ ย้ายแล้ว"]


@pytest.mark.both_databases
def test_people_elsewhere_are_found_by_those_who_know_them_and_who_has_left_by_nobody(
    staffed_engine: ProcessEngine,
) -> None:
    with staffed_engine.unit_of_work() as uow:
        near = enter(uow, "นางทดสอบ ใกล้ตัว", "governor@TH-81", "near@example.go.th")
        far = enter(uow, "นางทดสอบ ไกลตา", "governor@TH-82", "far@example.go.th")
        gone = enter(uow, "นางทดสอบ ลาออก", "province_strategy@TH-81")
        record_departure(uow.session, gone, at=uow.now, reason="ลาออก", actor=SYSTEM)
    among = Among(areas=("TH-81",), others=Others.BY_NAME)

    assert names(staffed_engine, "ทดสอบ", among) == ["นางทดสอบ ใกล้ตัว"]
    assert names(staffed_engine, "near@", among) == ["นางทดสอบ ใกล้ตัว"]
    assert names(staffed_engine, "far@", among) == names(staffed_engine, "ไกลตา", among) == []
    assert names(staffed_engine, "ทดสอบ ไกลตา", among) == ["นางทดสอบ ไกลตา"]
    assert names(staffed_engine, "far@example.go.th", among) == ["นางทดสอบ ไกลตา"]
    with staffed_engine.reading() as read:
        only = Among(areas=("TH-81",))
        chosen = {
            who: find_selectable_person(read.session, who, only, read.now) is not None for who in (near, far, gone, "x")
        }
    assert chosen == {near: True, far: False, gone: False, "x": False}


@pytest.mark.both_databases
def test_another_name_of_a_person_or_an_office_finds_at_once(staffed_engine: ProcessEngine) -> None:
    with staffed_engine.unit_of_work() as uow:
        person = register_person(uow.session, "นางสาวทดสอบ เดิม")
        appoint(uow.session, person.id, "governor@TH-81", start=uow.now, actor=SYSTEM, now=uow.now)
        person.name = "นางทดสอบ สมรสแล้ว"
        unit = uow.session.get(Unit, "TH-81")
        assert unit is not None
        unit.name_th = "จังหวัดทดลองชื่อ"

    assert names(staffed_engine, "ทดสอบ เดิม") == []
    assert names(staffed_engine, "สมรส ทดลองชื่อ") == ["นางทดสอบ สมรสแล้ว"]


@pytest.mark.both_databases
def test_the_migration_writes_what_is_kept_from_then_on(staffed_engine: ProcessEngine, database_url: str) -> None:
    def written() -> dict[str | None, str]:
        with staffed_engine.reading() as read:
            return {row.person_id or row.unit: row.words for row in read.session.scalars(select(SearchableText))}

    before = written()
    database = open_database(database_url)
    downgrade(database, "20261224_1021")
    upgrade(database, engine_only=False)
    database.dispose()

    stays = {
        whose: said for whose, said in before.items() if "district_office@" not in said
    }  # later versions alone know it
    assert len(stays) > 100
    assert stays.items() <= written().items()
    assert names(staffed_engine, "พิมพ์ใจ ลำปาง") != []
