"""Who holds a position that a list speaks of, and is not in it: called gone only where the list is the whole one."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from workflows.organization.roles import IN_PROVINCES, split_group
from workflows.organization.staff_import.names import name_key
from workflows.organization.staff_import.office_matching import Places
from workflows.organization.staff_import.people_matching import People
from workflows.organization.staff_import.proposed_term import Terms
from workflows.organization.staff_import.questions import Asked, Question
from workflows.organization.staff_import.reader import StaffLine
from workflows.organization.staff_import.register_snapshot import KnownTerm, Register

WHOLE: Final = "whole"
PART: Final = "part"


@dataclass(frozen=True, slots=True)
class Missing:
    """Somebody whom the list does not name in a position."""

    term: KnownTerm
    has_moved: bool
    """The list names them at another office."""
    is_alone: bool
    """Most of those who hold the position are in the list."""


def find_missing(
    lines: Sequence[StaffLine], places: Places, people: People, terms: Terms, register: Register, *,
    barred: Collection[str],
) -> Sequence[Missing]:  # fmt: skip
    """Return who holds a position that the list speaks of, and is not in it; or was in an office and is in another now.

    Of lines that wait for an answer nobody knows yet whom they are about. Those whose time ends by the list, the
    positions that who imports may not fill (`barred`), and whoever has not begun yet are left out: a list of those who
    are there says nothing of who is to come.
    """
    listed = {(one.person.id, places.of_line[number]) for one in people.found if one.person for number in one.lines}
    here = {person for person, _position in listed}
    maybe = {
        option.removeprefix("person:") for asked in people.questions if not asked.answer for option in asked.options
    }
    unplaced = {name_key(line.name) for number, line in enumerate(lines) if number not in places.of_line}
    spoken_of = set(places.of_line.values()) - {one.words for one in terms.questions if one.asked is Asked.HOLDER}
    there = [term for term in register.terms if term.start <= register.now and term.goes_on(register.now)]
    holders = Counter(position for _person, position in {(term.person, term.position) for term in there})
    named = Counter(position for _person, position in listed & {(term.person, term.position) for term in there})
    found = []
    for term in there:
        person = register.people.get(term.person)
        office = register.offices.get(split_group(term.position)[1])
        if person is None or office is None or (person.id, term.position) in listed:
            continue
        if person.id in maybe or person.key in unplaced or term.position in barred:
            continue
        if term.id in terms.ended or term.id in terms.settled:
            continue
        moved = person.id in here and office.kind in IN_PROVINCES
        if moved or term.position in spoken_of:
            found.append(Missing(term, moved, 2 * named[term.position] >= holders[term.position]))
    return found


def find_leaving(
    gone: Sequence[KnownTerm], people: People, register: Register, answers: Mapping[str, str]
) -> frozenset[str]:
    """Return who would leave the service: of a list of the whole staff, who is not in it and holds nothing else.

    It is the whole staff where somebody has said so, or where most people of the province are in it.
    """
    listed = {one.person.id for one in people.found if one.person}
    offices = {office.code for office in register.offices.values() if office.code.startswith(register.province)}
    going_on = [term for term in register.terms if term.goes_on(register.now)]
    staff = {term.person for term in going_on if split_group(term.position)[1] in offices}
    if answers.get(WHOLE) != WHOLE and 2 * len(staff & listed) < len(staff):
        return frozenset()
    ids = {one.id for one in gone}
    staying = listed | {term.person for term in going_on if term.id not in ids}
    return frozenset(one.person for one in gone) - staying


def settle_missing(
    missing: Sequence[Missing], answers: Mapping[str, str], *, is_part: bool
) -> tuple[Sequence[KnownTerm], Question | None]:
    """Return who is called gone, and the question whether the list is the whole one.

    A list that names few of those who are there says nothing of the others: that is asked before anybody is called
    gone. `is_part` tells that it is known to be a part.
    """
    moved = [one.term for one in missing if one.has_moved]
    others = [one for one in missing if not one.has_moved]
    if is_part or not others:
        return moved, None
    answer = answers.get(WHOLE, "")
    if answer not in {WHOLE, PART} and all(one.is_alone for one in others):
        return [one.term for one in missing], None
    held_by = list(dict.fromkeys(one.term.person for one in others))
    asked = Question(WHOLE, Asked.WHOLE, "", (), [WHOLE, PART], answer, held_by)
    if answer == WHOLE:
        return [one.term for one in missing], asked
    sure = [one.term for one in missing if one.has_moved or (one.is_alone and answer != PART)]
    return sure, asked
