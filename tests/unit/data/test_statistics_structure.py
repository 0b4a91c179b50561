"""Statistical tables whose names, areas and columns only their structure can tell."""

import pytest

from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators


def read(text, **choices):
    content = text.replace("|", "\n").encode()
    return read_indicators(content, province="TH-52", choices=choices)


def figures(reading, area="TH-52"):
    return {
        (line.measure, figure.period.text): figure.value
        for line in reading.lines
        if line.area == area
        for figure in line.figures.values()
    }


def reasons(reading):
    return [question.reason for question in reading.interpretation.questions]


@pytest.mark.parametrize(
    ("heading", "period"),
    [("โคเนื้อ (ณ 31 ธ.ค. 67)", "2024-12"), ("โคเนื้อ ณ วันที่ 1 มกราคม 2567", "2024-01"), ("โคเนื้อ ปี 2566", "2023")],
)
def test_a_dated_column_leaves_the_others_the_year_of_the_title(heading, period):
    reading = read(f"ปี 2567|จังหวัด,กระบือ,{heading},สุกร|ลำปาง,120,840,3100|น่าน,95,610,2200")
    assert figures(reading) == {("กระบือ", "2024"): 120, ("โคเนื้อ", period): 840, ("สุกร", "2024"): 3100}


def test_a_sum_beside_a_series_of_years_is_still_no_measure():
    reading = read("จำนวนโค|จังหวัด,2566,2567,รวม,เฉลี่ย|ลำปาง,120,140,260,130|น่าน,90,110,200,100")
    assert set(figures(reading).values()) == {120, 140}


CODES = {
    "follows a label": (
        "จังหวัด,พืช,KIND,ผลผลิต",
        ["ข้าว,1,905", "ยาง,2,412", "ปาล์ม,2,77"],
        {"ignore": "ผลผลิต ข้าว"},
    ),
    "tells rows apart": (
        "จังหวัด,พืช,SEASON,ผลผลิต",
        ["ข้าว,10,905", "ข้าว,20,412", "ยาง,10,77"],
        {"dimension": "ผลผลิต ข้าว 10"},
    ),
    "after the values": (
        "จังหวัด,พืช,ผลผลิต,SRC",
        ["ข้าว,905,3", "ยาง,412,7", "ปาล์ม,77,3"],
        {"ignore": "ผลผลิต ข้าว"},
    ),
}


@pytest.mark.parametrize(("header", "rows", "answers"), CODES.values(), ids=CODES)
def test_numbers_that_behave_like_labels_are_asked_about(header, rows, answers):
    provinces = enumerate(("ลำปาง", "น่าน", "แพร่"))
    body = [
        f"{name},{row}".replace("905", str(905 + n)).replace("412", str(412 + n)).replace("77", str(77 + n))
        for n, name in provinces
        for row in rows
    ]
    text = "|".join(["ปี 2567", header, *body])
    (question,) = read(text).interpretation.questions
    ((answer, name),) = answers.items()
    assert (question.reason, question.choice.value) == ("code_or_value", answer)

    answered = read(text, **{question.choice.key: answer})
    assert sorted(figures(answered).values()) == [77, 412, 905]
    assert {*next(key for key, value in figures(answered).items() if value == 905)[0].split()} == {*name.split()}
    assert not reasons(answered)
    assert len(figures(read(text, **{question.choice.key: "value"}))) > 3


def test_small_counts_are_no_codes():
    districts = ("งาว", "เถิน", "แม่ทะ", "แจ้ห่ม", "วังเหนือ", "เกาะคา")
    rows = "|".join(f"{name},{1 + n % 2},{30 + n}" for n, name in enumerate(districts))
    reading = read(f"ปี 2567|อำเภอ,โรงพยาบาล,เตียง|{rows}")
    assert (len(reading.lines), reasons(reading)) == (12, [])


def areas_of_totals(text):
    return [(line.area, line.values[2024]) for line in read(f"จำนวนโรงงาน|{text}").lines if line.is_total]


