"""Decides who may read each edition of a plan at each stage (docs/organization/access-control.md).

An edition is a numbered version of a plan (`Document`), and is sealed, or made read-only, when it is sent for a
decision. A user's `capacity` is the position in which they are working, which names a role and a unit.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from enum import Enum
from typing import TYPE_CHECKING, Final, Protocol

from saanphaen.workflows.organization.roles import UnitKind, find_role, split_group
from saanphaen.workflows.plans.models import Document, PlanFile
from saanphaen.workflows.plans.records import EDITIONS, consultations
from saanphaen.workflows.plans.states import PERSONAL_DATA_FILE_ROLES, WITHHOLDABLE, EditionState

if TYPE_CHECKING:
    import datetime as dt

    from sqlalchemy.orm import Session


class Reader(Enum):
    """A reader's relationship to a plan that is visible to them."""

    OWN = "own"  # staff of the unit that writes the plan
    PARTNER = "partner"  # offices that are asked for data and opinions, and the units of related plans
    REVIEWER = "reviewer"  # regional and national staff
    BUDGET = "budget"  # the Budget Bureau, which reads submitted plans without personal data or opinions
    WATCHER = "watcher"  # auditors and administrators


class EditionAccessStage(Enum):
    """How far an edition has progressed, which decides who may read it."""

    WORKING = "working"  # a draft that has not been sent for a decision
    SENT = "sent"  # sent to the unit's own committee
    # shown to partners in a consultation
    CONSULTED = "consulted"
    # submitted for national review
    SUBMITTED = "submitted"


READERS_BY_STAGE: Final = {
    EditionAccessStage.WORKING: frozenset({Reader.OWN}),
    EditionAccessStage.SENT: frozenset({Reader.OWN, Reader.WATCHER}),
    EditionAccessStage.CONSULTED: frozenset({Reader.OWN, Reader.WATCHER, Reader.PARTNER}),
    EditionAccessStage.SUBMITTED: frozenset(Reader),
}
"""The readers who may open an edition's files at each stage."""

SPEAKER_NAME_READERS: Final = frozenset(Reader) - {Reader.PARTNER, Reader.BUDGET}
"""The readers who may see who attended and spoke at a consultation, and the files that name those people."""

AGENCY_DATA_READERS: Final = frozenset(Reader) - {Reader.PARTNER, Reader.BUDGET}
"""The readers who may see the data that other offices entered, and the unit's analysis of it."""

_WATCHERS: Final = frozenset({"auditor", "system_admin"})


class HasUnit(Protocol):
    """A plan, or a row that describes a plan."""

    @property
    def unit(self) -> str:
        """The code of the unit that writes the plan."""


def classify_reader(capacity: str, document: HasUnit) -> Reader:
    """Return the relationship to a plan of a user who works in the given capacity."""
    role, unit = split_group(capacity.partition("#")[0])
    if unit == document.unit:
        return Reader.OWN
    if role in _WATCHERS:
        return Reader.WATCHER
    if role == "budget_bureau":
        return Reader.BUDGET
    return Reader.REVIEWER if is_regional_or_national(capacity) else Reader.PARTNER


def is_regional_or_national(capacity: str) -> bool:
    """Return whether a position is regional or national. Such a position is never a plan's partner."""
    role = find_role(split_group(capacity)[0])
    return role is not None and role.level in (UnitKind.NATION, UnitKind.REGION)


def reviews_opinions(capacity: str) -> bool:
    """Return whether a regional or national position reads the opinions on all plans that it can see."""
    return is_regional_or_national(capacity) and split_group(capacity)[0] != "budget_bureau"


def reads_held_opinions(capacity: str, document: HasUnit) -> bool:
    """Return whether a user may read opinions that are held for moderation.

    Only the plan's unit and auditors may.
    """
    return classify_reader(capacity, document) is Reader.OWN or split_group(capacity)[0] == "auditor"


