"""What a database in a file of SQLite needs: a disk of this machine, for a shared folder keeps no locks."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from engine import sqlite3
from web.cli.doctor.findings import Finding, failing, good, warning
from web.core.config.databases import sqlite_file
from web.core.config.disks import is_shared, kind_of_disk
from web.core.config.settings import Settings

_MENDED: Final = ((3, 51, 3), (3, 50, 7), (3, 44, 6))  # sqlite.org/wal.html#walresetbug: since, and of older lines


def file_of_sqlite(settings: Settings) -> Finding:
    """Look whether the file lies on a disk of this machine, and which SQLite works on it."""
    file = sqlite_file(settings.database_url)
    if file is None:
        return good("sqlite", _l("The database is on a server."))
    kind = kind_of_disk(file.absolute())
    facts = {"version": sqlite3.sqlite_version, "disk": kind, "wal_reset_fault": has_wal_reset_fault()}
    told = {"file": str(file.absolute()), "kind": kind, "version": sqlite3.sqlite_version}
    if is_shared(file.absolute()):
        words = _l("The database %(file)s is on a shared disk (%(kind)s), where it can be damaged: move it.", **told)
        return failing("sqlite", words, **facts)
    if has_wal_reset_fault():
        words = _l(
            "SQLite %(version)s can very rarely damage the database, 3.51.3 cannot: install the package pysqlite3, or"
            " use PostgreSQL.",
            **told,
        )
        return warning("sqlite", words, **facts)
    return good("sqlite", _l("The database is on a local disk."), **facts)


def has_wal_reset_fault(version: tuple[int, ...] = sqlite3.sqlite_version_info) -> bool:
    """Tell whether this SQLite may lose a part of its log when two connections write it back at once."""
    return version < _MENDED[0] and not any(version[:2] == one[:2] and version >= one for one in _MENDED)
