"""Detects that an edition changed between the display of a task page and the submission of its form.

An edition is a version of a plan. The page carries the hashes of its files, so that nobody decides on files that they
have not seen. `capacity` is the position in which the user acts, which determines the files that they may read.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from http import HTTPStatus
from itertools import chain
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.plans.access.edition_access import filter_readable_files
from saanphaen.workflows.plans.editions.lifecycle import (
    files_of,
    find_document,
    find_documents,
    find_edition,
    hash_files,
    lock_edition,
)
from saanphaen.workflows.plans.editions.submission_package import plan_level_files
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.records import EDITIONS, FILES
from saanphaen.workflows.plans.states import EditionState, FileRole

_REQUIRED_FIELD_COUNT: Final = 4
_SHORT_HASH_LENGTH: Final = 16  # short, because a national meeting's page carries the file hashes of all plans
_MAX_EDITIONS: Final = 200


@dataclass(frozen=True, slots=True)
class ShownEdition:
    """An edition as a page showed it. `plan_file_hashes` holds the hashes of the files of the plan as a whole."""

    plan_key: str
    edition: int
    hash: str
    plan_file_hashes: tuple[str, ...]
    # The hash of the uploaded files, without the content written online. Only the error message uses it.
    non_content_hash: str = field(default="", compare=False)


@dataclass(frozen=True, slots=True)
class EditionDifference:
    """How a plan differs from what a page showed: in the edition, its files, or the files of the whole plan."""

    title: str
    shown_number: int | None  # the edition shown, or None if the page did not report one
    now: int | None  # the current edition, or None if there is no longer anything to decide on
    changed_at: dt.datetime | None
    files: tuple[str, ...] = ()  # the names of the edition's current files
    same_edition: bool = False  # the edition and its files are unchanged
    only_content: bool = False  # only the edition's content has changed
    added_files: tuple[tuple[str, dt.datetime], ...] = ()  # name and upload time of new files of the whole plan
    removed_count: int = 0  # the number of files removed from the whole plan
    # role and upload time of new files that the user may not read
    unreadable_files: tuple[tuple[str, dt.datetime], ...] = ()


class ShownChanged(DomainError):
    """Expected the files that the page showed, but they have changed; review them and send again.

    The files or drafts changed after the page was opened. Review them and submit again.
    """

    code = "shown_changed"
    status = HTTPStatus.CONFLICT

    def __init__(self, changes: Collection[EditionDifference]) -> None:
        super().__init__(plans=[change.title for change in changes])
        self.changes = tuple(changes)


def editions_shown_by_task(session: Session, task: Task) -> tuple[ShownEdition, ...]:
    """Return the editions on which an open task decides. The planners' own tasks have none."""
    return _load_shown_editions(session, *editions_for_task(session, task).items())


@once_per_reading
def _load_shown_editions(session: Session, *numbers: tuple[str, int]) -> tuple[ShownEdition, ...]:
    return _snapshot_editions(session, _load_editions(session, dict(numbers)).items())


def selectable_editions(session: Session, plan_key: str) -> tuple[ShownEdition, ...]:
    """Return the editions from which the planners choose the one to submit."""
    document = find_document(session, plan_key)
    newest = EDITIONS.of(session, document.id)[::-1][:_MAX_EDITIONS] if document else ()
    return _snapshot_editions(session, [(plan_key, edition) for edition in newest])


def ensure_shown_editions_unchanged(
    session: Session,
    task: Task,
    seen: Collection[ShownEdition],
    *,
    chosen_edition: int | None = None,
    capacity: str | None = None,
) -> None:
    """Check that the editions still match what a task page showed, and lock them until the transaction ends.

    Args:
        session: The session.
        task: The open task.
        seen: The editions as the page showed them.
        chosen_edition: The number of the edition chosen in the form, if the task submits one.
        capacity: The user's position. The error names no file that is withheld from that position.

    Raises:
        ShownChanged: Something has changed. The error says what and when.
    """
    if (
        error := find_changes_since_shown(
            session, task, seen, chosen_edition=chosen_edition, capacity=capacity, lock=True
        )
    ) is not None:
        raise error


def find_changes_since_shown(
    session: Session,
    task: Task,
    seen: Collection[ShownEdition],
    *,
    chosen_edition: int | None,
    capacity: str | None,
    lock: bool = False,
) -> ShownChanged | None:
    """Return an error that lists what has changed since a task page was shown, or None.

    With `lock`, the editions are locked until the transaction ends.
    """
    edition_numbers = editions_for_task(session, task)
    if not edition_numbers and chosen_edition is not None and task.business_key:
        edition_numbers = {task.business_key: chosen_edition}
        seen = [shown for shown in seen if shown.edition == chosen_edition]
    editions = _load_editions(session, edition_numbers)
    if lock:
        _lock_editions(session, editions.values())
    seen_by_plan = {shown.plan_key: shown for shown in seen}
    current_by_plan = {shown.plan_key: shown for shown in _snapshot_editions(session, editions.items())}
    changed_keys = [
        key for key in {**seen_by_plan, **current_by_plan} if seen_by_plan.get(key) != current_by_plan.get(key)
    ]
    differences = [
        _difference(session, key, seen_by_plan.get(key), current_by_plan.get(key), capacity) for key in changed_keys
    ]
    return ShownChanged(differences) if differences else None


