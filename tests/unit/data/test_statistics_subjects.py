"""The subject of an invented table stays in its names, wherever the file states it."""

import pytest

from tests.support.data.statistics import OUTPUT, codes, read_statistics

SEXES = "อำเภอ|ชาย|หญิง;งาว|10|20;เถิน|30|40"
CASES = "อำเภอ|ผู้ป่วย (ราย)|ผู้เสียชีวิต (ราย);งาว|10|2;เถิน|30|4"
INDICATORS = "ตัวชี้วัด|2566|2567;จำนวนผู้ป่วย (ราย)|1|2;อัตราป่วย|3|4"


def names(found):
    return list(dict.fromkeys(line.name for line in found.lines))


@pytest.mark.parametrize(
    "title",
    [
        "เนื้อที่และผลผลิต รายอำเภอ ลำไย ปี 2567",
        "เนื้อที่และผลผลิตรายอำเภอของลำไย จังหวัดลำปาง ปี 2567",
        "ผลผลิต จำแนกตามภาค และจังหวัด ลำไย พ.ศ. 2567",
        "ผลผลิต จำแนกตามขนาดแปลง แหล่งน้ำ และจังหวัด : ลำไย ปี 2567",
        "ผลผลิต จำแนกตามพันธุ์ของลำไย ปี 2567",
        "ผลผลิต รายภาค จังหวัด และอำเภอ ลำไย ทั่วราชอาณาจักร ปี 2567",
        "ผลผลิต ณ วันที่ 31 ธันวาคม 2567 ลำไย",
        "รายจังหวัด ลำไย ปี 2567",
        "ลำไย ปี 2567 (ข้อมูล ณ วันที่ 5 มกราคม 2568 เวลา 10.00 น.)",
    ],
)
def test_a_subject_can_follow_the_division_or_the_date(title):
    found = read_statistics(f"{title};{OUTPUT}")

    assert (names(found), codes(found)) == (["ผลผลิต (ลำไย)"], [])


@pytest.mark.parametrize(
    ("title", "name"),
    [
        ("ประชากร จำแนกตามเพศ เฉพาะในเขตเทศบาล จังหวัดลำปาง", "ประชากร (เฉพาะในเขตเทศบาล)"),
        ("ประชากรรายอำเภอที่ไม่มีสัญชาติไทย", "ประชากร (ที่ไม่มีสัญชาติไทย)"),
        ("จำนวนผู้ป่วย จำแนกตามเพศของโรคเบาหวาน", "จำนวนผู้ป่วย (โรคเบาหวาน)"),
        ("ประชากร จำแนกตามเพศ และหมวดอายุ เป็นรายอำเภอ จังหวัดลำปาง", "ประชากร"),
        ("ประชากร จำแนกตามเพศ อายุ อำเภอ", "ประชากร"),
        ("ประชากร แยกรายอำเภอและเพศ ในจังหวัดลำปาง", "ประชากร"),
        ("ประชากร รายจังหวัดลำปาง", "ประชากร"),
        ("ประชากร รายอำเภอ เรียงลำดับ จากมากไปน้อย", "ประชากร"),
        ("ผู้สูงอายุ รายอำเภอ อายุ 60 ปีขึ้นไป", "ผู้สูงอายุ (อายุ 60 ปีขึ้นไป)"),
        ("ประชากร;จำแนกตามเพศ เฉพาะในเขตเทศบาล", "ประชากร (เฉพาะในเขตเทศบาล)"),
        ("ประชากร รายอำเภอ ในเขตพื้นที่จังหวัดลำปาง (ข้อมูลเบื้องต้น)", "ประชากร"),
        ("ลูกจ้าง จำแนกตามขนาดของสถานประกอบการ", "ลูกจ้าง"),
    ],
)
def test_only_the_division_is_left_out_of_a_name(title, name):
    assert names(read_statistics(f"{title} ปี 2567;{SEXES}")) == [name]


