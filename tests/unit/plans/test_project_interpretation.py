"""The project reader checks its guesses against the file, and asks where the file does not decide."""

from decimal import Decimal

import pytest

from saanphaen.workflows.core.typed_values.number_words import spelled_baht
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.values.amounts import read_money
from tests.support.imports.list_files import csv_text, workbook

TITLE, HEAD = "บัญชีโครงการ ประจำปีงบประมาณ พ.ศ. 2571 (หน่วย : บาท)", "ที่|โครงการ|หน่วยงาน|งบประมาณ"
WEIR, POND = "1|สร้างฝาย|กองช่าง|40000", "2|ขุดสระ|สำนักปลัด|20000"
TOP = (TITLE, HEAD)
LIST = (*TOP, WEIR, POND)
EXPECTED = [("สร้างฝาย", {2028: 40_000}), ("ขุดสระ", {2028: 20_000})]


def cells(rows):
    return [[cell or None for cell in row.split("|")] for row in rows]


def read(rows, **choices):
    content = rows if isinstance(rows, bytes) else csv_text(*cells(rows)).encode()
    return read_projects(content, province="TH-52", choices=choices)


def projects(found):
    return [
        (line.name.replace(" ", ""), {year: satang // 100 for year, satang in line.money.items() if satang})
        for line in found.lines
    ]


def asked(found):
    return [question.choice.aspect for question in found.interpretation.questions]


LAYOUTS = {
    "wrapped lines": (*TOP, "1|สร้าง|กอง|40000", "|ฝา|ช่าง", "|ย", "||รวม 3 แห่ง", POND),
    "amount on a later line": (*TOP, "1|สร้าง|กองช่าง", "|ฝาย||40000", "2|ขุดสระ|สำนักปลัด", "|||20000"),
    "page break in a project": (*TOP, "1|สร้าง|กองช่าง|40000", "|- 2 -", *TOP, "|ฝาย", POND),
    "number repeated on the next page": (*TOP, WEIR, *TOP, "1|สร้างฝาย (ต่อ)|กองช่าง", POND),
    "carried forward": (*TOP, WEIR, "|ยอดยกไป||40000", *TOP, "|ยอดยกมา||40000", POND, "|รวม||60000"),
    "numbered activities": (*TOP, WEIR, "1.1|สำรวจ||10000", "1.2|ก่อสร้าง||30000", POND),
    "unmarked activities": (*TOP, WEIR, "|สำรวจ||10000", "|ก่อสร้าง||30000", POND),
    "two levels of activities": (*TOP, WEIR, "|กิจกรรมหลักที่ 1||40000", "|- หิน||15000", "|- ปูน||25000", POND),
    "numbering restarts": (*TOP, "แผนงานน้ำ", WEIR, "|รวม||40000", "แผนงานเกษตร", "1|ขุดสระ||20000", "|รวม||20000"),
    "a count decides": (*TOP, WEIR, "|ขุดสระ|สำนักปลัด|20000", "|รวม 2 โครงการ||60000"),
    "wrapped headings": (*TOP, "||รับผิดชอบ|(บาท)", WEIR, POND),
    "a wrapped line that begins like a note": (*TOP, "1|สร้าง|กอง|40000", "||ที่มาช่วย", "|ฝาย", POND),
    "a district with its sum": (*TOP, "|อำเภองาว||60000", WEIR, POND),
    "an unmarked group with its sum": (*TOP, "|ด้านน้ำ||60000", WEIR[1:], POND[1:]),
    "a heading where numbers restart": (*TOP, WEIR, "|ด้านเกษตร", "1|ขุดสระ||20000"),
    "text below the total": (*LIST, "|รวม||60000", "|ถัวจ่ายได้"),
    "expense categories": (TITLE, "โครงการ|งบดำเนินงาน|งบลงทุน", "สร้างฝาย|10000|30000", "ขุดสระ||20000"),
    "total without a label": (*LIST, "|||60000"),
    "ceiling in the title": ("ปี 2571 วงเงินไม่เกินห้าแสนบาท", *LIST[1:]),
    "another amount in a note": (*LIST, "หมายเหตุ ชุมชนออกเอง 5,000 บาท"),
    "date in a title": ("ข้อมูล ณ วันที่ 5 มกราคม พ.ศ. 2570", *LIST),
    "no unit in a title": ("กองทุนเงินล้านบาท ปี 2571", *LIST[1:]),
    "monitoring": (TITLE, f"{HEAD}ที่อนุมัติ|งบประมาณตามแผน|เบิกจ่าย (บาท)", "1|สร้างฝาย||35000|40000|9000", "2|ขุดสระ|||20000"),
    "enacted block": (
        "ที่|โครงการ|งบประมาณ||เทศบัญญัติ",
        "||2571|2572|2571|2572",
        "1|สร้างฝาย|40000||35000|9000",
        "2|ขุดสระ|20000",
    ),
    "action plan": (f"{HEAD}|พ.ศ. 2570||พ.ศ. 2571", "||||พ.ย.|ธ.ค.|ม.ค.|ก.พ.", f"{WEIR}|/|/|/", POND),
    "quarters": (TITLE, f"{HEAD}|ปี 2571", "||||ไตรมาส 1|ไตรมาส 2", f"{WEIR}|10000|30000", POND),
    "ticked year": (f"{HEAD}|2571|2572", f"{WEIR}|✓", f"{POND}|/"),
    "request": (TITLE, "ที่|โครงการ|หน่วยงานที่ขอ|คำขอ (บาท)", WEIR, POND),
    "procurement": (TITLE, "ที่|งานที่จัดซื้อหรือจัดจ้าง|หน่วยงาน|วงเงินที่จะจัดซื้อ (บาท)|ราคากลาง", f"{WEIR}|39000", POND),
    "equipment": ("ที่|เป้าหมาย (ผลผลิตของครุภัณฑ์)|หน่วยงาน|2571 (บาท)", WEIR, POND),
    "a total confirms the unit": ("ปี 2571", HEAD, "1|สร้างฝาย||40", "2|ขุดสระ||20", "รวมเป็นเงิน 60,000 บาท"),
    "another unit on each page": (*TOP, WEIR, "หน่วย : ล้านบาท", HEAD, "2|ขุดสระ||0.02"),
}


@pytest.mark.parametrize("layout", LAYOUTS)
def test_each_layout_gives_the_same_projects_without_a_question(layout):
    found = read(LAYOUTS[layout])

    assert (projects(found), asked(found)) == (EXPECTED, [])
    assert len(found.interpretation.roles) == len(LAYOUTS[layout])


@pytest.mark.parametrize(
    ("position", "row", "right", "wrong"),
    [
        (1, "จำนวน {} โครงการ", 2, 3),
        (1, "งบประมาณรวม {} บาท", "60,000", "70,000"),
        (2, "|รวมทั้งสิ้น||{}", 60_000, 70_000),
        (4, "|รวมจำนวนโครงการ||{}", 2, 3),
        (4, "รวม|{}|โครงการ|60000", 2, 3),
        (4, "|({}หมื่นบาทถ้วน)", "หก", "เจ็ด"),
        (4, "หมายเหตุ|เป็นเงิน ๖๐,๐๐๐ บาท ({}หมื่นบาทถ้วน)", "หก", "เจ็ด"),
    ],
)
def test_a_stated_count_or_total_is_checked(position, row, right, wrong):
    good, bad = ((*LIST[:position], row.format(figure), *LIST[position:]) for figure in (right, wrong))

    assert (projects(read(good)), read(good).findings) == (EXPECTED, [])
    assert (projects(read(bad)), asked(read(bad))) == (EXPECTED, ["mismatch"])
    assert not asked(read(bad, mismatch="accept"))


@pytest.mark.parametrize(
    ("aspect", "answer", "rows"),
    [
        ("period", "2028", LIST[1:]),
        ("money_unit", "million", (*TOP, "1|สร้างฝาย||0.04", "2|ขุดสระ||0.02")),
        ("money_unit", "baht", ("ปี 2571 (หน่วย : ล้านบาท)", *LIST[1:])),
        ("record_start", "amount", (*TOP, WEIR, "|ขุดสระ|สำนักปลัด|20000")),
        ("record_start", "amount", (*TOP, "|สร้าง|กองช่าง|40000", "|ฝาย", "|ขุดสระ|สำนักปลัด|20000")),
        (
            "money_columns",
            "last",
            (TITLE, "ที่|โครงการ|งบประมาณ", "||เดิม|ใหม่", "1|สร้างฝาย|30000|40000", "2|ขุดสระ|9000|20000"),
        ),
        (
            "other_provinces",
            "skip",
            (TITLE, f"{HEAD}|owner", f"{WEIR}|ลำปาง", f"{POND}|จังหวัดลำปาง", "3|ถนน||9000|จังหวัดน่าน"),
        ),
        ("name_column", "B", (TITLE, "โครงการ|รายการ|งบประมาณ", "พัฒนาน้ำ|สร้างฝาย|40000", "พัฒนาน้ำ|ขุดสระ|20000")),
        ("row", "rejected", (*LIST, "3|ถนน||90000000000")),
    ],
)
def test_one_answer_settles_a_doubt(aspect, answer, rows):
    (question,) = read(rows).interpretation.questions
    answered = read(rows, **{question.choice.key: answer})

    assert (question.choice.aspect, projects(answered), asked(answered)) == (aspect, EXPECTED, [])


@pytest.mark.parametrize(
    "content",
    [
        (f"{HEAD}|2571|2572", f"{WEIR}|✓|✓"),
        (f"{HEAD}|ปีงบประมาณ", f"{WEIR}|2571-2572"),
        workbook(*cells(("ที่|โครงการ|หน่วยงาน|2571|2572", WEIR)), merged=["D2:E2"]),
    ],
    ids=["ticks", "range", "merged"],
)
def test_one_amount_for_several_years_is_divided_only_on_request(content):
    assert (asked(read(content)), read(content).lines[0].total) == (["several_years"], 4_000_000)
    assert projects(read(content, several_years="evenly"))[0][1] == {2028: 20_000, 2029: 20_000}
    assert projects(read(content, several_years="repeated"))[0][1] == {2028: 40_000, 2029: 40_000}


def test_an_amount_without_a_year_among_dated_ones_is_a_finding():
    rows = (f"{HEAD} (บาท)", "1|สร้างฝาย||ปี 2571: 40,000 บาท", POND)

    assert [(one.code, one.at.row) for one in read(rows).findings] == [("no_year", 3)]
    assert projects(read(rows, period="2028")) == EXPECTED


def test_an_undeclared_unit_is_reported_unless_a_total_confirms_it():
    rows = ("ปี 2571", *LIST[1:])
    confirmed = read((*rows, "หมายเหตุ|เป็นเงินหกหมื่นบาทถ้วน"))

    assert [(one.code, one.text) for one in read(rows).findings] == [("assumed", "baht")]
    assert (projects(confirmed), confirmed.findings) == (EXPECTED, [])


def test_a_gap_in_the_numbers_shows_that_an_unnumbered_row_is_a_project():
    found = read((*TOP, WEIR, POND[1:], "3|ถนน||2.5"))

    assert (projects(found)[:2], [one.code for one in found.findings]) == (EXPECTED, ["tiny_amount", "question"])


def test_a_merged_amount_counts_once_and_a_ditto_mark_repeats_it():
    found = read(workbook(*cells((*TOP, WEIR, "2|ขุดสระ|กองช่าง", '3|ถนน|"|"')), merged=["D3:D4"]))

    assert [line.total for line in found.lines] == [4_000_000, None, 4_000_000]


def test_several_ticked_sources_are_reported():
    found = read((TITLE, f"{HEAD}|แหล่งงบประมาณ", "||||จังหวัด|อปท.", f"{WEIR}||✓", f"{POND}|✓|✓"))

    assert [(line.source, line.place) for line in found.lines] == [("อปท.", None), (None, None)]
    assert [(one.code, one.at.row) for one in found.findings] == [("several_answers", 5), ("question", 5)]


@pytest.mark.parametrize(
    ("text", "field", "value"),
    [
        ("ปี 2572", "money", {2029: 4_000_000}),
        ("อำเภองาว", "area", "5205"),
        ("สำนักงานเกษตรจังหวัด", "unit", "สำนักงานเกษตรจังหวัด"),
        ("ประเด็นที่ 2", "issue", "ประเด็นที่ 2"),
        ("งบประมาณ (พันบาท)", "total", 4_000_000_000),
    ],
)
def test_a_title_or_sheet_name_applies_to_all_projects(text, field, value):
    rows = cells(("โครงการ|งบประมาณ", "สร้างฝาย|40000"))

    for content in (workbook(*rows, sheet=text), workbook([text], *rows)):
        assert getattr(read(content).lines[0], field) == value


def test_a_total_can_cover_several_sheets():
    second = cells((*TOP, "|ยอดยกมา||40000", POND, "|รวมทั้งสิ้น||60000"))
    found = read(workbook(*cells(("รวม 2 โครงการ", *TOP, WEIR)), more={"Sheet2": second}))

    assert (projects(found), found.findings) == (EXPECTED, [])


def test_a_summary_that_counts_projects_is_no_project_list():
    with pytest.raises(FileUnreadable):
        read((TITLE, "ยุทธศาสตร์|จำนวน|งบประมาณ", "|โครงการ|(บาท)", "ด้านน้ำ|2|60000"))


@pytest.mark.parametrize(
    ("words", "baht"),
    [
        ("ยี่สิบเอ็ดบาทห้าสิบสตางค์", Decimal("21.5")),
        ("หนึ่งพันสิบเจ็ดล้านเก้าแสนแปดบาทถ้วน", 1_017_900_008),
        ("ล้านบาท", None),
        ("สองสามแสนบาท", None),
    ],
)
def test_an_amount_can_be_spelled_out(words, baht):
    assert spelled_baht(words) == baht


def test_an_amount_can_end_in_a_mark_or_in_the_same_amount_in_words():
    typed = ("15,000-.บาท", "15,000.–", "15,000-", "15,000 บาท.-", "15,000.- (หนึ่งหมื่นห้าพันบาทถ้วน)")

    assert {read_money(text) for text in typed} == {1_500_000}
    assert [read_money(text) for text in ("15,000-20,000", "15,000 (สองหมื่นบาท)", "12\n350")] == [None] * 3
