"""Finds position holders who are missing from a staff list. They count as gone only if the list is complete."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.names.name_keys import NameKey
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.staff_import.office_matching import PositionMatches
from saanphaen.workflows.organization.staff_import.people_matching import PeopleMatches
from saanphaen.workflows.organization.staff_import.proposed_term import ProposedTerms
from saanphaen.workflows.organization.staff_import.questions import QuestionKind, StaffImportQuestion
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm, RegisterSnapshot

# The answers to the question whether the list is complete. The first is also the question's key.
COMPLETE_LIST: Final = "whole"
PARTIAL_LIST: Final = "part"


@dataclass(frozen=True, slots=True)
class MissingHolder:
    """A current holder whom the list does not name in their position."""

    term: KnownTerm
    has_moved: bool
    """Whether the list names the person at another office."""
    colleagues_are_listed: bool
    """Whether at least half of the position's holders are in the list."""


def find_missing(
    position_matches: PositionMatches,
    people: PeopleMatches,
    terms: ProposedTerms,
    register: RegisterSnapshot,
    *,
    barred: Collection[str],
    unplaced: Collection[NameKey],
) -> Sequence[MissingHolder]:
    """Return the holders who are missing from a position that the list covers, or are listed at another office.

    People who may be on a line with an open question or without a position (`unplaced`) are excluded. So are
    appointments that the list itself ends, and positions that the importer may not fill (`barred`). Future appointments
    are excluded too, because a list of current staff says nothing about them.
    """
    listed = {
        (listed_person.person.id, position_matches.position_by_line[number])
        for listed_person in people.listed_people
        if listed_person.person
        for number in listed_person.lines
    }
    listed_ids = {person for person, _position in listed}
    possible_matches = {question.paired_with for question in people.questions if not question.answer}
    covered_positions = set(position_matches.position_by_line.values()) - {
        question.words for question in terms.questions if question.asked is QuestionKind.HOLDER
    }
    current_terms = [term for term in register.terms if term.start <= register.now and term.is_unexpired(register.now)]
    holder_counts = Counter(position for _person, position in {(term.person, term.position) for term in current_terms})
    listed_counts = Counter(
        position for _person, position in listed & {(term.person, term.position) for term in current_terms}
    )
    missing = []
    for term in current_terms:
        person = register.people.get(term.person)
        is_in_scope = split_group(term.position)[1] in register.offices
        if person is None or not is_in_scope or (person.id, term.position) in listed:
            continue
        if person.id in possible_matches or person.key in unplaced or term.position in barred:
            continue
        if term.id in terms.ended or term.id in terms.disputed_ids:
            continue
        moved = person.id in listed_ids and register.is_present_job(term)
        if moved or term.position in covered_positions:
            missing.append(MissingHolder(term, moved, 2 * listed_counts[term.position] >= holder_counts[term.position]))
    return missing


def find_leaving(
    gone: Sequence[KnownTerm], people: PeopleMatches, register: RegisterSnapshot, answers: Mapping[str, str]
) -> frozenset[str]:
    """Return who would leave the service: people missing from a complete list who hold no other position.

    A list is complete if the user says so, or if it names at least half of the province's staff.
    """
    listed = {listed_person.person.id for listed_person in people.listed_people if listed_person.person}
    offices = {code for code in register.offices if register.is_national or code.startswith(register.unit)}
    unexpired = [term for term in register.terms if term.is_unexpired(register.now)]
    staff = {term.person for term in unexpired if split_group(term.position)[1] in offices}
    if answers.get(COMPLETE_LIST) != COMPLETE_LIST and 2 * len(staff & listed) < len(staff):
        return frozenset()
    gone_ids = {term.id for term in gone}
    staying = listed | {term.person for term in unexpired if term.id not in gone_ids}
    return frozenset(term.person for term in gone) - staying


def settle_missing(
    missing: Sequence[MissingHolder], answers: Mapping[str, str], *, is_partial_list: bool
) -> tuple[Sequence[KnownTerm], StaffImportQuestion | None]:
    """Return the appointments whose holders count as gone, and the question whether the list is complete.

    A list that names only a few of the current holders says nothing about the others, so the user is asked before
    anybody counts as gone. Nothing is asked if the list is already known to be partial.
    """
    moved = [holder.term for holder in missing if holder.has_moved]
    others = [holder for holder in missing if not holder.has_moved]
    if is_partial_list or not others:
        return moved, None
    answer = answers.get(COMPLETE_LIST, "")
    if answer not in {COMPLETE_LIST, PARTIAL_LIST} and all(holder.colleagues_are_listed for holder in others):
        return [holder.term for holder in missing], None
    held_by = list(dict.fromkeys(holder.term.person for holder in others))
    question = StaffImportQuestion(
        key=COMPLETE_LIST,
        asked=QuestionKind.WHOLE,
        words="",
        lines=(),
        options=[COMPLETE_LIST, PARTIAL_LIST],
        answer=answer,
        held_by=held_by,
    )
    if answer == COMPLETE_LIST:
        return [holder.term for holder in missing], question
    certainly_gone = [
        holder.term
        for holder in missing
        if holder.has_moved or (holder.colleagues_are_listed and answer != PARTIAL_LIST)
    ]
    return certainly_gone, question
