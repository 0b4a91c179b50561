"""A cancelled BPMN transaction is compensated before its cancel event fires; an error ends it without compensation."""

from __future__ import annotations

import pytest

from tests.support.engine.bpmn import Builder, process
from tests.support.engine.builder_edits import undoable
from tests.unit.engine.interpreter.driver import Driver, complete_all


def transaction(**end: str) -> Builder:
    builder = process("p").start()
    inside = builder.inner().start("is").parallel("f").user_task("a").user_task("b").end("cancel", **end)
    inside.at("f").user_task("c").end("ie")
    for name in "abc":
        inside.apart().user_task(f"un_{name}").undo(name, f"un_{name}")
    builder.sub("tx", inside, transaction=True).user_task("after").end()
    builder.boundary("tx", "cancelled", cancel="yes").user_task("gone").end("e2")
    return builder.boundary("tx", "hazard", error="E1").user_task("broken").end("e3")


def test_a_transaction_that_is_cancelled_is_undone_and_then_left() -> None:
    run = complete_all(Driver(transaction(cancel="yes")), "a", "b")
    assert (run.waits, run.cancelled) == (["un_b"], ["c"])
    complete_all(run, "un_b", "un_a")

    assert run.waits == ["gone"]
    assert run.visited[-2:] == ["cancelled", "gone"]


def test_a_transaction_with_nothing_to_undo_is_left_at_once() -> None:
    builder = process("p").start()
    builder.sub("tx", builder.inner().start("is").end("no", cancel="yes"), transaction=True).end()
    run = Driver(builder.boundary("tx", "cancelled", cancel="yes").user_task("gone").end("e2"))

    assert run.waits == ["gone"]


def test_an_error_leaves_a_transaction_without_undoing() -> None:
    run = complete_all(Driver(transaction(error="E1")), "a", "b")

    assert run.waits == ["broken"]
    assert not any(element.startswith("un_") for element in run.visited)


def test_a_transaction_that_succeeds_can_be_undone_later() -> None:
    builder = process("p").start()
    inside = undoable(builder.inner().start("is"), "a").end("ie")
    builder.sub("tx", inside, transaction=True).throw("undo", compensate="tx").user_task("after").end()
    builder.boundary("tx", "cancelled", cancel="yes").end("e2")

    assert complete_all(Driver(builder), "a", "un_a").waits == ["after"]


@pytest.mark.parametrize("sequential", [False, True])
def test_a_transaction_that_one_of_its_instances_cancels_is_undone_in_all_of_them(sequential: bool) -> None:
    builder = process("p").start()
    inner = undoable(builder.inner().start("is"), "a").user_task("w").exclusive("x")
    inner.flow_if("= bad").end("no", cancel="yes").at("x").otherwise().end("ie")
    many = {"sequential": "yes"} if sequential else {}
    builder.sub("tx", inner, transaction=True, each="= [1, 2, 3]", item="n", **many).end()
    run = Driver(builder.boundary("tx", "cancelled", cancel="yes").user_task("gone").end("e2"), {"bad": False})
    if sequential:
        complete_all(run, "a", "w", "a").complete("w", {"bad": True})
    else:
        complete_all(run, "a", "a", "a").complete("w", nth=2).complete("w", {"bad": True})

    undone = []
    while run.waits == ["un_a"]:
        wait = run.wait("un_a")
        undone.append(run.look(lambda process, wait=wait: process.variables(wait.id, wait.part)["n"]))
        run.complete("un_a")
    assert undone == ([2, 1] if sequential else [1, 2, 3])
    assert run.waits == ["gone"]


def with_handler(*, interrupting: bool, many: str | None = None) -> Builder:
    """A transaction whose event sub-process does something that can be undone, and cancels the transaction."""
    builder = process("p").start()
    inner = undoable(builder.inner().start("is"), "a").user_task("w").end("ie")
    handler = undoable(builder.inner().start("on", signal="stop", interrupting=interrupting), "h")
    inner.sub("E", handler.end("no", cancel="yes"), event=True)
    builder.sub("tx", inner, transaction=True, each=many, **({"item": "n"} if many else {})).user_task("after").end()
    return builder.boundary("tx", "cancelled", cancel="yes").user_task("gone").end("e2")


@pytest.mark.parametrize("interrupting", [False, True])
def test_an_event_sub_process_may_cancel_its_transaction(interrupting: bool) -> None:
    run = complete_all(Driver(with_handler(interrupting=interrupting)), "a").fire("on")
    complete_all(run, "h", "un_h", "un_a")

    assert run.waits == ["gone"]
    assert "after" not in run.visited


def test_an_event_sub_process_that_runs_twice_cancels_its_transaction_once() -> None:
    run = complete_all(Driver(with_handler(interrupting=False)), "a").fire("on").fire("on")
    run.complete("h", nth=1)
    assert run.waits == ["un_h"]

    assert complete_all(run, "un_h", "un_a").waits == ["gone"]


