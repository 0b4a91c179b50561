"""`saanphaen calendar`: manage holidays. Every change recalculates the open due dates.

A holiday with `until` set is a placeholder whose date has not been announced yet.
"""

from __future__ import annotations

import datetime as dt
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

import click
from typing_extensions import override

from saanphaen.web.cli.day_options import DateParamType
from saanphaen.web.cli.importing.choice_options import choice_options_without
from saanphaen.web.cli.output import print_as_json, print_line, print_table, progress
from saanphaen.workflows.core.fiscal_years import to_buddhist_year

if TYPE_CHECKING:
    from collections.abc import Callable

    from saanphaen.engine import ProcessEngine, UnitOfWork
    from saanphaen.workflows.core.calendar import CalendarChange
    from saanphaen.workflows.core.calendar.queries import StoredHoliday
    from saanphaen.workflows.imports.readers.interpretation.choices import Choices


class _Year(click.IntRange):
    @override
    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Convert a year to the Buddhist Era. For example, 69 and 2026 both become 2569."""
        from saanphaen.workflows.core.thai import expand_short_year

        year = expand_short_year(click.INT.convert(value, param, ctx))
        return super().convert(to_buddhist_year(year) if to_buddhist_year(year) in _YEARS else year, param, ctx)


_YEARS: Final = range(2500, 2700)  # Buddhist Era; no current Common Era year is in this range
_YEAR: Final = _Year(_YEARS[0], _YEARS[-1])
_HOLIDAY_ID: Final = click.IntRange(1, 2**63 - 1)
_KINDS: Final = ("annual", "substitution", "special", "regional")
_NOTE_OPTION = click.option(
    "--note", required=True, help="The reason, such as an announcement. It is recorded with each due date that moves."
)
_DRY_RUN_OPTION = click.option(
    "--dry-run", is_flag=True, help="Show which due dates would move, without changing anything."
)


@click.group("calendar")
def command() -> None:
    """Manage the holidays used to calculate due dates."""


@command.command("list")
@click.option("--year", required=True, type=_YEAR, help="The year, in the Buddhist era (2570) or common era (2027).")
@click.option("--fiscal", is_flag=True, help="Use the fiscal year, which starts on 1 October of the previous year.")
@click.option(
    "--area", default="", help="Only holidays that apply in this area, such as TH, NORTH or TH-52. Default: all areas."
)
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
def list_(*, year: int, fiscal: bool, area: str, as_json: bool) -> None:
    """List the holidays of a year."""
    holidays = _read_year(year, area, fiscal=fiscal)
    if as_json:
        print_as_json([_as_json(holiday) for holiday in holidays])
        return
    headings = ("number", "date", "name", "kind", "area", "source")
    rows = [
        (
            holiday.id,
            "not announced yet" if holiday.until else holiday.date,
            holiday.name,
            holiday.kind,
            holiday.area,
            holiday.source or "",
        )
        for holiday in holidays
    ]
    print_table("", headings, rows)


@command.command()
@click.option("--date", "day", required=True, type=DateParamType(), help="The date of the holiday, as YYYY-MM-DD.")
@click.option("--name", required=True, help="The name of the holiday.")
@click.option("--kind", type=click.Choice(_KINDS), default="special", show_default=True, help="The kind of holiday.")
@click.option(
    "--area",
    default="TH",
    show_default=True,
    help="Where it applies: the nation (TH), a region (NORTH) or a province (TH-52).",
)
@click.option("--source", help="The number and date of the resolution or announcement, if known.")
@click.option("--announced-on", type=DateParamType(), help="The date of the announcement, as YYYY-MM-DD.")
@_NOTE_OPTION
@_DRY_RUN_OPTION
def add(
    *,
    day: dt.date,
    name: str,
    kind: str,
    area: str,
    source: str | None,
    announced_on: dt.date | None,
    note: str,
    dry_run: bool,
) -> None:
    """Add a holiday."""
    from saanphaen.workflows.core.calendar import CalendarChange, HolidayKind, SeedHoliday

    holiday = SeedHoliday(
        date=day, name=name, kind=HolidayKind(kind), area=area, source=source, announced_on=announced_on
    )
    _apply_change(CalendarChange(add=[holiday]), note, dry_run=dry_run)


@command.command()
@click.argument("number", type=_HOLIDAY_ID)
@_NOTE_OPTION
@_DRY_RUN_OPTION
def withdraw(*, number: int, note: str, dry_run: bool) -> None:
    """Turn a holiday back into a working day.

    Identify the holiday by the number that `saanphaen calendar list` shows.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.core.calendar.commands import withdrawal_of

    with open_installation() as engine, engine.reading() as read:
        change = withdrawal_of(read.session, number, read.now)
    _apply_change(change, note, dry_run=dry_run)


