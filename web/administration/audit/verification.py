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
from itertools import chain, takewhile
from typing import Final

from sqlalchemy import select, update
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import AnchorSeries, ProcessEngine, SignedAnchor, UnitOfWork, read_anchors
from saanphaen.web.administration.audit.anchors.export_folder import is_export_folder_unavailable
from saanphaen.web.administration.audit.anchors.signing_record import summaries
from saanphaen.web.administration.audit.anchors.trusted_keys import trusted_keys
from saanphaen.web.administration.operations.models import AuditRun
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.core.jobs.leases import Save
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.jobs.queue import Progress, QueueRunner
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration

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
    # by the ID of each earlier key, the number of its last valid anchor
    replaced_keys: dict[str, int] = field(default_factory=dict)
    # the same for earlier keys whose last valid anchor nothing outside the database confirms
    other_keys: dict[str, int] = field(default_factory=dict)
    is_folder_unavailable: bool = False  # whether the export folder was missing or lacked an exported anchor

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
        trusted = trusted_keys(self._settings, chain(self._exported_anchors(), self._engine.anchors()))
        with trusted.series() as series:
            exported = self._add_anchors(series)
            report = self._engine.verify_audit(progress.report, anchors=series)
            last_at = series.last_at
            covered = series.covered
        is_successor_exported = trusted.current_id in exported.values()
        limits = {key: anchor.sequence for key, anchor in trusted.last_valid.items()}
        # The database alone confirms no limit: the worker would also continue a series that a thief has replaced.
        confirmed = {key: last for key, last in limits.items() if is_successor_exported or key in trusted.recorded_ids}
        return VerificationResult(
            chains=report.instances,
            lines=report.entries,
            erased=report.erased,
            anchors=report.anchors,
            outside=len(exported),
            signed=bool(trusted.keys),
            heads=report.heads,
            wrong=len(report.findings) + len(report.anchor_findings),
            findings=[(finding.instance_id, finding.seq, finding.reason) for finding in report.findings[:MAX_FINDINGS]],
            anchor_findings=[(finding.sequence, finding.reason) for finding in report.anchor_findings[:MAX_FINDINGS]],
            last_anchor=last_at.isoformat() if last_at is not None else "",
            unanchored=max(0, report.entries - covered),
            replaced_keys=confirmed,
            other_keys={key: last for key, last in limits.items() if key not in confirmed},
            is_folder_unavailable=is_export_folder_unavailable(self._engine, self._settings.audit_export_dir),
        )

    def _add_anchors(self, series: AnchorSeries) -> dict[int, str]:
        """Add the exported anchors, and the database's before and after them. Return the former's keys by number."""
        exported = {anchor.sequence: anchor.key for anchor in summaries(self._exported_anchors())}
        if not exported:
            series.add(chain(self._exported_anchors(), self._engine.anchors()))
            return exported
        first, last = min(exported), max(exported)
        series.add(takewhile(lambda signed: signed.anchor.sequence < first, self._engine.anchors()))
        series.add(self._exported_anchors())
        series.compare(self._engine.anchors())
        series.add(signed for signed in self._engine.anchors() if signed.anchor.sequence > last)
        return exported

    def _exported_anchors(self) -> Iterator[SignedAnchor]:
        """Yield the anchors in the export folder, if it is readable."""
        folder = self._settings.audit_export_dir
        if folder is None or not os.access(folder, os.R_OK):
            return
        if any(os.access(path, os.R_OK) for path in folder.glob("anchor-*.txt")):
            yield from read_anchors(folder)
