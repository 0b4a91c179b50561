"""`saanphaen clocks`: how a statutory due date is counted."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

import click

from web.cli.day_options import Day
from web.cli.output import say, say_json

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

_UNITS: Final = {"working": "working days", "calendar": "calendar days", "months": "months", "years": "years"}


@click.group("clocks")
def command() -> None:
    """Statutory clocks: due dates in working or calendar days."""


@command.command()
@click.option("--start", required=True, type=Day(), help="The day of the event, YYYY-MM-DD.")
@click.option("--days", "number", required=True, type=int, help="How many of the unit; negative counts back.")
@click.option(
    "--unit",
    required=True,
    type=click.Choice(["working", "calendar", "months", "years"]),
    help="What is counted: working days, calendar days, months or years.",
)
@click.option("--area", default="TH", show_default=True, help="Whose holidays: a province such as TH-52, or TH.")
@click.option("--json", "as_json", is_flag=True, help="For machines.")
def explain(*, start: dt.date, number: int, unit: str, area: str, as_json: bool) -> None:
    """Count a due date and tell every day that was passed over, with its reason and source.

    The first day is not counted; a last day that is no working day rolls on to the next one.
    Holidays come from the installation's database where there is one, else from the shipped table.
    """
    from workflows.calendar.errors import PeriodTooLong
    from workflows.calendar.seed import FIRST_YEAR
    from workflows.calendar.sums import lines_of
    from workflows.clocks import explain as explained
    from workflows.organization.errors import UnknownUnit

    area = area.upper()
    try:
        with installed_calendar() as session:
            found = explained(session, start, number, unit, area)
    except (UnknownUnit, PeriodTooLong) as error:
        raise click.UsageError(error.message) from error
    if as_json:
        say_json(found.as_json())
        return
    say(f"{found.due.isoformat()} is day {found.counted} ({_UNITS[unit]} of {area}, counted from {start.isoformat()})")
    for line in lines_of(found.start, found.due, found.skipped):
        if line.day_off is not None:
            source = f" ({line.day_off.source})" if line.day_off.source else ""
            say(f"  not counted: {line.first.isoformat()} {line.day_off.name}{source}")
        elif line.numbers is not None:
            first, last = line.numbers
            days = f"day {first}" if first == last else f"days {first}-{last}"
            say(f"  {days}: {line.first.isoformat()}" + (f" to {line.last.isoformat()}" if last > first else ""))
    if min(found.start, found.due).year < FIRST_YEAR:
        say(f"Not certain: the days off before {FIRST_YEAR} are not in the calendar as it is shipped.")
    if found.provisional:
        say("Provisional: not all days off of that time are announced yet.")


@contextmanager
def installed_calendar() -> Iterator[Session | None]:
    """Open the installation's own calendar; None where there is no database yet, so that the shipped one counts."""
    from web.cli.context import opened, read_settings
    from web.core.config.databases import revision_at

    if revision_at(read_settings().database_url) is None:
        yield None
        return
    with opened() as engine, engine.reading() as read:
        yield read.session
