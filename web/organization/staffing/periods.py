"""The start and end date fields of staffing forms. Implausible dates are accepted after one confirmation."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.record_forms import (
    PlannedDay,
)
from saanphaen.web.core.task_forms import Field
from saanphaen.web.core.task_forms.checks import Check
from saanphaen.web.core.text.formatting import bangkok_date

_YEAR: Final = dt.timedelta(days=365)
_LONG_AGO = 10 * _YEAR
_FAR_AHEAD = _YEAR
_MAX_TERM_LENGTH = 40 * _YEAR


def date_check_variables(
    read: Reading, *, start: dt.date | None = None, end: dt.date | None = None
) -> dict[str, object]:
    """Return the variables for the date checks. An unchanged `start` or `end` needs no confirmation."""
    today = bangkok_date(read.now)
    return {
        "today": today,
        "long_ago": today - _LONG_AGO,
        "far_ahead": today + _FAR_AHEAD,
        "longest": today + _MAX_TERM_LENGTH,
        "start_was": start,
        "end_was": end,
    }


class FirstDay(PlannedDay[dt.date]):
    """The field `start` of a term. Its form's initial values have to include the `date_check_variables`."""

    def translated_checks(self) -> list[Check]:
        """Return the checks in the reader's language."""
        return [
            Check(
                "start < long_ago and start != start_was", _("{{start}} is more than ten years ago. Is the year right?")
            ),
            Check(
                "start > far_ahead and start != start_was", _("{{start}} is more than a year ahead. Is the year right?")
            ),
        ]

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), checks=tuple(self.translated_checks()))


class TransferDay(FirstDay):
    """A start date that also ends a position that was held before."""

    @override
    def translated_checks(self) -> list[Check]:
        past = _("{{start}} is past: the position that was held before ends immediately. Is the date right?")
        return [*super().translated_checks(), Check("start < today", past)]


class LastDay(PlannedDay[dt.date | None]):
    """The field `end` of a term. Its form's initial values have to include the `date_check_variables`."""

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        changed = "end != end_was"
        checks = (
            Check("end < start", _("The last day comes before the first."), refuses=True),
            Check(
                f"end < today and {changed}", _("{{end}} is past: the position ends immediately. Is the date right?")
            ),
            Check(f"end = today and {changed}", _("The position ends tonight. Is the date right?")),
            Check(f"end > longest and {changed}", _("{{end}} is more than forty years ahead. Is the year right?")),
        )
        return replace(super().schema_field(numbers, name_prefix), checks=checks)


def open_end_field() -> LastDay:
    """Return an optional field for the last day of a term."""
    return LastDay(_l("Up to and including"), required=False, hint=_l("Leave empty for no end date."))