@pytest.mark.parametrize(
    ("text", "totals"),
    [
        ("จังหวัด,2567|ข้อมูลจังหวัดลำปางและใกล้เคียง,|ลำปาง,5|น่าน,7|แพร่,9|รวม,21", [(None, 21)]),
        ("อำเภอ,2567|จังหวัดลำปาง,|งาว,5|เถิน,7|จังหวัดน่าน,|ปัว,9|เวียงสา,2|รวม,23", [(None, 23)]),
        (
            "อำเภอ,2567|จังหวัดลำปาง,|งาว,5|เถิน,7|รวม,12|จังหวัดน่าน,|ปัว,9|เวียงสา,2|รวม,11|รวมทั้งสิ้น,23",
            [("TH-52", 12), ("TH-55", 11), (None, 23)],
        ),
        ("อำเภอ,2567|จังหวัดลำปาง,|งาว,5|เถิน,7|รวมทั้งสิ้น,12", [("TH-52", 12)]),
        ("อำเภอ/ตำบล,2567|อำเภองาว,|หลวงเหนือ,5|นาแก,7|อำเภอเถิน,|ล้อมแรด,9|แม่วะ,2|รวม,23", [("TH-52", 23)]),
    ],
)
def test_a_total_takes_the_area_of_a_heading_only_if_its_rows_lie_there(text, totals):
    assert areas_of_totals(text) == totals


@pytest.mark.parametrize(
    ("rows", "names"),
    [
        ("ตลาดเช้า,งาว,5|ตลาดเย็น,เถิน,7|,รวม,12", ["จำนวนแผง"]),
        ("ตลาดเช้า,งาว,5|,เถิน,7|ตลาดเย็น,งาว,9|,เถิน,2|,รวม,23", ["จำนวนแผง"]),
        ("ตลาดเช้า,งาว,5|ตลาดเย็น,งาว,9|,เถิน,2|,รวม,11", ["ตลาดเย็น"]),
        (
            "ตลาดเช้า,งาว,5|,เถิน,7|,รวม,12|ตลาดเย็น,งาว,9|,รวม,9|,รวมทั้งสิ้น,21",
            ["ตลาดเช้า", "ตลาดเย็น", "จำนวนแผง"],
        ),
    ],
)
def test_a_total_takes_the_name_above_it_only_if_it_closes_that_group(rows, names):
    lines = read(f"จำนวนแผง|ตลาด,อำเภอ,2567|{rows}").lines
    assert [line.measure.split()[0] for line in lines if line.is_total] == names


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            "รายการ,2567|ในเขตเทศบาล,|ไฟฟ้า,40|ประปา,25|นอกเขตเทศบาล,|ไฟฟ้า,31|ประปา,25",
            {("ในเขตเทศบาล", 25), ("นอกเขตเทศบาล", 25)},
        ),
        (
            "รายการ,2567|รวม,65|ไฟฟ้า,40|ประปา,25|ชาย,65|ไฟฟ้า,40|ประปา,25|หญิง,0|ไฟฟ้า,-|ประปา,-",
            {("รวม", 25), ("ชาย", 25), ("หญิง", None)},
        ),
        ("รายการ,2567|ชาย,40|ไฟฟ้า,40|ประปา,0|หญิง,9|ไฟฟ้า,9|ประปา,0", {("ชาย", 0), ("หญิง", 0)}),
    ],
)
def test_rows_keep_their_block_where_their_values_agree(text, expected):
    lines = read(f"ผู้ใช้บริการ จังหวัดลำปาง|{text}").lines
    assert {(line.measure.split()[0], line.values[2024]) for line in lines if "ประปา" in line.measure} == expected


