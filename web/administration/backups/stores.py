"""The interface for dumping, verifying and restoring each kind of database, and shared helpers."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Protocol

from sqlalchemy import Connection, inspect, text

from saanphaen.engine import AuditFinding, verify_chains_of
from saanphaen.web.administration.backups.archive import ProgressCallback
from saanphaen.web.administration.backups.manifest import AuditState, Manifest

VERIFYING: Final = "Verifying the audit trail"
MAX_FINDINGS: Final = 20


@dataclass(frozen=True, slots=True, kw_only=True)
class Dump:
    """A database as it was at one moment, in a file."""

    path: Path
    # sqlite or postgresql
    store: str
    store_version: str
    client_version: str = ""  # pg_dump's version; empty for SQLite
    # the database's schema revision
    revision: str
    # the number of rows in each table
    counts: Mapping[str, int]
    audit: AuditState
    findings: tuple[AuditFinding, ...]  # the first failures of the audit log's verification
    files: frozenset[str]  # SHA-256 of the uploaded files that the database refers to


@dataclass(frozen=True, slots=True)
class AddedSetting:
    """A row for the table of settings, which a restore commits together with the backup's rows."""

    name: str
    value: str


class Store(Protocol):
    """The backup operations for one database."""

    name: str

    def dump(self, folder: Path, report_progress: ProgressCallback) -> Dump:
        """Write a dump into a folder, while others go on writing to the database.

        Raises:
            BackupRefused: There is no Saanphaen database, or its client programs are missing.
        """
        ...

    def target(self) -> AbstractContextManager[RestoreTarget]:
        """Open the database as the target of a restore.

        Raises:
            TargetInUse: Another process is using the database.
        """
        ...


class RestoreTarget(Protocol):
    """A database to restore into."""

    @property
    def is_empty(self) -> bool:
        """Whether the database has no tables."""
        ...

    @property
    def is_ours(self) -> bool:
        """Whether the database belongs to Saanphaen."""
        ...

    def connect(self) -> AbstractContextManager[Connection]:
        """Connect to the database in order to read it."""
        ...

    def load(self, dump: Path, manifest: Manifest, added: AddedSetting, report_progress: ProgressCallback) -> str:
        """Replace the database with a dump atomically. Return a message about the old database if it was kept.

        Raises:
            BackupRefused: The loaded data does not match the manifest. The old database is then unchanged.
        """
        ...


def count_rows_by_table(connection: Connection) -> dict[str, int]:
    """Count the rows of every table."""
    quoted = connection.dialect.identifier_preparer.quote
    tables = sorted(inspect(connection).get_table_names())
    return {
        name: int(connection.execute(text(f"SELECT count(*) FROM {quoted(name)}")).scalar_one())  # noqa: S608 (a table)
        for name in tables
    }


def read_schema_revision(connection: Connection) -> str | None:
    """Return the schema revision of a Saanphaen database, or None for any other database."""
    tables = set(inspect(connection).get_table_names())
    if not {"alembic_version", "bpm_history", "bpm_process_instance"} <= tables:
        return None
    return connection.execute(text("SELECT version_num FROM alembic_version")).scalar_one_or_none()


def verify_audit_log(
    connection: Connection, report_progress: ProgressCallback
) -> tuple[AuditState, tuple[AuditFinding, ...]]:
    """Verify the audit log's hash chains, and return their state and the first failures."""
    findings: list[AuditFinding] = []
    finding_count = 0

    def record_finding(finding: AuditFinding) -> None:
        nonlocal finding_count
        finding_count += 1
        if finding_count <= MAX_FINDINGS:
            findings.append(finding)

    summary = verify_chains_of(
        connection, found=record_finding, progress=lambda done, total: report_progress(VERIFYING, done, total)
    )
    state = AuditState(chains=summary.chains, lines=summary.lines, heads=summary.heads, verified=finding_count == 0)
    return state, tuple(findings)


def referenced_upload_hashes(connection: Connection) -> frozenset[str]:
    """Return the hashes of all uploaded files that the database names."""
    tables = inspect(connection).get_table_names()
    queries = {
        # content is in the database
        "plan_file": "SELECT DISTINCT sha256 FROM plan_file WHERE role <> 'content'",
        "plan_return_file": "SELECT DISTINCT sha256 FROM plan_return_file",
        "plan_publication_decision": "SELECT copy_sha256 FROM plan_publication_decision WHERE copy_sha256 IS NOT NULL",
        "content_image": "SELECT DISTINCT sha256 FROM content_image",
        "site_photo": "SELECT sha256 FROM site_photo UNION SELECT small_sha256 FROM site_photo",
        "partnership_file": "SELECT DISTINCT sha256 FROM partnership_file",
        "case_file": "SELECT DISTINCT sha256 FROM case_file",
        "approval_file": "SELECT DISTINCT sha256 FROM approval_file",
    }
    return frozenset(
        sha256 for name, query in queries.items() if name in tables for sha256 in connection.scalars(text(query))
    )
