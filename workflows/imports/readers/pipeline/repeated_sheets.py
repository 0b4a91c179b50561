"""Sheets that only repeat others: a list of all beside those of the offices."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Hashable, Iterable
from typing import Final

from workflows.imports.readers.findings import Code, Finding, Place

OF_ALL: Final = re.compile("รวม|สรุป|ทั้งหมด|(?<![a-z])(?:over)?all(?![a-z])|summary", re.IGNORECASE)
"""In the name of such a sheet."""
_FEWEST: Final = 3  # lines of a sheet that can repeat others


def repeated_sheets(known_by: Iterable[tuple[Place, Hashable]]) -> set[str]:
    """Return the sheets whose lines all stand on others, too; each line comes with what it is known by."""
    sheets: dict[str, set[Hashable]] = {}
    for at, key in known_by:
        if at.sheet is not None:
            sheets.setdefault(at.sheet, set()).add(key)
    seen = Counter(line for lines in sheets.values() for line in lines)
    found: set[str] = set()
    last_first = list(sheets)[::-1]
    for name in sorted(last_first, key=lambda name: OF_ALL.search(name) is None):
        lines = sheets[name]
        if len(lines) >= _FEWEST and all(seen[line] > 1 for line in lines):
            seen.subtract(lines)
            found.add(name)
    return found


def without_sheets(findings: Iterable[Finding], repeated: Collection[str]) -> list[Finding]:
    """Return the findings of the other sheets, and that these were left out."""
    told = [finding for finding in findings if (finding.at.sheet if finding.at else finding.sheet) not in repeated]
    return told + [Finding(code=Code.REPEATED_SHEET, sheet=sheet) for sheet in sorted(repeated)]
