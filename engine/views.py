"""The immutable values that the public API returns. They outlive the transaction.

All times are timezone-aware UTC. A `capacity` is the role in which an actor acted. Each instance's audit entries form a
hash chain, and an anchor is a signed checkpoint of those chains.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

from saanphaen.engine.problems import Problem
from saanphaen.engine.states import DraftState, IncidentState, InstanceState, JobKind, JobState, TaskState


@dataclass(frozen=True, slots=True)
class ProcessDefinition:
    """One deployed version of a process."""

    id: int
    key: str  #: The process's `id` in the BPMN file.
    version: int
    version_tag: str | None
    name: str | None
    bundle_hash: str  #: The hexadecimal SHA-256 hash of the diagram, forms and decisions.
    file: str
    deployed_at: dt.datetime
    author: str  #: The person who proposed the version, or who deployed it without a proposal.
    note: str
    deployment_id: int


@dataclass(frozen=True, slots=True)
class DecisionDefinition:
    """One version of a decision or decision service."""

    id: int
    key: str  # The decision's `id` in the DMN file.
    version: int
    version_tag: str | None
    name: str
    file: str
    deployed_at: dt.datetime
    deployment_id: int = 0


@dataclass(frozen=True, slots=True)
class Deployment:
    """The result of deploying files. `created` is False if the files were unchanged, so no version was added."""

    id: int
    definitions: tuple[ProcessDefinition, ...]
    created: bool
    warnings: tuple[Problem, ...]
    at: dt.datetime
    new_ids: frozenset[int] = frozenset()  #: The IDs of the process definitions that this deployment created.
    decisions: tuple[DecisionDefinition, ...] = ()


@dataclass(frozen=True, slots=True)
class Draft:
    """A set of process files that can be edited and approved before deployment."""

    id: int
    title: str
    process_id: str  #: The ID of the process in the draft's diagram, or empty if there is none.
    base_id: int | None  #: The definition ID of the version that the draft is based on.
    revision: int
    state: DraftState
    created_at: dt.datetime
    created_by: str
    changed_at: dt.datetime
    changed_by: str
    note: str
    version_tag: str | None
    effective_at: dt.datetime | None
    proposed_by: str | None
    deployment_id: int | None


@dataclass(frozen=True, slots=True)
class DraftEvent:
    """An entry in the history of a process draft."""

    at: dt.datetime
    kind: str  #: What happened, such as `created`, `proposed`, `withdrawn`, `returned`, `approved` or `deployed`.
    actor: str
    capacity: str
    revision: int
    note: str


@dataclass(frozen=True, slots=True)
class Approval:
    """The draft that a deployment came from, and the person who approved it."""

    draft_id: int
    approved_by: str
    alone: bool  #: Whether an author approved their own draft as the only administrator.


@dataclass(frozen=True, slots=True)
class Overtaken:
    """A version that was deployed after a draft was created, and the result of merging the two."""

    base: ProcessDefinition
    newer: ProcessDefinition
    parts: tuple[str, ...]  #: The IDs of the elements and flows that both sides changed.
    whole_files: tuple[str, ...]  #: The names of other files that both sides changed.
    merged: Mapping[str, bytes]  #: The merged files, with conflicts resolved in favour of the newer version.
    own_first: Mapping[str, bytes]  #: The merged files, with conflicts resolved in favour of the draft.
    ancestor: Mapping[str, bytes] | None = None  #: For a release update, the common ancestor used instead of `base`.

    @property
    def clashes(self) -> bool:
        """Whether the merge has conflicts that a person must resolve."""
        return bool(self.parts or self.whole_files)


@dataclass(frozen=True, slots=True)
class MigrationBatch:
    """A request to migrate many process instances in the background."""

    id: int
    source: int  #: The definition ID of the old version. `target` is that of the new version.
    target: int
    undoes: int | None  #: The ID of the batch that this batch undoes, if any.
    reason: str
    asked_by: str
    asked_at: dt.datetime
    ended_at: dt.datetime | None


@dataclass(frozen=True, slots=True)
class Instance:
    """A process instance, which is one execution of a process definition."""

    id: str
    process_id: str  #: The process's `id` in the BPMN file.
    version: int
    definition_id: int
    business_key: str | None
    state: InstanceState
    started_at: dt.datetime
    ended_at: dt.datetime | None
    started_by: str
    parent_id: str | None
    parent_element_id: str | None
    root_id: str
    end_reason: str | None = None  #: Why the instance ended abnormally, such as the code of an uncaught error.
    has_incident: bool = False
    variables: Mapping[str, object] = field(default_factory=dict)  #: The process-level variables.
    tenant: str | None = None  #: The organisation that the instance belongs to.


@dataclass(frozen=True, slots=True)
class Task:
    """A user task, which is a step of a process instance that a person completes."""

    id: str
    instance_id: str
    process_id: str
    version: int
    definition_id: int
    business_key: str | None
    element_id: str
    name: str
    state: TaskState
    assignee: str | None
    candidate_groups: tuple[str, ...]
    candidate_users: tuple[str, ...]
    form_id: str | None
    due_at: dt.datetime | None
    follow_up_at: dt.datetime | None
    priority: int  #: The priority from 0 to 100. The default is 50.
    created_at: dt.datetime
    claimed_at: dt.datetime | None
    ended_at: dt.datetime | None
    completed_by: str | None
    variables: Mapping[str, object] = field(default_factory=dict)
    """The variables in the task's scope. List methods leave this empty."""
    is_suspended: bool = field(default=False, compare=False)
    """Whether the task's instance is suspended. Only `get` and `hold` fill this in."""

    def is_offered_to(self, person: str, groups: Collection[str]) -> bool:
        """Return whether the person is a candidate. Without candidates, its assignee or whoever completed it counts."""
        if self.candidate_groups or self.candidate_users:
            return person in self.candidate_users or not set(groups).isdisjoint(self.candidate_groups)
        return person in {self.assignee, self.completed_by}


