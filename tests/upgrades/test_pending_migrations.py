"""Migration batches cross the schema revision that adds promises, in both directions."""

from __future__ import annotations

from contextlib import closing

import pytest

from saanphaen.engine import BatchedMigrations, MigrationState, Ports, ProcessEngine, open_database
from saanphaen.engine.store import schema
from tests.support.engine.bpmn import process

WITHOUT_PROMISES = "20261231_1021"


@pytest.mark.both_databases
def test_a_pending_batch_still_runs_and_a_downgrade_leaves_readable_results(database_url):
    ports = Ports(duties=(BatchedMigrations(),))
    with closing(ProcessEngine.open(database_url, ports=ports)) as engine:
        engine.deploy(process("p").start().user_task("a").user_task("b").end().file())
        hasty, pending = (engine.start("p").id for _ in range(2))
        engine.deploy(process("p").start().user_task("a").user_task("new").user_task("b").end().file())
        plan = engine.plan_migration("p", 1, 2)
        promises = {run: engine.try_migration(plan, run).promise for run in (hasty, pending)}
        engine.complete(engine.tasks(instance_id=hasty)[0].id)
        with engine.unit_of_work() as uow:
            batch = uow.migration_batches.begin(plan, promises=promises)
            uow.migration_batches.run_next()
            assert uow.migration_batches.items(batch.id)[0].obstacles

    database = open_database(database_url)
    schema.downgrade(database, WITHOUT_PROMISES)
    database.dispose()

    with closing(ProcessEngine.open(database_url, ports=ports, migrate=True)) as engine:
        engine.run_due()
        with engine.reading() as read:
            results = [(item.state, item.obstacles) for item in read.migration_batches.items(batch.id)]
    assert results == [(MigrationState.STAYS, ()), (MigrationState.MOVED, ())]
