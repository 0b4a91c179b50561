"""Verifies all chains and anchors beside the request that asked for it, and keeps how far it is and what it found."""

from __future__ import annotations

import datetime as dt
import json
import os
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from dataclasses import asdict, dataclass
from typing import Final

import structlog
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from engine import AnchorSeries, EngineError, ProcessEngine, PublicKey, SignedAnchor, UnitOfWork, read_anchors
from web.core.config.settings import Settings
from web.operations.models import AuditRun
from workflows.organization.last_administrator import take_turns

log = structlog.get_logger("web.audit")
CHECK: Final = "check"
EXPORT: Final = "export"
SILENT_FOR: Final = dt.timedelta(minutes=1)
"""A verification that has not told for so long has ended with its process."""
MOST_FINDINGS: Final = 50
_TOLD_EVERY: Final = 1.0  # seconds


@dataclass(frozen=True, slots=True)
class Result:
    """What a verification has seen; of what does not hold the first ones, and how many there are."""

    chains: int
    lines: int
    erased: int
    anchors: int
    outside: int  # of the anchors, those that were read where the worker has sent them
    signed: bool  # there was a key to check their signatures with
    heads: str
    wrong: int
    findings: list[tuple[str, int, str]]  # instance, line, reason
    anchor_findings: list[tuple[int, str]]
    last_anchor: str = ""  # its moment; empty without one, and in results that were kept without it
    unanchored: int = 0  # lines that no anchor holds

    @property
    def anchored_at(self) -> dt.datetime | None:
        """When the last anchor was taken."""
        return dt.datetime.fromisoformat(self.last_anchor) if self.last_anchor else None


def latest(session: Session, kind: str) -> AuditRun | None:
    """Return the last verification, or the last export."""
    return session.scalar(select(AuditRun).where(AuditRun.kind == kind).order_by(AuditRun.id.desc()).limit(1))


def is_running(run: AuditRun, now: dt.datetime) -> bool:
    """Tell whether a verification still goes on."""
    return run.ended_at is None and abs(now - run.seen_at) < SILENT_FOR


def result_of(run: AuditRun) -> Result | None:
    """Return what a verification found; None until it has ended well."""
    return Result(**json.loads(run.result)) if run.result else None


def keep_run(uow: UnitOfWork, kind: str) -> AuditRun:
    """Keep that the actor has asked for a verification or an export."""
    run = AuditRun(kind=kind, person_id=uow.actor.id, started_at=uow.now, seen_at=uow.now, done=0, total=0, result="")
    uow.session.add(run)
    uow.session.flush()
    return run


def claim_check(uow: UnitOfWork) -> int | None:
    """Return the number of a new verification; None while another goes on."""
    take_turns(uow.session)
    last = latest(uow.session, CHECK)
    return None if last is not None and is_running(last, uow.now) else keep_run(uow, CHECK).id


def start_check(engine: ProcessEngine, settings: Settings, number: int) -> threading.Thread:
    """Begin a verification that was claimed."""
    thread = threading.Thread(target=_Check(engine, settings, number).run, daemon=True)
    thread.start()
    return thread


def public_keys(settings: Settings) -> list[PublicKey]:
    """Return the public keys beside the one that signs, those of earlier years too; the pages never read that one."""
    if settings.audit_key is None:
        return []
    found = []
    for path in sorted(settings.audit_key.parent.glob("*.pub")):
        try:
            found.append(PublicKey.read(path))
        except (EngineError, OSError):
            continue  # of something else; anchors under a key that is missing are findings
    return found


class _Check:
    """One thread reads in one state of the database, and another writes how far it is."""

    def __init__(self, engine: ProcessEngine, settings: Settings, number: int) -> None:
        self._engine = engine
        self._settings = settings
        self._number = number
        self._far = (0, 0)
        self._outside = 0

    def run(self) -> None:
        with ThreadPoolExecutor(1) as pool:
            work = pool.submit(self._verify)
            while not wait([work], timeout=_TOLD_EVERY).done:
                self._tell()
        if (error := work.exception()) is not None:
            log.error("audit_check_failed", exc_info=error)
        self._tell("" if error is not None else json.dumps(asdict(work.result())))

    def _verify(self) -> Result:
        keys = public_keys(self._settings)
        with AnchorSeries(keys) as series:
            last = self._add_outside(series)
            series.add(self._own_after(last))
            report = self._engine.verify_audit(self._note, anchors=series)
            last_at, covered = series.last_at, series.covered
        return Result(
            chains=report.instances,
            lines=report.entries,
            erased=report.erased,
            anchors=report.anchors,
            outside=self._outside,
            signed=bool(keys),
            heads=report.heads,
            wrong=len(report.findings) + len(report.anchor_findings),
            findings=[(one.instance_id, one.seq, one.reason) for one in report.findings[:MOST_FINDINGS]],
            anchor_findings=[(one.sequence, one.reason) for one in report.anchor_findings[:MOST_FINDINGS]],
            last_anchor=last_at.isoformat() if last_at is not None else "",
            unanchored=max(0, report.entries - covered),
        )

    def _add_outside(self, series: AnchorSeries) -> int:
        """Take in the anchors that were sent to the folder, where it can be read; returns the number of the last."""
        folder, last = self._settings.audit_export_dir, 0
        if folder is None or not any(os.access(path, os.R_OK) for path in folder.glob("anchor-*.txt")):
            return last

        def numbered() -> Iterator[SignedAnchor]:
            nonlocal last
            for signed in read_anchors(folder):
                yield signed
                last = max(last, signed.anchor.sequence)

        series.add(numbered())
        series.compare(self._engine.anchors())
        self._outside = series.count
        return last

    def _own_after(self, last: int) -> Iterator[SignedAnchor]:
        return (signed for signed in self._engine.anchors() if not last or signed.anchor.sequence > last)

    def _note(self, done: int, total: int) -> None:
        self._far = done, total

    def _tell(self, result: str | None = None) -> None:
        """Write how far it is, or with a result that it has ended; what cannot be written looks broken off."""
        with suppress(EngineError), self._engine.unit_of_work() as uow:
            told = update(AuditRun).where(AuditRun.id == self._number)
            told = told.values(done=self._far[0], total=self._far[1], seen_at=uow.now)
            uow.session.execute(told if result is None else told.values(ended_at=uow.now, result=result))
