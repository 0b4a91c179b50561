"""Decides who may read each edition of a plan at each stage (docs/organization/access-control.md)."""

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
    """A reader's relationship to a plan that is visible to them."""

    OWN = "own"  # staff of the unit that writes the plan
    PARTNER = "partner"  # offices that are asked for data and opinions, and the units of related plans
    REVIEWER = "reviewer"  # regional and national staff
    WATCHER = "watcher"  # auditors and administrators


class Stage(Enum):
    """How far an edition has progressed, which decides who may read it."""

    WORKING = "working"  # a draft that has not been sent for a decision
    SENT = "sent"  # sent to the unit's own committee
    CONSULTED = "consulted"
    SUBMITTED = "submitted"


READS: Final = {
    Stage.WORKING: frozenset({Reader.OWN}),
    Stage.SENT: frozenset({Reader.OWN, Reader.WATCHER}),
    Stage.CONSULTED: frozenset({Reader.OWN, Reader.WATCHER, Reader.PARTNER}),
    Stage.SUBMITTED: frozenset(Reader),
}
"""The readers who may open an edition's files at each stage."""

KNOWS_SPEAKERS: Final = frozenset(Reader) - {Reader.PARTNER}
"""The readers who may see who attended and spoke at a consultation, and the files that name those people."""

KNOWS_MATERIAL: Final = frozenset(Reader) - {Reader.PARTNER}
"""The readers who may see the data that other offices entered, and the unit's analysis of it."""

_WATCHERS: Final = frozenset({"auditor", "system_admin"})


class OfAUnit(Protocol):
    """A plan, or a row that describes a plan."""

    @property
    def unit(self) -> str:
        """The code of the unit that writes the plan."""


def reader_of(capacity: str, document: OfAUnit) -> Reader:
    """Return the relationship to a plan of a user who works in the given capacity."""
    role, unit = split_group(capacity.partition("#")[0])
    if unit == document.unit:
        return Reader.OWN
    if role in _WATCHERS:
        return Reader.WATCHER
    return Reader.REVIEWER if looks_from_above(capacity) else Reader.PARTNER


def looks_from_above(capacity: str) -> bool:
    """Return whether a position is regional or national. Such a position is never a plan's partner."""
    role = find_role(split_group(capacity)[0])
    return role is not None and role.level in (UnitKind.NATION, UnitKind.REGION)


def reads_held_opinions(capacity: str, document: OfAUnit) -> bool:
    """Return whether a user may read held opinions. Only the plan's unit and auditors may."""
    return reader_of(capacity, document) is Reader.OWN or split_group(capacity)[0] == "auditor"


def reads_file(reader: Reader, role: str, *, withheld: bool) -> bool:
    """Return whether a reader may see a file and its name, in an edition that is open to them."""
    return reader in KNOWS_SPEAKERS or not (role in NAMING_PEOPLE or (withheld and role in WITHHOLDABLE))


def read_by(capacity: str | None, document: Document, files: Iterable[PlanFile]) -> list[PlanFile]:
    """Return the files that a user may read in a capacity, or all files if the capacity is None."""
    reader = Reader.OWN if capacity is None else reader_of(capacity, document)
    return [file for file in files if reads_file(reader, file.role, withheld=file.withheld)]


class Staged(Protocol):
    """The fields of an edition that determine its stage."""

    @property
    def number(self) -> int:
        """The edition's number."""

    @property
    def state(self) -> str:
        """The edition's state, which shows whether it is a draft."""

    @property
    def sealed_at(self) -> dt.datetime | None:
        """When the edition was first submitted."""


@dataclass(frozen=True, slots=True)
class Reached:
    """The number of a plan's first consulted edition, and the time when the plan was submitted."""

    consulted: int | None
    submitted_at: dt.datetime | None

    def stage_of(self, edition: Staged) -> Stage:
        """Return an edition's stage. Sealed editions after a consulted one also count as consulted."""
        if edition.state == EditionState.DRAFT:
            return Stage.WORKING
        if self.submitted_at is not None and (edition.sealed_at is None or edition.sealed_at <= self.submitted_at):
            return Stage.SUBMITTED
        return Stage.CONSULTED if self.consulted is not None and edition.number >= self.consulted else Stage.SENT

    def stage_of_plan(self) -> Stage:
        """Return the stage of the files that belong to the plan as a whole, such as minutes and reports."""
        if self.submitted_at is not None:
            return Stage.SUBMITTED
        return Stage.CONSULTED if self.consulted is not None else Stage.WORKING


def reached(session: Session, document: Document) -> Reached:
    """Return a plan's first consulted edition and the time when the plan was submitted."""
    numbers = (round_.edition_number for round_ in consultations(session, document.id))
    return Reached(min((number for number in numbers if number is not None), default=None), document.submitted_at)


@dataclass(frozen=True, slots=True)
class Readable:
    """The parts of a plan that a user may read.

    `editions` maps edition IDs to numbers. `whole` covers the files that belong to the plan as a whole.
    """

    editions: dict[int, int]
    whole: bool

    def has(self, edition_id: int | None) -> bool:
        """Return whether the user may read an edition's files, or the plan-level files for None."""
        return self.whole if edition_id is None else edition_id in self.editions


def readable(
    session: Session, document: Document, reader: Reader, load_task_editions: Callable[[], Collection[int]]
) -> Readable:
    """Return the editions of a plan that a reader may read.

    `load_task_editions` returns the numbers of the editions that the user's open tasks are about. The user may also
    read those editions, unless they are drafts.
    """
    all_editions = EDITIONS.of(session, document.id)
    if all(reader in readers for readers in READS.values()):
        return Readable({edition.id: edition.number for edition in all_editions}, whole=True)
    milestones = reached(session, document)
    editions = {edition.id: edition.number for edition in all_editions if reader in READS[milestones.stage_of(edition)]}
    reads_plan_files = reader in READS[milestones.stage_of_plan()]
    candidates = [
        edition
        for edition in all_editions
        if milestones.stage_of(edition) is not Stage.WORKING and not (reads_plan_files and edition.id in editions)
    ]
    task_edition_numbers = load_task_editions() if candidates else ()
    task_editions = {edition.id: edition.number for edition in candidates if edition.number in task_edition_numbers}
    return Readable(editions | task_editions, reads_plan_files or bool(task_editions))
