"""Decision table cells convert between user input and FEEL without loss."""

from __future__ import annotations

import pytest

from saanphaen.engine import GridColumn
from saanphaen.web.core.task_forms.numbers import unit_from_label
from saanphaen.web.processes.text.tables.cells import (
    cell_to_feel,
    describe_cells,
    format_cell,
    parse_test_value,
    usable_choice_labels,
)

OUTCOMES = usable_choice_labels(
    [("approve", "เห็นชอบ"), ("return", "ส่งกลับ"), ("both", "ก, ข"), ("x", "ซ้ำ"), ("y", "ซ้ำ")]
)


@pytest.mark.parametrize(
    ("kind", "typed", "feel"),
    [
        ("string", "เห็นชอบ, เลื่อน", '"approve", "เลื่อน"'),
        ("string", "≠ a, ส่งกลับ", 'not("a", "return")'),
        ("number", "= < limit", "< limit"),
        ("number", "≠ 5, 7–9", "not(5, [7..9])"),
        ("string", "", ""),
        ("number", "5–10", "[5..10]"),
        ("number", "≥ 1000000", ">= 1000000"),
        ("number", "> 5 and ≤ 10", "(5..10]"),
        ("number", "-10–-5", "[-10..-5]"),
        ("number", "=a + 1", "a + 1"),
        ("number", "มาก", '"มาก"'),
        ("date", "≥ 1/10/2570", '>= date("2027-10-01")'),
        ("date", "1/10/2570–30/9/2571", '[date("2027-10-01")..date("2028-09-30")]'),
        ("date", "31/2/2570", '"31/2/2570"'),
        ("boolean", "yes", "true"),
        ("boolean", "อาจจะ", '"อาจจะ"'),
        ("context", "x.y = 1", "x.y = 1"),
    ],
)
def test_a_test_is_written_as_feel_and_shown_as_it_was_typed(kind: str, typed: str, feel: str) -> None:
    assert cell_to_feel(typed, kind, is_test=True, labels=OUTCOMES) == feel
    assert format_cell(feel, kind, is_test=True, labels=OUTCOMES) == typed


@pytest.mark.parametrize(
    ("kind", "typed", "feel"),
    [
        ("number", "1,250,000", "1250000"),
        ("number", "๕ - ๑๐", "[5..10]"),
        ("number", "1,2", "1, 2"),
        ("number", "= 500,000", "500000"),
        ("number", "=< 1,000,000", "<= 1000000"),
        ("number", "=> 1000000", ">= 1000000"),
        ("number", "=> limit", ">= limit"),
        ("number", "between 1 and 5 million", "[1000000..5000000]"),
        ("number", "under 5 or more than 10", "< 5, > 10"),
        ("number", "5 < x <= 10", "(5..10]"),
        ("number", "=[5..10), 12", "[5..10), 12"),
        ("number", "500,000.- - 600,000.-", "[500000..600000]"),
        ("number", "10–5", '"10–5"'),
        ("number", "500, 000", '"500, 000"'),
        ("number", "> 1,5", '"> 1,5"'),
        ("number", "not 5 or over 10", '"not 5 or over 10"'),
        ("date", "before October 1, 2027", '< date("2027-10-01")'),
        ("date", "2027-10-01 - 2027-10-05", '[date("2027-10-01")..date("2027-10-05")]'),
        ("boolean", "= Yes", "true"),
        ("string", "= เห็นชอบ", '"approve"'),
        ("string", "เห็นชอบ หรือ ส่งกลับ", '"approve", "return"'),
        ("string", "ไม่ใช่ เห็นชอบ", 'not("approve")'),
        ("string", "not known", '"not known"'),
        ("string", "=name", "name"),
        ("date", "≥ 1/10/70", '>= date("2027-10-01")'),
        ("number", "is more than 30", "> 30"),
        ("date", "ตั้งแต่วันที่ ๑/๑๐/๒๕๗๐ เป็นต้นไป", '>= date("2027-10-01")'),
        ("", "เกิน 500,000", "> 500000"),
        ("", "a + 1", "a + 1"),
        ("string", "-", ""),
        ("string", '"a,b"', '"a,b"'),
        ("string", "approve", '"approve"'),
    ],
)
def test_what_is_typed_from_habit_is_understood(kind: str, typed: str, feel: str) -> None:
    assert cell_to_feel(typed, kind, is_test=True, labels=OUTCOMES) == feel


def test_words_that_mean_two_values_or_hold_a_comma_stand_for_none() -> None:
    assert OUTCOMES == {"approve": "เห็นชอบ", "return": "ส่งกลับ"}


