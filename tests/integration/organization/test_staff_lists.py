"""A staff list import is atomic, recognises existing people and changes only what differs."""

from __future__ import annotations

import datetime as dt
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from sqlalchemy import event, func, select

from saanphaen.workflows import install
from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.organization.models import Person, PositionAppointment, Unit
from saanphaen.workflows.organization.positions.appointments import (
    appoint,
    correct_person,
    end_appointment,
    record_departure,
    register_person,
)
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.positions.corrections import apply_corrections
from saanphaen.workflows.organization.positions.reversals import (
    correct_appointment,
    undo_appointment,
    undo_appointment_end,
)
from saanphaen.workflows.organization.positions.successions import transfer_person
from saanphaen.workflows.organization.staff_import.applying import (
    ListChanged,
    SeenPreview,
    import_staff_list,
    preview_staff_import,
)
from saanphaen.workflows.organization.staff_import.preview import LineState, StaffImportChoices
from saanphaen.workflows.organization.staff_import.questions import QuestionKind, grant_role_answer
from tests.integration.organization.conftest import CLERK, NOW
from tests.support.organization.staff_lists import staff_line, staff_list_of

LAMPANG = "TH-52"
SINCE = dt.date(2024, 10, 1)
STAFF = staff_list_of(
    staff_line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัดลำปาง", "จังหวัดลำปาง"),
    staff_line("นางบุญ สมมติ", "นักวิเคราะห์นโยบายและแผนชำนาญการ", "กลุ่มงานยุทธศาสตร์ฯ", email="boon@lp.example"),
    staff_line("นายกล้า สมมติ", "นักวิชาการสาธารณสุข", "สสจ.ลำปาง", end=dt.date(2025, 3, 31)),
    staff_line("นางดี สมมติ", "ปลัดอำเภอ", "อ.งาว"),
    staff_line("นายกฤต สมมติ", "นักทรัพยากรบุคคล", "กลุ่มงานบริหารทรัพยากรบุคคล"),
)


def taken(session, staff=STAFF, **said):
    if staff is STAFF:  # the importer ticks the personnel officer, whose title gives no role
        said["answers"] = grant_role_answer(4) | said.get("answers", {})
    choice = StaffImportChoices(**{name: said.pop(name) for name in ("answers", "left_out", "ending") if name in said})
    return import_staff_list(
        session, staff, LAMPANG, choice, may_staff=lambda _one: True, reason="รายชื่อ", actor=CLERK, now=NOW, **said
    )


def compared(session, staff=STAFF):
    return preview_staff_import(session, staff, LAMPANG, StaffImportChoices(), may_staff=lambda _one: True, now=NOW)


def rows(session):
    return [session.scalar(select(func.count()).select_from(table)) for table in (Unit, Person, PositionAppointment)]


def test_people_offices_and_positions_come_with_a_list(session):
    done = taken(session)

    assert (done.new, done.offices) == (5, 3)
    assert [holder.name for holder in holders_of(session, "governor@TH-52", NOW)] == ["นายก้อง สมมติ"]
    assert [holder.name for holder in holders_of(session, "province_strategy@TH-52", NOW)] == ["นางบุญ สมมติ"]
    offices = {unit.name_th: unit for unit in session.scalars(select(Unit).where(Unit.parent == LAMPANG))}
    health = offices["สำนักงานสาธารณสุขจังหวัดลำปาง"]
    assert (health.sector, health.owes_data) == ("regional", True)
    assert (offices["สำนักงานจังหวัดลำปาง"].sector, offices["สำนักงานจังหวัดลำปาง"].owes_data) == ("", False)
    assert not holders_of(session, f"agency@{health.code}", NOW)  # was there up to March
    assert len(holders_of(session, f"agency@{health.code}", NOW - dt.timedelta(days=100))) == 1


def test_the_same_list_again_changes_nothing(session):
    taken(session)
    before = rows(session)

    again = taken(session)

    assert {*again.proposal.states.values()} == {LineState.KNOWN}
    assert not again.proposal.questions
    assert not again.proposal.gone
    assert rows(session) == before


