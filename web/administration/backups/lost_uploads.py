"""Finds the uploads that are missing or damaged, and keeps the record of the losses that an operator has accepted.

An accepted loss no longer makes a backup bad. The acceptance ends when a backup finds the file intact again, so a
second loss of the same file is reported like any other.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from pathlib import Path

from sqlalchemy import Connection, inspect, select

from saanphaen.engine import ProcessEngine, UnitOfWork
from saanphaen.web.administration.backups.archive import ProgressCallback, open_archive
from saanphaen.web.administration.backups.errors import NoBackup
from saanphaen.web.administration.backups.file_store import FileStore
from saanphaen.web.administration.backups.models import OperatorAction, OperatorActionKind
from saanphaen.web.administration.backups.nightly_folder import ensure_backup_folder, list_backups
from saanphaen.web.administration.backups.upload_folder import UploadFolder


def accepted_losses(connection: Connection) -> frozenset[str]:
    """Return the hashes of the uploads whose loss is accepted. The database may be that of an earlier release."""
    if not inspect(connection).has_table(OperatorAction.__tablename__):
        return frozenset()
    query = (
        select(OperatorAction.subject, OperatorAction.kind)
        .where(OperatorAction.kind.in_([OperatorActionKind.LOSS_ACCEPTED, OperatorActionKind.FILE_RETURNED]))
        .order_by(OperatorAction.id)
    )
    latest_kinds = {row.subject: row.kind for row in connection.execute(query)}
    return frozenset(sha256 for sha256, kind in latest_kinds.items() if kind == OperatorActionKind.LOSS_ACCEPTED)


def accept_losses(uow: UnitOfWork, hashes: Collection[str], *, operator: str, reason: str) -> None:
    """Record that these uploads are lost for good. A loss that is accepted already is not recorded again."""
    uow.session.add_all(
        OperatorAction(
            at=uow.now, kind=OperatorActionKind.LOSS_ACCEPTED, subject=sha256, operator=operator, reason=reason
        )
        for sha256 in sorted(set(hashes) - accepted_losses(uow.session.connection()))
    )


def record_returned_files(engine: ProcessEngine, uploads: UploadFolder) -> None:
    """End the acceptance of each loss whose file is in the data folder again."""
    with engine.reading() as read:
        accepted = accepted_losses(read.session.connection())
    if returned := sorted(filter(uploads.is_intact, accepted)):
        with engine.unit_of_work() as uow:
            uow.session.add_all(
                OperatorAction(at=uow.now, kind=OperatorActionKind.FILE_RETURNED, subject=sha256) for sha256 in returned
            )


def find_lost_uploads(
    uploads: UploadFolder, referenced: frozenset[str], report_progress: ProgressCallback
) -> frozenset[str]:
    """Read every upload, and return those that are damaged, or that the database names and the folder lacks."""
    names = sorted(referenced.union(uploads.hashes()))
    lost = set()
    for number, name in enumerate(names, start=1):
        if not uploads.is_intact(name) and (name in referenced or uploads.path_of(name).exists()):
            lost.add(name)
        report_progress("Checking the uploads", number, len(names))
    return frozenset(lost)


def recover_from_backups(uploads: UploadFolder, lost: Iterable[str], backup_dir: Path) -> frozenset[str]:
    """Bring lost uploads back from the file store and the nightly backups, and return those that were found there."""
    ensure_backup_folder(backup_dir)
    store = FileStore(backup_dir).files
    wanted = set(lost)
    recovered = {name for name in wanted if store.path_of(name).is_file() and uploads.write(name, store.read(name))}
    for stored in list_backups(backup_dir):
        with open_archive(stored.path) as backup:
            for member in backup.files:
                if member.sha256 not in wanted or member.sha256 in recovered:
                    continue
                try:
                    if uploads.write(member.sha256, backup.read(member)):
                        recovered.add(member.sha256)
                except NoBackup:  # This copy is damaged too, but an earlier backup may have a good one.
                    continue
    return frozenset(recovered)
