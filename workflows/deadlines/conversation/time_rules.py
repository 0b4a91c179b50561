"""Decides how a task's deadline can be extended, by whom and how far."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Final, NamedTuple

from saanphaen.engine import Task
from saanphaen.workflows.core import process_ids
from saanphaen.workflows.core.calendar import read_calendar, read_period
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.conversation.permissions import Participant, local_granters
from saanphaen.workflows.deadlines.due_dates import DeadlineState, DeadlineView
from saanphaen.workflows.deadlines.impact.results import SafeDate
from saanphaen.workflows.deadlines.impact.safe_dates import task_safe_dates
from saanphaen.workflows.organization.authority import Authority, positions_allowed_to
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.requests.readers import request_of_task
from saanphaen.workflows.organization.roles import ADMIN, split_group
from saanphaen.workflows.organization.supervision import BODY_HEADS
from saanphaen.workflows.plans.editions.required_files import HOLD_MEETING_STEP

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_CONSULTATION: Final = HOLD_MEETING_STEP[0]
_FIXED_STEPS: Final = frozenset((_CONSULTATION, step) for step in ("give_opinion", "answer", "publish_answers"))
"""Opinions close with the meeting, and the regulation on public hearings limits the time for publishing the answers."""

_REVIEW_STEPS: Final = frozenset({"correct", "answer_postponement"})
"""The steps for which a national body can set a date."""

_POLICY: Final = Authority(Directory())


class Extension(StrEnum):
    """How a deadline can be extended."""

    LOCAL = "local"  # Somebody in the province or cluster grants it in the conversation.
    BY_ORDER = "by_order"  # The request goes to those who record official orders.
    FIXED = "fixed"  # The holder can only give a cause.


class OrderReason(StrEnum):
    """Why a request for time needs an official order."""

    CYCLE_DATE = "cycle_date"
    REVIEW_DATE = "review_date"
    NO_LOCAL_GRANTER = "no_local_granter"


@dataclass(frozen=True, slots=True)
class TimeRule:
    """How a deadline can be extended, and the positions that answer a request."""

    extension: Extension
    deciders: frozenset[str] = frozenset()
    order_reason: OrderReason | None = None


class _OpenTask(NamedTuple):
    task_id: str
    instance_id: str
    element_id: str


def time_rule_for(read: UnitOfWork, task: Task, deadline: DeadlineView) -> TimeRule:
    """Return a deadline's rule. In a custom process, the period of a step with a legal basis is statutory."""
    is_custom = _is_custom(task)
    is_statutory = deadline.basis != task.name if is_custom else may_be_statutory(task)
    if is_statutory or deadline.state is not DeadlineState.RUNNING:
        return TimeRule(Extension.FIXED)
    if deadline.rule.startswith("cycle:"):
        return _by_order(OrderReason.CYCLE_DATE)
    if not is_custom and task.element_id in _REVIEW_STEPS and read_period(deadline.rule) is None:
        return _by_order(OrderReason.REVIEW_DATE)
    granters = local_granters(read, task)
    if not granters and request_of_task(read.session, task):
        return TimeRule(Extension.BY_ORDER, frozenset({ADMIN}), OrderReason.NO_LOCAL_GRANTER)
    return TimeRule(Extension.LOCAL, granters) if granters else _by_order(OrderReason.NO_LOCAL_GRANTER)


def _by_order(reason: OrderReason) -> TimeRule:
    return TimeRule(Extension.BY_ORDER, positions_allowed_to("set_due"), reason)


def may_be_statutory(task: Task) -> bool:
    """Return whether a task's period can be statutory, without reading its deadline."""
    return _is_custom(task) or (task.process_id, task.element_id) in _FIXED_STEPS


def _is_custom(task: Task) -> bool:
    return task.process_id not in process_ids.SHIPPED


def may_decide(read: UnitOfWork, task: Task, rule: TimeRule, person: Participant) -> bool:
    """Return whether a person decides about more time for a task. Nobody does for their own, in any position."""
    return not person.positions.isdisjoint(rule.deciders) and not _POLICY.is_own_task(
        read.session, task, person.person, read.now
    )


def applicable_day(read: UnitOfWork, deadline: DeadlineView, until: dt.date) -> dt.date:
    """Return the day on which time until a day ends. After a day off, that is the next working day (CCC 193/8)."""
    return read_calendar(read.session, areas_of(read.session, deadline.unit)).non_working_days.next_working(until)


def find_safe_date(read: UnitOfWork, task: Task) -> SafeDate | None:
    """Return an open task's latest safe date, or None if no date of a planning cycle depends on it."""
    return task_safe_dates(read, [_OpenTask(task.id, task.instance_id, task.element_id)]).get(task.id)


def may_grant_until(positions: Collection[str], until: dt.date, safe_date: SafeDate | None) -> bool:
    """Return whether these positions may go this far. Only the governor or cluster head may pass the safe date."""
    is_head = any(split_group(position)[0] in BODY_HEADS for position in positions)
    return is_head or safe_date is None or until <= safe_date.latest
