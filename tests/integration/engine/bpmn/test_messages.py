"""A message reaches one receiver exactly once, a signal reaches all, and both can start instances."""

from __future__ import annotations

import datetime as dt
import threading

import pytest

from saanphaen.engine import InvalidArgument, ProcessEngine
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver


def waiting(key: str = "p") -> Builder:
    return process(key).start().catch("wait", message="paid", key_="= order").user_task("after").end()


def test_a_message_goes_to_the_run_that_waits_with_its_key(driver: Driver) -> None:
    driver.deploy(waiting())
    first = driver.start("p", {"order": "1"})
    second = driver.start("p", {"order": "2"})

    message = driver.engine.correlate("paid", "2", {"amount": 5})

    assert message.instance_id == second.id
    assert driver.open(first) == []
    assert driver.open(second) == ["after"]
    assert driver.variables(second)["amount"] == 5


BARE = (
    b'<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="t"><message id="M" name="paid"/>'
    b'<process id="p" isExecutable="true"><receiveTask id="wait" messageRef="M"/><userTask id="after"/>'
    b'<sequenceFlow id="f" sourceRef="wait" targetRef="after"/></process></definitions>'
)


@pytest.mark.both_databases
def test_without_keys_in_the_file_a_message_goes_to_the_run_that_has_waited_longest(driver: Driver) -> None:
    deployed = driver.engine.deploy({"p.bpmn": BARE})
    first = driver.start("p")
    second = driver.start("p")

    driver.engine.correlate("paid", "", {"amount": 5})

    assert "found_by_name" in {problem.rule for problem in deployed.warnings}
    assert driver.open(first) == ["after"]
    assert driver.open(second) == []


def test_without_keys_in_the_file_the_key_of_a_message_is_the_business_key_of_a_run(driver: Driver) -> None:
    driver.engine.deploy({"p.bpmn": BARE})
    plain = driver.start("p")
    first, second = (driver.engine.start("p", {}, key) for key in ("1", "2"))

    driver.engine.correlate("paid", "2")
    assert [driver.open(run) for run in (plain, first, second)] == [[], [], ["after"]]

    driver.engine.correlate("paid", "3")  # nobody's: a run without a business key may take it, the first never
    driver.engine.correlate("paid", "4")
    assert [driver.open(run) for run in (plain, first)] == [["after"], []]

    late, fitting = (driver.engine.start("p", {}, key) for key in ("5", "4"))
    driver.engine.run_due()
    assert [driver.open(run) for run in (late, fitting)] == [[], ["after"]]


def test_a_message_that_comes_too_early_waits_for_its_receiver(driver: Driver) -> None:
    driver.deploy(waiting())

    message = driver.engine.correlate("paid", "7", {"amount": 5}, time_to_live=dt.timedelta(hours=1))
    run = driver.start("p", {"order": "7"})
    driver.engine.run_due()

    assert message.state == "buffered"
    assert driver.open(run) == ["after"]


def test_a_message_whose_time_is_over_is_not_delivered(driver: Driver) -> None:
    driver.deploy(waiting())
    driver.engine.correlate("paid", "7", time_to_live=dt.timedelta(hours=1))
    driver.engine.correlate("paid", "8", time_to_live=dt.timedelta(0))
    driver.clock.advance(hours=2)

    late = driver.start("p", {"order": "7"})
    never = driver.start("p", {"order": "8"})
    driver.engine.run_due()

    assert driver.open(late) == driver.open(never) == []


def test_one_message_has_one_receiver_the_next_goes_to_the_next(driver: Driver) -> None:
    driver.deploy(waiting())
    runs = [driver.start("p", {"order": "1"}) for _ in range(3)]

    driver.engine.correlate("paid", "1")
    driver.engine.correlate("paid", "1")

    assert [driver.open(run) for run in runs] == [["after"], ["after"], []]


def test_the_same_message_id_is_the_same_message(driver: Driver) -> None:
    driver.deploy(waiting())
    runs = [driver.start("p", {"order": "1"}) for _ in range(2)]

    first = driver.engine.correlate("paid", "1", message_id="m-1")
    again = driver.engine.correlate("paid", "1", message_id="m-1")

    assert first.id == again.id
    assert [driver.open(run) for run in runs] == [["after"], []]


