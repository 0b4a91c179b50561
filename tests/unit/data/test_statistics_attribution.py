"""Each value of an invented statistical table gets the right measure, area and period, or the reader asks."""

from __future__ import annotations

from dataclasses import replace

import pytest

from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.support.imports.list_files import csv_text


def read(table, **options):
    return read_indicators(
        csv_text(*(row.split("|") for row in table.split(";"))).encode(), province="TH-52", **options
    )


CLEAR = {
    "a rich province": ("ปี|GPP (ล้านบาท);2565|250000", (250000, "GPP", "TH-52", "2022")),
    "origins of visitors": (
        ("ผู้มาเยือนจังหวัดลำปาง จำแนกตามภูมิลำเนา;ภูมิลำเนา|2565|2566;ภาคเหนือ|11|12;ภาคใต้|13|14;กรุงเทพมหานคร|15|16"),
        (13, "ผู้มาเยือนจังหวัดลำปาง ภาคใต้", "TH-52", "2022"),
    ),
    "single ages": (
        "ปี|จังหวัด|อายุ|ชาย|หญิง;2566|ลำปาง|0|11|12;2566|ลำปาง|1|13|14;2566|ลำปาง|2|15|16",
        (16, "2 หญิง", "TH-52", "2023"),
    ),
    "total of short region names": (
        (
            "สัดส่วนคนจน;พื้นที่|2565|2566;กรุงเทพฯ|1.1|1.2;กลาง|2.1|2.2;เหนือ|3.1|3.2;ตะวันออกเฉียงเหนือ|5.1|5.2;"
            "ใต้|9.1|9.2;รวม|4.1|4.2"
        ),
        (4.1, "สัดส่วนคนจน", "TH", "2022"),
    ),
    "regions as columns": (
        (
            "สัดส่วนคนจน ปี 2566;การศึกษา|กทม.|กลาง|เหนือ|ตะวันออกเฉียงเหนือ|ใต้|รวม;"
            "ประถม|1.1|1.2|1.3|1.4|1.5|1.6;มัธยม|2.1|2.2|2.3|2.4|2.5|2.6"
        ),
        (1.3, "ประถม (สัดส่วนคนจน)", "NORTH", "2023"),
    ),
    "translated municipalities": (
        (
            "ตาราง 1.2 ประชากร เป็นรายอำเภอ พ.ศ. 2565 - 2566;Table 1.2 Population by District: 2022 - 2023;"
            "อำเภอ และเขตการปกครอง|2565 (2022)|||2566 (2023)|||District;|รวม|ชาย|หญิง|รวม|ชาย|หญิง;"
            "|Total|Male|Female|Total|Male|Female;รวมยอด|100|45|55|104|47|57|Total;งาว|60|26|34|62|27|35|Ngao;"
            "เทศบาลตำบลหลวงเหนือ|20|9|11|22|10|12|Luang Nuea;นอกเขตเทศบาล|40|17|23|40|17|23|Non-municipal;"
            "เถิน|40|19|21|42|20|22|Thoen"
        ),
        (17, "ประชากร นอกเขตเทศบาล ชาย Male", "5205", "2022"),
    ),
    "rows below each sex": (
        ("แรงงาน จังหวัดลำปาง;รายการ|2565|2566;ชาย|30|32;มีงานทำ|21|22;ว่างงาน|9|10;หญิง|40|42;มีงานทำ|33|34;ว่างงาน|7|8"),
        (33, "หญิง มีงานทำ (แรงงาน)", "TH-52", "2022"),
    ),
    "rows below each region": (
        (
            "รายได้ จำแนกตามภาคและอาชีพ;ภาค|2565|2566;ทั่วประเทศ|11|12;เกษตร|13|14;ค้าขาย|15|16;ภาคเหนือ|21|22;"
            "เกษตร|23|24;ค้าขาย|25|26"
        ),
        (23, "รายได้ เกษตร", "NORTH", "2022"),
    ),
    "regions among measures": (
        (
            "รายได้ จำแนกตามภาคและอาชีพ;ภาคและอาชีพ|2565|2566;ทั่วประเทศ|11|12;เกษตร|13|14;ค้าขาย|15|16;"
            "รับจ้าง|17|18;ภาคเหนือ|21|22;เกษตร|23|24;ค้าขาย|25|26;รับจ้าง|27|28"
        ),
        (23, "เกษตร (รายได้)", "NORTH", "2022"),
    ),
    "list in two halves": (
        "ประชากร ปี 2566;จังหวัด|จำนวน|จังหวัด|จำนวน;ลำปาง|11|น่าน|12;แพร่|13|ตาก|14",
        (12, "ประชากร", "TH-55", "2023"),
    ),
    "numbered health regions": (
        "อัตราตาย;เขตสุขภาพ|จังหวัด|2565|2566;1|ลำปาง|11|12;1|น่าน|13|14;2|ตาก|15|16",
        (13, "อัตราตาย", "TH-55", "2022"),
    ),
    "areas in names": (
        ("ตัวชี้วัด|2565|2566;อัตราว่างงานของประเทศ|1.1|1.2;อัตราว่างงานจังหวัดลำปาง|2.1|2.2;อัตราว่างงานจังหวัดน่าน|3.1|3.2"),
        (1.1, "อัตราว่างงานของประเทศ", "TH", "2022"),
    ),
    "national awards": (
        ("จังหวัดลำปาง;ตัวชี้วัด|2565|2566;รางวัลระดับประเทศ|1|2;รางวัลระดับจังหวัด|3|4;นักท่องเที่ยว|30|31;นักท่องเที่ยวต่างประเทศ|5|6"),
        (1, "รางวัลระดับประเทศ", "TH-52", "2022"),
    ),
    "levels": ("ตัวชี้วัด|ระดับ|2565|2566;ว่างงาน|ประเทศ|1.1|1.2;|จังหวัด|2.1|2.2", (2.1, "ว่างงาน", "TH-52", "2022")),
    "month in the title": (
        ("ผู้เยี่ยมเยือน เดือนมกราคม;จังหวัด|2567P|2566R|%Change;ลำปาง|110|100|10;น่าน|60|50|20;รวมภาคเหนือ|170|150|13.3"),
        (100, "ผู้เยี่ยมเยือน", "TH-52", "2023-01"),
    ),
    "base year": (
        "ดัชนีราคา จังหวัดลำปาง พ.ศ. 2566;(2562 = 100);รายการ|ม.ค.|ก.พ.;อาหาร|101|102",
        (101, "อาหาร (ดัชนีราคา)", "TH-52", "2023-01"),
    ),
    "one year by sex": (
        (
            "ตาราง 2.3 ผู้มีงานทำ จำแนกตามอาชีพ จังหวัดลำปาง พ.ศ. 2566;อาชีพ|รวม|ชาย|หญิง;รวมยอด|50|24|26;"
            "เกษตร|23|11|12;ค้าขาย|27|13|14"
        ),
        (14, "ผู้มีงานทำ ค้าขาย หญิง", "TH-52", "2023"),
    ),
    "counts above percentages": (
        ("ผู้มีงานทำ จังหวัดลำปาง;เพศ|2565|2566;|จำนวน;ชาย|110|120;หญิง|130|140;|ร้อยละ;ชาย|45.8|46.2;หญิง|54.2|53.8"),
        (110, "ผู้มีงานทำ ชาย", "TH-52", "2022"),
    ),
    "merged years saved as CSV": ("รายได้;จังหวัด|2564||2565|;ลำปาง|11||12|;น่าน||13||14", (14, "รายได้", "TH-55", "2022")),
    "subtotals": (
        "ผลผลิต จังหวัดลำปาง;พืช|2565|2566;ข้าว|110|120;นาปี|70|75;นาปรัง|40|45;อ้อย|30|31;รวม|140|151",
        (30, "อ้อย (ผลผลิต)", "TH-52", "2022"),
    ),
    "unknown headings in two rows": (
        (
            "ปี 2566;หน่วยงาน|ประจำ||||ลงทุน;|วงเงิน|สำรอง|ผูกพัน|เบิกจ่าย|วงเงิน|สำรอง|ผูกพัน|เบิกจ่าย;"
            "อบจ.ลำปาง|9|1|1|4|20|1|1|14;อบจ.น่าน|9|1|1|4|20|1|1|15"
        ),
        (14, "ลงทุน เบิกจ่าย", None, "2023"),
    ),
}
DOUBTFUL = {
    "national amounts": ("year|product|value|unit;2568|ข้าว|250000|ล้านบาท", "area_unstated", "TH"),
    "numbered table": (
        "ตาราง 1.9 สัดส่วนคนจน จำแนกตามอายุ;กลุ่มอายุ|2565|2566;0-14|7.1|7.2;15-59|3.1|3.2;รวม|4.1|4.2",
        "area_unstated",
        "TH-52",
    ),
    "millions of poor": ("ตัวชี้วัด|2565|2566;จำนวนคนจน (ล้านคน)|3.8|2.4;สัดส่วนคนจน (ร้อยละ)|5.4|3.4", "area_unstated", "TH"),
    "national source": (
        "ตัวชี้วัด|2565|2566;สัดส่วนคนจน (ร้อยละ)|5.4|3.4;ที่มา: สำนักงานสถิติแห่งชาติ ประมวลผลโดย สศช.",
        "area_unstated",
        "TH",
    ),
    "population without a unit": ("ปี|ประชากร;2565|66090475;2566|66052615", "area_unstated", "TH"),
    "only a base year": ("ดัชนีราคา จังหวัดลำปาง (ปีฐาน 2562);รายการ|ม.ค.|ก.พ.;อาหาร|101|102", "period_unstated", "TH-52"),
    "total of measures": (
        "จำนวนสัตว์ (ตัว) จังหวัดลำปาง;ชนิด|2565|2566;โค|110|120;สุกร|130|140;ไก่|150|160;รวมทั้งสิ้น|590|620",
        "mismatch",
        "TH-52",
    ),
    "single total": ("โรงแรม ปี 2566;อำเภอ|จำนวน;งาว|11;เถิน|13;รวม|90", "mismatch", "TH-52"),
}


