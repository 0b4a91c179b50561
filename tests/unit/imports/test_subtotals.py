"""Arithmetic finds the subtotals of projects, budgets and progress sheets, and asks where the file does not tell."""

import io
import random

import pytest
import xlwt
from openpyxl import load_workbook
from openpyxl.styles import Font

from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.subtotals import evidence
from saanphaen.workflows.imports.readers.subtotals.finder import find_subtotals
from saanphaen.workflows.imports.readers.subtotals.model import AmountRow
from tests.support.imports.list_files import workbook
from tests.support.imports.list_layouts import xls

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


@pytest.mark.parametrize("is_numbered", [True, False])
def test_an_outdated_subtotal_below_its_parts_is_a_question(read, is_numbered):
    numbers = iter(range(1, 8))
    amounts = [
        (amount, None, None) if index in (3, 6, 9) else (amount, next(numbers) if is_numbered else None)
        for index, amount in enumerate([*GROUPS[::-1], 400 * K, 310 * K, 660 * K])
    ]

    assert read(amounts) == (2_860_000, ["subtotals_differ"])


@pytest.mark.parametrize("step", [1, -1], ids=["above", "below"])
def test_an_outdated_subtotal_that_looks_like_its_parts_is_a_question(read, step):
    amounts = [*GROUPS, 700 * K, 400 * K, 310 * K, *GROUPS][::step]

    assert read(amounts) == (5_010_000, ["subtotals", "subtotals_differ"])


def test_an_outdated_total_at_the_end_is_a_question(read):
    assert read([700 * K, 450 * K, 550 * K, 300 * K, (2_100 * K, None, None)]) == (2_000_000, ["subtotals_differ"])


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


def named(*rows):
    """Return rows without numbers from their names and amounts."""
    return [(amount, None, OFFICE, name) for name, amount in rows]


def numbered(numbers, thousands):
    return [(amount * K, number) for number, amount in zip(numbers, thousands, strict=True)]


def round_projects(count, first_number=None):
    amounts = random.Random(count).choices([100 * K, 200 * K, 300 * K, 500 * K, 1_000 * K], k=count)
    return [(amount, first_number and first_number + index) for index, amount in enumerate(amounts)]


@pytest.mark.parametrize("amount", [3_517_250, 3_000_000])
def test_a_chain_of_single_parts_counts_once(read, amount):
    names = ("โครงการพัฒนาเกษตร", "กิจกรรมหลัก พัฒนาน้ำ", "กิจกรรมย่อย ขุดสระ")

    baht, _questions = read(named(*((name, amount) for name in names), ("โครงการถนน", 730 * K)))

    assert baht == amount + 730 * K


@pytest.mark.parametrize(
    "rows",
    [
        pytest.param([("โครงการเกษตร", 900 * K), ("โครงการย่อยขุดสระ", 900 * K)], id="its name"),
        pytest.param([("พัฒนาเกษตร", 3_517_250), ("ขุดสระ", 3_517_250)], id="a precise amount"),
    ],
)
def test_a_row_with_a_single_part_is_a_question(read, rows):
    amounts = named(*rows, ("โครงการตลาด", 730 * K))

    assert read(amounts)[1] == ["subtotals"]
    assert read(amounts, subtotals="skip") == (rows[0][1] + 730 * K, [])
    assert read(amounts, subtotals="read") == (2 * rows[0][1] + 730 * K, [])


def test_a_single_part_can_have_parts_of_its_own(read):
    rows = [
        ("โครงการหลักเกษตร", 900 * K),
        ("โครงการน้ำ", 900 * K),
        ("โครงการย่อยสระ", 600 * K),
        ("โครงการย่อยฝาย", 300 * K),
    ]

    assert read(named(*rows, ("โครงการถนน", 730 * K))) == (1_630_000, ["subtotals"])


@pytest.mark.parametrize(
    "rows",
    [
        pytest.param([("ขุดสระ", 500 * K), ("วางท่อ", 500 * K)], id="round"),
        pytest.param([("ก่อสร้างถนน บ้านเหนือ", 499_800), ("ก่อสร้างถนน บ้านใต้", 499_800)], id="the same work"),
    ],
)
def test_equal_neighbours_ask_nothing(read, rows):
    assert read(named(*rows, ("ตลาด", 730 * K))) == (2 * rows[0][1] + 730 * K, [])


@pytest.mark.parametrize(
    "amounts",
    [
        pytest.param(numbered([1, 2, 3, 1, 2], [730, 410, 1_000, 500, 500]), id="the last office"),
        pytest.param(numbered([1, 2, 3, 1, 2, 3], [730, 410, 1_000, 500, 500, 270]), id="its numbers go on"),
        pytest.param(numbered([1, 2, 1, 2, 3], [730, 1_000, 500, 500, 270]), id="either sequence goes on"),
        pytest.param([*round_projects(40, 1), *numbered([41, 1, 2], [1_000, 500, 500])], id="a long list"),
    ],
)
def test_numbers_that_start_again_do_not_remove_a_project(read, amounts):
    baht = sum(amount for amount, _number in amounts)

    assert read(amounts) == (baht, ["subtotals"])
    assert read(amounts, subtotals="skip") == (baht - 1_000 * K, [])


def test_numbers_that_start_again_within_a_sequence_show_subtotals(read):
    amounts = numbered([1, 1, 2, 2, 1, 3, 1, 2], [900, 600, 300, 70, 70, 500, 400, 100])

    assert read(amounts) == (1_470_000, [])


