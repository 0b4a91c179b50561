"""The reachability analysis identifies token positions that no instance of a version can reach."""

from __future__ import annotations

import pytest

from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.migration.reachable_states import ReachableStates, TooManyWays, same_shape
from tests.support.engine.bpmn import Builder, process


def _read(built: Builder) -> Process:
    ((name, data),) = built.file().items()
    return read(data, name).processes[0]


def _can(built: Builder, *elements: str, without: str = "") -> bool:
    """Ask for tokens at elements; `join<source` is one at a join that came from a source."""
    found = _read(built)
    spots = []
    for element in elements:
        name, _, source = element.partition("<")
        flows = [flow.id for flow in found.flows.values() if (flow.source, flow.target) == (source, name)]
        spots.append((name, flows[0] if source else ""))
    return ReachableStates(found, found.id).is_reachable(spots, avoided_id=without)


ROW = process("p").start().user_task("a").user_task("b").user_task("c").end()
SPLIT = process("p").start().user_task("a").parallel("split").user_task("b").parallel("join").user_task("d").end()
SPLIT.at("split").user_task("c").to("join")
CHOICE = process("p").start().exclusive("x").flow_if("= f").user_task("b").exclusive("y").user_task("d").end()
CHOICE.at("x").otherwise().user_task("c").to("y")
SOME = process("p").start().inclusive("x").flow_if("= f").user_task("b").inclusive("y").user_task("d").end()
SOME.at("x").flow_if("= g").user_task("c").to("y").at("x").otherwise().to("y")
EVENTS = process("p").start().user_task("a").user_task("b").end()
EVENTS.boundary("a", "nag", interrupting=False, timer="P1D").user_task("n").end("e2")
EVENTS.boundary("a", "stop", timer="P2D").user_task("s").end("e3")
RACE = process("p").start().event_gateway("race").catch("m", message="m", key_="= 1").user_task("a").end()
RACE.at("race").catch("t", timer="P1D").to("a")
AGAIN = process("p").start().exclusive("x").parallel("split").user_task("b").parallel("join").exclusive("y").end()
AGAIN.at("split").user_task("c").to("join").at("y").flow_if("= again").to("x").at("y").otherwise()


@pytest.mark.parametrize(
    ("built", "elements", "can"),
    [
        (ROW, ["b"], True),
        (ROW, ["a", "b"], False),  # b would be done twice
        (ROW, ["a", "a"], False),
        (SPLIT, ["b", "c"], True),
        (SPLIT, ["b"], False),  # the join would wait for ever
        (SPLIT, ["b", "join<c"], True),
        (SPLIT, ["b", "join<b"], False),
        (SPLIT, ["join<b", "join<c"], False),  # nobody rests there: it goes on
        (SPLIT, ["d"], True),
        (SPLIT, ["b", "d"], False),
        (CHOICE, ["b"], True),
        (CHOICE, ["b", "c"], False),
        (SOME, ["b"], True),
        (SOME, ["b", "c"], True),
        (SOME, ["b", "y<c"], True),
        (SOME, ["y<c"], False),
        (SOME, ["b", "d"], False),
        (EVENTS, ["a", "n"], True),
        (EVENTS, ["a", "n", "n"], True),
        (EVENTS, ["b", "n"], True),
        (EVENTS, ["s"], True),
        (EVENTS, ["a", "s"], False),
        (EVENTS, ["n", "s"], True),
        (RACE, ["race"], True),
        (RACE, ["m"], False),  # it is only waited for together with the other
        (RACE, ["a"], True),
        (AGAIN, ["b", "c"], True),
        (AGAIN, ["c"], False),
    ],
)
def test_a_run_can_only_stand_where_the_diagram_leads(built: Builder, elements: list[str], can: bool) -> None:
    assert _can(built, *elements) is can


def test_a_step_that_every_run_has_behind_it_is_known() -> None:
    assert not _can(ROW, "c", without="b")
    assert _can(CHOICE, "d", without="b")
    assert not _can(CHOICE, "d", without="x")


def test_the_inside_of_a_sub_process_is_looked_at_by_itself() -> None:
    whole = process("p").start()
    whole.sub("s", whole.inner().start("in").user_task("a").user_task("b").end("out")).end()

    inside = ReachableStates(_read(whole), "s")

    assert inside.is_reachable([("b", "")])
    assert not inside.is_reachable([("a", ""), ("b", "")])


def test_an_event_sub_process_runs_beside_everything_or_in_its_place() -> None:
    def drawn(interrupting: bool) -> ReachableStates:
        whole = process("p").start().user_task("a").end()
        inside = whole.inner().start("heard", signal="x", interrupting=interrupting).user_task("h").end("out")
        found = _read(whole.sub("handler", inside, event=True))
        return ReachableStates(found, "p")

    assert drawn(interrupting=False).is_reachable([("a", ""), ("handler", "")])
    assert drawn(interrupting=True).is_reachable([("handler", "")])
    assert not drawn(interrupting=True).is_reachable([("a", ""), ("handler", "")])


def test_what_keeps_an_account_of_its_tokens_is_not_judged() -> None:
    built = process("p").start().parallel("x").user_task("a").complex("y", "= activationCount > 0").end()
    built.at("x").user_task("b").to("y")

    with pytest.raises(TooManyWays):
        _can(built, "a", "b")


def test_only_steps_and_ways_make_the_shape() -> None:
    def same(old: Builder, new: Builder, **places: str) -> bool:
        before, after = _read(old), _read(new)
        return same_shape(before, after, "p", {name: places.get(name, name) for name in before.elements})

    other_times = process("p").start().user_task("a", due="P5D").user_task("b").user_task("c", name="C").end()
    renamed = process("p").start().user_task("a").user_task("x").user_task("c").end()
    longer = process("p").start().user_task("a").user_task("b").user_task("c").user_task("d").end()

    assert same(ROW, other_times)
    assert same(ROW, renamed, b="x")
    assert not same(ROW, renamed)
    assert not same(ROW, longer)
    assert not same(longer, ROW)


def test_many_ways_side_by_side_are_looked_through_quickly() -> None:
    built = process("p").start().parallel("split")
    for number in range(12):
        built.at("split").user_task(f"a{number}").user_task(f"b{number}").user_task(f"c{number}").to("join")
    built.apart().parallel("join").end()
    tokens = [f"{'abc'[number % 3]}{number}" for number in range(12)]

    assert _can(built, *tokens)
    assert not _can(built, *tokens[:-1])
