"""Links: a throw event is a jump to the catch event of its name, also on the way to joins."""

from __future__ import annotations

import pytest

from saanphaen.engine.bpmn.links import link_targets
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.validation import validate
from tests.support.engine.bpmn import process
from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.unit.engine.interpreter.driver import Driver


def test_several_throws_lead_to_one_catch() -> None:
    builder = process("p").start().parallel("f").user_task("a").throw("t1", link="L")
    builder.at("f").user_task("b").throw("t2", link="L").catch("c", link="L").user_task("after").end()
    run = Driver(builder).complete("b").complete("a")

    assert run.waits == ["after", "after"]
    assert run.visited[-3:] == ["t1", "c", "after"]
    assert all(run.flows), "the jump is no flow"


def test_an_inclusive_join_waits_for_who_comes_by_a_link() -> None:
    builder = process("p").start().inclusive("or").flow_if("= true").user_task("a").inclusive("join").user_task("after")
    builder.end().at("or").flow_if("= true").user_task("b").throw("t", link="L").catch("c", link="L").to("join")
    run = Driver(builder).complete("a")
    assert run.waits == ["b"]

    assert run.complete("b").waits == ["after"]


def test_a_link_makes_loops_in_a_sub_process() -> None:
    builder = process("p").start()
    inside = builder.inner().start("is").exclusive("x").script("n", "= n + 1", "n").exclusive("d").flow_if("= n < 5")
    inside.throw("again", link="L").at("d").otherwise().end("ie").catch("c", link="L").to("x")
    run = Driver(builder.sub("sub", inside).end(), {"n": 0})

    assert run.ended is not None
    assert run.variables == {"n": 5}


def _half(kind: str, key: str, said: str) -> str:
    definition = f'<bpmn:linkEventDefinition id="{key}_d" {said}</bpmn:linkEventDefinition>'
    return f'<bpmn:intermediate{kind}Event id="{key}">{definition}</bpmn:intermediate{kind}Event>'


@pytest.mark.parametrize(
    ("throw", "catch"),
    [
        ('name="to page 2"><bpmn:target>c_d</bpmn:target>', 'name="from page 1"><bpmn:source>t_d</bpmn:source>'),
        ("><bpmn:target>c</bpmn:target>", ">"),
        ('name="to page 2">', 'name="from page 1"><bpmn:source>t_d</bpmn:source>'),
    ],
)
def test_the_halves_of_a_link_name_each_other_by_reference(throw: str, catch: str) -> None:
    inside = f'<bpmn:startEvent id="s"/><bpmn:endEvent id="e"/>{_half("Throw", "t", throw)}{_half("Catch", "c", catch)}'
    data = bpmn_file(inside + line("s", "t") + line("c", "e"))
    (read_process,) = read(data, "a.bpmn").processes

    assert not validate({"a.bpmn": data}).problems
    assert link_targets(read_process) == {"t": "c"}