@pytest.mark.parametrize("others", [0, 40])
def test_names_raise_a_question_despite_running_numbers(read, others):
    rows = [("โครงการเกษตร", 3_500 * K), ("กิจกรรมขุดสระ", 2_000 * K), ("กิจกรรมอบรม", 1_500 * K)]
    amounts = [(amount, number, OFFICE, name) for number, (name, amount) in enumerate(rows, 1)]
    rest = round_projects(others, 4)

    assert read([*amounts, *rest]) == (3_500 * K + sum(amount for amount, _number in rest), ["subtotals"])


@pytest.mark.parametrize(("office", "name"), [(OFFICE, "งบประมาณทั้งจังหวัด"), (None, "พัฒนาจังหวัด")])
def test_a_numbered_total_below_its_parts_is_a_question(read, office, name):
    amounts = [*numbered([1, 2], [1_200, 530]), (1_730 * K, 3, office, name)]

    assert read(amounts)[1] == ["subtotals"]
    assert read(amounts, subtotals="skip") == (1_730_000, [])


@pytest.mark.parametrize(
    ("amounts", "baht"),
    [((1_000 * K, 500 * K, 500 * K), 2_000_000), ((3_517_250, 2_012_150, 1_505_100), 3_517_250)],
    ids=["round", "precise"],
)
def test_payments_that_do_not_add_up_are_a_question(amounts, baht):
    rows = zip(("เกษตร", "ถนน", "สระ"), amounts, (10 * K, 70 * K, 0), strict=True)

    found = read_progress(workbook(["โครงการ", "งบประมาณ", "เบิกจ่าย"], *rows), province="TH-52")

    assert found.baht == baht
    assert "subtotals" in [question.reason for question in found.interpretation.questions]


@pytest.mark.parametrize("numbers", [(None, None), (1, 2)])
def test_activities_can_stand_above_their_project(numbers):
    amounts = [
        *named(("กิจกรรมขุดสระ", 600 * K), ("กิจกรรมวางท่อ", 300 * K)),
        (900 * K, numbers[0], OFFICE, "โครงการน้ำ"),
        *named(("กิจกรรมที่ 1 ลาดยาง", 450 * K), ("กิจกรรมที่ 2 ตีเส้น", 50 * K)),
        (500 * K, numbers[1], OFFICE, "โครงการถนน"),
    ]

    found = read_projects(workbook(*rows_of(amounts)), province="TH-52")

    assert [(line.name, line.satang) for line in found.lines] == [("โครงการน้ำ", 90_000_000), ("โครงการถนน", 50_000_000)]
    assert not found.interpretation.questions


def test_one_project_below_its_activities_is_a_question():
    rows = [("กิจกรรมขุดสระ", 600 * K), ("กิจกรรมวางท่อ", 300 * K), ("โครงการน้ำ", 900 * K), ("โครงการถนน", 70 * K)]
    content = workbook(*rows_of(named(*rows)))

    found = read_projects(content, province="TH-52")
    separate = read_projects(content, province="TH-52", choices={"subtotals": "read"})

    assert [line.name for line in found.lines] == ["โครงการน้ำ", "โครงการถนน"]
    assert [question.reason for question in found.interpretation.questions] == ["subtotals"]
    assert [line.name for line in separate.lines] == [name for name, _amount in rows]


def test_a_first_word_does_not_nest_equal_projects_of_a_flat_progress_sheet():
    rows = named(("โครงการน้ำ", 500 * K), ("โครงการถนน", 500 * K), ("ตลาดชุมชน", 70 * K))

    found = read_progress(workbook(*rows_of(rows)), province="TH-52")

    assert (found.baht, found.interpretation.questions) == (1_070_000, [])


def test_the_only_item_of_an_activity_is_not_its_project():
    rows = [("กิจกรรมที่ 1 ขุดสระ", 600 * K), ("จ้างเหมา", 600 * K), ("กิจกรรมที่ 2 วางท่อ", 300 * K), ("ซื้อท่อ", 300 * K)]

    found = read_projects(workbook(*rows_of([(900 * K, 1, OFFICE, "โครงการน้ำ"), *named(*rows)])), province="TH-52")

    assert [(line.name, line.satang) for line in found.lines] == [("โครงการน้ำ", 90_000_000)]
    assert not found.interpretation.questions


def test_activities_stay_with_the_project_above_if_they_add_up_to_both():
    rows = [("โครงการน้ำ", 900 * K), ("กิจกรรมขุดสระ", 600 * K), ("กิจกรรมวางท่อ", 300 * K), ("โครงการถนน", 900 * K)]

    found = read_projects(workbook(*rows_of(named(*rows))), province="TH-52")

    assert ([line.name for line in found.lines], found.interpretation.questions) == (["โครงการน้ำ", "โครงการถนน"], [])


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


@pytest.mark.parametrize(("years", "asked"), [((4_500 * K, 3_000 * K), []), ((3_600 * K, 3_900 * K), ["subtotals"])])
def test_a_budget_that_is_a_sum_asks_nothing_if_its_years_are_not_sums(years, asked):
    content = workbook(
        ["ชื่อโครงการ", "งบประมาณ 2566", "งบประมาณ 2567"],
        ["ปรับปรุงฝายเพื่อการเกษตร", *years],
        ["ยกระดับผลิตภัณฑ์เซรามิก", 2_400 * K, 2_400 * K],
        ["สร้างแนวกันไฟป่าชุมชน", 1_200 * K, 1_500 * K],
    )

    found = read_projects(content, province="TH-52").interpretation

    assert [question.reason for question in found.questions] == asked
    assert asked or found.outcome.baht == 15_000 * K
