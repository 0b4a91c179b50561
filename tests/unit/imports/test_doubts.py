"""Each cause that puts figures in doubt is one question, whose answer covers only the figures that it showed."""

from __future__ import annotations

import pytest

from saanphaen.web.cli.language import use_language
from saanphaen.web.core.text.imports.doubts import doubt_lines
from saanphaen.web.core.text.imports.interpretation_questions import QUESTIONS
from saanphaen.workflows.data.subscriptions.saved_choices import carries_over
from saanphaen.workflows.imports.readers.findings import AMOUNT_DOUBTS
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.readers.pipeline.doubts import correction_of
from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice
from tests.support.imports.list_files import workbook

YEARS = "ชื่อโครงการ|ปี 2571 (บาท)|ปี 2572 (บาท)|ปี 2573 (บาท)"
JUMPS = f"{YEARS};ฝาย|510000|5200000|530000;ถนน|71000|72000|73000;ตลาด|90000|910000|92000"
VISITORS = "อำเภอ|ปี|จำนวนผู้เข้าชม (คน)"
CAUSES = [
    (read_projects, JUMPS, "jump", [2, 4], "510,000 · 5,200,000 · 530,000"),
    (
        read_projects,
        "ชื่อโครงการ|ปี 2571 (บาท)|ปี 2572 (บาท)|รวม (บาท);ฝาย|100000|213400|131340;ถนน|15000|16000|31000;ตลาด|7000|5000|12000",
        "sum_mismatch",
        [2],
        "stated total 131,340 baht, sum of the years 313,400 baht",
    ),
    (read_projects, "ชื่อโครงการ|ปี 2571 (บาท);ฝาย|51000;ถนน|73000;ฝาย|52000", "duplicate", [2], "51,000 · 52,000"),
    (read_projects, "ชื่อโครงการ|ปี 2571 (บาท);ฝาย|51000;ถนน|73000;ตลาด|12", "tiny_amount", [4], "ตลาด: 12"),
    (read_projects, "ชื่อโครงการ|ปี 2571;ฝาย|510 บาท;ถนน|730 บาท", "small_amounts", [None], "ถนน: 730"),
    (read_projects, f"{YEARS};ฝาย|51000|52000|53000;ถนน|=1+1|7000|8000", "uncomputed", [3], "B3"),
    (
        read_budget,
        "รายการ|งบประมาณ (บาท);ฝาย|51000;รวมงานน้ำ|98000;ถนน|23000;ตลาด|7000",
        "possible_total",
        [3],
        "98,000",
    ),
    (read_progress, "ชื่อโครงการ|เบิกจ่าย (บาท);ฝาย|51000;ถนน|73000;ฝาย|52000", "duplicate", [2], "51,000 · 52,000"),
    (
        read_indicators,
        f"{VISITORS};งาว|2566|48,500;เถิน|2566|236.000;แม่ทะ|2566|92,300;ห้างฉัตร|2566|41,500",
        "odd_number",
        [3],
        "236.000",
    ),
    (read_indicators, f"{VISITORS};งาว|2566|485;เถิน|2566|236;แม่ทะ|2566|7;งาว|2566|923", "duplicate", [2], "485 · 923"),
    (
        read_indicators,
        "ประชากร (คน);อำเภอ|2565|2566;งาว|1200|1200;เถิน|1800|1800;รวม|3000|3007",
        "total_mismatch",
        [5],
        "stated total 3,007, sum of the rows 3,000",
    ),
]


def read(reader, table, choices=None):
    rows = [[int(cell) if cell.isdecimal() else cell for cell in row.split("|")] for row in table.split(";")]
    return reader(workbook(*rows), province="TH-52", choices=choices)


def questions(reader, table, choices=None):
    return read(reader, table, choices).interpretation.questions


def test_every_cause_has_its_wording():
    assert {f"doubt_{code}" for code in AMOUNT_DOUBTS} <= QUESTIONS.keys()


@pytest.mark.parametrize(("reader", "table", "cause", "rows", "figures"), CAUSES)
def test_a_cause_is_one_question_that_names_its_rows_and_figures(reader, table, cause, rows, figures):
    (question,) = questions(reader, table)

    assert question.reason == f"doubt_{cause}"
    assert [finding.at and finding.at.row for finding in question.findings] == rows
    with use_language("en"):
        assert figures in doubt_lines(question.findings)[0]
    (answer,) = question.choice.options
    assert answer == ("empty" if cause == "uncomputed" else "accept")
    answered = read(reader, table, {question.choice.key: answer})
    assert not answered.interpretation.questions
    assert "choice_unused" not in [finding.code for finding in answered.findings]
    assert not carries_over(question.choice.key, answer)


@pytest.mark.parametrize("changed", [JUMPS.replace("5200000", "52000000"), f"{JUMPS};สระ|30000|310000|32000"])
def test_an_answer_covers_no_other_figure_or_row(changed):
    (seen,) = questions(read_projects, JUMPS)

    (unseen,) = questions(read_projects, changed, {seen.choice.key: "accept"})

    assert unseen.reason == seen.reason


@pytest.mark.parametrize("key", ["doubt", "doubt:jump"])
def test_nobody_can_accept_doubts_in_advance(key):
    with pytest.raises(InvalidChoice):
        read(read_projects, JUMPS, {key: "accept"})


@pytest.mark.parametrize(("reader", "table"), [CAUSES[index][:2] for index in (2, 3, 6, 8)])
def test_the_offered_correction_removes_the_question(reader, table):
    (question,) = questions(reader, table)
    correction = correction_of(question.findings[0])

    remaining = questions(reader, table, {correction.key: correction.value or "236,000"})

    assert question.reason not in [other.reason for other in remaining]


def test_a_wrong_total_is_asked_about_once():
    table = "บัญชีโครงการ;ที่|ชื่อโครงการ|ปี 2571 (บาท);1|ฝาย|51000;2|ถนน|73000;|รวมทั้งสิ้น|200000"

    (question,) = questions(read_projects, table)

    assert (question.reason, [finding.at.row for finding in question.findings]) == ("mismatch", [5])
    assert not questions(read_projects, table, {"mismatch": "accept"})


def test_a_chosen_unit_answers_for_small_amounts():
    table = "ชื่อโครงการ|ปี 2571;ฝาย|510;ถนน|730"

    assert [question.reason for question in questions(read_projects, table)] == ["amounts_too_small"]
    assert not questions(read_projects, table, {"money_unit": "baht"})


def test_a_statistic_that_recurs_with_its_value_is_no_doubt():
    assert not questions(read_indicators, f"{VISITORS};งาว|2566|485;เถิน|2566|236;แม่ทะ|2566|7;งาว|2566|485")
