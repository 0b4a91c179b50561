"""Reference trees are read in the layouts that offices use, or the reader names the cell at fault."""

import datetime as dt

import pytest

from saanphaen.workflows.imports.readers.kinds.goal_trees.reader import read_tree
from tests.support.imports.list_files import workbook

HEAD, WITH_PARENT = ("รหัส", "ชื่อ"), ("รหัส", "ชื่อ", "รหัสแม่")
TREE = [("1", None, "เกษตร"), ("1.1", "1", "ข้าว"), ("1.2", "1", "ยาง"), ("2", None, "น้ำ"), ("2.1", "2", "ฝาย")]
LAYOUTS = {
    "parents": "รหัส,ชื่อ,รหัสแม่|1.1,ข้าว,1|1,เกษตร,-|2,น้ำ,0|1.2,ยาง,เกษตร|2.1,ฝาย,2",
    "dotted": "ยุทธศาสตร์ชาติ,|ลำดับ,เป้าหมาย|๑.,เกษตร|๑.๑,ข้าว|๑.๒,ยาง|ลำดับ,เป้าหมาย|๒,น้ำ|๒.๑,ฝาย|ที่มา: สศช.,",
    "decimals": "id,name|1.0,เกษตร|1.1,ข้าว|1.2,ยาง|2.0,น้ำ|2.1,ฝาย",
    "blank": "หมุดหมาย,เป้าหมาย|1. เกษตร,1.1 ข้าว|,1.2 ยาง|2. น้ำ,|,2.1 ฝาย",
    "reversed": "เป้าหมาย,หมุดหมาย|1.1 ข้าว,1. เกษตร|1.2 ยาง,|2.1 ฝาย,2. น้ำ",
    "repeated": "ที่,ระดับ 1,ระดับ 2|1,เกษตร,ข้าว|2,เกษตร,ยาง|3,น้ำ,ฝาย",
    "pairs": "รหัส,หมุดหมาย,รหัส,เป้าหมาย|1,เกษตร,1,ข้าว|,,2,ยาง|2,น้ำ,1,ฝาย",
    "two header rows": "หมุดหมาย,,เป้าหมาย,|รหัส,ชื่อ,รหัส,ชื่อ|1,เกษตร,1.1,ข้าว|,,1.2,ยาง|2,น้ำ,2.1,ฝาย",
    "stairs": "Code,Level 1,Level 2|1,เกษตร,|1.1,,ข้าว|1.2,,ยาง|2,น้ำ,|2.1,,ฝาย",
    "lines": 'หมุดหมาย,เป้าหมาย|1. เกษตร,"๑.๑ ข้าว|๑.๒ ยาง"|2. น้ำ,2.1 ฝาย',
    "lines on two levels": 'หมุดหมาย,เป้าหมาย|"1. เกษตร|2. น้ำ","1.1 ข้าว|1.2 ยาง|2.1 ฝาย"',
    "lines of codes": 'รหัส,ชื่อ|1,เกษตร|"1.1|1.2","ข้าว|ยาง"|2,น้ำ|2.1,ฝาย',
    "outline": "แผนสมมติ|1. เกษตร|1.1 ข้าว|1.2 ยาง|2. น้ำ|2.1 ฝาย",
}


def goals(file, choices=None):
    tree = read_tree(file, choices)
    assert not tree.interpretation.questions
    return [(one.code, one.parent and one.parent.code, one.name) for one in tree.lines]


@pytest.mark.parametrize("text", LAYOUTS.values(), ids=LAYOUTS)
def test_every_layout_gives_the_same_tree(text):
    assert goals(text.replace("|", "\n").encode()) == TREE


def test_merged_cells_continue_a_goal_and_collect_its_indicators():
    rows = ("หมุดหมาย", "เป้าหมาย", "ตัวชี้วัด"), ("หมุดหมายที่๑ เกษตร", "ข้าว", "ผลผลิต"), (None, None, "ราคา")
    file = workbook(*rows, merged=("A2:A3", "B2:B3"))

    assert goals(file) == [("หมุดหมายที่ 1", None, "เกษตร"), ("1.1", "หมุดหมายที่ 1", "ข้าว")]
    assert read_tree(file).lines[1].kpis == ["ผลผลิต", "ราคา"]


def test_indicators_stay_with_their_goal_and_a_wrapped_name_stays_whole():
    rows = ("1. เกษตร", "1.1 ข้าว", "ผลผลิต"), (None, None, "ราคา"), (None, "1.2 ยาง\n1.5 ล้านไร่\n1.3 อ้อย", "พื้นที่\nรายได้")
    tree = read_tree(workbook(("หมุดหมาย", "เป้าหมาย", "ตัวชี้วัด"), *rows, merged=("A2:A4",)))

    found = {one.name: one.kpis for one in tree.lines}
    assert found == {"เกษตร": [], "ข้าว": ["ผลผลิต", "ราคา"], "ยาง 1.5 ล้านไร่": ["พื้นที่"], "อ้อย": ["รายได้"]}


def test_level_numbers_give_the_parents():
    file = workbook(("รหัส", "ระดับ", "ชื่อ"), ("A", 1, "เกษตร"), ("B", 2, "ข้าว"), ("C", 1, "น้ำ"))

    assert [parent for _code, parent, _name in goals(file)] == [None, "A", None]


def test_a_figure_in_a_name_is_no_code_and_a_corrected_code_keeps_its_name():
    file = workbook(("หมุดหมาย", "เป้าหมาย"), ("1. น้ำ", "ฝาย"), ("1. สงบ", "3 จังหวัด"))

    assert goals(file, {"cell:A3": "2"})[2:] == [("2", None, "สงบ"), ("2.1", "2", "3 จังหวัด")]


def test_the_zeros_that_excel_drops_are_restored_and_reported():
    codes = [f"1.{number}" for number in range(1, 22)]
    file = workbook(HEAD, (1, "เกษตร"), *((float(code), f"พืช {code}") for code in codes))

    assert [code for code, _parent, _name in goals(file)] == ["1", *codes]
    assert [one.text for one in read_tree(file).findings] == ["1.10", "1.20"]


def test_a_parent_that_may_have_lost_its_zero_is_a_question():
    file = workbook(WITH_PARENT, (1.1, "ข้าว"), (1.9, "ยาง"), (1.1, "อ้อย"), ("K", "น้ำตาล", 1.1))

    assert [one.reason for one in read_tree(file).interpretation.questions] == ["tree_which_parent"]
    for answer in ("1.1", "1.10"):
        assert ("K", answer, "น้ำตาล") in goals(file, {"cell:C5": answer})


@pytest.mark.parametrize(
    ("row", "reason", "key", "answer"),
    [
        ((1, "ข้าว"), "tree_duplicate", "cell:A3", "2"),
        ((dt.date(2026, 1, 2), "ข้าว"), "tree_unusable", "cell:A3", "1.2"),
        ((2, "ข้าว", 7), "tree_no_parent", "cell:C3", "1"),
        ((2, "ข้าว", 2), "tree_cycle", "cell:C3", "0"),
        ((None, "ข้าว"), "tree_incomplete", "row:3", "rejected"),
        ((2, None), "tree_incomplete", "row:3", "rejected"),
    ],
)
def test_a_faulty_row_is_a_question_that_can_be_answered(row, reason, key, answer):
    file = workbook(WITH_PARENT, (1, "เกษตร"), row)
    (question,) = read_tree(file).interpretation.questions

    assert (question.reason, question.choice.key) == (reason, f"{key}@รายชื่อ")
    assert len(goals(file, {key: answer})) == (1 if answer == "rejected" else 2)
