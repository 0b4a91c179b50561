"""Step edits keep a diagram readable, connected and legible, and leave its other content unchanged."""

from __future__ import annotations

import re
from collections.abc import Callable

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from lxml import etree

from saanphaen.engine import ChangeRefused, DiagramSteps, ElementKind, EventKind, with_layout
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.validation import validate
from tests.support.engine.bpmn_xml import bpmn_file, flow, line
from tests.support.engine.layout_checks import check, drawn, graph, is_inside

ENDS = '<bpmn:startEvent id="start"/><bpmn:endEvent id="next"/>'
TASK = bpmn_file('<bpmn:userTask id="task"/>' + ENDS + line("start", "task", "next"))
END = bpmn_file('<bpmn:startEvent id="start"/><bpmn:endEvent id="end"/>' + line("start", "end"))
TWO = bpmn_file(
    f'<bpmn:userTask id="one"/><bpmn:exclusiveGateway id="two" default="two_next"/><bpmn:task id="again"/>{ENDS}'
    + line("start", "one", "two", "next")
    + flow("two", "again", "=more")
    + line("again", "one")
)
BPMN = "{http://www.omg.org/spec/BPMN/20100524/MODEL}"


def small(more: str = "") -> DiagramSteps:
    """Return start → a → b → end, drawn."""
    inside = '<bpmn:startEvent id="s"/><bpmn:userTask id="a" name="ร่าง"/><bpmn:userTask id="b"/><bpmn:endEvent id="e"/>'
    return DiagramSteps(with_layout(bpmn_file(inside + line("s", "a", "b", "e") + more)))


def ways(steps: DiagramSteps) -> dict[str, list[str]]:
    return {step.id: [way.target for way in step.ways] for step in steps.steps()}


def test_steps_come_in_their_order_with_what_a_person_has_to_know():
    inside = (
        '<bpmn:endEvent id="e"/><bpmn:userTask id="b" name="ตรวจ"><bpmn:extensionElements>'
        '<zeebe:formDefinition formId="review"/><zeebe:assignmentDefinition candidateGroups="governor@TH"/>'
        "</bpmn:extensionElements></bpmn:userTask>"
        '<bpmn:exclusiveGateway id="g" default="g_e"/><bpmn:boundaryEvent id="late" attachedToRef="b"><bpmn:timerEventDefinition>'
        "<bpmn:timeDuration>P3D</bpmn:timeDuration></bpmn:timerEventDefinition></bpmn:boundaryEvent>"
        '<bpmn:subProcess id="sub"><bpmn:task id="inner"/></bpmn:subProcess><bpmn:startEvent id="s"/>'
    )
    found = DiagramSteps(
        bpmn_file(inside + line("s", "b", "g", "e") + flow("g", "sub", "=more") + flow("late", "sub"))
    ).steps()

    assert [step.id for step in found] == ["s", "b", "g", "e", "late", "sub", "inner"]
    assert found[1].settings == {"role": "governor@TH", "form": "review"}
    assert [(way.target, way.condition, way.otherwise) for way in found[2].ways] == [
        ("e", "", True),
        ("sub", "=more", False),
    ]
    assert (found[4].event, found[4].attached_to, found[4].settings) == (EventKind.TIMER, "b", {"time": "P3D"})
    assert (found[6].scope, found[6].depth, found[6].kind) == ("sub", 1, ElementKind.TASK)


def test_a_step_is_put_on_a_way_and_the_rows_stay():
    steps = small()
    before, _ = drawn(steps.written())

    new = steps.insert(TASK, "a_b", name="ตรวจร่าง")

    assert ways(steps) == {"s": ["a"], "a": [new], new: ["b"], "b": ["e"], "e": []}
    after, _ = drawn(steps.written())
    check(steps.written())
    assert {name: place[1] for name, place in before.items()} == {name: after[name][1] for name in before}
    assert [after[name][0] for name in ("s", "a")] == [before[name][0] for name in ("s", "a")], (
        "what comes before stays"
    )


