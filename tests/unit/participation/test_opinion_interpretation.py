"""Closed questions, ticks, counts and choices in opinion lists, and what a stored sheet may contain."""

import pytest

from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.participation.opinions import mask_opinions, read_opinions
from saanphaen.workflows.participation.opinions.intake.importing import import_rows_of
from saanphaen.workflows.plans.states import OpinionChannel
from tests.support.imports.list_files import csv_text, workbook

ROAD, WEIR = "ขอให้ซ่อมถนนเข้าหมู่บ้านก่อนฤดูฝน", "ควรสร้างฝายเก็บน้ำไว้ใช้หน้าแล้ง"
DAY = "2/11/2569"


def read(*rows, choices=None):
    return read_opinions(csv_text(*rows).encode(), choices=choices)


def texts(found):
    return [line.text for line in found.lines]


def codes(found):
    return [one.code for one in found.findings]


@pytest.mark.parametrize(
    ("heading", "answers"),
    [
        ("ความคิดเห็นต่อวิสัยทัศน์", ("มากที่สุด", "3 = ปานกลาง", "น้อย")),
        ("ความคิดเห็นต่อร่างแผน", ("เห็นด้วยอย่างยิ่ง", "ไม่แน่ใจ", "ไม่เห็นด้วย")),
        ("ความคิดเห็นโดยรวม", (5, 4, 1)),
        ("ท่านต้องการรับข่าวสารหรือไม่", ("ต้องการ", "ไม่ต้องการ", "ใช่")),
        ("Your opinion", ("Strongly agree", "Neutral", "No")),
        ("ความคิดเห็น [ถนน]", ("ทำก่อน", "ทำทีหลัง", "ทำก่อน")),
    ],
)
def test_a_rating_is_no_opinion(heading, answers):
    found = read(("วันที่", heading, "ข้อเสนอแนะ"), *zip([DAY] * 3, answers, (ROAD, "ไม่มีครับ", ""), strict=True))
    assert (texts(found), codes(found)) == ([ROAD], ["column_unused", "ratings_only"])
    assert found.findings[1].text == "3, 4"


def test_short_answers_among_free_text_stay():
    said = ["เห็นด้วย"] * 9 + ["ขอฝาย"]
    assert texts(read(("วันที่", "ความคิดเห็น"), *((DAY, one) for one in said))) == said


def test_every_open_question_is_read():
    found = read(("วันที่", "จังหวัดควรทำอะไรก่อน", "ข้อเสนอแนะ"), (DAY, ROAD, WEIR), (DAY, WEIR, "ไม่มี"))
    assert texts(found) == [f"{ROAD}\n{WEIR}", WEIR]


@pytest.mark.parametrize(
    ("options", "field"),
    [(("ประชาชน", "เอกชน"), "sector"), (("ไลน์", "เวที"), "way"), (("เห็นด้วย", "ไม่เห็นด้วย"), "rating")],
)
@pytest.mark.parametrize(("yes", "no"), [("✓", ""), ("TRUE", "FALSE"), ("✓", "✗"), ("x", "-")])
def test_several_ticks_are_reported_and_none_is_picked(options, field, yes, no):
    found = read(("ที่", "ข้อเสนอแนะ", *options), (1, ROAD, yes, no), (2, WEIR, yes, yes))
    first = {"sector": "citizen", "way": "line"}.get(field)
    assert [line.sector or line.way for line in found.lines] == [first, None]
    assert [(one.code, one.at.row, one.field) for one in found.findings if one.at] == [("several_answers", 3, field)]


def test_several_sectors_in_one_cell_are_reported():
    assert codes(read(("ภาคส่วน", "ข้อเสนอแนะ"), ("ประชาชน, ภาคเอกชน", ROAD))) == ["several_answers"]


def test_the_context_of_a_title_has_its_cell_and_can_be_corrected():
    rows = [("เวทีรับฟัง ประเด็นที่ 2 น้ำ วันที่ 2 พ.ย. 2569",), ("ที่", "ข้อเสนอแนะ"), (1, WEIR)]
    found = read(*rows, choices={"context:sector": "อปท.", "context:way": "none"})
    (line,) = found.lines
    assert (str(line.received), line.about, line.sector, line.way) == ("2026-11-02", "ประเด็นที่ 2 น้ำ", "local", None)
    assert [one.source.address for one in found.interpretation.choices if one.subject == "about"] == ["A1"]


@pytest.mark.parametrize(("stated", "count", "questions"), [(2, 2, 0), (3, 3, 0), (9, 2, 1)])
def test_the_stated_count_checks_where_opinions_begin(stated, count, questions):
    found = read(("ที่", "ข้อเสนอแนะ"), (1, ROAD), ("", WEIR), (2, ROAD), ("", f"รวม {stated} ข้อ"))
    assert (len(found.lines), len(found.interpretation.questions)) == (count, questions)
    assert [role for _at, role in sorted(found.interpretation.roles.items())] == ["heading", *["data"] * 3, "total"]


def test_a_user_names_the_text_column():
    assert texts(read(("ก", "ข"), ("x", "ขอฝาย"), ("y", "ขอถนน"), choices={"column:B": "text"})) == ["ขอฝาย", "ขอถนน"]


HEADS = ("ชื่อ-สกุล", "เบอร์โทร", "ที่อยู่", "ลับ", "ภาคส่วน", "ข้อเสนอแนะ")
SENDERS = [
    ("นายมานะ ใจดี", "0800000001", "a@b.example", "หนี้สิน", "ประชาชน", f"ผมมานะ ใจดี {ROAD}"),
    ("นางมาลี มีสุข", "080-000-0002", "c@b.example", "หนี้สิน", "เอกชน", WEIR),
]
SECRETS = ("มานะ", "ใจดี", "มาลี", "0001", "0002", "b.example", "หนี้สิน")


