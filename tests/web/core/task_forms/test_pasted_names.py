"""Pasted minutes match abbreviated office names and use the form's list of invitees."""

from __future__ import annotations

import pytest

from saanphaen.web.core.task_forms import BoundForm
from tests.support.core.entry_tables import remarks, shipped, table
from tests.support.core.task_forms import TODAY, typed

pytestmark = pytest.mark.usefixtures("english")
INVITED = {
    "สำนักงานสาธารณสุขจังหวัดลำพูน": "ราชการส่วนภูมิภาค",
    "องค์การบริหารส่วนจังหวัดลำพูน": "องค์กรปกครองส่วนท้องถิ่น",
    "นางบัว คำดี · สภาองค์กรชุมชนจังหวัดลำพูน": "ภาคประชาสังคม",
}
HEALTH, LOCAL, CIVIL = INVITED


def minutes(key: str, pasted: str) -> BoundForm:
    invited = [
        {"id": number, "sector_name": sector, "name": name, "status": None}
        for number, (name, sector) in enumerate(INVITED.items())
    ]
    came = {f"attendance:s{row}:status": "attended" for row in range(3)}
    sent = typed(**{"opinions:row": ["n0"], **came, f"{key}:pasted": pasted})
    return shipped("record").submit({"meeting": {"date": TODAY}, "invited": invited}, sent)


def stranger(number: int, text: str) -> str:
    where = "If it is none of them, write it down in “สรุปผลการประชุม”."
    return f"Line {number}: “{text}” was not found among “ผู้รับเชิญ”. {where}"


def test_somebody_who_came_uninvited_gets_a_row_as_such() -> None:
    bound = minutes("attendance", 'สสจ.ลำพูน\tมา\nอบจ.ลำพูน\tไม่มา\nนางบัว คำดี\t"\nนายจร มาเอง\tมา\nรวม\t4 คน')

    assert table(bound, "attendance") == [["attended"], ["absent"], ["absent"]]
    assert table(bound, "uninvited") == [["นายจร มาเอง", ""]]
    assert remarks(bound) == [
        "Not found in this list, so added to “ผู้มาประชุมที่ไม่ได้รับเชิญ”: “นายจร มาเอง”. Remove anyone who already has a row here.",
        "“รวม 4 คน” is a total and was left out.",
    ]


def test_extra_names_of_a_sign_in_list_are_added_once_and_taken_back_with_it() -> None:
    lines = ["ที่\tชื่อ - สกุล\tหน่วยงาน\tภาคส่วน\tโทรศัพท์\tลายมือชื่อ", "1\tนายสมาน สุขดี\tสสจ.ลำพูน\t\t053-1\tสมาน"]
    lines += ["2\tนายจร มาเอง\tชมรมลำไย\tเอกชน\t081-2\tจร", *["3\tนางมา ดูงาน\t\t\t\tมา"] * 2]
    bound = minutes("attendance", "\n".join(lines))

    assert table(bound, "uninvited") == [["นายจร มาเอง · ชมรมลำไย", "business"], ["นางมา ดูงาน", ""]]
    (way,) = (control.filled.way_back for control in bound.controls if control.filled)
    now = {"v:uninvited:row": ["n0", "n1"], "v:uninvited:n0:name": ["นายจร"], "v:uninvited:n1:name": ["นางมา"]}
    back = shipped("record").submit({"meeting": {"date": TODAY}}, {**now, "v:attendance:unpaste": [way]})
    assert table(back, "uninvited") == [["", ""]]


@pytest.mark.parametrize(
    "pasted",
    [
        "ชื่อ - สกุล\tหน่วยงาน\nนายสมาน สุขดี\tสสจ.ลำพูน",
        "นายสมาน สุขดี\tสสจ.ลำพูน",
    ],
)
def test_a_sign_in_list_says_who_came_and_leaves_the_others_to_be_chosen(pasted: str) -> None:
    bound = minutes("attendance", pasted)

    assert table(bound, "attendance") == [["attended"], [""], [""]]
    assert remarks(bound) == [
        "The list has only names, so everybody on it is marked “มา”.",
        *(f"No line was found for “{name}”: please choose its answer." for name in (LOCAL, CIVIL)),
    ]


@pytest.mark.parametrize("headings", ["", "หน่วยงาน\tการมาประชุม\n"])
def test_only_its_own_row_is_emptied_by_a_line_that_cannot_be_read(headings: str) -> None:
    bound = minutes("attendance", f"{headings}สสจ.ลำพูน\tยังไม่ทราบ")

    assert table(bound, "attendance") == [[""], ["attended"], ["attended"]]


def test_ditto_marks_repeat_the_cell_above_and_a_total_is_no_speaker() -> None:
    pasted = 'ภาคส่วน\tผู้เสนอ\tความเห็น\nประชาชน\tนายจร\tขอถนน\n"\t"\tรวม 2 โครงการเข้าด้วยกัน\n\tรวม\t๒ ข้อ'
    bound = minutes("opinions", pasted)

    assert table(bound, "opinions") == [["citizen", "นายจร", "", text] for text in ("ขอถนน", "รวม 2 โครงการเข้าด้วยกัน")]
    assert remarks(bound) == ["“รวม 2 ข้อ” is a total and was left out."]


def test_offices_are_found_by_their_abbreviations_and_without_their_person() -> None:
    pasted = "นางอารี สุขดี\tสสจ.ลำพูน\tไม่มา\nนายท้อง ถิ่นดี\tอบจ. ลำพูน\tผู้แทน\nนายแทน ใจดี\tสภาองค์กรชุมชน จ.ลำพูน\tผู้แทน"
    bound = minutes("attendance", pasted)

    assert table(bound, "attendance") == [["absent"], ["represented"], ["represented"]]
    assert remarks(bound) == []


