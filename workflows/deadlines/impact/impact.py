"""Shows how an edited process diagram (a draft) would change the dates of plans.

The diagrams are unfolded into a network of nodes, with and without the draft, and the critical path method gives each
node its dates. A milestone is a statutory step with a deadline in the calendar of the planning cycle. A basis is the
source of the task durations: their due dates, or the times observed in the past. `PLANNING_CYCLE_PROCESSES` lists the
IDs of the built-in processes that are shipped with the application.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property

from sqlalchemy import select

from saanphaen.engine import Bundle, Process, UnitOfWork, walk_from
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.form_values import day
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import NATION, provinces
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.deadlines.impact.context import CycleCalendars, CycleDays, ScheduleContext
from saanphaen.workflows.deadlines.impact.critical_path import ObservedDurations, Timing
from saanphaen.workflows.deadlines.impact.diagrams import ProcessLibrary, definitions, shipped_process
from saanphaen.workflows.deadlines.impact.expected_path import ImpactDiagram
from saanphaen.workflows.deadlines.impact.history import DurationHistory
from saanphaen.workflows.deadlines.impact.network import Network
from saanphaen.workflows.deadlines.impact.nodes import ScheduleNode, sent_and_received_message
from saanphaen.workflows.deadlines.impact.results import (
    Basis,
    CriticalPath,
    DraftImpact,
    DurationSource,
    Milestone,
    MilestoneChange,
    NoScheduleReason,
    NotCalculable,
    ProcessImpact,
    Schedule,
    ScheduleComparison,
    StepDates,
    UnitImpact,
)
from saanphaen.workflows.deadlines.impact.statutory import CLUSTER, CLUSTER_INPUT, CYCLE, NATIONAL, PROVINCE
from saanphaen.workflows.deadlines.impact.units import severity, units_running
from saanphaen.workflows.organization.assignees import ACTION_CYCLE, ACTION_PLAN
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.rules.plan_types import in_family
from saanphaen.workflows.plans.schedule.cycles import USUAL_NOTICE_DAYS
from saanphaen.workflows.plans.schedule.local_calendar import proposed_calendar
from saanphaen.workflows.plans.states import CycleKind, CycleState
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES


def draft_impact(read: UnitOfWork, draft_id: int, visibility: Visibility | None = None) -> DraftImpact:
    """Return what a draft does to the dates of every process that uses it, or why that cannot be calculated.

    Observed durations come from the plans within `visibility`. Without it, only due dates are used.

    Raises:
        DraftNotFound: The draft does not exist.
    """
    read.drafts.get(draft_id)
    return bundles_impact(read, read.drafts.bundles(draft_id), visibility)


def bundles_impact(read: UnitOfWork, bundles: Iterable[Bundle], visibility: Visibility | None = None) -> DraftImpact:
    """Return `draft_impact` for processes that are already parsed, such as an earlier version."""
    drafted = {bundle.process.id: bundle.process for bundle in bundles}
    if not drafted:
        return DraftImpact(reason=NoScheduleReason.NO_PROCESS)
    try:
        for process in drafted.values():
            ImpactDiagram(process).check()
        return _Calculation(read, drafted, visibility).impact()
    except NotCalculable as error:
        return DraftImpact(reason=error.reason, reason_element=error.element)


def meets_all_milestones(read: UnitOfWork, bundles: Iterable[Bundle], visibility: Visibility | None = None) -> bool:
    """Return whether the drafted processes are known to miss no milestone on any basis.

    This is quicker than `bundles_impact`, because it needs no slack, critical path or schedule of the version in force.
    """
    drafted = {bundle.process.id: bundle.process for bundle in bundles}
    try:
        for process in drafted.values():
            ImpactDiagram(process).check()
        calculation = _Calculation(read, drafted, visibility)
        return all(map(calculation.is_on_time, calculation.affected_process_ids()))
    except NotCalculable:
        return False


@dataclass(slots=True)
class _UnitGroup:
    """The networks with and without the draft, and the units to which they apply."""

    context: ScheduleContext
    targets: Mapping[str, dt.date]
    new_nodes: Sequence[ScheduleNode]
    new_end: ScheduleNode
    old_nodes: Sequence[ScheduleNode] = ()
    old_end: ScheduleNode | None = None
    choices: Sequence[object] = ()
    units: list[str] = field(default_factory=list)


class _Calculation:
    """Calculates the schedules of the processes that a draft affects, with and without the draft."""

    def __init__(self, read: UnitOfWork, drafted: Mapping[str, Process], visibility: Visibility | None) -> None:
        self._read = read
        self._drafted = drafted
        self._current_library = ProcessLibrary(read)
        self._draft_library = ProcessLibrary(read, drafted)
        self._history = DurationHistory(read, visibility)
        self._unit = served_unit_code(read.session)
        newest = select(Cycle).where(Cycle.state == CycleState.ISSUED).order_by(Cycle.id.desc()).limit(1)
        self._kind = CycleKind.ACTION_PLAN if drafted.keys() & {ACTION_PLAN, ACTION_CYCLE} else CycleKind.NEW_PLAN
        self._cycle = read.session.scalar(newest.where(in_family(self._kind)))
        self._custom_process_ids = sorted(
            {*drafted, *(definition.key for definition in definitions(read))} - set(PLANNING_CYCLE_PROCESSES)
        )

    def impact(self) -> DraftImpact:
        impacts = tuple(map(self._compare, self.affected_process_ids()))
        in_cycle = any(impact.process_id in PLANNING_CYCLE_PROCESSES for impact in impacts)
        return DraftImpact(impacts, self._cycle.name if self._cycle and in_cycle else "")

    def affected_process_ids(self) -> Iterator[str]:
        """Yield the processes whose schedules the draft affects."""
        plans = [PROVINCE] if self._unit in provinces() else [PROVINCE, CLUSTER]
        covered: set[str] = set()
        for root in [*plans, *self._custom_process_ids]:
            if used := self._drafted.keys() & self._with_called_processes(
                [root, *self._message_senders(root, self._draft_library)]
            ):
                yield root
                covered |= used
        yield from (root for root in self._drafted if root not in covered)

    def is_on_time(self, root: str) -> bool:
        """Return whether a process meets its milestones with the draft, in every unit and on every basis."""
        for group in self._unit_groups(root, with_current=False):
            for basis in Basis:
                observed = self._applicable_durations(self._history.durations(group.new_nodes, basis))
                if basis is not Basis.DUE and not observed:
                    continue
                if _missed_milestone_nodes(Timing(group.new_nodes, group.context, group.targets, observed)):
                    return False
        return True

    def _unit_groups(self, root: str, *, with_current: bool) -> list[_UnitGroup]:
        """Unfold a process once for each set of units whose cycle dates, holidays and choices are equal."""
        session = self._read.session
        process = self._draft_library.get(root)
        cycle = self._cycle if root in PLANNING_CYCLE_PROCESSES else None
        by_calendar: dict[Hashable, list[_UnitGroup]] = {}
        for unit in units_running(process, self._unit) if process else [self._unit]:
            days = self._calendars.days_for_unit(cycle.id, unit) if cycle else {}
            days_off = read_calendar(session, areas_of(session, unit)).non_working_days
            holidays = days_off.weekday_holidays_from(_start_of(cycle, days) if cycle else day_of(self._read.now))
            groups = by_calendar.setdefault((frozenset(days.items()), holidays), [])
            group = next((group for group in groups if group.context.choices_for(unit) == group.choices), None)
            if group is None:
                group = self._new_group(root, unit, groups[0].targets if groups else None, with_current=with_current)
                groups.append(group)
            group.units.append(unit)
        return [group for groups in by_calendar.values() for group in groups]

    def _new_group(
        self, root: str, unit: str, targets: Mapping[str, dt.date] | None, *, with_current: bool
    ) -> _UnitGroup:
        context = self._context(root, unit)
        if targets is None:
            targets = self._earlier_target_dates(root, context)
        group = _UnitGroup(context, targets, *self._network(root, self._draft_library, context))
        if with_current:
            with suppress(NotCalculable):
                group.old_nodes, group.old_end = self._network(root, self._current_library, context)
        group.choices = context.choices_for(unit)
        return group

    @cached_property
    def _calendars(self) -> CycleCalendars:
        return CycleCalendars(self._read.session, [self._cycle.id] if self._cycle else [])

    def _with_called_processes(self, roots: Collection[str]) -> set[str]:
        """Return some processes and all that they call, directly or indirectly."""

        def called(key: str) -> list[str]:
            process = self._draft_library.get(key)
            elements = process.elements.values() if process else ()
            return [element.call.process_id.text.strip('" ') for element in elements if element.call]

        return set(walk_from(roots, called))

    def _message_senders(self, root: str, library: ProcessLibrary) -> list[str]:
        """Return the other processes for whose messages a process waits."""

        def message_names(key: str, side: int) -> set[str]:
            """Return the messages that a process sends (`side` 0) or waits for (`side` 1)."""
            process = library.get(key)
            return (
                {sent_and_received_message(element)[side] for element in process.elements.values()} - {""}
                if process
                else set()
            )

        def senders(key: str) -> list[str]:
            awaited = message_names(key, 1)
            return [other for other in self._custom_process_ids if awaited and awaited & message_names(other, 0)]

        inside = self._with_called_processes([root])
        custom_partners = [key for key in walk_from(sorted(inside), senders) if key not in inside]
        return [NATIONAL, *custom_partners] if root in {PROVINCE, CLUSTER, ACTION_PLAN} else custom_partners

    def _context(self, root: str, unit: str) -> ScheduleContext:
        """Return the start date and calendar for a process. Without an issued cycle, a proposed calendar is used.

        An issued cycle starts on the date of its circular. A proposed calendar and a custom process start today.
        """
        session = self._read.session
        start = day_of(self._read.now)
        cycle = self._cycle
        if root not in PLANNING_CYCLE_PROCESSES:
            return ScheduleContext(session, unit, start, {}, None, by_letter=False)
        if cycle is None:
            days_off = read_calendar(session, areas_of(session, self._unit)).non_working_days
            rows = proposed_calendar(
                self._unit, self._kind, "", today=start, days_off=days_off, notice_days=USUAL_NOTICE_DAYS
            )
            days = {str(row["step"]): (day(row, "due") or start, False) for row in rows}
        else:
            days = dict(self._calendars.days_for_unit(cycle.id, unit))
            start = _start_of(cycle, days)
        return ScheduleContext(session, unit, start, days, cycle, by_letter=self._unit != NATION)

    def _network(
        self, root: str, library: ProcessLibrary, context: ScheduleContext
    ) -> tuple[list[ScheduleNode], ScheduleNode]:
        """Return the nodes of a process and of those that send it messages, and the node at which it ends."""
        network = Network(library, context)
        process = library.get(root)
        if process is None:
            raise NotCalculable(NoScheduleReason.NO_PROCESS)
        if root == CLUSTER and (province := library.get(PROVINCE)):
            network.add(province)
            network.keep_senders(CLUSTER_INPUT)
        last = network.add(process)
        for partner in filter(None, map(library.get, self._message_senders(root, library))):
            network.add(partner)
        return network.connect_and_sort(), last

    def _earlier_target_dates(self, root: str, context: ScheduleContext) -> dict[str, dt.date]:
        """Return earlier dates for the cycle's steps that leave too little time for the built-in steps after them.

        Only the built-in process moves dates. Otherwise, any added step would silently shorten the work before it.
        """
        if root not in {PROVINCE, CLUSTER, CYCLE, ACTION_PLAN, ACTION_CYCLE}:
            return {}
        nodes, _last = self._network(
            root, ProcessLibrary(self._read, {key: shipped_process(key) for key in PLANNING_CYCLE_PROCESSES}), context
        )
        targets: dict[str, dt.date] = {}
        for node, limit in Timing(nodes, context, {}, {}).latest_ends(context.deadlines, {}).items():
            if node.cycle_step and limit.day < targets.get(node.cycle_step, context.deadlines[node.cycle_step]):
                targets[node.cycle_step] = limit.day
        return targets

    def _compare(self, root: str) -> ProcessImpact:
        results = [
            (group, self._comparison(group, Basis.DUE, {})) for group in self._unit_groups(root, with_current=True)
        ]
        results.sort(key=lambda result: (severity(result[1]), len(result[0].units)), reverse=True)
        by_unit = tuple(UnitImpact(tuple(group.units), comparison) for group, comparison in results)
        worst, by_due_dates = results[0]
        context = worst.context
        comparisons = [by_due_dates]
        comparisons += [
            self._comparison(worst, basis, observed)
            for basis in Basis
            if (observed := self._history.durations([*worst.old_nodes, *worst.new_nodes], basis))
        ]
        process = self._draft_library.get(root)
        name = process.name if process and process.name else root
        provisional = context.calendar.may_gain_holidays(
            context.start, max(comparison.after.end for comparison in comparisons)
        )
        calls_draft = any(key != root and key in self._drafted for key in self._with_called_processes([root]))
        return ProcessImpact(
            root, name, context.unit, context.start, tuple(comparisons), provisional, calls_draft, by_unit
        )

    def _comparison(self, group: _UnitGroup, basis: Basis, observed: ObservedDurations) -> ScheduleComparison:
        before = None
        if group.old_end:
            with suppress(NotCalculable):
                before = schedule_of(Timing(group.old_nodes, group.context, group.targets, observed), group.old_end)
        timing = Timing(group.new_nodes, group.context, group.targets, self._applicable_durations(observed))
        after = schedule_of(timing, group.new_end)
        cases = self._history.fewest_cases(observed)
        return ScheduleComparison(basis, before, after, _milestone_changes(before, after), cases)

    def _applicable_durations(self, observed: ObservedDurations) -> ObservedDurations:
        return {key: days for key, days in observed.items() if self._keeps_due_date(*key)}

    def _keeps_due_date(self, process_id: str, element_id: str) -> bool:
        """Return whether the draft keeps a task's due date rule. Otherwise, its past durations no longer apply."""
        rules = set()
        for process in (self._current_library.get(process_id), self._draft_library.get(process_id)):
            element = process.elements.get(element_id) if process else None
            rule = element.user_task.due_date if element and element.user_task else None
            rules.add(rule.text.strip('" ') if rule else "")
        return len(rules) == 1


