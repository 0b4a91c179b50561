"""A ladder of reminders and escalation, as data: how many working days from the due day, to whom, by what, how often.

Rungs stand on working days at the hour when offices open. What is planned of a ladder is worked out by pure functions,
so that the worker, the page that shows tomorrow and the tests ask the same ones.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from functools import lru_cache
from typing import Any, Final

from workflows.core.calendar import DaysOff, day_of

FURTHEST: Final = 250
"""Working days between the due day and its furthest rung: about a year."""
MOST_RUNGS: Final = 20
MOST_TIMES: Final = 60


ROLE: Final = "role:"
"""Begins an audience that is a role of the task's unit, or of the province, cluster or nation around it."""
POSITION: Final = "position:"
"""Begins an audience that is one position, wherever the task is: `position:central_team@TH`."""


class Until(StrEnum):
    """What ends a rung before it has spoken as often as it may; a task that is done ends them all."""

    DONE = "done"
    TAKEN = "taken"  # somebody has the task


class Deed(StrEnum):
    """What a rung does beside telling people."""

    PRIORITY = "priority"  # raises the task's priority to a number
    RELEASE = "release"  # gives the task back to its group
    OFFER = "offer"  # lets the holders of a further audience take the task
    ESCALATION = "escalation"  # throws a BPMN escalation with a code from the task into its run


@dataclass(frozen=True, slots=True)
class Act:
    """A deed with what it needs: a number, an audience or a code."""

    deed: Deed
    value: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Rung:
    """One step of a ladder."""

    days: int
    """Working days after the due day; before it, where negative."""
    tells: tuple[str, ...] = ()
    """Audiences: `owner`, `group`, `superior`, `second_superior`, `role:…`, `position:…`."""
    channels: tuple[str, ...] = ()
    """By which ways beside the application; none are each person's own choice."""
    every: int = 0
    """Working days after which it speaks again; 0 for once."""
    times: int = 1
    """How often it speaks at most."""
    until: Until = Until.DONE
    acts: tuple[Act, ...] = ()
    """Done when it speaks for the first time."""


@dataclass(frozen=True, slots=True)
class Step:
    """All that a ladder says so many working days from the due day: rungs, each with how often it has spoken before."""

    days: int
    rungs: tuple[tuple[Rung, int], ...]


@dataclass(frozen=True, slots=True)
class Planned:
    """A step of a clock with the moment at which it is to be climbed, in UTC."""

    step: Step
    at: dt.datetime


@dataclass(frozen=True, slots=True)
class Ladder:
    """A version of a named ladder."""

    name: str
    title: str
    rungs: tuple[Rung, ...]
    version: int = 0
    """0 is the one that is shipped."""
    steps: tuple[Step, ...] = field(init=False, compare=False)

    def __post_init__(self) -> None:
        by_day: dict[int, list[tuple[Rung, int]]] = {}
        for rung in self.rungs:
            for time in range(rung.times if rung.every else 1):
                by_day.setdefault(rung.days + time * rung.every, []).append((rung, time))
        object.__setattr__(self, "steps", tuple(Step(days, tuple(by_day[days])) for days in sorted(by_day)))


@lru_cache(4_096)  # on a morning thousands of clocks ask for the same few
def moment_of_rung(days: int, due: dt.datetime, days_off: DaysOff) -> dt.datetime:
    """Return when a rung of a clock stands, in UTC: counted from the due day, or the last working day before it."""
    return days_off.opening(days_off.shift(days_off.last_working(day_of(due)), days))


def next_step(
    steps: Iterable[Step], due: dt.datetime, days_off: DaysOff, *, climbed: int | None, since: dt.datetime
) -> Planned | None:
    """Return what a ladder does next, None when it is over; it may have passed already: then it is caught up with.

    Args:
        steps: Of the ladder, in order.
        due: The clock's due date.
        days_off: Of its area.
        climbed: The step that was climbed last for this due date.
        since: When the clock got this due date and ladder. Of the steps that lay behind it then only the newest is
            climbed, at once: who gets a task that is late already is told that, and nothing of what would have been.
    """
    newest: Planned | None = None
    for step in steps:
        if climbed is not None and step.days <= climbed:
            continue
        at = moment_of_rung(step.days, due, days_off)
        if at > since:
            return newest or Planned(step, at)
        newest = Planned(step, since)
    return newest


def written(rungs: Iterable[Rung]) -> str:
    """Return rungs as they are stored."""
    rows = [
        {
            "days": rung.days,
            "tells": list(rung.tells),
            "channels": list(rung.channels),
            "every": rung.every,
            "times": rung.times,
            "until": str(rung.until),
            "acts": [[str(act.deed), act.value] for act in rung.acts],
        }
        for rung in rungs
    ]
    return json.dumps(rows, ensure_ascii=False, separators=(",", ":"))


def read_rungs(stored: str) -> tuple[Rung, ...]:
    """Return stored rungs."""
    return tuple(_rung(row) for row in json.loads(stored))


def _rung(row: Mapping[str, Any]) -> Rung:
    return Rung(
        days=row["days"],
        tells=tuple(row["tells"]),
        channels=tuple(row["channels"]),
        every=row["every"],
        times=row["times"],
        until=Until(row["until"]),
        acts=tuple(Act(Deed(deed), value) for deed, value in row["acts"]),
    )
