"""Everyone who may claim a new task is notified once, except the person whose action created it."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy import event, select

from saanphaen.engine import SYSTEM, Actor, RepairAct, RepairPlan, RepairStep, TimeChoice
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.organization.models import Person, Position, PositionAppointment
from saanphaen.workflows.organization.positions.appointments import register_person
from tests.integration.deadlines.due_dates.conftest import GOVERNOR, HEAD, PLANNER
from tests.integration.notifications.new_tasks.conftest import Desk
from tests.support.engine.bpmn import process

OPENED, HANDED_OVER, GIVEN_BACK = ("new_task", "opened"), ("new_task", "handed_over"), ("new_task", "given_back")


def test_all_who_may_take_a_new_task_are_told_what_it_is(desk: Desk) -> None:
    begun = desk.begin()

    assert desk.heard("ann") == desk.heard("bob") == [OPENED]
    assert desk.heard("governor") == []
    (message,) = desk.messages("ann")
    task = desk.driver.task("draft")
    assert message.facts == {
        "task_id": task.id,
        "name": "ยกร่างแผน",
        "process_id": "p",
        "element_id": "draft",
        "business_key": begun.business_key,
        "unit": "TH-52",
        "due": task.due_at.isoformat() if task.due_at else None,
        "as": "owner",
        "group": PLANNER,
        "assignee": None,
        "how": "opened",
        "by": "starter",
        "reason": "",
    }
    assert desk.left_to_tell() == 0


def test_a_task_that_has_somebody_concerns_nobody_else(desk: Desk) -> None:
    desk.begin(assignee="bob")

    assert (desk.heard("ann"), desk.heard("bob")) == ([], [OPENED])


def test_a_task_without_a_due_date_is_told_too(desk: Desk) -> None:
    desk.begin(due=None)

    assert desk.heard("ann") == [OPENED]


def test_what_one_has_taken_the_others_need_not_read(desk: Desk) -> None:
    desk.begin()

    desk.driver.engine.claim(desk.driver.task("draft").id, "ann")
    mine = desk.heard("ann")
    desk.driver.engine.run_due()

    assert mine == [], "whoever takes it sees so at once"
    assert desk.heard("bob") == []


def test_the_log_says_why_what_was_told_of_a_task_has_not_left(desk: Desk) -> None:
    with desk.driver.engine.unit_of_work(SYSTEM) as uow:
        for person in ("ann", "bob"):
            register_person(uow.session, person, email=f"{person}@example.go.th", person_id=person)
    desk.begin()

    def why() -> str:
        with desk.driver.engine.reading() as read:
            query = select(Delivery.trouble).where(Delivery.person_id == "bob").order_by(Delivery.id.desc())
            return str(read.session.scalars(query.limit(1)).one())

    desk.driver.engine.claim(desk.driver.task("draft").id, "ann")
    desk.driver.engine.run_due()
    taken = why()
    desk.start(plan="FY2570-REV/TH-51")
    desk.driver.engine.run_due()
    desk.driver.engine.complete(desk.driver.engine.tasks(business_key="FY2570-REV/TH-51")[0].id, actor="ann")
    desk.driver.engine.run_due()

    assert (taken, why()) == ("elsewhere", "over")


def test_what_is_over_before_anybody_looked_is_told_to_nobody(desk: Desk) -> None:
    desk.deploy()
    desk.start()
    desk.driver.complete("draft", actor="ann")
    desk.driver.engine.run_due()

    assert desk.messages("bob") == []
    assert desk.heard("governor") == [OPENED]


def test_a_task_that_is_given_back_or_handed_over_is_told_to_whoever_has_it_now(desk: Desk) -> None:
    desk.begin()
    task = desk.driver.task("draft").id
    desk.driver.engine.claim(task, "ann")
    with desk.driver.engine.unit_of_work("ann") as uow:
        uow.tasks.assign(task, "bob", reason="ลาพักผ่อน")
    desk.driver.engine.run_due()
    handed = desk.heard("ann"), desk.heard("bob")
    reason = desk.messages("bob")[-1].facts["reason"]

    desk.driver.engine.release(task, "bob")
    desk.driver.engine.run_due()

    assert (handed, reason) == (([], [HANDED_OVER]), "ลาพักผ่อน")
    assert (desk.heard("ann"), desk.heard("bob")) == ([GIVEN_BACK], [])


@pytest.mark.parametrize(("minutes", "told"), [(14, []), (15, [OPENED])])
def test_who_opens_the_next_task_for_themselves_is_told_only_if_they_leave_it(
    desk: Desk, minutes: int, told: list[tuple[str, str]]
) -> None:
    desk.office.holders[GOVERNOR] = ["ann", "governor"]
    desk.begin()

    desk.driver.complete("draft", actor="ann")
    desk.driver.engine.run_due()
    at_once = desk.heard("ann"), desk.heard("governor")
    desk.driver.pass_time(minutes=minutes)

    assert at_once == ([], [OPENED])
    assert desk.heard("ann") == told


def test_who_goes_on_with_the_next_task_at_once_hears_nothing_of_it(desk: Desk) -> None:
    desk.office.holders[GOVERNOR] = ["ann"]
    desk.begin()

    desk.driver.complete("draft", actor="ann")
    desk.driver.engine.claim(desk.driver.task("sign").id, "ann")
    desk.driver.pass_time(minutes=20)

    assert [message.facts["name"] for message in desk.messages("ann")] == ["ยกร่างแผน"]


def test_a_task_that_is_due_soon_is_one_message_and_its_reminder_takes_the_place_of_it(desk: Desk) -> None:
    desk.begin(due="working-days:3")
    opened = desk.heard("ann"), desk.bell("ann")

    desk.driver.run_due_at("2026-01-07T08:30:00+07:00")  # one working day before it is due

    assert opened == ([OPENED], 0), "a reminder whose time has passed adds no notification"
    assert desk.heard("ann") == [("due_soon", "")]


def test_tasks_of_before_this_version_are_no_news(desk: Desk) -> None:
    """So it is after an upgrade: they are there, and nothing was noted of them."""
    desk.deploy()
    desk.start()
    forget(desk)

    desk.driver.pass_time(days=1)
    desk.driver.complete("draft", actor=Actor("ann"))
    desk.driver.engine.run_due()

    assert desk.messages("ann") == []
    assert desk.heard("governor") == [OPENED]


def test_nothing_is_told_before_it_is_true(desk: Desk) -> None:
    """What a dead worker had in hand is told by the next one, once."""
    desk.deploy()
    desk.start()
    with desk.driver.engine.trying() as uow:  # all that it does is taken back
        done = desk.driver.ports.duties[0].run(uow)
    before = desk.messages("ann")

    desk.driver.engine.run_due()
    desk.driver.engine.run_due()

    assert (done, before) == (1, [])
    assert desk.heard("ann") == [OPENED]


def test_what_is_returned_is_told_with_the_reason(desk: Desk) -> None:
    flow = process("p").start().user_task("draft", name="ยกร่างแผน", groups=PLANNER).user_task("sign", groups=GOVERNOR)
    desk.driver.deploy(flow.to("draft"))
    desk.start()
    desk.driver.complete("draft", actor="ann")
    desk.driver.engine.run_due()

    desk.driver.complete("sign", actor="governor", outcome="return", comment="ขาดบัญชีโครงการ")
    desk.driver.engine.run_due()

    assert desk.heard("ann") == desk.heard("bob") == [("new_task", "returned")]
    assert (desk.messages("ann")[-1].facts["reason"], desk.heard("governor")) == ("ขาดบัญชีโครงการ", [])


@pytest.mark.parametrize("done", [False, True])
def test_a_repair_tells_those_who_do_not_know(desk: Desk, done: bool) -> None:
    run = desk.begin()
    before = desk.driver.task("draft").id
    if done:
        desk.driver.complete("draft", actor="ann")
        desk.driver.engine.run_due()
    tokens = tuple(token.id for token in desk.driver.engine.tokens(run.id))
    again = RepairPlan(run.id, (RepairStep(RepairAct.REPEAT, tokens, "draft"),), {"draft": TimeChoice.KEEP})

    desk.driver.engine.repair(again, reason="แนบไฟล์ผิดฉบับ", actor="admin")
    desk.driver.engine.run_due()

    (*_, message) = desk.messages("ann")
    after = desk.driver.task("draft").id
    assert (message.facts["task_id"], after != before) == (after, True), "it leads to the task that is there now"
    if done:
        assert desk.heard("ann") == [("new_task", "returned")]
        assert message.facts["reason"] == "แนบไฟล์ผิดฉบับ"
    else:
        assert (desk.heard("ann"), len(desk.messages("ann"))) == ([OPENED], 1), "they know it"


@pytest.mark.both_databases
def test_a_new_version_tells_those_only_whose_task_it_becomes(desk: Desk) -> None:
    run = desk.begin()
    forget(desk)  # so it is with a task of before this version
    built = process("p").start().user_task("draft", name="ยกร่างแผน", groups=f"{PLANNER},{HEAD}", due="working-days:10")
    desk.driver.deploy(built.user_task("sign", groups=GOVERNOR).end())
    plan = desk.driver.engine.plan_migration("p", 1, 2).edited({}, {"draft": "keep"})

    assert desk.driver.engine.migrate(plan, run.id, reason="new rules", actor="admin").moves
    desk.driver.engine.run_due()

    assert (desk.heard("ann"), desk.heard("head")) == ([], [OPENED])


def test_whoever_comes_into_a_position_is_told_what_waits_there(desk: Desk) -> None:
    desk.office.holders[PLANNER] = []
    desk.begin()
    begins = desk.driver.clock.now() + dt.timedelta(days=3)
    with desk.driver.engine.unit_of_work() as uow:
        session, said = uow.session, {"recorded_at": uow.now, "recorded_by": "admin", "end_reason": ""}
        session.add(Person(id="new", name="นายมาใหม่ (สมมติ)"))
        if session.get(Position, PLANNER) is None:
            session.add(Position(code=PLANNER, role="planner", unit="TH-52"))
        session.flush()
        session.add(PositionAppointment(person_id="new", position=PLANNER, title="", valid_from=begins, **said))
    desk.driver.engine.run_due()
    before = desk.messages("new")

    desk.driver.run_due_at(begins)
    desk.driver.pass_time(days=1)

    assert before == []
    assert desk.heard("new") == [("new_task", "waiting")]


def test_telling_costs_an_act_three_short_statements(desk: Desk) -> None:
    """One for the task that ends, one for the next, and one that marks what the person has read."""
    desk.begin()
    statements: list[str] = []
    event.listen(
        desk.driver.engine._database.engine,
        "before_cursor_execute",
        lambda _c, _cursor, statement, *_rest: statements.append(statement),
    )

    desk.driver.complete("draft", actor="ann")

    about = [found for found in statements if "arrival_" in found or "note_" in found]
    assert [found.split()[0] for found in about] == ["INSERT", "UPDATE", "INSERT"]


def forget(desk: Desk) -> None:
    """Let nobody know of the tasks that are there."""
    with desk.driver.engine.unit_of_work(SYSTEM) as uow:
        for table in ("arrival_event", "note_delivery", "note_notification"):
            uow.session.connection().exec_driver_sql(f"DELETE FROM {table}")
