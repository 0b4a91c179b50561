"""Remembers which fields of a ledger project were filled in from the development plan.

These field names are stored with a prefix in `YearProject.corrected`, next to the names of the fields that a planner
has corrected.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from saanphaen.workflows.budget.ledger.models import YearProject

_PREFIX: Final = "from_plan:"


def fields_from_plan(project: YearProject) -> tuple[str, ...]:
    """Return the fields that came from the plan, and that no planner has corrected since."""
    marked = (entry.removeprefix(_PREFIX) for entry in project.corrected if entry.startswith(_PREFIX))
    return tuple(name for name in marked if name not in project.corrected)


def set_fields_from_plan(project: YearProject, names: Iterable[str]) -> None:
    """Replace the record of which of a project's fields came from the plan."""
    corrections = {entry for entry in project.corrected if not entry.startswith(_PREFIX)}
    project.corrected = sorted(corrections.union(marks_from_plan(names)))


def marks_from_plan(names: Iterable[str]) -> list[str]:
    """Return the entries of `YearProject.corrected` which record that some fields came from the plan."""
    return sorted({_PREFIX + name for name in names})
