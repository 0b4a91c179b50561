"""The soak test oracle counts unfinished due work, but not work that becomes due during the check."""

from __future__ import annotations

import datetime as dt

import pytest

from tests.soak.harness.oracle import jobs_left
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver


@pytest.mark.both_databases
def test_only_what_was_due_when_the_engine_came_to_rest_is_left_over(driver: Driver) -> None:
    driver.deploy(process("p").start().catch("pause", timer="PT1H").end())
    driver.start("p")
    due = driver.clock.now() + dt.timedelta(hours=1)

    with driver.engine.reading() as read:
        connection = read.session.connection()
        before, after = (jobs_left(connection, due + dt.timedelta(seconds=beside)) for beside in (-1, 1))

    assert before == []
    assert [kind for _id, kind in after] == ["timer"]
