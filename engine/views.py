"""What the door hands out: frozen values, safe to keep after the transaction; moments are aware UTC."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from engine.problems import Problem
from engine.states import DraftState, IncidentState, InstanceState, JobKind, JobState, TaskState


@dataclass(frozen=True, slots=True)
class ProcessDefinition:
    """One deployed version of a process."""

    id: int
    key: str  # BPMN process id
    version: int
    version_tag: str | None
    name: str | None
    bundle_hash: str  # SHA-256, hex, over diagram + forms + decisions
    file: str
    deployed_at: dt.datetime
    author: str  # who proposed it, where somebody else put it in force
    note: str
    deployment_id: int


@dataclass(frozen=True, slots=True)
class DecisionDefinition:
    """One version of a decision or decision service."""

    id: int
    key: str  # its id in the file
    version: int
    version_tag: str | None
    name: str
    file: str
    deployed_at: dt.datetime


@dataclass(frozen=True, slots=True)
class Deployment:
    """The act of making files runnable; `created` is False for definitions whose bytes were deployed before."""

    id: int
    definitions: tuple[ProcessDefinition, ...]
    created: bool
    warnings: tuple[Problem, ...]
    at: dt.datetime
    new_ids: frozenset[int] = frozenset()  # of the definitions that this act made
    decisions: tuple[DecisionDefinition, ...] = ()


@dataclass(frozen=True, slots=True)
class Draft:
    """Files that somebody edits before they are deployed."""

    id: int
    title: str
    process_id: str  # of its diagram; empty while it has none
    base_id: int | None  # the version that it began as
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
    """Something that happened to a draft."""

    at: dt.datetime
    kind: str  # created, proposed, withdrawn, returned, approved, deployed, unchanged, refused, discarded, restored
    actor: str
    capacity: str
    revision: int
    note: str


@dataclass(frozen=True, slots=True)
class Approval:
    """By whom a draft was approved before it was deployed."""

    draft_id: int
    approved_by: str
    alone: bool  # by whoever proposed it, as an installation with one administrator allows


@dataclass(frozen=True, slots=True)
class Overtaken:
    """The version that has come into force since a draft was begun, and the files that merging the two gives."""

    base: ProcessDefinition
    newer: ProcessDefinition
    parts: tuple[str, ...]  # ids of the steps and ways that both have changed
    whole_files: tuple[str, ...]  # other files that both have changed
    merged: Mapping[str, bytes]  # with the newer version's changes there
    own_first: Mapping[str, bytes]  # with the draft's
    ancestor: Mapping[str, bytes] | None = None  # an update is merged from these files instead of those of `base`

    @property
    def clashes(self) -> bool:
        """Tell whether somebody has to choose."""
        return bool(self.parts or self.whole_files)


@dataclass(frozen=True, slots=True)
class MigrationBatch:
    """Migrations of many instances that somebody asked for in one act."""

    id: int
    source: int  # ids of the two versions
    target: int
    undoes: int | None  # the batch that this one takes back
    reason: str
    asked_by: str
    asked_at: dt.datetime
    ended_at: dt.datetime | None


@dataclass(frozen=True, slots=True)
class Instance:
    """One run of a process definition."""

    id: str
    process_id: str  # the definition's key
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
    end_reason: str | None = None  # e.g. the code of an error that nobody caught
    has_incident: bool = False
    variables: Mapping[str, object] = field(default_factory=dict)  # of the process scope


@dataclass(frozen=True, slots=True)
class Task:
    """A user task waiting for a person, or done."""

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
    priority: int  # 0–100, 50 unless said
    created_at: dt.datetime
    claimed_at: dt.datetime | None
    ended_at: dt.datetime | None
    completed_by: str | None
    variables: Mapping[str, object] = field(default_factory=dict)  # visible in the task's scope; empty in lists

    def is_offered_to(self, person: str, groups: Collection[str]) -> bool:
        """Tell whether it is the work of a person in these groups; where it names no candidates, of whoever has it."""
        if self.candidate_groups or self.candidate_users:
            return person in self.candidate_users or not set(groups).isdisjoint(self.candidate_groups)
        return person in {self.assignee, self.completed_by}


@dataclass(frozen=True, slots=True)
class Job:
    """Machine work with a due moment, retries and a lock."""

    id: int
    kind: JobKind
    type: str | None  # of external work
    instance_id: str | None
    element_id: str | None
    state: JobState
    due_at: dt.datetime
    retries: int
    lock_owner: str | None
    lock_until: dt.datetime | None
    error: str | None
    token: str | None = None  # that waits for it, by id
    variables: Mapping[str, object] = field(default_factory=dict)
    headers: Mapping[str, str] = field(default_factory=dict)
    business_key: str | None = None  # of its run, where open external work is fetched or looked up


@dataclass(frozen=True, slots=True)
class Message:
    """A published message: on its way to its one receiver, buffered, or expired because nobody waited."""

    id: int
    name: str
    correlation_key: str
    message_id: str | None
    state: str  # buffered, delivered, expired
    published_at: dt.datetime
    expires_at: dt.datetime
    instance_id: str | None  # the receiver; None while it is buffered or about to start a run


@dataclass(frozen=True, slots=True)
class Awaited:
    """A message or signal that a run waits for, or that starts a process (then `instance_id` is None)."""

    kind: str  # message, signal
    name: str
    correlation_key: str
    element_id: str
    instance_id: str | None


@dataclass(frozen=True, slots=True)
class Incident:
    """A run that cannot go on until someone repairs it."""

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
    """One line of the audit trail: who, in what capacity, what, when, with what outcome; chained by `hash`."""

    instance_id: str
    seq: int
    at: dt.datetime
    actor: str
    capacity: str
    kind: str  # e.g. instance_started, element_entered, task_completed, variable_changed
    element_id: str | None
    details: Mapping[str, object]  # outcome, comment, variables changed …
    previous_hash: str
    hash: str


@dataclass(frozen=True, slots=True)
class Token:
    """Where a run stands: an element that is live now."""

    id: str
    element_id: str
    since: dt.datetime | None  # of a user task
    kind: str  # user_task, job, timer, message, signal, child, join, other
    items: tuple[str, ...] = ()  # what is worked on here, where a step is done for each of several; the outermost first
    whole: bool = False  # it stands for all of several, which have tokens of their own
    task: str | None = None  # the user task that waits there


@dataclass(frozen=True, slots=True)
class StepCount:
    """How many runs stand at an element: all, those with a task there that is late, and those that are stuck there."""

    runs: int
    late: int
    stuck: int


@dataclass(frozen=True, slots=True)
class AdHocChoice:
    """An ad-hoc sub-process that runs, and what may be begun in it now: names by element id."""

    id: str
    element_id: str
    name: str
    elements: Mapping[str, str]
    may_conclude: bool = False  # somebody ends it by saying that it is done


@dataclass(frozen=True, slots=True)
class AuditFinding:
    """The first entry of a chain that was altered, removed or re-ordered."""

    instance_id: str
    seq: int
    reason: str


@dataclass(frozen=True, slots=True)
class AnchorFinding:
    """An anchor that is not signed, not in its series, or missing; 0 where it does not even tell its number."""

    sequence: int
    reason: str


@dataclass(frozen=True, slots=True)
class AuditReport:
    """What `audit verify` saw."""

    instances: int
    entries: int
    findings: tuple[AuditFinding, ...]
    heads: str = ""  # one hash over the heads of all chains: equal for equal histories
    erased: int = 0  # lines from which something was taken, as later lines of their chains attest
    anchors: int = 0  # that were compared with
    anchor_findings: tuple[AnchorFinding, ...] = ()

    @property
    def verified(self) -> bool:
        """True when every chain holds, and every anchor."""
        return not self.findings and not self.anchor_findings
