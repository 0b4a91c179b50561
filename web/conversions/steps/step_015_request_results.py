"""Gives each notification that a case has ended the result of that case, in place of its last decision."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import WITHDRAWN
from saanphaen.workflows.processes.requests.marks import RequestResult
from saanphaen.workflows.processes.requests.results import ending_facts

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# For example, "matter:52:completed:2027-01-08T09:30:00+00:00".
_ENDED_KEY: Final = re.compile(r"matter:(\d+):(completed|cancelled):")


def _notices_of_endings(read: UnitOfWork) -> Iterable[int]:
    query = select(Notification.id, Notification.key).filter_by(kind=str(MessageKind.OWN_MATTER))
    return [row.id for row in read.session.execute(query) if _ENDED_KEY.match(row.key)]


def _add_result(uow: UnitOfWork, notification_id: int, _installation: Installation) -> None:
    notification = uow.session.get_one(Notification, notification_id)
    facts = json.loads(notification.facts)
    key = _ENDED_KEY.match(notification.key)
    if key is None or "result" in facts or facts.get(WITHDRAWN):
        return
    unknown = {"result": RequestResult.FINISHED.value, "name": "", "word": ""}
    facts.pop("refused", None)
    notification.facts = json.dumps(facts | (ending_facts(uow, key[1]) or unknown), ensure_ascii=False)


CONVERSION: Final = Conversion("Adding results to the notifications about requests", _notices_of_endings, _add_result)
