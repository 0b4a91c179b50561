"""Context, counts, formatting and choices in holiday lists."""

import pytest

from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.imports.readers.kinds.holidays.reader import decode, read_holidays, read_lines
from tests.support.imports.list_files import struck_out, workbook

HEADS = ("ที่", "วันที่", "ชื่อวันหยุด")
SONGKRAN, FAIR = (1, "13-15 เม.ย. 2570", "วันสงกรานต์"), (2, "14 พ.ค. 2570", "งานประจำปี")


def read(*rows, area=None, choices=None, **book):
    return read_holidays(workbook(*rows, **book), area_of=find_area, area=area, choices=choices)


def days(found):
    return [line.trouble or str(line.holiday.date) for line in found.lines]


@pytest.mark.parametrize(
    ("rows", "sheet"),
    [
        ([("วันหยุดราชการประจำปี พ.ศ. ๒๕๗๐",), ("ประกาศ ณ วันที่ 1 ธันวาคม 2569",), HEADS, (1, "14 ต.ค.", "งาน")], "ก"),
        ([("วันหยุด ปีงบประมาณ 2571",), HEADS, (1, "14 ตุลาคม", "งาน")], "ก"),
        ([HEADS, (1, "14/10", "งาน")], "2570"),
        ([HEADS, (1, 14, "งาน")], "ต.ค. 70"),
        ([HEADS, ("ปี 2570",), ("เดือนตุลาคม",), (1, 14, "งาน")], "ก"),
        ([("เดือน", "วันที่", "ชื่อ"), ("ตุลาคม", 14, "งาน")], "ปี 2570"),
        ([("วันหยุดปี 2570",), ("พฤหัสบดี", "14 ตุลาคม", "งาน")], "ก"),
        ([("วันหยุดปี 2570",), ("1. งาน วันพฤหัสบดีที่ 14 ตุลาคม",)], "ก"),
    ],
)
def test_the_context_completes_a_date(rows, sheet):
    found = read(*rows, sheet=sheet)
    assert (days(found), found.lines[0].holiday.name, found.interpretation.questions) == (["2027-10-14"], "งาน", [])
    assert len(found.interpretation.roles) == len(rows)
    (as_text,) = read_lines(decode(workbook(*rows, sheet=sheet)), area_of=find_area)
    assert as_text.holiday == found.lines[0].holiday


@pytest.mark.parametrize("title", ["วันหยุดราชการ", "วันหยุดราชการ 2569 - 2570"])
def test_an_unclear_year_is_a_question(title):
    rows = [(title,), HEADS, (1, "31 ธ.ค. - 1 ม.ค.", "วันปีใหม่")]
    (question,) = read(*rows).interpretation.questions
    assert "sheet_unused" not in [one.code for one in read(*rows).findings]
    answered = read(*rows, choices={question.choice.key: "2570"})
    assert (days(answered), answered.interpretation.questions) == (["2027-12-31", "2028-01-01"], [])


def test_each_sheet_has_its_own_province():
    found = read(HEADS, FAIR, sheet="น่าน", more={"ข": [("วันหยุดจังหวัดแพร่ประจำปี 2570",), HEADS, FAIR], "ปก": [("คำนำ",)]})
    assert [line.holiday.area for line in found.lines] == ["TH-55", "TH-54"]
    assert [(one.code, one.sheet) for one in found.findings] == [("sheet_unused", "ปก")]


def test_an_area_that_contradicts_the_file_is_a_question():
    (question,) = read(HEADS, FAIR, sheet="น่าน", area="TH-52").interpretation.questions
    assert list(question.choice.options) == ["TH-52", "TH-55"]


def test_the_nation_is_reported_as_an_assumption():
    assert [one.code for one in read(HEADS, FAIR).findings] == ["assumed"]


@pytest.mark.parametrize(("stated", "asks"), [(4, False), (19, True)])
def test_the_stated_number_of_days_is_checked(stated, asks):
    found = read(HEADS, SONGKRAN, FAIR, (None, f"รวม {stated} วัน"))
    assert (len(found.lines), len(found.interpretation.questions)) == (4, asks)


