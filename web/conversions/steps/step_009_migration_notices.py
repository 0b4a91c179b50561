"""Gives the notifications about cases that a migration left behind their own kind, in place of `proposal_decided`."""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select, update

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Delivery, Notification

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _migration_notices(read: UnitOfWork) -> Iterable[int]:
    query = select(Notification.id, Notification.facts).filter_by(kind=str(MessageKind.PROPOSAL_DECIDED))
    return [row.id for row in read.session.execute(query) if "batch" in json.loads(row.facts)]


def _change_kind(uow: UnitOfWork, notification_id: int, _installation: Installation) -> None:
    kind = str(MessageKind.NOT_MIGRATED)
    uow.session.execute(update(Notification).filter_by(id=notification_id).values(kind=kind))
    uow.session.execute(update(Delivery).filter_by(notification_id=notification_id).values(kind=kind))


CONVERSION: Final = Conversion("Converting the notifications about migrations", _migration_notices, _change_kind)
