"""Determines an office's share of a plan, which is its assigned parts and its projects.

The editing pages and the list imports both use this rule.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final, cast

from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Part, Party
from saanphaen.workflows.plans.content.ownership.assigned_parts import AssignedPart
from saanphaen.workflows.plans.states import is_action_key, is_intake_key

if TYPE_CHECKING:
    from sqlalchemy.orm import Session


_LINK_TARGET_KINDS: Final = (Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE, Kind.PROGRAMME, Kind.INDICATOR)
_DEFAULT_PARENT_KINDS: Final = (Kind.ISSUE, Kind.GUIDELINE)


@dataclass(frozen=True, slots=True)
class OfficeShare:
    """The parts and projects of a plan that belong to one office.

    The office owns the projects inside its parts, the projects that it leads, and the projects that link to its parts
    and have no other lead office.
    """

    office: Party
    parts: frozenset[str]  # the uids of the assigned parts
    subtree_uids: frozenset[str]  # the assigned parts and their descendants
    projects: frozenset[str] = frozenset()
    # the office's only issue or guideline, to which its new indicators and projects go
    default_parent: Link | None = None
    submitted_uids: frozenset[str] = frozenset()  # the submitted parts, and the projects owned through them
    is_intake: bool = False  # In an intake, a project belongs only to its `proposing_office`.
    is_only_revising: bool = False  # All parts are returned proposals of an action plan, and nothing else is owned.

    @classmethod
    def of(
        cls,
        session: Session,
        plan: Content,
        assigned: Mapping[str, AssignedPart],
        submitted_parts: Collection[str] = (),
    ) -> OfficeShare:
        """Return the share for one or more assigned parts. `plan` need not include chapters and activities."""
        unit = get_unit(session, split_group(min(part.position for part in assigned.values()))[1])
        within = _with_descendants(plan, assigned)
        roots = (plan.items[uid] for uid in assigned if uid in plan.items and plan.items[uid].parent not in within)
        default_parents = [
            Link(kind=root.body.kind, uid=root.uid) for root in roots if root.body.kind in _DEFAULT_PARENT_KINDS
        ]
        office = Party(name=unit.name_th, unit=unit.code)
        share = cls(
            office,
            frozenset(assigned),
            within,
            default_parent=default_parents[0] if len(default_parents) == 1 else None,
            is_intake=is_intake_key(plan.frame.plan),
            is_only_revising=is_action_key(plan.frame.plan)
            and all(uid in plan.items and isinstance(plan.items[uid].body, Project) for uid in assigned),
        )
        if submitted_parts:
            submitted_share = replace(share, subtree_uids=_with_descendants(plan, submitted_parts))
            share = replace(share, submitted_uids=submitted_share.projects_in(plan) | {*submitted_parts})
        return replace(share, projects=share.projects_in(plan))

    def projects_in(self, plan: Content) -> frozenset[str]:
        """Return the uids of the projects that the office owns."""
        return frozenset(project.uid for project in plan.every(Project) if self.owns(project))

    def owns(self, project: Item[Project]) -> bool:
        """Return whether the office owns a project, which may be stored or only proposed."""
        if self.is_intake:
            return proposing_office(project.body) == self.office.unit
        if self.is_only_revising:
            return project.uid in self.parts
        if not self.subtree_uids.isdisjoint((project.uid, project.parent)) or self.office.unit in _lead_offices(
            project.body
        ):
            return True
        return not _lead_offices(project.body) and any(link.uid in self.subtree_uids for link in project.body.links)

    def belongs_to_other_office(self, project: Item[Project]) -> bool:
        """Return whether a project has another lead office and is not owned by this one."""
        leads = _lead_offices(project.body)
        return bool(leads) and self.office.unit not in leads and not self.owns(project)

    def with_ownership(self, item: Item[Body], *, is_new: bool = False) -> Body:
        """Return an object's body, changed so that a project belongs to the office.

        The office becomes a lead of a new project that has none, and of any project that it would otherwise not own.
        """
        body = item.body
        if not isinstance(body, Project):
            return body
        is_placed = any(link.kind is Kind.ISSUE or (link.uid and link.kind is Kind.GUIDELINE) for link in body.links)
        if is_new and self.default_parent is not None and item.parent is None and not is_placed:
            body = replace(body, links=(*body.links, self.default_parent))
        is_unled = is_new and all(party.part is not Part.LEADS for party in body.parties)
        if self.owns(cast("Item[Project]", item)) and not is_unled:
            return body
        others = (party for party in body.parties if (party.unit, party.part) != (self.office.unit, Part.LEADS))
        return replace(body, parties=(self.office, *others))

    def has(self, plan: Content, uid: str) -> bool:
        """Return whether an object or one of its ancestors belongs to the office."""
        item = plan.items.get(uid)
        while item is not None and item.uid not in self.subtree_uids and item.uid not in self.projects:
            item = plan.parent_of(item)
        return item is not None

    def visible_content(self, plan: Content) -> Content:
        """Return the office's own objects, their project sets, and every object to which a project can link."""
        sets = {plan.items[uid].parent for uid in self.projects if uid in plan.items}
        visible: dict[str | None, Item[Body]] = {}
        for item in plan.items.values():
            parent = plan.parent_of(item)
            is_link_target = item.body.kind in _LINK_TARGET_KINDS and not (
                parent and isinstance(parent.body, Project | Activity)
            )
            if is_link_target or self.has(plan, item.uid) or (isinstance(item.body, ProjectSet) and item.uid in sets):
                visible[item.uid] = item if item.parent in visible else replace(item, parent=None)
        return Content(plan.frame, visible.values())


def proposing_office(project: Project) -> str:
    """Return the code of a project's first registered lead office, or an empty string."""
    return next((party.unit for party in project.parties if party.part is Part.LEADS and party.unit), "")


def _with_descendants(plan: Content, uids: Collection[str]) -> frozenset[str]:
    return frozenset(item.uid for uid in uids if uid in plan.items for item in plan.subtree(uid))


def _lead_offices(project: Project) -> set[str]:
    return {party.unit for party in project.parties if party.part is Part.LEADS and party.unit}
