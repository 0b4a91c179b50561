"""Codes, headings, titles and totals of invented tables are checked against each other."""

import pytest

from tests.unit.data.test_statistics_workbooks import merged_workbook
from workflows.data.imports.reader import read_indicators
from workflows.data.imports.reader.examples import examples_of
from workflows.imports.readers.errors import FileUnreadable

OUTPUT = "จังหวัด|ผลผลิต (ตัน);ลำปาง|100;น่าน|200"
COUNTS = "จังหวัด|จำนวน;ลำปาง|100;น่าน|200"


def read(table, **options):
    return read_indicators(merged_workbook(table.split(";")), province="TH-52", **options)


def areas(found):
    return [line.area or line.place for line in found.lines]


def questions(found):
    return [one.reason for one in found.interpretation.questions]


def codes(found):
    return [str(one.code) for one in found.findings]


@pytest.mark.parametrize(
    ("table", "expected", "findings"),
    [
        ("จังหวัด|ชื่อ|จำนวน;1|กระบี่|5;2|ตาก|6;52|ลำพูน|7", ["TH-81", "TH-63", "TH-51"], ["column_unused"]),
        ("รหัส|จังหวัด|จำนวน;50|เชียงใหม่|5;52|ลำปาง|6", ["TH-50", "TH-52"], []),
        ("รหัสอำเภอ|อำเภอ|จำนวน;5205|งาว|5;5208|เทิน|6;5210|แม่ทะ|7", ["5205", "5208", "5210"], []),
        ("จังหวัด|รหัสอำเภอ|จำนวน;ลำปาง|5205|5;น่าน|5505|6", ["5205", "5505"], []),
        ("เขตปศุสัตว์|จังหวัด|จำนวน;5|ลำปาง|5;5|น่าน|6", ["TH-52", "TH-55"], ["column_unused"]),
        ("จังหวัด|จำนวน;งาว|5;เถิน|6", ["5205", "5208"], []),
        (
            "รายการ|เชียงใหม่|ลำปาง|รวมภาคเหนือ|ตรัง|รวมภาคใต้|รวมทั้งประเทศ;ไข้|1|2|3|4|4|7",
            ["TH-50", "TH-52", "NORTH", "TH-92", "SOUTH", "TH"],
            [],
        ),
        (
            "รายการ|น่าน|ลำปาง|รวม|ตรัง|ยะลา|รวม;ไข้|1|2|3|4|5|9",
            ["TH-55", "TH-52", "รวม จ.น่าน – จ.ลำปาง", "TH-92", "TH-95", "รวม จ.ตรัง – จ.ยะลา"],
            [],
        ),
        (
            "จังหวัด|จำนวน;น่าน|1;ลำปาง|3;รวม|4;ตรัง|5;ยะลา|7;รวม|12",
            ["TH-55", "TH-52", "รวม จ.น่าน – จ.ลำปาง", "TH-92", "TH-95", "รวม จ.ตรัง – จ.ยะลา"],
            [],
        ),
    ],
)
def test_each_value_gets_the_area_on_which_the_evidence_agrees(table, expected, findings):
    found = read(f"ผู้ป่วย ปี 2567;{table}")

    assert (areas(found), codes(found)) == (expected, findings)


@pytest.mark.parametrize("heading", ["รหัส", "รหัสจังหวัด", "จังหวัด"])
def test_a_code_that_contradicts_its_name_is_a_question(heading):
    table = f"ผู้ป่วย ปี 2567;{heading}|ชื่อจังหวัด|จำนวน;50|เชียงใหม่|5;51|ลำพูน|6;52|เลย|7"

    assert (areas(read(table))[-1], questions(read(table))) == ("TH-42", ["codes_differ"])
    for answer, area in (("ignore", "TH-42"), ("area_code", "TH-52")):
        found = read(table, choices={"column:A": answer})
        assert (areas(found), questions(found)) == (["TH-50", "TH-51", area], [])


@pytest.mark.parametrize(
    ("heading", "office"), [("หน่วยงาน", "สำนักงานจังหวัด{}"), ("สพท.", "สพป.{} เขต 1"), ("หมายเหตุ", "{}")]
)
def test_a_code_is_checked_against_a_province_that_an_office_mentions(heading, office):
    def table(*numbers):
        rows = (f"{code}|{office.format(name)}|5" for code, name in zip(numbers, ("ลำปาง", "เลย"), strict=True))
        return ";".join([f"ผู้ป่วย ปี 2567;จังหวัด|{heading}|จำนวน", *rows])

    assert questions(read(table(50, 52))) == ["codes_differ"]
    for found in (read(table(50, 52), choices={"column:A": "ignore"}), read(table(52, 42)), read(table(1, 2))):
        assert (areas(found), questions(found)) == (["TH-52", "TH-42"], [])