@dataclass(frozen=True, slots=True)
class Job:
    """A stored piece of automatic work, such as a timer or a service task for an external worker."""

    id: int
    kind: JobKind
    type: str | None  #: The type by which workers fetch an external job.
    instance_id: str | None
    element_id: str | None
    state: JobState
    due_at: dt.datetime
    retries: int
    lock_owner: str | None
    lock_until: dt.datetime | None
    error: str | None
    token: str | None = None  #: The ID of the token that waits for the job.
    variables: Mapping[str, object] = field(default_factory=dict)
    headers: Mapping[str, str] = field(default_factory=dict)
    business_key: str | None = None  #: The instance's business key. It is set for open external jobs.


@dataclass(frozen=True, slots=True)
class Message:
    """A published BPMN message and its delivery state."""

    id: int
    name: str
    correlation_key: str
    message_id: str | None
    state: str  #: One of `buffered`, `delivered` and `expired`.
    published_at: dt.datetime
    expires_at: dt.datetime
    instance_id: str | None  #: The receiver, or None while the message is buffered or about to start an instance.


@dataclass(frozen=True, slots=True)
class Awaited:
    """A message or signal that an instance is waiting for. For a start event, `instance_id` is None."""

    kind: str  #: Either `message` or `signal`.
    name: str
    correlation_key: str
    element_id: str
    instance_id: str | None


@dataclass(frozen=True, slots=True)
class Incident:
    """A record of a failure that blocks part of a process instance until an administrator deals with it.

    These are the most common values of `code`:

    - `handler_error`, `job_failed`: A handler or an external job has failed its last attempt.
    - `handler_unfit`: A handler is `async`, or returned something other than a mapping or None.
    - `invalid_variables`: A result cannot be stored.
    - `no_worker`, `lease_lapsed`: No worker fetches a job, or its lease has expired five times.
    - `expression_error`, `decision_error`: An expression or a decision cannot be evaluated.
    - `decision_not_found`: A decision is not deployed.
    - `no_flow`: No outgoing flow matches.
    - `dead_join`: A join waits for a path that can no longer arrive.
    - `unhandled_error`: Nothing catches a BPMN error.
    """

    id: int
    instance_id: str | None
    job_id: int | None
    element_id: str | None
    code: str
    message: str
    state: IncidentState
    created_at: dt.datetime
    resolved_at: dt.datetime | None
    resolved_by: str | None


