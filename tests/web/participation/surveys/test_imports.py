"""Replies from Google Forms and from paper."""

import io
import random
from dataclasses import replace
from zipfile import ZipFile

import pytest
from openpyxl import Workbook, load_workbook
from openpyxl.styles import Font

from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.kinds.participation.survey_replies.reader import read_replies
from saanphaen.workflows.participation.surveys.commands import save_question
from saanphaen.workflows.participation.surveys.imports.mapping import convert_replies, infer_question, suggest_uses
from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply, WrittenAnswer
from saanphaen.workflows.participation.surveys.queries import get_survey
from tests.support.imports.list_files import struck_out
from tests.support.participation.surveys import HEADINGS, PROBLEMS, csv_file, form_rows, results_of, submit

SURVEYS = "/participation/TH-55/surveys"


def workbook(rows, *merged):
    book, file = Workbook(), io.BytesIO()
    for row in rows:
        book.active.append(row)
    for cells in merged:
        book.active.merge_cells(cells)
    book.save(file)
    return file.getvalue()


def zipped(rows):
    with ZipFile(file := io.BytesIO(), "w") as archive:
        archive.writestr("แบบสำรวจ.csv", csv_file(rows))
    return file.getvalue()


def converted(content):
    file = read_replies(content)
    return convert_replies(file, "TH-55", [], suggest_uses(file, "TH-55", []))


def upload(planner, content, survey=""):
    return planner.post(f"{SURVEYS}/import", {"file": (io.BytesIO(content), "น่าน (การตอบกลับ).csv"), "survey": survey})


def imported(planner, content, survey="", **changes):
    url = upload(planner, content, survey).location
    assert submit(planner, url, **changes).status_code == 303
    return url


@pytest.mark.parametrize(
    ("save", "separator", "stamp"),
    [
        (zipped, ";", lambda at: f"{at:%Y/%m/%d %I:%M:%S} {'หลังเที่ยง' if at.hour > 11 else 'ก่อนเที่ยง'} GMT+7"),
        (csv_file, ";", lambda at: f"{at:%Y/%m/%d %I:%M:%S %p} GMT+7"),
        (csv_file, ", ", lambda at: f"{at.month}/{at.day}/{at.year} {at.hour}:{at:%M}"),
        (workbook, ", ", lambda at: at),
    ],
)
def test_every_export_of_a_form_gives_the_same_replies(save, separator, stamp):
    assert converted(save(form_rows(60, separator, stamp))) == converted(csv_file(form_rows(60)))


@pytest.mark.parametrize(
    ("heading", "cells", "kind", "options"),
    [
        ("ปัญหา", ["น้ำ, ไฟ", "ถนน, ไฟ", "น้ำ, ไฟ, ถนน, ไฟ"], "multiple", {"น้ำ, ไฟ", "ถนน, ไฟ"}),
        ("อาชีพ", ["ค้าขาย, บริการ", "ทำนา"] * 2, "single", {"ค้าขาย, บริการ", "ทำนา"}),
        ("จำนวนสมาชิก", ["2", "3"] * 2, "single", {"2", "3"}),
        ("พอใจ", ["5 = มากที่สุด", "น้อย (2)", "ไม่ทราบ"], "rating", {"น้อยที่สุด", "น้อย", "ปานกลาง", "มาก", "มากที่สุด"}),
        ("คะแนน", ["4", "5"] * 20 + ["#REF!"], "rating", set("12345")),
        ("พอใจ", list("3459") * 2, "rating", set("12345")),
        ("มีน้ำใช้", list("0101"), "single", {"0", "1"}),
        ("อยากได้อะไร", [f"ถนนสาย {number}" for number in range(40)], "text", set()),
    ],
)
def test_a_question_is_inferred_from_its_answers(heading, cells, kind, options):
    found = infer_question(heading, cells)
    assert (found[0], set(found[1])) == (kind, options)


def test_a_typed_table_may_have_a_title_merged_headings_and_a_total():
    rows = [["ผลสำรวจ"], ["ที่", "ความพอใจ"], [None, *"กขคง"], [1, 5, 4, 3, 2], [2, 1, 2, 3, 4], ["รวม", 6, 6, 6, 6]]
    result = converted(workbook(rows, "A1:E1", "B2:E2"))
    assert [one.text for one in result.questions] == [f"ความพอใจ [{item}]" for item in "กขคง"]
    assert [one.answers[1].options for one in result.replies] == [(5,), (1,)]


