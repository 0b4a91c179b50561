"""Combined BPMN constructs: races and joins in loops, parallel handlers, and interruptions during compensation."""

from __future__ import annotations

import datetime as dt

import pytest

from tests.support.engine.bpmn import Builder, process
from tests.support.engine.builder_edits import undoable
from tests.unit.engine.interpreter.driver import NOW, Driver, complete_all


def test_an_event_gateway_in_a_loop_sets_its_timers_anew_each_time() -> None:
    builder = process("p").start().exclusive("in").event_gateway("g").catch("t", timer="PT1H").to("in")
    builder.at("g").catch("m", message="stop", key_="k").end()
    run = Driver(builder)
    for hour in (1, 2, 3):
        assert (run.waits, run.wait("t").due_at) == (["t", "m"], NOW + dt.timedelta(hours=hour))
        run.now = run.wait("t").due_at
        run.fire("t")

    assert run.fire("m").ended


def test_an_inclusive_join_waits_for_a_race_that_may_lead_to_it_and_for_no_other() -> None:
    builder = process("p").start().inclusive("s").flow_if("= true").event_gateway("g").catch("t", timer="PT1H")
    builder.inclusive("j").user_task("after").end().at("g").catch("m", message="off", key_="k").user_task("x").end("e2")
    builder.at("s").flow_if("= true").user_task("a").to("j")
    run = complete_all(Driver(builder), "a")
    assert run.waits == ["t", "m"]

    assert sorted(run.fire("m").waits) == ["after", "x"]


def test_an_inclusive_join_is_not_held_up_by_a_way_that_leads_through_itself() -> None:
    builder = process("p").start().inclusive("j").user_task("t").exclusive("x").flow_if("= again").to("j")
    run = Driver(builder.at("x").otherwise().end())
    for _ in range(3):
        run.complete("t", {"again": True})

    assert run.complete("t", {"again": False}).visited.count("j") == 4
    assert run.ended


@pytest.mark.parametrize("first", ["a", "b"])
def test_an_inclusive_join_in_a_loop_waits_for_a_loop_in_one_of_its_branches(first: str) -> None:
    builder = process("p").start().exclusive("in").inclusive("s").flow_if("= true").user_task("a").exclusive("x")
    builder.flow_if("= more").to("a").at("x").otherwise().inclusive("j").exclusive("out").flow_if("= again").to("in")
    builder.at("out").otherwise().end().at("s").flow_if("= true").user_task("b").to("j")
    run = Driver(builder, {"more": True, "again": True})
    for again in (True, False):
        complete_all(run, first, "a" if first == "b" else "b")
        assert run.waits == ["a"]
        run.complete("a").complete("a", {"more": False, "again": again})
        assert (sorted(run.waits), run.visited.count("j")) == (["a", "b"] if again else [], 1 if again else 2)
        if again:
            run.set("", more=True)

    assert run.ended


def test_a_join_in_a_scope_that_was_interrupted_forgets_who_had_come() -> None:
    builder = process("p").start().exclusive("in")
    inside = builder.inner().start("is").parallel("f").user_task("a").parallel("j").user_task("c").end("ie")
    inside.at("f").user_task("b").to("j")
    inside.sub("E", builder.inner().start("on", signal="stop").end("ee"), event=True)
    builder.sub("sub", inside).exclusive("out").flow_if("= true").to("in").at("out").otherwise().end()
    run = complete_all(Driver(builder), "a").fire("on")
    assert sorted(run.waits) == ["a", "b", "on"]

    assert sorted(complete_all(run, "b").waits) == ["a", "on"]
    assert sorted(complete_all(run, "a").waits) == ["c", "on"]


def test_a_rhythm_begins_a_handler_each_time_beside_those_that_run() -> None:
    builder = process("p").start().user_task("a").end()
    handler = builder.inner().start("on", interrupting=False, cycle="R3/PT1H").user_task("h").end("ee")
    run = Driver(builder.sub("E", handler, event=True)).fire("on").fire("on")
    assert sorted(run.waits) == ["a", "h", "h", "on"]
    assert complete_all(run, "a").waits == ["h", "h"], "none begins when the scope's own flow has ended"

    assert complete_all(run, "h", "h").ended


