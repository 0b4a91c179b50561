"""Removes a request's details from the notifications that an earlier release sent to people who may not read it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import select

from saanphaen.engine import EngineTables
from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.deadlines.conversation.models import CaseNote, NoteKind
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import Outdated, dismiss_notifications
from saanphaen.workflows.organization.custom_cases import parse_case_key
from saanphaen.workflows.organization.requests.readers import as_told_to, is_case_hidden_from

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

_INSTANCE: Final = EngineTables.instances.c
_TASK: Final = EngineTables.tasks.c
# For example, "notice:52:step-tell:0a1b2c".
_INSTANCE_IN_KEY: Final = re.compile(r"notice:(\d+):")
_WITHOUT_PEOPLE_AND_REASON: Final = {"by": None, "assignee": None, "reason": ""}


def _notifications_about_cases(read: UnitOfWork) -> Iterable[int]:
    rows = read.session.execute(select(Notification.id, Notification.facts).execution_options(yield_per=1_000))
    return [row.id for row in rows if parse_case_key(json.loads(row.facts).get("business_key") or "")]


def _hide_request(uow: UnitOfWork, notification_id: int, _installation: Installation) -> None:
    notification = uow.session.get_one(Notification, notification_id)
    facts = json.loads(notification.facts)
    person = notification.person_id
    notice = _INSTANCE_IN_KEY.match(notification.key)
    tasks = [] if notice else _possible_tasks(uow, facts)
    instance_ids = {notice[1]} if notice else {task.instance_id for task in tasks}
    if not instance_ids or not all(is_case_hidden_from(uow.session, key, person, uow.now) for key in instance_ids):
        return
    facts["business_key"] = None
    if tasks:
        facts["name"] = as_told_to(uow.session, tasks[0], person, uow.now).name
    if not _is_meant_for_outsiders(notification.kind, facts):
        facts |= {name: blank for name, blank in _WITHOUT_PEOPLE_AND_REASON.items() if name in facts}
        this_one = select(Notification.id).filter_by(id=notification_id)
        dismiss_notifications(uow.session, this_one, reason=Outdated.WITH_OTHERS, now=uow.now)
    notification.facts = json.dumps(facts, ensure_ascii=False)


def _possible_tasks(read: UnitOfWork, facts: Mapping[str, Any]) -> Sequence[Task]:
    """Return a notification's task. The warning about a vacancy has no ID, so all tasks that fit it are returned."""
    if facts.get("task_id"):
        query = select(_TASK.id).where(_TASK.id == int(facts["task_id"]))
    elif facts.get("note_id"):
        query = select(CaseNote.task_id).filter_by(id=int(facts["note_id"]))
    else:
        cases = select(_INSTANCE.id).where(_INSTANCE.business_key == facts["business_key"])
        query = select(_TASK.id).where(_TASK.instance_id.in_(cases), _TASK.name == facts.get("name", ""))
    return list(read.tasks.named([str(task_id) for task_id in read.session.scalars(query)]).values())


def _is_meant_for_outsiders(kind: str, facts: Mapping[str, Any]) -> bool:
    """Return whether a notification still reaches people outside a request, without its subject."""
    asks_for_time = kind == MessageKind.TASK_NOTE and facts["how"] == NoteKind.REQUEST
    return asks_for_time or kind in {MessageKind.PROCESS_NOTICE, MessageKind.NOBODYS_TASK}


CONVERSION: Final = Conversion("Making notifications about requests private", _notifications_about_cases, _hide_request)
