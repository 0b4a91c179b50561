"""Codes, headings, titles and totals of invented tables are checked against each other."""

import pytest

from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.statistics.examples import pick_table_examples
from tests.support.data.statistics import OUTPUT, codes, read_statistics

COUNTS = "จังหวัด|จำนวน;ลำปาง|100;น่าน|200"


def areas(found):
    return [line.area or line.place for line in found.lines]


def questions(found):
    return [one.reason for one in found.interpretation.questions]


@pytest.mark.parametrize(
    ("table", "expected", "findings"),
    [
        ("จังหวัด|ชื่อ|จำนวน;1|กระบี่|5;2|ตาก|6;52|ลำพูน|7", ["TH-81", "TH-63", "TH-51"], ["column_unused"]),
        ("รหัส|จังหวัด|จำนวน;50|เชียงใหม่|5;52|ลำปาง|6", ["TH-50", "TH-52"], []),
        ("รหัสอำเภอ|อำเภอ|จำนวน;5205|งาว|5;5208|เทิน|6;5210|แม่ทะ|7", ["5205", "5208", "5210"], []),
        ("จังหวัด|รหัสอำเภอ|จำนวน;ลำปาง|5205|5;น่าน|5505|6", ["5205", "5505"], []),
        ("เขตปศุสัตว์|จังหวัด|จำนวน;5|ลำปาง|5;5|น่าน|6", ["TH-52", "TH-55"], ["column_unused", "question"]),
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
    found = read_statistics(f"ผู้ป่วย ปี 2567;{table}")

    assert (areas(found), codes(found)) == (expected, findings)


@pytest.mark.parametrize("heading", ["รหัส", "รหัสจังหวัด", "จังหวัด"])
def test_a_code_that_contradicts_its_name_is_a_question(heading):
    table = f"ผู้ป่วย ปี 2567;{heading}|ชื่อจังหวัด|จำนวน;50|เชียงใหม่|5;51|ลำพูน|6;52|เลย|7"

    assert (areas(read_statistics(table))[-1], questions(read_statistics(table))) == ("TH-42", ["codes_differ"])
    for answer, area in (("ignore", "TH-42"), ("area_code", "TH-52")):
        found = read_statistics(table, choices={"column:A": answer})
        assert (areas(found), questions(found)) == (["TH-50", "TH-51", area], [])


@pytest.mark.parametrize(
    ("heading", "office"), [("หน่วยงาน", "สำนักงานจังหวัด{}"), ("สพท.", "สพป.{} เขต 1"), ("หมายเหตุ", "{}")]
)
def test_a_code_is_checked_against_a_province_that_an_office_mentions(heading, office):
    def table(*numbers):
        rows = (f"{code}|{office.format(name)}|5" for code, name in zip(numbers, ("ลำปาง", "เลย"), strict=True))
        return ";".join([f"ผู้ป่วย ปี 2567;จังหวัด|{heading}|จำนวน", *rows])

    assert questions(read_statistics(table(50, 52))) == ["codes_differ"]
    for found in (
        read_statistics(table(50, 52), choices={"column:A": "ignore"}),
        read_statistics(table(52, 42)),
        read_statistics(table(1, 2)),
    ):
        assert (areas(found), questions(found)) == (["TH-52", "TH-42"], [])


def test_unofficial_codes_without_names_are_a_question():
    assert questions(read_statistics("ผู้ป่วย ปี 2567;จังหวัด|จำนวน;1|5;2|6;52|7")) == ["codes_unknown"]


@pytest.mark.parametrize("table", ["อำเภอ|ตำบล|จำนวน;งาว|กขคง|6;เถิน|แม่วะ|7", "พื้นที่|จำนวน;ต.กขคง อ.งาว|6;ต.แม่วะ อ.เถิน|7"])
def test_a_district_survives_a_misspelt_tambon(table):
    assert read_statistics(f"ผู้ป่วย ปี 2567;{table}").lines[0].location.within == "5205"


@pytest.mark.parametrize(
    ("heading", "total", "is_part"),
    [("อำเภอ", "รวม|500;", True), ("อำเภอ", "รวม|410;", False), ("อำเภอ", "", False), ("สำนักทะเบียน", "", True)],
)
def test_the_total_shows_whether_districts_include_their_municipalities(heading, total, is_part):
    found = read_statistics(f"ประชากร ปี 2567;{heading}|จำนวน;{total}อำเภองาว|210;เทศบาลตำบลหลวงเหนือ|90;อำเภอเถิน|200")

    (district,) = (line for line in found.lines if line.area == "5205")
    assert district.dimensions == ({"area_part": "ไม่รวมท้องถิ่น"} if is_part else {})
    assert codes(found) == ["part_of_area"] * is_part


def test_a_tambon_that_two_offices_share_is_not_whole():
    rows = "อำเภองาว|หลวงเหนือ|5;อำเภองาว|บ้านโป่ง|6;ท้องถิ่นเทศบาลตำบลหลวงเหนือ|หลวงเหนือ|9"

    found = read_statistics(f"ประชากร จังหวัดลำปาง ปี 2567;สำนักทะเบียน|ตำบล|จำนวน;{rows}")

    assert [line.area for line in found.lines if line.area and not line.dimensions] == ["520503"]


def test_parts_that_exceed_their_whole_are_a_question():
    assert questions(read_statistics("ประชากร ปี 2567;พื้นที่|จำนวน;จังหวัดลำปาง|300;อำเภองาว|210;อำเภอเถิน|200")) == [
        "mismatch"
    ]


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
    found = read_statistics(f"ผลสำรวจ ปี 2567;{table}")

    assert {line.label: line.values[2024] for line in found.lines if line.at == found.lines[0].at} == expected
    assert codes(found) == []


@pytest.mark.parametrize("heading", ["attribute", "สถานะ", "เชิงอรรถ"])
@pytest.mark.parametrize("noted", [2565, 2566])
@pytest.mark.parametrize("row", ["{year}|ลำปาง|อาหาร|{note}|{value}", "{year}|ลำปาง|อาหาร|{value}|{note}"])
def test_a_footnote_does_not_split_a_series(heading, noted, row):
    header = row.format(year="ปี", note=heading, value="ค่า").replace("ลำปาง|อาหาร", "จังหวัด|รายการ")
    rows = [row.format(year=year, note="ตัวอย่างน้อย" * (year == noted), value=5) for year in (2565, 2566, 2567)]

    found = read_statistics(";".join([header, *rows]))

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
    found = read_statistics(f"{titles};{OUTPUT}")

    (subject,) = (one for one in found.interpretation.choices if one.aspect == "subject")
    assert ({line.name for line in found.lines}, subject.source.address, codes(found)) == ({name}, source, [])


def test_a_single_heading_row_gives_the_subject():
    assert read_statistics("ปี 2567;จังหวัด|เนื้อที่|ผลผลิต;ข้าว;ลำปาง|1|2;น่าน|5|6").lines[1].name == "ผลผลิต (ข้าว)"


def test_indicators_with_full_names_need_no_subject():
    found = read_statistics("ตัวชี้วัดด้านสังคม จังหวัดลำปาง;ตัวชี้วัด|2566|2567;สัดส่วนคนจน|1|2;อัตราการว่างงาน|3|4")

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
    status = {"value_status": "estimate"} if titles.startswith("ผลพยากรณ์") else {}  # A forecast is a question too.
    found = read_statistics(f"{titles};{COUNTS}", choices=status)

    assert [one.text for one in found.lines[0].figures] == [period]
    assert [one.choice.options for one in found.interpretation.questions] == ([(period, other)] if other else [])
    if other:
        answered = read_statistics(f"{titles};{COUNTS}", choices={"period": other, **status})
        assert ([one.text for one in answered.lines[0].figures], codes(answered)) == ([other], [])


def test_each_table_is_corrected_by_itself():
    table = "ข้าว ปี 2567;รายการ|ผลผลิต (ตัน)|เนื้อที่;นาปี|1|2;นาปรัง|5|6;อ้อย ปี 2567;จังหวัด|2566|2567;น่าน|3|4"
    choices = {"subject:2": "ข้าวเหนียว", "unit:2/ตัน": "kg", "unit:2/none": "ไร่", "area:2": "5205", "period:2": "2565"}

    found = read_statistics(table, choices={f"{key}@Sheet": value for key, value in choices.items()})

    assert [(line.name, line.unit, line.area, [*line.values]) for line in found.lines if line.at.row != 4] == [
        ("นาปี ผลผลิต (ข้าวเหนียว)", "kg", "5205", [2022]),
        ("นาปี เนื้อที่ (ข้าวเหนียว)", "ไร่", "5205", [2022]),
        ("อ้อย", None, "TH-55", [2023, 2024]),
    ]
    tables = pick_table_examples(found.lines, found.tables, ["TH-52"])
    assert [[(one.cell.address, one.value) for one in table.examples] for table in tables] == [
        [("B3", "1"), ("C3", "2")],
        [("C7", "4")],
    ]


def test_page_headers_with_blank_cells_are_not_data():
    pages = "1|ลำปาง|11|12|5;ที่|จังหวัด|||บ้าน;||ชาย|หญิง;2|น่าน|13|14|6;||ชาย|หญิง;3|ตาก|1|2|3;ที่|จังหวัด;4|เลย|7|8|9"

    found = read_statistics(f"ปี 2567;ที่|จังหวัด|ประชากร|<|บ้าน;^|^|ชาย|หญิง|^;{pages}")

    assert [line.values[2024] for line in found.lines if line.measure == "ประชากร หญิง"] == [12, 14, 2, 8]
    assert (len(found.lines), codes(found)) == (12, [])


@pytest.mark.parametrize("cell", ["ผ่าน", ""])
def test_a_table_of_empty_series_is_refused(cell):
    rows = ";".join(f"ข้อกำหนดที่ {number}|ครั้ง|{cell}|{cell}" for number in range(30))

    with pytest.raises(FileUnreadable, match="indicators"):
        read_statistics(f"รายการ|หน่วย|2566|2567;{rows}")


def test_other_provinces_are_left_out_on_request():
    found = read_statistics(f"ข้าว ปี 2567;{OUTPUT}", choices={"other_provinces": "skip"})

    assert (areas(found), codes(found)) == (["TH-52"], ["other_areas"])


def test_one_correction_covers_all_pages_and_all_sheets_with_that_title():
    table = f"#ก;ข้าว ปี 2567;{OUTPUT};จังหวัด|ผลผลิต (ตัน);ตาก|300;#ข;ข้าว ปี 2568;{OUTPUT}"

    found = read_statistics(table, choices={"subject:2@ก": "ข้าวเหนียว", "period:2@ก": "2566"})

    assert {line.name for line in found.lines} == {"ผลผลิต (ข้าวเหนียว)"}
    assert [[*line.values] for line in found.lines] == [[2023, 2025], [2023, 2025], [2023]]


@pytest.mark.parametrize("options", [{"for_plan": True}, {"choices": {"other_provinces": "skip"}}])
def test_the_districts_of_other_provinces_raise_no_question_if_they_are_left_out(options):
    rows = "น่าน|รวม|9;น่าน|ปัว|2;น่าน|เวียงสา|3;น่าน|นาน้อย|4;ลำปาง|รวม|5;ลำปาง|งาว|2;ลำปาง|เถิน|3"

    found = read_statistics(f"ผู้ป่วย ปี 2567;จังหวัด|อำเภอ|จำนวน;{rows}", **options)

    assert areas(found) == ["TH-52", "5205", "5208"]
    assert [(one.code, one.text) for one in found.findings] == [("other_areas", "4")]


def series(found):
    return {(line.measure, line.area or line.place): [*line.values.values()] for line in found.lines}


@pytest.mark.parametrize(
    "rows",
    [
        "2565|งาว|ข้าว|1;2566|งาว||2;2565|เถิน|อ้อย|3;2566|เถิน||4",
        "2565|งาว|ข้าว|1;2566|||2;2565|เถิน|อ้อย|3;2566|||4",
        "2565|งาว|ข้าว|1;2566|งาว|ข้าว|2;2565|เถิน|อ้อย|3;2566|เถิน|อ้อย|4",
    ],
)
@pytest.mark.parametrize("heading", ["พืช", "ชนิดพืช"])
def test_a_label_that_is_written_once_applies_to_its_group(heading, rows):
    found = read_statistics(f"ปี|อำเภอ|{heading}|ผลผลิต;{rows}")

    assert (series(found), codes(found)) == ({("ข้าว ผลผลิต", "5205"): [1, 2], ("อ้อย ผลผลิต", "5208"): [3, 4]}, [])


def test_an_empty_label_that_tells_rows_apart_is_not_filled():
    found = read_statistics("ปี|อำเภอ|พืช|ผลผลิต;2565|งาว|ข้าว|1;2565|งาว|อ้อย|2;2565|งาว||3")

    assert [line.measure for line in found.lines] == ["ข้าว ผลผลิต", "อ้อย ผลผลิต", "ผลผลิต"]


def noted(heading, *notes):
    years = zip((2565, 2566, 2567), notes, strict=True)
    rows = (f"{year}|ลำปาง|{item}|{note}|5" for year, note in years for item in ("อาหาร", "ยา"))
    return ";".join([f"ปี|จังหวัด|รายการ|{heading}|ค่า", *rows])


@pytest.mark.parametrize(
    ("table", "provisional"),
    [
        (noted("attribute", "ทะเบียน", "สำรวจ", "สำรวจ"), []),
        (noted("วิธี", "ข้อมูลจากทะเบียน", "ข้อมูลจากการสำรวจ", "ข้อมูลจากการสำรวจ"), []),
        (noted("attribute", "ข้อมูลปรับปรุง", "ข้อมูลปรับปรุง", "ข้อมูลเบื้องต้น"), [2024]),
    ],
)
def test_footnotes_without_gaps_do_not_split_a_series(table, provisional):
    found = read_statistics(table)

    assert (series(found), questions(found)) == ({("อาหาร", "TH-52"): [5] * 3, ("ยา", "TH-52"): [5] * 3}, [])
    assert found.lines[0].provisional == provisional


@pytest.mark.parametrize("notes", [("ทะเบียน", "สำรวจ", "สำรวจ"), ("ทะเบียน", "", "ทะเบียน")])
def test_a_text_that_changes_with_the_years_is_a_question(notes):
    table = noted("วิธี", *notes)

    assert questions(read_statistics(table)) == ["label_or_note"]
    for answer, count in (("ignore", 2), ("dimension", 4)):
        found = read_statistics(table, choices={"column:D": answer})
        assert (len(found.lines), questions(found)) == (count, [])


@pytest.mark.parametrize(
    ("headings", "expected"),
    [
        ("ระดับจังหวัด|ระดับภาค|ระดับประเทศ", ["TH-52", "ภาค", "TH"]),
        ("จังหวัด|เขต 1|ประเทศ", ["TH-52", "เขต 1", "TH"]),
        ("จังหวัด|ภาค|ประเทศ", ["TH-52", "ภาค", "TH"]),
        ("คะแนนเฉลี่ย|<|<;^|จังหวัด|ภาค|ประเทศ", ["TH-52", "ภาค", "TH"]),
        ("ลำปาง|กลุ่มจังหวัด|ค่าเฉลี่ยประเทศ", ["TH-52", "กลุ่มจังหวัด", "TH"]),
        ("อัตราป่วย|อัตราป่วยภาคเหนือ|อัตราป่วยของประเทศ", ["TH-52", "NORTH", "TH"]),
        ("เขตที่ 1|เขตที่ 2|เขตที่ 3", ["TH-52"] * 3),
        ("จำนวนรางวัล ระดับจังหวัด|จำนวนรางวัล ระดับภาค|จำนวนรางวัล ระดับประเทศ", ["TH-52"] * 3),
        ("เขต 1|เขต 2|เขต 3", ["TH-52"] * 3),
        ("ในประเทศ|ต่างประเทศ|ภาคเกษตร", ["TH-52"] * 3),
        ("คะแนน|อันดับของภาค|อันดับของประเทศ", ["TH-52"] * 3),
    ],
)
def test_a_column_for_comparison_belongs_to_its_larger_area(headings, expected):
    found = read_statistics(f"ผู้ป่วย จังหวัดลำปาง;ปี|{headings};2565|411|312|213;2566|414|315|216")

    assert (areas(found), questions(found)) == (expected, [])


def test_rows_for_comparison_belong_to_their_larger_areas():
    found = read_statistics("คะแนน จังหวัดลำปาง;ระดับ|2565|2566;ระดับจังหวัด|41|42;ระดับภาค|43|44;ระดับประเทศ|45|46")

    assert areas(found) == ["TH-52", "ภาค", "TH"]


def test_a_national_figure_beside_each_district_is_read_once():
    found = read_statistics("ปี 2567;อำเภอ|อัตราป่วย|อัตราป่วยของประเทศ;งาว|11|20;เถิน|12|20")

    assert series(found) == {("อัตราป่วย", "5205"): [11], ("อัตราป่วย", "TH"): [20], ("อัตราป่วย", "5208"): [12]}
    assert codes(found) == []


@pytest.mark.parametrize(
    ("table", "options"),
    [
        ("#ลำพูน;โรงงาน จังหวัดลำปาง;รายการ|2565|2566;คนงาน|1|2", ("TH-52", "TH-51")),
        ("โรงงาน จังหวัดลำพูน;ปี|จังหวัด|จำนวน;2565|ลำปาง|1;2566|ลำปาง|2", ("TH-52", "TH-51")),
        ("#ลำพูน;โรงงาน;ปี|จังหวัด|จำนวน;2565|ลำปาง|1;2566|ลำปาง|2", ("TH-52", "TH-51")),
        ("โรงงาน จังหวัดลำพูน;ปี|ลำปาง|รวมทั้งประเทศ;2565|1|8;2566|2|9", ("TH-52", "TH-51")),
        ("โรงงาน อำเภอเถิน จังหวัดลำปาง;ปี|อำเภอ|จำนวน;2565|งาว|1;2566|งาว|2", ("5205", "5208")),
    ],
)
def test_areas_that_exclude_each_other_are_a_question(table, options):
    (question,) = read_statistics(table).interpretation.questions

    assert (question.reason, question.choice.options) == ("areas_differ", options)
    for answer in options:
        found = read_statistics(table, choices={question.choice.key: answer})
        assert (areas(found)[0], questions(found)) == (answer, [])


def test_districts_of_another_province_than_the_title_are_a_question():
    table = "ประชากร จังหวัดลำพูน ปี 2567;อำเภอ|จำนวน;เมือง|1;แม่เมาะ|2;เกาะคา|3"

    assert questions(read_statistics(table)) == ["areas_differ"]
    assert areas(read_statistics(table, choices={"area": "TH-52"})) == ["5201", "5202", "5203"]
    assert {line.location.province for line in read_statistics(table, choices={"area": "TH-51"}).lines} == {"TH-51"}


@pytest.mark.parametrize(
    "table",
    [
        "#งาว;โรงงาน จังหวัดลำปาง;รายการ|2565|2566;คนงาน|1|2",
        "โรงงาน จังหวัดลำปาง;จังหวัด|2565|2566;ลำปาง|1|2;ลำพูน|3|4",
        "โรงงาน จังหวัดลำปาง;ปี|คนงาน|ลำพูน;2565|1|8;2566|2|9",
        "สำนักงานอุตสาหกรรมจังหวัดลำปาง;โรงงาน จังหวัดลำพูน;รายการ|2565|2566;คนงาน|1|2",
    ],
)
def test_parts_comparisons_and_publishers_do_not_contradict_the_title(table):
    assert questions(read_statistics(table)) == []


@pytest.mark.parametrize(
    ("pages", "periods"),
    [
        ("อำเภอ|2563|2564;งาว|1|2;เถิน|7|8;|2565|2566;งาว|3|4;เถิน|7|8", ["2020", "2021", "2022", "2023"]),
        ("อำเภอ|2563|2564;งาว|1|2;|2565|2566;เถิน|7|8;|2565|2566;งาว|3|4", ["2020", "2021", "2022", "2023"]),
        ("อำเภอ|2563|2564|2565;งาว|1|2|3;เถิน|7|8|9;|2566;งาว|4;เถิน|7", ["2020", "2021", "2022", "2023"]),
        ("|2563|2564;งาว|1|2;เถิน|7|8;|2565|2566;งาว|3|4", ["2020", "2021", "2022", "2023"]),
        ("อำเภอ|ปี|<;^|2563|2564;งาว|1|2;เถิน|7|8;|2565|2566;งาว|3|4", ["2020", "2021", "2022", "2023"]),
        ("อำเภอ|ม.ค.|ก.พ.;งาว|1|2;เถิน|7|8;|มี.ค.|เม.ย.;งาว|3|4", ["2024-01", "2024-02", "2024-03", "2024-04"]),
        ("อำเภอ|2565;|ชาย|หญิง;งาว|1|3;เถิน|7|8;|2566;|ชาย|หญิง;งาว|2|4", ["2022", "2023", "2022", "2023"]),
    ],
)
def test_a_further_page_with_a_blank_corner_has_its_own_periods(pages, periods):
    found = read_statistics(f"ผู้ป่วย{' ปี 2567' * ('ม.ค.' in pages)};{pages}")

    figures = [one for line in found.lines if line.area == "5205" for one in line.figures_by_date()]
    assert [(one.period.text, one.value) for one in figures] == list(zip(periods, (1, 2, 3, 4), strict=True))
    assert codes(found) == []


def test_values_without_a_label_that_look_like_years_are_no_header():
    found = read_statistics("ผู้ป่วย;อำเภอ|2565|2566;งาว|1|2;|2540|2571;เถิน|7|8")

    assert found.lines[-1].values == {2022: 7, 2023: 8}


@pytest.mark.parametrize("heading", ["ลำดับที่", "อันดับ"])
@pytest.mark.parametrize("ranks", [(12, 9, 15), (9, 12, 15)])
@pytest.mark.parametrize("row", ["{year}|{value}|{rank}", "{year}|{rank}|{value}"])
def test_a_rank_is_a_value_without_the_unit_of_the_table(heading, ranks, row):
    rows = [row.format(year=year, value=500, rank=rank) for year, rank in enumerate(ranks, 2565)]

    found = read_statistics(";".join(["จังหวัดลำปาง (บาท)", row.format(year="ปี", value="รายได้", rank=heading), *rows]))

    (line,) = (one for one in found.lines if one.label == heading)
    assert (tuple(line.values.values()), line.unit, codes(found)) == (ranks, None, [])


def test_a_running_number_after_the_labels_is_no_rank():
    assert {line.label for line in read_statistics("ปี 2567;อำเภอ|รายได้|ลำดับที่;งาว|50|1;เถิน|60|2").lines} == {"รายได้"}


def test_only_the_year_that_a_title_forecasts_is_an_estimate():
    found = read_statistics("ผลพยากรณ์ข้าว ปี 2568;จังหวัด|2567|2568;ลำปาง|1|2;น่าน|3|4")

    assert [one.is_estimate for one in found.lines[0].figures_by_date()] == [False, True]


def test_rows_that_are_labelled_with_their_rank_keep_the_unit():
    table = read_statistics("นักท่องเที่ยว จังหวัดลำปาง;หน่วย: คน;รายการ|2565|2566;อันดับ 1 จีน|410|420;อันดับ 2 ลาว|130|140")

    assert [line.unit for line in table.lines] == ["คน", "คน"]
