"""The project list reader returns the same projects for every layout, and reports anomalies and omissions."""

from __future__ import annotations

import pytest

from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.kinds.projects import ProjectLine, ProjectList, read_projects
from tests.support.imports.list_files import PROJECT_HEADS as HEADS
from tests.support.imports.list_files import PROJECTS, csv_text, open_document, web_page, workbook

SET, WEIR, ROAD, OFFICE = "ชุดโครงการน้ำ", "ก่อสร้างฝายน้ำล้นคอนกรีต", "รวมพลังขุดลอกลำห้วย", "โครงการชลประทาน"
HERE, THERE = "หมู่ที่ 4 ตำบลผาปัง อำเภอแม่พริก", "อำเภองาว"
CLEAN = [
    (SET, WEIR, OFFICE, "520902", {2028: 250_000_000, 2029: None}, 250_000_000),
    (SET, ROAD, OFFICE, "5205", {2028: 10_000_000, 2029: 110_000_000}, 120_000_000),
]
SHORT = ("ที่", "โครงการ", "หน่วยงาน", "สถานที่", 2571, 2572, "รวม")
TWO_ROWS = [(*HEADS[:5], "งบประมาณ (ล้านบาท)"), (*[None] * 5, 2571, 2572, "รวม")]


def with_money(one, other):
    return [(*PROJECTS[0][:5], *one), (*PROJECTS[1][:5], *other)]


MILLIONS = with_money((2.5, None, 2.5), (0.1, 1.1, 0.1 + 1.1))
UNSET = [(row[0], *row[2:]) for row in PROJECTS]


def read(content: bytes | str) -> ProjectList:
    return read_projects(content.encode() if isinstance(content, str) else content, province="TH-52")


def told(found: ProjectList):
    return [(line.set, line.name, line.unit, line.area, line.money, line.total) for line in found.lines]


def odd(found: ProjectList) -> list[str]:
    return [
        " ".join(
            str(part)
            for part in (
                one.code,
                one.at and one.at.row,
                one.other and one.other.row,
                one.sheet,
                one.column,
                one.field,
                one.difference,
            )
            if part
        )
        for one in found.findings
        # Other files cover the notice about the unit, and the questions that these findings raise.
        if one.code != "assumed" and not (one.kind or "").startswith("doubt_")
    ]


def test_a_line_holds_all_that_is_said_of_a_project() -> None:
    heads = (*HEADS, "แผนงาน", "ประเด็นการพัฒนา", "ตัวชี้วัด", "แหล่งงบประมาณ")

    found = read(workbook(heads, (*PROJECTS[0], "แผนงานน้ำ", "น้ำพอใช้", "ฝาย ๑ แห่ง", "งบจังหวัด"), sheet="จ.1"))

    assert found == ProjectList(
        [
            ProjectLine(
                at=RowLocation("จ.1", 2),
                set=SET,
                name=WEIR,
                programme="แผนงานน้ำ",
                issue="น้ำพอใช้",
                indicator="ฝาย ๑ แห่ง",
                unit=OFFICE,
                place=HERE,
                area="520902",
                money={2028: 250_000_000, 2029: None},
                total=250_000_000,
                source="งบจังหวัด",
            )
        ],
        [ReaderFinding(code=Code.ASSUMED, kind="money_unit", text="baht")],
    )


