"""Collects the verification status of the audit log, for the top of the auditor's page.

A verification checks the log's hashes and its anchors, which are signed checkpoints.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass

from saanphaen.engine import InstanceNotFound
from saanphaen.web.administration.audit import verification
from saanphaen.web.administration.audit.anchors.latest import latest_anchor_at
from saanphaen.web.administration.operations.models import AuditRun
from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.workflows.core.jobs.models import QueuedJob


@dataclass(frozen=True, slots=True)
class VerificationStatus:
    """The latest verification and the latest export, with the names needed to display them."""

    check: AuditRun | None
    running: QueuedJob | None
    result: verification.VerificationResult | None
    export: AuditRun | None
    names: HistoricalNames
    titles: Mapping[str, str]  # for each instance with findings; empty if it is deleted or has no business key
    unverified_anchor_at: dt.datetime | None  # the latest anchor's time, if the verification did not include it
    next_anchor: dt.datetime | None  # when the next anchor is due; None before the first anchor
    now: dt.datetime


def load_verification_status(read: Reading) -> VerificationStatus:
    """Return the current verification status."""
    check = verification.latest(read.session, verification.CHECK)
    export = verification.latest(read.session, verification.EXPORT)
    result = verification.result_of(check) if check is not None else None
    keys = {
        finding[0]: _business_key_of(read, finding[0]) for finding in (result.findings if result is not None else ())
    }
    subjects = composition().panels.subjects(read, [key for key in keys.values() if key]) if keys else {}
    latest = latest_anchor_at(read.session)
    verified_until = result.anchored_at if result is not None else None
    return VerificationStatus(
        check=check,
        running=verification.running_check(read.session, read.now),
        result=result,
        export=export,
        names=directory().names_then(
            read.session, [audit_run.person_id for audit_run in (check, export) if audit_run is not None]
        ),
        titles={instance_id: subjects[key].title if key in subjects else key for instance_id, key in keys.items()},
        unverified_anchor_at=latest
        if latest is not None and verified_until is not None and latest > verified_until
        else None,
        next_anchor=latest + composition().settings.audit_interval if latest is not None else None,
        now=read.now,
    )


def _business_key_of(read: Reading, instance_id: str) -> str:
    try:
        return read.instances.get(instance_id).business_key or ""
    except InstanceNotFound:
        return ""
