"""Derives ranks and running totals from an annual action plan, which is a ranked budget request.

Amounts are in satang (1/100 baht). The administration budget is not ranked, and is counted before the projects.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from saanphaen.workflows.plans.content.annual.requests import request_of, requested_amount
from saanphaen.workflows.plans.content.objects.annual_values import REQUEST_PARTS, Request
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item


class RankedProject(NamedTuple):
    """A project in the list. `running_total` adds up the administration budget and all projects down to this one."""

    rank: int | None  # None for the administration budget
    item: Item[Project]
    satang: int
    running_total: int

    @property
    def uid(self) -> str:
        """The project's ID."""
        return self.item.uid

    @property
    def request(self) -> Request:
        """The project's request."""
        return request_of(self.item.body)


@dataclass(frozen=True, slots=True)
class RankedList:
    """The projects in rank order, and the administration budget, which has no rank."""

    rows: Sequence[RankedProject]
    administration: Sequence[RankedProject]
    total: int  # the projects plus the administration budget

    @property
    def by_part(self) -> dict[int, int]:
        """The satang that the ranked projects request in each numbered part of the budget request."""
        return {part: sum(row.satang for row in self.rows if row.request.part == part) for part in REQUEST_PARTS}

    @property
    def version(self) -> str:
        """A hash of the order and the amounts, which reveals an outdated page."""
        text = " ".join(f"{row.uid}:{row.rank}:{row.satang}" for row in (*self.administration, *self.rows))
        return hashlib.sha256(text.encode()).hexdigest()[:16]

    def count_within(self, satang: int) -> int:
        """Return how many projects from the top an amount covers in full."""
        return sum(row.running_total <= satang for row in self.rows)


def ranked_list(content: Content, *, ministries: bool = False) -> RankedList:
    """Return the requests for the unit's own budget, or those to ministries. Projects not yet placed come last."""
    amounts = content.map_projects(requested_amount)
    projects = [project for project in content.every(Project) if bool(request_of(project.body).ministry) == ministries]
    rows: list[RankedProject] = []
    administration: list[RankedProject] = []
    total = 0
    for project in sorted(projects, key=_sort_key):
        total += amounts[project.uid]
        if _has_rank(request_of(project.body)):
            rows.append(RankedProject(len(rows) + 1, project, amounts[project.uid], total))
        else:
            administration.append(RankedProject(None, project, amounts[project.uid], total))
    return RankedList(rows, administration, total)


def _has_rank(request: Request) -> bool:
    return bool(request.ministry) or not request.administration


def _sort_key(project: Item[Project]) -> tuple[bool, bool, int]:
    request = request_of(project.body)
    return _has_rank(request), request.order is None, request.order or 0
