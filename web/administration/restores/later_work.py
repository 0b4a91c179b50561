"""Compares the backup of a move to PostgreSQL with the SQLite file that is being left."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import zip_longest
from pathlib import Path
from typing import Final

from sqlalchemy import Connection
from sqlalchemy.exc import DatabaseError, OperationalError

from saanphaen.web.administration.backups.archive import ProgressCallback
from saanphaen.web.administration.backups.data_folder import DataFolder
from saanphaen.web.administration.backups.errors import BackupOutdated
from saanphaen.web.administration.backups.file_ownership import copy_ownership
from saanphaen.web.administration.backups.manifest import Manifest
from saanphaen.web.administration.backups.sqlite import connect_to_file
from saanphaen.web.administration.backups.stores import read_schema_revision
from saanphaen.web.administration.restores.decisions import read_fingerprints
from saanphaen.web.administration.restores.handover import Predecessor, read_predecessors
from saanphaen.web.core.runtime.prebuilt import write_atomically

_BOOKKEEPING: Final = frozenset({"web_worker", "web_clock", "unused_file"})
"""Tables that change without anybody's work."""
_TABLES: Final = """
    SELECT name FROM sqlite_master AS part WHERE type = 'table' AND NOT EXISTS (
        SELECT 1 FROM sqlite_master AS whole WHERE whole.sql LIKE 'CREATE VIRTUAL TABLE%'
        AND part.name LIKE whole.name || '%'
    ) AND name NOT LIKE 'sqlite%'
"""
_LOCK_TIMEOUT: Final = 5.0  # seconds
_MOVED: Final = "moved-backup"
"""The file in the data folder with the time of the backup that was last moved."""


@dataclass(frozen=True, slots=True)
class Move:
    """What the SQLite file says about a move."""

    is_planned: bool  # whether the backup holds all the work that was ever done
    predecessors: list[Predecessor]  # the file, if it has later decisions


def check_move(
    dump: Path,
    manifest: Manifest,
    folder: DataFolder,
    configured_file: Path | None,
    report_progress: ProgressCallback,
    *,
    accept_older: bool,
) -> Move:
    """Compare a backup with its installation's SQLite file. Without that file, the move is a recovery.

    Raises:
        BackupOutdated: The file has changed since the backup, and `accept_older` is false.
    """
    candidates = (configured_file, Path(manifest.sqlite_file), folder.path / "saanphaen.db")
    with connect_to_file(dump) as backup:
        fingerprints = read_fingerprints(backup)
        for path in (file for file in candidates if file is not None and file.is_file()):
            try:
                with connect_to_file(path, timeout=_LOCK_TIMEOUT) as live:
                    predecessors = read_predecessors(live) if read_schema_revision(live) else []
                    if not predecessors or not predecessors[0].is_same_installation(
                        manifest.installation, fingerprints
                    ):
                        continue
                    changed = _changed_tables(live, backup, report_progress)
            except OperationalError:
                raise
            except DatabaseError:  # The file is corrupt, so its later work is lost either way.
                continue
            if changed and not accept_older:
                raise BackupOutdated(
                    f"Expected a backup with all the work in {path}, but that file has changed since"
                    f" {manifest.made_at}, for example in the table {changed[0]}. Nothing was changed. Stop the"
                    " services, make a new backup and restore that one. For a trial, add `--despite-later-work`."
                )
            later = predecessors if changed else []
            return Move(is_planned=not changed and not _was_moved(folder, manifest), predecessors=later)
    return Move(is_planned=False, predecessors=[])


def note_move(folder: DataFolder, manifest: Manifest) -> None:
    """Note that work goes on in PostgreSQL, so that the SQLite file no longer vouches for this backup."""
    write_atomically(folder.path / _MOVED, manifest.made_at.encode(), mode=0o600)
    copy_ownership(folder.path / _MOVED, like=folder.path)


def _was_moved(folder: DataFolder, manifest: Manifest) -> bool:
    note = folder.path / _MOVED
    return note.is_file() and note.read_text("ascii", "replace") >= manifest.made_at


def _changed_tables(live: Connection, backup: Connection, report_progress: ProgressCallback) -> list[str]:
    """Compare every row. A backup is a copy of the file's pages, so equal tables have the same order."""
    live_tables, backup_tables = (
        set(each.exec_driver_sql(_TABLES).scalars()) - _BOOKKEEPING for each in (live, backup)
    )
    changed = live_tables ^ backup_tables
    shared = live_tables & backup_tables
    for number, name in enumerate(shared, start=1):
        query = f"SELECT * FROM {live.dialect.identifier_preparer.quote(name)}"  # noqa: S608 (a table's name)
        with live.exec_driver_sql(query) as live_rows, backup.exec_driver_sql(query) as backup_rows:
            if any(live_row != backup_row for live_row, backup_row in zip_longest(live_rows, backup_rows)):
                changed.add(name)
        report_progress("Comparing the backup with the SQLite file", number, len(shared))
    return sorted(changed)