def serialise_shown_editions(shown: Collection[ShownEdition]) -> str:
    """Serialise the shown editions so that a page can send them back with its form."""
    return " ".join(
        f"{snapshot.plan_key}:{snapshot.edition}:{snapshot.hash}:{','.join(snapshot.plan_file_hashes)}:{snapshot.non_content_hash}"
        for snapshot in shown
    )


def parse_shown_editions(serialised: str) -> tuple[ShownEdition, ...]:
    """Parse the output of `serialise_shown_editions`. Malformed entries are skipped, and so count as not shown."""
    snapshots: list[ShownEdition] = []
    for entry in serialised.split():
        parts = entry.split(":")
        if len(parts) not in {_REQUIRED_FIELD_COUNT, _REQUIRED_FIELD_COUNT + 1}:
            continue
        plan_key, number, edition_hash, joined_hashes, *optional_parts = parts
        if number.isdecimal() and len(number) < _SHORT_HASH_LENGTH:
            plan_file_hashes = tuple(filter(None, joined_hashes.split(",")))
            snapshots.append(ShownEdition(plan_key, int(number), edition_hash, plan_file_hashes, *optional_parts))
    return tuple(snapshots)


def _load_editions(session: Session, edition_numbers: Mapping[str, int]) -> dict[str, Edition]:
    """Return the editions by plan key, in the order of `edition_numbers`."""
    documents = find_documents(session, edition_numbers)
    editions = EDITIONS.of_each(session, [document.id for document in documents.values()])
    return {
        key: edition
        for key, document in documents.items()
        for edition in editions[document.id]
        if edition.number == edition_numbers[key]
    }


def _snapshot_editions(session: Session, editions: Collection[tuple[str, Edition]]) -> tuple[ShownEdition, ...]:
    """Return a snapshot of each edition with its current files. One query serves any number of editions."""
    if not editions:
        return ()
    plan_ids = {edition.document_id for _key, edition in editions}
    files: defaultdict[tuple[int, int | None], list[PlanFile]] = defaultdict(list)
    for file in chain.from_iterable(FILES.of_each(session, plan_ids).values()):
        files[file.document_id, file.edition_id].append(file)
    snapshots = []
    for key, edition in editions:
        edition_files = files[edition.document_id, edition.id]
        non_content_hash = hash_files([file for file in edition_files if file.role != FileRole.CONTENT])[
            :_SHORT_HASH_LENGTH
        ]
        snapshots.append(
            ShownEdition(
                key,
                edition.number,
                hash_files(edition_files),
                _hashes(files[edition.document_id, None]),
                non_content_hash,
            )
        )
    return tuple(snapshots)


def _lock_editions(session: Session, editions: Collection[Edition]) -> None:
    """Block uploads and removals by taking their locks in the same order: first the plan, then its draft."""
    plans = select(Document.id).where(Document.id.in_([edition.document_id for edition in editions]))
    session.execute(plans.order_by(Document.id).with_for_update(key_share=True))
    for edition in editions:
        if edition.state == EditionState.DRAFT:
            lock_edition(session, edition)


def _hashes(files: Sequence[PlanFile]) -> tuple[str, ...]:
    return tuple(sorted(map(_short_hash, files)))


def _short_hash(file: PlanFile) -> str:
    return hash_files([file])[:_SHORT_HASH_LENGTH]


def _difference(
    session: Session, plan_key: str, shown: ShownEdition | None, current: ShownEdition | None, capacity: str | None
) -> EditionDifference:
    """Describe how a plan's current edition differs from the one shown, naming only files the user may read."""
    document = find_document(session, plan_key)
    edition = find_edition(session, document, current.edition) if document is not None and current is not None else None
    title = document.title if document is not None else plan_key
    if shown is None or current is None or document is None or edition is None:
        return EditionDifference(
            title, shown.edition if shown else None, current.edition if current else None, changed_at=None
        )
    is_same_number = shown.edition == current.edition
    added_files = [
        file for file in plan_level_files(session, document) if _short_hash(file) not in shown.plan_file_hashes
    ]
    readable_files = filter_readable_files(capacity, document, added_files)
    return EditionDifference(
        title=title,
        shown_number=shown.edition,
        now=current.edition,
        changed_at=edition.changed_at if is_same_number else edition.sealed_at or edition.changed_at,
        files=tuple(file.name for file in filter_readable_files(capacity, document, files_of(session, edition))),
        same_edition=is_same_number and shown.hash == current.hash,
        only_content=is_same_number
        and shown.hash != current.hash
        and shown.non_content_hash == current.non_content_hash,
        added_files=tuple((file.name, file.uploaded_at) for file in readable_files),
        unreadable_files=tuple((file.role, file.uploaded_at) for file in added_files if file not in readable_files),
        removed_count=len(set(shown.plan_file_hashes) - set(current.plan_file_hashes)),
    )
