"""Each validation rule, when violated, is reported with its name and element."""

from __future__ import annotations

import pytest

from saanphaen.engine.bpmn.rules import READER_RULES
from saanphaen.engine.decisions import DECISION_RULES
from saanphaen.engine.problems import Severity
from saanphaen.engine.validation import GATE_RULES, Known, validate
from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.support.processes.invalid_diagrams import CASES, E, S, boundary, catch, ext, mid, settings, starting, timer

ELSEWHERE = {
    # whole bundles: test_gate.py
    "no_process_file",
    "too_many_files",
    "too_many_problems",
    "too_many_warnings",
    "duplicate_process",
    "form_json",
    "duplicate_form",
    "decision_twice",
    # files that cannot be opened: tests/web/cli/processes/test_validate.py
    "file_missing",
    # what only a deployment can find: tests/integration/engine/deployment/test_deployments.py
    "start_event_value",
    # correlation keys: tests/integration/engine/bpmn/test_correlation_keys.py
    "starts_of_one_run",
    # proposals only: tests/integration/engine/deployment/test_stuck_versions.py
    "decision_breaks_process",
    "stuck_in_other_process",
    # needs `Ports.decision_owners`: tests/web/budget/test_action_rules.py
    "decision_without_process",
}


@pytest.mark.parametrize(("rule", "element_id", "data"), CASES, ids=[f"{n}-{case[0]}" for n, case in enumerate(CASES)])
def test_validation_names_rule_and_element(rule: str, element_id: str | None, data: bytes):
    result = validate({"a.bpmn": data}, known=Known(processes=frozenset({"known"}), decisions=frozenset({"known"})))

    found = [problem for problem in result.problems if problem.rule == rule]
    assert [problem.element_id for problem in found] == [element_id], result.problems
    case = rule, str(found[0].facts.get("what", found[0].facts.get("count")))
    only_warns = case in {
        ("compensation_target", "has no compensation boundary event"),
        ("compensation_handler", "nothing"),
        ("event_sub_process_start", "2"),
    }
    assert found[0].severity is (Severity.WARNING if only_warns else GATE_RULES[rule].severity)
    assert found[0].file == "a.bpmn"
    assert result.deployable == (not any(p.severity is Severity.ERROR for p in result.problems))


def test_no_rule_is_left_without_a_case():
    from saanphaen.engine.validation.whitelist import MARKERS, REJECTION_BY_EVENT_POSITION, REJECTION_BY_KIND

    rows = {
        rule.code
        for rule in (
            *REJECTION_BY_EVENT_POSITION.values(),
            *REJECTION_BY_KIND.values(),
            *(marker.rule for marker in MARKERS),
        )
        if rule is not None
    }
    reader = {
        rule.code for rule in (*READER_RULES, *DECISION_RULES)
    }  # tests/unit/engine/bpmn, tests/unit/engine/decisions

    assert set(GATE_RULES) == {case[0] for case in CASES} | rows | reader | ELSEWHERE


GOOD_TIMERS = [
    ("timeDuration", "P5D"),
    ("timeDuration", "P1Y2M3W4DT5H6M7.5S"),
    ("timeDuration", "PT0S"),
    ("timeDate", "2026-10-01T09:00:00+07:00"),
    ("timeDate", "2026-10-01T02:00:00Z"),
    ("timeDuration", "2026-10-01T02:00Z/15:30"),
    ("timeDate", "2026-10-01T09:00:00+07:00[Asia/Bangkok]"),
    ("timeDate", "=due"),
]
BAD_TIMERS = [
    ("timeDuration", "P"),
    ("timeDuration", "PT"),
    ("timeDuration", "P5DT"),
    ("timeDuration", "-P5D"),
    ("timeDuration", "P1.5D"),
    ("timeDuration", "P9999Y"),
    ("timeDuration", "PT999999999H"),
    ("timeDuration", "P" + "1" * 5_000 + "D"),
    ("timeDate", "2026-10"),
    ("timeDate", "2026-10-01T09:00:00[Asia/Bangkok"),
    ("timeDate", "2026-13-01T09:00:00+07:00"),
    ("timeDate", "1 ต.ค. 2569"),
]


@pytest.mark.parametrize(("kind", "text"), GOOD_TIMERS)
def test_timer_texts_that_are_read(kind: str, text: str):
    assert not validate({"a.bpmn": catch(timer(kind, text))}).problems


