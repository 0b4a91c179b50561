"""Staffing changes can be backdated, corrected and undone without losing completed work."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, ProcessEngine
from saanphaen.workflows.organization.errors import PeriodRefused, PositionTaken
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.appointments import (
    appoint,
    end_appointment,
    record_departure,
    register_person,
)
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.positions.corrections import corrections_of
from saanphaen.workflows.organization.positions.reversals import (
    cancel_appointment,
    correct_appointment,
    undo_appointment,
    undo_appointment_end,
    undo_departure,
)
from saanphaen.workflows.organization.positions.successions import (
    appoint_successor,
    positions_recorded_since,
    transfer_person,
    was_transferred,
)
from tests.integration.organization.conftest import CLERK, NOW
from tests.support.clock import ManualClock
from tests.support.organization.appointments import a_planner, a_task_of

DAY = dt.timedelta(days=1)
GOVERNOR, PLANNERS, AGENCY = "governor@TH-81", "province_strategy@TH-81", "province_office_head@TH-81"


def somebody(session: Session, name: str = "นายสมมติ ทดสอบ") -> str:
    return register_person(session, name).id


def hold(
    session: Session, who: str, position: str, start: dt.datetime, end: dt.datetime | None = None
) -> PositionAppointment:
    return appoint(session, who, position, start=start, end=end, actor=CLERK, now=NOW)


def names(session: Session, position: str, at: dt.datetime = NOW) -> set[str]:
    return {holder.person for holder in holders_of(session, position, at)}


def test_what_was_done_by_order_stays_covered_when_the_new_holder_came_earlier(session: Session) -> None:
    """A deputy acted in the place until today; today one learns that the governor is in office since two weeks ago."""
    deputy, governor = somebody(session), somebody(session, "นายใหม่ มาดี")
    order = issue_acting_order(
        session,
        deputy,
        GOVERNOR,
        kind=ActingKind.IN_PLACE,
        number="1/2568",
        dated=NOW.date(),
        start=NOW - 60 * DAY,
        actor=SYSTEM,
        now=NOW - 60 * DAY,
    )

    begun = appoint_successor(session, GOVERNOR, governor, start=NOW - 14 * DAY, reason="แต่งตั้ง", actor=CLERK, now=NOW)

    assert (begun.valid_from, begun.recorded_at) == (NOW - 14 * DAY, NOW)
    assert order.valid_to == NOW, "the order by which the deputy has signed until today"
    assert names(session, GOVERNOR) == {governor}


def test_who_left_some_days_ago_may_do_nothing_from_now_on_and_has_done_what_was_done(
    staffed_engine: ProcessEngine, clock: ManualClock
) -> None:
    person, held = a_planner(staffed_engine, "นางสาวลา ไปก่อน")
    task = a_task_of(staffed_engine, "province_strategy@TH-52", person)
    clock.advance(days=20)

    with staffed_engine.unit_of_work(CLERK) as uow:
        now = uow.now
        record_departure(uow.session, person, at=now - 5 * DAY, reason="ลาออก", actor=CLERK, now=now)
    staffed_engine.run_due()

    with staffed_engine.reading() as read:
        row = read.session.get_one(PositionAppointment, held)
        assert (row.valid_to, row.acted_until) == (now - 5 * DAY, now)
    assert staffed_engine.task(task).assignee is None
    done = [
        entry.kind for entry in staffed_engine.history(staffed_engine.task(task).instance_id) if entry.actor == person
    ]
    assert done == ["task_claimed"]


@pytest.mark.both_databases
def test_a_session_takes_no_rights_from_a_position_that_was_written_later(session: Session) -> None:
    who, opened = somebody(session), NOW - DAY
    held = appoint(session, who, PLANNERS, start=NOW - 90 * DAY, actor=CLERK, now=NOW - 90 * DAY)

    transfer_person(session, held.id, AGENCY, at=NOW - 10 * DAY, reason="ย้าย", actor=CLERK, now=NOW)

    assert was_transferred(session, who, opened, NOW)
    assert positions_recorded_since(session, who, opened) == {AGENCY}


def test_a_mistaken_end_is_taken_back_to_what_was_known_before(session: Session) -> None:
    who, known = somebody(session), NOW + 300 * DAY
    held = hold(session, who, GOVERNOR, NOW - 100 * DAY, known)
    end_appointment(session, held.id, end=NOW - DAY, reason="เกษียณ", actor=CLERK, now=NOW)
    held.settled_at = NOW

    undo_appointment_end(session, held.id, actor=CLERK, now=NOW)

    assert names(session, GOVERNOR) == {who}
    assert (held.valid_to, held.ended_by, held.end_reason, held.settled_at) == (known, None, "", None)
    assert [row.what for row in corrections_of(session, session.get_one(Person, who))] == ["valid_to"]
    with pytest.raises(PeriodRefused):
        undo_appointment_end(session, held.id, actor=CLERK, now=NOW)


def test_a_mistaken_end_stays_where_somebody_else_has_come(session: Session) -> None:
    who, other = somebody(session), somebody(session, "นายใหม่ มาดี")
    held = hold(session, who, GOVERNOR, NOW - 100 * DAY)
    came = appoint_successor(session, GOVERNOR, other, start=NOW - DAY, reason="ย้าย", actor=CLERK, now=NOW)

    with pytest.raises(PositionTaken) as refused:
        undo_appointment_end(session, held.id, actor=CLERK, now=NOW)
    cancel_appointment(session, came.id, reason="บันทึกผิดคน", actor=CLERK, now=NOW)
    undo_appointment_end(session, held.id, actor=CLERK, now=NOW)

    assert refused.value.facts["by"] == other
    assert names(session, GOVERNOR) == {who}


@pytest.mark.parametrize("at_the_old_position", [True, False])
def test_a_mistaken_move_is_taken_back_as_a_whole(session: Session, *, at_the_old_position: bool) -> None:
    who = somebody(session)
    held = hold(session, who, PLANNERS, NOW - 100 * DAY)
    begun = transfer_person(session, held.id, AGENCY, at=NOW - DAY, reason="ย้าย", actor=CLERK, now=NOW)

    if at_the_old_position:
        undo_appointment_end(session, held.id, actor=CLERK, now=NOW)
    else:
        assert undo_appointment(session, begun.id, reason="ผิด", actor=CLERK, now=NOW) == ([held], [])

    assert names(session, PLANNERS) == {who}
    assert names(session, AGENCY) == set()


def test_an_appointment_from_which_somebody_has_gone_on_brings_nothing_back(session: Session) -> None:
    who = somebody(session)
    first = hold(session, who, PLANNERS, NOW - 100 * DAY)
    second = transfer_person(session, first.id, AGENCY, at=NOW - 9 * DAY, reason="ย้าย", actor=CLERK, now=NOW)
    transfer_person(session, second.id, "province_committee@TH-81", at=NOW - DAY, reason="ย้าย", actor=CLERK, now=NOW)

    assert undo_appointment(session, second.id, reason="ผิด", actor=CLERK, now=NOW) == ([], [])
    assert names(session, PLANNERS) == set()


def test_who_left_by_mistake_goes_on_in_all_that_is_still_free(session: Session) -> None:
    who, other = somebody(session), somebody(session, "นายใหม่ มาดี")
    for position in (GOVERNOR, PLANNERS):
        hold(session, who, position, NOW - 100 * DAY)
    order = issue_acting_order(
        session,
        who,
        AGENCY,
        kind=ActingKind.IN_PLACE,
        number="1/2568",
        dated=NOW.date(),
        start=NOW - 9 * DAY,
        actor=SYSTEM,
        now=NOW - 9 * DAY,
    )
    record_departure(session, who, at=NOW - DAY, reason="เกษียณ", actor=CLERK, now=NOW)
    hold(session, other, GOVERNOR, NOW)

    taken = undo_departure(session, who, actor=CLERK, now=NOW)

    assert taken == [GOVERNOR]
    assert [names(session, position) for position in (GOVERNOR, PLANNERS, AGENCY)] == [{other}, {who}, {who}]
    assert session.get_one(ActingOrder, order.id).valid_to is None
    assert session.get_one(Person, who).left_at is None


def test_whoever_left_comes_back_by_being_appointed(session: Session) -> None:
    who = somebody(session)
    record_departure(session, who, at=NOW - 9 * DAY, reason="ลาออก", actor=CLERK, now=NOW)
    hold(session, who, PLANNERS, NOW - 30 * DAY, NOW - 20 * DAY)
    before = session.get_one(Person, who).left_at

    hold(session, who, PLANNERS, NOW)

    assert before == NOW - 9 * DAY, "a time that is over brings nobody back"
    assert names(session, PLANNERS) == {who}


def test_title_and_dates_are_corrected_and_whoever_was_there_before_follows(session: Session) -> None:
    first, second = somebody(session), somebody(session, "นายใหม่ มาดี")
    held = hold(session, first, GOVERNOR, NOW - 400 * DAY)
    came = appoint_successor(session, GOVERNOR, second, start=NOW - 30 * DAY, reason="ย้าย", actor=CLERK, now=NOW)

    def corrected(start: dt.datetime, end: dt.datetime | None = None) -> PositionAppointment:
        title = " ผู้ว่าราชการจังหวัด "
        return correct_appointment(
            session, came.id, title=title, start=start, end=end, reason="", actor=Actor("clerk"), now=NOW
        )

    corrected(NOW - 40 * DAY)
    with pytest.raises(PositionTaken):
        corrected(NOW - 500 * DAY)
    with pytest.raises(PeriodRefused):
        corrected(NOW - 40 * DAY, NOW - 50 * DAY)

    assert (came.title, came.valid_from, held.valid_to) == ("ผู้ว่าราชการจังหวัด", NOW - 40 * DAY, NOW - 40 * DAY)
    assert {row.what for row in corrections_of(session, session.get_one(Person, second))} == {"title", "valid_from"}


@pytest.mark.parametrize("history", ["displaced", "ended", "shortened", "left", "moved"])
def test_undoing_a_successor_restores_only_a_predecessor_whom_it_displaced(session, history):
    predecessor = somebody(session)
    term = hold(session, predecessor, GOVERNOR, NOW - 100 * DAY, NOW + 9 * DAY)
    if end := {"ended": NOW, "shortened": NOW + DAY}.get(history):
        end_appointment(session, term.id, end=end, reason="ย้าย", actor=CLERK, now=NOW - DAY)
    successor = somebody(session, "นายใหม่ มาดี")
    wrong = appoint_successor(
        session, person_id=successor, position=GOVERNOR, start=NOW, reason="ย้าย", actor=CLERK, now=NOW
    )
    if history == "left":
        record_departure(session, predecessor, at=NOW, reason="ลาออก", actor=CLERK)
    if history == "moved":
        hold(session, predecessor, AGENCY, NOW)

    undo_appointment(session, wrong.id, reason="ผิด", actor=CLERK, now=NOW)

    assert term.valid_to == (NOW + 9 * DAY if history == "displaced" else NOW)
