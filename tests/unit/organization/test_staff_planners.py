"""Who in a staff list gets a planning role, and the questions about an office or a committee that would have nobody."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.workflows.organization.staff_import.answers import answers_by_content, choice_from_saved_answers
from saanphaen.workflows.organization.staff_import.preview import LineState, StaffImportChoices
from saanphaen.workflows.organization.staff_import.questions import LEAVE_VACANT, QuestionKind, grant_role_answer
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownPerson
from tests.support.organization.staff_lists import (
    AGRICULTURE,
    ANALYST,
    known_term,
    open_question_of,
    proposed,
    register,
    staff_line,
    states,
)

PLANNER, OFFICER = staff_line("นายแผน สมมติ", ANALYST), staff_line("นายพืช สมมติ")
DRIVER, NURSE = staff_line("นายรถ สมมติ", "พนักงานขับรถยนต์"), staff_line("นายยา สมมติ", "พยาบาลวิชาชีพ")
HEAD = staff_line("นายใหญ่ สมมติ", "หัวหน้าสำนักงานจังหวัด", "สำนักงานจังหวัด", end=dt.date(2027, 9, 30))
COMMITTEE = "province_committee@TH-52"


def registered(name, position=AGRICULTURE, title=""):
    return register([KnownPerson("p", name)], [known_term(1, "p", position, title=title)])


@pytest.mark.parametrize("unit", ["สำนักงานเกษตรจังหวัด", "อ.งาว", "เทศบาลนครลำปาง", "กลุ่มงานยุทธศาสตร์ฯ"])
def test_staff_without_planning_duties_get_no_role(unit):
    titles = [
        "พนักงานขับรถยนต์",
        "พขร.",
        "พนักงานขับรถ กลุ่มยุทธศาสตร์",
        "แม่บ้าน",
        "หัวหน้าแม่บ้าน",
        "นักการภารโรง",
        "หัวหน้าพยาบาล",
        "เจ้าหน้าที่รักษาความปลอดภัย",
        "ผู้ช่วยแพทย์แผนไทย",
        "หัวหน้าแผนกซักฟอก",
        "เจ้าหน้าที่แผนที่",
        "ควาญช้าง",
    ]
    others = [staff_line(f"นายคน{number} สมมติ", title, unit) for number, title in enumerate(titles)]

    found = proposed(staff_line("นายแผน สมมติ", ANALYST, unit), *others)

    assert states(found) == [LineState.NEW] + [LineState.SKIPPED] * len(titles)
    assert ([one.name for one in found.people], found.whys) == (["นายแผน สมมติ"], {})


@pytest.mark.parametrize(
    "title", [ANALYST, "เกษตรจังหวัดลำปาง", "ผู้อำนวยการ", "หัวหน้าฝ่ายแผนงาน", "หัวหน้ากลุ่มยุทธศาสตร์และสารสนเทศ", "- เจ้าหน้าที่แผน"]
)
def test_heads_and_planners_get_the_role_instead_of_officers(title):
    assert states(proposed(staff_line("นายแผน สมมติ", title), OFFICER)) == [LineState.NEW, LineState.SKIPPED]


def test_officers_are_proposed_only_where_no_planner_serves():
    former = staff_line("นายเก่า สมมติ", ANALYST, end=dt.date(2025, 9, 30))

    assert states(proposed(OFFICER, DRIVER, former)) == [LineState.NEW, LineState.SKIPPED, LineState.NEW]
    assert states(proposed(OFFICER, known=registered("นายแผน สมมติ", title=ANALYST))) == [LineState.SKIPPED]


def test_the_importer_gives_the_role_to_anybody_also_when_the_lines_move():
    moved = choice_from_saved_answers(
        answers_by_content(StaffImportChoices(grant_role_answer(1)), [PLANNER, NURSE, DRIVER]), [PLANNER, DRIVER, NURSE]
    )

    assert states(proposed(PLANNER, DRIVER, NURSE, answers=moved.answers)) == [
        LineState.NEW,
        LineState.SKIPPED,
        LineState.NEW,
    ]


def test_a_present_holder_keeps_the_role():
    found = proposed(PLANNER, NURSE, known=registered("นายยา สมมติ", title=NURSE.position))

    assert (states(found), found.gone) == ([LineState.NEW, LineState.KNOWN], [])


def test_an_office_that_would_have_nobody_is_asked_about():
    key = open_question_of(proposed(DRIVER, NURSE), QuestionKind.PLANNER).key
    declined = proposed(DRIVER, NURSE, answers={key: LEAVE_VACANT})

    assert states(proposed(DRIVER, NURSE, answers={key: "line:9"})) == [LineState.BACK] * 2
    assert states(proposed(DRIVER, NURSE, answers={key: "line:1"})) == [LineState.SKIPPED, LineState.NEW]
    assert (states(declined), declined.vacancies[0].words) == ([LineState.SKIPPED] * 2, AGRICULTURE)


def test_unticking_the_only_planner_asks_and_promotes_nobody():
    found = proposed(PLANNER, OFFICER, left_out={0})

    assert (found.terms, open_question_of(found, QuestionKind.PLANNER).options) == ([], ["line:1", LEAVE_VACANT])


def test_the_secretary_is_asked_for_and_serves_as_long_as_in_the_own_job():
    open_, answered = (proposed(PLANNER, DRIVER, HEAD, answers=one) for one in ({}, {"secretary": "line:2"}))

    assert (open_.secretary.options, open_.appointed) == (["line:2", "line:0", LEAVE_VACANT], [])
    (term,) = answered.appointed
    assert (term.position, term.who.name, term.end) == (COMMITTEE, "นายใหญ่ สมมติ", answered.terms[1].end)
    assert (answered.vacancies, answered.fingerprint == open_.fingerprint) == ([], False)


def test_the_secretary_is_not_asked_for_when_the_list_or_the_register_has_one():
    assert proposed(staff_line("นายใหญ่ สมมติ", "เลขานุการ ก.บ.จ.", "สำนักงานจังหวัด")).secretary is None
    assert proposed(PLANNER, known=registered("นายใหญ่ สมมติ", COMMITTEE)).secretary is None


def test_an_answer_appoints_no_secretary_without_the_permission():
    found = proposed(HEAD, answers={"secretary": "line:0"}, may=lambda position: position != COMMITTEE)

    assert (found.appointed, [one.words for one in found.vacancies]) == ([], [COMMITTEE])
