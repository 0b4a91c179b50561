"""Deletes the stored files that nothing refers to, once they have been unused for two weeks or were erased."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from itertools import islice
from pathlib import Path
from typing import Final

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, ProcessEngine, SystemClock, UnitOfWork
from saanphaen.web.administration.backups.data_folder import DatabaseIdentity, DataFolder, read_identity
from saanphaen.workflows.budget.monitoring.visits.queries import unused_by_visits
from saanphaen.workflows.core.files.models import UnusedFile
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.deadlines.conversation.queries import unused_by_notes
from saanphaen.workflows.participation.partnerships.queries import unused_by_partnerships
from saanphaen.workflows.plans.content.publication.queries import unused_as_copies
from saanphaen.workflows.plans.content.storage.image_uses import unused_images
from saanphaen.workflows.plans.editions.files import unreferenced_hashes

GRACE: Final = dt.timedelta(days=14)
"""How long a file stays after it was first found unused, so that a wrong restore can still be taken back."""
_UPLOAD_TIME: Final = dt.timedelta(days=1)
"""No file is deleted sooner after its upload, which may not have stored its reference yet."""
_FILES_PER_BATCH: Final = 200


def count_expired_files(engine: ProcessEngine, store: DirectoryStore) -> int:
    """Count the files that a purge would delete now."""
    if not DataFolder(store.root.parent).belongs_to(_identity(engine)):
        return 0
    count = len(_older_than_an_upload(list(store.unfinished_uploads())))
    for paths in _batches(store):
        with engine.reading() as read:
            count += len(_expired(read, _grace_periods(read, paths), store))
    return count


def purge_files(engine: ProcessEngine, store: DirectoryStore) -> int:
    """Note which files are unused, delete the expired ones and abandoned uploads, and return how many were deleted."""
    if not DataFolder(store.root.parent).adopt(_identity(engine)):
        return 0
    count = len(store.remove_unused(list(store.unfinished_uploads()), before=_upload_cutoff()))
    for paths in _batches(store):
        with engine.unit_of_work(SYSTEM) as uow:
            unused = _grace_periods(uow, paths)
            _forget(uow.session, [path.name for path in paths if path.name not in unused])
            for file in unused.values():
                uow.session.merge(file)
            expired = _expired(uow, unused, store)
        count += _remove(engine, store, expired)
    return count


def purge_erased_files(engine: ProcessEngine, store: DirectoryStore) -> None:
    """Delete only the unused files that were erased. That decision does not depend on the clock."""
    if not DataFolder(store.root.parent).belongs_to(_identity(engine)):
        return
    with engine.reading() as read:
        erased = read.session.scalars(select(UnusedFile.sha256).where(UnusedFile.uploaded_ns.is_(None))).all()
    for start in range(0, len(erased), _FILES_PER_BATCH):
        with engine.reading() as read:
            unused = _unreferenced(read.session, erased[start : start + _FILES_PER_BATCH])
        _remove(engine, store, [store.path_of(name) for name in unused])


def _remove(engine: ProcessEngine, store: DirectoryStore, paths: Sequence[Path]) -> int:
    if removed := store.remove_unused(paths, before=_upload_cutoff()):
        with engine.unit_of_work(SYSTEM) as uow:
            _forget(uow.session, [path.name for path in removed])
    return len(removed)


def _identity(engine: ProcessEngine) -> DatabaseIdentity:
    with engine.reading() as read:
        return read_identity(read.session.connection())


def _batches(store: DirectoryStore) -> Iterator[list[Path]]:
    paths = store.stored_paths()
    while batch := list(islice(paths, _FILES_PER_BATCH)):
        yield batch


def _grace_periods(uow: UnitOfWork, paths: Sequence[Path]) -> dict[str, UnusedFile]:
    """Return the unused files by hash. The grace begins now for one that is new here or was uploaded again."""
    hashes = _unreferenced(uow.session, [path.name for path in paths])
    noted = {file.sha256: file for file in uow.session.scalars(select(UnusedFile).where(UnusedFile.sha256.in_(hashes)))}
    unused = {}
    for path in paths:
        if path.name not in hashes or (uploaded_ns := _uploaded_ns(path)) is None:
            continue
        file = noted.get(path.name)
        if file is None or (file.uploaded_ns is not None and uploaded_ns > file.uploaded_ns):
            file = UnusedFile(sha256=path.name, delete_at=uow.now + GRACE, uploaded_ns=uploaded_ns)
        unused[path.name] = file
    return unused


def _unreferenced(session: Session, hashes: Sequence[str]) -> frozenset[str]:
    unused = unused_images(session, unreferenced_hashes(session, hashes))
    unused = unused_as_copies(session, unused_by_visits(session, unused))
    return unused_by_notes(session, unused_by_partnerships(session, unused))


def _expired(uow: UnitOfWork, unused: dict[str, UnusedFile], store: DirectoryStore) -> list[Path]:
    return _older_than_an_upload([store.path_of(name) for name, file in unused.items() if file.delete_at <= uow.now])


def _older_than_an_upload(paths: Sequence[Path]) -> list[Path]:
    cutoff_ns = _upload_cutoff() * 1e9
    return [path for path in paths if (uploaded_ns := _uploaded_ns(path)) is not None and uploaded_ns < cutoff_ns]


def _uploaded_ns(path: Path) -> int | None:
    """Return when a file was last uploaded, or None if another process has just removed it."""
    try:
        return path.stat().st_mtime_ns
    except FileNotFoundError:
        return None


def _upload_cutoff() -> float:
    return (SystemClock().now() - _UPLOAD_TIME).timestamp()  # File times follow the real clock.


def _forget(session: Session, hashes: Sequence[str]) -> None:
    session.execute(delete(UnusedFile).where(UnusedFile.sha256.in_(hashes)))
