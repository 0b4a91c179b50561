"""With `Ports.refuse_stuck`, no proposal or migration leads into a version that gets stuck."""

from __future__ import annotations

from contextlib import closing

import pytest

from saanphaen.engine import Actor, DeploymentRejected, ObstacleCode, ProcessEngine, VersionGetsStuck
from tests.support.engine.bpmn import process
from tests.support.engine.stuck_paths import FORMS, NO, YES, strict_engine, stuck_in, version
from tests.support.engine.unchecked import deploy_unchecked

AUTHOR, APPROVER = Actor("author"), Actor("approver")
STUCK, SOUND = version("parallel"), version("exclusive")


@pytest.fixture
def engine(database_url):
    with strict_engine(database_url) as opened:
        yield opened


def obstacles_of(engine, begin):
    with engine.unit_of_work(AUTHOR) as uow:
        batch = begin(uow.migration_batches)
        while uow.migration_batches.run_next():
            pass
        return batch.id, [one.code for item in uow.migration_batches.items(batch.id) for one in item.obstacles]


@pytest.mark.both_databases
def test_it_is_deployed_with_a_warning_but_neither_proposed_nor_restored(engine):
    deployed = deploy_unchecked(engine, STUCK)
    engine.deploy(SOUND)
    with pytest.raises(DeploymentRejected) as refused, engine.unit_of_work(AUTHOR) as uow:
        uow.proposals.submit(STUCK, note="n")
    with pytest.raises(DeploymentRejected), engine.unit_of_work(AUTHOR) as uow:
        uow.proposals.roll_back(deployed.definitions[0].id, title="t", note="n")

    assert [one.severity for one in deployed.warnings if one.element_id == "join"] == ["warning"]
    assert [one.severity for one in refused.value.problems if one.element_id == "join"] == ["error"]


def test_a_pending_proposal_is_approved_only_by_an_engine_without_the_rule(engine, database_url):
    with closing(ProcessEngine.open(database_url)) as plain:
        with plain.unit_of_work(AUTHOR) as uow:
            draft = uow.proposals.submit(STUCK, note="n")
        for actor in (APPROVER, AUTHOR):
            with pytest.raises(DeploymentRejected), engine.unit_of_work(actor) as uow:
                uow.proposals.approve(draft.id, revision=draft.revision, single=actor is AUTHOR)
        with plain.unit_of_work(APPROVER) as uow:
            assert uow.proposals.approve(draft.id, revision=draft.revision).state == "deployed"


@pytest.mark.both_databases
def test_an_instance_can_leave_a_stuck_version_but_not_enter_it(engine):
    deploy_unchecked(engine, STUCK)
    run = engine.start("p")
    engine.deploy(SOUND)
    out, back = engine.plan_migration("p", 1, 2), engine.plan_migration("p", 2, 1)
    refused = [ObstacleCode.TARGET_GETS_STUCK]

    rescue, obstacles = obstacles_of(engine, lambda batches: batches.begin(out))
    assert obstacles == []
    assert [one.code for one in engine.migrate(back, run.id).obstacles] == refused
    assert obstacles_of(engine, lambda batches: batches.begin(back))[1] == refused
    assert obstacles_of(engine, lambda batches: batches.undo(rescue))[1] == refused
    with pytest.raises(VersionGetsStuck):
        engine.undo_migration(run.id)
    moved = engine.instance(run.id)
    assert moved.definition_id == out.target
    with engine.unit_of_work(AUTHOR) as uow:
        (preview,) = uow.drafts.migrations(uow.drafts.create(STUCK).id)
        assert [one.code for one in preview.try_out(moved).obstacles] == refused


def test_callers_and_called_processes_are_checked_against_each_other(engine):
    two, three = (process("child").start().user_task("ask", form=name).end().file() for name in ("two", "three"))
    caller = process("parent").start().call("call", "child", propagate_all=True).exclusive("g").flow_if(YES).end()
    parent = caller.at("g").flow_if(NO).end("other").file()
    engine.deploy(two | parent | FORMS)
    assert stuck_in(engine, parent) == stuck_in(engine, two) == []

    (problem,) = stuck_in(engine, three)
    assert (problem.rule, problem.facts) == ("stuck_in_other_process", {"process": "parent", "name": "g"})

    deploy_unchecked(engine, three | FORMS)
    assert [one.facts for one in stuck_in(engine, parent)] == [{"case": 'outcome = "later"'}]
    (problem,) = stuck_in(engine, process("outer").start().call("run", "parent").end().file())
    assert (problem.rule, problem.element_id) == ("stuck_in_other_process", "run")


def route_table(*results):
    rules = "".join(
        f'<rule id="r{number}"><inputEntry><text>{test}</text></inputEntry><outputEntry><text>"{result}"</text>'
        "</outputEntry></rule>"
        for number, (test, result) in enumerate(zip(("&lt; 5", "&gt;= 5"), results, strict=True))
    )
    return {
        "route.dmn": '<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d" name="d" namespace="n">'
        '<decision id="route" name="route"><decisionTable id="t"><input id="i"><inputExpression><text>amount</text>'
        f'</inputExpression></input><output id="o"/>{rules}</decisionTable></decision></definitions>'.encode()
    }


@pytest.mark.parametrize(("binding", "rules"), [("latest", ["decision_breaks_process"]), ("deployment", [])])
def test_a_table_alone_is_checked_against_the_processes_that_follow_it(engine, binding, rules):
    built = process("p").start().decide("choose", "route", "way", binding=binding).exclusive("g")
    engine.deploy(
        built.flow_if('=way = "a"').end().at("g").flow_if('=way = "b"').end("b").file() | route_table("a", "b")
    )

    with engine.reading() as read:
        assert read.deployments.check_proposed(route_table("b", "a")) == []
        assert [problem.rule for problem in read.deployments.check_proposed(route_table("a", "c"))] == rules


def test_the_previous_version_shows_that_the_case_of_a_deleted_flow_occurs(engine):
    built = process("p").start().exclusive("g").flow_if('=kind = "a"').end().at("g").flow_if('=kind = "b"').end("b")
    without_default = built.file()
    assert stuck_in(engine, without_default) == []

    engine.deploy(built.at("g").otherwise().end("other").file())
    assert [one.facts["case"] for one in stuck_in(engine, without_default)] == ['not(kind = "a") and not(kind = "b")']
    run = engine.start("p", {"kind": "c"})
    deploy_unchecked(engine, without_default)
    with engine.reading() as read:
        (obstacle,) = read.migrations.check(read.migrations.between(run.process_id, 1, 2))
    assert obstacle.code is ObstacleCode.TARGET_GETS_STUCK