@command.command()
@click.argument("day", type=DateParamType())
@_NOTE_OPTION
def announced(*, day: dt.date, note: str) -> None:
    """Mark the holiday list as complete up to a date.

    Due dates before that date are no longer shown as tentative.
    """
    from saanphaen.workflows.core.calendar import CalendarChange

    _apply_change(CalendarChange(announced_until=day), note, dry_run=False)


@command.command("import")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--area", default="TH", show_default=True, help="The area for rows that do not specify one.")
@_NOTE_OPTION
@_DRY_RUN_OPTION
@choice_options_without("area")
@click.pass_context
def import_(ctx: click.Context, *, file: Path, area: str, choices: Choices, note: str, dry_run: bool) -> None:
    """Import holidays from a file.

    The file may be in Excel, LibreOffice, CSV or iCalendar format. Holidays that already exist, and days on which the
    civil service works, are skipped. If some rows cannot be read, the others are imported and the exit status is 1.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.importing.common import begin_import, read_rows
    from saanphaen.web.cli.language import use_language
    from saanphaen.web.core.text.areas import find_area
    from saanphaen.web.core.text.imports.causes import file_notices
    from saanphaen.workflows.core.calendar import CalendarChange, day_of
    from saanphaen.workflows.core.places.geography import areas_of_code
    from saanphaen.workflows.deadlines.holidays.stored_imports import HolidayReader, close_import, load_holidays
    from saanphaen.workflows.imports.models import ImportKind
    from saanphaen.workflows.imports.readers.formats.format_detection import load_file
    from saanphaen.workflows.imports.readers.interpretation.choices import reads_hidden
    from saanphaen.workflows.imports.readers.kinds.holidays.reader import HolidayProblem, open_holidays

    # Raises an error for an unknown area.
    areas_of_code(area)
    with use_language("en"), open_installation() as engine, engine.reading() as read:
        cells = open_holidays(load_file(file), with_hidden=reads_hidden(choices))
        reader = HolidayReader(find_area, area, today=day_of(read.now))
        parsed = read_rows(read.session, reader, cells, choices, dry_run=dry_run)
    holiday_list = load_holidays(parsed.content)
    for notice in file_notices(holiday_list.findings):
        click.echo(notice, err=True)
    known = _existing_holidays()
    new_holidays = []
    unreadable_count = 0
    for row in holiday_list.lines:
        holiday = row.holiday
        location = f"{row.sheet}, line {row.number}".lstrip(", ")
        if holiday is None or row.trouble is not None:
            # These rows are skipped deliberately, so they do not count as unreadable.
            if row.trouble not in {
                HolidayProblem.WORKED,
                HolidayProblem.REPEATED,
                HolidayProblem.CANCELLED,
                HolidayProblem.SOME_HOURS,
            }:
                unreadable_count += 1
            print_line(f"{location}: {str(row.trouble).replace('_', ' ')}: {row.text}")
        elif (holiday.date, holiday.area, holiday.name) in known:
            print_line(f"{location}: known already: {holiday.date} {holiday.name}")
        else:
            print_line(f"{location}: {holiday.date} {holiday.name} ({holiday.area})")
            new_holidays.append(holiday)

    def record(uow: UnitOfWork, revision: int) -> None:
        stored = begin_import(uow, ImportKind.HOLIDAYS, "", file, parsed)
        close_import(stored, new_holidays, revision, uow.now)
        uow.session.add(stored)

    if new_holidays:
        _apply_change(CalendarChange(add=new_holidays), note, dry_run=dry_run, record=record)
    else:
        print_line("Nothing new.")
    ctx.exit(1 if unreadable_count else 0)


@command.command()
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
@click.option("--year", required=True, type=_YEAR, help="The year, in the Buddhist era (2570) or common era (2027).")
@click.option("--fiscal", is_flag=True, help="Use the fiscal year, which starts on 1 October of the previous year.")
@click.option("--area", default="", help="Only holidays that apply in this area. Default: all areas.")
def export(*, file: Path, year: int, fiscal: bool, area: str) -> None:
    """Export the holidays of a year to FILE.

    Use the extension .ics for calendar programs or .csv for spreadsheets.
    """
    from saanphaen.engine import SystemClock
    from saanphaen.workflows.deadlines.holidays.exports import as_csv, as_icalendar

    holidays = _read_year(year, area, fiscal=fiscal)
    is_calendar = file.suffix.lower() == ".ics"
    name = f"วันหยุดราชการ {year}"
    file.write_bytes(as_icalendar(holidays, name=name, now=SystemClock().now()) if is_calendar else as_csv(holidays))
    print_line(f"{sum(holiday.until is None for holiday in holidays)} days off in {file}")


def _apply_change(
    change: CalendarChange, note: str, *, dry_run: bool, record: Callable[[UnitOfWork, int], None] | None = None
) -> None:
    """Change the calendar and recalculate the open due dates. A dry run only prints the dates that would move."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.core.calendar import day_of
    from saanphaen.workflows.core.places.calendar_areas import areas_of
    from saanphaen.workflows.deadlines.recalculation import announce, preview

    with open_installation() as engine:
        if dry_run:
            with engine.reading() as read:
                impact = preview(read.session, change, areas_of=areas_of, now=read.now)
            for deadline in impact.moved:
                print_line(f"{deadline.unit} {deadline.name}: {day_of(deadline.old_due)} -> {day_of(deadline.due)}")
            print_line(f"{len(impact.moved)} of {impact.checked_count} open due dates would move; nothing was changed.")
            return
        with engine.unit_of_work() as uow:
            recalculation = announce(uow, change, note=note)
            revision = recalculation.revision_id
            total = recalculation.total
            if record is not None:
                record(uow, revision)
        print_line(f"{_recalculate(engine, revision, total)} of {total} open due dates moved.")


