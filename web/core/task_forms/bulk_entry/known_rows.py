"""What the rows of a form know of whom a pasted line names, however an office is shortened."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from web.core.task_forms.bulk_entry.headings import field_headed
from web.core.task_forms.field_tree import Node
from web.core.task_forms.schema import Field, FieldType
from web.core.task_forms.values import Raw
from workflows.core.numbers import without_exponent
from workflows.core.thai import canonical
from workflows.imports.readers.pasted import row_holding
from workflows.organization.structure.abbreviations import in_full

JOINT: Final = " · "
"""Stands between cells that went into one field, as a person and their office."""
CHOICES: Final = frozenset({FieldType.RADIO, FieldType.SELECT})
_PROVINCE: Final = "จังหวัด"
_BETWEEN: Final = re.compile(r"[\s.]+")


@dataclass(frozen=True, slots=True)
class Known:
    """A field that another list of the form shows too, with its words there by the names of that list's rows."""

    field: Field
    by: Field  # names such a row
    told_in: str  # the label of that list
    rows: Sequence[tuple[Sequence[str], str]]

    def of(self, name: str) -> str:
        """Return what stands beside a name; nothing where no row has it, or those that have it differ."""
        said = parts_of(name)
        found = {words for parts, words in self.rows if any(_means(one, part) for one in said for part in parts)}
        if not found and (row := row_holding(said, [" ".join(parts) for parts, _words in self.rows])) is not None:
            return self.rows[row][1]
        return found.pop() if len(found) == 1 else ""


class Names:
    """Who stands in a table that holds nothing but a name and choices in each row, as that of those invited."""

    def __init__(self, parent: Field, rows: Sequence[str], typed: Raw) -> None:
        asked = [one for one in parent.children if one.has_value and one.type not in CHOICES]
        self._field = asked[0] if [one.type for one in asked] == [FieldType.TEXTFIELD] else None
        self._rows: dict[tuple[str, ...], int] = {}
        if self._field is not None:
            for number, row in enumerate(rows, 1):
                name = "".join(typed.get(self._field.in_row(parent, row).name, ()))
                self._rows.setdefault(tuple(parts_of(name)), number)

    def row_of(self, cells: Sequence[str], columns: Sequence[Field | None]) -> str | None:
        """Say in which row the name of a line stands already; None where it does in none."""
        name = self._name(cells, columns)
        number = self._rows.get(parts) if (parts := tuple(parts_of(name))) else None
        if number is None:
            return None
        return str(
            _("“%(name)s” appears in row %(number)s already, and was not added again.", name=name, number=number)
        )

    def add(self, cells: Sequence[str], columns: Sequence[Field | None], number: int) -> list[str]:
        """Remember a new row, and say where its office has one of its own."""
        name = self._name(cells, columns)
        parts = parts_of(name)
        others = [self._rows[part,] for part in parts if (part,) in self._rows]
        self._rows[tuple(parts)] = number
        facts = {"name": name, "number": number}
        return [
            str(_("Row %(number)s: “%(name)s” may repeat row %(other)s. Remove one if so.", other=other, **facts))
            for other in others[:1]
        ]

    def _name(self, cells: Sequence[str], columns: Sequence[Field | None]) -> str:
        named = (cell for cell, column in zip(cells, columns, strict=False) if column and column == self._field)
        return next(named, "")


def written_out(name: str) -> str:
    """Return a name without abbreviations."""
    return in_full(canonical(name))


def parts_of(name: str) -> list[str]:
    """Return the person and the office of a name, each as all ways to write it have it in common."""
    return [plain for part in name.split(JOINT) if (plain := _BETWEEN.sub("", written_out(part)).lower())]


def known_beside(asked: Sequence[Field], lists: Sequence[Node]) -> list[Known]:
    """Return the fields of a table that lists with rows of their own show under the same label, beside a name."""
    found = []
    for other in lists:
        shown = [child for child in other.field.children if child.shown]
        if not other.field.fixed_rows or not shown:
            continue
        *facts, naming = shown
        by = field_headed(naming.untranslated.label, asked)
        for fact in facts:
            entry = next((one for one in asked if one.untranslated.label == fact.untranslated.label), None)
            if entry is not None and by is not None and by is not entry:
                bases = (row.base for row in other.children)
                rows = [
                    (parts_of(str(base.get(naming.key) or "")), str(without_exponent(base.get(fact.key) or "")))
                    for base in bases
                ]
                found.append(Known(entry, by, other.field.label, rows))
    return found


def _means(said: str, name: str) -> bool:
    """Tell whether words are a name, or that name without its province: สสจ."""
    return said == name or (said != _PROVINCE and said.endswith(_PROVINCE) and name.startswith(said))
