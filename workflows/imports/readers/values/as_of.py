"""The one vocabulary for the words that introduce the date of some figures. `figure_dates` reads such dates."""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.core.typed_values.dates import MONTH_NAME

_DATE_FOLLOWS: Final = rf"(?= ?(?:วัน|สิ้น|เดือน|ปี|\d|{MONTH_NAME}|$))"
# "ณ" also ends words such as งบประมาณ, and before a place it means "at".
AS_OF: Final = rf"(?:ข้อมูล ?ณ|(?<![ก-๙])ณ{_DATE_FOLLOWS}|(?<!มา)ณ(?= ?วันที่)|(?i:\bas (?:of|at)\b))"
"""Part of a pattern: the words before the date of some figures, as in `ข้อมูล ณ`, `ณ วันที่ 31` or `as of`."""
ISSUED_ON: Final = r"(?:เมื่อ|ลง) ?วันที่"
"""Part of a pattern: the words before the date of a letter or a resolution."""
