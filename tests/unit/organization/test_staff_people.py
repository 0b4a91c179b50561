"""People in a staff list are matched to the register, distinguished from each other and corrected."""

from __future__ import annotations

from saanphaen.workflows.organization.staff_import.people_matching import differing_fields
from saanphaen.workflows.organization.staff_import.preview import LineState
from saanphaen.workflows.organization.staff_import.proposed_term import AppointmentChangeKind
from saanphaen.workflows.organization.staff_import.questions import QuestionKind, grant_role_answer
from saanphaen.workflows.organization.staff_import.reasons import StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownPerson
from tests.support.organization.staff_lists import (
    AGRICULTURE,
    known_term,
    open_question_of,
    proposed,
    register,
    staff_line,
    states,
)


def test_the_same_person_is_found_by_address_or_by_name_and_office():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ", "kong@lp.example"), KnownPerson("p2", "นางบุญ สมมติ")],
        [known_term(1, "p1"), known_term(2, "p2")],
    )

    found = proposed(
        staff_line("นายก้อง สมมติ", unit="สำนักงานประมงจังหวัด", email="kong@lp.example"),
        staff_line("นางบุญ สมมติ", email="boon@lp.example"),
        known=known,
    )

    assert [one.person.id for one in found.people] == ["p1", "p2"]
    assert [term.changes for term in found.terms] == [(AppointmentChangeKind.NEW,), ()]
    assert (found.terms[0].gives_up.id, found.gone) == (1, [])  # at the office that the person has left


def test_two_people_of_one_name_in_two_offices_stay_two():
    found = proposed(staff_line("นายก้อง สมมติ"), staff_line("นายก้อง สมมติ", unit="สำนักงานประมงจังหวัด"))

    assert len(found.people) == 2


def test_several_positions_of_one_person_are_told_by_the_address():
    found = proposed(
        staff_line("นายก้อง สมมติ", email="kong@lp.example"),
        staff_line("นายก้อง สมมติ", "กรรมการ", "สำนักงานประมงจังหวัด", email="kong@lp.example"),
        staff_line("นายก้อง สมมติ", "หัวหน้ากลุ่ม"),
    )

    assert len(found.people) == 1
    assert {term.position: term.title for term in found.terms} == {
        AGRICULTURE: "นักวิชาการเกษตร, หัวหน้ากลุ่ม",
        "agency@TH-52-A2": "กรรมการ",
    }


def test_whoever_may_have_married_is_asked_about():
    known = register([KnownPerson("p1", "นางสาวบุญ สมมติ")], [known_term(1, "p1")])

    found = proposed(staff_line("นางบุญ ใจสมมติ"), known=known)
    question = open_question_of(found, QuestionKind.PERSON)
    same = proposed(staff_line("นางบุญ ใจสมมติ"), known=known, answers={question.key: "person:p1"})
    other = proposed(staff_line("นางบุญ ใจสมมติ"), known=known, answers={question.key: "other", "whole": "whole"})

    assert (states(found), found.whys[0].reason, found.gone) == ([LineState.BACK], StaffImportReason.OPEN, [])
    assert (states(same), same.people[0].name, same.gone) == ([LineState.CHANGED], "นางบุญ ใจสมมติ", [])
    assert (states(other), [term.id for term in other.gone]) == ([LineState.NEW], [1])


def test_what_was_corrected_stays_unless_somebody_chooses_the_list():
    right, wrong = "นายเอกชัย สมมติ", "นายเอกไชย สมมติ"
    corrected = frozenset({"name", "email", "title"})
    person = KnownPerson("p1", right, "right@lp.example", former=(wrong,), corrected=corrected)
    known = register([person], [known_term(1, "p1", title="เกษตรจังหวัด")])
    old = staff_line(wrong, "นักวิชาการเกษตร", email="wrong@lp.example")

    found = proposed(old, known=known)
    (name, email, title) = [one for one in found.questions if one.asked is QuestionKind.SPELLING]
    chosen = proposed(old, known=known, answers={name.key: name.options[1], title.key: title.options[1]})

    assert (states(found), found.people[0].person.id, found.gone) == ([LineState.KNOWN], "p1", [])
    assert (name.options, name.answer) == ([f"keep:{right}", f"take:{wrong}"], f"keep:{right}")
    assert (email.answer, title.answer) == ("keep:right@lp.example", "keep:เกษตรจังหวัด")
    assert (states(chosen), [*differing_fields(chosen.people[0])]) == ([LineState.CHANGED], ["name"])
    assert chosen.terms[0].changes == (AppointmentChangeKind.TITLE,)
    assert found.fingerprint != chosen.fingerprint


def test_whoever_may_have_moved_is_asked_about():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [known_term(1, "p1")])

    found = proposed(staff_line("นายก้อง สมมติ", unit="สำนักงานประมงจังหวัด"), known=known)

    assert open_question_of(found, QuestionKind.PERSON).options == ["person:p1", "other", "leave"]


def test_two_lines_that_are_called_the_same_person_are_one():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [known_term(1, "p1")])
    fisheries = [staff_line("นายก้อง สมมติ", job, "สำนักงานประมงจังหวัด", email=f"{job}@lp.example") for job in ("a", "b")]
    answers = {one.key: "person:p1" for one in proposed(*fisheries, known=known).questions} | grant_role_answer(0)

    found = proposed(*fisheries, known=known, answers=answers | {"move:0": "both"})

    assert [(term.lines, term.title) for term in found.terms] == [([0, 1], "a, b")]


def test_a_shared_address_is_told():
    found = proposed(
        staff_line("นายก้อง สมมติ", email="saraban@lp.example"), staff_line("นางบุญ สมมติ", email="saraban@lp.example")
    )

    assert states(found) == [LineState.NEW] * 2
    assert (found.notes[1].reason, found.notes[1].line) == (StaffImportReason.SHARED_EMAIL, 0)


def test_an_address_that_somebody_else_has_already_is_told():
    people = [KnownPerson("a", "นายกล้า สมมติ", "kla@lampang.example"), KnownPerson("b", "นางดี สมมติ")]
    known = register(people, [known_term(1, "b")])

    found = proposed(
        staff_line("นายก้อง สมมติ", email="kla@lampang.example"),
        staff_line("นางดี สมมติ", email="kla@lampang.example"),
        staff_line("นางบุญ สมมติ", email="boon@lampang.example"),
        known=known,
        answers={"person:0": "other"},
    )

    assert (found.notes[0].reason, found.notes[0].text) == (StaffImportReason.KNOWN_EMAIL, "นายกล้า สมมติ")
    assert found.notes[1].reason is StaffImportReason.SHARED_EMAIL
    assert 2 not in found.notes
    assert states(found) == [LineState.NEW, LineState.CHANGED, LineState.NEW], "told, not held up"