def _start_of(cycle: Cycle, days: CycleDays) -> dt.date:
    return min([cycle.circular_date or day_of(cycle.opened_at), *(date for date, _ordered in days.values())])


def _milestone_changes(before: Schedule | None, after: Schedule) -> tuple[MilestoneChange, ...]:
    old = {milestone.code: milestone for milestone in before.milestones} if before else {}
    new = {milestone.code: milestone for milestone in after.milestones}
    milestones = filter(None, map((old | new).get, CALENDAR_NAMES))
    return tuple(
        MilestoneChange(
            milestone.code, milestone.name, milestone.deadline, old.get(milestone.code), new.get(milestone.code)
        )
        for milestone in milestones
    )


def schedule_of(timing: Timing, last: ScheduleNode) -> Schedule:
    """Return the schedule of the process that ends at the node `last`.

    A milestone's earliest date is the day on which the steps before it have ended. Its slack runs from then to its
    deadline, less the days that the shipped steps after it need, and its own task must fit into that slack. A milestone
    that follows a missed one is at risk.
    """
    steps = dict(_steps(timing))
    context = timing.context
    return Schedule(
        steps=tuple(sorted(steps.values(), key=lambda step: (step.start, step.end))),
        milestones=tuple(_milestones(timing, steps)),
        end=timing.end[last],
        days=context.days_off.between(context.start, timing.end[last]),
        path=_critical_path(timing, last, steps),
    )


