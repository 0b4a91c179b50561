"""The office, year and unit of money of a list are asked for if its clues conflict, and only then."""

from __future__ import annotations

import pytest

from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from tests.support.imports.list_files import workbook

ROWS = (("โครงการซ่อมฝาย", 120_000), ("โครงการขุดสระ", 85_000))
HEAD = ("ชื่อโครงการ", "งบประมาณ 2571 (บาท)")
FIGURE = {read_projects: "งบประมาณ", read_budget: "งบประมาณ", read_progress: "เบิกจ่าย"}
YEAR = ("ประจำปีงบประมาณ พ.ศ. 2571",)
LIVESTOCK = "สำนักงานปศุสัตว์จังหวัดลำปาง"
FISHERIES = "สำนักงานประมงจังหวัดลำปาง"


def read(reader, *rows, sheet="Sheet1", answer=None):
    """Read a sheet. With `answer`, read it again with that answer to its only question."""
    content = workbook(*rows, sheet=sheet)
    reading = reader(content, province="TH-52")
    if answer is None:
        return reading
    (question,) = reading.interpretation.questions
    assert answer in question.choice.options
    reading = reader(content, province="TH-52", choices={question.choice.key: answer})
    assert not reading.interpretation.questions
    return reading


def asked(reading):
    return [question.reason for question in reading.interpretation.questions]


def unused(reading):
    return [finding.text for finding in reading.findings if finding.code == "row_unused"]


def years(reading):
    line = reading.lines[0]
    return [*line.money] if hasattr(line, "money") else [getattr(line, "fiscal_year", None) or line.year]


@pytest.mark.parametrize(
    "title",
    ["สำนักงานที่ดินจังหวัดลำปาง", "แขวงทางหลวงลำปางที่ 1", "สำนักงานการท่องเที่ยวและกีฬาจังหวัดลำปาง", "โรงพยาบาลลำปาง", "กองช่าง"],
)
def test_the_name_of_an_office_is_used_without_a_question(title) -> None:
    reading = read(read_projects, (title,), HEAD, *ROWS)

    assert (reading.lines[0].unit, asked(reading)) == (title, [])


@pytest.mark.parametrize("title", ["สมาคมที่ผ่านการคัดเลือก", "โรงเรียนในสังกัด", "เทศบาลทุกแห่ง", "มูลนิธิซึ่งรับเงินอุดหนุน"])
def test_a_description_of_the_rows_is_not_their_office(title) -> None:
    reading = read(read_projects, (title,), HEAD, *ROWS)

    assert (reading.lines[0].unit, asked(reading)) == (None, ["title_describes_rows"])
    assert read(read_projects, (title,), HEAD, *ROWS, answer=title).lines[0].unit == title


@pytest.mark.parametrize(
    "title",
    [
        "โรงเรียนขนาดเล็ก",
        "องค์กรปกครองส่วนท้องถิ่นในจังหวัดลำปาง",
        "โรงเรียนขยายโอกาสในจังหวัดลำปาง",
        "สมาคมผู้รับเงินอุดหนุน จังหวัดลำปาง",
        "เทศบาลในจังหวัดลำปาง",
    ],
)
def test_a_title_that_may_be_a_common_noun_is_confirmed(title) -> None:
    assert read(read_projects, (title,), HEAD, *ROWS, answer="none").lines[0].unit is None


@pytest.mark.parametrize("above", ["สำนักงานปลัดกระทรวงสาธารณสุข", "แผนพัฒนาจังหวัดลำปาง ฉบับทบทวน พ.ศ. 2569"])
def test_a_national_office_or_the_year_of_a_revision_contradicts_nothing(above) -> None:
    reading = read(read_projects, (above,), ("สำนักงานสาธารณสุขจังหวัดลำปาง",), HEAD, *ROWS)

    assert (reading.lines[0].unit, years(reading), asked(reading)) == ("สำนักงานสาธารณสุขจังหวัดลำปาง", [2028], [])


def test_an_answer_about_one_block_leaves_the_others_their_offices() -> None:
    rows = [("กองช่าง",), ("ที่", *HEAD), (1, *ROWS[0]), (), ("สมาคมที่ผ่านการคัดเลือก",), ("ที่", *HEAD), (1, *ROWS[1])]

    assert [line.unit for line in read(read_projects, *rows, answer="none").lines] == ["กองช่าง", None]


