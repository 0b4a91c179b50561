"""What taking a list would do to the register: new, changed, gone and doubtful, line by line; nothing is written."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections import Counter
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum

from workflows.imports.readers.findings import Code
from workflows.organization.geography import province_of
from workflows.organization.roles import split_group
from workflows.organization.staff_import.missing_staff import find_leaving, find_missing, settle_missing
from workflows.organization.staff_import.names import NameKey, name_key
from workflows.organization.staff_import.office_matching import NEW, NewOffice, Places, find_places
from workflows.organization.staff_import.people_matching import People, Someone, differs, find_people
from workflows.organization.staff_import.planners import PlannerFinder, Planners
from workflows.organization.staff_import.proposed_term import Change, Term, Terms
from workflows.organization.staff_import.questions import NOBODY, Asked, Question
from workflows.organization.staff_import.reader import StaffLine, StaffList
from workflows.organization.staff_import.reasons import Reason, Why
from workflows.organization.staff_import.register_snapshot import KnownTerm, Register
from workflows.organization.staff_import.rejected_rows import is_returned
from workflows.organization.staff_import.secretary import ask_for_secretary
from workflows.organization.staff_import.term_dates import find_terms
from workflows.organization.structure.office_names import province_named

MayStaff = Callable[[str], bool]
"""Tells whether who imports may say who holds a position."""


class State(StrEnum):
    """What becomes of a line."""

    NEW = "new"  # of somebody whom the register does not have
    CHANGED = "changed"  # of somebody known: another position, day, job, name or address
    KNOWN = "known"  # the register says the same
    SKIPPED = "skipped"  # of somebody without planning duties, who is not imported
    BACK = "back"  # it is not taken and comes back with its reason


@dataclass(frozen=True, slots=True)
class Choice:
    """What somebody has said about a list so far."""

    answers: Mapping[str, str] = field(default_factory=dict)
    left_out: Collection[int] = ()
    """Lines that are not to be taken, counted from 0."""
    ending: Collection[int] = ()
    """Holdings that the list no longer names, and that are to end."""


@dataclass(slots=True)
class Proposal:
    """What taking the list would do."""

    lines: Sequence[StaffLine]
    states: Mapping[int, State]
    whys: Mapping[int, Why]
    """Why a line comes back."""
    notes: Mapping[int, Why]
    """What is worth knowing about a line that is taken."""
    terms: Sequence[Term]
    people: Sequence[Someone]
    offices: Sequence[NewOffice]
    ended: Mapping[int, dt.datetime]
    """Holdings that end because somebody follows."""
    followed: Sequence[KnownTerm]
    """The same holdings, as the register has them."""
    gone: Sequence[KnownTerm]
    ending: Collection[int]
    """Of those that are gone, the ones that are to end."""
    may_leave: Collection[str]
    """People who leave the service when all that is gone of them ends: of a whole list, who holds nothing else."""
    questions: Sequence[Question]
    names: Mapping[str, str]
    """Of all offices, those that are to be made too, by code or mark."""
    known: Mapping[str, str]
    """Names of whom the register has, by id."""
    posts: Mapping[str, str]
    """A position that each of them holds today."""
    elsewhere: str | None
    """The other province that the list seems to be about: most offices name it, or most people work there."""
    skipped: Mapping[int, str]
    """Lines without planning duties, with the position that the importer can give each of them."""
    secretary: Question | None
    """Who the committee's secretary is, if nobody would be; without options if the importer may not appoint one."""

    @property
    def vacancies(self) -> Sequence[Question]:
        """The questions about positions that nobody would hold: not answered, or answered with nobody."""
        asked = [*(one for one in self.questions if one.asked is Asked.PLANNER), self.secretary]
        return [one for one in asked if one and one.answer in {"", NOBODY}]

    @property
    def appointed(self) -> Sequence[Term]:
        """The appointments that an answer makes and no line names."""
        return [term for term in self.terms if not term.lines]

    @property
    def counts(self) -> Mapping[State, int]:
        """How many lines there are of each state."""
        return Counter(self.states.values())

    @property
    def arrivals(self) -> Mapping[str, dt.datetime]:
        """From when on people are in another position than before: up to then they stay in what is gone."""
        return {
            term.who.person.id: term.start for term in self.terms if term.who.person and term.start and not term.known
        }

    @property
    def leaving(self) -> Collection[str]:
        """Who leaves the service by what is to end."""
        staying = {one.person for one in self.gone if one.id not in self.ending}
        return frozenset(self.may_leave) - staying

    @property
    def does_anything(self) -> bool:
        """Whether taking it would change the register."""
        return bool(self.ending or self.appointed or {State.NEW, State.CHANGED} & {*self.states.values()})

    @property
    def mark(self) -> str:
        """A mark of all that would be done: another one means that it is no longer what somebody has looked at."""
        said = [
            (term.position, term.who.person and term.who.person.id, term.who.name, term.who.email,
             sorted(term.who.keeps), term.start, term.end, term.title,
             [str(change) for change in term.changes], term.known and term.known.id)
            for term in self.terms
        ]  # fmt: skip
        offices = [(office.mark, str(office.kind), office.name) for office in self.offices]
        return hashlib.sha256(
            repr((said, offices, sorted(self.ended.items()), sorted(self.ending), sorted(self.leaving))).encode()
        ).hexdigest()


