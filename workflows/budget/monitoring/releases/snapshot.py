"""Everything that a release tells the public. Stored snapshots must stay readable, so new fields need defaults."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, fields
from functools import cache, lru_cache
from typing import TYPE_CHECKING, Final

import orjson

from workflows.budget.ledger.states import State
from workflows.budget.monitoring.reports.states import Milestone

if TYPE_CHECKING:
    from cattrs import Converter

SHARED: Final = "shared"  # several districts, or none that is known
OUTSIDE: Final = "outside"  # money that belongs to no listed project


@dataclass(frozen=True, slots=True)
class Amounts:
    """Amounts in satang. None means that nobody has reported the amount."""

    budget: int | None = None
    paid: int | None = None
    committed: int | None = None
    uncommitted: int | None = None
    returned_or_lapsed: int | None = 0

    @property
    def unreported(self) -> int:
        """The part of the budget that the other amounts do not explain."""
        known = (self.paid, self.committed, self.uncommitted, self.returned_or_lapsed)
        return (self.budget or 0) - sum(filter(None, known))

    @property
    def has_money(self) -> bool:
        """Whether there is a budget or any spending."""
        return bool(self.budget or self.paid or self.committed)


def total_of(parts: Iterable[Amounts]) -> Amounts:
    """Add up amounts. A sum is unknown only if all its parts are."""
    rows = list(parts)
    columns = ([value for one in rows if (value := getattr(one, field.name)) is not None] for field in fields(Amounts))
    return Amounts(*(sum(one) if one else None for one in columns))


@dataclass(frozen=True, slots=True)
class Activity:
    """A funded activity. It counts in exactly one district, or in `SHARED`."""

    name: str
    district: str
    money: Amounts


@dataclass(frozen=True, slots=True)
class Project:
    """A funded or cancelled project. `status` is a milestone, `cancelled`, or None if no report names one."""

    id: int
    uid: str
    name: str
    owner: str
    activities: tuple[Activity, ...]
    spending_on: dt.date | None
    status: str | None = None
    percent: int | None = None
    late: bool = False
    reported_on: dt.date | None = None
    expected_end: dt.date | None = None
    finished_on: dt.date | None = None
    outputs: str = ""

    @property
    def districts(self) -> list[str]:
        """The districts of the activities."""
        return sorted({one.district for one in self.activities})

    @property
    def has_ended(self) -> bool:
        """Whether the project will sign no more contracts."""
        return self.status in (Milestone.FINISHED, Milestone.STOPPED, State.CANCELLED)

    def money(self, district: str = "") -> Amounts:
        """Return the money of the whole project, or of its activities in one district."""
        return total_of(one.money for one in self.activities if district in ("", one.district))


@dataclass(frozen=True, slots=True)
class Snapshot:
    """A year's projects. Together with `outside`, they add up to the ledger's total."""

    projects: tuple[Project, ...]
    outside: Amounts
    budget_on: dt.date | None
    spending_on: dt.date | None
    leftover: int = 0  # released by projects, and part of `outside.uncommitted`

    def unused(self, district: str = "") -> int:
        """Return the part of the year's or a district's uncommitted money that is left over."""
        ended = (one for project in self.projects if project.has_ended for one in project.activities)
        kept = sum(max(0, one.money.uncommitted or 0) for one in ended if district in ("", one.district))
        return kept + (self.leftover if district in ("", OUTSIDE) else 0)

    @property
    def districts(self) -> dict[str, Amounts]:
        """The money by district in the order of the codes, followed by `SHARED` and `OUTSIDE`."""
        parts = defaultdict(list)
        for project in self.projects:
            for one in project.activities:
                parts[one.district].append(one.money)
        rest = {OUTSIDE: self.outside} if self.outside.has_money else {}
        return {code: total_of(parts[code]) for code in sorted(parts)} | rest

    @property
    def total(self) -> Amounts:
        """The money of the whole year."""
        return total_of(self.districts.values())

    @property
    def sha256(self) -> str:
        """The hash by which a release is compared with its preview."""
        return hashlib.sha256(orjson.dumps(self)).hexdigest()

    def project(self, project_id: int) -> Project | None:
        """Return a project by the id that it has in the ledger."""
        return next((one for one in self.projects if one.id == project_id), None)


@lru_cache(maxsize=32)
def read_snapshot(content: str) -> Snapshot:
    """Rebuild a stored snapshot."""
    return _converter().structure(orjson.loads(content), Snapshot)


@cache
def _converter() -> Converter:
    from cattrs.preconf.orjson import make_converter

    return make_converter()
