"""The latest safe dates of running plans, each on the process version that the plan runs on.

A task's latest safe date is the last working day on which it can end without making the plan miss a date in the
calendar of its planning cycle. It comes from the backward pass of the critical path method.

The plan's own holidays and extended dates count, and so does the resubmission date after a return. A preparatory date
counts until it has passed, after which an overdue step aims at the next date. A statutory milestone counts until the
plan reaches it, so a safe date can lie in the past. While an invitation awaits its signature, the notice period counts
back from the meeting day that it names.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Hashable, Iterable, Mapping
from typing import Final, NamedTuple, Protocol

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache, Element, Process, UnitOfWork, Variables
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.database.read_cache import is_reading, once_per_reading, shared_row
from saanphaen.workflows.core.form_values import day, mapping
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.deadlines.impact.context import CycleCalendars, ScheduleContext
from saanphaen.workflows.deadlines.impact.critical_path import Timing
from saanphaen.workflows.deadlines.impact.diagrams import ProcessLibrary
from saanphaen.workflows.deadlines.impact.history import DurationHistory
from saanphaen.workflows.deadlines.impact.network import Network, Position
from saanphaen.workflows.deadlines.impact.nodes import ScheduleNode
from saanphaen.workflows.deadlines.impact.results import Basis, NotCalculable, PastPace, SafeDate
from saanphaen.workflows.organization.assignees import CYCLE_PROCESSES
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.editions.lifecycle import find_document, find_documents
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.schedule.due_dates import MEETING_DATE_VARIABLE, UNAFFECTED_BY_RETURN
from saanphaen.workflows.plans.schedule.imposed_dates import resubmission_deadlines
from saanphaen.workflows.plans.tracking.callers import with_callers
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES

_CYCLES: Final = select(Cycle).where(Cycle.code.in_(bindparam("keys")))
_calculation_cache: Final = Cache[Hashable, "_Calculation"](256)
"""Caches recent results. The key contains all their inputs, so an entry cannot become stale."""


class _Calculation(NamedTuple):
    dates: list[SafeDate]
    depends_on_unit: bool
    inputs: object  # Keeps the objects alive whose `id()` is in the cache key, so that the IDs are not reused.


class OpenTask(Protocol):
    """Any object that identifies an open task, such as a row of the deadline list."""

    @property
    def task_id(self) -> str:
        """The ID of the task."""

    @property
    def instance_id(self) -> str:
        """The ID of its process instance."""

    @property
    def element_id(self) -> str:
        """The ID of its element."""


def plan_safe_dates(read: UnitOfWork, plan_key: str) -> list[SafeDate]:
    """Return the latest safe date of each open and remaining task of a plan, earliest first."""
    return _plan_dates(read, plan_key, DurationHistory(read, None))


def plan_past_pace(read: UnitOfWork, plan_key: str, visibility: Visibility) -> dict[tuple[str, str], PastPace]:
    """Return a plan's safe dates with observed durations, by process and element, or nothing without history.

    A province completes most steps once a year, so one completion is enough for a median.
    """
    history = DurationHistory(read, visibility, min_cases=1)
    latest = {
        (safe_date.process_id, safe_date.element_id): safe_date.latest
        for safe_date in _plan_dates(read, plan_key, history)
    }
    paces = {key: PastPace(date, *history.median(key)) for key, date in latest.items()}
    return paces if any(pace.cases for pace in paces.values()) else {}


def _plan_dates(read: UnitOfWork, plan_key: str, history: DurationHistory) -> list[SafeDate]:
    plan = find_document(read.session, plan_key)
    if plan is None or plan.process_instance_id is None:
        return []
    waits = _waits(read.session, read, plan.process_instance_id)
    plans = _RunningPlans(read, {instance for instance, _element in waits}, history)
    dates_by_step: dict[tuple[str, str], SafeDate] = {}
    for wait in waits:
        for date in plans.dates_from(*wait):
            existing = dates_by_step.setdefault((date.process_id, date.element_id), date)
            # Prefer the open occurrence of a step, and then the earlier date.
            if (not date.is_open, date.latest) < (not existing.is_open, existing.latest):
                dates_by_step[date.process_id, date.element_id] = date
    return sorted(dates_by_step.values(), key=lambda date: (date.latest, not date.is_open))


def task_safe_dates(
    read: UnitOfWork, items: Iterable[OpenTask], variables: Mapping[int, Variables] | None = None
) -> dict[str, SafeDate]:
    """Return the latest safe dates of open tasks by task ID. A task on which no cycle date depends is left out.

    `variables` are those of instances that the caller has already read.
    """
    waits = {task.task_id: (int(task.instance_id), task.element_id) for task in items}
    if not waits:
        return {}
    plans = _RunningPlans(read, {instance for instance, _element in waits.values()}, DurationHistory(read, None))
    plans.variables.update(variables or {})
    dates = {wait: date for wait in dict.fromkeys(waits.values()) for date in plans.dates_from(*wait) if date.is_open}
    return {task: dates[wait] for task, wait in waits.items() if wait in dates}


@once_per_reading
def _waits(_session: Session, read: UnitOfWork, instance_id: int) -> list[tuple[int, str]]:
    """Return the instance and element of everything for which an instance and its called instances wait."""
    return [
        (int(instance), element) for instance, element in dict.fromkeys(read.instances.waiting_at(str(instance_id)))
    ]


@once_per_reading
def _variables(_session: Session, read: UnitOfWork, instance_id: int) -> Variables:
    return read.instances.variables(str(instance_id))


def _durations_of_overdue_tasks(
    nodes: Collection[ScheduleNode], context: ScheduleContext
) -> dict[tuple[str, str], int]:
    """Return the working days that the calendar gave each remaining preparatory task whose date has passed."""
    dates = context.deadlines
    statutory = {node.milestone for node in nodes}
    days = {}
    for node in nodes:
        due = dates.get(node.cycle_step)
        if due is None or due >= context.start or node.is_open or node.cycle_step in statutory:
            continue
        earlier = [
            dates[ancestor.cycle_step] for ancestor in node.ancestors() if ancestor.cycle_step and ancestor is not node
        ]
        since = max(earlier or [date for date in dates.values() if date < due], default=due)
        days[node.key] = max(0, context.days_off.between(since, due))
    return days


class _RunningPlans:
    """Reads the data of many instances at once, and calculates only once for plans that are in the same situation."""

    def __init__(self, read: UnitOfWork, instance_ids: Collection[int], history: DurationHistory) -> None:
        self._read = read
        self._library = ProcessLibrary(read)
        session = read.session
        self._today = day_of(read.now)
        self._history = history
        self._instances = with_callers(session, instance_ids)
        versions = {row.definition_id for row in self._instances.values()}
        self._processes = {version: read.deployments.process(version) for version in versions}
        keys = {row.business_key for row in self._instances.values() if row.business_key}
        self._plans = find_documents(session, keys)
        plan_cycles = [
            shared_row(session, Cycle, cycle_id) for cycle_id in {plan.cycle_id for plan in self._plans.values()}
        ]
        other_keys = keys - self._plans.keys() - {cycle.code for cycle in plan_cycles}
        self._cycles = [*plan_cycles, *(session.scalars(_CYCLES, {"keys": list(other_keys)}) if other_keys else ())]
        self._calendars = CycleCalendars(session, [cycle.id for cycle in self._cycles])
        self._resubmission_deadlines = resubmission_deadlines(
            session, [key for key, plan in self._plans.items() if plan.submitted_at]
        )
        self._dates_by_situation: dict[Hashable, list[SafeDate]] = {}
        self.variables: dict[int, Variables] = {}

    def dates_from(self, instance_id: int, element_id: str) -> list[SafeDate]:
        """Return the safe dates of the task at which an instance waits and of all tasks after it."""
        position, key = self._position(instance_id, element_id)
        plan = self._plans.get(key)
        session = self._read.session
        cycle = next(
            (
                candidate
                for candidate in self._cycles
                if (candidate.id == plan.cycle_id if plan else candidate.code == key)
            ),
            None,
        )
        if cycle is None or not position:
            return []
        unit = plan.unit if plan else NATION
        days = dict(self._calendars.days_for_unit(cycle.id, unit))
        resubmission_due = self._resubmission_deadlines.get(key)
        if resubmission_due:
            # A plan that was returned for changes has one new deadline. True marks a date as set by an order.
            days |= {step: (resubmission_due, True) for step in days if step not in UNAFFECTED_BY_RETURN}
        is_resubmission = plan is not None and plan.submitted_at is not None
        calendar = read_calendar(session, areas_of(session, unit))
        position_key = tuple((id(process), element) for process, element in position)
        meeting = self._meeting_day(instance_id, position[-1][0].elements[element_id])
        situation = (
            position_key,
            cycle.id,
            tuple(days.items()),
            calendar.non_working_days,
            is_resubmission,
            resubmission_due,
            meeting,
        )
        if situation in self._dates_by_situation:
            return self._dates_by_situation[situation]

        def calculate() -> _Calculation:
            context = ScheduleContext(session, unit, self._today, days, cycle, by_letter=False)
            milestones = context.deadlines
            future_dates = {step: date for step, date in milestones.items() if date >= self._today}
            if is_resubmission:  # The plan has already met or missed the dates on its way to the first submission.
                binding = UNAFFECTED_BY_RETURN | (
                    {"submission"} if resubmission_due or "submission" in future_dates else set()
                )
                milestones = {step: date for step, date in milestones.items() if step in binding}
                future_dates = {}
            if meeting:  # The invitation already names the day, so the notice period counts back from that.
                milestones = milestones | {"consultation": min(meeting, milestones.get("consultation", meeting))}
            dates = self._calculate(position, context, milestones, future_dates)
            return _Calculation(dates, context.depends_on_unit, (position, calendar))

        # The cache serves only read-only transactions, and its key does not cover observed durations.
        if self._history.is_used or not is_reading(session):
            calculation = calculate()
        else:
            rules = (cycle.code, cycle.kind, cycle.notice_days, self._instances[instance_id].newest_definition_id)
            calculation = _calculation_cache.get_or_load((situation, unit, self._today, id(calendar), rules), calculate)
        if not calculation.depends_on_unit:
            self._dates_by_situation[situation] = calculation.dates
        return calculation.dates

    def _meeting_day(self, instance_id: int, element: Element) -> dt.date | None:
        """Return the day of the meeting of which an open task gives notice."""
        if not any(input_mapping.target == MEETING_DATE_VARIABLE for input_mapping in element.inputs):
            return None
        variables = self.variables.get(instance_id) or _variables(self._read.session, self._read, instance_id)
        return day(mapping(variables.get("meeting")), "date")

    def _calculate(
        self,
        position: Position,
        context: ScheduleContext,
        milestones: dict[str, dt.date],
        task_dates: dict[str, dt.date],
    ) -> list[SafeDate]:
        try:
            network = Network(self._library, context)
            network.add(position[0][0], position)
            nodes = network.connect_and_sort()
            durations = {**_durations_of_overdue_tasks(nodes, context), **self._history.durations(nodes, Basis.MEDIAN)}
            limits = Timing(nodes, context, {}, durations).latest_ends(milestones, task_dates)
        except NotCalculable:
            return []
        return [
            SafeDate(
                *node.key,
                name=node.name,
                is_open=node.is_open,
                latest=limit.day,
                slack=context.slack(self._today, limit.day),
                milestone=limit.step,
                milestone_name=CALENDAR_NAMES.get(limit.step, limit.step),
                deadline=limit.deadline,
            )
            for node, limit in limits.items()
            if node.is_task
        ]

    def _position(self, instance_id: int, element_id: str) -> tuple[Position, str]:
        """Return an element's position within its plan or national review, and that instance's business key."""
        position: list[tuple[Process, str]] = []
        row = self._instances.get(instance_id)
        key = ""
        while row is not None and (process := self._processes[row.definition_id]).id not in CYCLE_PROCESSES:
            element: Element | None = process.elements.get(element_id)
            if element is None or element.attached_to:
                return (), ""
            while element is not None:
                position.insert(0, (process, element.id))
                element = process.elements.get(element.scope)
            key = row.business_key or ""
            element_id = row.parent_element_id or ""
            row = self._instances.get(row.parent_id or 0)
        return position, key
