"""The indicator reader returns the same values wherever a table puts the measure, area and year."""

from __future__ import annotations

import datetime as dt
from decimal import Decimal

import pytest

from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.statistics import IndicatorList, read_indicators
from tests.support.imports.list_files import INDICATORS, csv_text, workbook

HEADS, *ROWS = INDICATORS
INCOME, PHONES = "รายได้เฉลี่ย", "ครัวเรือนที่มีโทรศัพท์"
CLEAN = {
    (INCOME, "บาท", "5205"): {2025: 2560, 2026: 2571},
    (INCOME, "บาท", "5208"): {2025: 21000, 2026: None},
    (PHONES, "ร้อยละ", "5205"): {2025: Decimal("65.4"), 2026: 66},
    (PHONES, "ร้อยละ", "5208"): {2025: 0, 2026: Decimal("70.1")},
}
OF_INCOME, OF_PHONES = [row[2:] for row in ROWS[:2]], [row[2:] for row in ROWS[2:]]
WIDE = [(*one, *other[1:]) for one, other in zip(OF_INCOME, OF_PHONES, strict=True)]
NAMED = (f"{INCOME} (บาท)", f"{PHONES} (ร้อยละ)")
YEARS = ("อำเภอ", 2568, 2569)


def read(content: bytes | str) -> IndicatorList:
    return read_indicators(content.encode() if isinstance(content, str) else content, province="TH-52")


def told(found: IndicatorList):
    return {(line.measure, line.unit, line.area or line.place): line.values for line in found.lines}


def odd(found: IndicatorList) -> list[str]:
    return [
        " ".join(str(part) for part in (one.code, one.at and one.at.row, one.column, one.field) if part)
        for one in found.findings
        if not (one.kind or "").startswith("doubt_")  # test_doubts.py covers the questions that these findings raise.
    ]


FORMS = {
    "years in the format of figures": lambda: workbook((*HEADS[:-2], "2,568", "2\xa0569"), *ROWS),
    "TIS-620": lambda: csv_text(*INDICATORS).encode("tis-620"),
    "UTF-16": lambda: csv_text(*INDICATORS, by="\t").encode("utf-16"),
    "columns reversed": lambda: csv_text(*(row[::-1] for row in INDICATORS)),
    "other words": lambda: csv_text(("รายการ", "หน่วย", "พื้นที่", "ปี ๖๘", "ค.ศ. 2026"), *ROWS),
    "unknown words": lambda: csv_text(("เรื่อง", "วัดเป็น", None, "ปี 2568", "ปี 2569"), *ROWS),
    "full width": lambda: csv_text(
        (*HEADS[:3], "２５６８", "ปี ２５６９"), (*ROWS[0][:3], "２，５６０", 2571), *ROWS[1:]
    ),
    "unknown words, a marked year": lambda: csv_text(("เรื่อง", "วัดเป็น", None, 2568, "2569 (p)"), *ROWS),
    "years of two digits": lambda: csv_text((*HEADS[:3], 68, 69), *ROWS),
    "years with commas, noise of arithmetic": lambda: csv_text(
        (*HEADS[:3], "2,568", "2,569"), *ROWS[:2], (*ROWS[2][:3], "65.40000000000001", 66), ROWS[3]
    ),
    "years as dates": lambda: workbook((*HEADS[:3], dt.date(2568, 1, 1), dt.date(2026, 1, 1)), *ROWS),
    "typed": lambda: csv_text(
        HEADS,
        (INCOME, "บาท", "อ.งาว", "๒,๕๖๐", "2,571 บาท"),
        ('"', '"', "2. อำเภอเถิน", "21,000.00", "n/a"),
        (PHONES, "ร้อยละ", "Ngao", "65.4%", 66),
        (None, None, "5208", 0, "70.1 %"),
    ),
    "measures above years": lambda: workbook(
        ("อำเภอ", NAMED[0], None, NAMED[1]), (None, 2568, 2569, 2568, 2569), *WIDE, merged=["A1:A2", "B1:C1", "D1:E1"]
    ),
    "the same, with the area below": lambda: csv_text((None, NAMED[0], None, NAMED[1]), (*YEARS, 2568, 2569), *WIDE),
    "years above measures": lambda: csv_text(
        ("อำเภอ", 2568, None, 2569), (None, *NAMED, *NAMED), *((a, b, d, c, e) for a, b, c, d, e in WIDE)
    ),
    "both in one heading": lambda: csv_text(
        ("อำเภอ", *(f"{name} ปี {year}" for name in NAMED for year in (2568, 2569))), *WIDE
    ),
    "a row for each value": lambda: csv_text(
        (*HEADS[:3], "ปี", "ค่า"), *((*row[:3], 2568 + at, row[3 + at]) for row in ROWS for at in (0, 1))
    ),
    "districts across": lambda: csv_text(
        ("ตัวชี้วัด", "ปี พ.ศ.", "งาว", "เถิน"),
        (NAMED[0], 2568, 2560, 21000),
        (None, 2569, 2571, "-"),
        (NAMED[1], 2568, 65.4, 0),
        (None, 2569, 66, 70.1),
    ),
    "headings of groups": lambda: csv_text(YEARS, NAMED[:1], *OF_INCOME, NAMED[1:], *OF_PHONES),
    "tables below each other": lambda: csv_text(
        (f"ตารางที่ 1 {INCOME} จำแนกรายอำเภอ พ.ศ. 2568 - 2569",),
        ("หน่วย: บาท",),
        YEARS,
        *OF_INCOME,
        ("ที่มา: สำนักงานสถิติ",),
        (f"ตารางที่ 2 {NAMED[1]} จังหวัดลำปาง",),
        YEARS,
        OF_PHONES[0],
        YEARS,
        OF_PHONES[1],
    ),
    "a sheet for each measure": lambda: workbook(
        YEARS, *OF_INCOME, sheet=NAMED[0], more={NAMED[1]: [YEARS, *OF_PHONES]}
    ),
    "a sheet for each year": lambda: workbook(
        ("อำเภอ", *NAMED),
        *((row[0], row[1], row[3]) for row in WIDE),
        sheet="2568",
        more={"ปี 2569": [("อำเภอ", *NAMED), *((row[0], row[2], row[4]) for row in WIDE)]},
    ),
}


