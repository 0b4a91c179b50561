"""The form of a task that waits for a committee's resolution, as its agenda item shows it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence

from flask import request
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.forms.confirm_questions import OpenQuestions, read_answers
from saanphaen.web.core.forms.page_forms import page_form
from saanphaen.web.core.record_forms import (
    Form,
    LongText,
)
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.core.task_forms.bound_form import Control
from saanphaen.web.core.task_forms.schema import FieldType
from saanphaen.web.core.task_forms.values import MAX_TEXTAREA
from saanphaen.web.core.text.years import reader_year
from saanphaen.web.processes.tasks.form_loading import read_form
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.committees.pending_items import PendingItem
from saanphaen.workflows.participation.committees.resolutions import supplied_answers


class WordingForm(Form):
    """The resolution of an item whose task has no form."""

    name_prefix = "v:"

    comment = LongText(_l("Wording of the resolution"), limit=MAX_TEXTAREA, required=False, folded=True)


class ResolutionForm:
    """The waiting task's own form, without the fields that the meeting fills in."""

    def __init__(self, read: Reading, meeting: Meeting, pending_item: PendingItem) -> None:
        task = read.tasks.get(pending_item.task.id) if pending_item.task and pending_item.fields else None
        self._form = (task and read_form(read, task)) or page_form(read, WordingForm().schema)
        self._variables = composition().panels.variables(read, task) if task else {}
        self._supplied = supplied_answers(meeting)
        self.bound: BoundForm = self._form.open(self._form.without_decision(self._variables))

    def submit(self) -> dict[str, object] | None:
        """Return the valid answers, or None after marking the errors. Unusual answers need a confirmation."""
        form_data = request.form.to_dict(flat=False)
        for key, value in self._supplied.items():
            if isinstance(value, dt.date):
                parts = {"day": value.day, "month": value.month, "year": reader_year(value.year)}
                form_data |= {f"v:{key}:{part}": [str(number)] for part, number in parts.items()}
            elif key != "meeting_time":
                form_data[f"v:{key}"] = [str(value)]
        self.bound, questions = read_answers(self._form, self._variables, form_data)
        if questions.are_open:
            raise OpenQuestions(self.bound, questions)
        return None if self.bound.errors else {"outcome": request.form.get("v:outcome"), **self.bound.values}

    def keep_entries(self) -> bool:
        """Show the submitted entries again without checking them, and return whether the user typed any."""
        shown = [control.value() for control in self.controls()]
        self.bound = self._form.open(self._form.without_decision(self._variables), request.form.to_dict(flat=False))
        return any(control.value() not in {"", before} for control, before in zip(self.controls(), shown, strict=False))

    def controls(self, within: Sequence[Control] | None = None) -> Iterator[Control]:
        """Yield the controls that the secretary fills in."""
        for control in self.bound.controls if within is None else within:
            if control.field.type == FieldType.GROUP:
                yield from self.controls(control.children)
            elif control.field.key not in {*self._supplied, "outcome"}:
                yield control
