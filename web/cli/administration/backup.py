"""`saanphaen backup`: back up the database and uploads to one file while the services keep running."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import AbstractContextManager
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.administration.backup_upkeep import note_returned_files, prune_backups
from saanphaen.web.cli.exit_process import unwind_when_terminated
from saanphaen.web.cli.output import print_as_json, print_line, stage_progress

if TYPE_CHECKING:
    from sqlalchemy import Connection

    from saanphaen.web.administration.backups.create import BackupResult
    from saanphaen.web.administration.backups.file_store import StoreUpdate
    from saanphaen.web.core.config.settings import Settings


@click.command("backup", short_help="Back up the database and uploads to one file.")
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path), required=False)
@click.option("--json", "as_json", is_flag=True, help="Print the backup's manifest as JSON.")
@click.option("--files-only", is_flag=True, help="Only copy new uploads to the file store, and delete nothing.")
@click.option("--latest", is_flag=True, help="Only verify last night's backup, and print its path.")
@click.pass_context
def command(ctx: click.Context, *, file: Path | None, as_json: bool, files_only: bool, latest: bool) -> None:
    """Back up the database and uploaded files to FILE while the services keep running.

    The command verifies the audit log in the copy and reads FILE back to check it. If the audit log is broken, an
    upload is missing or altered, or pg_dump is newer than the server, it still writes FILE, reports the problem and
    exits with status 1. A loss that `saanphaen accept-loss` has recorded is no problem.

    The backup contains no settings or keys. The manual's off-site copy adds them. It uses --latest, which exits with
    status 1 unless the backup folder has a good, undamaged backup of the last 30 hours.

    Without FILE, it creates a nightly backup in SAANPHAEN_BACKUP_DIR and keeps the newest SAANPHAEN_BACKUPS_KEPT good
    backups there. When root starts a nightly backup, it runs as the service account. It deletes nothing and exits
    with status 1 while deleting is paused, as after a jump of the clock (see `saanphaen time`).

    With SAANPHAEN_BACKUP_FILE_STORE=1, nightly backups share one copy of each upload in the folder `file-store` beside
    them, and drop the files there that nothing needs. FILE always contains its uploads.
    """
    from saanphaen.engine import SystemClock
    from saanphaen.web.administration.backups.create import make_backup
    from saanphaen.web.administration.backups.file_store import FileStore
    from saanphaen.web.administration.backups.nightly_folder import new_backup_path
    from saanphaen.web.cli.context import read_settings, report_database, switch_to_service_account
    from saanphaen.web.core.config.databases import url_without_pooler

    if files_only + latest + (file is not None or as_json) > 1:
        option = "--latest" if latest else "--files-only"
        raise click.UsageError(f"Expected {option} without FILE and other options, because it writes no backup.")
    settings = read_settings()
    folder = None
    if file is None:
        folder = settings.backup_dir
        if folder is None:
            raise click.UsageError("Expected a FILE, or the folder of the nightly backups in SAANPHAEN_BACKUP_DIR.")
        switch_to_service_account(settings)
        if latest:
            print_line(str(_verify_latest(folder, settings)))
            return
        if files_only:
            ctx.exit(0 if _update_file_store(folder, settings) else 1)
        file = new_backup_path(folder, SystemClock().now())
    url = url_without_pooler(settings.database_url, settings.database_server)
    with unwind_when_terminated(), stage_progress() as report_progress:
        backup = make_backup(
            file.absolute(),
            database_url=url,
            data_dir=settings.data_dir,
            report_progress=report_progress,
            file_store=FileStore(folder) if folder is not None and settings.backup_file_store else None,
        )
    report_database(url)
    if as_json:
        print_as_json(asdict(backup.manifest))
    else:
        _print_summary(file, backup)
    problems = list(_problems_of(backup, settings))
    for problem in problems:
        _print_problem(problem)
    if backup.accepted:
        note_returned_files(settings)
    if folder is not None:
        prune_backups(file, backup, settings)
    ctx.exit(1 if problems or not backup.manifest.is_sound else 0)


def _verify_latest(folder: Path, settings: Settings) -> Path:
    """Return last night's backup, after reading it and finding its files in the file store."""
    from saanphaen.web.administration.backups.archive import open_archive
    from saanphaen.web.administration.backups.data_folder import DataFolder
    from saanphaen.web.administration.backups.errors import BackupRefused
    from saanphaen.web.administration.backups.file_store import FileStore
    from saanphaen.web.administration.backups.nightly_folder import last_nights_backup

    path = last_nights_backup(folder, installation=DataFolder(settings.data_dir).owner())
    store = FileStore(folder).files
    with open_archive(path) as backup, stage_progress() as report_progress:
        backup.check(report_progress)
        if not all(store.path_of(name).is_file() for name in backup.stored_hashes()):
            raise BackupRefused(
                f"Expected the uploaded files of {path} in {store.root}, but some are missing. Run `saanphaen backup`."
            )
    return path