def propose(read: StaffList, register: Register, choice: Choice, *, may: MayStaff) -> Proposal:
    """Compare a list with the register, by what somebody has answered and left out."""
    lines = read.lines
    unusable = _unusable(read)
    places = find_places(lines, register, choice.answers)
    positions = {number: place for number, place in places.of_line.items() if lines[number].name}
    people = find_people(lines, positions, register, choice.answers, slips=_slips(read))
    usable = {
        number: position
        for number, position in positions.items()
        if number not in people.wrong and number not in unusable and number not in choice.left_out
    }
    barred = {position for position in set(usable.values()) if not may(_there(position, register.province))}
    allowed = {number for number, position in usable.items() if position not in barred}
    planners = PlannerFinder(lines, places, people, register, choice.answers).find(allowed, choice.ending)
    granted = {number: position for number, position in usable.items() if number not in planners.skipped}
    terms = find_terms(lines, people.found, granted, register, choice.answers)
    whys = {
        **{number: Why(Reason.LEFT_OUT) for number in choice.left_out},
        **planners.wrong, **terms.wrong, **people.wrong, **places.wrong, **unusable,
        **{number: Why(Reason.NOT_YOURS, "position", usable[number]) for number in usable if usable[number] in barred},
    }  # fmt: skip
    for term in terms.found:
        if term.gives_up and not may(term.gives_up.position):
            whys.update(dict.fromkeys(term.lines, Why(Reason.NOT_YOURS, "position", term.gives_up.position)))
    taken = [term for term in terms.found if term.lines[0] not in whys]
    missing = find_missing(lines, places, people, terms, register, barred=barred)
    gone, is_whole = settle_missing(missing, choice.answers, is_part=is_returned(lines))
    states = dict.fromkeys(range(len(lines)), State.BACK)
    states.update(dict.fromkeys(planners.skipped.keys() - whys.keys(), State.SKIPPED))
    for term in taken:
        states.update(dict.fromkeys(term.lines, _state(term)))
    used = {split_group(term.position)[1] for term in taken}
    ending = {one.id for one in gone if one.id in choice.ending}
    secretary, appointed = ask_for_secretary(taken, register, choice.answers, ending={*ending, *terms.ended})
    if secretary and not may(secretary.words):
        secretary = replace(secretary, options=(), answer="")
    elif appointed:
        taken.append(appointed)
    return Proposal(
        lines=lines,
        states=states,
        whys=whys,
        notes={number: why for number, why in people.notes.items() if number in granted and number not in whys},
        terms=taken,
        people=[*{id(term.who): term.who for term in taken}.values()],
        offices=[office for mark, office in places.new.items() if mark in used],
        ended=terms.ended,
        followed=[term for term in register.terms if term.id in terms.ended],
        gone=gone,
        ending=ending,
        may_leave=find_leaving(gone, people, register, choice.answers),
        questions=_asked(places, people, planners, terms, is_whole),
        names={office.code: office.name for office in register.offices.values()}
        | {mark: office.name for mark, office in places.new.items()},
        known={person.id: person.name for person in register.people.values()},
        posts={term.person: term.position for term in register.terms if term.end is None or term.end > register.now},
        elsewhere=_elsewhere(lines, people, register),
        skipped=planners.skipped,
        secretary=secretary,
    )


def _unusable(read: StaffList) -> dict[int, Why]:
    """Return the lines of which a cell cannot be read, or that name nobody."""
    numbers = {line.at: number for number, line in enumerate(read.lines)}
    found = {number: Why(Reason.NO_NAME, "name") for number, line in enumerate(read.lines) if not line.name}
    for finding in read.findings:
        if finding.code is Code.UNREADABLE and finding.at in numbers:
            found[numbers[finding.at]] = Why(Reason.UNREADABLE, finding.field or "", finding.text)
    return found


def _slips(read: StaffList) -> dict[int, int]:
    """Return lines that name the person of an earlier one with a slip of the pen, by the earlier line."""
    numbers = {line.at: number for number, line in enumerate(read.lines)}
    same = [finding for finding in read.findings if finding.code is Code.DUPLICATE]
    pairs = [(numbers[one.other], numbers[one.at]) for one in same if one.at in numbers and one.other in numbers]
    return {again: first for again, first in pairs if _name(read, again) != _name(read, first)}


def _name(read: StaffList, number: int) -> NameKey:
    return name_key(read.lines[number].name)


def _there(position: str, province: str) -> str:
    """Return a position as the policy knows it: an office that is to be made lies in the province."""
    role, office = split_group(position)
    return f"{role}@{province}-{NEW}" if office.startswith(NEW) else position


def _state(term: Term) -> State:
    if term.who.person is None:
        return State.NEW
    return State.CHANGED if term.changes or any(differs(term.who)) else State.KNOWN


def _elsewhere(lines: Sequence[StaffLine], people: People, register: Register) -> str | None:
    """Return the province that a list seems to be about, where it is another one."""
    named = province_named(line.unit for line in lines if line.unit)
    if named not in {None, register.province}:
        return named
    homes: Counter[str] = Counter()
    for one in people.found:
        terms = register.of_person.get(one.person.id, ()) if one.person else ()
        present = {
            province_of(split_group(term.position)[1]) for term in terms if term.end is None or term.end > register.now
        }
        homes.update(home for home in present if home and register.province not in present)
    home, count = next(iter(homes.most_common(1)), ("", 0))
    return home if 2 * count > len(people.found) else None


def _asked(
    places: Places, people: People, planners: Planners, terms: Terms, is_whole: Question | None
) -> list[Question]:
    """Return all questions, the open ones first."""
    found = [
        *places.questions,
        *people.questions,
        *planners.questions,
        *terms.questions,
        *([is_whole] if is_whole else ()),
    ]
    return sorted(found, key=lambda asked: (bool(asked.answer), [*Asked].index(asked.asked)))


__all__ = ["Change", "Choice", "Proposal", "State", "propose"]
