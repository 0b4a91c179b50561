"""Turns the dates of a network's nodes into steps, milestones and critical paths."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping

from engine import walk_from
from workflows.calendar_steps import CALENDAR_NAMES
from workflows.scheduling.nodes import Node
from workflows.scheduling.passes import Timing
from workflows.scheduling.results import CriticalPath, Milestone, Schedule, Source, StepDates


def schedule_of(timing: Timing, last: Node) -> Schedule:
    """Return the schedule of the process that ends at the node `last`."""
    steps, context = dict(_steps(timing)), timing.context
    return Schedule(
        steps=tuple(sorted(steps.values(), key=lambda step: (step.start, step.end))),
        milestones=tuple(_milestones(timing, steps)),
        end=timing.end[last],
        days=context.days_off.between(context.start, timing.end[last]),
        path=_critical_path(timing, last, steps),
    )


def _steps(timing: Timing) -> Iterator[tuple[Node, StepDates]]:
    context, between = timing.context, timing.context.days_off.between
    limits = timing.limits(context.deadlines, {} if timing.observed else context.deadlines)
    open_until = {
        timing.undated_step(branch): timing.end[node]
        for node in timing.nodes
        for branch in node.after
        if branch not in timing.awaited[node]
    }
    for node in timing.nodes:
        source, start = timing.source(node), timing.start[node]
        end = open_until.get(node, timing.end[node.ends_with or node])
        end = min([end, *(timing.end[one] for one in node.cancelled_by)])
        if source is None or end < start or (source is Source.TIMER and end < timing.end[node]):
            continue
        latest = limits[node].day if node in limits else None
        due, slack = node.due(start) if node.is_task else None, between(end, latest) if latest else None
        yield node, StepDates(*node.key, node.name, source, start, end, between(start, end), due, latest, slack)


def _milestones(timing: Timing, steps: Mapping[Node, StepDates]) -> Iterator[Milestone]:
    context = timing.context
    missed = {node for node in timing.nodes if timing.end[node] > context.deadlines.get(node.milestone, dt.date.max)}
    for code, name in CALENDAR_NAMES.items():
        nodes = [node for node in timing.nodes if node.milestone == code]
        if not nodes or code not in context.deadlines:
            continue
        last, deadline = max(nodes, key=timing.end.__getitem__), context.deadlines[code]
        earliest, at_risk = timing.end[last], False
        if last not in missed:  # The time for which the milestone's own task waits for its date is free for other work.
            prompt = Timing(timing.nodes, context, {**timing.targets, code: dt.date.min}, timing.observed)
            earliest = max(prompt.end[node] for node in nodes)
            at_risk = any(node in missed for node in walk_from(nodes, timing.awaited.__getitem__))
        slack, path = context.slack(earliest, deadline), _critical_path(timing, last, steps)
        if code in timing.targets and not timing.observed:  # The shipped steps after it need the remaining days.
            slack = min(slack, max(0, context.slack(earliest, timing.targets[code])))
        yield Milestone(code, name, deadline, timing.end[last], earliest, slack, path, at_risk)


def _critical_path(timing: Timing, last: Node, steps: Mapping[Node, StepDates]) -> CriticalPath:
    chain = [last]
    while awaited := timing.awaited[chain[-1]]:
        # Of two branches that end on the same day, the one with more steps explains more.
        day = timing.start[chain[-1]]
        tied = [node for node in awaited if timing.end[node] == day]
        chain.append(tied[0] if len(tied) == 1 else max(tied, key=lambda node: len(list(node.ancestors()))))
    chain.reverse()
    drawn = dict.fromkeys(chain)
    for node in chain:  # A notice period has no flows, so the diagram shows those between invitation and meeting.
        if any(one.source is Source.NOTICE for one in node.after):
            between = next(iter(node.after))
            while between not in drawn and between.after:
                drawn[between], between = None, next(iter(between.after))
    flows = ((node.process_id, flow) for node in drawn for one, flow in node.after.items() if flow and one in drawn)
    return CriticalPath(
        steps=tuple(steps[node] for node in chain if node in steps),
        elements=tuple(dict.fromkeys(node.key for node in drawn if node.element)),
        flows=tuple(dict.fromkeys(flows)),
    )
