"""Compares an ended task's recorded answers with unsubmitted input, which only its author sees."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import compress
from typing import Final

from flask_babel import gettext as _

from engine import Task, TaskState, UnitOfWork
from web.core.composition import Reading, directory
from web.core.task_forms import BoundForm, TaskForm, told
from web.core.task_forms.descriptions import describe_with_row_numbers
from web.processes.tasks.form_drafts.rows import restore_row_names
from web.processes.tasks.form_drafts.store import Draft, DraftAnswers, find_draft, save_draft
from workflows.core.thai import canonical
from workflows.plans.access.masked_variables import masked_history

MAX_COMPLETIONS_READ: Final = 1_000  # The completed steps of an instance that are searched for a task's answers.
UNSENT: Final[DraftAnswers] = {"unsent": ["1"]}
"""Marks a draft saved after its task ended. An unmarked draft of a completed task was submitted."""
LabelledTexts = list[tuple[str, str]]


def submitted_variables(read: Reading, task: Task) -> Mapping[str, object] | None:
    """Return the values that a task was completed with. Later steps may have changed them since."""
    if task.state is not TaskState.COMPLETED:
        return None
    finished = read.history.latest(task.instance_id, limit=MAX_COMPLETIONS_READ, kinds=("task_completed",))
    submitted = next(
        (entry.details.get("variables") for entry in finished if entry.details.get("task") == task.id), None
    )
    return submitted if isinstance(submitted, Mapping) else None


def is_unsent(task: Task, draft: Draft) -> bool:
    """Return whether a task ended without this draft being submitted."""
    return task.state is TaskState.CANCELLED or (task.ended_at is not None and UNSENT.keys() <= draft.typed.keys())


def save_unsent_answers(uow: UnitOfWork, task: Task, inputs: DraftAnswers, version: int) -> bool:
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
        inputs = {**inputs, **UNSENT}
    save_draft(uow.session, task.id, inputs, person_id=person_id, version=version, force=True, now=uow.now)
    return True


def unrecorded_answers(read: Reading, task: Task, form: TaskForm, draft: Draft) -> LabelledTexts:
    """Return the draft answers of an ended task, except those that it was completed with."""
    answers, unsent = _recorded_answers_and_form(read, task, form, draft.typed)
    recorded = {(label, _comparable(task, text)) for label, text in answers}
    is_new = [(label, _comparable(task, text)) not in recorded for label, text in told(unsent)]
    restore_row_names(unsent, draft.rows)
    return list(compress(describe_with_row_numbers(unsent), is_new))


def was_submitted_with_task(read: Reading, task: Task, form: TaskForm, inputs: DraftAnswers) -> bool:
    """Return whether a task was completed with all this input. An autosave can arrive after its form."""
    answers, unsent = _recorded_answers_and_form(read, task, form, inputs)
    recorded = {_comparable(task, text) for _label, text in answers}
    return all(_comparable(task, text) in recorded for _label, text in told(unsent))


def _comparable(task: Task, text: str) -> str:
    """Return a text in a form that can be compared with the history, in which opinions are masked."""
    return canonical(masked_history(task.process_id, {"text": text})["text"])


def _recorded_answers_and_form(
    read: Reading, task: Task, form: TaskForm, inputs: DraftAnswers
) -> tuple[LabelledTexts, BoundForm]:
    """Return a task's recorded answers as labels and texts, and its form filled in with `inputs`."""
    submitted = submitted_variables(read, task)
    variables = {**task.variables, **(submitted or {})}
    return told(form.answered(variables)) if submitted else [], form.answered(variables, inputs)


def describe_task_end(read: Reading, task: Task, person_id: str) -> str:
    """Explain how a task ended while the user was typing."""
    if task.completed_by is None:
        return str(_("This task was closed before you sent it."))
    if task.completed_by == person_id:
        return str(_("You have already completed this task in another window."))
    name = directory().names_of(read.session, [task.completed_by]).get(task.completed_by, "")
    return str(_("%(name)s has already completed this task.", name=name))
