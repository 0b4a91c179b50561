"""How a trial stands, in words: its tokens, the tasks that would appear, what would be sent, what was done so far."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

import engine
from engine import AdHocChoice, Awaited, Draft, Instance, Task
from web.core.composition import Reading, directory
from web.core.display.diagrams import Standing, Step, standing_of, steps_of
from web.core.display.due_date_explanations import rule_facts
from web.core.display.instance_labels import TROUBLES, element_names, stuck_elements, trouble_of
from web.core.task_forms import BoundForm
from web.core.text import labels
from web.core.text.escalation import audience_words, when_words
from web.core.text.formatting import weekday_date
from web.core.text.labels import PROCESS_MESSAGES, label
from web.processes.tasks.assignees import holders_of
from web.processes.test_runs.forms import day_form
from web.processes.text.expressions.instance_data import ToldData, told_data
from web.processes.text.expressions.known_values import KnownValues
from workflows.core.calendar import day_of
from workflows.deadlines.due_dates import sum_of_rule
from workflows.organization.roles import unit_of
from workflows.organization.structure.calendar_areas import areas_of
from workflows.simulation.test_runs.reminders import reminders
from workflows.simulation.test_runs.runner import Done, Hindrance, MoveRefused, Trial
from workflows.simulation.test_runs.script import Answer, Choice, LastDay, Message
from workflows.simulation.test_runs.storage import Kept

LONGEST_LIST: Final = 100
HINDRANCES: Final[dict[Hindrance, LazyString]] = {
    Hindrance.NO_TASK: _l("This task is no longer open."),
    Hindrance.NO_RECEIVER: _l("Nothing is waiting for this message any more."),
    Hindrance.PAST: _l("Time only moves forward: choose a later day, or go back a step."),
    Hindrance.TOO_FAR: _l("A test run can cover at most ten years."),
    Hindrance.TOO_MANY: _l("A test run has two hundred steps at most."),
    Hindrance.TOO_LONG: _l("This is taking too long. The process may be in a loop."),
    Hindrance.NO_CHOICE: _l("This step cannot be started any more."),
    Hindrance.OWN_ANSWER: _l("No example fits the next form: answer it yourself, then continue."),
    Hindrance.REFUSED: _l("The process cannot handle this."),
}


@dataclass(frozen=True, slots=True)
class TaskLine:
    """A task that would appear in somebody's list."""

    key: str
    task: Task
    holder: str
    working_days: int | None
    due: Mapping[str, object]
    """What due_sum.html shows: why it is due that day."""


@dataclass(frozen=True, slots=True)
class Told:
    """Something that would be sent."""

    at: dt.datetime
    text: str
    whom: str


@dataclass(frozen=True, slots=True)
class DoneLine:
    """A move that was done."""

    at: dt.datetime
    text: str
    outcome: str


@dataclass(frozen=True, slots=True)
class SystemLine:
    """A step at which the system has answered by itself."""

    element_id: str
    name: str
    data: ToldData
    is_chosen: bool  # by somebody, instead of the example


@dataclass(frozen=True, slots=True)
class TrialPage:
    """Everything that the page of a trial shows."""

    draft: Draft
    now: dt.datetime
    run: Instance | None
    is_over: bool
    is_changed: bool  # the draft, since the trial was begun
    standing: Standing
    steps: Sequence[Step]
    tasks: Sequence[TaskLine]
    choices: Sequence[AdHocChoice]  # what somebody may begin, and nobody has to
    system: Sequence[SystemLine]
    awaited: Sequence[Awaited]
    troubles: Sequence[tuple[str, str]]  # step, and what is wrong there
    next_moment: dt.datetime | None
    told: Sequence[Told]
    done: Sequence[DoneLine]
    lost: int  # moves that could not be done any more
    refused: str
    day: BoundForm