def typed(text, *merged):
    return workbook([[cell or None for cell in row.split("|")] for row in text.split("¶")], *merged)


@pytest.mark.parametrize(
    "layout",
    [
        ("ที่|อำเภอ|ปัญหา||พอใจ¶||น้ำ|ถนน¶1|ปัว|✓|/|5¶2||✓||4", "C1:D1", "B3:B4"),
        ('ที่|อำเภอ|ปัญหา||พอใจ¶||น้ำ|ถนน¶1|ปัว|1|1|5¶2|"|1|0|4¶||2|1|9',),
        ("วันที่|1 ต.ค. 69¶ที่|ปัญหา|พอใจ¶อำเภอปัว¶1|น้ำ,ถนน|5¶2|น้ำ|4¶Mean||4.5¶แปลผล||มาก",),
        ("ที่|อำเภอ|ปัญหา|พอใจ|คะแนนรวม¶1|ปัว|น้ำ, ถนน|5|5¶2|ปัว|น้ำ|4|4",),
        ("ID|เวลาเริ่มต้น|อำเภอ|ปัญหา|พอใจ¶1|1/2/26 9:00|ปัว|น้ำ;ถนน;|5¶2|1/2/26 9:05|ปัว|น้ำ;|4",),
    ],
    ids=["ticks", "ones and sums", "heading rows", "total column", "Microsoft Forms"],
)
def test_every_layout_gives_the_same_replies(layout):
    result = converted(typed(*layout))
    assert [(one.text, one.options) for one in result.questions] == [("ปัญหา", ("น้ำ", "ถนน")), ("พอใจ", tuple("12345"))]
    replies = [(one.district, one.answers[1].options, one.answers[2].options) for one in result.replies]
    assert replies == [("5505", (1, 2), (5,)), ("5505", (1,), (4,))]


@pytest.mark.parametrize(
    "units",
    [
        "|ปี|บาท/เดือน|",
        "|(ปี)|(บาทต่อเดือน)|(1-5)",
        "||หน่วย: บาท|คะแนน",
        "||(โดยประมาณ)|(คะแนน 1-5)",
        "|ปี|บาท|1-5",
        "|||(1-5 คะแนน)",
        "|||(1=น้อย 5=มาก)",
    ],
)
def test_a_row_of_units_is_not_a_reply(units):
    file = read_replies(typed(f"ที่|อายุ|รายได้|พอใจ¶{units}¶1|30|9000|5¶2|41|12000|4"))
    assert [column.cells for column in file.columns] == [["30", "41"], ["9000", "12000"], ["5", "4"]]


@pytest.mark.parametrize("first", ["ไร่|", "|ไม่ทราบ", "(2)|", "(ก)|(ข)", "(/)|( )", "|(ไม่ระบุ)", "|1-5"])
def test_a_first_reply_that_resembles_units_is_kept(first):
    assert len(read_replies(typed(f"ที่ดิน|อายุ¶{first}¶นา|41")).keys) == 2


def test_a_lone_column_of_ticks_also_counts_those_who_did_not_tick():
    assert read_replies(typed("ที่|น้ำ|พอใจ¶1|✓|5¶2||4¶3")).columns[0].cells == ["เลือก", "ไม่เลือก", ""]


def test_paper_forms_with_swapped_numbers_are_different_replies():
    first, second = (read_replies(csv_file([["ถนน", "น้ำ"], row])).keys for row in ([4, 5], [5, 4]))
    assert first != second


def test_typed_numbers_are_neither_masked_nor_read_as_decimals():
    every = "1 2 3 4 5 6 7 8 9 10 11"
    assert [one.cells for one in read_replies(csv_file([["ถนน", "น้ำ"], [every, "4.0"]])).columns] == [[every], ["4"]]


