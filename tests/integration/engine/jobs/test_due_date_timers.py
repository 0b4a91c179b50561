"""A timer that waits for a due date follows only its own task."""

from __future__ import annotations

import copy
import datetime as dt
import re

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


def start_undated_task(driver: Driver, *, has_own_time: bool = True):
    builder = process("p").start().user_task("work").end("done")
    builder.boundary("work", "due", timer="P7D").user_task("late").end("missed")
    (diagram,) = builder.set("due", **{"saanphaen:at": "due"}).file().values()
    without_time = re.sub(rb"<(\w+:)?timeDuration.*?timeDuration>", b"", diagram)
    assert b"P7D" not in without_time
    driver.engine.deploy({"p.bpmn": diagram if has_own_time else without_time})
    instance = driver.start("p")
    return instance, driver.engine.tasks(instance_id=instance.id)[0]


@pytest.mark.parametrize("has_own_time", [False, True])
def test_a_timer_waits_for_a_due_date_that_is_set_and_removed_later(driver: Driver, *, has_own_time: bool) -> None:
    instance, task = start_undated_task(driver, has_own_time=has_own_time)

    for due_on_day, days, step in ((None, 10, "work"), (12, 1, "work"), (None, 9, "work"), (21, 2, "late")):
        with driver.engine.unit_of_work() as uow:
            due_at = due_on_day and task.created_at + dt.timedelta(days=due_on_day)
            if due_at != uow.tasks.get(task.id).due_at:
                uow.tasks.set_due(task.id, due_at)
        driver.pass_time(days=days)
        assert driver.open(instance) == [step]


@pytest.mark.both_databases
def test_a_timer_that_an_earlier_release_has_scheduled_spares_a_task_without_a_due_date(driver: Driver) -> None:
    instance, task = start_undated_task(driver)
    with driver.engine.unit_of_work() as uow:
        (timer,) = uow.jobs.find(instance_id=instance.id)
        uow.jobs.move_timers(instance.id, due_at=timer.due_at, to=task.created_at + dt.timedelta(days=7))

    driver.pass_time(days=8)
    assert driver.open(instance) == ["work"]

    with driver.engine.unit_of_work() as uow:
        uow.tasks.set_due(task.id, task.created_at + dt.timedelta(days=9))
    driver.pass_time(days=2)
    assert driver.open(instance) == ["late"]
