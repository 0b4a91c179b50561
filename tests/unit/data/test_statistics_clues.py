"""The year, unit, name and status of a statistical value come from the file only if none of its cells disagrees."""

from dataclasses import replace

import pytest

from saanphaen.workflows.data.subscriptions.saved_choices import carries_over
from saanphaen.workflows.imports.models import RememberedChoice
from saanphaen.workflows.imports.remembered_choices import _sure_corrections, _title_key
from tests.support.data.statistics import codes, read_statistics

ROWS = "จังหวัด|ผลผลิต (ตัน);ลำปาง|11;น่าน|12"
YEARS = "ผลผลิตข้าว (ตัน);จังหวัด|2566|2567{};ลำปาง|11|12;น่าน|13|14"


def facts(found):
    line = found.lines[0]
    figure = line.figures_by_date()[-1]
    status = "estimate" if figure.is_estimate else "provisional" if figure.is_provisional else "final"
    return {"period": figure.period.text, "unit": line.unit, "subject": line.name, "value_status": status}


# Each has a table, the aspect in doubt, the quoted cells, an answer, and the result if it differs from the answer.
CONFLICTS = {
    "dates that end in another year": (f"ข้าว ปี 2567;(9 สิงหาคม - 14 มกราคม 2568);{ROWS}", "period", "A1 A2", "2025"),
    "dates on the line of the year": (f"ข้าว ปี 2567 (สิงหาคม - มกราคม 2568);{ROWS}", "period", "A1", "2024"),
    "dates of another fiscal year": (f"ข้าว ปีงบประมาณ 2567;ต.ค. 2567 - ก.ย. 2568;{ROWS}", "period", "A1 A2", "2025"),
    "two lines with a year": (f"ข้าว ปี 2567;ปี 2566;{ROWS}", "period", "A1 A2", "2023"),
    "two months": (f"ข้าว มกราคม 2567;ประจำเดือนมีนาคม 2567;{ROWS}", "period", "A1 A2", "2024-03"),
    "a report before its year": (f"ข้าว ปี 2567;ข้อมูล ณ วันที่ 31 ธันวาคม 2565;{ROWS}", "period", "A1 A2", "2022"),
    "a year in a note": (f"ข้าว ปี 2567;{ROWS};หมายเหตุ: ข้อมูลปี 2565", "period", "A1 A5", "2022"),
    "a year in the heading": ("ข้าว ปี 2567;จังหวัด|2566;ลำปาง|11;น่าน|12", "period", "B2 A1", "2024"),
    "a year in the rows": ("ข้าว ปี 2567;ปี|จังหวัด|ผลผลิต;2566|ลำปาง|11;2566|น่าน|12", "period", "A2 A1", "2024"),
    "a title before all years": ("ข้าว ปี 2562;จังหวัด|2566|2567;ลำปาง|11|12", "period", "C2 A1", "2024"),
    "a short year as the sheet's name": (f"#66;ข้าว ปี 2568;{ROWS}", "period", "A1", "2023"),
    "a range in the title": ("ข้าว ปี 2565-2566;จังหวัด|2567;ลำปาง|11;น่าน|12", "period", "B2 A1", "2023"),
    "a unit in the title": (f"ข้าว ปี 2567;หน่วย: พันตัน;{ROWS}", "unit", "B3 A2", "พันตัน"),
    "a unit in the row": ("ปี 2567;รายการ|หน่วย|มูลค่า (บาท);ข้าว|ล้านบาท|11", "unit", "C2 B3", "ล้านบาท"),
    "a word that may be a unit": (
        "ปี 2567;จังหวัด|ติดตาม|ดูแล|ย้าย;^|ครอบครัว|ผู้ป่วย|ที่อยู่;ลำปาง|1|2|3",
        "unit",
        "B3 C3",
        "ครอบครัว",
    ),
    "two lines with a name": ("ครู;สำเนาจากระบบกลาง;จังหวัด|2566|2567;ลำปาง|1|2", "subject", "A1 A2", "name:ครู", "ครู"),
    "the name of the sheet": (f"#อ้อย;ข้าว ปี 2567;{ROWS}", "subject", "A1", "ข้าว", "ผลผลิต (ข้าว)"),
    "a word that may be a status": ("ปี 2567;จังหวัด|ลูกจ้างชั่วคราว;ลำปาง|1", "value_status", "B2", "final"),
    "a star with two notes": (f"{YEARS.format('*')};* ข้อมูลจริง;* ค่าพยากรณ์", "value_status", "A5 A6", "final"),
}