@pytest.mark.parametrize(
    ("dates", "kept"),
    [
        ("ปี 2568 (ตั้งแต่วันที่ 15 ธ.ค. 67 ถึง 30 เม.ย. 68)", " (ตั้งแต่วันที่ 15 ธ.ค. ถึง 30 เม.ย.)"),
        ("ระหว่างวันที่ 29 ธันวาคม พ.ศ. 2567 - 4 มกราคม พ.ศ. 2568", " ระหว่างวันที่ 29 ธันวาคม - 4 มกราคม"),
        ("วันที่ 11-17 เมษายน 2568", " วันที่ 11-17 เมษายน"),
        ("ปี 2568 (5/12/2567 - 20/2/2568)", " (5/12 - 20/2)"),
        ("ปีงบประมาณ 2568 (1 ต.ค. 2567 - 30 ก.ย. 2568)", ""),
    ],
)
def test_a_name_has_a_whole_range_of_dates_or_none_of_it(dates, kept):
    reading = read(f"จุดความร้อน {dates}|จังหวัด,จำนวน|ลำปาง,14|น่าน,22")
    line = reading.lines[0]
    assert (line.name, [period.year for period in line.figures]) == (f"จุดความร้อน{kept}", [2025])
    assert line.measure == line.name


def test_a_range_of_dates_leaves_no_day_in_the_name_of_a_column():
    reading = read("ปี 2568|จังหวัด,จุดความร้อน (15 ธ.ค. 2567 - 30 เม.ย. 2568),ไฟป่า|ลำปาง,14,3|น่าน,22,5")
    assert [line.name for line in reading.lines[:2]] == ["จุดความร้อน", "ไฟป่า"]


INDICATORS = "ตัวชี้วัด,หน่วย,2566,2567|รายได้,บาท,510,640|ผลผลิต,ตัน,93,98"


@pytest.mark.parametrize(
    "below",
    [
        "||ปัญหา,ระดับ,แนวทางแก้,ผู้ดูแล|น้ำแล้ง,สูง,ขุดสระ,อบต.|ราคาตก,ต่ำ,แปรรูป,สหกรณ์",
        "|ปัญหา,ระดับ,แนวทางแก้,ผู้ดูแล|น้ำแล้ง,สูง,ขุดสระ,อบต.|ราคาตก,ต่ำ,แปรรูป,สหกรณ์",
        "|ผู้ร่วมประเมิน|คณะ,สังกัด,อายุงาน,รุ่น|น้ำแล้ง,ก,12,3|ราคาตก,ข,7,4",
    ],
)
def test_a_list_with_unknown_headings_below_the_indicators_is_asked_about(below):
    reading = read(INDICATORS + below)
    (question,) = reading.interpretation.questions
    assert [line.measure for line in reading.lines] == ["รายได้", "ผลผลิต"]
    assert (question.reason, question.facts["text"]) == ("other_list", "“น้ำแล้ง”, “ราคาตก”")
    assert not reasons(read(INDICATORS + below, **{question.choice.key: "skip"}))
    assert "ราคาตก" in [line.measure for line in read(INDICATORS + below, **{question.choice.key: "read"}).lines][-1]


def test_an_indicator_with_words_for_values_begins_no_other_table():
    reading = read(f"{INDICATORS}|ด้านสังคม|การรับรอง,ระดับ,ผ่าน,ผ่าน|ผู้เรียน,คน,70,75")
    assert "other_list" not in reasons(reading)
    assert reading.lines[-1].values == {2023: 70, 2024: 75}


def test_codes_in_a_short_table_are_asked_about_but_small_counts_are_not():
    assert reasons(read("ปี 2567|จังหวัด,KND,พืช,ผลผลิต|ลำปาง,1,ข้าว,905|ลำปาง,1,ยาง,412|ลำปาง,2,ปาล์ม,77")) == [
        "code_or_value"
    ]
    assert not reasons(read("ปี 2567|จังหวัด,โรงพยาบาล,เตียง|ลำปาง,2,905|น่าน,1,412|แพร่,2,77"))


def test_a_target_in_words_is_no_part_of_a_name():
    reading = read("ตัวชี้วัด,เป้าหมาย,2566,2567|รายได้,เพิ่มขึ้น,510,640|หนี้สิน,ลดลง,93,98")
    assert [line.measure for line in reading.lines] == ["รายได้", "หนี้สิน"]