@dataclass(frozen=True, slots=True)
class HistoryEntry:
    """An audit entry that records who did what, when and in which role. `hash` chains it to the previous entry."""

    instance_id: str
    seq: int
    at: dt.datetime
    actor: str
    capacity: str
    kind: str  #: What happened, such as `instance_started`, `element_entered` or `task_completed`.
    element_id: str | None
    details: Mapping[str, object]  #: Data that depends on the kind, such as the outcome, comment or variables.
    previous_hash: str
    hash: str


@dataclass(frozen=True, slots=True)
class Token:
    """A current position of a process instance in its diagram. Parallel paths each have their own token."""

    id: str
    element_id: str
    since: dt.datetime | None  #: For a user task, the time since which the token has waited.
    kind: str
    """The kind of wait (`user_task`, `job`, `timer`, `message`, `signal`, `child`, `join` or `other`)."""
    items: tuple[str, ...] = ()  #: The labels of the enclosing multi-instance items, outermost first.
    whole: bool = False  #: Whether the token represents a whole multi-instance activity rather than one item.
    task: str | None = None  #: The ID of the user task that the token waits for.


@dataclass(frozen=True, slots=True)
class ElementInstance:
    """One visit of a process instance to an activity, event or gateway."""

    id: int
    instance_id: str
    element_id: str
    name: str  #: The element's name, or its ID if it has none.
    kind: str  #: A value of `ElementKind`, `eventSubProcess`, or `multiInstanceBody` for all items together.
    state: str  #: One of `active`, `completed` and `cancelled`.
    started_at: dt.datetime
    ended_at: dt.datetime | None
    incident_id: int | None  #: The open incident that stops it, if any.


@dataclass(frozen=True, slots=True)
class StepCount:
    """The number of instances at an element: all (`runs`), with an overdue task (`late`) or an incident (`stuck`)."""

    runs: int
    late: int
    stuck: int


@dataclass(frozen=True, slots=True)
class WaitingInstance:
    """A running instance with its most urgent wait. The task or incident may belong to a process that it has called."""

    instance: Instance
    element_id: str | None
    task_id: str | None
    incident: Incident | None


@dataclass(frozen=True, slots=True)
class AdHocChoice:
    """An active ad-hoc sub-process. `elements` maps the IDs of the activities that can start now to their names."""

    id: str
    element_id: str
    name: str
    elements: Mapping[str, str]
    may_conclude: bool = False  #: Whether `conclude` can complete the sub-process.


@dataclass(frozen=True, slots=True)
class AuditFinding:
    """The first entry of an audit chain that was altered, removed or reordered."""

    instance_id: str
    seq: int
    reason: str


@dataclass(frozen=True, slots=True)
class AnchorFinding:
    """An audit anchor that is missing, out of sequence or not validly signed. `sequence` is 0 if it is unreadable."""

    sequence: int
    reason: str


@dataclass(frozen=True, slots=True)
class AuditReport:
    """The result of verifying the audit log."""

    instances: int
    entries: int
    findings: tuple[AuditFinding, ...]
    heads: str = ""  #: A hash of the last hashes of all chains. Identical audit logs have the same value.
    erased: int = 0  #: The number of entries with erased data whose erasure a later entry records.
    anchors: int = 0  #: The number of anchors that the chains were compared with.
    anchor_findings: tuple[AnchorFinding, ...] = ()
    removed: int = 0  #: The number of purged instances, which `instances` and `entries` do not include.

    @property
    def verified(self) -> bool:
        """Whether all chains and anchors passed verification."""
        return not self.findings and not self.anchor_findings


@dataclass(frozen=True, slots=True)
class KeptCompletion:
    """What `uow.reopenings.keeping` has kept of a completion. The fields are empty if it has kept nothing."""

    capacity: str = ""  #: The capacity of the person who completed the task.
    outcome: str | None = None
    following_task_ids: tuple[str, ...] = ()  #: The tasks that the completion created.
    memo: Any = None  #: The value that the application passed to `keeping`.