def _steps(timing: Timing) -> Iterator[tuple[ScheduleNode, StepDates]]:
    """Yield the dates of each task or wait, except those cancelled before they start and timers that never fire."""
    context = timing.context
    between = timing.context.days_off.between
    limits = timing.latest_ends(context.deadlines, {} if timing.observed else context.deadlines)
    # A step without a date, on a branch that nothing waits for, stays open until the branches join.
    open_until = {
        timing.undated_step(branch): timing.end[node]
        for node in timing.nodes
        for branch in node.after
        if branch not in timing.awaited[node]
    }
    for node in timing.nodes:
        source = timing.source(node)
        start = timing.start[node]
        end = open_until.get(node, timing.end[node.ends_with or node])
        end = min([end, *(timing.end[canceller] for canceller in node.cancelled_by)])
        if source is None or end < start or (source is DurationSource.TIMER and end < timing.end[node]):
            continue
        latest = limits[node].day if node in limits else None
        due = node.due(start) if node.is_task else None
        slack = between(end, latest) if latest else None
        yield node, StepDates(*node.key, node.name, source, start, end, between(start, end), due, latest, slack)


def _missed_milestone_nodes(timing: Timing) -> set[ScheduleNode]:
    deadlines = timing.context.deadlines
    return {node for node in timing.nodes if timing.end[node] > deadlines.get(node.milestone, dt.date.max)}


