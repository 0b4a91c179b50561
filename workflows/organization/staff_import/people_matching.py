"""Matches the people in a staff list to the staff register.

Namesakes stay separate, and an unclear match becomes a question for the user. `claimed` always holds the ids of the
registered people whom a line has already matched.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from saanphaen.engine import fold
from saanphaen.workflows.core.names.name_keys import NameKey, name_key
from saanphaen.workflows.imports.pairing import DIFFERENT, pair_records
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.roles import needs_known_identity, split_group
from saanphaen.workflows.organization.staff_import.pairs.people import (
    MALE_TITLE,
    GonePerson,
    find_gone_people,
    gone_record,
    new_record,
)
from saanphaen.workflows.organization.staff_import.questions import SKIP_LINES, QuestionKind, StaffImportQuestion
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownPerson, RegisterSnapshot
from saanphaen.workflows.organization.staff_import.spellings import ask_spelling, keeps_register

# The answer that a listed person is not the suggested one.
DIFFERENT_PERSON: Final = "other"
_TITLES_WITHOUT_SPACE: Final = frozenset({MALE_TITLE, "นาง", "นางสาว"})
"""Titles that are written without a space before the name."""


@dataclass(slots=True)
class ListedPerson:
    """A person in a staff list, who may appear on several lines."""

    lines: list[int]
    key: NameKey
    offices: set[str]
    name: str = ""
    """The name with its title, as it will be stored."""
    email: str = ""
    person: KnownPerson | None = None
    """The matching person in the register, or None for a new person."""
    is_said: bool = False
    """Whether the user confirmed the match."""
    keeps: set[str] = field(default_factory=set)
    """The fields (name, email) that keep the register's value although the list differs."""


@dataclass(slots=True)
class PeopleMatches:
    """The people in a list, with the rejected lines, notes and questions."""

    listed_people: list[ListedPerson] = field(default_factory=list)
    rejected_lines: dict[int, LineIssue] = field(default_factory=dict)
    notes: dict[int, LineIssue] = field(default_factory=dict)
    questions: list[StaffImportQuestion] = field(default_factory=list)
    gone: Mapping[str, GonePerson] = field(default_factory=dict)
    """The registered people with whom an unmatched person can be paired, by id."""


def match_people(
    lines: Sequence[StaffLine],
    positions: Mapping[int, str],
    register: RegisterSnapshot,
    answers: Mapping[str, str],
    *,
    typos: Mapping[int, int],
    may_fill: Callable[[str], bool],
) -> PeopleMatches:
    """Match the lines that have a position to people.

    `typos` maps each line with a misspelt name to the earlier line about the same person. `may_fill` returns
    whether the importer may appoint people to a position.
    """
    people = PeopleMatches(listed_people=_group_lines_by_person(lines, positions, typos))
    claimed: set[str] = set()
    for find_match in (_match_by_email, _match_by_office):
        for listed in people.listed_people:
            match = find_match(listed, register, claimed) if listed.person is None else None
            if match and not _needs_confirmation(match, {positions[number] for number in listed.lines}, register):
                listed.person = match
                claimed.add(match.id)
    _pair_unmatched(people, lines, positions, register, answers, may_fill=may_fill)
    people.listed_people = _merge_same_person(people.listed_people)
    for listed in people.listed_people:
        _compare_spelling(listed, people, answers)
    _note_shared_emails(people, register)
    return people


def _group_lines_by_person(
    lines: Sequence[StaffLine], positions: Mapping[int, str], typos: Mapping[int, int]
) -> list[ListedPerson]:
    """Group the lines that are about one person: by name and email address, or else by name and office."""
    listed_people: list[ListedPerson] = []
    by_identity: dict[tuple[str, NameKey], ListedPerson] = {}
    emails_first = sorted(positions, key=lambda number: (not lines[number].email, number))
    for number in emails_first:
        line = lines[number]
        key = name_key(lines[typos.get(number, number)].name)
        office = split_group(positions[number])[1]
        email = line.email or ""
        listed = by_identity.get((email, key)) if email else None
        if (
            listed is None
            and (namesake := by_identity.get((office, key))) is not None
            and (not email or not namesake.email)
        ):
            listed = namesake
        if listed is None:
            listed = ListedPerson([], key, set())
            listed_people.append(listed)
        listed.lines.append(number)
        listed.offices.add(office)
        listed.email = listed.email or email
        if number not in typos:
            listed.name = max(listed.name, written_name(line), key=len)
        by_identity.setdefault((office, key), listed)
        if email:
            by_identity[email, key] = listed
    for listed in listed_people:
        listed.lines.sort()
    return sorted(listed_people, key=lambda listed: listed.lines[0])


