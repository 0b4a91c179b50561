"""A corrected row of a staff list is paired with its person and office, and each changed value applies or is asked."""

import datetime as dt
from dataclasses import replace

import pytest

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.positions.recorded_work import WorkPeriod
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.staff_import.questions import QuestionKind
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownOffice, KnownPerson
from tests.support.organization.staff_lists import (
    ANALYST,
    GOVERNOR,
    NOW,
    SINCE,
    STRATEGY,
    known_term,
    open_question_of,
    proposed,
    register,
    staff_line,
    states,
)

WITTHAYA = KnownPerson("p1", "นายวิทยา สุขสวัสด์")
FISHERIES = "สำนักงานประมงจังหวัด"
EARLIER, LATER = dt.date(2023, 10, 1), dt.date(2027, 3, 1)


def has_worked(known):
    known.work_in = lambda terms: {term.id: WorkPeriod(NOW, NOW) for term in terms}
    return known


@pytest.mark.parametrize("name", ["นายวิทยา สุขสวัสดิ์", "นายธนกร มั่นคง"])
def test_a_new_name_in_the_same_job_since_the_same_day_is_asked_about(name):
    known = register([replace(WITTHAYA, email="old@lp.example")], [known_term(1, "p1")])
    line = staff_line(name, email="new@lp.example")

    (question,) = proposed(line, known=known).open_pairs
    same = proposed(line, known=known, answers={question.key: "person:p1"})

    assert (question.paired_with, question.answer) == ("p1", "")
    assert (states(same), same.people[0].name, same.terms[0].known.id) == (["changed"], name, 1)
    assert not proposed(line, known=known, left_out={0}).open_pairs


def test_a_successor_is_not_asked_about_but_can_be_paired_with_the_unit_s_own_people():
    people = [WITTHAYA, KnownPerson("admin", "นางดูแล ระบบ")]
    nation = KnownOffice("TH", UnitKind.NATION, "ประเทศไทย")
    known = register(people, [known_term(1, "p1"), known_term(2, "admin", "system_admin@TH")], [nation])
    line = staff_line("นายธนกร มั่นคง", start=dt.date(2026, 10, 1))

    assert not proposed(line, known=known).open_pairs
    assert proposed(line, known=known, answers={"person:0": "person:p1"}).people[0].person == WITTHAYA
    assert proposed(line, known=known, answers={"person:0": "person:admin"}).people[0].person is None


def test_confirming_a_respelling_does_not_bring_back_somebody_who_has_left():
    known = register([replace(WITTHAYA, left=NOW)], [known_term(1, "p1", end=NOW, was_ended=True)])

    found = proposed(staff_line("นายวิทยา สุขสวัสดิ์"), known=known, answers={"person:0": "person:p1"})

    assert open_question_of(found, QuestionKind.RETURN)


@pytest.mark.parametrize("start", [EARLIER, LATER])
def test_another_first_day_applies_unless_somebody_has_corrected_it(start):
    line = staff_line(WITTHAYA.name, start=start)
    corrected = replace(WITTHAYA, corrected=frozenset({"valid_from"}))

    found, kept = (proposed(line, known=register([person], [known_term(1, "p1")])) for person in (WITTHAYA, corrected))

    assert (day_of(found.terms[0].start_correction.start), found.questions) == (start, [])
    assert (states(kept), kept.questions[0].conflict) == (["known"], "corrected")


def test_a_first_day_after_recorded_work_waits_for_an_answer():
    known = has_worked(register([WITTHAYA], [known_term(1, "p1")]))
    line = staff_line(WITTHAYA.name, start=LATER)

    question = open_question_of(proposed(line, known=known), QuestionKind.START)
    results = [
        states(proposed(line, known=known, answers={question.key: answer})) for answer in ("", *question.options)
    ]

    assert (question.conflict, question.conflict_day) == ("worked", NOW.date())
    assert results == [["back"], ["known"], ["changed"]]


def test_a_first_day_cannot_cover_the_whole_term_of_another_governor():
    before = known_term(2, "p2", GOVERNOR, start=SINCE - dt.timedelta(days=30), end=SINCE)
    known = register([WITTHAYA, KnownPerson("p2", "นายก้อง ใจดี")], [known_term(1, "p1", GOVERNOR), before])

    found = proposed(staff_line(WITTHAYA.name, "ผู้ว่าราชการจังหวัด", "จังหวัด", start=EARLIER), known=known)

    (question,) = found.questions
    assert (question.conflict, question.held_by, question.options) == ("taken", ["p2"], ["keep:2024-10-01", "leave"])
    assert (found.terms[0].start_correction, found.ended) == (None, {})


def test_a_corrected_office_replaces_the_position_also_in_a_partial_list():
    known = register([replace(WITTHAYA, email="w@lp.example")], [known_term(1, "p1", STRATEGY, title=ANALYST)])
    corrected = staff_line(WITTHAYA.name, ANALYST, FISHERIES, email="w@lp.example")
    transferred = replace(corrected, start=LATER)

    question = open_question_of(proposed(transferred, known=known), QuestionKind.MOVE)
    both = proposed(transferred, known=known, answers={question.key: "both"})

    assert proposed(corrected, known=known).terms[0].gives_up.id == 1
    assert (states(both), both.terms[0].gives_up, both.gone) == (["changed"], None, [])
    assert open_question_of(proposed(corrected, known=has_worked(known)), QuestionKind.MOVE)


def test_an_office_with_the_same_staff_is_asked_about_whatever_its_name():
    known = register([WITTHAYA], [known_term(1, "p1")])
    line = staff_line(WITTHAYA.name, unit="สำนักงานส่งเสริมการเพาะปลูกจังหวัด")

    (question,) = proposed(line, known=known).open_pairs
    renamed = proposed(line, known=known, answers={question.key: "rename:TH-52-A1"})
    still_named = proposed(
        line, staff_line("นางบุญ ใจดี", start=LATER), known=known, answers={question.key: "rename:TH-52-A1"}
    )

    assert (states(renamed), [office.code for office in renamed.renamed_offices]) == (["changed"], ["TH-52-A1"])
    assert (still_named.renamed_offices, len(still_named.open_pairs)) == ([], 1)
