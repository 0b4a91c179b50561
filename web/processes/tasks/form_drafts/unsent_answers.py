"""Compares an ended task's recorded answers with unsubmitted input, which only its author sees."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import compress
from typing import Final

from flask_babel import gettext as _

from engine import Task, TaskState, UnitOfWork
from web.core.composition import Reading, directory
from web.core.task_forms import BoundForm, TaskForm, told
from web.core.task_forms.descriptions import told_by_row
from web.processes.tasks.form_drafts.rows import name_rows
from web.processes.tasks.form_drafts.store import Draft, Typed, find_draft, save_draft
from workflows.core.thai import canonical
from workflows.plans.access.masked_variables import masked_history

FINISHED_STEPS: Final = 1_000  # The completed steps of an instance that are searched for a task's answers.
UNSENT: Final[Typed] = {"unsent": ["1"]}
"""Marks a draft saved after its task ended. An unmarked draft of a completed task was submitted."""
Lines = list[tuple[str, str]]


def given_in(read: Reading, task: Task) -> Mapping[str, object] | None:
    """Return the values that a task was completed with. Later steps may have changed them since."""
    if task.state is not TaskState.COMPLETED:
        return None
    finished = read.history.latest(task.instance_id, limit=FINISHED_STEPS, kinds=("task_completed",))
    submitted = next(
        (entry.details.get("variables") for entry in finished if entry.details.get("task") == task.id), None
    )
    return submitted if isinstance(submitted, Mapping) else None


def is_unsent(task: Task, draft: Draft) -> bool:
    """Return whether a task ended without this draft being submitted."""
    return task.state is TaskState.CANCELLED or (task.ended_at is not None and UNSENT.keys() <= draft.typed.keys())


def keep_unsent(uow: UnitOfWork, task: Task, typed: Typed, version: int) -> bool:
    """Save input that the task did not accept, unless that would replace a colleague's draft.

    Return whether the input was saved.
    """
    person_id = uow.actor.id
    if task.ended_at is None:
        if task.assignee not in {None, person_id}:
            return False
    else:
        stored_draft = find_draft(uow.session, task.id)
        if stored_draft is not None and person_id != stored_draft.person_id == task.completed_by:
            return False  # the colleague gets this draft back on reopening the task
        typed = {**typed, **UNSENT}
    save_draft(uow.session, task.id, typed, person_id=person_id, version=version, force=True, now=uow.now)
    return True


def not_recorded(read: Reading, task: Task, form: TaskForm, draft: Draft) -> Lines:
    """Return the draft answers of an ended task, except those that it was completed with."""
    answers, unsent = _answers_and_typed(read, task, form, draft.typed)
    recorded = {(label, _comparable(task, text)) for label, text in answers}
    is_new = [(label, _comparable(task, text)) not in recorded for label, text in told(unsent)]
    name_rows(unsent, draft.rows)
    return list(compress(told_by_row(unsent), is_new))


def went_with_it(read: Reading, task: Task, form: TaskForm, typed: Typed) -> bool:
    """Return whether a task was completed with all this input. An autosave can arrive after its form."""
    answers, unsent = _answers_and_typed(read, task, form, typed)
    recorded = {_comparable(task, text) for _label, text in answers}
    return all(_comparable(task, text) in recorded for _label, text in told(unsent))


def _comparable(task: Task, text: str) -> str:
    """Return a text in a form that can be compared with the history, in which opinions are masked."""
    return canonical(masked_history(task.process_id, {"text": text})["text"])


def _answers_and_typed(read: Reading, task: Task, form: TaskForm, inputs: Typed) -> tuple[Lines, BoundForm]:
    """Return a task's recorded answers as labels and texts, and its form filled in with `inputs`."""
    submitted = given_in(read, task)
    variables = {**task.variables, **(submitted or {})}
    return told(form.answered(variables)) if submitted else [], form.answered(variables, inputs)


def told_end(read: Reading, task: Task, person_id: str) -> str:
    """Explain how a task ended while the user was typing."""
    if task.completed_by is None:
        return str(_("This task was closed before you sent it."))
    if task.completed_by == person_id:
        return str(_("You have already completed this task in another window."))
    name = directory().names_of(read.session, [task.completed_by]).get(task.completed_by, "")
    return str(_("%(name)s has already completed this task.", name=name))
