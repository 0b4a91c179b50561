"""Reads a file of holidays for an import, and records its outcome.

An uploaded file is kept as a `StoredImport`, so that the user can review it before it is applied and undo it
afterwards. Pages and commands share this module.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence
from dataclasses import replace

from typing_extensions import override

from saanphaen.workflows.core.calendar.shipped_holidays import SeedHoliday
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.kinds.holidays.reader import (
    HolidayLine,
    HolidayList,
    HolidayProblem,
    read_holidays,
)
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader
from saanphaen.workflows.imports.store import ParsedFile, mark_applied
from saanphaen.workflows.imports.undo import HolidayRecord


class HolidayReader(TableReader):
    """Reads holidays. `area` applies to rows that name none, and `text` is the file as the user can edit it."""

    kinds = (ImportKind.HOLIDAYS.value,)

    def __init__(self, area_of: Callable[[str], str | None], area: str, text: str = "", *, today: dt.date) -> None:
        self.today = today
        self.area_of = area_of
        self.area = area
        self.options = {"area": area, "text": text}

    @override
    def read(self, opened: OpenedFile, _kind: str, choices: Choices, /) -> ParsedFile:
        source = self.mask(opened, choices)
        holiday_list = read_holidays(source, area_of=self.area_of, area=self.area, choices=choices)
        lines = [self._without_future_announcement(line) for line in holiday_list.lines]
        content = dump({"lines": lines, "findings": holiday_list.findings})
        return ParsedFile(content, holiday_list.interpretation, source, rows=len(lines))

    def _without_future_announcement(self, line: HolidayLine) -> HolidayLine:
        """Reject a line whose announcement is dated after today, so that the file's other lines can be imported."""
        announced_on = line.holiday.announced_on if line.holiday else None
        if announced_on and announced_on > self.today:
            return replace(line, holiday=None, trouble=HolidayProblem.ANNOUNCED_IN_FUTURE)
        return line


def load_holidays(content: str) -> HolidayList:
    """Return the list in the content of an import."""
    return build(parse(content) | {"interpretation": {}}, HolidayList)


def close_import(stored: StoredImport, added: Sequence[SeedHoliday], revision: int, now: dt.datetime) -> None:
    """Record that an import has added holidays in a revision of the calendar."""
    file_lines = load_holidays(stored.content).lines
    keys = [holiday_key(line.holiday.date, line.holiday.area) for line in file_lines if line.holiday]
    rejected_lines = [line for line in file_lines if line.trouble and line.holiday not in added]
    outcome = {"added": len(added), "revision": revision}
    mark_applied(
        stored, outcome=outcome, rejected=dump({"lines": rejected_lines, "findings": []}), now=now, item_keys=keys
    )
    stored.options = "{}"
    stored.undo = dump(HolidayRecord(revision))


def holiday_key(day: dt.date, area: str) -> str:
    """Return the key that identifies a holiday across imports."""
    return f"{day} {area}"