@pytest.mark.parametrize(("kind", "text"), BAD_TIMERS)
def test_timer_texts_that_are_refused(kind: str, text: str):
    assert [p.rule for p in validate({"a.bpmn": catch(timer(kind, text))}).problems] == ["timer_syntax"]


@pytest.mark.parametrize(
    ("text", "rule"),
    [
        ("R/PT1H", None),
        ("R3/P1D", None),
        ("R3/2026-10-01T09:00:00+07:00/P1D", None),
        ("R3/2026-10-01T09:00/P1D", "timer_without_zone"),
        ("R3/P1D/2026-10-01T09:00:00+07:00", None),
        ("R/2026-10-01T09:00:00Z/2026-10-02T09:00:00+07:00[Asia/Bangkok]", None),
        ("R/2026-10-01T09:00:00Z/2026-10-02T09:00:00", None),
        ("R/2026-10-01T09:00Z/15:30", None),
        ("R/2026-10-01/05", "timer_without_zone"),
        ("R/2026-10-02T09:00:00Z/2026-10-01T09:00:00Z", "timer_syntax"),
        ("R/PT0S/2026-10-01T09:00:00Z", "timer_syntax"),
        ("R/2027-01-15T16:30:00+07/P1D", None),
        ("R/2027-01-15T16:30:00+07[Asia/Bangkok]/17:30:00", None),
        ("R/2027-01-15T16:30:00/02-15", "timer_syntax"),
        ("R/2027-01-15T16:30:00[Asia/Bankok]/P1D", "timer_unknown_zone"),
        ("R/P1D/2027-01-15T16:30:00@Asia/Bankok", "timer_unknown_zone"),
        ("=period", None),
        ("R0/PT1H", "timer_syntax"),
        ("R/PT0S", "timer_syntax"),
        ("R/P1D/P1D", "timer_syntax"),
        ("PT1H", "timer_syntax"),
        ("@daily", None),
        ("0 0 9 * * MON-FRI", None),
        ("0 0 0 30 2 *", "timer_cron"),
        ("@never", "timer_cron"),
        ("*/5 * * * *", "timer_cron"),
        ("A" * 199 + "!", "timer_syntax"),
    ],
)
def test_cycles(text: str, rule: str | None):
    assert [p.rule for p in validate({"a.bpmn": starting(timer("timeCycle", text))}).problems] == (
        [rule] if rule else []
    )


@pytest.mark.parametrize(
    ("target", "is_name"),
    [
        ("ลำดับ", True),
        ("แผน.ผู้รับผิดชอบ", True),
        ("len", True),
        ("typename", True),
        ("a b", True),
        ("_x1", True),
        ("instance", True),
    ]
    + [(name, False) for name in ("", "a.", "null", "a+b", "=a", "a[1]", "1a")],
)
def test_names_that_variables_can_have(target: str, is_name: bool):
    data = settings("userTask", f'<zeebe:ioMapping><zeebe:output source="=1" target="{target}"/></zeebe:ioMapping>')

    assert [p.rule for p in validate({"a.bpmn": data}).problems] == ([] if is_name else ["mapping_target"])


def test_an_error_that_somebody_around_or_a_caller_may_catch_is_no_concern():
    inner = '<bpmn:startEvent id="i"/><bpmn:endEvent id="y"><bpmn:errorEventDefinition errorRef="E"/></bpmn:endEvent>'
    sub = f'<bpmn:subProcess id="x">{inner}{line("i", "y")}</bpmn:subProcess>'
    caught = mid(sub + boundary('<bpmn:errorEventDefinition errorRef="E"/>', "b", host="x") + line("b", "e"))
    called = ext('<zeebe:calledElement processId="p"/>')
    caller = bpmn_file(
        f'{S}<bpmn:callActivity id="x">{called}</bpmn:callActivity>{E}' + line("s", "x", "e"), process_id="caller"
    )

    assert not validate({"a.bpmn": caught}).problems
    assert not validate({"a.bpmn": mid(sub), "b.bpmn": caller}).problems


@pytest.mark.parametrize("text", ["2027-01-15T16:30:00+07", "2027-01-15T16:30-03", "2027-01-15 16:30+07:00"])
def test_every_offset_that_is_honoured_is_a_zone(text: str):
    assert validate({"a.bpmn": catch(timer("timeDate", text))}).problems == ()


def test_a_mistyped_zone_is_named():
    (found,) = validate({"a.bpmn": catch(timer("timeDate", "2027-01-15T16:30:00+07:00[Asia/Bankok]"))}).problems
    assert found.message == "Expected a time zone that exists, but there is none called `Asia/Bankok`."
