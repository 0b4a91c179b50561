"""Ad-hoc sub-processes: chosen by a person or an expression, in parallel or one after another, until a condition."""

from __future__ import annotations

import pytest

from saanphaen.engine.errors import InvalidArgument, StateConflict
from saanphaen.engine.interpreter.contract import StepFailed
from tests.support.engine.bpmn import Builder, process
from tests.unit.engine.interpreter.driver import Driver


def _inside(builder: Builder) -> Builder:
    """Two tasks by themselves, and a third that leads to a fourth."""
    inside = builder.inner()
    for key in ("a", "b"):
        inside._cursor = None
        inside.user_task(key)
    inside._cursor = None
    return inside.user_task("c").user_task("d")


def _ad_hoc(**settings: object) -> Builder:
    builder = process("p").start()
    return builder.ad_hoc("x", _inside(builder), **settings).user_task("after").end()  # type: ignore[arg-type]


def test_nothing_begins_until_somebody_chooses() -> None:
    run = Driver(_ad_hoc(until="= enough"), {"enough": False})
    assert run.waits == []
    assert [(element, choices) for _, element, choices in run.choices] == [("x", ("a", "b", "c"))]

    run.activate("x", "a", "c")
    assert run.waits == ["a", "c"]
    run.activate("x", "a")
    assert run.waits == ["a", "c", "a"]
    run.complete("a").complete("c")
    assert run.waits == ["a", "d"]
    run.complete("d", {"enough": True})

    assert run.waits == ["after"]
    assert run.cancelled == ["a"]
    assert run.choices == []


def test_without_a_condition_it_goes_on_until_somebody_says_that_it_is_done() -> None:
    run = Driver(_ad_hoc()).activate("x", "c", "b")
    run.complete("c").complete("b").complete("d")
    assert (run.waits, run.ended) == ([], None)
    run.activate("x", "a").conclude("x")

    assert run.waits == ["after"]
    assert run.cancelled == ["a"]
    with pytest.raises(StateConflict):
        run.conclude("x")


def test_what_still_runs_is_waited_for_where_the_diagram_says_so() -> None:
    run = Driver(_ad_hoc(cancels=False)).activate("x", "a", "c").conclude("x")
    assert run.waits == ["a", "c"]
    assert run.choices[0][2] == ()
    run.complete("a").complete("c").complete("d")

    assert run.waits == ["after"]


def test_one_after_another_until_somebody_says_that_it_is_done() -> None:
    run = Driver(_ad_hoc(ordering="Sequential")).activate("x", "a").complete("a").activate("x", "b").complete("b")
    assert run.choices[0][2] == ("a", "b", "c")

    assert run.conclude("x").waits == ["after"]


def test_nobody_ends_what_a_condition_ends() -> None:
    run = Driver(_ad_hoc(until="= enough"), {"enough": False}).activate("x", "a")
    with pytest.raises(StateConflict):
        run.conclude("x")

    assert run.waits == ["a"]


def test_one_that_ran_before_anybody_could_say_so_ends_with_what_was_begun() -> None:
    run = Driver(_ad_hoc()).activate("x", "a")
    for way in run.ways:
        for token in way.process._instance.index.values():
            token.asks = None  # as an earlier version has stored it
        way._save()

    assert run.complete("a").waits == ["after"]


def test_it_rests_while_its_condition_does_not_hold() -> None:
    run = Driver(_ad_hoc(until="= done >= 2"), {"done": 0}).activate("x", "a").complete("a", {"done": 1})
    assert run.waits == []
    assert run.ended is None

    run.activate("x", "a").complete("a", {"done": 2})
    assert run.waits == ["after"]


def test_what_still_runs_may_be_waited_for() -> None:
    run = Driver(_ad_hoc(until="= enough", cancels=False), {"enough": False}).activate("x", "a", "c")
    run.complete("a", {"enough": True})
    assert run.waits == ["c"]
    assert run.choices[0][2] == ()
    with pytest.raises(StateConflict):
        run.activate("x", "b")
    run.complete("c", {"enough": False}).complete("d")

    assert run.waits == ["after"]


def test_an_expression_begins_what_it_names() -> None:
    run = Driver(_ad_hoc(active="= chosen"), {"chosen": ["b", "a"]})
    assert run.waits == ["b", "a"]
    run.complete("a").complete("b")
    assert run.waits == ["after"]