def trial_page(read: Reading, draft: Draft, kept: Kept, trial: Trial, *, day: BoundForm | None = None) -> TrialPage:
    """Return how a trial stands; `read` is of the installation."""
    run, incidents = trial.run, trial.incidents
    standing = Standing([], frozenset(), [], {})
    steps: Sequence[Step] = ()
    if run is not None:
        with trial.reading() as own:
            standing = standing_of(own, run.id, late=stuck_elements(incidents))
            steps = steps_of(own.deployments.xml(run.definition_id), run.process_id)
    names = {element: name for process in trial.processes for element, name in element_names(process).items()}
    asked = KnownValues(trial.processes, read.drafts.files(draft.id), all_asked=True).everywhere()
    waiting, following = trial.tasks, trial.next_move
    holders = holders_of(read, [task for _answer, task in waiting])
    return TrialPage(
        draft=draft,
        now=trial.now,
        run=run,
        is_over=trial.is_over,
        is_changed=read.drafts.is_edited_since(draft.id, kept.revision),
        standing=standing,
        steps=steps,
        tasks=[_task_line(read, trial, answer, task, holders[task.id]) for answer, task in waiting],
        choices=[choice for _run, choice in trial.choices],
        system=[
            SystemLine(element, names.get(element, element), told_data(values, asked), element in kept.script.answers)
            for element, values in trial.answered.items()
        ],
        awaited=trial.awaited,
        troubles=[(names.get(one.element_id or "", one.element_id or ""), trouble_of(one)) for one in incidents],
        next_moment=following[0] if following else None,
        told=told_in(read, trial)[-LONGEST_LIST:],
        done=[_done_line(done) for done in trial.done],
        lost=len(kept.script.moves) - len(trial.done),
        refused=why_not(trial.refused) if trial.refused else "",
        day=day or day_form(trial),
    )


def key_of(answer: Answer) -> str:
    """Return what names an open task in an address."""
    return f"{answer.place}:{answer.element_id}"


def read_key(text: str) -> Answer:
    """Return the answer for the task that an address names, still without what is said."""
    place, _sign, element = text.partition(":")
    return Answer(element_id=element, place=int(place) if place.isdecimal() and len(place) <= len("999") else 0)


def why_not(refused: MoveRefused) -> str:
    """Return in words why something cannot be done."""
    return str(TROUBLES.get(refused.code, HINDRANCES[refused.why]))


def told_in(read: Reading, trial: Trial) -> list[Told]:
    """Return what would have been sent up to now: reminders to people, and messages to other processes."""
    heard, found = trial.heard, []
    for task_id, task in heard.tasks.items():
        for one in reminders(read.session, task, min(trial.now, heard.ended.get(task_id, trial.now))):
            whom = ", ".join(audience_words(audience) for audience in one.tells)
            text = _("Reminder of “%(task)s”, %(when)s", task=one.task, when=when_words(one.days))
            found.append(Told(one.at, str(text), whom))
    for message in trial.sent:
        text = _("Message “%(name)s”", name=label(PROCESS_MESSAGES, message.name))
        found.append(Told(message.at, str(text), str(_("another process (%(key)s)", key=message.correlation_key))))
    return sorted(found, key=lambda told: told.at)


def _task_line(read: Reading, trial: Trial, answer: Answer, task: Task, holder: str) -> TaskLine:
    return TaskLine(
        key=key_of(answer),
        task=task,
        holder=holder,
        working_days=directory().day_counter(read.session, trial.now)(task.due_at),
        due=_due_facts(read, task, trial.heard.tasks[task.id]) if task.due_at else {},
    )


def _due_facts(read: Reading, task: Task, created: engine.events.TaskCreated) -> dict[str, object]:
    rule = created.due_date
    counted = sum_of_rule(read.session, rule, day_of(created.at), unit_of(created.candidate_groups), areas_of)
    # A date of a trial has no history and no page of its own.
    shown = {"state": "running", "due": task.due_at, "task_id": ""}
    return {**rule_facts(rule if isinstance(rule, str) else "", counted), "clock": shown, "moves": [], "names": {}}


def _done_line(done: Done) -> DoneLine:
    move = done.move
    if isinstance(move, Answer):
        outcome = labels.label(labels.OUTCOMES, move.outcome) if move.outcome else ""
        return DoneLine(done.at, str(_("“%(step)s” is done", step=done.step)), outcome)
    if isinstance(move, Message):
        return DoneLine(done.at, str(_("Message “%(name)s” has arrived", name=label(PROCESS_MESSAGES, move.name))), "")
    if isinstance(move, Choice) and not move.chosen:
        return DoneLine(done.at, str(_("“%(step)s” is done", step=done.step)), "")
    if isinstance(move, Choice):
        return DoneLine(done.at, str(_("“%(step)s” was started by choice", step=done.step)), "")
    if isinstance(move, LastDay):
        return DoneLine(done.at, str(_("Time advanced to the last day of “%(step)s”", step=done.step)), "")
    return DoneLine(done.at, str(_("Time advanced to %(day)s", day=weekday_date(move.until))), "")
