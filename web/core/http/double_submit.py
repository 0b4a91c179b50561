"""Detects forms submitted twice, by a double click, from another window or after a lost connection."""

from __future__ import annotations

import hashlib

from flask_login import current_user

from saanphaen.web.core.composition import Reading, reading


def submission_key(*facts: object) -> str:
    """Return an idempotency key for a form, from its input and the state that its page showed."""
    return hashlib.sha256(repr(facts).encode()).hexdigest()


def was_just_done_by_user(instance_id: str, kind: str, **details: object) -> bool:
    """Return whether the current user did an instance's latest action of this kind, with these details.

    This reads the history, which is written in the action's own transaction. A form that is rejected because it has
    already been applied can then get the same response as the first time. With other details, it stays rejected.
    """
    with reading() as read:
        latest = read.history.latest(instance_id, limit=1, kinds=(kind,))
    if not latest or latest[0].actor != current_user.person_id:
        return False
    return all(latest[0].details.get(name, "") == value for name, value in details.items())


def latest_history_number(read: Reading, instance_id: str) -> str:
    """Return the sequence number of the latest audit entry. A resubmitted form still carries the old one."""
    latest = read.history.latest(instance_id, limit=1)
    return str(latest[0].seq) if latest else ""
