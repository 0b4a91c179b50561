"""Turns a reader's filters and visibility into the SQL conditions that every analytics query uses.

A `Visibility` describes what a reader may see. Its `home` is their province, cluster or region, and `upward` is false
for an agency, which sees only plans.

A version filter selects the steps that ended or are open on that version. A region filter uses the region that a plan
had in its cycle.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy import CTE, ColumnElement, and_, false, literal, or_, select, true

from saanphaen.engine import ProcessNotFound
from saanphaen.workflows.core.places.geography import regions
from saanphaen.workflows.core.process_ids import PLAN_PROCESSES
from saanphaen.workflows.deadlines.analytics.diagrams import Diagrams
from saanphaen.workflows.deadlines.analytics.errors import UnknownFilter
from saanphaen.workflows.deadlines.analytics.models import CaseFact, EscalationFact, StepFact
from saanphaen.workflows.deadlines.analytics.owners import area_of
from saanphaen.workflows.deadlines.analytics.results import FilterChoices, Subset
from saanphaen.workflows.deadlines.overview.visibility import find_visible_units
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.models import Cycle, CycleUnit

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class Selection:
    """A process, what the reader may see, and optional filters. `cycle`, `region` and `unit` are codes."""

    process_id: str
    visibility: Visibility
    version: int | None = None
    cycle: str = ""
    region: str = ""
    unit: str = ""


def visible_cases(read: UnitOfWork, visibility: Visibility) -> ColumnElement[bool]:
    """Return the condition on `CaseFact`: the plans that a reader may see, and other work within their own area."""
    if visibility.is_national:
        return true()
    if not visibility.home:
        return false()
    same_plan = (CycleUnit.cycle_id == CaseFact.cycle_id, CycleUnit.unit == CaseFact.unit)
    plans = select(literal(1)).where(*same_plan, visibility.of_units()).correlate(CaseFact).exists()
    if not visibility.upward:  # An agency does not see the other business of its province.
        return plans
    places = find_visible_units(read.session, Visibility(visibility.home, upward=False), read.now).places
    return or_(plans, CaseFact.cycle_id.is_(None) & CaseFact.unit.in_([place.code for place in places]))


def visible_processes(read: UnitOfWork, visibility: Visibility) -> list[str]:
    """Return the IDs of the processes with history that a reader may see."""
    return sorted(read.session.scalars(select(CaseFact.process_id).where(visible_cases(read, visibility)).distinct()))


class AnalyticsScope:
    """A validated selection, with the SQL conditions for it. Cancelled plans are left out.

    Raises:
        ProcessNotFound: The process is not deployed.
        UnknownFilter: A filter names something that does not exist.
    """

    def __init__(self, read: UnitOfWork, selection: Selection) -> None:
        self.diagrams = Diagrams(read)
        self.visibility = selection.visibility
        self._read = read
        self._selection = selection
        if not selection.process_id.isprintable() or not self.diagrams.versions(selection.process_id):
            message = f"There is no process {selection.process_id!r}. Use the ID of a deployed process."
            raise ProcessNotFound(message, process_id=selection.process_id)
        self._allowed = and_(visible_cases(read, selection.visibility), _outside_cancelled_plans(), *self._filters())
        self._is_selected_process = CaseFact.process_id == selection.process_id
        self.tree = self._tree()
        """The selected instances and those that they called, each with the `top_id` of its outermost caller."""

    @property
    def own_cases(self) -> ColumnElement[bool]:
        """The condition on `CaseFact` for the instances of the process itself."""
        version = self._selection.version
        return and_(
            self._is_selected_process, self._allowed, true() if version is None else CaseFact.version == version
        )

    def processes(self) -> list[str]:
        """Return the processes that the selected instances belong to."""
        return list(self._read.session.scalars(select(self.tree.c.process_id).distinct()))

    def includes(self, table: type[StepFact | EscalationFact]) -> ColumnElement[bool]:
        """Return the condition for the selected rows of a table."""
        # Adding zero makes SQLite scan the covering index, instead of fetching rows by instance and sorting them.
        instance = table.instance_id + 0
        ids = select(self.tree.c.instance_id)
        if self._selection.version is None:
            return instance.in_(ids)
        called = select(literal(1)).where(CaseFact.instance_id == table.instance_id, ~self._is_selected_process)
        return instance.in_(ids) & or_(table.version == self._selection.version, called.exists())

    def name(self, process_id: str, element_id: str) -> str:
        """Return the name of a step, in the selected version if there is one."""
        version = self._selection.version if process_id == self._selection.process_id else None
        return self.diagrams.name(process_id, element_id, version)

    def _tree(self) -> CTE:
        """Build the recursive query for the selected instances and all that they called."""
        top = select(CaseFact.instance_id, CaseFact.instance_id.label("top_id")).where(self._is_selected_process)
        calls = top.cte("calls", recursive=True)
        called = select(CaseFact.instance_id, calls.c.top_id).where(
            CaseFact.parent_id == calls.c.instance_id, ~self._is_selected_process
        )
        if (version := self._selection.version) is not None:
            in_version = select(literal(1)).where(
                StepFact.child_id == CaseFact.instance_id, StepFact.version == version
            )
            called = called.where(or_(calls.c.instance_id != calls.c.top_id, in_version.exists()))
        calls = calls.union_all(called)
        return (
            select(calls, CaseFact.process_id, CaseFact.cycle_id, CaseFact.region, CaseFact.unit)
            .where(CaseFact.instance_id == calls.c.instance_id, self._allowed)
            .cte("selected")
        )

    def _filters(self) -> list[ColumnElement[bool]]:
        selection = self._selection
        conditions = []
        versions = self.diagrams.versions(selection.process_id)
        if selection.version is not None and selection.version not in versions:
            raise _unknown_filter("version", selection.version, f"The latest version is {max(versions)}.")
        if selection.cycle:
            cycles = {row.code: row.id for row in self._read.session.execute(select(Cycle.code, Cycle.id))}
            if selection.cycle not in cycles:
                raise _unknown_filter(
                    "cycle", selection.cycle, f"Existing cycles: {', '.join(sorted(cycles)) or 'none'}."
                )
            conditions.append(CaseFact.cycle_id == cycles[selection.cycle])
        if selection.region:
            if selection.region not in regions():
                raise _unknown_filter("region", selection.region, f"Use one of {', '.join(regions())}.")
            conditions.append(CaseFact.region == selection.region)
        if selection.unit:
            if area_of(selection.unit) != selection.unit:
                raise _unknown_filter("unit", selection.unit, "Use the code of a province or cluster, such as TH-52.")
            conditions.append(CaseFact.unit == selection.unit)
        return conditions


def _outside_cancelled_plans() -> ColumnElement[bool]:
    """Return the condition on `CaseFact` that excludes cancelled plans and the instances that they called."""
    instances = select(CaseFact.instance_id)
    plans = instances.where(CaseFact.process_id.in_(PLAN_PROCESSES), CaseFact.state == Subset.CANCELLED)
    cancelled = plans.cte("cancelled", recursive=True)
    cancelled = cancelled.union_all(instances.where(CaseFact.parent_id == cancelled.c.instance_id))
    return CaseFact.instance_id.not_in(select(cancelled.c.instance_id))


def _unknown_filter(name: str, value: object, remedy: str) -> UnknownFilter:
    return UnknownFilter(f"There is no {name} {value!r}. {remedy}", field=name)


def filter_choices(read: UnitOfWork, selection: Selection) -> FilterChoices:
    """Return the values that a reader can filter by, whichever filters are set now."""
    scope = AnalyticsScope(read, Selection(selection.process_id, selection.visibility))
    rows = read.session.execute(select(scope.tree.c.cycle_id, scope.tree.c.region, scope.tree.c.unit).distinct()).all()
    cycles = select(Cycle.code, Cycle.name).where(Cycle.id.in_({row.cycle_id for row in rows} - {None}))
    return FilterChoices(
        versions=tuple(scope.diagrams.versions(selection.process_id)),
        cycles=tuple(
            (code, name) for code, name in read.session.execute(cycles.order_by(Cycle.fiscal_year.desc(), Cycle.id))
        ),
        regions=tuple(sorted({row.region for row in rows} - {""})),
        units=tuple(sorted({row.unit for row in rows})),
    )
