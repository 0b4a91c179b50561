"""The labels and notices of a data import, for the page and the command."""

from __future__ import annotations

import datetime as dt
import re
from decimal import Decimal
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.formatting import month_name, quantity
from saanphaen.web.core.text.imports.causes import notices
from saanphaen.web.core.text.imports.spreadsheets import any_area_name, numeric_period_label
from saanphaen.web.core.text.years import reader_year
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.data.imports.table import DataTable
from saanphaen.workflows.data.observations import Changes
from saanphaen.workflows.imports.readers.values.examples import Example

COUNT_LABELS: Final = {
    "jumps": _l("tenfold change"),
    "disagrees": _l("differs from another source"),
    "revised": _l("revised figure"),
    "kept": _l("stored number stays"),
    "duplicate": _l("repeated, not imported"),
    "new": _l("new"),
    "unchanged": _l("unchanged"),
    "rejected": _l("unreadable, not imported"),
}
"""The labels of the counts, in the order in which the preview lists them."""


def example_sentence(example: Example) -> str:
    """Return a value as a sentence that says what, where and when."""
    period = numeric_period_label(example.period)
    number = format_trimmed(Decimal(example.value))
    if example.is_fiscal and example.period.isdecimal():
        period = _("Fiscal year %(year)s", year=reader_year(int(example.period)))
    elif re.fullmatch(r"\d{4}-\d\d", example.period):
        period = month_name(dt.date.fromisoformat(f"{example.period}-01"))
    placeholders = {
        "area": any_area_name(example.area) if example.area else example.place or _("Area not stated"),
        "period": period,
        "measure": example.measure or _("the unnamed measure"),
        "value": quantity(number, example.unit),
    }
    return str(_("%(area)s, %(period)s: %(measure)s was %(value)s", **placeholders))


def import_notices(table: DataTable, changes: Changes | None = None) -> list[str]:
    """Return one notice for each cause."""
    messages = notices(table.findings)
    if zeros := changes and changes.zeros_before_area:
        messages.append(_("Zeros read as no data, because the area did not exist yet: %(count)s.", count=f"{zeros:,}"))
    return messages
