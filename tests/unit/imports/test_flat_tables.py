"""The choice between a flat table and a printed layout, and the limit on cells."""

import pytest

from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.formats import collector
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.participation.opinions.reader import read_opinions
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.support.imports.list_files import csv_text, open_document, web_page, workbook

HEADER = "ปีงบประมาณ,ชื่อโครงการ,หน่วยงาน,งบประมาณ (บาท)"
ROWS = ("2571,ขุดสระ,กองช่าง,121000", "2571,วางท่อ,กองช่าง,235000", "2571,ซ่อมฝาย,กองช่าง,417000")


def read(*rows, reader=read_projects, **choices):
    return reader("\n".join(rows).encode(), province="TH-52", choices=choices)


def summary(found):
    (layout,) = (choice for choice in found.interpretation.choices if choice.aspect == "layout")
    return layout.value, layout.source.row, len(found.lines)


@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        ((HEADER, *ROWS), ("flat", 1, 3)),
        (("บัญชีโครงการ", HEADER, *ROWS), ("printed", 1, 3)),
        ((HEADER, *ROWS, ",รวม,,773000"), ("printed", 5, 3)),
        ((HEADER, ROWS[0], "2571,รวม,กองช่าง,121000", *ROWS[1:]), ("printed", 3, 3)),
        ((HEADER, "2571,โครงการน้ำ,กองช่าง,", "2571,กิจกรรมที่ 1 ขุด,กองช่าง,773000"), ("printed", 3, 1)),
        ((HEADER, ROWS[0], HEADER, *ROWS[1:]), ("printed", 3, 3)),
        (("บัญชีโครงการ", HEADER, ROWS[0], "2571,โครงการ,กองช่าง,", *ROWS[1:]), ("printed", 1, 4)),
    ],
)
def test_the_layout_cites_its_row(rows, expected):
    found = read(*rows)

    assert (summary(found), found.interpretation.outcome.baht) == (expected, 773_000)


@pytest.mark.parametrize("choices", [{}, {"layout": "flat"}])
@pytest.mark.parametrize("total", [",รวม,,773000", ",,,773000", "2571,รวม,กองช่าง,773000", "2571,งานน้ำ,กองช่าง,773000"])
def test_a_sum_is_never_added_silently(total, choices):
    result = read(HEADER, *ROWS, total, **choices).interpretation

    assert result.outcome.baht == 773_000 or result.questions


@pytest.mark.parametrize(
    "rows", [("2571,งบลงทุน,กองช่าง,780000", *ROWS), (*ROWS[:2], "2571,งานน้ำ ผลรวม,กองช่าง,356000", ROWS[2])]
)
def test_a_budget_subtotal_with_all_cells_filled_is_not_added(rows):
    found = read("ปีงบประมาณ,รายการ,หน่วยดำเนินงาน,งบประมาณ", *rows, reader=read_budget)

    assert found.interpretation.outcome.baht == 773_000


def test_the_user_switches_the_layout():
    rows = (HEADER, *ROWS, "2571,กิจกรรมที่ 1 อบรม,กองช่าง,50000")

    assert [len(read(*rows, layout=layout).lines) for layout in ("flat", "printed")] == [4, 3]
    assert len(read("บัญชีโครงการ", *rows, layout="flat").lines) == 4


def test_a_row_that_the_user_calls_data_is_no_header():
    found = read(HEADER, ROWS[0], "2570,โครงการ,หน่วยงาน,", ",ขุดคลอง", *ROWS[1:], **{"row:3": "data"})

    assert (len(found.interpretation.tables), found.interpretation.outcome.baht) == (1, 773_000)


def test_other_lists_are_read_literally():
    staff = ("ชื่อ-สกุล,ตำแหน่ง", "สมมติ ใจดี,นิติกร", "รวม มีสุข,ผู้ตรวจสอบภายใน", "ทดลอง รักงาน,นิติกร")
    opinions = "ความคิดเห็น,ภาคส่วน\nขอถนนใหม่,เอกชน\nรวม 3 หมู่บ้าน,เอกชน\nขอน้ำประปา,เอกชน"
    statistics = ("ตัวชี้วัด,2565,2566", "ประชากร,700,710", "ครัวเรือน,2565,2567", "โรงงาน,20,21")

    assert summary(read(*staff, reader=read_staff)) == ("flat", 1, 3)
    assert summary(read_opinions(opinions.encode())) == ("flat", 1, 3)
    assert summary(read(*statistics, reader=read_indicators)) == ("flat", 1, 3)


@pytest.mark.parametrize("write", [csv_text, workbook, open_document, web_page])
@pytest.mark.parametrize(("limit", "size"), [("rows", 3), ("columns", 4), ("cells", 12)])
def test_a_refusal_names_its_limit(write, limit, size, monkeypatch):
    content = write(("ก", "ข"), ("ก", "ข", "ค", "ง"), ("ก", "ข"))
    content = content.encode() if isinstance(content, str) else content
    monkeypatch.setattr(collector, f"MAX_{limit.upper()}", size)
    open_file(content)
    monkeypatch.setattr(collector, f"MAX_{limit.upper()}", size - 1)

    with pytest.raises(FileUnreadable) as refusal:
        open_file(content)

    assert refusal.value.facts["limit"] == limit


@pytest.mark.parametrize("reader", [read_projects, read_budget])
@pytest.mark.parametrize("name", ["กิจกรรมวันเด็ก", "แผนงานป้องกันไฟป่า"])
def test_rows_with_their_own_year_are_records(reader, name):
    rows = ("โครงการฝาย,2571,110000", f"{name},2571,53000", "โครงการถนน,2571,237000")

    found = read("โครงการ,ปีงบประมาณ,งบประมาณ", *rows, reader=reader)

    assert (summary(found), [*found.interpretation.questions]) == (("flat", 1, 3), [])


def test_a_chosen_header_overrules_a_header_among_the_records():
    found = read(HEADER, ROWS[0], "หน่วยงาน,โครงการ,2570,", *ROWS[1:], header_rows="1")

    assert (len(found.interpretation.tables), found.interpretation.outcome.baht) == (1, 773_000)


def test_an_outdated_subtotal_with_a_year_is_not_added():
    rows = ("ประเด็นการพัฒนาที่ 1 น้ำ,2571,350000", "โครงการฝาย,2571,110000", "โครงการถนน,2571,237000")

    assert read("โครงการ,ปีงบประมาณ,งบประมาณ", *rows).interpretation.outcome.baht == 347_000


@pytest.mark.parametrize("reader", [read_projects, read_budget, read_progress])
@pytest.mark.parametrize("layout", ["flat", "printed"])
def test_a_record_that_may_be_an_outdated_subtotal_is_reported(reader, layout):
    rows = ("โครงการ,ปีงบประมาณ,งบประมาณ,เบิกจ่าย", "รวมงานน้ำ,2571,350000,9", "ฝาย,2571,110000,2", "สระ,2571,237000,3")

    def cells(**choices):
        findings = read(*rows, reader=reader, layout=layout, **choices).findings
        return [finding.text for finding in findings if finding.code == "possible_total"]

    assert (cells(), cells(**{"row:2": "data"})) == (["A2"], [])
    assert read(*rows, reader=reader, layout=layout, **{"row:2": "total"}).interpretation.outcome.baht == 347_000
