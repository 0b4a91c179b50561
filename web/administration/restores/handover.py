"""Collects what a restored database must learn from the database and the data folder that were there before it."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any, Final, Self

import orjson
from sqlalchemy import Connection, func, select

from saanphaen.web.administration.backups.data_folder import DataFolder, read_identity
from saanphaen.web.administration.backups.upload_folder import UploadFolder
from saanphaen.web.administration.privacy.tables import table
from saanphaen.web.administration.restores.decisions import Decisions, TableReader, read_decisions, read_fingerprints
from saanphaen.web.administration.restores.unfinished import unfinished_restores

_GROWING_TABLES: Final = (
    "bpm_history",
    "org_person",
    "org_holding",
    "web_account",
    "web_account_act",
    "service_account",
)
"""Nothing deletes their rows, so a database with fewer of them lacks a part of the other's history."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Predecessor:
    """A database that may know what was decided after the backup."""

    identity: str  # empty for a database of 1.1.0 or earlier
    fingerprints: list[str]
    counts: dict[str, int]
    decisions: Decisions
    is_loaded_backup: bool = False  # whether it is the result of an unfinished restore, which nobody has worked in

    def is_same_installation(self, identity: str, fingerprints: Collection[str]) -> bool:
        """Return whether another database is of this installation, by both identities or else by shared records."""
        if self.identity and identity:
            return self.identity == identity
        return not set(self.fingerprints).isdisjoint(fingerprints)

    def continues(self, backup: Handover, backup_restores: Mapping[str, str]) -> bool:
        """Return whether work went on in this database after the backup, so that it knows every later decision.

        A database that was restored from Monday's backup does not continue Tuesday's, however much it has grown since.
        """
        restores = self.decisions.restores()
        missed_a_restore = not backup_restores.keys() <= restores.keys()
        left_backup_out = any(made_at < backup.made_at for at, made_at in restores.items() if at not in backup_restores)
        has_all_rows = all(self.counts.get(name, 0) >= backup.counts.get(name, 0) for name in _GROWING_TABLES)
        return has_all_rows and not (missed_a_restore or left_backup_out or self.is_loaded_backup)


@dataclass(frozen=True, slots=True, kw_only=True)
class FolderBefore:
    """The data folder as it was before the restore added the backup's files."""

    path: str
    owner: str
    is_free: bool  # whether it had no upload that the backup lacks
    shares_uploads: bool  # whether it had one of the backup's


@dataclass(frozen=True, slots=True, kw_only=True)
class Handover:
    """Everything that is needed to finish a restore."""

    identity: str  # the backup's; empty for one of 1.1.0 or earlier
    made_at: str  # the backup's time in UTC, in ISO 8601
    counts: dict[str, int]  # the backup's rows by table
    is_planned_move: bool  # whether it is certain that nothing was decided after the backup
    folder: FolderBefore
    predecessors: list[Predecessor]  # in the order in which their decisions are applied

    def encode(self) -> str:
        """Serialise the handover to JSON."""
        return orjson.dumps(self).decode()

    @classmethod
    def decode(cls, record: str) -> Self:
        """Read a serialised handover."""
        fields: dict[str, Any] = orjson.loads(record)
        fields["folder"] = FolderBefore(**fields["folder"])
        fields["predecessors"] = [
            Predecessor(**predecessor | {"decisions": Decisions(**predecessor["decisions"])})
            for predecessor in fields["predecessors"]
        ]
        return cls(**fields)


def read_predecessors(connection: Connection) -> list[Predecessor]:
    """Return a database, followed by those whose decisions an unfinished restore had yet to bring into it."""
    reader = TableReader(connection)
    unfinished = [Handover.decode(record) for record in unfinished_restores(connection)]
    database = Predecessor(
        identity=read_identity(connection).id,
        fingerprints=read_fingerprints(connection),
        counts={
            name: connection.execute(select(func.count()).select_from(table(name))).scalar_one()
            for name in _GROWING_TABLES
            if reader.has(name)
        },
        decisions=read_decisions(connection),
        is_loaded_backup=bool(unfinished),
    )
    return [database, *(predecessor for handover in unfinished for predecessor in handover.predecessors)]


def inspect_folder(folder: DataFolder, backup_uploads: Collection[str]) -> FolderBefore:
    """Compare the data folder with the backup's uploads."""
    uploads = set(UploadFolder.of_installation(folder.path).hashes())
    return FolderBefore(
        path=str(folder.path.absolute()),
        owner=folder.owner(),
        is_free=uploads.issubset(backup_uploads),
        shares_uploads=not uploads.isdisjoint(backup_uploads),
    )