def test_unofficial_codes_without_names_are_a_question():
    assert questions(read("ผู้ป่วย ปี 2567;จังหวัด|จำนวน;1|5;2|6;52|7")) == ["codes_unknown"]


@pytest.mark.parametrize("table", ["อำเภอ|ตำบล|จำนวน;งาว|กขคง|6;เถิน|แม่วะ|7", "พื้นที่|จำนวน;ต.กขคง อ.งาว|6;ต.แม่วะ อ.เถิน|7"])
def test_a_district_survives_a_misspelt_tambon(table):
    assert read(f"ผู้ป่วย ปี 2567;{table}").lines[0].location.within == "5205"


@pytest.mark.parametrize(
    ("heading", "total", "is_part"),
    [("อำเภอ", "รวม|500;", True), ("อำเภอ", "รวม|410;", False), ("อำเภอ", "", False), ("สำนักทะเบียน", "", True)],
)
def test_the_total_shows_whether_districts_include_their_municipalities(heading, total, is_part):
    found = read(f"ประชากร ปี 2567;{heading}|จำนวน;{total}อำเภองาว|210;เทศบาลตำบลหลวงเหนือ|90;อำเภอเถิน|200")

    (district,) = (line for line in found.lines if line.area == "5205")
    assert district.dimensions == ({"area_part": "ไม่รวมท้องถิ่น"} if is_part else {})
    assert codes(found) == ["part_of_area"] * is_part


def test_a_tambon_that_two_offices_share_is_not_whole():
    rows = "อำเภองาว|หลวงเหนือ|5;อำเภองาว|บ้านโป่ง|6;ท้องถิ่นเทศบาลตำบลหลวงเหนือ|หลวงเหนือ|9"

    found = read(f"ประชากร จังหวัดลำปาง ปี 2567;สำนักทะเบียน|ตำบล|จำนวน;{rows}")

    assert [line.area for line in found.lines if line.area and not line.dimensions] == ["520503"]


def test_parts_that_exceed_their_whole_are_a_question():
    assert questions(read("ประชากร ปี 2567;พื้นที่|จำนวน;จังหวัดลำปาง|300;อำเภองาว|210;อำเภอเถิน|200")) == ["mismatch"]


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        ("จังหวัด|อำเภอ|ตำบล|พื้นที่;ลำปาง|13|100|12534;น่าน|15|99|11472", {"อำเภอ": 13, "ตำบล": 100, "พื้นที่": 12534}),
        ("ภาค|จังหวัด|อำเภอ;ภาคเหนือ|17|196;ภาคใต้|14|151", {"จังหวัด": 17, "อำเภอ": 196}),
        ("จังหวัด|จำนวน|<;^|อำเภอ|ตำบล;ลำปาง|3|10;น่าน|5|9", {"อำเภอ": 3, "ตำบล": 10}),
        ("ลำดับ|อำเภอ|ข้อ 1|ข้อ 2|n;1|งาว|1|5|30;2|เถิน|2|4|40", {"ข้อ 1": 1, "ข้อ 2": 5, "n": 30}),
        ("อำเภอ|ตัวชี้วัด 1|ด้าน 2;งาว|1|5;เถิน|2|4", {"ตัวชี้วัด 1": 1, "ด้าน 2": 5}),
        ("อำเภอ|โครงการ|งบประมาณ;งาว|3|500;เถิน|2|400", {"": 3, "งบประมาณ": 500}),
    ],
)
def test_a_word_in_a_heading_does_not_overrule_the_numbers_below_it(table, expected):
    found = read(f"ผลสำรวจ ปี 2567;{table}")

    assert {line.label: line.values[2024] for line in found.lines if line.at == found.lines[0].at} == expected
    assert codes(found) == []


