"""Checks that a SQLite database is on a local disk, because file locks are unreliable on network shares."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.engine import sqlite3
from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good, warning
from saanphaen.web.core.config.databases import sqlite_file
from saanphaen.web.core.config.disks import is_on_shared_disk, kind_of_disk
from saanphaen.web.core.config.settings import Settings

# the fix and its backports: sqlite.org/wal.html#walresetbug
_FIXED_VERSIONS: Final = ((3, 51, 3), (3, 50, 7), (3, 44, 6))


def file_of_sqlite(settings: Settings) -> DoctorFinding:
    """Check that the database file is on a local disk, and that SQLite does not have the WAL reset bug."""
    file = sqlite_file(settings.database_url)
    if file is None:
        return good("sqlite", _l("The database is on a server."))
    kind = kind_of_disk(file.absolute())
    facts = {"version": sqlite3.sqlite_version, "disk": kind, "wal_reset_fault": has_wal_reset_fault()}
    placeholders = {"file": str(file.absolute()), "kind": kind, "version": sqlite3.sqlite_version}
    if is_on_shared_disk(file.absolute()):
        message = _l(
            "The database %(file)s is on a shared disk (%(kind)s), where it can be damaged: move it.", **placeholders
        )
        return failing("sqlite", message, **facts)
    if has_wal_reset_fault():
        message = _l(
            "SQLite %(version)s can very rarely damage the database, 3.51.3 cannot: install the package pysqlite3, or"
            " use PostgreSQL.",
            **placeholders,
        )
        return warning("sqlite", message, **facts)
    return good("sqlite", _l("The database is on a local disk."), **facts)


def has_wal_reset_fault(version: tuple[int, ...] = sqlite3.sqlite_version_info) -> bool:
    """Return whether a SQLite version can lose part of its WAL when two connections checkpoint at once."""
    return version < _FIXED_VERSIONS[0] and not any(
        version[:2] == fixed[:2] and version >= fixed for fixed in _FIXED_VERSIONS
    )
