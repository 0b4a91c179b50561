"""The file store beside the nightly backups, which holds one copy of each uploaded file.

An update only adds files. Pruning notes when it first finds that the installation no longer has a file, and drops the
file once that moment has left the recovery window and no kept backup lists it. Every doubt keeps the file longer.

Every copy is checked against its hash. Each nightly backup also reads a part of the files again, so that all are
checked in `CHECK_CYCLE_DAYS` nights. It replaces a damaged copy, and reports a damaged upload in the data folder.
"""

from __future__ import annotations

import datetime as dt
import fcntl
import json
import os
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from saanphaen.web.administration.backups.archive import ProgressCallback
from saanphaen.web.administration.backups.disk_space import refuse_if_disk_full
from saanphaen.web.administration.backups.errors import FileStoreBusy
from saanphaen.web.administration.backups.nightly_folder import ensure_backup_folder
from saanphaen.web.administration.backups.upload_folder import UploadFolder
from saanphaen.workflows.core.files.layout import INCOMING_PREFIX, sync_directory

FOLDER_NAME: Final = "file-store"
CHECK_CYCLE_DAYS: Final = 32
"""Each nightly backup reads one of this many shares of the files again, to find those that a disk has damaged."""


@dataclass(frozen=True, slots=True, kw_only=True)
class StoreUpdate:
    """The result of an update. Files are named by their hashes."""

    uploads: frozenset[str]  # the files in the data folder
    held: frozenset[str]  # the files in the store, except those that were found damaged
    copied: int
    altered: tuple[str, ...]  # the files that were found damaged in the data folder
    lost: tuple[str, ...]  # the files that are damaged in the store and have left the data folder

    @property
    def lacks_source(self) -> bool:
        """Whether the data folder has no uploads although it had some, as when its disk is not mounted."""
        return bool(self.held) and not self.uploads