@pytest.mark.parametrize("text", ['"a, b"', '"=x"', '"-"', '""', '" a"', '"say \\"x\\""', '"a" + name', "name", "null"])
@pytest.mark.parametrize("kind", ["string", "number", "boolean"])
def test_a_result_comes_back_as_it_was(text: str, kind: str) -> None:
    assert cell_to_feel(format_cell(text, kind, is_test=False), kind, is_test=False) == text


def test_what_is_entered_for_a_try_has_the_type_of_its_column() -> None:
    entered = [("1,250", "number"), ("๕", ""), ("เมือง", ""), ("yes", "boolean"), ("1/10/2570", "date"), ("", "number")]

    values = [parse_test_value(text, kind, lambda feel: feel) for text, kind in entered]

    assert [str(value) for value in values] == ["1250", "5", "เมือง", "True", "2027-10-01", "None"]
    assert parse_test_value("=[1]", "number", lambda feel: f"FEEL {feel}") == "FEEL [1]"
    assert parse_test_value("ส่งกลับ", "string", str, OUTCOMES) == "return"


@pytest.mark.parametrize(
    ("heading", "typed", "feel"),
    [
        ("x", "is more than ๕๐ ล้านบาท", "> 50000000"),
        ("วงเงินโครงการ", "≥ 1.5ล้าน", ">= 1500000"),
        ("x", "2 ล้าน 5 แสน บาท", "2500000"),
        ("x", "3 พันล้าน, 4 หมื่น, 1,250 บาท", "3000000000, 40000, 1250"),
        ("x", "50–100 ล้านบาท", "[50000000..100000000]"),
        ("x", "500,000–2 ล้าน", "[500000..2000000]"),
        ("งบ (ล้านบาท)", "> 50 ล้านบาท", "> 50"),
        ("งบ (ล้านบาท)", "< 5 แสนบาท", "< 0.5"),
        ("x", "เกิน 500,000", "> 500000"),
        ("x", "ไม่เกิน๕๐๐,๐๐๐บาท", "<= 500000"),
        ("x", "ตั้งแต่ 500,001 ถึง 2,000,000 บาท", "[500001..2000000]"),
        ("x", "5 ถึง 10 ล้านบาท", "[5000000..10000000]"),
        ("x", "เกิน 500,000 บาท แต่ไม่เกิน 2 ล้านบาท", "(500000..2000000]"),
        ("x", "ตั้งแต่ 5 แสนบาทขึ้นไป แต่ไม่ถึง 1 ล้าน", "[500000..1000000)"),
        ("x", "ระหว่าง 5 และ 10", "[5..10]"),
        ("x", "ต่ำกว่า 5 หรือมากกว่าหรือเท่ากับ 10", "< 5, >= 10"),
        ("จำนวนวัน", "๓๐ วันขึ้นไป", ">= 30"),
        ("x", "5 และ 10", '"5 และ 10"'),
        ("x", "ไม่เกิน 5 ขึ้นไป", '"ไม่เกิน 5 ขึ้นไป"'),
        ("x", "เกิน 5 แต่เกิน 10", '"เกิน 5 แต่เกิน 10"'),
        ("x", "ราว 500", '"ราว 500"'),
        ("x", "1 ล้าน 5", '"1 ล้าน 5"'),
        ("x", "5 แสน 2 ล้าน", '"5 แสน 2 ล้าน"'),
        ("จำนวนวัน", "5 บาท", '"5 บาท"'),
    ],
)
def test_amounts_are_read_as_budgets_are_written_and_never_guessed(heading: str, typed: str, feel: str) -> None:
    assert cell_to_feel(typed, "number", is_test=True, unit=unit_from_label(heading)) == feel


def test_amounts_are_told_with_commas_and_years_without() -> None:
    told = describe_cells([GridColumn(type="number")] * 3, ["> 50000000", "2571", "[0.123456..20000]"], {})

    assert told == ["> 50,000,000", "2571", "0.123456–20,000"]


@pytest.mark.parametrize(
    ("typed", "written"),
    [
        ("ไม่เกิน 10 ล้านบาท", "<= 1000000000"),
        ("5–10 ล้านบาท", "[500000000..1000000000]"),
        ("> 1,500.50 บาท", "> 150050"),
        ("> 150050", "> 150050"),
        ("> 150050 สตางค์", "> 150050"),
        ("> 10 ล้าน", '"> 10 ล้าน"'),  # baht or satang is not guessed
    ],
)
def test_baht_are_converted_for_a_column_in_satang(typed, written):
    assert cell_to_feel(typed, "number", is_test=True, unit=unit_from_label("เงินที่โอน (สตางค์)")) == written
