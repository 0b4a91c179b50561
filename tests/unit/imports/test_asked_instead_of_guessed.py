"""A reader asks where a guess would store a wrong figure, area or office, or would leave a table out."""

import pytest

from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.support.imports.list_files import workbook

TITLE = ("จำนวนครัวเรือน (ครัวเรือน)",)
PLACES = (("ป่าตาล", 25, 26), ("สันทราย", 31, 32))
FARMING, LIVESTOCK = "สำนักงานเกษตรจังหวัดลำปาง", "สำนักงานปศุสัตว์จังหวัดลำปาง"


def read(reader, file, **choices):
    reading = reader(file, province="TH-52", choices=choices)
    return reading.lines, {question.reason: question.choice.key for question in reading.interpretation.questions}


@pytest.mark.parametrize("rows", [(("รวมมิตร", 10, 11), *PLACES), (*PLACES, ("รวมมิตร", 10, 11))], ids=["first", "last"])
def test_an_outer_place_that_begins_like_a_total(rows):
    file = workbook(TITLE, ("พื้นที่", 2566, 2567), *rows)
    key = read(read_indicators, file)[1]["place_or_total"]

    for answer, expected in (("data", ("รวมมิตร", False)), ("total", (None, True))):
        lines, questions = read(read_indicators, file, **{key: answer})
        assert ([(line.place, line.is_total) for line in lines if line.values[2023] == 10], questions) == (
            [expected],
            {},
        )


def test_such_a_row_is_a_total_if_it_adds_up_the_others():
    lines, questions = read(read_indicators, workbook(TITLE, ("พื้นที่", 2566, 2567), *PLACES, ("รวมมิตร", 56, 58)))

    assert (lines[-1].is_total, questions) == (True, {})


@pytest.mark.parametrize(
    "table",
    [
        "พืช,ประเภท|ข้าว,1|อ้อย,3|ลำไย,7",
        "พืช,crop_id|ข้าว,101|อ้อย,205|ลำไย,310",
        "เลขทะเบียน,พืช|10123,ข้าว|20545,อ้อย|31077,ลำไย",
    ],
)
def test_codes_that_never_recur(table):
    header, *rows = table.split("|")
    text = "\n".join([f"ปี,จังหวัด,{header},ผลผลิต (ตัน)", *(f"2567,ลำปาง,{row},1500.5" for row in rows)])

    lines, questions = read(read_indicators, text.encode())

    assert ({line.name for line in lines}, list(questions)) == ({"ผลผลิต"}, ["code_or_value"])


def test_a_column_whose_year_is_not_filled_in():
    file = workbook(
        TITLE, ("อำเภอ", 2565, 2566, "ปี 25.."), ("แม่เมาะ", 90, 80, 85), ("งาว", 70, 65, 66), ("เถิน", 30, 31, 33)
    )

    lines, questions = read(read_indicators, file)

    assert (len(lines), list(questions)) == (3, ["unexplained_column"])


def test_a_sheet_of_figures_with_unknown_headings():
    other = [("สิ่งที่ทำ", "ก้อนแรก"), ("ทำถนน", 500_000), ("ทำฝาย", 250_000)]
    notes = [("ที่", "คำอธิบาย"), (1, "กรอกเป็นบาท"), (2, "ส่งภายในเดือนนี้")]
    file = workbook(("ชื่อโครงการ", "ปี 2571"), ("ขุดสระ", 900_000), ("ปลูกป่า", 70_000), more={"เพิ่ม": other, "วิธี": notes})

    assert read(read_projects, file)[1] == {"unread_sheet": "sheet@เพิ่ม"}
    assert read(read_projects, file, **{"sheet@เพิ่ม": "skip"})[1] == {}
    assert read(read_projects, file, **{"sheet@เพิ่ม": "read"})[1] == {"missing_column": "column:A@เพิ่ม"}
    lines, questions = read(read_projects, file, **{"column:A@เพิ่ม": "name", "column:B@เพิ่ม": "2571"})
    assert ([line.money[2028] // 100 for line in lines], questions) == ([900_000, 70_000, 500_000, 250_000], {})


def test_a_title_and_a_column_that_name_different_offices():
    def file(second):
        rows = (("ขุดสระ", FARMING, 900_000), ("ปลูกป่า", second, 700_000))
        return workbook((f"บัญชีโครงการ {LIVESTOCK}",), ("ชื่อโครงการ", "หน่วยงาน", "ปี 2571"), *rows)

    key = read(read_projects, file(FARMING))[1]["clues_differ"]

    for office in (FARMING, LIVESTOCK):
        lines, questions = read(read_projects, file(FARMING), **{key: office})
        assert ([line.unit for line in lines], questions) == ([office, office], {})
    assert read(read_projects, file(LIVESTOCK))[1] == {}
