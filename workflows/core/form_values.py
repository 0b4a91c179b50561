"""Converts form values and process variables to typed values, or raises an error that explains why not.

The module also splits a typed text into "points", which are the items of a list, such as a committee's remarks.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from decimal import Decimal
from enum import StrEnum
from typing import Final, TypeVar

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import ValueRefused
from saanphaen.workflows.core.thai import trimmed

MAX_REASON_LENGTH: Final = 5_000
"""The most characters of a reason that somebody gives for an action, anywhere in the product."""

E = TypeVar("E", bound=StrEnum)
_TRIMMED_CHARACTERS = " •-\t"
_DASHES = " -\N{EN DASH}\N{EM DASH}\N{MINUS SIGN}"
# Matches the number of a point, such as "1.", "(๒)" or "ข้อ 3" (item 3), but not 1.5.
_NUMBER = re.compile(r"\(?\d{1,2}[.)](?!\d)|ข้อ(?:ที่)? ?\d{1,2}(?![\d]|\.\d)")
_BULLET = re.compile(r"•|-\s")
_SUB_POINT = re.compile(rf"\(?(?:ข้อ ?)?(\d{{1,2}})\.\d|\(?[ก-ฮa-z][.)]\s|{_BULLET.pattern}")


def text(values: Mapping[str, object], name: str) -> str:
    """Return a value as trimmed text, or an empty string if it is missing."""
    value = values.get(name)
    return "" if value is None else trimmed(str(value))


def day(values: Mapping[str, object], name: str) -> dt.date | None:
    """Return a value as a date, or None if it is missing."""
    value = values.get(name)
    if value is None or value == "":
        return None
    return as_day(value)


def time_of_day(values: Mapping[str, object], name: str) -> dt.time | None:
    """Return a time of day, or None if it is missing or an edited form uses the name for something else."""
    try:
        return dt.time.fromisoformat(text(values, name))
    except ValueError:
        return None


def blank_if_dash(answer: str) -> str:
    """Return an answer, or an empty string if it is only a dash, which people type to mean "none"."""
    return answer if answer.strip(_DASHES) else ""


def as_day(value: object) -> dt.date:
    """Read a date, a moment (its day in Bangkok) or ISO text."""
    if isinstance(value, dt.datetime):
        return day_of(value) if value.tzinfo else value.date()
    if isinstance(value, dt.date):
        return value
    try:
        return dt.date.fromisoformat(str(value)[:10])
    except ValueError as error:
        raise ValueRefused(f"Expected a date, but got {value!r}.") from error


def number(values: Mapping[str, object], name: str) -> int | None:
    """Return a value as a whole number, or None if it is missing."""
    value = values.get(name)
    if value is None or value == "":
        return None
    if isinstance(value, (int, Decimal, str)):
        try:
            return int(value)
        except ValueError as error:
            raise ValueRefused(f"Expected a whole number in {name}, but got {value!r}.") from error
    raise ValueRefused(f"Expected a whole number in {name}, but got {value!r}.")


def code(kind: type[E], value: object) -> E:
    """Convert a value to a member of an enum, or raise `ValueRefused`."""
    try:
        return kind(str(value))
    except ValueError as error:
        allowed = ", ".join(kind)
        raise ValueRefused(f"Expected one of {allowed}, but got {value!r}.", value=str(value)) from error


def mapping(value: object) -> Mapping[str, object]:
    """Return the value if it is a mapping (a FEEL context), and otherwise an empty one."""
    return value if isinstance(value, Mapping) else {}


def rows(value: object) -> list[Mapping[str, object]]:
    """Return the mappings in a list, or an empty list if the value is not a list."""
    if value is None or isinstance(value, str) or not isinstance(value, Sequence):
        return []
    return [row for row in value if isinstance(row, Mapping)]


def split_into_points(value: object) -> list[str]:
    """Split a text into points, one for each line. A numbered or bulleted point runs up to the next one."""
    text_lines = [line.strip() for line in str(value or "").splitlines() if line.strip(_TRIMMED_CHARACTERS)]
    marker = next((pattern for line in text_lines for pattern in (_NUMBER, _BULLET) if pattern.match(line)), None)
    points: list[str] = []
    in_marked_point = False
    for line in text_lines:
        starts_point = marker is not None and marker.match(line) is not None
        if in_marked_point and not starts_point:
            points[-1] += f"\n{line}" if marker is _NUMBER and _starts_sub_point(line, points[-1]) else f" {line}"
        else:
            points.append(line)
        in_marked_point |= starts_point
    return [point.strip(_TRIMMED_CHARACTERS) for point in points]


def has_marker(point: str) -> bool:
    """Return whether a point begins with its own number or bullet, so that a list need not add one."""
    return any(mark.match(point.lstrip()) for mark in (_NUMBER, _BULLET))


def without_marker(point: str) -> str:
    """Return a point without its own number or bullet, for a table that counts its rows."""
    match = _NUMBER.match(point) or _BULLET.match(point)
    return point[match.end() :].lstrip(".) ") if match else point


def _starts_sub_point(line: str, point: str) -> bool:
    """Return whether a line begins a sub-point. Under point 1, "1.5" does, but "2.5" is just an amount."""
    match = _SUB_POINT.match(line)
    return match is not None and (match[1] is None or int(match[1]) == int(re.findall(r"\d{1,2}", point)[0]))


def join_points(points: Sequence[str]) -> str:
    """Join points in the form that decisions store, with one on each line and sub-points indented."""
    return "\n".join(point.replace("\n", "\n ") for point in points)


def split_stored_points(stored_text: str) -> list[str]:
    """Split the result of `join_points` back into points."""
    return [point.replace("\n ", "\n") for point in re.split(r"\n(?! )", stored_text) if point]
