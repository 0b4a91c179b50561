"""Applies a large import of statistics in the background, after a user has confirmed its preview."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from typing_extensions import override

from saanphaen.engine import Actor, UnitOfWork
from saanphaen.workflows.core.jobs.queue import Progress, QueueRunner
from saanphaen.workflows.data.imports.applying import PreparedImport, apply_import, prepare_import
from saanphaen.workflows.data.imports.progress import shared_progress
from saanphaen.workflows.data.imports.table import DataTable
from saanphaen.workflows.data.versions import lock_catalogue
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.garbage_collection import collector_paused
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.reading import prepare_remembering
from saanphaen.workflows.imports.store import find_import, require_preview

MAX_VALUES_IN_REQUEST: Final = 20_000


@dataclass(frozen=True, slots=True)
class ApplyImport:
    """The job payload, which identifies the preview to apply and the person who confirmed it."""

    catalogue: str
    import_id: int
    revision: int
    person_id: str
    # The position in which the person was working.
    capacity: str
    # The office for which the choices about reading the file are remembered.
    office: str
    # The fingerprint of the preview that the person saw.
    seen: str
    # Whether the person accepted values that changed more than tenfold.
    confirmed: bool
    # Whether the person was shown the whole account of the file's numbers.
    confirms_layout: bool = False


class ImportRunner(QueueRunner[ApplyImport]):
    """Records all values in one transaction, with the permissions that the person has at that time."""

    kind = "data_import"
    payload_type = ApplyImport

    @override
    @collector_paused()
    def run(self, job: ApplyImport, progress: Progress, /) -> None:
        actor = Actor.recorded(job.person_id, job.capacity)
        with self._engine.reading() as read:
            if (previewed := _find_preview(read, job)) is None:
                return
            remember = prepare_remembering(previewed, confirms_layout=job.confirms_layout)
            table = DataTable.load(previewed.content)
            prepared = prepare_import(read.session, job.catalogue, previewed.name, table, now=read.now, actor=actor)
        with self._engine.unit_of_work(actor) as uow:
            lock_catalogue(uow.session, job.catalogue)
            if (stored := _find_preview(uow, job, lock=True)) is None:
                return
            if stored.content != previewed.content:  # An anonymisation changes it without a new revision.
                raise PreviewOutdated(target=True)
            remember(uow, job.office)
            with shared_progress(uow.session, job_key(stored), progress) as report:
                apply_import(
                    uow, stored, prepared, preview_fingerprint=job.seen, confirmed=job.confirmed, progress=report
                )


def _find_preview(uow: UnitOfWork, job: ApplyImport, *, lock: bool = False) -> StoredImport | None:
    """Return the job's preview, or None if it has been applied or deleted. Raises `PreviewOutdated`."""
    stored = find_import(uow.session, ImportKind.DATA, job.catalogue, job.import_id, lock=lock)
    if stored is None or not stored.is_preview:
        return None
    require_preview(stored, job.revision)
    return stored


def job_key(stored: StoredImport) -> str:
    """Return the key of the job for a preview in its present revision."""
    return f"{stored.id}:{stored.revision}"


@collector_paused()
def is_large(stored: StoredImport) -> bool:
    """Return whether a preview has too many values to record them during a request."""
    return DataTable.load(stored.content).size > MAX_VALUES_IN_REQUEST


@collector_paused()
def prepare_small_import(read: UnitOfWork, stored: StoredImport, actor: Actor) -> PreparedImport | None:
    """Prepare a preview for `start_import`, or return None if it `is_large`."""
    table = DataTable.load(stored.content)
    if table.size > MAX_VALUES_IN_REQUEST:
        return None
    return prepare_import(read.session, stored.scope, stored.name, table, now=read.now, actor=actor)


def start_import(
    uow: UnitOfWork,
    stored: StoredImport,
    prepared: PreparedImport | None,
    *,
    preview_fingerprint: str,
    confirmed: bool,
    office: str = "",
    confirms_layout: bool = False,
) -> None:
    """Apply a small import now, or queue a large one.

    A queued import saves the choices with which the file was read for `office`, and its confirmation of the layout.
    """
    if prepared is None:
        actor = uow.actor
        job = ApplyImport(
            catalogue=stored.scope,
            import_id=stored.id,
            revision=stored.revision,
            person_id=actor.id,
            capacity=actor.capacity,
            office=office,
            seen=preview_fingerprint,
            confirmed=confirmed,
            confirms_layout=confirms_layout,
        )
        ImportRunner.enqueue(uow, job, key=job_key(stored))
    else:
        apply_import(uow, stored, prepared, preview_fingerprint=preview_fingerprint, confirmed=confirmed)
