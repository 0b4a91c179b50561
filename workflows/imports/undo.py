"""The records that an import keeps for its undo, and the errors that prevent an undo.

Each feature that imports files has its own undo command.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import delete

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.models import ImportState, RememberedChoice, StoredImport

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

UNDO_REASON: Final = "ยกเลิกการนำเข้าไฟล์"
"""The reason that is logged for each change of an undo. Later staff imports recognise undone rows by it."""
_MAX_LISTED_DEPENDENCIES: Final = 20


@dataclass(frozen=True, slots=True)
class ContentRecord:
    """The import wrote the entries of the plan's change log after `after`, up to and including `last`."""

    after: int
    last: int


@dataclass(frozen=True, slots=True)
class OpinionRecord:
    """The import's entry in the history of the consultation, if it added any opinion."""

    # The id of that history entry.
    act: int | None


@dataclass(frozen=True, slots=True)
class HolidayRecord:
    """The import's revision of the calendar."""

    revision: int


@dataclass(frozen=True, slots=True)
class TreeRecord:
    """The version of a reference tree that the import added, if any."""

    version: int | None


@dataclass(frozen=True, slots=True)
class DataRecord:
    """The batches that the import added to a data catalogue, and the number of their values by measure."""

    batches: Sequence[int]
    measures: Sequence[tuple[str, int]]


@dataclass(frozen=True, slots=True)
class WrittenRow:
    """An office, person, term, acting order or absence that an import added or changed."""

    table: str
    key: Any
    before: Mapping[str, Any]  # the changed columns; empty for a new row
    digest: str  # A hash of the imported values, to detect later edits.


@dataclass(frozen=True, slots=True)
class StaffRecord:
    """The changes that a staff list made to the register."""

    rows: Sequence[WrittenRow]
    without_account: Sequence[str]  # people with a new record or email address who had never signed in
    request: int | None  # the approval request of the import


class Use(StrEnum):
    """How later work depends on an import."""

    EDITED = "edited"
    REMOVED = "removed"
    # A later import lists the item too.
    LISTED = "listed"
    LINKED = "linked"
    ASSIGNED = "assigned"
    COMMENTED = "commented"
    # The item is part of a province's proposal for its cluster's plan.
    OFFERED = "offered"
    CITED = "cited"
    # The item is in a submitted, read-only edition of the plan.
    SEALED = "sealed"
    SIGNED_IN = "signed_in"
    # The person has already worked in the imported position.
    ACTED = "acted"
    HAS_TASKS = "has_tasks"
    APPOINTED = "appointed"
    # The imported organisation has been invited or is in use.
    TAKES_PART = "takes_part"
    # The opinion has been put into a group.
    GROUPED = "grouped"
    ANSWERED = "answered"
    PUBLISHED = "published"
    DEADLINE_PASSED = "deadline_passed"
    ESCALATED = "escalated"


class Dependency(NamedTuple):
    """A piece of later work, with the name of the item that it concerns."""

    use: Use
    name: str


class ImportInUse(DomainError):
    """Expected an import on which no later work depends. `dependencies` names the first of `count` pieces."""

    code = "import_in_use"
    user_message = N_("This import cannot be withdrawn, because later work depends on it.")
    dependencies: Sequence[Dependency] = ()
    count = 0


class AlreadyUndone(DomainError):
    """Expected an import that is in effect, but it has been undone."""

    code = "import_already_undone"
    user_message = N_("This import has already been withdrawn. You can import the file again.")


class NothingToUndo(DomainError):
    """Expected an import with changes that are in effect, but it has none."""

    code = "import_nothing_to_undo"
    user_message = N_("This import has no changes to withdraw.")


class UndoUnavailable(DomainError):
    """Expected a record of what the import changed, but an earlier release kept none or it has been deleted."""

    code = "import_undo_unavailable"
    user_message = N_(
        "This import cannot be withdrawn here. It was made with an earlier release, or the record of its changes has "
        "been deleted. Correct the items individually."
    )


def require_unused(dependencies: Iterable[Dependency]) -> None:
    """Raise `ImportInUse` if there is any dependency."""
    if distinct := list(dict.fromkeys(dependencies)):
        description = "; ".join(
            f"{dependency.name} ({dependency.use})" for dependency in distinct[:_MAX_LISTED_DEPENDENCIES]
        )
        error = ImportInUse(f"Expected an import on which no later work depends, but found: {description}.")
        error.dependencies = distinct[:_MAX_LISTED_DEPENDENCIES]
        error.count = len(distinct)
        raise error


def mark_undone(uow: UnitOfWork, stored: StoredImport, operator: str = "") -> None:
    """Close an import, forget its choices and record who undid it. `operator` is the system account of a command."""
    stored.state = ImportState.UNDONE.value
    stored.changed_at = uow.now
    stored.undo = dump({"by": uow.actor.id, "operator": operator})
    uow.session.execute(delete(RememberedChoice).filter_by(import_id=stored.id))
