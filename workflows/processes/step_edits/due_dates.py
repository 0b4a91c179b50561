"""Writes the due date of a step, which can differ by unit, and reads it back."""

from __future__ import annotations

import json
import re
from typing import Final

from saanphaen.engine import Process
from saanphaen.workflows.organization.assignees import PLANNING_PROCESSES
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES
from saanphaen.workflows.processes.cycle_dates import CYCLE_DUE
from saanphaen.workflows.processes.step_edits.edit import StepEditRefused, UnitDueRefused
from saanphaen.workflows.processes.step_edits.settings import DEFAULT_DUE, KEEP_DUE, MAX_UNIT_DUES, NewStep, UnitDue
from saanphaen.workflows.processes.step_edits.subjects import unit_choices

_DUE: Final = r"(?:working-days|calendar-days|months):[1-9][0-9]{0,2}|cycle:\w+"
_LITERAL: Final = rf'(?:"(?P<due>{_DUE})"|null)'
_CODE: Final = r'"[\w-]+"'
_UNIT_BRANCH: Final = re.compile(rf"if unit (?P<units>= {_CODE}|in \[{_CODE}(?:, {_CODE})*\]) then {_LITERAL} else ")


def read_due(setting: str) -> tuple[str, tuple[UnitDue, ...]]:
    """Return the usual due date in a step's `due` setting, and those of particular units."""
    usual, unit_dues = _split(setting)
    match = re.fullmatch(_LITERAL, usual)
    return (match["due"] or "") if match else KEEP_DUE, unit_dues


def write_due(new: NewStep, process: Process, current: str = "") -> str:
    """Return the `due` setting of a step whose setting so far is `current`.

    Raises:
        StepEditRefused: A due date is not valid, or a unit is unknown or has two due dates.
    """
    usual = _split(current)[0] if new.due == KEEP_DUE and current else _write_literal(new.due, process)
    if not usual:
        raise StepEditRefused(f"Expected a due date such as {DEFAULT_DUE}, but got {new.due!r}.", field="due")
    remaining_units = set(unit_choices(process))
    branches = []
    for row, unit_due in enumerate(new.unit_dues):
        due = _write_literal(unit_due.due, process)
        if not (due and unit_due.units and remaining_units.issuperset(unit_due.units)) or row >= MAX_UNIT_DUES:
            raise UnitDueRefused(f"Expected units with one due date, but got {unit_due}.", field="unit_dues", row=row)
        remaining_units.difference_update(unit_due.units)
        branches.append(f"if unit in {json.dumps(list(dict.fromkeys(unit_due.units)))} then {due} else ")
    expression = "".join(branches) + usual
    return "" if expression == "null" else f"={expression}"


def _split(setting: str) -> tuple[str, tuple[UnitDue, ...]]:
    """Return the FEEL expression for all other units, and the due dates that precede it."""
    rest = setting[1:].strip() if setting.startswith("=") else json.dumps(setting or None)
    unit_dues = []
    while match := _UNIT_BRANCH.match(rest):
        units = tuple(code.strip('"') for code in re.findall(_CODE, match["units"]))
        unit_dues.append(UnitDue(units, match["due"] or ""))
        rest = rest[match.end() :]
    return rest, tuple(unit_dues)


def _write_literal(due: str, process: Process) -> str:
    """Return a due date in FEEL, or an empty string if the process cannot have it."""
    if not due:
        return "null"
    calendar = CALENDAR_NAMES if process.id in PLANNING_PROCESSES else ()
    if due.startswith(CYCLE_DUE) and due.removeprefix(CYCLE_DUE) not in calendar:
        return ""
    return f'"{due}"' if re.fullmatch(_DUE, due) else ""