@pytest.mark.parametrize("heading", ["attribute", "สถานะ", "เชิงอรรถ"])
@pytest.mark.parametrize("noted", [2565, 2566])
@pytest.mark.parametrize("row", ["{year}|ลำปาง|อาหาร|{note}|{value}", "{year}|ลำปาง|อาหาร|{value}|{note}"])
def test_a_footnote_does_not_split_a_series(heading, noted, row):
    header = row.format(year="ปี", note=heading, value="ค่า").replace("ลำปาง|อาหาร", "จังหวัด|รายการ")
    rows = [row.format(year=year, note="ตัวอย่างน้อย" * (year == noted), value=5) for year in (2565, 2566, 2567)]

    found = read(";".join([header, *rows]))

    assert [(line.measure, len(line.values)) for line in found.lines] == [("อาหาร", 3)]
    assert codes(found) == ["column_unused"]


@pytest.mark.parametrize(
    ("titles", "name", "source"),
    [
        ("ลำไย : เนื้อที่ให้ผล ผลผลิต และผลผลิตต่อไร่ ระดับประเทศ ภาค และจังหวัด ปี 2567", "ผลผลิต (ลำไย)", "A1"),
        ("ข้อมูลเนื้อที่และผลผลิตลำไยจังหวัดลำปาง ปี 2567", "ผลผลิต (ลำไย)", "A1"),
        ("ผลผลิต รายจังหวัด ปี 2567 (ลำไย)", "ผลผลิต (ลำไย)", "A1"),
        ("เนื้อที่และผลผลิต ปี 2567;ลำไย", "ผลผลิต (ลำไย)", "A2"),
        ("#ลำไย;เนื้อที่และผลผลิต ปี 2567", "ผลผลิต (ลำไย)", ""),
        ("ตารางที่ 5|ลำไย|ปี 2567", "ผลผลิต (ลำไย)", "A1"),
        ("ข้าวนาปี ปี 2567", "ผลผลิต (ข้าวนาปี)", "A1"),
    ],
)
def test_the_subject_is_part_of_the_name(titles, name, source):
    found = read(f"{titles};{OUTPUT}")

    (subject,) = (one for one in found.interpretation.choices if one.aspect == "subject")
    assert ({line.name for line in found.lines}, subject.source.address, codes(found)) == ({name}, source, [])


def test_a_single_heading_row_gives_the_subject():
    assert read("ปี 2567;จังหวัด|เนื้อที่|ผลผลิต;ข้าว;ลำปาง|1|2;น่าน|5|6").lines[1].name == "ผลผลิต (ข้าว)"


def test_indicators_with_full_names_need_no_subject():
    found = read("ตัวชี้วัดด้านสังคม จังหวัดลำปาง;ตัวชี้วัด|2566|2567;สัดส่วนคนจน|1|2;อัตราการว่างงาน|3|4")

    assert [line.name for line in found.lines] == ["สัดส่วนคนจน", "อัตราการว่างงาน"]


@pytest.mark.parametrize(
    ("titles", "period", "other"),
    [
        ("ข้าว ปี 2568 (พยากรณ์ไตรมาส 2 เดือนมิถุนายน 2568)", "2025", None),
        ("ข้าว ปี 2568 (ครั้งที่ 2/2568 มิ.ย. 68)", "2025", None),
        ("ข้าว ปี 2567;ปรับปรุงข้อมูลเมื่อวันที่ 5 มีนาคม 2568", "2024", None),
        ("ข้าว ปี 2567 (ฉบับปรับปรุง 2568)", "2024", None),
        ("ข้าว ปี 2568 (ไตรมาส 2)", "2025-Q2", None),
        ("ข้าว ปี 2568;ประจำเดือนมกราคม 2568", "2025-01", None),
        ("#มีนาคม;ข้าว ปี 2568", "2025-03", None),
        ("#ธ.ค. 67;ข้าว", "2024-12", None),
        ("ผลพยากรณ์ไตรมาส 2 ข้าว ปี 2568", "2025", "2025-Q2"),
        ("ข้าว ปี 2568 (มติที่ประชุม มิถุนายน 2568)", "2025", "2025-06"),
        ("ข้าว ปี 2568 มติที่ประชุม เดือนมิถุนายน 2568", "2025", "2025-06"),
        ("ผลพยากรณ์ข้าว ปี 2568 (ไตรมาส 2)", "2025", "2025-Q2"),
        ("ผลพยากรณ์ข้าว ปี 2568;ไตรมาส 2 เดือนมิถุนายน 2568", "2025", "2025-Q2"),
        ("#2567;ข้าว ปี 2566", "2023", "2024"),
    ],
)
def test_the_date_of_an_edition_is_not_the_period(titles, period, other):
    found = read(f"{titles};{COUNTS}")

    assert [one.text for one in found.lines[0].figures] == [period]
    assert [one.choice.options for one in found.interpretation.questions] == ([(period, other)] if other else [])
    if other:
        answered = read(f"{titles};{COUNTS}", choices={"period": other})
        assert ([one.text for one in answered.lines[0].figures], codes(answered)) == ([other], [])


