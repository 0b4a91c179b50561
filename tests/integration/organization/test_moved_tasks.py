"""The tasks that an absence moved follow its substitutes, and return when it ends."""

from __future__ import annotations

import datetime as dt
from collections import Counter

import pytest
from sqlalchemy import delete, select

from saanphaen.engine import SYSTEM, Actor, NotAuthorized
from saanphaen.workflows.organization.delegation import moved_tasks, task_reassignment
from saanphaen.workflows.organization.delegation.absences import end_absence, record_absence
from saanphaen.workflows.organization.delegation.coverage_gaps import find_tasks_of_absent_people
from saanphaen.workflows.organization.delegation.pending_moves import are_tasks_moving
from saanphaen.workflows.organization.models import MovedTask, PendingMove
from saanphaen.workflows.organization.positions.appointments import end_appointment
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.organization.positions.reversals import undo_appointment_end
from saanphaen.workflows.organization.positions.successions import appoint_successor
from tests.support.core.conversions import run_conversion
from tests.support.engine.bpmn import process
from tests.support.organization.appointments import DAY, STRATEGY, a_planner, a_task_of
from tests.support.organization.demo_people import DEPUTY, GOVERNOR

FORM = {"f.form": b'{"id": "f", "components": []}'}
GOVERNORS = "governor@TH-52"


class Office:
    """Three planners, the first of whom has a task."""

    def __init__(self, engine, clock):
        self.engine, self.clock = engine, clock
        self.appointments = dict(a_planner(engine, name) for name in ("นางเอ สมมติ", "นายบี สมมติ", "นางซี สมมติ"))
        self.ann, self.bob, self.cat = self.appointments
        self.task = a_task_of(engine, STRATEGY, self.ann)

    def wait(self, days=0):
        self.clock.advance(days=days, minutes=1)
        self.engine.run_due()

    def leave(self, person, substitute, days):
        self.wait()
        with self.engine.unit_of_work(Actor(person)) as uow:
            period = {"start": uow.now, "end": uow.now + days * DAY, "now": uow.now, "dated": None}
            absence = record_absence(
                uow.session, person, substitute, reason="ลา", number="9/2568", actor=uow.actor, **period
            ).id
        self.wait()
        return absence

    def holder(self, task=None):
        return self.engine.task(task or self.task).assignee

    def start(self, builder):
        self.engine.deploy({"p.bpmn": builder.end().xml(), **FORM})
        return self.engine.tasks(instance_id=self.engine.start("p").id)[0].id

    def waiting(self):
        with self.engine.reading() as read:
            return [task.id for task in find_tasks_of_absent_people(read)]


@pytest.fixture
def office(staffed_engine, clock):
    return Office(staffed_engine, clock)


@pytest.mark.both_databases
def test_a_colleague_returns_the_moved_task_and_keeps_his_own(office):
    office.leave(office.ann, office.bob, 3)
    own = a_task_of(office.engine, STRATEGY, office.bob)
    assert office.holder() == office.bob

    office.wait(3)

    assert (office.holder(), office.holder(own)) == (office.ann, office.bob)
    with office.engine.reading() as read:
        assert read.session.scalars(select(MovedTask)).all() == []


def test_a_standing_order_gives_way_to_the_order_of_the_absence(office):
    signing, delegated = (a_task_of(office.engine, GOVERNORS, person) for person in (GOVERNOR, DEPUTY))
    absence = office.leave(GOVERNOR, DEPUTY, 9)
    claimed = a_task_of(office.engine, GOVERNORS, DEPUTY)

    def orders():
        with office.engine.reading() as read:
            return [
                holder.number
                for holder in capacities_of(read.session, DEPUTY, read.now)
                if holder.position == GOVERNORS
            ]

    assert (office.holder(signing), orders()) == (DEPUTY, ["9/2568"])
    office.wait()
    with office.engine.unit_of_work(Actor(GOVERNOR)) as uow:
        end_absence(uow.session, absence, at=uow.now, reason="กลับมาแล้ว", actor=uow.actor)
    office.wait()

    assert list(map(office.holder, (signing, claimed, delegated))) == [GOVERNOR, GOVERNOR, DEPUTY]
    assert [number[:4] for number in orders()] == ["2145"]


