"""Irregular diagrams that run with a warning, and DMN names that look like paths."""

import datetime as dt
from contextlib import closing
from decimal import Decimal

import pytest

from saanphaen.engine import Limits, Rehearsal, decide, read_decisions
from tests.support.engine.bpmn_xml import bpmn_file, line

ENDS = '<bpmn:startEvent id="s"/><bpmn:endEvent id="e"/>'
SIGNALS = '<bpmn:signal id="one" name="one"/><bpmn:signal id="two" name="two"/>'
UNHANDLED = '<bpmn:boundaryEvent id="b" attachedToRef="x"><bpmn:compensateEventDefinition/></bpmn:boundaryEvent>'
TWICE = "<bpmn:multiInstanceLoopCharacteristics><bpmn:loopCardinality>2</bpmn:loopCardinality></bpmn:multiInstanceLoopCharacteristics>"


def play(body):
    return closing(Rehearsal({"a.bpmn": bpmn_file(ENDS + body, roots=SIGNALS)}).start())


@pytest.mark.parametrize(
    ("step", "rule"),
    [
        ('<bpmn:task id="x"/>' + UNHANDLED, "compensation_handler"),
        ('<bpmn:subProcess id="x"><bpmn:task id="y"/></bpmn:subProcess>' + UNHANDLED, "compensation_handler"),
        ('<bpmn:adHocSubProcess id="x"/>', "ad_hoc_empty"),
        (f'<bpmn:adHocSubProcess id="x">{TWICE}</bpmn:adHocSubProcess>', "ad_hoc_empty"),
        (
            '<bpmn:adHocSubProcess id="x"><bpmn:completionCondition>=false</bpmn:completionCondition></bpmn:adHocSubProcess>',
            "ad_hoc_empty",
        ),
    ],
)
@pytest.mark.parametrize("target", ["", 'activityRef="x"'])
def test_a_step_with_nothing_to_do_warns_and_completes(step, rule, target):
    undo = (
        f'<bpmn:intermediateThrowEvent id="u"><bpmn:compensateEventDefinition {target}/></bpmn:intermediateThrowEvent>'
    )
    with play(step + undo + line("s", "x", "u", "e")) as run:
        assert rule in {problem.rule for problem in run.deployment.warnings}
        assert (run.state, run.visited[-2:]) == ("completed", ["u", "e"])


@pytest.mark.parametrize(
    ("interrupting", "signals", "waiting"),
    [
        ("true true", "one two", "after_one"),
        ("true true", "two one", "after_two"),
        ("false false", "two one two", "after_one after_two after_two x"),
        ("true false", "two", "after_two x"),
        ("true false", "two one two", "after_one"),
        ("false true", "one two one", "after_two"),
    ],
)
def test_an_event_sub_process_runs_from_the_start_that_fires(interrupting, signals, waiting):
    starts = "".join(
        f'<bpmn:startEvent id="on_{name}" isInterrupting="{flag}"><bpmn:signalEventDefinition signalRef="{name}"/>'
        f'</bpmn:startEvent><bpmn:userTask id="after_{name}"/>' + line(f"on_{name}", f"after_{name}")
        for name, flag in zip(("one", "two"), interrupting.split(), strict=True)
    )
    handler = f'<bpmn:subProcess id="h" triggeredByEvent="true">{starts}</bpmn:subProcess>'
    with play('<bpmn:userTask id="x"/>' + handler + line("s", "x", "e")) as run:
        for name in signals.split():
            run.signal(name)

        assert "event_sub_process_start" in {problem.rule for problem in run.deployment.warnings}
        assert sorted(task.element_id for task in run.tasks) == waiting.split()
        for name in waiting.split():
            run.complete(name)
        assert run.state == "completed"


def feel(text):
    return f"<literalExpression><text>{text}</text></literalExpression>"


def table(output=""):
    return (
        f"<decisionTable><input><inputExpression><text>Plan.Years</text></inputExpression></input><output {output}/>"
        "<rule><inputEntry><text>5</text></inputEntry><outputEntry><text>Plan.Years + 1</text></outputEntry></rule></decisionTable>"
    )


def context(name, value, result):
    return f'<context><contextEntry><variable name="{name}"/>{value}</contextEntry><contextEntry>{result}</contextEntry></context>'


PARAMETER = '<formalParameter name="Plan.Years"/>'
ROWS = f'<relation><column name="Plan.Years"/><row>{feel("Plan.Years + 1")}</row></relation>'
LOGIC = {
    "invocation": f'<invocation>{feel("k")}<binding><parameter name="Plan.Years"/>{feel("Plan.Years")}</binding></invocation>',
    "positional": feel("k(Plan.Years)"),
    "named": feel("k(Plan.Years: Plan.Years)"),
    "function": context("f", f"<functionDefinition>{PARAMETER}{table()}</functionDefinition>", feel("f(Plan.Years)")),
    "entry": context("Plan.Years", feel("Plan.Years + 1"), feel("Plan.Years")),
    "operator": context("Plan.Years+1", feel("Plan.Years+1"), feel("Plan.Years+1")),
    "in a list": context("Plan.Years", feel("sum([Plan.Years, 1])"), feel("Plan.Years")),
    "in a filter": context("Plan.Years", feel("[5, 6][item > Plan.Years][1]"), feel("Plan.Years")),
    "null entry": context("Plan.Years", feel("null"), feel("if Plan.Years = null then 6 else 0")),
    "quoted": context("Plan.Years", feel("if `Plan.Years` = null then 6 else 0"), feel("Plan.Years")),
    "member": context("Plan.Years", feel("[{Plan: Plan}].Plan.Years[1] + 1"), feel("Plan.Years")),
    "keyword": context(
        "P",
        feel('{"Years in force": 6}'),
        context("P.Years in force", feel("P.Years in force"), feel("P.Years in force")),
    ),
    "precedence": context("Plan.Years-1", feel("Plan.Years-1 * -1"), feel("Plan.Years-1")),
    "field after a range": context("rows", ROWS, feel("rows[1 in (0..2] and Plan.Years = 6][1].Plan.Years")),
    "output": table('name="Plan.Years"'),
    "column": context("rows", ROWS, feel("rows[Plan.Years = 6][1].Plan.Years + Plan.Years - 5")),
    "iterator": context(
        "all",
        f'<for iteratorVariable="Plan.Years"><in>{feel("[Plan.Years + 1]")}</in><return>{feel("Plan.Years")}</return></for>',
        feel("all[1]"),
    ),
}


@pytest.mark.parametrize("logic", LOGIC)
def test_a_dotted_name_is_a_path_outside_its_scope(logic):
    xml = f"""<definitions xmlns="https://www.omg.org/spec/DMN/20230324/MODEL/" id="m" name="m" namespace="m">
    <decision id="d" name="d"><informationRequirement><requiredInput href="#i"/></informationRequirement>
    <knowledgeRequirement><requiredKnowledge href="#k"/></knowledgeRequirement>{LOGIC[logic]}</decision>
    <businessKnowledgeModel id="k" name="k"><encapsulatedLogic>{PARAMETER}{table()}</encapsulatedLogic></businessKnowledgeModel>
    <inputData id="i" name="Plan"/></definitions>"""
    read = read_decisions({"m.dmn": xml.encode()}, Limits())
    now = dt.datetime(2027, 1, 4, tzinfo=dt.UTC)

    outcome = decide(
        read.files["m.dmn"].elements[0], read.files.values(), {"Plan": {"Years": Decimal(5)}}, now=now, zone=dt.UTC
    )

    assert not read.problems
    assert outcome.value == 6
