"""What the register knows of a province when a list is compared with it: offices, people, who holds what."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypeVar

from workflows.core.calendar import day_of, moment_of
from workflows.organization.roles import UnitKind
from workflows.organization.staff_import.names import NameKey, name_key
from workflows.organization.structure.office_names import key_of

Key = TypeVar("Key")
Value = TypeVar("Value")


@dataclass(frozen=True, slots=True)
class KnownOffice:
    """A unit that is there."""

    code: str
    kind: UnitKind
    name: str
    is_closed: bool = False
    former: tuple[str, ...] = ()
    """Names that were corrected: an older list still has them."""
    is_merged: bool = False


@dataclass(frozen=True, slots=True)
class KnownPerson:
    """Somebody of the register."""

    id: str
    name: str
    email: str = ""
    left: dt.datetime | None = None
    """When they left the service; None also of whoever will leave on a later day."""
    former: tuple[str, ...] = ()
    """Names that were corrected: an older list still has them."""
    corrected: frozenset[str] = frozenset()
    """What people have corrected themselves, not by a list: name, email, title, valid_to."""

    @property
    def key(self) -> NameKey:
        """The name as it is compared."""
        return name_key(self.name)

    @property
    def keys(self) -> frozenset[NameKey]:
        """All names that somebody has or had."""
        return frozenset((self.key, *map(name_key, self.former)))


@dataclass(frozen=True, slots=True)
class KnownTerm:
    """Somebody holds or held a position."""

    id: int
    person: str
    position: str
    start: dt.datetime
    end: dt.datetime | None = None
    title: str = ""
    was_ended: bool = False  # by somebody, not by a last day that was known from the beginning

    @property
    def has_begun(self) -> bool:
        """Whether it began or will: what ends at its start never was."""
        return self.end is None or self.end > self.start

    def goes_on(self, now: dt.datetime) -> bool:
        """Tell whether it is not over: it holds, or will."""
        return self.has_begun and (self.end is None or self.end > now)

    def meets(self, start: dt.datetime, end: dt.datetime | None) -> bool:
        """Tell whether it shares a moment with a period."""
        goes_on = self.end is None or self.end > start
        return self.has_begun and goes_on and (end is None or self.start < end)


@dataclass(slots=True, eq=False)
class Register:
    """The register around a province at a moment, found by what lists say."""

    province: str
    now: dt.datetime
    offices: Mapping[str, KnownOffice]
    people: Mapping[str, KnownPerson]
    terms: Sequence[KnownTerm]
    added_roles: Sequence[str] = ()  # the provincial roles that administrators have added
    by_key: Mapping[str, Sequence[str]] = field(init=False)  # codes of offices
    by_email: Mapping[str, Sequence[str]] = field(init=False)  # ids of people
    by_name: Mapping[NameKey, Sequence[str]] = field(init=False)
    of_person: Mapping[str, Sequence[KnownTerm]] = field(init=False)
    of_position: Mapping[str, Sequence[KnownTerm]] = field(init=False)

    @property
    def today(self) -> dt.datetime:
        """The moment at which the day began in Thailand: whoever begins from now on begins with it."""
        return moment_of(day_of(self.now), dt.time())

    def __post_init__(self) -> None:
        inside = [office for office in self.offices.values() if office.code.startswith(f"{self.province}-")]
        inside = [office for office in inside if not office.is_merged]
        people = self.people.values()
        earlier = {(key_of(name, self.province), office.code) for office in inside for name in office.former}
        present = _grouped((key_of(office.name, self.province), office.code) for office in inside)
        self.by_key = {**_grouped(sorted(earlier)), **present}
        self.by_email = _grouped((person.email.casefold(), person.id) for person in people if person.email)
        former = ((key, person.id) for person in people for key in sorted(person.keys - {person.key}, key=str))
        self.by_name = _grouped([*((person.key, person.id) for person in people), *former])
        self.of_person = _grouped((term.person, term) for term in self.terms)
        self.of_position = _grouped((term.position, term) for term in self.terms)


def _grouped(pairs: Iterable[tuple[Key, Value]]) -> Mapping[Key, Sequence[Value]]:
    found: dict[Key, list[Value]] = defaultdict(list)
    for key, value in pairs:
        found[key].append(value)
    return dict(found)
