"""The error messages for missing answers and overlong lists."""

from __future__ import annotations

from flask_babel import gettext as _

from web.core.task_forms.field_tree import MAX_ROWS
from web.core.task_forms.schema import Field, FieldType


def too_many_rows(entry: Field, count: int) -> str:
    """Return the error for a list that exceeds the limit."""
    facts = {"label": entry.label, "count": f"{count:,}", "limit": f"{MAX_ROWS:,}"}
    return str(_("“%(label)s” has %(count)s rows, but the limit is %(limit)s. Remove or combine some.", **facts))


def missing_message(entry: Field) -> str:
    """Return the error for a required field that is empty."""
    if entry.outcome:
        return str(_("Choose a decision."))
    if entry.is_declaration:
        return str(_("Answer yes or no: “%(label)s”.", label=entry.label))
    if entry.type is FieldType.CHECKBOX:
        return str(_("Tick “%(label)s” to continue.", label=entry.label))
    if entry.type in {FieldType.RADIO, FieldType.SELECT, FieldType.CHECKLIST, FieldType.REFERENCE, FieldType.SEARCH}:
        return str(_("Choose %(label)s.", label=entry.label))
    return str(_("Enter %(label)s.", label=entry.label))
