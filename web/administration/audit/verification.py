"""The background job that verifies the audit log, and its stored results.

The log has one hash chain of entries for each process instance. An anchor is a signed checkpoint of these chains, which
may also be copied to an export folder outside the database.
"""

from __future__ import annotations

import datetime as dt
import json
import logging
import os
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field
from typing import Final

from sqlalchemy import select, update
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import AnchorSeries, EngineError, ProcessEngine, PublicKey, SignedAnchor, UnitOfWork, read_anchors
from web.administration.audit.anchors.export_folder import is_export_folder_unavailable
from web.administration.operations.models import AuditRun
from web.core.config.settings import Settings
from workflows.core.jobs.leases import Save
from workflows.core.jobs.models import QueuedJob
from workflows.core.jobs.queue import Progress, QueueRunner
from workflows.organization.safeguards.last_administrator import lock_administration

CHECK: Final = "check"
EXPORT: Final = "export"
MAX_FINDINGS: Final = 50


@dataclass(frozen=True, slots=True)
class VerificationResult:
    """The result of a verification, which is stored as JSON. It lists only the first findings."""

    # the number of chains that were checked
    chains: int
    # the number of entries that were checked
    lines: int
    # the number of entries from which data was erased
    erased: int
    anchors: int
    outside: int  # the number of anchors that were read from the export folder
    signed: bool  # whether a public key was available to check the anchors' signatures
    # one hash over the last hashes of all chains
    heads: str
    # the number of all findings, including those that are not listed
    wrong: int
    findings: list[tuple[str, int, str]]  # instance, entry number, reason
    # anchor number, reason
    anchor_findings: list[tuple[int, str]]
    last_anchor: str = ""  # the last anchor's time; empty if there is none, and in older results
    unanchored: int = 0  # the number of entries that no anchor covers
    # by the ID of each key that a routine change replaced, the number of the last anchor that it signed
    replaced_keys: dict[str, int] = field(default_factory=dict)
    # the same for every other key except the current one
    other_keys: dict[str, int] = field(default_factory=dict)
    is_folder_unavailable: bool = False  # whether the export folder was missing or lacked the last exported anchor

    @property
    def anchored_at(self) -> dt.datetime | None:
        """When the last anchor was taken."""
        return dt.datetime.fromisoformat(self.last_anchor) if self.last_anchor else None


def latest(session: Session, kind: str) -> AuditRun | None:
    """Return the last verification, or the last export."""
    return session.scalar(select(AuditRun).where(AuditRun.kind == kind).order_by(AuditRun.id.desc()).limit(1))


def running_check(session: Session, now: dt.datetime) -> QueuedJob | None:
    """Return the job of the current verification, unless its heartbeat has stopped."""
    job = Verifier.find(session)
    return job if job and job.due_at and abs(now - job.changed_at) < Verifier.lease_time else None


def result_of(audit_run: AuditRun) -> VerificationResult | None:
    """Return the result of a verification, or None if it has not finished successfully."""
    return VerificationResult(**json.loads(audit_run.result)) if audit_run.result else None


def record_audit_run(uow: UnitOfWork, kind: str) -> AuditRun:
    """Record that the actor requested a verification or an export."""
    audit_run = AuditRun(
        kind=kind, person_id=uow.actor.id, started_at=uow.now, seen_at=uow.now, done=0, total=0, result=""
    )
    uow.session.add(audit_run)
    uow.session.flush()
    return audit_run


def request_check(uow: UnitOfWork) -> None:
    """Queue a verification, unless one is running."""
    lock_administration(uow.session)
    if running_check(uow.session, uow.now) is None:
        Verifier.enqueue(uow, VerifyAudit(record_audit_run(uow, CHECK).id))


def public_keys(settings: Settings) -> list[PublicKey]:
    """Return the public keys in the signing key's folder, including older ones.

    The web server never reads the signing key itself.
    """
    if settings.audit_key is None:
        return []
    keys = []
    for path in sorted(settings.audit_key.parent.glob("*.pub")):
        try:
            keys.append(PublicKey.read(path))
        except (EngineError, OSError):
            continue  # Not an audit key. An anchor whose key is missing is reported as a finding.
    return keys


