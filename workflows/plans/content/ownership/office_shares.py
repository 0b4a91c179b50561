"""Decides what an office may change in a plan. The pages, the imports and the API all use this rule.

An office changes the parts that it was given, with everything below them, except the parts inside them that were given
separately. It changes the projects under those parts that it leads or that have no lead office.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.content.errors import ProjectOutsideShare
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.lead_offices import project_lead_offices
from saanphaen.workflows.plans.content.objects.project_issues import issues_linked
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Part, Party
from saanphaen.workflows.plans.content.ownership.assigned_parts import (
    AssignedPart,
    assigned_uids,
    is_call_for_proposals,
)
from saanphaen.workflows.plans.states import is_action_key, is_intake_key

if TYPE_CHECKING:
    from sqlalchemy.orm import Session


_LINK_TARGET_KINDS: Final = (Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE, Kind.PROGRAMME, Kind.INDICATOR)
_DEFAULT_PARENT_KINDS: Final = (Kind.ISSUE, Kind.GUIDELINE)
_PROJECT_HOME_KINDS: Final = (Kind.ISSUE, Kind.GUIDELINE, Kind.PROGRAMME, Kind.PROJECT_SET)
"""The kinds of object under which a project can stand, in the order in which a new project prefers them."""


@dataclass(frozen=True, slots=True)
class OfficeShare:
    """The parts and projects of a plan that belong to one office. `decide_share` builds it."""

    office: Party
    plan: Content = field(compare=False, repr=False)
    parts: frozenset[str]  # the uids of the assigned parts
    subtree_uids: frozenset[str]  # the assigned parts and their descendants, without the inner parts
    other_parts: frozenset[str]  # the assigned parts that are not in this share
    inner_uids: frozenset[str]  # the other parts that lie inside this share's, with their descendants
    projects: frozenset[str] = frozenset()
    submitted_uids: frozenset[str] = frozenset()  # the submitted parts, and the projects owned through them
    # the office's only issue or guideline, to which its new indicators go
    default_parent: Link | None = None
    project_home: Item[Body] | None = None  # the part under which a new project goes if it names none

    @classmethod
    def of(
        cls,
        session: Session,
        plan: Content,
        assigned: Mapping[str, AssignedPart],
        submitted_parts: Collection[str] = (),
    ) -> OfficeShare:
        """Return the share for one or more assigned parts. `plan` need not include chapters."""
        unit = get_unit(session, split_group(min(part.position for part in assigned.values()))[1])
        office = Party(name=unit.name_th, unit=unit.code)
        all_parts = assigned_uids(session, plan.frame.plan)
        share = decide_share(plan, office, assigned, all_parts)
        if not submitted_parts:
            return share
        submitted = decide_share(plan, office, submitted_parts, all_parts)
        return replace(share, submitted_uids=submitted.projects | submitted.parts)

    @property
    def is_intake(self) -> bool:
        """Whether the share is in an intake, where a project belongs only to its `proposing_office`."""
        return is_intake_key(self.plan.frame.plan)

    @property
    def is_proposing(self) -> bool:
        """Whether the office was called on for proposals, which gives it the whole list of an action plan."""
        return any(map(is_call_for_proposals, self.parts))

    @property
    def is_only_revising(self) -> bool:
        """Whether all parts are returned proposals of an action plan."""
        return is_action_key(self.plan.frame.plan) and self.parts <= self.projects

    @property
    def may_add_projects(self) -> bool:
        """Whether the office has a part under which a new project can stand."""
        return self.is_intake or self.is_proposing or self.project_home is not None

    def projects_in(self, plan: Content) -> frozenset[str]:
        """Return the uids of the projects that the office owns."""
        return frozenset(
            project.uid for project in plan.every(Project) if self.owns(project, plan.parts(project.uid, Activity))
        )

    def owns(self, project: Item[Project], activities: Sequence[Item[Activity]] = ()) -> bool:
        """Return whether the office owns a project, which may be stored or only proposed.

        A lead office that is missing from the register is another office.
        """
        if self.is_intake:
            return proposing_office(project.body) == self.office.unit
        if project.uid in self.parts or project.uid in self.other_parts:
            return project.uid in self.parts
        leads = project_lead_offices(project.body, activities)
        if leads and all(lead.unit != self.office.unit for lead in leads):
            return False
        if leads and self.is_proposing:
            return True
        homes = self.homes_of(project, activities)
        if leads or project.parent in self.parts:
            return not self.subtree_uids.isdisjoint(homes)
        is_in_inner_part = project.parent in self.other_parts or not self.inner_uids.isdisjoint(homes)
        return not is_in_inner_part and not self.subtree_uids.isdisjoint(homes)

    def homes_of(self, project: Item[Project], activities: Sequence[Item[Activity]] = ()) -> set[str]:
        """Return the uids of a project's set, issues and programmes, and of its guidelines within those issues."""
        project_set = self.plan.items.get(project.parent or "")
        carriers: list[Item[Body]] = [project, *activities, *([project_set] if project_set else [])]
        links = [link for carrier in carriers for link in carrier.body.links]
        linked_issues = issues_linked(self.plan, project.body.links, links)
        issues = {issue.uid for issue in linked_issues if not isinstance(issue, str)}
        homes = issues | {project.parent} if project.parent else set(issues)
        for target in filter(None, map(self.plan.linked, links)):
            is_own_guideline = target.body.kind is Kind.GUIDELINE and (not issues or target.parent in issues)
            if is_own_guideline or target.body.kind is Kind.PROGRAMME:
                homes.add(target.uid)
        return homes

    def belongs_to_other_office(self, project: Item[Project]) -> bool:
        """Return whether a project has another lead office and is not owned by this one."""
        leads = project_lead_offices(project.body, ())
        return bool(leads) and all(lead.unit != self.office.unit for lead in leads) and not self.owns(project)

    def as_new_project(self, project: Item[Project]) -> Item[Project]:
        """Return a new project with the office as a lead. If it stands under no part, it goes to `project_home`.

        Raises:
            ProjectOutsideShare: The project stands only under parts that the office was not given.
        """
        home = self.project_home
        names_place = project.parent or any(
            link.uid and link.kind in _PROJECT_HOME_KINDS for link in project.body.links
        )
        is_under_own_part = names_place and not self.subtree_uids.isdisjoint(self.homes_of(project))
        if home is not None and not self.is_proposing and not is_under_own_part:
            if isinstance(home.body, ProjectSet):
                project = replace(project, parent=project.parent or home.uid)
            elif not names_place or home.body.kind is Kind.PROGRAMME:
                links = (*project.body.links, Link(kind=home.body.kind, uid=home.uid))
                project = replace(project, body=replace(project.body, links=links))
        if not project_lead_offices(project.body, ()):
            project = self._with_office_as_lead(project)
        return self.kept_in_share(project)

    def kept_in_share(self, project: Item[Project], activities: Sequence[Item[Activity]] = ()) -> Item[Project]:
        """Return a changed project, with the office added as a lead if it would otherwise lose the project.

        Raises:
            ProjectOutsideShare: The project stands only under parts that the office was not given.
        """
        for candidate in (project, self._with_office_as_lead(project)):
            if self.owns(candidate, activities):
                return candidate
        raise ProjectOutsideShare(field="links")

    def _with_office_as_lead(self, project: Item[Project]) -> Item[Project]:
        others = (party for party in project.body.parties if (party.unit, party.part) != (self.office.unit, Part.LEADS))
        return replace(project, body=replace(project.body, parties=(self.office, *others)))

    def has(self, plan: Content, uid: str) -> bool:
        """Return whether an object belongs to the office. The nearest project or assigned part above it decides."""
        item = plan.items.get(uid)
        while item is not None and not self.is_boundary(item.uid, item.body.kind):
            item = plan.parent_of(item)
        return item is not None and (item.uid in self.parts or item.uid in self.projects)

    def is_boundary(self, uid: str, kind: str) -> bool:
        """Return whether an object has an owner of its own, instead of belonging to whoever has its parent."""
        return kind == Kind.PROJECT or uid in self.parts or uid in self.other_parts

    def sees(self, plan: Content, uid: str) -> bool:
        """Return whether the office may read an object, which includes the inner parts that it cannot change."""
        return uid in self.inner_uids or self.has(plan, uid)

    def visible_content(self, plan: Content) -> Content:
        """Return the office's own objects, their project sets, and every object to which a project can link."""
        sets = {plan.items[uid].parent for uid in self.projects if uid in plan.items}
        visible: dict[str | None, Item[Body]] = {}
        for item in plan.items.values():
            parent = plan.parent_of(item)
            is_link_target = item.body.kind in _LINK_TARGET_KINDS and not (
                parent and isinstance(parent.body, Project | Activity)
            )
            if is_link_target or self.sees(plan, item.uid) or (isinstance(item.body, ProjectSet) and item.uid in sets):
                visible[item.uid] = item if item.parent in visible else replace(item, parent=None)
        return Content(plan.frame, visible.values())


