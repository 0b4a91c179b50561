"""Jobs that no worker takes, and handlers that return an invalid result, create incidents."""

from __future__ import annotations

import asyncio
import datetime as dt
import signal
import sys
from collections.abc import Callable
from functools import partial

import pytest
from sqlalchemy import text

from saanphaen.engine import BpmnError, HandlerContext, IncidentStopsInstance, Rehearsal
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver

MAIL = process("p").start().service_task("mail", "send-mail").user_task("after").end()


def told(driver: Driver) -> list[tuple[str | None, str]]:
    return [(incident.element_id, incident.code) for incident in driver.engine.incidents()]


@pytest.mark.both_databases
def test_work_that_nobody_takes_is_one_incident_after_a_minute_until_somebody_does(driver: Driver) -> None:
    driver.deploy(MAIL)
    run = driver.start("p")
    assert driver.engine.earliest_due() == driver.clock.now() + dt.timedelta(minutes=1)

    driver.pass_time(seconds=59)
    assert told(driver) == []
    driver.pass_time(seconds=1)
    assert told(driver) == [("mail", "no_worker")]
    assert "'send-mail'" in driver.engine.incidents()[0].message
    assert (driver.pass_time(days=1), driver.engine.earliest_due()) == (0, None)

    (job,) = driver.engine.fetch_jobs("send-mail")
    assert (told(driver), driver.engine.instance(run.id).has_incident) == ([], False)
    driver.engine.finish_job(job.id)
    assert driver.open(run) == ["after"]
    assert driver.engine.verify_audit().verified


def test_a_retry_in_a_program_that_has_the_handler_does_the_step(driver: Driver) -> None:
    driver.deploy(MAIL)
    run = driver.start("p")
    driver.pass_time(minutes=1)
    driver.plug(handlers={"send-mail": lambda _work: {"sent": True}})

    driver.engine.retry_incident(driver.engine.incidents()[0].id)

    assert (driver.open(run), driver.variables(run), told(driver)) == (["after"], {"sent": True}, [])
    assert driver.engine.fetch_jobs("send-mail") == []


def test_a_queue_that_moves_is_no_incident_and_other_types_do_not_hide_behind_it(driver: Driver) -> None:
    driver.deploy(MAIL, process("q").start().service_task("print", "x-print").end())
    for key in "ppppq":
        driver.start(key)

    for _ in range(3):
        driver.engine.finish_job(driver.engine.fetch_jobs("send-mail")[0].id)
        driver.pass_time(seconds=45)
    assert told(driver) == [("print", "no_worker")]

    driver.pass_time(seconds=15)
    assert told(driver) == [("mail", "no_worker"), ("print", "no_worker")]


@pytest.mark.both_databases
def test_a_busy_worker_is_missed_only_a_minute_after_its_last_result(driver: Driver) -> None:
    """A worker of Camunda's SDK stops polling at `max_concurrent_jobs` (`runtime/job_worker.py`)."""
    driver.deploy(MAIL)
    driver.start("p")
    (job,) = driver.engine.fetch_jobs("send-mail", lock=dt.timedelta(hours=1))
    driver.start("p")

    driver.pass_time(minutes=30)
    driver.engine.finish_job(job.id)
    driver.pass_time(seconds=59)
    assert told(driver) == []

    driver.pass_time(seconds=1)
    assert told(driver) == [("mail", "no_worker")]


