"""A timer that waits for a due date follows only its own task."""

from __future__ import annotations

import copy
import datetime as dt

import pytest

from tests.integration.engine.migrating import plan
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver


@pytest.mark.both_databases
@pytest.mark.parametrize("migrates", [False, True])
@pytest.mark.parametrize("each", [None, "= [1]"])
@pytest.mark.parametrize("items", [None, '= ["P2D", "P4D"]'])
def test_a_timer_follows_only_its_own_task(
    driver: Driver, items: str | None, each: str | None, *, migrates: bool
) -> None:
    builder = process("p").start()
    inside = builder.inner().start("begin").user_task("work", due="= period", each=each).end("done")
    inside.boundary("work", "due", timer="P99D").user_task("late").end("missed")
    inside.set("due", **{"saanphaen:at": "due"})
    builder.sub("unit", inside, each=items, item="item", inputs={"period": "= item" if items else '= "P2D"'})
    migration = plan(driver, copy.deepcopy(builder).end(), builder.user_task("added").end())
    instance = driver.start("p", version=1)
    first, *siblings = sorted(driver.engine.tasks(instance_id=instance.id), key=lambda task: task.due_at)

    with driver.engine.unit_of_work() as uow:
        uow.tasks.set_due(first.id, first.due_at + dt.timedelta(days=4), reason="Extended")
    if migrates:
        assert driver.engine.migrate(migration.edited(times={"work": "keep"}), instance.id).moves

    for days, late_tasks in ((3, 0), (2, len(siblings)), (2, len(siblings) + 1)):
        driver.pass_time(days=days)
        assert driver.open(instance).count("late") == late_tasks