@pytest.mark.parametrize("case", CONFLICTS.values(), ids=CONFLICTS)
def test_a_conflict_is_one_question_that_quotes_its_cells(case):
    table, aspect, cells, answer, *result = case

    (question,) = read_statistics(table).interpretation.questions

    assert (question.choice.aspect, question.choice.origin) == (aspect, "assumed")
    assert [quote.split()[0] for quote in question.facts["clues"].split("; ") if quote[0] != "“"] == cells.split()
    answered = read_statistics(table, choices={question.choice.key: answer})
    assert facts(answered)[aspect] == (result[0] if result else answer)
    assert not {"question", "choice_unused"} & {*codes(answered)}


AGREEMENTS = {
    "a sheet with the number of its table": (f"#66;ตาราง 66 ข้าว ปี 2568;{ROWS}", "period", "2025"),
    "a sheet with a distant number": (f"#45;ข้าว ปี 2568;{ROWS}", "period", "2025"),
    "dates of the fiscal year": (f"ข้าว ปีงบประมาณ 2567;ต.ค. 2566 - ก.ย. 2567;{ROWS}", "period", "2024"),
    "a month of the fiscal year": (f"ข้าว ปีงบประมาณ 2567;เดือนตุลาคม 2566;{ROWS}", "period", "2023-10"),
    "dates that begin in the year": (f"ข้าว ปี 2567;สิงหาคม 2567 - มกราคม 2568;{ROWS}", "period", "2024"),
    "a report after its year": (f"ข้าว ปี 2567;ข้อมูล ณ วันที่ 15 มกราคม 2568;{ROWS}", "period", "2024"),
    "a translated unit": (f"ข้าว ปี 2567;(Unit: tons);{ROWS}", "unit", "ตัน"),
    "an abbreviated unit": ("ข้าว ปี 2567 (กก.);จังหวัด|ผลผลิต (กิโลกรัม);ลำปาง|1", "unit", "กิโลกรัม"),
    "an exception to the unit": ("ข้าว ปี 2567 (ตัน);จังหวัด|เนื้อที่ (ไร่)|ผลผลิต;ลำปาง|1|2", "unit", "ไร่"),
    "a row of units": ("ข้าว ปี 2567;จังหวัด|เนื้อที่|ผลผลิต;^|ไร่|ตัน;ลำปาง|1|2", "unit", "ไร่"),
    "dates below the name": ("ครู ปี 2567;1 ม.ค. - 31 มี.ค.;จังหวัด|จำนวน;ลำปาง|1", "period", "2024"),
    "a status below the name": ("ครู;(ข้อมูลเบื้องต้น);จังหวัด|2566|2567;ลำปาง|1|2", "subject", "ครู"),
    "a starred year": (f"{YEARS.format('*')};หมายเหตุ: * ค่าพยากรณ์", "value_status", "estimate"),
    "a starred area": ("ข้าว ปี 2567;จังหวัด|ผลผลิต;ลำปาง*|1;น่าน|2;* ข้อมูลเบื้องต้น", "value_status", "provisional"),
    "a starred title": (f"ข้าว ปี 2567*;{ROWS};* ข้อมูลเบื้องต้น", "value_status", "provisional"),
    "a status in the title": (f"ข้าว ปี 2567 (ข้อมูลเบื้องต้น);{ROWS}", "value_status", "provisional"),
    "a forecast in the title": (f"ข้าว ปี 2567 ค่าพยากรณ์;{ROWS}", "value_status", "estimate"),
    "a note on a year": (f"{YEARS.format('')};หมายเหตุ: ปี 2567 เป็นค่าพยากรณ์", "value_status", "estimate"),
    "a note on all values": (f"{YEARS.format('')};หมายเหตุ: ข้อมูลเบื้องต้น", "value_status", "provisional"),
}


