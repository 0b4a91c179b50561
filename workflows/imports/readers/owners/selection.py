"""Groups the rows of a table by their owner, and decides which groups are taken.

Only exact names of the importing unit are taken unless the user chooses. Spaces, tone marks, a prefix such as จังหวัด
and the English name make no difference. A name that only contains or resembles the unit's name is not exact.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from saanphaen.workflows.core.places.province_table import province_rows
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.budget_names import folded, unit_name, units_named, units_named_exactly
from saanphaen.workflows.imports.readers.cells.ditto import is_ditto
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, choice_key, get_chosen_value
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import OwnerGroup, OwnerMatch, RowRole
from saanphaen.workflows.imports.readers.merged_cells import filled_down
from saanphaen.workflows.imports.readers.owners.names import (
    BELOW,
    EMPTY,
    OTHERS,
    UNSTATED,
    OwnerName,
    column_of_provinces,
    key_below,
    owner_headings,
    owner_key,
)
from saanphaen.workflows.imports.readers.personal_numbers import mask_numbers
from saanphaen.workflows.imports.readers.sheets import CellRef, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

MAX_LISTED_OWNERS: Final = 200
"""Further names share one entry. Provinces, and as many names again that resemble the unit's, keep their own."""
_MAX_NAME_LENGTH: Final = 200
_SEPARATORS: Final = re.compile(r"(?:[\s,;/]|และ)+")


class OwnedRow(NamedTuple):
    """A record with the text in its column of owners, and its money."""

    at: RowLocation
    name: str
    satang: int | None = None
    budget_unit: str | None = None


def with_members(unit: str) -> set[str]:
    """Return the code of a unit and, for a cluster, those of its provinces."""
    return {unit, *(row["iso_code"] for row in province_rows() if row["cluster_code"] == unit)}