@pytest.mark.both_databases
def test_a_file_creates_a_survey_and_a_longer_export_adds_only_new_rows(office, planner):
    rows = form_rows(60)
    first = upload(planner, csv_file(rows[:41])).location
    with office.engine.reading() as read:
        content = read.session.get(StoredImport, 1).content
    assert not any(one in content for one in ("example.com", "สมปอง", "0812300", "0899876543"))
    assert ", ".join(HEADINGS[1:4]) in planner.get(first).text
    submit(planner, first)
    rows[1][-1] = "แก้คำผิดแล้ว"
    second = imported(planner, workbook(rows))

    assert [one.title for one in office.rows(Survey)] == ["น่าน"]
    results = results_of(office)
    problems, _road, _signal, overall, _text = results.questions
    assert [one.kind for one in results.questions] == ["multiple", "rating", "rating", "rating", "text"]
    expected = {one: sum(one in row[6] for row in rows) for one in PROBLEMS} | {"อื่น ๆ": 1}
    assert {problems.label(one): count for one, count in results.total(problems).counts.items()} == expected
    assert float(results.total(overall).average) == round(sum(row[9] for row in rows[1:]) / 60, 2)
    assert [list(one) for one in results.breakdown(overall)] == [["5501", "5505", "5507"], ["business", "citizen"]]

    assert planner.post(f"{first}/undo").status_code >= 400
    assert planner.get(f"{second}/undo").status_code == 200
    planner.post(f"{second}/undo")
    assert results_of(office).replies == 40
    planner.post(f"{first}/undo")
    assert office.rows(Survey) == office.rows(WrittenAnswer) == []


def test_paper_replies_are_typed_as_numbers(office, planner):
    planner.post(SURVEYS)
    (headings,) = load_workbook(io.BytesIO(planner.get("/surveys/1/form.xlsx").data)).active.values
    file = workbook([headings, *[[None, "1 3,๑๐ ลิง", "ช้างป่า", "การท่องเที่ยว", 5, None, None, 2, 1]] * 2])
    imported(planner, file, "1", invited="1")
    imported(planner, file, "1")
    stored = [(one.choices, one.district, one.sector, one.invited) for one in office.rows(SurveyReply)]
    assert stored == [("1 1.0 1.1 1.3 1.10 2 2.0 3 3.2 4 4.5", "5502", "citizen", True)] * 2
    imported(planner, file, "1", repeats="add")
    assert results_of(office, invited=True).replies == 4


def paper_rows(count, seed=1):
    dice = random.Random(seed)
    return [
        [number, dice.randint(1, 5), dice.choice(("ถนน", "น้ำ", "ขยะ")), dice.choice(("ปัว", "เวียงสา"))]
        for number in range(1, count + 1)
    ]


def paper_file(rows, rating="1. ความพอใจต่อถนน"):
    return csv_file([["ลำดับ", rating, "2. ปัญหาสำคัญ", "อำเภอ"], *rows])


def test_a_paper_file_that_repeats_an_import_in_part_is_asked_about(office, planner):
    rows = paper_rows(40)
    first = imported(planner, paper_file(rows))
    corrected = [[*row[:1], row[1] % 5 + 1, *row[2:]] if row[0] == 7 else row for row in rows]
    renumbered = [[row[0] - 1, *row[1:]] for row in rows[1:]]
    for file in (paper_file(corrected), paper_file(renumbered), paper_file(rows, "1. ท่านพอใจถนนเพียงใด")):
        assert submit(planner, upload(planner, file, "1").location, **{"use-0": "1"}).status_code == 422
    assert results_of(office).replies == 40

    others = [rows[0], *paper_rows(45, seed=2)[1:]]
    url = upload(planner, paper_file(others[:40]), "1").location
    assert submit(planner, url).status_code == 422
    submit(planner, url, repeats="add")
    longer = imported(planner, paper_file(others), "1")
    assert results_of(office).replies == 85

    for withdrawn in (longer, url, first):
        planner.post(f"{withdrawn}/undo")
    imported(planner, paper_file(corrected))
    (survey,) = office.rows(Survey)
    results = results_of(office, survey.id)
    assert results.total(results.questions[0]).average * 40 == pytest.approx(sum(row[1] for row in corrected), abs=1)
    assert results.replies == 40


@pytest.mark.parametrize("earlier_count", [0, 40])
def test_a_correction_of_the_only_row_that_an_import_added_is_asked_about(office, planner, earlier_count):
    *earlier, last = paper_rows(earlier_count + 1)
    if earlier:
        imported(planner, paper_file(earlier))
    imported(planner, paper_file([*earlier, last]), "1" if earlier else "")
    changed = [*earlier, [last[0], last[1] % 5 + 1, *last[2:]]]

    url = upload(planner, paper_file(changed), "1").location
    assert submit(planner, url).status_code == 422
    submit(planner, url, repeats="add")
    assert results_of(office).replies == earlier_count + 2

    imported(planner, paper_file([*changed, [99, 3, "น้ำ", "ปัว"]]), "1")
    assert results_of(office).replies == earlier_count + 3