def test_only_offices_of_the_same_kind_contradict_each_other() -> None:
    assert not asked(read(read_projects, ("เทศบาลตำบลห้วยใส",), HEAD, *ROWS, sheet="กองคลัง"))
    assert read(read_projects, ("กองช่าง",), HEAD, *ROWS, sheet="กองคลัง", answer="กองคลัง").lines[0].unit == "กองคลัง"


@pytest.mark.parametrize("reader", FIGURE)
@pytest.mark.parametrize("place", ["heading", "title", "note"])
def test_two_units_of_money_are_one_question_that_quotes_both(reader, place) -> None:
    rows = [
        YEAR,
        ("หน่วย : พันบาท",),
        *[("หน่วย : บาท",)] * (place == "title"),
        ("ชื่อโครงการ", FIGURE[reader] + " (บาท)" * (place == "heading")),
        *ROWS,
        *[("หมายเหตุ หน่วย : บาท",)] * (place == "note"),
    ]

    (question,) = read(reader, *rows).interpretation.questions

    assert "A2 “หน่วย : พันบาท”" in question.facts["clues"]
    line = read(reader, *rows, answer="baht").lines[0]
    assert next(getattr(line, name) for name in ("satang", "amount", "paid") if hasattr(line, name)) == 12_000_000


@pytest.mark.parametrize("reader", FIGURE)
@pytest.mark.parametrize("answer", [2027, 2028])
def test_two_titles_with_different_years_are_a_question(reader, answer) -> None:
    rows = [YEAR, ("ปีงบประมาณ 2570",), ("ชื่อโครงการ", f"{FIGURE[reader]} (บาท)"), *ROWS]

    assert years(read(reader, *rows, answer=str(answer))) == [answer]


@pytest.mark.parametrize(("reader", "answer"), [(read_projects, "year:2027"), (read_budget, "2027")])
def test_a_title_can_overrule_the_year_of_the_only_money_column(reader, answer) -> None:
    assert years(read(reader, ("ปีงบประมาณ 2570",), HEAD, *ROWS, answer=answer)) == [2027]


@pytest.mark.parametrize("reader", [read_budget, read_progress])
def test_a_title_can_overrule_the_year_of_all_rows(reader) -> None:
    rows = [YEAR, ("ชื่อโครงการ", f"{FIGURE[reader]} (บาท)", "ปีงบประมาณ"), *((*row, 2570) for row in ROWS)]

    assert years(read(reader, *rows, answer="2028")) == [2028]


@pytest.mark.parametrize("reader", FIGURE)
def test_the_period_of_a_plan_does_not_contradict_its_year(reader) -> None:
    reading = read(reader, ("แผนพัฒนา ปีงบประมาณ 2569-2573",), YEAR, ("ชื่อโครงการ", f"{FIGURE[reader]} (บาท)"), *ROWS)

    assert (years(reading), asked(reading)) == ([2028], [])


@pytest.mark.parametrize(
    ("reader", "headings", "field"),
    [
        (read_projects, ("แผนงาน", *HEAD), "programme"),
        (read_budget, ("โครงการ", "รายการ", HEAD[1]), "project"),
        (read_progress, ("ชื่อโครงการ", "กิจกรรม", "เบิกจ่าย (บาท)"), "name"),
    ],
)
def test_a_name_from_the_row_above_is_a_choice(reader, headings, field) -> None:
    content = workbook(YEAR, headings, ("ชลประทาน", "ซ่อมฝาย", 120_000), (None, "ขุดสระ", 85_000))

    reading = reader(content, province="TH-52")

    (choice,) = (choice for choice in reading.interpretation.choices if choice.aspect == "empty_cells")
    assert (choice.source.address, getattr(reading.lines[1], field), asked(reading)) == ("A4", "ชลประทาน", [])
    corrected = reader(content, province="TH-52", choices={choice.key: "empty"})
    assert getattr(corrected.lines[1], field) != "ชลประทาน"


def test_a_progress_sheet_reports_an_office_in_its_title_that_no_row_gets() -> None:
    reading = read(read_progress, YEAR, ("สำนักงานเกษตรจังหวัดลำปาง",), ("ชื่อโครงการ", "เบิกจ่าย (บาท)"), *ROWS)

    assert ("row_unused", "สำนักงานเกษตรจังหวัดลำปาง") in [(finding.code, finding.text) for finding in reading.findings]


