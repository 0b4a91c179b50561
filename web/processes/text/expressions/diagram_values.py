"""How diagrams write what people choose: who, until when, how long; who.js, due.js and waits.js do the same."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

from workflows.organization.assignees import AT_LEVEL, OFFICE, role_at_level
from workflows.organization.geography import NATION
from workflows.organization.roles import IN_PROVINCES, UnitKind, find_role, role_of

_PERIOD_DUE: Final = re.compile(r'="(working-days|calendar-days):([0-9]+)(?:@([\w-]+))?"', re.ASCII)
_CYCLE_DUE: Final = re.compile(r'="cycle:(\w+)(?::((?:working|calendar)-days:-?[0-9]+))?"', re.ASCII)
_DAYS: Final = re.compile(r"P([0-9]+)D")
_PERIOD: Final = '=add working days(today() + duration("P{}D"), 1, unit) + duration("P1D")'
_WRITTEN_PERIOD: Final = re.compile(re.escape(_PERIOD).replace(re.escape("{}"), "([0-9]+)"))
_OWN_UNIT: Final = re.compile(rf'="(\w+)@" \+ (?:unit|({OFFICE}))', re.ASCII)
_NAMED_UNIT: Final = re.compile(r'="(\w+)@([\w-]+)"|(\w+)@([\w-]+)', re.ASCII)
CYCLE: Final = "cycle"
"""The kind of a due date that a cycle's calendar answers."""
OTHER: Final = "other"
"""The kind of a due date that is written as an expression."""


@dataclass(frozen=True, slots=True)
class Due:
    """A due date: its kind, and the days, step of the calendar or expression that go with it."""

    kind: str = ""  # working-days | calendar-days | cycle | other
    value: str = ""
    whose: str = ""  # unit whose days off count; empty for the plan's own
    distance: str = ""  # from the step of the calendar: `working-days:-5`


def read_due(text: str) -> Due:
    """Return a due date as people choose it; without a kind where there is none."""
    plain = text.strip()
    spelled = plain if plain.startswith("=") else f'="{plain}"'  # a file may say it without an expression
    if found := _PERIOD_DUE.fullmatch(spelled):
        return Due(found[1], found[2], whose=found[3] or "")
    if found := _CYCLE_DUE.fullmatch(spelled):
        return Due(CYCLE, found[1], distance=found[2] or "")
    return Due(OTHER, plain) if plain else Due()


def write_due(due: Due) -> str:
    """Return a due date as diagrams have it."""
    if not due.kind:
        return ""
    if due.kind == OTHER:
        return f"={due.value.strip().removeprefix('=')}"
    whose, distance = (f"@{due.whose}" if due.whose else ""), (f":{due.distance}" if due.distance else "")
    return f'="{due.kind}:{due.value}{whose}{distance}"'


def read_wait(text: str) -> tuple[int, bool] | None:
    """Return how many days a timer waits, and whether a last day that is a day off moves to the next working day."""
    period, days = _WRITTEN_PERIOD.fullmatch(text.strip()), _DAYS.fullmatch(text.strip())
    if period is not None:
        return int(period[1]) + 1, True
    return None if days is None else (int(days[1]), False)


def write_wait(days: int, *, whole: bool) -> str:
    """Return what a timer waits for: so many days, or a `whole` period, after whose last day things go on.

    The first day is not counted, and a period does not end on a day off, as the law on administrative procedure
    says (พ.ร.บ. วิธีปฏิบัติราชการทางปกครอง พ.ศ. 2539 มาตรา 64).
    """
    return _PERIOD.format(days - 1) if whole and days else f"P{days}D"


def read_who(text: str) -> tuple[str, str] | None:
    """Return role and unit of who does a task, the unit empty for the plan's own; None where it says another thing."""
    plain = text.strip()
    if own := _OWN_UNIT.fullmatch(plain):
        return own[1], own[2] or ""
    if role := role_at_level(plain):
        return role, ""
    named = _NAMED_UNIT.fullmatch(plain)
    return (named[1] or named[3], named[2] or named[4]) if named else None


def write_who(role: str, unit: str) -> str:
    """Return who does a task as diagrams have it."""
    if not role:
        return ""
    return f'="{role}@" + {unit or "unit"}' if unit in {"", OFFICE} else f'="{role}@{unit}"'


def for_both_levels(text: str) -> str:
    """Rewrite a role of the case's own unit for a process that provinces and clusters share."""
    who = read_who(text)
    role = find_role(who[0]) if who and not who[1] else None
    if role is None or role.level not in {UnitKind.PROVINCE, UnitKind.CLUSTER}:
        return text
    return AT_LEVEL.format(role=role.code, level=role.level)


def usual_unit(role: str) -> str:
    """Return at which unit a role is unless somebody says: the nation, the office of the matter, or the run's own."""
    level = role_of(role).level
    return NATION if level is UnitKind.NATION else OFFICE if level in IN_PROVINCES else ""
