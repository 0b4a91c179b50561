"""Performs escalation actions: raising a priority, releasing or offering a task, and BPMN escalations.

When an escalation level fires, its transaction only queues the actions as rows. This scheduled job performs each in a
separate transaction, so that all code takes an instance's locks in the same order.

In stored names, a `clock` is a deadline, a `ladder` is an escalation policy, a `rung` is a level (in working days from
the due date), and a `deed` is the kind of action.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, bindparam, func, insert, select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, ConcurrentUpdate, InstanceNotActive, Prepared, StateConflict, TaskNotFound
from saanphaen.workflows.core.calendar.late_choice import LateAction, LateChoice
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.deadlines.due_dates.escalation_policy import ROLE, EscalationActionKind
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import late_choice_in, read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.escalation_recipients import Ownership, positions_of_audience
from saanphaen.workflows.deadlines.due_dates.listener import deadline_event_row
from saanphaen.workflows.deadlines.due_dates.models import HAS_NEXT_ATTEMPT, DeadlineAction, DeadlineEvent, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, PositionLookup
from saanphaen.workflows.organization.roles import DECIDING_ROLES

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

RETRY_DELAY: Final = dt.timedelta(hours=1)
"""The delay before an action on a suspended instance is retried."""

DONE: Final = "done"
_NEVER_OFFERED_ROLES: Final = DECIDING_ROLES | {"deputy_governor"}
_ACTION: Final = DeadlineAction.__table__.c
_DEADLINE: Final = TaskDeadline.__table__.c
_EARLIEST: Final = Prepared(select(func.min(_ACTION.next_at)).where(HAS_NEXT_ATTEMPT))
_DUE: Final = (
    select(DeadlineAction.__table__)
    .where(HAS_NEXT_ATTEMPT, _ACTION.next_at <= bindparam("now"))
    .order_by(_ACTION.next_at, _ACTION.id)
    .limit(1)
    .with_for_update(skip_locked=True)
)
_DEADLINE_BY_ID: Final = select(TaskDeadline.__table__).where(_DEADLINE.id == bindparam("key"))
_RECORD_OUTCOME: Final = (
    update(DeadlineAction)
    .where(_ACTION.id == bindparam("key"))
    .values(next_at=bindparam("again"), done_at=bindparam("at"), outcome=bindparam("told"))
)


def queue_escalation_actions(session: Session, rows: Sequence[dict[str, object]]) -> None:
    """Queue escalation actions. Each is queued only once for a level and due date."""
    if rows:
        dialect = postgresql if session.connection().dialect.name == "postgresql" else sqlite
        unique_columns = ["clock_id", "due", "rung", "deed", "value"]
        statement = dialect.insert(DeadlineAction).on_conflict_do_nothing(index_elements=unique_columns)
        session.connection().execute(statement, [{**row, "outcome": ""} for row in rows])


class EscalationActionJob(ScheduledJob):
    """The scheduled job that performs queued escalation actions, one per transaction."""

    next_due = _EARLIEST

    def __init__(self, *, positions: PositionLookup) -> None:
        self._positions = positions

    def run(self, uow: UnitOfWork) -> int:
        """Perform the next action that is due, and return how many were processed."""
        connection = uow.session.connection()
        action = connection.execute(_DUE, {"now": uow.now}).first()
        if action is None:
            return 0
        deadline = connection.execute(_DEADLINE_BY_ID, {"key": action.clock_id}).one()
        retry_at = None
        outcome = DONE
        try:
            self._perform(uow, action, deadline)
        except InstanceNotActive:
            retry_at = uow.now + RETRY_DELAY
            outcome = "suspended"
        except ConcurrentUpdate:
            raise
        # The task has ended, belongs to a body, or is unclaimed.
        except (StateConflict, TaskNotFound) as error:
            outcome = error.code
        connection = uow.session.connection()
        parameters = {"key": action.id, "again": retry_at, "at": None if retry_at else uow.now, "told": outcome}
        connection.execute(_RECORD_OUTCOME, parameters)
        if outcome == DONE:
            actor_fields = {"actor": SYSTEM.id, "capacity": SYSTEM.capacity}
            facts = {"rung": action.rung, "reason": f"{action.deed}:{action.value}", "due": action.due}
            connection.execute(
                insert(DeadlineEvent),
                [deadline_event_row(deadline.id, DeadlineEventKind.ACTION, uow.now, **actor_fields, **facts)],
            )
        return 1

    def _perform(self, uow: UnitOfWork, action: Row[Any], deadline: Row[Any]) -> None:
        task_id = str(deadline.task_id)
        reason = f"ladder {action.rung:+d}"
        match EscalationActionKind(action.deed):
            case EscalationActionKind.PRIORITY:
                if uow.tasks.get(task_id).priority < int(action.value):
                    uow.tasks.set_priority(task_id, int(action.value), reason=reason)
            case EscalationActionKind.RELEASE:
                uow.tasks.release(task_id)
            case EscalationActionKind.OFFER:
                groups = [group for group in deadline.groups.split(",") if group]
                # A policy must not offer the task of a signer or a deciding body to others. A diagram may, because
                # its check refuses that for the steps which the law gives to them.
                is_chosen_in_diagram = late_choice_in(deadline.ladder) == LateChoice(
                    LateAction.PASS, action.value.removeprefix(ROLE)
                )
                if not is_chosen_in_diagram and any(
                    group.partition("@")[0] in _NEVER_OFFERED_ROLES for group in groups
                ):
                    raise StateConflict(
                        "Expected a task that others may do, but this one is reserved; only notify them."
                    )
                stays_local = read_escalation_policies(uow.session).stays_local(deadline)
                ownership = Ownership(deadline.assignee, (), groups, deadline.unit, stays_local)
                extra_groups = positions_of_audience(
                    CachedPositions(self._positions, uow.session, uow.now), ownership, action.value
                )
                uow.tasks.offer(task_id, extra_groups, reason=reason)
            case EscalationActionKind.ESCALATION:
                uow.tasks.escalate(task_id, action.value)
