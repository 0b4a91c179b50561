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
