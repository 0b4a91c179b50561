"""Tells people that somebody else has undone or overwritten their change to a plan."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Final

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.plans.content.storage.change_log import Author, last_entry_id
from saanphaen.workflows.plans.editions.lifecycle import plan_behind, planner_group_of
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_NAME_LENGTH: Final = 120


def notify_authors(uow: UnitOfWork, document: Document, names_by_author: Mapping[Author, Collection[str]]) -> None:
    """Notify each author except the actor of the undo that was just saved, naming the first of their objects."""
    key = f"undo:{last_entry_id(uow.session, document.id)}"
    notices = {
        author.person: Notice(
            person_id=author.person,
            kind=MessageKind.PLAN_UNDO,
            key=key,
            facts={
                "business_key": plan_behind(uow.session, document).plan_key,
                "group": author.position,
                "as": "concerned",
                "by": uow.actor.id,
                "name": shortened(next(iter(names)), _MAX_NAME_LENGTH),
                "count": len(names),
                "is_planner": author.position == planner_group_of(document),
            },
        )
        for author, names in names_by_author.items()
        if names and author.person not in (uow.actor.id, SYSTEM.id)
    }
    if notices:
        notify(uow.session, list(notices.values()), now=uow.now)
