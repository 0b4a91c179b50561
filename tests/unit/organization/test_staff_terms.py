"""From when until when a list of staff has somebody in a position, and who is gone."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

import pytest

from tests.support.organization.staff_lists import (
    AGRICULTURE,
    ANALYST,
    GOVERNOR,
    HEAD,
    NOW,
    OCTOBER,
    STRATEGY,
    asked,
    holds,
    line,
    proposed,
    register,
    states,
)
from workflows.organization.staff_import.preview import State
from workflows.organization.staff_import.proposed_term import Change
from workflows.organization.staff_import.questions import Asked
from workflows.organization.staff_import.reasons import Reason
from workflows.organization.staff_import.register_snapshot import KnownPerson


def test_a_last_day_that_somebody_has_said_stays_unless_the_list_is_chosen():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [holds(1, "p1", end=OCTOBER, was_ended=True)])
    later, earlier = (line("นายก้อง สมมติ", end=dt.date(year, 3, 31)) for year in (2028, 2027))

    for listed_day, change in ((later, Change.GOES_ON), (earlier, Change.ENDS)):
        found = proposed(listed_day, known=known)
        (question,) = found.questions
        chosen = proposed(listed_day, known=known, answers={question.key: question.options[1]})

        assert (states(found), question.answer) == ([State.KNOWN], "keep:2027-09-30")
        assert chosen.terms[0].changes == (change,)


def test_two_governors_are_asked_about_once():
    two = [line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัดลำปาง"), line("นายกล้า สมมติ", "ผู้ว่าราชการจังหวัดลำปาง", "จังหวัด")]

    found = proposed(*two)
    question = asked(found, Asked.HOLDER)
    second = proposed(*two, answers={question.key: "line:1"})

    assert (question.lines, question.options) == ([0, 1], ["line:0", "line:1", "leave"])
    assert states(found) == [State.BACK] * 2
    assert (states(second), second.whys[0].reason) == ([State.BACK, State.NEW], Reason.ALONE)


def test_a_successor_from_october_takes_over_when_somebody_says_so():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [holds(1, "p1", GOVERNOR, title="")])
    comes = line("นายกล้า สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด", start=dt.date(2027, 10, 1))

    question = asked(proposed(comes, known=known), Asked.HOLDER)
    found = proposed(comes, known=known, answers={question.key: "in_turn"})

    assert found.ended == {1: OCTOBER}
    assert (found.terms[0].start, found.terms[0].follows.id) == (OCTOBER, 1)
    assert not found.gone


def test_a_list_that_names_both_needs_no_question():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [holds(1, "p1", GOVERNOR, title="ผู้ว่าราชการจังหวัด")])

    found = proposed(
        line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด", end=dt.date(2027, 9, 30)),
        line("นายกล้า สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด", start=dt.date(2027, 10, 1)),
        known=known,
    )

    assert not found.questions
    assert [term.changes for term in found.terms] == [(Change.ENDS,), (Change.NEW,)]


def test_who_is_chosen_takes_over_from_whoever_is_there_also_when_the_list_names_both():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [holds(1, "p1", GOVERNOR, title="")])
    two = [line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด"), line("นายกล้า สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด")]

    question = asked(proposed(*two, known=known), Asked.HOLDER)
    found = proposed(*two, known=known, answers={question.key: "line:1"})

    assert found.ended == {1: NOW.replace(hour=0)}  # positions begin with a day
    assert states(found) == [State.BACK, State.NEW]


def test_a_known_successor_is_not_undone_by_a_list_without_last_days():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ"), KnownPerson("p2", "นายกล้า สมมติ")],
        [holds(1, "p1", GOVERNOR, end=OCTOBER, title=""), holds(2, "p2", GOVERNOR, start=OCTOBER, title="")],
    )

    found = proposed(line("นายก้อง สมมติ", None, "จังหวัด"), known=known)
    governor = proposed(line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัดลำปาง", "จังหวัด"), known=known)

    assert asked(found, Asked.ROLE)  # the line does not say what he is
    assert not governor.questions
    assert governor.terms[0].changes == (Change.TITLE,)


def test_a_line_speaks_of_the_holding_of_its_own_period():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ")],
        [
            holds(1, "p1", STRATEGY, end=OCTOBER, title=ANALYST, was_ended=True),
            holds(2, "p1", STRATEGY, start=OCTOBER, title=HEAD),
        ],
    )

    today = proposed(line("นายก้อง สมมติ", ANALYST, "กลุ่มงานยุทธศาสตร์ฯ"), known=known)
    to_come = line("นายก้อง สมมติ", f"{HEAD}และข้อมูล", "กลุ่มงานยุทธศาสตร์ฯ", start=dt.date(2027, 10, 1))
    later = proposed(to_come, known=known)

    assert (states(today), today.questions, today.gone) == ([State.KNOWN], [], [])
    assert [(term.known.id, term.changes) for term in later.terms] == [(2, (Change.TITLE,))]


def test_who_is_to_come_from_elsewhere_is_there_before_only_up_to_that_day():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [holds(2, "p1", STRATEGY, start=OCTOBER, title=HEAD)])

    (term,) = proposed(line("นายก้อง สมมติ", ANALYST, "กลุ่มงานยุทธศาสตร์ฯ"), known=known).terms

    assert (term.changes, term.end, term.title) == ((Change.NEW,), OCTOBER, ANALYST)


def test_a_job_that_is_to_come_does_not_change_the_present_one():
    known = register([KnownPerson("p1", "นายก้อง สมมติ")], [holds(1, "p1", STRATEGY, title=ANALYST)])
    unit, to_come = "กลุ่มงานยุทธศาสตร์ฯ", {"start": dt.date(2027, 10, 1)}

    (alone,) = proposed(line("นายก้อง สมมติ", HEAD, unit, **to_come), known=known).terms
    both = proposed(line("นายก้อง สมมติ", ANALYST, unit), line("นายก้อง สมมติ", HEAD, unit, **to_come), known=known)

    assert (alone.changes, alone.start, alone.gives_up.id) == ((Change.NEW,), OCTOBER, 1)
    assert [(term.title, term.changes, term.end) for term in both.terms] == [
        (ANALYST, (Change.ENDS,), OCTOBER),
        (HEAD, (Change.NEW,), None),
    ]


def test_whom_the_list_no_longer_names_is_told_and_ended_only_when_chosen():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ"), KnownPerson("p2", "นางบุญ สมมติ")], [holds(1, "p1"), holds(2, "p2")]
    )

    found = proposed(line("นายก้อง สมมติ"), known=known)
    chosen = proposed(line("นายก้อง สมมติ"), known=known, ending={2, 99})

    assert ([term.id for term in found.gone], found.does_anything) == ([2], False)
    assert (chosen.ending, chosen.does_anything) == ({2}, True)


def test_who_leaves_the_service_by_a_list_is_in_none_of_its_lines_and_holds_nothing_else():
    people = [KnownPerson(f"p{each}", f"นายที่{each} สมมติ") for each in range(5)]
    known = register(
        people, [*(holds(each, f"p{each}") for each in range(5)), holds(5, "p4", "province_strategy@TH-51")]
    )
    lines = [line(f"นายที่{each} สมมติ") for each in (0, 1)]

    whole = proposed(*lines, line("นายที่2 สมมติ"), known=known, ending={3, 4})
    few = proposed(*lines, known=known, ending={2, 3, 4})

    assert ([term.id for term in whole.gone], whole.leaving) == ([3, 4], {"p3"})  # p4 is in another province, too
    assert few.leaving == set()
    assert proposed(*lines, known=known, ending={2, 4}, answers={"whole": "whole"}).leaving == {"p2"}


def test_who_has_not_begun_is_never_called_gone_nor_called_off():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ"), KnownPerson("p2", "นายใหม่ สมมติ"), KnownPerson("p3", "นางบุญ สมมติ")],
        [holds(1, "p1", GOVERNOR, end=OCTOBER), holds(2, "p2", GOVERNOR, start=OCTOBER), holds(3, "p3", start=OCTOBER)],
    )
    staff = [line("นายก้อง สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด"), line("นายกล้า สมมติ")]
    other = line("นายอื่น สมมติ", "ผู้ว่าราชการจังหวัด", "จังหวัด", start=dt.date(2026, 12, 1))

    found = proposed(*staff, known=known, answers={"whole": "whole"})
    chosen = proposed(other, known=known, answers={f"holder:{GOVERNOR}": "line:0"})

    assert not found.gone
    assert ({*chosen.ended}, chosen.terms[0].end) == ({1}, OCTOBER)


def test_a_list_of_a_few_says_nothing_of_the_others_unless_it_is_the_whole_one():
    colleagues = [KnownPerson(f"p{each}", f"นายที่{each} สมมติ") for each in range(10)]
    known = register(colleagues, [holds(each, f"p{each}") for each in range(10)])
    few = [line("นายที่0 สมมติ"), line("นายใหม่ สมมติ")]
    returned = [replace(one, cells={"ชื่อ": one.name, "เหตุที่ยังไม่ได้นำเข้า": "-"}) for one in few]

    found = proposed(*few, known=known)
    whole, part = (proposed(*few, known=known, answers={"whole": answer}) for answer in ("whole", "part"))
    own_workbook = proposed(*returned, known=known, answers={"whole": "whole"})

    assert (found.gone, len(asked(found, Asked.WHOLE).held_by)) == ([], 9)
    assert states(found) == [State.KNOWN, State.NEW]  # nothing waits for the answer
    assert ([term.id for term in whole.gone], part.gone) == ([*range(1, 10)], [])
    assert (own_workbook.gone, own_workbook.questions) == ([], [])


@pytest.mark.parametrize("since", [None, dt.date(2024, 10, 1)])
def test_who_was_moved_by_hand_stays_there_until_somebody_chooses_the_list(since):
    moved = NOW - dt.timedelta(days=3)
    fishery = "agency@TH-52-A2"
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ")],
        [holds(1, "p1", end=moved, was_ended=True), holds(2, "p1", fishery, start=moved, title="นักวิชาการประมง")],
    )
    old = line("นายก้อง สมมติ", start=since)

    found = proposed(old, known=known)
    (question,) = found.questions
    chosen = proposed(old, known=known, answers={question.key: question.options[1]})

    assert (question.asked, question.answer) == (Asked.SPELLING, f"keep:place:{fishery}")
    assert (states(found), found.terms[0].position) == ([State.KNOWN], fishery)
    assert (found.gone, found.does_anything) == ([], False)
    (term,) = chosen.terms
    assert (term.position, term.gives_up.id, term.written_from(NOW), chosen.gone) == (AGRICULTURE, 2, NOW, [])
    assert proposed(line("นายก้อง สมมติ", start=NOW.date()), known=known).terms[0].changes == (Change.NEW,)


def test_whose_time_somebody_has_ended_comes_back_only_when_somebody_says_so():
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ")], [holds(1, "p1", end=NOW - dt.timedelta(days=3), was_ended=True)]
    )

    found = proposed(line("นายก้อง สมมติ"), known=known)
    again = proposed(line("นายก้อง สมมติ"), known=known, answers={asked(found, Asked.RETURN).key: "again"})

    assert states(found) == [State.BACK]
    assert again.terms[0].changes == (Change.GOES_ON,)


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
    said = line("นายก้อง สมมติ", cells={"หมายเหตุ": remark})

    found = proposed(said)

    assert (states(found), found.terms[0].end) == ([State.NEW], None)
    assert [one.options[0] for one in found.questions] == ([f"until:{last}"] if last else [])
    for question in found.questions:
        chosen = proposed(said, answers={question.key: question.options[0]}).terms[0].end
        assert chosen == dt.datetime.combine(last + dt.timedelta(days=1), dt.time(), NOW.tzinfo)