@pytest.mark.parametrize("reader", FIGURE)
def test_a_short_year_as_the_name_of_a_sheet_contradicts_its_title(reader) -> None:
    rows = [YEAR, ("ชื่อโครงการ", f"{FIGURE[reader]} (บาท)"), *ROWS]

    assert years(read(reader, *rows, sheet="69")) == [2028]
    assert years(read(reader, *rows, sheet="69", answer="2026")) == [2026]
    assert [asked(read(reader, *rows, sheet=name)) for name in ("71", "3", "45")] == [[], [], []]
    assert not asked(read(reader, (f"ตารางที่ 69 {YEAR[0]}",), *rows[1:], sheet="69"))


@pytest.mark.parametrize(
    ("reader", "answer", "expected"), [(read_projects, "2028", [2028, 2029]), (read_budget, "2028", [2028])]
)
def test_a_title_is_compared_with_several_year_columns(reader, answer, expected) -> None:
    rows = [("ชื่อโครงการ", "งบประมาณ 2572 (บาท)", "งบประมาณ 2573 (บาท)"), *((*row, 40_000) for row in ROWS)]

    assert years(read(reader, YEAR, *rows, answer=answer)) == expected
    assert not asked(read(reader, ("ประจำปีงบประมาณ พ.ศ. 2573",), *rows))


def test_a_plan_may_be_revised_before_its_first_year() -> None:
    title = ("แผนพัฒนา พ.ศ. 2572-2576 ฉบับทบทวน ประจำปีงบประมาณ 2571",)
    rows = [("ชื่อโครงการ", "งบประมาณ 2572 (บาท)", "งบประมาณ 2573 (บาท)"), *((*row, 40_000) for row in ROWS)]

    assert not asked(read(read_projects, title, *rows))


@pytest.mark.parametrize("reader", [read_projects, read_budget])
@pytest.mark.parametrize("second", [2572, 2573])
def test_a_title_is_compared_with_the_years_of_the_rows(reader, second) -> None:
    rows = [("ชื่อโครงการ", "งบประมาณ (บาท)", "ปีงบประมาณ"), (*ROWS[0], 2572), (*ROWS[1], second)]

    assert years(read(reader, YEAR, *rows, answer="2028")) == [2028]
    assert years(read(reader, YEAR, *rows, answer="2029")) == [2029]
    assert not asked(read(reader, (f"ประจำปีงบประมาณ พ.ศ. {second}",), *rows))


def test_a_title_is_compared_with_the_year_of_the_payments() -> None:
    assert years(read(read_progress, YEAR, ("ชื่อโครงการ", "เบิกจ่าย ปี 2572 (บาท)"), *ROWS, answer="2029")) == [2029]
    assert not asked(read(read_progress, YEAR, ("ชื่อโครงการ", "เบิกจ่าย ต.ค. 2570 (บาท)"), *ROWS))


def test_a_note_that_calls_another_office_responsible_is_asked_about_or_reported() -> None:
    note = ("หมายเหตุ: หน่วยงานรับผิดชอบ กองคลัง",)

    assert read(read_projects, ("กองช่าง",), HEAD, *ROWS, note, answer="กองคลัง").lines[0].unit == "กองคลัง"
    findings = read(read_projects, ("หน่วยงาน: กองช่าง",), HEAD, *ROWS, note).findings
    assert ("row_unused", note[0]) in [(finding.code, finding.text) for finding in findings]
    short = ("หมายเหตุ: หน่วยงานรับผิดชอบ: ททท.",)
    assert unused(read(read_projects, ("หน่วยงาน: กองช่าง",), HEAD, *ROWS, short)) == [short[0]]
    duty = ("หมายเหตุ: หน่วยงานรับผิดชอบ ต้องรายงานผลทุกไตรมาส",)
    assert "row_unused" not in [finding.code for finding in read(read_projects, HEAD, *ROWS, duty).findings]


@pytest.mark.parametrize(("province", "expected"), [("TH-52", ["จ.น่าน"]), ("TH-55", [])])
def test_names_and_offices_tell_the_province_of_a_list_without_locations(province, expected) -> None:
    rows = [("ซ่อมฝาย อำเภอปัว", 120_000, None), ("ขุดสระ", 85_000, "สำนักงานเกษตรจังหวัดน่าน"), ("ลานตาก", 95_000, None)]

    findings = read_projects(workbook((*HEAD, "หน่วยงาน"), *rows), province=province).findings

    assert [finding.text for finding in findings if finding.code == "other_province"] == expected


