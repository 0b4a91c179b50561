"""The building blocks of a replay script.

A scene is one action of one office at a given time. The scenes of all units are played in chronological order.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.plans.states import FileRole

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

PlanAction = Callable[["UnitOfWork", str], object]
"""A function that changes the plan with the given key."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Scene:
    """A scene in which `office` (role@unit) completes the task `element` of the plan or cycle `key`."""

    at: dt.datetime
    key: str
    element: str
    variables: Mapping[str, object] = field(default_factory=dict)
    outcome: str | None = None
    comment: str | None = None
    office: str | None = None  # needed if several offices have the same task, such as agencies or invitees
    plan: str | None = None  # in the national review: which plan the task is about
    upload: tuple[FileRole, ...] = ()  # files to attach to the next edition before completing the task
    pins: Mapping[str, str] = field(default_factory=dict)  # remarks of a national body, by the uids of their objects
    # whether the date is invented instead of historical
    assumed: bool = True


@dataclass(frozen=True, slots=True, kw_only=True)
class Claim:
    """A scene that claims the task that a later scene completes."""

    at: dt.datetime
    scene: Scene


@dataclass(frozen=True, slots=True, kw_only=True)
class EditingScene:
    """A scene in which the planners change a plan's content or opinions. It is not a step of the process."""

    at: dt.datetime
    key: str
    action: PlanAction


@dataclass(frozen=True, slots=True, kw_only=True)
class ReschedulingScene:
    """A scene that reschedules a step in the cycle's calendar."""

    at: dt.datetime
    cycle: str
    step: str
    due: dt.date
    reason: str
    # the official order that authorises the change
    order_ref: str
    office: str
    # whether the date is invented instead of historical
    assumed: bool = False


def at(day: str, time: str = "10:00") -> dt.datetime:
    """Return the datetime for an ISO date and a time of day in Thailand."""
    return dt.datetime.fromisoformat(f"{day}T{time}:00").replace(tzinfo=BANGKOK)
