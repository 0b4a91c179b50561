"""Marks on the whole process what a plan has done, who has the work now, and when the rest is expected."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.whole_process import Note, ProcessMap, StageColumn, StepCard, process_map
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.labels import word_of
from saanphaen.web.plans.plan_page.process_instances import PlanInstanceView
from saanphaen.web.processes.text.step_conditions import name_conditions
from saanphaen.workflows.plans.queries.path import StageState
from saanphaen.workflows.plans.states import StepState
from saanphaen.workflows.processes.stages.marks import overview_code

if TYPE_CHECKING:
    from saanphaen.web.plans.plan_page.status import Wait
    from saanphaen.workflows.plans.queries.path import StepView
    from saanphaen.workflows.plans.queries.phases import Phase


def plan_process_map(
    read: Reading,
    instances: Sequence[PlanInstanceView],
    plan_tasks: Sequence[StepView],
    plan_waits: Sequence[Wait],
    plan_phases: Sequence[Phase],
) -> ProcessMap:
    """Return the map of a plan's process. `instances` are the plan's own, then those that it called, newest first."""
    newest = {instance.process.id: instance for instance in reversed(instances)}
    plan_map = process_map(read, instances[0].process, (instance.process for instance in newest.values()))
    name_conditions(read, plan_map, versions={key: view.definition_id for key, view in newest.items()})
    tasks: dict[tuple[str, str], list[StepView]] = {}
    for task in plan_tasks:
        tasks.setdefault((task.process_id, task.element_id), []).append(task)
    waits = {wait.deadline_task_id: wait for wait in plan_waits}
    phases = {phase.code: phase for phase in plan_phases}
    # The steps after the first open one may have been done before a return opened it again.
    reopened_at: dt.datetime | None = None
    for column in plan_map.columns:
        if column.code in phases and not column.is_alongside:
            _mark_stage(column, phases[column.code])
        for card in column.cards:
            process_id = card.step.process.id
            step_tasks = tasks.get((process_id, card.step.element.id), [])
            wait = next((waits[task.task_id] for task in step_tasks if task.task_id in waits), None)
            if wait is None:
                _mark_without_wait(card, column, step_tasks, newest.get(process_id), reopened_at)
                continue
            _mark_open(card, wait)
            if reopened_at is None and not wait.is_side:
                reopened_at = wait.since
    _mark_waits_for_others(plan_map, plan_waits)
    return plan_map


def _mark_without_wait(
    card: StepCard,
    column: StageColumn,
    tasks: Sequence[StepView],
    instance: PlanInstanceView | None,
    reopened_at: dt.datetime | None,
) -> None:
    """Mark a step that has no open task as skipped, current or done, if it is one of these."""
    element = card.step.element
    position = instance.current_position if instance and _needs_position(card, column, tasks) else None
    if position and element.id in position.skipped:
        card.notes.append(Note(position.skipped[element.id], "due"))
    elif position and element.id in position.here:
        card.state = "current"
    elif element.user_task is not None:
        _mark_done(card, tasks, None if column.is_alongside else reopened_at)
    elif position and element.id in position.done and column.state == StageState.DONE:
        card.state = "done"


def _needs_position(card: StepCard, column: StageColumn, tasks: Sequence[StepView]) -> bool:
    """Return whether a step's tasks do not tell its state. Reading a called instance's position costs queries."""
    may_be_skipped = column.state == StageState.LEFT_OUT or any(task.state == StepState.CANCELLED for task in tasks)
    return may_be_skipped or not card.step.calls or card.step.element.user_task is None


def _mark_stage(column: StageColumn, phase: Phase) -> None:
    column.state = phase.state
    if phase.date is None:
        notes = {
            StageState.CURRENT: _("current step"),
            StageState.DONE: _("done"),
            StageState.SKIPPED: _("not needed"),
            StageState.LEFT_OUT: _("skipped by an administrator"),
            StageState.REJECTED: word_of("", "reject", ""),
        }
        column.note = notes.get(phase.state) or _("to come")
    elif phase.state is StageState.DONE:
        column.note = short_date(phase.date)
    else:
        column.note = _("by %(date)s", date=short_date(phase.date))


def _mark_open(card: StepCard, wait: Wait) -> None:
    card.state = "late" if wait.is_late else "current"
    if wait.holder:
        card.notes.append(Note(wait.holder))
    card.notes += _due_notes(wait)


def _mark_waits_for_others(plan_map: ProcessMap, waits: Sequence[Wait]) -> None:
    """Show each wait that has no task in this plan on the card that waits in its stage, or else on the stage."""
    columns = {column.code: column for column in plan_map.columns}
    for wait in waits:
        column = columns.get(overview_code(wait.stage) if plan_map.has_stages else "")
        if wait.deadline_task_id or column is None:
            continue
        offices = wait.assignee_names
        if len(offices) > 1:
            offices = (ngettext("%(num)d office", "%(num)d offices", len(offices)),)
        notes = [*map(Note, offices or (wait.name,)), *_due_notes(wait)]
        waiting = (card for card in column.cards if card.state == "current" and card.step.element.user_task is None)
        if card := next(waiting, None):
            card.state = "late" if wait.is_late else "current"
            card.notes += notes
        else:
            column.wait_notes += notes


def _due_notes(wait: Wait) -> list[Note]:
    if wait.is_late and not wait.late_days:  # It was due before the present days off.
        return [Note(_("Late"), "late")]
    if wait.is_late:
        return [Note(ngettext("%(num)d working day late", "%(num)d working days late", wait.late_days), "late")]
    return [Note(_("by %(date)s", date=short_date(wait.due)), "active")] if wait.due else []


def _mark_done(card: StepCard, tasks: Sequence[StepView], reopened_at: dt.datetime | None) -> None:
    """Mark a step as done, unless it was done before a return opened an earlier step at `reopened_at`."""
    finished = [task.done_at for task in tasks if task.state == StepState.DONE and task.done_at]
    if finished and (reopened_at is None or max(finished) > reopened_at):
        card.state = "done"
