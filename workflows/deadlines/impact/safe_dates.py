"""The latest safe dates of running plans, each on the process version that the plan runs on."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Hashable, Iterable, Iterator
from typing import Any, Final, Protocol

from sqlalchemy import Row, bindparam, or_, select

from engine import Base, Element, InstanceState, Process, StateUnreadable, UnitOfWork
from workflows.core.calendar import day_of, read_calendar
from workflows.core.form_values import day, mapping
from workflows.deadlines.impact.context import Context, CycleCalendars
from workflows.deadlines.impact.critical_path import Timing
from workflows.deadlines.impact.diagrams import Library
from workflows.deadlines.impact.history import History
from workflows.deadlines.impact.network import Network, Position
from workflows.deadlines.impact.nodes import Node
from workflows.deadlines.impact.results import Basis, NotCalculable, PastPace, SafeDate
from workflows.organization.assignees import CYCLES
from workflows.organization.geography import NATION
from workflows.organization.structure.calendar_areas import areas_of
from workflows.plans.access.visibility import Sight
from workflows.plans.models import Cycle, Document
from workflows.plans.schedule.due_dates import NOTICE_OF, UNAFFECTED_BY_RETURN
from workflows.plans.schedule.imposed_dates import dates_to_be_back
from workflows.processes.calendar_steps import CALENDAR_NAMES

_INSTANCE: Final = Base.metadata.tables["bpm_process_instance"].c
_BATCH: Final = 64  # for a much longer list of IDs, PostgreSQL may scan the whole table
_RUNNING: Final = (InstanceState.ACTIVE, InstanceState.SUSPENDED)
_INSTANCES: Final = select(*_INSTANCE["id", "definition_id", "business_key", "parent_id", "parent_element_id"]).where(
    _INSTANCE.id.in_(bindparam("ids"))
)
_PLANS: Final = select(Document).where(Document.plan_key.in_(bindparam("keys")))
_CYCLES: Final = select(Cycle).where(or_(Cycle.code.in_(bindparam("keys")), Cycle.id.in_(bindparam("ids"))))


class OpenTask(Protocol):
    """What identifies an open task, such as a row of the deadline list."""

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
    return _plan_dates(read, plan_key, History(read, None))


def plan_past_pace(read: UnitOfWork, plan_key: str, sight: Sight) -> dict[tuple[str, str], PastPace]:
    """Return a plan's safe dates with observed durations, by process and element, or nothing without history."""
    history = History(read, sight, min_cases=1)  # a province completes most steps only once a year
    latest = {(one.process_id, one.element_id): one.latest for one in _plan_dates(read, plan_key, history)}
    paces = {key: PastPace(date, *history.median(key)) for key, date in latest.items()}
    return paces if any(pace.cases for pace in paces.values()) else {}


def _plan_dates(read: UnitOfWork, plan_key: str, history: History) -> list[SafeDate]:
    root = read.session.scalar(select(Document.process_instance_id).where(Document.plan_key == plan_key))
    if root is None:
        return []
    waits = list(dict.fromkeys(_waits(read, str(root))))
    plans = _RunningPlans(read, {instance for instance, _element in waits}, history)
    found: dict[tuple[str, str], SafeDate] = {}
    for wait in waits:
        for date in plans.dates_from(*wait):
            known = found.setdefault((date.process_id, date.element_id), date)
            if (not date.is_open, date.latest) < (not known.is_open, known.latest):
                found[date.process_id, date.element_id] = date
    return sorted(found.values(), key=lambda date: (date.latest, not date.is_open))


def task_safe_dates(read: UnitOfWork, items: Iterable[OpenTask]) -> dict[str, SafeDate]:
    """Return the latest safe dates of open tasks by task ID. A task on which no cycle date depends is left out."""
    waits = {item.task_id: (int(item.instance_id), item.element_id) for item in items}
    if not waits:
        return {}
    plans = _RunningPlans(read, {instance for instance, _element in waits.values()}, History(read, None))
    dates = {wait: date for wait in dict.fromkeys(waits.values()) for date in plans.dates_from(*wait) if date.is_open}
    return {task: dates[wait] for task, wait in waits.items() if wait in dates}


def _waits(read: UnitOfWork, instance_id: str) -> Iterator[tuple[int, str]]:
    """Yield the instance and element of everything for which an instance and its called instances wait."""
    try:
        tokens = [token for token in read.instances.tokens(instance_id) if not token.whole]
    except (KeyError, StateUnreadable):  # A plan's page must open even if its stored state is missing or unreadable.
        return
    yield from ((int(instance_id), token.element_id) for token in tokens if token.kind != "child")
    if any(token.kind == "child" for token in tokens):
        for child in read.instances.find(parent_id=instance_id):
            if child.state in _RUNNING:
                yield from _waits(read, child.id)


