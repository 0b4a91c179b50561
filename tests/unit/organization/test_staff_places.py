"""The rows of a staff list are matched to offices and roles."""

from __future__ import annotations

import pytest

from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.staff_import.questions import QuestionKind, grant_role_answer
from saanphaen.workflows.organization.staff_import.reasons import StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownOffice, KnownPerson
from tests.support.organization.staff_lists import (
    AGRICULTURE,
    GOVERNOR,
    known_term,
    open_question_of,
    proposed,
    register,
    staff_line,
)


def test_an_office_with_a_slip_of_the_hand_is_asked_about():
    found = proposed(staff_line("นายก้อง สมมติ", unit="สำนักงานเกษตจังหวัดลำปาง"))
    question = open_question_of(found, QuestionKind.OFFICE)
    same = proposed(
        staff_line("นายก้อง สมมติ", unit="สำนักงานเกษตจังหวัดลำปาง"), answers={question.key: question.options[1]}
    )

    assert question.options[:2] == ["rename:TH-52-A1", "same:สำนักงานเกษตรจังหวัดลำปาง"]
    assert same.terms[0].position == AGRICULTURE


def test_an_answer_is_not_asked_for_again():
    unclear = staff_line("นายก้อง สมมติ", "นักวิเคราะห์นโยบายและแผน", "สำนักงานจังหวัดลำปาง")

    found = proposed(unclear)
    answered = proposed(unclear, answers={open_question_of(found, QuestionKind.ROLE).key: "role:province_strategy"})
    (term,) = answered.terms
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [known_term(1, "p1", term.position, title=term.title)])

    assert term.position == "province_strategy@TH-52"
    assert not proposed(unclear, known=known).questions


def test_other_groups_of_the_provincial_office_have_no_part_in_planning():
    officer = staff_line("นายก้อง สมมติ", "นักทรัพยากรบุคคล", "กลุ่มงานบริหารทรัพยากรบุคคล")
    unticked, found = proposed(officer), proposed(officer, answers=grant_role_answer(0))

    assert (unticked.terms, unticked.offices, unticked.whys) == ([], [], {})
    assert [(office.name, office.takes_part) for office in found.offices] == [("สำนักงานจังหวัดลำปาง", False)]


def test_nobody_is_brought_to_a_closed_office():
    known = register(offices=[KnownOffice("TH-52-A3", UnitKind.AGENCY, "สำนักงานคลังจังหวัดลำปาง", is_closed=True)])

    found = proposed(staff_line("นายก้อง สมมติ", unit="สนง.คลัง จ.ลำปาง"), known=known)

    assert (found.whys[0].reason, found.offices) == (StaffImportReason.CLOSED, [])


def test_a_list_of_another_province_is_told():
    nan = KnownOffice("TH-55-A1", UnitKind.AGENCY, "สำนักงานเกษตรจังหวัดน่าน")
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ", "kong@nan.example")], [known_term(1, "p1", "agency@TH-55-A1")], [nan]
    )

    by_offices = proposed(staff_line("นายก้อง สมมติ", unit="สำนักงานเกษตรจังหวัดน่าน"))
    by_people = proposed(staff_line("นายก้อง สมมติ", email="kong@nan.example"), known=known)

    assert (by_offices.elsewhere, by_people.elsewhere) == ("TH-55", "TH-55")
    assert proposed(staff_line("นายก้อง สมมติ")).elsewhere is None


@pytest.mark.parametrize(
    ("position", "place"),
    [
        ("ผู้ว่าราชการจังหวัด", GOVERNOR),
        ("รองผู้ว่าราชการจังหวัดลำปาง", "deputy_governor@TH-52"),
        ("เกษตรจังหวัดลำปาง", AGRICULTURE),
        ("ผู้ว่าราชการจังหวัดลำปางสูง", GOVERNOR),
        ("รองผู้ว่าราชการจังหวัดลำปาง (บริหารต้น)", "deputy_governor@TH-52"),
        ("หัวหน้าสำนักงานจังหวัดลำปาง อำนวยการสูง", "province_office_head@TH-52"),
        ("หัวหน้าสำนักงานจังหวัดลำปางอำนวยการสูง", "province_office_head@TH-52"),
        ("เกษตรจังหวัดลำปาง ระดับสูง", AGRICULTURE),
    ],
)
def test_a_title_that_names_its_place_needs_no_office(position, place):
    found = proposed(staff_line("นายธวัช สมมติ", position, "ผู้บริหารจังหวัด"))

    assert [term.position for term in found.terms] == [place]


def test_no_office_is_made_of_the_title_of_a_post():
    found = proposed(
        staff_line("นายธวัช สมมติ", "อำนวยการสูง", "หัวหน้าสำนักงานจังหวัดลำปาง"),
        staff_line("นายก้อง สมมติ", "นายอำเภอโคกสูง", ""),
    )

    assert [office.name for office in found.offices] == ["ที่ว่าการอำเภอโคกสูง"]  # สูง belongs to the place


def test_an_office_may_be_the_province_itself():
    unclear = staff_line("นายธวัช สมมติ", "หัวหน้าสำนักงาน", "ฝ่ายอำนวยการส่วนกลาง")
    question = open_question_of(proposed(unclear), QuestionKind.OFFICE)

    found = proposed(unclear, answers={question.key: "same:จังหวัดลำปาง"})

    assert [term.position for term in found.terms] == ["province_office_head@TH-52"]
