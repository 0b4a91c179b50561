"""Records over several rows, titles, ticks, counts and choices in staff lists."""

import pytest

from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.staff import mask_staff, read_staff
from tests.support.imports.list_files import struck_out, workbook

HEADS = ("ที่", "ชื่อ-สกุล", "ตำแหน่ง")
ONE, TWO = (1, "นายสมมติ ใจดี", "นิติกร"), (2, "นางทดลอง รักงาน", "นักวิชาการ")
OFFICE = "สำนักงานเกษตรจังหวัดน่าน"


def read(*rows, choices=None, **book):
    return read_staff(workbook(*rows, **book), province="TH-55", choices=choices)


def codes(found):
    return [one.code for one in found.findings]


@pytest.mark.parametrize(
    "rows",
    [
        [(*HEADS, "สังกัด"), (1, "นายสมมติ", "นิติกร", "สำนักงานเกษตร"), (None, "ใจดี", "ชำนาญการ", "จังหวัดน่าน")],
        [(*HEADS, "สังกัด"), (*ONE, OFFICE), (None, None, "ชำนาญการ")],
        [("ที่", "ชื่อ-สกุล / ตำแหน่ง", "สังกัด"), (*ONE[:2], OFFICE), (None, "นิติกรชำนาญการ")],
        [(*HEADS[:2], "ตำแหน่ง / สังกัด"), (*ONE[:2], "นิติกรชำนาญการ"), (None, None, OFFICE)],
    ],
)
def test_a_person_typed_over_two_rows_is_one(rows):
    found = read(*rows)
    assert [(one.name, one.position, one.unit) for one in found.lines] == [("สมมติ ใจดี", "นิติกรชำนาญการ", OFFICE)]
    assert codes(found) == ["joined"]


@pytest.mark.parametrize("second", ["รักษาการหัวหน้าฝ่าย", "เกษตรอำเภอ"])
def test_a_second_position_is_not_the_office_of_the_next_person(second):
    found = read(HEADS, ONE, (None, None, second), TWO, (None, None, "(นายผู้ลงนาม ท้ายเอกสาร)"), ("รวม 2 คน",))
    assert [(one.name[:5], one.unit) for one in found.lines] == [("สมมติ", None), ("สมมติ", None), ("ทดลอง", None)]
    assert codes(found) == []


@pytest.mark.parametrize("title", [f"บัญชีรายชื่อข้าราชการ{OFFICE} ประจำปี 2570", f"หน่วยงาน : {OFFICE}", f"{OFFICE} (1 คน)"])
def test_a_title_names_the_office(title):
    assert read((title,), HEADS, ONE).lines[0].unit == OFFICE
    assert read((title,), HEADS, ONE, choices={"context:unit": "none"}).lines[0].unit is None


def test_dates_follow_ditto_marks_and_merged_cells():
    found = read((*HEADS, "ตั้งแต่", "ถึง"), (*ONE, "1/10/66", "30/9/70"), (*TWO, '-"-'), merged=["E2:E3"])
    assert [one.told for one in found.lines] == [{"from": "2023-10-01", "to": "2027-09-30"}] * 2


@pytest.mark.parametrize("heads", [[(*HEADS[:2], "ประธาน", "กรรมการ")], [HEADS, (None, None, "ประธาน", "กรรมการ")]])
def test_a_position_can_be_ticked_once(heads):
    found = read(*heads, (*ONE[:2], None, "✓"), (*TWO[:2], "✓", "✓"))
    assert ([one.position for one in found.lines], codes(found)) == (["กรรมการ", None], ["several_answers"])


@pytest.mark.parametrize(
    ("rows", "asks"),
    [
        ([HEADS, ONE, TWO, ("รวม ๒ คน",)], False),
        ([HEADS, ONE, TWO, (3, "ว่าง", "นิติกร"), ("รวม", 3, "อัตรา")], False),
        ([(*HEADS, "เงินเดือน"), (*ONE, 300), (*TWO, 400), ("รวม", None, None, 700)], False),
        ([HEADS, (f"{OFFICE} (1 คน)",), ONE, ("สำนักงานจังหวัด (1 คน)",), TWO, ("รวม 1 คน",), ("รวม 2 คน",)], False),
        ([HEADS, ONE, TWO, (None, "นายลอง ทำดู", "นิติกร")], False),
        ([HEADS, ONE, TWO, (None, "ปรับปรุง ล่าสุด")], True),
        ([HEADS, ONE, TWO, ("รวม 25 คน",)], True),
        ([("รายชื่อ จำนวน 25 คน",), HEADS, ONE, TWO], True),
    ],
)
def test_stated_counts_are_checked(rows, asks):
    found = read(*rows)
    assert len(found.interpretation.questions) == asks
    assert len(found.interpretation.roles) == len(rows)
    assert read(*rows, choices={"mismatch": "accept"}).interpretation.questions == []


@pytest.mark.parametrize("stated", [2, 3])
def test_a_struck_out_person_is_reported_and_explains_the_count(stated):
    content = struck_out(workbook(HEADS, ONE, TWO, (3, "นายลอง ทำดู", "นิติกร"), (f"รวม {stated} คน",)), row=3)
    found = read_staff(content, province="TH-55")
    assert ([one.at.row for one in found.lines], codes(found)) == ([2, 4], ["struck_out"])


def test_a_user_corrects_columns_and_rows():
    found = read((*HEADS[:2], "หน้าที่"), ONE, TWO, choices={"column:C": "position", "row:3": "note"})
    assert [one.position for one in found.lines] == ["นิติกร"]


def test_a_masked_sheet_gives_the_same_people_and_findings():
    rows = [(*HEADS, "โทร", "อื่น", "ลับ"), (1, "นายสมมติ ใจดี โทร 080-000-0001", "นิติกร", 800000001, "1999900050011", "หนี้")]
    opened = open_file(workbook(*rows, hidden="F"))
    masked = mask_staff(opened)
    assert [secret for secret in ("0001", "50011", "หนี้") if secret in str(masked)] == []
    assert mask_staff(masked) == masked
    before, after = (read_staff(one, province="TH-55") for one in (opened, masked))
    assert (after.lines, after.findings) == (before.lines, before.findings)
    for column in "DEF":
        assert read_staff(opened, province="TH-55", choices={f"column:{column}": "unit"}).lines[0].unit is None


def test_two_ticked_offices_do_not_become_the_office_above():
    offices = "สำนักงานเกษตรจังหวัดลำปาง", "สำนักงานประมงจังหวัดลำปาง"
    rows = [("ชื่อ-สกุล", "ตำแหน่ง", *offices), ('"นายมานะ ใจดี', "นิติกร", "/"), ("นางมาลี มีสุข", "นิติกร", "/", "/")]
    lines = read_staff(workbook(*rows), province="TH-52").lines
    assert [(line.name, line.unit) for line in lines] == [("มานะ ใจดี", offices[0]), ("มาลี มีสุข", None)]