def _overdue_work(nodes: Collection[Node], context: Context) -> dict[tuple[str, str], int]:
    """Return the working days that the calendar gave each remaining preparatory task whose date has passed."""
    dates, statutory = context.deadlines, {node.milestone for node in nodes}
    days = {}
    for node in nodes:
        due = dates.get(node.cycle_step)
        if due is None or due >= context.start or node.is_open or node.cycle_step in statutory:
            continue
        earlier = [dates[one.cycle_step] for one in node.ancestors() if one.cycle_step and one is not node]
        since = max(earlier or [date for date in dates.values() if date < due], default=due)
        days[node.key] = max(0, context.days_off.between(since, due))
    return days


class _RunningPlans:
    """Reads the data of many instances at once, and calculates only once for plans that are in the same situation."""

    def __init__(self, read: UnitOfWork, instance_ids: Collection[int], history: History) -> None:
        self._read, self._library, session = read, Library(read), read.session
        self._today, self._history = day_of(read.now), history
        self._instances: dict[int, Row[Any]] = {}
        pending = set(instance_ids)
        while batch := sorted(pending)[:_BATCH]:
            rows = session.execute(_INSTANCES, {"ids": batch}).all()
            self._instances |= {row.id: row for row in rows}
            pending.difference_update(batch)
            pending |= {row.parent_id for row in rows if row.parent_id} - self._instances.keys()
        versions = {row.definition_id for row in self._instances.values()}
        self._processes = {version: read.deployments.process(version) for version in versions}
        keys = {row.business_key for row in self._instances.values() if row.business_key}
        self._plans = {one.plan_key: one for one in session.scalars(_PLANS, {"keys": list(keys)})}
        cycle_ids = list({plan.cycle_id for plan in self._plans.values()})
        self._cycles = list(session.scalars(_CYCLES, {"keys": list(keys), "ids": cycle_ids}))
        self._calendars = CycleCalendars(session, [cycle.id for cycle in self._cycles])
        self._returns = dates_to_be_back(session, list(self._plans))
        self._shared: dict[Hashable, list[SafeDate]] = {}

    def dates_from(self, instance_id: int, element_id: str) -> list[SafeDate]:
        """Return the safe dates of the task at which an instance waits and of all tasks after it."""
        position, key = self._position(instance_id, element_id)
        plan, session = self._plans.get(key), self._read.session
        cycle = next((one for one in self._cycles if (one.id == plan.cycle_id if plan else one.code == key)), None)
        if cycle is None or not position:
            return []
        unit = plan.unit if plan else NATION
        days = dict(self._calendars.of(cycle.id, unit))
        back = self._returns.get(key)
        if back:
            days |= {step: (back, True) for step in days if step not in UNAFFECTED_BY_RETURN}
        is_resubmission = plan is not None and plan.submitted_at is not None
        days_off = read_calendar(session, areas_of(session, unit)).days_off
        place = tuple((id(process), element) for process, element in position)
        meeting = self._meeting_day(instance_id, position[-1][0].elements[element_id])
        situation = (place, cycle.id, tuple(days.items()), days_off, is_resubmission, back, meeting)
        if situation in self._shared:
            return self._shared[situation]
        context = Context(session, unit, self._today, days, cycle, by_letter=False)
        milestones = context.deadlines
        ahead = {step: date for step, date in milestones.items() if date >= self._today}
        if is_resubmission:  # The plan has already met or missed the dates on its way to the first submission.
            binding = UNAFFECTED_BY_RETURN | ({"submission"} if back or "submission" in ahead else set())
            milestones, ahead = {step: date for step, date in milestones.items() if step in binding}, {}
        if meeting:  # The invitation already names the day, so the notice period counts back from that.
            milestones = milestones | {"consultation": min(meeting, milestones.get("consultation", meeting))}
        dates = self._calculate(position, context, milestones, ahead)
        if not context.depends_on_unit:
            self._shared[situation] = dates
        return dates

    def _meeting_day(self, instance_id: int, element: Element) -> dt.date | None:
        """Return the day of the meeting of which an open task gives notice."""
        if not any(one.target == NOTICE_OF for one in element.inputs):
            return None
        return day(mapping(self._read.instances.variables(str(instance_id)).get("meeting")), "date")

    def _calculate(
        self, position: Position, context: Context, milestones: dict[str, dt.date], task_dates: dict[str, dt.date]
    ) -> list[SafeDate]:
        try:
            network = Network(self._library, context)
            network.add(position[0][0], position)
            nodes = network.connected()
            durations = {**_overdue_work(nodes, context), **self._history.durations(nodes, Basis.MEDIAN)}
            limits = Timing(nodes, context, {}, durations).limits(milestones, task_dates)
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
        """Return where an element lies within its plan or national review, and the business key of that."""
        position: list[tuple[Process, str]] = []
        row, key = self._instances.get(instance_id), ""
        while row is not None and (process := self._processes[row.definition_id]).id not in CYCLES:
            element: Element | None = process.elements.get(element_id)
            if element is None or element.attached_to:
                return (), ""
            while element is not None:
                position.insert(0, (process, element.id))
                element = process.elements.get(element.scope)
            key, element_id, row = row.business_key or "", row.parent_element_id, self._instances.get(row.parent_id)
        return position, key