@pytest.mark.parametrize(("table", "aspect", "expected"), AGREEMENTS.values(), ids=AGREEMENTS)
def test_agreeing_clues_ask_nothing(table, aspect, expected):
    found = read_statistics(table)

    assert facts(found)[aspect] == expected
    assert not found.interpretation.questions
    assert {choice.origin for choice in found.interpretation.choices if choice.aspect == aspect} == {"file"}


REPORTED = {
    "a title about something similar": (
        "ผลผลิตข้าวนาปี ปี 2567;จังหวัด|ผลผลิตข้าวนาปรัง (ตัน);ลำปาง|11",
        "title_in_names",
        "ข้าวนาปี",
    ),
    "a star with another meaning": (f"{YEARS.format('*')};* ครึ่งปี", "mark_unused", "* ครึ่งปี"),
    "a note without its star": (f"{YEARS.format('')};* ค่าพยากรณ์", "note_unused", "* ค่าพยากรณ์"),
    "a note on another year": (f"ข้าว ปี 2567;{ROWS};หมายเหตุ: ใช้ปี 2565 แทน", "note_unused", "หมายเหตุ: ใช้ปี 2565 แทน"),
    "a comment above full names": ("ส่งออกจากระบบ;ตัวชี้วัด|2566|2567;ครู|1|2;แพทย์|3|4", "title_in_names", "ส่งออกจากระบบ"),
    "a block's heading": (
        "ปี 2567;จังหวัด|ครู|นักเรียน;ในเมือง (คน);ลำปาง|1|2;ชนบท (คน);น่าน|3|4",
        "row_unused",
        "ในเมือง",
    ),
}


@pytest.mark.parametrize(("table", "code", "text"), REPORTED.values(), ids=REPORTED)
def test_what_is_not_used_or_may_not_belong_is_reported(table, code, text):
    found = read_statistics(table)

    assert (code, text) in [(finding.code, finding.text) for finding in found.findings]
    assert not found.interpretation.questions


@pytest.mark.parametrize(
    ("mark", "note", "is_asked"),
    [
        ("*", "* ไม่ใช่ค่าประมาณการ เป็นข้อมูลจริง", True),
        ("*", "* มิใช่ข้อมูลเบื้องต้น", True),
        ("*", "* ไม่ใช่ข้อมูลจริง", True),
        ("*", "* not an estimate", True),
        ("*", "* ข้อมูลเบื้องต้น บางส่วนเป็นค่าพยากรณ์", True),
        ("", "หมายเหตุ: ปี 2567 ไม่ใช่ค่าพยากรณ์", True),
        ("*", "* ประมาณการเบื้องต้น", False),
        ("*", "* ข้อมูลอย่างไม่เป็นทางการ", False),
        ("*", "* ค่าพยากรณ์ ** ข้อมูลจริง", False),
    ],
)
def test_a_note_that_negates_a_status_or_gives_two_is_a_question(mark, note, is_asked):
    table = f"{YEARS.format(mark)};{note}"

    questions = read_statistics(table).interpretation.questions

    assert [(question.choice.aspect, question.choice.origin) for question in questions] == [
        ("value_status", "assumed")
    ] * is_asked
    answered = read_statistics(table, choices={question.choice.key: "final" for question in questions})
    assert (facts(answered)["value_status"] == "final") == is_asked


@pytest.mark.parametrize(
    ("cell", "note", "quoted"),
    [
        ("ไม่ใช่ค่าพยากรณ์", "", "C3"),
        ("not a forecast", "", "C3"),
        ("ไม่ใช่ข้อมูลจริง", "", "C3"),
        ("ข้อมูลจริง/ประมาณการ", "", "C3"),
        ("ข้อมูลจริง", ";หมายเหตุ: ปี 2567 เป็นค่าประมาณการ", "A4"),
    ],
)
@pytest.mark.parametrize("answer", ["final", "estimate"])
def test_a_status_cell_that_is_negated_or_contradicted_is_a_question(cell, note, quoted, answer):
    table = f"ปี|ผลผลิตข้าว (ตัน)|สถานะ;2566|11|ข้อมูลจริง;2567|12|{cell}{note}"

    (question,) = read_statistics(table).interpretation.questions

    assert question.facts["clues"].startswith(quoted)
    answered = read_statistics(table, choices={question.choice.key: answer})
    assert facts(answered)["value_status"] == answer
    assert not answered.lines[0].figures_by_date()[0].is_provisional
    assert not answered.interpretation.questions


