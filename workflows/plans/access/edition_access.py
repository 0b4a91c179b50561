"""Who may read which edition of a plan at each stage (docs/organization/access-control.md)."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from enum import Enum
from typing import TYPE_CHECKING, Final, Protocol

from workflows.organization.roles import UnitKind, find_role, split_group
from workflows.plans.models import Document, PlanFile
from workflows.plans.records import EDITIONS, consultations
from workflows.plans.states import NAMING_PEOPLE, WITHHOLDABLE, EditionState

if TYPE_CHECKING:
    import datetime as dt

    from sqlalchemy.orm import Session


class Reader(Enum):
    """What somebody who sees a plan is to it."""

    OWN = "own"  # of the unit that makes it
    PARTNER = "partner"  # whoever is asked for data and opinions, and the plans beside it
    REVIEWER = "reviewer"  # the region and the nation
    WATCHER = "watcher"  # auditors and administrators


class Stage(Enum):
    """How far an edition has come."""

    WORKING = "working"  # nobody decides on it yet
    SENT = "sent"  # to the committee of its own unit
    CONSULTED = "consulted"
    SUBMITTED = "submitted"


READS: Final = {
    Stage.WORKING: frozenset({Reader.OWN}),
    Stage.SENT: frozenset({Reader.OWN, Reader.WATCHER}),
    Stage.CONSULTED: frozenset({Reader.OWN, Reader.WATCHER, Reader.PARTNER}),
    Stage.SUBMITTED: frozenset(Reader),
}
"""Who reads the files of an edition from which stage on."""

KNOWS_SPEAKERS: Final = frozenset(Reader) - {Reader.PARTNER}
"""Who reads the names of those who came to a consultation and spoke there, and the papers that hold them."""

KNOWS_MATERIAL: Final = frozenset(Reader) - {Reader.PARTNER}
"""Who reads what other offices have typed as their data, and the unit's analysis of it."""

_WATCHERS: Final = frozenset({"auditor", "system_admin"})


class OfAUnit(Protocol):
    """A plan, or a row about one."""

    @property
    def unit(self) -> str:
        """The unit that makes it."""


def reader_of(capacity: str, document: OfAUnit) -> Reader:
    """Return what somebody who acts in a position is to a plan."""
    role, unit = split_group(capacity.partition("#")[0])
    if unit == document.unit:
        return Reader.OWN
    if role in _WATCHERS:
        return Reader.WATCHER
    return Reader.REVIEWER if looks_from_above(capacity) else Reader.PARTNER


def looks_from_above(capacity: str) -> bool:
    """Tell whether a position is of a region or the nation, and so a partner of no plan."""
    known = find_role(split_group(capacity)[0])
    return known is not None and known.level in (UnitKind.NATION, UnitKind.REGION)


def reads_held_opinions(capacity: str, document: OfAUnit) -> bool:
    """Tell whether somebody reads the opinions that are not taken in: the plan's unit, and auditors."""
    return reader_of(capacity, document) is Reader.OWN or split_group(capacity)[0] == "auditor"


def reads_file(reader: Reader, role: str, *, withheld: bool) -> bool:
    """Tell whether somebody reads a file, and its name, in an edition that is open to them."""
    return reader in KNOWS_SPEAKERS or not (role in NAMING_PEOPLE or (withheld and role in WITHHOLDABLE))


def read_by(capacity: str | None, document: Document, files: Iterable[PlanFile]) -> list[PlanFile]:
    """Return those files of a plan that are read in a capacity; without one, all."""
    reader = Reader.OWN if capacity is None else reader_of(capacity, document)
    return [file for file in files if reads_file(reader, file.role, withheld=file.withheld)]


class Staged(Protocol):
    """What says how far an edition has come."""

    @property
    def number(self) -> int:
        """Its number."""

    @property
    def state(self) -> str:
        """Whether it is a draft."""

    @property
    def sealed_at(self) -> dt.datetime | None:
        """When it was first sent on."""


@dataclass(frozen=True, slots=True)
class Reached:
    """How far the editions of a plan have come: from which number on they were consulted, until when submitted."""

    consulted: int | None
    submitted_at: dt.datetime | None

    def stage_of(self, edition: Staged) -> Stage:
        """Return the stage of an edition; one that follows a consulted one is read like it once it is sent on."""
        if edition.state == EditionState.DRAFT:
            return Stage.WORKING
        if self.submitted_at is not None and (edition.sealed_at is None or edition.sealed_at <= self.submitted_at):
            return Stage.SUBMITTED
        return Stage.CONSULTED if self.consulted is not None and edition.number >= self.consulted else Stage.SENT

    def stage_of_plan(self) -> Stage:
        """Return the stage of what hangs on the plan as a whole, like minutes and reports."""
        if self.submitted_at is not None:
            return Stage.SUBMITTED
        return Stage.CONSULTED if self.consulted is not None else Stage.WORKING


def reached(session: Session, document: Document) -> Reached:
    """Return how far the editions of a plan have come."""
    numbers = (round_.edition_number for round_ in consultations(session, document.id))
    return Reached(min((number for number in numbers if number is not None), default=None), document.submitted_at)


@dataclass(frozen=True, slots=True)
class Readable:
    """What somebody reads of a plan: editions, their numbers by id, and the files of the plan as a whole."""

    editions: dict[int, int]
    whole: bool

    def has(self, edition_id: int | None) -> bool:
        """Tell whether the files of an edition are read, or (without edition) those of the plan as a whole."""
        return self.whole if edition_id is None else edition_id in self.editions


def readable(session: Session, document: Document, reader: Reader, in_hand: Callable[[], Collection[int]]) -> Readable:
    """Return what somebody reads; `in_hand` answers the editions before their open tasks, read once sent on."""
    found = EDITIONS.of(session, document.id)
    if all(reader in readers for readers in READS.values()):
        return Readable({edition.id: edition.number for edition in found}, whole=True)
    far = reached(session, document)
    editions = {one.id: one.number for one in found if reader in READS[far.stage_of(one)]}
    whole = reader in READS[far.stage_of_plan()]
    more = [one for one in found if far.stage_of(one) is not Stage.WORKING and not (whole and one.id in editions)]
    numbers = in_hand() if more else ()
    given = {one.id: one.number for one in more if one.number in numbers}
    return Readable(editions | given, whole or bool(given))
