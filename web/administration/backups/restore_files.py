"""Brings uploaded files back into the data folder, from a backup or from the file store."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from sqlalchemy.exc import DBAPIError

from saanphaen.engine import open_database
from saanphaen.web.administration.backups.archive import BackupReader, ProgressCallback
from saanphaen.web.administration.backups.disk_space import refuse_if_disk_full
from saanphaen.web.administration.backups.errors import BackupRefused
from saanphaen.web.administration.backups.lost_uploads import accepted_losses
from saanphaen.web.administration.backups.stores import referenced_upload_hashes
from saanphaen.web.administration.backups.upload_folder import UploadFolder
from saanphaen.web.core.config.databases import ensure_installed


@dataclass(frozen=True, slots=True, kw_only=True)
class RestoredFiles:
    """The result of restoring the files that a database names."""

    needed: int
    added: int
    missing: tuple[str, ...]  # the files that are intact neither in the data folder nor in the store


class FileRestorer:
    """Adds files to the data folder. A file there that is intact is always kept."""

    def __init__(self, data_dir: Path, report_progress: ProgressCallback) -> None:
        self._target = UploadFolder.of_installation(data_dir)
        self._report_progress = report_progress
        self._created: list[str] = []
        self.added = 0  # This includes the damaged files that were replaced.

    def find_unavailable(self, hashes: Sequence[str], store: UploadFolder) -> list[str]:
        """Return the files that are intact neither in the store nor in the data folder."""
        checked = self._with_progress("Checking the file store", hashes)
        return [name for name in checked if not store.is_intact(name) and not self._target.is_intact(name)]

    def copy_from_backup(self, backup: BackupReader) -> None:
        """Restore the files inside a backup, even those that were already altered when it was made."""
        members = {member.name.rpartition("/")[2]: member for member in backup.files}
        self._copy(list(members), lambda name: backup.read(members[name]), accept_altered=True)

    def copy_from_store(self, hashes: Sequence[str], store: UploadFolder) -> list[str]:
        """Restore files from the store, and return those that are intact in neither place."""
        return self._copy(hashes, lambda name: store.read(name) if store.path_of(name).is_file() else None)

    @contextmanager
    def undone_on_failure(self) -> Iterator[None]:
        """Remove the new files again if the restore fails or is interrupted. Repaired files stay."""
        try:
            yield
        except DBAPIError:
            raise  # A commit that lost its connection may have taken effect, and the database then needs the files.
        except BaseException:
            for name in self._created:
                self._target.remove(name)
            raise

    def _copy(
        self, hashes: Sequence[str], read: Callable[[str], Generator[bytes] | None], *, accept_altered: bool = False
    ) -> list[str]:
        missing = []
        for name in self._with_progress("Bringing the files", hashes):
            if self._target.is_intact(name):
                continue
            if not self._target.path_of(name).exists():
                self._created.append(name)
            content = read(name)
            if content is not None and self._target.write(name, content, accept_altered=accept_altered):
                self.added += 1
            else:
                missing.append(name)
        return missing

    def _with_progress(self, stage: str, hashes: Sequence[str]) -> Iterator[str]:
        for number, name in enumerate(hashes, start=1):
            yield name
            self._report_progress(stage, number, len(hashes))


def restore_referenced_files(
    store: UploadFolder, *, database_url: str, data_dir: Path, report_progress: ProgressCallback
) -> RestoredFiles:
    """Copy from the store each file that the database names and the data folder lacks or has damaged.

    Raises:
        DatabaseUnavailable: There is no installation, or it does not answer.
        BackupRefused: There is no store, or the disk is full. The files copied so far remain.
    """
    if not store.root.is_dir():
        raise BackupRefused(f"Expected a file store, but there is no {store.root}: name it with `--file-store`.")
    ensure_installed(database_url)
    database = open_database(database_url)
    try:
        with database.connect() as connection:
            needed = sorted(referenced_upload_hashes(connection))
            accepted = accepted_losses(connection)
    finally:
        database.dispose()
    restorer = FileRestorer(data_dir, report_progress)
    with refuse_if_disk_full(
        f"Expected room for the uploaded files in {data_dir}, but the disk is full. Free some space and repeat the"
        " command."
    ):
        missing = [name for name in restorer.copy_from_store(needed, store) if name not in accepted]
    return RestoredFiles(needed=len(needed), added=restorer.added, missing=tuple(missing))