def leaked(value):
    return [secret for secret in SECRETS if secret in str(value)]


@pytest.mark.parametrize("above", [[HEADS], [], [HEADS, ("ประเด็นที่ 1 น้ำ",)]])
def test_a_masked_sheet_gives_the_same_opinions_and_findings(above):
    attendees = [("ที่", "ชื่อ-สกุล", "โทร"), (1, "มาลี มีสุข", 800000002)]
    opened = open_file(workbook(*above, *SENDERS, ("รวม 2 ข้อ",), hidden="D", more={"ผู้เข้าร่วม": attendees}))
    masked = mask_opinions(opened)
    assert leaked(masked.sheets) == []
    assert mask_opinions(masked) == masked
    before, after = read_opinions(opened), read_opinions(masked)
    assert (import_rows_of(after, OpinionChannel.PAPER), after.findings) == (
        import_rows_of(before, OpinionChannel.PAPER),
        before.findings,
    )


@pytest.mark.parametrize(
    "choices", [{"header_rows": "none"}, {"range": "A1:F2"}, {"row:2": "note"}, {"sheet": "skip"}, {"column:A": "text"}]
)
def test_no_choice_prevents_masking(choices):
    assert leaked(mask_opinions(open_file(workbook(HEADS, *SENDERS, hidden="D")), choices).sheets) == []


def test_a_sheet_without_opinions_is_masked():
    rows = [row[:4] for row in (HEADS, *SENDERS)]
    assert leaked(mask_opinions(open_file(workbook(*rows, hidden="D"))).sheets) == []


def test_a_column_that_the_user_calls_names_is_masked():
    opened = open_file(workbook(("ที่", "ใคร", "ข้อเสนอแนะ"), (1, "มานะ ใจดี", "ถามมานะ ใจดีได้")))
    assert leaked(mask_opinions(opened, {"column:B": "name"}).sheets) == []


@pytest.mark.parametrize("column", "ABCD")
def test_no_column_choice_imports_personal_data(column):
    found = read_opinions(workbook(HEADS, *SENDERS, hidden="D"), choices={f"column:{column}": "about"})
    assert leaked([line.heard for line in import_rows_of(found, OpinionChannel.PAPER)]) == []


def test_a_rating_among_written_answers_keeps_its_question():
    rows = [(DAY, "เห็นด้วย", WEIR), (DAY, "ไม่เห็นด้วย", ""), (DAY, ROAD, "")]
    assert texts(read(("วันที่", "ความเห็นต่อแผน", "ข้อเสนอแนะ"), *rows)) == [f"ความเห็นต่อแผน: เห็นด้วย\n{WEIR}", ROAD]


def test_masking_covers_titles_and_keeps_the_opinions_of_a_second_table():
    rows = [("ผู้เสนอ: นางมาลี มีสุข",), ("ที่", "ชื่อ", "ข้อเสนอแนะ"), (1, "มานะ ใจดี", WEIR), ("ที่", "ข้อเสนอแนะ"), (1, ROAD)]
    masked = mask_opinions(open_file(workbook(*rows)))
    assert (leaked(masked.sheets), texts(read_opinions(masked))) == ([], [WEIR, ROAD])


@pytest.mark.parametrize("cell", ["มานะ ใจดี", "ลุงมานะ", "Mana Jaidee", "mana.jd", "12/3 ม.4 ต.พิชัย", "3 ม.ค. 2510"])
def test_personal_data_under_an_unknown_heading_is_not_stored(cell):
    rows = [("วันที่", "ใคร", "ข้อเสนอแนะ"), (DAY, cell, ROAD), ("หมายเหตุ ติดต่อ a@b.example",)]
    opened = open_file(workbook(*rows, more={"อื่น": [("มาลี มีสุข",)]}))
    masked = mask_opinions(opened)
    assert cell not in str(masked)
    assert leaked(masked.sheets) == []
    assert read_opinions(masked).findings == read_opinions(opened).findings
    chosen = read_opinions(masked, choices={"column:B": "text"})
    assert (texts(chosen), [one.reason for one in chosen.interpretation.questions]) == ([ROAD], ["masked_column"])


def test_sentences_and_categories_under_unknown_headings_can_still_be_chosen():
    sentence = "อยากให้มีรถโดยสารไปโรงพยาบาล"
    masked = mask_opinions(open_file(workbook(("วันที่", "ข้อเสนอแนะ", "ก", "ข"), *[(DAY, ROAD, sentence, "คมนาคม")] * 2)))
    line = read_opinions(masked, choices={"column:C": "text", "column:D": "about"}).lines[0]
    assert (line.text, line.about) == (f"{ROAD}\n{sentence}", "คมนาคม")


@pytest.mark.parametrize("rating", ["4/5", "👍", "ก. เห็นด้วย", "Not at all likely"])
def test_an_english_form_with_a_rating_and_a_zone_in_its_heading(rating):
    found = read(("Submit Date (UTC)", "Feedback", "Any other comments?"), ("2026-11-01 18:30:00", rating, ROAD))
    assert [(str(line.received), line.text) for line in found.lines] == [("2026-11-02", ROAD)]


@pytest.mark.parametrize(
    ("cell", "sector"), [("(/) ประชาชน ( ) เอกชน", "citizen"), ("☑ ประชาชน ☑ เอกชน", None), ("ประชาชน/เอกชน", None)]
)
def test_several_options_in_one_cell(cell, sector):
    assert read(("ภาคส่วน", "ข้อเสนอแนะ"), (cell, ROAD)).lines[0].sector == sector
