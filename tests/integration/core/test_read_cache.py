"""Query results are cached within one read transaction, and never where they could be stale."""

from __future__ import annotations

import pytest
from sqlalchemy import func, select, table

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.core.database.read_cache import last_per_reading, once_per_reading
from tests.support.engine.bpmn import process


@pytest.mark.both_databases
def test_only_a_reading_reuses_a_result(database_url):
    asked = []

    @once_per_reading
    def count(session, name):
        asked.append(name)
        return session.scalar(select(func.count()).select_from(table(name)))

    with ProcessEngine.open(database_url) as engine:
        engine.deploy({"one.bpmn": process("one").start().user_task("work").end().xml()})
        with engine.reading() as read:
            assert [count(read.session, name) for name in ("bpm_task", "bpm_process_definition") * 2] == [0, 1, 0, 1]
        assert asked == ["bpm_task", "bpm_process_definition"]

        for transaction in (engine.trying, engine.unit_of_work):
            with transaction() as uow:
                assert count(uow.session, "bpm_task") == 0
                uow.instances.start("one")
                assert count(uow.session, "bpm_task") == 1
        with engine.reading() as read:
            assert count(read.session, "bpm_task") == 1


def test_a_large_result_is_kept_only_until_the_next_one(memory_driver):
    asked = []

    @last_per_reading
    def upper(_session, name):
        asked.append(name)
        return name.upper()

    with memory_driver.engine.reading() as read:
        assert [upper(read.session, name) for name in "aabba"] == list("AABBA")
    assert asked == list("aba")
