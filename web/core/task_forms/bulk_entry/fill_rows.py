"""Copies one common answer into several rows of a table, which the user then reviews."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.task_forms.bulk_entry.pasting import Filled
from saanphaen.web.core.task_forms.field_tree import FieldNode, Tree
from saanphaen.web.core.task_forms.schema import Field, FieldType
from saanphaen.web.core.task_forms.values import RawInputs

COMMON_ROW_ID: Final = "together"
"""The row ID used in the names of the inputs that hold the common answer."""
TICKED: Final = "ticked"
"""The input name suffix for the IDs of the selected rows."""
APPLY_BUTTON: Final = "put-together"
"""The input name suffix of the button that applies the common answer."""


def apply_common_answers(tree: Tree, typed: RawInputs) -> tuple[RawInputs, dict[str, Filled]]:
    """Return the inputs with the common answer applied, and the result for each list by node ID.

    The answer goes to the ticked rows, or else to the unanswered rows. Whichever button was pressed, the user sees the
    result before it is submitted.
    """
    inputs: dict[str, Sequence[str]] = dict(typed)
    results: dict[str, Filled] = {}
    for node in tree.walk():
        if node.row or not node.field.several:
            continue
        button_pressed = bool(inputs.pop(f"{node.field.name}:{APPLY_BUTTON}", ()))
        if button_pressed or any(_has_answer(form_field, inputs) for form_field in common_fields(node.field)):
            results[node.id] = _apply_common_answer(node, inputs)
    return inputs, results


def common_fields(parent: Field) -> list[Field]:
    """Return the fields of the common answer. Radio buttons become select boxes so that they can be cleared."""
    input_fields = (child.in_row(parent, COMMON_ROW_ID) for child in parent.children if child.has_value)
    return [
        replace(form_field, type=FieldType.SELECT) if form_field.type is FieldType.RADIO else form_field
        for form_field in input_fields
    ]


def _apply_common_answer(node: FieldNode, inputs: dict[str, Sequence[str]]) -> Filled:
    parent = node.field
    answered_fields = [form_field for form_field in common_fields(parent) if _has_answer(form_field, inputs)]
    if not answered_fields:
        return Filled(_("Give the common answer first, then apply it to the rows."), (), is_done=False)
    rows = [row.row for row in node.children]
    ticked = [row for row in rows if row in inputs.get(f"{parent.name}:{TICKED}", ())]
    target_rows = ticked or [row for row in rows if not _has_answer(answered_fields[0].in_row(parent, row), inputs)]
    if not target_rows:
        message = _("Every row has an answer already. Tick those that are to change, or empty the common answer.")
        return Filled(message, (), is_done=False)
    for form_field in answered_fields:
        for row in target_rows:
            _copy_answer(form_field, form_field.in_row(parent, row), inputs)
        for name in form_field.names():
            inputs.pop(name, None)
    inputs.pop(f"{parent.name}:{TICKED}", None)
    message = ngettext(
        "The answer now appears in %(num)d row. It is a draft until you send it.",
        "The answer now appears in %(num)d rows. It is a draft until you send it.",
        len(target_rows),
    )
    return Filled(message, ())


def _copy_answer(common_field: Field, row_field: Field, inputs: dict[str, Sequence[str]]) -> None:
    """Copy the common answer into a row. A long text is appended to the existing text; other values replace it."""
    if row_field.type is FieldType.TEXTAREA and _has_answer(row_field, inputs):
        existing_text = inputs[row_field.name][0].strip()
        common_text = inputs[common_field.name][0].strip()
        inputs[row_field.name] = [existing_text if common_text in existing_text else f"{existing_text}\n{common_text}"]
        return
    for source, target in zip(common_field.names(), row_field.names(), strict=True):
        inputs[target] = inputs.get(source, ())


def _has_answer(form_field: Field, typed: RawInputs) -> bool:
    return any("".join(typed.get(name, ())[:1]).strip() for name in form_field.names())