FORMS = {
    "TIS-620": lambda: csv_text(HEADS, *PROJECTS, by=";").encode("tis-620"),
    "UTF-16": lambda: csv_text(HEADS, *PROJECTS, by="\t").encode("utf-16"),
    "LibreOffice": lambda: open_document(HEADS, *PROJECTS),
    "web page": lambda: web_page(HEADS, *PROJECTS),
    "columns reversed": lambda: csv_text(*(row[::-1] for row in (HEADS, *PROJECTS))),
    "other words": lambda: csv_text(
        (
            "ลำดับที่",
            "กลุ่มโครงการ",
            "โครงการ/กิจกรรม",
            "หน่วยงานที่รับผิดชอบ",
            "สถานที่ดำเนินการ",
            "ปี ๗๑",
            "ปีงบประมาณ พ.ศ. ๒๕๗๒",
            "2571 - 2572",
        ),
        *PROJECTS,
    ),
    "full width": lambda: workbook((*HEADS[:5], "２５７１", "ปี ２５７２", "รวม"), *PROJECTS),
    "English": lambda: csv_text(
        ("No.", "Set", "Project name", "Agency", "Location", "FY2028", "FY 2029", "Total"), *PROJECTS
    ),
    "typed money": lambda: csv_text(
        HEADS, *with_money(("๒,๕๐๐,๐๐๐", "-", "2.5 ล้านบาท"), ("100,000.-", "฿1,100,000.00", "1.2 ลบ."))
    ),
    "millions in merged headings": lambda: workbook(*TWO_ROWS, *MILLIONS, merged=["F1:H1", "A1:A2", "C1:C2"]),
    "the same as CSV": lambda: csv_text(*TWO_ROWS, *MILLIONS),
    "millions in the title": lambda: csv_text(
        ("บัญชีโครงการ วงเงิน 3,700 พันบาท",), (*[None] * 7, "หน่วย : ล้านบาท"), HEADS, *MILLIONS
    ),
    "millions in a note": lambda: csv_text(HEADS, *MILLIONS, ("หมายเหตุ: งบประมาณเป็นล้านบาท",)),
    "thousands in a row of units": lambda: workbook(
        HEADS, (*[None] * 5, *["(พันบาท)"] * 3), *with_money((2500, None, 2500), (100, 1100, 1200)), merged=["A1:A2"]
    ),
    "merged down": lambda: workbook(
        HEADS, PROJECTS[0], (2, None, ROAD, None, *PROJECTS[1][4:]), merged=["B2:B3", "D2:D3"]
    ),
    "written once, and ditto": lambda: csv_text(HEADS, PROJECTS[0], (2, None, ROAD, '"', *PROJECTS[1][4:])),
    "sets, pages, totals, notes, signature": lambda: csv_text(
        ("บัญชีโครงการ",),
        SHORT,
        (SET,),
        UNSET[0],
        ("บัญชีโครงการ",),
        SHORT,
        UNSET[1],
        (f"รวม{SET}", None, None, None, 2_600_000, 1_100_000, 3_700_000),
        (None, "รวมทั้งสิ้น", *[None] * 4, 3_700_000),
        ("หมายเหตุ",),
        ("1. ยังไม่ผ่าน ก.บ.จ.",),
        ("ลงชื่อ ............",),
        ("(นายสมมติ ใจดี)",),
    ),
    "sums above their set": lambda: csv_text(SHORT, (None, SET, None, None, 2_600_000, 1_100_000, 3_700_000), *UNSET),
    "sets as numbered rows": lambda: csv_text(SHORT, (1, SET), ("1.1", *UNSET[0][1:]), ("1.2", *UNSET[1][1:])),
    "headings with numbers and hints": lambda: csv_text(
        ("ที่ (1)", "โครงการสำคัญ (2)", "ชื่อโครงการ (Project)", "4. หน่วยดำเนินงาน", "พื้นที่ (โปรดระบุตำบล)", *HEADS[5:]),
        *PROJECTS,
    ),
    "places in columns": lambda: csv_text(
        (*HEADS[:4], "หมู่", "ตำบล", "อำเภอ", *HEADS[5:]),
        (*PROJECTS[0][:4], 4, "ผาปัง", "แม่พริก", *PROJECTS[0][5:]),
        (*PROJECTS[1][:4], None, None, "งาว", *PROJECTS[1][5:]),
    ),
    "kinds of expense below each year": lambda: csv_text(
        (*HEADS[:5], "ปี 2571", None, "ปี 2572", None, "รวม"),
        (*[None] * 5, *["งบดำเนินงาน", "งบลงทุน"] * 2),
        *with_money((500_000, 2_000_000, None, None, 2_500_000), (100_000, None, 100_000, 1_000_000, 1_200_000)),
    ),
}


@pytest.mark.parametrize("form", FORMS)
def test_every_form_gives_the_same_projects(form: str) -> None:
    found = read(FORMS[form]())

    assert (told(found), odd(found)) == (CLEAN, [])


