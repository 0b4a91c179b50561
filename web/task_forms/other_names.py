"""Pasted names that are no row of a table with fixed rows go into the table that it names as `others`."""

from __future__ import annotations

from flask_babel import gettext as _

from web.task_forms.known_rows import CHOICES, JOINT
from web.task_forms.paste_report import Put, Typed, Written
from web.task_forms.schema import Field, FieldType
from web.task_forms.table_pasting import add_rows
from web.task_forms.tree import Node, Tree
from workflows.lists.pasted import Line


def others_of(entry: Field, tree: Tree) -> Node | None:
    """Return the table for other names: one of any number of rows, which begins with a line of text."""
    tables = (one for one in tree.walk() if one.field.table and not (one.row or one.field.fixed_rows))
    found = next((one for one in tables if one.field.key == entry.others), None)
    return found if found is not None and found.field.children[0].type is FieldType.TEXTFIELD else None


def put_others(others: Node, put: Put, now: Typed, written: Written) -> bool:
    """Take out of `put` the strangers that give the usual answer, such as "came"; tells whether any were.

    Who stayed away or sent somebody was asked to come: such a line means a row that was not found.
    """
    rows = ((line.number, _cells(line, others.field, written)) for line in put.came)
    taken = [Line(number, cells, cells) for number, cells in rows if cells[0]]
    if not taken:
        return False
    added = add_rows(others, taken, now, written, start=(0, 0), known=())
    placed = {line.number for line in taken} - {line.number for line in added.left}
    put.strangers = [line for line in put.strangers if line.number not in placed]
    facts = {"names": "”, “".join(line.cells[0] for line in taken if line.number in placed), "list": others.field.label}
    told = _(
        "Not found in this list, so added to “%(list)s”: “%(names)s”. Remove anyone who already has a row here.",
        **facts,
    )
    put.remarks[:0] = [told] if placed else []
    put.remarks += added.remarks
    return bool(placed)


def _cells(line: Line, table: Field, written: Written) -> list[str]:
    """Return a line as a row of the table: the name with its office, and its choices; no numbers."""
    cells = [cell for cell in line.cells if any(map(str.isalpha, cell))]
    chosen = [
        next((cell for cell in cells if entry.type in CHOICES and written(entry, cell)), "")
        for entry in table.children[1:]
    ]
    return [JOINT.join(dict.fromkeys(cell for cell in cells if cell not in chosen)), *chosen]