def test_a_piece_of_several_steps_goes_in_whole():
    steps = small()

    first = steps.insert(TWO, "a_b")

    found = ways(steps)
    (second,) = found[first]
    assert (found["a"], found[second][0], found[found[second][1]]) == ([first], "b", [first])
    assert [way.otherwise for step in steps.steps() if step.id == second for way in step.ways] == [True, False]
    check(steps.written())
    assert not {"one", "two", "again", "next"} & found.keys(), "each gets an id that the file never had"


def test_a_step_taken_out_is_led_past_with_what_hung_at_it():
    steps = small('<bpmn:boundaryEvent id="late" attachedToRef="a"/><bpmn:task id="x"/>' + line("late", "x"))

    steps.remove("a")

    assert ways(steps) == {"s": ["b"], "b": ["e"], "e": [], "x": []}
    check(steps.written())
    assert not read(steps.written(), "a.bpmn").problems


def test_a_step_moves_with_what_hangs_at_it():
    steps = small('<bpmn:boundaryEvent id="late" attachedToRef="a"/>' + line("late", "e"))

    steps.move("a", "b_e")

    assert ways(steps) == {"s": ["b"], "b": ["a"], "a": ["e"], "late": ["e"], "e": []}
    check(steps.written())


def test_ways_are_made_decided_and_taken_away():
    steps = small('<bpmn:exclusiveGateway id="g"/>' + line("b", "g"))

    back = steps.connect("g", "a")
    on = steps.connect("g", "e")
    steps.decide(back, '=outcome = "return"')
    steps.decide(on, "", otherwise=True)
    steps.rename(back, "ส่งกลับ")

    found = {way.target: way for step in steps.steps() if step.id == "g" for way in step.ways}
    assert (found["a"].condition, found["a"].name, found["e"].otherwise) == ('=outcome = "return"', "ส่งกลับ", True)
    check(steps.written())
    steps.disconnect(on)
    assert b"default" not in steps.written()


def test_settings_are_written_where_the_reader_finds_them():
    steps = small()

    for name, value in {"role": '="governor@" + unit', "form": "sign", "due": '="working-days:5"'}.items():
        steps.assign("a", name, value)
    task = read(steps.written(), "a.bpmn").processes[0].elements["a"].user_task
    for name in ("role", "form", "due"):
        steps.assign("a", name, "")

    assert task is not None
    assert (task.candidate_groups.text, task.form_id, task.due_date.text) == (
        '"governor@" + unit',
        "sign",
        '"working-days:5"',
    )
    assert steps.steps()[1].settings == {}


@pytest.mark.parametrize(
    ("change", "why"),
    [
        (lambda steps: steps.remove("nobody"), "unknown"),
        (lambda steps: steps.remove("s"), "start"),
        (lambda steps: steps.move("s", "b_e"), "start"),
        (lambda steps: steps.connect("e", "a"), "end"),
        (lambda steps: steps.connect("a", "s"), "start"),
        (lambda steps: steps.connect("a", "b"), "twice"),
        (lambda steps: steps.connect("a", "a"), "itself"),
        (lambda steps: steps.connect("a", "inner"), "apart"),
        (lambda steps: steps.insert(END, "a_b"), "end"),
        (lambda steps: steps.insert(TASK, "e"), "end"),
        (lambda steps: steps.remove("g"), "several"),
    ],
)
def test_what_would_leave_no_order_is_refused_and_changes_nothing(change: Callable[[DiagramSteps], object], why: str):
    more = '<bpmn:subProcess id="sub"><bpmn:task id="inner"/></bpmn:subProcess><bpmn:parallelGateway id="g"/>'
    steps = small(more + line("g", "a") + line("g", "b"))
    before = steps.written()

    with pytest.raises(ChangeRefused) as refused:
        change(steps)

    assert refused.value.facts["why"] == why
    assert steps.written() == before


