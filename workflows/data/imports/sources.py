"""Finds the publisher that a note such as "Source: ..." above or below an imported table names."""

from __future__ import annotations

import re
from bisect import bisect_left
from typing import Final

from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole
from saanphaen.workflows.imports.readers.sheets import OpenedFile, format_cell_value

# Finds the publisher in `ที่มา: กรมการปกครอง` (source: Department of Provincial Administration) or `Data source: NSO`.
_NOTE: Final = re.compile(
    r"(?:^[*( ]*|(?<= )(?=\S+ ?:))(?:(?:แหล่ง)?ที่มา(?:ของ)?(?:ข้อมูล)?|แหล่งข้อมูล|(?P<english>(?:data )?sources?))"
    r"(?:จาก[ :]*|[ :]+)(?P<name>[^ :].*?)(?: หมายเหตุ.*| source ?:.*)?$",
    re.IGNORECASE,
)
_MAX_NOTE_LENGTH: Final = 300


class SourceNotes:
    """The source notes of a file. Thai notes take precedence over their English translations."""

    def __init__(self, opened: OpenedFile, interpretation: Interpretation) -> None:
        headers = {RowLocation(table.sheet, row) for table in interpretation.tables for row in table.header_rows}
        self._notes: dict[str | None, list[tuple[int, str]]] = {}
        self._sheets_with_notes_above: set[str | None] = set()
        for sheet in opened.sheets:
            notes = []
            has_data = False
            for row in sheet.rows:
                place = RowLocation(sheet.name, row.number)
                if interpretation.roles.get(place) in (RowRole.DATA, RowRole.TOTAL):
                    has_data = True
                elif place not in headers:
                    text = tidy(" ".join(dict.fromkeys(map(format_cell_value, row.values))))
                    if note := _NOTE.search(text[:_MAX_NOTE_LENGTH]):
                        notes.append((row.number, note))
                        if not has_data:
                            self._sheets_with_notes_above.add(sheet.name)
            thai = [(number, note) for number, note in notes if not note["english"]]
            self._notes[sheet.name] = [(number, _source_name(note)) for number, note in thai or notes]

    def source_of(self, place: RowLocation) -> str:
        """Return the source of a row, or an empty string."""
        notes = self._notes[place.sheet]
        index = bisect_left(notes, (place.row, ""))
        if place.sheet in self._sheets_with_notes_above:
            index -= 1
        return notes[max(0, min(index, len(notes) - 1))][1] if notes else ""


def _source_name(note: re.Match[str]) -> str:
    return note["name"].removesuffix(")" if note[0].startswith("(") else "").strip()
