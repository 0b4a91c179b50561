"""What of a plan is an office's: the parts that it was given, and its projects; the one rule for pages and lists."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final, cast

from workflows.organization.roles import split_group
from workflows.organization.units import get_unit
from workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind, Link, Part, Party
from workflows.plans.content.ownership.assigned_parts import Assigned

if TYPE_CHECKING:
    from sqlalchemy.orm import Session


_SERVED: Final = (Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE, Kind.PROGRAMME, Kind.INDICATOR)
_HOMES: Final = (Kind.ISSUE, Kind.GUIDELINE)


@dataclass(frozen=True, slots=True)
class Share:
    """Its projects are those in its parts, those that it leads, and those that serve its parts and no other leads."""

    office: Party
    parts: frozenset[str]  # as they were given
    within: frozenset[str]  # they and what is below them
    projects: frozenset[str] = frozenset()
    home: Link | None = None  # its one issue or guideline: new indicators stand below it, new projects serve it
    handed_in: frozenset[str] = frozenset()  # its other parts, and the projects that it had through them

    @classmethod
    def of(
        cls, session: Session, plan: Content, given: Mapping[str, Assigned], handed_in: Collection[str] = ()
    ) -> Share:
        """Return what some parts, at least one, come to; the plan may lack its chapters and activities."""
        unit = get_unit(session, split_group(min(one.position for one in given.values()))[1])
        within = _within(plan, given)
        tops = (plan.items[uid] for uid in given if uid in plan.items and plan.items[uid].parent not in within)
        homes = [Link(kind=one.body.kind, uid=one.uid) for one in tops if one.body.kind in _HOMES]
        office = Party(name=unit.name_th, unit=unit.code)
        share = cls(office, frozenset(given), within, home=homes[0] if len(homes) == 1 else None)
        if handed_in:
            share = replace(
                share, handed_in=replace(share, within=_within(plan, handed_in)).projects_in(plan) | {*handed_in}
            )
        return replace(share, projects=share.projects_in(plan))

    def projects_in(self, plan: Content) -> frozenset[str]:
        """Return the projects of a plan that it owns."""
        return frozenset(one.uid for one in plan.every(Project) if self.owns(one))

    def owns(self, project: Item[Project]) -> bool:
        """Tell whether a project, as it is or would be, is the office's."""
        if not self.within.isdisjoint((project.uid, project.parent)) or self.office.unit in _leads(project.body):
            return True
        return not _leads(project.body) and any(link.uid in self.within for link in project.body.links)

    def is_of_another(self, project: Item[Project]) -> bool:
        """Tell whether a project names another office in charge, and is not this one's."""
        return bool(_leads(project.body)) and not self.owns(project)

    def keeping(self, item: Item[Body], *, is_new: bool = False) -> Body:
        """Return what an object says; the office leads a project that it begins, or that would else not be its own."""
        body = item.body
        if not isinstance(body, Project):
            return body
        is_placed = any(one.kind is Kind.ISSUE or (one.uid and one.kind is Kind.GUIDELINE) for one in body.links)
        if is_new and self.home is not None and item.parent is None and not is_placed:
            body = replace(body, links=(*body.links, self.home))
        is_unled = is_new and all(one.part is not Part.LEADS for one in body.parties)
        if self.owns(cast("Item[Project]", item)) and not is_unled:
            return body
        return replace(body, parties=(self.office, *body.parties))

    def has(self, plan: Content, uid: str) -> bool:
        """Tell whether an object is the office's, or stands below one that is."""
        item = plan.items.get(uid)
        while item is not None and item.uid not in self.within and item.uid not in self.projects:
            item = plan.above(item)
        return item is not None

    def to_choose_from(self, plan: Content) -> Content:
        """Return its own with the sets in which that stands, and all that a project can serve."""
        sets = {plan.items[uid].parent for uid in self.projects if uid in plan.items}
        kept: dict[str | None, Item[Body]] = {}
        for item in plan.items.values():
            above = plan.above(item)
            is_offered = item.body.kind in _SERVED and not (above and isinstance(above.body, Project | Activity))
            if is_offered or self.has(plan, item.uid) or (isinstance(item.body, ProjectSet) and item.uid in sets):
                kept[item.uid] = item if item.parent in kept else replace(item, parent=None)
        return Content(plan.frame, kept.values())


def _within(plan: Content, uids: Collection[str]) -> frozenset[str]:
    return frozenset(one.uid for uid in uids if uid in plan.items for one in plan.within(uid))


def _leads(project: Project) -> set[str]:
    return {one.unit for one in project.parties if one.part is Part.LEADS and one.unit}