def test_what_the_list_says_otherwise_is_corrected(session):
    taken(session)
    (holding,) = session.scalars(
        select(PositionAppointment).where(PositionAppointment.position == "province_strategy@TH-52")
    )

    changed = staff_list_of(
        staff_line(
            "นางบุญ สมมติ",
            "นักวิเคราะห์นโยบายและแผนชำนาญการพิเศษ",
            "กลุ่มงานยุทธศาสตร์ฯ",
            email="boon@lampang.example",
            end=dt.date(2025, 9, 30),
        )
    )
    done = taken(session, changed)

    assert (done.new, done.changed) == (0, 1)
    assert session.get(Person, holding.person_id).email == "boon@lampang.example"
    assert holding.title == "นักวิเคราะห์นโยบายและแผนชำนาญการพิเศษ"
    assert holding.valid_to == dt.datetime(2025, 9, 30, 17, tzinfo=dt.UTC)
    assert rows(session)[2] == 5


def test_what_people_have_corrected_outlives_the_next_list(session):
    def as_listed(name, email):
        return staff_list_of(staff_line(name, "นักวิเคราะห์นโยบายและแผนชำนาญการ", "กลุ่มงานยุทธศาสตร์ฯ", email=email))

    misspelt = as_listed("นายเอกไชย สมมติ", "ek@lp.example")
    (person,) = taken(session, misspelt).people
    correct_person(session, person, name="นายเอกชัย สมมติ", email="ekachai@lp.example", actor=CLERK, now=NOW)

    again = taken(session, misspelt)
    kept = session.get(Person, person).name, session.get(Person, person).email
    answers = {asked.key: asked.options[1] for asked in again.proposal.questions}
    taken(session, misspelt, answers=answers)

    assert (again.new, again.changed, kept) == (0, 0, ("นายเอกชัย สมมติ", "ekachai@lp.example"))
    assert session.get(Person, person).name == "นายเอกไชย สมมติ"
    taken(session, as_listed("นายเอกไชย สมมติ", "new@lp.example"))
    assert session.get(Person, person).email == "new@lp.example"  # the list was right since


def test_an_office_that_was_renamed_and_a_move_by_hand_outlive_the_next_list(session):
    taken(session)
    (health,) = session.scalars(select(Unit).where(Unit.name_th == "สำนักงานสาธารณสุขจังหวัดลำปาง"))
    apply_corrections(session, health, {"name_th": "สำนักงานสุขภาพจังหวัดลำปาง"}, reason="", actor=CLERK, now=NOW)
    (here,) = session.scalars(
        select(PositionAppointment).where(PositionAppointment.position == "province_strategy@TH-52")
    )
    transfer_person(session, here.id, f"agency@{health.code}", at=NOW, title="", reason="ย้าย", actor=CLERK, now=NOW)
    before = rows(session)

    again = taken(session)
    office_name, question = again.proposal.questions
    kept = holders_of(session, f"agency@{health.code}", NOW), rows(session)
    taken(session, answers={question.key: question.options[1]})

    assert office_name.answer == f"keep:{health.name_th}" == "keep:สำนักงานสุขภาพจังหวัดลำปาง"
    assert ([holder.person for holder in kept[0]], kept[1]) == ([here.person_id], before)
    assert [holder.person for holder in holders_of(session, "province_strategy@TH-52", NOW)] == [here.person_id]
    assert not holders_of(session, f"agency@{health.code}", NOW)


def test_a_successor_gets_what_is_left_undone(session):
    taken(session)
    comes = staff_list_of(staff_line("นายใหม่ สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด", start=dt.date(2025, 10, 1)))
    (question,) = compared(session, comes).questions

    taken(session, comes, answers={question.key: "in_turn"})

    old, new = session.scalars(
        select(PositionAppointment)
        .where(PositionAppointment.position == "governor@TH-52")
        .order_by(PositionAppointment.id)
    )
    assert old.valid_to == new.valid_from == dt.datetime(2025, 9, 30, 17, tzinfo=dt.UTC)
    assert new.replaces == old.id


