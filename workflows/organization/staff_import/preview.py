"""Previews a staff import without writing anything: which lines are new, changed or unclear, and who is gone.

A staff list is a spreadsheet of the employees of a province, a cluster or the whole country. `propose` matches its
lines to offices, then to people, and then to terms (appointments) in the staff register. Whatever is unclear
becomes a question for the user.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections import Counter
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import cached_property

from saanphaen.workflows.core.names.name_keys import NameKey, name_key
from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine, StaffList
from saanphaen.workflows.organization.positions.corrections import ANONYMISED_NAME_PREFIX
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.staff_import.country_matching import match_country
from saanphaen.workflows.organization.staff_import.missing_staff import find_leaving, find_missing, settle_missing
from saanphaen.workflows.organization.staff_import.moves import MoveFinder, Moves
from saanphaen.workflows.organization.staff_import.office_matching import (
    NEW_OFFICE_PREFIX,
    NewOffice,
    PositionMatches,
    RenamedOffice,
    match_positions,
)
from saanphaen.workflows.organization.staff_import.pairs.people import GonePerson
from saanphaen.workflows.organization.staff_import.people_matching import (
    ListedPerson,
    PeopleMatches,
    differing_fields,
    match_people,
)
from saanphaen.workflows.organization.staff_import.planners import PlannerFinder, Planners
from saanphaen.workflows.organization.staff_import.proposed_term import (
    AppointmentChangeKind,
    ProposedTerm,
    ProposedTerms,
)
from saanphaen.workflows.organization.staff_import.questions import LEAVE_VACANT, QuestionKind, StaffImportQuestion
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm, RegisterSnapshot
from saanphaen.workflows.organization.staff_import.rejected_rows import is_rejected_rows_file
from saanphaen.workflows.organization.staff_import.secretary import ask_for_secretary
from saanphaen.workflows.organization.staff_import.term_dates import find_terms
from saanphaen.workflows.organization.structure.office_names import province_named

MayStaff = Callable[[str], bool]
"""Returns whether the importer may appoint people to a position."""


class LineState(StrEnum):
    """What the import does with a line."""

    NEW = "new"  # The person is not in the register.
    CHANGED = "changed"  # A registered person has another position, date, job title, name or email address.
    KNOWN = "known"  # The register already has the same data.
    SKIPPED = "skipped"  # The person has no planning duties and is not imported.
    BACK = "back"  # The line is rejected and returned with a reason.


@dataclass(frozen=True, slots=True)
class StaffImportChoices:
    """The user's decisions about a list so far."""

    answers: Mapping[str, str] = field(default_factory=dict)
    left_out: Collection[int] = ()
    """The zero-based numbers of the lines to skip."""
    ending: Collection[int] = ()
    """The ids of the appointments that are missing from the list and that the user chose to end."""


