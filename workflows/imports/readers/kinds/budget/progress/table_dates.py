"""Collects the dates that the titles, the sheet's name and the notes of a progress table give for its figures.

A quarter, a month and a day agree if each lies within the other, and the narrowest counts. A title "ไตรมาสที่ 2" and a
note "ข้อมูล ณ วันที่ 15 ก.พ. 2571" thus give 15 February. Dates that disagree are all kept, so that none is guessed.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import PartialDate
from saanphaen.workflows.imports.readers.context import Title
from saanphaen.workflows.imports.readers.interpretation.model import StatedDate
from saanphaen.workflows.imports.readers.values.as_of import AS_OF
from saanphaen.workflows.imports.readers.values.figure_dates import dates_of_figures, stated_date_in

# Words for a project, a contract or an allotment, which has a date of its own.
_OTHER_SUBJECT: Final = r"โครงการ|สัญญา|จัดสรร|อนุมัติ"
# Matches a note that dates the data or their source system, or begins with a date: `ที่มา: ระบบ GFMIS ณ วันที่ 15 มี.ค. 71`
# (source: GFMIS system, as of 15 Mar 71).
_DATING_NOTE: Final = re.compile(
    r"\W*(?:หมายเหตุ\W*)?(?:\d[.)] ?)?"
    rf"(?:(?:(?:แหล่ง)?ที่มา\W*(?:ข้อมูล|ระบบ|GFMIS)|(?=ข้อมูล)|(?:ระบบ ?)?GFMIS|data)(?:(?!{_OTHER_SUBJECT}).){{0,60}}?"
    rf"|(?!.*(?:{_OTHER_SUBJECT}))){AS_OF}",
    re.IGNORECASE,
)


class DateClue(NamedTuple):
    """A day, a month or a quarter, and the text that gives it."""

    date: PartialDate
    title: Title

    @property
    def is_day(self) -> bool:
        """Whether the clue names one day."""
        return self.date.first == self.date.last

    def contains(self, other: DateClue) -> bool:
        """Return whether another clue is a narrower part of this one."""
        return self.date != other.date and self.date.first <= other.date.first <= other.date.last <= self.date.last

    def is_reported_on(self, other: DateClue) -> bool:
        """Return whether this is a whole period, and the other clue is a day of the month after it."""
        next_month = self.date.last + dt.timedelta(days=1)
        return not self.is_day and other.is_day and other.date.last.replace(day=1) == next_month


def note_clues(notes: Iterable[Title]) -> list[DateClue]:
    """Return the dates of the notes that date the whole table."""
    dating = (note for note in notes if _DATING_NOTE.match(canonical(note.text[:300])))
    return [DateClue(date, note) for note in dating for date in dates_of_figures(note.text)[:1]]


def narrowest_dates(stated: Sequence[DateClue], noted: Sequence[DateClue]) -> list[StatedDate]:
    """Return the dates that remain after the clues have been compared. More than one day is a conflict.

    A report on a period may be made in the next month. Such a day dates the figures only if it stands in a title.
    """
    clues = [*stated, *(note for note in noted if not any(clue.is_reported_on(note) for clue in stated))]
    remaining = (
        clue for clue in clues if not any(clue.contains(other) or clue.is_reported_on(other) for other in clues)
    )
    return [stated_date_in(clue.title, clue.date.last) for clue in remaining]
