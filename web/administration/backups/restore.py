"""Restores a backup. It is verified before and after loading, and the database is replaced atomically."""

from __future__ import annotations

import os
import tempfile
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from engine import head_revision, knows_revision, open_database
from web.administration.backups.archive import BackupReader, ProgressCallback, open_archive
from web.administration.backups.database_kinds import store_at
from web.administration.backups.disk_space import refuse_if_disk_full
from web.administration.backups.errors import BackupRefused, NewerBackup, NoBackup, TargetNotEmpty
from web.administration.backups.file_ownership import copy_ownership
from web.administration.backups.manifest import UPLOADS_PREFIX, Manifest
from web.administration.backups.stores import Store, count_rows_by_table, sha256_of, verify_audit_log
from web.core.config.databases import describe_database

_DISK_FULL_MESSAGE: Final = (
    "Expected room for the database and the uploaded files, but a disk is full; the database is as it was."
)


@dataclass(frozen=True, slots=True, kw_only=True)
class RestoreResult:
    """The result of restoring a backup."""

    manifest: Manifest
    files: int  # the number of uploaded files that were added
    previous_database_note: str  # a message that says where the previous database was kept, or empty
    is_outdated: bool  # the database needs `saanphaen db upgrade`


def restore_backup(
    path: Path,
    *,
    database_url: str,
    data_dir: Path,
    report_progress: ProgressCallback,
    force: bool = False,
    despite_audit: bool = False,
) -> RestoreResult:
    """Restore a backup into an empty database, or replace an existing database with it.

    Args:
        path: The backup.
        database_url: The database to restore into.
        data_dir: The folder for uploaded files. Existing files are kept unless they are damaged.
        report_progress: Receives progress reports.
        force: Replace a database that holds data.
        despite_audit: Also accept a backup whose audit log failed verification when the backup was made.

    Raises:
        BackupRefused: The backup or the target is unsuitable. The database is then unchanged.
    """
    store = store_at(database_url)
    with open_archive(path) as backup:
        _ensure_compatible(backup.manifest, store, despite_audit=despite_audit)
        backup.check(report_progress)
        with store.target() as target:
            if not target.is_empty and not force:
                raise TargetNotEmpty(
                    f"Expected an empty database, but {describe_database(database_url)}"
                    " holds data; `--force` replaces them."
                )
            if not target.is_empty and not target.is_ours:
                raise BackupRefused(
                    f"Expected an empty database or one of Saanphaen, but {describe_database(database_url)}"
                    " holds other tables."
                )
            staging_dir = _staging_directory(database_url, data_dir)
            with (
                refuse_if_disk_full(_DISK_FULL_MESSAGE),
                tempfile.TemporaryDirectory(prefix=".saanphaen-restore-", dir=staging_dir) as name,
            ):
                folder = Path(name)
                dump = folder / backup.dump.name
                backup.extract(backup.dump, dump)
                _verify_dump(backup.manifest, store, dump, folder, report_progress)
                added = _restore_files(backup, data_dir / "files", report_progress)
                previous_database_note = target.load(
                    dump, counts=backup.manifest.counts, audit=backup.manifest.audit, report_progress=report_progress
                )
        _verify_restored_database(backup.manifest, database_url, report_progress)
        return RestoreResult(
            manifest=backup.manifest,
            files=added,
            previous_database_note=previous_database_note,
            is_outdated=backup.manifest.revision != head_revision(),
        )


def _ensure_compatible(manifest: Manifest, store: Store, *, despite_audit: bool) -> None:
    if not knows_revision(manifest.revision):
        raise NewerBackup(
            f"Expected a backup of this version or an older one, but it is of {manifest.product} with the database "
            f"at {manifest.revision}; install that version first."
        )
    if manifest.store != store.name:
        raise BackupRefused(f"Expected a backup of {store.name}, but it is one of {manifest.store}.")
    if not manifest.audit.verified and not despite_audit:
        raise BackupRefused(
            "Expected a backup with an intact audit trail, but it was broken when the backup was made; "
            "`--despite-audit` restores it anyway."
        )


def _verify_dump(manifest: Manifest, store: Store, dump: Path, folder: Path, report_progress: ProgressCallback) -> None:
    if store.prove(dump, folder, report_progress) != manifest.audit:
        raise NoBackup("Expected the audit trail that the manifest describes, but the dump holds another one.")


def _verify_restored_database(manifest: Manifest, database_url: str, report_progress: ProgressCallback) -> None:
    database = open_database(database_url)
    try:
        with database.connect() as connection, connection.begin():
            audit, _findings = verify_audit_log(connection, report_progress)
            counts = count_rows_by_table(connection)
    finally:
        database.dispose()
    if audit != manifest.audit or counts != dict(manifest.counts):
        raise BackupRefused("Expected the database as it was when the backup was made, but it is not; do not use it.")


def _restore_files(backup: BackupReader, folder: Path, report_progress: ProgressCallback) -> int:
    """Restore the uploaded files, and return how many were added.

    A file whose hash equals its name is intact, and is kept even if the backup holds a damaged copy.
    """
    added = 0
    for number, member in enumerate(backup.files, start=1):
        report_progress("Bringing the files", number, len(backup.files))
        target = folder / member.name.removeprefix(UPLOADS_PREFIX)
        if target.is_file() and sha256_of(target) == target.name:
            continue
        target.parent.mkdir(parents=True, exist_ok=True)
        temporary_path = target.with_name(f"incoming-{os.getpid()}-{target.name}")
        try:
            backup.extract(member, temporary_path)
            for created_path in (folder, target.parent.parent, target.parent, temporary_path):
                copy_ownership(created_path, like=folder.parent)
            temporary_path.replace(target)
        finally:
            with suppress(FileNotFoundError):
                temporary_path.unlink()
        added += 1
    return added


def _staging_directory(database_url: str, data_dir: Path) -> Path:
    """Return a folder for temporary files. For SQLite it is the database's folder, so that renaming is atomic."""
    from sqlalchemy import make_url

    url = make_url(database_url)
    folder = Path(str(url.database)).parent if url.get_backend_name() == "sqlite" else data_dir
    folder.mkdir(parents=True, exist_ok=True)
    return folder