def facts(data: bytes) -> dict[str, bytes]:
    """Return what each step says, without its ways and without the steps in it."""
    found = {}
    for xml in etree.fromstring(data).iter(f"{BPMN}*"):
        if xml.tag.endswith(("Task", "task", "Event", "Gateway", "subProcess")):
            for part in list(xml):
                if part.tag in (f"{BPMN}incoming", f"{BPMN}outgoing") or part.get("id"):
                    xml.remove(part)
            xml.attrib.pop("default", None)
            xml.tail = None
            found[xml.get("id")] = b"".join(etree.tostring(xml, method="c14n").split())
    return found


def change_one(steps: DiagramSteps, act: int, one: int, other: int) -> str:
    """Make one of all possible changes; return the step whose own facts may differ then."""
    found = steps.steps()
    places = [*(step.id for step in found), *(way.id for step in found for way in step.ways)]
    step, place, target = found[one % len(found)].id, places[other % len(places)], found[other % len(found)].id
    changes: list[Callable[[], object]] = [
        lambda: steps.insert(TASK, place, name="ใหม่"),
        lambda: steps.insert(TWO, place),
        lambda: steps.move(step, place),
        lambda: steps.remove(step),
        lambda: steps.connect(step, target),
        lambda: steps.rename(step, "ชื่ออื่น"),
        lambda: steps.disconnect(place),
    ]
    changes[act % len(changes)]()
    return step if changes[act % len(changes)] is changes[5] else ""


@settings(max_examples=60, deadline=None)
@given(
    st.integers(2, 9),
    st.lists(st.tuples(st.integers(0, 30), st.integers(0, 30)), max_size=12),
    st.lists(st.integers(0, 30), max_size=2),
    st.integers(1, 3),
    st.lists(st.tuples(st.integers(0, 6), st.integers(0, 40), st.integers(0, 60)), min_size=1, max_size=6),
)
def test_any_changes_leave_a_legible_diagram_and_all_else_as_it_was(size, pairs, hosts, lanes, changes):
    data = with_layout(graph(size, pairs, hosts, lanes).replace(b"<bpmn:process", b"<!-- kept --><bpmn:process"))

    for change in changes:
        steps = DiagramSteps(data)
        if not steps.steps():
            break
        try:
            touched = change_one(steps, *change)
        except ChangeRefused:
            assert facts(steps.written()) == facts(data)
            continue
        after = steps.written()
        check(after)
        assert b"<!-- kept -->" in after
        assert not {found.rule for found in read(after, "a.bpmn").problems} - {
            found.rule for found in read(data, "a.bpmn").problems
        }
        before, now = facts(data), facts(after)
        assert {name for name in before.keys() & now.keys() if before[name] != now[name]} <= {touched}
        data = after


def test_all_arranged_anew_keeps_colours_and_the_frames_around_steps():
    data = small('<bpmn:group id="frame"/>').written()
    around = (
        '<bpmndi:BPMNShape id="frame_di" bpmnElement="frame"><dc:Bounds x="0" y="0" width="900" height="600"/>'
        "</bpmndi:BPMNShape></bpmndi:BPMNPlane>"
    )
    coloured = data.replace(
        b'id="a_di"', b'id="mine" xmlns:bioc="http://bpmn.io/schema/bpmn/biocolor/1.0" bioc:stroke="#123456"'
    )
    steps = DiagramSteps(coloured.replace(b"</bpmndi:BPMNPlane>", around.encode()))

    steps.lay_out()

    after, _ = drawn(steps.written())
    check(steps.written())
    assert re.search(rb'id="mine"[^>]*bioc:stroke="#123456"', steps.written())
    assert all(is_inside(after[name], after["frame"]) for name in ("s", "a", "b", "e"))
    assert after["frame"][2] < 900, "the frame is as large as what it is around"


