"""Reads and saves a person's draft for a task's form, and offers them a colleague's draft that is not in the form.

The page offers that draft with its author's name, and the user must adopt it explicitly.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace
from functools import partial

from saanphaen.engine import Task, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.task_forms import TaskForm
from saanphaen.web.core.task_forms.descriptions import describe_with_row_numbers
from saanphaen.web.core.task_forms.schema import CHOSEN
from saanphaen.web.processes.tasks.form_drafts.removed_answers import removed_inputs, with_row_lists, without_inputs
from saanphaen.web.processes.tasks.form_drafts.renamed_answers import draft_in_current_version
from saanphaen.web.processes.tasks.form_drafts.rows import inputs_of_removed_rows
from saanphaen.workflows.plans.process.completion import is_decision
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers
from saanphaen.workflows.processes.tasks.draft_sharing import PersonsDrafts, drafts_for, save_answers
from saanphaen.workflows.processes.tasks.drafts import Draft, keep_removed_answers


@dataclass(frozen=True, slots=True)
class OthersDraft:
    """Another person's unsubmitted answers, as labels and texts."""

    author_name: str
    at: dt.datetime
    lines: list[tuple[str, str]]


def read_drafts(read: Reading, task: Task, form: TaskForm | None, person_id: str) -> PersonsDrafts:
    """Return the drafts that concern a person, with the input names of the task's present form."""
    drafts = drafts_for(read, task, person_id).converted(partial(draft_in_current_version, read, task))
    if drafts.colleagues is None or form is None:
        return drafts
    return replace(drafts, is_decision=is_decision(read, task, has_outcome=bool(form.schema.outcome)))


def save_form_draft(
    uow: UnitOfWork,
    task: Task,
    form: TaskForm | None,
    answers: DraftAnswers,
    version: int,
    *,
    rows: DraftAnswers | None = None,
    force: bool = False,
) -> Draft:
    """Save the actor's answers. Their draft keeps the answers that a migration has removed from the form.

    The choice of a removed option is set aside once they choose another, and so are the answers in a removed row.
    """
    drafts = read_drafts(uow, task, form, uow.actor.id)
    before = drafts.in_form
    removed = removed_inputs(form, before.typed if before else {})
    saved = save_answers(uow, task, drafts, {**removed, **answers}, version, rows=rows, force=force)
    keep_removed_answers(uow, task.id, with_row_lists(without_inputs(removed, saved.typed), saved.typed))
    if form:
        keep_removed_answers(uow, task.id, inputs_of_removed_rows(form.schema, before, answers))
    return saved


def describe_others_draft(read: Reading, task: Task, form: TaskForm, draft: Draft) -> OthersDraft | None:
    """Describe another person's draft, or return None if it is empty."""
    answers = describe_with_row_numbers(
        form.open(composition().panels.variables(read, task), _without_outcome(form, draft.typed))
    )
    author = directory().names_of(read.session, [draft.person_id]).get(draft.person_id, "–")
    return OthersDraft(author, draft.updated_at, answers) if answers else None


def answers_to_adopt(read: Reading, task: Task, form: TaskForm, person_id: str) -> DraftAnswers | None:
    """Return the answers of the offered draft, even if the user has typed since."""
    draft = read_drafts(read, task, form, person_id).colleagues
    return _without_outcome(form, draft.typed) if draft and draft.typed else None


def _without_outcome(form: TaskForm, answers: DraftAnswers) -> DraftAnswers:
    """Remove the outcome that the other person chose from the answers."""
    outcome = form.schema.outcome
    outcome_inputs = {outcome.name, f"{outcome.name}:{CHOSEN}"} if outcome else set()
    return {name: texts for name, texts in answers.items() if name not in outcome_inputs}
