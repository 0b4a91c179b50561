"""Tells an office when somebody else lowers the money of its projects, or removes one that has any."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any, Final, cast

import orjson
from sqlalchemy import select

from workflows.core.calendar import BANGKOK
from workflows.core.thai import shortened
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.positions.capacities import holders_of_any
from workflows.organization.roles import split_group
from workflows.plans.content.models import ContentAssignment, ContentObject
from workflows.plans.content.objects.rows import item_of
from workflows.plans.content.objects.tree import Content, Frame, Item
from workflows.plans.content.objects.values import Kind, Stage
from workflows.plans.content.ownership.assigned_parts import MOST_ASSIGNED, NOBODY, Assigned
from workflows.plans.content.ownership.office_shares import Share

if TYPE_CHECKING:
    from engine import UnitOfWork
    from workflows.plans.content.objects.kinds import Project

_NAMED: Final = 120
_NOT_SERVED: Final = frozenset({Kind.SECTION, Kind.NEED, Kind.PROJECT, Kind.ACTIVITY})


def asked_by_year(money: Iterable[Mapping[str, Any]] | None) -> Counter[int]:
    """Return the satang that the money of an activity, as JSON has it, asks for."""
    asked: Counter[int] = Counter()
    for one in money or ():
        if one["stage"] == Stage.ASKED:
            asked[one["year"]] += one["satang"]
    return asked


class Cuts:
    """What one command does to the money of projects."""

    def __init__(self) -> None:
        self._lost: Counter[str | None] = Counter()  # satang, by project
        self._gone: dict[str, ContentObject] = {}

    def note(self, row: ContentObject, field: str, old: Any, new: Any) -> None:
        """Count a line of the log."""
        if row.kind == Kind.ACTIVITY and field == "money":
            self._lost[row.parent] += asked_by_year(old).total() - asked_by_year(new).total()
        elif row.kind == Kind.ACTIVITY and not field and None in (old, new):
            satang = asked_by_year(orjson.loads(row.body).get("money")).total()
            self._lost[row.parent] += satang if new is None else -satang
        elif row.kind == Kind.PROJECT and not field and new is None:
            self._gone[row.uid] = row

    def tell(self, uow: UnitOfWork, document_id: int, frame: Frame, rows: Mapping[str, ContentObject]) -> None:
        """Tell each office once a day of a project; typing saves too often for a message to name an amount."""
        cut = [row for uid in +self._lost if uid and (row := rows.get(uid) or self._gone.get(uid))]
        if not cut or not (offices := _other_offices(uow, document_id)):
            return
        projects = [cast("Item[Project]", item_of(row)) for row in cut]
        around = [item_of(row) for row in rows.values() if row.kind not in _NOT_SERVED]
        plan = Content(frame, (*around, *(one for one in projects if one.uid in rows)))
        for position, given in offices.items():
            share = Share.of(uow.session, plan, given)
            if own := [one for one in projects if share.owns(one)]:
                facts = {"business_key": frame.plan, "group": position, "as": "concerned", "count": len(own)}
                facts["name"] = shortened(own[0].body.name, _NAMED)
                key = f"cut:{document_id}:{own[0].uid}:{len(own)}:{uow.now.astimezone(BANGKOK).date()}"
                people = sorted({one.person for one in holders_of_any(uow.session, [position], uow.now)})
                notices = [Notice(person_id=one, kind=MessageKind.PLAN_CUT, key=key, facts=facts) for one in people]
                notify(uow.session, [one for one in notices if one.person_id != uow.actor.id], now=uow.now)


def _other_offices(uow: UnitOfWork, document_id: int) -> dict[str, dict[str, Assigned]]:
    """Return by position the parts of the offices for which the actor does not write."""
    own = uow.actor.capacity.partition("#")[0].partition("@")[2]
    wanted = select(ContentAssignment).filter_by(document_id=document_id).where(ContentAssignment.position != NOBODY)
    found: dict[str, dict[str, Assigned]] = {}
    for row in uow.session.scalars(wanted.limit(MOST_ASSIGNED)):
        if split_group(row.position)[1] != own:
            found.setdefault(row.position, {})[row.uid] = Assigned(row.uid, row.position, row.run, None)
    return found