def may_read_file(reader: Reader, role: str, *, withheld: bool) -> bool:
    """Return whether a reader may see a file and its name, in an edition that is open to them.

    `role` is the kind of file. Partners and the Budget Bureau see neither the kinds that name people nor files that the
    unit has withheld.
    """
    return reader in SPEAKER_NAME_READERS or not (
        role in PERSONAL_DATA_FILE_ROLES or (withheld and role in WITHHOLDABLE)
    )


def filter_readable_files(capacity: str | None, document: Document, files: Iterable[PlanFile]) -> list[PlanFile]:
    """Return the files that a user may read in a capacity, or all files if the capacity is None."""
    reader = Reader.OWN if capacity is None else classify_reader(capacity, document)
    return [file for file in files if may_read_file(reader, file.role, withheld=file.withheld)]


class EditionStatus(Protocol):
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
class PlanMilestones:
    """The number of a plan's first consulted edition, and the time when the plan was submitted."""

    first_consulted_edition: int | None
    submitted_at: dt.datetime | None

    def stage_of(self, edition: EditionStatus) -> EditionAccessStage:
        """Return an edition's stage. Sealed editions after a consulted one also count as consulted."""
        if edition.state == EditionState.DRAFT:
            return EditionAccessStage.WORKING
        if self.submitted_at is not None and (edition.sealed_at is None or edition.sealed_at <= self.submitted_at):
            return EditionAccessStage.SUBMITTED
        return (
            EditionAccessStage.CONSULTED
            if self.first_consulted_edition is not None and edition.number >= self.first_consulted_edition
            else EditionAccessStage.SENT
        )

    def stage_of_plan(self) -> EditionAccessStage:
        """Return the stage of the files that belong to the plan as a whole, such as minutes and reports."""
        if self.submitted_at is not None:
            return EditionAccessStage.SUBMITTED
        return EditionAccessStage.CONSULTED if self.first_consulted_edition is not None else EditionAccessStage.WORKING


def load_plan_milestones(session: Session, document: Document) -> PlanMilestones:
    """Return a plan's first consulted edition and the time when the plan was submitted."""
    numbers = (round_.edition_number for round_ in consultations(session, document.id))
    return PlanMilestones(
        min((number for number in numbers if number is not None), default=None), document.submitted_at
    )


@dataclass(frozen=True, slots=True)
class ReadableEditions:
    """The parts of a plan that a user may read.

    `editions` maps edition IDs to numbers. `includes_plan_files` covers the files that belong to the plan as a whole.
    """

    editions: dict[int, int]
    includes_plan_files: bool

    def has(self, edition_id: int | None) -> bool:
        """Return whether the user may read an edition's files, or the plan-level files for None."""
        return self.includes_plan_files if edition_id is None else edition_id in self.editions


def find_readable_editions(
    session: Session, document: Document, reader: Reader, load_task_editions: Callable[[], Collection[int]]
) -> ReadableEditions:
    """Return the editions of a plan that a reader may read.

    `load_task_editions` returns the numbers of the editions that the user's open tasks are about. The user may also
    read those editions, unless they are drafts.
    """
    all_editions = EDITIONS.of(session, document.id)
    if all(reader in readers for readers in READERS_BY_STAGE.values()):
        return ReadableEditions({edition.id: edition.number for edition in all_editions}, includes_plan_files=True)
    milestones = load_plan_milestones(session, document)
    editions = {
        edition.id: edition.number
        for edition in all_editions
        if reader in READERS_BY_STAGE[milestones.stage_of(edition)]
    }
    reads_plan_files = reader in READERS_BY_STAGE[milestones.stage_of_plan()]
    candidates = [
        edition
        for edition in all_editions
        if milestones.stage_of(edition) is not EditionAccessStage.WORKING
        and not (reads_plan_files and edition.id in editions)
    ]
    task_edition_numbers = load_task_editions() if candidates else ()
    task_editions = {edition.id: edition.number for edition in candidates if edition.number in task_edition_numbers}
    return ReadableEditions(editions | task_editions, reads_plan_files or bool(task_editions))
