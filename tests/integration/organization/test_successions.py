"""The tasks of a person who leaves pass to the successor on the first day, or else to the candidate group."""

from __future__ import annotations

import datetime as dt
from functools import partial

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM, ProcessEngine
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.organization.delegation.absences import absences_of, record_absence, substitutes_of_absent
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.appointments import (
    appoint,
    end_appointment,
    record_departure,
    register_person,
)
from saanphaen.workflows.organization.positions.capacities import capacities_of, holders_of
from saanphaen.workflows.organization.positions.departures import orders_ending_with, settle_dependent_terms
from saanphaen.workflows.organization.positions.reversals import (
    correct_appointment,
    undo_appointment,
    undo_appointment_end,
    undo_departure,
)
from saanphaen.workflows.organization.positions.successions import appoint_successor, transfer_person
from saanphaen.workflows.organization.structure.offices import close_office
from tests.integration.organization.conftest import CLERK, NOW
from tests.support.clock import ManualClock
from tests.support.organization.appointments import STRATEGY, a_planner, a_task_of

DAY = dt.timedelta(days=1)
OCTOBER = dt.datetime(2025, 9, 30, 17, tzinfo=dt.UTC)
LAMPANG = "governor@TH-52"
CHIANG_MAI = "governor@TH-50"


def in_office(engine: ProcessEngine, position: str) -> str:
    with engine.reading() as read:
        return holders_of(read.session, position, read.now)[0].person


def test_a_governor_who_moves_finds_the_work_there_and_leaves_the_own(
    staffed_engine: ProcessEngine, clock: ManualClock
) -> None:
    mover, leaver = in_office(staffed_engine, LAMPANG), in_office(staffed_engine, CHIANG_MAI)
    here, there = (a_task_of(staffed_engine, *pair) for pair in ((LAMPANG, mover), (CHIANG_MAI, leaver)))
    with staffed_engine.unit_of_work(CLERK) as uow:
        heir = register_person(uow.session, "นายใหม่ มาดี").id
        for position, who in ((LAMPANG, heir), (CHIANG_MAI, mover)):
            appoint_successor(
                uow.session, position, who, start=OCTOBER, reason="โยกย้ายประจำปี", actor=CLERK, now=uow.now
            )

    clock.set(OCTOBER - dt.timedelta(seconds=1))
    staffed_engine.run_due()
    before = [staffed_engine.task(task).assignee for task in (here, there)]
    clock.set(OCTOBER)
    staffed_engine.run_due()

    assert before == [mover, leaver]
    assert [staffed_engine.task(task).assignee for task in (here, there)] == [heir, mover]
    told = staffed_engine.history(staffed_engine.task(here).instance_id)[-1]
    assert (told.kind, told.actor, told.details["reason"]) == ("task_assigned", SYSTEM.id, "โยกย้ายประจำปี")


def test_without_a_successor_the_group_has_it_again(staffed_engine: ProcessEngine, clock: ManualClock) -> None:
    person, held = a_planner(staffed_engine, "นางสาวลา ไปก่อน")
    task = a_task_of(staffed_engine, STRATEGY, person)
    with staffed_engine.unit_of_work(CLERK) as uow:
        end_appointment(uow.session, held, end=OCTOBER, reason="ลาออก", actor=CLERK)

    clock.set(OCTOBER)
    staffed_engine.run_due()

    assert staffed_engine.task(task).assignee is None


def test_one_of_several_is_followed_by_who_comes_for_them(staffed_engine: ProcessEngine, clock: ManualClock) -> None:
    person, held = a_planner(staffed_engine, "นางสาวลา ไปก่อน")
    task = a_task_of(staffed_engine, STRATEGY, person)
    with staffed_engine.unit_of_work(CLERK) as uow:
        heir = register_person(uow.session, "นายใหม่ มาดี").id
        appoint_successor(
            uow.session, STRATEGY, heir, start=OCTOBER, after=held, reason="ย้าย", actor=CLERK, now=uow.now
        )

    clock.set(OCTOBER)
    staffed_engine.run_due()

    assert staffed_engine.task(task).assignee == heir