def test_a_part_of_just_one_name_finds_its_row_unless_another_line_has_it() -> None:
    bound = minutes("attendance", f"สาธารณสุขจังหวัด\tไม่มา\nจังหวัดลำพูน\tไม่มา\nบริหารส่วนจังหวัด\tไม่มา\n{LOCAL}\tผู้แทน")

    assert table(bound, "attendance")[:2] == [["absent"], ["represented"]]
    assert remarks(bound)[:2] == [stranger(2, "จังหวัดลำพูน ไม่มา"), stranger(3, "บริหารส่วนจังหวัด ไม่มา")]
    assert table(minutes("opinions", "ผู้เสนอ\tความเห็น\nสาธารณสุขจังหวัด\tขอยา"), "opinions")[0][0] == "regional"


def test_a_row_whose_line_may_be_one_that_was_not_read_does_not_stay_as_proposed() -> None:
    bound = minutes("attendance", "หมออารี\tไม่มา\nอบจ.ลำพูน\tมา\nนางบัว คำดี\tมา")

    assert table(bound, "attendance") == [[""], ["attended"], ["attended"]]
    assert remarks(bound) == [
        stranger(1, "หมออารี ไม่มา"),
        f"No line was found for “{HEALTH}”: please choose its answer.",
    ]


@pytest.mark.parametrize(("other", "asked"), [("", 0), ("\nนายจร มาเอง\tชมรม\tขอถนน", 1)])
def test_an_opinion_has_the_sector_of_the_invitee_who_gave_it(other: str, asked: int) -> None:
    pasted = "ผู้เสนอ\tหน่วยงาน\tความเห็น\nนางอารี สุขดี\tสสจ.ลำพูน\tขอยา\nนายท้อง\tอบจ.\tขอฝาย\nนางบัว คำดี\t\tขอตลาด"
    bound = minutes("opinions", pasted + other)

    assert [row[0] for row in table(bound, "opinions")] == ["regional", "local", "civil", *[""] * asked]
    assert remarks(bound)[asked:] == ["“ภาคส่วน” of 3 rows is taken from “ผู้มาประชุม”."]


def test_a_sector_that_was_pasted_stays() -> None:
    bound = minutes("opinions", "ภาคส่วน\tผู้เสนอ\tความเห็น\nประชาชน\tนางบัว คำดี\tขอตลาด")

    assert table(bound, "opinions")[0][0] == "citizen"


def test_invitees_are_not_repeated_without_a_word() -> None:
    there: dict[str, str | list[str]] = {"invitations:row": ["n0", "n1"]}
    for row, name in enumerate((HEALTH, LOCAL)):
        there |= {f"invitations:n{row}:name": name, f"invitations:n{row}:sector": "regional"}
    pasted = f"ภูมิภาค\t{HEALTH}\nอปท.\tอบจ.ลำพูน\nภูมิภาค\tนางอารี · สสจ.ลำพูน\nประชาสังคม\t{CIVIL}\nประชาสังคม\t{CIVIL}"

    bound = shipped("meeting").submit({}, typed(**{**there, "invitations:pasted": pasted}))

    assert [name for _sector, name in table(bound, "invitations")] == [HEALTH, LOCAL, "นางอารี · สสจ.ลำพูน", CIVIL]
    assert remarks(bound) == [
        f"“{HEALTH}” appears in row 1 already, and was not added again.",
        "“อบจ.ลำพูน” appears in row 2 already, and was not added again.",
        "Row 3: “นางอารี · สสจ.ลำพูน” may repeat row 1. Remove one if so.",
        f"“{CIVIL}” appears in row 4 already, and was not added again.",
    ]


def test_a_column_of_an_unknown_heading_goes_into_no_field_in_silence() -> None:
    bound = minutes("opinions", "ที่\tภาคส่วน\tหน่วยงาน\tข้อเสนอ\tการดำเนินการ\n1\tประชาชน\tนายจร\tขอถนน\tรับไว้")
    assert table(bound, "opinions") == [["citizen", "นายจร", "", "ขอถนน"]]
    assert remarks(bound) == ["Row 1: there is no column for “รับไว้”."]

    bound = minutes("opinions", "ภาคส่วน\tหน่วยงาน\tเรื่อง\tสิ่งที่ขอ\nประชาชน\tนายจร\tถนน\tขอถนน")
    assert table(bound, "opinions") == [["citizen", "นายจร", "ถนน", "ขอถนน"]]
    assert remarks(bound) == ["Column “สิ่งที่ขอ” was taken to mean “ความเห็น”. If it does not, undo the paste."]


def test_two_signers_of_one_office_are_told_of_and_a_municipality_has_its_sector() -> None:
    lines = ["ชื่อ\tหน่วยงาน\tลายมือชื่อ", "นายหนึ่ง ดี\tอบจ.ลำพูน\tหนึ่ง", 'นางสอง ดี\t"\tสอง', "นายกเทศมนตรี\tทต.คลองขุด\tสาม"]
    bound = minutes("attendance", "\n".join(lines))

    assert table(bound, "uninvited") == [["นายกเทศมนตรี · ทต.คลองขุด", "local"]]
    names = "“นายหนึ่ง ดี อบจ.ลำพูน”, “นางสอง ดี อบจ.ลำพูน”"
    assert f"Row 2, “{LOCAL}”, counts once, though several lines name it: {names}." in remarks(bound)
