"""The manifest of a backup, which lists its contents and versions and the values that a restore must reproduce."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from typing import Any, Final

from saanphaen.web.administration.backups.errors import NoBackup
from saanphaen.web.administration.backups.postgresql_versions import major_version

FORMAT: Final = "saanphaen-backup/1"
FORMAT_WITH_FILE_STORE: Final = "saanphaen-backup/2"  # Earlier releases must refuse it, as they would omit its files.
FILE_LIST_NAME: Final = "files.txt"  # the hashes of the files in the file store, one on each line
MANIFEST_NAME: Final = "manifest.json"
UPLOADS_PREFIX: Final = "files/"  # the archive's folder for uploaded files


@dataclass(frozen=True, slots=True)
class Member:
    """One file inside a backup."""

    name: str
    size: int  # bytes
    sha256: str


@dataclass(frozen=True, slots=True, kw_only=True)
class AuditState:
    """The state of the audit log, which has one hash chain for each process instance, at the backup."""

    # the number of chains
    chains: int
    # the number of entries
    lines: int
    # one hash over the last hashes (heads) of all chains
    heads: str
    verified: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class Manifest:
    """The description of a backup. Two databases with equal row counts and chain heads have the same history."""

    made_at: str  # ISO 8601, UTC
    product: str  # Saanphaen's version
    store: str  # sqlite or postgresql
    store_version: str
    client_version: str = ""  # pg_dump's version; empty for SQLite
    installation: str = ""  # the installation's identity; empty in a backup of 1.1.0 or earlier
    sqlite_file: str = ""  # the path of the database, which a move compares with the backup
    revision: str  # the database's schema revision
    audit: AuditState
    counts: Mapping[str, int]  # rows by table
    members: tuple[Member, ...]
    missing: tuple[str, ...] = ()  # files that the database names and the backup does not have
    accepted: tuple[str, ...] = ()  # the missing or altered files whose loss an operator has accepted
    stored_files: int = 0  # the number of its files that are in the file store
    format: str = field(default=FORMAT)

    @property
    def altered(self) -> tuple[str, ...]:
        """The names of the uploaded files whose SHA-256 no longer equals their name."""
        uploaded = (member for member in self.members if member.name.startswith(UPLOADS_PREFIX))
        return tuple(name for member in uploaded if (name := member.name.rpartition("/")[2]) != member.sha256)

    @property
    def lost_files(self) -> frozenset[str]:
        """The missing and altered files, except those whose loss is accepted."""
        return frozenset((*self.missing, *self.altered)).difference(self.accepted)

    @property
    def uses_file_store(self) -> bool:
        """Whether the uploaded files are in the file store instead of the backup itself."""
        return self.format == FORMAT_WITH_FILE_STORE

    @property
    def has_newer_client(self) -> bool:
        """Whether pg_dump was newer than the server, so that the dump may not load into its own server."""
        return major_version(self.client_version) > major_version(self.store_version)

    @property
    def is_sound(self) -> bool:
        """Whether the backup counts as good: its content is intact, and its own server can load it."""
        return self.is_intact and not self.has_newer_client

    @property
    def is_intact(self) -> bool:
        """Whether the audit log passed verification and no uploaded file is lost, unless that was accepted."""
        return self.audit.verified and not self.lost_files

    def encode(self) -> bytes:
        """Serialise the manifest to JSON for the archive."""
        return json.dumps(asdict(self), ensure_ascii=False, indent=1, sort_keys=True).encode()

    @classmethod
    def decode(cls, content: bytes) -> Manifest:
        """Read a manifest.

        Raises:
            NoBackup: The content is not the manifest of a Saanphaen backup.
        """
        try:
            fields: dict[str, Any] = json.loads(content)
            if fields.get("format") not in (FORMAT, FORMAT_WITH_FILE_STORE):
                raise NoBackup(f"Expected a backup in the form {FORMAT}, but it says {fields.get('format')!r}.")
            return cls(
                made_at=str(fields["made_at"]),
                product=str(fields["product"]),
                store=str(fields["store"]),
                store_version=str(fields["store_version"]),
                client_version=str(fields.get("client_version", "")),
                installation=str(fields.get("installation", "")),
                sqlite_file=str(fields.get("sqlite_file", "")),
                revision=str(fields["revision"]),
                audit=AuditState(**fields["audit"]),
                counts={str(name): int(rows) for name, rows in fields["counts"].items()},
                members=tuple(
                    Member(name=str(member["name"]), size=int(member["size"]), sha256=str(member["sha256"]))
                    for member in fields["members"]
                ),
                missing=tuple(str(name) for name in fields["missing"]),
                accepted=tuple(str(name) for name in fields.get("accepted", ())),
                stored_files=int(fields.get("stored_files", 0)),
                format=fields["format"],
            )
        except (ValueError, KeyError, TypeError, AttributeError) as error:
            raise NoBackup("Expected the manifest of a backup, but it cannot be read.") from error
