"""The entry tables for minutes and answers preserve pasted rows and columns, and support bulk answers."""

from __future__ import annotations

import pytest

from tests.support.core.entry_tables import INVITED, KNOWN, minutes, remarks, shipped, table
from tests.support.core.task_forms import TEXT, form, typed

pytestmark = pytest.mark.usefixtures("english")
SECTORS = (
    "Accepted values: ราชการส่วนกลาง, ราชการส่วนภูมิภาค, องค์กรปกครองส่วนท้องถิ่น, หน่วยงานอื่นของรัฐ, "
    "ภาคประชาสังคม, ภาคธุรกิจเอกชน, ประชาชน."
)


def test_the_day_of_the_meeting_is_not_taken_from_the_invitation() -> None:
    day = next(control for control in shipped("record").open(KNOWN).controls if control.field.key == "held_on")

    assert [day.value(part) for part in ("day", "month", "year")] == ["", "", ""]


@pytest.mark.parametrize(
    ("pasted", "at", "expected", "told"),
    [
        ("ไม่มา\r\nมา\r\nผู้แทน\r\n", "", ["absent", "attended", "represented"], 1),
        ("การมาประชุม\nไม่มา\n\nผู้แทน", "", ["absent", "attended", "represented"], 2),
        ("ไม่มา\nผู้แทน", "v:attendance:s1:status", ["attended", "absent", "represented"], 2),
        (
            f"ที่\tหน่วยงาน\tการมาประชุม\n1\t{INVITED[2]}\tลา\n2\tสำนักงานเกษตร\tส่งผู้แทน\n3\tนายก{INVITED[1]}\tมา",
            "",
            ["represented", "attended", "absent"],
            0,
        ),
        ("ก\tไม่มา\nข\tไม่มา\nค\tไม่มา", "", ["attended"] * 3, 3),
        (f"{INVITED[1]}\tมาสาย", "", ["attended", "", "attended"], 2),
        (f"{INVITED[0]}\tไม่มา\n{INVITED[1]}\tมาสาย", "", ["absent", "", "attended"], 2),
    ],
)
def test_who_came_is_pasted_by_name_or_in_order(pasted: str, at: str, expected: list[str], told: int) -> None:
    bound = minutes({"attendance:pasted": pasted, "attendance:pasted-at": at})

    assert [status for (status,) in table(bound, "attendance")] == expected
    assert len(remarks(bound)) == told


@pytest.mark.parametrize(
    ("pasted", "expected"),
    [
        ('ประชาชน\t\tน้ำ\t"ข้อ ๑\nข้อ ๒"', ["citizen", "", "น้ำ", "ข้อ ๑\nข้อ ๒"]),
        ("1.\tอปท.\tเทศบาล\tน้ำ\tขอฝาย", ["local", "เทศบาล", "น้ำ", "ขอฝาย"]),
        ("ชมรม\tน้ำ\tขอฝาย", ["", "ชมรม", "น้ำ", "ขอฝาย"]),
        ("ที่\tความเห็น\tภาคส่วน\tเรื่อง\tผู้ให้ความเห็น\n1\tขอฝาย\tเอกชน\tน้ำ\tหอการค้า", ["business", "หอการค้า", "น้ำ", "ขอฝาย"]),
    ],
)
def test_a_pasted_opinion_keeps_its_columns_and_its_text(pasted: str, expected: list[str]) -> None:
    bound = minutes({"opinions:pasted": pasted})

    assert table(bound, "opinions") == [expected]
    assert remarks(bound) == []


@pytest.mark.parametrize("title", ["สรุปการประชุม\t\t\t\n", "ความเห็น\n", "สรุปการประชุม\n\nวันที่\t4 มี.ค. 69\n"])
def test_a_title_above_the_headings_is_left_out_and_told(title: str) -> None:
    bound = minutes({"opinions:pasted": f"{title}ที่\tความเห็น\tภาคส่วน\tผู้เสนอ\n1\tขอฝาย\tเอกชน\tหอการค้า"})
    came = minutes({"attendance:pasted": f"{title}การมาประชุม\nไม่มา\nมา\nผู้แทน"})

    assert table(bound, "opinions") == [["business", "หอการค้า", "", "ขอฝาย"]]
    assert f"“{title.split(maxsplit=1)[0]}” appears above the headings and was left out." in remarks(bound)
    assert table(came, "attendance") == [["absent"], ["attended"], ["represented"]]


def test_an_opinion_above_words_that_might_be_headings_is_no_title() -> None:
    bound = minutes({"opinions:pasted": "เทศบาล\tน้ำ\tขอฝาย\nผู้แทน\tประเด็น\tขอถนน"})

    assert [row[-1] for row in table(bound, "opinions")] == ["ขอฝาย", "ขอถนน"]


