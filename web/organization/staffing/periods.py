"""First and last days on the forms about people: what is typed counts, and what may be a slip is asked about once."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Final

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.page_forms import date_field, with_own
from web.core.text.formatting import bangkok_date
from workflows.core.form_values import as_day

_YEAR: Final = dt.timedelta(days=365)
_LONG_AGO, _FAR_AHEAD, _LONGEST = 10 * _YEAR, _YEAR, 40 * _YEAR


def optional_day(value: object) -> dt.date | None:
    """Return the value of a date field that may be empty."""
    return as_day(value) if value else None


def known_days(read: Reading, *, start: dt.date | None = None, end: dt.date | None = None) -> dict[str, object]:
    """Return the variables with which the days of a form are compared; what was known before is not asked about."""
    today = bangkok_date(read.now)
    return {
        "today": today,
        "long_ago": today - _LONG_AGO,
        "far_ahead": today + _FAR_AHEAD,
        "longest": today + _LONGEST,
        "start_was": start,
        "end_was": end,
    }


def first_day_field(label: str, *, hint: str = "", leaves: bool = False) -> dict[str, object]:
    """Return the field `start`; `leaves`, where somebody gives up a position by it the day before."""
    past = _("{{start}} is past: the position that was held before ends immediately. Is the date right?")
    checks = [
        ("start < long_ago and start != start_was", _("{{start}} is more than ten years ago. Is the year right?")),
        ("start > far_ahead and start != start_was", _("{{start}} is more than a year ahead. Is the year right?")),
        *([("start < today", past)] if leaves else []),
    ]
    return _asking(date_field("start", label, hint=hint), checks)


def last_day_field(label: str, *, hint: str = "", required: bool = False) -> dict[str, object]:
    """Return the field `end`."""
    changed = "end != end_was"
    checks = [
        (
            f"end < today and {changed}",
            _("{{end}} is past: the position ends immediately. Is the date right?"),
        ),
        (f"end = today and {changed}", _("The position ends tonight. Is the date right?")),
        (f"end > longest and {changed}", _("{{end}} is more than forty years ahead. Is the year right?")),
    ]
    refused = ("end < start", _("The last day comes before the first."))
    return _asking(date_field("end", label, hint=hint, required=required), checks, refused)


def period_fields() -> list[dict[str, object]]:
    """Return the fields for the first and the last day of a term."""
    return [
        first_day_field(_("From")),
        last_day_field(_("Up to and including"), hint=_("Leave empty for no end date.")),
    ]


def _asking(
    field: Mapping[str, object], checks: Sequence[tuple[str, str]], *refused: tuple[str, str]
) -> dict[str, object]:
    """Return a field that refuses some answers, and asks about others."""
    made = [{"when": when, "say": say, "refuse": (when, say) in refused} for when, say in (*refused, *checks)]
    return with_own(field, checks=made)
