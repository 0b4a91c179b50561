"""A parallel join has no incident while an open branch can still reach it or end its scope."""

from __future__ import annotations

import pytest

from tests.support.engine.bpmn import process


def _leaving(built):
    """Task `a` leads to the join, while task `b` is on a path that has turned away from it."""
    built.parallel("fork").user_task("a").parallel("join").end()
    return built.at("fork").exclusive("x").flow_if("=ok = true").to("join").at("x").otherwise().user_task("b")


def _completes_without_incident(driver, *processes):
    driver.deploy(*processes)
    run = driver.start("p", {"ok": False, "stop": False})
    driver.complete("a")
    assert driver.engine.incidents() == []
    driver.complete("b")
    driver.engine.run_due()
    assert driver.state(run) == "completed"


@pytest.mark.parametrize("kind", ["error", "escalation", "signal"])
@pytest.mark.parametrize("nested", [False, True])
def test_the_branch_makes_the_caller_interrupt_it(memory_driver, kind, nested):
    child, event = _leaving(process("child").start()), {kind: "stop"}
    if nested:
        child.sub("sub", child.inner().start("s").end("thrown", **event)).end("e")
    else:
        child.end("thrown", **event)
    parent = (
        process("p")
        .start()
        .call("call", "child", inputs={"ok": "=ok"})
        .end()
        .boundary("call", "caught", **event)
        .end("stopped")
    )
    _completes_without_incident(memory_driver, child, parent)


@pytest.mark.parametrize("catcher", ["boundary", "event sub-process"])
def test_the_branch_sets_a_variable_that_interrupts_it(memory_driver, catcher):
    built = process("p").start("first")
    built.sub("sub", _leaving(built.inner().start()).script("set", "=true", "stop").end("e")).end("last")
    if catcher == "boundary":
        built.boundary("sub", "caught", condition="=stop = true").end("stopped")
    else:
        built.apart().sub("h", built.inner().start("caught", condition="=stop = true").end("stopped"), event=True)
    _completes_without_incident(memory_driver, built)


def test_the_branch_returns_through_a_link(memory_driver):
    built = _leaving(process("p").start()).script("set", "=true", "ok").throw("out", link="back")
    _completes_without_incident(memory_driver, built.apart().catch("in", link="back").to("x"))