def test_an_expression_that_names_nothing_leaves_the_choice_to_people() -> None:
    run = Driver(_ad_hoc(active="= chosen"), {"chosen": []})
    assert (run.waits, run.choices[0][2]) == ([], ("a", "b", "c"))


@pytest.mark.parametrize("chosen", [["d"], ["nothing"], "a", None, [1]])
def test_an_expression_that_names_something_else_fails_the_step(chosen: object) -> None:
    builder = process("p").start().user_task("before")
    run = Driver(builder.ad_hoc("x", _inside(builder), active="= chosen").end())
    with pytest.raises(StepFailed) as failure:
        run.complete("before", {"chosen": chosen})

    assert (failure.value.element_id, failure.value.code) == ("x", "ad_hoc_elements")


def test_one_after_another() -> None:
    run = Driver(_ad_hoc(active='= ["c", "a"]', ordering="Sequential", until="= enough"), {"enough": False})
    assert run.waits == ["c"]
    run.complete("c")
    assert run.waits == ["d"]
    assert run.choices[0][2] == ()
    with pytest.raises(StateConflict):
        run.activate("x", "b")
    run.complete("d")
    assert run.waits == ["a"]
    run.complete("a")
    assert run.choices[0][2] == ("a", "b", "c")
    with pytest.raises(StateConflict):
        run.activate("x", "a", "b")
    run.activate("x", "b").complete("b", {"enough": True})

    assert run.waits == ["after"]


def test_an_event_sub_process_beside_a_sequence_does_not_hold_it_up() -> None:
    builder = process("p").start()
    inside = _inside(builder)
    beside = builder.inner().start("on", signal="S", interrupting=False).user_task("note").end("noted")
    inside.sub("handler", beside, event=True)
    builder.ad_hoc("x", inside, active='= ["a", "b"]', ordering="Sequential").user_task("after").end()
    run = Driver(builder).fire("on").complete("a")
    assert run.waits == ["on", "note", "b"]
    run.complete("b")
    assert run.choices[0][2] == ("a", "b", "c")
    run.complete("note")

    assert run.waits == ["after"]


def test_a_condition_that_holds_leaves_what_was_to_come_next() -> None:
    run = Driver(_ad_hoc(active='= ["a", "b"]', ordering="Sequential", until="= enough"), {"enough": False})
    run.complete("a", {"enough": True})

    assert run.waits == ["after"]


@pytest.mark.parametrize("chosen", [("d",), ("x",), ("a", "start"), ()])
def test_only_what_is_inside_without_a_flow_into_it_can_be_chosen(chosen: tuple[str, ...]) -> None:
    with pytest.raises(InvalidArgument):
        Driver(_ad_hoc()).activate("x", *chosen)


def test_it_has_variables_of_its_own_and_boundary_events() -> None:
    builder = process("p").start()
    builder.ad_hoc("x", _inside(builder), inputs={"left": "= 2"}, until="= left = 0").user_task("after").end()
    builder.boundary("x", "late", timer="PT1H").user_task("missed").end("e2")
    run = Driver(builder).activate("x", "a", "b").complete("a", {"left": 1})
    assert run.variables == {}
    run.fire("late")

    assert run.waits == ["missed"]
    assert run.choices == []


def test_an_event_sub_process_that_interrupts_it_is_the_last_of_it() -> None:
    builder = process("p").start()
    inside = _inside(builder)
    handler = builder.inner().start("stop", signal="stop").user_task("clear").end("cleared")
    inside.sub("handler", handler, event=True)
    builder.ad_hoc("x", inside, until="= enough").user_task("after").end()
    run = Driver(builder, {"enough": False}).activate("x", "a")
    run.fire("stop")
    assert run.waits == ["clear"]
    assert run.choices[0][2] == ()
    run.complete("clear")

    assert run.waits == ["after"]


def test_several_that_run_are_told_apart() -> None:
    builder = process("p").start()
    builder.ad_hoc("x", _inside(builder), each="= [1, 2]", item="i").user_task("after").end()
    run = Driver(builder)
    (first, _, _), (second, _, _) = run.choices
    with pytest.raises(StateConflict):
        run.activate("x", "a")
    run.activate(second, "a")
    assert run.look(lambda process: process.variables(run.wait("a").id, run.wait("a").part))["i"] == 2
    run.complete("a")
    assert run.waits == []
    run.activate(first, "b").complete("b").conclude(first)
    assert run.waits == []
    run.conclude(second)

    assert run.waits == ["after"]