@pytest.mark.parametrize(
    "title",
    [
        "บัญชีโครงการ {} ปีงบประมาณ พ.ศ. 2571",
        "โครงการของ{} พ.ศ. 2571",
        "บัญชีโครงการ {} จ.ลำปาง ปีงบฯ 2571 (ฉบับทบทวน)",
        "บัญชีโครงการ ปี 2571 ({})",
        "บัญชีโครงการ {} จำนวน 2 โครงการ",
    ],
)
def test_an_office_within_a_title_is_used_without_a_question(title) -> None:
    reading = read(read_projects, (title.format(LIVESTOCK),), HEAD, *ROWS)

    assert (reading.lines[0].unit, asked(reading), unused(reading)) == (LIVESTOCK, [], [])


@pytest.mark.parametrize("title", ["{}", "บัญชีโครงการของ{} ปีงบประมาณ 2571"])
@pytest.mark.parametrize(("name", "is_office"), [("โครงการชลประทานลำปาง", True), ("โครงการชลประทานขนาดเล็ก", False)])
def test_a_provincial_irrigation_project_is_an_office(title, name, is_office):
    reading = read(read_projects, (title.format(name),), HEAD, *ROWS)

    assert (reading.lines[0].unit, asked(reading)) == (name if is_office else None, [])


@pytest.mark.parametrize("offices", [["โครงการชลประทานลำปาง", LIVESTOCK], [LIVESTOCK, "โครงการชลประทานลำปาง"]])
def test_an_irrigation_office_heads_its_projects_like_other_offices(offices):
    rows = [("ที่", *HEAD), (None, offices[0]), (1, *ROWS[0]), (None, offices[1]), (2, *ROWS[1])]

    assert [line.unit for line in read(read_projects, *rows).lines] == offices


@pytest.mark.parametrize("title", [f"บัญชีโครงการ เสนอต่อ {LIVESTOCK}", "บัญชีโครงการ กระทรวงมหาดไทย"])
def test_an_office_with_another_role_in_a_title_is_reported(title) -> None:
    reading = read(read_projects, (title,), HEAD, *ROWS)

    assert (reading.lines[0].unit, asked(reading), unused(reading)) == (None, [], [title])


@pytest.mark.parametrize(
    "title",
    [
        f"บัญชีโครงการ{LIVESTOCK} ปีงบประมาณ 2571",
        f"บัญชีโครงการสถานีสูบน้ำ {LIVESTOCK}",
        f"บัญชีโครงการจังหวัดลำปางตามหนังสือของ{LIVESTOCK}",
        f"สรุปโครงการตามหนังสือ {LIVESTOCK}",
        f"บัญชีโครงการ {LIVESTOCK} (ผู้รวบรวม)",
        f"บัญชีโครงการ {LIVESTOCK} {FISHERIES}",
    ],
)
def test_an_office_among_other_words_is_asked_about(title):
    assert asked(read(read_projects, (title,), HEAD, *ROWS)) == ["title_office"]
    assert read(read_projects, (title,), HEAD, *ROWS, answer="none").lines[0].unit is None


@pytest.mark.parametrize(
    "title",
    [
        f"ผู้รวบรวม: {LIVESTOCK}",
        f"บัญชีโครงการ ผู้จัดทำ {LIVESTOCK}",
        f"บัญชีโครงการ (ไม่รวมโครงการของ{LIVESTOCK})",
        "บัญชีโครงการตามแบบฟอร์มของสำนักงบประมาณ",
        "บัญชีโครงการของเทศบาลและองค์การบริหารส่วนตำบล",
        f"บัญชีโครงการ {LIVESTOCK} ร่วมกับ{FISHERIES}",
        f"บัญชีโครงการ {LIVESTOCK}, {FISHERIES}",
    ],
)
def test_a_compiler_or_a_group_of_offices_is_not_the_owner(title):
    assert read(read_projects, (title,), HEAD, *ROWS).lines[0].unit is None


def test_an_office_within_a_title_yields_to_its_division_and_conflicts_with_its_peer() -> None:
    title = (f"บัญชีโครงการ {LIVESTOCK}",)

    assert read(read_projects, ("ฝ่ายบริหารทั่วไป",), title, HEAD, *ROWS).lines[0].unit == "ฝ่ายบริหารทั่วไป"
    assert read(read_projects, title, (FISHERIES,), HEAD, *ROWS, answer=LIVESTOCK).lines[0].unit == LIVESTOCK