def written_name(line: StaffLine) -> str:
    """Return a name with its title as official letters write it: นายก้องภพ ระบบดี, ว่าที่ร้อยตรี คำรณ แก้วใส."""
    if not line.title:
        return line.name
    return f"{line.title}{'' if line.title in _TITLES_WITHOUT_SPACE or line.title.endswith('.') else ' '}{line.name}"


def _match_by_email(listed: ListedPerson, register: RegisterSnapshot, claimed: set[str]) -> KnownPerson | None:
    candidates = (register.people[person] for person in register.people_by_email.get(listed.email, ()))
    return next((person for person in candidates if listed.key in person.keys and person.id not in claimed), None)


def _match_by_office(listed: ListedPerson, register: RegisterSnapshot, claimed: set[str]) -> KnownPerson | None:
    """Return the person with the same name at one of the offices, preferring people who have not left.

    Several lines without an email address may match the same person.
    """
    candidates = (register.people[key] for key in register.people_by_name.get(listed.key, ()))
    for person in sorted(candidates, key=lambda person: person.left is not None):
        key = person.id
        offices = {split_group(term.position)[1] for term in register.terms_by_person.get(key, ())}
        is_free = key not in claimed or listed.email in {"", person.email.casefold()}
        if is_free and not offices.isdisjoint(listed.offices):
            return person
    return None


def _needs_confirmation(person: KnownPerson, positions: set[str], register: RegisterSnapshot) -> bool:
    """Return whether an account that a unit invited would gain a protected, regional or national position.

    A head could have given the name of the future holder to an account of their own.
    """
    held = {term.position for term in register.terms_by_person.get(person.id, ()) if term.is_unexpired(register.now)}
    return person.has_unchecked_address and any(map(needs_known_identity, positions - held))


def _pair_unmatched(
    people: PeopleMatches,
    lines: Sequence[StaffLine],
    positions: Mapping[int, str],
    register: RegisterSnapshot,
    answers: Mapping[str, str],
    *,
    may_fill: Callable[[str], bool],
) -> None:
    """Ask about each unmatched person who is similar to one who has gone from the list, or whom the user has paired."""
    unmatched = {f"person:{listed.lines[0]}": listed for listed in people.listed_people if listed.person is None}
    if not unmatched:
        return
    new_positions = {positions[number] for listed in unmatched.values() for number in listed.lines}
    people.gone = find_gone_people(
        register,
        (
            (listed.person.id, positions[number])
            for listed in people.listed_people
            if listed.person
            for number in listed.lines
        ),
        new_positions=set(filter(may_fill, new_positions)),
        outsiders=[person for listed in unmatched.values() for person in _with_name_or_email(listed, register)],
    )

    def may_pair(key: str, person_id: str) -> bool:
        return not people.gone[person_id].is_outsider or person_id in _with_name_or_email(unmatched[key], register)

    said = {key: answers[key] for key in unmatched if key in answers}
    chosen = {key: answer.removeprefix("person:") for key, answer in said.items()}
    pairs = pair_records(
        [gone_record(gone) for gone in people.gone.values()],
        [
            new_record(key, lines[listed.lines[0]], positions[listed.lines[0]], listed.email)
            for key, listed in unmatched.items()
        ],
        {key: person for key, person in chosen.items() if person in people.gone and may_pair(key, person)}
        | {key: DIFFERENT for key, answer in said.items() if answer in {DIFFERENT_PERSON, SKIP_LINES}},
        may_pair=may_pair,
    )
    # Lines with one name and several addresses may all be about the same person.
    pair_by_name = {unmatched[key].key: pair for key, pair in pairs.items()}
    for key, listed in unmatched.items():
        if pair := pairs.get(key) or pair_by_name.get(listed.key):
            _ask_identity(key, listed, people.gone[pair.gone].person, people, said.get(key, ""))


def _with_name_or_email(listed: ListedPerson, register: RegisterSnapshot) -> Sequence[str]:
    return (*register.people_by_email.get(listed.email, ()), *register.people_by_name.get(listed.key, ()))