def _current_key_id(settings: Settings) -> str | None:
    """Return the ID of the signing key, or None if its public key file cannot be read."""
    path = settings.audit_key
    try:
        return PublicKey.read(path.with_name(f"{path.name}.pub")).id if path else None
    except (EngineError, OSError):
        return None


def find_replaced_keys(series: AnchorSeries, current_id: str | None, last_exported: int) -> dict[str, int]:
    """Return the number of the last anchor of each key that stopped signing before any later key began.

    No key counts as replaced until the export folder has an anchor that the current key signed. Each anchor holds
    the hash of the one before it, so that copy fixes the earlier anchors. An anchor in the database does not,
    because a thief can replace all of them, and the worker then continues the forged series with the current key.
    """
    first = series.first_sequence_by_key
    if current_id is None or current_id not in first or first[current_id] > last_exported:
        return {}
    return {
        key: last
        for key, last in series.last_sequence_by_key.items()
        if last < first[current_id] and not any(first[key] < start <= last for start in first.values())
    }


@dataclass(frozen=True, slots=True)
class VerifyAudit:
    """The payload of a verification job."""

    run_id: int


class Verifier(QueueRunner[VerifyAudit]):
    """Verifies the audit log. The web server starts it, and the worker takes over if that process ends."""

    kind = "verify_audit"
    payload_type = VerifyAudit
    failure_event = "audit_check_failed"
    failure_level = logging.ERROR

    def __init__(self, engine: ProcessEngine, settings: Settings) -> None:
        super().__init__(engine)
        self._settings = settings

    @override
    def run(self, payload: VerifyAudit, progress: Progress, /) -> Save:
        result = json.dumps(asdict(self._verify(progress)))
        statement = update(AuditRun).filter_by(id=payload.run_id).values(result=result, **asdict(progress))
        return lambda uow: uow.session.execute(statement.values(seen_at=uow.now, ended_at=uow.now))

    def _verify(self, progress: Progress) -> VerificationResult:
        keys = public_keys(self._settings)
        current_id = _current_key_id(self._settings)
        with AnchorSeries(keys) as series:
            last_exported = self._add_exported_anchors(series)
            exported_count = series.count
            series.add(self._stored_anchors_after(last_exported))
            report = self._engine.verify_audit(progress.report, anchors=series)
            last_at = series.last_at
            covered = series.covered
        replaced_keys = find_replaced_keys(series, current_id, last_exported)
        other_ids = {key.id for key in keys} - {current_id, *replaced_keys}
        return VerificationResult(
            chains=report.instances,
            lines=report.entries,
            erased=report.erased,
            anchors=report.anchors,
            outside=exported_count,
            signed=bool(keys),
            heads=report.heads,
            wrong=len(report.findings) + len(report.anchor_findings),
            findings=[(finding.instance_id, finding.seq, finding.reason) for finding in report.findings[:MAX_FINDINGS]],
            anchor_findings=[(finding.sequence, finding.reason) for finding in report.anchor_findings[:MAX_FINDINGS]],
            last_anchor=last_at.isoformat() if last_at is not None else "",
            unanchored=max(0, report.entries - covered),
            replaced_keys=replaced_keys,
            other_keys={key: last for key, last in series.last_sequence_by_key.items() if key in other_ids},
            is_folder_unavailable=is_export_folder_unavailable(self._engine, self._settings.audit_export_dir),
        )

    def _add_exported_anchors(self, series: AnchorSeries) -> int:
        """Add the anchors in the export folder, if it is readable, and return their highest number or 0."""
        folder = self._settings.audit_export_dir
        last = 0
        if folder is None or not os.access(folder, os.R_OK):
            return last
        if not any(os.access(path, os.R_OK) for path in folder.glob("anchor-*.txt")):
            return last

        def read_and_track_last() -> Iterator[SignedAnchor]:
            nonlocal last
            for signed in read_anchors(folder):
                yield signed
                last = max(last, signed.anchor.sequence)

        series.add(read_and_track_last())
        series.compare(self._engine.anchors())
        return last

    def _stored_anchors_after(self, last: int) -> Iterator[SignedAnchor]:
        return (signed for signed in self._engine.anchors() if not last or signed.anchor.sequence > last)
