"""A staff import's preview classifies rows as new, known or doubtful, and applies the user's answers."""

from __future__ import annotations

import datetime as dt
from itertools import permutations

from hypothesis import given, settings
from hypothesis import strategies as st

from saanphaen.workflows.organization.roles import UnitKind, role_of, split_group
from saanphaen.workflows.organization.staff_import.preview import LineState
from saanphaen.workflows.organization.staff_import.proposed_term import AppointmentChangeKind
from saanphaen.workflows.organization.staff_import.reasons import StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownPerson
from tests.support.organization.staff_lists import (
    GOVERNOR,
    NOW,
    OCTOBER,
    known_term,
    proposed,
    register,
    staff_line,
    states,
)
from tests.support.speedups.sampling import rounds

DAYS = st.sampled_from([None, dt.date(2024, 10, 1), dt.date(2026, 9, 30), dt.date(2027, 9, 30), dt.date(2027, 10, 1)])
LINES = st.builds(
    lambda name, job, unit, email, start, end: staff_line(name, job, unit, email=email, start=start, end=end),
    st.sampled_from(["นายก้อง สมมติ", "นางสาวบุญ สมมติ", "นางบุญ ใจสมมติ", "ก้อง สมมติ", ""]),
    st.sampled_from(["ผู้ว่าราชการจังหวัด", "นักวิชาการเกษตร", "รักษาราชการแทนนายอำเภอ", "เกษตรจังหวัดลำปาง", None]),
    st.sampled_from(["จังหวัดลำปาง", "สนง.เกษตร", "กลุ่มงานยุทธศาสตร์ฯ", "หน่วยเฉพาะกิจ", "อบต.บ้านแลง อ.งาว", "จ.ลำพูน", None]),
    st.sampled_from([None, "kong@lp.example", "boon@lp.example"]),
    DAYS,
    DAYS,
)


def test_people_and_offices_that_nobody_knows_are_new():
    found = proposed(
        staff_line("นายก้อง สมมติ"),
        staff_line("นางบุญ สมมติ", unit="สสจ.ลำปาง"),
        staff_line("นางดี สมมติ", unit="สำนักงานสาธารณสุขจังหวัด"),
    )

    assert states(found) == [LineState.NEW] * 3
    assert [(office.kind, office.name) for office in found.offices] == [(UnitKind.AGENCY, "สำนักงานสาธารณสุขจังหวัดลำปาง")]
    assert len(found.people) == 3


def test_what_the_register_says_already_changes_nothing():
    known = register([KnownPerson("p1", "นาย ก้อง  สมมติ", "Kong@lp.example")], [known_term(1, "p1")])

    found = proposed(staff_line("นายก้อง สมมติ", email="kong@lp.example"), staff_line("ก้อง สมมติ"), known=known)

    assert states(found) == [LineState.KNOWN] * 2
    assert not found.has_changes
    assert not found.gone


def test_what_cannot_be_taken_says_why():
    found = proposed(
        staff_line(""),
        staff_line("นายก้อง สมมติ", unit="สำนักงานเกษตรจังหวัดลำพูน"),
        staff_line("นายก้อง สมมติ", unit=None),
        staff_line("นายก้อง สมมติ", "รักษาราชการแทนผู้ว่าราชการจังหวัด", "จังหวัด"),
        staff_line("นายกล้า สมมติ", end=dt.date(2020, 1, 1)),
        staff_line("นางบุญ สมมติ", start=None, end=dt.date(2020, 1, 1)),
        staff_line("นางดี สมมติ", "รองผู้ว่าราชการจังหวัด", "จังหวัด"),
        staff_line("นายกฤต สมมติ"),
        may=lambda position: not position.startswith("deputy_governor"),
        left_out={7},
    )

    assert [found.whys[number].reason for number in range(8)] == [
        StaffImportReason.NO_NAME,
        StaffImportReason.ELSEWHERE,
        StaffImportReason.NO_OFFICE,
        StaffImportReason.ACTING,
        StaffImportReason.PERIOD,
        StaffImportReason.OVER,
        StaffImportReason.NOT_YOURS,
        StaffImportReason.LEFT_OUT,
    ]


def test_the_mark_tells_whether_it_is_still_what_somebody_has_seen():
    one, other = staff_line("นายก้อง สมมติ"), staff_line("นายกล้า สมมติ")

    assert proposed(one).fingerprint == proposed(one).fingerprint
    assert proposed(one).fingerprint != proposed(one, other).fingerprint
    assert proposed(one, other).fingerprint != proposed(one, other, left_out={1}).fingerprint


def written(found, known):
    """Return when who would hold what after taking a list."""
    ends = {
        **{one.gives_up.id: one.start for one in found.terms if one.gives_up},
        **{one.known.id: one.end for one in found.terms if one.known and AppointmentChangeKind.ENDS in one.changes},
        **found.ended,
    }
    starts = {moved.appointment.id: moved.start for term in found.terms if (moved := term.start_correction)}
    held = [
        (term.position, term.person, starts.get(term.id, term.start), ends.get(term.id, term.end))
        for term in known.terms
    ]
    return held + [
        (term.position, term.who.person.id if term.who.person else term.who, start, term.end)
        for term in found.terms
        if (start := term.new_appointment_start(NOW)) is not None
    ]


@settings(max_examples=rounds(100, 300), deadline=None)
@given(st.lists(LINES, max_size=6), st.data())
def test_every_line_is_taken_or_says_why_whatever_is_answered(lines, data):
    known = register(
        [KnownPerson("p1", "นายก้อง สมมติ", "kong@lp.example"), KnownPerson("p2", "นางสาวบุญ สมมติ")],
        [
            known_term(1, "p1", GOVERNOR, was_ended=True, end=NOW),
            known_term(2, "p2", end=OCTOBER, was_ended=True),
            known_term(3, "p2", GOVERNOR, start=NOW),
            known_term(4, "p2", start=OCTOBER, title="เกษตรจังหวัด"),
            known_term(5, "p1", was_ended=True, end=OCTOBER),
        ],
    )
    answers = {}
    for _round in range(3):
        found = proposed(*lines, known=known, answers=answers)
        taken = {number for term in found.terms for number in term.lines}

        assert {
            number for number, state in found.states.items() if state not in {LineState.BACK, LineState.SKIPPED}
        } == taken
        assert taken.isdisjoint(found.skipped)
        assert taken.isdisjoint(found.whys)
        assert taken | found.whys.keys() | found.skipped.keys() == set(range(len(lines)))
        for (position, who, start, end), other in permutations(written(found, known), 2):
            alone = role_of(split_group(position)[0]).has_single_holder
            if position == other[0] and (alone or who == other[1]) and end != start and other[2] != other[3]:
                assert (end is not None and end <= other[2]) or (other[3] is not None and other[3] <= start)
        answers |= {one.key: data.draw(st.sampled_from(one.options)) for one in found.questions}
