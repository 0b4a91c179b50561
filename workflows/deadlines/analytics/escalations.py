"""How often each escalation level fired, and how often somebody then acted."""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING

from sqlalchemy import func, select

from saanphaen.workflows.deadlines.analytics.models import EscalationFact
from saanphaen.workflows.deadlines.analytics.results import EscalationStats
from saanphaen.workflows.deadlines.analytics.selection import AnalyticsScope, Selection

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def escalation_levels(read: UnitOfWork, selection: Selection) -> list[EscalationStats]:
    """Return the levels that have fired for the selected tasks, earliest first."""
    groups = (EscalationFact.level, EscalationFact.acted)
    query = (
        select(*groups, func.count()).where(AnalyticsScope(read, selection).includes(EscalationFact)).group_by(*groups)
    )
    counts = Counter({(level, acted): count for level, acted, count in read.session.execute(query)})
    return [
        EscalationStats(level, fired=counts[level, True] + counts[level, False], acted=counts[level, True])
        for level in sorted({level for level, _acted in counts})
    ]
