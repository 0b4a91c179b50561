"""Compares the frozen figures of a concluded evaluation with the ledger and the reports of today."""

from __future__ import annotations

import datetime as dt
from typing import Final, NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.evaluation.figures import AMOUNTS, EvaluationFigures, ProjectResult
from saanphaen.workflows.budget.evaluation.queries import gather_figures
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope

_LEDGER_AMOUNTS: Final = tuple(name for name in AMOUNTS if name not in {"planned", "carried"})


class LaterChanges(NamedTuple):
    """The totals that differ, each with its name and its satang then and now, and the number of changed projects."""

    amounts: list[tuple[str, int, int]]
    projects: int


def changes_since(
    session: Session, scope: EvaluationScope, frozen: EvaluationFigures, today: dt.date
) -> LaterChanges | None:
    """Return what has changed since the conclusion, or None if the evaluation would still show the same."""
    current = gather_figures(session, scope, today)
    then, now = frozen.money, current.money
    pairs = ((name, then.get(name, 0), now.get(name, 0)) for name in _LEDGER_AMOUNTS)
    amounts = [(name, old, new) for name, old, new in pairs if old != new]
    recorded = {_recorded_facts(project) for project in frozen.projects}
    projects = sum(_recorded_facts(project) not in recorded for project in current.projects if project.years)
    return LaterChanges(amounts, projects) if amounts or projects else None


def _recorded_facts(project: ProjectResult) -> tuple[object, ...]:
    """Return what only a new entry changes. A status can also change with the passing of time."""
    progress = ((year.project_id, year.reported_on, year.finished_on) for year in project.years)
    return *(project.money.get(name, 0) for name in _LEDGER_AMOUNTS), *progress