@pytest.mark.parametrize(("table", "expected"), CLEAR.values(), ids=CLEAR)
def test_a_value_gets_its_measure_area_and_period(table, expected):
    found = read(table)

    assert expected in [
        (float(one.value), line.measure, line.area, one.period.text)
        for line in found.lines
        for one in line.figures_by_date()
    ]
    assert not {"question", "duplicate", "unknown_area", "total_mismatch"} & {one.code for one in found.findings}


@pytest.mark.parametrize(("table", "reason", "area"), DOUBTFUL.values(), ids=DOUBTFUL)
def test_a_doubtful_table_asks_one_question(table, reason, area):
    found = read(table)

    (question,) = found.interpretation.questions
    assert (question.reason, found.lines[-1].area) == (reason, area)
    answer = {"area_unstated": "TH", "period_unstated": "2566", "mismatch": "accept"}[reason]
    answered = read(table, choices={question.choice.key: answer})
    assert not answered.interpretation.questions
    assert answered.lines[-1].area == (answer if reason == "area_unstated" else area)


def test_many_duplicates_are_one_finding():
    found = read("ประชากร;อำเภอ|2565|2566" + ";งาว|1|2" * 31)

    assert [(one.code, one.text) for one in found.findings] == [("duplicate", "30")]
    assert len(found.lines) == 31


