"""Decides when and through which channels a notification is sent.

Urgent messages are sent immediately, and others in the morning digest. New tasks follow the recipient's preference, and
those that arrive close together are sent as one message.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.calendar import BANGKOK, OFFICE_OPENS, day_of, moment_of
from saanphaen.workflows.notifications.channels import EXTERNAL_CHANNELS, Channel
from saanphaen.workflows.notifications.kinds import SECURITY_KINDS, MessageKind
from saanphaen.workflows.notifications.preferences import NewTaskTiming, QuietHours, RecipientSettings

DIGEST_DELAY: Final = dt.timedelta(minutes=2)
"""How long a digest waits, so that it includes the reminders that are also created when offices open."""

NEW_TASKS_WAIT: Final = dt.timedelta(minutes=5)
"""How long the first new task waits for others, since opening a cycle creates dozens within a minute."""

_MORNING_ENDS: Final = dt.time(12, 0)


@dataclass(frozen=True, slots=True)
class ScheduledDelivery:
    """When a notification is sent through one channel, and whether it is part of the recipient's digest."""

    channel: Channel
    at: dt.datetime
    digest: bool


def schedule_deliveries(
    kind: MessageKind,
    recipient: RecipientSettings,
    now: dt.datetime,
    *,
    urgent: bool = False,
    rule_channels: Sequence[str] = (),
) -> list[ScheduledDelivery]:
    """Return the deliveries to schedule for a notification.

    Args:
        kind: The kind of notification.
        recipient: The recipient's available channels and preferences.
        now: The time at which the notification is created.
        urgent: Whether it bypasses the digest and waits at most for the end of quiet hours.
        rule_channels: The channels that a rule requires. If the recipient has none of them, their preferences apply.
    """
    is_new_task = kind is MessageKind.NEW_TASK
    new_task_timing = recipient.preferences.new_tasks
    if is_new_task and new_task_timing is NewTaskTiming.LIST:
        return []
    preferred = [channel for channel in recipient.preferences.channels(kind) if channel in recipient.open]
    required = [channel for channel in EXTERNAL_CHANNELS if channel in rule_channels]
    channels: list[Channel] = []  # Stays empty if the rule names no external channel.
    if required or not rule_channels:
        channels = [channel for channel in required if channel in recipient.open] or preferred
    prefers_digest = new_task_timing is NewTaskTiming.MORNING if is_new_task else recipient.preferences.digest
    digest = prefers_digest and not urgent
    quiet = None if kind in SECURITY_KINDS else recipient.preferences.quiet
    send_at = after_quiet_hours(now + NEW_TASKS_WAIT if is_new_task else now, quiet)
    return [
        ScheduledDelivery(channel, next_morning(now), digest=True)
        # A webhook's receiver may act on the type `message.due_today`, which a digest does not have.
        if digest and (channel, kind) != (Channel.WEBHOOK, MessageKind.DUE_TODAY)
        else ScheduledDelivery(channel, send_at, digest=False)
        for channel in channels
    ]


def next_morning(now: dt.datetime) -> dt.datetime:
    """Return the earliest time of the next digest in UTC. Non-working days are checked later, when it is packed."""
    today = day_of(now)
    if now.astimezone(BANGKOK).time() >= _MORNING_ENDS:
        return moment_of(today + dt.timedelta(days=1), OFFICE_OPENS) + DIGEST_DELAY
    return max(now, moment_of(today, OFFICE_OPENS)) + DIGEST_DELAY


def after_quiet_hours(now: dt.datetime, quiet: QuietHours | None) -> dt.datetime:
    """Return the first moment, starting from `now`, that is outside the quiet hours, in UTC."""
    if quiet is None or not quiet.covers(now.astimezone(BANGKOK).time()):
        return now
    ends = moment_of(day_of(now), quiet.end)
    return ends if ends > now else ends + dt.timedelta(days=1)
