"""One outcome for all rows that have none yet: it is put into them as if chosen there, and then it is looked at."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _

from web.core.task_forms.bulk_entry.pasting import Filled, OptionsOf
from web.core.task_forms.decisions import DECISION, OBSERVATIONS, decides_many
from web.core.task_forms.field_tree import Node, Tree
from web.core.task_forms.values import Raw
from workflows.plans.states import ASKS_FOR

OUTCOME: Final = "all"
"""Part of the name under which a list gets the outcome for all."""
REMARKS: Final = "all-observations"
SET: Final = "set-all"
"""That of the button which puts it into the rows."""
REPLACE: Final = "replace"
"""The value of the button which says that it replaces what is chosen there."""


def set_for_all(tree: Tree, typed: Raw, options: OptionsOf) -> tuple[Raw, dict[str, Filled]]:
    """Return what is typed once the outcome for all stands in its rows, and what became of it, by node of the list.

    Whichever button sent it, such an outcome is never recorded unseen. Rows that have an outcome keep theirs, unless
    the button was pressed which says that it replaces them.
    """
    now: dict[str, Sequence[str]] = dict(typed)
    told: dict[str, Filled] = {}
    for node in tree.walk():
        if node.row or not decides_many(node.field):
            continue
        name = node.field.name
        pressed = now.pop(f"{name}:{SET}", ())
        if pressed or _text(now, f"{name}:{OUTCOME}") or _text(now, f"{name}:{REMARKS}"):
            told[node.id] = _set(node, now, options, replaces=REPLACE in pressed)
    return now, told


def _set(node: Node, now: dict[str, Sequence[str]], options: OptionsOf, *, replaces: bool) -> Filled:
    name = node.field.name
    code, remarks = _text(now, f"{name}:{OUTCOME}"), _text(now, f"{name}:{REMARKS}")
    offered = options(next(child for child in node.field.children if child.key == DECISION))
    chosen = next((option for option in offered if option.code == code), None)
    if chosen is None or ASKS_FOR.get(code) == "comment":  # what needs a reason is decided plan by plan
        return Filled(_("Choose the outcome for all first, then apply it to the rows."), (), is_done=False)
    rows = [{child.field.key: child.field.name for child in row.children} for row in node.children]
    free = [row for row in rows if replaces or not _text(now, row[DECISION])]
    for row in free:
        now[row[DECISION]] = [code]
        if remarks and OBSERVATIONS in row and remarks not in _text(now, row[OBSERVATIONS]):
            now[row[OBSERVATIONS]] = ["\n".join(filter(None, [_text(now, row[OBSERVATIONS]), remarks]))]
    if not free:
        message = _("Every plan has an outcome already; nothing was changed. Empty “One outcome for all” to continue.")
        return Filled(message, (), is_done=False)
    del now[f"{name}:{OUTCOME}"]
    now.pop(f"{name}:{REMARKS}", None)
    message = _(
        "“%(outcome)s” has been applied to %(count)s of %(all)s plans. Nothing is recorded until you review and "
        "submit.",
        outcome=chosen.label, count=len(free), all=len(rows),
    )  # fmt: skip
    return Filled(message, ())


def _text(typed: Raw, name: str) -> str:
    return "".join(typed.get(name, ())[:1]).strip()