@pytest.mark.parametrize("form", FORMS)
def test_every_form_gives_the_same_values(form: str) -> None:
    found = read(FORMS[form]())

    assert (told(found), odd(found)) == (CLEAN, [])


@pytest.mark.parametrize(
    "rows",
    [
        [
            ("อำเภอ", "ตำบล", 2569),
            ("แม่พริก", "แม่พริก", 10),
            (None, "ผาปัง", 20),
            (None, "รวม", 30),
            ("รวมทั้งจังหวัด", None, 90),
        ],
        [("อำเภอ/ตำบล", 2569), ("อำเภอแม่พริก", 30), ("แม่พริก", 10), ("ต.ผาปัง", 20), ("จังหวัดลำปาง", 90)],
        [("ตำบล", 2569), ("อำเภอแม่พริก",), ("แม่พริก", 10), ("ผาปัง", 20), ("รวมอำเภอแม่พริก", 30), ("รวม", 90)],
    ],
)
def test_a_total_is_the_line_of_its_area_and_units_are_not_converted(rows) -> None:
    found = read(csv_text(("มูลค่าผลผลิต (พันบาท)",), *rows))

    values = {"520901": 10, "520902": 20, "5209": 30, "TH-52": 90}
    assert told(found) == {("มูลค่าผลผลิต", "พันบาท", area): {2026: value} for area, value in values.items()}
    assert odd(found) == []


@pytest.mark.parametrize(
    ("year", "value", "note", "provisional"),
    [
        ("2569*", 5, "หมายเหตุ: * ข้อมูลเบื้องต้น", [2026]),
        ("2569*", 5, "* ปรับวิธีสำรวจ ** ประมาณการ", []),
        ("2569 (p)", 5, "", [2026]),
        ("(p) 2569", 5, "", [2026]),
        ("2569p", 5, "", [2026]),
        ("2569 (เบื้องต้น)", 5, "", [2026]),
        (2569, "5*", "* ตัวเลขเบื้องต้น", [2026]),
        (2569, 5, "หมายเหตุ: ปี 2569 เป็นข้อมูลเบื้องต้น", [2026]),
    ],
)
def test_a_value_is_provisional_where_a_mark_or_note_says_so(year, value, note, provisional) -> None:
    (line,) = read(csv_text(NAMED[:1], ("อำเภอ", 2568, year), ("งาว", 4, value), (note,))).lines

    assert (line.measure, line.values, line.provisional) == (INCOME, {2025: 4, 2026: 5}, provisional)