def _recalculate(engine: ProcessEngine, revision: int, total: int) -> int:
    """Run the recalculation job to its end, and return the number of due dates that moved."""
    from saanphaen.workflows.deadlines.recalculation.queries import find_recalculation
    from saanphaen.workflows.install import recalculation_job

    scheduled_job = recalculation_job()
    with progress("Counting due dates") as report_progress:
        while True:
            with engine.unit_of_work() as uow:
                processed_count = scheduled_job.run(uow)
                recalculation = find_recalculation(uow.session, revision)
                checked, moved = (recalculation.seen, recalculation.moved) if recalculation else (0, 0)
            report_progress(checked, total)
            if not processed_count:
                return moved


def _existing_holidays() -> set[tuple[dt.date, str, str]]:
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.core.calendar.queries import holidays_between
    from saanphaen.workflows.deadlines.recalculation.commands import FIRST_DAY, LAST_DAY

    with open_installation() as engine, engine.reading() as read:
        return {
            (holiday.date, holiday.area, holiday.name)
            for holiday in holidays_between(read.session, FIRST_DAY, LAST_DAY)
        }


def _read_year(year: int, area: str, *, fiscal: bool) -> list[StoredHoliday]:
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.core.calendar import year_date_range
    from saanphaen.workflows.core.calendar.queries import holidays_between
    from saanphaen.workflows.core.places.geography import areas_of_place

    first, last = year_date_range(year, fiscal=fiscal)
    with open_installation() as engine, engine.reading() as read:
        return holidays_between(read.session, first, last, areas_of_place(area) if area else ())


def _as_json(holiday: StoredHoliday) -> dict[str, object]:
    return {
        "number": holiday.id,
        "date": None if holiday.until else holiday.date.isoformat(),
        "name": holiday.name,
        "kind": str(holiday.kind),
        "area": holiday.area,
        "source": holiday.source,
        "announced_on": holiday.announced_on.isoformat() if holiday.announced_on else None,
    }
