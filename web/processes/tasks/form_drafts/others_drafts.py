"""Keeps another person's draft out of a decision form.

The page offers that draft with its author's name, and the user must adopt it explicitly.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from engine import Task
from web.core.composition import Reading, composition, directory
from web.core.task_forms import TaskForm
from web.core.task_forms.descriptions import describe_with_row_numbers
from web.core.task_forms.schema import CHOSEN
from web.processes.tasks.form_drafts.renamed_answers import draft_in_current_version
from web.processes.tasks.form_drafts.store import Draft, DraftAnswers, find_draft
from workflows.plans.handover.shown_content import editions_shown_by_task


@dataclass(frozen=True, slots=True)
class OthersDraft:
    """Another person's unsubmitted answers, as labels and texts."""

    author_name: str
    at: dt.datetime
    lines: list[tuple[str, str]]


def is_others_decision_draft(
    read: Reading, task: Task, form: TaskForm | None, draft: Draft | None, person_id: str
) -> bool:
    """Return whether a draft is another person's and belongs to a decision task.

    For other tasks, a user simply continues the colleague's draft.
    """
    if form is None or draft is None or draft.person_id == person_id:
        return False
    return form.schema.outcome is not None or bool(editions_shown_by_task(read.session, task))


def describe_others_draft(read: Reading, task: Task, form: TaskForm, draft: Draft) -> OthersDraft | None:
    """Describe another person's draft, or return None if it is empty."""
    answers = describe_with_row_numbers(
        form.open(composition().panels.variables(read, task), _without_outcome(form, draft.typed))
    )
    author = directory().names_of(read.session, [draft.person_id]).get(draft.person_id, "–")
    return OthersDraft(author, draft.updated_at, answers) if answers else None


def answers_to_adopt(read: Reading, task: Task, form: TaskForm, person_id: str) -> DraftAnswers | None:
    """Return the answers of the offered draft, even if the user's own draft has replaced it since."""
    draft = find_draft(read.session, task.id)
    if draft is None:
        return None
    answers = draft.previous if draft.person_id == person_id else draft_in_current_version(read, task, draft).typed
    return _without_outcome(form, answers) if answers else None


def _without_outcome(form: TaskForm, answers: DraftAnswers) -> DraftAnswers:
    """Remove the outcome that the other person chose from the answers."""
    outcome = form.schema.outcome
    outcome_inputs = {outcome.name, f"{outcome.name}:{CHOSEN}"} if outcome else set()
    return {name: texts for name, texts in answers.items() if name not in outcome_inputs}
