"""The output of `saanphaen read holidays`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _

from saanphaen.web.cli.output import print_table
from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
from saanphaen.workflows.imports.readers.kinds.holidays.reader import HolidayLine


def holiday_as_json(line: HolidayLine) -> Mapping[str, str | None]:
    """Return a row for JSON output. Its holiday fields are None if it contains no holiday."""
    values = {name: getattr(line.holiday, name, None) for name in ("date", "name", "kind", "area", "source")}
    values |= {"trouble": line.trouble, "text": line.text}
    return {name: str(value) if value else None for name, value in values.items()}


def show_holidays(lines: Sequence[HolidayLine]) -> None:
    """Print the days as a table."""

    def cells(line: HolidayLine) -> list[str]:
        holiday = line.holiday
        values = [str(holiday.date), holiday.name, holiday.area] if holiday else ["", line.text, ""]
        return [describe_row_location(line.at), *values, (line.trouble or "").replace("_", " ")]

    print_table("", [_("Row"), _("Date"), _("Name"), _("Area code"), _("Remark")], map(cells, lines))
