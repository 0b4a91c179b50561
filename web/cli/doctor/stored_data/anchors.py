"""Checks the anchors, which are signed checkpoints of the audit log: the last one is valid, recent and sent out."""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask_babel import lazy_gettext as _l
from sqlalchemy import select, tuple_
from sqlalchemy.orm import Session

from saanphaen.engine import EngineTables, ProcessEngine, SignedAnchor
from saanphaen.web.administration.audit.anchors.delivery import RETRY_DELAY, anchor_delivery_channels
from saanphaen.web.administration.audit.anchors.export_folder import is_export_folder_unavailable
from saanphaen.web.administration.audit.anchors.latest import (
    count_undelivered_anchors,
    has_unanchored_entries,
    latest_anchor_at,
    latest_anchor_number,
)
from saanphaen.web.administration.audit.anchors.trusted_keys import trusted_keys
from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good, warning
from saanphaen.web.core.config.settings import Settings

_LONG_DELAY: Final = dt.timedelta(minutes=15)
_RECENT_ANCHORS: Final = 20
"""The signatures of this many anchors are checked, because a worker with a new key soon adds a valid one."""
_BATCH_SIZE: Final = 500
_HISTORY: Final = EngineTables.history.c


def anchors(engine: ProcessEngine, settings: Settings) -> DoctorFinding:
    """Verify the last anchor, and check that anchors are made and sent out on time."""
    return _find_invalid_anchor(engine, settings) or _check_timing(engine, settings)


def _find_invalid_anchor(engine: ProcessEngine, settings: Settings) -> DoctorFinding | None:
    with engine.reading() as read:
        recent = read.anchors.find(after=latest_anchor_number(read.session) - _RECENT_ANCHORS, limit=_RECENT_ANCHORS)
    if not recent:
        return None
    try:
        trusted = trusted_keys(settings, engine.anchors())
    except OSError as error:
        return failing("anchors", _l("This could not be checked."), kind=type(error).__name__)
    with trusted.series() as series:
        series.add(recent)
    if series.unknown_key_ids:
        message = _l(
            "Anchors of the audit trail were signed with a key that is not here: %(keys)s. Put its public key into"
            " %(folder)s under a name that ends in .pub, and run `saanphaen audit verify`.",
            keys=", ".join(sorted(series.unknown_key_ids)),
            folder=str(settings.audit_key.parent if settings.audit_key else ""),
        )
        return failing("anchors", message, cause="unknown_key")
    with engine.reading() as read:
        if series.findings or not _matches_audit_log(read.session, recent[-1]):
            message = _l("The last anchors of the audit trail fail verification. `saanphaen audit verify` says why.")
            return failing("anchors", message, cause="invalid")
    return None


def _matches_audit_log(session: Session, signed: SignedAnchor) -> bool:
    """Return whether each audit entry that the anchor attests is stored with the attested hash."""
    chains = signed.anchor.chains
    for start in range(0, len(chains), _BATCH_SIZE):
        attested = {(chain.instance_id, chain.lines): chain.head for chain in chains[start : start + _BATCH_SIZE]}
        query = select(_HISTORY.instance_id, _HISTORY.seq, _HISTORY.hash).where(
            _HISTORY.instance_id.in_([instance_id for instance_id, _lines in attested]),
            tuple_(_HISTORY.instance_id, _HISTORY.seq).in_(list(attested)),
        )
        if {(row.instance_id, row.seq): bytes(row.hash) for row in session.execute(query)} != attested:
            return False
    return True


def _check_timing(engine: ProcessEngine, settings: Settings) -> DoctorFinding:
    """Check that anchors (signed checkpoints of the audit log) are made and sent out on time.

    The check fails if there are new entries and the last anchor is older than two intervals. It warns about an
    unavailable export folder, and about unsent anchors once the last one is more than 15 minutes old.
    """
    with engine.reading() as read:
        latest = latest_anchor_at(read.session)
        has_new_entries = has_unanchored_entries(read.session)
        age = read.now - latest if latest is not None else None
        waiting = count_undelivered_anchors(read.session, anchor_delivery_channels(settings))
    facts = {"undelivered": waiting, "age_seconds": None if age is None else round(age.total_seconds())}
    if has_new_entries and age is not None and -age > settings.audit_interval:
        message = _l(
            "The last anchor of the audit trail is dated in the future, so the worker makes no new one. Check the"
            " clock, then run `saanphaen audit anchor`."
        )
        return failing("anchors", message, **facts)
    if has_new_entries and age is not None and age > 2 * settings.audit_interval:
        message = _l(
            "The last anchor of the audit trail was made %(minutes)s minutes ago: check the worker log.",
            minutes=int(age.total_seconds() // 60),
        )
        return failing("anchors", message, **facts)
    if is_export_folder_unavailable(engine, settings.audit_export_dir):
        message = _l(
            "The export folder %(folder)s for audit anchors is missing, inaccessible or lacks some anchors. Mount it,"
            " restore its files or correct SAANPHAEN_AUDIT_EXPORT_DIR. If the files are lost, tell the auditors and run"
            " `saanphaen audit export %(folder)s`.",
            folder=str(settings.audit_export_dir),
        )
        return warning("anchors", message, **facts)
    if waiting:
        message = _l(
            "Anchors of the audit trail that were not sent yet: %(count)s. The worker retries every %(minutes)s"
            " minutes.",
            count=waiting,
            minutes=RETRY_DELAY // dt.timedelta(minutes=1),
        )
        finding = warning if age is not None and age > _LONG_DELAY else good
        return finding("anchors", message, **facts)
    return good("anchors", _l("The anchors of the audit trail are up to date."), **facts)
