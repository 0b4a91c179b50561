"""Lists the projects that the units of a cycle have submitted, with their screening results.

National screening rates each activity as Y1 (supported), Y2 (in reserve for money that becomes free) or unsupported.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from sqlalchemy import BigInteger, Row, Select, case, cast, func, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.ledger.states import ProjectState, ScreeningOutcome
from saanphaen.workflows.plans.models import CycleUnit, Document

UNSCREENED: Final = "unscreened"
_SUMS: Final = [
    cast(func.coalesce(func.sum(amount), 0), BigInteger()).label(name)
    for name, amount in {
        "requested": YearActivity.requested,
        "y1": case((YearActivity.outcome == ScreeningOutcome.Y1, YearActivity.supported)),
        "y2": case((YearActivity.outcome == ScreeningOutcome.Y2, YearActivity.supported)),
        "unscreened": case((YearActivity.outcome.is_(None), YearActivity.requested)),
    }.items()
]


@dataclass(frozen=True, slots=True)
class CycleProjectFilter:
    """The criteria for listing a cycle's projects. An empty value matches every project."""

    text: str = ""  # words of the project's or the office's name
    area: str = ""  # a region, a cluster with its provinces, or a province
    # The part of the action plan: 1 for key projects and 2 for the others.
    part: int | None = None
    outcome: str = ""  # A `ScreeningOutcome` or `UNSCREENED`, which at least one activity must have.


class CycleTotals(NamedTuple):
    """The number of matching projects, and their amounts in satang."""

    projects: int
    requested: int
    y1: int
    y2: int
    unscreened: int

    @property
    def unsupported(self) -> int:
        """The amount that screening has rejected or cut."""
        return max(self.requested - self.y1 - self.y2 - self.unscreened, 0)


class CycleProjects:
    """The matching projects that a person may read: those of their units, or those that their office owns."""

    def __init__(self, session: Session, cycle_id: int, access: BudgetAccess, filters: CycleProjectFilter) -> None:
        self._session = session
        units = session.scalars(select(CycleUnit).where(CycleUnit.cycle_id == cycle_id)).all()
        self.units = [cycle_unit for cycle_unit in units if access.may_read(cycle_unit.unit)]
        in_area = [
            cycle_unit.unit
            for cycle_unit in units
            if filters.area in {"", cycle_unit.unit, cycle_unit.cluster, cycle_unit.region}
        ]
        submitted = (YearActivity.state != ProjectState.DROPPED) & YearActivity.requested.is_not(None)
        self._where = [
            Document.cycle_id == cycle_id,
            BudgetYear.unit.in_(in_area),
            BudgetYear.unit.in_([cycle_unit.unit for cycle_unit in self.units]) | YearProject.owner.in_(access.offices),
            YearProject.state != ProjectState.DROPPED,
            submitted,
        ]
        for word in filters.text.split():
            names = (YearProject.name, YearProject.owner_name)
            self._where.append(or_(*(name.icontains(word, autoescape=True) for name in names)))
        if filters.part is not None:
            self._where.append(YearProject.part == filters.part)
        if filters.outcome:
            matches = func.coalesce(YearActivity.outcome, UNSCREENED) == filters.outcome
            matching_activities = select(YearActivity.id).where(
                YearActivity.project_id == YearProject.id, submitted, matches
            )
            self._where.append(matching_activities.correlate(YearProject).exists())

    def totals(self) -> CycleTotals:
        """Return the totals of all matching projects, regardless of paging."""
        return CycleTotals(*self._session.execute(self._select(func.count(YearProject.id.distinct()), *_SUMS)).one())

    def rows(self, offset: int, limit: int) -> Sequence[Row[Any]]:
        """Return one page by unit and rank. `screened` counts a project's activities that have a result."""
        query = self._select(
            BudgetYear.unit,
            YearProject.id,
            YearProject.uid,
            YearProject.year_id,
            YearProject.rank,
            YearProject.name,
            YearProject.owner_name,
            YearProject.part,
            func.count(YearActivity.outcome).label("screened"),
            *_SUMS,
        )
        query = query.group_by(YearProject.id, BudgetYear.unit)
        query = query.order_by(BudgetYear.unit, YearProject.rank.nulls_last(), YearProject.id)
        return self._session.execute(query.offset(offset).limit(limit)).all()

    def _select(self, *columns: Any) -> Select[*tuple[Any, ...]]:
        return (
            select(*columns)
            .select_from(Document)
            .join(BudgetYear, BudgetYear.document_id == Document.id)
            .join(YearProject, YearProject.year_id == BudgetYear.id)
            .join(YearActivity, YearActivity.project_id == YearProject.id)
            .where(*self._where)
        )