def test_each_table_is_corrected_by_itself():
    table = "ข้าว ปี 2567;รายการ|ผลผลิต (ตัน)|เนื้อที่;นาปี|1|2;นาปรัง|5|6;อ้อย ปี 2567;จังหวัด|2566|2567;น่าน|3|4"
    choices = {"subject:2": "ข้าวเหนียว", "unit:2/ตัน": "kg", "unit:2/none": "ไร่", "area:2": "5205", "period:2": "2565"}

    found = read(table, choices={f"{key}@Sheet": value for key, value in choices.items()})

    assert [(line.name, line.unit, line.area, [*line.values]) for line in found.lines if line.at.row != 4] == [
        ("นาปี ผลผลิต (ข้าวเหนียว)", "kg", "5205", [2022]),
        ("นาปี เนื้อที่ (ข้าวเหนียว)", "ไร่", "5205", [2022]),
        ("อ้อย", None, "TH-55", [2023, 2024]),
    ]
    tables = examples_of(found.lines, found.tables, ["TH-52"])
    assert [[(one.cell.address, one.value) for one in table.examples] for table in tables] == [
        [("B3", "1"), ("C3", "2")],
        [("C7", "4")],
    ]


def test_page_headers_with_blank_cells_are_not_data():
    pages = "1|ลำปาง|11|12|5;ที่|จังหวัด|||บ้าน;||ชาย|หญิง;2|น่าน|13|14|6;||ชาย|หญิง;3|ตาก|1|2|3;ที่|จังหวัด;4|เลย|7|8|9"

    found = read(f"ปี 2567;ที่|จังหวัด|ประชากร|<|บ้าน;^|^|ชาย|หญิง|^;{pages}")

    assert [line.values[2024] for line in found.lines if line.measure == "ประชากร หญิง"] == [12, 14, 2, 8]
    assert (len(found.lines), codes(found)) == (12, [])


@pytest.mark.parametrize("cell", ["ผ่าน", ""])
def test_a_table_of_empty_series_is_refused(cell):
    rows = ";".join(f"ข้อกำหนดที่ {number}|ครั้ง|{cell}|{cell}" for number in range(30))

    with pytest.raises(FileUnreadable, match="indicators"):
        read(f"รายการ|หน่วย|2566|2567;{rows}")


def test_other_provinces_are_left_out_on_request():
    found = read(f"ข้าว ปี 2567;{OUTPUT}", choices={"other_provinces": "skip"})

    assert (areas(found), codes(found)) == (["TH-52"], ["other_areas"])


def test_one_correction_covers_all_pages_and_all_sheets_with_that_title():
    table = f"#ก;ข้าว ปี 2567;{OUTPUT};จังหวัด|ผลผลิต (ตัน);ตาก|300;#ข;ข้าว ปี 2568;{OUTPUT}"

    found = read(table, choices={"subject:2@ก": "ข้าวเหนียว", "period:2@ก": "2566"})

    assert {line.name for line in found.lines} == {"ผลผลิต (ข้าวเหนียว)"}
    assert [[*line.values] for line in found.lines] == [[2023, 2025], [2023, 2025], [2023]]


@pytest.mark.parametrize("options", [{"for_plan": True}, {"choices": {"other_provinces": "skip"}}])
def test_the_districts_of_other_provinces_raise_no_question_if_they_are_left_out(options):
    rows = "น่าน|รวม|9;น่าน|ปัว|2;น่าน|เวียงสา|3;น่าน|นาน้อย|4;ลำปาง|รวม|5;ลำปาง|งาว|2;ลำปาง|เถิน|3"

    found = read(f"ผู้ป่วย ปี 2567;จังหวัด|อำเภอ|จำนวน;{rows}", **options)

    assert areas(found) == ["TH-52", "5205", "5208"]
    assert [(one.code, one.text) for one in found.findings] == [("other_areas", "4")]
