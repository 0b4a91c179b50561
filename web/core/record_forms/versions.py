"""The versions that an edit form carries, and the merge of its values with what was saved in the meantime.

Each field carries a digest of the value that it first showed. Comparing the submitted and the stored value with that
digest tells who changed the field. A list of rows carries a digest for each cell.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import json
from collections.abc import Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, Final, NamedTuple, TypeAlias

from saanphaen.web.core.text.typed_text import clean_text

VERSION_PREFIX: Final = "version:"
_ADDED: Final = "+"  # marks a colleague's new row that the user has been told about
Cells: TypeAlias = Mapping[str, Any]
RowVersions: TypeAlias = dict[str, dict[str, str]]
"""The digests of each row's cells, by the row's id, in the order in which the form showed the rows."""


class Conflict(NamedTuple):
    """A field that both people changed. `row` is its position among the submitted rows, if it is a cell."""

    key: str
    stored: Any
    row: int | None = None
    cell: str = ""  # empty if the colleague removed the row
    is_untouched: bool = False  # Only the colleague changed it, in a form that does not merge.


class RemovedRow(NamedTuple):
    """A colleague's row that the form lacks. Saving again removes it, unless it `stays`."""

    key: str
    stored: Cells
    stays: bool = False


@dataclass(slots=True)
class Merge:
    """Merges the fields of one submission. `versions` then marks the conflicting stored values as seen."""

    merges: bool = True  # If False, every change by a colleague is a conflict.
    conflicts: list[Conflict | RemovedRow] = field(default_factory=list)
    preserved_keys: list[str] = field(default_factory=list)  # the keys of fields that keep a colleague's change
    versions: dict[str, str] = field(default_factory=dict)

    def value(self, key: str, typed: Any, stored: Any, shown_digest: str) -> Any:
        """Return the value to save for a plain field."""
        if digest(typed) == digest(stored):
            return stored if isinstance(stored, str) and stored else typed  # Tidying an untouched text is no change.
        if shown_digest == digest(stored):
            return typed
        if self.merges and shown_digest == digest(typed):
            self.preserved_keys.append(key)
            return stored
        self.conflicts.append(Conflict(key, stored, is_untouched=shown_digest == digest(typed)))
        self.versions[key] = digest(stored)
        return typed

    def rows(
        self, key: str, id_key: str, typed: Sequence[Cells], stored: Sequence[Cells], shown_versions: RowVersions
    ) -> list[Cells]:
        """Return the rows to save. Rows that a colleague added come last."""
        remaining = {str(row[id_key]): row for row in stored}
        updated_versions = {row_id: dict(cells) for row_id, cells in shown_versions.items()}
        merged: list[Cells] = []
        for position, row in enumerate(typed):
            row_id = str(row[id_key])
            if row_id in shown_versions and row_id in remaining:
                stored_row = remaining.pop(row_id)
                cells = self._merge_cells(key, position, row, stored_row, updated_versions[row_id])
                merged.append({**cells, id_key: stored_row[id_key]})
            elif not shown_versions.get(row_id):
                # The user added this row.
                twin = _added_twin(row, id_key, remaining, shown_versions)
                merged.append({**row, id_key: remaining.pop(twin)[id_key] if twin else None})
            elif self.merges and _is_as_shown(row, shown_versions[row_id]):
                # A colleague removed a row that the user did not edit, so it stays removed.
                self.preserved_keys.append(key)
            else:
                # A colleague removed the row. Its empty version makes it a new row when the user saves again.
                self.conflicts.append(Conflict(key, None, position))
                updated_versions[row_id] = {}
        adds_rows = any(row[id_key] is None for row in merged)
        # The remaining stored rows were either added by a colleague or removed by the user.
        for row_id, row in remaining.items():
            if row_id not in shown_versions and self.merges:
                # Both may have added the same thing in different words, so the user sees the other row first.
                if adds_rows and f"{_ADDED}{row_id}" not in shown_versions:
                    self.conflicts.append(RemovedRow(key, row, stays=True))
                    updated_versions[f"{_ADDED}{row_id}"] = {}
                self.preserved_keys.append(key)
                merged.append(row)
            elif row_id not in shown_versions or not _is_as_shown(row, shown_versions[row_id]):
                self.conflicts.append(RemovedRow(key, row))
                updated_versions[row_id] = _digests(row, id_key)
        self.versions[key] = json.dumps(updated_versions)
        return merged

    def _merge_cells(self, key: str, position: int, typed: Cells, stored: Cells, seen: dict[str, str]) -> Cells:
        merge = Merge(self.merges)
        cells = dict(typed)
        for cell in seen.keys() & typed.keys() & stored.keys():
            cells[cell] = merge.value(cell, typed[cell], stored[cell], seen[cell])
        self.conflicts += [Conflict(key, conflict.stored, position, conflict.key) for conflict in merge.conflicts]
        if merge.preserved_keys:
            self.preserved_keys.append(key)
        seen |= merge.versions
        return cells


def digest(value: object) -> str:
    """Return the version of a value. Values that a form shows alike have the same version."""
    return hashlib.sha256(_canonical(value).encode(errors="backslashreplace")).hexdigest()[:12]


def rows_version(rows: Sequence[Cells], id_key: str) -> str:
    """Return the version of a list of rows."""
    return json.dumps({str(row[id_key]): _digests(row, id_key) for row in rows})


def read_rows_version(version: str) -> RowVersions | None:
    """Read the version of a list of rows, or return None if it is malformed."""
    try:
        rows = json.loads(version)
    except (ValueError, RecursionError):
        return None
    is_valid = isinstance(rows, dict) and all(isinstance(cells, dict) for cells in rows.values())
    return rows if is_valid else None


def _digests(row: Cells, id_key: str) -> dict[str, str]:
    return {cell: digest(value) for cell, value in row.items() if cell != id_key}


def _added_twin(row: Cells, id_key: str, stored: Mapping[str, Cells], shown: RowVersions) -> str:
    """Return the id of an equal row that was saved in the meantime, so that a form that is sent twice adds it once."""
    added = (row_id for row_id in stored if row_id not in shown)
    return next((row_id for row_id in added if _is_as_shown(row, _digests(stored[row_id], id_key))), "")


def _is_as_shown(row: Cells, shown: Mapping[str, str]) -> bool:
    return all(digest(row.get(cell)) == version for cell, version in shown.items())


def _canonical(value: object) -> str:
    match value:
        case None | False:
            return ""
        case str():
            return clean_text(value)
        case Decimal():
            return format(value.normalize(), "f")
        case dt.datetime() if value.tzinfo:
            return value.astimezone(dt.UTC).isoformat()
        case Mapping() | AbstractSet() | list() | tuple():
            return json.dumps(_canonical_items(value)) if value else ""
        case _:
            return str(value)


def _canonical_items(items: Mapping[Any, Any] | AbstractSet[Any] | Sequence[Any]) -> list[str]:
    if isinstance(items, Mapping):
        return sorted(_canonical(pair) for pair in items.items())
    texts = [_canonical(item) for item in items]
    return sorted(texts) if isinstance(items, AbstractSet) else texts
