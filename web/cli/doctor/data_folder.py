"""Checks that the data folder and the database belong to the same installation, also after a restore."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from sqlalchemy import Connection

from saanphaen.web.administration.backups.data_folder import DatabaseIdentity, DataFolder
from saanphaen.web.administration.restores.unfinished import unfinished_restores
from saanphaen.web.cli.doctor.findings import DoctorFinding, failing
from saanphaen.web.core.config.databases import describe_database
from saanphaen.web.core.config.settings import Settings


def installation_identity(database: DatabaseIdentity, settings: Settings) -> Iterator[DoctorFinding]:
    """Report a data folder that is not this database's. Otherwise there is no finding."""
    folder = DataFolder(settings.data_dir)
    try:
        if not folder.belongs_to(database):
            yield failing(
                "identity", describe_mismatch(database, settings), database=database.id, folder=folder.owner()
            )
    except OSError as error:
        yield failing("identity", _l("This could not be checked."), kind=type(error).__name__)


def unfinished_restore(connection: Connection) -> Iterator[DoctorFinding]:
    """Report a restore that was interrupted, because the services refuse to start."""
    if unfinished_restores(connection):
        yield failing("restore", _l("A restore was interrupted: `saanphaen db upgrade` finishes it."))


def describe_mismatch(database: DatabaseIdentity, settings: Settings) -> LazyString:
    """Explain that the data folder is another installation's, and name the remedies."""
    names = {"folder": str(settings.data_dir), "database": describe_database(settings.database_url)}
    if not database.id:
        return _l(
            "The data folder %(folder)s belongs to an installation that is not in the database %(database)s. Correct "
            "SAANPHAEN_DATABASE_URL. If that database is lost, run `saanphaen restore` with a backup. For a new "
            "installation, name another folder in SAANPHAEN_DATA_DIR.",
            **names,
        )
    return _l(
        "The data folder %(folder)s belongs to another installation than the database %(database)s, so no upload or "
        "backup is deleted. Correct SAANPHAEN_DATABASE_URL or SAANPHAEN_DATA_DIR. If the folder's database is lost, "
        "run `saanphaen restore` with its backup. Only if nobody needs the folder's files and backups any more, write "
        "%(identity)s into %(file)s.",
        identity=database.id,
        file=str(DataFolder(settings.data_dir).identity_file),
        **names,
    )
