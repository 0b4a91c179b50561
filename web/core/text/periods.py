"""Names the periods of statistics: in Thai by the Buddhist era, in English by the Common Era."""

from __future__ import annotations

import datetime as dt
from functools import lru_cache

from babel.dates import format_date
from flask_babel import gettext as _

from saanphaen.web.core.text.formatting import display_year
from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.data.periods import is_fiscal


def period_label(period: str | None, kind: str = "", *, short: bool = False) -> str:
    """Return "ปี 2565", "ปีงบประมาณ 2565" or "ธันวาคม 2565". The short form is for axes and column headings.

    `period` is a code such as `2022`, `2022-Q4`, `2022-12` or `2022-12-31`.
    """
    return _label(period, language(), fiscal=is_fiscal(kind), short=short) if period else "–"


@lru_cache(maxsize=8192)
def _label(period: str, locale: str, *, fiscal: bool, short: bool) -> str:
    year = display_year(dt.date(int(period[:4]), 1, 1))
    part = period[5:7]
    day = period[8:]
    if part.isdecimal():
        pattern = ("d " if day else "") + ("MMM" if short else "MMMM")
        return f"{format_date(dt.date(int(period[:4]), int(part), int(day or 1)), pattern, locale=locale)} {year}"
    if fiscal:
        name = _("FY %(year)s", year=year) if short else _("fiscal year %(year)s", year=year)
    else:
        name = f"ปี {year}" if locale == "th" and not short else year
    return str(_("Q%(quarter)s %(year)s", quarter=part[1], year=name) if part else name)
