"""The button that gives every unanswered row of a list the same choice, such as "Mark all present"."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.task_forms.bulk_entry.pasting import Filled
from saanphaen.web.core.task_forms.field_tree import Tree
from saanphaen.web.core.task_forms.values import RawInputs


def mark_all(tree: Tree, typed: RawInputs) -> tuple[RawInputs, dict[str, Filled]]:
    """Return the input with the choice in every unanswered row, and a message for each list whose button was pressed.

    A message makes the form appear again, so the button never completes the task.
    """
    updated: dict[str, Sequence[str]] = dict(typed)
    messages: dict[str, Filled] = {}
    for node in tree.walk():
        columns = () if node.row else updated.pop(f"{node.field.name}:mark-all", ())
        if not columns:
            continue
        cells = (cell.field for row in node.children for cell in row.children if cell.field.key in columns)
        marked = {
            form_field.name: [form_field.mark_all.code]
            for form_field in cells
            if form_field.mark_all and not any(typed.get(form_field.name, ()))
        }
        updated |= marked
        message = ngettext(
            "%(num)d unanswered row was marked. Correct any exceptions before you submit.",
            "%(num)d unanswered rows were marked. Correct any exceptions before you submit.",
            len(marked),
        )
        messages[node.id] = Filled(message if marked else _("Every row already has an answer."), ())
    return updated, messages