def test_pasting_writes_over_nothing_and_tells_what_has_no_place() -> None:
    bound = minutes({"opinions:n0:text": "พิมพ์ไว้", "opinions:pasted": "ชาวนา\tกลุ่ม\tน้ำ\tขอฝาย\tด่วน"})

    assert table(bound, "opinions") == [["", "", "", "พิมพ์ไว้"], ["", "กลุ่ม", "น้ำ", "ขอฝาย"]]
    assert remarks(bound) == [
        f"Row 2: “ชาวนา” does not fit “ภาคส่วน”. {SECTORS}",
        "Row 2: there is no column for “ด่วน”.",
    ]


def test_what_is_pasted_twice_is_there_once_and_told() -> None:
    lines = "ประชาชน\t\tน้ำ\tขอฝาย\n" * 2 + "ชาวนา\tกลุ่ม\tถนน\tขอถนน\n"
    once = minutes({"opinions:pasted": lines})

    def then(pasted: str, **more: str) -> tuple[list[list[str]], str]:
        bound = shipped("record").submit(KNOWN, {**once.typed, **typed(**{"opinions:pasted": pasted}, **more)})
        return table(bound, "opinions")[3:], next(one.filled.message for one in bound.controls if one.filled)

    assert len(table(once, "opinions")) == 3, "two people may say the same"
    assert then(lines) == ([], "3 pasted lines appear in the list already, and were not added again.")
    added, told = then(f"{lines}เอกชน\t\tน้ำ\tขอฝาย\nประชาชน\t\tถนน\tขอถนน")
    assert added == [["business", "", "น้ำ", "ขอฝาย"], ["citizen", "", "ถนน", "ขอถนน"]]
    assert told.startswith("2 lines were put into their rows. Please check them. 3 pasted lines appear")
    column = {"opinions:pasted-at": "v:opinions:n0:text"}
    assert then("ขอฝาย\nขอถนน", **column)[0] == []
    assert [row[-1] for row in then("ขอฝาย\nขอไฟ", **column)[0]] == ["ขอฝาย", "ขอไฟ"], "a column keeps its order"


def test_a_list_that_is_no_table_takes_a_line_once_too() -> None:
    rows = form({"type": "dynamiclist", "path": "rows", "components": [TEXT], "saanphaen": {"paste": True}})
    once = rows.submit({}, typed(**{"rows:pasted": "ก\nข"}))

    assert table(rows.submit({}, {**once.typed, **typed(**{"rows:pasted": "ข\nค"})}), "rows") == [["ก"], ["ข"], ["ค"]]


def test_a_column_goes_down_from_the_cell_in_which_it_is_pasted() -> None:
    sent = {"opinions:n0:on_what": "น้ำ", "opinions:pasted": "ขอฝาย\nขอถนน", "opinions:pasted-at": "v:opinions:n0:text"}

    assert table(minutes(sent), "opinions") == [["", "", "น้ำ", "ขอฝาย"], ["", "", "", "ขอถนน"]]


def test_only_what_is_not_accepted_needs_a_reason_and_the_error_names_its_row() -> None:
    chosen = {f"answers:s{row}:disposition": code for row, code in enumerate(("accepted", "partly", "declined"))}

    bound = shipped("answers").submit(KNOWN, typed(**chosen))

    assert [error.message.partition(":")[0] for error in bound.errors] == [
        "Row 2 · ประชาชน · บทที่ 2",
        "Row 3 · ประชาชน · บทที่ 3",
    ]
    assert all(error.html_id.startswith("field-6-") for error in bound.errors)


@pytest.mark.parametrize(
    ("ticked", "expected"),
    [
        ([], [["accepted", "ดี"], ["declined", "ซ้ำ"], ["declined", "ซ้ำ"]]),
        (["s0", "s2", "s9"], [["declined", "ดี\nซ้ำ"], ["", ""], ["declined", "ซ้ำ"]]),
    ],
)
def test_one_answer_goes_to_the_ticked_or_the_unanswered_and_is_seen_first(
    ticked: list[str], expected: list[list[str]]
) -> None:
    own = {"answers:s0:disposition": "accepted", "answers:s0:reason": "ดี", "answers:ticked": ticked}
    common = {"answers:together:disposition": "declined", "answers:together:reason": "ซ้ำ"}

    bound = shipped("answers").submit(KNOWN, typed(**own, **common))

    assert table(bound, "answers") == expected
    assert not bound.values
    assert not any(error.filled for error in shipped("answers").submit(KNOWN, bound.typed).errors)


