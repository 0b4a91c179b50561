"""Forms with one row for each printed line, several pages and nested activities."""

import pytest

from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from tests.support.imports.list_files import csv_text, workbook

HEADER = ("ที่|โครงการ|เป้าหมาย|งบประมาณ||หน่วยงาน", "||(ผลผลิตของ|2571|2572|รับผิดชอบ", "||โครงการ)|(บาท)|(บาท)|หลัก")
PLAIN = "ที่|โครงการ|หน่วยงาน|ปี 2571 (บาท)"
NAME = "สร้างฝาย บ้านเหนือ ห้วยหลวง"


def cells(rows):
    return [[cell or None for cell in row.split("|")] for row in rows]


def read(*rows):
    found = read_projects(csv_text(*cells(rows)).encode(), province="TH-52")
    assert {question.reason for question in found.interpretation.questions} <= {
        "doubt_duplicate"
    }  # `projects` repeats one name.
    assert {finding.code for finding in found.findings} <= {
        "joined",
        "duplicate",
        "question",
        "assumed",
        "column_unused",
    }
    return found.lines


def projects(*numbers):
    lines = ("{}|สร้างฝาย|ฝายหิน|50000|-|กองช่าง", "|บ้านเหนือ|สูงสองเมตร", "|ห้วยหลวง|พร้อมท่อ")
    return [line.format(number) for number in numbers for line in lines]


