"""The doubtful figures of an edited export, and sudden increases, are questions that an answer must settle."""

import io
from dataclasses import replace

import pytest
from openpyxl import load_workbook

from saanphaen.web.plans.projects.importing.exports import as_sheets
from saanphaen.web.plans.projects.importing.store import dump_list, load_list
from saanphaen.workflows.core.spreadsheets import as_workbook
from saanphaen.workflows.plans.content.imports.preview import propose_list_import
from saanphaen.workflows.plans.content.imports.reading import read_list
from saanphaen.workflows.plans.content.imports.workbook import build_rejected_row_sheets
from saanphaen.workflows.plans.content.objects.kinds import Activity
from saanphaen.workflows.plans.content.objects.tree import Content
from tests.support.imports.list_files import workbook, workbook_bytes
from tests.support.plans.content_files import AROUND, exported, lay
from tests.unit.plans.content.plans import FRAME

HEADINGS = ("ที่", "ชื่อโครงการ", "ปี 2571", "ปี 2572", "ปี 2573")
PLAN = lay(Content(FRAME, []), workbook(HEADINGS, (1, "สร้างฝาย", 500_000, 400_000, 450_000), (2, "ขุดสระ", 900))).after


@pytest.mark.parametrize(
    ("file", "causes"),
    [
        (exported(PLAN, ("B3", "ขุดสระใหญ่")), []),  # Its 900 baht were not edited.
        (exported(PLAN, ("I2", 600_000)), []),  # The total follows the years.
        (exported(PLAN, ("I2", 600_000), ("L2", 1_450_000)), []),
        (exported(PLAN, ("L2", 1_450_000)), ["sum_mismatch"]),
        (exported(PLAN, ("I2", 5)), ["tiny_amount"]),
        (exported(PLAN, ("I2", 5_000_000)), ["increase"]),
        (exported(PLAN, ("J2", 40_000)), ["jump"]),
        (exported(PLAN, ("J2", "=I2*2")), ["uncomputed"]),
        (workbook(HEADINGS, (1, "สร้างฝาย", 5_000_000, 4_000_000, 4_500_000)), ["increase"]),
    ],
    ids=lambda value: "-".join(value) if isinstance(value, list) else "",
)
def test_a_doubtful_figure_waits_for_its_answer(file, causes):
    listed = load_list(dump_list(read_list(file, FRAME)))
    questions = propose_list_import(PLAN, listed, AROUND).open_figure_questions
    assert [question.reason.removeprefix("doubt_") for question in questions] == causes

    answered = replace(listed, answers={question.choice.key: question.choice.value for question in questions})
    assert not propose_list_import(PLAN, answered, AROUND, without=[listed.lines[0].at]).has_open_question


@pytest.mark.parametrize("content", [Content(FRAME, []), PLAN], ids=["new project", "existing project"])
def test_a_rejected_row_comes_back_with_its_activities_under_a_corrected_name(content):
    rows = ((1, "โครงการผิด", 500_000, 400_000), ("1.1", "สำรวจ", 200_000), ("1.2", "ก่อสร้าง", 300_000, 400_000))
    (rejected,) = read_list(workbook(HEADINGS, *rows), FRAME).lines
    book = load_workbook(io.BytesIO(as_workbook(as_sheets(build_rejected_row_sheets([(rejected, "?")], heading="!")))))
    book["โครงการ"]["C2"] = "สร้างฝาย"

    after = lay(content, workbook_bytes(book)).after

    parent = next(item.uid for item in after.items.values() if item.body.name == "สร้างฝาย")
    assert [
        (item.body.name, sum(money.satang for money in item.body.money) // 100)
        for item in after.parts(parent, Activity)
    ] == [("สำรวจ", 200_000), ("ก่อสร้าง", 700_000)]
