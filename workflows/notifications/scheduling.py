"""Decides by which channels, and when, a message leaves: urgent ones at once, the others in the morning digest.

New tasks come when their person has chosen it, all those of a while together.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from workflows.core.calendar import BANGKOK, OFFICE_OPENS, day_of, moment_of
from workflows.notifications.channels import OUTWARD, Channel
from workflows.notifications.kinds import MessageKind
from workflows.notifications.preferences import NewTasks, Quiet, Reach

GATHERING: Final = dt.timedelta(minutes=2)
"""How long a digest waits for what is told at the same hour: the ladders speak when the offices open, too."""

NEW_TASKS_WAIT: Final = dt.timedelta(minutes=5)
"""How long the first of some new tasks waits for the others: a cycle that opens brings dozens in a minute."""

_MORNING_ENDS: Final = dt.time(12, 0)


@dataclass(frozen=True, slots=True)
class Leaving:
    """When a message leaves by a channel; a digest goes with the others of its person."""

    channel: Channel
    at: dt.datetime
    digest: bool


def plan(
    kind: MessageKind,
    reach: Reach,
    now: dt.datetime,
    *,
    urgent: bool = False,
    named: Sequence[str] = (),
) -> list[Leaving]:
    """Return how a message leaves the application.

    Args:
        kind: What is told.
        reach: How the person can be reached, and wants to be.
        now: The moment at which it is told.
        urgent: It does not wait for the morning, only for the end of the person's quiet hours.
        named: Channels that a rule asks for. Where the person has none of them, their own choice counts.
    """
    is_new, wanted = kind is MessageKind.NEW_TASK, reach.wishes.new_tasks
    if is_new and wanted is NewTasks.LIST:
        return []
    own = [channel for channel in reach.wishes.channels(kind) if channel in reach.open]
    asked = [channel for channel in OUTWARD if channel in named]
    channels = ([channel for channel in asked if channel in reach.open] or own) if asked or not named else []
    digest = (wanted is NewTasks.MORNING if is_new else reach.wishes.digest) and not urgent
    at = next_morning(now) if digest else after_quiet(now + NEW_TASKS_WAIT if is_new else now, reach.wishes.quiet)
    return [Leaving(channel, at, digest) for channel in channels]


def next_morning(now: dt.datetime) -> dt.datetime:
    """Return when the next digest may leave, in UTC; on a day off it waits on, which is seen when it is packed."""
    today = day_of(now)
    if now.astimezone(BANGKOK).time() >= _MORNING_ENDS:
        return moment_of(today + dt.timedelta(days=1), OFFICE_OPENS) + GATHERING
    return max(now, moment_of(today, OFFICE_OPENS)) + GATHERING


def after_quiet(now: dt.datetime, quiet: Quiet | None) -> dt.datetime:
    """Return the first moment from now on that is not in somebody's quiet hours, in UTC."""
    if quiet is None or not quiet.covers(now.astimezone(BANGKOK).time()):
        return now
    ends = moment_of(day_of(now), quiet.end)
    return ends if ends > now else ends + dt.timedelta(days=1)
