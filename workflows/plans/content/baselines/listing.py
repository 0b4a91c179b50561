"""Lists all the indicators of a plan."""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.plans.content.objects.kinds import Body, Indicator, Issue, Project, ProjectSet, Target
from saanphaen.workflows.plans.content.objects.tree import Content, Item

_ORDER: Final[tuple[type[Body], ...]] = (Target, Issue, Indicator, ProjectSet, Project)


def all_indicators(content: Content) -> list[Item[Body]]:
    """Return the indicators of targets and issues, then standalone ones, then those of projects."""
    roots = [item for kind in _ORDER for item in content.parts(None, kind)]
    return [item for root in roots for item in content.subtree(root.uid) if isinstance(item.body, Indicator)]
