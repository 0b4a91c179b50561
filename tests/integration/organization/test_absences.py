"""During an absence, tasks, reminders and authority pass to the substitute, and return afterwards."""

from __future__ import annotations

import datetime as dt
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from sqlalchemy import select

from saanphaen.engine import Actor, ProcessEngine
from saanphaen.workflows.deadlines.due_dates import OrganizationPositions
from saanphaen.workflows.organization.delegation.absences import (
    absences_of,
    end_absence,
    record_absence,
    uncovered_positions,
)
from saanphaen.workflows.organization.errors import AbsenceRefused
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment
from saanphaen.workflows.organization.positions.capacities import capacities_of, holders_of
from saanphaen.workflows.organization.positions.substitutes import eligible_positions, holders_at
from tests.integration.organization.conftest import NOW
from tests.support.clock import ManualClock
from tests.support.engine.bpmn import process

DAY = dt.timedelta(days=1)
HEAD, STRATEGY, GOVERNOR = "province_office_head@TH-52", "province_strategy@TH-52", "governor@TH-52"


def holder(engine: ProcessEngine, position: str) -> str:
    with engine.reading() as read:
        return holders_of(read.session, position, NOW)[0].person


def leave(engine: ProcessEngine, person: str, other: str, *, days: int = 3, number: str = "12/2568") -> int:
    with engine.unit_of_work(Actor(person)) as uow:
        absence = record_absence(
            uow.session,
            person,
            other,
            start=NOW + DAY,
            end=NOW + DAY * (1 + days),
            reason="ลาพักผ่อน",
            number=number,
            dated=NOW.date(),
            actor=Actor(person),
            now=uow.now,
        )
        return absence.id


def test_work_goes_to_the_substitute_and_what_is_left_comes_back(
    staffed_engine: ProcessEngine, clock: ManualClock
) -> None:
    head, planner = holder(staffed_engine, HEAD), holder(staffed_engine, STRATEGY)
    draft = process("p").start().user_task("draft", groups=HEAD, form="f").end()
    staffed_engine.deploy({"p.bpmn": draft.xml(), "f.form": b'{"id": "f", "components": []}'})
    done, left = (staffed_engine.tasks(instance_id=staffed_engine.start("p").id)[0].id for _ in range(2))
    for task in (done, left):
        staffed_engine.claim(task, head)

    leave(staffed_engine, head, planner)
    staffed_engine.run_due()
    before = staffed_engine.task(left).assignee
    clock.set(NOW + DAY)
    staffed_engine.run_due()
    meanwhile = staffed_engine.task(left).assignee
    with staffed_engine.reading() as read:
        told = [person.person for person in OrganizationPositions().holders_of(read.session, [HEAD], read.now)[HEAD]]
        acting = next(found for found in capacities_of(read.session, planner, read.now) if found.position == HEAD)
    staffed_engine.complete(done, {}, acting.actor)
    clock.set(NOW + DAY * 4)
    staffed_engine.run_due()

    assert (before, meanwhile, told) == (head, planner, [planner])
    acts = staffed_engine.history(staffed_engine.task(done).instance_id)
    assert [line.capacity for line in acts if line.kind == "task_completed"] == [acting.capacity]
    assert acting.capacity.startswith(f"{HEAD}#")
    assert staffed_engine.task(left).assignee == head
    with staffed_engine.reading() as read:
        assert [found.position for found in capacities_of(read.session, planner, read.now)] == [STRATEGY]


@pytest.mark.both_databases
def test_who_comes_back_early_has_everything_again_at_once(staffed_engine: ProcessEngine, clock: ManualClock) -> None:
    head, planner = holder(staffed_engine, HEAD), holder(staffed_engine, STRATEGY)
    absence = leave(staffed_engine, head, planner, days=30)
    clock.set(NOW + DAY * 2)

    with staffed_engine.unit_of_work(Actor(head)) as uow:
        end_absence(uow.session, absence, at=uow.now, reason="กลับมาแล้ว", actor=Actor(head))

    with staffed_engine.reading() as read:
        assert [found.position for found in capacities_of(read.session, planner, read.now)] == [STRATEGY]
        assert [found.valid_to for found in absences_of(read.session, head)] == [NOW + DAY * 2]


def test_an_absence_needs_a_colleague_who_is_there_and_an_order_for_the_head_of_an_office(
    staffed_engine: ProcessEngine,
) -> None:
    head, planner = holder(staffed_engine, HEAD), holder(staffed_engine, STRATEGY)
    stranger = holder(staffed_engine, "province_strategy@TH-51")
    refused = {}

    for why, person, other, number in (
        ("substitute", planner, stranger, ""),
        ("substitute", planner, planner, ""),
        ("number", head, planner, " "),
    ):
        with pytest.raises(AbsenceRefused) as error:
            leave(staffed_engine, person, other, number=number)
        refused[why] = error.value.facts["why"]
    leave(staffed_engine, planner, head, number="")
    for why, person, other in (("twice", planner, head), ("both_away", head, planner)):
        with pytest.raises(AbsenceRefused) as error:
            leave(staffed_engine, person, other)
        refused[why] = error.value.facts["why"]

    assert all(why == said for why, said in refused.items()), refused


