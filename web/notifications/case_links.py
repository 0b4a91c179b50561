"""Finds the page that a notification about a case opens. The tasks of a case show its state."""

from __future__ import annotations

import re
from typing import Final

from flask import url_for
from flask_login import current_user
from sqlalchemy import select

from saanphaen.engine import InstanceNotFound
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.visibility import may_open_task
from saanphaen.workflows.deadlines.conversation.permissions import IS_COMPLETED, TASKS
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.requests.readers import find_request, may_read_request

_INSTANCE_IN_KEY: Final = re.compile(r"(?:matter|notice):(\d+):")
_MAX_TASKS: Final = 20


def case_url(read: Reading, message: NotificationMessage) -> str:
    """Return the URL of a message's request, or of the user's last completed task in another case, or "".

    Cases with the same subject share a business key, so the instance in the notification's key tells them apart.
    """
    key = read.session.scalar(select(Notification.key).where(Notification.id == message.id))
    named = _INSTANCE_IN_KEY.match(key or "")
    case_id = _case_id(read, named[1]) if named else None
    if case_id and (request := find_request(read.session, case_id)):
        may_read = may_read_request(read.session, request, current_user.person_id, read.now)
        return url_for("requests.show", request_id=request.id) if may_read else ""
    completed = (
        select(TASKS.c.id, TASKS.c.instance_id)
        .where(
            IS_COMPLETED,
            TASKS.c.completed_by == current_user.person_id,
            TASKS.c.business_key == message.facts["business_key"],
        )
        .order_by(TASKS.c.id.desc())
        .limit(_MAX_TASKS)
    )
    for task_id, instance_id in read.session.execute(completed).all():
        is_same_case = case_id is None or case_id == _case_id(read, str(instance_id))
        if is_same_case and may_open_task(read, current_user, str(task_id)):
            return url_for("tasks.show", task_id=task_id)
    return ""


def _case_id(read: Reading, instance_id: str) -> str:
    try:
        instance = read.instances.get(instance_id)
    except InstanceNotFound:
        return ""
    return instance.id if instance.parent_id is None else instance.root_id
