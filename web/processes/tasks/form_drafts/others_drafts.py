"""Keeps another person's draft out of a decision form.

The page offers that draft with its author's name, and the user must adopt it explicitly.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from saanphaen.engine import Task, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.task_forms import TaskForm
from saanphaen.web.core.task_forms.descriptions import describe_with_row_numbers
from saanphaen.web.core.task_forms.schema import CHOSEN
from saanphaen.web.processes.tasks.form_drafts.renamed_answers import draft_in_current_version
from saanphaen.workflows.plans.process.completion import is_others_decision
from saanphaen.workflows.processes.tasks.drafts import Draft, DraftAnswers, find_draft, save_draft


@dataclass(frozen=True, slots=True)
class OthersDraft:
    """Another person's unsubmitted answers, as labels and texts."""

    author_name: str
    at: dt.datetime
    lines: list[tuple[str, str]]


def is_others_decision_draft(
    read: Reading, task: Task, form: TaskForm | None, draft: Draft | None, person_id: str
) -> bool:
    """Return whether a draft is another person's decision, which the form must not start with."""
    return form is not None and is_others_decision(read, task, draft, person_id, has_outcome=bool(form.schema.outcome))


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
    """Save the actor's answers. Another person's draft of a decision is replaced, and never merged."""
    person_id = uow.actor.id
    force = force or is_others_decision_draft(uow, task, form, find_draft(uow.session, task.id), person_id)
    return save_draft(
        uow.session, task.id, answers, person_id=person_id, version=version, force=force, now=uow.now, rows=rows
    )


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
