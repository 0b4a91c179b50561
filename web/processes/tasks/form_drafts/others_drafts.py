"""Keeps another person's draft out of a decision form.

The page offers that draft with its author's name, and the user must adopt it explicitly.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from engine import Task
from web.core.composition import Reading, composition, directory
from web.core.task_forms import TaskForm
from web.core.task_forms.descriptions import told_by_row
from web.core.task_forms.schema import CHOSEN
from web.processes.tasks.form_drafts.store import Draft, Typed, find_draft
from workflows.plans.handover.shown_content import shown_by


@dataclass(frozen=True, slots=True)
class OthersDraft:
    """Another person's unsubmitted answers, as labels and texts."""

    whom: str
    at: dt.datetime
    lines: list[tuple[str, str]]


def is_anothers(read: Reading, task: Task, form: TaskForm | None, draft: Draft | None, person_id: str) -> bool:
    """Return whether a draft is another person's and belongs to a decision task.

    For other tasks, a user simply continues the colleague's draft.
    """
    if form is None or draft is None or draft.person_id == person_id:
        return False
    return form.schema.outcome is not None or bool(shown_by(read.session, task))


def offer_of(read: Reading, task: Task, form: TaskForm, draft: Draft) -> OthersDraft | None:
    """Describe another person's draft, or return None if it is empty."""
    answers = told_by_row(form.open(composition().panels.variables(read, task), _undecided(form, draft.typed)))
    author = directory().names_of(read.session, [draft.person_id]).get(draft.person_id, "–")
    return OthersDraft(author, draft.updated_at, answers) if answers else None


def taken_over(read: Reading, task: Task, form: TaskForm, person_id: str) -> Typed | None:
    """Return the answers of the offered draft, even if the user's own draft has replaced it since."""
    draft = find_draft(read.session, task.id)
    if draft is None:
        return None
    answers = draft.previous if draft.person_id == person_id else draft.typed
    return _undecided(form, answers) if answers else None


def _undecided(form: TaskForm, answers: Typed) -> Typed:
    """Remove the outcome that the other person chose from the answers."""
    outcome = form.schema.outcome
    outcome_inputs = {outcome.name, f"{outcome.name}:{CHOSEN}"} if outcome else set()
    return {name: texts for name, texts in answers.items() if name not in outcome_inputs}
