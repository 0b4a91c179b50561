"""Converts assignees, due dates and timers between form choices and diagram expressions.

who.js, due.js and waits.js do the same in the browser.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.calendar import read_statutory_wait, write_statutory_wait
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.assignees import AT_LEVEL, OFFICE_VARIABLE, role_at_level
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind, find_role, role_of

_PERIOD_DUE: Final = re.compile(r'="(working-days|calendar-days):([0-9]+)(?:@([\w-]+))?"', re.ASCII)
_CYCLE_DUE: Final = re.compile(r'="cycle:(\w+)(?::((?:working|calendar)-days:-?[0-9]+))?"', re.ASCII)
_DAYS: Final = re.compile(r"P([0-9]+)D")
_OWN_UNIT: Final = re.compile(rf'="(\w+)@" \+ (?:unit|({OFFICE_VARIABLE}))', re.ASCII)
_NAMED_UNIT: Final = re.compile(r'="(\w+)@([\w-]+)"|(\w+)@([\w-]+)', re.ASCII)
CYCLE: Final = "cycle"
"""The kind of a due date that is taken from a cycle's calendar."""
OTHER: Final = "other"
"""The kind of a due date that is written as an expression."""


@dataclass(frozen=True, slots=True)
class Due:
    """A due date: its kind, and the days, step of the calendar or expression that go with it."""

    kind: str = ""  # working-days | calendar-days | cycle | other
    value: str = ""
    calendar_unit: str = ""  # The unit whose holidays apply, or empty for the plan's own unit.
    distance: str = ""  # The offset from the calendar step, such as `working-days:-5`.


def read_due(text: str) -> Due:
    """Parse a due date from a diagram. The kind is empty if there is no due date."""
    plain = text.strip()
    expression = plain if plain.startswith("=") else f'="{plain}"'  # A file may use plain text instead.
    if match := _PERIOD_DUE.fullmatch(expression):
        return Due(match[1], match[2], calendar_unit=match[3] or "")
    if match := _CYCLE_DUE.fullmatch(expression):
        return Due(CYCLE, match[1], distance=match[2] or "")
    return Due(OTHER, plain) if plain else Due()


def write_due(due: Due) -> str:
    """Return a due date as a diagram expression."""
    if not due.kind:
        return ""
    if due.kind == OTHER:
        return f"={due.value.strip().removeprefix('=')}"
    unit_suffix = f"@{due.calendar_unit}" if due.calendar_unit else ""
    offset_suffix = f":{due.distance}" if due.distance else ""
    return f'="{due.kind}:{due.value}{unit_suffix}{offset_suffix}"'


def read_wait(text: str) -> tuple[int, bool] | None:
    """Return how many days a timer waits, and whether an end on a holiday moves to the next working day."""
    if period := read_statutory_wait(text):
        return period, True
    days = _DAYS.fullmatch(text.strip())
    return None if days is None else (int(days[1]), False)


def write_wait(days: int, *, statutory: bool) -> str:
    """Return a timer expression for a number of days or, with `statutory`, for a full statutory period."""
    return write_statutory_wait(days) if statutory and days else f"P{days}D"


def read_assignee(text: str) -> tuple[str, str] | None:
    """Parse an assignee expression into a role and a unit, or return None if it has another form.

    The unit is empty for the plan's own unit.
    """
    plain = text.strip()
    if own_unit_match := _OWN_UNIT.fullmatch(plain):
        return own_unit_match[1], own_unit_match[2] or ""
    if role := role_at_level(plain):
        return role, ""
    match = _NAMED_UNIT.fullmatch(plain)
    return (match[1] or match[3], match[2] or match[4]) if match else None


def write_assignee(role: str, unit: str) -> str:
    """Return the diagram expression that assigns a task to a role in a unit."""
    if not role:
        return ""
    return f'="{role}@" + {unit or "unit"}' if unit in {"", OFFICE_VARIABLE} else f'="{role}@{unit}"'


def for_provinces_and_clusters(text: str) -> str:
    """Rewrite a role of the case's own unit for a process that provinces and clusters share."""
    assignee = read_assignee(text)
    role = find_role(assignee[0]) if assignee and not assignee[1] else None
    if role is None or role.level not in {UnitKind.PROVINCE, UnitKind.CLUSTER}:
        return text
    return AT_LEVEL.format(role=role.code, level=role.level)


def default_unit_of_role(role: str) -> str:
    """Return a role's default unit: the nation, the case's office, or "" for the instance's own unit."""
    level = role_of(role).level
    if level is UnitKind.NATION:
        return NATION
    return OFFICE_VARIABLE if level in IN_PROVINCES else ""