def test_a_total_covers_only_its_own_sheet():
    opened = open_file("ประชากร\nที่,อำเภอ,2565,รหัสกรม\n1,งาว,10,7A\n2,เถิน,20,7B\nรวม,,30,x\n".encode())
    sheets = [replace(opened.sheets[0], name=name) for name in ("Sheet1", "Sheet2")]

    found = read_indicators(replace(opened, sheets=sheets), province="TH-52")

    assert {one.code for one in found.findings} == {"duplicate", "column_unused"}
    assert {line.measure for line in found.lines} == {"ประชากร"}


def test_serial_numbers_and_coordinates_are_not_measures():
    found = read("ปี|อำเภอ|ลำดับที่ป่า|ชื่อป่า|ค่าพิกัด (E)|เนื้อที่;2565|งาว|4|ป่าสัก|600100|70;2565|เถิน|9|ป่าไผ่|600200|80")

    assert [(line.measure, line.values) for line in found.lines] == [
        ("ป่าสัก เนื้อที่", {2022: 70}),
        ("ป่าไผ่ เนื้อที่", {2022: 80}),
    ]


def test_land_in_rai_ngan_and_wa_is_reported_and_is_no_label():
    found = read("ปี|อำเภอ|เนื้อที่|ต้นไม้;2565|งาว|105-3-40|70")

    assert [line.measure for line in found.lines] == ["เนื้อที่", "ต้นไม้"]
    assert [(one.code, one.text) for one in found.findings] == [("unreadable", "105-3-40")]
