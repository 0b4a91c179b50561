"""Imports holidays from a file. One route takes both the upload form and the form of the preview.

The preview compares the file's rows with the calendar and says what is wrong with them. The user ticks the rows to add,
and may edit the file's text. `HolidayImporter` plugs these steps into the shared import flow (`web.imports`), which
keeps the file and the user's unconfirmed choices (the draft) in a `StoredImport`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, Final, Self

from flask import abort, flash, redirect, request, url_for
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.datastructures import MultiDict
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.http.post_redirect_get import keep_page
from saanphaen.web.core.inputs import Action, Button, Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import opens, requires_role
from saanphaen.web.core.record_forms import Form, Text
from saanphaen.web.core.text.areas import area_name, find_area
from saanphaen.web.core.text.imports.causes import file_notices
from saanphaen.web.core.text.typed_text import TooMuchText, too_long_message, validate_text_length
from saanphaen.web.deadlines.holidays.moved_due_dates import preview_moved_due_dates, recalculate_briefly
from saanphaen.web.deadlines.holidays.views import blueprint
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.importer import TABLE_ENDINGS, ImportPage, TableImporter, UploadOptions, current_user_office
from saanphaen.workflows.core.calendar import CalendarChange, SeedHoliday, day_of
from saanphaen.workflows.core.calendar.errors import HolidayRefused
from saanphaen.workflows.core.calendar.gaps import new_shipped_holidays
from saanphaen.workflows.core.calendar.queries import holidays_between
from saanphaen.workflows.core.places.geography import NATION, areas_of_code
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar
from saanphaen.workflows.deadlines.holidays.exports import as_csv
from saanphaen.workflows.deadlines.holidays.stored_imports import HolidayReader, load_holidays
from saanphaen.workflows.deadlines.recalculation.commands import FIRST_DAY, LAST_DAY, MAX_NAME_LENGTH
from saanphaen.workflows.imports.drafts import draft_of, record_keys, update_draft
from saanphaen.workflows.imports.errors import PreviewOutdated, QuestionsOpen
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.readers.errors import FileUnreadable, SizeLimit, UnreadableReason, too_large
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.readers.kinds.holidays.reader import HolidayLine, HolidayProblem, decode, open_holidays
from saanphaen.workflows.imports.readers.personal_numbers import mask_numbers
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import ParsedFile, choices_of, options_of, outcome_of, require_preview
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.structure.installation_scope import served_holiday_areas

PROBLEM_MESSAGES: Mapping[HolidayProblem, LazyString] = {
    HolidayProblem.NO_DATE: _l("No valid date was found. Write it as 13/4/2027 or 2027-04-13."),
    HolidayProblem.NO_SUCH_DAY: _l("There is no such day: that month is shorter."),
    HolidayProblem.ANNOUNCED_IN_FUTURE: _l(
        "The date of the announcement is in the future. Check the day and the year."
    ),
    HolidayProblem.NO_NAME: _l("The holiday has no name."),
    HolidayProblem.NO_AREA: _l("The area is not known. Write a province, a region, or nothing for the whole country."),
    HolidayProblem.NO_KIND: _l(
        "The kind is not known. Write annual, substitution, special or regional, or leave it empty."
    ),
    HolidayProblem.TOO_LONG: _l("The period is too long for a holiday, or ends before it starts."),
    HolidayProblem.WORKED: _l("The civil service works on this day. Choose it only if that has changed."),
    HolidayProblem.REPEATED: _l("This holiday appears earlier in the file."),
    HolidayProblem.CANCELLED: _l("The file says that this holiday is cancelled."),
    HolidayProblem.OTHER_WEEKDAY: _l("The file names another day of the week for this date. One of the two is wrong."),
    HolidayProblem.SOME_HOURS: _l(
        "It lasts some hours only, as a meeting does. Choose it only if offices are closed all day."
    ),
    HolidayProblem.LIMITED: _l("The note limits who it applies to. Select it only if it applies to the whole area."),
    HolidayProblem.A_PERSON: _l("This looks like a person's name rather than a holiday."),
}

MAX_FILE_BYTES: Final = 1_000_000
MAX_NOTE_LENGTH: Final = 1_000


class ImportNoteForm(Form):
    """The authority for the imported holidays."""

    note = Text(_l("Resolution or announcement"), limit=MAX_NOTE_LENGTH, required=False)
    has_note = Button(name="note")


class HolidayImportAction(Action):
    """The button, the hidden values and the source of an upload or its preview."""

    act = Parameter(str)
    import_id = Parameter(int)
    has_preview = Button(name="import_id")
    revision = Parameter(int)
    calendar_revision = Parameter(int, default=0, name="seen")
    area = Parameter(str, default=NATION)
    text = Parameter(str, default="")


@dataclass(frozen=True, slots=True)
class HolidayPreviewRow:
    """A line of the file as the page shows it."""

    source_line: HolidayLine
    key: str  # Identifies the holiday independently of its line number.
    is_known: bool  # The holiday is already in the calendar.
    other_holiday_name: str  # The name of another holiday on the same day.
    chosen: bool
    # The user has not seen this row since editing the text or area, so it needs a preview.
    is_unseen: bool = False


def selected_holidays(lines: Sequence[HolidayPreviewRow]) -> list[SeedHoliday]:
    """Return the holidays that are to be added."""
    return [line.source_line.holiday for line in lines if line.chosen and line.source_line.holiday is not None]


def compare_with_calendar(
    read: Reading, lines: Sequence[HolidayLine], form: MultiDict[str, str], saved: Mapping[str, bool] | None = None
) -> list[HolidayPreviewRow]:
    """Return the preview rows: whether each holiday is already in the calendar, and whether it is selected.

    The form lists the rows that it displayed in `shown` and the ticked ones in `take`. `saved` holds the ticks from
    earlier visits.
    """
    ticks = dict.fromkeys(form.get("shown", "").splitlines(), False) | dict.fromkeys(form.getlist("take"), True)
    days = [line.holiday.date for line in lines if line.holiday is not None]
    existing = holidays_between(read.session, min(days), max(days)) if days else []
    names_by_day = {(holiday.date, holiday.area): holiday.name for holiday in existing}
    exact = {(holiday.date, holiday.area, holiday.name) for holiday in existing}
    rows = []
    for record_key, line in zip(record_keys(source_line.at for source_line in lines), lines, strict=True):
        holiday = line.holiday
        if holiday is None:
            rows.append(HolidayPreviewRow(line, "", is_known=False, other_holiday_name="", chosen=False))
            continue
        key = f"{holiday.date}|{holiday.area}|{holiday.name}"
        is_known = (holiday.date, holiday.area, holiday.name) in exact
        other_name = "" if is_known else _existing_holiday_name(names_by_day, holiday)
        fits = FIRST_DAY <= holiday.date <= LAST_DAY and len(holiday.name) <= MAX_NAME_LENGTH
        default_tick = line.trouble is None and not other_name
        is_ticked = ticks.get(key, (saved or {}).get(record_key, default_tick))
        is_addable = fits and not is_known and line.trouble is not HolidayProblem.REPEATED
        rows.append(
            HolidayPreviewRow(
                line,
                key,
                is_known=is_known,
                other_holiday_name=other_name,
                chosen=is_addable and is_ticked,
                is_unseen=is_addable and key not in ticks,
            )
        )
    return rows


def changed_ticks(
    read: Reading, lines: Sequence[HolidayLine], form: MultiDict[str, str], saved: Mapping[str, bool]
) -> dict[str, bool]:
    """Return the ticks that the user has changed, on this form or earlier, by record key."""
    before, after = (
        compare_with_calendar(read, lines, form_data, saved) for form_data in (MultiDict[str, str](), form)
    )
    rows = zip(record_keys(line.at for line in lines), before, after, strict=True)
    return {**saved, **{record: new.chosen for record, old, new in rows if new.chosen != old.chosen}}


def _existing_holiday_name(names_by_day: Mapping[tuple[dt.date, str], str], holiday: SeedHoliday) -> str:
    """Return the name of an existing holiday on the same day in the area, its region or the nation."""
    return next(
        filter(None, (names_by_day.get((holiday.date, area)) for area in areas_of_code(holiday.area)[::-1])), ""
    )


class HolidayImporter(TableImporter):
    """Imports holidays, for administrators."""

    kind = ImportKind.HOLIDAYS
    title = _l("Import holidays")
    outdated_message = _l("The calendar changed while you were viewing it. Review it again, then confirm.")
    file_extensions = (*TABLE_ENDINGS, ".ics")
    scope = ""

    def __init__(self) -> None:
        if not opens("holidays.file_submit"):
            abort(403)

    @classmethod
    @override
    def for_scope(cls, _read: Reading, _scope: str, /) -> Self:
        return cls()

    @override
    def url(self, import_id: int | None = None, /) -> str:
        return url_for("imports.show" if import_id else "holidays.file_form", import_id=import_id)

    @override
    def form(self, _read: Reading, /) -> ImportPage:
        return ImportPage("holidays/import.html", {"areas": served_area_choices(), "sent": HolidayImportAction()})

    @override
    def reader(self, _name: str, options: Mapping[str, Any], /) -> HolidayReader:
        today = day_of(composition().engine.clock.now())
        return HolidayReader(find_area, chosen_area(options), options["text"], today=today)

    @override
    def read(self, read: Reading, name: str, file: bytes, /) -> ParsedFile:
        if len(file) > MAX_FILE_BYTES:
            raise too_large(SizeLimit.MEGABYTES, MAX_FILE_BYTES // 1_000_000)
        # Phone and ID numbers are masked before the text is stored.
        reader = self.reader(name, {"area": chosen_area(request.form), "text": mask_numbers(decode(file))})
        opened = open_holidays(file, with_hidden=UploadOptions().with_hidden)
        return read_table(read.session, reader, opened, {}, office=current_user_office())

    @override
    def refusal(self, error: FileUnreadable, name: str, /) -> list[str]:
        if error.reason in {
            UnreadableReason.OLD_FORMAT,
            UnreadableReason.ENCRYPTED,
            UnreadableReason.GARBLED,
            UnreadableReason.TOO_LARGE,
        }:
            return super().refusal(error, name)
        return [
            _("No holidays were found. Upload a table (Excel or CSV) with dates and names, or a calendar file (.ics)."),
            *file_notices(error.causes),
        ]

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        holiday_list = load_holidays(stored.content)
        draft = draft_of(stored)
        lines = compare_with_calendar(read, holiday_list.lines, request.form, draft.get("ticks"))
        days = selected_holidays(lines)
        findings = (
            finding for finding in holiday_list.findings if finding.code is not Code.ASSUMED or not stored.source
        )
        note_form = ImportNoteForm({"note": draft.get("note", "")})
        if note_form.has_note:
            note_form.validate()
        context = {
            "lines": lines,
            "chosen": days,
            "moves": preview_moved_due_dates(read, CalendarChange(add=days)) if days else None,
            "changed": False,
            "is_revised": HolidayImportAction().has_preview,
            "notices": file_notices(findings),
            "note_form": note_form,
            "troubles": PROBLEM_MESSAGES,
            "areas": served_area_choices(),
            "area_name": area_name,
            "has_rejected": any(line.trouble for line in holiday_list.lines),
        }
        return ImportPage("holidays/import_preview.html", options_of(stored) | draft | context)

    @override
    def save_draft(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        form = request.form
        lines = load_holidays(stored.content).lines
        typed = {name: form[name] for name in ("note", "area") if name in form}
        if "text" in form:
            typed["text"] = mask_numbers(form["text"])
        update_draft(stored, ticks=changed_ticks(uow, lines, form, draft_of(stored).get("ticks", {})), **typed)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> ChangeCalendar | None:
        lines = compare_with_calendar(uow, load_holidays(stored.content).lines, request.form)
        if not selected_holidays(lines) or any(line.is_unseen for line in lines):
            return None
        previewed_revision = HolidayImportAction().calendar_revision
        return ChangeCalendar(
            CalendarChange(add=selected_holidays(lines)),
            import_note(request.form),
            previewed_revision,
            stored.id,
            stored.revision,
        )

    @override
    def submit(self, command: ChangeCommand[Any], /) -> None:
        try:
            super().submit(command)
        except (HolidayRefused, RequestOutdated) as error:
            raise PreviewOutdated(target=True) from error
        recalculate_briefly()

    @override
    def result(self, _read: Reading, stored: StoredImport, /) -> ImportPage:
        context = {"outcome": outcome_of(stored), "has_rejected": bool(load_holidays(stored.content).lines)}
        return ImportPage("holidays/import_result.html", context)

    @override
    def rejected(self, _read: Reading, stored: StoredImport, /) -> bytes:
        lines = load_holidays(stored.content).lines
        return pages.reasons_workbook(
            (line.at, line.text, str(PROBLEM_MESSAGES[line.trouble])) for line in lines if line.trouble
        )


@blueprint.get("/import")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Holiday import form"), expect.ADMINS)
def file_form() -> str:
    """Show the upload form."""
    return pages.upload_page(HolidayImporter())


@blueprint.post("/import")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Import holidays from a file"), expect.ADMINS.checked)
def file_submit() -> tuple[str, int] | Response:
    """Preview a file's holidays and the due dates that they would move, or import them."""
    importer = HolidayImporter()
    sent = HolidayImportAction()
    file = flow.uploaded_file()
    import_id = sent.import_id or 0
    errors = []
    try:
        is_unchanged = False
        if import_id and not file:
            import_id, is_unchanged = _update_preview(importer, import_id, sent.revision)
        elif sent.act == "shipped":
            import_id = flow.store_text(importer, _("New holidays in this version"), _shipped_csv())
        elif file:
            import_id = flow.store_file(importer, file)
        else:
            import_id = flow.store_text(importer, _("Text of the file"), sent.text)
        if sent.act == "confirm" and (is_unchanged or not sent.has_preview):
            flow.apply_once(importer, import_id)
    except flow.ReadingRefused as refusal:
        return pages.upload_page(importer, refusal.args), 422
    except TooMuchText as error:
        return pages.import_page(importer, import_id, errors=[too_long_message(len(error.text), error.longest)]), 422
    except (PreviewOutdated, QuestionsOpen) as error:
        errors = [flow.refusal_of(importer, error)]
    with reading() as read:
        stored = importer.find(read, import_id)
        if stored.state == ImportState.UNDONE:
            return redirect(importer.url(import_id), code=303)
        outcome = outcome_of(stored) if stored.state == ImportState.APPLIED else None
    if outcome is None:
        keep_page()
        return pages.import_page(importer, import_id, errors=errors), 409 if errors else 200
    count = outcome["added"]
    flash(ngettext("%(num)d holiday added to the calendar.", "%(num)d holidays added to the calendar.", count), "done")
    return redirect(url_for("holidays.change", revision=outcome["revision"]), code=303)


