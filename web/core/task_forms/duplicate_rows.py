"""Warns about a list row whose text repeats an earlier row or an existing record."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.checks import AnswerIssue, create_issue
from saanphaen.web.core.task_forms.field_tree import Tree
from saanphaen.workflows.core.form_values import rows, text
from saanphaen.workflows.core.thai import comparison_key

ON_RECORD: Final = "texts_on_record"
"""The variable through which a package enables duplicate warnings in any version of a form.

See `duplicate_text_rule`.
"""


def duplicate_text_rule(path: str, key: str, senders_by_text: Mapping[str, str]) -> dict[str, object]:
    """Return a rule that the field `key` of the list `path` should not repeat itself or the recorded texts."""
    return {
        "path": path,
        "key": key,
        "said": [{"text": recorded_text, "by": sender} for recorded_text, sender in senders_by_text.items()],
    }


def find_duplicate_texts(
    tree: Tree, answers: Mapping[str, object], scope: Mapping[str, object]
) -> Iterator[tuple[str, AnswerIssue]]:
    """Yield the node ID and a warning for each repeated text, ignoring spacing and the script of digits."""
    for rule in rows(scope.get(ON_RECORD)):
        senders_by_text = {_normalize(text(record, "text")): text(record, "by") for record in rows(rule.get("said"))}
        first_row_by_text: dict[str, int] = {}
        list_rows = (node for node in tree.walk() if node.row and node.field.key == rule.get("path"))
        for number, row in enumerate(list_rows, 1):
            cell = next((child for child in row.children if child.field.key == rule.get("key")), None)
            if cell is None or not (answer := _normalize(str(answers.get(cell.id) or ""))):
                continue
            if answer in senders_by_text:
                message = _(
                    "%(name)s has sent the same online. Remove this row, or it counts twice.",
                    name=senders_by_text[answer],
                )
            elif (first := first_row_by_text.setdefault(answer, number)) != number:
                message = _("Row %(number)s says the same. Remove one, unless it was said twice.", number=first)
            else:
                continue
            yield cell.id, create_issue(cell.id, answer, message, refuses=False)


def _normalize(answer: str) -> str:
    return comparison_key(answer).rstrip(".")
