"""An example diagram for each validation finding, and the input that its suggested fix asks for."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from html import escape
from typing import Any

from saanphaen.engine import with_layout
from tests.support.engine.bpmn_xml import FOR_CAMUNDA_8, bpmn_file, flow, line
from tests.support.processes.invalid_diagrams import (
    CASES,
    OTHER,
    ROOTS,
    XOR,
    E,
    S,
    boundary,
    catch,
    ext,
    links,
    message,
    mid,
    node,
    settings,
    timer,
)

DECISION = (
    '<definitions xmlns="https://www.omg.org/spec/DMN/20230324/MODEL/" id="file" name="file" namespace="urn:d">'
    '<decision id="d" name="d"><literalExpression><text>1</text></literalExpression></decision></definitions>'
)
TWO_OUTCOMES = (
    b'{"id": "g", "type": "default", "components": [{"type": "radio", "key": "outcome", "label": "o", "values": '
    b'[{"value": "approve", "label": "a"}, {"value": "return", "label": "r"}]}]}'
)
SUPPORTING_FILES = {
    "f.form": b'{"id": "f", "type": "default", "components": []}',
    "d.dmn": DECISION.encode(),
    "h.form": b'{"id": "h", "type": "default", "components": [{"type": "textfield", "key": "a", "label": "a"}]}',
    **{
        f"{form}.form": TWO_OUTCOMES.replace(b'"g"', f'"{form}"'.encode()).replace(b"return", second)
        for form, second in (("g-agreed", b"agree"), ("g-back", b"return"), ("g-down", b"reject"), ("g-own", b"own"))
    },
}
FORM = '<zeebe:formDefinition formId="f"/>'


def _assignment(groups: str) -> str:
    return f'<zeebe:assignmentDefinition candidateGroups="{groups}"/>'


def _task_with_form(form: str) -> bytes:
    return settings("userTask", _assignment("governor@TH-52") + FORM.replace('"f"', f'"{form}"'))


WHOLE = _assignment("governor@TH-52") + FORM
ASKS = ext(_assignment("governor@TH-52") + FORM.replace('"f"', '"h"'))
SIDE_BY_SIDE = '<bpmn:parallelGateway id="g"/>' + "".join(
    f'<bpmn:userTask id="{name}">{ASKS}</bpmn:userTask>' for name in "tx"
)
EACH = ext('<zeebe:loopCharacteristics inputCollection="=xs" inputElement="one"/>')
FOR_EACH = f"<bpmn:multiInstanceLoopCharacteristics>{EACH}</bpmn:multiInstanceLoopCharacteristics>"
SCREENED = ext('<zeebe:taskDefinition type="review.record_screening"/>')
RECORDS = ext(
    '<zeebe:taskDefinition type="review.record_screening"/>'
    '<zeebe:ioMapping><zeebe:input source="={outcome: outcome}" target="decision"/></zeebe:ioMapping>'
)
SCREENS = ext(_assignment("central_team@TH") + FORM.replace('"f"', '"g-own"'))
GIVER = WHOLE.replace('"f"', '"h"')
GIVES = b'<zeebe:ioMapping><zeebe:output source="=a + 1" target="total"/></zeebe:ioMapping>'
IN_FORCE = {
    "p.bpmn": bpmn_file(
        XOR.replace("Gateway ", 'Gateway default="x_b" ').replace(line("s", "x"), line("s", "y", "x"))
        + f'<bpmn:userTask id="y"><bpmn:extensionElements>{GIVER}{GIVES.decode()}</bpmn:extensionElements></bpmn:userTask>'
        + flow("x", "a", "=total = 1")
        + flow("x", "b")
        + line("a", "e")
        + line("b", "e")
    )
}
"""The version with which an example is compared."""
THREE_WAYS = bpmn_file(
    S
    + E
    + '<bpmn:exclusiveGateway id="g" default="g_t"/><bpmn:manualTask id="a"/><bpmn:manualTask id="b"/><bpmn:manualTask id="t"/>'
    + line("s", "g", "t", "e")
    + flow("g", "a", "=true")
    + flow("g", "b", "=false")
    + line("b", "t")
    + line("a", "t")
)
"""The version before a task was put on one of its three ways to a step."""
DOMAIN_CASES: list[tuple[str, str | None, bytes]] = [
    (
        "step_on_one_way",
        "x",
        THREE_WAYS.replace(
            line("a", "t").encode(),
            (f'<bpmn:userTask id="x">{ext(WHOLE)}</bpmn:userTask>' + line("a", "x", "t")).encode(),
        ),
    ),
    ("result_unknown", "e", bpmn_file(S + '<bpmn:endEvent id="e" saanphaen:result="accepted"/>' + line("s", "e"))),
    ("unknown_role", "x", settings("userTask", _assignment("king@TH") + FORM)),
    ("unknown_office", "x", settings("userTask", _assignment("governor@TH-XX") + FORM)),
    ("role_without_tasks", "x", settings("userTask", _assignment("auditor@TH") + FORM)),
    (
        "role_without_authority",
        "x",
        bpmn_file(
            S
            + E
            + f'<bpmn:userTask id="x">{ext(_assignment("nesdc@TH") + FORM)}</bpmn:userTask><bpmn:serviceTask id="y">{SCREENED}</bpmn:serviceTask>'
            + line("s", "x", "y", "e")
        ),
    ),
    ("role_not_there", "x", settings("userTask", _assignment("=&quot;agency@&quot; + unit") + FORM)),
    (
        "unit_fixed",
        "x",
        bpmn_file(
            S
            + E
            + f'<bpmn:userTask id="t">{ext(_assignment("=&quot;governor@&quot; + unit") + FORM)}</bpmn:userTask><bpmn:userTask id="x">{ext(WHOLE)}</bpmn:userTask>'
            + line("s", "t", "x", "e")
        ),
    ),
    ("result_shared", "x", bpmn_file(S + E + SIDE_BY_SIDE + line("s", "g", "t", "e") + line("g", "x", "e"))),
    (
        "answer_may_be_blank",
        "y",
        IN_FORCE["p.bpmn"].replace(GIVES, b"").replace(b"=total = 1", b"=string length(a) = 1 or a &gt; &quot;m&quot;"),
    ),
    ("answers_not_collected", "x", node("userTask", ASKS + FOR_EACH)),
    (
        "outcome_not_recordable",
        "x",
        bpmn_file(
            S
            + E
            + f'<bpmn:userTask id="x">{SCREENS}</bpmn:userTask><bpmn:serviceTask id="y">{RECORDS}</bpmn:serviceTask>'
            + line("s", "x", "y", "e")
        ),
    ),
    ("outcomes_alike", "x", _task_with_form("g-agreed")),
    ("outcome_without_way", "x", _task_with_form("g-back")),
    (
        "outcome_without_way",
        "x",
        _task_with_form("g-down").replace(
            line("x", "e").encode(), ('<bpmn:manualTask id="y"/>' + line("x", "y", "e")).encode()
        ),
    ),
    (
        "roles_alike",
        "x",
        settings("userTask", _assignment(escape('=if a = true then "nesdc@TH" else "nesdc@TH"')) + FORM),
    ),
    ("name_never_set", "x_a", IN_FORCE["p.bpmn"].replace(GIVES, b"")),
    ("unit_unknown", "x_a", IN_FORCE["p.bpmn"].replace(b"=total = 1", b"=unit = &quot;Nan&quot;")),
    ("field_unfillable", "x", _task_with_form("no-options")),
    ("result_gone", "x_a", IN_FORCE["p.bpmn"].replace(GIVES, b"")),
    ("answer_gone", "y", IN_FORCE["p.bpmn"].replace(GIVER.encode(), WHOLE.encode())),
    ("nobody_may_take_it", "x", settings("userTask", FORM)),
    (
        "answer_without_role",
        "x",
        settings(
            "userTask",
            _assignment(escape('=if a = true then "nesdc@TH" else if a = false then null else "nesdc@TH"')) + FORM,
        ),
    ),
    (
        "other_answer_without_role",
        "x",
        settings(
            "userTask",
            _assignment(escape('=if a = true then "nesdc@TH" else if a = false then "nesdc@TH" else null')) + FORM,
        ),
    ),
    ("task_without_form", "x", settings("userTask", _assignment("governor@TH-52"))),
    ("step_of_nobody", "x", node("task")),
    ("unknown_handler", "x", settings("serviceTask", '<zeebe:taskDefinition type="saanphaen.other"/>')),
    ("similar_job_type", "x", settings("serviceTask", '<zeebe:taskDefinition type="plan.opne"/>')),
    ("notice_incomplete", "x", settings("serviceTask", '<zeebe:taskDefinition type="saanphaen.notify"/>')),
    ("total_without_plan", "x", settings("serviceTask", '<zeebe:taskDefinition type="saanphaen.plan_facts"/>')),
    ("unknown_due_step", "x", settings("userTask", WHOLE + '<zeebe:taskSchedule dueDate="cycle:other"/>')),
    ("buddhist_year", "x", catch(timer("timeDate", "2570-01-01T00:00:00+07:00"))),
]
X = '<bpmn:task id="x"/>'
THROWS = (
    '<bpmn:subProcess id="y"><bpmn:startEvent id="ys"/><bpmn:endEvent id="x"><bpmn:errorEventDefinition errorRef="{}"/></bpmn:endEvent>'
    + line("ys", "x")
    + "</bpmn:subProcess>"
)
CAUGHT = boundary("<bpmn:errorEventDefinition/>", "b", host="y") + line("b", "e")
LANES = '<bpmn:laneSet id="ls"><bpmn:lane id="l1"><bpmn:flowNodeRef>x</bpmn:flowNodeRef></bpmn:lane><bpmn:lane id="l2"><bpmn:flowNodeRef>{}</bpmn:flowNodeRef></bpmn:lane></bpmn:laneSet>'
POOLS = '<bpmn:collaboration id="c"><bpmn:participant id="one" processRef="p"/><bpmn:participant id="two" processRef="q"/>{}</bpmn:collaboration><bpmn:process id="q" isExecutable="true">{}</bpmn:process><bpmn:process'
SECOND = '<bpmn:startEvent id="qs"/><bpmn:endEvent id="qe"/>' + line("qs", "qe")
BY_TWO = (
    f'<bpmn:startEvent id="s">{message("A")}</bpmn:startEvent><bpmn:startEvent id="x">{message("B")}</bpmn:startEvent>'
)
RETRIEVED = '<bpmn:correlationPropertyRetrievalExpression messageRef="{}"><bpmn:messagePath>number</bpmn:messagePath></bpmn:correlationPropertyRetrievalExpression>'
ONE_KEY = (
    f'<bpmn:message id="A" name="a"/><bpmn:message id="B" name="b"/><bpmn:correlationProperty id="n">{RETRIEVED.format("A")}{RETRIEVED.format("B")}</bpmn:correlationProperty>'
    '<bpmn:collaboration id="c"><bpmn:participant id="one" processRef="p"/><bpmn:correlationKey id="k" name="k"><bpmn:correlationPropertyRef>n</bpmn:correlationPropertyRef></bpmn:correlationKey></bpmn:collaboration>'
)


def _pools(between: str = "", second: str = SECOND) -> bytes:
    return mid(X).replace(b"<bpmn:process", POOLS.format(between, second).encode(), 1)


def _plain(data: bytes) -> bytes:
    """Return the file without its Camunda 8 markup."""
    for part in (FOR_CAMUNDA_8, ROOTS, 'xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"'):
        data = data.replace(part.encode(), b"")
    return data


REPLACEMENT_CASES: list[tuple[str, str | None, bytes]] = [
    ("bad_attribute", "x", node("task", attributes='startQuantity="0"')),
    (
        "bad_attribute",
        "x",
        node(
            "task",
            '<bpmn:standardLoopCharacteristics loopMaximum="0"><bpmn:loopCondition>=a</bpmn:loopCondition></bpmn:standardLoopCharacteristics>',
        ),
    ),
    ("pool_not_executed", "q", _pools(second="").replace(b'"q" isExecutable="true"', b'"q"')),
    ("pool_not_executed", "q", _pools().replace(b'"q" isExecutable="true"', b'"q"')),
    ("way_stops", "x", bpmn_file(S + X + E + line("s", "x") + line("s", "e"))),
    ("unreachable", "a", mid(X + '<bpmn:task id="a"/>' + line("a", "a") + line("a", "e"))),
    ("link_name_missing", "x", links(throw="x", catch="y").replace(b' name="l"', b"", 1)),
    ("link_dangling", "x", links(throw="x", catch="y").replace(b' name="l"', b' name="k"', 1)),
    ("code_missing", "x", bpmn_file(S + THROWS.format("D") + E + CAUGHT + line("s", "y", "e"), roots=ROOTS)),
]
"""Replacements for cases with a second fault that appears only after the first is fixed."""
ADDITIONAL_CASES: list[tuple[str, str | None, bytes]] = [
    ("no_start", "q", _pools(second="")),
    ("no_end", "p", bpmn_file(S + X + line("s", "x"))),
    ("error_uncaught", "x", bpmn_file(S + THROWS.format("E") + E + line("s", "y", "e"), roots=ROOTS)),
    (
        "sub_process_start",
        "y",
        node(
            "subProcess",
            f'<bpmn:startEvent id="y">{timer("timeDuration", "P1D")}</bpmn:startEvent><bpmn:endEvent id="z"/>'
            + line("y", "z"),
        ),
    ),
    ("event_position", "x", node("intermediateThrowEvent", timer("timeDuration", "P1D"))),
    (
        "error_non_interrupting",
        "b",
        mid(X + boundary("<bpmn:errorEventDefinition/>", "b", 'cancelActivity="false"', host="x") + line("b", "e")),
    ),
    ("name_too_long", "x", node("task", attributes=f'name="{"n" * 3000}"')),
    ("lane_reference", "l2", mid(LANES.format("gone") + X)),
    ("setting_without_effect", "x", mid('<bpmn:task id="x" c:jobPriority="5"/>', head=OTHER)),
    ("lane_twice", "l2", mid(LANES.format("x") + X)),
    ("flow_mismatch", "x", node("task", "<bpmn:incoming>x_e</bpmn:incoming>")),
    ("message_flow_inside", "mf", _pools('<bpmn:messageFlow id="mf" sourceRef="x" targetRef="one"/>')),
    ("message_flow_end", "mf", _pools('<bpmn:messageFlow id="mf" sourceRef="qs" targetRef="x"/>')),
    ("flow_between_pools", "qs_x", _pools(second=SECOND + line("qs", "x"))),
    (
        "default_with_condition",
        "x_b",
        bpmn_file(
            XOR.replace("Gateway ", 'Gateway default="x_b" ')
            + flow("x", "a", "=c")
            + flow("x", "b", "=d")
            + line("a", "e")
            + line("b", "e")
        ),
    ),
    ("duplicate_process", "twice", bpmn_file(S + E + line("s", "e"), process_id="twice")),
    ("duplicate_process", "twice", _pools().replace(b'"q"', b'"twice"')),
    (
        "assumed_condition",
        "x_a",
        _plain(bpmn_file(XOR + flow("x", "a") + flow("x", "b", "=d") + line("a", "e") + line("b", "e"))),
    ),
    (
        "assumed_executable",
        "p",
        _plain(mid('<bpmn:userTask id="x" f:assignee="a"/>', head='xmlns:f="http://flowable.org/bpmn"')).replace(
            b' isExecutable="true"', b""
        ),
    ),
    ("named_by_id", "x", _plain(node("serviceTask"))),
    ("starts_of_one_run", "x", bpmn_file(BY_TWO + E + line("s", "e") + line("x", "e"), roots=ONE_KEY)),
]
NO_OPTIONS = b'{"id": "no-options", "components": [{"type": "select", "key": "a", "validate": {"required": true}}]}'
OTHER_FILES = {
    "field_unfillable": {"no-options.form": NO_OPTIONS},
    "duplicate_process": {"0.bpmn": bpmn_file(S + E + line("s", "e"), process_id="twice")},
}
"""Further files of the deployment, by rule."""
SCRIPT = ["=1", ["resultVariable", "r"]]
ANSWERS: dict[str, Sequence[Any]] = {
    "step_of_nobody": ["replace-with-manual-task"],
    "outcome_not_recordable": ["g-back"],
    **dict.fromkeys(("work_missing", "named_by_id", "foreign_code", "unknown_handler"), ("external.archive",)),
    **dict.fromkeys(("similar_job_type", "total_without_plan"), ("external.archive",)),
    "call_recursion": [None],
    "name_too_long": ["n"],
    "role_without_authority": ["central_team"],
    **dict.fromkeys(("case_missing", "default_missing", "condition_missing", "assumed_condition"), ("default",)),
    "answer_gone": ["h"],
    "name_never_set": ["=true"],
    "unit_unknown": ["=true"],
    "field_unfillable": ["f"],
    "answer_may_be_blank": ["f"],
    "link_name_missing": ["l"],
    "link_dangling": ["l"],
    "start_key_unused": [""],
    "unit_fixed": [""],
    "message_name_missing": ["own", ["message-key", None]],
    "start_name_not_literal": ["own"],
    "signal_missing": ["s"],
    "code_missing": ["E9"],
    "code_not_literal": ["E9"],
    "timer_unknown_zone": ["2026-10-01T09:00:00+07:00"],
    "timer_syntax": ["P5D"],
    "timer_without_zone": ["2026-10-01T09:00:00+07:00"],
    "timer_cron": ["0 0 9 * * MON-FRI"],
    "buddhist_year": ["2027-01-01T00:00:00+07:00"],
    "timer_before_due": ["2027-03-30T00:00:00+07:00"],
    **dict.fromkeys(
        ("feel_function", "feel_syntax", "expression_expected", "expression_empty", "foreign_language", "result_gone"),
        ("=true",),
    ),
    "vendor_expression": ["a"],
    "expression_translated": ["a"],
    "mapping_target": ["a"],
    "retries": ["๓ ครั้ง"],
    "priority": [" ๕๐"],
    "result_variable_missing": ["r"],
    "decision_missing": [None, ["result", "r"]],
    "answers_not_collected": ["all", ["multiInstance-outputElement", "=a"]],
    "script_missing": SCRIPT,
    "foreign_script": SCRIPT,
    "multi_instance_source": ["=a"],
    "cardinality": ["=a"],
}
"""By rule: what is put into the field that opens (None: another choice), `[field, value]`, or an entry of the menu."""


def examples() -> Iterator[tuple[str, str | None, bytes]]:
    """Yield rule, element, and a diagram that is drawn."""
    replaced = {rule for rule, _element, _data in REPLACEMENT_CASES}
    for rule, element_id, data in (
        *(case for case in CASES if case[0] not in replaced),
        *REPLACEMENT_CASES,
        *ADDITIONAL_CASES,
        *DOMAIN_CASES,
    ):
        drawn = with_layout(data) if rule != "no_process" else data
        if b"nobody" in drawn:  # settings of another namespace, under a prefix that the editor needs for its own
            drawn = drawn.replace(b"zeebe:", b"other:").replace(b":zeebe=", b":other=")
        yield rule, element_id, drawn
