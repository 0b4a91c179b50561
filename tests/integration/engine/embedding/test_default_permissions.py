"""Without any setting, a group's task is closed to outsiders, and only the object `SYSTEM` is privileged."""

import copy
from dataclasses import replace
from types import SimpleNamespace

import pytest

from saanphaen.engine import SYSTEM, Actor, BatchedMigrations, NotAuthorized, Ports, ProcessEngine
from tests.support.engine.bpmn import process

CLERK = Actor("somsri", groups=["clerks"])


def approval(**assignment):
    return process("p").start().user_task("approve", **assignment).end().file()


@pytest.fixture
def engine():
    with ProcessEngine.open() as engine:
        engine.deploy(approval(groups="clerks"))
        engine.start("p")
        yield engine


@pytest.mark.parametrize(
    "actor", ["malee", Actor("malee"), "system", Actor("system", "system"), replace(SYSTEM, groups=["drivers"])]
)
def test_an_outsider_neither_lists_nor_claims_nor_completes_the_task(engine, actor):
    (task,) = engine.tasks()

    assert engine.tasks(actor=actor) == []
    for act in (engine.claim, engine.complete):
        with pytest.raises(NotAuthorized):
            act(task.id, actor=actor)


def test_a_task_that_the_system_has_claimed_is_not_its_namesakes(engine):
    task = engine.claim(engine.tasks()[0].id, actor=SYSTEM)

    with pytest.raises(NotAuthorized):
        engine.complete(task.id, actor="system")


def test_the_audit_log_tells_a_user_named_system_from_the_system(engine):
    engine.start("p")
    first, second = engine.tasks()
    engine.complete(first.id, actor=Actor("system", "system", ["clerks"]))
    engine.complete(second.id, actor=copy.deepcopy(SYSTEM))

    user, system = (
        next(entry for entry in engine.history(task.instance_id) if entry.kind == "task_completed")
        for task in (first, second)
    )
    assert (user.capacity, system.capacity) == ("user", "system")
    assert Actor.recorded(user.actor, user.capacity) is not SYSTEM
    assert Actor.recorded(system.actor, system.capacity) is SYSTEM
    assert not engine.verify_audit().findings


@pytest.mark.parametrize(("actor", "version"), [(SYSTEM, 2), ("system", 1)])
def test_a_batch_has_no_more_rights_than_the_actor_who_requested_it(actor, version):
    def only_queues(_session, _act, _actor, _at, instance):
        if instance is not None:
            raise NotAuthorized

    ports = Ports(authority=SimpleNamespace(check=only_queues), duties=[BatchedMigrations()])
    with ProcessEngine.open(ports=ports) as engine:
        engine.deploy(approval(groups="clerks"))
        instance = engine.start("p")
        engine.deploy(approval(groups="managers"))
        plan = engine.plan_migration("p", 1, 2)
        with engine.unit_of_work(actor) as uow:
            uow.migration_batches.begin(plan)

        engine.run_due()

        assert engine.instance(instance.id).version == version


@pytest.mark.parametrize(
    ("assignment", "assignee"),
    [({"groups": "managers"}, None), ({"groups": "clerks,managers"}, "somsri"), ({"assignee": "boss"}, "boss")],
)
def test_a_migration_takes_a_claimed_task_from_somebody_who_may_no_longer_do_it(engine, assignment, assignee):
    (task,) = engine.tasks()
    engine.claim(task.id, actor=CLERK)
    engine.deploy(approval(**assignment))

    assert engine.migrate(engine.plan_migration("p", 1, 2), task.instance_id).moves
    assert engine.task(task.id).assignee == assignee

    engine.undo_migration(task.instance_id)
    assert engine.task(task.id).assignee == "somsri"