def test_a_successor_stands_in_where_the_leaver_did(staffed_engine: ProcessEngine, clock: ManualClock) -> None:
    head = in_office(staffed_engine, "province_office_head@TH-52")
    task = a_task_of(staffed_engine, "province_office_head@TH-52", head)
    person, held = a_planner(staffed_engine, "นางสาวลา ไปก่อน")
    with staffed_engine.unit_of_work(CLERK) as uow:
        record_absence(
            uow.session,
            head,
            person,
            start=OCTOBER - DAY,
            end=OCTOBER + DAY * 9,
            reason="อบรม",
            number="1/2568",
            dated=NOW.date(),
            actor=CLERK,
            now=uow.now,
        )
        heir = register_person(uow.session, "นายใหม่ มาดี").id
        appoint_successor(
            uow.session, STRATEGY, heir, start=OCTOBER, after=held, reason="ย้าย", actor=CLERK, now=uow.now
        )
    with staffed_engine.reading() as read:
        assert capacities_of(read.session, person, OCTOBER) == [], "whether a worker runs or not"

    doers = []
    for moment in (OCTOBER - DAY, OCTOBER, OCTOBER + DAY * 9):
        clock.set(moment)
        staffed_engine.run_due()
        doers.append(staffed_engine.task(task).assignee)

    assert doers == [person, heir, head]
    with staffed_engine.reading() as read:
        told = [
            one.facts["person"] for one in list_notifications(read.session, head) if one.kind is MessageKind.ACTED_FOR
        ]
    assert told[0] == heir, "who is away hears who acts for them now"


def test_a_new_holder_hears_of_the_orders_that_go_on(staffed_engine: ProcessEngine, clock: ManualClock) -> None:
    """The deputy of Lampang signs on behalf of the governor, also when another governor has come."""
    staffed_engine.run_due()
    with staffed_engine.unit_of_work(CLERK) as uow:
        heir = register_person(uow.session, "นายใหม่ มาดี").id
        appoint_successor(uow.session, LAMPANG, heir, start=OCTOBER, reason="โยกย้ายประจำปี", actor=CLERK, now=uow.now)

    def told() -> list[object]:
        staffed_engine.run_due()
        with staffed_engine.reading() as read:
            return [
                one.facts["name"] for one in list_notifications(read.session, heir) if one.kind is MessageKind.ACTED_FOR
            ]

    clock.set(OCTOBER - DAY)
    before = told()
    clock.set(OCTOBER)

    assert (before, told()) == ([], ["2145/2567"])


def test_who_is_away_hears_of_the_work_when_nobody_stands_in_any_more(
    staffed_engine: ProcessEngine, clock: ManualClock
) -> None:
    head = in_office(staffed_engine, "province_office_head@TH-52")
    person, held = a_planner(staffed_engine, "นางสาวลา ไปก่อน")
    with staffed_engine.unit_of_work(CLERK) as uow:
        record_absence(
            uow.session,
            head,
            person,
            start=OCTOBER - DAY,
            end=OCTOBER + DAY * 9,
            reason="อบรม",
            number="1/2568",
            dated=NOW.date(),
            actor=CLERK,
            now=uow.now,
        )
        end_appointment(uow.session, held, end=OCTOBER, reason="ลาออก", actor=CLERK)

    clock.set(OCTOBER)
    staffed_engine.run_due()

    with staffed_engine.reading() as read:
        assert substitutes_of_absent(read.session, [head], read.now) == {}
        assert [absence.valid_to for absence in absences_of(read.session, head)] == [OCTOBER]


