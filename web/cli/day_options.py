"""A click parameter type for dates."""

from __future__ import annotations

import datetime as dt
import re

import click
from typing_extensions import override


class DateParamType(click.ParamType[dt.date]):
    """A date as YYYY-MM-DD in Arabic or Thai digits. Years of the Buddhist Era are rejected with a hint."""

    name = "YYYY-MM-DD"

    @override
    def convert(self, value: object, param: click.Parameter | None, ctx: click.Context | None) -> dt.date:
        from saanphaen.workflows.core.typed_values.dates import BUDDHIST_FROM, read_date

        if isinstance(value, dt.date):
            return value
        match = re.fullmatch(r"(\d{4})-\d{1,2}-\d{1,2}", str(value))
        parsed_date = read_date(str(value)) if match else None
        year = int(match[1]) if match else 0
        if parsed_date is not None and parsed_date.year == year:
            return parsed_date
        if year >= BUDDHIST_FROM:
            message = f"Expected a day in the common era, but {year} is a year of the Buddhist era"
            return self.fail(f"{message}: write {parsed_date}." if parsed_date else f"{message}.", param, ctx)
        return self.fail(f"Expected a day such as 2027-04-01, but got {str(value)!r}.", param, ctx)
