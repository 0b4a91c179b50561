"""Invented tables in the layouts of published statistics."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.support.imports.list_files import csv_text, workbook

TITLE = "ประชากร (คน)"


def read(content, **options):
    """Read a workbook, or rows that are separated by semicolons with cells separated by bars."""
    if isinstance(content, str):
        content = csv_text(*(row.split("|") for row in content.split(";"))).encode()
    return read_indicators(content, province="TH-52", **options)


def first_values(found):
    return [(line.area or line.place, line.figures_by_date()[0].value) for line in found.lines]


def by_period(found):
    return {period.text: one.value for line in found.lines for period, one in line.figures.items()}


def codes(found):
    return [str(one.code) for one in found.findings]


def questions(found):
    return [one.reason for one in found.interpretation.questions]


AREAS = {
    "all levels": (
        (
            "ภาคและจังหวัด|2560|2564;ทั่วราชอาณาจักร|900|900;ภาคเหนือ|300|300;ภาคเหนือตอนบน 1|200|200;น่าน|30|30;"
            "อำเภอเมือง|8|8;ลำปาง|20|20;อำเภอเมือง|7|7;เทศบาลนครลำปาง|3|3;ภาคตะวันตก|9|9"
        ),
        [
            ("TH", 900),
            ("NORTH", 300),
            ("NU1", 200),
            ("TH-55", 30),
            ("5501", 8),
            ("TH-52", 20),
            ("5201", 7),
            ("เทศบาลนครลำปาง", 3),
            ("ภาคตะวันตก", 9),
        ],
    ),
    "English": (
        "Province|2020r|2021p;0203 LAMPANG|1|1;Chonburi Province|2|2;Bangkok Metropolis|3|3;Northeastern Region|4|4",
        [("TH-52", 1), ("TH-20", 2), ("TH-10", 3), ("NORTHEAST", 4)],
    ),
    "bilingual columns": (
        "อำเภอ|2565|2566|District;|(2022)|(2023)|;รวมยอด|3|3|Total;งาว|1|1|Ngao;เถิน|2|2|Tern",
        [("TH-52", 3), ("5205", 1), ("5208", 2)],
    ),
    "bilingual cells": ("จังหวัด Province|2565 (2022);ลำปาง Lampang|1;น่าน (Nan)|2", [("TH-52", 1), ("TH-55", 2)]),
    "codes": ("province_code|year|value;52|2022|1;10|2022|2", [("TH-52", 1), ("TH-10", 2)]),
    "region written once": (
        "ภาค|จังหวัด|2565;เหนือ|ลำปาง|1;|น่าน|2;|รวม|3;ภาคใต้|ตรัง|4",
        [("TH-52", 1), ("TH-55", 2), ("NORTH", 3), ("TH-92", 4)],
    ),
    "districts of two provinces": (
        "จังหวัด|อำเภอ|ปี|จำนวน;น่าน|เมือง|2565|1;น่าน||2565|5;ลำปาง|เมือง|2565|2;ลำปาง|รวม|2565|6",
        [("5501", 1), ("TH-55", 5), ("5201", 2), ("TH-52", 6)],
    ),
    "districts of another province": (
        "อำเภอ|2565;เมือง|4;กะทู้|1;ถลาง|2;รวม|7",
        [("8301", 4), ("8302", 1), ("8303", 2), ("TH-83", 7)],
    ),
    "a selection has no area": ("จังหวัด|2565;ลำปาง|1;ตรัง|2;รวม|3", [("TH-52", 1), ("TH-92", 2), ("รวม", 3)]),
    "areas across": ("ปี|ลำปาง|ภาคเหนือ|ทั้งประเทศ;2565|1|2|3", [("TH-52", 1), ("NORTH", 2), ("TH", 3)]),
    "areas among the measures": ("รายการ|2565|2566;ลำปาง|1|1;ประเทศไทย|9|9", [("TH-52", 1), ("TH", 9)]),
    "blocks under one header": (
        "รายการ|2565|2566;จังหวัดน่าน;เกิด|1|1;ลำปาง;เกิด|2|2",
        [("TH-55", 1), ("TH-52", 2)],
    ),
    "blocks with their own headers": (
        "0206 - NAN;|2020r|2021p;Births|1|1;0203 - LAMPANG;|2020r|2021p;Births|2|2",
        [("TH-55", 1), ("TH-52", 2)],
    ),
    "a block after a note": ("รายการ|2565;ลำปาง;เกิด|1;ที่มา: ทะเบียน;จังหวัดน่าน;เกิด|2", [("TH-52", 1), ("TH-55", 2)]),
    "blocks side by side": (
        (
            "NAN||(persons)||TAK;|2020|2021|||2020|2021;Births|1|1||Births|3|3;"
            "LAMPANG||(persons)||TRAT;|2020|2021|||2020|2021;Births|2|2||Births|4|4"
        ),
        [("TH-55", 1), ("TH-52", 2), ("TH-63", 3), ("TH-23", 4)],
    ),
    "indented by a column": (
        "อำเภอ||2565;งาว||9;|เทศบาลตำบลหลวงเหนือ|2;|นอกเขตเทศบาล|7;เถิน||5;ที่มา:|ทะเบียน",
        [("5205", 9), ("เทศบาลตำบลหลวงเหนือ", 2), ("5205", 7), ("5208", 5)],
    ),
    "unknown headings": ("pv|yr|births;Lampang|2021|100;Nan|2021|200", [("TH-52", 100), ("TH-55", 200)]),
    "another province's district in a title": ("สถิติ อำเภอปัว;รายการ|2565;เกิด|1", [("5505", 1)]),
    "the nation in a title": ("ทั่วราชอาณาจักร ปี 2531-2567;ตัวชี้วัด|2531|2567;คนจน|1|1", [("TH", 1)]),
    "a province in a title": ("สถิติจังหวัดน่านประจำปี;ตัวชี้วัด|2565;คนจน|1", [("TH-55", 1)]),
    "values that look like years": ("จังหวัด|2560|2564;น่าน|2565|2566;ลำปาง|68|69", [("TH-55", 2565), ("TH-52", 68)]),
}


@pytest.mark.parametrize("layout", AREAS)
def test_each_value_keeps_its_area(layout):
    table, expected = AREAS[layout]

    found = read(f"{TITLE};{table}")

    assert first_values(found) == expected
    assert codes(found) == (["title_in_names"] if layout in ("the nation in a title", "a province in a title") else [])


def test_the_name_of_a_sheet_gives_the_area_and_an_answer_only_fills_the_gaps():
    rows = [("รายการ", 2565), ("เกิด", 1)]
    file = workbook(*rows, sheet="Nan", more={"Sheet2": rows})

    assert questions(read(file)) == ["area_unstated"]
    answered = read(file, choices={"area": "TH-52"})
    assert (first_values(answered), codes(answered)) == ([("TH-55", 1), ("TH-52", 1)], [])


@pytest.mark.parametrize(
    ("row", "area", "asked"),
    [
        ("เกิด|5", "TH-52", []),
        ("ประชากรทั่วประเทศ|5", "TH", ["area_unstated"]),
        ("ประชากร (คน)|66,000,000", "TH", ["area_unstated"]),
    ],
)
def test_an_unstated_area_is_never_silent(row, area, asked):
    found = read(f"รายการ|2565;{row}")

    assert (found.lines[0].area, questions(found), len(found.findings)) == (area, asked, 1)


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        ("ปี|เดือน|จำนวน;2565|มกราคม|1;2565|กรกฏาคม|68;2565|รวม|69", {"2022-01": 1, "2022-07": 68, "2022": 69}),
        ("ปีงบประมาณ|เดือน|จำนวน;2565|10|1;2565|1|2", {"2021-10": 1, "2022-01": 2}),
        ("ปี|ไตรมาส|จำนวน;2565|1|1;|2|2", {"2022-Q1": 1, "2022-Q2": 2}),
        ("ปี|จำนวน;2 565|1e+05", {"2022": 100_000}),
        ("YEAR|value;6512|1;6612|2", {"2022-12": 1, "2023-12": 2}),
        ("date|value;2022-01-31|1;2022-02-28|2", {"2022-01": 1, "2022-02": 2}),
        ("date|value;1/1/2022|1;2/1/2022|2;3/1/2022|3", {"2022-01": 1, "2022-02": 2, "2022-03": 3}),
        ("วันที่|จำนวน;14 ม.ค. 2565|1;15 ม.ค. 2565|2", {"2022-01-14": 1, "2022-01-15": 2}),
        ("เดือน|2565|2566;ม.ค.|1|2", {"2022-01": 1, "2023-01": 2}),
        ("ปี 2565;อำเภอ|ม.ค.|ก.พ.|รวม;งาว|1|2|3", {"2022-01": 1, "2022-02": 2, "2022": 3}),
        ("อำเภอ|ธ.ค. 65|Jan-23|2566-02;งาว|1|2|3", {"2022-12": 1, "2023-01": 2, "2023-02": 3}),
        ("อำเภอ|2565||2566;|ไตรมาส 3|ไตรมาส 4|Q1;งาว|1|2|3", {"2022-Q3": 1, "2022-Q4": 2, "2023-Q1": 3}),
        ("อำเภอ|Q4/2565|2023Q1;งาว|1|2", {"2022-Q4": 1, "2023-Q1": 2}),
        ("ข้อมูล ณ วันที่ 31 ธันวาคม 2565;อำเภอ|จำนวน;งาว|1", {"2022": 1}),
    ],
)
def test_periods(table, expected):
    found = read(f"{TITLE} จังหวัดลำปาง;{table}")

    assert (by_period(found), {line.measure for line in found.lines}, codes(found)) == (expected, {"ประชากร"}, [])


def test_dates_as_headings_are_months():
    found = read(workbook((TITLE,), ("อำเภอ", dt.date(2022, 1, 1), dt.date(2022, 2, 1)), ("งาว", 1, 2)))

    assert by_period(found) == {"2022-01": 1, "2022-02": 2}


def test_a_year_merged_over_two_columns_is_one_year():
    found = read(
        workbook((TITLE,), ("อำเภอ", 2565, None, 2566), ("งาว", 1, None, 2), ("เถิน", None, 3, 4), merged=["B2:C2"])
    )

    assert ([line.values for line in found.lines], codes(found)) == ([{2022: 1, 2023: 2}, {2022: 3, 2023: 4}], [])


def test_a_table_without_a_year_asks_for_it():
    table = "อำเภอ|รายได้;งาว|5"

    assert (by_period(read(table)), questions(read(table))) == ({"unknown": 5}, ["period_unstated"])
    answered = read(table, choices={"period": "2022"})
    assert (by_period(answered), codes(answered)) == ({"2022": 5}, [])


def test_no_dimension_is_dropped():
    every = [(way, age, kind) for way in ("เข้า", "ออก") for age in "12" for kind in ("รถ", "เรือ")]
    rows = (f"ภาคเหนือ|ลำปาง|2565|ผู้โดยสาร|{way}|{age}|{at}|{kind}|ขนส่ง" for at, (way, age, kind) in enumerate(every))

    found = read(";".join(["ภาค|จังหวัด|ปี|รายการ|สถานะ|ชั้น|จำนวน|พาหนะ|ที่มา", *rows]))

    assert [line.dimensions for line in found.lines] == [{"สถานะ": a, "ชั้น": b, "พาหนะ": c} for a, b, c in every]
    assert ({(line.name, line.source) for line in found.lines}, codes(found)) == ({("ผู้โดยสาร", "ขนส่ง")}, [])


def test_headings_separate_rows_with_the_same_label():
    found = read("จังหวัดลำปาง;รายการ|2565;เกิด|3;ชาย|1;ตาย|5;ชาย|2")

    assert [line.measure for line in found.lines] == ["เกิด", "เกิด ชาย", "ตาย", "ตาย ชาย"]


def test_a_percentage_does_not_take_the_unit_of_the_table():
    found = read("ปี 2569;หน่วย: ล้านบาท;จังหวัด|เบิกจ่าย|ร้อยละเบิกจ่าย|ต่ำกว่าเป้า;ลำปาง|120|30|-50;น่าน|9|35|-45;ตาก|8|20|-60")

    assert [line.unit for line in found.lines[:3]] == ["ล้านบาท", "ร้อยละ", "ร้อยละ"]


@pytest.mark.parametrize(
    ("title", "totals", "findings", "checks"),
    [
        (TITLE, "3000|3000", [], [True, True]),
        (TITLE, "3000|3007", ["question", "total_mismatch"], [True]),
        (TITLE, "4000|4000", ["question", "total_mismatch", "total_mismatch"], [False, False]),
        ("รายได้เฉลี่ย", "1400|1400", [], []),
    ],
)
def test_totals_check_additive_values(title, totals, findings, checks):
    found = read(f"{title};อำเภอ|2565|2566;งาว|1200|1200;เถิน|1800|1800;รวม|{totals}")

    assert (sorted(codes(found)), [one.agrees for one in found.interpretation.checks]) == (findings, checks)


def test_zeros_before_large_values_are_reported():
    assert codes(read(f"{TITLE};จังหวัด|2552|2554|2556|2558;บึงกาฬ|0|0|20100|23000;น่าน|0|0|1|2")) == ["suspect_zero"]


@pytest.mark.parametrize(
    ("method", "values", "findings"),
    [
        ("sum", {2022: 78}, ["incomplete_year"]),
        ("mean", {2022: 6.5}, ["incomplete_year"]),
        ("last", {2022: 12, 2023: 5}, []),
    ],
)
def test_a_plan_gets_yearly_values_of_its_own_area(method, values, findings):
    rows = [f"{name}|2565|{month}|{month}" for name in ("ลำปาง", "น่าน", "ทั้งประเทศ") for month in range(1, 13)]
    table = ";".join([TITLE, "จังหวัด|ปี|เดือน|จำนวน", *rows, "ลำปาง|2566|1|5"])

    assert questions(read(table, for_plan=True)) == ["yearly_value"]
    found = read(table, for_plan=True, choices={"yearly_value": method})
    assert [(line.area, line.values) for line in found.lines] == [("TH-52", values)]
    assert codes(found) == ["other_areas", *findings]


def test_a_plan_uses_the_yearly_total_that_the_file_states():
    found = read(f"{TITLE};อำเภอ|ปี|ม.ค.|ก.พ.|รวม;งาว|2565|1|2|3", for_plan=True)

    assert (by_period(found), codes(found)) == ({"2022": 3}, ["yearly_total_used"])


def test_local_governments_in_a_national_file_are_not_assumed_to_be_the_plans():
    others = [("จังหวัด", 2565), ("น่าน", 1), ("ตรัง", 2)]
    file = workbook((TITLE,), ("อปท.", 2565), ("เทศบาลตำบลงอบ", 3), more={"Sheet2": others})

    found = read(file, for_plan=True)

    assert (found.lines, questions(found)) == ([], ["area_unstated"])


def test_the_user_corrects_columns_and_rows():
    table = f"{TITLE};อำเภอ|รุ่น|2565|ล่าสุด;งาว|7|1|2;สรุป|7|1|2"

    found = read(table, choices={"column:B": "dimension", "column:D": "year:2023", "row:4": "total"})

    expected = [(area, {"รุ่น": "7"}, {2022: 1, 2023: 2}) for area in ("5205", "TH-52")]
    assert ([(line.area, line.dimensions, line.values) for line in found.lines], codes(found)) == (expected, [])


def test_a_plan_asks_for_the_name_of_an_untitled_table():
    table = "ภาค|จังหวัด|2564|2566;ภาคเหนือ|ลำปาง|100|200"

    assert (codes(read(table)), questions(read(table, for_plan=True))) == (["missing"], ["measure_unstated"])
    found = read(table, for_plan=True, choices={"context:measure": "รายได้"})
    assert (found.lines[0].measure, codes(found)) == ("รายได้", [])


def test_a_plan_reports_a_national_table_once():
    found = read("ทั่วราชอาณาจักร;รายการ|2565;เกิด|1;ตาย|2", for_plan=True)

    assert (found.lines, codes(found)) == ([], ["other_areas"])
