"""Summarises a filled form, and gives the inputs with which a page submits the answers that it does not let users edit.

An answer is a field, a whole list or a widget. A page with hidden inputs is an ordinary submission, so validation and
the merging of drafts treat it like the whole form.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.binding import TaskForm
from saanphaen.web.core.task_forms.bound_form import BoundForm, Control
from saanphaen.web.core.task_forms.descriptions import describe_with_unit
from saanphaen.web.core.task_forms.schema import FieldType


@dataclass(frozen=True, slots=True)
class SummaryLine:
    """One answer, or a text that the form only displays."""

    control: Control
    label: str
    texts: Sequence[str]  # One for each row of a list, and none if the answer is empty.
    headline: str  # It stands for the first of several texts.
    questions: Sequence[str]  # About an answer that is valid but unusual.
    error: str  # Why the answer, or the first of its cells, is invalid or missing.

    @property
    def is_wrong(self) -> bool:
        """Whether the form, or the page around it, does not accept the answer."""
        return bool(self.error) or (self.control.needed and not self.texts)

    @property
    def can_change(self) -> bool:
        """Whether the user can edit the answer."""
        field = self.control.field
        if field.type is FieldType.LIST:
            return not field.is_read_only and any(child.has_value for child in field.children)
        return field.has_value or self.control.widget is not None


def summarise(form: TaskForm, variables: Mapping[str, object], opened: BoundForm) -> list[SummaryLine]:
    """Describe and validate the visible answers of an opened form. Its outcome is still to be chosen."""
    inputs: dict[str, list[str]] = {}
    for name, text in hidden_inputs(opened):
        inputs.setdefault(name, []).append(text)
    checked = {control.field.index: control for control in answer_controls(form.submit(variables, inputs).controls)}
    visible = (control for control in answer_controls(opened.controls) if not control.hidden)
    return [_summary_line(control, checked[control.field.index]) for control in visible]


def answer_controls(controls: Iterable[Control]) -> Iterator[Control]:
    """Yield the controls of a form without its groups and its outcome."""
    for control in controls:
        if control.field.type is FieldType.GROUP:
            yield from answer_controls(control.children)
        elif not control.field.outcome:
            yield control


def first_error(answer: Control) -> str:
    """Return the first message about a submitted answer or its cells, except for questions."""
    return next((control.error for control in answer.walk() if control.error and not control.asked), "")


def hidden_inputs(form: BoundForm, editing: Control | None = None) -> list[tuple[str, str]]:
    """Return the names and texts that the whole form would submit, except those of the answer being edited."""
    answers = (answer for answer in answer_controls(form.controls) if answer is not editing)
    return [sent_input for answer in answers for sent_input in answer.sent_inputs()]


def _summary_line(control: Control, checked: Control) -> SummaryLine:
    field = control.field
    headline = ""
    if control.widget:
        texts = [f"{label}: {text}" for label, text in control.widget.widget.lines(control.widget)]
    elif field.type is FieldType.LIST:
        rows = [row for row in control.children if _describe_row(row)]
        texts = [_describe_row(row) for row in rows]
        headline = _name_of_row(rows[0]) if rows else ""
    elif text := _describe_cell(control):
        texts = [text]
    else:
        # An unticked box is an answer, unless it must be ticked.
        texts = [_("No")] if field.type is FieldType.CHECKBOX and field.has_value and not control.needed else []
    return SummaryLine(
        control,
        label=field.hint if field.widget else field.label or field.key,
        texts=texts,
        headline=headline or next(iter(texts), ""),
        questions=[cell.error for cell in checked.walk() if cell.asked],
        error=first_error(checked),
    )


def _describe_cell(control: Control) -> str:
    field = control.field
    if control.hidden or field.text_kind == "password":
        return ""
    if field.shown or field.type is FieldType.TEXT:
        return control.text
    text = describe_with_unit(control)
    if text and field.type is FieldType.CHECKBOX and field.scope:
        return field.label  # A bare "Yes" would say nothing in a row.
    return text


def _describe_row(row: Control) -> str:
    return " · ".join(filter(None, map(_describe_cell, row.children)))


def _name_of_row(row: Control) -> str:
    """Return the row's displayed name, or else the first short text that was typed into it."""
    typed = (_describe_cell(cell) for cell in row.children if cell.field.type is FieldType.TEXTFIELD)
    return row.row_name or next(filter(None, typed), "")