def test_a_file_without_a_drawing_gets_one():
    steps = DiagramSteps(bpmn_file('<bpmn:startEvent id="s"/>'))

    new = steps.insert(TASK, "s")

    assert [found.kind for found in steps.steps()] == [
        ElementKind.START_EVENT,
        ElementKind.USER_TASK,
        ElementKind.END_EVENT,
    ]
    assert ways(steps)["s"] == [new], "and ends, as nothing follows yet"
    check(steps.written())
    assert b"BPMNShape" in steps.written()


def test_validation_finds_nothing_new_in_a_changed_process():
    steps = small()
    new = steps.insert(TASK, "a_b", name="ตรวจ")
    steps.move(new, "s_a")
    steps.remove("b")

    assert validate({"a.bpmn": steps.written()}).problems == validate({"a.bpmn": small().written()}).problems[:0]


def test_something_can_happen_while_a_step_is_under_way_and_the_drawing_stays_as_it_was():
    steps = small()
    before, _lines = drawn(steps.written())

    late = steps.attach("a", EventKind.TIMER, interrupts=False)
    told = steps.attach("a", EventKind.MESSAGE, interrupts=True, target="b")
    steps.assign(told, "message", "review-outcome")
    steps.assign(told, "key", "=plan_key")

    after = steps.written()
    found = {step.id: step for step in steps.steps()}
    assert (found[late].attached_to, found[late].event, found[late].settings) == ("a", EventKind.TIMER, {"time": "P7D"})
    assert found[told].settings == {"message": "review-outcome", "key": "=plan_key"}
    assert [way.target for way in found[told].ways] == ["b"]
    assert found[found[late].ways[0].target].kind is ElementKind.END_EVENT
    places, _lines = drawn(after)
    assert {step: places[step][1] for step in before} == {
        step: place[1] for step, place in before.items()
    }  # the rows stay
    assert not [problem for problem in validate({"a.bpmn": after}).problems if problem.severity == "error"]
    check(after)
    with pytest.raises(ChangeRefused) as refused:
        steps.attach("s", EventKind.TIMER, interrupts=True)
    assert refused.value.facts["why"] == "event"


def test_steps_that_share_a_message_keep_it_when_one_gets_another():
    steps = small()
    one, other = (steps.attach(step, EventKind.MESSAGE, interrupts=True, target="b") for step in ("a", "b"))
    for event in (one, other):
        steps.assign(event, "message", "plan-submitted")
    assert steps.written().count(b"<bpmn:message ") == 1

    steps.assign(one, "message", "review-outcome")
    assert {step.settings.get("message") for step in steps.steps() if step.attached_to} == {
        "plan-submitted",
        "review-outcome",
    }
    steps.assign(one, "message", "")
    assert steps.written().count(b"<bpmn:message ") == 1


def test_what_a_step_says_beside_its_work_is_written_and_taken_out_again():
    loops = (
        '<bpmn:userTask id="many"><bpmn:multiInstanceLoopCharacteristics><bpmn:extensionElements>'
        '<zeebe:loopCharacteristics inputCollection="=units"/></bpmn:extensionElements>'
        "</bpmn:multiInstanceLoopCharacteristics></bpmn:userTask>"
    )
    steps = small(loops)
    before = steps.written()
    said = {"documentation": "ตรวจให้ครบ", "law": "พ.ร.บ. 2534", "ladder": "default", "until": '=outcome = "return"'}

    for name, value in said.items():
        steps.assign("many", name, value)
    written = steps.written()
    found = next(step for step in DiagramSteps(written).steps() if step.id == "many")
    for name in said:
        steps.assign("many", name, "")

    assert (found.settings, found.asks) == (said, ("until",))
    assert b"saanphaen:legalBasis" in written
    assert re.sub(rb"\s+", b"", steps.written()) == re.sub(rb"\s+", b"", before)