@pytest.mark.parametrize(
    ("pasted", "expected", "told"),
    [
        (
            "ลำดับ\tผู้เสนอ\tหน่วยงาน\tภาคส่วน\tความคิดเห็น\n1\tนายดี\tหอการค้า\tเอกชน\tขอฝาย",
            ["business", "นายดี · หอการค้า", "", "ขอฝาย"],
            [],
        ),
        (
            "ผู้เสนอ\tความเห็น\nนายดี\tขอฝาย",
            ["", "นายดี", "", "ขอฝาย"],
            ["The pasted table has no column for “ภาคส่วน”: please fill it in."],
        ),
        (
            "No.\tประเด็น\tความคิดเห็น/ข้อเสนอแนะต่อร่างแผน\tชื่อ - สกุล\tภาคส่วน\tหมายเหตุ\n1\tน้ำ\tขอฝาย\tนายดี\tอปท.\tด่วน",
            ["local", "นายดี", "น้ำ", "ขอฝาย"],
            ["Row 1: there is no column for “ด่วน”."],
        ),
        (
            "ประชาชน\tหน่วยงานในพื้นที่\tเรื่องน้ำ\tข้อเสนอให้สร้างฝาย",
            ["citizen", "หน่วยงานในพื้นที่", "เรื่องน้ำ", "ข้อเสนอให้สร้างฝาย"],
            [],
        ),
    ],
)
def test_headings_are_read_as_offices_write_them(pasted: str, expected: list[str], told: list[str]) -> None:
    bound = minutes({"opinions:pasted": pasted})

    assert table(bound, "opinions") == [expected]
    assert remarks(bound) == told


NOTES = (
    "บันทึกความเห็น\n\nที่\tผู้เสนอ\tภาคส่วน\tความเห็น\tผลการพิจารณา\tเหตุผล\n"
    "1\tนายดี\tชาวนา\tขอให้ขุดลอกคลอง\tไม่รับ\tเกินกรอบงบประมาณ\n2\tนางมี\tชาวสวน\tขอให้แก้ปัญหาฝุ่น\tรับ\t"
    "\n3\tนายมา\tประชาชน\tขอให้ขุดลอกคลอง\tรับบางส่วน\tปีถัดไป"
)


def test_what_fits_nowhere_is_told_once_a_column() -> None:
    assert remarks(minutes({"opinions:pasted": NOTES}))[:3] == [
        f"Rows 1, 2: “ชาวนา”, “ชาวสวน” do not fit “ภาคส่วน”. {SECTORS}",
        "Column “ผลการพิจารณา” has no field here: 3 cells, such as “ไม่รับ”, were left out.",
        "Column “เหตุผล” has no field here: 2 cells, such as “เกินกรอบงบประมาณ”, were left out.",
    ]


@pytest.mark.parametrize(
    "pasted", [NOTES, *(f"รับ{more}\t\nไม่รับ{more}\tเกินกรอบงบประมาณ\nรับ{more}บางส่วน\tปีถัดไป" for more in ("", "ไว้"))]
)
def test_pasted_answers_find_their_opinions(pasted: str) -> None:
    texts = ["ขอให้แก้ปัญหาฝุ่น", "ขอให้ขุดลอกคลอง", "ขอให้ขุดลอกคลอง"]
    known = {"unanswered": [{"id": number, "text": text} for number, text in enumerate(texts)]}

    bound = shipped("answers").submit(known, typed(**{"answers:pasted": pasted}))

    assert table(bound, "answers") == [["accepted", ""], ["declined", "เกินกรอบงบประมาณ"], ["partly", "ปีถัดไป"]]


def test_a_paste_is_taken_back_and_what_was_typed_stays() -> None:
    pasted = minutes(
        {"opinions:n0:on_what": "น้ำ", "opinions:pasted": "ความเห็น\nก\nข\nค", "attendance:pasted": f"{INVITED[0]}\tไม่มา"}
    )
    back = {f"{one.field.name}:unpaste": [one.filled.way_back] for one in pasted.controls if one.filled}
    since = typed(**{"opinions:row": ["n0", "n1", "n2", "n3"], "opinions:n3:text": "พิมพ์ทีหลัง"})

    bound = shipped("record").submit(KNOWN, {**pasted.typed, **since, **back})

    assert (len(table(pasted, "opinions")), table(pasted, "attendance")[0]) == (3, ["absent"])
    assert table(bound, "opinions") == [["", "", "น้ำ", ""], ["", "", "", "พิมพ์ทีหลัง"]]
    assert table(bound, "attendance") == [["attended"]] * 3
    assert not any(error.filled for error in minutes({"opinions:unpaste": '{"added": 1}'}).errors)
