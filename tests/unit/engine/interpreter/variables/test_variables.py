"""Variable scopes, input and output mappings, and the storage of values."""

from __future__ import annotations

import datetime as dt
from decimal import Decimal

import pytest

from saanphaen.engine.interpreter.contract import StepFailed, VariableChanged, WaitKind
from tests.support.engine.bpmn import process
from tests.unit.engine.interpreter.driver import Driver


def test_inputs_make_a_scope_and_outputs_are_the_only_way_out() -> None:
    builder = (
        process("p")
        .start()
        .user_task("a", inputs={"n": "= n + 1", "deep.er.x": "= n"}, outputs={"result.score": "= score", "n": "= n"})
    )
    run = Driver(builder.end(), {"n": 1, "result": {"kept": True}})

    assert run.wait("a").variables == {"n": 2, "deep": {"er": {"x": 2}}}
    run.complete("a", {"score": 9, "secret": 1})
    assert run.variables == {"n": 2, "result": {"kept": True, "score": 9}}


def test_results_go_to_where_their_name_lives_else_to_the_process() -> None:
    builder = process("p").start()
    inner = builder.inner().start("is").user_task("a").end("ie")
    builder.sub("sub", inner)
    builder._nodes["sub"].extensions.append(
        '<zeebe:ioMapping><zeebe:input source="= 0" target="local"/></zeebe:ioMapping>'
    )
    run = Driver(builder.end()).complete("a", {"local": 5, "far": 6})

    assert run.variables == {"far": 6}
    changed = [(e.scope_element_id, e.name, e.value) for e in run.effects if isinstance(e, VariableChanged)]
    assert changed[-2:] == [("sub", "local", 5), ("p", "far", 6)]


def test_parallel_branches_see_the_same_variables() -> None:
    builder = process("p").start().parallel("f").user_task("a").parallel("j").script("s", "= x + y", "z").end()
    run = Driver(builder.at("f").user_task("b").to("j"), {"x": 0, "y": 0})
    run.complete("b", {"y": 2}).complete("a", {"x": 1})

    assert run.variables == {"x": 1, "y": 2, "z": 3}


def test_a_mapping_that_fails_keeps_what_was_submitted() -> None:
    builder = process("p").start().user_task("a", outputs={"x": "= ]"}).end()
    run = Driver(builder)
    with pytest.raises(StepFailed) as failure:
        run.complete("a", {"y": 1})

    assert (failure.value.element_id, failure.value.code) == ("a", "mapping_error")


def test_variables_of_a_step_can_be_set_from_outside() -> None:
    run = Driver(process("p").start().user_task("a").end()).set("p", x=1).set("", y=[1, {"z": None}])

    assert run.variables == {"x": 1, "y": [1, {"z": None}]}


@pytest.mark.parametrize(
    "value",
    [
        0,
        False,
        1,
        True,
        1.0,
        Decimal("1.50"),
        Decimal("0.1") + Decimal("0.2"),
        10**30,
        "",
        "ที่ ๑ ๒ ๓",
        None,
        dt.date(2026, 2, 28),
        dt.time(9, 30),
        dt.datetime(2026, 1, 1, 7, 0, tzinfo=dt.timezone(dt.timedelta(hours=7))),
        dt.timedelta(days=1, microseconds=1),
        {"typename": "x", "$decimal": "1", "__class__": 0},
        [0, False, [True, 1, 1.0], {}],
    ],
)
def test_values_survive_storage_exactly(value: object) -> None:
    run = Driver(process("p").start().user_task("a").user_task("b").end()).complete("a", {"v": value})
    found = run.variables["v"]

    assert found == value
    assert repr(found) == repr(value)


@pytest.mark.parametrize("value", [float("nan"), float("inf"), object(), {1: 2}])
def test_values_that_cannot_be_stored_exactly_are_refused(value: object) -> None:
    run = Driver(process("p").start().user_task("a").user_task("b").end())
    with pytest.raises(StepFailed) as failure:
        run.complete("a", {"v": value})

    assert failure.value.code == "invalid_variables"


def test_user_task_settings_are_evaluated() -> None:
    builder = process("p").start()
    builder.user_task("a", groups="= [g]", users="x, y,z", assignee="= who", due="= due", priority="70", form="f").end()
    wait = Driver(builder, {"g": "role@TH-52", "who": None, "due": dt.date(2026, 2, 1)}).wait("a")

    assert wait.candidate_groups == ("role@TH-52",)
    assert wait.candidate_users == ("x", "y", "z")
    assert wait.assignee is None
    assert (wait.due_date, wait.priority, wait.form_id) == (dt.date(2026, 2, 1), 70, "f")


def test_a_job_gets_its_inputs_else_all_it_sees() -> None:
    builder = process("p").start().service_task("all", "w", headers={"h": "1"}, retries="5")
    run = Driver(builder.service_task("some", "w", inputs={"x": "= a"}).end(), {"a": 1, "b": 2})
    wait = run.wait("all")

    assert (wait.kind, wait.type, wait.retries, wait.headers, wait.variables) == (
        WaitKind.JOB,
        "w",
        5,
        {"h": "1"},
        {"a": 1, "b": 2},
    )
    run.complete("all", {"b": 3})
    assert run.wait("some").variables == {"x": 1}


def test_a_message_start_takes_the_place_of_the_others() -> None:
    builder = process("p").start().user_task("a").end()
    builder.start("by_message", message="go").user_task("b").end("e2")

    assert Driver(builder).waits == ["a"]
    assert Driver(builder, {"x": 1}, start_element_id="by_message").waits == ["b"]
    with pytest.raises(StepFailed):
        Driver(builder, start_element_id="nowhere")


@pytest.mark.parametrize("kind", ["error", "escalation"])
def test_variables_take_code_and_message_of_what_is_caught(kind: str) -> None:
    builder = (
        process("p").start().call("work", "child").end().boundary("work", "b", **{kind: ""}).user_task("mend").end("e2")
    )
    asked = 'saanphaen:codeVariable="code" saanphaen:messageVariable="told"/>'
    builder._nodes["b"].inner = [builder._nodes["b"].inner[0].replace("/>", f" {asked}")]
    run = Driver(builder)
    wait = run.wait("work")
    if kind == "error":
        run._act(wait.part, lambda process: process.throw_error(wait.id, wait.part, "E7", "no paper", {"n": 1}))
    else:
        run.escalate("work", "E7", {"n": 1})

    assert run.waits == ["mend"]
    assert run.variables == {"n": 1, "code": "E7", "told": "no paper" if kind == "error" else None}


def test_a_result_may_be_a_part_of_a_variable() -> None:
    builder = process("p").start().script("s", "= plan.year + 1", "plan.next").script("t", "= 1", "new.a.b")
    builder.service_task("m", "work", each="= [1, 2]", item="item", collect="plan.all", result="= x").end()

    work = {"work": lambda seen: {"x": seen["item"] * 2}}
    assert Driver(builder, {"plan": {"year": 2569}}, handlers=work).variables == {
        "plan": {"year": 2569, "next": 2570, "all": [2, 4]},
        "new": {"a": {"b": 1}},
    }
