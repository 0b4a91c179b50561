"""How the proof of the trail stands, for the top of the auditor's page."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass

from engine import InstanceNotFound
from web.administration.audit import verification
from web.administration.audit.anchors.latest import latest_anchor_at
from web.administration.operations.models import AuditRun
from web.core.composition import Reading, composition, directory
from web.core.users.former_names import NamesThen
from workflows.core.jobs.models import QueuedJob


@dataclass(frozen=True, slots=True)
class Proof:
    """The last verification and the last export, with the names that they need."""

    check: AuditRun | None
    running: QueuedJob | None
    result: verification.Result | None
    export: AuditRun | None
    names: NamesThen
    titles: Mapping[str, str]  # by instance, of those with findings; empty of one that is gone or about nothing
    anchored_since: dt.datetime | None  # of an anchor that the verification has not seen
    next_anchor: dt.datetime | None  # when it is due; None before the first
    now: dt.datetime


def proof_of(read: Reading) -> Proof:
    """Return how it stands."""
    check, export = (verification.latest(read.session, kind) for kind in (verification.CHECK, verification.EXPORT))
    result = verification.result_of(check) if check is not None else None
    keys = {finding[0]: _key(read, finding[0]) for finding in (result.findings if result is not None else ())}
    subjects = composition().panels.subjects(read, [key for key in keys.values() if key]) if keys else {}
    latest, seen = latest_anchor_at(read.session), result.anchored_at if result is not None else None
    return Proof(
        check=check,
        running=verification.running_check(read.session, read.now),
        result=result,
        export=export,
        names=directory().names_then(read.session, [run.person_id for run in (check, export) if run is not None]),
        titles={run: subjects[key].title if key in subjects else key for run, key in keys.items()},
        anchored_since=latest if latest is not None and seen is not None and latest > seen else None,
        next_anchor=latest + composition().settings.audit_interval if latest is not None else None,
        now=read.now,
    )


def _key(read: Reading, instance_id: str) -> str:
    try:
        return read.instances.get(instance_id).business_key or ""
    except InstanceNotFound:
        return ""
