"""Who the people of a list are: the same person is found again, two of one name stay two, doubt is asked about."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from engine import fold
from workflows.organization.roles import split_group
from workflows.organization.staff_import.names import NameKey, name_key
from workflows.organization.staff_import.questions import LEAVE, Asked, Question
from workflows.organization.staff_import.reader import StaffLine
from workflows.organization.staff_import.reasons import Reason, Why
from workflows.organization.staff_import.register_snapshot import KnownPerson, Register
from workflows.organization.staff_import.spellings import ask_spelling, keeps_register

OTHER: Final = "other"
_MAN: Final = "นาย"
_CLOSE: Final = frozenset({_MAN, "นาง", "นางสาว"})
"""Titles that are written without a blank behind them."""


@dataclass(slots=True)
class Someone:
    """A person of the list: several lines may be about one."""

    lines: list[int]
    key: NameKey
    offices: set[str]
    name: str = ""
    """With title, as it will be written."""
    email: str = ""
    person: KnownPerson | None = None
    """Whom the register has; None: somebody new."""
    is_said: bool = False
    """Somebody has said who it is, of those who may be it."""
    keeps: set[str] = field(default_factory=set)
    """What stays as the register has it, although the list says otherwise: name, email."""


@dataclass(slots=True)
class People:
    """Who the lines are about."""

    found: list[Someone] = field(default_factory=list)
    wrong: dict[int, Why] = field(default_factory=dict)
    notes: dict[int, Why] = field(default_factory=dict)
    questions: list[Question] = field(default_factory=list)


def find_people(
    lines: Sequence[StaffLine], positions: Mapping[int, str], register: Register, answers: Mapping[str, str], *,
    slips: Mapping[int, int],
) -> People:  # fmt: skip
    """Return who the lines with a position are about; `slips` name somebody of an earlier line with a slip."""
    people = People(found=_together(lines, positions, slips))
    claimed: set[str] = set()
    for sure in (_by_email, _by_office):
        for one in people.found:
            if one.person is None and (same := sure(one, register, claimed)) is not None:
                one.person = same
                claimed.add(same.id)
    there = _there(register, claimed)
    for one in people.found:
        if one.person is None:
            may_be = {person.id: person for person in _may_be(one, lines, register, there, claimed)}
            _doubt(one, people, may_be, answers)
    people.found = _one_each(people.found)
    for one in people.found:
        _compare_spelling(one, people, answers)
    _tell_shared(people, register)
    return people


def _together(lines: Sequence[StaffLine], positions: Mapping[int, str], slips: Mapping[int, int]) -> list[Someone]:
    """Bring lines together that are about one person: by name and address, else by name and office."""
    found: list[Someone] = []
    known: dict[tuple[str, NameKey], Someone] = {}
    by_email = sorted(positions, key=lambda number: (not lines[number].email, number))
    for number in by_email:
        line, key = lines[number], name_key(lines[slips.get(number, number)].name)
        office, email = split_group(positions[number])[1], line.email or ""
        one = known.get((email, key)) if email else None
        if one is None and (there := known.get((office, key))) is not None and (not email or not there.email):
            one = there
        if one is None:
            one = Someone([], key, set())
            found.append(one)
        one.lines.append(number)
        one.offices.add(office)
        one.email = one.email or email
        if number not in slips:
            one.name = max(one.name, written_name(line), key=len)
        known.setdefault((office, key), one)
        if email:
            known[email, key] = one
    for one in found:
        one.lines.sort()
    return sorted(found, key=lambda one: one.lines[0])


def written_name(line: StaffLine) -> str:
    """Return a name with its title as letters have it: นายก้องภพ ระบบดี, ว่าที่ร้อยตรี คำรณ แก้วใส."""
    if not line.title:
        return line.name
    return f"{line.title}{'' if line.title in _CLOSE or line.title.endswith('.') else ' '}{line.name}"


def _by_email(one: Someone, register: Register, claimed: set[str]) -> KnownPerson | None:
    same = (register.people[person] for person in register.by_email.get(one.email, ()))
    return next((person for person in same if one.key in person.keys and person.id not in claimed), None)


def _by_office(one: Someone, register: Register, claimed: set[str]) -> KnownPerson | None:
    """Return who has the same name at one of the offices, before those who had it there and have left.

    Several lines without an address may be about one person.
    """
    same = (register.people[key] for key in register.by_name.get(one.key, ()))
    for person in sorted(same, key=lambda person: person.left is not None):
        key = person.id
        offices = {split_group(term.position)[1] for term in register.of_person.get(key, ())}
        is_free = key not in claimed or one.email in {"", person.email.casefold()}
        if is_free and not offices.isdisjoint(one.offices):
            return person
    return None


def _there(register: Register, claimed: Collection[str]) -> Mapping[tuple[str, str], Sequence[KnownPerson]]:
    """Return who is at an office today or later and not in the list, by office and given name."""
    found: dict[tuple[str, str], list[KnownPerson]] = defaultdict(list)
    for term in register.terms:
        person = register.people.get(term.person)
        if person is None or person.id in claimed or person.left is not None:
            continue
        if term.end is None or term.end > register.now:
            found[split_group(term.position)[1], person.key.given].append(person)
    return found


def _may_be(
    one: Someone, lines: Sequence[StaffLine], register: Register,
    there: Mapping[tuple[str, str], Sequence[KnownPerson]], claimed: Collection[str],
) -> Iterator[KnownPerson]:  # fmt: skip
    """Yield who somebody may be: has the same address, has moved, come back to another office, or has married."""
    at_address = (person for person in register.by_email.get(one.email, ()) if register.people[person].left is None)
    for person in (*at_address, *register.by_name.get(one.key, ())):
        if person not in claimed:
            yield register.people[person]
    if all(lines[number].title != _MAN for number in one.lines):
        for office in sorted(one.offices):
            yield from (who for who in there.get((office, one.key.given), ()) if not who.name.startswith(_MAN))


def _doubt(one: Someone, people: People, may_be: Mapping[str, KnownPerson], answers: Mapping[str, str]) -> None:
    """Ask whether somebody is one of these."""
    if not may_be:
        return
    key = f"person:{one.lines[0]}"
    options = [*(f"person:{person}" for person in may_be), OTHER, LEAVE]
    answer = answers.get(key, "")
    people.questions.append(Question(key, Asked.PERSON, one.name, tuple(one.lines), options, answer))
    if answer == OTHER:
        one.person = None
    elif answer in options and answer != LEAVE:
        one.person, one.is_said = may_be[answer.removeprefix("person:")], True
    else:
        why = Reason.LEFT_OUT if answer == LEAVE else Reason.OPEN
        people.wrong.update(dict.fromkeys(one.lines, Why(why, "name", one.name)))


def _compare_spelling(one: Someone, people: People, answers: Mapping[str, str]) -> None:
    """Let somebody choose between the register and the list: of names always, else of what was corrected."""
    if one.person is None or not people.wrong.keys().isdisjoint(one.lines):
        return
    for what, both in {"name": (one.person.name, one.name), "email": (one.person.email, one.email)}.items():
        if what in differs(one) and (what == "name" or what in one.person.corrected):
            asked = ask_spelling(one.person, what, tuple(one.lines), both, answers)
            people.questions.append(asked)
            if keeps_register(asked):
                one.keeps.add(what)


def _one_each(found: Sequence[Someone]) -> list[Someone]:
    """Bring those together whom somebody has called the same person of the register."""
    first: dict[str, Someone] = {}
    for one in found:
        same = first.setdefault(one.person.id, one) if one.person else one
        if same is not one:
            same.lines.extend(one.lines)
            same.offices |= one.offices
            same.email = same.email or one.email
    return [one for one in found if one.person is None or first[one.person.id] is one]


def _tell_shared(people: People, register: Register) -> None:
    """Tell of people who share an address, with another one of the list or of the register: mail there reaches both."""
    first: dict[str, Someone] = {}
    listed = {one.person.id for one in people.found if one.person and one.email}
    for one in people.found:
        other = first.setdefault(one.email, one) if one.email else one
        if other is not one:
            why = Why(Reason.SHARED_EMAIL, "email", one.email, other.lines[0])
            people.notes.update(dict.fromkeys(one.lines, why))
        elif one.person is None or "email" in differs(one):
            at_it = (register.people[person] for person in register.by_email.get(one.email, ()) if person not in listed)
            if known := next((person for person in at_it if person.left is None), None):
                why = Why(Reason.KNOWN_EMAIL, "email", known.name)
                people.notes.update(dict.fromkeys(one.lines, why))


def differs(one: Someone) -> Iterable[str]:
    """Return what the list says otherwise about somebody whom the register has: `name`, `email`."""
    if one.person is None:
        return
    if (
        "name" not in one.keeps
        and fold(one.name).replace(" ", "") != fold(one.person.name).replace(" ", "")
        and _says_more(one)
    ):
        yield "name"
    if "email" not in one.keeps and one.email and one.email != one.person.email.casefold():
        yield "email"


def _says_more(one: Someone) -> bool:
    """Tell whether the list's name is another one, not the same without its title."""
    assert one.person is not None
    plain = fold(one.name).replace(" ", "")
    return one.key != one.person.key or plain != f"{one.key.given}{one.key.family}"
