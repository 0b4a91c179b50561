"""Tells the user that a new due date on a day off has become the next working day."""

from __future__ import annotations

import datetime as dt

from flask_babel import gettext as _

from saanphaen.web.core.text.formatting import weekday_date


def with_day_off_note(confirmation: str, typed: dt.date | None, applied: dt.date | None) -> str:
    """Add to a confirmation which day applies, if it is not the one that the user typed."""
    if typed is None or applied is None or typed == applied:
        return confirmation
    note = _(
        "%(typed)s is not a working day, so %(date)s applies instead.",
        typed=weekday_date(typed),
        date=weekday_date(applied),
    )
    return f"{confirmation} {note}"