@pytest.mark.parametrize("header", ["จังหวัด|2565|2567;|(2022)|(2023)", "จังหวัด|2565|2567;^|2022|2023"])
def test_a_year_that_is_translated_as_another_is_a_question(header):
    table = f"ผลผลิตข้าว (ตัน);{header};ลำปาง|11|12;น่าน|13|14"

    found = read_statistics(table)

    (question,) = found.interpretation.questions
    assert found.lines[0].values == {2022: 11, 2024: 12}
    assert read_statistics(table, choices={question.choice.key: "year:2023"}).lines[0].values == {2022: 11, 2023: 12}


@pytest.mark.parametrize(
    "head",
    [
        "โรงงานตาม พ.ร.บ. โรงงาน พ.ศ. 2535;จังหวัด|2566|2567",
        "แผนผลิตข้าว ปี 2562;จังหวัด|2566|2567",
        "ข้าว ปี 2569;จังหวัด|2566|2567",
        "ข้าว;จังหวัด|2566|2567;|(2023)|(2024)",
    ],
)
def test_a_plan_a_later_publication_or_a_right_translation_contradicts_no_year(head):
    found = read_statistics(f"{head};ลำปาง|11|12")

    assert (found.lines[0].values, list(found.interpretation.questions)) == ({2023: 11, 2024: 12}, [])


def test_years_that_are_all_translated_alike_are_one_question():
    table = "ผลผลิตข้าว (ตัน);จังหวัด|2565|2566|2567;|(2021)|(2022)|(2023);ลำปาง|11|12|13"

    (question,) = read_statistics(table).interpretation.questions

    (line,) = read_statistics(table, choices={question.choice.key: "year:2021"}).lines
    assert line.values == {2021: 11, 2022: 12, 2023: 13}


def test_the_user_can_give_a_mark_its_status():
    found = read_statistics(YEARS.format("*"), choices={"value_status:*": "provisional"})

    assert (found.lines[0].provisional, codes(found)) == ([2024], [])


@pytest.mark.parametrize(
    ("table", "choices", "mark"),
    [(YEARS.format("*"), {}, "*"), ("ครู;ปี|จังหวัด|จำนวน|สถานะ;2567|ลำปาง|1|รอตรวจ", {"column:D": "status"}, "รอตรวจ")],
)
def test_a_mark_or_status_that_nothing_explains_is_asked_about(table, choices, mark):
    (question,) = read_statistics(table, choices=choices).interpretation.questions
    answered = read_statistics(table, choices={**choices, question.choice.key: "provisional"})

    assert (question.reason, question.facts["text"]) == ("unexplained_mark", mark)
    assert (len(answered.lines[0].provisional), answered.interpretation.questions) == (1, [])


def test_a_word_that_is_no_status_stays_in_the_name():
    found = read_statistics("ปี 2567;จังหวัด|ลูกจ้างชั่วคราว;ลำปาง|1", choices={"value_status:ชั่วคราว": "final"})

    assert found.lines[0].name == "ลูกจ้างชั่วคราว"


def test_each_table_keeps_its_own_meaning_of_a_star():
    second = YEARS.format("*").replace("ข้าว", "อ้อย").replace("ผลผลิต", "ตาราง 2 ผลผลิต")

    found = read_statistics(f"{YEARS.format('*')};* ข้อมูลเบื้องต้น;{second};* ค่าพยากรณ์")

    assert [line.figures_by_date()[-1].is_estimate for line in found.lines] == [False, False, True, True]
    assert not found.interpretation.questions


def test_a_label_that_is_carried_down_is_a_choice():
    table = "ตัวชี้วัด|อำเภอ|2566|2567;ครู|งาว|1|2;|เถิน|3|4"

    (choice,) = (choice for choice in read_statistics(table).interpretation.choices if choice.aspect == "empty_cells")

    assert (choice.value, choice.origin, choice.source.address) == ("above", "assumed", "A3")
    assert [line.name for line in read_statistics(table, choices={choice.key: "empty"}).lines] == ["ครู", None]


def estimates(found):
    return [figure.is_estimate for figure in found.lines[0].figures_by_date()]


