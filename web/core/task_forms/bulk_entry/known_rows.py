"""Looks up pasted names in the existing rows of a form, allowing for abbreviated office names."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.bulk_entry.headings import field_for_heading
from saanphaen.web.core.task_forms.field_tree import FieldNode
from saanphaen.web.core.task_forms.schema import Field, FieldType
from saanphaen.web.core.task_forms.values import RawInputs
from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.pasted.rows import find_row_by_partial_name

NAME_SEPARATOR: Final = " · "
"""Separates cells that were combined into one field, such as a person and their office."""
CHOICES: Final = frozenset({FieldType.RADIO, FieldType.SELECT})
_PROVINCE: Final = "จังหวัด"
_SPACES_AND_DOTS: Final = re.compile(r"[\s.]+")


@dataclass(frozen=True, slots=True)
class KnownValues:
    """The values of a field that another list of the same form displays, by the names of that list's rows."""

    field: Field
    name_field: Field  # Holds the name to look up.
    list_label: str  # The label of the other list.
    # The normalised name parts and the value of each row.
    rows: Sequence[tuple[Sequence[str], str]]

    def value_for(self, name: str) -> str:
        """Return the value for a name, or "" if no row matches or the matching rows disagree."""
        pasted_parts = normalize_name_parts(name)
        values = {
            value
            for parts, value in self.rows
            if any(_matches_name(pasted_part, part) for pasted_part in pasted_parts for part in parts)
        }
        if not values:
            row_names = [" ".join(parts) for parts, _value in self.rows]
            row = find_row_by_partial_name(pasted_parts, row_names)
            if row is not None:
                return self.rows[row][1]
        return values.pop() if len(values) == 1 else ""


class NameIndex:
    """Detects duplicate names in a table whose rows hold only a name and choices, such as the invitees."""

    def __init__(self, parent: Field, rows: Sequence[str], typed: RawInputs) -> None:
        non_choice_fields = [child for child in parent.children if child.has_value and child.type not in CHOICES]
        self._field = (
            non_choice_fields[0] if [child.type for child in non_choice_fields] == [FieldType.TEXTFIELD] else None
        )
        self._rows: dict[tuple[str, ...], int] = {}
        if self._field is not None:
            for number, row in enumerate(rows, 1):
                name = "".join(typed.get(self._field.in_row(parent, row).name, ()))
                self._rows.setdefault(tuple(normalize_name_parts(name)), number)

    def describe_duplicate(self, cells: Sequence[str], columns: Sequence[Field | None]) -> str | None:
        """Return a message naming the row that already has the line's name, or None if the name is new."""
        name = self._name(cells, columns)
        number = self._rows.get(parts) if (parts := tuple(normalize_name_parts(name))) else None
        if number is None:
            return None
        return str(
            _("“%(name)s” appears in row %(number)s already, and was not added again.", name=name, number=number)
        )

    def add(self, cells: Sequence[str], columns: Sequence[Field | None], number: int) -> list[str]:
        """Add a new row to the index, and return a warning if its office already has a row."""
        name = self._name(cells, columns)
        parts = normalize_name_parts(name)
        similar_rows = [self._rows[part,] for part in parts if (part,) in self._rows]
        self._rows[tuple(parts)] = number
        placeholders = {"name": name, "number": number}
        return [
            str(
                _("Row %(number)s: “%(name)s” may repeat row %(other)s. Remove one if so.", other=other, **placeholders)
            )
            for other in similar_rows[:1]
        ]

    def _name(self, cells: Sequence[str], columns: Sequence[Field | None]) -> str:
        name_cells = (cell for cell, column in zip(cells, columns, strict=False) if column and column == self._field)
        return next(name_cells, "")


def unabbreviated_name(name: str) -> str:
    """Return a name without abbreviations."""
    return expand_abbreviations(canonical(name))


def normalize_name_parts(name: str) -> list[str]:
    """Split a name into person and office, normalised so that different spellings compare equal."""
    return [
        normalized
        for part in name.split(NAME_SEPARATOR)
        if (normalized := _SPACES_AND_DOTS.sub("", unabbreviated_name(part)).lower())
    ]


def find_known_values(input_fields: Sequence[Field], lists: Sequence[FieldNode]) -> list[KnownValues]:
    """Return the values that other fixed-row lists display for a table's fields, matching fields by label."""
    known_values = []
    for other_list in lists:
        display_fields = [child for child in other_list.field.children if child.shown]
        if not other_list.field.fixed_rows or not display_fields:
            continue
        # The last display-only field of a row is its name, and `row.base` holds the displayed values.
        *detail_fields, other_name_field = display_fields
        name_field = field_for_heading(other_name_field.untranslated.label, input_fields)
        for detail_field in detail_fields:
            form_field = next(
                (
                    candidate
                    for candidate in input_fields
                    if candidate.untranslated.label == detail_field.untranslated.label
                ),
                None,
            )
            if form_field is not None and name_field is not None and name_field is not form_field:
                bases = (row.base for row in other_list.children)
                rows = [
                    (
                        normalize_name_parts(str(base.get(other_name_field.key) or "")),
                        str(without_exponent(base.get(detail_field.key) or "")),
                    )
                    for base in bases
                ]
                known_values.append(KnownValues(form_field, name_field, other_list.field.label, rows))
    return known_values


def _matches_name(pasted_name: str, name: str) -> bool:
    """Return whether a pasted name equals a name, or only omits its province as the abbreviation สสจ. does."""
    return pasted_name == name or (
        pasted_name != _PROVINCE and pasted_name.endswith(_PROVINCE) and name.startswith(pasted_name)
    )
