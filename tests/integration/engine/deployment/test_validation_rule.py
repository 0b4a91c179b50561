"""Validation accepts unambiguous or purely descriptive content, and reports contradictory settings."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from saanphaen.engine import DeploymentRejected, Rehearsal
from saanphaen.engine.validation import validate
from tests.support.engine.bpmn_xml import bpmn_file, line

Play = Callable[..., Rehearsal]
HEAD = 'xmlns:c="http://camunda.org/schema/1.0/bpmn" xmlns:f="http://flowable.org/bpmn"'
ENDS = '<bpmn:startEvent id="s"/><bpmn:endEvent id="e"/>'
CHILD = '<bpmn:process id="q" isExecutable="true"><bpmn:userTask id="inner"/></bpmn:process>'


def ext(settings: str) -> str:
    return f"<bpmn:extensionElements>{settings}</bpmn:extensionElements>"


def around(node: str, roots: str = "") -> bytes:
    return bpmn_file(ENDS + node + line("s", "x", "e"), roots=roots, head=HEAD)


def repeated(inside: str, attributes: str = "") -> str:
    return f"<bpmn:multiInstanceLoopCharacteristics {attributes}>{inside}</bpmn:multiInstanceLoopCharacteristics>"


def timer(name: str, kind: str, value: str) -> str:
    definition = f"<bpmn:timerEventDefinition><bpmn:{kind}>{value}</bpmn:{kind}></bpmn:timerEventDefinition>"
    return f'<bpmn:intermediateCatchEvent id="{name}">{definition}</bpmn:intermediateCatchEvent>'


def warned(run: Rehearsal) -> set[str]:
    return {problem.rule for problem in run.deployment.warnings}


@pytest.fixture
def play() -> Iterator[Play]:
    made: list[Rehearsal] = []

    def start(data: bytes, variables: dict[str, Any] | None = None, **more: Any) -> Rehearsal:
        made.append(Rehearsal({"a.bpmn": data}, **more))
        return made[-1].start(variables, process_id="p")

    yield start
    for each in made:
        each.close()


TWICE = "<bpmn:loopCardinality>2</bpmn:loopCardinality>"
ITEMS = '<bpmn:inputDataItem id="i" name="i"/><bpmn:outputDataItem id="o" name="o"/>'
LINK = '<bpmn:intermediateCatchEvent id="l"><bpmn:linkEventDefinition name="l"/></bpmn:intermediateCatchEvent>'
XPATH = """<bpmn:message id="M" name="m"/><bpmn:correlationProperty id="cp">
<bpmn:correlationPropertyRetrievalExpression messageRef="M"><bpmn:messagePath>/order/@id</bpmn:messagePath>
</bpmn:correlationPropertyRetrievalExpression></bpmn:correlationProperty><bpmn:collaboration id="co">
<bpmn:correlationKey id="k"><bpmn:correlationPropertyRef>cp</bpmn:correlationPropertyRef></bpmn:correlationKey>
</bpmn:collaboration>"""
TASK = '<bpmn:task id="x"/>'
PAPER = '<bpmn:dataObjectReference id="paper" dataObjectRef="gone"/>'
POOLS = """<bpmn:collaboration id="co"><bpmn:participant id="ours" processRef="p"/>
<bpmn:participant id="theirs" processRef="gone"/><bpmn:messageFlow id="m" sourceRef="theirs" targetRef="x" messageRef="gone"/>
</bpmn:collaboration>"""
DRAWING = """<bpmn:process id="q"><bpmn:receiveTask id="r" messageRef="gone" startQuantity="0"/><bpmn:task/>
<bpmn:sequenceFlow id="loose" sourceRef="r"/></bpmn:process>"""
OWN = ext('<zeebe:assignmentDefinition assignee="ann"/>')
UNDOES_X = '<bpmn:endEvent id="u"><bpmn:compensateEventDefinition activityRef="x"/></bpmn:endEvent>'
CALLED_OFF = f"""<bpmn:transaction id="x"><bpmn:task id="t"/><bpmn:endEvent id="z"><bpmn:cancelEventDefinition/></bpmn:endEvent>
{line("t", "z")}</bpmn:transaction><bpmn:boundaryEvent id="b" attachedToRef="x" cancelActivity="false">
<bpmn:cancelEventDefinition/></bpmn:boundaryEvent>{line("b", "e")}"""


def done_by(role: str, settings: str = "") -> str:
    named = f"<bpmn:{role}><bpmn:resourceRef>r</bpmn:resourceRef></bpmn:{role}>"
    return f'<bpmn:userTask id="x">{settings}{named}</bpmn:userTask>'


def jump(name: str, target: str) -> bytes:
    link = f'<bpmn:linkEventDefinition name="{name}"><bpmn:target>{target}</bpmn:target></bpmn:linkEventDefinition>'
    throw = f'<bpmn:intermediateThrowEvent id="x">{link}</bpmn:intermediateThrowEvent>'
    return bpmn_file(ENDS + throw + LINK + line("s", "x") + line("l", "e"))


@pytest.mark.parametrize(
    ("data", "rule", "visited"),
    [
        (around('<bpmn:task id="x"/>', XPATH), "setting_without_effect", "s x e"),
        (
            around('<bpmn:userTask id="x"><bpmn:resourceRole name="told"/></bpmn:userTask>'),
            "setting_without_effect",
            "s x e",
        ),
        (
            around(
                '<bpmn:transaction id="x" method="compensate" protocol="WS-BA"><bpmn:task id="t"/></bpmn:transaction>'
            ),
            "setting_without_effect",
            "s x t e",
        ),
        (
            around(
                '<bpmn:parallelGateway id="x" gatewayDirection="Sideways"/><bpmn:endEvent id="z"/>' + line("x", "z")
            ),
            "gateway_direction",
            "s x z e",
        ),
        (around('<bpmn:task id="x"/>' + LINK + line("l", "e")), "unreachable", "s x e"),
        (around(f'<bpmn:task id="x">{repeated(TWICE + ITEMS)}</bpmn:task>'), None, "s x x x e"),
        (
            around('<bpmn:task id="x">' + repeated(TWICE, 'c:elementVariable="i"') + "</bpmn:task>"),
            "setting_without_effect",
            "s x x x e",
        ),
        (
            around(TASK + PAPER + '<bpmn:association id="a" sourceRef="x" targetRef="gone"/>'),
            "dangling_reference",
            "s x e",
        ),
        (around('<bpmn:task id="x"><bpmn:incoming>gone</bpmn:incoming></bpmn:task>'), "dangling_reference", "s x e"),
        (around(TASK, POOLS), "dangling_reference", "s x e"),
        (around(TASK, XPATH[XPATH.index("<bpmn:collaboration") :]), "dangling_reference", "s x e"),
        (around(TASK, DRAWING), "empty_reference", "s x e"),
        (around(TASK + '<bpmn:textAnnotation id="n"/>' * 2), "duplicate_id", "s x e"),
        (jump("l", "gone"), "dangling_reference", "s x l e"),
        (around(done_by("performer")), "dangling_reference", "s x e"),
        (around(done_by("resourceRole"), '<bpmn:resource id="r" name="told"/>'), "setting_without_effect", "s x e"),
        (around(done_by("potentialOwner", OWN)), "dangling_reference", "s x e"),
        (
            bpmn_file('<bpmn:startEvent id="s"/>' + TASK + UNDOES_X + line("s", "x", "u")),
            "compensation_target",
            "s x u",
        ),
        (around(CALLED_OFF), "error_non_interrupting", "s x t z b e"),
    ],
    ids=[
        "idle key",
        "role",
        "transaction",
        "direction",
        "lone link",
        "items",
        "element",
        "loose ends",
        "listed flow",
        "pools",
        "empty key",
        "drawing",
        "notes",
        "link by name",
        "performer",
        "role of a resource",
        "owner beside ours",
        "nothing to undo",
        "cancel",
    ],
)
def test_what_changes_nothing_refuses_nothing(play: Play, data: bytes, rule: str | None, visited: str) -> None:
    run = play(data, automatic=True)

    assert (run.state, run.visited) == ("completed", visited.split())
    assert rule in warned(run) if rule else not warned(run)


READS = """<bpmn:task id="x"><bpmn:property id="in" name="read"/><bpmn:dataInputAssociation>
<bpmn:sourceRef>paper</bpmn:sourceRef><bpmn:targetRef>in</bpmn:targetRef></bpmn:dataInputAssociation></bpmn:task>"""
UNDONE = """<bpmn:boundaryEvent id="b" attachedToRef="x"><bpmn:compensateEventDefinition/></bpmn:boundaryEvent>
<bpmn:association id="a" sourceRef="b" targetRef="gone"/>"""


@pytest.mark.parametrize(
    ("data", "element", "rule"),
    [
        (around(READS + PAPER), "x", "data_association"),
        (around(TASK + UNDONE), "b", "compensation_handler"),
        (around('<bpmn:receiveTask id="x"/>', POOLS), "m", "dangling_reference"),
        (around(TASK, DRAWING.replace('id="q"', 'id="q" isExecutable="true"')), "loose", "empty_reference"),
        (around(TASK + '<bpmn:textAnnotation id="x"/>'), "x", "duplicate_id"),
        (jump("other", "gone"), "x", "link_dangling"),
        (around(done_by("humanPerformer")), "x", "resource_role"),
    ],
    ids=["data", "undoing", "message", "pool that runs", "id of a step", "link", "who may"],
)
def test_a_broken_id_that_a_token_depends_on_refuses(data: bytes, element: str, rule: str) -> None:
    assert (element, rule) in {(each.element_id, each.rule) for each in validate({"a.bpmn": data}).errors}


@pytest.mark.parametrize(
    "names",
    [
        "<bpmn:resourceRef>r</bpmn:resourceRef>",
        "<bpmn:resourceAssignmentExpression><bpmn:formalExpression>user(ann)</bpmn:formalExpression></bpmn:resourceAssignmentExpression>",
    ],
)
def test_a_note_in_a_role_changes_nothing_of_whom_it_names(play: Play, names: str) -> None:
    role = f"<bpmn:humanPerformer><bpmn:documentation>who</bpmn:documentation>{ext('')}{names}</bpmn:humanPerformer>"

    run = play(around(f'<bpmn:userTask id="x">{role}</bpmn:userTask>', '<bpmn:resource id="r" name="ann"/>'))

    assert run.tasks[0].assignee == "ann"


def test_places_and_results_are_read_beside_a_cardinality(play: Play) -> None:
    results = ext('<f:variableAggregation target="all"><f:variable source="r"/></f:variableAggregation>')
    loop = repeated(results + TWICE, 'isSequential="true" f:elementIndexVariable="at"')

    run = play(around(f'<bpmn:userTask id="x">{loop}</bpmn:userTask>'), answers={"x": lambda v: {"r": v["at"] + 5}})

    assert run.variables["all"] == [{"r": 5}, {"r": 6}]


def test_an_event_of_two_races_is_waited_for_in_each(play: Play) -> None:
    races = '<bpmn:eventBasedGateway id="g"/><bpmn:eventBasedGateway id="h"/>'
    events = "".join(timer(name, "timeDuration", f"P{days}D") for name, days in (("a", 1), ("b", 9), ("late", 3)))
    flows = line("s", "g", "a", "h", "b", "e") + line("g", "late", "e") + line("h", "late") + line("s", "late")

    run = play(bpmn_file(ENDS + races + events + flows))
    begun = run.now

    assert "event_gateway_shared" in warned(run)
    assert run.until(begun + dt.timedelta(days=3)).visited.count("e") == 1  # the token that came past the races
    run.until(begun + dt.timedelta(days=4))
    assert (run.state, run.visited.count("e")) == ("completed", 2)


def test_an_event_that_begins_a_run_has_no_other_flow_into_it(play: Play) -> None:
    caught = (
        '<bpmn:intermediateCatchEvent id="a"><bpmn:signalEventDefinition signalRef="G"/></bpmn:intermediateCatchEvent>'
    )
    inside = f'{ENDS}<bpmn:eventBasedGateway id="g" instantiate="true"/>{caught}{line("g", "a", "e")}{line("s", "a")}'

    with pytest.raises(DeploymentRejected) as refused:
        play(bpmn_file(inside, roots='<bpmn:signal id="G" name="g"/>'))

    assert [(each.element_id, each.rule) for each in refused.value.problems if each.severity == "error"] == [
        ("a", "instantiate")
    ]


@pytest.mark.parametrize(("event", "left"), [("", "x"), ('<bpmn:errorEventDefinition errorRef="E"/>', "after")])
def test_an_end_event_in_an_ad_hoc_sub_process_works_as_anywhere(play: Play, event: str, left: str) -> None:
    inside = f'<bpmn:task id="t"/><bpmn:endEvent id="z">{event}</bpmn:endEvent>{line("t", "z")}'
    caught = '<bpmn:boundaryEvent id="b" attachedToRef="x"><bpmn:errorEventDefinition/></bpmn:boundaryEvent>'
    node = f'<bpmn:adHocSubProcess id="x">{inside}</bpmn:adHocSubProcess>{caught}<bpmn:userTask id="after"/>'
    run = play(around(node + line("b", "after", "e"), '<bpmn:error id="E" errorCode="E"/>'))

    run.engine.activate(run.run.id, run.engine.choices(run.run.id)[0].id, ["t"])

    assert "ad_hoc_end" in warned(run)
    assert (run.visited[:4], run.waiting[0]) == (["s", "x", "t", "z"], left)


OURS = ext('<zeebe:loopCharacteristics inputCollection="=a"/>')
PEOPLE = ext('<zeebe:assignmentDefinition assignee="a" candidateGroups="b"/>')
CALL = '<bpmn:callActivity id="x" calledElement="q">{}</bpmn:callActivity>'


@pytest.mark.parametrize(
    ("node", "differs"),
    [
        (f'<bpmn:userTask id="x" c:assignee="b" c:candidateGroups="a">{PEOPLE}</bpmn:userTask>', True),
        (f'<bpmn:task id="x">{repeated(OURS + "<bpmn:loopDataInputRef>b</bpmn:loopDataInputRef>")}</bpmn:task>', True),
        (f'<bpmn:task id="x">{repeated(OURS + "<bpmn:loopDataInputRef>a</bpmn:loopDataInputRef>")}</bpmn:task>', False),
        (CALL.format(ext('<zeebe:calledElement processId="q"/><c:in variables="all"/>')), False),
        (
            CALL.format(
                ext('<zeebe:calledElement processId="q" propagateAllChildVariables="false"/><c:out variables="all"/>')
            ),
            True,
        ),
    ],
)
def test_only_a_true_difference_between_two_engines_is_told(play: Play, node: str, differs: bool) -> None:
    assert ("said_otherwise" in warned(play(around(node, CHILD), {"a": []}))) == differs


def test_a_process_that_runs_and_is_missing_in_the_drawing_is_told(play: Play) -> None:
    pool = '<bpmn:collaboration id="co"><bpmn:participant id="pool" processRef="p"/></bpmn:collaboration>'
    drawn = b"""<BPMNDiagram xmlns="http://www.omg.org/spec/BPMN/20100524/DI"><BPMNPlane bpmnElement="co">
    <BPMNShape bpmnElement="pool"/></BPMNPlane></BPMNDiagram></bpmn:definitions>"""

    assert warned(play(around('<bpmn:task id="x"/>', pool).replace(b"</bpmn:definitions>", drawn))) == {"not_drawn"}


@pytest.mark.parametrize(
    "mapped", ["", '<zeebe:ioMapping><zeebe:output source="=1" target="other"/></zeebe:ioMapping>']
)
@pytest.mark.parametrize("hands_on", ["true", "false"])
def test_a_repeated_call_collects_and_counts_whatever_it_hands_on(play: Play, mapped: str, hands_on: str) -> None:
    items = '<zeebe:loopCharacteristics inputCollection="=[1,2,3]" inputElement="i" outputCollection="all" outputElement="=r"/>'
    until = "<bpmn:completionCondition>=numberOfCompletedInstances = 2</bpmn:completionCondition>"
    call = ext(f'<zeebe:calledElement processId="q" propagateAllChildVariables="{hands_on}"/>{mapped}')
    loop = repeated(ext(items) + until, 'isSequential="true"')

    data = around(f'<bpmn:callActivity id="x">{call}{loop}</bpmn:callActivity>', CHILD)
    run = play(data, answers={"inner": lambda seen: {"r": seen["i"] * 10}})

    assert run.variables == {"all": [10, 20, None]} | ({"other": 1} if mapped else {})


def test_days_between_a_start_and_an_end_are_those_of_their_zone(play: Play) -> None:
    cycle = "<bpmn:timeCycle>R3/2027-03-26T09:00:00@Europe/Berlin/2027-03-27T09:00:00@Europe/Berlin</bpmn:timeCycle>"
    event = f'<bpmn:boundaryEvent id="b" attachedToRef="x" cancelActivity="false"><bpmn:timerEventDefinition>{cycle}'
    node = f'<bpmn:userTask id="x"/>{event}</bpmn:timerEventDefinition></bpmn:boundaryEvent>'
    run = play(around(node), now=dt.datetime(2027, 3, 1, tzinfo=dt.UTC))

    fired = []
    while due := run.engine.earliest_due():
        fired.append((due.day, due.hour))
        run.until(due)

    assert fired == [(26, 8), (27, 8), (28, 7)]
