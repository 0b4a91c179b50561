"""`saanphaen restore`: restore the database and uploads from a backup."""

from __future__ import annotations

import os
from pathlib import Path

import click

from web.cli.output import print_line, stage_progress


@click.command("restore", short_help="Restore a backup.")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--force", is_flag=True, help="Replace a database that already contains data.")
@click.option(
    "--despite-audit", is_flag=True, help="Restore even if the backup's audit log was broken when it was made."
)
def command(*, file: Path, force: bool, despite_audit: bool) -> None:
    """Restore the backup FILE into the configured database, which must be empty, and the data folder.

    Stop `serve` and `worker` first. The command checks the whole file and its audit log before it changes anything. It
    then loads the database atomically and verifies it again.

    With --force, an existing SQLite file is kept next to the new one; on PostgreSQL the tables are replaced in one
    transaction. After restoring a backup from an older version, run `saanphaen db upgrade`.
    """
    from web.administration.backups.restore import restore_backup
    from web.cli.context import read_settings, report_database, settings_file
    from web.core.config.databases import sqlite_file, url_without_pooler
    from web.core.config.settings_file import MACHINE

    settings = read_settings()
    database_file = sqlite_file(settings.database_url)
    is_configured = settings_file() is not None or any(map(os.environ.get, ("SAANPHAEN_DATABASE_URL", "DATABASE_URL")))
    if not is_configured and database_file is not None and not database_file.exists():
        raise click.ClickException(
            f"Expected an installation to restore into, but there is no settings file {MACHINE}: copy the one of the"
            " lost machine there, with anchors.pem, or begin anew by `saanphaen init` and restore with --force."
        )
    url = url_without_pooler(settings.database_url, settings.database_server)
    with stage_progress() as report_progress:
        restored = restore_backup(
            file.absolute(),
            database_url=url,
            data_dir=settings.data_dir,
            report_progress=report_progress,
            force=force,
            despite_audit=despite_audit,
        )
    report_database(url)
    audit = restored.manifest.audit
    rows = sum(restored.manifest.counts.values())
    print_line(f"Restored as of {restored.manifest.made_at}: {rows:,} rows, {restored.files} uploaded files added.")
    if audit.verified:
        print_line(f"Audit trail: {audit.lines} lines in {audit.chains} chains, every chain holds.")
    print_line(
        "All is as it was then: accounts that were closed since are open, passwords are those of then, and letters"
        " that waited then leave once more when a worker starts."
    )
    if settings.audit_export_dir is not None:
        print_line(
            f"Verification reports audit anchors in {settings.audit_export_dir} that are newer than this backup as"
            ' missing from the database. Unless this restore is only a test, follow "After restoring a backup" in'
            " docs/audit.md before you start the worker."
        )
    if restored.previous_database_note:
        print_line(restored.previous_database_note)
    if restored.is_outdated:
        print_line(f"The database is at {restored.manifest.revision}: run `saanphaen db upgrade` next.")
