"""Task forms made in a test of a few fields, and answers as a browser sends them."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Mapping
from typing import Any
from urllib.parse import quote

from saanphaen.web.core.task_forms import Option, TaskForm, parse_form

TODAY = dt.date(2026, 11, 24)
NOON = dt.datetime(2026, 11, 24, 5, tzinfo=dt.UTC)


def evaluate(text: str, scope: Mapping[str, object]) -> object:
    """Enough of an expression language for these tests: `name = "text"` and a bare name."""
    left, _, right = text.partition("=")
    value = scope.get(left.strip())
    return value == json.loads(right) if right else value


def form(*components: Mapping[str, Any], **more: Any) -> TaskForm:
    schema = parse_form(json.dumps({"id": "f", "components": list(components), **more}))
    return TaskForm(schema, evaluate=evaluate, today=TODAY, references=lambda kind: (Option(f"{kind} 1", "r1"),))


def typed(**values: str | list[str]) -> dict[str, list[str]]:
    return {f"v:{quote(key, safe=':')}": [value] if isinstance(value, str) else value for key, value in values.items()}


TEXT = {"type": "textfield", "key": "title", "label": "Title"}
BUDGET = {"type": "number", "key": "budget", "label": "Budget", "decimalDigits": 2, "validate": {"min": 0}}
DATE = {"type": "datetime", "subtype": "date", "key": "meeting", "dateLabel": "Meeting"}
OUTCOME = {
    "type": "radio",
    "key": "outcome",
    "label": "Decision",
    "values": [{"label": "เห็นชอบ", "value": "approve"}, {"label": "ส่งกลับแก้ไข", "value": "return"}],
    "saanphaen": {"role": "outcome", "reason": "comment", "reasonRequiredFor": ["return"]},
}


def date_fields(key: str, day: dt.date, *, prefix: str = "v:") -> dict[str, str]:
    parts = {"day": day.day, "month": day.month, "year": day.year + 543}
    return {f"{prefix}{key}:{part}": str(number) for part, number in parts.items()}