@pytest.mark.parametrize(("first_days", "second_days", "meanwhile"), [(2, 5, "ann"), (5, 2, "bob")])
def test_a_task_follows_a_chain_and_comes_back_along_it(office, first_days, second_days, meanwhile):
    office.leave(office.ann, office.bob, first_days)
    office.leave(office.bob, office.cat, second_days)
    assert office.holder() == office.cat
    office.wait(2)
    assert office.holder() == getattr(office, meanwhile)
    office.wait(3)
    assert office.holder() == office.ann


@pytest.mark.parametrize("is_reassigned", [True, False])
def test_a_task_stays_where_a_person_put_it(office, is_reassigned):
    office.leave(office.ann, office.bob, 3)
    with office.engine.unit_of_work(Actor(office.bob)) as uow:
        _ = uow.tasks.assign(office.task, office.cat) if is_reassigned else uow.tasks.release(office.task)
    office.wait(3)
    assert office.holder() == (office.cat if is_reassigned else None)


def test_a_task_for_an_absent_person_reaches_the_substitute_unless_she_takes_it(office):
    office.leave(office.ann, office.bob, 3)
    reassigned, taken = (a_task_of(office.engine, STRATEGY, person) for person in (office.cat, office.ann))
    with office.engine.unit_of_work(Actor(office.cat)) as uow:
        uow.tasks.assign(reassigned, office.ann)
    named = office.start(process("p").start().user_task("t", assignee=office.ann, form="f"))

    assert list(map(office.holder, (reassigned, named, taken))) == [office.bob, office.bob, office.ann]
    assert office.waiting() == [taken]
    office.leave(office.bob, office.cat, 1)
    assert (office.holder(named), office.waiting()) == (office.ann, [taken, named])
    office.wait(1)
    assert office.holder(named) == office.bob
    office.wait(2)
    assert set(map(office.holder, (reassigned, named, taken))) == {office.ann}


def test_a_substitute_does_not_get_the_approval_of_his_own_request(office):
    xml = (
        process("p")
        .start()
        .user_task("ask", groups=STRATEGY, form="f")
        .user_task("ok", groups=STRATEGY, form="f")
        .end()
        .xml()
    )
    xml = xml.replace(b'id="ok"', b'xmlns:s="https://saanphaen.org/schema/1.0" s:notBy="ask" id="ok"', 1)
    office.engine.deploy({"p.bpmn": xml, **FORM})
    case = office.engine.start("p").id
    office.engine.complete(office.engine.tasks(instance_id=case)[0].id, {}, Actor(office.bob))
    approval = office.engine.claim(office.engine.tasks(instance_id=case)[0].id, Actor(office.ann)).id

    office.leave(office.ann, office.bob, 3)
    assert office.holder(approval) is None
    office.wait(3)
    assert office.holder(approval) == office.ann


@pytest.mark.both_databases
def test_a_task_waits_in_the_group_after_the_substitute_has_left(office):
    named = office.start(process("p").start().user_task("t", assignee=office.ann, form="f"))
    office.leave(office.ann, office.bob, 5)
    with office.engine.unit_of_work() as uow:
        end_appointment(
            uow.session, office.appointments[office.bob], end=uow.now, reason="ย้าย", actor=SYSTEM, now=uow.now
        )
    office.wait(1)
    assert (office.holder(), office.holder(named), office.waiting()) == (None, office.ann, [named])
    office.wait(4)
    assert (office.holder(), office.waiting()) == (office.ann, [])