@pytest.mark.parametrize(
    ("cell", "years", "total", "findings"),
    [
        ("5,000,000\n(ปี 2571 = 1,000,000\nปี 2572-2573 ปีละ 2,000,000)", {2028: 1, 2029: 2, 2030: 2}, 5, []),
        ("รวม 4 ล้านบาท ปี 71: 1 ล้านบาท, ปี 72: 2 ล้านบาท", {2028: 1, 2029: 2}, 4, ["sum_mismatch 2 100000000"]),
        ("1,000,000 (ปี 2571) 2,000,000 (ปี 2572)", {2028: 1, 2029: 2}, None, []),
        ("3,000,000", {}, 3, ["no_year 2", "question 2 period"]),
        ("500\n300", {}, None, ["unreadable 2 total"]),
        ("2.500", {}, None, ["unreadable 2 total", "question 2 money_unit"]),
        ("ปีละ 1,000,000", {}, None, ["unreadable 2 total"]),
        ("รอจัดสรร", {}, None, ["unreadable 2 total"]),
        ("-", {}, None, ["no_money 2"]),
    ],
)
def test_one_cell_may_tell_of_several_years_and_what_is_unclear_is_not_guessed(cell, years, total, findings) -> None:
    found = read(csv_text(("ชื่อโครงการ", "งบประมาณ"), (WEIR, cell)))

    (line,) = found.lines
    assert line.money == {year: millions * 10**8 for year, millions in years.items()}
    assert (line.total, odd(found)) == (total and total * 10**8, findings)


def test_sums_that_do_not_add_up_name_the_difference_once() -> None:
    def total(words, amount):
        return (words, *[None] * 5, amount)

    rows = [
        (SET,),
        (*UNSET[0][:6], 2_400_000),
        total("รวม", 2_400_000),
        ("ชุดโครงการป่า",),
        UNSET[1],
        total("รวม", 1_200_000.5),
    ]

    for grand, questions in ((3_600_000, []), (3_600_000.5, ["question 7 mismatch"])):
        assert odd(read(csv_text(SHORT, *rows, total("รวมทั้งสิ้น", grand)))) == [
            "sum_mismatch 3 -10000000",
            "total_mismatch 7 50",
            *questions,
        ]


@pytest.mark.parametrize(("grand", "gaps"), [(900_000, [("unreadable", 40_000_000)]), (500_000, [])])
def test_a_total_over_an_unreadable_amount_names_its_gap(grand, gaps) -> None:
    found = read(csv_text(("โครงการ", 2571), (WEIR, 500_000), ("ขุดสระ", "ราวสี่แสน"), ("รวมทั้งสิ้น", grand)))

    assert [(one.kind, one.difference) for one in found.findings if one.code == "total_mismatch"] == gaps


def test_the_same_works_are_a_duplicate_only_in_the_same_place() -> None:
    rows = [
        (f"{WEIR} {HERE}", HERE),
        (f"โครงการ{WEIR} ม.๔ ต.ผาปัง อ.แม่พริก", "ม.4 ต.ผาปัง"),
        (WEIR.replace("ล้น", "ลน"), HERE),
        (WEIR, HERE.replace("4", "5")),
        (WEIR, THERE),
        (f"{WEIR} ระยะที่ 2", THERE),
        (WEIR, f"บ้านดง {HERE}".replace("4", "6")),
        (WEIR, f"บ้านดอน {HERE}".replace("4", "6")),
    ]

    found = read(csv_text(("โครงการ", "พื้นที่", 2571), *((*row, 50_000) for row in rows)))

    assert odd(found) == ["duplicate 2 3", "duplicate 2 4", "duplicate 6 7"]
    assert not odd(read(csv_text(("โครงการ", "พื้นที่", 2571), (*rows[4], 50_000), (*rows[5], 60_000))))


@pytest.mark.parametrize(
    ("place", "area", "findings"),
    [
        ("ม.2 ต.ปงแสนทอง อ.เมือง จ.ลำปาง", "520108", []),
        ("ตำบลผาปังอำเภอแม่พริก", "520902", []),
        ("ผาปัง แม่พริก", "520902", []),
        ("ต.ผาปัง และ ต.แม่ปุ อ.แม่พริก", "5209", []),
        ("อำเภองาว, เถิน", "TH-52", []),
        ("ทุกอำเภอ", "TH-52", []),
        ("ทุกอำเภอในจังหวัดลำปาง", "TH-52", []),
        ("ตำบลและ อำเภอทุ่งช้าง จังหวัดน่าน", "550803", []),
        ("อ.เมือง จ.ลำพูน", "5101", []),
        ("อำเภอแจ้หม", "5206", ["area_guessed 2 place"]),
        ("ตำบลสมมติ อำเภองาว", "5205", ["unknown_area 2 place"]),
        ("อำเภอหาดใหญ่", None, ["unknown_area 2 place"]),
    ],
)
def test_a_place_is_kept_as_typed_with_the_smallest_area_that_holds_it(place, area, findings) -> None:
    found = read(csv_text(("โครงการ", "พื้นที่", 2571), (WEIR, place, 50_000)))

    assert (found.lines[0].place, found.lines[0].area, odd(found)) == (place, area, findings)


