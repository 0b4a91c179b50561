"""Finds the day of the meeting at which a task is done, which can be long before its due date."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from sqlalchemy import BigInteger, Text, cast, literal, or_, select, union_all
from sqlalchemy.orm import Session

from saanphaen.engine import PreparedOfSome, Task
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.participation.committees.models import OPEN_STAGES, AgendaItem, Meeting
from saanphaen.workflows.participation.committees.pending_items import TASK_ITEM_PREFIX
from saanphaen.workflows.participation.committees.process import HOLD
from saanphaen.workflows.participation.opinions.process.contract import HOLD_MEETING
from saanphaen.workflows.plans.models import Consultation

RECORDING_STEPS: Final = frozenset({HOLD.step, HOLD_MEETING.step})
_COMMITTEE_ROLES: Final = frozenset({"province_committee", "cluster_committee"})
_DAYS: Final = PreparedOfSome(
    lambda keys: union_all(
        select(Meeting.instance_id.label("key"), Meeting.day).where(Meeting.instance_id.in_(keys)),
        select(cast(Consultation.process_instance_id, Text), Consultation.meeting_date).where(
            Consultation.process_instance_id.in_([cast(key, BigInteger) for key in keys])
        ),
        select(AgendaItem.source, Meeting.day)
        .join_from(AgendaItem, Meeting)
        .where(
            AgendaItem.source.in_([literal(TASK_ITEM_PREFIX) + key for key in keys]),
            or_(*(Meeting.stage == str(stage) for stage in OPEN_STAGES)),
        ),
    )
)


def meeting_days(session: Session, tasks: Sequence[Task]) -> dict[str, dt.date]:
    """Return, by task ID, the day of the meeting that a task records or whose agenda includes it."""
    keys = {}
    for task in tasks:
        if task.element_id in RECORDING_STEPS:
            keys[task.id] = task.instance_id
        elif any(split_group(group)[0] in _COMMITTEE_ROLES for group in task.candidate_groups):
            keys[task.id] = TASK_ITEM_PREFIX + task.id
    numbers = {key.removeprefix(TASK_ITEM_PREFIX) for key in keys.values()}
    days = {row["key"]: row["day"] for row in _DAYS.rows(session.connection(), numbers)}
    return {task_id: day for task_id, key in keys.items() if (day := days.get(key))}