@dataclass
class StaffImportProposal:
    """The changes that importing a list would make."""

    lines: Sequence[StaffLine]
    states: Mapping[int, LineState]
    whys: Mapping[int, LineIssue]
    """The reason for each rejected line."""
    notes: Mapping[int, LineIssue]
    """Notes about lines that are imported."""
    terms: Sequence[ProposedTerm]
    people: Sequence[ListedPerson]
    offices: Sequence[NewOffice]
    ended: Mapping[int, dt.datetime]
    """The new end of each appointment that ends because it has a successor."""
    followed: Sequence[KnownTerm]
    """The same appointments, as the register has them."""
    # The appointments whose holders the list omits.
    gone: Sequence[KnownTerm]
    ending: Collection[int]
    """The ids of the missing appointments that the user chose to end."""
    may_leave: Collection[str]
    """People who leave the service if all their missing appointments end.

    They are missing from a complete list and hold no other position.
    """
    questions: Sequence[StaffImportQuestion]
    names: Mapping[str, str]
    """The names of all offices, including new ones, by code or placeholder."""
    known: Mapping[str, str]
    """The names of the people in the register, by id."""
    posts: Mapping[str, str]
    """One unexpired position of each registered person."""
    elsewhere: str | None
    """The other province that the list seems to be about: most offices name it, or most people work there."""
    skipped: Mapping[int, str]
    """Lines without planning duties, with the position that the importer can give each of them."""
    secretary: StaffImportQuestion | None
    """The question who the committee's secretary is, if the post would be vacant.

    It has no options if the importer may not appoint a secretary.
    """
    positions: Mapping[int, str]
    """The position of each line that has one, whether or not the line is imported."""
    renamed_offices: Sequence[RenamedOffice]
    open_pairs: Sequence[StaffImportQuestion]
    """The unanswered questions whether a person or office is a registered one. They block the whole import."""
    unmatched_people: Sequence[ListedPerson]
    gone_people: Mapping[str, GonePerson]
    """The people with whom the user can pair an unmatched one, by id."""
    gone_offices: Sequence[str]
    """The codes of the offices with which the user can pair an unknown one."""
    staff_by_office: Mapping[str, Collection[str]]
    """The ids of the staff at each registered office that a question is about."""

    @property
    def vacancies(self) -> Sequence[StaffImportQuestion]:
        """The questions about positions that nobody would hold: not answered, or answered with nobody."""
        questions = [
            *(question for question in self.questions if question.asked is QuestionKind.PLANNER),
            self.secretary,
        ]
        return [question for question in questions if question and question.answer in {"", LEAVE_VACANT}]

    @cached_property
    def open_question_by_line(self) -> Mapping[int, StaffImportQuestion]:
        """The first unanswered question that each line waits for."""
        unanswered = [question for question in self.questions if not question.answer]
        return {number: question for question in reversed(unanswered) for number in question.lines}

    @cached_property
    def renamed_office_by_line(self) -> Mapping[int, RenamedOffice]:
        """The office that each line gives a new name."""
        return {number: office for office in self.renamed_offices for number in office.lines}

    @property
    def appointed(self) -> Sequence[ProposedTerm]:
        """The appointments that an answer makes and no line names."""
        return [term for term in self.terms if not term.lines]

    @property
    def changed_units(self) -> Sequence[str]:
        """The provinces that get a new office, and the offices that get a new name."""
        return [*(office.province for office in self.offices), *(office.code for office in self.renamed_offices)]

    @property
    def counts(self) -> Mapping[LineState, int]:
        """How many lines there are of each state."""
        return Counter(self.states.values())

    @cached_property
    def start_times_by_person(self) -> Mapping[str, dt.datetime]:
        """When each registered person starts in a new position. They keep their old position until then."""
        return {
            term.who.person.id: term.start for term in self.terms if term.who.person and term.start and not term.known
        }

    @property
    def leaving(self) -> Collection[str]:
        """The people who leave the service because of the appointments that the user chose to end."""
        staying = {term.person for term in self.gone if term.id not in self.ending}
        return frozenset(self.may_leave) - staying

    @property
    def has_changes(self) -> bool:
        """Whether the import would change the register."""
        changes_lines = not {LineState.NEW, LineState.CHANGED}.isdisjoint(self.states.values())
        return bool(changes_lines or self.ending or self.appointed or self.renamed_offices)

    @cached_property
    def fingerprint(self) -> str:
        """A fingerprint of all the changes, which detects that the import differs from an earlier preview."""
        term_details = [
            (
                term.position,
                term.who.person and term.who.person.id,
                term.who.name,
                term.who.email,
                sorted(term.who.keeps),
                term.start,
                term.end,
                term.title,
                [str(change) for change in term.changes],
                term.known and term.known.id,
                term.gives_up and term.gives_up.id,
                term.start_correction,
            )
            for term in self.terms
        ]
        offices = [(office.mark, str(office.kind), office.name) for office in self.offices]
        offices += [(office.code, "", office.name) for office in self.renamed_offices]
        return hashlib.sha256(
            repr(
                (term_details, offices, sorted(self.ended.items()), sorted(self.ending), sorted(self.leaving))
            ).encode()
        ).hexdigest()