@pytest.mark.both_databases
def test_messages_sent_at_once_reach_as_many_receivers_once_each(driver: Driver) -> None:
    driver.deploy(waiting())
    runs = [driver.start("p", {"order": "1"}) for _ in range(4)]
    engine = driver.engine

    threads = [threading.Thread(target=lambda: engine.correlate("paid", "1")) for _ in range(6)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    driver.engine.run_due()

    assert [driver.kinds(run).count("message_received") for run in runs] == [1] * 4
    later = [driver.start("p", {"order": "1"}) for _ in range(3)]
    driver.engine.run_due()
    assert [driver.open(run) for run in later] == [["after"], ["after"], []]


@pytest.mark.both_databases
def test_waiting_and_publishing_at_the_same_moment_never_miss_each_other(driver: Driver) -> None:
    driver.deploy(waiting())
    engine = driver.engine
    other = ProcessEngine.open(driver.url, clock=driver.clock)
    for number in range(15):
        key = f"k{number}"
        threads = [
            threading.Thread(target=lambda key=key: engine.start("p", {"order": key})),
            threading.Thread(target=lambda key=key: other.correlate("paid", key)),
        ]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
    engine.run_due()
    other.close()

    assert driver.open() == ["after"] * 15


def test_a_message_starts_a_run_and_its_key_only_one_at_a_time(driver: Driver) -> None:
    driver.deploy(process("p").start(message="ordered").user_task("work").end())

    driver.engine.correlate("ordered", "A", {"n": 1})
    driver.engine.correlate("ordered", "A", {"n": 2})
    driver.engine.correlate("ordered", "B", {"n": 3})
    assert driver.open() == ["work", "work"]

    first = next(task for task in driver.engine.tasks() if driver.variables(task.instance_id)["n"] == 1)
    driver.engine.complete(first.id)

    assert sorted(driver.variables(task.instance_id)["n"] for task in driver.engine.tasks()) == [2, 3]


def test_a_message_without_key_starts_a_run_each_time(driver: Driver) -> None:
    driver.deploy(process("p").start(message="ordered").user_task("work").end())

    driver.engine.correlate("ordered", "")
    driver.engine.correlate("ordered", "")

    assert driver.open() == ["work", "work"]


def test_only_the_newest_version_is_started_by_its_message(driver: Driver) -> None:
    driver.deploy(process("p").start(message="ordered").user_task("old").end())
    driver.deploy(process("p").start(message="ordered").user_task("new").end())

    driver.engine.correlate("ordered", "1")

    assert driver.open() == ["new"]


def test_a_message_between_runs(driver: Driver) -> None:
    driver.deploy(
        waiting("receiver"),
        process("sender").start().user_task("go").send("tell", message="paid", key_="= order").end(),
    )
    receiver = driver.start("receiver", {"order": "9"})
    sender = driver.start("sender", {"order": "9"})

    driver.complete("go", instance=sender)

    assert driver.state(sender) == "completed"
    assert driver.open(receiver) == ["after"]


def test_a_signal_reaches_every_run_that_listens(driver: Driver) -> None:
    driver.deploy(process("p").start().catch("wait", signal="cutoff").user_task("after").end())
    runs = [driver.start("p") for _ in range(3)]

    receivers = driver.engine.broadcast("cutoff", {"by": "ann"})

    assert receivers == 3
    assert [driver.open(run) for run in runs] == [["after"]] * 3
    assert driver.variables(runs[0])["by"] == "ann"
    assert driver.engine.broadcast("cutoff") == 0


def test_a_signal_starts_runs_and_crosses_from_run_to_run(driver: Driver) -> None:
    driver.deploy(
        process("started").start(signal="go").user_task("work").end(),
        process("listener").start().catch("wait", signal="go").user_task("after").end(),
        process("thrower").start().user_task("ready").throw("shout", signal="go").end(),
    )
    listener = driver.start("listener")
    driver.start("thrower")

    driver.complete("ready")

    assert driver.open(listener) == ["after"]
    assert sorted(driver.open()) == ["after", "work"]


def test_a_message_on_its_way_to_a_run_that_leaves_finds_another_receiver(driver: Driver) -> None:
    driver.configure(inline_jobs=1)
    driver.deploy(waiting())
    first = driver.start("p", {"order": "1"})
    second = driver.start("p", {"order": "1"})

    with driver.engine.unit_of_work() as uow:
        uow.messages.correlate("paid", "1")
        uow.instances.cancel(first.id, reason="withdrawn")
    driver.engine.run_due()

    assert driver.open(second) == ["after"]


@pytest.mark.parametrize(("key", "taken"), [("1", "first"), ("2", "second")])
def test_two_events_at_a_task_wait_for_one_message_with_a_key_each(driver: Driver, key: str, taken: str) -> None:
    builder = process("p").start().user_task("pay").end()
    for event, place in (("first", "a"), ("second", "b")):
        builder.boundary("pay", f"on_{event}", message="paid", key_=f"= {place}").user_task(event).end(f"end_{event}")
    driver.deploy(builder)
    run = driver.start("p", {"a": "1", "b": "2"})

    driver.engine.correlate("paid", key)

    assert driver.open(run) == [taken]


@pytest.mark.parametrize("text", ["a\0b", "\ud800"])
def test_a_text_that_not_each_database_holds_is_refused_in_words(driver: Driver, text: str) -> None:
    driver.deploy(waiting())

    with pytest.raises(InvalidArgument, match="can be stored"):
        driver.engine.correlate(text, "1")
    with pytest.raises(InvalidArgument, match="can be stored"):
        driver.engine.correlate("paid", text)
    with pytest.raises(InvalidArgument, match="can be stored"):
        driver.engine.broadcast(text)
    with pytest.raises(InvalidArgument, match="can be stored"):
        driver.engine.start("p", {"order": "1"}, text)


def test_a_key_that_not_each_database_holds_is_an_incident(driver: Driver) -> None:
    driver.deploy(waiting())
    run = driver.start("p", {"order": "a\0b"})

    assert [each.element_id for each in driver.engine.incidents(instance_id=run.id)] == ["wait"]


def test_a_signal_reaches_every_start_and_every_handler_of_its_name(driver: Driver) -> None:
    builder = process("p").start().user_task("wait").end()
    for name, interrupting in (("ends", True), ("stays", False), ("too", False)):
        builder.boundary("wait", name, interrupting=interrupting, signal="S").user_task(f"{name}_task").end(
            f"{name}_end"
        )
    starts = process("q").start("one", signal="S").user_task("first").end().start("two", signal="S").user_task("second")
    driver.deploy(builder)
    driver.deploy(starts.end("last"))
    run = driver.start("p")

    assert driver.engine.broadcast("S") == 3
    assert sorted(driver.open(run)) == ["ends_task", "stays_task", "too_task"]
    assert sorted(driver.open()) == ["ends_task", "first", "second", "stays_task", "too_task"]
