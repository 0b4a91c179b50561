"""What `saanphaen backup` does after the backup is written: it notes returned uploads, and deletes what has expired."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

import click

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine
    from saanphaen.web.administration.backups.create import BackupResult
    from saanphaen.web.core.config.settings import Settings


def note_returned_files(settings: Settings) -> None:
    """End the acceptance of each loss whose file is back, so that losing it again is reported."""
    from saanphaen.web.administration.backups.lost_uploads import record_returned_files
    from saanphaen.web.administration.backups.upload_folder import UploadFolder

    with _open_if_upgraded(settings) as engine:
        if engine is not None:
            record_returned_files(engine, UploadFolder.of_installation(settings.data_dir))


def prune_backups(just_made: Path, backup: BackupResult, settings: Settings) -> None:
    """Delete what the new nightly backup makes unnecessary, if it is intact.

    Raises:
        DeletionPaused: Nothing was deleted, because it could have been by mistake.
    """
    from saanphaen.web.administration.operations.deletion_guard import ensure_may_delete

    with _open_if_upgraded(settings) as engine:
        if engine is None:
            click.echo("No old backup is deleted until `saanphaen db upgrade` has run.", err=True)
            return
        ensure_may_delete(engine, settings.data_dir, is_demo=settings.demo)
    if backup.manifest.is_intact:
        _delete_what_expired(just_made, backup, settings)


@contextmanager
def _open_if_upgraded(settings: Settings) -> Iterator[ProcessEngine | None]:
    """Open the engine, or yield None for the database of another release, which can be backed up but not changed."""
    from saanphaen.engine import ProcessEngine, head_revision
    from saanphaen.web.core.config.databases import read_schema_revision, url_without_pooler

    url = url_without_pooler(settings.database_url, settings.database_server)
    if read_schema_revision(url) != head_revision():
        yield None
        return
    with ProcessEngine.open(url, engine_only=False) as engine:
        yield engine


def _delete_what_expired(just_made: Path, backup: BackupResult, settings: Settings) -> None:
    """Delete old backups, and prune the file store. Erasure must reach it even after it was turned off."""
    from saanphaen.engine import SystemClock
    from saanphaen.web.administration.backups.file_store import FileStore
    from saanphaen.web.administration.backups.nightly_folder import (
        delete_abandoned_work,
        delete_old_backups,
        files_of_kept_backups,
    )
    from saanphaen.web.administration.backups.upload_folder import UploadFolder

    folder = just_made.parent
    delete_abandoned_work(folder, SystemClock().now())
    installation = backup.manifest.installation
    for path in delete_old_backups(folder, keep=settings.backups_kept, just_made=just_made, installation=installation):
        click.echo(f"Removed, since {settings.backups_kept} later ones are kept: {path}", err=True)
    store = FileStore(folder)
    if store.files.root.is_dir() and (
        dropped := store.prune(
            UploadFolder.of_installation(settings.data_dir),
            referenced=backup.referenced.difference(backup.manifest.accepted),
            kept=files_of_kept_backups(folder),
            now=SystemClock().now(),
            window=settings.recovery_window,
        )
    ):
        click.echo(f"Removed from the file store, since nothing needs them: {dropped:,} files", err=True)
