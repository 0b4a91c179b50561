"""Reads and prints FEEL values as JSON on the command line, without losing numeric precision."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from decimal import Decimal
from functools import cache
from typing import Any, Final, NoReturn

import click

_MAX_BYTES: Final = 5_000_000
_PLAIN_DIGITS: Final = 40  # longer numbers are printed in scientific notation
_INDENT: Final = 2


def read_variables(ctx: click.Context, parameter: click.Parameter, name: str | None) -> dict[str, Any]:  # noqa: ARG001
    """Read variables from a JSON file or standard input (`-`), keeping numbers exact. This is an option callback."""
    if name is None:
        return {}
    try:
        text = _read_limited(name).decode("utf-8-sig")
        variables = json.loads(text, parse_float=Decimal, parse_constant=_reject_constant)
        _check_depth(variables)
    except OSError as error:
        raise click.BadParameter(f"Expected a file to read, but {name}: {error.strerror or error}.") from error
    except (ValueError, RecursionError) as error:
        reason = "it is nested too deeply" if isinstance(error, RecursionError) else error
        raise click.BadParameter(f"Expected JSON in {name}, but {reason}.") from error
    if not isinstance(variables, dict):
        raise click.BadParameter(f"Expected a JSON object of variables in {name}, but it holds something else.")
    return variables


def _check_depth(value: object) -> None:
    """Raise RecursionError for a value too deep for Python code. Since Python 3.12, the JSON parser accepts those."""
    if isinstance(value, dict):
        for child in value.values():
            _check_depth(child)
    elif isinstance(value, list):
        for child in value:
            _check_depth(child)


def read_moment(ctx: click.Context, parameter: click.Parameter, text: str | None) -> dt.datetime:  # noqa: ARG001
    """Parse an ISO 8601 time with a UTC offset, defaulting to the current time. This is an option callback."""
    from saanphaen.engine import SystemClock

    if text is None:
        return SystemClock().now()
    try:
        moment = dt.datetime.fromisoformat(text)
    except ValueError as error:
        raise click.BadParameter(f"Expected a moment such as 2026-10-01T08:30:00+07:00, but got {text!r}.") from error
    if moment.tzinfo is None:
        raise click.BadParameter(f"Expected a moment with its offset, such as +07:00, but got {text!r}.")
    return moment


@contextmanager
def working_day_functions() -> Iterator[Mapping[str, Callable[..., Any]]]:
    """Yield the FEEL functions for working days.

    They open the installation's calendar on first use, or use the shipped calendar if there is no installation.
    """
    from saanphaen.engine import ADD_WORKING_DAYS, WORKING_DAYS_BETWEEN
    from saanphaen.web.cli.processes.clocks import installed_calendar
    from saanphaen.workflows.core.calendar import UnitCalendar
    from saanphaen.workflows.core.places.geography import areas_or_nation

    calendar = UnitCalendar(areas_or_nation)
    with ExitStack() as stack:
        session = cache(lambda: stack.enter_context(installed_calendar()))
        yield {
            ADD_WORKING_DAYS: lambda day, count, unit: calendar.add(session(), day, count, unit),
            WORKING_DAYS_BETWEEN: lambda start, end, unit: calendar.between(session(), start, end, unit),
        }


def print_value(value: object) -> None:
    """Print a value as JSON, with exact numbers and ISO strings for dates, times and durations."""
    import orjson

    def encode_decimal(number: object) -> orjson.Fragment:
        if isinstance(number, Decimal):
            is_plain = abs(number.adjusted()) < _PLAIN_DIGITS
            return orjson.Fragment((f"{number:f}" if is_plain else str(number)).encode())
        raise TypeError(f"{type(number).__name__} is not JSON")

    click.echo(orjson.dumps(value, default=encode_decimal, option=orjson.OPT_INDENT_2).decode())


def warn(text: str) -> None:
    """Print a message to standard error as one line."""
    click.echo(" ".join(text.split()), err=True)


def _read_limited(name: str) -> bytes:
    with click.open_file(name, "rb") as file:
        data: bytes = file.read(_MAX_BYTES + 1)
    if len(data) > _MAX_BYTES:
        raise ValueError(f"it is larger than {_MAX_BYTES} bytes")
    return data


def _reject_constant(text: str) -> NoReturn:
    raise ValueError(f"{text} is not a JSON number")