def _milestones(timing: Timing, steps: Mapping[ScheduleNode, StepDates]) -> Iterator[Milestone]:
    context = timing.context
    missed = _missed_milestone_nodes(timing)
    for code, name in CALENDAR_NAMES.items():
        nodes = [node for node in timing.nodes if node.milestone == code]
        if not nodes or code not in context.deadlines:
            continue
        last = max(nodes, key=timing.end.__getitem__)
        deadline = context.deadlines[code]
        earliest = timing.end[last]
        at_risk = False
        if last not in missed:  # The time for which the milestone's own task waits for its date is free for other work.
            without_waiting = Timing(timing.nodes, context, {**timing.targets, code: dt.date.min}, timing.observed)
            earliest = max(without_waiting.end[node] for node in nodes)
            at_risk = any(node in missed for node in walk_from(nodes, timing.awaited.__getitem__))
        slack = context.slack(earliest, deadline)
        path = _critical_path(timing, last, steps)
        if code in timing.targets and not timing.observed:  # The shipped steps after it need the remaining days.
            slack = min(slack, max(0, context.slack(earliest, timing.targets[code])))
        yield Milestone(code, name, deadline, timing.end[last], earliest, slack, path, at_risk)


def _critical_path(timing: Timing, last: ScheduleNode, steps: Mapping[ScheduleNode, StepDates]) -> CriticalPath:
    """Follow the decisive predecessors back from `last`, and collect the elements and flows to highlight."""
    chain = [last]
    while awaited := timing.awaited[chain[-1]]:
        # Of two branches that end on the same day, the one with more steps explains more.
        day = timing.start[chain[-1]]
        tied = [node for node in awaited if timing.end[node] == day]
        chain.append(tied[0] if len(tied) == 1 else max(tied, key=lambda node: len(list(node.ancestors()))))
    chain.reverse()
    highlighted = dict.fromkeys(chain)
    for node in chain:  # A notice period has no flows, so the diagram shows those between invitation and meeting.
        if any(predecessor.source is DurationSource.NOTICE for predecessor in node.after):
            intermediate = next(iter(node.after))
            while intermediate not in highlighted and intermediate.after:
                highlighted[intermediate] = None
                intermediate = next(iter(intermediate.after))
    flows = (
        (node.process_id, flow)
        for node in highlighted
        for predecessor, flow in node.after.items()
        if flow and predecessor in highlighted
    )
    return CriticalPath(
        steps=tuple(steps[node] for node in chain if node in steps),
        elements=tuple(dict.fromkeys(node.key for node in highlighted if node.element)),
        flows=tuple(dict.fromkeys(flows)),
    )
