"""Finds the installed versions of PostgreSQL's client programs, and chooses the one that suits a server.

pg_dump refuses a server of a newer major version, and its output is not guaranteed to load into an older one, even the
one that it came from. pg_restore may be unable to read the output of a newer pg_dump.

The programs are looked for on the `PATH`, in `/usr/lib/postgresql/*/bin` and in `/usr/pgsql-*/bin`.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from saanphaen.web.administration.backups.errors import ProgramMissing
from saanphaen.web.administration.backups.postgresql_versions import major_version

_PROGRAMS: Final = ("pg_dump", "pg_restore", "psql")
_ROOT: Final = Path("/")
_VERSIONED_FOLDERS: Final = ("usr/lib/postgresql/*/bin", "usr/pgsql-*/bin")  # Debian's and Red Hat's
_VERSION_OUTPUT: Final = re.compile(rb"\(PostgreSQL\) (\d+)")
_TIMEOUT_SECONDS: Final = 30


@dataclass(frozen=True, slots=True)
class Client:
    """The major version and the paths of one set of client programs."""

    version: int
    pg_dump: str
    pg_restore: str
    psql: str


def choose_client(server_version: str, *, dump_version: str = "") -> Client:
    """Return the client that is closest to the server's version, preferring one that is not newer than the server.

    The client must be able to read the server or, if `dump_version` is given, a dump of that version of pg_dump. If no
    client is new enough, the result is the newest, which may still read the dump.

    Raises:
        ProgramMissing: No client is installed.
    """
    server = major_version(server_version)
    clients = _installed_clients()
    if not clients:
        raise ProgramMissing(
            f"Expected PostgreSQL's client programs {', '.join(_PROGRAMS)}, but some are not installed: "
            f"{installation_advice(server)}"
        )
    readers = [client for client in clients if client.version >= major_version(dump_version or server_version)]
    if not readers:
        return max(clients, key=lambda client: client.version)
    return min(readers, key=lambda client: (client.version > server, abs(client.version - server)))


def installation_advice(version: int) -> str:
    """Return the end of a message, which says how to install the clients of a major version."""
    return f"install those of version {version} (Debian: apt-get install postgresql-client-{version})."


def _installed_clients() -> list[Client]:
    """Return the clients on the PATH first. A program that is not beside its pg_dump is taken from the PATH."""
    path = os.get_exec_path()
    versioned = [str(folder) for pattern in _VERSIONED_FOLDERS for folder in sorted(_ROOT.glob(pattern))]
    clients = []
    for folder in dict.fromkeys([*path, *versioned]):
        pg_dump = shutil.which("pg_dump", path=folder)
        pg_restore, psql = (shutil.which(name, path=os.pathsep.join([folder, *path])) for name in _PROGRAMS[1:])
        if pg_dump and pg_restore and psql and (version := _version_of(pg_dump)):
            clients.append(Client(version, pg_dump, pg_restore, psql))
    return clients


def _version_of(program: str) -> int | None:
    try:
        result = subprocess.run(  # noqa: S603 - a program of PostgreSQL, found on the path
            [program, "--version"], stdin=subprocess.DEVNULL, capture_output=True, check=False, timeout=_TIMEOUT_SECONDS
        )
    except (OSError, subprocess.TimeoutExpired):
        return None
    match = _VERSION_OUTPUT.search(result.stdout)
    return int(match[1]) if match else None