def test_rows_that_go_on_belong_to_their_project() -> None:
    found = read(
        workbook(
            SHORT,
            (1, "ก่อสร้างฝาย", OFFICE, HERE, 100_000, None, 100_000),
            (None, "พร้อมประตูน้ำ"),
            (2, ROAD, OFFICE, THERE, 10_000, None, 10_000),
            (None, None, None, None, None, 20_000, 20_000),
            (3, "ปลูกป่า", OFFICE, THERE),
            (None, "กิจกรรมที่ 1 เพาะกล้า", None, None, 3_000, None, 3_000),
            (None, "กิจกรรมที่ 2 ปลูก", None, None, 4_000, None, 4_000),
            merged=["B4:B5"],
        )
    )

    assert [(line.name, line.total) for line in found.lines] == [
        ("ก่อสร้างฝาย พร้อมประตูน้ำ", 10_000_000),
        (ROAD, 3_000_000),
        ("ปลูกป่า", 700_000),
    ]
    assert odd(found) == ["joined 3 2", "joined 5 4", "joined 7 6", "joined 8 6"]


def test_a_failed_formula_is_reported_whatever_an_earlier_cell_held() -> None:
    offices = ("#N/A 080-000-0001", "#N/A")
    rows = [(*row[:3], office, *row[4:]) for row, office in zip(PROJECTS, offices, strict=True)]

    found = read(workbook(HEADS, *rows))

    assert (Code.UNREADABLE, 3) in [(finding.code, finding.at.row) for finding in found.findings if finding.at]


def test_nothing_is_left_out_in_silence() -> None:
    found = read(
        workbook(
            (*HEADS, "ความพร้อม", "ราคากลาง", "โทรศัพท์"),
            (*PROJECTS[0][:3], f"{OFFICE} โทร 080-000-0001", *PROJECTS[0][4:], "เก็บน้ำ", 5, "080-000-0002"),
            (2, SET, None, OFFICE, THERE, "#REF!", 0, 0),
            hidden="J",
            sheet="ก",
            more={"ข": [HEADS, PROJECTS[1]], "สรุป": [("โครงการ", "รวม"), (WEIR, 2_500_000)], "ปก": [("แผนพัฒนา",)]},
        )
    )

    assert [(line.at.sheet, line.name, line.unit) for line in found.lines] == [
        ("ก", WEIR, OFFICE),
        ("ก", "", OFFICE),
        ("ข", ROAD, OFFICE),
    ]
    assert sorted(odd(found)) == [
        "column_unused ก I",
        "hidden ก J",
        "missing 3 name",
        "personal_data 2 unit",
        "personal_data ก K",
        "repeated_sheet สรุป",
        "sheet_unused ปก",
        "unreadable 3 money.2028",
    ]
    assert odd(read(csv_text(HEADS, *MILLIONS))) == ["small_amounts", "question 3 money_unit"]
    years = ("ชื่อโครงการ", "ปี 2571", "ปี 2572", "ปี 2573")
    assert odd(read(csv_text(years, ("ฝาย", "12000000", "1200000", "1200000")))) == ["jump 2 money.2028"]


@pytest.mark.parametrize("row", [("ปลูกป่า",), (None, "ปลูกป่า"), (1, "แนวทางปลูกป่า")])
def test_a_lone_text_that_may_be_a_project_is_told(row) -> None:
    found = read(csv_text(SHORT, row, *UNSET))

    assert (len(found.lines), odd(found), found.findings[0].text) == (2, ["heading_guessed 2"], row[-1])


def test_sheets_with_other_totals_repeat_none() -> None:
    one, other = ([("โครงการ", "งบประมาณ"), *((name, baht) for name in "กขค")] for baht in (5_000, 6_000))

    assert len(read(workbook(*one, more={"Small": other})).lines) == 6


def test_a_file_without_projects_is_refused() -> None:
    with pytest.raises(FileUnreadable) as refused:
        read(csv_text(("ตัวชี้วัด", "อำเภอ", 2568, 2569), ("รายได้", "งาว", 1, 2)))

    assert (refused.value.reason, refused.value.facts["kind"]) == (UnreadableReason.NO_TABLE, "projects")
