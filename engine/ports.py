"""The extension points for the host application, such as the clock, permissions, calendars and handlers."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final, Protocol, SupportsIndex, runtime_checkable

from typing_extensions import override

from saanphaen.engine.arguments import group_names

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine.bpmn.model import Definitions, Process
    from saanphaen.engine.problems import Problem
    from saanphaen.engine.views import Instance, Task

Variables = Mapping[str, object]
"""A mapping from process variable names to values."""

_SYSTEM_ID: Final = "system"
# The capacities with which the system is recorded. Releases before 2.0.0 also recorded it without one.
SYSTEM_CAPACITIES: Final = ("system", "")


@dataclass(frozen=True, slots=True, init=False)
class Actor:
    """The person who performs an operation.

    `id` is any identifier that your application uses. `capacity` is the role recorded in the audit log. `groups` are
    the person's candidate groups, in addition to those from the `IdentityProvider`. Pass them as any collection of
    names. An actor without groups cannot work on a task that is offered to a group.

    A person whose ID is `system` is an ordinary actor. Their capacity is `user` unless you give one other than
    `system`, so that the audit log tells them apart from `SYSTEM`.
    """

    id: str
    capacity: str = ""
    groups: frozenset[str] = frozenset()

    def __init__(self, id: str, capacity: str = "", groups: Iterable[str] | None = frozenset()) -> None:  # noqa: A002
        object.__setattr__(self, "id", id)
        object.__setattr__(self, "capacity", capacity)
        object.__setattr__(self, "groups", groups)
        self.__post_init__()

    def __post_init__(self) -> None:
        """Convert the groups here, because a subclass that is a dataclass has an `__init__` of its own."""
        object.__setattr__(self, "groups", group_names("groups", self.groups))
        if self.id == _SYSTEM_ID and (self.capacity or "") in SYSTEM_CAPACITIES:
            object.__setattr__(self, "capacity", "user")

    @override
    def __reduce_ex__(self, protocol: SupportsIndex) -> str | tuple[Any, ...]:
        """Keep the identity of `SYSTEM` when it is copied or pickled."""
        return "SYSTEM" if self is SYSTEM else object.__reduce_ex__(self, protocol)

    @staticmethod
    def recorded(id: str, capacity: str) -> Actor:  # noqa: A002
        """Return the actor of an event or audit entry, which may be `SYSTEM`. Never pass it a user's input."""
        return SYSTEM if id == _SYSTEM_ID and capacity in SYSTEM_CAPACITIES else Actor(id, capacity)


SYSTEM = Actor(_SYSTEM_ID)
"""The engine itself, for jobs, timers, set-up and calls without an actor. Only this object has every permission."""
object.__setattr__(SYSTEM, "capacity", "system")  # No other actor can have this ID with this capacity.


class Clock(Protocol):
    """The engine's only source of the current time. Replace it to control time in tests."""

    def now(self) -> dt.datetime:
        """Return the current time as a timezone-aware UTC value."""
        ...


class IdentityProvider(Protocol):
    """Looks up the groups that a person belongs to."""

    def groups_of(self, session: Session, actor: Actor, at: dt.datetime) -> frozenset[str]:
        """Return the candidate groups that the actor belongs to at the time `at`."""
        ...


class AsksAhead(Protocol):
    """An optional extension of `IdentityProvider` that prefetches its query to save a database round trip."""

    def ask_ahead(self, session: Session, actor: Actor, at: dt.datetime) -> None:
        """Use `Prepared.ahead` to queue the query that `groups_of` will run for this actor and time."""
        ...


@runtime_checkable
class AsksOfTasks(Protocol):
    """An optional extension of `EventListener` that prefetches task data to save a database round trip."""

    def ask_of(self, session: Session, task_id: int) -> None:
        """Use `Prepared.ahead` to queue the query that the listener will run when this task is completed."""
        ...


class AuthorityPolicy(Protocol):
    """The application's permission checks. Each method raises `NotAuthorized` to deny an operation."""

    def check_task(
        self, session: Session, act: str, task: Task, actor: Actor, at: dt.datetime, *, assignee: str | None = None
    ) -> None:
        """Check whether the actor may perform the operation `act` on a task.

        The operations are `claim`, `release`, `assign` (to `assignee`), `complete`, `set_due`, `set_priority`, `offer`,
        `escalate`, `reopen` and `save_draft`.
        """
        ...

    def check(self, session: Session, act: str, actor: Actor, at: dt.datetime, instance: Instance | None) -> None:
        """Check an operation that is not about a task, such as `deploy`, `start`, `cancel`, `purge` or `correlate`."""
        ...


