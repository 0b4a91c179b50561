"""Notifies administrators of proposals that need their approval, and proposers of the result."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import SYSTEM
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import dismiss_notifications
from saanphaen.workflows.organization.approvals.models import RequestState
from saanphaen.workflows.organization.approvals.notices import RequestNotice, approvers
from saanphaen.workflows.organization.roles import ADMIN

SETTLED: Final = "settled"
"""The reason in the delivery log for a notification whose request no longer needs a decision."""

_DECIDED: Final = frozenset({"approved", "returned", "refused", "overtaken"})
_ENDS_WAITING: Final = _DECIDED | {"approved_alone", "withdrawn"}
_NOTIFICATION: Final = Notification.__table__.c


class ProposalNotices:
    """An engine listener that sends the notifications for the two-person approval of process drafts."""

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Notify people of a proposed draft or of its result."""
        if not isinstance(event, engine.events.DraftMoved):
            return
        if event.kind in _ENDS_WAITING:
            settle_proposal(session, approvers(session, now), key_prefix=_draft_key_prefix(event), now=now)
        if event.kind == "proposed":
            others = approvers(session, now) - set(event.authors)
            _notify_of_draft_event(session, event, others, MessageKind.PROPOSAL_WAITS, now=now)
        elif event.proposed_by and _concerns_proposer(event):
            _notify_of_draft_event(
                session, event, {event.proposed_by} - {event.actor}, MessageKind.PROPOSAL_DECIDED, now=now
            )


def _concerns_proposer(event: engine.events.DraftMoved) -> bool:
    """Return whether the event is a decision, or a scheduled deployment, of which the proposer is notified."""
    return event.kind in _DECIDED or (event.kind in {"deployed", "unchanged"} and event.actor == SYSTEM.id)


def notify_of_proposal(
    session: Session,
    kind: MessageKind,
    people: Collection[str],
    facts: Mapping[str, object],
    *,
    key_prefix: str,
    key_suffix: str,
    now: dt.datetime,
    urgent: bool = False,
) -> None:
    """Notify people of a proposal or its result. `key_prefix` identifies the proposal and `key_suffix` the event."""
    notice_facts = {**facts, "group": ADMIN}
    notices = [
        Notice(person_id=person, kind=kind, key=f"{key_prefix}{key_suffix}", facts=notice_facts, urgent=urgent)
        for person in sorted(people)
    ]
    notify(session, notices, now=now)


def settle_proposal(
    session: Session,
    people: Collection[str],
    *,
    key_prefix: str,
    now: dt.datetime,
    kind: MessageKind = MessageKind.PROPOSAL_WAITS,
) -> None:
    """Withdraw requests for a decision that is no longer needed, marking them as read and cancelling delivery."""
    notification_ids = select(_NOTIFICATION.id).where(
        _NOTIFICATION.person_id.in_(people),
        _NOTIFICATION.key.startswith(key_prefix, autoescape=True),
        _NOTIFICATION.kind == str(kind),
    )
    dismiss_notifications(session, notification_ids, reason=SETTLED, now=now)


def notify_of_request(session: Session, notice: RequestNotice, now: dt.datetime) -> None:
    """Notify people that an approval request is waiting or has been answered."""
    kind = MessageKind.PROPOSAL_WAITS if notice.state == RequestState.WAITING else MessageKind.PROPOSAL_DECIDED
    notify_of_proposal(
        session,
        kind,
        notice.people,
        notice.facts,
        key_prefix=notice.key,
        key_suffix=str(notice.state),
        now=now,
        urgent=notice.urgent,
    )


def withdraw_request_notices(session: Session, key: str, people: Collection[str], now: dt.datetime) -> None:
    """Withdraw the notifications that ask people to answer an approval request."""
    settle_proposal(session, people, key_prefix=key, now=now)


def _notify_of_draft_event(
    session: Session, event: engine.events.DraftMoved, people: Collection[str], kind: MessageKind, *, now: dt.datetime
) -> None:
    is_scheduled = event.kind == "approved" and event.effective_at is not None and event.effective_at > now
    facts = {
        "draft": event.draft_id,
        "name": event.title,
        "result": event.kind,
        "note": event.note if event.kind != "refused" else "",  # The draft's page shows the validation errors.
        "effective": event.effective_at.isoformat() if event.effective_at and is_scheduled else None,
    }
    key_suffix = f"{event.revision}:{event.kind}"
    notify_of_proposal(
        session, kind, people, facts, key_prefix=_draft_key_prefix(event), key_suffix=key_suffix, now=now
    )


def _draft_key_prefix(event: engine.events.DraftMoved) -> str:
    return f"draft:{event.draft_id}:"
