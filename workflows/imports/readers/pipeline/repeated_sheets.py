"""Finds sheets that only repeat other sheets, such as a combined list beside each office's list."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Hashable, Iterable
from typing import Final

from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, Choices, get_chosen_value

SUMMARY_SHEET_NAME: Final = re.compile("รวม|สรุป|ทั้งหมด|(?<![a-z])(?:over)?all(?![a-z])|summary", re.IGNORECASE)
"""Matches the name of a sheet that combines other sheets."""
_MIN_RECORDS: Final = 3  # A sheet with fewer records is never treated as a repetition.


def repeated_sheets(records: Iterable[tuple[RowLocation, Hashable]]) -> set[str]:
    """Return the sheets whose records all appear on other sheets too.

    `records` gives the place and the identifying key of each record.
    """
    sheets: dict[str, set[Hashable]] = {}
    for place, key in records:
        if place.sheet is not None:
            sheets.setdefault(place.sheet, set()).add(key)
    occurrences = Counter(record_key for record_keys in sheets.values() for record_key in record_keys)
    repeated: set[str] = set()
    reversed_names = list(sheets)[::-1]
    for name in sorted(reversed_names, key=lambda name: SUMMARY_SHEET_NAME.search(name) is None):
        record_keys = sheets[name]
        if len(record_keys) >= _MIN_RECORDS and all(occurrences[record_key] > 1 for record_key in record_keys):
            occurrences.subtract(record_keys)
            repeated.add(name)
    return repeated


def unless_included(sheets: Iterable[str], choices: Choices) -> set[str]:
    """Return the sheets to skip: those proposed, except any that the user has chosen to read."""
    return {name for name in sheets if get_chosen_value(choices, Aspect.SHEET, sheet=name) != "read"}


def without_sheets(findings: Iterable[ReaderFinding], repeated: Collection[str]) -> list[ReaderFinding]:
    """Replace the findings of each repeated sheet with one finding that the sheet was skipped."""
    remaining = [finding for finding in findings if (finding.at.sheet if finding.at else finding.sheet) not in repeated]
    return remaining + [ReaderFinding(code=Code.REPEATED_SHEET, sheet=sheet) for sheet in sorted(repeated)]
