"""Restores a backup. It is verified before and after loading, and the database is replaced atomically."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Final

from sqlalchemy import select
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import SystemClock, UnitOfWork, head_revision, knows_revision, open_database
from saanphaen.web.administration.backups.archive import BackupReader, ProgressCallback, open_archive
from saanphaen.web.administration.backups.data_folder import DataFolder, read_identity
from saanphaen.web.administration.backups.database_kinds import store_at
from saanphaen.web.administration.backups.disk_space import refuse_if_disk_full
from saanphaen.web.administration.backups.errors import (
    BackupRefused,
    NewerBackup,
    NoBackup,
    StoredFilesMissing,
    TargetNotEmpty,
)
from saanphaen.web.administration.backups.file_store import FileStore
from saanphaen.web.administration.backups.manifest import Manifest
from saanphaen.web.administration.backups.postgresql import verify_postgresql_dump
from saanphaen.web.administration.backups.restore_files import FileRestorer
from saanphaen.web.administration.backups.sqlite import verify_sqlite_dump
from saanphaen.web.administration.backups.stores import (
    AddedSetting,
    RestoreTarget,
    Store,
    count_rows_by_table,
    referenced_upload_hashes,
    verify_audit_log,
)
from saanphaen.web.administration.backups.upload_folder import UploadFolder
from saanphaen.web.administration.operations.models import SeenTime
from saanphaen.web.administration.restores.handover import Handover, Predecessor, inspect_folder, read_predecessors
from saanphaen.web.administration.restores.later_work import check_move, note_move
from saanphaen.web.administration.restores.unfinished import NAME_PREFIX
from saanphaen.web.core.config.databases import describe_database
from saanphaen.workflows.core.files.scratch import scratch_folder
from saanphaen.workflows.core.models import Setting

_DISK_FULL_MESSAGE: Final = (
    "Expected room for the database and the uploaded files, but a disk is full; the database is as it was."
    " Free some space and repeat the command."
)


@dataclass(frozen=True, slots=True, kw_only=True)
class RestoreResult:
    """The result of restoring a backup."""

    manifest: Manifest
    files: int  # the number of uploaded files that were added
    missing: tuple[str, ...]  # the backup's files that the file store lacks
    is_moved: bool  # a backup of SQLite was loaded into PostgreSQL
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
    file_store: Path | None = None,
    despite_missing_files: bool = False,
    services_run: bool = False,
    is_planned_move: bool = False,
    configured_sqlite_file: Path | None = None,
    despite_later_work: bool = False,
) -> RestoreResult:
    """Restore a backup into an empty database, or replace an existing database with it.

    A backup of SQLite can also be restored into PostgreSQL. The database is unusable until `finish_restore` has run.

    Args:
        path: The backup.
        database_url: The database to restore into.
        data_dir: The folder for uploaded files. Existing files are kept unless they are damaged.
        report_progress: Receives progress reports.
        force: Replace a database that holds data.
        despite_audit: Also accept a backup whose audit log failed verification when the backup was made.
        file_store: The file store, if the backup needs one and it is not beside the backup.
        despite_missing_files: Also accept a backup of which the file store lacks files.
        services_run: Whether a web server or a worker uses the data folder. A move would leave their work behind.
        is_planned_move: The operator vouches that the installation was stopped before the backup and has not run since.
        configured_sqlite_file: The database that the settings file names, which a move is about to leave.
        despite_later_work: Also move with a backup that is older than the SQLite file.

    Raises:
        BackupRefused: The backup or the target is unsuitable. The database is then unchanged, and no file is added.
    """
    store = store_at(database_url)
    stored = FileStore(path.parent).files if file_store is None else UploadFolder(file_store)
    folder = DataFolder(data_dir)
    files = FileRestorer(data_dir, report_progress)
    with open_archive(path) as backup:
        manifest = backup.manifest
        is_moved = manifest.store != store.name
        _ensure_compatible(manifest, store, despite_audit=despite_audit)
        if services_run and is_moved:
            raise BackupRefused(
                "Expected stopped services for a move, but a web server or a worker is running, and their work would"
                " stay behind in SQLite. Stop them, make a new backup and restore that one."
            )
        backup.check(report_progress)
        hashes = backup.stored_hashes()
        with store.target() as target:
            _ensure_replaceable(target, database_url, force=force)
            predecessors = _read_replaced(target)
            folder_before = inspect_folder(folder, {*hashes, *(file.name.rpartition("/")[2] for file in backup.files)})
            if not despite_missing_files:
                _refuse_if_missing(files.find_unavailable(hashes, stored), stored)
            with (
                refuse_if_disk_full(_DISK_FULL_MESSAGE),
                scratch_folder(_staging_directory(database_url, data_dir)) as staging,
                files.undone_on_failure(),
            ):
                dump = _extract_dump(backup, staging, report_progress)
                if is_moved:
                    move = check_move(
                        dump, manifest, folder, configured_sqlite_file, report_progress, accept_older=despite_later_work
                    )
                    predecessors = [*move.predecessors, *predecessors]
                    is_planned_move |= move.is_planned
                handover = Handover(
                    identity=manifest.installation,
                    made_at=manifest.made_at,
                    counts=dict(manifest.counts),
                    is_planned_move=is_planned_move,
                    folder=folder_before,
                    predecessors=predecessors,
                )
                files.copy_from_backup(backup)
                missing = files.copy_from_store(hashes, stored)
                if not despite_missing_files:
                    _refuse_if_missing(missing, stored)
                previous_database_note = target.load(dump, manifest, _as_setting(handover), report_progress)
    if is_moved:
        note_move(folder, manifest)
    else:  # A move has compared everything before its commit.
        _verify_restored_database(manifest, database_url, report_progress)
    return RestoreResult(
        manifest=manifest,
        files=files.added,
        missing=tuple(missing),
        is_moved=is_moved,
        previous_database_note=previous_database_note,
        is_outdated=manifest.revision != head_revision(),
    )


def record_recovery(uow: UnitOfWork, data_dir: Path) -> None:
    """Treat a database that other tools have recovered like a restore whose replaced database is lost."""
    connection = uow.session.connection()
    recovered_until = uow.session.scalars(select(SeenTime.latest_at)).one()
    handover = Handover(
        identity=read_identity(connection).id,
        made_at=recovered_until.isoformat(timespec="seconds"),
        counts={},
        is_planned_move=False,
        folder=inspect_folder(DataFolder(data_dir), referenced_upload_hashes(connection)),
        predecessors=[],
    )
    record = _as_setting(handover)
    uow.session.add(Setting(name=record.name, value=record.value))


def _ensure_compatible(manifest: Manifest, store: Store, *, despite_audit: bool) -> None:
    if not knows_revision(manifest.revision):
        raise NewerBackup(
            f"Expected a backup of this version or an older one, but it is of {manifest.product} with the database "
            f"at {manifest.revision}; install that version first."
        )
    if manifest.store not in (store.name, "sqlite"):
        raise BackupRefused(
            f"Expected a backup of {store.name}, but it is one of {manifest.store}, which cannot move to SQLite. Put"
            " the URL of a PostgreSQL database in SAANPHAEN_DATABASE_URL."
        )
    if not manifest.audit.verified and not despite_audit:
        raise BackupRefused(
            "Expected a backup with an intact audit trail, but it was broken when the backup was made; "
            "`--despite-audit` restores it anyway."
        )


def _ensure_replaceable(target: RestoreTarget, database_url: str, *, force: bool) -> None:
    name = describe_database(database_url)
    if not target.is_empty and not target.is_ours:
        raise TargetNotEmpty(
            f"Expected an empty database or one of Saanphaen, but {name} holds other tables; create another database."
        )
    if not target.is_empty and not force:
        raise TargetNotEmpty(
            f"Expected an empty database, but {name} holds data. Nothing was changed. Name an empty database, or add"
            " `--force` to replace the data."
        )


def _read_replaced(target: RestoreTarget) -> list[Predecessor]:
    """Read the decisions of the database that is about to be replaced. One that is corrupt counts as lost."""
    if target.is_empty:
        return []
    try:
        with target.connect() as connection:
            return read_predecessors(connection)
    except DBAPIError as error:
        if error.connection_invalidated:  # The server has gone away, which says nothing about its data.
            raise
        return []


def _as_setting(handover: Handover) -> AddedSetting:
    return AddedSetting(NAME_PREFIX + SystemClock().now().isoformat(), handover.encode())


def _refuse_if_missing(missing: list[str], store: UploadFolder) -> None:
    if missing:
        raise StoredFilesMissing(
            f"Expected the backup's uploaded files in {store.root}, but {len(missing):,} of them are missing or"
            f" damaged, such as {missing[0]}. Nothing was changed. Name a complete copy of the file store with"
            " `--file-store`, or restore the rest with `--despite-missing-files`."
        )


def _extract_dump(backup: BackupReader, folder: Path, report_progress: ProgressCallback) -> Path:
    """Extract the database into a folder, and verify its audit trail."""
    dump = folder / backup.dump.name
    backup.extract(backup.dump, dump)
    verify = verify_sqlite_dump if backup.manifest.store == "sqlite" else verify_postgresql_dump
    if verify(dump, report_progress) != backup.manifest.audit:
        raise NoBackup("Expected the audit trail that the manifest describes, but the dump holds another one.")
    return dump


def _verify_restored_database(manifest: Manifest, database_url: str, report_progress: ProgressCallback) -> None:
    database = open_database(database_url)
    try:
        with database.connect() as connection, connection.begin():
            audit, _findings = verify_audit_log(connection, report_progress)
            counts = count_rows_by_table(connection)
    finally:
        database.dispose()
    counts[Setting.__tablename__] -= 1  # the record of this restore
    if audit != manifest.audit or counts != dict(manifest.counts):
        raise BackupRefused("Expected the database as it was when the backup was made, but it is not; do not use it.")


def _staging_directory(database_url: str, data_dir: Path) -> Path:
    """Return a folder for temporary files. For SQLite it is the database's folder, so that renaming is atomic."""
    from sqlalchemy import make_url

    url = make_url(database_url)
    folder = Path(str(url.database)).parent if url.get_backend_name() == "sqlite" else data_dir
    folder.mkdir(parents=True, exist_ok=True)
    return folder