def amounts(lines):
    return [line.satang // 100 for line in lines]


@pytest.mark.parametrize("page_break", [(), ("||หน้า 7", *HEADER), ("", "||- 7 -", "")])
@pytest.mark.parametrize(
    "line",
    [
        "รวม",
        "รวม 2 รายการ",
        "แผนงานบูรณาการ",
        "ยุทธศาสตร์ชาติ",
        "ที่มาจากต่างถิ่น",
        "หมายเหตุท้ายแบบ",
        "ผู้ตรวจแปลง",
        "- บ้านใต้",
        "ล้านบาท",
        "โครงการ|รวม",
        "โครงการ|2571",
    ],
)
def test_a_wrapped_line_can_begin_with_any_word(line, page_break):
    lines = read("1.1 แผนงานเกษตร", *HEADER, *projects(1, 2), *page_break, f"|{line}", *projects(3))
    assert [one.name for one in lines] == [NAME, f"{NAME} {line.split('|')[0]}", NAME]
    assert {(one.programme, one.issue, one.money[2028]) for one in lines} == {("1.1 แผนงานเกษตร", None, 5_000_000)}


@pytest.mark.parametrize(
    ("field", "first", "second"),
    [
        ("programme", "แผนงานเกษตร", "แผนงานเคหะ"),
        ("programme", "1.1 แผนงานเกษตร", "1.2 แผนงานเคหะ"),
        ("set", "ชุดโครงการน้ำ", "ชุดโครงการป่า"),
    ],
)
def test_headings_and_notes_between_wrapped_lines(field, first, second):
    lines = read(*HEADER, f"|{first}", *projects(1, 2), f"|{second}", *projects(3), "|หมายเหตุ ร่าง", "|รอยืนยัน")
    assert [(one.name, getattr(one, field)) for one in lines] == [(NAME, first), (NAME, first), (NAME, second)]


@pytest.mark.parametrize("footer", ["|||{}", "|||||{}", "แผนพัฒนาท้องถิ่น|||||หน้า {}"])
def test_a_page_number_is_neither_money_nor_text(footer):
    lines = read(*HEADER, *projects(1), footer.format(41), *projects(2, 3, 4, 5), footer.format(42), *projects(6))
    assert [(one.unit, one.satang) for one in lines] == [("กองช่าง", 5_000_000)] * 6


def test_a_funding_note_below_an_amount():
    lines = read(*HEADER, *projects(1), "2|ขุดสระ|สระ|70000", "|โครงการหลวง||(เงินอุดหนุน", "|||เฉพาะกิจ)", *projects(3))
    assert amounts(lines) == [50_000, 70_000, 50_000]


def test_months_in_a_header_without_merged_cells():
    header = ("ลำดับ|โครงการ|งบประมาณ|พ.ศ. 2570|||พ.ศ. 2571", "ที่||(บาท)|ต.ค.|พ.ย.|ธ.ค.|ม.ค.|ก.พ.")
    lines = read("แผนการดำเนินงาน ประจำปีงบประมาณ พ.ศ. 2571", *header, "1|ขุดสระ|70000|/|||/")
    assert [one.money for one in lines] == [{2028: 7_000_000}]


@pytest.mark.parametrize(
    ("main", "first", "second"),
    [("1.1|", "1.1.1|", "1.1.2|"), ("|1.1 ", "|1.1.1 ", "|1.1.2 "), ("|กิจกรรมหลัก : ", "|1) ", "|2) ")],
)
@pytest.mark.parametrize("name", ["ส่งเสริมกาแฟ", "กิจกรรมหลัก ส่งเสริมกาแฟ"])
def test_each_level_of_a_provincial_plan_has_a_sum(name, main, first, second):
    activities = (f"{main}อบรม||50000", f"{first}ปลูก|กองช่าง|20000", f"{second}คั่ว|กองช่าง|30000")
    umbrella = "โครงการสำคัญที่ 1 เกษตร"
    lines = read(PLAIN, f"|{umbrella}|กองคลัง|120000", f"1|{name}|กองช่าง|50000", *activities, "2|ขุดสระ|กองช่าง|70000")
    assert [(one.set, one.name) for one in lines] == [(umbrella, name), (umbrella, "ขุดสระ")]
    assert amounts(lines) == [50_000, 70_000]


def test_offices_head_a_list_with_continuous_numbers():
    lines = read(PLAIN, "|กรมชลประทาน", "1|ขุดสระ||70000", "|กรมทางหลวง", "2|ซ่อมถนน||50000")
    assert [(one.unit, one.name) for one in lines] == [("กรมชลประทาน", "ขุดสระ"), ("กรมทางหลวง", "ซ่อมถนน")]


@pytest.mark.parametrize("numbers", [((1, 2, 3), (4, 5, 6)), ((1, 2, 5), (3, 4, 6))])
def test_numbers_continue_across_sheets(numbers):
    first, second = (cells([PLAIN, *(f"{at}|ขุดสระ {at}|กองช่าง|{at}0000" for at in own)]) for own in numbers)
    found = read_projects(workbook(*first, more={"ต่อ": second}), province="TH-52")
    assert (len(found.lines), [*found.interpretation.questions]) == (6, [])


def test_a_different_table_below_a_numbered_list_keeps_its_header():
    lines = read(*HEADER, *projects(1, 2), "", "|โครงการ||ปี 2573", "|ขุดสระ||70000")
    assert lines[-1].money == {2030: 7_000_000}


def test_page_titles_in_the_name_column_are_not_wrapped_lines():
    top = ("รายละเอียดโครงการพัฒนา", "เทศบาลตำบลเหนือ", "โครงการ|หน่วยงาน|ปี 2571")
    page = ("สร้างฝาย|กองช่าง|50000", "บ้านเหนือ", "ห้วยหลวง")
    lines = read(*top, f"1. {page[0]}", *page[1:], "|- 7 -", *top, f"2. {page[0]}", *page[1:])
    assert [one.name for one in lines] == [f"1. {NAME}", f"2. {NAME}"]


def test_a_list_of_activities_is_not_a_wrapped_name():
    activities = ("|- สำรวจ", "|- ออกแบบ", "|- ก่อสร้าง")
    lines = read(PLAIN, "1|ขุดสระ||70000", *activities, "2|ซ่อมถนน||50000", *activities)
    assert [one.name for one in lines] == ["ขุดสระ", "ซ่อมถนน"]


def test_a_page_number_above_a_repeated_header_is_not_a_year():
    lines = read(*HEADER, *projects(1, 2), "|ตอนบน|2 รายการ", "|||- 47 -", *HEADER, *projects(3))
    assert [(one.name, one.money[2028]) for one in lines[1:]] == [(f"{NAME} ตอนบน", 5_000_000), (NAME, 5_000_000)]
