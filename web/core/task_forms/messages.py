"""The error messages for missing answers and overlong lists."""

from __future__ import annotations

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.field_tree import MAX_ROWS
from saanphaen.web.core.task_forms.schema import Field, FieldType

_QUESTION_WORDS = frozenset({"How", "What", "When", "Where", "Which", "Who", "Whom", "Whose", "Why"})


def too_many_rows(form_field: Field, count: int) -> str:
    """Return the error for a list that exceeds the limit."""
    placeholders = {"label": form_field.label, "count": f"{count:,}", "limit": f"{MAX_ROWS:,}"}
    return str(_("“%(label)s” has %(count)s rows, but the limit is %(limit)s. Remove or combine some.", **placeholders))


def missing_message(form_field: Field) -> str:
    """Return the error for a required field that is empty."""
    if form_field.outcome:
        return str(_("Choose a decision."))
    if form_field.is_upload:
        return str(_("Attach a file for “%(label)s”.", label=form_field.label))
    if form_field.is_declaration:
        return str(_("Answer yes or no: “%(label)s”.", label=form_field.label))
    if form_field.type is FieldType.CHECKBOX:
        return str(_("Tick “%(label)s” to continue.", label=form_field.label))
    return _request_by_label(form_field)


def _request_by_label(form_field: Field) -> str:
    if str(form_field.label).endswith(("?", "หรือไม่")):  # A Thai question ends in "or not".
        return str(_("Answer this question: %(label)s", label=form_field.label))
    if str(form_field.label).partition(" ")[0] in _QUESTION_WORDS:  # Such a label cannot follow "Choose" or "Enter".
        return str(_("Fill in “%(label)s”.", label=form_field.label))
    if form_field.type in {
        FieldType.RADIO,
        FieldType.SELECT,
        FieldType.CHECKLIST,
        FieldType.REFERENCE,
        FieldType.SEARCH,
    }:
        return str(_("Choose %(label)s.", label=form_field.label))
    return str(_("Enter %(label)s.", label=form_field.label))
