"""Ties the data folder to its database, so that a wrong database never decides which uploads and backups are needed.

The database holds the installation's random identity, and the folder holds a copy in the file `installation-id`. A
folder without that file is adopted if it has no uploads, or has one that the database named before it had an identity.
Later uploads prove nothing, because people can also upload into a wrong database.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from sqlalchemy import URL, Connection, inspect, select

from saanphaen.engine import open_database
from saanphaen.web.administration.backups.file_ownership import copy_ownership
from saanphaen.web.administration.backups.models import Installation
from saanphaen.web.administration.backups.stores import referenced_upload_hashes
from saanphaen.web.administration.backups.upload_folder import UploadFolder
from saanphaen.web.core.runtime.prebuilt import write_atomically
from saanphaen.workflows.core.files.layout import sync_directory

DEMO_IDENTITY: Final = "demo"
"""The identity of every demo, so that a fresh one continues in the folder of the last."""


@dataclass(frozen=True, slots=True)
class DatabaseIdentity:
    """The evidence by which a database is matched with a data folder."""

    id: str  # empty for a database of 1.1.0 or earlier
    earlier_uploads: Collection[str] = ()


def read_identity(connection: Connection) -> DatabaseIdentity:
    """Return the identity of a database at any schema revision."""
    if not inspect(connection).has_table(Installation.__tablename__):
        return DatabaseIdentity("", referenced_upload_hashes(connection))
    row = connection.execute(select(Installation.id, Installation.earlier_uploads)).one()
    return DatabaseIdentity(row.id, row.earlier_uploads.split())


class DataFolder:
    """The folder `SAANPHAEN_DATA_DIR`. It need not exist yet."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.identity_file = path / "installation-id"
        self._uploads = UploadFolder.of_installation(path)

    def owner(self) -> str:
        """Return the identity that the folder records, or an empty text."""
        try:
            return self.identity_file.read_text("ascii", "replace").strip()
        except FileNotFoundError:
            return ""

    def has_uploads(self) -> bool:
        """Return whether the folder holds any upload."""
        return any(self._uploads.hashes())

    def has_any(self, hashes: Collection[str]) -> bool:
        """Return whether the folder holds one of these uploads."""
        return any(self._uploads.path_of(sha256).is_file() for sha256 in hashes)

    def belongs_to(self, database: DatabaseIdentity) -> bool:
        """Return whether the folder is this database's, or may be adopted by it."""
        if owner := self.owner():
            return owner == database.id
        return not self.has_uploads() or self.has_any(database.earlier_uploads)

    def adopt(self, database: DatabaseIdentity) -> bool:
        """Record the identity in a folder that the database may adopt, and return whether the two belong together."""
        belongs = self.belongs_to(database)
        if belongs and database.id and not self.owner():
            self.assign(database.id)
        return belongs

    def assign(self, identity: str) -> None:
        """Record an identity, whichever the folder had before."""
        write_atomically(self.identity_file, f"{identity}\n".encode(), mode=0o600)
        copy_ownership(self.identity_file, like=self.path)
        sync_directory(self.path)


def belong_together(database_url: str, data_dir: Path) -> bool:
    """Return whether a database and a data folder are one installation's. If not, nothing may be deleted."""
    return DataFolder(data_dir).belongs_to(identity_at(database_url))


def identity_at(database_url: str) -> DatabaseIdentity:
    """Return the identity of the database at a URL."""
    with connect(database_url) as connection:
        return read_identity(connection)


@contextmanager
def connect(database_url: str | URL) -> Iterator[Connection]:
    """Connect to a database at any schema revision, and close it afterwards."""
    database = open_database(database_url)
    try:
        with database.connect() as connection:
            yield connection
    finally:
        database.dispose()