def test_orders_end_with_the_last_position_there(staffed_engine: ProcessEngine, clock: ManualClock) -> None:
    """The deputy who signs for the governor goes to another province; so ends the order, and only that one."""
    deputy = in_office(staffed_engine, "deputy_governor@TH-52")
    with staffed_engine.unit_of_work(CLERK) as uow:
        held = next(
            row.id
            for row in uow.session.query(PositionAppointment).filter(PositionAppointment.person_id == deputy)
            if row.position == "deputy_governor@TH-52"
        )
        end_appointment(uow.session, held, end=OCTOBER, reason="ย้าย", actor=CLERK)
        appoint(uow.session, deputy, "deputy_governor@TH-51", start=OCTOBER, actor=CLERK, now=uow.now)
        issue_acting_order(
            uow.session,
            deputy,
            "governor@TH-51",
            kind=ActingKind.ON_BEHALF,
            number="3/2568",
            dated=NOW.date(),
            start=OCTOBER,
            actor=SYSTEM,
            now=uow.now,
        )

    clock.set(OCTOBER)
    staffed_engine.run_due()

    with staffed_engine.reading() as read:
        found = {holder.position for holder in capacities_of(read.session, deputy, read.now)}
    assert found == {"deputy_governor@TH-51", "governor@TH-51"}


def test_an_order_ends_with_the_last_position_that_allows_it(staffed) -> None:
    """Also one that has not begun; what no rule allows is older than the rules, and stays while its person does."""
    person, said = register_person(staffed, "นางรอง สมมติ").id, {"actor": SYSTEM, "now": NOW}
    deputy, planner = (appoint(staffed, person, one, start=NOW, **said) for one in ("deputy_governor@TH-52", STRATEGY))
    order = partial(issue_acting_order, staffed, person, kind=ActingKind.ON_BEHALF, number="1/2568", dated=None, **said)
    running, later = order(LAMPANG, start=NOW, end=OCTOBER + DAY), order(LAMPANG, start=OCTOBER + DAY * 5)
    as_planner = order("province_office_head@TH-52", start=NOW)

    end_appointment(staffed, deputy.id, end=OCTOBER, reason="ย้าย", actor=CLERK)
    assert orders_ending_with(staffed, deputy, OCTOBER) == [running, later]
    settle_dependent_terms(staffed, deputy, None, OCTOBER)
    older = order(LAMPANG, start=OCTOBER)
    secretary = appoint(staffed, person, "province_committee@TH-52", start=OCTOBER + DAY * 9, **said)

    end_appointment(staffed, planner.id, end=secretary.valid_from, reason="ย้าย", actor=CLERK)
    assert orders_ending_with(staffed, planner, secretary.valid_from) == []
    end_appointment(staffed, secretary.id, end=OCTOBER + DAY * 20, reason="ย้าย", actor=CLERK)
    assert orders_ending_with(staffed, secretary, OCTOBER + DAY * 20) == [as_planner, older]


def test_who_acted_in_the_place_leaves_the_work_to_the_new_governor(
    staffed_engine: ProcessEngine, clock: ManualClock
) -> None:
    """Mae Hong Son has no governor from 1 October to 17 November; the demo's deputy acts in the place."""
    clock.set(OCTOBER + DAY)
    acting, successor = in_office(staffed_engine, "governor@TH-58"), "demo-th58-governor"
    task = a_task_of(staffed_engine, "governor@TH-58", acting)

    clock.set(dt.datetime(2025, 11, 17, tzinfo=dt.UTC))
    staffed_engine.run_due()

    assert acting == "demo-th58-deputy"
    assert staffed_engine.task(task).assignee == successor


