"""Asks about a row of a list whose text stands in a row above it, or is on record already."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from flask_babel import gettext as _

from web.core.task_forms.checks import Doubt, doubt
from web.core.task_forms.field_tree import Tree
from workflows.core.form_values import rows, text
from workflows.core.thai import canonical

ON_RECORD: Final = "texts_on_record"
"""The variable by which a room has repetitions asked about in any version of a form; see `on_record`."""


def on_record(path: str, key: str, said: Mapping[str, str]) -> dict[str, object]:
    """Return that a field of a list should not repeat itself, nor these texts, each given with who has sent it."""
    return {"path": path, "key": key, "said": [{"text": words, "by": by} for words, by in said.items()]}


def said_twice(tree: Tree, answers: Mapping[str, object], scope: Mapping[str, object]) -> Iterator[tuple[str, Doubt]]:
    """Yield a question for each text that was there before, whatever its digits and spaces, by node."""
    for known in rows(scope.get(ON_RECORD)):
        sent = {_plain(text(one, "text")): text(one, "by") for one in rows(known.get("said"))}
        above: dict[str, int] = {}
        listed = (node for node in tree.walk() if node.row and node.field.key == known.get("path"))
        for number, row in enumerate(listed, 1):
            cell = next((child for child in row.children if child.field.key == known.get("key")), None)
            if cell is None or not (words := _plain(str(answers.get(cell.id) or ""))):
                continue
            if words in sent:
                told = _("%(name)s has sent the same online. Remove this row, or it counts twice.", name=sent[words])
            elif (first := above.setdefault(words, number)) != number:
                told = _("Row %(number)s says the same. Remove one, unless it was said twice.", number=first)
            else:
                continue
            yield cell.id, doubt(cell.id, words, told, refuses=False)


def _plain(words: str) -> str:
    return "".join(canonical(words).casefold().split()).rstrip(".")
