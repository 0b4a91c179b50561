"""Describes unsubmitted input, which only its author sees, and compares it with a task's recorded answers."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from itertools import compress

from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.task_forms import BoundForm, TaskForm, told
from saanphaen.web.core.task_forms.descriptions import describe_with_row_numbers
from saanphaen.web.processes.tasks.form_drafts.removed_answers import (
    describe_removed_answers,
    removed_inputs,
    without_inputs,
)
from saanphaen.web.processes.tasks.form_drafts.rows import restore_row_names
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.plans.access.masked_variables import masked_history
from saanphaen.workflows.processes.tasks.answers import submitted_variables
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers
from saanphaen.workflows.processes.tasks.drafts import Draft

LabelledTexts = list[tuple[str, str]]


def describe_unsent_answers(
    read: Reading, task: Task, form: TaskForm | None, outside_form: Sequence[Draft], in_form: Draft | None
) -> LabelledTexts:
    """Return the answers of a person's drafts that are neither recorded nor visible in their open form."""
    shown = _unrecorded_answers(read, task, form, in_form) if form and in_form and outside_form else []
    lines = [line for draft in outside_form for line in _unrecorded_answers(read, task, form, draft)] if form else []
    for draft in filter(None, (*outside_form, in_form)):
        lines += describe_removed_answers(read, task, form, draft)
    return _without_repeats(lines, shown)


def _without_repeats(lines: LabelledTexts, shown: LabelledTexts) -> LabelledTexts:
    """List each answer once. Leave out those that are `shown`, and a text that a later save only continued."""
    texts: defaultdict[str, list[str]] = defaultdict(list)
    for label, text in (*lines, *shown):
        texts[label].append(text)
    repeated = set(shown)
    return [
        (label, text)
        for label, text in dict.fromkeys(lines)
        if (label, text) not in repeated and not any(other != text and other.startswith(text) for other in texts[label])
    ]


def _unrecorded_answers(read: Reading, task: Task, form: TaskForm, draft: Draft) -> LabelledTexts:
    """Return a draft's answers in the present form, except those that the task was completed with."""
    inputs = without_inputs(draft.typed, removed_inputs(form, draft.typed))
    answers, unsent = _recorded_answers_and_form(read, task, form, inputs)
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
