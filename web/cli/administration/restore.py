"""`saanphaen restore`: restore the database and uploads from a backup."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.exit_process import unwind_when_terminated
from saanphaen.web.cli.output import print_line, stage_progress

if TYPE_CHECKING:
    from saanphaen.web.administration.restores.restore import RestoreResult
    from saanphaen.web.core.config.settings import Settings


@click.command("restore", short_help="Restore a backup.")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path), required=False)
@click.option("--force", is_flag=True, help="Replace a database that already contains data.")
@click.option(
    "--despite-audit", is_flag=True, help="Restore even if the backup's audit log was broken when it was made."
)
@click.option(
    "--file-store",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    help="The file store. Default: `file-store` beside FILE or, with --files-only, in SAANPHAEN_BACKUP_DIR.",
)
@click.option("--despite-missing-files", is_flag=True, help="Restore even if the file store lacks files of the backup.")
@click.option(
    "--despite-later-work", is_flag=True, help="Move to PostgreSQL even if the SQLite file has changed since."
)
@click.option(
    "--planned-move", is_flag=True, help="Suspend nothing, because the old server was stopped before this backup."
)
@click.option(
    "--suspend-access", is_flag=True, help="Only suspend tokens and links, after other tools recovered the database."
)
@click.option("--resume-access", is_flag=True, help="Only resume the tokens and links that a restore has suspended.")
@click.option("--files-only", is_flag=True, help="Only bring back the uploads that the current database needs.")
def command(
    *,
    file: Path | None,
    force: bool,
    despite_audit: bool,
    file_store: Path | None,
    despite_missing_files: bool,
    despite_later_work: bool,
    planned_move: bool,
    suspend_access: bool,
    resume_access: bool,
    files_only: bool,
) -> None:
    """Restore the backup FILE into the configured database, which must be empty, and the data folder.

    Stop `serve` and `worker` first. The command checks the whole file and its audit log before it changes anything. It
    then loads the database atomically and verifies it again.

    With --force, an existing SQLite file is kept next to the new one; on PostgreSQL the tables are replaced in one
    transaction. After restoring a backup from an older version, run `saanphaen db upgrade`.

    Access that was revoked and names that were erased after the backup are carried over from the replaced database. If
    that is lost, service tokens and password links are suspended until you run the command with --resume-access.

    A backup of SQLite can be restored into PostgreSQL, which moves the installation. The command refuses a backup that
    lacks the SQLite file's later work. It compares every row and builds the search indexes before it commits.

    With --files-only and no FILE, the database stays as it is, and the services may run. The command copies missing and
    damaged uploads from the file store, and exits with status 1 if it cannot find one.
    """
    from saanphaen.web.administration.restores.restore import restore_backup
    from saanphaen.web.cli.administration.restore_report import finish_and_report
    from saanphaen.web.cli.context import read_settings, report_database, settings_file
    from saanphaen.web.conversions.pending import read_pending_conversions
    from saanphaen.web.core.config.databases import sqlite_file, url_without_pooler
    from saanphaen.web.core.config.running_processes import find_running_processes
    from saanphaen.web.core.config.settings_file import MACHINE

    needs_file = force or despite_audit or despite_missing_files or despite_later_work or planned_move
    if files_only and (file is not None or needs_file or resume_access or suspend_access):
        raise click.UsageError("Expected --files-only without FILE, and with no other option than --file-store.")
    has_other_input = file is not None or needs_file or file_store is not None or (resume_access and suspend_access)
    if (resume_access or suspend_access) and has_other_input:
        raise click.UsageError("Expected --resume-access or --suspend-access without FILE, and with no other option.")
    if suspend_access:
        _suspend_access(read_settings())
        return
    if resume_access:
        _resume_access()
        return
    if file is None and not files_only:
        raise click.UsageError("Missing argument 'FILE'.")
    settings = read_settings()
    if file is None:
        _restore_files(file_store, settings)
        return
    database_file = sqlite_file(settings.database_url)
    is_configured = settings_file() is not None or any(map(os.environ.get, ("SAANPHAEN_DATABASE_URL", "DATABASE_URL")))
    if not is_configured and database_file is not None and not database_file.exists():
        raise click.ClickException(
            f"Expected an installation to restore into, but there is no settings file {MACHINE}: copy the one of the"
            " lost machine there, with anchors.pem, or begin anew by `saanphaen init` and restore with --force."
        )
    url = url_without_pooler(settings.database_url, settings.database_server)
    with unwind_when_terminated(), stage_progress() as report_progress:
        restored = restore_backup(
            file.absolute(),
            database_url=url,
            data_dir=settings.data_dir,
            report_progress=report_progress,
            force=force,
            despite_audit=despite_audit,
            file_store=file_store,
            despite_missing_files=despite_missing_files,
            services_run=any(find_running_processes(settings)),
            is_planned_move=planned_move,
            configured_sqlite_file=_configured_sqlite_file(),
            despite_later_work=despite_later_work,
        )
    report_database(url)
    _print_result(restored, settings)
    _print_missing(restored.missing)
    if restored.is_outdated:
        print_line(
            f"The database is at {restored.manifest.revision}: run `saanphaen db upgrade` next. It finishes the restore"
            " and lists what you must check."
        )
    elif read_pending_conversions(url):
        print_line("The backup holds data that is not converted yet: run `saanphaen db upgrade` to finish the restore.")
    else:
        finish_and_report(url, settings)


def _configured_sqlite_file() -> Path | None:
    """Return the SQLite file that the settings file names. For a move, the environment names PostgreSQL instead."""
    from saanphaen.web.cli.context import settings_file
    from saanphaen.web.core.config.databases import sqlite_file

    file = settings_file()
    setting = None if file is None else file.settings.get("SAANPHAEN_DATABASE_URL")
    return sqlite_file(setting.value) if setting is not None and setting.value.startswith("sqlite:") else None


def _suspend_access(settings: Settings) -> None:
    from saanphaen.web.administration.restores.restore import record_recovery
    from saanphaen.web.cli.administration.restore_report import finish_and_report
    from saanphaen.web.cli.context import open_installation

    with open_installation() as engine, engine.unit_of_work() as uow:
        record_recovery(uow, settings.data_dir)
    finish_and_report(settings.database_url, settings)


def _resume_access() -> None:
    from saanphaen.web.administration.restores.suspension import resume_access
    from saanphaen.web.cli.administration.restore_report import describe_access
    from saanphaen.web.cli.context import open_installation

    with open_installation() as engine, engine.unit_of_work() as uow:
        resumed = resume_access(uow)
    print_line(f"Resumed: {describe_access(*resumed)}.")


def _restore_files(file_store: Path | None, settings: Settings) -> None:
    from saanphaen.web.administration.backups.file_store import FileStore
    from saanphaen.web.administration.backups.restore_files import restore_referenced_files
    from saanphaen.web.administration.backups.upload_folder import UploadFolder
    from saanphaen.web.cli.context import report_database

    if file_store is not None:
        store = UploadFolder(file_store)
    elif settings.backup_dir is not None:
        store = FileStore(settings.backup_dir).files
    else:
        raise click.UsageError("Expected --file-store, or the folder of the nightly backups in SAANPHAEN_BACKUP_DIR.")
    with stage_progress() as report_progress:
        restored = restore_referenced_files(
            store, database_url=settings.database_url, data_dir=settings.data_dir, report_progress=report_progress
        )
    report_database(settings.database_url)
    print_line(
        f"The database names {restored.needed:,} uploaded files: {restored.added:,} added,"
        f" {len(restored.missing):,} missing."
    )
    _print_missing(restored.missing)
    if restored.missing:
        raise click.ClickException(
            f"Expected every file in {store.root}, but some are not there. Repeat the command with another copy of the"
            " file store in `--file-store`."
        )


def _print_missing(hashes: Sequence[str]) -> None:
    for name in hashes:
        click.echo(f"uploaded file {name}: neither the data folder nor the file store has an intact copy.", err=True)


def _print_result(restored: RestoreResult, settings: Settings) -> None:

    audit = restored.manifest.audit
    rows = sum(restored.manifest.counts.values())
    print_line(f"Restored as of {restored.manifest.made_at}: {rows:,} rows, {restored.files} uploaded files added.")
    if audit.verified:
        print_line(f"Audit trail: {audit.lines} lines in {audit.chains} chains, every chain holds.")
    if restored.is_moved:
        print_line("Moved from SQLite to PostgreSQL: all rows and audit heads match, and the search is rebuilt.")
        print_line("Put this database's URL into SAANPHAEN_DATABASE_URL in the settings file.")
    else:
        _print_advice_on_anchors(settings)
    if restored.previous_database_note:
        print_line(restored.previous_database_note)


def _print_advice_on_anchors(settings: Settings) -> None:
    if settings.audit_export_dir is not None:
        print_line(
            f"Verification reports audit anchors in {settings.audit_export_dir} that are newer than this backup as"
            ' missing from the database. Unless this restore is only a test, follow "After restoring a backup" in'
            " docs/audit.md before you start the worker."
        )