def test_a_job_that_is_to_come_stays_its_own_whatever_the_next_list_says_of_today(session):
    taken(session)
    october, head = dt.datetime(2025, 9, 30, 17, tzinfo=dt.UTC), "หัวหน้ากลุ่มงานยุทธศาสตร์"

    taken(session, staff_list_of(staff_line("นางบุญ สมมติ", head, "กลุ่มงานยุทธศาสตร์ฯ", start=dt.date(2025, 10, 1))))
    again = taken(session)

    held = session.scalars(
        select(PositionAppointment)
        .where(PositionAppointment.position == "province_strategy@TH-52")
        .order_by(PositionAppointment.id)
    )
    assert {*again.proposal.states.values()} == {LineState.KNOWN}
    assert [(one.title, one.valid_to, one.replaces is not None) for one in held] == [
        ("นักวิเคราะห์นโยบายและแผนชำนาญการ", october, False),
        (head, None, True),
    ]


def test_who_is_gone_ends_only_when_chosen(session):
    taken(session)
    other = staff_list_of(staff_line("นายใหม่ สมมติ", "นักวิชาการ", "กลุ่มงานยุทธศาสตร์ฯ"))

    (holding,) = session.scalars(
        select(PositionAppointment.id).where(PositionAppointment.position == "province_strategy@TH-52")
    )
    taken(session, other, ending={holding})
    still = holders_of(session, "province_strategy@TH-52", NOW)
    taken(session, other, answers={"whole": "whole"}, ending={holding})

    assert {holder.name for holder in still} == {"นางบุญ สมมติ", "นายใหม่ สมมติ"}
    assert [holder.name for holder in holders_of(session, "province_strategy@TH-52", NOW)] == ["นายใหม่ สมมติ"]


def test_who_is_gone_from_the_whole_staff_leaves_the_service(session):
    taken(session)
    (holding,) = session.scalars(
        select(PositionAppointment).where(PositionAppointment.position == "province_strategy@TH-52")
    )

    others = [one for one in STAFF.lines if one.email is None]
    comes = staff_line("นายใหม่ สมมติ", "นักวิชาการ", "กลุ่มงานยุทธศาสตร์ฯ")
    taken(session, staff_list_of(*others, comes), answers={"whole": "whole"}, ending={holding.id})

    assert session.get(Person, holding.person_id).left_at == holding.valid_to == NOW


def test_who_has_moved_leaves_the_old_place_on_the_day_on_which_the_new_one_begins(session):
    def at(office, start):
        return staff_list_of(staff_line("นางใจ สมมติ", "นักวิชาการ", office, email="jai@lp.example", start=start))

    taken(session, at("สำนักงานประมงจังหวัด", dt.date(2024, 10, 1)))
    (old,) = session.scalars(select(PositionAppointment))

    taken(session, at("สำนักงานเกษตรจังหวัด", dt.date(2025, 3, 1)), ending={old.id})

    (new,) = session.scalars(select(PositionAppointment).where(PositionAppointment.id != old.id))
    assert old.valid_to == new.valid_from == dt.datetime(2025, 2, 28, 17, tzinfo=dt.UTC)


def test_somebody_who_had_left_is_there_again_when_somebody_says_so(session):
    taken(session)
    (holding,) = session.scalars(
        select(PositionAppointment).where(PositionAppointment.position == "province_strategy@TH-52")
    )
    record_departure(session, holding.person_id, at=NOW - dt.timedelta(days=5), reason="ลาออก", actor=CLERK)

    (question,) = compared(session).questions
    taken(session, answers={question.key: "again"})

    assert [holder.person for holder in holders_of(session, "province_strategy@TH-52", NOW)] == [holding.person_id]


@pytest.mark.parametrize("started", [None, dt.datetime(2024, 10, 1, tzinfo=dt.UTC)])
def test_who_has_left_since_the_last_list_is_asked_about_and_never_there_twice(session, started):
    staff = staff_list_of(staff_line("นางบุญ สมมติ", "นักวิชาการเกษตร", "สำนักงานเกษตรจังหวัด", start=None))
    (person,) = taken(session, staff).people
    (holding,) = session.scalars(select(PositionAppointment).where(PositionAppointment.person_id == person))
    if started:
        correct_appointment(
            session, holding.id, title=holding.title, start=started, end=None, reason="แก้ไข", actor=CLERK, now=NOW
        )
    midnight = moment_of(day_of(NOW), dt.time())
    record_departure(session, person, at=midnight, reason="ลาออก", actor=CLERK, now=NOW)

    (question,) = compared(session, staff).questions
    taken(session, staff)
    people = session.scalar(select(func.count()).select_from(Person).where(Person.name == "นางบุญ สมมติ"))
    taken(session, staff, answers={question.key: "again"})

    assert (question.asked, question.last_day, people) == (QuestionKind.RETURN, day_of(midnight - dt.timedelta(1)), 1)
    assert [holder.person for holder in holders_of(session, holding.position, NOW)] == [person]
    assert session.get(Person, person).left_at is None


