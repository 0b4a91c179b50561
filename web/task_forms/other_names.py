"""Pasted names that are no row of a table with fixed rows go into the table that it names as `others`."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _

from web.task_forms.known_rows import CHOICES, JOINT
from web.task_forms.schema import Field, FieldType
from web.task_forms.table_pasting import Put, Typed, Written, add_rows
from web.task_forms.tree import Node, Tree
from workflows.lists.pasted import Line


def others_of(entry: Field, tree: Tree) -> Node | None:
    """Return the table for other names: one of any number of rows, which begins with a line of text."""
    tables = (one for one in tree.walk() if one.field.table and not (one.row or one.field.fixed_rows))
    found = next((one for one in tables if one.field.key == entry.others), None)
    return found if found is not None and found.field.children[0].type is FieldType.TEXTFIELD else None


def put_others(node: Node, others: Node, put: Put, now: Typed, written: Written) -> bool:
    """Take out of `put` the strangers that give no answer or the first, such as "came"; tells whether any were.

    Who stayed away or sent somebody was asked to come: such a line means a row that was not found.
    """
    asked = next(child for child in node.field.children if child.has_value)
    usual = [{asked.name: [option.code]} for option in asked.options[:1]]
    taken = []
    for line in put.strangers:
        answers = [answer for cell in line.cells if cell and (answer := written(asked, cell))]
        cells = _cells(line, put.columns, asked, others.field, written)
        if cells[0] and all(answer in usual for answer in answers):
            taken.append(Line(line.number, cells, cells))
    if not taken:
        return False
    added = add_rows(others, taken, now, written, start=(0, 0), known=())
    placed = {line.number for line in taken} - {line.number for line in added.left}
    put.strangers = [line for line in put.strangers if line.number not in placed]
    facts = {"names": "”, “".join(line.cells[0] for line in taken if line.number in placed), "list": others.field.label}
    told = _("Not found in this list, and so in “%(list)s”: “%(names)s”. Take out whoever has a row here.", **facts)
    put.remarks[:0] = [told] if placed else []
    put.remarks += added.remarks
    return bool(placed)


def _cells(line: Line, columns: Sequence[Field | None], asked: Field, table: Field, written: Written) -> list[str]:
    """Return a line as a row of the table: the name with its office, and its choices; no numbers, no signature."""
    headed = [cell for cell, column in zip(line.cells, columns, strict=False) if column] if columns else line.cells
    cells = [cell for cell in headed if any(map(str.isalpha, cell)) and not written(asked, cell)]
    chosen = [
        next((cell for cell in cells if entry.type in CHOICES and written(entry, cell)), "")
        for entry in table.children[1:]
    ]
    return [JOINT.join(dict.fromkeys(cell for cell in cells if cell not in chosen)), *chosen]