def propose(
    staff_list: StaffList, register: RegisterSnapshot, choice: StaffImportChoices, *, may_staff: MayStaff
) -> StaffImportProposal:
    """Compare a list with the register, using the user's answers and unticked lines."""
    lines = staff_list.lines
    unusable = _unusable_lines(staff_list)
    position_matches = (match_country if register.is_national else match_positions)(lines, register, choice.answers)
    positions = {
        number: position for number, position in position_matches.position_by_line.items() if lines[number].name
    }

    def may_fill(position: str) -> bool:
        return may_staff(_position_for_permission(position, register.province))

    typos = _misspelt_duplicates(staff_list)
    people = match_people(lines, positions, register, choice.answers, typos=typos, may_fill=may_fill)
    usable = {
        number: position
        for number, position in positions.items()
        if number not in people.rejected_lines and number not in unusable and number not in choice.left_out
    }
    barred = {position for position in set(usable.values()) if not may_fill(position)}
    allowed = {number for number, position in usable.items() if position not in barred}
    planners = PlannerFinder(lines, position_matches, people, register, choice.answers).find(allowed, choice.ending)
    granted = {number: position for number, position in usable.items() if number not in planners.skipped}
    unplaced = {name_key(line.name) for number, line in enumerate(lines) if number not in positions}
    moves = MoveFinder(lines, positions, register, choice.answers, choice.ending).find(
        people.listed_people, granted, unplaced
    )
    settled = {number: position for number, position in granted.items() if number not in moves.rejected_lines}
    terms = find_terms(
        lines, people.listed_people, settled, register, choice.answers, replaced_by_line=moves.replaced_by_line
    )
    terms.disputed_ids |= moves.asked_ids
    rejections = {
        **{number: LineIssue(StaffImportReason.LEFT_OUT) for number in choice.left_out},
        **planners.rejected_lines,
        **moves.rejected_lines,
        **terms.rejected_lines,
        **people.rejected_lines,
        **position_matches.rejected_lines,
        **unusable,
        **{
            number: LineIssue(StaffImportReason.NOT_YOURS, "position", usable[number])
            for number in usable
            if usable[number] in barred
        },
    }
    for term in terms.appointments:
        if term.gives_up and not may_staff(term.gives_up.position):
            rejections.update(
                dict.fromkeys(term.lines, LineIssue(StaffImportReason.NOT_YOURS, "position", term.gives_up.position))
            )
    accepted = [term for term in terms.appointments if term.lines[0] not in rejections]
    missing = find_missing(position_matches, people, terms, register, barred=barred, unplaced=unplaced)
    filled = {term.position for term in accepted}  # Nobody makes way for a successor who is not imported.
    followed = [term for term in register.terms if term.id in terms.ended and term.position in filled]
    ended = {term.id: terms.ended[term.id] for term in followed}
    gone, completeness_question = settle_missing(missing, choice.answers, is_partial_list=is_rejected_rows_file(lines))
    states = dict.fromkeys(range(len(lines)), LineState.BACK)
    states.update(dict.fromkeys(planners.skipped.keys() - rejections.keys(), LineState.SKIPPED))
    for term in accepted:
        states.update(dict.fromkeys(term.lines, _state(term)))
    used_offices = {split_group(term.position)[1] for term in accepted}
    ending = {term.id for term in gone if term.id in choice.ending}
    secretary, appointed = ask_for_secretary(accepted, register, choice.answers, ending={*ending, *ended})
    # The subject (`words`) of this question is the secretary's position.
    if secretary and not may_staff(secretary.words):
        secretary = replace(secretary, options=(), answer="")
    elif appointed:
        accepted.append(appointed)
    renamed = [office for office in position_matches.renamed_offices.values() if set(office.lines) - rejections.keys()]
    states |= {
        number: LineState.CHANGED for office in renamed for number in office.lines if states[number] is LineState.KNOWN
    }
    questions = _sorted_questions([position_matches, people, planners, moves, terms], completeness_question)
    excluded = {*choice.left_out, *unusable}
    return StaffImportProposal(
        positions=positions,
        renamed_offices=renamed,
        open_pairs=[
            question
            for question in questions
            if question.paired_with and not question.answer and not excluded.issuperset(question.lines)
        ],
        gone_people=people.gone,
        unmatched_people=[listed for listed in people.listed_people if listed.person is None],
        gone_offices=[code for code in position_matches.gone_offices if code not in position_matches.renamed_offices],
        staff_by_office=_staff_by_office(questions, register),
        lines=lines,
        states=states,
        whys=rejections,
        notes={number: note for number, note in people.notes.items() if number in granted and number not in rejections},
        terms=accepted,
        people=[*{id(term.who): term.who for term in accepted}.values()],
        offices=[office for placeholder, office in position_matches.new_offices.items() if placeholder in used_offices],
        ended=ended,
        followed=followed,
        gone=gone,
        ending=ending,
        may_leave=find_leaving(gone, people, register, choice.answers),
        questions=questions,
        names={office.code: office.name for office in register.offices.values()}
        | {placeholder: office.name for placeholder, office in position_matches.new_offices.items()},
        known={person.id: person.name for person in register.people.values()},
        posts={term.person: term.position for term in register.terms if term.end is None or term.end > register.now},
        elsewhere=None if register.cluster or register.is_national else _other_province(lines, people, register),
        skipped=planners.skipped,
        secretary=secretary,
    )


