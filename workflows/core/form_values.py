"""From what a form or a process variable holds to typed values of the domain, or a refusal in words."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from decimal import Decimal
from enum import StrEnum
from typing import TypeVar

from workflows.core.calendar import day_of
from workflows.core.errors import ValueRefused
from workflows.core.thai import trimmed

E = TypeVar("E", bound=StrEnum)
_AROUND = " •-\t"
_DASHES = " -\N{EN DASH}\N{EM DASH}\N{MINUS SIGN}"
_NUMBER = re.compile(r"\(?\d{1,2}[.)](?!\d)|ข้อ(?:ที่)? ?\d{1,2}(?![\d]|\.\d)")  # of Thai digits too; 1.5 is none
_BULLET = re.compile(r"•|-\s")
_SUB_POINT = re.compile(rf"\(?(?:ข้อ ?)?(\d{{1,2}})\.\d|\(?[ก-ฮa-z][.)]\s|{_BULLET.pattern}")


def text(values: Mapping[str, object], name: str) -> str:
    """Return a text, empty where there is none."""
    value = values.get(name)
    return "" if value is None else trimmed(str(value))


def day(values: Mapping[str, object], name: str) -> dt.date | None:
    """Return a date, None where there is none."""
    value = values.get(name)
    if value is None or value == "":
        return None
    return as_day(value)


def time_of_day(values: Mapping[str, object], name: str) -> dt.time | None:
    """Return a time of day; None where there is none, or a changed form has asked for something else by this name."""
    try:
        return dt.time.fromisoformat(text(values, name))
    except ValueError:
        return None


def unless_dash(said: str) -> str:
    """Return a text, but nothing for the dash that people write where they have nothing to say."""
    return said if said.strip(_DASHES) else ""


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
    """Return a whole number, None where there is none."""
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
    """Return one of a set of codes."""
    try:
        return kind(str(value))
    except ValueError as error:
        known = ", ".join(kind)
        raise ValueRefused(f"Expected one of {known}, but got {value!r}.", value=str(value)) from error


def mapping(value: object) -> Mapping[str, object]:
    """Return a context, empty where there is none."""
    return value if isinstance(value, Mapping) else {}


def rows(value: object) -> list[Mapping[str, object]]:
    """Return a list of contexts, empty where there is none."""
    if value is None or isinstance(value, str) or not isinstance(value, Sequence):
        return []
    return [row for row in value if isinstance(row, Mapping)]


def lines(value: object) -> list[str]:
    """Return the points of a text: one a line, but where they have numbers or bullets, each up to the next of these."""
    said = [line.strip() for line in str(value or "").splitlines() if line.strip(_AROUND)]
    mark = next((one for line in said for one in (_NUMBER, _BULLET) if one.match(line)), None)
    points: list[str] = []
    is_open = False
    for line in said:
        begins = mark is not None and mark.match(line) is not None
        if is_open and not begins:
            points[-1] += f"\n{line}" if mark is _NUMBER and _is_below(line, points[-1]) else f" {line}"
        else:
            points.append(line)
        is_open |= begins
    return [point.strip(_AROUND) for point in points]


def has_marker(point: str) -> bool:
    """Tell whether a point begins with a number or bullet of its own, so that a list needs to give it none."""
    return any(mark.match(point.lstrip()) for mark in (_NUMBER, _BULLET))


def without_marker(point: str) -> str:
    """Return a point without its own number or bullet, for a table that counts its rows."""
    found = _NUMBER.match(point) or _BULLET.match(point)
    return point[found.end() :].lstrip(".) ") if found else point


def _is_below(line: str, point: str) -> bool:
    """Tell whether a line begins a sub-point of a numbered point: 2.5 below 1 is an amount."""
    found = _SUB_POINT.match(line)
    return found is not None and (found[1] is None or int(found[1]) == int(re.findall(r"\d{1,2}", point)[0]))


def as_one_text(points: Sequence[str]) -> str:
    """Return points as a decision keeps them: one a line, their sub-points indented below them."""
    return "\n".join(point.replace("\n", "\n ") for point in points)


def points_of(kept: str) -> list[str]:
    """Return the points of `as_one_text`."""
    return [point.replace("\n ", "\n") for point in re.split(r"\n(?! )", kept) if point]
