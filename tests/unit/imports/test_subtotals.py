"""Arithmetic finds the subtotals of projects, budgets and progress sheets, and asks where the file does not tell."""

import io
import random

import pytest
import xlwt
from openpyxl import load_workbook
from openpyxl.styles import Font

from tests.support.imports.list_files import workbook
from tests.support.imports.list_layouts import xls
from workflows.budget.readers.budget.reader import read_budget
from workflows.budget.readers.progress.reader import read_progress
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.subtotals import evidence
from workflows.imports.readers.subtotals.finder import find_subtotals
from workflows.imports.readers.subtotals.model import AmountRow
from workflows.plans.content.project_reader import read_projects

READERS = {"projects": read_projects, "budget": read_budget, "progress": read_progress}
OFFICE = "กองช่าง"


def rows_of(amounts, unit="บาท"):
    """Write a list. An amount is a number, or a tuple that adds a running number, an office and a name."""
    rows = [[f"ปีงบประมาณ 2571 หน่วย : {unit}"], ["ที่", "โครงการ", "หน่วยดำเนินการ", "งบประมาณ", "เบิกจ่าย"]]
    for index, given in enumerate(amounts):
        amount, *rest = given if isinstance(given, tuple) else (given,)
        number, office, name = [*rest, *(None, OFFICE, f"โครงการพัฒนาบ้าน{index}")[len(rest) :]]
        rows.append([number, name, office, amount, 0])
    return rows


def total(amount):
    return amount, None, None, "รวมทั้งสิ้น"


def in_bold(content, rows):
    book, file = load_workbook(io.BytesIO(content)), io.BytesIO()
    for cell in (cell for row in rows for cell in book.active[row]):
        cell.font = Font(bold=True)
    book.save(file)
    return file.getvalue()


@pytest.fixture(params=READERS)
def read(request):
    def outcome(amounts, *, bold=(), unit="บาท", content=None, **choices):
        """Return the baht that were read and the reasons of the questions."""
        content = content or in_bold(workbook(*rows_of(amounts, unit)), [index + 3 for index in bold])
        found = READERS[request.param](content, province="TH-52", choices=choices).interpretation
        return found.outcome.baht, [question.reason for question in found.questions]

    return outcome


GROUPS = [900_000, 600_000, 300_000, 1_250_000, 1_000_000, 200_000, 50_000]
NESTED = [4_150_000, 2_150_000, *GROUPS, 2_000_000, 700_000, 300_000, 400_000, 1_300_000, 1_100_000, 200_000]
K = 1_000


@pytest.mark.parametrize(
    ("amounts", "bold", "baht"),
    [
        pytest.param(GROUPS, (0, 3), 2_150_000, id="bold"),
        pytest.param([*GROUPS, total(2_150_000)], (), 2_150_000, id="the file's total"),
        pytest.param([total(2_150_000), *GROUPS], (), 2_150_000, id="a total at the top"),
        pytest.param([2_150_000, *GROUPS], (), 2_150_000, id="a total named like a project"),
        pytest.param(NESTED, (), 4_150_000, id="three levels that look alike"),
        pytest.param(NESTED, (0, 1, 2, 5, 9, 10, 13), 4_150_000, id="three bold levels"),
        pytest.param(GROUPS[::-1], (3, 6), 2_150_000, id="below their parts"),
        pytest.param([*GROUPS[::-1], 2_150_000], (), 2_150_000, id="below, with a total below"),
        pytest.param([*GROUPS, 80 * K, 80 * K, total(2_230_000)], (), 2_230_000, id="a group of one"),
        pytest.param([*GROUPS, 80 * K, 80 * K, 70 * K], (0, 3, 7), 2_300_000, id="a project outside the groups"),
        pytest.param([(900 * K, None, None), 600 * K, 300 * K], (), 900_000, id="no office"),
        pytest.param(
            [(90 * K, None, None), 90 * K, (70 * K, None, None), 70 * K], (), 160_000, id="only groups of one"
        ),
        pytest.param([(900 * K, 1), (600 * K, 1), (300 * K, 2), (50 * K, 2)], (), 950_000, id="numbered anew"),
        pytest.param([900 * K, (600 * K, 1), (300 * K, 2)], (), 900_000, id="only the parts are numbered"),
        pytest.param([2_000 * K, 1_000 * K, 500 * K, 500 * K], (0,), 2_000_000, id="a chance match within a group"),
        pytest.param([1_234_568, 1_000_001, 234_566], (0,), 1_234_567, id="rounded to baht"),
    ],
)
def test_a_confirmed_subtotal_is_not_added(read, amounts, bold, baht):
    assert read(amounts, bold=bold) == (baht, [])


def test_millions_may_be_rounded(read):
    assert read([3.70, 1.23, 1.23, 1.23, 5.01, 2.5, 2.5], bold=(0, 4), unit="ล้านบาท") == (8_690_000, [])


def test_the_bold_rows_of_an_old_workbook_count(read):
    rows = rows_of(GROUPS)

    def embolden(sheet):
        for row in (2, 5):
            sheet.write(row, 1, rows[row][1], xlwt.easyxf("font: bold on"))

    assert read((), content=xls(*rows, edit=embolden)) == (2_150_000, [])


