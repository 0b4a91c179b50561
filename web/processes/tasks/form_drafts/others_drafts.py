"""A decision never begins with what another person has typed: that is offered by name, and taken over by an act."""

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
    """What somebody else has typed and not sent, as labels and texts."""

    whom: str
    at: dt.datetime
    lines: list[tuple[str, str]]


def is_anothers(read: Reading, task: Task, form: TaskForm | None, draft: Draft | None, person_id: str) -> bool:
    """Tell whether a draft is somebody else's, of a task that decides; other work goes on where it was left."""
    if form is None or draft is None or draft.person_id == person_id:
        return False
    return form.schema.outcome is not None or bool(shown_by(read.session, task))


def offer_of(read: Reading, task: Task, form: TaskForm, draft: Draft) -> OthersDraft | None:
    """Return such a draft in words; None where nothing stands in it."""
    lines = told_by_row(form.open(composition().panels.variables(read, task), _undecided(form, draft.typed)))
    whom = directory().names_of(read.session, [draft.person_id]).get(draft.person_id, "–")
    return OthersDraft(whom, draft.updated_at, lines) if lines else None


def taken_over(read: Reading, task: Task, form: TaskForm, person_id: str) -> Typed | None:
    """Return the answers of the draft that was offered, also where this person's own has been saved over it since."""
    draft = find_draft(read.session, task.id)
    if draft is None:
        return None
    typed = draft.previous if draft.person_id == person_id else draft.typed
    return _undecided(form, typed) if typed else None


def _undecided(form: TaskForm, typed: Typed) -> Typed:
    """Leave out which button the other has pressed."""
    outcome = form.schema.outcome
    pressed = {outcome.name, f"{outcome.name}:{CHOSEN}"} if outcome else set()
    return {name: texts for name, texts in typed.items() if name not in pressed}
