"""`saanphaen restore`: restore the database and uploads from a backup."""

from __future__ import annotations

import os
from pathlib import Path

import click

from web.cli.output import say, stages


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
    from web.cli.context import read_settings, settings_file, tell_database
    from web.core.config.databases import past_the_pool, sqlite_file
    from web.core.config.settings_file import MACHINE

    settings = read_settings()
    database_file = sqlite_file(settings.database_url)
    is_configured = settings_file() is not None or any(map(os.environ.get, ("SAANPHAEN_DATABASE_URL", "DATABASE_URL")))
    if not is_configured and database_file is not None and not database_file.exists():
        raise click.ClickException(
            f"Expected an installation to restore into, but there is no settings file {MACHINE}: copy the one of the"
            " lost machine there, with anchors.pem, or begin anew by `saanphaen init` and restore with --force."
        )
    url = past_the_pool(settings.database_url, settings.database_server)
    with stages() as report_progress:
        restored = restore_backup(
            file.absolute(),
            database_url=url,
            data_dir=settings.data_dir,
            tell=report_progress,
            force=force,
            despite_audit=despite_audit,
        )
    tell_database(url)
    audit = restored.manifest.audit
    rows = sum(restored.manifest.counts.values())
    say(f"Restored as of {restored.manifest.made_at}: {rows:,} rows, {restored.files} uploaded files added.")
    if audit.verified:
        say(f"Audit trail: {audit.lines} lines in {audit.chains} chains, every chain holds.")
    say(
        "All is as it was then: accounts that were closed since are open, passwords are those of then, and letters"
        " that waited then leave once more when a worker starts."
    )
    if restored.kept:
        say(restored.kept)
    if restored.is_outdated:
        say(f"The database is at {restored.manifest.revision}: run `saanphaen db upgrade` next.")