@pytest.mark.parametrize("by_end", [True, False])
def test_people_of_a_list_begin_with_the_day_and_can_be_moved_on_it_and_back(session, by_end):
    staff = staff_list_of(staff_line("นางบุญ สมมติ", "นักวิชาการเกษตร", "สำนักงานเกษตรจังหวัด", start=None))
    (person,) = taken(session, staff).people
    (here,) = session.scalars(select(PositionAppointment).where(PositionAppointment.person_id == person))
    today, later = moment_of(day_of(NOW), dt.time()), NOW + dt.timedelta(minutes=5)

    there = transfer_person(
        session, here.id, "province_strategy@TH-52", at=today, title="", reason="ย้าย", actor=CLERK, now=later
    )
    moved = [holder.person for holder in holders_of(session, there.position, later)]
    if by_end:
        undo_appointment_end(session, here.id, actor=CLERK, now=later)
    else:
        undo_appointment(session, there.id, reason="ผิดคน", actor=CLERK, now=later)

    assert (here.valid_from, there.valid_from, moved) == (today, today, [person])
    assert [holder.person for holder in holders_of(session, here.position, later)] == [person]
    assert not holders_of(session, there.position, later)


def test_nothing_is_taken_when_the_register_has_changed_meanwhile(session):
    seen = SeenPreview(StaffImportChoices(), compared(session).fingerprint)
    governor = register_person(session, "นายอื่น สมมติ").id
    appoint(session, governor, "governor@TH-52", start=NOW, actor=CLERK, now=NOW)
    before = rows(session)

    with pytest.raises(ListChanged):
        taken(session, seen=seen)

    assert rows(session) == before


def test_a_person_who_moves_here_from_another_province_is_found_by_the_address(session):
    away = register_person(session, "นางบุญ สมมติ", email="Boon@LP.example").id
    old = appoint(session, away, "province_strategy@TH-51", start=NOW, actor=CLERK, now=NOW)
    end_appointment(session, old.id, end=NOW, reason="ย้าย", actor=CLERK)

    done = taken(session)

    assert done.new == 4
    assert away in done.people


def test_many_people_take_as_many_questions_as_few(session):
    asked = []
    event.listen(session.connection(), "before_cursor_execute", lambda *said: asked.append(said[2]))

    def questions(first, last):
        asked.clear()
        numbers = range(first, last)
        done = taken(
            session,
            staff_list_of(*(staff_line(f"นายที่{each} สมมติ", email=f"n{each}@lp.example") for each in numbers)),
            answers={f"person:{line}": "other" for line in range(len(numbers))},
        )
        assert done.new == len(numbers)
        return len([statement for statement in asked if statement.startswith("SELECT")])

    few = questions(0, 10)

    assert questions(10, 1_010) <= few + 15  # what is asked in portions has a few more of them


@pytest.mark.both_databases
def test_two_who_bring_the_same_list_at_once_bring_it_once(database_url):
    engine = install.open_engine(database_url)
    barrier = threading.Barrier(2)

    def bring(_clerk):
        barrier.wait()
        with engine.unit_of_work(CLERK) as uow:
            return import_staff_list(
                uow.session,
                STAFF,
                LAMPANG,
                StaffImportChoices(grant_role_answer(4)),
                may_staff=bool,
                reason="รายชื่อ",
                actor=uow.actor,
                now=uow.now,
            ).new

    with ThreadPoolExecutor(2) as clerks:
        new = sorted(clerks.map(bring, range(2)))
    with engine.reading() as read:
        known = read.session.scalar(select(func.count()).select_from(Person))
    engine.close()

    assert (new, known) == ([0, 5], 5)