@pytest.mark.parametrize(("leaver", "afterwards"), [("bob", "ann"), ("ann", None)])
def test_a_successor_takes_over_from_the_substitute_or_the_absent_person(office, leaver, afterwards):
    office.leave(office.ann, office.bob, 5)
    with office.engine.unit_of_work() as uow:
        facts = {"reason": "ย้าย", "actor": SYSTEM, "now": uow.now}
        held = office.appointments[getattr(office, leaver)]
        appoint_successor(uow.session, STRATEGY, DEPUTY, start=uow.now + dt.timedelta(hours=1), after=held, **facts)
    office.wait(1)
    assert office.holder() == DEPUTY
    office.wait(4)
    assert office.holder() == (getattr(office, afterwards) if afterwards else DEPUTY)


def test_the_task_of_a_suspended_case_returns_when_the_case_resumes(office):
    office.leave(office.ann, office.bob, 3)
    case = office.engine.task(office.task).instance_id
    with office.engine.unit_of_work() as uow:
        uow.instances.suspend(case, reason="รอ")
    office.wait(3)
    with office.engine.unit_of_work() as uow:
        uow.instances.resume(case)
    assert office.holder() == office.ann


class BusyOffice(Office):
    """The first planner has five tasks, of which a transaction moves two."""

    def __init__(self, engine, clock):
        super().__init__(engine, clock)
        self.tasks = [self.task, *(a_task_of(engine, STRATEGY, self.ann) for _ in range(4))]

    def holders(self):
        return Counter(map(self.holder, self.tasks))

    def run_one_batch(self):
        before = self.holders()
        self.clock.advance(minutes=1)
        self.engine.run_due(stopping=lambda: self.holders() != before)

    def begin_absence(self):
        with self.engine.unit_of_work(Actor(self.ann)) as uow:
            period = {"start": uow.now, "end": uow.now + 3 * DAY, "now": uow.now, "dated": None}
            return record_absence(uow.session, self.ann, self.bob, reason="ลา", actor=uow.actor, **period).id

    def end_appointment(self):
        with self.engine.unit_of_work() as uow:
            held = self.appointments[self.ann]
            end_appointment(uow.session, held, end=uow.now, reason="ย้าย", actor=SYSTEM, now=uow.now)

    def count_moves(self):
        with self.engine.reading() as read:
            assert read.session.scalars(select(PendingMove)).all() == []
            cases = [read.tasks.get(task).instance_id for task in self.tasks]
            kinds = ("task_assigned", "task_released")
            return sorted(len(read.history.of_instance(case, kinds=kinds)) for case in cases)


@pytest.fixture
def busy(staffed_engine, clock, monkeypatch):
    for module in (moved_tasks, task_reassignment):
        monkeypatch.setattr(module, "MOVES_PER_TRANSACTION", 2)
    office = BusyOffice(staffed_engine, clock)
    office.wait()
    return office


@pytest.mark.both_databases
def test_many_tasks_leave_and_return_a_few_in_each_transaction(busy):
    busy.begin_absence()
    busy.run_one_batch()
    assert busy.holders() == {busy.bob: 2, busy.ann: 3}
    with busy.engine.reading() as read:
        assert (are_tasks_moving(read.session, busy.ann), are_tasks_moving(read.session, busy.bob)) == (True, False)
    busy.wait()
    assert busy.holders() == {busy.bob: 5}

    busy.clock.advance(days=3)
    busy.run_one_batch()
    assert busy.holders() == {busy.ann: 2, busy.bob: 3}
    busy.wait()
    assert (busy.holders(), busy.count_moves()) == ({busy.ann: 5}, [2] * 5)


def test_an_absence_that_is_withdrawn_midway_moves_no_further_task(busy):
    absence = busy.begin_absence()
    busy.run_one_batch()
    with busy.engine.unit_of_work(Actor(busy.ann)) as uow:
        end_absence(uow.session, absence, at=uow.now, reason="บันทึกผิด", actor=uow.actor)
    busy.wait()
    assert (busy.holders(), busy.count_moves()) == ({busy.ann: 5}, [0, 0, 0, 2, 2])


