"""Describes what an office could change if it were given a part, for the form that assigns it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, replace

from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.lead_offices import project_lead_offices
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Party
from saanphaen.workflows.plans.content.ownership.office_shares import decide_share

_ANY_OFFICE = Party(unit="any office")
"""An office that leads no project."""


@dataclass(frozen=True, slots=True)
class OfferedShare:
    """The answer of `decide_share` for one part, before its office is chosen."""

    items_below: int
    inner_parts: list[Item[Body]]  # the parts inside it that stay with their own offices
    holds_projects: bool
    unled_projects: int  # the projects that any office could change
    led_projects: dict[str, int]  # the further projects that an office could change, by the office's name


def describe_offered_share(plan: Content, uid: str, assigned: list[str], offices: Mapping[str, str]) -> OfferedShare:
    """Return what the part `uid` would give. `offices` has the names of the assignable offices, by position."""
    share = decide_share(plan, _ANY_OFFICE, [uid], assigned)
    names = {split_group(position)[1]: name for position, name in offices.items()}
    shares = {unit: replace(share, office=Party(unit=unit)) for unit in names}
    led_projects: Counter[str] = Counter()
    for project in plan.every(Project) if share.may_add_projects else ():
        activities = plan.parts(project.uid, Activity)
        for unit in shares.keys() & {lead.unit or "" for lead in project_lead_offices(project.body, activities)}:
            if shares[unit].owns(project, activities):
                led_projects[names[unit]] += 1
    return OfferedShare(
        items_below=len(share.subtree_uids - {uid}),
        inner_parts=[plan.items[part] for part in assigned if part in share.inner_uids],
        holds_projects=share.may_add_projects,
        unled_projects=len(share.projects),
        led_projects=dict(sorted(led_projects.items())),
    )
