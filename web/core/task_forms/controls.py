"""Builds the controls and the error summary with which a page shows a parsed form."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from saanphaen.web.core.task_forms.bound_form import BoundForm, Control, FormError
from saanphaen.web.core.task_forms.bulk_entry.pasting import Filled
from saanphaen.web.core.task_forms.checks import AnswerIssue
from saanphaen.web.core.task_forms.decisions import needed_for
from saanphaen.web.core.task_forms.field_tree import FieldNode
from saanphaen.web.core.task_forms.filled_texts import render_form_text
from saanphaen.web.core.task_forms.parsed_form import ParsedForm
from saanphaen.web.core.task_forms.record_search import Lookup
from saanphaen.web.core.task_forms.schema import Field, FieldType
from saanphaen.web.core.task_forms.values import RawInputs

TEMPLATE_ROW_ID = "__row__"  # Placeholder for the row ID in the template row that the browser copies.


@dataclass(frozen=True, slots=True)
class Feedback:
    """What a submission has to tell the user, by node ID."""

    messages: Mapping[str, str] = dataclasses.field(default_factory=dict)
    issues: Mapping[str, AnswerIssue] = dataclasses.field(default_factory=dict)
    bulk_entries: Mapping[str, Filled] = dataclasses.field(default_factory=dict)
    is_search: bool = False  # The user only pressed a search button.


def bind_for_display(parsed: ParsedForm) -> BoundForm:
    """Return the form without any messages."""
    return BoundForm(parsed.sources.schema, _build_controls(parsed, Feedback()))


def bind_submission(parsed: ParsedForm, feedback: Feedback) -> BoundForm:
    """Return the submitted form with the messages beside their controls and in the error summary."""
    bound = BoundForm(parsed.sources.schema, _build_controls(parsed, feedback), typed=parsed.inputs)
    if feedback.messages:
        bound.errors = tuple(_summarize_errors(bound, is_search=feedback.is_search))
    return bound


def _summarize_errors(bound: BoundForm, *, is_search: bool) -> Iterator[FormError]:
    for control, control_message in bound.labelled_errors():
        widget = control.widget
        widget_messages = widget.entries if widget else ()
        for html_id, message in widget_messages or [(control.first_input_id, control_message)]:
            yield FormError(
                html_id=html_id,
                message=message,
                searched=is_search,
                filled=control.filled is not None or bool(widget and widget.notice),
                asked=control.asked,
                confirmation_id=bound.confirmation_id,
                has_remarks=bool((control.filled and control.filled.left) or (widget and widget.remarks)),
            )


def _build_controls(parsed: ParsedForm, feedback: Feedback) -> tuple[Control, ...]:
    has_read_only_fields = any(node.field.is_read_only for node in parsed.tree.walk())
    initial_inputs = parsed.tree.initial_inputs() if has_read_only_fields else {}
    return tuple(_build_control(node, parsed, feedback, initial_inputs) for node in parsed.tree.nodes)


def _build_control(node: FieldNode, parsed: ParsedForm, feedback: Feedback, initial_inputs: RawInputs) -> Control:
    form_field = node.field
    row = parsed.tree.row_of(node)
    choices = (
        [cell.field for cell in row.children] if row is not None else filter(None, [parsed.sources.schema.outcome])
    )
    issue = feedback.issues.get(node.id)
    control = Control(
        form_field,
        options=parsed.options(form_field),
        shown=initial_inputs if form_field.is_read_only else parsed.inputs,
        hidden=node.id in parsed.hidden,
        error="" if node.row else feedback.messages.get(node.id, ""),
        row=node.row,
        base=node.base,
        needed_for=needed_for(form_field, choices, parsed.options),
        widget=parsed.widgets.get(node.id),
        filled=feedback.bulk_entries.get(node.id),
        asked=issue is not None and not issue.refuses,
        nearest=issue.nearest if issue else None,
        lookup=parsed.lookups.get(node.id) or _empty_lookup(form_field, parsed),
        children=tuple(_build_control(child, parsed, feedback, initial_inputs) for child in node.children),
    )
    _add_display_texts(control, parsed)
    if form_field.type is FieldType.LIST and not node.row and not form_field.fixed_rows:
        cells = tuple(FieldNode(child.in_row(form_field, TEMPLATE_ROW_ID)) for child in form_field.children)
        template_row = FieldNode(form_field, cells, row=TEMPLATE_ROW_ID)
        control.blank = _build_control(template_row, parsed, Feedback(), initial_inputs)
    return control


def _add_display_texts(control: Control, parsed: ParsedForm) -> None:
    """Give a text block, a display-only field or the display-only cells of a row their texts."""
    form_field = control.field
    if form_field.type is FieldType.TEXT:
        control.text = render_form_text(parsed.sources.evaluate, form_field.hint, parsed.variables)
    if form_field.shown and not form_field.scope:
        control.text = control.describe(parsed.tree.initial_value(form_field, parsed.variables))
    if control.row:
        for cell in control.children:
            if cell.field.shown:
                value = control.base.get(cell.field.key)
                cell.text = cell.describe(value)
                cell.source_text = cell.describe(value, source=True)


def _empty_lookup(form_field: Field, parsed: ParsedForm) -> Lookup | None:
    """Return the state of a search field without input, as in the template row that the browser copies."""
    records = parsed.sources.records.get(form_field.search) if form_field.type is FieldType.SEARCH else None
    return Lookup(records) if records else None
