"""The earliest and latest days of a date field, and the messages for out-of-range dates and holidays."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.task_forms.checks import AnswerIssue, create_issue
from saanphaen.web.core.text.formatting import bangkok_date, long_date, weekday_date

EARLIEST: Final = "earliest"
LATEST: Final = "latest"
TODAY: Final = "today"
DAYS_PER_YEAR: Final = 365
_CENTURY: Final = 100
MAX_OFFSET_DAYS: Final = _CENTURY * DAYS_PER_YEAR


@dataclass(frozen=True, slots=True)
class KnownDay:
    """A reference day for limits. `description` describes it, and `refusal` replaces the standard error message."""

    day: dt.date
    description: str
    refusal: str = ""
    is_answered: bool = False  # Whether the limited date answers this event, as a decision answers its request.


@dataclass(frozen=True, slots=True)
class Limit:
    """A lower or upper bound on a date, given as a reference day and an offset in days, which may be negative."""

    # `EARLIEST` or `LATEST`.
    side: str
    day: str  # `today`, the name of a known day, or `=` followed by a FEEL expression.
    days: int = 0
    can_be_confirmed: bool = False  # Whether the user may confirm a date beyond the limit.
    message: str = ""  # The form's custom message for this rule.
    known: KnownDay | None = None  # The reference day itself, if a declared form already has it.


NOT_PAST: Final = (Limit(EARLIEST, TODAY),)
NOT_FUTURE: Final = (Limit(LATEST, TODAY),)


@dataclass(frozen=True, slots=True)
class Days:
    """The calendar lookups of a form."""

    reference_day: Callable[[str], KnownDay | None] = lambda _name: None
    holiday_name: Callable[[dt.date], str] = lambda _day: ""
    # Whether a day can belong to work on paper, which reached the system only on the named reference day.
    may_be_from_paper: Callable[[str, dt.date], bool] = lambda _name, _day: False


def read_limits(properties: Mapping[str, object]) -> tuple[Limit, ...]:
    """Parse the date limits of a field, skipping invalid ones.

    Each side has one limit or a list of limits, and each limit is either a reference day or an object.
    """
    limits = []
    for side in (EARLIEST, LATEST):
        setting = properties.get(side)
        for raw_limit in setting if isinstance(setting, list) else [setting]:
            definition = raw_limit if isinstance(raw_limit, Mapping) else {"day": raw_limit}
            day = definition.get("day")
            days = definition.get("days", 0)
            if isinstance(day, str) and day and isinstance(days, int) and abs(days) <= MAX_OFFSET_DAYS:
                limits.append(
                    Limit(
                        side,
                        day,
                        days,
                        can_be_confirmed=definition.get("ask") is True,
                        message=str(definition.get("say") or ""),
                    )
                )
    return tuple(limits)


def as_local_date(value: object) -> dt.date | None:
    """Return a value as a date in Thai time, or None if it is not a date."""
    if isinstance(value, str):
        try:
            value = dt.datetime.fromisoformat(value)
        except ValueError:
            return None
    if isinstance(value, dt.datetime) and value.tzinfo is None:
        return value.date()
    return bangkok_date(value) if isinstance(value, dt.date) else None


def limit_violations(
    limits: Mapping[Limit, KnownDay | None], node_id: str, day: dt.date, *, label: str, days: Days
) -> Iterator[AnswerIssue]:
    """Yield an issue for each limit that a day violates. `limits` gives each one's reference day, if it is known.

    An issue either rejects the day or asks the user to confirm it. The strictest rejection is first, so its suggested
    day is valid.
    """
    violations = []
    for limit, reference in limits.items():
        if reference is None or _may_overflow(reference.day):
            continue
        excess_days = (day - reference.day).days - limit.days  # negative if the day is before the limit
        is_too_early = limit.side == EARLIEST and excess_days < 0
        is_too_late = limit.side == LATEST and excess_days > 0
        if is_too_early and not limit.can_be_confirmed and days.may_be_from_paper(limit.day, day):
            # A meeting on paper can precede the day on which its edition was entered, so ask instead of rejecting.
            question = replace(limit, can_be_confirmed=True, message="")
            violations.append((question, replace(reference, is_answered=True), excess_days))
        elif is_too_early or is_too_late:
            violations.append((limit, reference, excess_days))
    for limit, reference, excess_days in sorted(violations, key=lambda violation: _priority(*violation)):
        boundary = day - dt.timedelta(days=excess_days)
        message = (
            _confirmation_message(limit, reference, day)
            if limit.can_be_confirmed
            else _rejection_message(limit, reference, boundary, label)
        )
        yield replace(
            create_issue(node_id, day, message, refuses=not limit.can_be_confirmed),
            nearest=None if limit.can_be_confirmed else boundary,
            asks_at_field=_asks_at_field(limit, reference),
        )


def _may_overflow(reference_day: dt.date) -> bool:
    """Return whether a day is so near the ends of the date range that an offset cannot be added to it."""
    return not dt.MINYEAR + _CENTURY < reference_day.year < dt.MAXYEAR - _CENTURY


def _priority(limit: Limit, reference: KnownDay, excess_days: int) -> tuple[bool, bool, int, bool]:
    """Sort rejections first, then questions at the field, then by the size of the excess, then custom messages."""
    return limit.can_be_confirmed, not _asks_at_field(limit, reference), -abs(excess_days), not reference.refusal


def _asks_at_field(limit: Limit, reference: KnownDay) -> bool:
    """Return whether the user confirms with a tick at the field, as for a decision dated before its request."""
    return limit.can_be_confirmed and limit.side == EARLIEST and reference.is_answered


def holiday_warning(node_id: str, day: dt.date, name: str) -> AnswerIssue:
    """Return the request to confirm a day on which offices are closed."""
    message = _("%(date)s is a holiday (%(name)s). Is the date right?", date=long_date(day), name=name)
    return create_issue(node_id, day, message, refuses=False)


def _confirmation_message(limit: Limit, reference: KnownDay, day: dt.date) -> str:
    return limit.message or _(
        "%(date)s is %(when)s. Is the date right?", date=long_date(day), when=_describe_limit(limit, reference)
    )


def _rejection_message(limit: Limit, reference: KnownDay, boundary: dt.date, label: str) -> str:
    if reference.refusal and not limit.days and not limit.message:
        return reference.refusal
    rule = limit.message or _("“%(label)s” must not be %(when)s.", label=label, when=_describe_limit(limit, reference))
    if limit.side == EARLIEST:
        nearest = _("The first possible day is %(day)s.", day=weekday_date(boundary))
    else:
        nearest = _("The last possible day is %(day)s.", day=weekday_date(boundary))
    return f"{rule} {nearest}"


def _describe_limit(limit: Limit, reference: KnownDay) -> str:
    """Return a phrase for the days beyond a limit, such as "before today"."""
    # Thai also needs a space before a quote.
    return " ".join(_limit_phrase(limit, reference.description.replace("“", " “")).split())


def _limit_phrase(limit: Limit, reference_label: str) -> str:
    is_earliest = limit.side == EARLIEST
    if not limit.days:
        return str(
            _("before %(what)s", what=reference_label) if is_earliest else _("after %(what)s", what=reference_label)
        )
    years, rest = divmod(abs(limit.days), DAYS_PER_YEAR)
    span = ngettext("%(num)d day", "%(num)d days", abs(limit.days)) if rest else _format_years(years)
    if is_earliest:
        if limit.days < 0:
            return str(_("more than %(span)s before %(what)s", span=span, what=reference_label))
        return str(_("earlier than %(span)s after %(what)s", span=span, what=reference_label))
    if limit.days < 0:
        return str(_("later than %(span)s before %(what)s", span=span, what=reference_label))
    return str(_("more than %(span)s after %(what)s", span=span, what=reference_label))


def _format_years(count: int) -> str:
    return str(ngettext("%(num)d year", "%(num)d years", count))