def test_what_is_odd_or_left_out_is_told() -> None:
    found = read(
        csv_text(
            ("จุดความร้อน (จุด)",),
            ("อำเภอ", 2566, 2567, 2568, 2569, "เฉลี่ย"),
            ("งาว", 100, 1100, 120, 110, 357),
            ("เถิน", 200, 210, "1\n2", 21, 143),
            ("รวม", 390, 520, 350, 320),
        )
    )

    assert odd(found) == [
        "column_unused F",
        "unreadable 4 values.2025",
        "jump 3 values.2024",
        "jump 4 values.2026",
        "total_mismatch 5 values.2023",
        "question 5 mismatch",
        "question 2 column:F",
    ]
    assert [(one.text, one.stated, one.summed) for one in found.findings if one.stated] == [("90", "390", "300")]
    found = read(csv_text(YEARS, ("งาว", 1, 2), ("หาดใหญ่", 3, 4), (None, 5, 6), ("งาว", 7, 8)))
    assert [(line.area, line.place) for line in found.lines] == [("5205", None), (None, "หาดใหญ่"), ("5205", None)]
    conflicts = ["duplicate 2"] * 2  # one for each year
    assert odd(found)[:5] == ["unknown_area 3 area", "row_unused 4", *conflicts, "missing 2 measure"]


@pytest.mark.parametrize(
    ("heads", "measures", "findings"),
    [
        (("2568 (r)", "ปี 2569 เป้าหมาย"), [INCOME], [("B", "(r)", None), ("C", "เป้าหมาย", None)]),
        ((2569, "ปี 2569 เป้าหมาย"), [INCOME, f"{INCOME} เป้าหมาย"], [("C", "เป้าหมาย", "measure")]),
        ((2568, "2569 ปรับปรุง"), [INCOME, f"ปรับปรุง ({INCOME})"], [("C", "ปรับปรุง", "measure")]),
    ],
)
def test_a_stray_word_beside_a_year_is_told_with_what_became_of_it(heads, measures, findings) -> None:
    found = read(csv_text(NAMED[:1], ("อำเภอ", *heads), ("งาว", 4, 5)))

    assert [line.measure for line in found.lines] == measures
    assert [(one.column, one.text, one.kind) for one in found.findings if one.code == "beside_year"] == findings


def test_words_in_rows_and_marks_in_headings_of_their_own_are_not_lost() -> None:
    assert odd(read(csv_text(NAMED[:1], ("ปี", "งาว"), (2568, 4), ("2569 เป้าหมาย", 5)))) == ["beside_year 4 A"]
    assert odd(read(csv_text(NAMED[:1], YEARS, ("หาดใหญ่",), ("งาว", 4, 5)))) == [
        "heading_guessed 3",
        "title_in_names 1",
    ]

    found = read(csv_text(("อำเภอ", "วิตามิน E", "ไอโอดีน (เบื้องต้น)"), (None, 2569, 2569), ("งาว", 4, 5)))

    assert [(line.measure, line.provisional) for line in found.lines] == [("วิตามิน E", []), ("ไอโอดีน", [2026])]


def test_values_that_look_like_years_are_no_headings() -> None:
    found = read(csv_text(NAMED[:1], (None, 2568, 2569), ("งาว", 2010, 2011), ("เถิน", 55, 56)))

    assert [line.values for line in found.lines] == [{2025: 2010, 2026: 2011}, {2025: 55, 2026: 56}]


def test_points_beside_decimal_commas_are_not_guessed() -> None:
    found = read(csv_text(NAMED[:1], YEARS, ("งาว", "17.776", "12,5")))

    assert odd(found) == ["question 3 decimal_mark"]


def test_a_table_without_any_value_is_refused() -> None:
    with pytest.raises(FileUnreadable, match="indicators"):
        read(csv_text(("อำเภอ", "พืช"), ("งาว", "ข้าว")))
