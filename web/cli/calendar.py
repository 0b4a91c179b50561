"""`saanphaen calendar`: the days off by which due dates are counted; open due dates follow every change."""

from __future__ import annotations

import datetime as dt
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

import click
from typing_extensions import override

from web.cli.day_options import Day
from web.cli.output import progress, say, say_json, table

if TYPE_CHECKING:
    from engine import ProcessEngine
    from workflows.calendar import Change
    from workflows.calendar.queries import HeldHoliday


class _Year(click.IntRange):
    @override
    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Read a year; 69 and 2026 are 2569."""
        from workflows.thai import BUDDHIST_ERA, whole_year

        year = whole_year(click.INT.convert(value, param, ctx))
        return super().convert(year + BUDDHIST_ERA if year + BUDDHIST_ERA in _YEARS else year, param, ctx)


_YEARS: Final = range(2500, 2700)  # of the Buddhist era: one of the common era is none of them
_YEAR: Final = _Year(_YEARS[0], _YEARS[-1])
_NUMBER: Final = click.IntRange(1, 2**63 - 1)
_KINDS: Final = ("annual", "substitution", "special", "regional")
_NOTE = click.option("--note", required=True, help="Why: the announcement behind it. It stands in every history.")
_DRY = click.option("--dry-run", is_flag=True, help="Only tell what would move.")


@click.group("calendar")
def command() -> None:
    """Days off by area, with their sources."""


@command.command("list")
@click.option("--year", required=True, type=_YEAR, help="Of either era: 2570 or 2027.")
@click.option("--fiscal", is_flag=True, help="The fiscal year, from 1 October of the year before.")
@click.option("--area", default="", help="What an office there has: TH, NORTH, TH-52. All areas, unless given.")
@click.option("--json", "as_json", is_flag=True, help="For machines.")
def list_(*, year: int, fiscal: bool, area: str, as_json: bool) -> None:
    """List the days off of a year."""
    found = _read_year(year, area, fiscal=fiscal)
    if as_json:
        say_json([_as_json(holiday) for holiday in found])
        return
    heads = ("number", "date", "name", "kind", "area", "source")
    rows = [
        (day.id, "not announced yet" if day.until else day.date, day.name, day.kind, day.area, day.source or "")
        for day in found
    ]
    table("", heads, rows)


@command.command()
@click.option("--date", "day", required=True, type=Day(), help="YYYY-MM-DD.")
@click.option("--name", required=True)
@click.option("--kind", type=click.Choice(_KINDS), default="special", show_default=True)
@click.option("--area", default="TH", show_default=True, help="The nation, a region (NORTH) or a province (TH-52).")
@click.option("--source", help="Resolution or announcement with number and date; nothing where it is not known.")
@click.option("--announced-on", type=Day(), help="YYYY-MM-DD.")
@_NOTE
@_DRY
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
    """Add a day off."""
    from workflows.calendar import Change, Kind, SeedHoliday

    holiday = SeedHoliday(day, name, Kind(kind), area, source, announced_on)
    _change(Change(add=[holiday]), note, dry_run=dry_run)


@command.command()
@click.argument("number", type=_NUMBER)
@_NOTE
@_DRY
def withdraw(*, number: int, note: str, dry_run: bool) -> None:
    """Make the day off with this number (see `list`) a working day."""
    from workflows.calendar import Change

    _change(Change(withdraw=[number]), note, dry_run=dry_run)


@command.command()
@click.argument("day", type=Day())
@_NOTE
def announced(*, day: dt.date, note: str) -> None:
    """Note that all days off are announced until a day: what is due before it is no longer provisional."""
    from workflows.calendar import Change

    _change(Change(announced_until=day), note, dry_run=False)


@command.command("import")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--area", default="TH", show_default=True, help="Of the lines that name none.")
@_NOTE
@_DRY
@click.pass_context
def import_(ctx: click.Context, *, file: Path, area: str, note: str, dry_run: bool) -> None:
    """Take the days off of a table (Excel, LibreOffice, CSV) or iCalendar file into the calendar.

    What stands there already, or is worked by the civil service, is passed over. The exit status is 1 when lines could
    not be read; the others are taken.
    """
    from web.text.areas import find_area
    from web.text.lists import notices_of
    from workflows.calendar import Change
    from workflows.calendar.imports import Trouble, decode, read_lines
    from workflows.lists.findings import Finding
    from workflows.organization.geography import areas_of_code

    areas_of_code(area)
    left_out: list[Finding] = []
    text = decode(file.read_bytes(), left_out)
    for notice in notices_of(left_out):
        click.echo(notice, err=True)
    lines = read_lines(text, area_of=find_area, area=area)
    known = _known()
    new, unread = [], 0
    for line in lines:
        day, at = line.holiday, f"{line.sheet}, line {line.number}".lstrip(", ")
        if day is None or line.trouble is not None:
            unread += line.trouble not in {Trouble.WORKED, Trouble.REPEATED, Trouble.CANCELLED, Trouble.SOME_HOURS}
            say(f"{at}: {str(line.trouble).replace('_', ' ')}: {line.text}")
        elif (day.date, day.area, day.name) in known:
            say(f"{at}: known already: {day.date} {day.name}")
        else:
            say(f"{at}: {day.date} {day.name} ({day.area})")
            new.append(day)
    if new:
        _change(Change(add=new), note, dry_run=dry_run)
    else:
        say("Nothing new.")
    ctx.exit(1 if unread else 0)


@command.command()
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
@click.option("--year", required=True, type=_YEAR, help="Of either era: 2570 or 2027.")
@click.option("--fiscal", is_flag=True, help="The fiscal year, from 1 October of the year before.")
@click.option("--area", default="", help="What an office there has. All areas, unless given.")
def export(*, file: Path, year: int, fiscal: bool, area: str) -> None:
    """Write the days off of a year into a file: FILE.ics for calendars, FILE.csv for spreadsheets."""
    from engine import SystemClock
    from workflows.calendar.exports import as_csv, as_icalendar

    found = _read_year(year, area, fiscal=fiscal)
    is_calendar = file.suffix.lower() == ".ics"
    name = f"วันหยุดราชการ {year}"
    file.write_bytes(as_icalendar(found, name=name, now=SystemClock().now()) if is_calendar else as_csv(found))
    say(f"{sum(day.until is None for day in found)} days off in {file}")


def _change(change: Change, note: str, *, dry_run: bool) -> None:
    """Change the calendar and let open due dates follow; or only tell what would move."""
    from web.cli.context import opened
    from workflows.calendar import day_of
    from workflows.organization.areas import areas_of
    from workflows.recounts import announce, preview

    with opened() as engine:
        if dry_run:
            with engine.reading() as read:
                seen = preview(read.session, change, areas_of=areas_of, now=read.now)
            for clock in seen.moved:
                say(f"{clock.unit} {clock.name}: {day_of(clock.old_due)} -> {day_of(clock.due)}")
            say(f"{len(seen.moved)} of {seen.looked_at} open due dates would move; nothing was changed.")
            return
        with engine.unit_of_work() as uow:
            recount = announce(uow, change, note=note)
            revision, total = recount.revision_id, recount.total
        say(f"{_move(engine, revision, total)} of {total} open due dates moved.")


def _move(engine: ProcessEngine, revision: int, total: int) -> int:
    from workflows.install import recounting
    from workflows.recounts.queries import find_recount

    duty = recounting()
    with progress("Counting due dates") as tell:
        while True:
            with engine.unit_of_work() as uow:
                done = duty.run(uow)
                recount = find_recount(uow.session, revision)
                seen, moved = (recount.seen, recount.moved) if recount else (0, 0)
            tell(seen, total)
            if not done:
                return moved


def _known() -> set[tuple[dt.date, str, str]]:
    from web.cli.context import opened
    from workflows.calendar.queries import holidays_of
    from workflows.recounts.announcing import FIRST_DAY, LAST_DAY

    with opened() as engine, engine.reading() as read:
        return {(day.date, day.area, day.name) for day in holidays_of(read.session, FIRST_DAY, LAST_DAY)}


def _read_year(year: int, area: str, *, fiscal: bool) -> list[HeldHoliday]:
    from web.cli.context import opened
    from workflows.calendar import year_of
    from workflows.calendar.queries import holidays_of
    from workflows.organization.geography import areas_of_place

    first, last = year_of(year, fiscal=fiscal)
    with opened() as engine, engine.reading() as read:
        return holidays_of(read.session, first, last, areas_of_place(area) if area else ())


def _as_json(holiday: HeldHoliday) -> dict[str, object]:
    return {
        "number": holiday.id,
        "date": None if holiday.until else holiday.date.isoformat(),
        "name": holiday.name,
        "kind": str(holiday.kind),
        "area": holiday.area,
        "source": holiday.source,
        "announced_on": holiday.announced_on.isoformat() if holiday.announced_on else None,
    }
