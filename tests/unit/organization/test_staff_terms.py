"""A staff import determines the start and end of each appointment, and who has left."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

import pytest

from saanphaen.workflows.organization.staff_import.preview import LineState
from saanphaen.workflows.organization.staff_import.proposed_term import AppointmentChangeKind
from saanphaen.workflows.organization.staff_import.questions import QuestionKind
from saanphaen.workflows.organization.staff_import.reasons import StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownPerson
from tests.support.organization.staff_lists import (
    AGRICULTURE,
    ANALYST,
    GOVERNOR,
    HEAD,
    NOW,
    OCTOBER,
    STRATEGY,
    known_term,
    open_question_of,
    proposed,
    register,
    staff_line,
    states,
)


def test_a_last_day_that_somebody_has_said_stays_unless_the_list_is_chosen():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [known_term(1, "p1", end=OCTOBER, was_ended=True)])
    later, earlier = (staff_line("นายก้อง สมมติ", end=dt.date(year, 3, 31)) for year in (2028, 2027))

    for listed_day, change in ((later, AppointmentChangeKind.GOES_ON), (earlier, AppointmentChangeKind.ENDS)):
        found = proposed(listed_day, known=known)
        (question,) = found.questions
        chosen = proposed(listed_day, known=known, answers={question.key: question.options[1]})

        assert (states(found), question.answer) == ([LineState.KNOWN], "keep:2027-09-30")
        assert chosen.terms[0].changes == (change,)


def test_two_governors_are_asked_about_once():
    two = [
        staff_line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัดลำปาง"),
        staff_line("นายกล้า สมมติ", "ผู้ว่าราชการจังหวัดลำปาง", "จังหวัด"),
    ]

    found = proposed(*two)
    question = open_question_of(found, QuestionKind.HOLDER)
    second = proposed(*two, answers={question.key: "line:1"})

    assert (question.lines, question.options) == ([0, 1], ["line:0", "line:1", "leave"])
    assert states(found) == [LineState.BACK] * 2
    assert (states(second), second.whys[0].reason) == ([LineState.BACK, LineState.NEW], StaffImportReason.ALONE)


def test_a_successor_from_october_takes_over_when_somebody_says_so():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [known_term(1, "p1", GOVERNOR, title="")])
    comes = staff_line("นายวิบูลย์ สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด", start=dt.date(2027, 10, 1))

    question = open_question_of(proposed(comes, known=known), QuestionKind.HOLDER)
    found = proposed(comes, known=known, answers={question.key: "in_turn"})

    assert found.ended == {1: OCTOBER}
    assert (found.terms[0].start, found.terms[0].follows.id) == (OCTOBER, 1)
    assert not found.gone


def test_a_list_that_names_both_needs_no_question():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [known_term(1, "p1", GOVERNOR, title="ผู้ว่าราชการจังหวัด")])

    found = proposed(
        staff_line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด", end=dt.date(2027, 9, 30)),
        staff_line("นายกล้า สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด", start=dt.date(2027, 10, 1)),
        known=known,
    )

    assert not found.questions
    assert [term.changes for term in found.terms] == [(AppointmentChangeKind.ENDS,), (AppointmentChangeKind.NEW,)]


def test_who_is_chosen_takes_over_from_whoever_is_there_also_when_the_list_names_both():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [known_term(1, "p1", GOVERNOR, title="")])
    two = [staff_line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด"), staff_line("นายกล้า สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด")]

    question = open_question_of(proposed(*two, known=known), QuestionKind.HOLDER)
    found = proposed(*two, known=known, answers={question.key: "line:1"})

    assert found.ended == {1: NOW.replace(hour=0)}  # positions begin with a day
    assert states(found) == [LineState.BACK, LineState.NEW]


def test_a_known_successor_is_not_undone_by_a_list_without_last_days():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ"), KnownPerson("p2", "นายกล้า สมมติ")],
        [known_term(1, "p1", GOVERNOR, end=OCTOBER, title=""), known_term(2, "p2", GOVERNOR, start=OCTOBER, title="")],
    )

    found = proposed(staff_line("นายก้อง สมมติ", None, "จังหวัด"), known=known)
    governor = proposed(staff_line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัดลำปาง", "จังหวัด"), known=known)

    assert open_question_of(found, QuestionKind.ROLE)  # the line does not say what he is
    assert not governor.questions
    assert governor.terms[0].changes == (AppointmentChangeKind.TITLE,)


def test_a_line_speaks_of_the_appointment_of_its_own_period():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ")],
        [
            known_term(1, "p1", STRATEGY, end=OCTOBER, title=ANALYST, was_ended=True),
            known_term(2, "p1", STRATEGY, start=OCTOBER, title=HEAD),
        ],
    )

    today = proposed(staff_line("นายก้อง สมมติ", ANALYST, "กลุ่มงานยุทธศาสตร์ฯ"), known=known)
    to_come = staff_line("นายก้อง สมมติ", f"{HEAD}และข้อมูล", "กลุ่มงานยุทธศาสตร์ฯ", start=dt.date(2027, 10, 1))
    later = proposed(to_come, known=known)

    assert (states(today), today.questions, today.gone) == ([LineState.KNOWN], [], [])
    assert [(term.known.id, term.changes) for term in later.terms] == [(2, (AppointmentChangeKind.TITLE,))]


def test_who_is_to_come_from_elsewhere_is_there_before_only_up_to_that_day():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [known_term(2, "p1", STRATEGY, start=OCTOBER, title=HEAD)])

    (term,) = proposed(staff_line("นายก้อง สมมติ", ANALYST, "กลุ่มงานยุทธศาสตร์ฯ"), known=known).terms

    assert (term.changes, term.end, term.title) == ((AppointmentChangeKind.NEW,), OCTOBER, ANALYST)


def test_a_job_that_is_to_come_does_not_change_the_present_one():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [known_term(1, "p1", STRATEGY, title=ANALYST)])
    unit, to_come = "กลุ่มงานยุทธศาสตร์ฯ", {"start": dt.date(2027, 10, 1)}

    (alone,) = proposed(staff_line("นายก้อง สมมติ", HEAD, unit, **to_come), known=known).terms
    both = proposed(
        staff_line("นายก้อง สมมติ", ANALYST, unit), staff_line("นายก้อง สมมติ", HEAD, unit, **to_come), known=known
    )

    assert (alone.changes, alone.start, alone.gives_up.id) == ((AppointmentChangeKind.NEW,), OCTOBER, 1)
    assert [(term.title, term.changes, term.end) for term in both.terms] == [
        (ANALYST, (AppointmentChangeKind.ENDS,), OCTOBER),
        (HEAD, (AppointmentChangeKind.NEW,), None),
    ]


def test_whom_the_list_no_longer_names_is_told_and_ended_only_when_chosen():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ"), KnownPerson("p2", "นางบุญ สมมติ")], [known_term(1, "p1"), known_term(2, "p2")]
    )

    found = proposed(staff_line("นายก้อง สมมติ"), known=known)
    chosen = proposed(staff_line("นายก้อง สมมติ"), known=known, ending={2, 99})

    assert ([term.id for term in found.gone], found.has_changes) == ([2], False)
    assert (chosen.ending, chosen.has_changes) == ({2}, True)


def test_who_leaves_the_service_by_a_list_is_in_none_of_its_lines_and_holds_nothing_else():
    people = [KnownPerson(f"p{each}", f"นายที่{each} สมมติ") for each in range(5)]
    known = register(
        people, [*(known_term(each, f"p{each}") for each in range(5)), known_term(5, "p4", "province_strategy@TH-51")]
    )
    lines = [staff_line(f"นายที่{each} สมมติ") for each in (0, 1)]

    whole = proposed(*lines, staff_line("นายที่2 สมมติ"), known=known, ending={3, 4})
    few = proposed(*lines, known=known, ending={2, 3, 4})

    assert ([term.id for term in whole.gone], whole.leaving) == ([3, 4], {"p3"})  # p4 is in another province, too
    assert few.leaving == set()
    assert proposed(*lines, known=known, ending={2, 4}, answers={"whole": "whole"}).leaving == {"p2"}


def test_who_has_not_begun_is_never_called_gone_nor_called_off():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ"), KnownPerson("p2", "นายใหม่ สมมติ"), KnownPerson("p3", "นางบุญ สมมติ")],
        [
            known_term(1, "p1", GOVERNOR, end=OCTOBER),
            known_term(2, "p2", GOVERNOR, start=OCTOBER),
            known_term(3, "p3", start=OCTOBER),
        ],
    )
    staff = [staff_line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด"), staff_line("นายกล้า สมมติ")]
    other = staff_line("นายอื่น สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด", start=dt.date(2026, 12, 1))

    found = proposed(*staff, known=known, answers={"whole": "whole"})
    chosen = proposed(other, known=known, answers={f"holder:{GOVERNOR}": "line:0"})

    assert not found.gone
    assert ({*chosen.ended}, chosen.terms[0].end) == ({1}, OCTOBER)


def test_a_list_of_a_few_says_nothing_of_the_others_unless_it_is_the_whole_one():
    colleagues = [KnownPerson(f"p{each}", f"นายที่{each} สมมติ") for each in range(10)]
    known = register(colleagues, [known_term(each, f"p{each}") for each in range(10)])
    few = [staff_line("นายที่0 สมมติ"), staff_line("นายใหม่ มาถึง", start=None)]
    returned = [replace(one, cells={"ชื่อ": one.name, "เหตุที่ยังไม่ได้นำเข้า": "-"}) for one in few]

    found = proposed(*few, known=known)
    whole, part = (proposed(*few, known=known, answers={"whole": answer}) for answer in ("whole", "part"))
    own_workbook = proposed(*returned, known=known, answers={"whole": "whole"})

    assert (found.gone, len(open_question_of(found, QuestionKind.WHOLE).held_by)) == ([], 9)
    assert states(found) == [LineState.KNOWN, LineState.NEW]  # nothing waits for the answer
    assert ([term.id for term in whole.gone], part.gone) == ([*range(1, 10)], [])
    assert (own_workbook.gone, own_workbook.questions) == ([], [])


@pytest.mark.parametrize("since", [None, dt.date(2024, 10, 1)])
def test_who_was_moved_by_hand_stays_there_until_somebody_chooses_the_list(since):
    moved = NOW - dt.timedelta(days=3)
    fishery = "agency@TH-52-A2"
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ")],
        [
            known_term(1, "p1", end=moved, was_ended=True),
            known_term(2, "p1", fishery, start=moved, title="นักวิชาการประมง"),
        ],
    )
    old = staff_line("นายก้อง สมมติ", start=since)

    found = proposed(old, known=known)
    (question,) = found.questions
    chosen = proposed(old, known=known, answers={question.key: question.options[1]})

    assert (question.asked, question.answer) == (QuestionKind.SPELLING, f"keep:place:{fishery}")
    assert (states(found), found.terms[0].position) == ([LineState.KNOWN], fishery)
    assert (found.gone, found.has_changes) == ([], False)
    (term,) = chosen.terms
    assert (term.position, term.gives_up.id, term.new_appointment_start(NOW), chosen.gone) == (AGRICULTURE, 2, NOW, [])
    assert proposed(staff_line("นายก้อง สมมติ", start=NOW.date()), known=known).terms[0].changes == (
        AppointmentChangeKind.NEW,
    )


def test_whose_time_somebody_has_ended_comes_back_only_when_somebody_says_so():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ")], [known_term(1, "p1", end=NOW - dt.timedelta(days=3), was_ended=True)]
    )

    found = proposed(staff_line("นายก้อง สมมติ"), known=known)
    again = proposed(
        staff_line("นายก้อง สมมติ"), known=known, answers={open_question_of(found, QuestionKind.RETURN).key: "again"}
    )

    assert states(found) == [LineState.BACK]
    assert again.terms[0].changes == (AppointmentChangeKind.GOES_ON,)


@pytest.mark.parametrize(
    ("remark", "last"),
    [
        ("เกษียณ 30 ก.ย. 70", dt.date(2027, 9, 30)),
        ("เกษียณอายุราชการ ๑ ตุลาคม ๒๕๗๐", dt.date(2027, 9, 30)),
        ("ย้ายไป จ.ลำพูน 1 ม.ค. 2570", dt.date(2026, 12, 31)),
        ("ลาออก 15/1/2570", dt.date(2027, 1, 15)),
        ("ย้ายปีหน้า", None),
        ("ย้ายมาจาก จ.ลำพูน 1 ก.พ. 2570", None),
        ("เริ่มงาน 30 ก.ย. 70", None),
    ],
)
def test_a_day_in_a_remark_ends_a_position_only_when_somebody_says_so(remark, last):
    said = staff_line("นายก้อง สมมติ", cells={"หมายเหตุ": remark})

    found = proposed(said)

    assert (states(found), found.terms[0].end) == ([LineState.NEW], None)
    assert [one.options[0] for one in found.questions] == ([f"until:{last}"] if last else [])
    for question in found.questions:
        chosen = proposed(said, answers={question.key: question.options[0]}).terms[0].end
        assert chosen == dt.datetime.combine(last + dt.timedelta(days=1), dt.time(), NOW.tzinfo)