def test_a_type_that_is_worked_out_is_asked_for_again_after_a_correction(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(process("p").start().service_task("mail", "= way").end())
    run = driver.start("p", {"way": "pigeon"})
    driver.pass_time(minutes=1)

    driver.engine.set_variables(run.id, {"way": "post"})
    driver.engine.retry_incident(driver.engine.incidents()[0].id)

    assert driver.engine.fetch_jobs("pigeon") == []
    driver.engine.finish_job(driver.engine.fetch_jobs("post")[0].id)
    assert driver.state(run) == "completed"


def test_a_worker_that_is_gone_is_missed_a_minute_after_its_lease(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(MAIL)
    driver.start("p")
    (job,) = driver.engine.fetch_jobs("send-mail", lock=dt.timedelta(minutes=5))

    driver.pass_time(seconds=359)
    assert told(driver) == []
    driver.pass_time(seconds=1)
    assert told(driver) == [("mail", "no_worker")]

    driver.engine.fail_job(job.id, "it was only slow", retries=0)
    assert told(driver) == [("mail", "job_failed")]


def test_neither_closing_nor_a_retry_hides_a_job_without_a_worker(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(MAIL)
    runs = [driver.start("p").id for _ in range(2)]
    driver.pass_time(minutes=1)

    (unclosed,) = driver.engine.incidents(instance_id=runs[0])
    with pytest.raises(IncidentStopsInstance):
        driver.engine.resolve_incident(unclosed.id)
    again = driver.engine.retry_incident(driver.engine.incidents(instance_id=runs[1])[0].id)

    assert (again.state, driver.engine.incidents()) == ("open", [again, unclosed])
    assert (driver.pass_time(minutes=2), driver.engine.incidents()) == (0, [again, unclosed])
    assert len(driver.engine.fetch_jobs("send-mail", limit=2)) == 2
    assert driver.engine.incidents() == []


def test_the_minute_does_not_run_in_a_suspended_run_and_the_incident_ends_with_its_step(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(MAIL)
    run = driver.start("p")
    driver.engine.suspend(run.id)
    driver.pass_time(days=1)
    driver.engine.resume(run.id)

    assert (driver.pass_time(seconds=59), driver.pass_time(seconds=1)) == (0, 1)
    driver.engine.cancel(run.id, reason="needless")
    assert told(driver) == []


def test_what_a_handler_has_committed_is_undone_with_its_step(memory_driver: Driver) -> None:
    def book(work: HandlerContext) -> str:
        work.session.execute(text("INSERT INTO ledger VALUES (1)"))
        work.session.commit()
        return "booked"

    driver = memory_driver.plug(handlers={"send-mail": book})
    driver.deploy(MAIL)
    with driver.engine.unit_of_work() as uow:
        uow.session.execute(text("CREATE TABLE ledger (amount INTEGER)"))

    driver.start("p")

    with driver.engine.reading() as read:
        assert read.session.execute(text("SELECT * FROM ledger")).all() == []
    assert told(driver) == [("mail", "handler_unfit")]


def test_a_rehearsal_misses_no_worker() -> None:
    play = Rehearsal(MAIL.file()).start().forward(days=1)

    assert (play.engine.incidents(), play.complete("mail").waiting) == ([], ["after"])
    play.close()


async def awaited(_work: object) -> dict[str, object]:
    return {}


def throws_an_object(_work: object) -> None:
    raise BpmnError("late", variables={"why": object()})


def is_cancelled(_work: object) -> None:
    raise asyncio.CancelledError


def raises_odd_words(_work: object) -> None:
    raise ValueError("no \0 nor \ud800")


@pytest.mark.parametrize(
    ("handler", "code", "words"),
    [
        (lambda work: awaited(_work=work), "handler_unfit", "something to await"),
        (lambda _work: "done", "handler_unfit", "returned str"),
        (lambda _work: False, "handler_unfit", "returned bool"),
        (lambda _work: [("sent", True)], "handler_unfit", "returned list"),
        (lambda _work: {"sent": object()}, "invalid_variables", "sent has the type object"),
        (lambda _work: {1: 2}, "invalid_variables", "names of variables"),
        (throws_an_object, "invalid_variables", "why has the type object"),
        (lambda _work: 1 / 0, "handler_error", "ZeroDivisionError"),
        (is_cancelled, "handler_error", "CancelledError"),
        (lambda _work: sys.exit(3), "handler_error", "SystemExit: 3"),
        (raises_odd_words, "handler_error", "no ? nor ?"),
        (lambda work: work.session.rollback(), "handler_error", "rolls back"),
    ],
)
def test_a_handler_that_cannot_answer_is_an_incident_of_its_step_and_the_act_stands(
    memory_driver: Driver, handler: object, code: str, words: str
) -> None:
    driver = memory_driver.plug(handlers={"send-mail": handler})
    driver.deploy(process("p").start().user_task("sign").service_task("mail", "send-mail", retries="1").end())
    run = driver.start("p")

    assert driver.complete("sign", {"signed": True}).state == "completed"

    assert (told(driver), driver.variables(run)) == ([("mail", code)], {"signed": True})
    assert words in driver.engine.incidents()[0].message


def forgets_its_arguments(number: int, frame: object) -> None:
    del number, frame
    sys.exit(143)


@pytest.mark.parametrize(
    ("on_signal", "stop"),
    [
        (signal.default_int_handler, KeyboardInterrupt),
        (forgets_its_arguments, SystemExit),
        (partial(lambda status, *_: sys.exit(status), 143), SystemExit),
        (partial(lambda _number, _frame: sys.exit(143)), SystemExit),
    ],
    ids=["interrupt", "installed", "any arguments", "wrapped"],
)
def test_a_signal_in_the_midst_of_a_handler_stops_the_program_and_blames_no_step(
    memory_driver: Driver, on_signal: Callable[..., None], stop: type[BaseException]
) -> None:
    driver = memory_driver.plug(handlers={"send-mail": lambda _work: signal.raise_signal(signal.SIGUSR2)})
    driver.deploy(process("p").start().user_task("sign").service_task("mail", "send-mail", retries="1").end())
    driver.start("p")

    before = signal.signal(signal.SIGUSR2, on_signal)
    try:
        with pytest.raises(stop):
            driver.complete("sign")
    finally:
        signal.signal(signal.SIGUSR2, before)

    assert (told(driver), driver.open()) == ([], ["sign"])


def test_work_whose_worker_dies_each_time_is_an_incident_that_says_so(driver: Driver) -> None:
    driver.deploy(MAIL)
    run = driver.start("p")
    for _ in range(5):
        (job,) = driver.engine.fetch_jobs("send-mail", worker="w1")
        assert (job.retries, told(driver)) == (3, [])
        driver.pass_time(minutes=5)
    other = driver.start("p")

    (behind,) = driver.engine.fetch_jobs("send-mail")

    (incident,) = driver.engine.incidents()
    assert (behind.instance_id, incident.instance_id, incident.code) == (other.id, run.id, "lease_lapsed")
    assert "5 time(s), last with the worker 'w1'" in incident.message
    assert [line.kind for line in driver.engine.history(run.id)].count("job_failed") == 5
    driver.engine.finish_job(behind.id)
    driver.engine.retry_incident(incident.id)
    driver.engine.fetch_jobs("send-mail")
    driver.pass_time(minutes=5)
    driver.engine.finish_job(driver.engine.fetch_jobs("send-mail")[0].id)  # a retry counts anew
    assert driver.open(run) == ["after"]