def test_whoever_governs_the_leading_province_heads_the_cluster_from_the_same_day(session):
    first, second = (register_person(session, name).id for name in ("นายก้อง สมมติ", "นางบุญ สมมติ"))
    later = NOW + dt.timedelta(days=30)
    appoint(session, first, "governor@TH-50", start=NOW, actor=CLERK, now=NOW)
    assert [holder.person for holder in holders_of(session, "cluster_head@NU1", NOW)] == [first]

    reason = {"reason": "ย้าย", "actor": CLERK, "now": NOW}
    appoint_successor(session, "governor@TH-50", second, start=later, **reason)
    appoint_successor(session, "cluster_head@NU1", second, start=later, **reason)  # as the page says it, too

    assert [holder.person for holder in holders_of(session, "cluster_head@NU1", later - dt.timedelta(hours=1))] == [
        first
    ]
    assert [holder.person for holder in holders_of(session, "cluster_head@NU1", later)] == [second]
    appoint(session, second, "governor@TH-52", start=later, actor=CLERK, now=NOW)
    assert holders_of(session, "cluster_head@NU2", later) == []


def test_a_governors_corrected_dates_move_the_head_of_the_cluster(session):
    first, second = (register_person(session, name).id for name in ("นายก้อง สมมติ", "นางบุญ สมมติ"))
    typed, start, end = (NOW + dt.timedelta(days=days) for days in (30, 20, 400))
    appoint(session, first, "governor@TH-50", start=NOW, actor=CLERK, now=NOW)
    appoint_successor(session, "governor@TH-50", second, start=typed, reason="ย้าย", actor=CLERK, now=NOW)
    governorship = session.scalars(
        select(PositionAppointment).filter_by(person_id=second, position="governor@TH-50")
    ).one()

    correct_appointment(session, governorship.id, title="", start=start, end=end, reason="พิมพ์ผิด", actor=CLERK, now=NOW)

    moments = (start - dt.timedelta(hours=1), start, end)
    heads = [[holder.person for holder in holders_of(session, "cluster_head@NU1", moment)] for moment in moments]
    assert heads == [[first], [second], []]


def cluster_heads(session, moment):
    return [holder.person for holder in holders_of(session, "cluster_head@NU1", moment)]


@pytest.mark.parametrize("next_position", [None, "governor@TH-52", "governor@TH-57"])
def test_a_governor_without_a_successor_stops_heading_the_cluster_until_the_end_is_undone(session, next_position):
    person, end = register_person(session, "นายก้อง สมมติ").id, NOW + dt.timedelta(days=30)
    governorship = appoint(session, person, "governor@TH-50", start=NOW, actor=CLERK, now=NOW)

    if next_position:
        transfer_person(session, governorship.id, next_position, at=end, reason="ย้าย", actor=CLERK, now=end)
    else:
        end_appointment(session, governorship.id, end=end, reason="พ้นตำแหน่ง", actor=CLERK, now=end)

    assert [cluster_heads(session, moment) for moment in (NOW, end)] == [[person], []]
    undo_appointment_end(session, governorship.id, actor=CLERK, now=end)
    assert cluster_heads(session, end) == [person]
    assert holders_of(session, "cluster_head@NU2", end) == []


@pytest.mark.parametrize("way", ["end", "transfer", "successor", "departure", "correction", "successor's correction"])
@pytest.mark.parametrize("days_later", [-5, 0, 5])
def test_a_headship_ends_with_the_governorship_whenever_it_began(session, way, days_later):
    person, heir = (register_person(session, name).id for name in ("นายก้อง สมมติ", "นางบุญ สมมติ"))
    end, said = NOW + 30 * DAY, {"reason": "ย้าย", "actor": CLERK, "now": NOW}
    governorship = appoint(session, person, LAMPANG, start=NOW, actor=CLERK, now=NOW)
    headship = appoint(session, person, "cluster_head@NU1", start=NOW + days_later * DAY, actor=CLERK, now=NOW)
    succeed = partial(appoint_successor, session, LAMPANG, heir, **said)
    correct = partial(correct_appointment, session, title="", **said)

    {
        "end": lambda: end_appointment(session, governorship.id, end=end, **said),
        "transfer": lambda: transfer_person(session, governorship.id, "governor@TH-55", at=end, **said),
        "successor": lambda: succeed(start=end),
        "departure": lambda: record_departure(session, person, at=end, **said),
        "correction": lambda: correct(governorship.id, start=NOW, end=end),
        "successor's correction": lambda: correct(succeed(start=end + DAY).id, start=end, end=None),
    }[way]()

    assert (headship.valid_from, headship.valid_to) == (NOW + days_later * DAY, end)
    if way in {"end", "transfer"}:
        undo_appointment_end(session, governorship.id, actor=CLERK, now=NOW)
        assert headship.valid_to is None
    elif way == "departure":
        undo_departure(session, person, actor=CLERK, now=NOW)
        assert headship.valid_to is None