def _ask_identity(key: str, listed: ListedPerson, person: KnownPerson, people: PeopleMatches, answer: str) -> None:
    """Ask whether a listed person is a registered one, and apply the answer."""
    same = f"person:{person.id}"
    options = [same, DIFFERENT_PERSON, SKIP_LINES]
    people.questions.append(
        StaffImportQuestion(
            key=key,
            asked=QuestionKind.PERSON,
            words=listed.name,
            lines=tuple(listed.lines),
            options=options,
            answer=answer if answer in options else "",
            unchecked_emails=(person.email,) if person.has_unchecked_address else (),
            paired_with=person.id,
        )
    )
    if answer == same:
        listed.person = person
        listed.is_said = True
    elif answer != DIFFERENT_PERSON:
        reason = StaffImportReason.LEFT_OUT if answer == SKIP_LINES else StaffImportReason.OPEN
        people.rejected_lines.update(dict.fromkeys(listed.lines, LineIssue(reason, "name", listed.name)))


def _compare_spelling(listed: ListedPerson, people: PeopleMatches, answers: Mapping[str, str]) -> None:
    """Ask whether the register or the list is right: always for a name, and for a manually corrected email."""
    if listed.person is None or not people.rejected_lines.keys().isdisjoint(listed.lines):
        return
    for field_name, spellings in {
        "name": (listed.person.name, listed.name),
        "email": (listed.person.email, listed.email),
    }.items():
        if field_name in differing_fields(listed) and (field_name == "name" or field_name in listed.person.corrected):
            question = ask_spelling(listed.person, field_name, tuple(listed.lines), spellings, answers)
            people.questions.append(question)
            if keeps_register(question):
                listed.keeps.add(field_name)


def _merge_same_person(listed_people: Sequence[ListedPerson]) -> list[ListedPerson]:
    """Merge the listed people who were matched to the same person in the register. A certain match gives the name."""
    first_by_id: dict[str, ListedPerson] = {}
    for listed in sorted(listed_people, key=lambda listed: listed.is_said):
        target = first_by_id.setdefault(listed.person.id, listed) if listed.person else listed
        if target is not listed:
            target.lines.extend(listed.lines)
            target.offices |= listed.offices
            target.email = target.email or listed.email
    return [listed for listed in listed_people if listed.person is None or first_by_id[listed.person.id] is listed]


def _note_shared_emails(people: PeopleMatches, register: RegisterSnapshot) -> None:
    """Add a note for people who share an email address with somebody else in the list or the register."""
    first_by_email: dict[str, ListedPerson] = {}
    listed_ids = {listed.person.id for listed in people.listed_people if listed.person and listed.email}
    for listed in people.listed_people:
        other = first_by_email.setdefault(listed.email, listed) if listed.email else listed
        if other is not listed:
            note = LineIssue(StaffImportReason.SHARED_EMAIL, "email", listed.email, other.lines[0])
            people.notes.update(dict.fromkeys(listed.lines, note))
        elif listed.person is None or "email" in differing_fields(listed):
            same_email = (
                register.people[person]
                for person in register.people_by_email.get(listed.email, ())
                if person not in listed_ids
            )
            if owner := next((person for person in same_email if person.left is None), None):
                note = LineIssue(StaffImportReason.KNOWN_EMAIL, "email", owner.name)
                people.notes.update(dict.fromkeys(listed.lines, note))


def differing_fields(listed: ListedPerson) -> Iterable[str]:
    """Yield the fields (`name`, `email`) in which the list differs from the register for a person."""
    if listed.person is None:
        return
    if (
        "name" not in listed.keeps
        and listed.name != listed.person.name
        and fold(listed.name).replace(" ", "") != fold(listed.person.name).replace(" ", "")
        and _is_real_name_change(listed)
    ):
        yield "name"
    if "email" not in listed.keeps and listed.email and listed.email != listed.person.email.casefold():
        yield "email"


def _is_real_name_change(listed: ListedPerson) -> bool:
    """Return whether the list has a different name, rather than the same name without its title."""
    assert listed.person is not None
    compact_name = fold(listed.name).replace(" ", "")
    return listed.key != listed.person.key or compact_name != f"{listed.key.given}{listed.key.family}"