def _unusable_lines(staff_list: StaffList) -> dict[int, LineIssue]:
    """Return the lines that have an unreadable cell or no name, including those that an anonymisation has changed."""
    numbers = {line.at: number for number, line in enumerate(staff_list.lines)}
    rejections = {}
    for number, line in enumerate(staff_list.lines):
        if not line.name or ANONYMISED_NAME_PREFIX in line.name:
            rejections[number] = LineIssue(StaffImportReason.NO_NAME, "name")
        elif line.email and ANONYMISED_NAME_PREFIX in line.email:
            rejections[number] = LineIssue(StaffImportReason.UNREADABLE, "email", line.email)
    for finding in staff_list.findings:
        if finding.code is Code.UNREADABLE and finding.at in numbers:
            rejections[numbers[finding.at]] = LineIssue(StaffImportReason.UNREADABLE, finding.field or "", finding.text)
    return rejections


def _misspelt_duplicates(staff_list: StaffList) -> dict[int, int]:
    """Map each line that repeats a person under a misspelt name to the earlier line about that person."""
    numbers = {line.at: number for number, line in enumerate(staff_list.lines)}
    duplicates = [finding for finding in staff_list.findings if finding.code is Code.DUPLICATE]
    pairs = [
        (numbers[finding.other], numbers[finding.at])
        for finding in duplicates
        if finding.at in numbers and finding.other in numbers
    ]
    return {repeated: first for repeated, first in pairs if _name(staff_list, repeated) != _name(staff_list, first)}


def _name(staff_list: StaffList, number: int) -> NameKey:
    return name_key(staff_list.lines[number].name)


def _position_for_permission(position: str, province: str) -> str:
    """Return a position for the permission check, giving a new office a code within the province."""
    role, office = split_group(position)
    return f"{role}@{province}-{NEW_OFFICE_PREFIX}" if office.startswith(NEW_OFFICE_PREFIX) else position


def _state(term: ProposedTerm) -> LineState:
    if term.who.person is None:
        return LineState.NEW
    return LineState.CHANGED if term.changes or any(differing_fields(term.who)) else LineState.KNOWN


def _other_province(lines: Sequence[StaffLine], people: PeopleMatches, register: RegisterSnapshot) -> str | None:
    """Return the province that a list seems to be about, if that is not the province being imported."""
    named = province_named(line.unit for line in lines if line.unit)
    if named not in {None, register.province}:
        return named
    province_counts: Counter[str] = Counter()
    for listed in people.listed_people:
        terms = register.terms_by_person.get(listed.person.id, ()) if listed.person else ()
        current_provinces = {
            province_of(split_group(term.position)[1]) for term in terms if term.end is None or term.end > register.now
        }
        province_counts.update(
            province for province in current_provinces if province and register.province not in current_provinces
        )
    province, count = next(iter(province_counts.most_common(1)), ("", 0))
    return province if 2 * count > len(people.listed_people) else None


def _staff_by_office(questions: Sequence[StaffImportQuestion], register: RegisterSnapshot) -> dict[str, list[str]]:
    staff: dict[str, list[str]] = {
        question.paired_with: [] for question in questions if question.paired_with in register.offices
    }
    for term in register.terms if staff else ():
        if (office := split_group(term.position)[1]) in staff and term.is_unexpired(register.now):
            staff[office].append(term.person)
    return staff


def _sorted_questions(
    steps: Sequence[PositionMatches | PeopleMatches | Planners | Moves | ProposedTerms],
    completeness_question: StaffImportQuestion | None,
) -> list[StaffImportQuestion]:
    """Return all questions, the open ones first."""
    questions = [
        *(question for step in steps for question in step.questions),
        *([completeness_question] if completeness_question else ()),
    ]
    return sorted(questions, key=lambda question: (bool(question.answer), [*QuestionKind].index(question.asked)))


__all__ = ["AppointmentChangeKind", "LineState", "StaffImportChoices", "StaffImportProposal", "propose"]
