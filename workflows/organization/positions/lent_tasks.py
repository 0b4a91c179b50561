"""Ends a substitute's right to a task that has no candidates, without waiting for the task to move back.

Such a task may be done by whoever has it. All other tasks follow positions and acting orders, which end on time.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Prepared, Task, UtcDateTime
from saanphaen.workflows.organization.models import Absence, MovedTask, covers

_COVER: Final = aliased(Absence)
_IS_STILL_COVERING: Final = (
    select(_COVER.id)
    .where(_COVER.person_id == Absence.person_id, _COVER.substitute_id == MovedTask.assignee)
    .where(covers(_COVER, bindparam("at", type_=UtcDateTime())))
    .exists()
)
_LAPSED_LOAN: Final = Prepared(
    select(MovedTask.assignee, MovedTask.claimed_at)
    .join(Absence, Absence.id == MovedTask.absence_id)
    .where(MovedTask.task_id == bindparam("task"), MovedTask.assignee != Absence.person_id, ~_IS_STILL_COVERING)
)


def has_loan_lapsed(session: Session, task: Task, person: str, at: dt.datetime) -> bool:
    """Return whether a person has an open task without candidates only for somebody whom they no longer cover."""
    if task.candidate_groups or task.candidate_users or task.ended_at is not None:
        return False
    session.flush()
    move = _LAPSED_LOAN.row(session.connection(), {"task": int(task.id), "at": at})
    return move is not None and (move["assignee"], move["claimed_at"]) == (person, task.claimed_at)