def test_each_block_has_the_office_within_its_own_title() -> None:
    rows = [(f"บัญชีโครงการ {LIVESTOCK}",), ("ที่", *HEAD), (1, *ROWS[0]), ()]
    rows += [(f"บัญชีโครงการ {FISHERIES}",), ("ที่", *HEAD), (1, *ROWS[1])]

    assert [line.unit for line in read(read_projects, *rows).lines] == [LIVESTOCK, FISHERIES]


@pytest.mark.parametrize("title", [LIVESTOCK, f"บัญชีโครงการ {LIVESTOCK}"])
def test_another_office_in_a_source_note_is_reported_but_not_used(title) -> None:
    reading = read(read_projects, (title,), HEAD, *ROWS, (f"ที่มา : {FISHERIES}",))

    assert (reading.lines[0].unit, asked(reading), unused(reading)) == (LIVESTOCK, [], [f"ที่มา : {FISHERIES}"])
    assert not unused(read(read_projects, (title,), HEAD, *ROWS, (f"ที่มา : {LIVESTOCK}",)))


def test_two_years_in_one_title_are_quoted_and_offered() -> None:
    title = "บัญชีโครงการประจำปีงบประมาณ พ.ศ. 2571 (ปรับเป็นปีงบประมาณ พ.ศ. 2572)"
    rows = [("ชื่อโครงการ", "งบประมาณ (บาท)"), *ROWS]

    (question,) = read(read_projects, (title,), *rows).interpretation.questions

    assert (question.choice.options, question.facts["clues"]) == (("2028", "2029"), f"A1 “{title}”")
    assert years(read(read_projects, (title,), *rows, answer="2029")) == [2029]
    assert asked(read(read_projects, ("แผนพัฒนา พ.ศ. 2571 - 2575",), *rows)) == ["no_budget_year"]


def test_totals_and_unreadable_amounts_move_with_the_years_of_a_list() -> None:
    head = ("ชื่อโครงการ", "งบประมาณ 2572 (บาท)", "งบประมาณ 2573 (บาท)")
    rows = [YEAR, head, (*ROWS[0], 40_000), (*ROWS[1], 30_000)]

    assert asked(read(read_projects, *rows)) == ["first_budget_year"]
    checks = read(read_projects, *rows, ("รวม", 205_000, 70_000), answer="2028").interpretation.checks
    assert [check.agrees for check in checks] == [True]
    findings = read(read_projects, *rows, ("โครงการลานตาก", "5O,000", 60_000), answer="2028").findings
    assert [finding.field for finding in findings if finding.code == "unreadable"] == ["money.2028"]


@pytest.mark.parametrize(("sheet", "quoted"), [("ปี 70", "“ปี 70”"), ("Sheet1", "A2 “ข้อมูล ณ วันที่ 25 ธันวาคม 2569”")])
@pytest.mark.parametrize("answer", ["2027", "2027-Q1", "2026-12"])
def test_a_progress_sheet_of_another_year_offers_both_and_keeps_its_date(sheet, quoted, answer) -> None:
    titles = [("ปีงบประมาณ 2569",), ("ข้อมูล ณ วันที่ 25 ธันวาคม 2569",)]
    content = workbook(*titles, ("ชื่อโครงการ", "เบิกจ่าย (บาท)"), *ROWS, sheet=sheet)

    (question,) = read_progress(content, province="TH-52", fiscal_year=2027).interpretation.questions

    assert (question.choice.options, question.choice.source.address) == (("2026", "2027"), "A1")
    assert question.facts["clues"] == f"A1 “ปีงบประมาณ 2569”; {quoted}"
    line = read_progress(content, province="TH-52", fiscal_year=2027, choices={question.choice.key: answer}).lines[0]
    assert (line.year, str(line.as_of)) == (2027, "2026-12-25")


def test_a_date_below_a_progress_sheet_is_used_unless_the_title_gives_another():
    rows = [("ชื่อโครงการ", "เบิกจ่าย (บาท)"), *ROWS, ("ข้อมูล ณ วันที่ 30 ธ.ค. 70",)]

    alone = read(read_progress, YEAR, *rows)
    contradicted = read(read_progress, YEAR, ("ข้อมูล ณ วันที่ 31 มีนาคม 2571",), *rows)

    assert ({str(line.as_of) for line in alone.lines}, asked(alone)) == ({"2027-12-30"}, [])
    assert {line.as_of for line in contradicted.lines} == {None}
    assert [str(date.day) for date in contradicted.interpretation.dates] == ["2028-03-31", "2027-12-30"]


