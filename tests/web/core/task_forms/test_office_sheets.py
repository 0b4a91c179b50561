"""Pasting an office's spreadsheet fills in the matching answers, or explains why an answer stays empty."""

from __future__ import annotations

import pytest

from saanphaen.web.core.task_forms import BoundForm
from tests.support.core.entry_tables import (
    ANSWERS,
    MINUTES,
    OPINIONS,
    SHEETS,
    attendance,
    minutes,
    remarks,
    shipped,
    table,
)
from tests.support.core.task_forms import typed

pytestmark = pytest.mark.usefixtures("english")
LETTERS = {"attended": "c", "represented": "r", "absent": "a", "accepted": "y", "partly": "p", "declined": "n", "": "_"}


def told(bound: BoundForm) -> str:
    return " ".join([*(error.message for error in bound.errors), *remarks(bound)])


@pytest.mark.parametrize("name", SHEETS)
def test_who_came_is_what_the_sheet_says_or_is_asked(name: str) -> None:
    sheet, expected, said = SHEETS[name]
    bound = attendance(sheet)

    assert "".join(LETTERS[status] for (status,) in table(bound, "attendance")) == expected
    assert said in told(bound)
    asked = {name for one in bound.controls if one.filled for remark in one.remarks("") for name in remark.about}
    assert asked == {f"v:attendance:s{at}:status" for at, letter in enumerate(expected) if letter == "_"}


def test_of_minutes_only_people_who_came_are_uninvited() -> None:
    assert table(attendance(MINUTES), "uninvited") == [["นายจร มาเอง ชมรมลำไย", ""]]
    assert table(attendance("ผู้ไม่มาประชุม\n1. นายจร มาเอง"), "uninvited") == [["", ""]]


@pytest.mark.parametrize(
    ("sheet", "at", "expected", "said"),
    [
        (f"{ANSWERS}1|รับ|\n2|ไม่รับ|แพง", 0, "_ _ _", "2 lines without names were pasted for 3 rows. Paste them"),
        (f"{ANSWERS}1|รับ|\n2|ไม่รับ|แพง", 1, "_ y nแพง", "in order, starting at row 2, “ขอเพิ่มเที่ยวบิน”"),
        (f"{ANSWERS}๓|เห็นด้วย|\n๑|ไม่เห็นด้วย|แพง\n๒|บางส่วน|ปีหน้า", 2, "nแพง pปีหน้า y", "filled in order"),
        (f"{ANSWERS}1|รับ|\n2|รับ|\n4|รับ|", 0, "_ _ _", "the line numbers do not match the row numbers"),
        (
            f"{ANSWERS}1|รับไว้พิจารณา|รองบ\n2||ดูก่อน\n3|รับทราบ|",
            0,
            "_รองบ _ดูก่อน _",
            "“รับไว้พิจารณา” is not understood as “ผลการพิจารณา”. Accepted values: รับ, รับบางส่วน, ไม่รับ.",
        ),
        ("รับ\nรอก่อน|รองบ\nไม่รับ เนื่องจากแพง", 0, "y _รองบ nเนื่องจากแพง", "“รอก่อน” is not understood"),
        (f"{ANSWERS}1|ไม่รับ|แพง\n1) ค่ารถ\n2|รับ|\n3|รับ|", 0, "nแพง\n1)_ค่ารถ y y", "further paragraphs"),
        ("ที่|รับ|ไม่รับ|เหตุผล\n1|✓||\n2||✓|แพง\n3|✓|✓|", 0, "y nแพง _", "several answers"),
        ("ผู้เสนอ|ผลการพิจารณา\nอบจ.น่าน|รับ", 0, "_ _ y", "was taken to mean “ซ่อมถนนสาย 1081”"),
        ("ประชาชน|ขอฝาย|ไม่รับ|แพง", 0, "_ _ _", "was not found among"),
    ],
)
def test_an_answer_stands_at_its_opinion_or_nowhere(sheet: str, at: int, expected: str, said: str) -> None:
    known = {"unanswered": [{"id": who, "speaker": who, "text": text} for who, text in OPINIONS.items()]}
    sent = {"answers:pasted": sheet.replace("|", "\t"), "answers:pasted-at": f"v:answers:s{at}:disposition"}

    bound = shipped("answers").submit(known, typed(**sent))

    assert " ".join(LETTERS[code] + why.replace(" ", "_") for code, why in table(bound, "answers")) == expected
    assert said in told(bound)


@pytest.mark.parametrize(
    ("sheet", "first"),
    [
        ("ลำดับ|ภาคส่วน|ความเห็น\n1|เอกชน|ขอตลาด\n1) ในเมือง\n\n2) ที่ปัว\n2|ประชาชน|ขอฝาย", "ขอตลาด\n1) ในเมือง\n2) ที่ปัว"),
        ("ลำดับ|ภาคส่วน|ความเห็น\n1.|เอกชน|1.|ในเมือง\n2.|ที่ปัว\n2.|ประชาชน|ขอฝาย", "1. ในเมือง\n2. ที่ปัว"),
        ("ลำดับ|ความเห็น|ภาคส่วน\n1|ขอตลาด\n- ในเมือง\n- ที่ปัว|เอกชน\n2|ขอฝาย|ประชาชน", "ขอตลาด\n- ในเมือง\n- ที่ปัว"),
        ("เอกชน|||ขอตลาด\nในเมือง\nประชาชน|||ขอฝาย", "ขอตลาด\nในเมือง"),
        ("ที่|ภาคส่วน|ความเห็น\n1|เอกชน|ขอตลาด\nช่วงบ่าย||\nที่|ภาคส่วน|ความเห็น\n1|ประชาชน|ขอฝาย\n2||", "ขอตลาด"),
    ],
)
def test_the_paragraphs_of_a_cell_stay_one_opinion(sheet: str, first: str) -> None:
    bound = minutes({"opinions:pasted": sheet.replace("|", "\t")})

    assert table(bound, "opinions") == [["business", "", "", first], ["citizen", "", "", "ขอฝาย"]]
    assert len(remarks(bound)) == 1


def test_a_remark_goes_once_its_row_is_fixed() -> None:
    bound = minutes({"opinions:pasted": "ส่วนราชการ\tสำนักงานเกษตรจังหวัดลำพูน\t\tขอฝาย\nส่วนราชการ\tแขวงทางหลวง\t\tขอถนน"})
    carried = "\n".join(remark.carried for one in bound.controls if one.filled for remark in one.filled.remarks)

    def left(**changed: str | list[str]) -> list[str]:
        later = shipped("record").open({}, {**bound.typed, **typed(**changed)})
        return [remark.text for one in later.controls if one.field.key == "opinions" for remark in one.remarks(carried)]

    assert [row[0] for row in table(bound, "opinions")] == ["regional", ""]
    assert left()[1:] == ["Row 2: “ส่วนราชการ” does not fit “ภาคส่วน”. It may mean: ราชการส่วนกลาง, ราชการส่วนภูมิภาค."]
    assert left(**{"opinions:n1:sector": "central"}) == left(**{"opinions:row": ["n0"]}) == left()[:1]
