"""The growth benchmark sees write transactions on both databases, and names the targets that an action misses."""

from contextlib import closing

import pytest
from sqlalchemy import text

from saanphaen.engine import ProcessEngine
from tests.benchmarks.growth.meter import Cost, Meter
from tests.benchmarks.growth.report import Growth


@pytest.mark.both_databases
def test_the_lock_is_the_longest_write_transaction(database_url):
    now = 0
    meter = Meter(lambda: now)

    with meter.installed(), closing(ProcessEngine.open(database_url)) as engine, meter.measuring() as cost:
        for transaction, seconds in ((engine.unit_of_work, 2), (engine.reading, 7), (engine.unit_of_work, 1)):
            with transaction("somchai") as uow:
                uow.session.execute(text("SELECT 1"))
                now += seconds

    assert (cost.seconds, cost.lock_seconds) == (10, 2)
    assert cost.statements == (3 if database_url.startswith("sqlite") else 0)


@pytest.mark.parametrize(
    ("tenfold", "at_limit", "misses"),
    [
        (Cost(12, 1), Cost(40, 5), []),
        (Cost(12.1, 1.1), None, ["growth", "lock"]),
        (Cost(10, 1), Cost(40, 5.1), ["lock at the limit"]),
    ],
)
def test_an_action_misses_the_targets_that_it_exceeds(tenfold, at_limit, misses):
    assert Growth("Import", "page", "sqlite", Cost(1, 0.1), tenfold, at_limit).misses == misses
