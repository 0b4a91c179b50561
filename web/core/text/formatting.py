"""Formats dates, times, numbers and delays, using the reader's era, Bangkok time and working days."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Sequence
from decimal import Decimal
from enum import StrEnum
from functools import lru_cache
from typing import NamedTuple
from urllib.parse import urlsplit

from babel.dates import format_date as babel_date
from flask import Flask
from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.text import labels
from saanphaen.web.core.text.form_text import form_text
from saanphaen.web.core.text.history_folding import repeats
from saanphaen.web.core.text.template_texts import install_texts, language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.typed_text import as_typed, too_long_message, with_whole_places
from saanphaen.web.core.text.years import install_years, uses_common_era
from saanphaen.workflows.core import calendar, fiscal_years
from saanphaen.workflows.core.calendar import BANGKOK, end_of, was_overdue_on_arrival
from saanphaen.workflows.core.fiscal_years import buddhist_year
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH, has_marker
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.numbers import format_number, without_exponent

_ONE_WORD = re.compile(r"[^\s\x00-\x1f\x7f\\]+")
_BARE_HOST = re.compile(r"[\w-]+(?:\.[\w-]+)+(?:/[^\s\\]*)?")
THAI_DIGITS = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")


class Urgency(StrEnum):
    """The groups of the inbox, most pressing first. `TODAY` and `THIS_WEEK` are only filters in its URL."""

    OVERDUE = "overdue"
    CAME_LATE = "came_late"  # The task was already overdue when it arrived.
    TODAY = "today"
    THIS_WEEK = "this_week"
    SOON = "soon"  # within five working days
    LATER = "later"


class DueChip(NamedTuple):
    """The text of a due date badge, with a matching icon and colour."""

    text: str
    kind: str  # the CSS style: "late" (overdue), "due" (due soon) or "plain"
    icon: str
    title: str


@lru_cache(maxsize=1_000)  # Each row of a list converts the current time and its own timestamps repeatedly.
def bangkok_date(moment: dt.datetime | dt.date) -> dt.date:
    """Return the calendar day in Bangkok."""
    return calendar.day_of(moment) if isinstance(moment, dt.datetime) else moment


def display_year(day: dt.date) -> int:
    """Return the year in the Buddhist Era for Thai, and in the Common Era for English."""
    return buddhist_year(day) if language() == "th" else day.year


def _short_year(day: dt.date) -> str:
    return str(day.year) if uses_common_era() else f"{display_year(day) % 100:02}"


@lru_cache(maxsize=4_000)
def _format_date(day: dt.date, pattern: str, locale: str) -> str:
    return babel_date(day, pattern, locale=locale)


def short_date(value: dt.datetime | dt.date | None) -> str:
    """Return "22 พ.ย. 69" or "22 Nov 2026", for lists."""
    if value is None:
        return "–"
    day = bangkok_date(value)
    return f"{_format_date(day, 'd MMM', language())} {_short_year(day)}"


def near_date(value: dt.datetime | dt.date, now: dt.datetime) -> str:
    """Return "today", "tomorrow" or "22 Nov". Only a date in another year includes the year."""
    day = bangkok_date(value)
    today = bangkok_date(now)
    if day == today:
        return str(_("today"))
    if (day - today).days == 1:
        return str(_("tomorrow"))
    return day_and_month(day) if day.year == today.year else short_date(day)


def day_and_month(value: dt.datetime | dt.date) -> str:
    """Return "22 Nov"."""
    return _format_date(bangkok_date(value), "d MMM", language())


def long_date(value: dt.datetime | dt.date | None) -> str:
    """Return "22 พฤศจิกายน 2569"."""
    if value is None:
        return "–"
    day = bangkok_date(value)
    return f"{_format_date(day, 'd MMMM', language())} {display_year(day)}"


def weekday_date(value: dt.datetime | dt.date | None) -> str:
    """Return "วันอาทิตย์ที่ 22 พฤศจิกายน 2569"."""
    if value is None:
        return "–"
    day = bangkok_date(value)
    pattern = "EEEE'ที่' d MMMM" if language() == "th" else "EEEE d MMMM"
    return f"{_format_date(day, pattern, language())} {display_year(day)}"


def format_due_date(due: dt.datetime) -> str:
    """Format a due date, including the time if it is before the end of the day."""
    if due >= end_of(bangkok_date(due)):
        return weekday_date(due)
    return str(_("%(date)s, %(time)s", date=weekday_date(due), time=clock_time(due)))


def date_time(value: dt.datetime | None) -> str:
    """Return "22 พ.ย. 69 13:30 น."."""
    if value is None:
        return "–"
    return f"{short_date(value)} {clock_time(value)}"


def period(start: dt.datetime, end: dt.datetime | None) -> str:
    """Return "1 ต.ค. 67 – 30 ก.ย. 68". A boundary includes its time unless it is at midnight."""
    last = _("no end date") if end is None else _format_boundary(end, dt.timedelta(days=1))
    return f"{_format_boundary(start, dt.timedelta())} – {last}"


def _format_boundary(moment: dt.datetime, offset: dt.timedelta) -> str:
    """Format a period boundary. At midnight, subtract `offset` so that an exclusive end shows the last day."""
    return short_date(moment - offset) if moment.astimezone(BANGKOK).time() == dt.time() else date_time(moment)


def clock_time(value: dt.datetime | dt.time) -> str:
    """Return "13:30 น."."""
    text = f"{value.astimezone(BANGKOK) if isinstance(value, dt.datetime) else value:%H:%M}"
    return f"{text} น." if language() == "th" else text


def number(value: Decimal | float | None, places: int | None = None) -> str:
    """Return a number with thousands separators; decimals as stored unless `places` is given."""
    if value is None:
        return "–"
    return format_number(value, places)


def join_with_and(words: Sequence[str]) -> str:
    """Return `a, b and c`."""
    *first, last = words or [""]
    return str(_("%(some)s and %(last)s", some=", ".join(first), last=last)) if first else last


def file_size(size: int) -> str:
    """Return "350 kB" or "12.4 MB", in steps of 1,024 as the file manager shows it."""
    if size < MEGABYTE:
        return f"{max(1, round(size / 1024)):,} kB"
    return f"{size / MEGABYTE:,.1f}".removesuffix(".0") + " MB"


MEGABYTE = 1024 * 1024


def thai_digits(value: object) -> str:
    """Return text with Thai digits, for documents that ask for them."""
    return str(without_exponent(value)).translate(THAI_DIGITS)


def fiscal_year(value: dt.datetime | dt.date) -> int:
    """Return the fiscal year in the Buddhist era; it begins on 1 October."""
    return fiscal_years.fiscal_year(bangkok_date(value))


def end_of_week(now: dt.datetime) -> dt.date:
    """Return the Sunday of this week."""
    today = bangkok_date(now)
    return today + dt.timedelta(days=6 - today.weekday())


def due_chip(
    due: dt.datetime | None, now: dt.datetime, working_days: int | None = None, came: dt.datetime | None = None
) -> DueChip:
    """Return the badge for a due date.

    `working_days` is the number of working days until the due date, or since the task became late. Without it, the
    badge counts calendar days.

    `came` is the time at which the task arrived.
    """
    if due is None:
        return DueChip(_("no due date"), "plain", "calendar-event", "")
    if was_overdue_on_arrival(due, came):
        return _received_overdue_chip(due, working_days or 0, language())
    return _due_chip(due, (bangkok_date(due) - bangkok_date(now)).days, working_days, language(), late=due <= now)


def describe_received_overdue(working_days: int) -> str:
    """Describe a task that was overdue on arrival, with the working days since it arrived."""
    if not working_days:
        return str(_("overdue on arrival"))
    return str(
        ngettext(
            "arrived overdue, %(num)d working day ago",
            "arrived overdue, %(num)d working days ago",
            working_days,
        )
    )


def describe_finished_received_overdue(working_days: int) -> str:
    """Describe a finished task that was overdue on arrival, with the working days that it took."""
    if not working_days:
        return describe_received_overdue(0)
    return str(
        ngettext(
            "arrived overdue, done in %(num)d working day",
            "arrived overdue, done in %(num)d working days",
            working_days,
        )
    )


def _due_title(due: dt.datetime) -> str:
    return str(_("due %(date)s", date=f"{weekday_date(due)} {clock_time(due)}"))


@lru_cache(maxsize=10_000)  # A list repeats a few due dates many times.
def _received_overdue_chip(due: dt.datetime, working_days: int, _language: str) -> DueChip:
    """Build the badge. Here and in the other cached functions, `_language` serves only as part of the cache key."""
    return DueChip(describe_received_overdue(working_days), "due", "clock", _due_title(due))


@lru_cache(maxsize=10_000)
def _due_chip(due: dt.datetime, days: int, working_days: int | None, _language: str, *, late: bool) -> DueChip:
    title = _due_title(due)
    count = abs(days) if working_days is None else working_days
    if late:
        if days == 0 or count == 0:
            return DueChip(_("late since %(time)s", time=clock_time(due)), "late", "exclamation-circle-fill", title)
        text = (
            ngettext("%(num)d day late", "%(num)d days late", count)
            if working_days is None
            else ngettext("%(num)d working day late", "%(num)d working days late", count)
        )
        return DueChip(text, "late", "exclamation-circle-fill", title)
    if days == 0:
        return DueChip(_("today"), "due", "clock", title)
    if days == 1:
        return DueChip(_("tomorrow"), "due", "clock", title)
    text = (
        ngettext("in %(num)d day", "in %(num)d days", count)
        if working_days is None
        else ngettext("in %(num)d working day", "in %(num)d working days", count)
    )
    near = days <= DUE_SOON_DAYS
    return DueChip(text, "due" if near else "plain", "clock" if near else "calendar-event", title)


DUE_SOON_DAYS = 3


def ago(value: dt.datetime | None, now: dt.datetime) -> str:
    """Return how long ago a moment was, such as "yesterday", for lists."""
    if value is None:
        return "–"
    days = (bangkok_date(now) - bangkok_date(value)).days
    if days <= 0:
        return str(_("today %(time)s", time=clock_time(value)))
    return _days_ago(days, language())


@lru_cache(maxsize=10_000)
def _days_ago(days: int, _language: str) -> str:
    return str(_("yesterday")) if days == 1 else str(ngettext("%(num)d day ago", "%(num)d days ago", days))


def waited(value: dt.datetime, now: dt.datetime) -> str:
    """Return a phrase for the time spent waiting, such as "waiting for 3 days"."""
    days = (bangkok_date(now) - bangkok_date(value)).days
    if days <= 0:
        return str(_("arrived today %(time)s", time=clock_time(value)))
    return _days_waited(days, language())


@lru_cache(maxsize=10_000)
def _days_waited(days: int, _language: str) -> str:
    return str(ngettext("waiting for %(num)d day", "waiting for %(num)d days", days))


def web_address(text: str) -> str:
    """Return an HTTP(S) URL that is safe to link to, or "". A bare host name gets `https://`."""
    address = text.strip()
    try:
        parts = urlsplit(address)
    except ValueError:
        return ""
    if parts.scheme in {"http", "https"}:
        return address if parts.hostname and _ONE_WORD.fullmatch(address) else ""
    return f"https://{address}" if _BARE_HOST.fullmatch(address) else ""


def month_names() -> list[str]:
    """Return the twelve months by name, for date fields."""
    return [babel_date(dt.date(2000, month, 1), "LLLL", locale=language()) for month in range(1, 13)]


def month_name(value: dt.date, style: str = "long") -> str:
    """Return "ธันวาคม 2569", or "ธ.ค. 69" in the `short` style."""
    if style == "short":
        return f"{babel_date(value, 'LLL', locale=language())} {_short_year(value)}"
    return f"{babel_date(value, 'LLLL', locale=language())} {display_year(value)}"


def weekday_name(value: dt.date, style: str = "wide") -> str:
    """Return "วันศุกร์", or "ศ." in the `abbreviated` style."""
    if style == "wide":
        pattern = "EEEE"
    elif language() == "th":
        pattern = "ccccc"
    else:
        pattern = "ccc"
    return babel_date(value, pattern, locale=language())


def install_formatting(app: Flask) -> None:
    """Register the formatting functions as template filters and globals."""
    install_texts(app)
    install_years(app)
    app.jinja_env.filters.update(
        bangkok_date=bangkok_date,
        day_and_month=day_and_month,
        short_date=short_date,
        long_date=long_date,
        weekday_date=weekday_date,
        date_time=date_time,
        repeats=repeats,
        clock_time=clock_time,
        number=number,
        baht=format_baht,
        as_typed=as_typed,
        form_text=form_text,
        translated=translated,
        with_whole_places=with_whole_places,
        has_marker=has_marker,
        file_size=file_size,
        thai_digits=thai_digits,
        ago=ago,
        waited=waited,
        web_address=web_address,
        month_name=month_name,
        weekday_name=weekday_name,
    )
    app.jinja_env.globals.update(
        told_too_long=too_long_message,
        max_reason_length=MAX_REASON_LENGTH,
        month_names=month_names,
        due_chip=due_chip,
        came_late_words=describe_received_overdue,
        came_late_done_words=describe_finished_received_overdue,
        period=period,
        label=labels.label,
        labels=labels,
    )


def quantity(number: str, unit: str) -> str:
    """Return a formatted number with its unit. Thai writes "per cent" before the number."""
    return str(_("%(number)s%%", number=number)) if unit == "ร้อยละ" else f"{number} {unit}".rstrip()


def format_capped_count(count: int, limit: int) -> str:
    """Format a count. One above the limit is shown as the limit with a plus sign."""
    return str(count) if count <= limit else f"{limit}+"
