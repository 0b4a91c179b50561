"""A read transaction sees one consistent snapshot, even if a task is completed concurrently."""

from __future__ import annotations

import pytest

from saanphaen.engine import ProcessEngine, Task, TaskFilter
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver


@pytest.fixture
def work(driver: Driver) -> Task:
    driver.deploy(process("p").start().user_task("work").end())
    driver.start("p", {"n": 1})
    return driver.task("work")


def elsewhere(driver: Driver, task: Task) -> None:
    """Complete a task in another process."""
    other = ProcessEngine.open(driver.url, clock=driver.clock)
    other.complete(task.id)
    other.close()


@pytest.mark.both_databases
def test_a_reading_sees_the_moment_of_its_first_question(driver: Driver, work: Task) -> None:
    with driver.engine.reading() as read:
        (listed,) = read.tasks.find(TaskFilter())
        elsewhere(driver, work)

        assert read.tasks.get(listed.id).variables == {"n": 1}
        assert read.instances.get(listed.instance_id).state == "active"
        assert [token.element_id for token in read.instances.tokens(listed.instance_id)] == ["work"]

    assert driver.engine.task(work.id).state == "completed"


@pytest.mark.both_databases
def test_a_reading_leaves_the_next_transaction_of_its_connection_as_it_was(driver: Driver, work: Task) -> None:
    with driver.engine.reading() as read:
        read.tasks.find(TaskFilter())

    driver.engine.claim(work.id, "ann")
    driver.engine.complete(work.id, {}, "ann")

    assert driver.engine.task(work.id).completed_by == "ann"


def read_while_it_is_finished(driver: Driver, work: Task, monkeypatch: pytest.MonkeyPatch) -> Task:
    """Look at a task that somebody else finishes between the first question about it and the next."""
    with driver.engine.unit_of_work() as uow:  # it may write, so it sees what others commit
        asked = uow.tasks._load_row

        def row_of_before(task_id: str) -> object:
            found = asked(task_id)
            monkeypatch.undo()
            elsewhere(driver, work)
            return found

        monkeypatch.setattr(uow.tasks, "_load_row", row_of_before)
        return uow.tasks.get(work.id)


def test_a_task_that_is_finished_while_it_is_looked_at_is_told_as_finished(
    postgres_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    driver = Driver(postgres_url)
    inner = process("inner").start("begin").user_task("work").end("finish")
    driver.deploy(process("p").start().sub("each", inner, each="= [1]").end())  # whose state is in two parts
    driver.start("p")
    work = driver.task("work")

    found = read_while_it_is_finished(driver, work, monkeypatch)

    assert found.state == "completed"
    driver.close()


def test_a_task_that_is_finished_right_after_it_was_read_is_told_as_it_was(
    postgres_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    driver = Driver(postgres_url)
    driver.deploy(process("p").start().user_task("work").end())
    driver.start("p", {"n": 1})
    work = driver.task("work")

    found = read_while_it_is_finished(driver, work, monkeypatch)

    assert (found.state, found.variables) == ("created", {"n": 1})
    assert driver.engine.task(work.id).state == "completed"
    driver.close()