@pytest.mark.parametrize(
    "note",
    [
        "ปี 2565-2566 เป็นข้อมูลจริง ปี 2567 เป็นค่าพยากรณ์",
        "ปี 2567 เป็นค่าพยากรณ์ โดยใช้ข้อมูลปี 2565 และ 2566",
        "ค่าพยากรณ์ปี 2567 ใช้ข้อมูลปี 2565 และปี 2566",
    ],
)
def test_a_note_with_several_years_is_a_question_for_each_list_of_them(note):
    found = read_statistics(f"ข้าว (ตัน);จังหวัด|2565|2566|2567;ลำปาง|1|2|3;หมายเหตุ: {note}")

    assert [question.facts["text"] for question in found.interpretation.questions] == ["2565, 2566", "2567"]
    assert estimates(found) == [False, False, True]


@pytest.mark.parametrize(
    ("table", "proposed", "answer"),
    [
        ("#ข้อมูลพยากรณ์อากาศ;ปี 2567;จังหวัด|ปริมาณฝน;ลำปาง|1", [False], "estimate"),
        ("การคาดประมาณประชากร พ.ศ. 2568-2570;จังหวัด|2568|2569|2570;ลำปาง|1|2|3", [True] * 3, "final"),
    ],
)
def test_a_forecast_within_a_phrase_is_one_question(table, proposed, answer):
    found = read_statistics(table)

    (question,) = found.interpretation.questions
    assert estimates(found) == proposed
    assert estimates(read_statistics(table, choices={question.choice.key: answer})) == [
        not is_estimate for is_estimate in proposed
    ]


def test_conflicts_between_different_parts_of_tables_are_separate_questions():
    table = f"#ข้าว;ข้าว ปี 2567;จังหวัด|2566;ลำปาง|1;#อ้อย;อ้อย ปี 2566;{ROWS};หมายเหตุ: ข้อมูลปี 2567"

    found = read_statistics(table, choices={"period@ข้าว": "2024"})

    assert [question.choice.sheet for question in found.interpretation.questions] == ["อ้อย"]
    assert [line.figures_by_date()[0].period.text for line in found.lines] == ["2024", "2023", "2023"]


def test_a_subject_completes_the_name_even_if_it_is_a_line_of_the_title():
    table = "ผู้ป่วยนอก;สังกัดกระทรวงสาธารณสุข;จังหวัด|2566|2567;ลำปาง|1|2"

    found = read_statistics(table, choices={"subject": "ผู้ป่วยนอก"})

    assert found.lines[0].name == "สังกัดกระทรวงสาธารณสุข (ผู้ป่วยนอก)"


def test_a_unit_is_remembered_by_its_title_and_its_conflict():
    disputed = read_statistics(f"ข้าว ปี 2567;หน่วย: พันตัน;{ROWS}").interpretation
    agreed = read_statistics(f"ข้าว ปี 2568;{ROWS}").interpretation
    choice = disputed.questions[0].choice
    answer = RememberedChoice(layout=_title_key(choice), value="พันตัน")
    correction = RememberedChoice(layout=_title_key(replace(choice, conflict=())), value="กก.")

    assert _sure_corrections([correction, answer], disputed) == {choice.key: answer}
    assert _sure_corrections([correction], disputed) == _sure_corrections([correction], agreed) != {}
    assert not _sure_corrections([answer], agreed)


def test_a_subscription_keeps_the_answer_about_a_word_but_not_about_a_mark():
    found = read_statistics("ปี 2567;จังหวัด|ลูกจ้างชั่วคราว;ลำปาง|1")

    assert (facts(found)["subject"], facts(found)["value_status"]) == ("ลูกจ้างชั่วคราว", "final")
    assert carries_over(found.interpretation.questions[0].choice.key, "final")
    assert not any(carries_over(f"value_status:{mark}", "final") for mark in ("*", "p", "2567", "all"))


def test_a_question_about_several_years_says_that_they_all_move():
    table = "ข้าว ปี 2563-2565;จังหวัด|2566|2567|2568;ลำปาง|11|12|13"

    (question,) = read_statistics(table).interpretation.questions

    assert (question.reason, question.choice.options) == ("last_year", ("2025", "2022"))
    (line,) = read_statistics(table, choices={question.choice.key: "2022"}).lines
    assert [figure.period.text for figure in line.figures_by_date()] == ["2020", "2021", "2022"]