@pytest.mark.parametrize(("target", "answered"), [("2", [30, 30]), ("single", [30, 20, 10])])
def test_a_heading_that_may_reword_a_question_is_asked_about(office, planner, target, answered):
    imported(planner, paper_file(paper_rows(20)))
    batch = csv_file([["ลำดับ", "1. ความพอใจต่อถนน", "เรื่องที่เดือดร้อน", "อำเภอ"], *paper_rows(30, seed=2)[20:]])

    url = upload(planner, batch, "1").location
    assert submit(planner, url).status_code == 422
    submit(planner, url, **{"use-1": target})

    results = results_of(office)
    assert [results.total(question).answered for question in results.questions] == answered
    assert set(results.questions[-1].options) == {"ถนน", "น้ำ", "ขยะ"}


def test_a_column_that_is_moved_to_a_question_does_not_add_its_numbers_as_options(office, planner):
    imported(planner, csv_file([["ลำดับ", "ปัญหา"], [1, "ถนน"], [2, "ถนน"], [3, "น้ำ"], [4, "น้ำ"]]))
    batch = csv_file([["ลำดับ", "ปัญหา", "รหัสปัญหา"], [5, "น้ำ", 2], [6, "น้ำ", 2]])
    imported(planner, batch, "1", **{"use-0": "", "use-1": "1"})

    results = results_of(office)
    (question,) = results.questions
    assert (question.options, results.total(question).counts[2]) == (("ถนน", "น้ำ"), 4)


@pytest.mark.parametrize(
    "file_of", [lambda count: csv_file(form_rows(count)), lambda count: paper_file(paper_rows(count))]
)
def test_two_uploads_of_one_list_make_one_survey(office, planner, file_of):
    waiting = upload(planner, file_of(40)).location
    imported(planner, file_of(30))

    assert submit(planner, waiting).status_code == 409
    imported(planner, file_of(40))
    assert (len(office.rows(Survey)), results_of(office).replies) == (1, 40)


def test_a_question_that_was_reworded_in_the_online_form_keeps_its_answers(office, planner):
    rows = form_rows(60)
    imported(planner, csv_file(rows[:41]))
    rows[0][9] = "ท่านให้คะแนนเท่าใด"
    added = ["ความพอใจต่อน้ำประปา", *[""] * 40, *[5] * 20]
    imported(planner, csv_file([[*row, cell] for row, cell in zip(rows, added, strict=True)]))

    results = results_of(office)
    *_others, overall, _text, water = results.questions
    assert (overall.text, results.total(overall).answered, results.total(water).answered) == ("คะแนนโดยรวม", 60, 20)


def test_a_sheet_with_the_earlier_wording_of_a_question_is_still_matched(office, planner):
    planner.post(SURVEYS)
    (headings,) = load_workbook(io.BytesIO(planner.get("/surveys/1/form.xlsx").data)).active.values
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        question = get_survey(uow.session, 1).questions[0]
        save_question(uow, 1, replace(question, text="เรื่องใดเดือดร้อนที่สุด"), position=1)
    imported(planner, workbook([headings, [1, "1 3"]]), "1")

    assert [reply.choices for reply in office.rows(SurveyReply)] == ["1 1.1 1.3"]


def test_the_preview_can_be_corrected(office, planner):
    assert "ไม่พบคำตอบ" in upload(planner, csv_file(form_rows(0))).text
    url = upload(planner, csv_file(form_rows(40))).location
    assert submit(planner, url, **{"use-1": "district"}).status_code == 422
    submit(planner, url, check="1", **{"use-3": "", "options-2": "ขยะ\nลิงบุกสวน, ช้างป่า"})
    assert office.rows(Survey) == []
    submit(planner, url)
    imported(planner, csv_file(form_rows(45)))
    results = results_of(office)
    assert (len(results.questions), results.total(results.questions[0]).counts[2]) == (4, 1)


def chosen(result, index=0):
    question = result.questions[index]
    return [{question.label(number) for number in one.answers[question.key].options} for one in result.replies]


