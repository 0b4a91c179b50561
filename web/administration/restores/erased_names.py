"""Finds the names that were erased after a backup. No database keeps a list of them.

Where the later database has a reference, the same row of the restored one has the name. `เชิญ [บุคคล 1A2B3C4D] มาประชุม`
and `เชิญ นายสมมติ ใจดี มาประชุม` thus show which name the reference replaced. A row that differs in anything else proves
nothing, because somebody may have typed another name there.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import Final

from sqlalchemy import Connection

from saanphaen.web.administration.privacy.inventory import BY_TABLE
from saanphaen.web.administration.privacy.person import ERASED_ID, MIN_NAME_LENGTH
from saanphaen.web.administration.privacy.person_rows import FREE_TEXT_KINDS
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind
from saanphaen.web.administration.privacy.tables import table
from saanphaen.web.administration.restores.decisions import Decisions, Row, TableReader, row_values

_REFERENCE: Final = re.compile(rf"({ERASED_ID.pattern})(?: \(\d+\))?")  # [บุคคล 1A2B3C4D] or [บุคคล 1A2B3C4D] (2)
_CHANGED_BY_ERASURE: Final = frozenset({"revision"})


def find_erased_names(connection: Connection, later: Decisions) -> dict[str, str]:
    """Return the names that the restored database shows and the later one has erased, each with its reference."""
    reader = TableReader(connection)
    names: dict[str, str] = {}
    for name, rows in later.anonymised_rows.items():
        keys = table(name).primary_key.columns
        if name == "org_person" or not rows or any(key.name not in rows[0] for key in keys):
            continue  # Staff are matched by their ID.
        for row in rows:
            values = row_values(name, row)
            for restored in reader.rows(name, list(row), *(key == values[key.name] for key in keys)):
                names.update(_names_in_row(name, restored, row))
    return names


def _names_in_row(table_name: str, restored: Row, later: Row) -> Iterator[tuple[str, str]]:
    description = BY_TABLE[table_name]
    texts = description.columns_of_kind(*FREE_TEXT_KINDS)
    found = []
    for column in later.keys() - _CHANGED_BY_ERASURE:
        if restored[column] == later[column]:
            continue
        is_text = column in texts and isinstance(restored[column], str) and isinstance(later[column], str)
        names = names_behind_references(restored[column], later[column]) if is_text else []
        if not names:
            return
        is_json = description.columns[column] is ColumnKind.DATA
        found += [(_unescaped(name) if is_json else name, reference) for name, reference in names]
    yield from ((name, reference) for name, reference in found if _is_name(name))


def names_behind_references(original: str, erased: str) -> list[tuple[str, str]]:
    """Return what stands in `original` for each reference in `erased`, or nothing if the texts differ otherwise."""
    start, *parts = _REFERENCE.split(erased)
    references, literals = parts[::2], parts[1::2]
    is_ambiguous = any(not literal.strip() for literal in literals[:-1])  # A name has spaces, too.
    if not references or is_ambiguous or not original.startswith(start) or not original.endswith(literals[-1]):
        return []
    rest = original.removeprefix(start).removesuffix(literals[-1])
    names = []
    for literal in literals[:-1]:
        name, separator, rest = rest.partition(literal)
        if not separator:
            return []
        names.append(name)
    return list(zip([*names, rest], references, strict=True))


def _unescaped(text: str) -> str:
    """Return the text in a JSON string, or an empty one if it is more than that."""
    try:
        return str(json.loads(f'"{text}"'))
    except ValueError:
        return ""


def _is_name(text: str) -> bool:
    return len(text.strip()) >= MIN_NAME_LENGTH and not ERASED_ID.search(text)