def test_conflicting_dates_are_a_question_if_they_decide_which_sheet_is_the_newest():
    rows = [("ชื่อโครงการ", "เบิกจ่าย (บาท)"), *ROWS]
    february = {"ก.พ. 71": rows}
    content = workbook(("ข้อมูล ณ วันที่ 31 มีนาคม 2571",), *rows, ("ข้อมูล ณ วันที่ 30 ธ.ค. 70",), more=february)

    (question,) = read_progress(content, province="TH-52").interpretation.questions

    assert (question.reason, question.choice.options) == ("two_progress_periods", ("2028-03", "2027-12"))
    for answer, day, cell in (("2028-03", "2028-03-31", "A1"), ("2027-12", "2028-02-29", "")):
        reading = read_progress(content, province="TH-52", choices={question.choice.key: answer})
        assert [(str(date.day), date.source.address) for date in reading.interpretation.dates] == [(day, cell)]


@pytest.mark.parametrize(
    ("title", "sheet", "note", "day", "conflicts"),
    [
        ("", "Sheet1", "ที่มา: ระบบ GFMIS ณ วันที่ 15 มีนาคม 2571", "2028-03-15", False),
        ("", "Sheet1", "หมายเหตุ : 1. ข้อมูล ณ 15 มีนาคม 2571 ไม่รวมเงินกันปี 2570", "2028-03-15", False),
        ("", "Sheet1", "หมายเหตุ ณ วันที่ 15 มกราคม 2571 โครงการที่ 2 ยังไม่ลงนามสัญญา", "None", False),
        ("ไตรมาสที่ 2", "Sheet1", "หมายเหตุ ณ วันที่ 15 กุมภาพันธ์ 2571", "2028-02-15", False),
        ("", "Sheet1", "หมายเหตุ ณ วันที่ 15 มีนาคม 2571 เวลา 16.30 น.", "2028-03-15", False),
        ("", "Sheet1", "หมายเหตุ: ข้อมูลงบประมาณที่ได้รับจัดสรร ณ วันที่ 1 ตุลาคม 2570", "None", False),
        ("", "มี.ค. 71", "ข้อมูล ณ วันที่ 15 มีนาคม 2571", "2028-03-15", False),
        ("", "15 มี.ค. 71", "ข้อมูล ณ วันที่ 25 เมษายน 2571", "None", True),
        ("ประจำเดือนมีนาคม 2571", "Sheet1", "ข้อมูล ณ วันที่ 5 เมษายน 2571", "2028-03-31", False),
        ("ไตรมาสที่ 4", "Sheet1", "ข้อมูล ณ วันที่ 5 ตุลาคม 2571", "2028-09-30", False),
        ("ไตรมาสที่ 1", "Sheet1", "ข้อมูล ณ วันที่ 30 มิถุนายน 2571", "None", True),
        ("ไตรมาสที่ 2", "Sheet1", "ข้อมูล ณ วันที่ 30 ธันวาคม 2570", "None", True),
        ("", "มี.ค. 71", "ข้อมูล ณ วันที่ 31 มกราคม 2571", "None", True),
    ],
)
def test_a_note_supplies_the_day_but_does_not_replace_a_stated_period(title, sheet, note, day, conflicts):
    rows = [(f"รายงานผลการเบิกจ่าย {title}",), ("ชื่อโครงการ", "เบิกจ่าย (บาท)"), *ROWS, (note,)]

    reading = read_progress(workbook(*rows, sheet=sheet), province="TH-52", fiscal_year=2028)

    assert {str(line.as_of) for line in reading.lines} == {day}
    assert (len(reading.interpretation.dates) > 1, asked(reading)) == (conflicts, [])


def test_a_corrected_year_drops_a_date_before_that_year():
    rows = [YEAR, ("ข้อมูล ณ วันที่ 31 มกราคม 2571",), ("ชื่อโครงการ", "เบิกจ่าย (บาท)"), *ROWS]

    reading = read_progress(workbook(*rows), province="TH-52", choices={"period": "2029"})

    assert {line.as_of for line in reading.lines} == {None}
