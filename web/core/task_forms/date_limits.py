"""The earliest and the latest day of a date field, and what is said of a day beyond them or on which nobody works."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from web.core.task_forms.checks import Doubt, doubt
from web.core.text.formatting import bangkok_date, long_date, weekday_date

EARLIEST: Final = "earliest"
LATEST: Final = "latest"
TODAY: Final = "today"
YEAR: Final = 365
_CENTURY: Final = 100
FURTHEST: Final = _CENTURY * YEAR


@dataclass(frozen=True, slots=True)
class Limit:
    """One end of what a date may be: a day, and how many days after it, where negative before it."""

    side: str
    day: str  # `today`, the name of a known day, or FEEL behind `=`
    days: int = 0
    asks: bool = False  # a day beyond it may be right
    say: str = ""  # the rule in the form's own words


NOT_PAST: Final = (Limit(EARLIEST, TODAY),)


@dataclass(frozen=True, slots=True)
class KnownDay:
    """A day from which limits count, with what it is in words; `refusal` is all that is said where it is passed."""

    day: dt.date
    what: str
    refusal: str = ""


@dataclass(frozen=True, slots=True)
class Days:
    """What the place of a form knows of days: some by name, and what a day off is called."""

    known: Callable[[str], KnownDay | None] = lambda _name: None
    off: Callable[[dt.date], str] = lambda _day: ""


def read_limits(own: Mapping[str, object]) -> tuple[Limit, ...]:
    """Read the limits of a field: on each side one or a list, each a day alone or an object; what is none is left."""
    found = []
    for side in (EARLIEST, LATEST):
        said = own.get(side)
        for one in said if isinstance(said, list) else [said]:
            row = one if isinstance(one, Mapping) else {"day": one}
            day, days = row.get("day"), row.get("days", 0)
            if isinstance(day, str) and day and isinstance(days, int) and abs(days) <= FURTHEST:
                found.append(Limit(side, day, days, asks=row.get("ask") is True, say=str(row.get("say") or "")))
    return tuple(found)


def day_in(value: object) -> dt.date | None:
    """Return the day that a value names in Thailand, None where it names none."""
    if isinstance(value, str):
        try:
            value = dt.datetime.fromisoformat(value)
        except ValueError:
            return None
    if isinstance(value, dt.datetime) and value.tzinfo is None:
        return value.date()
    return bangkok_date(value) if isinstance(value, dt.date) else None


def beyond_limits(limits: Mapping[Limit, KnownDay | None], place: str, day: dt.date, *, label: str) -> Iterator[Doubt]:
    """Yield what is said of a day beyond its limits: the nearest refusal first, so that the day it names is taken."""
    passed = []
    for limit, known in limits.items():
        beyond = (day - known.day).days - limit.days if known else 0
        if (
            known
            and dt.MINYEAR + _CENTURY < known.day.year < dt.MAXYEAR - _CENTURY
            and (beyond < 0 if limit.side == EARLIEST else beyond > 0)
        ):
            passed.append((limit, known, beyond))
    for limit, known, beyond in sorted(passed, key=lambda one: (one[0].asks, -abs(one[2]), not one[1].refusal)):
        edge = day - dt.timedelta(days=beyond)
        told = _question(limit, known, day) if limit.asks else _refusal(limit, known, edge, label)
        yield replace(doubt(place, day, told, refuses=not limit.asks), nearest=None if limit.asks else edge)


def about_day_off(place: str, day: dt.date, name: str) -> Doubt:
    """Return the question about a day on which the offices are closed."""
    told = _("%(date)s is a holiday (%(name)s). Is the date right?", date=long_date(day), name=name)
    return doubt(place, day, told, refuses=False)


def _question(limit: Limit, known: KnownDay, day: dt.date) -> str:
    return limit.say or _("%(date)s is %(when)s. Is the date right?", date=long_date(day), when=_when(limit, known))


def _refusal(limit: Limit, known: KnownDay, edge: dt.date, label: str) -> str:
    if known.refusal and not limit.days and not limit.say:
        return known.refusal
    rule = limit.say or _("“%(label)s” must not be %(when)s.", label=label, when=_when(limit, known))
    if limit.side == EARLIEST:
        nearest = _("The first possible day is %(day)s.", day=weekday_date(edge))
    else:
        nearest = _("The last possible day is %(day)s.", day=weekday_date(edge))
    return f"{rule} {nearest}"


def _when(limit: Limit, known: KnownDay) -> str:
    """Return in words the days that lie beyond a limit."""
    return " ".join(_beyond(limit, known.what.replace("“", " “")).split())  # Thai, too, has a blank before a quotation


def _beyond(limit: Limit, what: str) -> str:
    is_first = limit.side == EARLIEST
    if not limit.days:
        return str(_("before %(what)s", what=what) if is_first else _("after %(what)s", what=what))
    years, rest = divmod(abs(limit.days), YEAR)
    span = ngettext("%(num)d day", "%(num)d days", abs(limit.days)) if rest else _years(years)
    said = {
        (True, True): _("more than %(span)s before %(what)s", span=span, what=what),
        (True, False): _("earlier than %(span)s after %(what)s", span=span, what=what),
        (False, True): _("later than %(span)s before %(what)s", span=span, what=what),
        (False, False): _("more than %(span)s after %(what)s", span=span, what=what),
    }
    return str(said[is_first, limit.days < 0])


def _years(count: int) -> str:
    return str(ngettext("%(num)d year", "%(num)d years", count))
