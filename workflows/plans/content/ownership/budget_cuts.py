"""Notifies an office when somebody else reduces its projects' money, or removes a project that has money."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any, Final, cast

import orjson
from sqlalchemy import select

from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.content.models import ContentAssignment, ContentObject
from saanphaen.workflows.plans.content.objects.rows import item_from_row
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Kind, Stage
from saanphaen.workflows.plans.content.ownership.assigned_parts import MAX_ASSIGNED, NO_POSITION, AssignedPart
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork
    from saanphaen.workflows.plans.content.objects.kinds import Project

_MAX_NAME_LENGTH: Final = 120
# The kinds of object that are not needed to decide which office owns a project.
_NON_LINK_TARGET_KINDS: Final = frozenset({Kind.SECTION, Kind.NEED, Kind.PROJECT, Kind.ACTIVITY})


def asked_by_year(money: Iterable[Mapping[str, Any]] | None) -> Counter[int]:
    """Return the requested satang by year from the JSON form of an activity's money."""
    requested: Counter[int] = Counter()
    for amount in money or ():
        if amount["stage"] == Stage.ASKED:
            requested[amount["year"]] += amount["satang"]
    return requested


class BudgetCuts:
    """Collects the reductions that one command makes to the money of projects."""

    def __init__(self) -> None:
        self._reductions: Counter[str | None] = Counter()  # satang, by project
        self._removed_projects: dict[str, ContentObject] = {}

    def record_change(self, row: ContentObject, field: str, old: Any, new: Any) -> None:
        """Record how a change log entry affects a project's money. An empty `field` means the whole object."""
        if row.kind == Kind.ACTIVITY and field == "money":
            self._reductions[row.parent] += asked_by_year(old).total() - asked_by_year(new).total()
        elif row.kind == Kind.ACTIVITY and not field and None in (old, new):
            satang = asked_by_year(orjson.loads(row.body).get("money")).total()
            self._reductions[row.parent] += satang if new is None else -satang
        elif row.kind == Kind.PROJECT and not field and new is None:
            self._removed_projects[row.uid] = row

    def notify_offices(
        self, uow: UnitOfWork, document_id: int, frame: PlanFrame, rows: Mapping[str, ContentObject]
    ) -> None:
        """Notify each affected office, once a day for a project.

        The message names no amount, because typing saves too often.
        """
        # The unary plus keeps only the positive counts.
        reduced_rows = [
            row for uid in +self._reductions if uid and (row := rows.get(uid) or self._removed_projects.get(uid))
        ]
        if not reduced_rows or not (offices := _other_offices(uow, document_id)):
            return
        projects = [cast("Item[Project]", item_from_row(row)) for row in reduced_rows]
        link_targets = [item_from_row(row) for row in rows.values() if row.kind not in _NON_LINK_TARGET_KINDS]
        plan = Content(frame, (*link_targets, *(project for project in projects if project.uid in rows)))
        for position, parts in offices.items():
            share = OfficeShare.of(uow.session, plan, parts)
            if office_projects := [project for project in projects if share.owns(project)]:
                facts = {
                    "business_key": frame.plan,
                    "group": position,
                    "as": "concerned",
                    "count": len(office_projects),
                }
                facts["name"] = shortened(office_projects[0].body.name, _MAX_NAME_LENGTH)
                today = uow.now.astimezone(BANGKOK).date()
                key = f"cut:{document_id}:{office_projects[0].uid}:{len(office_projects)}:{today}"
                people = sorted({holder.person for holder in holders_of_any(uow.session, [position], uow.now)})
                notices = [
                    Notice(person_id=person_id, kind=MessageKind.PLAN_CUT, key=key, facts=facts) for person_id in people
                ]
                notify(uow.session, [notice for notice in notices if notice.person_id != uow.actor.id], now=uow.now)


def _other_offices(uow: UnitOfWork, document_id: int) -> dict[str, dict[str, AssignedPart]]:
    """Return by position the parts of the offices for which the actor does not write."""
    # A capacity is the actor's position: "role@unit", optionally followed by a "#" suffix.
    actor_unit = uow.actor.capacity.partition("#")[0].partition("@")[2]
    query = (
        select(ContentAssignment).filter_by(document_id=document_id).where(ContentAssignment.position != NO_POSITION)
    )
    parts_by_position: dict[str, dict[str, AssignedPart]] = {}
    for row in uow.session.scalars(query.limit(MAX_ASSIGNED)):
        if split_group(row.position)[1] != actor_unit:
            parts_by_position.setdefault(row.position, {})[row.uid] = AssignedPart(row.uid, row.position, row.run, None)
    return parts_by_position