def test_automatic_work_inside_completes_at_once() -> None:
    builder = process("p").start()
    inside = builder.inner().script("s", "= n + 1", "n")
    builder.ad_hoc("x", inside, active='= ["s"]', until="= n > 0").user_task("after").end()

    assert Driver(builder, {"n": 0}).waits == ["after"]


def test_those_that_run_in_several_bodies_are_told_in_one_order_however_they_are_stored() -> None:
    builder = process("p").start()
    body = builder.inner().start("is").user_task("first")
    builder.sub("s", body.ad_hoc("x", _inside(builder)).end("ie"), each="= [1, 2]", item="n").end()
    run = Driver(builder).complete("first", nth=1).complete("first")

    tokens = [token for token, _, _ in run.choices]
    assert len(tokens) == 2
    assert tokens == sorted(tokens)


# -- results --------------------------------------------------------------------------------------------------------------


def test_the_result_of_each_choice_is_collected_when_what_follows_from_it_ends() -> None:
    run = Driver(_ad_hoc(results=("found", "= result"), until="= count(found) = 3")).activate("x", "c", "a", "a")
    run.complete("c", {"result": "c"})
    assert run.waits == ["a", "a", "d"]
    run.complete("a", {"result": "first"}, nth=1).complete("a", {"result": "second"})
    wait = run.wait("d")
    assert run.look(lambda process: process.variables(wait.id, wait.part)) == {
        "found": ["first", "second"],
        "result": "c",
    }
    run.complete("d")

    assert run.waits == ["after"]
    assert run.variables == {"found": ["first", "second", "c"]}


def test_what_is_worked_out_of_several_variables_can_be_collected_and_nothing_is_nothing() -> None:
    run = Driver(_ad_hoc(results=("found", "= {name: who, got: result}")), {"who": "ก"}).activate("x", "a")
    assert run.complete("a", {"result": 1}).conclude("x").variables["found"] == [{"name": "ก", "got": 1}]

    run = Driver(_ad_hoc(results=("found", "= result"))).activate("x", "a").complete("a")
    assert run.conclude("x").variables == {"found": [None]}


def test_results_of_several_that_run_stay_apart() -> None:
    builder = process("p").start()
    many = {"item": "i", "collect": "all", "result": "= found"}
    builder.ad_hoc("x", _inside(builder), results=("found", "= result"), each="= [1, 2]", **many).user_task(
        "after"
    ).end()
    run = Driver(builder)
    (first, _, _), (second, _, _) = run.choices
    run.activate(second, "a").complete("a", {"result": 2}).activate(first, "a", "b").complete("b", {"result": 1})
    run.complete("a", {"result": 3}).conclude(first).conclude(second)

    assert run.variables == {"all": [[1, 3], [2]]}


def test_an_error_inside_a_choice_reaches_the_handlers_of_the_sub_process() -> None:
    builder = process("p").start()
    inside = _inside(builder)
    handler = builder.inner().start("on", error="E1").user_task("clear").end("cleared")
    inside.sub("handler", handler, event=True)
    builder.ad_hoc("x", inside, results=("found", "= result"), until="= false").user_task("after").end()
    run = Driver(builder).activate("x", "a", "b").complete("b", {"result": 1}).activate("x", "b").error("a", "E1")
    assert run.waits == ["clear"]

    assert run.complete("clear").variables == {"found": [1]}


def test_what_was_done_by_choice_can_be_undone_by_another_choice_and_afterwards() -> None:
    builder = process("p").start()
    inside = _inside(builder).apart().user_task("un_a").undo("a", "un_a").apart().throw("undo", compensate="a")
    builder.ad_hoc("x", inside, results=("found", "= result"), until="= enough").throw("all", compensate="x")
    run = Driver(builder.user_task("after").end(), {"enough": False}).activate("x", "a").complete("a")
    run.activate("x", "undo")
    assert run.waits == ["un_a"]
    run.complete("un_a").activate("x", "a").complete("a", {"enough": True})
    assert run.waits == ["un_a"]

    assert run.complete("un_a").waits == ["after"]
