"""Reads a typed year of either era."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.fiscal_years import from_either_era, to_common_year
from saanphaen.workflows.core.thai import comparison_key

_YEARS: Final = range(1900, 2200)
_YEAR: Final = re.compile(
    r"(?:งบประมาณ|แผน|ปี|(?P<buddhist>พ\.?ศ\.?)|(?P<common>ค\.?ศ\.?)|fy|year){0,4}"
    r"(?P<year>[12],?\d{3}|\d\d)(?:\*+|\(.{0,50}\)|พ\.ศ\.)?"
)


def parse_year(text: str) -> int | None:
    """Return the year in the Common Era, or None: `2570`, `ปี ๗๐`, `FY2027` and `27` are all 2027.

    Two digits after the name of an era belong to that era's current century.
    """
    match = _YEAR.fullmatch(comparison_key(text))
    if match is None:
        return None
    digits = match["year"].replace(",", "")
    if not digits[2:] and (match["buddhist"] or match["common"]):
        digits = f"25{digits}" if match["buddhist"] else f"20{digits}"
    year = to_common_year(from_either_era(int(digits)))
    return year if year in _YEARS else None
