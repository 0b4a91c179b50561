"""Says where the date of an imported file's figures comes from. The preview page and the command line share this."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _

from saanphaen.workflows.imports.readers.interpretation.model import StatedDate
from saanphaen.workflows.imports.readers.values.figure_dates import agreed_day

_MAX_QUOTES: Final = 4


def describe_dates(dates: Sequence[StatedDate], today: dt.date = dt.date.max) -> str:
    """Quote the cell of a file's date, or say why the file gives none that can be used."""
    if not dates:
        return str(_("The file gives no date."))
    first_by_day = {date.day: date for date in reversed(dates)}
    cells = "; ".join([_quote(first_by_day[day]) for day in sorted(first_by_day)][:_MAX_QUOTES])
    day = agreed_day(dates)
    if day is None:
        return str(_("The file gives different dates: %(cells)s", cells=cells))
    return str(_("The file's date has not come yet: %(cells)s", cells=cells)) if day > today else cells


def _quote(date: StatedDate) -> str:
    cell = date.source
    if cell.row is None:
        return str(_("sheet “%(name)s”", name=cell.sheet) if date.text else _("your choice"))
    place = _("row %(row)s", row=cell.row) if cell.column is None else cell.address
    return f"{place}: “{date.text}”" if date.text else str(place)
