"""One answer for several rows of a table: it is put into them as if typed there, and then it is looked at."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from web.core.task_forms.bulk_entry.pasting import Filled
from web.core.task_forms.field_tree import Node, Tree
from web.core.task_forms.schema import Field, FieldType
from web.core.task_forms.values import Raw

TOGETHER: Final = "together"
"""Stands for the row id in the names of the inputs that hold the common answer."""
TICKED: Final = "ticked"
"""Part of the name under which a list gets the ids of the rows that are meant."""
PUT: Final = "put-together"
"""That of the button."""


def answer_several(tree: Tree, typed: Raw) -> tuple[Raw, dict[str, Filled]]:
    """Return what is typed once the common answer stands in its rows, and what became of it, by node of the list.

    It goes to the rows that are ticked, else to those without an answer; whichever button sent it, it is seen first.
    """
    now: dict[str, Sequence[str]] = dict(typed)
    told: dict[str, Filled] = {}
    for node in tree.walk():
        if node.row or not node.field.several:
            continue
        is_asked = bool(now.pop(f"{node.field.name}:{PUT}", ()))
        if is_asked or any(_says(entry, now) for entry in common_fields(node.field)):
            told[node.id] = _put(node, now)
    return now, told


def common_fields(parent: Field) -> list[Field]:
    """Return the inputs in which the common answer is given; a choice among them can be emptied again."""
    asked = (child.in_row(parent, TOGETHER) for child in parent.children if child.has_value)
    return [replace(entry, type=FieldType.SELECT) if entry.type is FieldType.RADIO else entry for entry in asked]


def _put(node: Node, now: dict[str, Sequence[str]]) -> Filled:
    parent = node.field
    given = [entry for entry in common_fields(parent) if _says(entry, now)]
    if not given:
        return Filled(_("Give the common answer first, then apply it to the rows."), (), is_done=False)
    rows = [row.row for row in node.children]
    ticked = [row for row in rows if row in now.get(f"{parent.name}:{TICKED}", ())]
    meant = ticked or [row for row in rows if not _says(given[0].in_row(parent, row), now)]
    if not meant:
        message = _("Every row has an answer already. Tick those that are to change, or empty the common answer.")
        return Filled(message, (), is_done=False)
    for entry in given:
        for row in meant:
            _copy(entry, entry.in_row(parent, row), now)
        for name in entry.names():
            now.pop(name, None)
    now.pop(f"{parent.name}:{TICKED}", None)
    message = ngettext(
        "The answer now appears in %(num)d row. It is a draft until you send it.",
        "The answer now appears in %(num)d rows. It is a draft until you send it.",
        len(meant),
    )
    return Filled(message, ())


def _copy(common: Field, own: Field, now: dict[str, Sequence[str]]) -> None:
    """Let a choice give way; what was written in a row stays, and the common text comes below it."""
    if own.type is FieldType.TEXTAREA and _says(own, now):
        written, more = now[own.name][0].strip(), now[common.name][0].strip()
        now[own.name] = [written if more in written else f"{written}\n{more}"]
        return
    for source, target in zip(common.names(), own.names(), strict=True):
        now[target] = now.get(source, ())


def _says(entry: Field, typed: Raw) -> bool:
    return any("".join(typed.get(name, ())[:1]).strip() for name in entry.names())