def test_who_fell_ill_some_days_ago_says_so_and_the_colleague_acts_from_now_on(staffed_engine: ProcessEngine) -> None:
    head, planner = holder(staffed_engine, HEAD), holder(staffed_engine, STRATEGY)

    with staffed_engine.unit_of_work(Actor(head)) as uow:
        now = uow.now
        absence = record_absence(
            uow.session,
            head,
            planner,
            start=now - 2 * DAY,
            end=now + DAY,
            reason="ลาป่วย",
            number="12/2568",
            dated=NOW.date(),
            actor=Actor(head),
            now=now,
        )
        assert absence.valid_from == now - 2 * DAY

    with staffed_engine.reading() as read:
        (acting,) = (found for found in capacities_of(read.session, planner, read.now) if found.position == HEAD)
        assert acting.valid_from == now


def test_who_may_act_for_whom_follows_from_their_offices(staffed_engine: ProcessEngine) -> None:
    """By rank in the same office; whoever is alone is helped out by the office above; an auditor only by an auditor."""
    offices = {
        "governor@TH-50": {"deputy_governor@TH-50"},
        HEAD: {STRATEGY, "province_committee@TH-52"},
        "agency@TH-52-AGRI": {HEAD, STRATEGY, "deputy_governor@TH-52"},
        "cluster_head@NU1": {"cluster_committee@NU1", "governor@TH-51", "deputy_governor@TH-58"},
        "central_team@TH": {"nesdc@TH"},
        "nesdc@TH": {"policy_committee@TH"},
        "auditor@TH": set(),
        "business@TH-52-CHAMBER": set(),
    }
    strangers = {"system_admin@TH", "cabinet@TH", "province_strategy@TH-57", "governor@TH-57", "agency@TH-51-AGRI"}

    with staffed_engine.reading() as read:
        for position, able in offices.items():
            alone = holders_at(read.session, position, NOW)
            found = set(eligible_positions(read.session, position, NOW, unavailable_people=alone))
            assert found >= able, position
            assert found.isdisjoint(strangers), position
        assert set(eligible_positions(read.session, "auditor@TH", NOW, unavailable_people=["demo-th-auditor"])) == {
            "auditor@TH"
        }


def test_rights_of_another_office_stay_when_a_colleague_does_the_rest(staffed_engine: ProcessEngine) -> None:
    head, planner = holder(staffed_engine, HEAD), holder(staffed_engine, STRATEGY)
    with staffed_engine.unit_of_work() as uow:
        appoint(uow.session, head, "auditor@TH", start=NOW, actor=uow.actor, now=uow.now)

    leave(staffed_engine, head, planner)

    with staffed_engine.reading() as read:
        acted = {one.position for one in capacities_of(read.session, planner, NOW + DAY) if one.order is not None}
        assert uncovered_positions(read.session, head, planner, NOW + DAY) == ["auditor@TH"]
    assert acted == {HEAD, "province_committee@TH-52"}


@pytest.mark.both_databases
def test_two_who_name_each_other_at_the_same_moment_are_not_both_away(
    staffed_engine: ProcessEngine,
) -> None:
    head, planner = holder(staffed_engine, HEAD), holder(staffed_engine, STRATEGY)
    start = threading.Barrier(2)

    def go(person: str, other: str) -> str:
        start.wait()
        try:
            leave(staffed_engine, person, other)
        except AbsenceRefused as refused:
            return str(refused.facts["why"])
        return "away"

    with ThreadPoolExecutor(2) as both:
        found = sorted(both.map(go, (head, planner), (planner, head)))

    assert found == ["away", "both_away"]


@pytest.mark.both_databases
def test_a_term_that_is_shortened_at_the_same_moment_cuts_the_absence_that_is_being_entered(
    staffed_engine: ProcessEngine,
) -> None:
    head, planner = holder(staffed_engine, HEAD), holder(staffed_engine, STRATEGY)
    entered, shortened, last = threading.Event(), threading.Event(), NOW + 2 * DAY

    def shorten() -> None:
        assert entered.wait(30)
        with staffed_engine.unit_of_work() as uow:
            held = uow.session.scalars(
                select(PositionAppointment.id).filter_by(person_id=planner, position=STRATEGY)
            ).one()
            end_appointment(uow.session, held, end=last, reason="ย้าย", actor=uow.actor, now=uow.now)
        shortened.set()

    with ThreadPoolExecutor(1) as other:
        shortening = other.submit(shorten)
        with staffed_engine.unit_of_work(Actor(head)) as uow:
            record_absence(
                uow.session,
                head,
                planner,
                start=NOW + DAY,
                end=NOW + 9 * DAY,
                reason="ลาพักผ่อน",
                number="12/2568",
                dated=None,
                actor=Actor(head),
                now=uow.now,
            )
            entered.set()
            assert not shortened.wait(0.5), "it waits for the absence, which it cannot see yet"
        shortening.result()

    with staffed_engine.reading() as read:
        assert [one.valid_to for one in absences_of(read.session, head)] == [last]
        assert capacities_of(read.session, planner, last) == []