def _update_file_store(folder: Path, settings: Settings) -> bool:
    """Copy new uploads to the file store, and return whether all is well. Only a damaged one needs the database."""
    from saanphaen.web.administration.backups.errors import FileStoreBusy
    from saanphaen.web.administration.backups.file_store import FileStore
    from saanphaen.web.administration.backups.upload_folder import UploadFolder

    if not settings.backup_file_store:
        raise click.UsageError("Expected a file store for --files-only: set SAANPHAEN_BACKUP_FILE_STORE=1.")
    uploads = UploadFolder.of_installation(settings.data_dir)
    try:
        with stage_progress() as report_progress:
            update = FileStore(folder).update(uploads, report_progress, wait=False)
    except FileStoreBusy:
        print_line("Another backup is updating the file store, so there is nothing to do.")
        return True
    _print_update(update)
    altered = set(update.altered) - _read_accepted_losses(settings) if update.altered else set()
    for problem in _describe_lost_uploads(settings, altered=altered):
        _print_problem(problem)
    if update.lacks_source:
        _print_problem(
            f"Expected uploaded files in {uploads.root}, but it is missing or empty. The file store keeps its files."
            " Check that the disk is mounted, or bring them back with `saanphaen restore --files-only`."
        )
    return not altered and not update.lacks_source


def _print_summary(file: Path, backup: BackupResult) -> None:
    manifest = backup.manifest
    if manifest.uses_file_store:
        files = f"a list of {manifest.stored_files:,} uploaded files in the file store"
    else:
        files = f"{sum(member.name.startswith('files/') for member in manifest.members):,} uploaded files"
    rows = sum(manifest.counts.values())
    print_line(f"{file}: {backup.size:,} bytes, {rows:,} rows, {files}, revision {manifest.revision}.")
    audit = manifest.audit
    print_line(f"Audit trail: {audit.lines} lines in {audit.chains} chains, heads {audit.heads}.")
    if manifest.accepted:
        print_line(f"Lost files whose loss was accepted: {len(manifest.accepted):,}.")
    if backup.store_update is not None:
        _print_update(backup.store_update)


def _print_update(update: StoreUpdate) -> None:
    print_line(f"File store: {update.copied:,} files copied, {len(update.held):,} in all.")
    for name in update.lost:
        print_line(f"The store has a damaged copy of the deleted upload {name}, which earlier backups need.")


def _problems_of(backup: BackupResult, settings: Settings) -> Iterator[str]:
    from saanphaen.web.administration.backups.postgresql_clients import installation_advice
    from saanphaen.web.administration.backups.postgresql_versions import major_version

    manifest = backup.manifest
    update = backup.store_update
    altered = set(manifest.altered if update is None else update.altered)
    for finding in backup.findings:
        yield f"chain {finding.instance_id}, line {finding.seq}: {finding.reason}"
    yield from _describe_lost_uploads(
        settings, missing=manifest.lost_files - altered, altered=altered - backup.accepted
    )
    if manifest.lost_files:
        yield (
            "This backup does not count as good, so no old one is deleted. `saanphaen accept-loss --reason TEXT` brings"
            " back the files that a nightly backup has, and lets you accept the loss of the others."
        )
    if update is not None and (lost := update.held & (backup.referenced - update.uploads | altered)):
        yield (
            f"The data folder has lost {len(lost):,} uploaded files that the file store still has. Check that its disk"
            " is mounted, or bring them back with `saanphaen restore --files-only`."
        )
    if manifest.has_newer_client:
        server = major_version(manifest.store_version)
        yield (
            f"pg_dump {major_version(manifest.client_version)} is newer than the server, PostgreSQL {server}, "
            "so this backup may not load into it and does not count as good. Back up again with matching client "
            f"programs: {installation_advice(server)}"
        )


def _connect(settings: Settings) -> AbstractContextManager[Connection]:
    """Connect to the database, whichever release it is of."""
    from saanphaen.web.administration.backups.data_folder import connect
    from saanphaen.web.core.config.databases import ensure_installed, url_without_pooler

    url = url_without_pooler(settings.database_url, settings.database_server)
    ensure_installed(url)
    return connect(url)


def _read_accepted_losses(settings: Settings) -> frozenset[str]:
    from saanphaen.web.administration.backups.lost_uploads import accepted_losses

    with _connect(settings) as connection:
        return accepted_losses(connection)


def _describe_lost_uploads(settings: Settings, *, altered: Collection[str], missing: Collection[str] = ()) -> list[str]:
    from saanphaen.web.administration.backups.upload_names import describe_uploads

    if not missing and not altered:
        return []
    with _connect(settings) as connection:
        descriptions = describe_uploads(connection, {*missing, *altered})
    return [
        f"uploaded file {name}: "
        + (
            "its bytes are not those that were uploaded."
            if name in altered
            else "the database names it, but it is not in the data folder."
        )
        + ("" if description == name else f" It is {description}.")
        for name, description in descriptions.items()
    ]


def _print_problem(message: str) -> None:
    """Print a problem to standard error."""
    click.echo(message, err=True)