def test_heading_rows_keep_what_follows_their_division():
    found = read_statistics("ปี 2567;อำเภอ|จำนวน;ผลผลิต รายอำเภอ (ข้าว);งาว|1;เถิน|2;ผลผลิต รายอำเภอ (อ้อย);งาว|3;เถิน|4")

    assert names(found) == ["ผลผลิต ข้าว", "ผลผลิต อ้อย"]


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        (f"#ไข้เลือดออก;ปี 2567;{CASES}", ["ผู้ป่วย (ไข้เลือดออก)", "ผู้เสียชีวิต (ไข้เลือดออก)"]),
        (f"#วัณโรค;วัณโรค ปี 2567;{CASES}", ["ผู้ป่วย (วัณโรค)", "ผู้เสียชีวิต (วัณโรค)"]),
        (f"#COVID-19;ปี 2567;{CASES}", ["ผู้ป่วย (COVID-19)", "ผู้เสียชีวิต (COVID-19)"]),
        (f"#2.กระเทียม 2567;ข้อมูลพืชเศรษฐกิจ;{OUTPUT}", ["ผลผลิต (พืชเศรษฐกิจ กระเทียม)"]),
        (f"#เบาหวาน;จำนวนผู้ป่วย ปี 2567;{SEXES}", ["จำนวนผู้ป่วย (เบาหวาน)"]),
        (f"#วัณโรค;{INDICATORS};ที่มา: จังหวัดลำปาง", ["จำนวนผู้ป่วย (วัณโรค)", "อัตราป่วย (วัณโรค)"]),
        (
            "#โคเนื้อ;จำนวนสัตว์ ปี 2567;อำเภอ|เกษตรกร (ราย)|จำนวน (ตัว);งาว|1|2;เถิน|3|4",
            ["เกษตรกร (สัตว์ โคเนื้อ)", "จำนวนสัตว์ (โคเนื้อ)"],
        ),
        (f"#ข้าว;พืชไร่ ปี 2567;{OUTPUT};#(ต่อ);จังหวัด|ผลผลิต (ตัน);ตาก|5", ["ผลผลิต (พืชไร่ ข้าว)"]),
    ],
)
def test_the_name_of_a_sheet_adds_what_the_title_does_not_say(table, expected):
    assert names(read_statistics(table)) == expected


@pytest.mark.parametrize("sheet", ["ประชากร", "T-1.2", "export_1", "ข้อมูลดิบ", "รายอำเภอ", "ลำปาง", "สรุป (2)", "แผ่น1"])
def test_a_sheet_that_names_no_subject_adds_nothing(sheet):
    assert names(read_statistics(f"#{sheet};จำนวนประชากร ปี 2567;{SEXES}")) == ["จำนวนประชากร"]


@pytest.mark.parametrize(
    ("title", "name"),
    [
        ("สถานการณ์โรคไข้เลือดออก", "อัตราป่วย (โรคไข้เลือดออก)"),
        ("ตัวชี้วัดโรคหัวใจและหลอดเลือด", "อัตราป่วย (โรคหัวใจและหลอดเลือด)"),
        ("ตัวชี้วัดด้านเศรษฐกิจและสังคม", "อัตราป่วย"),
        ("ประเด็นการพัฒนาที่ 2 เมืองน่าอยู่", "อัตราป่วย"),
        ("ผู้ป่วยและบริการ", "อัตราป่วย"),
    ],
)
def test_indicators_get_the_subject_of_their_title_unless_it_names_a_collection(title, name):
    assert names(read_statistics(f"{title} จังหวัดลำปาง;{INDICATORS}"))[1] == name


@pytest.mark.parametrize(("sheets", "other"), [(("ข้าว", "อ้อย"), "ผลผลิต (พืชไร่ อ้อย)"), (("1", "2"), "ผลผลิต (พืชไร่)")])
def test_a_correction_does_not_rename_another_subject_with_the_same_title(sheets, other):
    table = ";".join(f"#{sheet};พืชไร่ ปี 2567;{OUTPUT}" for sheet in sheets)

    found = read_statistics(table, choices={f"subject:2@{sheets[0]}": "ข้าว"})

    assert {(line.at.sheet, line.name) for line in found.lines} == {(sheets[0], "ผลผลิต (ข้าว)"), (sheets[1], other)}
