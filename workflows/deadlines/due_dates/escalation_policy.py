"""Escalation policies as data: when to notify whom, through which channels, and how often.

Levels fire on working days, at the hour when offices open. Planning uses pure functions, so that the worker, the
forecast page and the tests share the same code.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import lru_cache
from typing import Any, Final

from saanphaen.workflows.core.calendar import DaysOff, day_of
from saanphaen.workflows.notifications.kinds import Audience

MAX_LEVEL_DAYS: Final = 250
"""The maximum number of working days between a due date and a level, which is about a year."""
MAX_LEVELS: Final = 20
MAX_REPETITIONS: Final = 60
_OWNERS: Final = (Audience.OWNER, Audience.GROUP)


ROLE: Final = "role:"
"""The prefix of an audience that is a role in the task's unit, or in its province, cluster or nation."""
POSITION: Final = "position:"
"""The prefix of an audience that is a fixed position, such as `position:central_team@TH`."""


class Until(StrEnum):
    """The event that stops a level's repetitions early. Completing the task stops all levels."""

    DONE = "done"
    TAKEN = "taken"  # Somebody has claimed the task.


class EscalationActionKind(StrEnum):
    """The actions that an escalation level can take besides notifying people."""

    PRIORITY = "priority"  # Raises the task's priority to a number.
    RELEASE = "release"  # Releases the task to its group.
    OFFER = "offer"  # Offers the task to another audience as well.
    ESCALATION = "escalation"  # Throws a BPMN escalation with a code from the task into its instance.


@dataclass(frozen=True, slots=True)
class EscalationAction:
    """An escalation action with its argument: a priority, an audience or a code."""

    # The kind of action.
    deed: EscalationActionKind
    value: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class EscalationLevel:
    """One level of an escalation policy."""

    days: int
    """The working days after the due date, or before it if negative."""
    tells: tuple[str, ...] = ()
    """Audiences: `owner`, `group`, `superior`, `second_superior`, `role:…`, `position:…`."""
    channels: tuple[str, ...] = ()
    """The channels to use besides the application. If empty, each person's preferences apply."""
    every: int = 0
    """The working days between repetitions, or 0 to fire once."""
    times: int = 1
    """The maximum number of times that the level fires."""
    until: Until = Until.DONE
    acts: tuple[EscalationAction, ...] = ()
    """The actions to perform when the level first fires."""


@dataclass(frozen=True, slots=True)
class EscalationStep:
    """The levels that fire `days` working days from the due date, each with its count of earlier firings."""

    days: int
    levels: tuple[tuple[EscalationLevel, int], ...]
    news_for_informed: tuple[EscalationLevel, ...] = ()
    """The part of the levels that also reaches people who have already heard of the delay."""


@dataclass(frozen=True, slots=True)
class PlannedStep:
    """An escalation step with the moment, in UTC, at which it fires for a deadline."""

    step: EscalationStep
    at: dt.datetime


@dataclass(frozen=True, slots=True)
class EscalationPolicy:
    """A version of a named escalation policy. `steps` groups its levels and their repetitions by day."""

    name: str
    title: str
    levels: tuple[EscalationLevel, ...]
    version: int = 0
    """Version 0 is the shipped policy."""
    steps: tuple[EscalationStep, ...] = field(init=False, compare=False)

    def __post_init__(self) -> None:
        by_day: dict[int, list[tuple[EscalationLevel, int]]] = {}
        for level in self.levels:
            for repetition in range(level.times if level.every else 1):
                by_day.setdefault(level.days + repetition * level.every, []).append((level, repetition))
        steps = []
        audiences: set[str] = set(_OWNERS)
        channels: set[str] = set()
        for days, levels in sorted(by_day.items()):
            news = tuple(_news_for_informed(level, audiences, channels) for level, _repetition in levels)
            steps.append(EscalationStep(days, tuple(levels), news))
            if days > 0:
                audiences.update(*(level.tells for level, _repetition in levels))
                channels.update(*(level.channels for level, _repetition in levels))
        object.__setattr__(self, "steps", tuple(steps))


def _news_for_informed(level: EscalationLevel, audiences: set[str], channels: set[str]) -> EscalationLevel:
    """Reduce a level to what it adds, given the audiences and channels of the earlier levels after the due date.

    A level adds a new channel, or a deliberate repeat for an audience. A new audience adds only its new people: a
    governor who heard as the superior is not told again as the governor.
    """
    if not channels.issuperset(level.channels):
        return level
    return replace(level, tells=tuple(audience for audience in level.tells if audience in audiences))


@lru_cache(4_096)  # Each morning, thousands of deadlines need the same few results.
def moment_of_level(days: int, due: dt.datetime, days_off: DaysOff) -> dt.datetime:
    """Return when a level fires, in UTC, counted from the last working day on or before the due date."""
    return days_off.opening(days_off.shift(days_off.last_working(day_of(due)), days))


def next_step(
    steps: Iterable[EscalationStep],
    due: dt.datetime,
    days_off: DaysOff,
    *,
    last_fired_days: int | None,
    since: dt.datetime,
) -> PlannedStep | None:
    """Return a policy's next step, or None if none is left. A step whose time has passed is still returned.

    Args:
        steps: The policy's steps, in order.
        due: The due date.
        days_off: The holidays of the deadline's area.
        last_fired_days: The `days` of the last step that fired for this due date.
        since: When the deadline got this due date and policy. Of the steps that had passed by then, only the latest
            fires, immediately. A user who gets an overdue task therefore gets one notification, not all earlier ones.
    """
    latest_passed: PlannedStep | None = None
    for step in steps:
        if last_fired_days is not None and step.days <= last_fired_days:
            continue
        moment = moment_of_level(step.days, due, days_off)
        if moment > since:
            return latest_passed or PlannedStep(step, moment)
        latest_passed = PlannedStep(step, since)
    return latest_passed


def serialize_levels(levels: Iterable[EscalationLevel]) -> str:
    """Return escalation levels as the JSON that is stored."""
    rows = [
        {
            "days": level.days,
            "tells": list(level.tells),
            "channels": list(level.channels),
            "every": level.every,
            "times": level.times,
            "until": str(level.until),
            "acts": [[str(action.deed), action.value] for action in level.acts],
        }
        for level in levels
    ]
    return json.dumps(rows, ensure_ascii=False, separators=(",", ":"))


def parse_levels(stored: str) -> tuple[EscalationLevel, ...]:
    """Parse the stored JSON of escalation levels."""
    return tuple(_parse_level(row) for row in json.loads(stored))


def _parse_level(row: Mapping[str, Any]) -> EscalationLevel:
    return EscalationLevel(
        days=row["days"],
        tells=tuple(row["tells"]),
        channels=tuple(row["channels"]),
        every=row["every"],
        times=row["times"],
        until=Until(row["until"]),
        acts=tuple(EscalationAction(EscalationActionKind(kind), value) for kind, value in row["acts"]),
    )
