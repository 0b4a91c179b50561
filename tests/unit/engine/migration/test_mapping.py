"""Migration mappings are suggested by ID and kind, or else by name, and manual mappings are validated."""

from __future__ import annotations

import pytest

from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.migration.mapping import check, propose
from tests.support.engine.bpmn import Builder, process


def _read(built: Builder) -> Process:
    ((name, data),) = built.file().items()
    return read(data, name).processes[0]


def _codes(old: Builder, new: Builder, **places: str) -> list[str]:
    return [str(obstacle.code) for obstacle in check(_read(old), _read(new), places)]


def test_the_same_ids_and_kinds_are_each_other() -> None:
    old = process("p").start().user_task("a").user_task("b").end()
    new = process("p").start().user_task("a").service_task("b", "mail").user_task("c").end()

    assert propose(_read(old), _read(new)) == {"start": "start", "a": "a", "end": "end"}


def test_what_has_another_id_is_known_by_its_name_where_that_is_unique() -> None:
    old = process("p").start().user_task("a", name="Draft").user_task("b", name="Check").user_task("c", name="Check")
    new = process("p").start().user_task("x", name="Draft").user_task("y", name="Check").end()

    assert propose(_read(old.end()), _read(new)) == {"start": "start", "a": "x", "end": "end"}


def test_names_are_followed_into_sub_processes_that_have_other_ids() -> None:
    def drawn(sub: str, task: str) -> Builder:
        whole = process("p").start()
        inside = whole.inner().start("in").user_task(task, name="Work").end("out")
        whole.sub(sub, inside).end()
        whole._nodes[sub].attributes["name"] = "Part"
        return whole

    assert propose(_read(drawn("s1", "t1")), _read(drawn("s2", "t2"))) == {
        "start": "start",
        "s1": "s2",
        "t1": "t2",
        "in": "in",
        "out": "out",
        "end": "end",
    }


def test_boundary_events_go_with_their_steps() -> None:
    old = process("p").start().user_task("a").end().boundary("a", "late", timer="P1D").end("e2")
    new = process("p").start().user_task("a").user_task("b").end().boundary("b", "late", timer="P1D").end("e2")

    assert "late" not in propose(_read(old), _read(new))
    assert _codes(old, new, a="a", late="late") == ["host_changed"]


PLAIN = process("p").start().user_task("a").user_task("b").end()
SUB = (whole := process("p").start()).sub("s", whole.inner().start("in").user_task("a").end("out")).end()


@pytest.mark.parametrize(
    ("old", "new", "places", "codes"),
    [
        (PLAIN, PLAIN, {"a": "a", "b": "b"}, []),
        (PLAIN, PLAIN, {"a": "b", "b": "a"}, []),
        (PLAIN, PLAIN, {"a": "b", "b": "b"}, ["doubled", "doubled"]),
        (PLAIN, PLAIN, {"a": "x"}, ["unknown_element"]),
        (PLAIN, PLAIN, {"x": "a"}, ["unknown_element"]),
        (PLAIN, PLAIN, {"a": "end"}, ["kind_changed"]),
        (PLAIN, SUB, {"a": "a"}, ["scope_changed"]),
        (SUB, PLAIN, {"a": "a"}, ["scope_changed"]),
        (PLAIN, process("p").start().user_task("a", each="= [1]").end(), {"a": "a"}, ["repetition_changed"]),
        (PLAIN, process("p").start().user_task("a", loop="= again").end(), {"a": "a"}, ["repetition_changed"]),
        (
            process("p").start().catch("c", timer="P1D").end(),
            process("p").start().catch("c", message="m", key_="= 1").end(),
            {"c": "c"},
            ["events_changed"],
        ),
    ],
)
def test_picked_places_are_checked(old: Builder, new: Builder, places: dict[str, str], codes: list[str]) -> None:
    assert _codes(old, new, **places) == codes
