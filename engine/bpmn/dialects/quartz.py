"""Translates the Quartz cron syntax of the Java engines to this engine's cron syntax.

Sunday is day 1 in Quartz and day 0 in this engine, so weekday numbers are replaced with names.
"""

from __future__ import annotations

import re
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.dialects.editing import has_no_children_except
from saanphaen.engine.bpmn.parse_context import text_of

_DAYS: Final = ("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT")
# Second, minute, hour, day of month, month and weekday.
_FIELD_COUNT: Final = 6
# `6L` is the last Friday of the month, and `6#3` the third.
_LAST_OR_NTH: Final = re.compile(r"([1-7])(L|#[1-5])", re.ASCII)
_SPAN: Final = re.compile(r"([1-7])(?:-([1-7]))?(?:/([1-7]))?", re.ASCII)


def translate_cron(xml: etree._Element) -> None:
    """Replace the weekday numbers of a cron expression with names, and remove a wildcard year."""
    fields = text_of(xml).split()
    if len(fields) == _FIELD_COUNT + 1 and fields[-1] == "*":
        fields.pop()
    if len(fields) == _FIELD_COUNT and has_no_children_except(xml):
        xml.text = " ".join([*fields[:-1], ",".join(_to_day_names(part) for part in fields[-1].split(","))])


def _to_day_names(part: str) -> str:
    if part == "L":
        return _DAYS[-1]
    if (match := _LAST_OR_NTH.fullmatch(part)) is not None:
        return _DAYS[int(match[1]) - 1] + match[2]
    if (span := _SPAN.fullmatch(part)) is None:
        return part
    first = int(span[1])
    last = span[2]
    step = span[3]
    if last:
        end = int(last)
    elif step:
        end = len(_DAYS)
    else:
        end = first
    return ",".join(_DAYS[day - 1] for day in range(first, end + 1, int(step or 1))) or part
