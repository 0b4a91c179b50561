"""Compares the rows of a file of holidays with the calendar, and words what is wrong with them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import MultiDict

from web.core.composition import Reading
from workflows.calendar import SeedHoliday
from workflows.calendar.imports import ReadLine, Trouble
from workflows.calendar.queries import holidays_of
from workflows.imports.drafts import record_keys
from workflows.organization.geography import areas_of_code
from workflows.recounts.announcing import FIRST_DAY, LAST_DAY, LONGEST_NAME

TROUBLES: Mapping[Trouble, LazyString] = {
    Trouble.NO_DATE: _l("No valid date was found. Write it as 13/4/2570 or 2027-04-13."),
    Trouble.NO_SUCH_DAY: _l("There is no such day: that month is shorter."),
    Trouble.NO_NAME: _l("The holiday has no name."),
    Trouble.NO_AREA: _l("The area is not known. Write a province, a region, or nothing for the whole country."),
    Trouble.NO_KIND: _l("The kind is not known. Write annual, substitution, special or regional, or leave it empty."),
    Trouble.TOO_LONG: _l("The period is too long for a holiday, or ends before it starts."),
    Trouble.WORKED: _l("The civil service works on this day. Choose it only if that has changed."),
    Trouble.REPEATED: _l("This holiday appears earlier in the file."),
    Trouble.CANCELLED: _l("The file says that this holiday is cancelled."),
    Trouble.OTHER_WEEKDAY: _l("The file names another day of the week for this date. One of the two is wrong."),
    Trouble.SOME_HOURS: _l(
        "It lasts some hours only, as a meeting does. Choose it only if offices are closed all day."
    ),
    Trouble.LIMITED: _l("The note limits who it applies to. Select it only if it applies to the whole area."),
    Trouble.A_PERSON: _l("This looks like a person's name rather than a holiday."),
}


@dataclass(frozen=True, slots=True)
class Line:
    """A line of the file as the page shows it."""

    read: ReadLine
    key: str  # names the day, whatever line it stands on
    is_known: bool  # it stands in the calendar already
    other: str  # another day off of that day
    chosen: bool
    is_unseen: bool = False  # the text was mended or the area changed: it is shown before anything is kept


def chosen(lines: Sequence[Line]) -> list[SeedHoliday]:
    """Return the holidays that are to be added."""
    return [line.read.holiday for line in lines if line.chosen and line.read.holiday is not None]


def compare(
    read: Reading, lines: Sequence[ReadLine], form: MultiDict[str, str], saved: Mapping[str, bool] | None = None
) -> list[Line]:
    """Compare rows with the calendar. The form has the ticks of the days that it shows; `saved` has earlier ones."""
    ticks = dict.fromkeys(form.get("shown", "").splitlines(), False) | dict.fromkeys(form.getlist("take"), True)
    days = [line.holiday.date for line in lines if line.holiday is not None]
    held = holidays_of(read.session, min(days), max(days)) if days else []
    known = {(holiday.date, holiday.area): holiday.name for holiday in held}
    exact = {(holiday.date, holiday.area, holiday.name) for holiday in held}
    found = []
    for record, line in zip(record_keys(one.at for one in lines), lines, strict=True):
        holiday = line.holiday
        if holiday is None:
            found.append(Line(line, "", is_known=False, other="", chosen=False))
            continue
        key = f"{holiday.date}|{holiday.area}|{holiday.name}"
        is_known = (holiday.date, holiday.area, holiday.name) in exact
        other = "" if is_known else _off_already(known, holiday)
        fits = FIRST_DAY <= holiday.date <= LAST_DAY and len(holiday.name) <= LONGEST_NAME
        usual = line.trouble is None and not other
        wanted = ticks.get(key, (saved or {}).get(record, usual))
        may = fits and not is_known and line.trouble is not Trouble.REPEATED
        found.append(
            Line(line, key, is_known=is_known, other=other, chosen=may and wanted, is_unseen=may and key not in ticks)
        )
    return found


def changed_ticks(
    read: Reading, lines: Sequence[ReadLine], form: MultiDict[str, str], saved: Mapping[str, bool]
) -> dict[str, bool]:
    """Return the ticks that the user has changed, on this form or earlier, by record key."""
    before, after = (compare(read, lines, one, saved) for one in (MultiDict[str, str](), form))
    rows = zip(record_keys(one.at for one in lines), before, after, strict=True)
    return {**saved, **{record: new.chosen for record, old, new in rows if new.chosen != old.chosen}}


def _off_already(known: Mapping[tuple[dt.date, str], str], holiday: SeedHoliday) -> str:
    """Return the name of a day off that holds there on that day: its own, of its region or of the nation."""
    return next(filter(None, (known.get((holiday.date, area)) for area in areas_of_code(holiday.area)[::-1])), "")
