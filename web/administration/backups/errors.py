"""Errors of creating and restoring backups, with messages that an administrator can act on."""

from __future__ import annotations

from typing import ClassVar


class BackupRefused(Exception):
    """Expected a backup that can be made or restored, but it cannot; nothing was changed.

    The backup could not be made or restored, and nothing was changed.
    """

    code: ClassVar[str] = "backup_refused"


class NoBackup(BackupRefused):
    """Expected a backup of Saanphaen, but the file is something else or was damaged.

    The file is damaged or is not a Saanphaen backup.
    """

    code = "no_backup"


class NewerBackup(BackupRefused):
    """Expected a backup of this version or an older one, but it is of a newer one.

    A newer release made this backup.
    """

    code = "newer_backup"


class TargetInUse(BackupRefused):
    """Expected a database that nobody uses, but somebody does; stop `saanphaen serve` and `saanphaen worker` first.

    The database is in use. Stop the web server and the worker before you restore it.
    """

    code = "target_in_use"


class TargetNotEmpty(BackupRefused):
    """Expected an empty database, but it holds data; `--force` replaces them.

    The database already contains data. `--force` replaces it.
    """

    code = "target_not_empty"


class ProgramMissing(BackupRefused):
    """Expected PostgreSQL's client programs, but some are not installed.

    Some of PostgreSQL's client programs are not installed.
    """

    code = "program_missing"


class DiskFull(BackupRefused):
    """Expected free disk space, but the disk is full; nothing was changed.

    The disk is full, and nothing was changed.
    """

    code = "disk_full"


class ValueNotMovable(BackupRefused):
    """Expected values that PostgreSQL can store, but the SQLite backup has another; nothing was changed.

    A row of the SQLite backup cannot be stored in PostgreSQL. Correct it and make a new backup.
    """

    code = "value_not_movable"


class BackupOutdated(BackupRefused):
    """Expected a backup with all the work in the SQLite file, but the file has changed since; nothing was changed.

    The SQLite file has work that the backup lacks. Stop the services and make a new backup.
    """

    code = "backup_outdated"


class StoredFilesMissing(BackupRefused):
    """Expected the backup's uploaded files in the file store, but some are missing or damaged; nothing was changed.

    The file store lacks files of this backup. Name another copy of it, or restore with `--despite-missing-files`.
    """

    code = "stored_files_missing"


class FileStoreBusy(BackupRefused):
    """Expected to update the file store, but another backup is updating it.

    Another backup is updating the file store. The next update copies any files that it misses.
    """

    code = "file_store_busy"
