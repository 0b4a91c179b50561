"""Work on running instances reads no ended ones, whether or not the database has statistics."""

from __future__ import annotations

import pytest
from sqlalchemy import text

from saanphaen.engine import ProcessEngine
from tests.benchmarks.workloads.ended_instances import CLERK, Orders

ENDED = 4_000
# These read a whole table on PostgreSQL, until autovacuum updates its statistics. They count or sort all open rows, so
# forcing an index would slow them down when many really are open.
MISLED_BY_STATISTICS = {
    "absent": {"standings", "overview"},
    "outdated": {"standings", "overview", "search-tasks-newest", "search-instances-newest"},
    "current": set(),
}
ROWS_READ = text("SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname ~ 'bpm_'")


def effort(engine, operation):
    """Run an operation, and return the steps of SQLite's virtual machine or the rows that PostgreSQL has read."""
    with engine.unit_of_work(CLERK) as uow:
        connection = uow.session.connection()
        if connection.dialect.name == "postgresql":
            before = connection.scalar(ROWS_READ)
            operation(uow)
            return int(connection.scalar(ROWS_READ) - before)
        steps = []
        connection.connection.driver_connection.set_progress_handler(lambda: steps.append(1), 1)
        operation(uow)
        connection.connection.driver_connection.set_progress_handler(None, 1)
        return len(steps)


def efforts(orders):
    commands = {name: effort(orders.engine, operation) for name, operation in orders.life_of_an_order()}
    return commands | {name: effort(orders.engine, operation) for name, operation in orders.lists().items()}


@pytest.mark.both_databases
@pytest.mark.parametrize("statistics", ["absent", "outdated", "current"])
def test_no_everyday_operation_reads_the_ended_instances(database_url, statistics):
    with ProcessEngine.open(database_url) as engine:
        orders = Orders(engine)
        if statistics == "outdated":
            orders.analyse()
        few = efforts(orders)
        orders.add_ended(ENDED, with_history=False)
        if statistics == "current":
            orders.analyse()
    # PostgreSQL keeps a connection's plans until autovacuum notices the growth, which a test cannot wait for.
    with ProcessEngine.open(database_url) as orders.engine:
        many = efforts(orders)

    assert few["tasks-all"] > 0
    on_postgresql = database_url.startswith("postgresql")
    scan = ENDED / 2 if on_postgresql else 0.95 * ENDED  # SQLite takes several steps for each row that it scans.
    growing = {name for name in few if many[name] - few[name] > scan}
    excused = MISLED_BY_STATISTICS[statistics] if on_postgresql else set()
    assert growing - excused == set()
