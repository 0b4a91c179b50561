"""Creates a backup archive of the database and the uploaded files, and verifies it by reading it back."""

from __future__ import annotations

import importlib.metadata
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import UTC
from pathlib import Path
from typing import Final

from saanphaen.engine import AuditFinding, SystemClock
from saanphaen.web.administration.backups.archive import (
    DUMPS,
    BackupWriter,
    ProgressCallback,
    open_archive,
    write_archive,
)
from saanphaen.web.administration.backups.data_folder import connect, identity_at
from saanphaen.web.administration.backups.database_kinds import store_at
from saanphaen.web.administration.backups.disk_space import refuse_if_disk_full
from saanphaen.web.administration.backups.errors import BackupRefused
from saanphaen.web.administration.backups.file_store import FileStore, StoreUpdate
from saanphaen.web.administration.backups.lost_uploads import accepted_losses
from saanphaen.web.administration.backups.manifest import (
    FILE_LIST_NAME,
    FORMAT,
    FORMAT_WITH_FILE_STORE,
    UPLOADS_PREFIX,
    Manifest,
)
from saanphaen.web.administration.backups.nightly_folder import ensure_backup_folder
from saanphaen.web.administration.backups.stores import Dump
from saanphaen.web.administration.backups.upload_folder import UploadFolder, sha256_of
from saanphaen.web.core.config.databases import describe_database, ensure_installed

_WRITING: Final = "Writing the file"
# empty in a new database
_USER_DATA_TABLES: Final = ("org_person", "web_account", "bpm_process_instance", "bpm_draft")


@dataclass(frozen=True, slots=True, kw_only=True)
class BackupResult:
    """A newly created backup, with any problems found in its audit log."""

    manifest: Manifest
    size: int  # bytes of the file
    findings: tuple[AuditFinding, ...]  # the first failures of the audit log's verification
    referenced: frozenset[str]  # the uploaded files that the database names
    accepted: frozenset[str]  # the uploaded files whose loss was accepted, even if they have returned since
    store_update: StoreUpdate | None


def make_backup(
    path: Path,
    *,
    database_url: str,
    data_dir: Path,
    report_progress: ProgressCallback,
    file_store: FileStore | None = None,
) -> BackupResult:
    """Write a backup while the installation keeps running, and verify it by reading it back.

    With `file_store`, the uploaded files go there, and the backup only lists them.

    Raises:
        DatabaseUnavailable: There is no installation, or it does not answer.
        BackupRefused: There is nothing to back up, no place for it, or a program is missing; nothing is left behind.
    """
    ensure_backup_folder(path.parent)
    store = store_at(database_url)
    ensure_installed(database_url)
    uploads = UploadFolder.of_installation(data_dir)
    with (
        refuse_if_disk_full(
            f"Expected room for the backup in {path.parent}, but the disk is full; nothing was left there."
        ),
        write_archive(path) as writer,
        tempfile.TemporaryDirectory(prefix=".saanphaen-backup-", dir=path.parent) as name,
    ):
        dump = store.dump(Path(name), report_progress)
        if not any(dump.counts.get(table) for table in _USER_DATA_TABLES):
            raise BackupRefused(
                f"Expected an installation, but the database {describe_database(database_url)} is empty:"
                " nobody has an account and nothing was ever begun. Is it the right one?"
            )
        with connect(database_url) as connection:
            accepted = accepted_losses(connection)
        # Files are listed after the dump. A file is stored before the row that refers to it, so none can be missed.
        if file_store is None:
            update = None
            present = frozenset(uploads.hashes())
            paths = map(uploads.path_of, sorted(present))
            files = {f"{UPLOADS_PREFIX}{file.relative_to(uploads.root)}": file for file in paths}
        else:
            update = file_store.update(uploads, report_progress, check_day=SystemClock().now().date())
            present = update.held & (update.uploads | dump.files)
            files = {FILE_LIST_NAME: _write_list(Path(name) / FILE_LIST_NAME, sorted(present))}
        _write_members(writer, dump, files, report_progress)
        manifest = Manifest(
            made_at=SystemClock().now().astimezone(UTC).isoformat(timespec="seconds"),
            product=importlib.metadata.version("saanphaen"),
            store=dump.store,
            store_version=dump.store_version,
            client_version=dump.client_version,
            installation=identity_at(database_url).id,
            sqlite_file=describe_database(database_url) if dump.store == "sqlite" else "",
            revision=dump.revision,
            audit=dump.audit,
            counts=dump.counts,
            members=tuple(writer.members),
            missing=tuple(sorted(dump.files - present)),
            stored_files=0 if file_store is None else len(present),
            format=FORMAT if file_store is None else FORMAT_WITH_FILE_STORE,
        )
        manifest = replace(manifest, accepted=tuple(sorted(manifest.lost_files & accepted)))
        writer.close_with(manifest)
    with open_archive(path) as backup:
        backup.check(report_progress)
    return BackupResult(
        manifest=manifest,
        size=path.stat().st_size,
        findings=dump.findings,
        referenced=dump.files,
        accepted=accepted,
        store_update=update,
    )


def _write_list(path: Path, hashes: Sequence[str]) -> Path:
    with path.open("w", encoding="ascii") as file:
        file.writelines(f"{name}\n" for name in hashes)
    return path


def _write_members(
    writer: BackupWriter, dump: Dump, files: Mapping[str, Path], report_progress: ProgressCallback
) -> None:
    total = sum(file.stat().st_size for file in (dump.path, *files.values()))
    done = 0

    def count_bytes(count: int) -> None:
        nonlocal done
        done += count
        report_progress(_WRITING, done, total)

    compress = dump.store == "sqlite"  # pg_dump compresses its output, and uploads are already compressed.
    if writer.add(DUMPS[dump.store], dump.path, compress=compress, report_progress=count_bytes).sha256 != sha256_of(
        dump.path
    ):
        raise BackupRefused("Expected the dump as it was written, but the disk gave back something else.")
    for name, file in files.items():
        writer.add(name, file, compress=name == FILE_LIST_NAME, report_progress=count_bytes)
