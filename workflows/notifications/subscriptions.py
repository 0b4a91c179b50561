"""Notifies the owners of data subscriptions of new data and of failures."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING

from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, mark_superseded, notify

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def notify_of_refresh(uow: UnitOfWork, people: Collection[str], key: str, facts: Mapping[str, object]) -> None:
    """Notify people of the result of a refresh."""
    notices = [Notice(person_id=person, kind=MessageKind.DATA_SUBSCRIPTION, key=key, facts=facts) for person in people]
    notify(uow.session, notices, now=uow.now)


def dismiss_refresh_notice(uow: UnitOfWork, person: str, key: str) -> None:
    """Mark a person's notification about a refresh as read."""
    mark_superseded(uow.session, [(person, key)], now=uow.now)
