"""Describes people for the rule that pairs a list's second version with the first (`workflows.imports.pairing`)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.names.name_keys import NameKey, name_key
from saanphaen.workflows.imports.pairing import Record
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.positions.corrections import ANONYMISED_NAME_PREFIX
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownPerson, KnownTerm, RegisterSnapshot
from saanphaen.workflows.organization.staff_import.role_matching import NON_IMPORTABLE_ROLES
from saanphaen.workflows.organization.structure.office_names import tidy

MALE_TITLE: Final = "นาย"


@dataclass(frozen=True, slots=True)
class GonePerson:
    """A registered person whom the list does not name, or not in one of their positions."""

    person: KnownPerson
    term: KnownTerm | None
    """The appointment that the list is most likely to mean."""
    is_outsider: bool = False
    """Whether the person is outside the list's scope, and counts only because a line has their name or address."""


def find_gone_people(
    register: RegisterSnapshot,
    listed: Iterable[tuple[str, str]],
    *,
    new_positions: Collection[str],
    outsiders: Iterable[str],
) -> dict[str, GonePerson]:
    """Return the people whom a new line could mean, by id.

    Args:
        register: The register.
        listed: The person and the position of each line that is matched for certain.
        new_positions: The positions of the other lines, as far as the importer may fill them.
        outsiders: The people with the name or address of one of the other lines, wherever they work.
    """
    listed_positions: dict[str, set[str]] = defaultdict(set)
    for person_id, position in listed:
        listed_positions[person_id].add(position)

    def is_gone(term: KnownTerm) -> bool:
        if term.person in listed_positions:  # One of a person's several lines may be the respelt one.
            return term.position in new_positions and term.position not in listed_positions[term.person]
        role, office = split_group(term.position)
        return term.position in new_positions or (register.covers_office(office) and role not in NON_IMPORTABLE_ROLES)

    def likeliest(terms: Iterable[KnownTerm]) -> KnownTerm | None:
        return max(
            terms,
            key=lambda term: (term.is_unexpired(register.now), register.is_job(term.position), term.start),
            default=None,
        )

    gone = {}
    for person in register.people.values():
        term = likeliest(filter(is_gone, register.terms_by_person.get(person.id, ())))
        if term and not person.name.startswith(ANONYMISED_NAME_PREFIX):
            gone[person.id] = GonePerson(person, term)
    for person_id in outsiders:
        if person_id not in gone and person_id not in listed_positions:
            term = likeliest(register.terms_by_person.get(person_id, ()))
            gone[person_id] = GonePerson(register.people[person_id], term, is_outsider=True)
    return gone


def gone_record(gone: GonePerson) -> Record:
    """Return a registered person as a record."""
    person = gone.person
    term = gone.term
    fields = {"email": person.email.casefold() if person.left is None else ""}  # A successor may inherit an address.
    if term:
        fields |= {
            "position": term.position,
            "title": tidy(term.title),
            "start": str(day_of(term.start)),
            "end": str(last_day(term.end) or ""),
        }
    anchors = _anchors(person.keys, fields, is_male=person.name.startswith(MALE_TITLE))
    return Record(person.id, _full_name(person.key), fields, list(anchors))


def new_record(key: str, line: StaffLine, position: str, email: str) -> Record:
    """Return a listed person as a record, from their first line."""
    name = name_key(line.name)
    fields = {
        "email": email,
        "position": position,
        "title": tidy(line.position or ""),
        "start": str(line.start or ""),
        "end": str(line.end or ""),
    }
    return Record(key, _full_name(name), fields, list(_anchors([name], fields, is_male=line.title == MALE_TITLE)))


def _full_name(name: NameKey) -> str:
    return f"{name.given} {name.family}".strip()


def _anchors(names: Collection[NameKey], fields: Mapping[str, str], *, is_male: bool) -> Iterator[str]:
    """Yield what makes two people worth a question whatever else differs."""
    yield from (f"name:{_full_name(name)}" for name in names)
    if fields["email"]:
        yield f"email:{fields['email']}"
    if fields.get("start"):  # A successor starts on another day.
        yield f"since:{fields['position']}:{fields['title']}:{fields['start']}"
    if "position" in fields and not is_male:  # A woman may change her family name on marriage.
        yield from (f"given:{fields['position']}:{name.given}" for name in names)
