"""Days off from a file: each line is shown with what it says or what is wrong with it, and nothing is lost."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import flash, redirect, render_template, request, url_for
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import FileStorage, MultiDict
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading
from web.core.route_guards import requires_role
from web.core.scope import served_choices
from web.holidays.moved_due_dates import Moves, carry_out, look
from web.holidays.views import blueprint
from web.text.areas import area_name, find_area
from web.text.lists import notices_of, refusal_words
from web.text.typed_text import whole
from workflows.approvals.lifecycle import RequestOutdated
from workflows.approvals.stored_forms import StoredForm, converts
from workflows.calendar import Change, SeedHoliday
from workflows.calendar.errors import HolidayRefused
from workflows.calendar.imports import ReadLine, Trouble, decode, read_lines
from workflows.calendar.queries import holidays_of
from workflows.configuration.holidays import ChangeCalendar
from workflows.lists.errors import FileUnreadable, Reason
from workflows.lists.findings import Finding
from workflows.organization.geography import NATION, areas_of_code
from workflows.organization.roles import ADMINISTRATOR
from workflows.recounts.announcing import FIRST_DAY, LAST_DAY, LONGEST_NAME

LARGEST = 1_000_000  # bytes
LONGEST_NOTE = 1_000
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


@dataclass(frozen=True, slots=True)
class Sheet:
    """A file that was read: its text, so that it can be mended on the page, and its lines."""

    text: str = ""
    area: str = NATION
    note: str = ""
    lines: Sequence[Line] = ()
    error: str = ""
    notices: Sequence[str] = ()  # what the file holds that is not read

    @property
    def chosen(self) -> list[SeedHoliday]:
        """The days off that are to be added."""
        return [line.read.holiday for line in self.lines if line.chosen and line.read.holiday is not None]


@blueprint.get("/import")
@requires_role(ADMINISTRATOR)
def file_form() -> str:
    """Ask for a file."""
    return _page(Sheet())


@blueprint.post("/import")
@requires_role(ADMINISTRATOR)
def file_submit() -> str | tuple[str, int] | Response:
    """Show what a file says and would move, or take it into the calendar."""
    with reading() as read:
        sheet = _read_sheet(read, request.form, request.files.get("file"))
        if sheet.error:
            return _page(sheet), 422
        change = Change(add=sheet.chosen)
        if request.form.get("act") != "confirm" or not sheet.chosen or any(line.is_unseen for line in sheet.lines):
            return _page(sheet, look(read, change) if sheet.chosen else None)
    try:
        revision = carry_out(change, note=sheet.note or _("Import holidays"))
    except HolidayRefused:  # somebody else was faster
        revision = None
    if revision is None:
        with reading() as read:
            sheet = _read_sheet(read, request.form, request.files.get("file"))
            return _page(sheet, look(read, Change(add=sheet.chosen)), changed=True), 409
    count = len(change.add)
    flash(ngettext("%(num)d holiday added to the calendar.", "%(num)d holidays added to the calendar.", count), "done")
    return redirect(url_for("holidays.change", revision=revision), code=303)


@converts("holidays.file_submit")
def _from_stored_form(read: Reading, sent: StoredForm) -> ChangeCalendar:
    sheet = _read_sheet(read, MultiDict({name: list(values) for name, values in sent.form.items()}), None)
    if not sheet.chosen:
        raise RequestOutdated
    return ChangeCalendar(Change(add=sheet.chosen), sheet.note or _("Import holidays"))


def _read_sheet(read: Reading, form: MultiDict[str, str], file: FileStorage | None) -> Sheet:
    """Read what was sent: a new file, or the text of the last one, mended or not."""
    text = form.get("text", "")
    area, note = (
        find_area(form.get("area", "")) or NATION,
        whole(form.get("note", "").strip(), LONGEST_NOTE),
    )
    ticks = dict.fromkeys(form.get("shown", "").splitlines(), False)
    ticks |= dict.fromkeys(form.getlist("take"), True)
    unread: list[Finding] = []
    try:
        if file is not None and file.filename:
            text, ticks = decode(_content_of(file), unread), {}
        lines = read_lines(text, area_of=find_area, area=area)
    except FileUnreadable as error:
        why = _why(error, file.filename if file is not None else None)
        return Sheet(text, area, note, error=why, notices=notices_of(unread))
    return Sheet(text, area, note, _compare(read, lines, ticks), notices=notices_of(unread))


def _content_of(file: FileStorage) -> bytes:
    content = file.stream.read(LARGEST + 1)
    if len(content) > LARGEST:
        raise FileUnreadable(f"Expected at most {LARGEST} bytes, but there are more.", reason=Reason.TOO_LARGE)
    return content


def _why(error: FileUnreadable, name: str | None) -> str:
    """Return what to do with a file that cannot be read; of some it is known how to save them anew."""
    if name and error.reason in {Reason.OLD_FORMAT, Reason.ENCRYPTED, Reason.GARBLED}:
        return " ".join(refusal_words(error, name))
    return str(
        _("No holidays were found. Upload a table (Excel or CSV) with dates and names, or a calendar file (.ics).")
    )


def _compare(read: Reading, lines: Sequence[ReadLine], ticks: Mapping[str, bool]) -> list[Line]:
    """Hold lines against the calendar; `ticks` are those of the days that the page has shown."""
    days = [line.holiday.date for line in lines if line.holiday is not None]
    held = holidays_of(read.session, min(days), max(days)) if days else []
    known = {(holiday.date, holiday.area): holiday.name for holiday in held}
    exact = {(holiday.date, holiday.area, holiday.name) for holiday in held}
    found = []
    for line in lines:
        holiday = line.holiday
        if holiday is None:
            found.append(Line(line, "", is_known=False, other="", chosen=False))
            continue
        key = f"{holiday.date}|{holiday.area}|{holiday.name}"
        is_known = (holiday.date, holiday.area, holiday.name) in exact
        other = "" if is_known else _off_already(known, holiday)
        fits = FIRST_DAY <= holiday.date <= LAST_DAY and len(holiday.name) <= LONGEST_NAME
        usual = line.trouble is None and not other
        wanted = ticks.get(key, usual)
        may = fits and not is_known and line.trouble is not Trouble.REPEATED
        found.append(
            Line(line, key, is_known=is_known, other=other, chosen=may and wanted, is_unseen=may and key not in ticks)
        )
    return found


def _off_already(known: Mapping[tuple[dt.date, str], str], holiday: SeedHoliday) -> str:
    """Return the name of a day off that holds there on that day: its own, of its region or of the nation."""
    return next(filter(None, (known.get((holiday.date, area)) for area in areas_of_code(holiday.area)[::-1])), "")


def _page(sheet: Sheet, moves: Moves | None = None, *, changed: bool = False) -> str:
    return render_template(
        "holidays/import.html",
        sheet=sheet,
        moves=moves,
        changed=changed,
        troubles=TROUBLES,
        areas=served_choices(),
        area_name=area_name,
    )