@dataclass(frozen=True)
class OwnerSelection:
    """The step that all readers share. The driver lists its groups in the interpretation."""

    interpreter: Interpreter
    unit: str
    members: Collection[str] = ()
    """The provinces whose rows also belong to the unit."""
    aspect: Aspect = Aspect.ROWS_OF
    """The choice that takes or leaves all other owners at once."""
    takes_others: bool = False
    """Whether to propose all rows."""
    confirms_others: bool = False
    """Whether even a clearly different owner is a question, because the column may give only an address."""

    def leave_out(
        self,
        rows: Sequence[OwnedRow],
        column: int | None = None,
        headings: Mapping[int, OwnerName] | None = None,
        unit_column: int | None = None,
    ) -> set[RowLocation]:
        """Reject and return the records of a table that are not taken. `rows` are in the order of the sheet.

        `unit_column` holds the rows' budget units. If provinces are named too, it divides only the own province's rows,
        so that ticking a department does not take its work in other provinces.
        """
        if unit_column is not None and not headings and not any(row.name for row in rows):
            return self.leave_out([OwnedRow(row.at, row.budget_unit or "", row.satang) for row in rows], unit_column)
        left_out = set()
        for row, key, name in _named_rows(rows, column, headings or {}):
            owner = key, name
            if row.budget_unit and (key == UNSTATED or self._match(key, name.text) is OwnerMatch.EXACT):
                text = mask_numbers(row.budget_unit)
                owner = owner_key(text), OwnerName(text, CellRef(row.at.sheet, row.at.row, unit_column))
            if not self.add(row, *owner):
                left_out.add(row.at)
        self.interpreter.roles.update(dict.fromkeys(left_out, RowRole.REJECTED))
        return left_out

    def leave_out_of(
        self, table: SheetTable, records: Collection[RowLocation], satang: Mapping[RowLocation, int] | None = None
    ) -> set[RowLocation]:
        """Do the same, but find the owners of the records in the table's cells."""
        named = table.columns_with_field("province")
        column = named[0] if named else column_of_provinces(table)
        merged = {} if column is None else filled_down(table.sheet)
        rows = []
        other_rows = []
        name = ""
        for row in table.rows:
            place = RowLocation(table.sheet.name, row.number)
            if place not in records:
                other_rows.append((row.number, dict(enumerate(map(format_cell_value, row.values)))))
                continue
            if column is not None:
                value = merged.get((row.number, column), row.cell(column))
                if not is_ditto(value):
                    name = "" if is_blank_cell(value) else tidy(format_cell_value(value))
            rows.append(OwnedRow(place, name, satang.get(place) if satang else None))
        return self.leave_out(rows, column, owner_headings(table, other_rows))

    def add(self, row: OwnedRow, key: str, name: OwnerName) -> bool:
        """Count a row for an owner, and return whether it is taken."""
        group = self.interpreter.owner_groups.get((row.at.sheet, key)) or self._begin_group(key, name)
        group.rows.add(row.at)
        if row.satang is not None:
            group.satang = (group.satang or 0) + row.satang
        return group.is_taken

    def _begin_group(self, key: str, name: OwnerName) -> OwnerGroup:
        groups = self.interpreter.owner_groups
        listed = self.interpreter.listed_owners
        choices = self.interpreter.user_choices
        sheet = name.source.sheet
        match = self._match(key, name.text)
        chosen = choices.get(choice_key(Aspect.ROWS_OF, key, sheet)) or choices.get(choice_key(Aspect.ROWS_OF, key))
        if key.startswith(BELOW):
            chosen = chosen or choices.get(choice_key(Aspect.ROWS_OF, EMPTY))
        is_full = len(listed) >= MAX_LISTED_OWNERS * (1 if match is OwnerMatch.OTHER else 2)
        is_known = chosen or key in listed or key in (EMPTY, UNSTATED, OTHERS) or units_named_exactly(name.text)
        if is_full and not is_known and match is not OwnerMatch.EXACT:
            groups[sheet, key] = groups.get((sheet, OTHERS)) or self._begin_group(OTHERS, name._replace(text=""))
            return groups[sheet, key]
        listed.add(key)
        for_others = get_chosen_value(choices, Aspect.ROWS_OF, sheet=sheet)
        for_others = for_others or get_chosen_value(choices, self.aspect, sheet=sheet)
        is_own = match is OwnerMatch.EXACT or key == UNSTATED
        chosen = chosen or (None if is_own else for_others)
        is_doubtful = self.confirms_others if match is OwnerMatch.OTHER else match is not OwnerMatch.EXACT
        groups[sheet, key] = OwnerGroup(
            key=key,
            name=name.text[:_MAX_NAME_LENGTH],
            source=name.source,
            unit=self.unit,
            aspect=self.aspect,
            match=match,
            is_taken=chosen == "read" if chosen else is_own or self.takes_others,
            is_chosen=bool(chosen),
            is_doubtful=is_doubtful and not (chosen or for_others or self.takes_others),
        )
        return groups[sheet, key]

    def _match(self, key: str, name: str) -> OwnerMatch:
        """Compare a name with the unit. A list of a cluster's own provinces is exact too."""
        own = {self.unit, *self.members}
        if not name:
            return OwnerMatch.OTHER if key == OTHERS else OwnerMatch.POSSIBLE
        if units := units_named_exactly(name):
            if units.isdisjoint(own):
                return OwnerMatch.OTHER
            if key.startswith(BELOW):
                return OwnerMatch.POSSIBLE
            return OwnerMatch.EXACT if units <= own else OwnerMatch.AMBIGUOUS
        parts = map(units_named_exactly, _SEPARATORS.split(name))
        if all(part and part <= own for part in parts):
            return OwnerMatch.EXACT
        text = folded(name)
        is_mentioned = any(folded(unit_name([code]).removeprefix("จังหวัด") or code) in text for code in own)
        is_similar = is_mentioned or not own.isdisjoint(units_named(f"จังหวัด{name.removeprefix('จังหวัด')}"))
        return OwnerMatch.POSSIBLE if is_similar else OwnerMatch.OTHER


def _named_rows(
    rows: Sequence[OwnedRow], column: int | None, headings: Mapping[int, OwnerName]
) -> Iterator[tuple[OwnedRow, str, OwnerName]]:
    """Yield each row with the key and name of its owner: its own cell, or else the heading above it.

    A heading does not fill empty cells if the column contradicts it anywhere. Empty cells never repeat the name above
    them, but if each name is written only once, they are listed by that name so that the user can take one block.
    """
    masked = {name: mask_numbers(name) for name in {row.name for row in rows} if name}
    is_written_once = bool(rows and rows[0].name) and len(set(map(owner_key, masked))) == sum(
        bool(row.name) for row in rows
    )
    headed = list(_with_headings(rows, headings))
    contradicted = {
        heading for row, heading in headed if heading and row.name and owner_key(row.name) != owner_key(heading.text)
    }
    above = ""
    for row, heading in headed:
        cell = CellRef(row.at.sheet, row.at.row, column)
        if row.name:
            above = masked[row.name]
            yield row, owner_key(above), OwnerName(above, cell)
        elif heading and heading not in contradicted:
            yield row, owner_key(heading.text), heading
        elif is_written_once and len(masked) > 1 and units_named_exactly(above):
            yield row, key_below(above), OwnerName(above, cell)
        else:
            yield row, EMPTY if masked else UNSTATED, OwnerName("", cell)


def _with_headings(
    rows: Sequence[OwnedRow], headings: Mapping[int, OwnerName]
) -> Iterator[tuple[OwnedRow, OwnerName | None]]:
    pending = sorted(headings, reverse=True)
    heading = None
    for row in rows:
        while pending and pending[-1] <= row.at.row:
            heading = headings[pending.pop()]
        yield row, heading
