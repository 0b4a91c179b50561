"""A test run executes a draft on the real engine and calendar without changing the installation."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from saanphaen.engine import DeploymentRejected, InstanceState
from saanphaen.workflows.core.calendar import OFFICE_OPENS, end_of, moment_of, read_calendar
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.install import known_work
from saanphaen.workflows.simulation.test_runs.environment import environment_for_draft
from saanphaen.workflows.simulation.test_runs.reminders import reminders
from saanphaen.workflows.simulation.test_runs.runner import DraftTestRun, RefusalReason, play_script
from saanphaen.workflows.simulation.test_runs.script import (
    AdvanceClock,
    AdvanceToLastDay,
    MessageMove,
    Move,
    OptionalStepMove,
    Script,
    TaskAnswer,
    read_script,
    serialize_script,
)
from saanphaen.workflows.simulation.test_runs.start_data import planning_data
from saanphaen.workflows.simulation.test_runs.stubs import StubHandlers
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver

OFFICE = '="province_strategy@" + unit'
APPROVAL = (
    process("approval")
    .start()
    .user_task("write", name="เขียนคำขอ", groups=OFFICE, due="working-days:5")
    .service_task("keep", type="plan.keep_return")
    .service_task("send", type="somebody-elses")
    .catch("answer", message="answered", key_="= unit")
    .user_task("sign", groups='="governor@" + unit')
    .end("signed")
    .boundary("write", "slow", interrupting=False, timer="P2D")
    .user_task("ask", name="สอบถาม", groups=OFFICE, due="working-days:1")
    .end("asked")
)


def day(number: int, month: int = 4) -> dt.datetime:
    """Return when offices open on a day of 2026."""
    return moment_of(dt.date(2026, month, number), OFFICE_OPENS)


def script(*moves: Move) -> Script:
    """Return a test run that begins on the Friday before Songkran."""
    return Script(begins=day(10), variables={"unit": "TH-52"}, moves=moves)


@contextmanager
def play_on_new_draft(driver: Driver, drawn: Builder, wanted: Script, *, seconds: float = 60) -> Iterator[DraftTestRun]:
    """Play a script on a new draft."""
    with driver.engine.unit_of_work() as uow:
        draft = uow.drafts.create(drawn.file(), title="ร่าง")
    with (
        driver.engine.reading() as read,
        play_script(environment_for_draft(read, draft.id), wanted, seconds=seconds) as test_run,
    ):
        yield test_run


def due(test_run: DraftTestRun) -> dict[str, dt.datetime | None]:
    return {task.element_id: task.due_at for _answer, task in test_run.tasks}


def test_due_dates_are_counted_on_the_real_calendar(memory_driver: Driver) -> None:
    with play_on_new_draft(memory_driver, APPROVAL, script()) as test_run:
        assert due(test_run) == {"write": end_of(dt.date(2026, 4, 22))}, "Songkran and two weekends lie between"
        assert test_run.next_clock_move == (day(12), AdvanceClock(until=day(12)))


def test_what_falls_due_on_the_way_happens_at_its_own_moment(memory_driver: Driver) -> None:
    with play_on_new_draft(memory_driver, APPROVAL, script(AdvanceClock(until=day(30)))) as test_run:
        assert test_run.now == day(30)
        assert due(test_run)["ask"] == end_of(dt.date(2026, 4, 16)), "counted from the Sunday on which it was asked"


def test_the_last_day_of_a_task_is_the_one_that_the_draft_gives_it(memory_driver: Driver) -> None:
    with play_on_new_draft(memory_driver, APPROVAL, script(AdvanceToLastDay(element_id="write"))) as test_run:
        assert test_run.now == moment_of(dt.date(2026, 4, 22), dt.time(12))


def test_a_run_is_played_to_its_end_and_nothing_is_left_of_it(memory_driver: Driver) -> None:
    done = script(
        TaskAnswer(element_id="write", values={"text": "ขอ"}),
        MessageMove(name="answered", key="TH-52", values={"agreed": True}),
        AdvanceClock(until=day(29)),
        TaskAnswer(element_id="sign"),
    )

    for wanted in (done, read_script(serialize_script(done))):
        with play_on_new_draft(memory_driver, APPROVAL, wanted) as test_run:
            assert test_run.refused is None
            assert test_run.instance is not None
            assert (test_run.instance.state, test_run.instance.ended_at) == (InstanceState.COMPLETED, day(29))
            assert test_run.instance.variables == {"unit": "TH-52", "text": "ขอ", "agreed": True}
            assert [each.step for each in test_run.applied_moves] == ["เขียนคำขอ", "answered", "", "sign"]

    with memory_driver.engine.reading() as read:
        assert (read.instances.find(), read.deployments.find()) == ([], [])


def test_a_move_that_is_not_possible_any_more_ends_the_playing_and_says_why(memory_driver: Driver) -> None:
    twice = (TaskAnswer(element_id="write"), TaskAnswer(element_id="write"), AdvanceClock(until=day(30)))

    with play_on_new_draft(memory_driver, APPROVAL, script(*twice)) as test_run:
        assert test_run.refused is not None
        assert (test_run.refused.why, len(test_run.applied_moves)) == (RefusalReason.NO_TASK, 1)
        assert [each.name for each in test_run.blocking_events] == ["answered"]


@pytest.mark.parametrize(
    ("until", "why"), [(day(9), RefusalReason.PAST), (day(10) + dt.timedelta(days=4_000), RefusalReason.TOO_FAR)]
)
def test_time_goes_on_and_not_for_ever(memory_driver: Driver, until: dt.datetime, why: RefusalReason) -> None:
    with play_on_new_draft(memory_driver, APPROVAL, script(AdvanceClock(until=until))) as test_run:
        assert test_run.refused is not None
        assert test_run.refused.why is why


def test_what_repeats_itself_without_end_takes_no_longer_than_a_page_may(memory_driver: Driver) -> None:
    busy = (
        process("busy")
        .start()
        .user_task("wait", groups="x@TH")
        .end()
        .boundary("wait", "tick", interrupting=False, cycle="R/PT1S")
        .end("ticked")
    )

    with play_on_new_draft(memory_driver, busy, script(AdvanceClock(until=day(30))), seconds=1) as test_run:
        assert test_run.refused is not None
        assert test_run.refused.why is RefusalReason.TOO_LONG


def test_deployed_processes_that_a_draft_calls_are_played_along(memory_driver: Driver) -> None:
    memory_driver.deploy(process("inner").start().user_task("inside", groups="x@TH").end())
    memory_driver.deploy(process("called").start().call("deeper", "inner").end())

    with play_on_new_draft(memory_driver, process("outer").start().call("call", "called").end(), script()) as test_run:
        assert [task.element_id for _answer, task in test_run.tasks] == ["inside"]
        test_run.do(TaskAnswer(element_id="inside"))
        assert test_run.is_over


def test_a_process_may_wait_for_the_message_that_begins_it(memory_driver: Driver) -> None:
    heard = process("heard").start(message="come").user_task("act", groups="x@TH").end()

    with play_on_new_draft(memory_driver, heard, script()) as test_run:
        assert (test_run.instance, [each.name for each in test_run.awaited_events]) == (None, ["come"])
        test_run.do(MessageMove(name="come"))
        assert [task.element_id for _answer, task in test_run.tasks] == ["act"]


def test_what_is_left_to_choice_is_begun_by_hand_and_can_be_played_again(memory_driver: Driver) -> None:
    inside = Builder("inside").user_task("ask", name="สอบถาม", groups=OFFICE)
    free = process("free").start().ad_hoc("some", inside, until="= done").end()
    chosen = script(OptionalStepMove(element_id="some", chosen="ask"))

    for wanted in (chosen, read_script(serialize_script(chosen))):
        with play_on_new_draft(memory_driver, free, wanted) as test_run:
            assert test_run.refused is None
            assert [each.step for each in test_run.applied_moves] == ["สอบถาม"]
            assert [task.element_id for _answer, task in test_run.tasks] == ["ask"]
            assert [choice.element_id for _run, choice in test_run.choices] == ["some"]
    with play_on_new_draft(
        memory_driver, free, script(OptionalStepMove(element_id="some", chosen="nothing"))
    ) as test_run:
        assert test_run.refused is not None
        assert test_run.refused.why is RefusalReason.NO_CHOICE


def test_the_system_answers_as_somebody_has_chosen_wherever_the_work_is_done(memory_driver: Driver) -> None:
    asks = (
        process("asks")
        .start()
        .service_task("keep", type="plan.submit")
        .service_task("send", type="somebody-elses")
        .end()
    )
    answers = {"keep": {"submission": {"edition": 7}}, "send": {"paid": True}}
    chosen = Script(begins=day(10), variables={"unit": "TH-52"}, answers=answers)

    with play_on_new_draft(memory_driver, asks, script()) as usual:
        assert usual.instance is not None
        assert usual.instance.variables["submission"]["edition"] == 1
        assert set(usual.stub_results) == {"keep", "send"}
    with play_on_new_draft(memory_driver, asks, read_script(serialize_script(chosen))) as test_run:
        assert test_run.instance is not None
        assert test_run.instance.variables == {"unit": "TH-52", "submission": {"edition": 7}, "paid": True}


def test_what_the_check_refuses_is_not_tried(memory_driver: Driver) -> None:
    unknown = process("outer").start().call("call", "nowhere").end()

    with pytest.raises(DeploymentRejected), play_on_new_draft(memory_driver, unknown, script()):
        pass


def test_messages_to_others_are_told_apart_from_those_that_came(memory_driver: Driver) -> None:
    talks = (
        process("talks")
        .start()
        .send("tell", message="told", key_="= unit")
        .catch("hear", message="heard", key_="= unit")
        .end()
    )

    with play_on_new_draft(memory_driver, talks, script(MessageMove(name="heard", key="TH-52"))) as test_run:
        assert [(each.name, each.correlation_key) for each in test_run.sent_messages] == [("told", "TH-52")]
        assert test_run.is_over


def test_reminders_are_those_of_the_policies(memory_driver: Driver) -> None:
    with play_on_new_draft(memory_driver, APPROVAL, script()) as test_run:
        (task,) = test_run.recorded_events.tasks.values()
    with memory_driver.engine.reading() as read:
        found = [(one.days, one.at) for one in reminders(read.session, task, day(23))]
        *_, last = reminders(read.session, task, day(30, 5))

    assert found == [(-5, day(10)), (-1, day(21)), (0, day(22)), (1, day(23))]
    assert last.days == 3, "An office's own process escalates no further than the governor."


def test_every_work_of_the_product_has_an_answer_in_a_test_run() -> None:
    assert set(StubHandlers().table()) == set(known_work())


@pytest.mark.both_databases
def test_nothing_in_the_calendar_of_a_test_run_is_due_on_a_day_off(driver: Driver) -> None:
    with driver.engine.reading() as read:
        days_off = read_calendar(read.session, areas_of(read.session, "TH-52")).non_working_days
        begun = [dt.date(2026, 3, 1) + dt.timedelta(days=number) for number in range(40)]
        calendars = [planning_data(read.session, "TH-52", "", day)["calendar"] for day in begun]

    dues = [row["due"] for calendar in calendars for row in calendar]
    assert dues
    assert dues == [days_off.next_working(due) for due in dues]