def _update_preview(importer: HolidayImporter, import_id: int, seen_revision: int | None) -> tuple[int, bool]:
    """Read a preview again if its text or area was edited. Return the id to show, and whether nothing was edited."""
    flow.save_draft(importer, import_id, seen_revision)
    with reading() as read:
        stored = importer.find(read, import_id)
        require_preview(stored, seen_revision)
        options = options_of(stored)
        name = stored.name
        revision = stored.revision
        area = chosen_area(request.form)
        is_same_text = (
            request.form.get("text", options["text"]).strip().splitlines() == options["text"].strip().splitlines()
        )
        if is_same_text and area == options["area"]:
            return import_id, True
        parsed = flow.read_again(read, importer, stored, choices_of(stored), area=area) if is_same_text else None
    if parsed is None:
        import_id = flow.store_text(importer, name, HolidayImportAction().text)
        flow.save_draft(importer, import_id)
        return import_id, False
    transact(partial(flow.save_reading, importer=importer, import_id=import_id, parsed=parsed, revision=revision))
    return import_id, False


def _shipped_csv() -> str:
    """Return the holidays that an upgrade has brought as text to import. Raises `ReadingRefused` without any."""
    with reading() as read:
        holidays = new_shipped_holidays(read.session, served_holiday_areas(read.session))
    if not holidays:
        raise flow.ReadingRefused(_("This version has no more new holidays to review."))
    return as_csv(holidays).decode()


def chosen_area(form: Mapping[str, str]) -> str:
    """Return the area that the form names, or else the whole country."""
    return find_area(form.get("area", "")) or NATION


def import_note(form: Mapping[str, str]) -> str:
    """Return the typed note, or a standard one if it is empty."""
    return validate_text_length(form.get("note", "").strip(), MAX_NOTE_LENGTH) or str(_("Import holidays"))
