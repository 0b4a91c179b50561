"""Stores versions of DMN decisions. A decision gets a new version when its files change."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping
from typing import Final

from sqlalchemy import bindparam, insert, select
from sqlalchemy.dialects import postgresql, sqlite

from saanphaen.engine import codec
from saanphaen.engine.decisions import DecisionFiles
from saanphaen.engine.execution.rows import AnyRow
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.store import DecisionRow, ResourceRow
from saanphaen.engine.views import DecisionDefinition

_DECISION: Final = DecisionRow.__table__.c
_NEWEST: Final = (
    select(DecisionRow.__table__).where(_DECISION.key == bindparam("key")).order_by(_DECISION.version.desc()).limit(1)
)
_INSERT_DECISION: Final = insert(DecisionRow).returning(DecisionRow.__table__)
_INSERT_RESOURCE: Final = {
    "sqlite": sqlite.insert(ResourceRow).on_conflict_do_nothing(),
    "postgresql": postgresql.insert(ResourceRow).on_conflict_do_nothing(),
}


def store_decision_versions(
    tx: Transaction,
    deployment_id: int,
    files: Mapping[str, bytes],
    decision_files: DecisionFiles,
    version_tag: str | None,
) -> list[tuple[DecisionDefinition, bool]]:
    """Store the decisions of a bundle. Return each version with whether it was newly created."""
    versions = []
    for file in decision_files.files.values():
        names = sorted({file.file, *(other.file for other in file.imported())})
        hashes = {name: hashlib.sha256(files[name]).hexdigest() for name in names}
        for name, sha256 in hashes.items():
            store_content(tx, sha256, files[name])
        hashes_json = codec.dumps_canonical(hashes).decode()
        for element in file.own():
            newest = tx.connection.execute(_NEWEST, {"key": element.id}).first()
            if newest is not None and newest.files == hashes_json:
                versions.append((decision_view(newest), False))
                continue
            row = {
                "deployment_id": deployment_id,
                "key": element.id,
                # If two deployments choose the same number, the database rejects one, which then retries.
                "version": (newest.version if newest is not None else 0) + 1,
                "version_tag": version_tag or element.version_tag,
                "name": element.name,
                "file": file.file,
                "files": hashes_json,
                "deployed_at": tx.now,
            }
            versions.append((decision_view(tx.connection.execute(_INSERT_DECISION, row).one()), True))
    return versions


def deployed_decisions(tx: Transaction) -> frozenset[str]:
    """Return the ids of all decisions that are deployed."""
    return frozenset(tx.connection.execute(select(_DECISION.key).distinct()).scalars())


def newest_decision_matches(tx: Transaction, decision_id: str, hashes: Collection[str]) -> bool:
    """Return whether the newest version of a decision consists of files with these hashes."""
    newest = tx.connection.execute(_NEWEST, {"key": decision_id}).first()
    return newest is not None and all(sha256 in hashes for sha256 in codec.loads(newest.files).values())


def store_content(tx: Transaction, sha256: str, content: bytes) -> None:
    """Store a file's content under its hash, unless it is already stored."""
    tx.connection.execute(_INSERT_RESOURCE[tx.connection.dialect.name], {"sha256": sha256, "content": content})


def decision_view(row: AnyRow) -> DecisionDefinition:
    """Convert a row of `bpm_decision`."""
    return DecisionDefinition(
        id=row.id,
        key=row.key,
        version=row.version,
        version_tag=row.version_tag,
        name=row.name,
        file=row.file,
        deployed_at=row.deployed_at,
        deployment_id=row.deployment_id,
    )