@pytest.mark.parametrize("is_ended_first", [False, True])
@pytest.mark.both_databases
def test_the_next_governor_succeeds_the_head_of_the_cluster(session, is_ended_first):
    first, second = (register_person(session, name).id for name in ("นายก้อง สมมติ", "นางบุญ สมมติ"))
    said = {"reason": "ย้าย", "actor": CLERK, "now": NOW}
    governorship = appoint(session, first, CHIANG_MAI, start=NOW, actor=CLERK, now=NOW)
    if is_ended_first:
        end_appointment(session, governorship.id, end=NOW + DAY, **said)

    appoint_successor(session, CHIANG_MAI, second, start=NOW + 2 * DAY, **said)

    headships = select(PositionAppointment).filter_by(position="cluster_head@NU1").order_by(PositionAppointment.id)
    earlier, later = session.scalars(headships)
    assert (later.person_id, later.replaces) == (second, earlier.id)


def test_a_mistaken_governorship_leaves_a_headship_that_was_recorded_before_it(session):
    person = register_person(session, "นายก้อง สมมติ").id
    appoint(session, person, "cluster_head@NU1", start=NOW, actor=CLERK, now=NOW)
    mistake = appoint(session, person, CHIANG_MAI, start=NOW, actor=CLERK, now=NOW)

    undo_appointment(session, mistake.id, reason="ผิดคน", actor=CLERK, now=NOW)

    assert cluster_heads(session, NOW + DAY) == [person]


def test_undoing_a_governors_appointment_gives_the_cluster_back_to_the_predecessor(session):
    first, second = (register_person(session, name).id for name in ("นายก้อง สมมติ", "นางบุญ สมมติ"))
    start = NOW + dt.timedelta(days=30)
    appoint(session, first, "governor@TH-50", start=NOW, actor=CLERK, now=NOW)
    mistake = appoint_successor(session, "governor@TH-50", second, start=start, reason="ย้าย", actor=CLERK, now=NOW)

    undo_appointment(session, mistake.id, reason="ผิดคน", actor=CLERK, now=NOW)

    assert cluster_heads(session, start) == [first]


@pytest.mark.parametrize(
    ("origin", "restored"),
    [("governor@TH-52", {"governor@TH-52"}), ("governor@TH-57", {"governor@TH-57", "cluster_head@NU2"})],
)
def test_undoing_a_transfer_to_a_leading_province_restores_the_earlier_positions(session, origin, restored):
    person, start = register_person(session, "นายก้อง สมมติ").id, NOW + dt.timedelta(days=30)
    earlier = appoint(session, person, origin, start=NOW, actor=CLERK, now=NOW)
    mistake = transfer_person(session, earlier.id, "governor@TH-50", at=start, reason="ย้าย", actor=CLERK, now=NOW)

    undo_appointment(session, mistake.id, reason="ผิดคน", actor=CLERK, now=NOW)

    assert {capacity.position for capacity in capacities_of(session, person, start)} == restored


def test_the_tasks_of_a_closed_office_go_back_to_its_position(staffed_engine: ProcessEngine) -> None:
    position = "agency@TH-52-AGRI"
    task = a_task_of(staffed_engine, position, in_office(staffed_engine, position))
    with staffed_engine.unit_of_work(CLERK) as uow:
        close_office(uow.session, "TH-52-AGRI", reason="ยุบรวม", actor=CLERK, now=uow.now)

    staffed_engine.run_due()

    assert staffed_engine.task(task).assignee is None
