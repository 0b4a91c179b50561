"""Defines the content of a project change. Amounts are in satang.

A change consists of the projects before and after, the official case and the approval route.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, fields
from enum import IntEnum, StrEnum
from typing import Final

from saanphaen.workflows.core.database.payloads import dump_payload


class Case(IntEnum):
    """The six official categories of project change."""

    EDIT = 1
    REPLACE = 2  # cancel a project, or add one outside the plan
    EDIT_FLAGSHIP = 3
    REPLACE_FLAGSHIP = 4
    # use money that other projects no longer need
    LEFTOVER = 5
    # pay a contract whose budget expired in an earlier year
    LAPSE = 6


class ProjectChangeStep(StrEnum):
    """The recorded steps in their order. Decisions are stored under these values."""

    OPINION = "bureau_opinion"
    COMMITTEE = "committee_decision"
    REGIONAL = "regional_decision"
    NATIONAL = "national_decision"
    TRANSFER = "record_transfer"


# The steps at which a committee decides.
BODIES: Final = (ProjectChangeStep.COMMITTEE, ProjectChangeStep.REGIONAL, ProjectChangeStep.NATIONAL)


SIGNED_ORDER: Final = "change_signed_order"
"""The kind of the paper record of an order that is already signed."""


class ChangeState(StrEnum):
    """The state of a project change. Only a pending change reserves funds."""

    PENDING = "pending"
    APPLIED = "applied"
    RETURNED = "returned"
    REJECTED = "rejected"
    WITHDRAWN = "withdrawn"
    STOPPED = "stopped"  # The process ended without a result.


@dataclass(frozen=True, slots=True)
class Brief:
    """The fields of a project that a change can edit."""

    name: str = ""
    reason: str = ""
    objectives: str = ""
    output: str = ""
    outcome: str = ""
    target_group: str = ""
    place: str = ""  # one place per line
    district: str = ""
    owner: str = ""
    owner_name: str = ""


@dataclass(frozen=True, slots=True)
class ActivityState:
    """An activity with its current budget, which is None while it is unknown."""

    uid: str
    name: str
    budget: int | None
    outcome: str | None = None  # The result of the national screening.


@dataclass(frozen=True, slots=True)
class ProjectSnapshot:
    """A project at one moment."""

    uid: str
    brief: Brief
    activities: tuple[ActivityState, ...] = ()
    flagship: bool = False
    active: bool = True

    @property
    def budget(self) -> int:
        """The sum of the known budgets."""
        return sum(activity.budget or 0 for activity in self.activities)


@dataclass(frozen=True, slots=True)
class ProjectDifference:
    """One project before and after a change. A new project has an empty `before`."""

    before: ProjectSnapshot
    after: ProjectSnapshot

    @property
    def is_new(self) -> bool:
        """Whether the change adds the project."""
        return not self.before.activities

    @property
    def texts(self) -> dict[str, tuple[str, str]]:
        """The old and new values of the changed fields of the brief."""
        briefs = self.before.brief, self.after.brief
        pairs = {
            field.name: (getattr(briefs[0], field.name), getattr(briefs[1], field.name)) for field in fields(Brief)
        }
        return {name: (old, new) for name, (old, new) in pairs.items() if old != new}

    @property
    def activities(self) -> list[tuple[ActivityState, ActivityState]]:
        """The changed activities as (before, after) pairs. A new activity's `before` has an empty name."""
        old_activities = {activity.uid: activity for activity in self.before.activities}
        pairs = ((old_activities.get(new.uid, ActivityState(new.uid, "", 0)), new) for new in self.after.activities)
        return [(old, new) for old, new in pairs if old != new]

    @property
    def amounts(self) -> dict[str, int]:
        """The amounts that the activities gain or lose, by activity uid."""
        return {new.uid: gain for old, new in self.activities if (gain := (new.budget or 0) - (old.budget or 0))}


@dataclass(frozen=True, slots=True)
class Compensation:
    """The activity of an earlier year whose lapsed contract a change pays."""

    year_id: int
    fiscal_year: int
    activity_id: int
    name: str
    lapsed: int
    amount: int


@dataclass(frozen=True, slots=True)
class FundSource:
    """A project whose leftover money a change uses."""

    uid: str
    name: str
    owner: str
    amount: int


@dataclass(frozen=True, slots=True)
class ProjectChangeProposal:
    """The content of a change, which is fixed once it is sent. It is stored, so a new field needs a default."""

    projects: tuple[ProjectDifference, ...]
    reason: str
    case: Case
    route: tuple[ProjectChangeStep, ...]
    # The ranks of the reserve (Y2) projects that are passed over for a lower-ranked one.
    skipped: tuple[int, ...] = ()
    skip_reason: str = ""
    leftover: int = 0  # The amount that comes from money which other projects no longer need.
    compensation: Compensation | None = None  # The last project receives this compensation.
    sources: tuple[FundSource, ...] = ()

    @property
    def amounts(self) -> dict[str | None, int]:
        """Gains and losses by activity uid. The year's free funds, under None, balance them to zero."""
        gains: dict[str | None, int] = {
            uid: gain for difference in self.projects for uid, gain in difference.amounts.items()
        }
        return gains | {None: -sum(gains.values())}

    @property
    def drawn(self) -> int:
        """The amount that the change takes from the year's free funds."""
        return max(0, -self.amounts[None])

    @property
    def moved(self) -> int:
        """The total amount that the change transfers."""
        return sum(gain for gain in self.amounts.values() if gain > 0)


def digest(value: ProjectChangeProposal | ProjectSnapshot) -> str:
    """Return the SHA-256 of a value's stored form."""
    return hashlib.sha256(dump_payload(value).encode()).hexdigest()
