"""Project tables inside Word documents."""

import io
from zipfile import ZipFile

import pytest

from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.sheets import MarkKind
from tests.support.files.word_files import document, p, r, table

HEADER = ("ที่", "ชื่อโครงการ", "ปี 2571 (บาท)")
WEIR, ROAD = ("1", "ก่อสร้างฝาย", "1,500,000"), ("2", "ปรับปรุงถนน", "2,000,000")
BOTH = [("ก่อสร้างฝาย", {2028: 150_000_000}), ("ปรับปรุงถนน", {2028: 200_000_000})]


def projects(*body):
    return [(one.name, one.money) for one in read_projects(document(*body), province="TH-52").lines]


def cells(*body, **parts):
    return [[tuple(row.values) for row in sheet.rows] for sheet in open_file(document(*body, **parts)).sheets]


def test_the_title_gives_the_unit_of_a_table_with_a_merged_header():
    rows = ("ที่", "ชื่อโครงการ", ">งบประมาณ"), ("^", "^", "2571", "2572"), ("๑", "ก่อสร้างฝาย", "๑.๕", "๒")

    assert projects(p("หน่วย : ล้านบาท"), table(*rows)) == [("ก่อสร้างฝาย", {2028: 150_000_000, 2029: 200_000_000})]


@pytest.mark.parametrize("between", ["", "- ๒ -", "ประเด็นการพัฒนาที่ 2 การคมนาคม"])
@pytest.mark.parametrize("rest", [(ROAD,), (HEADER, ROAD)])
def test_a_table_continues_on_the_next_page(between, rest):
    assert projects(table(HEADER, WEIR), p(between), table(*rest)) == BOTH


@pytest.mark.parametrize("title", ["ประชากร", ""])
def test_prose_and_other_tables_are_not_projects(title):
    other = table(("ที่", "อำเภอ", "จำนวนคน"), ("1", "งาว", "54,000"))

    assert projects(p("งบประมาณ 5 ล้านบาท " * 20), table(HEADER, WEIR, ROAD), p(title), other) == BOTH


def test_the_total_below_a_table_belongs_to_it():
    total = "รวมทั้งสิ้น 1,500,000 บาท"

    assert cells(table(HEADER, WEIR), p(total), p("จึงเรียนมาเพื่อโปรดพิจารณา")) == [[HEADER, WEIR, (total,)]]


def test_a_cell_keeps_its_lines_and_loses_what_is_not_shown():
    edited = p(r("9", "<w:strike/>"), r("0", "<w:vanish/>"), "7.5", r("1", '<w:vertAlign w:val="superscript"/>'))
    tracked = p(f"<w:del>{r('1')}</w:del><w:ins>{r('2')}</w:ins>")

    [sheet] = open_file(document(table((p("12") + p("350"), edited, tracked, p(r("ยกเลิก", "<w:strike/>")))))).sheets

    assert sheet.rows[0].values == ["12\n350", "7.5", "2", "ยกเลิก"]
    assert [mark.column for mark in sheet.marks if mark.kind is MarkKind.STRUCK] == [3]


def test_borders_that_do_not_line_up_add_no_column():
    grid = "".join(f'<w:gridCol w:w="{width}"/>' for width in (500, 4000, 20, 2000))
    uneven = table(("ที่", ">ชื่อโครงการ", "ปี 2571 (บาท)"), ("1", "ก่อสร้างฝาย", ">1,500,000"))

    assert cells(uneven.replace("<w:tbl>", f"<w:tbl><w:tblGrid>{grid}</w:tblGrid>")) == [[HEADER, WEIR]]


def test_automatic_numbers_are_the_running_numbers():
    numbering = (
        '<w:abstractNum w:abstractNumId="0"><w:lvl w:ilvl="0"><w:start w:val="1"/><w:numFmt w:val="decimal"/>'
        '<w:lvlText w:val="%1"/></w:lvl></w:abstractNum><w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num>'
    )
    number = p(said='<w:numPr><w:numId w:val="1"/></w:numPr>')

    assert cells(table((number, *WEIR[1:]), (number, *ROAD[1:])), numbering=numbering) == [[WEIR, ROAD]]


def test_a_document_without_a_table_is_not_a_list():
    with pytest.raises(FileUnreadable) as refused:
        cells(p("บทที่ 1"))

    assert (refused.value.reason, refused.value.facts["kind"]) == (UnreadableReason.NOT_A_LIST, "document")


@pytest.mark.parametrize(
    "other",
    [
        [("", "อำเภอ", "ประชากร"), ("1", "งาว", "54,000")],
        [(">>ประชากร",), ("ที่", "อำเภอ", "จำนวนคน"), ("1", "งาว", "54,000")],
        [("", "นายสมชาย ใจดี", "ผู้จัดทำ")],
    ],
)
def test_an_unrelated_table_of_the_same_width_is_another_sheet(other):
    assert cells(table(HEADER, WEIR, ROAD), table(*other))[0] == [HEADER, WEIR, ROAD]


def test_a_row_continues_on_the_next_page():
    assert len(cells(table(HEADER, WEIR), table(("", "บ้านใหม่", ""), ROAD))) == 1


def test_the_next_page_can_have_another_column_at_its_right_edge():
    assert projects(table(HEADER, WEIR), table((*ROAD, ""))) == BOTH


def test_a_document_needs_no_related_parts():
    written = io.BytesIO()
    with ZipFile(io.BytesIO(document(table(HEADER, WEIR, ROAD)))) as whole, ZipFile(written, "w") as minimal:
        for name in ("_rels/.rels", "word/document.xml"):
            minimal.writestr(name, whole.read(name))

    assert [(one.name, one.money) for one in read_projects(written.getvalue(), province="TH-52").lines] == BOTH