@pytest.mark.parametrize(("first", "second", "third"), [("1", "", "1"), ("TRUE", "", "TRUE"), ("✓", "-", "๑"), "✓x✓"])
def test_ticks_without_a_shared_heading_count_those_who_did_not_tick(first, second, third):
    content = typed(f"ที่|น้ำ|ถนน¶1|{first}|¶2|{second}|1¶3|{third}|¶4")
    result, file = converted(content), read_replies(content)
    assert chosen(result) == [{"เลือก"}, {"ไม่เลือก"}, {"เลือก"}]
    assert chosen(result, 1) == [{"ไม่เลือก"}, {"เลือก"}, {"ไม่เลือก"}]
    assert convert_replies(file, "TH-55", result.questions, suggest_uses(file, "TH-55", result.questions)) == result


def test_the_number_of_an_existing_option_is_not_a_tick():
    questions = converted(typed("ที่|ปัญหา|พอใจ¶1|น้ำ|5¶2|น้ำ|4")).questions
    file = read_replies(typed("ที่|ปัญหา|พอใจ¶1|1|¶2||1"))
    result = convert_replies(file, "TH-55", questions, suggest_uses(file, "TH-55", questions))
    assert [{key: one.options for key, one in reply.answers.items()} for reply in result.replies] == [
        {1: (1,)},
        {2: (1,)},
    ]


@pytest.mark.parametrize("separator", ["\n", "\r\n", ",\n", "; \n\n"])
@pytest.mark.parametrize("save", [csv_file, workbook])
def test_line_breaks_separate_options(save, separator):
    assert converted(save(form_rows(60, separator))) == converted(csv_file(form_rows(60)))


@pytest.mark.parametrize("other", ["ค้าขาย\nรายย่อย", "ค้าขาย รายย่อย"])
def test_a_wrapped_option_stays_whole(other):
    result = converted(typed(f"ที่|อาชีพ¶1|ค้าขาย\nรายย่อย¶2|{other}¶3|ทำนา"))
    assert chosen(result) == [{"ค้าขาย รายย่อย"}, {"ค้าขาย รายย่อย"}, {"ทำนา"}]


def test_a_wrapped_phone_number_is_masked():
    assert "6543" not in str(read_replies(typed("ที่|ข้อเสนอแนะ¶1|ขอถนน โทร 089 987\n6543")).columns)


def test_the_preview_and_the_result_name_every_unread_sheet(planner):
    book = load_workbook(io.BytesIO(workbook(form_rows(5))))
    for title, state in (("รอบสอง", "visible"), ("รอบสาม", "hidden")):
        copy = book.copy_worksheet(book.active)
        copy.title, copy.sheet_state = title, state
    book.save(file := io.BytesIO())
    url = upload(planner, file.getvalue()).location
    assert "รอบสอง, รอบสาม" in planner.get(url).text
    assert "รอบสอง, รอบสาม" in planner.get(submit(planner, url).location).text


def test_a_struck_out_reply_is_skipped_and_reported(planner):
    rows = form_rows(5)
    content = struck_out(workbook(rows), row=3)

    file, clean = read_replies(content), read_replies(workbook([*rows[:2], *rows[3:]]))

    assert (file.columns, file.keys) == (clean.columns, clean.keys)
    assert "ข้ามข้อความที่ขีดฆ่าในเซลล์ A3, B3" in planner.get(upload(planner, content).location).text


def test_striking_out_changes_no_other_reply_and_keeps_names_out():
    rows = [
        ["ที่", "ชื่อ-สกุล", "อำเภอ", "พอใจ"],
        [1, "มาลี ใจดี", "งาว", 5],
        [2, "สมชาย มีสุข", "เถิน", 4],
        [3, "ปราณี ทองคำ", "〃", 3],
    ]
    book = load_workbook(io.BytesIO(workbook(rows)))
    for cell in ("B1", "B3", "C3", "D4", "A3"):
        book.active[cell].font = Font(strike=True)
    book.save(content := io.BytesIO())

    file = read_replies(content.getvalue())

    assert [column.cells for column in file.columns] == [["งาว", "เถิน"], ["5", "3"]]
    assert (file.dropped, file.struck_and_skipped, file.struck_and_read) == (["ชื่อ-สกุล"], "A3, B3, C3", "B1, D4")
