"""Sends messages on another channel and notifies administrators when LINE's monthly quota is used up.

LINE is a messaging service. A parcel is the set of deliveries that are sent to one person as one message.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import (
    Parcel,
    drop_parcel,
    extend_lease,
    record_delivery_failure,
)
from saanphaen.workflows.notifications.delivery.log import queue_copies
from saanphaen.workflows.notifications.kinds import MessageKind, is_sent_after_departure
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.notifications.preferences import IN_APP_ONLY, load_recipient_settings
from saanphaen.workflows.notifications.states import DeliveryState
from saanphaen.workflows.organization.approvals.notices import approvers
from saanphaen.workflows.organization.roles import ADMIN

QUOTA_EXHAUSTED: Final = "line_quota"
_REROUTED: Final = "line_quota_rerouted"
_FALLBACKS: Final = (Channel.EMAIL, Channel.PUSH, Channel.WEBHOOK)


def reroute(session: Session, parcel: Parcel, offered: Collection[Channel], *, now: dt.datetime) -> None:
    """End a LINE delivery, and queue its messages on the first other channel that reaches the recipient.

    Without such a channel the delivery fails, and an administrator can resend it later.
    """
    if extend_lease(session, parcel, until=parcel.until) is None:  # another worker has taken it over
        return
    include_departed = {
        parcel.person for message in parcel.messages if is_sent_after_departure(message.kind, message.facts)
    }
    recipient = load_recipient_settings(session, [parcel.person], now, include_departed=include_departed).get(
        parcel.person, IN_APP_ONLY
    )
    channel = next((fallback for fallback in _FALLBACKS if fallback in offered and fallback in recipient.open), None)
    if channel is None:
        record_delivery_failure(session, parcel, QUOTA_EXHAUSTED, now=now, final=True)
    else:
        _queue_missing(session, parcel, channel, now)
        drop_parcel(session, parcel, _REROUTED)
    _notify_administrators(session, now)


def _queue_missing(session: Session, parcel: Parcel, channel: Channel, now: dt.datetime) -> None:
    """Queue the messages that the recipient does not already get on that channel."""
    of_messages = Delivery.notification_id.in_([message.id for message in parcel.messages])
    rows = session.scalars(select(Delivery).where(of_messages).order_by(Delivery.id)).all()
    live = {DeliveryState.WAITING, DeliveryState.SENT}
    covered = {row.notification_id for row in rows if row.channel == channel and row.state in live}
    if missing := [row for row in rows if row.parcel == parcel.id and row.notification_id not in covered]:
        queue_copies(session, missing, channel, now=now)


def _notify_administrators(session: Session, now: dt.datetime) -> None:
    key = f"line_quota:{day_of(now):%Y-%m}"  # once a month
    facts = {"line_quota": True, "as": "concerned", "group": ADMIN}
    notices = [
        Notice(person_id=person, kind=MessageKind.STUCK, key=key, facts=facts, urgent=True, channels=(Channel.EMAIL,))
        for person in sorted(approvers(session, now))
    ]
    notify(session, notices, now=now)