@runtime_checkable
class StartPolicy(Protocol):
    """An optional extension of `AuthorityPolicy` that replaces `check` for `start` and sees the process."""

    def check_start(
        self, session: Session, process: Process, variables: Variables, actor: Actor, at: dt.datetime
    ) -> None:
        """Check that an actor may start a version with these variables."""
        ...


@runtime_checkable
class ChoicePolicy(Protocol):
    """An optional extension of `AuthorityPolicy` that replaces `check` for `activate` in ad-hoc sub-processes."""

    def check_choice(
        self, session: Session, process: Process, instance: Instance, actor: Actor, at: dt.datetime, *, element_id: str
    ) -> None:
        """Check that an actor may start an activity in an instance's ad-hoc sub-process, or complete it."""
        ...


class DueDateCalendar(Protocol):
    """Converts the due date of a user task to a timestamp. Implement it to support working days, for example."""

    def resolve(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:
        """Return the UTC due time for `value`, which is ISO text, a date value or an application-defined format."""
        ...


@runtime_checkable
class SpelledDueDates(DueDateCalendar, Protocol):
    """An optional extension of `DueDateCalendar` that adds context to the due date values reported in events."""

    def spell(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> object:
        """Return a self-contained due date value, for example one that names the holiday calendar to use.

        The engine calls this first, and then passes the result and the same `now` to `resolve`.
        """
        ...


class WorkingCalendar(Protocol):
    """Implements the FEEL functions `add working days` and `working days between`. `unit` selects the calendar."""

    def add(self, session: Session, day: dt.date, count: int, unit: str) -> dt.date:
        """Return the date `count` working days after `day`, or before it if `count` is negative."""
        ...

    def between(self, session: Session, start: dt.date, end: dt.date, unit: str) -> int:
        """Count the working days after `start` up to and including `end`. The count is negative if `end` is first."""
        ...


@dataclass(frozen=True, slots=True)
class FinishedTask:
    """The completed user task from which an instance continues. `words` maps outcome codes to labels."""

    id: str
    words: Mapping[str, str]
    outcome: str | None = None


@dataclass(slots=True)
class HandlerContext:
    """The argument of a service task handler. Handlers run in the engine's transaction and must not use the network.

    The mapping that a handler returns becomes the task's result, to which any output mappings apply. A handler can
    raise `BpmnError` to trigger an error event. Any other exception causes retries and then an incident.
    """

    session: Session
    now: dt.datetime
    actor: Actor
    instance_id: str
    process_id: str
    business_key: str | None
    element_id: str
    element_name: str | None
    variables: Variables  #: The result of the input mappings, or all variables in scope if there are none.
    headers: Mapping[str, str]
    #: The user task whose completion led directly to this call, if any. A call after `CallAgain` has none.
    after: FinishedTask | None = None
    process: Process | None = None  #: The parsed process version that the instance uses.
    process_of: Callable[[int], Process] | None = None  #: Returns the parsed process of another instance, given its ID.


class BpmnError(Exception):
    """A business error that a handler raises. A BPMN error event with the same `code` catches it."""

    def __init__(self, code: str, message: str = "", variables: Variables | None = None) -> None:
        self.code: str = code
        self.message: str = message
        self.variables: dict[str, object] = dict(variables or {})
        super().__init__(f"{code}: {message}")


class CallAgain(Exception):
    """A handler raises this after doing a part of long work, so that no transaction holds its locks for long.

    The handler's writes are kept. The worker then calls it again with the same variables, in a new transaction, so the
    handler must store how far it has come. The rest of the instance goes on in the meantime.
    """


TaskHandler = Callable[[HandlerContext], Mapping[str, object] | None]
"""A function that implements a service task. It takes a `HandlerContext` and returns result variables or None."""

Inverse = Callable[[HandlerContext], None]
"""A function that undoes a handler's writes when a task is reopened. It gets the handler's inputs and results."""


class DefinitionRule(Protocol):
    """An application check that runs on each BPMN file at deployment, for example to detect unknown roles."""

    def __call__(self, definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
        """Return the problems found. `resources` holds the other deployed files by name."""
        ...


class ChangeRule(Protocol):
    """An application check at deployment that can read the database and the current version of the process."""

    def __call__(self, session: Session, file: str, process: Process, in_force: Process | None, /) -> Sequence[Problem]:
        """Return the problems found in the new `process`. `in_force` is the current version, if there is one."""
        ...


WithFiles = tuple["Process", Mapping[str, bytes]]
"""A process version and the files deployed with it, by name."""


class VersionRule(Protocol):
    """An application check at deployment that compares two process versions, including their forms and decisions."""

    def __call__(self, file: str, new: WithFiles, in_force: WithFiles, /) -> Sequence[Problem]:
        """Return the problems found in replacing the current version, `in_force`, with `new`."""
        ...


class EventListener(Protocol):
    """A function that receives engine events inside the transaction that caused them."""

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Handle one event, which is an instance of a class in `engine.events`."""
        ...


@runtime_checkable
class HearsMany(EventListener, Protocol):
    """An optional extension of `EventListener` that receives many events of one kind and writes in bulk."""

    def hears_many(self, kind: type) -> bool:
        """Return whether the listener accepts batches of this kind of event."""
        ...

    def hear_many(self, session: Session, events: Sequence[Any], now: dt.datetime) -> None:
        """Handle several events of the same kind, in order."""
        ...


class Duty(Protocol):
    """A scheduled job of the application. `run_due` and `Worker` run it together with the engine's own jobs."""

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return the next time at which work is due, or None if nothing is scheduled."""
        ...

    def run(self, uow: Any) -> int:
        """Process one batch of the work due by `uow.now`, and return the number of items, or 0 if none is left.

        `uow` is a `UnitOfWork`. Several workers can call this at the same time, so lock the rows that you process.
        """
        ...


@runtime_checkable
class AsksWhen(Protocol):
    """An optional extension of `Duty` that prefetches its next due time to save a database round trip."""

    def ask_when(self, session: Session) -> None:
        """Use `Prepared.ahead` to queue the query that `earliest` will run."""
        ...


@dataclass(frozen=True, slots=True)
class LeftOut:
    """The details of a step that a repair skips, as passed to the `Reserved` port."""

    instance: Instance  #: The affected instance. For a call activity, this is the called instance.
    element_id: str
    name: str
    tasks: tuple[Task, ...]  #: The tasks that the repair cancels, with their variables.
    reason: str  #: The reason for the repair. It is empty during a preview.
    basis: str  #: The law or rule that allows the skip. It is empty if none is required.
    asked_by: str
    actor: Actor  #: The person who approves the repair.


class Reserved(Protocol):
    """Identifies protected decision steps, such as approvals, whose results administrators must not set or bypass.

    A job's error and a task's escalation cannot set a decision's result or subject either. An instance that is waiting
    to receive a decision cannot migrate to a version that handles it differently.
    """

    @property
    def messages(self) -> Collection[str]:
        """The names of messages that carry a decision. Only processes and `as_system` blocks can send them."""
        ...

    def steps(self, process: Process) -> Mapping[str, Collection[str]]:
        """Map the ID of each decision step to the variables that only it may set. `SYSTEM` cannot complete it."""
        ...

    def required(self, process: Process) -> Collection[str]:
        """Return the IDs of other steps that may be skipped only with a legal basis."""
        ...

    def records(self, process: Process) -> Mapping[str, Collection[str]]:
        """Map each automatic step that records a decision to the steps in which the decision is made."""
        ...

    def subjects(self, process: Process) -> Collection[str]:
        """Return the variables that identify the subject of a decision. Only the process itself may change them."""
        ...

    def awaits_word(self, session: Session, run_id: int, at: Collection[str], old: Process, new: Process) -> str:
        """Return the step in `at` that awaits a decision which only version `old` can handle, or an empty string."""
        ...

    def note_skipped(self, session: Session, left_out: LeftOut, now: dt.datetime) -> None:
        """Record that a repair skipped a step that requires no legal basis."""
        ...

    def leave_out(self, session: Session, left_out: LeftOut, now: dt.datetime) -> Variables:
        """Record a skipped decision, notify the people responsible, and return variables to use as its result."""
        ...


@dataclass(frozen=True, slots=True)
class Tenancy:
    """Assigns a tenant to instances that are started without one, and protects processes from all tenants."""

    tenant_of: Callable[[Variables, str | None], str | None]
    """Takes the initial variables and the business key, and returns a tenant, or None to use the parent's."""
    default: str | None = None  #: The tenant of all other instances.
    protected: Collection[str] = ()  #: The IDs of processes that a tenant's messages, signals and calls never reach.
    restricts_author: Callable[[str], bool] = lambda _author: False
    """Returns whether the processes that an author's diagrams call are isolated, whoever starts the caller."""
    call_refusal: Callable[[Process, str | None], str] = lambda _process, _key: ""
    """Says why an isolated call may not start a process or give it a new business key. An empty string allows it."""
    task_refusal: Callable[..., str] = lambda _session, _now, **_task: ""
    """Says why a user task may not open under a root instance that is isolated. An empty string allows it.

    It takes the session and the time, and the keywords `tenant`, `starter` (of the root), `groups` and `people`.
    """
    handler_refusal: Callable[[str], str] = lambda _job_type: ""
    """Says why an isolated instance or a restricted author may not use a handler. An empty string allows it."""
    guards_assignments: bool = False
    """Whether restricted authors and tenants' messages are kept from changing variables that choose who gets a task.

    This applies to instances whose root is not isolated.
    """
    shared_handlers: Collection[str] = ()
    """The job types that an isolated instance may use despite `handler_refusal`, unless its author is restricted."""


@dataclass(frozen=True, slots=True)
class Ports:
    """The extension points that an application passes to `ProcessEngine.open`. All of them are optional.

    The engine raises `AsyncCallback` for any function or method that it would have to await.
    """

    clock: Clock | None = None  #: The source of time. The default is the system's clock.
    identity: IdentityProvider | None = None  #: Supplies the groups of each actor.
    authority: AuthorityPolicy | None = None  #: Replaces the default permission checks.
    calendar: DueDateCalendar | None = None  #: Turns the due date of a task into a time.
    working_days: WorkingCalendar | None = None  #: Counts working days in FEEL expressions.
    handlers: Mapping[str, TaskHandler] = field(default_factory=dict)  #: The service task handlers, by job type.
    rules: Sequence[DefinitionRule] = ()  #: Further checks of each deployed process.
    messages: Collection[str] = ()
    """The names of messages sent by the application or by separately deployed processes."""
    listeners: Sequence[EventListener] = ()  #: The functions that receive every event.
    duties: Sequence[Duty] = ()  #: Scheduled jobs that the worker runs, such as `BatchedMigrations()`.
    reserved: Reserved | None = None  #: Names the steps and variables of formal decisions, which repairs must respect.
    inverses: Mapping[str, Inverse] = field(default_factory=dict)
    """The function that undoes each handler, by job type."""
    change_rules: Sequence[ChangeRule] = ()
    need_grounds: Collection[str] = ()
    """The codes of warnings that only a justified proposal can pass. Each such warning needs a `name` fact."""
    version_rules: Sequence[VersionRule] = ()
    not_approved: Collection[str] = ()  #: The codes of warnings that block a deployment or a proposal.
    mask_history: Callable[[str, Mapping[str, object]], Mapping[str, object]] | None = None
    """Takes a process ID and the details of a history entry, and returns the details to hash and store."""
    refuse_stuck: bool = False
    """Whether to refuse deploying, proposing or migrating into a version in which an instance certainly gets stuck."""
    proposal_rules: Sequence[Callable[[Sequence[Problem], str, WithFiles, WithFiles | None], list[Problem]]] = ()
    """Each takes the problems so far, a file name, a new process and its current version, and revises the list."""
    release_on_migration: bool = True
    """Whether a migration releases a claimed task that its assignee may not do in the new version."""
    tenancy: Tenancy | None = None
    optional_variables: Callable[[Process, Mapping[str, bytes]], Collection[str]] | None = None
    """Takes a process version and its forms by ID, and names the variables and members that are null until set."""
    start_refusal: Callable[[Session, Process, Variables], Exception | None] | None = None
    """Returns the error to raise if a command or an event must not start a process with these variables."""
    decision_owners: Mapping[str, str] = field(default_factory=dict)
    """The process from whose files the application reads a decision, by decision ID. It cannot be changed alone."""
