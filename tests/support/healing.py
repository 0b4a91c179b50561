"""An example of each finding for the test of remedies, and what somebody answers where the remedy asks."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from engine import with_layout
from tests.support.broken_rules import CASES, catch, node, settings, timer

BESIDE = {"f.form": b'{"id": "f", "type": "default", "components": []}'}
FORM = '<zeebe:formDefinition formId="f"/>'


def _for(groups: str) -> str:
    return f'<zeebe:assignmentDefinition candidateGroups="{groups}"/>'


WHOLE = _for("governor@TH-52") + FORM
OF_THE_DOMAIN: list[tuple[str, str | None, bytes]] = [
    ("unknown_role", "x", settings("userTask", _for("king@TH") + FORM)),
    ("unknown_office", "x", settings("userTask", _for("governor@TH-XX") + FORM)),
    ("nobody_may_take_it", "x", settings("userTask", FORM)),
    ("task_without_form", "x", settings("userTask", _for("governor@TH-52"))),
    ("step_of_nobody", "x", node("task")),
    ("unknown_handler", "x", settings("serviceTask", '<zeebe:taskDefinition type="other"/>')),
    ("unknown_due_step", "x", settings("userTask", WHOLE + '<zeebe:taskSchedule dueDate="cycle:other"/>')),
    ("buddhist_year", "x", catch(timer("timeDate", "2570-01-01T00:00:00+07:00"))),
]
ANSWERS: dict[str, list[Any]] = {
    "multiple_event": ["replace-with-timer-intermediate-catch"],
    "cancel_outside": ["replace-with-none-end"],
    "step_of_nobody": ["replace-with-manual-task"],
    "case_missing": ["default"], "default_missing": ["default"], "condition_missing": ["default"],
    "call_recursion": [None],
    "link_name_missing": ["l"], "link_dangling": ["l"], "link_doubled": ["m"],
    "message_name_missing": ["m"], "start_name_not_literal": ["m"], "signal_missing": ["s"],
    "code_missing": ["E9"], "code_not_literal": ["E9"],
    "timer_syntax": ["P5D"], "timer_without_zone": ["2026-10-01T09:00:00+07:00"], "timer_cron": ["0 0 9 * * MON-FRI"],
    "buddhist_year": ["2027-01-01T00:00:00+07:00"],
    "feel_function": ["=a"], "feel_syntax": ["=a"], "expression_expected": ["=a"], "expression_empty": ["=a"],
    "vendor_expression": ["a"], "expression_translated": ["a"], "foreign_language": ["=a"], "mapping_target": ["a"],
    "retries": ["๓"], "priority": ["๕๐"], "result_variable_missing": ["r"], "script_missing": ["=1"],
    "multi_instance_source": ["=a"], "multi_instance_pair": ["=a"],
}  # fmt: skip
"""By rule: what is put into the field that opens (None: another choice), `[field, value]`, or an entry of the menu."""


def examples() -> Iterator[tuple[str, str | None, bytes]]:
    """Yield rule, element, and a diagram that is drawn."""
    for rule, element_id, data in (*CASES, *OF_THE_DOMAIN):
        drawn = with_layout(data) if rule != "no_process" else data
        if b"nobody" in drawn:  # settings of another namespace, under a prefix that the editor needs for its own
            drawn = drawn.replace(b"zeebe:", b"other:").replace(b":zeebe=", b":other=")
        yield rule, element_id, drawn