def test_what_interrupts_a_multi_instance_takes_its_bodies_with_their_handlers_and_leaves_what_ran_beside() -> None:
    builder = process("p").start()
    inside = builder.inner().start("is").user_task("a").end("ie")
    handler = builder.inner().start("on", interrupting=False, signal="ping").user_task("h").end("ee")
    builder.sub("sub", inside.sub("E", handler, event=True), each="= [1, 2, 3]", item="n").end()
    builder.boundary("sub", "told", interrupting=False, message="told", key_="k").user_task("beside").end("e3")
    builder.boundary("sub", "late", timer="PT1H").user_task("missed").end("e2")
    run = (
        complete_all(Driver(builder).fire("on", nth=1).fire("on", nth=1).fire("told"), "a", "h")
        .fire("told")
        .fire("late")
    )

    assert sorted(run.waits) == ["beside", "beside", "missed"]
    assert complete_all(run, "beside", "missed", "beside").ended


def _undoing(host: str = "sub") -> Builder:
    """A sub-process or transaction in which `a` and `b` are done, and then undone."""
    builder = process("p").start()
    inside = undoable(builder.inner().start("is"), "a", "b")
    if host == "tx":
        inside.end("ie", cancel="yes")
    else:
        inside.throw("undo", compensate="").end("ie")
    builder.sub(host, inside, transaction=host == "tx").end()
    if host == "tx":
        builder.boundary(host, "off", cancel="yes").user_task("gone").end("e3")
    return builder.boundary(host, "late", timer="PT1H").user_task("missed").end("e2")


@pytest.mark.parametrize("host", ["sub", "tx"])
def test_undoing_is_interrupted_as_anything_else(host: str) -> None:
    run = complete_all(Driver(_undoing(host)), "a", "b")
    assert "un_b" in run.waits

    assert run.fire("late").waits == ["missed"]


def test_of_two_who_undo_at_once_each_thing_is_undone_once() -> None:
    builder = (
        undoable(process("p").start(), "a", "b").parallel("f").throw("one", compensate="").user_task("x").end("e1")
    )
    builder.at("f").throw("two", compensate="").user_task("y").end("e2")
    run = complete_all(Driver(builder), "a", "b")
    assert sorted(run.waits) == ["un_b", "y"]

    assert sorted(complete_all(run, "un_b", "un_a").waits) == ["x", "y"]


def test_a_body_of_a_multi_instance_undoes_what_it_did_itself() -> None:
    builder = process("p").start()
    inside = undoable(builder.inner().start("is"), "a").exclusive("x").flow_if("= n = 2").throw("undo", compensate="")
    inside.end("ie").at("x").otherwise().user_task("w").end("we")
    builder.sub("sub", inside, each="= [1, 2, 3]", item="n").user_task("after").end()
    run = complete_all(Driver(builder), "a", "a", "a")
    assert sorted(run.waits) == ["un_a", "w", "w"]

    assert complete_all(run, "un_a", "w", "w").waits == ["after"]


def test_an_error_after_several_escalations_finds_the_scope_as_it_stands() -> None:
    """The escalations have begun tasks beside the sub-process; the error takes the sub-process alone."""
    builder = process("p").start()
    inside = builder.inner().start("is").user_task("a").throw("up", escalation="X").exclusive("m").user_task("b")
    inside.throw("up2", escalation="X").end("bad", error="E1")
    builder.sub("sub", inside).end().boundary("sub", "told", interrupting=False, escalation="X").user_task("t").end(
        "e2"
    )
    builder.boundary("sub", "broken", error="E1").user_task("r").end("e3")
    run = complete_all(Driver(builder), "a", "b")

    assert sorted(run.waits) == ["r", "t", "t"]
    assert complete_all(run, "t", "r", "t").ended