@pytest.mark.parametrize(
    "amounts",
    [
        pytest.param([(1_000 * K, 1), (500 * K, 2), (500 * K, 3)], id="running numbers"),
        pytest.param([1_000 * K, 500 * K, 500 * K, total(2_000 * K)], id="the file's total"),
    ],
)
def test_a_real_project_can_equal_the_two_below_it(read, amounts):
    assert read(amounts) == (2_000_000, [])


def test_a_match_without_other_evidence_is_a_question(read):
    amounts = [1_000 * K, 500 * K, 500 * K]

    assert read(amounts) == (2_000_000, ["subtotals"])
    assert read(amounts, subtotals="read") == (2_000_000, [])
    assert read(amounts, subtotals="skip") == (1_000_000, [])
    assert read(amounts, **{"row:3": "data"}) == (2_000_000, [])


def test_a_list_made_of_matches_gets_one_question(read):
    assert read(GROUPS * 30) == (64_500_000, ["subtotals"])


def test_a_precise_match_is_a_question_despite_its_running_number(read):
    amounts = [(amount, number) for number, amount in enumerate([50 * K, 1_358_023, 1_234_567, 123_456], 1)]

    assert read(amounts) == (1_408_023, ["subtotals"])


def test_a_subtotal_with_a_wrong_sum_is_a_question(read):
    baht, questions = read([*GROUPS, 777 * K, 400 * K, 310 * K], bold=(0, 3, 7))

    assert (baht, questions) == (2_860_000, ["subtotals_differ"])


def test_an_outdated_total_named_like_a_project_is_a_question(read):
    assert read([2_100 * K, 700 * K, 450 * K, 550 * K, 300 * K], bold=(0,)) == (2_000_000, ["subtotals_differ"])


def test_a_total_that_also_adds_the_subtotals_is_a_question(read):
    amounts = [(amount, None, None if index in (0, 3) else OFFICE) for index, amount in enumerate(GROUPS)]

    assert read([*amounts, total(4_300_000)]) == (2_150_000, ["mismatch"])


def test_a_numbered_row_that_equals_all_others_is_a_question(read):
    amounts = [(amount * K, number) for number, amount in enumerate([2_050, 700, 400, 600, 350], 1)]

    assert read(amounts) == (2_050_000, ["subtotals"])


@pytest.mark.parametrize("is_numbered", [True, False])
def test_chance_matches_in_a_long_list_of_round_amounts_ask_nothing(read, is_numbered):
    for seed in range(8):
        amounts = random.Random(seed).choices([100 * K, 200 * K, 300 * K, 500 * K, 1_000 * K, 2_000 * K], k=80)
        rows = [(amount, number if is_numbered else None) for number, amount in enumerate(amounts, 1)]

        assert read(rows) == (sum(amounts), []), seed


def test_payments_that_do_not_add_up_show_a_real_project():
    rows = [
        ["โครงการ", "งบประมาณ", "เบิกจ่าย"],
        ["ฝาย", 1_000 * K, 10 * K],
        ["ถนน", 500 * K, 70 * K],
        ["สระ", 500 * K, 0],
    ]

    found = read_progress(workbook(*rows), province="TH-52")

    assert (found.baht, found.interpretation.questions) == (2_000_000, [])


def test_parts_keep_their_own_names_and_get_their_project():
    rows = [
        ["โครงการ/กิจกรรม", "หน่วยดำเนินการ", "งบประมาณ", "เบิกจ่าย"],
        ["โครงการน้ำ", None, 1_500 * K, 60 * K],
        ["กิจกรรมหลัก ฝาย", None, 1_000 * K, 40 * K],
        ["กิจกรรม ฝายบ้านเหนือ", OFFICE, 500 * K, 10 * K],
        ["กิจกรรม ฝายบ้านใต้", OFFICE, 500 * K, 30 * K],
        ["กิจกรรม ขุดสระ", OFFICE, 500 * K, 20 * K],
    ]

    found = read_progress(workbook(*rows), province="TH-52")

    assert [line.title for line in found.lines] == [f"โครงการน้ำ / {row[0]}" for row in rows[3:]]
    assert not found.interpretation.questions


def test_unnumbered_activities_stay_within_their_project():
    amounts = [(900 * K, None, OFFICE, "พัฒนาแหล่งน้ำ"), (600 * K, None, None, "ขุดสระ"), (300 * K, None, None, "วางท่อ")]

    found = read_projects(workbook(*rows_of(amounts)), province="TH-52")

    assert [(line.name, line.satang) for line in found.lines] == [("พัฒนาแหล่งน้ำ", 90_000_000)]


def test_the_comparisons_grow_with_the_rows(monkeypatch):
    compared, stands_out = [], evidence.stands_out
    monkeypatch.setattr(evidence, "stands_out", lambda node: compared.append(len(node.parts)) or stands_out(node))

    def work(count):
        compared.clear()
        amounts = random.Random(1).choices([1, 1, 1, 2, 3, 50], k=count)
        find_subtotals([AmountRow(row=row, amount=10**7 * one) for row, one in enumerate(amounts)], Interpreter(), None)
        return sum(compared)

    assert 0 < work(10_000) < 13 * work(1_000)