def decide_share(plan: Content, office: Party, parts: Collection[str], all_parts: Iterable[str]) -> OfficeShare:
    """Return what an office may change if it holds `parts`, while `all_parts` are assigned to any office."""
    other_parts = frozenset(all_parts).difference(parts)
    own: dict[str, Item[Body]] = {}
    inner_uids = set()
    for root in sorted(plan.items.keys() & parts, key=plan.index_by_uid.__getitem__):
        own[root] = plan.items[root]
        for item in _without_projects(plan, root)[1:]:
            if item.uid in parts or (item.parent in own and item.uid not in other_parts):
                own[item.uid] = item
            else:
                inner_uids.add(item.uid)
    roots = [item for item in own.values() if item.parent not in own and item.body.kind in _DEFAULT_PARENT_KINDS]
    homes = (item for kind in _PROJECT_HOME_KINDS for item in own.values() if item.body.kind is kind)
    share = OfficeShare(
        office,
        plan,
        frozenset(parts),
        frozenset(own),
        other_parts,
        frozenset(inner_uids),
        default_parent=Link(kind=roots[0].body.kind, uid=roots[0].uid) if len(roots) == 1 else None,
        project_home=next(homes, None),
    )
    return replace(share, projects=share.projects_in(plan))


def proposing_office(project: Project) -> str:
    """Return the code of a project's first registered lead office, or an empty string."""
    return next((party.unit for party in project.parties if party.part is Part.LEADS and party.unit), "")


def _without_projects(plan: Content, uid: str) -> list[Item[Body]]:
    """Return an object with its descendants. The projects of a set are omitted, because `owns` decides on them."""
    return [plan.items[uid]] if isinstance(plan.items[uid].body, ProjectSet) else plan.subtree(uid)
