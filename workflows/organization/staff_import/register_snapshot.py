"""A snapshot of a province's offices, people and appointments, with which a staff list is compared."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from copy import copy
from dataclasses import dataclass, field
from typing import Final, TypeVar

from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.core.names.name_keys import NameKey, name_key
from saanphaen.workflows.core.places.geography import NATION, clusters, lead_province_of
from saanphaen.workflows.organization.positions.recorded_work import WorkPeriod
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind, role_of, split_group
from saanphaen.workflows.organization.structure.office_names import office_name_key

Key = TypeVar("Key")
Value = TypeVar("Value")

_JOBS_AT_AREAS: Final = frozenset(
    {"governor", "deputy_governor", "province_office_head", "province_strategy", "cluster_office"}
)
"""The roles at a province or cluster that are somebody's job. The others are duties beside a job."""


@dataclass(frozen=True, slots=True)
class KnownOffice:
    """A unit in the register."""

    code: str
    kind: UnitKind
    name: str
    is_closed: bool = False
    former_names: tuple[str, ...] = ()
    """Former names, which an older list may still use."""
    is_merged: bool = False
    corrected: frozenset[str] = frozenset()
    """Contains "office" if the name was last corrected manually rather than by an import."""


@dataclass(frozen=True, slots=True)
class KnownPerson:
    """A person in the register."""

    id: str
    name: str
    email: str = ""
    left: dt.datetime | None = None
    """When the person left the service. None if they have not left yet."""
    former: tuple[str, ...] = ()
    """Former names, which an older list may still use."""
    corrected: frozenset[str] = frozenset()
    """The fields that were last corrected manually rather than by an import: name, email, title and the two dates."""
    has_unchecked_address: bool = False
    """Whether a head supplied the address and nobody has checked it, so that the account may be somebody else's."""

    @property
    def key(self) -> NameKey:
        """The name, normalised for comparison."""
        return name_key(self.name)

    @property
    def keys(self) -> frozenset[NameKey]:
        """The person's current and former names, normalised."""
        return frozenset((self.key, *map(name_key, self.former)))


@dataclass(frozen=True, slots=True)
class KnownTerm:
    """An appointment in the register."""

    id: int
    person: str
    position: str
    start: dt.datetime
    end: dt.datetime | None = None
    title: str = ""
    was_ended: bool = False  # whether somebody ended it, as opposed to an end that was set from the start
    has_listed_end: bool = False  # whether it was ended only because a list gave that last day
    replaces: int | None = None  # the predecessor's appointment

    @property
    def takes_effect(self) -> bool:
        """Whether the appointment has taken or will take effect. One that ends at its start was cancelled."""
        return self.end is None or self.end > self.start

    def is_unexpired(self, now: dt.datetime) -> bool:
        """Return whether the appointment is current or in the future."""
        return self.takes_effect and (self.end is None or self.end > now)

    def overlaps(self, start: dt.datetime, end: dt.datetime | None) -> bool:
        """Return whether the appointment overlaps a period."""
        lasts_past_start = self.end is None or self.end > start
        return self.takes_effect and lasts_past_start and (end is None or self.start < end)


@dataclass(slots=True, eq=False)
class RegisterSnapshot:
    """The register's data at a moment, indexed by the values that lists contain.

    For a cluster's list, `province` is the lead province, in which the cluster has its office. For a list of the
    whole country, it is `NATION`, and only the `narrowed_to` copies index offices by name.
    """

    province: str
    now: dt.datetime
    offices: Mapping[str, KnownOffice]
    people: Mapping[str, KnownPerson]
    terms: Sequence[KnownTerm]
    added_roles: Sequence[str] = ()  # the provincial roles that administrators have added
    cluster: str = ""  # set only for a cluster's list
    # Returns when people have worked in these appointments, by id. It reads logs, so it is asked only for a few.
    work_in: Callable[[Sequence[KnownTerm]], Mapping[int, WorkPeriod]] = lambda _terms: {}
    offices_by_name_key: Mapping[str, Sequence[str]] = field(init=False)  # codes of offices
    people_by_email: Mapping[str, Sequence[str]] = field(init=False)  # ids of people
    people_by_name: Mapping[NameKey, Sequence[str]] = field(init=False)
    terms_by_person: Mapping[str, Sequence[KnownTerm]] = field(init=False)
    terms_by_position: Mapping[str, Sequence[KnownTerm]] = field(init=False)

    @property
    def unit(self) -> str:
        """The province or cluster that the list is about."""
        return self.cluster or self.province

    @property
    def today(self) -> dt.datetime:
        """The start of the current day in Thailand, which is when appointments without a start date begin."""
        return moment_of(day_of(self.now), dt.time())

    @property
    def is_national(self) -> bool:
        """Whether the list is about the whole country."""
        return self.province == NATION

    def covers_office(self, code: str) -> bool:
        """Return whether an office belongs to the province, cluster or country that the list is about."""
        return code in self.offices and (self.is_national or code == self.unit or code.startswith(f"{self.unit}-"))

    @staticmethod
    def is_job(position: str) -> bool:
        """Return whether a position is a job at an office, and not a duty such as that of a committee's secretary."""
        role = split_group(position)[0]
        return role in _JOBS_AT_AREAS or role_of(role).level in IN_PROVINCES

    def is_present_job(self, term: KnownTerm) -> bool:
        """Return whether an appointment is a current job at an office that the list is about."""
        is_current = term.start <= self.now and term.is_unexpired(self.now)
        return is_current and self.covers_office(split_group(term.position)[1]) and self.is_job(term.position)

    def narrowed_to(self, unit: str) -> RegisterSnapshot:
        """Return a copy with the offices of one province or cluster, but the same people."""
        part = copy(self)
        part.cluster = unit if unit in clusters() else ""
        part.province = lead_province_of(unit) if part.cluster else unit
        part.offices = {code: office for code, office in self.offices.items() if code.startswith(part.province)}
        part.offices_by_name_key = part._index_offices()  # noqa: SLF001 (the same class)
        return part

    def _index_offices(self) -> Mapping[str, Sequence[str]]:
        offices = [office for office in self.offices.values() if office.code.startswith(f"{self.province}-")]
        offices = [office for office in offices if not office.is_merged]
        former_keys = {
            (office_name_key(name, self.province), office.code) for office in offices for name in office.former_names
        }
        by_current_key = _grouped((office_name_key(office.name, self.province), office.code) for office in offices)
        return {**_grouped(sorted(former_keys)), **by_current_key}

    def __post_init__(self) -> None:
        self.offices_by_name_key = {} if self.is_national else self._index_offices()
        people = self.people.values()
        self.people_by_email = _grouped((person.email.casefold(), person.id) for person in people if person.email)
        former = ((key, person.id) for person in people for key in sorted(person.keys - {person.key}, key=str))
        self.people_by_name = _grouped([*((person.key, person.id) for person in people), *former])
        self.terms_by_person = _grouped((term.person, term) for term in self.terms)
        self.terms_by_position = _grouped((term.position, term) for term in self.terms)


def _grouped(pairs: Iterable[tuple[Key, Value]]) -> Mapping[Key, Sequence[Value]]:
    groups: dict[Key, list[Value]] = defaultdict(list)
    for key, value in pairs:
        groups[key].append(value)
    return dict(groups)
