"""Days as options of commands."""

from __future__ import annotations

import datetime as dt
import re

import click
from typing_extensions import override


class Day(click.ParamType[dt.date]):
    """A day as YYYY-MM-DD, with digits of either script; one of the Buddhist era is never taken for a later one."""

    name = "YYYY-MM-DD"

    @override
    def convert(self, value: object, param: click.Parameter | None, ctx: click.Context | None) -> dt.date:
        from workflows.imports.readers.values.dates import BUDDHIST_FROM, read_date

        if isinstance(value, dt.date):
            return value
        written = re.fullmatch(r"(\d{4})-\d{1,2}-\d{1,2}", str(value))
        meant = read_date(str(value)) if written else None
        year = int(written[1]) if written else 0
        if meant is not None and meant.year == year:
            return meant
        if year >= BUDDHIST_FROM:
            era = f"Expected a day in the common era, but {year} is a year of the Buddhist era"
            return self.fail(f"{era}: write {meant}." if meant else f"{era}.", param, ctx)
        return self.fail(f"Expected a day such as 2027-04-01, but got {str(value)!r}.", param, ctx)
