"""The events that the engine passes to listeners, inside the transaction that caused them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True, kw_only=True)
class Event:
    """The base class of all events. `actor` is who caused the event, and `capacity` is the role they acted in."""

    at: dt.datetime
    actor: str
    capacity: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class DefinitionDeployed(Event):
    """A new version of a process was deployed."""

    definition_id: int
    process_id: str
    version: int


@dataclass(frozen=True, slots=True, kw_only=True)
class DraftMoved(Event):
    """A process draft changed state. `kind` matches its history entry, such as `proposed` or `approved`."""

    draft_id: int
    revision: int
    kind: str
    note: str
    title: str
    proposed_by: str | None
    changed_by: str
    effective_at: dt.datetime | None
    authors: tuple[str, ...] = ()  #: Everyone who edited or proposed the draft.


@dataclass(frozen=True, slots=True, kw_only=True)
class InstanceEvent(Event):
    """The base class of events about one process instance."""

    instance_id: str
    process_id: str
    version: int
    business_key: str | None


@dataclass(frozen=True, slots=True, kw_only=True)
class InstanceStarted(InstanceEvent):
    """A process instance started."""

    parent_id: str | None = None
    root_id: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class InstanceEnded(InstanceEvent):
    """A process instance ended. `reason` is empty if it completed normally."""

    state: str
    reason: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class InstanceSuspended(InstanceEvent):
    """A process instance was suspended."""


@dataclass(frozen=True, slots=True, kw_only=True)
class InstanceResumed(InstanceEvent):
    """A suspended process instance was resumed."""


@dataclass(frozen=True, slots=True, kw_only=True)
class InstanceMigrated(InstanceEvent):
    """A process instance was migrated, or its migration was undone. `version` is the version that it now uses."""

    previous_version: int
    plan_id: str


@dataclass(frozen=True, slots=True, kw_only=True)
class InstanceRepaired(InstanceEvent):
    """An administrator repaired a process instance."""

    reason: str
    variables: Mapping[str, object] = field(default_factory=dict)  #: The variables that the repair set.


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskEvent(InstanceEvent):
    """The base class of events about one user task."""

    task_id: str
    element_id: str
    name: str
    assignee: str | None = None
    candidate_groups: tuple[str, ...] = ()
    candidate_users: tuple[str, ...] = ()
    due_at: dt.datetime | None = None
    priority: int = 50


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskCreated(TaskEvent):
    """A user task was created."""

    due_date: object = None  #: The due date value from the diagram, before the calendar resolved it.
    properties: Mapping[str, str] = field(default_factory=dict)  #: The task's extension properties in the diagram.
    resumes: str | None = None  #: After a repair, the ID of the earlier task whose due date this task inherits.
    counted_from: dt.datetime | None = None  #: After a repair, the start of the due period, if it is not now.


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskClaimed(TaskEvent):
    """A person claimed a task."""


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskReleased(TaskEvent):
    """A task was released, so its candidates can claim it again."""

    previous_assignee: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskAssigned(TaskEvent):
    """A task was assigned to a person."""

    previous_assignee: str | None = None
    reason: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskCompleted(TaskEvent):
    """A task was completed."""

    variables: Mapping[str, object] = field(default_factory=dict)
    outcome: str | None = None
    comment: str | None = None
    form_id: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskCancelled(TaskEvent):
    """A task was cancelled, because it was interrupted or its process instance was cancelled."""

    reason: str = ""
    handed_on: bool = False  #: Whether another task inherits the due date; see `TaskCreated.resumes`.


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskReopened(TaskEvent):
    """A completed task, or a task that its completion had cancelled, was reopened in its previous state."""

    reason: str = ""
    completed_at: dt.datetime | None = None  #: The time of the undone completion. None if the task was cancelled.
    following_task_ids: tuple[str, ...] = ()  #: The tasks that the undone completion had created.


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskDueChanged(TaskEvent):
    """A task's due date changed. `due_at` is the new value."""

    previous_due_at: dt.datetime | None = None
    reason: str = ""
    order_ref: str = ""  #: The reference of the official order that authorised the change, if any.


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskMigrated(TaskDueChanged):
    """A task moved to another process version. Its element, candidates and due date may have changed."""

    due_date: object = None  #: The due date value from the new diagram, if the due date is recalculated.
    counted_from: dt.datetime | None = None  #: The start of the due period, or None if the due date is kept.
    properties: Mapping[str, str] = field(default_factory=dict)  #: The task's extension properties in the diagram.
    further_groups: tuple[str, ...] = ()  #: The candidate groups that the migration added.
    previous_assignee: str | None = None  #: The assignee before the migration.


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskOffered(TaskEvent):
    """Candidate groups were added to a task. `candidate_groups` is the complete new list."""

    reason: str = ""
    further_groups: tuple[str, ...] = ()  #: The groups that were added.


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskRenamed(TaskEvent):
    """A task's name was recomputed from its name expression."""


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskPriorityChanged(TaskEvent):
    """A task's priority changed."""

    previous_priority: int = 50
    reason: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ElementEntered(InstanceEvent):
    """A token of a process instance entered an element."""

    element_id: str


@dataclass(frozen=True, slots=True, kw_only=True)
class IncidentCreated(Event):
    """An incident was created, which records a failure that needs an administrator."""

    incident_id: int
    instance_id: str | None
    element_id: str | None
    code: str
    message: str


@dataclass(frozen=True, slots=True, kw_only=True)
class IncidentResolved(Event):
    """An incident was resolved."""

    incident_id: int
    instance_id: str | None
    element_id: str | None


@dataclass(frozen=True, slots=True, kw_only=True)
class JobFailed(Event):
    """An attempt to run a job failed. `retries` is the number of attempts left."""

    job_id: int
    instance_id: str | None
    element_id: str | None
    error: str
    retries: int


@dataclass(frozen=True, slots=True, kw_only=True)
class MessagePublished(Event):
    """A message was published. `receiver` is the receiving process instance, or None if the message is buffered."""

    message_id: int
    name: str
    correlation_key: str
    receiver: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class SignalBroadcast(Event):
    """A signal was broadcast."""

    name: str
    receivers: int