def test_a_queued_task_stays_where_a_person_put_it(busy):
    busy.begin_absence()
    busy.run_one_batch()
    reassigned, completed, _untouched = (task for task in busy.tasks if busy.holder(task) == busy.ann)
    with busy.engine.unit_of_work(Actor(busy.ann)) as uow:
        uow.tasks.assign(reassigned, busy.cat)
        uow.tasks.complete(completed)
    busy.wait()
    assert busy.holders() == {busy.bob: 3, busy.cat: 1, busy.ann: 1}


@pytest.mark.both_databases
def test_the_tasks_of_a_leaver_are_released_a_few_in_each_transaction(busy):
    busy.end_appointment()
    busy.run_one_batch()
    assert busy.holders() == {None: 2, busy.ann: 3}
    busy.wait()
    assert (busy.holders(), busy.count_moves()) == ({None: 5}, [1] * 5)


def test_an_end_that_is_withdrawn_midway_releases_no_further_task(busy):
    busy.end_appointment()
    busy.run_one_batch()
    with busy.engine.unit_of_work() as uow:
        undo_appointment_end(uow.session, busy.appointments[busy.ann], actor=SYSTEM, now=uow.now)
    busy.wait()
    assert (busy.holders(), busy.count_moves()) == ({None: 2, busy.ann: 3}, [0, 0, 0, 1, 1])


@pytest.mark.both_databases
def test_a_second_worker_leaves_the_moved_tasks_of_a_leaver_for_the_successor(busy):
    busy.leave(busy.ann, busy.bob, 5)
    with busy.engine.unit_of_work() as uow:
        facts = {"reason": "ย้าย", "actor": SYSTEM, "now": uow.now, "after": busy.appointments[busy.ann]}
        appoint_successor(uow.session, STRATEGY, DEPUTY, start=uow.now + dt.timedelta(seconds=1), **facts)
    busy.run_one_batch()
    assert busy.holders() == {DEPUTY: 2, busy.bob: 3}

    with busy.engine.unit_of_work() as uow:
        while moved_tasks.AbsenceJob().run(uow):
            pass
    busy.wait()

    assert (busy.holders(), busy.count_moves()) == ({DEPUTY: 5}, [2] * 5)


def test_a_queued_task_that_was_purged_does_not_stop_the_queue(busy):
    busy.begin_absence()
    busy.run_one_batch()
    with busy.engine.unit_of_work() as uow:
        uow.session.scalars(select(PendingMove).order_by(PendingMove.id)).first().task_id = 10**9
    busy.wait()
    assert (busy.holders(), busy.count_moves()) == ({busy.bob: 4, busy.ann: 1}, [0, 1, 1, 1, 1])


def test_a_substitute_loses_a_task_without_candidates_before_it_has_moved_back(office):
    named = office.start(process("p").start().user_task("t", assignee=office.ann, form="f"))
    office.leave(office.ann, office.bob, 3)
    with office.engine.reading() as read:
        assert read.tasks.refusal("complete", read.tasks.get(named), Actor(office.bob)) is None

    office.clock.advance(days=3)

    assert office.holder(named) == office.bob
    with pytest.raises(NotAuthorized):
        office.engine.complete(named, {}, Actor(office.bob))


@pytest.mark.both_databases
def test_the_upgrade_finds_the_tasks_of_a_running_absence_in_the_history(office):
    passed_on = a_task_of(office.engine, STRATEGY, office.ann)
    office.leave(office.ann, office.bob, 3)
    own = a_task_of(office.engine, STRATEGY, office.bob)
    with office.engine.unit_of_work(Actor(office.bob)) as uow:
        uow.tasks.assign(passed_on, office.cat)
        uow.session.execute(delete(MovedTask))

    for _upgrade in range(2):
        run_conversion(office.engine, "moved_tasks")
    office.wait(3)

    assert list(map(office.holder, (office.task, own, passed_on))) == [office.ann, office.bob, office.cat]
