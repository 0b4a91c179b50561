"""The states of instances, tasks, jobs, drafts and incidents, and the allowed transitions between them."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class InstanceState(StrEnum):
    """The lifecycle states of a process instance."""

    ACTIVE = "active"
    SUSPENDED = "suspended"
    COMPLETED = "completed"
    CANCELLED = "cancelled"


class TaskState(StrEnum):
    """The lifecycle states of a user task."""

    CREATED = "created"
    ASSIGNED = "assigned"
    COMPLETED = "completed"
    CANCELLED = "cancelled"


class JobState(StrEnum):
    """The lifecycle states of a job."""

    WAITING = "waiting"
    LOCKED = "locked"
    DONE = "done"
    FAILED = "failed"
    CANCELLED = "cancelled"


class JobKind(StrEnum):
    """The kinds of job. The engine runs all of them itself, except `EXTERNAL`."""

    TIMER = "timer"  #: Fires a timer event.
    EXTERNAL = "external"  #: Waits for an external worker, which fetches it by type.
    CONTINUE = "continue"  #: Continues an instance that used up its `step_budget`, or retries a failed token.
    MESSAGE = "message"  #: Delivers a message to its receiver.
    SIGNAL = "signal"  #: Delivers a signal to one waiting instance.
    START_CHILD = "start_child"  #: Starts the child instance of a call activity.
    CHILD_DONE = "child_done"  #: Passes a child instance's result or error to its parent.
    CANCEL_CHILD = "cancel_child"  #: Cancels a child instance whose call activity was interrupted.


class DraftState(StrEnum):
    """The lifecycle states of a process draft."""

    EDITING = "editing"
    PROPOSED = "proposed"  #: The draft is read-only and awaits approval.
    APPROVED = "approved"  #: The draft will be deployed at its effective time.
    DEPLOYED = "deployed"
    DISCARDED = "discarded"


class IncidentState(StrEnum):
    """The lifecycle states of an incident."""

    OPEN = "open"
    RESOLVED = "resolved"


class MigrationState(StrEnum):
    """The state of one process instance in a migration batch."""

    WAITING = "waiting"
    MOVED = "moved"  #: The instance was migrated.
    BACK = "back"  #: The instance's migration was undone.
    STAYS = "stays"  #: The instance was not changed, because of an obstacle or because it had advanced.


INSTANCE_TRANSITIONS: Final = {
    InstanceState.ACTIVE: frozenset({InstanceState.SUSPENDED, InstanceState.COMPLETED, InstanceState.CANCELLED}),
    InstanceState.SUSPENDED: frozenset({InstanceState.ACTIVE, InstanceState.CANCELLED}),
    InstanceState.COMPLETED: frozenset[InstanceState](),
    InstanceState.CANCELLED: frozenset[InstanceState](),
}
TASK_TRANSITIONS: Final = {
    TaskState.CREATED: frozenset({TaskState.ASSIGNED, TaskState.COMPLETED, TaskState.CANCELLED}),
    TaskState.ASSIGNED: frozenset({TaskState.CREATED, TaskState.ASSIGNED, TaskState.COMPLETED, TaskState.CANCELLED}),
    TaskState.COMPLETED: frozenset[TaskState](),
    TaskState.CANCELLED: frozenset[TaskState](),
}
DRAFT_TRANSITIONS: Final = {
    DraftState.EDITING: frozenset({DraftState.PROPOSED, DraftState.DISCARDED}),
    DraftState.PROPOSED: frozenset({DraftState.EDITING, DraftState.APPROVED, DraftState.DEPLOYED}),
    DraftState.APPROVED: frozenset({DraftState.EDITING, DraftState.DEPLOYED}),
    DraftState.DEPLOYED: frozenset[DraftState](),
    DraftState.DISCARDED: frozenset({DraftState.EDITING}),
}