class FileStore:
    """The store in a folder of nightly backups. The first update creates it."""

    def __init__(self, backup_dir: Path) -> None:
        self.files = UploadFolder(backup_dir / FOLDER_NAME)
        self._unused_list = self.files.root / "unused.json"
        self._damaged_list = self.files.root / "damaged.txt"  # files that are read again every night
        self._update_marker = self.files.root / "updated"

    def last_update(self) -> dt.datetime | None:
        """Return when the last update ended, or None if this account can see none."""
        try:
            return dt.datetime.fromtimestamp(self._update_marker.stat().st_mtime, dt.UTC)
        except OSError:
            return None

    def update(
        self,
        source: UploadFolder,
        report_progress: ProgressCallback,
        *,
        check_day: dt.date | None = None,
        wait: bool = True,
    ) -> StoreUpdate:
        """Copy the files that the store lacks. A file whose content does not match its name is not copied.

        Args:
            source: The installation's uploads.
            report_progress: Receives progress reports.
            check_day: Also read this day's share of the files in both places, and those that were found damaged before.
                Damaged copies in the store are replaced.
            wait: Wait for another update to end.

        Raises:
            FileStoreBusy: Another update is running, and `wait` is false.
            BackupRefused: The backup folder is missing or its disk is full. The files copied so far remain.
        """
        with self._changing(wait=wait):
            uploads = frozenset(source.hashes())
            self._forget_unused(uploads)
            held = set(self.files.hashes())
            altered: set[str] = set()
            earlier = set(
                self._damaged_list.read_text("ascii", "replace").split() if self._damaged_list.exists() else ()
            )
            due = [name for name in held if check_day is not None and (name in earlier or _is_due(name, check_day))]
            for number, name in enumerate(due, start=1):
                if not self.files.is_intact(name):
                    held.remove(name)
                if name in uploads and not source.is_intact(name) and source.path_of(name).exists():
                    altered.add(name)
                report_progress("Checking stored files", number, len(due))
            new = sorted(uploads - held)
            copied = 0
            for number, name in enumerate(new, start=1):
                try:
                    if self.files.write(name, source.read(name)):
                        held.add(name)
                        copied += 1
                    else:
                        altered.add(name)
                except FileNotFoundError:
                    if source.path_of(name).exists():  # Otherwise, it was purged after it was listed.
                        raise
                report_progress("Copying new files", number, len(new))
            damaged = altered.union(due).difference(held)
            if check_day is not None and (damaged | altered) != earlier:
                self._damaged_list.write_text("".join(f"{name}\n" for name in sorted(damaged | altered)), "ascii")
            if uploads or not held:
                self._update_marker.touch()
        return StoreUpdate(
            uploads=uploads,
            held=frozenset(held),
            copied=copied,
            altered=tuple(sorted(altered)),
            lost=tuple(sorted(damaged - uploads)),
        )

    def prune(
        self,
        source: UploadFolder,
        *,
        referenced: frozenset[str],
        kept: Iterable[str],
        now: dt.datetime,
        window: dt.timedelta,
    ) -> int:
        """Drop the files that nothing needs, and return their number.

        Nothing changes if the source is empty or lacks a file that the database names, as its disk may have failed.

        Args:
            source: The installation's uploads.
            referenced: The files that the live database names, except those whose loss is accepted.
            kept: The files that the kept backups list. If reading them fails, nothing is dropped.
            now: The current time.
            window: How far back the database can be recovered.
        """
        with self._changing(wait=True):
            uploads = frozenset(source.hashes())
            if not uploads or not referenced <= uploads:
                return 0
            earlier = self._read_unused()
            unused = {name: earlier.get(name, now) for name in self.files.hashes() if name not in uploads}
            self._write_unused(unused)
            expired = {name for name, since in unused.items() if now - since > window}
            if expired:
                expired.difference_update(kept)
            for name in expired:
                self.files.remove(name)
            self._forget_unused(expired)
            return len(expired)

    @contextmanager
    def _changing(self, *, wait: bool) -> Iterator[None]:
        root = self.files.root
        ensure_backup_folder(root.parent)
        with refuse_if_disk_full(
            f"Expected room for the uploaded files in {root}, but the disk is full. The files that are there are"
            " intact. Free some space and repeat the command."
        ):
            root.mkdir(mode=0o700, exist_ok=True)
            with (root / "lock").open("ab") as lock:
                try:
                    fcntl.flock(lock, fcntl.LOCK_EX if wait else fcntl.LOCK_EX | fcntl.LOCK_NB)
                except BlockingIOError as error:
                    raise FileStoreBusy from error
                for abandoned in self.files.unfinished_uploads():
                    abandoned.unlink()
                yield

    def _forget_unused(self, names: frozenset[str] | set[str]) -> None:
        unused = self._read_unused()
        if not names.isdisjoint(unused):
            self._write_unused({name: since for name, since in unused.items() if name not in names})

    def _read_unused(self) -> dict[str, dt.datetime]:
        """Return since when each file is unused. If the list is lost or damaged, the recovery window starts again."""
        try:
            listed = json.loads(self._unused_list.read_bytes())
            return {name: dt.datetime.fromisoformat(since).astimezone(dt.UTC) for name, since in listed.items()}
        except (FileNotFoundError, ValueError, TypeError, AttributeError):
            return {}

    def _write_unused(self, unused: Mapping[str, dt.datetime]) -> None:
        temporary_path = self.files.root / f"{INCOMING_PREFIX}list"
        with temporary_path.open("w", encoding="ascii") as file:
            json.dump({name: since.isoformat() for name, since in unused.items()}, file, indent=1)
            file.flush()
            os.fsync(file.fileno())
        temporary_path.replace(self._unused_list)
        sync_directory(self.files.root)


def _is_due(sha256: str, day: dt.date) -> bool:
    return int(sha256[:2], 16) % CHECK_CYCLE_DAYS == day.toordinal() % CHECK_CYCLE_DAYS
