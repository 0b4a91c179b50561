"""The paths that instances take most often."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from sqlalchemy import func, select

from saanphaen.workflows.deadlines.analytics.models import CaseFact, PathFact
from saanphaen.workflows.deadlines.analytics.results import PathStats, Subset
from saanphaen.workflows.deadlines.analytics.selection import AnalyticsScope, Selection

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def common_paths(read: UnitOfWork, selection: Selection, limit: int = 10) -> list[PathStats]:
    """Return the most frequent paths. The path of an open instance is what it has done so far."""
    scope = AnalyticsScope(read, selection)
    counts = (
        select(CaseFact.path_key, CaseFact.state, func.count().label("cases"))
        .where(scope.own_cases)
        .group_by(CaseFact.path_key, CaseFact.state)
        .subquery()
    )
    rows = read.session.execute(
        select(counts, func.sum(counts.c.cases).over().label("total"), PathFact.steps, PathFact.flows)
        .where(PathFact.key == counts.c.path_key)
        .order_by(counts.c.cases.desc(), counts.c.path_key)
        .limit(limit)
    ).all()
    return [
        PathStats(
            key=row.path_key,
            state=Subset(row.state),
            count=row.cases,
            share=row.cases / int(row.total),
            steps=tuple(json.loads(row.steps)),
            names=tuple(scope.name(selection.process_id, step) for step in json.loads(row.steps)),
            flows=tuple(json.loads(row.flows)),
        )
        for row in rows
    ]
