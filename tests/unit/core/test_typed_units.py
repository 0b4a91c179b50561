"""A unit typed after a number is accepted if it is the field's unit, and reported otherwise."""

from __future__ import annotations

import pytest

from saanphaen.web.core.task_forms.numbers import mismatched_unit, normalize_numbers, unit_from_label


@pytest.mark.parametrize(
    ("label", "typed", "other"),
    [
        ("แจ้งซ้ำทุกกี่วันทำการ", "๗ วันทำการ", ""),
        ("แจ้งซ้ำทุกกี่วันทำการ", "๗ วัน", ""),
        ("แจ้งซ้ำทุกกี่วันทำการ", "7 วันปฏิทิน", "วันปฏิทิน"),
        ("รอกี่วัน", "7 วันตามปฏิทิน", ""),
        ("รอกี่วัน", "๗ วันทำการ", "วันทำการ"),
        ("รอกี่วัน", "7 เดือน", "เดือน"),
        ("กี่วันทำการ", "7 เดือน", "เดือน"),
        ("รอกี่วัน", "1 week", ""),
        ("รอกี่วัน", "7 ชั่วโมง", "ชั่วโมง"),
        ("กี่วันทำการ", "7 Business Days", ""),
        ("กี่วันทำการ", "P7D", "P7D"),
        ("Repeat every … working days", "๗ วันทำการ", ""),
        ("Working days from the due date", "1 week", "week"),
        ("Days after it", "๑ สัปดาห์", ""),
        ("Days after it", "7 working days", "working days"),
        ("ยาวได้ไม่เกินกี่ตัวอักษร", "๗ ตัวอักษร", ""),
        ("ทศนิยมไม่เกินกี่ตำแหน่ง", "7ตำแหน่ง", ""),
        ("แจ้งไม่เกินกี่ครั้ง", "7 วัน", "วัน"),
    ],
)
def test_a_unit_is_read_or_named(label: str, typed: str, other: str) -> None:
    unit = unit_from_label(label)

    assert (normalize_numbers(typed, unit) == "7", mismatched_unit(typed, unit)) == (not other, other)
