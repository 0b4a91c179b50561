"""The version comparison reports changes by element and property, and ignores layout changes."""

from __future__ import annotations

from saanphaen.engine import Change, differences
from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.bpmn.reader import read
from tests.support.engine.bpmn import Builder, process


def _read(built: Builder) -> Process:
    ((name, data),) = built.file().items()
    return read(data, name).processes[0]


def _told(old: Builder, new: Builder) -> list[tuple[str, str, str, str | None, str | None]]:
    return [_short(change) for change in differences(_read(old), _read(new))]


def _short(change: Change) -> tuple[str, str, str, str | None, str | None]:
    return str(change.kind), change.element_id, change.fact, change.before, change.after


def test_the_same_diagram_has_no_differences() -> None:
    built = process("p").start().user_task("a", groups="governor@TH", due="P5D").end()

    assert _told(built, built) == []


def test_a_deadline_a_role_and_a_timer_are_seen() -> None:
    old = process("p").start().user_task("a", groups="x@TH", due="P30D").catch("wait", timer="PT1H").end()
    new = process("p").start().user_task("a", groups="y@TH", due="P15D").catch("wait", timer="PT2H").end()

    assert _told(old, new) == [
        ("changed", "a", "user_task.candidate_groups", "x@TH", "y@TH"),
        ("changed", "a", "user_task.due_date", "P30D", "P15D"),
        ("changed", "wait", "events.0.timer.value", "PT1H", "PT2H"),
    ]


def test_a_step_between_two_others_is_added_and_the_way_past_it_gone() -> None:
    old = process("p").start().user_task("a").user_task("b").end()
    new = process("p").start().user_task("a").user_task("check").user_task("b").end()

    told = _told(old, new)

    assert told[0][:2] == ("added", "check")
    assert [kind for kind, *_ in told] == ["added", "removed"], "and the flows of the new step go with it"


def test_a_condition_is_seen_on_its_way() -> None:
    def built(limit: int) -> Builder:
        return (
            process("p")
            .start()
            .exclusive("big")
            .flow_if(f"= amount > {limit}")
            .end("yes")
            .at("big")
            .otherwise()
            .end("no")
        )

    (change,) = differences(_read(built(10)), _read(built(20)))

    assert (change.fact, change.before, change.after) == ("condition", "=amount > 10", "=amount > 20")
    assert (change.source, change.target) == ("big", "yes")


def test_a_second_way_between_the_same_steps_is_seen() -> None:
    def built() -> Builder:
        return process("p").start().exclusive("big").flow_if("= amount > 10").end("yes")

    (change,) = differences(_read(built()), _read(built().at("big").flow_if("= urgent").to("yes")))

    assert (str(change.kind), change.source, change.target) == ("added", "big", "yes")
