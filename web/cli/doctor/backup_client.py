"""Checks that PostgreSQL's client programs are installed in the server's version, as backups need them."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import lazy_gettext as _l
from sqlalchemy import Connection

from saanphaen.web.administration.backups.errors import ProgramMissing
from saanphaen.web.administration.backups.postgresql import read_server_version
from saanphaen.web.administration.backups.postgresql_clients import choose_client
from saanphaen.web.administration.backups.postgresql_versions import major_version
from saanphaen.web.cli.doctor.findings import DoctorFinding, warning
from saanphaen.web.core.config.service_files import runs_only_workers
from saanphaen.web.core.config.settings import Settings


def backup_client(connection: Connection, settings: Settings) -> Iterator[DoctorFinding]:
    """Warn if the next backup would not use a client of the server's major version. Otherwise there is no finding."""
    if connection.dialect.name != "postgresql" or runs_only_workers(settings.own_file):
        return
    server_version = read_server_version(connection)
    server = major_version(server_version)
    try:
        client = choose_client(server_version).version
    except ProgramMissing:
        client = None
    if client != server:
        message = _l(
            "pg_dump is not installed in the server's version, PostgreSQL %(version)s, so no backup is certain to be "
            "restorable. Install it (Debian: `apt-get install postgresql-client-%(version)s`), then run `saanphaen "
            "backup`.",
            version=server,
        )
        yield warning("backup_client", message, server=server, client=client)