def test_a_holiday_can_span_rows():
    rows = [
        (1, "13 เม.ย. 70", "วันสงกรานต์"),
        (None, "14 เม.ย. 70"),
        (2, "15 เม.ย. 70", '"'),
        (3, '"', "งาน"),
        (None, None, "ประจำปี"),
    ]
    found = [(line.holiday.date.day, line.holiday.name) for line in read(HEADS, *rows).lines]
    assert found == [(13, "วันสงกรานต์"), (14, "วันสงกรานต์"), (15, "วันสงกรานต์"), (15, "งาน ประจำปี")]


def test_a_cancellation_applies_to_merged_rows():
    assert days(read((*HEADS, "หมายเหตุ"), (*SONGKRAN, "ยกเลิก"), FAIR, merged=["D2:D3"])) == ["cancelled"] * 4


def test_a_struck_out_holiday_is_skipped_also_in_the_editable_text():
    content = struck_out(workbook(HEADS, SONGKRAN, FAIR), row=2)
    found = read_holidays(content, area_of=find_area, area="TH-52")
    assert (days(found), [one.code for one in found.findings]) == (["2027-05-14"], ["struck_out"])
    assert "สงกรานต์" not in decode(content)


def test_the_kind_can_be_ticked_once():
    found = read((*HEADS, "ประจำปี", "พิเศษ"), (*SONGKRAN, "✓", "✓"), (*FAIR, None, "✓"))
    assert [line.trouble or line.holiday.kind for line in found.lines] == ["no_kind", "special"]


def test_a_user_picks_the_date_column():
    assert days(read((*HEADS, "หยุดจริง"), (*FAIR, "17 พ.ค. 70"), choices={"column:D": "date"})) == ["2027-05-17"]


@pytest.mark.parametrize("year", ["2027", "2028"])
def test_the_year_of_a_january_after_december_is_a_question(year):
    rows = [("วันหยุดปี 2570",), HEADS, (1, "31 ธ.ค.", "วันสิ้นปี"), (2, "3 ม.ค.", "ชดเชย"), (3, "4 ม.ค.", "พิเศษ")]
    (question,) = read(*rows).interpretation.questions
    assert days(read(*rows, choices={question.choice.key: year})) == ["2027-12-31", f"{year}-01-03", f"{year}-01-04"]


def test_an_exception_in_the_title_is_not_the_area():
    (question,) = read(("วันหยุดราชการ ยกเว้นจังหวัดยะลา",), HEADS, FAIR).interpretation.questions
    assert (question.reason, question.choice.value) == ("holiday_area", "TH")


@pytest.mark.parametrize(("stated", "questions"), [(4, []), (5, ["mismatch"])])
def test_a_grand_total_covers_all_sheets(stated, questions):
    found = read(HEADS, SONGKRAN, more={"ต่อ": [HEADS, FAIR, (f"รวมทั้งสิ้น {stated} วัน",)]})
    assert [one.reason for one in found.interpretation.questions] == questions


@pytest.mark.parametrize(
    "rows",
    [
        [HEADS, (1, "6 เมษายน 2570", "วันจักรี"), (2, '13 " "', "วันสงกรานต์")],
        [HEADS, (1, "Tuesday, April 6", "วันจักรี"), (2, "April 13th", "วันสงกรานต์")],
        [(1, "วันอังคาร", 6, "เมษายน", "วันจักรี"), (2, "วันอังคาร", 13, "เมษายน", "วันสงกรานต์")],
    ],
)
def test_partial_dates_are_completed(rows):
    assert days(read(*rows, sheet="2570")) == ["2027-04-06", "2027-04-13"]


@pytest.mark.parametrize("month", ["กรกฎาคม", "กรกฏาคม", "กรกดาคม"])
def test_a_commonly_misspelled_month_is_read(month):
    rows = ("วันหยุดปี 2570",), ("ลำดับ", "วัน/เดือน", "รายละเอียด"), (1, f"28 {month}", "งาน")
    assert days(read(*rows)) == ["2027-07-28"]


def test_a_description_does_not_replace_the_name():
    found = read(("วันที่", "รายละเอียด", "ชื่อวันหยุด"), ("14 พ.ค. 2570", "ตามประกาศ", "งาน"))
    assert [line.holiday.name for line in found.lines] == ["งาน"]


def test_a_name_that_mentions_a_weekday_is_not_a_weekday_column():
    (line,) = read(("2027-02-22", "ชดเชยวันมาฆบูชา (วันอาทิตย์)", "Substitute for Makha Bucha Day (Sunday)")).lines
    assert (line.trouble, line.holiday.name) == (None, "ชดเชยวันมาฆบูชา (วันอาทิตย์)")
