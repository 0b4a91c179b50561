"""`date and time()`, timers, due dates and mappings all parse a timestamp string to the same instant."""

from __future__ import annotations

import datetime as dt
from zoneinfo import ZoneInfo

import pytest

from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver

BERLIN = ZoneInfo("Europe/Berlin")
MOMENTS = [
    dt.datetime(2026, 7, 1, 9, 0, 0, 500, dt.UTC),
    dt.datetime(2026, 7, 1, 9, tzinfo=dt.timezone(dt.timedelta(hours=-3, minutes=-30))),
    dt.datetime(2026, 7, 1, 9, tzinfo=ZoneInfo("America/Argentina/Buenos_Aires")),
    dt.datetime(2026, 7, 1, 9, tzinfo=ZoneInfo("Etc/GMT+5")),
    dt.datetime(2026, 10, 25, 2, 30, tzinfo=BERLIN),
    dt.datetime(2026, 10, 25, 2, 30, tzinfo=BERLIN, fold=1),  # the same hour again, when summer time ends
]


@pytest.mark.parametrize("written", ["string(moment)", "from json(to json(moment))", "moment"])
def test_every_reader_gets_the_moment_that_was_written(memory_driver: Driver, written: str) -> None:
    driver = memory_driver
    task = process("p").start().script("write", f"= {written}", "text")
    task = task.user_task("look", due="= text", inputs={"read": "= date and time(text)"})
    driver.deploy(task.boundary("look", "late", date="= text").end())

    for moment in MOMENTS:
        run = driver.start("p", {"moment": moment})

        seen = driver.engine.task(driver.task("look", run).id)
        with driver.engine.reading() as read:
            (timer,) = read.jobs.find(instance_id=run.id)
        assert {seen.due_at, timer.due_at, seen.variables["read"].astimezone(dt.UTC)} == {moment.astimezone(dt.UTC)}
        assert seen.variables["read"].tzinfo == moment.tzinfo


def test_a_zone_in_brackets_needs_no_offset(memory_driver: Driver) -> None:
    read = memory_driver.engine.evaluate('date and time("2026-07-01T09:00:00[Europe/Berlin]")', {})

    assert read == dt.datetime(2026, 7, 1, 7, tzinfo=dt.UTC)


def test_the_days_of_an_interval_are_those_of_the_zone_that_its_start_names(memory_driver: Driver) -> None:
    memory_driver.deploy(process("p").start().catch("wait", timer="2026-03-28T09:00:00@Europe/Berlin/P2D").end())

    memory_driver.start("p")

    assert memory_driver.engine.earliest_due() == dt.datetime(2026, 3, 30, 9, tzinfo=BERLIN)
