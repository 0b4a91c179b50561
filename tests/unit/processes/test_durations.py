"""The server and the diagram editor read the same durations, in either language."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest

from saanphaen.web.core.task_forms.numbers import normalize_numbers
from saanphaen.web.frontend.build import find_node
from saanphaen.workflows.core.calendar.durations import CALENDAR, UNITS, WORKING, Duration, read_duration

CASES = {
    Duration(5): ["5", " ๕ ", "5 days", "5วัน", "5.0", "+5 d"],
    Duration(5, WORKING): [
        "5 working days",
        "๕ วันทำการ",
        "5วัน\u200bท\u0e4d\u0e32การ",
        "5 Business Days",
        "5 working-days",
    ],
    Duration(-5, WORKING): ["−5 วันทำการ", "- 5 workdays"],
    Duration(17, CALENDAR): ["17 calendar days", "17 วันตามปฏิทิน", "2 weeks 3 days", "๒ สัปดาห์ ๓ วัน", "P17D", "p2w3d"],
    Duration(60, CALENDAR): ["2 months", "๒ เดือน", "P2M"],
    Duration(1095, CALENDAR): ["3 ปี", "P3Y", "1,095 วันปฏิทิน"],
    None: [
        "",
        "P",
        "days",
        "PT5M",
        "5 hours",
        "5 s",
        "1.5 weeks",
        "1.05",
        "1,5",
        "5-7 days",
        "5 days 7 days",
        "5 7",
        "5-",
        "1 week 2 working days",
        "2 working weeks",
        "1 เดือนครึ่ง",
        "5 constructor",
        "²",
        "9" * 5000,
    ],
}


@pytest.mark.parametrize("expected", CASES, ids=str)
def test_a_duration_is_read_with_its_kind_of_days(expected: Duration | None) -> None:
    assert {text: read_duration(text) for text in CASES[expected]} == dict.fromkeys(CASES[expected], expected)


def test_the_editor_reads_what_the_server_reads() -> None:
    module = (Path(__file__).parents[3] / "web/frontend/src/modeler/durations.js").as_uri()
    texts = [text for texts in CASES.values() for text in texts] + [f"3 {unit}" for unit in UNITS]
    script = f"""import {{ readDuration }} from "{module}";
        console.log(JSON.stringify({json.dumps(texts)}.map((text) => readDuration(text, {json.dumps(UNITS)}))));"""

    output = subprocess.check_output([find_node()[0], "--input-type=module"], input=script, text=True)

    assert [one and Duration(**one) for one in json.loads(output)] == [read_duration(text) for text in texts]


def test_a_range_loses_only_the_unit_that_its_field_counts() -> None:
    assert normalize_numbers("5 วันทำการ–10 working days", "วันทำการ") == "5–10"
    assert normalize_numbers("> 10 วันทำการ", "วัน") == "> 10 วันทำการ"
    assert normalize_numbers("1–2 weeks", "days") == "1–2 weeks"
