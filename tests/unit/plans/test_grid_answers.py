"""What people type into a grid, and how they change its workbook."""

import datetime as dt
from decimal import Decimal

import pytest

from saanphaen.workflows.core.spreadsheets import ExportSheet, as_csv, as_workbook
from saanphaen.workflows.plans.data_requests.answers import AnswerProblem, CellAnswer, read_answer
from saanphaen.workflows.plans.data_requests.errors import NotTheGrid
from saanphaen.workflows.plans.data_requests.workbook import read_workbook

TODAY = dt.date(2026, 3, 1)
HEAD = ["รหัส", "รายการ", "2567 [2024]", "2568 [2025]"]
RICE, FRUIT = ["S1", "ข้าว", -5, 0], ["S2", "ลำไย", "·", "คงเดิม"]
CELLS = {"S1:2024": "-5", "S1:2025": "0", "S2:2025": "คงเดิม"}


@pytest.mark.parametrize(
    ("typed", "stored"),
    [
        ("๑,๒๓๔.๕๐", "1234.5"),
        ("0", "0"),
        ("(12)", "-12"),
        ("1,200 ตัน", "1200"),
        ("Unchanged", "7;repeated"),
        ("เท่าเดิม", "7;repeated"),
        ("ไม่ได้เก็บข้อมูล", "not_collected"),
        ("-", "no_data"),
        ("15/4/2569", "expected 2026-04-15"),
        ("คาดว่าจะมี ๑๕ เม.ย. ๖๙", "expected 2026-04-15"),
        ("คาดว่าจะได้ภายในเมษายน 2569", "expected 2026-04-30"),
        ("expected on 31 December 2026", "expected 2026-12-31"),
    ],
)
def test_answers(typed, stored):
    answer = read_answer(typed, last=Decimal(7), today=TODAY, unit="ตัน")
    assert answer.text == stored
    assert CellAnswer.from_stored(stored) == answer


def test_a_percentage_is_no_answer_for_a_measure_in_tonnes():
    assert read_answer("12.5%", last=None, today=TODAY, unit="ร้อยละ").text == "12.5"
    assert not isinstance(read_answer("12.5%", last=None, today=TODAY, unit="ตัน"), CellAnswer)


@pytest.mark.parametrize(
    ("typed", "problem"),
    [
        *(
            (text, AnswerProblem.UNREADABLE)
            for text in ("1,5", "9" * 21, "NaN", "#REF!", "5 ล้านไร่", "10-20", "2570 (ประมาณ)")
        ),
        ("46500 (p)", AnswerProblem.UNREADABLE),
        ("1.2.70", AnswerProblem.UNREADABLE),
        ("คงเดิม", AnswerProblem.NO_LAST_VALUE),
        ("expected on 1 January 2020", AnswerProblem.DATE),
        ("คาดว่าจะมี", AnswerProblem.DATE),
    ],
)
def test_problems(typed, problem):
    assert read_answer(typed, last=None, today=TODAY) is problem


@pytest.mark.parametrize(
    ("typed", "unit", "number"),
    [
        ("13.2 ล้าน", "คน", "13200000"),
        ("๑๓.๒ล้านคน", "คน", "13200000"),
        ("13.2 ล้าน", "ล้านคน", "13.2"),
        ("5 แสนบาท", "ล้านบาท", "0.5"),
        ("2 พันล้าน", "ล้านบาท", "2000"),
        ("2 ล้าน", "1,000 บาท", None),
        ("2 พัน", "ร้อยละ", None),
    ],
)
def test_multipliers_are_converted_to_the_unit(typed, unit, number):
    expected = CellAnswer(Decimal(number)) if number else AnswerProblem.UNREADABLE
    assert read_answer(typed, last=None, today=TODAY, unit=unit) == expected


def xlsx(sheet):
    return as_workbook([sheet])


def load(rows, save=xlsx):
    return read_workbook(save(ExportSheet("ปี", rows[0], rows[1:])), CELLS, {"S1": "ข้าว", "S2": "ลำไย"})


@pytest.mark.parametrize("save", [xlsx, as_csv])
@pytest.mark.parametrize(
    "rows",
    [
        [HEAD, FRUIT, RICE],
        [FRUIT, RICE, HEAD],
        [["แบบรายงาน", "", "", ""], HEAD, RICE, [None] * 4, FRUIT, RICE],
        [["หมายเหตุ", *reversed(row)] for row in (HEAD, RICE, FRUIT)],
    ],
)
def test_sorting_and_inserting_change_nothing(rows, save):
    loaded = load(rows, save)
    assert (loaded.cells, loaded.skipped) == (CELLS, {})


def test_doubtful_cells_are_named_and_not_loaded():
    loaded = load([HEAD, RICE, ["S1", "ข้าว", 6, 0], ["S2", "ข้าว", None, 1], [None, "รวม", 9, None]])
    assert loaded.cells == {"S1:2025": "0"}
    assert loaded.skipped == {"conflict": ["C2", "C3"], "misplaced": ["D4"], "not_requested": ["C5"]}


def test_the_workbook_of_another_request_is_refused():
    with pytest.raises(NotTheGrid):
        load([HEAD, ["S7", "ขยะ", 1, 2]])
