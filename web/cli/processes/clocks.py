"""`saanphaen clocks`: explain how a statutory due date is calculated."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.day_options import DateParamType
from saanphaen.web.cli.output import print_as_json, print_line

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

_UNITS: Final = {"working": "working days", "calendar": "calendar days", "months": "months", "years": "years"}


@click.group("clocks")
def command() -> None:
    """Calculate due dates in working or calendar days."""


@command.command()
@click.option("--start", required=True, type=DateParamType(), help="The date to count from, as YYYY-MM-DD.")
@click.option(
    "--days",
    "number",
    required=True,
    type=int,
    help="The length of the period, in --unit. A negative number counts backwards.",
)
@click.option(
    "--unit",
    required=True,
    type=click.Choice(["working", "calendar", "months", "years"]),
    help="The unit of the period: working days, calendar days, months or years.",
)
@click.option(
    "--area", default="TH", show_default=True, help="Use the holidays of this province (TH-52) or of the nation (TH)."
)
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
def explain(*, start: dt.date, number: int, unit: str, area: str, as_json: bool) -> None:
    """Calculate a due date and explain the result.

    The output lists every skipped day with its reason and source. The start date is not counted. If the period ends on
    a non-working day, it is extended to the next working day. Holidays come from the installation's database, or from
    the built-in list if there is no database.
    """
    from saanphaen.workflows.core.calendar.breakdown import break_down_period
    from saanphaen.workflows.core.calendar.errors import PeriodTooLong
    from saanphaen.workflows.core.calendar.shipped_holidays import FIRST_YEAR
    from saanphaen.workflows.core.places.errors import UnknownUnit
    from saanphaen.workflows.deadlines.due_dates import explain as explain_due_date

    area = area.upper()
    try:
        with installed_calendar() as session:
            explanation = explain_due_date(session, start, number, unit, area)
    except (UnknownUnit, PeriodTooLong) as error:
        raise click.UsageError(error.message) from error
    if as_json:
        print_as_json(explanation.as_json())
        return
    basis = f"{_UNITS[unit]} of {area}, counted from {start.isoformat()}"
    print_line(f"{explanation.due.isoformat()} is day {explanation.counted} ({basis})")
    for span in break_down_period(explanation.start, explanation.due, explanation.skipped):
        if span.non_working_day is not None:
            source = f" ({span.non_working_day.source})" if span.non_working_day.source else ""
            print_line(f"  not counted: {span.first.isoformat()} {span.non_working_day.name}{source}")
        elif span.numbers is not None:
            first, last = span.numbers
            days = f"day {first}" if first == last else f"days {first}-{last}"
            print_line(f"  {days}: {span.first.isoformat()}" + (f" to {span.last.isoformat()}" if last > first else ""))
    if min(explanation.start, explanation.due).year < FIRST_YEAR:
        print_line(f"Not certain: the days off before {FIRST_YEAR} are not in the calendar as it is shipped.")
    if explanation.provisional:
        print_line("Tentative: not all days off of that time are announced yet.")


@contextmanager
def installed_calendar() -> Iterator[Session | None]:
    """Yield a session for the installation's calendar, or None for the shipped one if there is no database."""
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.core.config.databases import read_schema_revision

    if read_schema_revision(read_settings().database_url) is None:
        yield None
        return
    with open_installation() as engine, engine.reading() as read:
        yield read.session
