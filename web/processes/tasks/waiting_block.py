"""Prepares the block that says what a record waits for. The macro `waiting_block` shows it.

A binding connects a kind of record to the process that handles it. An added decision is one made at a step that an
office has added to that process.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory, present_user
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.web.processes.tasks.inbox_page.other_positions import position_for
from saanphaen.workflows.processes.bindings.binding import Binding, Record
from saanphaen.workflows.processes.bindings.waiting import (
    AddedDecision,
    OpenStep,
    Waiting,
    added_decisions,
    load_waiting_states,
)
from saanphaen.workflows.processes.claiming import can_work_on


@dataclass(frozen=True, slots=True)
class OpenStepRow:
    """An open step as the signed-in person sees it."""

    step: OpenStep
    holder: str
    can_work: bool
    is_main_action: bool = False  #: Only the first step on a record's own page gets the filled button.


@dataclass(frozen=True, slots=True)
class WaitingBlock:
    """The steps that a record waits for, with the user's own steps first."""

    case: Waiting
    lines: Sequence[OpenStepRow]
    now: dt.datetime
    switch_to: Capacity | None = None  #: The person's other position, if only that one can do a step.
    decisions: Sequence[tuple[AddedDecision, str]] = ()  #: Each with the name of the person who decided.


def waiting_block(read: Reading, binding: Binding[Record], record: Record) -> WaitingBlock:
    """Return the block for the page of one record."""
    (block,) = waiting_blocks(read, binding, [record])
    if decisions := added_decisions(read, binding, record, block.case):
        names = directory().names_of(read.session, {decision.person for decision in decisions})
        block = replace(block, decisions=[(decision, names.get(decision.person, "")) for decision in decisions])
    if any(row.can_work for row in block.lines):
        first, *others = block.lines
        return replace(block, lines=[replace(first, is_main_action=True), *others])
    positions = (position_for(read, present_user(), step.task) for step in block.case.steps if not step.is_blocked)
    return replace(block, switch_to=next(filter(None, positions), None))


def waiting_blocks(read: Reading, binding: Binding[Record], records: Sequence[Record]) -> list[WaitingBlock]:
    """Return the blocks for a list of records, in their order."""
    cases = load_waiting_states(read, binding, records)
    tasks = [step.task for case in cases for step in case.steps if step.task]
    groups = {group for task in tasks for group in task.candidate_groups}
    titles = directory().group_titles(read.session, groups) if groups else {}
    names = directory().names_of(read.session, {person for task in tasks for person in _assignee_or_candidates(task)})
    actor = present_user().actor

    def describe_step(step: OpenStep) -> OpenStepRow:
        if step.task is None:
            return OpenStepRow(step, "", can_work=False)
        can_work = step.is_for(actor) and can_work_on(read, step.task, actor)
        return OpenStepRow(step, _describe_holder(step.task, names, titles), can_work)

    return [
        WaitingBlock(case, sorted(map(describe_step, case.steps), key=lambda row: not row.can_work), read.now)
        for case in cases
    ]


def _assignee_or_candidates(task: Task) -> Sequence[str]:
    return [task.assignee] if task.assignee else task.candidate_users


def _describe_holder(task: Task, names: Mapping[str, str], titles: Mapping[str, str]) -> str:
    """Return the person who has claimed a task, or else those to whom it is offered."""
    people = [names[person] for person in _assignee_or_candidates(task) if person in names]
    positions = [] if task.assignee and people else [titles[group] for group in task.candidate_groups]
    return ", ".join([*people, *positions])