def test_an_event_sub_process_cancels_all_instances_of_its_transaction() -> None:
    run = complete_all(Driver(with_handler(interrupting=True, many="= [1, 2]")), "a", "a").fire("on", nth=1)
    complete_all(run, "h", "un_h", "un_a", "un_a")

    assert run.waits == ["gone"]


def test_a_transaction_inside_another_is_cancelled_alone_and_undone_with_the_other() -> None:
    """What was completed is undone from the last to the first, whichever transaction it was done in."""
    builder = process("p").start()
    outer = undoable(builder.inner().start("os"), "a")
    inner = undoable(builder.inner().start("is"), "b").exclusive("x")
    inner.flow_if("= bad").end("no", cancel="yes").at("x").otherwise().end("ie")
    outer.sub("inner", inner, transaction=True).exclusive("m")
    outer = undoable(outer, "c").end("away", cancel="yes")
    outer.boundary("inner", "inner_off", cancel="yes").to("m")
    builder.sub("outer", outer, transaction=True).end()
    builder.boundary("outer", "outer_off", cancel="yes").user_task("gone").end("e2")

    good = complete_all(Driver(builder, {"bad": False}), "a", "b", "c", "un_c", "un_b", "un_a")
    assert good.waits == ["gone"]
    bad = complete_all(Driver(builder, {"bad": True}), "a", "b", "un_b", "c", "un_c", "un_a")
    assert bad.waits == ["gone"]


def called_off(inside: Builder, running: Builder, **many: str) -> Builder:
    """A transaction that is cancelled beside a sub-process with something done and something running in it."""
    inside.start("is").parallel("f").user_task("w").end("no", cancel="yes")
    inside.at("f").sub("s", running, **many).end("ie")
    return inside


def in_process(inside: Builder, builder: Builder) -> Builder:
    builder.start().sub("tx", inside, transaction=True).end()
    return builder.boundary("tx", "cancelled", cancel="yes").user_task("gone").end("e2")


def test_what_was_completed_in_a_sub_process_that_still_runs_is_undone_with_the_transaction() -> None:
    """Cancelling an active sub-process undoes the parts of it that were completed, not the whole (13.5.5)."""
    builder = process("p")
    running = undoable(undoable(builder.inner().start("ss"), "a"), "b").end("se")
    running.sub("U", builder.inner().start("on", compensate="").user_task("whole").end("undone"), event=True)
    inside = called_off(builder.inner(), running)
    run = complete_all(Driver(in_process(inside, builder)), "a", "w")
    assert (run.waits, "b" in run.cancelled) == (["un_a"], True)

    assert complete_all(run, "un_a").waits == ["gone"]
    assert "whole" not in run.visited


def test_each_body_that_is_called_off_is_undone_with_its_item() -> None:
    builder = process("p")
    running = undoable(builder.inner().start("ss"), "a").user_task("b").end("se")
    inside = called_off(builder.inner(), running, each="= [1, 2, 3]", item="n")
    run = complete_all(Driver(in_process(inside, builder)), "a", "a", "b", "w")

    undone = []
    while run.waits == ["un_a"]:
        wait = run.wait("un_a")
        undone.append(run.look(lambda process, wait=wait: process.variables(wait.id, wait.part)["n"]))
        run.complete("un_a")
    assert (sorted(undone), run.waits) == ([1, 2], ["gone"])


def test_an_undoing_that_is_called_off_leaves_nothing_that_it_had_not_begun() -> None:
    builder = process("p")
    running = undoable(undoable(builder.inner().start("ss"), "a"), "b").throw("back", compensate="").end("se")
    run = complete_all(Driver(in_process(called_off(builder.inner(), running), builder)), "a", "b")
    assert run.waits == ["w", "un_b"]

    assert complete_all(run, "w").waits == ["un_a"]
    assert complete_all(run, "un_a").waits == ["gone"]


@pytest.mark.parametrize(("how", "waits"), [("cancel", ["un_a"]), ("compensate", ["after"])])
def test_an_interrupting_event_undoes_what_it_called_off_only_if_it_cancels_the_transaction(
    how: str, waits: list[str]
) -> None:
    builder = process("p").start()
    running = undoable(builder.inner().start("ss"), "a").user_task("b").end("se")
    inside = builder.inner().start("is").sub("s", running).end("ie")
    inside.sub("E", builder.inner().start("on", signal="stop").end("no", **{how: ""}), event=True)
    builder.sub("tx", inside, transaction=True).user_task("after").end()
    run = complete_all(Driver(builder.boundary("tx", "cancelled", cancel="yes").user_task("gone").end("e2")), "a").fire(
        "on"
    )

    assert run.waits == waits
