"""A list's reader takes one of two columns with the same heading, and the user can choose the other."""

import pytest

from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators


@pytest.mark.parametrize(
    ("read", "headings", "cells"),
    [
        (read_projects, "โครงการ,งบประมาณ 2571", "สร้างฝาย,500000"),
        (read_budget, "รายการ,งบประมาณ", "สร้างฝาย,500000"),
        (read_progress, "โครงการ,เบิกจ่าย", "สร้างฝาย,500000"),
        (read_staff, "ชื่อ-สกุล,ตำแหน่ง", "นายสมชาย ใจดี,นักวิชาการ"),
    ],
)
def test_one_of_two_equal_columns_is_read(read, headings, cells):
    content = f"{headings},หน่วยงาน,หน่วยงาน\n{cells},กองช่าง,กองคลัง\n".encode()

    for choices, office, left_out in (({}, "กองช่าง", "D"), ({"column:D": "unit"}, "กองคลัง", "C")):
        result = read(content, province="TH-52", choices=choices)

        assert [line.office if hasattr(line, "office") else line.unit for line in result.lines] == [office]
        assert [finding.column for finding in result.findings if finding.code == "column_unused"] == [left_out]


@pytest.mark.parametrize(
    ("read", "heading"), [(read_projects, "งบประมาณ 2571"), (read_budget, "งบประมาณ"), (read_progress, "เบิกจ่าย")]
)
@pytest.mark.parametrize("rows", ["สร้างฝาย,500000,700000", "สร้างฝาย,500000,\nขุดสระ,,700000"])
def test_two_equal_columns_of_money_are_a_question(read, heading, rows):
    result = read(f"โครงการ,{heading},{heading}\n{rows}\n".encode(), province="TH-52")

    assert "money_columns" in [question.choice.aspect for question in result.interpretation.questions]


def test_equal_measures_stay_apart_although_they_never_fill_the_same_row():
    result = read_indicators("อำเภอ,ปี,ผลผลิต (ตัน),ผลผลิต (ตัน)\nงาว,2566,5,\nงาว,2567,,70".encode(), province="TH-52")

    assert [line.values for line in result.lines] == [{2023: 5, 2024: None}, {2023: None, 2024: 70}]


@pytest.mark.parametrize(
    ("read", "text"),
    [
        (read_indicators, "ตัวชี้วัด,2566,2566,2567\nประชากร,700,,710\nโรงงาน,,20,21"),
        (read_budget, "ลำดับ,รายการ,รายการ,งบประมาณ\n1,สร้างฝาย,,500000\n2,,ขุดสระ,700000"),
    ],
)
def test_columns_that_are_read_as_one_are_reported(read, text):
    findings = read(text.encode(), province="TH-52").findings

    assert [finding.text for finding in findings if finding.code == "columns_combined"] == ["B1, C1"]
