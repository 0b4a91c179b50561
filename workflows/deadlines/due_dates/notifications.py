"""Builds the keys and the day counts of deadline notifications, and finds who got them.

The notifications are found again by rebuilding their keys from the deadline's history. In that table, `clock_id` is the
deadline, `rung` is the escalation level and `told` is a JSON object whose keys are the notified people.
"""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import partial
from itertools import chain
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import ColumnElement, Row, column, exists, literal_column, select, table
from sqlalchemy.orm import Session

from saanphaen.engine import before_commit
from saanphaen.workflows.core.calendar import DaysOff, day_of, late_from
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_EVENT: Final = DeadlineEvent.__table__.c
# The conversation package imports this one, so its table is named here.
_NOTE: Final = table("case_note", column("task_id"), column("awaits_answer")).c
# Literals, because SQLite's dialect writes the columns of RETURNING without their table.
_DEADLINE_ID: Final[ColumnElement[int]] = literal_column("clock_clock.id")
_TASK_ID: Final[ColumnElement[int]] = literal_column("clock_clock.task_id")
HAS_NOTIFICATIONS: Final[ColumnElement[bool]] = exists().where(
    _EVENT.clock_id == _DEADLINE_ID, _EVENT.told.is_not(None)
) | exists().where(_NOTE.task_id == _TASK_ID, _NOTE.awaits_answer)
"""Whether anybody has been notified about a deadline, or has yet to answer a note on its task."""


SETTLE_NOTIFICATIONS: Final = Hook[Callable[[Sequence[int], "UnitOfWork"], None]]("settle deadline notifications")
"""Dismisses the outdated notifications about some deadlines and their tasks, and restores those that hold again."""


def settle_before_commit(session: Session, changed: Iterable[Mapping[str, Any]]) -> None:
    """Have the notifications of changed deadlines checked. A row has the `id`, and whether anybody `was_told`."""
    if deadline_ids := tuple(deadline["id"] for deadline in changed if deadline["was_told"]):
        before_commit(session, (__name__, deadline_ids), partial(SETTLE_NOTIFICATIONS.get(), deadline_ids))


def escalation_notification_key(deadline_id: int, level: int, due: dt.datetime) -> str:
    """Return the notification key for one escalation level of a due date."""
    return f"clock:{deadline_id}:{level:+d}:{due.isoformat()}"


def reminder_notification_key(deadline_id: int, day: dt.date) -> str:
    """Return the notification key for a manual reminder on a day."""
    return f"reminder:{deadline_id}:{day.isoformat()}"


def lateness_facts(deadline: Row[Any], days_off: DaysOff, now: dt.datetime) -> dict[str, object]:
    """Return the facts of a reminder that change while its due date stays the same."""
    days_left = days_off.between(day_of(now), day_of(late_from(deadline.due, deadline.started_at)))
    return {
        "task_id": str(deadline.task_id),
        "working_days_late": -days_left if now > deadline.due else 0,
        "working_days_left": days_left if now <= deadline.due else 0,
        "assignee": deadline.assignee,
    }


class SentReminder(NamedTuple):
    """An escalation level or a manual reminder, with the key of its notifications and their recipients."""

    key: str
    at: dt.datetime
    people: Collection[str]


def sent_reminders(session: Session, deadline_ids: Collection[int]) -> Mapping[int, Sequence[SentReminder]]:
    """Return what was sent about some deadlines, by deadline."""
    reminders_sent = defaultdict(list)
    events = select(DeadlineEvent.__table__).where(_EVENT.clock_id.in_(deadline_ids), _EVENT.told.is_not(None))
    for event in session.execute(events) if deadline_ids else ():
        key = (
            escalation_notification_key(event.clock_id, event.rung, event.due)
            if event.kind == DeadlineEventKind.LEVEL
            else reminder_notification_key(event.clock_id, day_of(event.at))
        )
        reminders_sent[event.clock_id].append(SentReminder(key, event.at, json.loads(event.told).keys()))
    return reminders_sent


def notified_about(session: Session, deadline_ids: Collection[int]) -> tuple[set[str], set[str]]:
    """Return the people who were notified about some deadlines, and the keys of those notifications."""
    reminders_sent = list(chain.from_iterable(sent_reminders(session, deadline_ids).values()))
    return {person for sent in reminders_sent for person in sent.people}, {sent.key for sent in reminders_sent}


def people_told_of_delays(
    session: Session, deadline_ids: Collection[int]
) -> Mapping[tuple[int, dt.datetime], frozenset[str]]:
    """Return the people whom an escalation level has told that a due date was missed, by deadline and due date."""
    people: dict[tuple[int, dt.datetime], frozenset[str]] = defaultdict(frozenset)
    levels = select(_EVENT.clock_id, _EVENT.due, _EVENT.told).where(
        _EVENT.clock_id.in_(deadline_ids), _EVENT.kind == str(DeadlineEventKind.LEVEL), _EVENT.rung > 0
    )
    for deadline_id, due, told in session.execute(levels) if deadline_ids else ():
        people[deadline_id, due] |= frozenset(json.loads(told))
    return people
