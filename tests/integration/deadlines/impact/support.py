"""Drafts for schedule tests, and a trial run with which to compare a schedule."""

from __future__ import annotations

import datetime as dt

from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.deadlines.impact.impact import draft_impact
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from saanphaen.workflows.simulation.test_runs.script import AdvanceClock, MessageMove, TaskAnswer
from saanphaen.workflows.simulation.test_runs.stubs import MESSAGES


def noon(day):
    return moment_of(day, dt.time(12))


def with_review(days, before="sign_submission", process="provincial-plan"):
    """Return the files of a shipped process, with an approval added for some working days or a due date rule."""
    if not days:
        return bundle(process)
    step = NewStep(name="Legal review", role="nesdc", due="working-days:99", approval=True)
    files = insert_step(bundle(process), f"{process}.bpmn", step, before=before).files
    rule = days if isinstance(days, str) else f"working-days:{days}"
    return {name: content.replace(step.due.encode(), rule.encode()) for name, content in files.items()}


def new_draft(engine, files):
    with engine.unit_of_work() as uow:
        return uow.drafts.create(files, title="Draft").id


def impact_of(engine, files, visibility=None):
    draft = new_draft(engine, files)
    with engine.reading() as read:
        return draft_impact(read, draft, visibility)


def milestones(impact, process=0, basis=0):
    return {one.code: one for one in impact.processes[process].comparisons[basis].milestones}


def play(test_run, *, finish=None, values=None, outcome_on=None):
    """Complete each task on the due date that the engine gives it, or on its day in `finish`.

    A day in `finish` may be a function of the opening day.
    Returns the element, opening day, due date and last day of every task, sorted.
    """
    finish, seen = finish or {}, {}
    while not test_run.is_over:
        assert not test_run.incidents
        today, moves, tasks = day_of(test_run.now), [], [task for _answer, task in test_run.tasks]
        for task in tasks:
            due = day_of(task.due_at) if task.due_at else None
            seen.setdefault(task.id, [task.element_id, today, due, None])
            answer = TaskAnswer(element_id=task.element_id, values={"outcome": "approve", **(values or {})})
            day = finish.get(task.element_id) or due or today
            moves.append((max(test_run.now, noon(day(seen[task.id][1]) if callable(day) else day)), answer))
        for wait in test_run.blocking_events if not tasks and outcome_on else ():
            message = MessageMove(name=wait.name, key=test_run.instance.business_key, values=MESSAGES[wait.name])
            moves.append((noon(outcome_on), message))
        if upcoming := test_run.next_clock_move:
            moves.append((upcoming[0], None))
        moment, move = min(moves, key=lambda one: one[0])
        test_run.do(AdvanceClock(until=moment) if moment > test_run.now else move)
        for task in tasks:
            seen[task.id][-1] = day_of(test_run.now)
    return sorted(map(tuple, seen.values()))
