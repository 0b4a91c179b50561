"""What the host plugs in: the clock, people, authority, the calendar of due dates, handlers of service tasks."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Protocol, runtime_checkable

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from engine.bpmn.model import Definitions, Process
    from engine.problems import Problem
    from engine.views import Instance, Task

Variables = Mapping[str, object]


@dataclass(frozen=True, slots=True)
class Actor:
    """Who acts: an opaque person id, the capacity in which they act, and groups known without asking the host."""

    id: str
    capacity: str = ""
    groups: frozenset[str] = frozenset()


SYSTEM = Actor("system", "system")
"""The engine itself: jobs, timers, set-up. It may do everything."""


class Clock(Protocol):
    """Tells the time; the only source of it below the host."""

    def now(self) -> dt.datetime:
        """Return the present moment, aware, in UTC."""
        ...


class IdentityProvider(Protocol):
    """Tells which candidate groups a person is in at a moment."""

    def groups_of(self, session: Session, actor: Actor, at: dt.datetime) -> frozenset[str]:
        """Return the group codes (candidate groups of tasks) that the actor holds at `at`."""
        ...


class AsksAhead(Protocol):
    """What an identity provider may also be: its question then travels with what a command reads anyway."""

    def ask_ahead(self, session: Session, actor: Actor, at: dt.datetime) -> None:
        """Put aside, with `Prepared.ahead`, what `groups_of` will ask for this actor and moment."""
        ...


@runtime_checkable
class AsksOfTasks(Protocol):
    """What a listener may also be: its question of a task that ends then travels with what a command reads anyway."""

    def ask_of(self, session: Session, task_id: int) -> None:
        """Put aside, with `Prepared.ahead`, what it will ask when this task is completed."""
        ...


class AuthorityPolicy(Protocol):
    """Decides whether an actor may do an act; raises NotAuthorized when not."""

    def check_task(
        self, session: Session, act: str, task: Task, actor: Actor, at: dt.datetime, *, assignee: str | None = None
    ) -> None:
        """Check an act on a task.

        These are `claim`, `release`, `assign` (to `assignee`), `complete`, `set_due`, `set_priority`, `offer`,
        `escalate`, `reopen` (one that is finished) and `save_draft`.
        """
        ...

    def check(self, session: Session, act: str, actor: Actor, at: dt.datetime, instance: Instance | None) -> None:
        """Check any other act: `deploy`, `start`, `cancel`, `suspend`, `resume`, `retry_incident`, `correlate` …."""
        ...


@runtime_checkable
class StartPolicy(Protocol):
    """A policy that decides on `start` by what is started; it is asked this way instead."""

    def check_start(
        self, session: Session, process: Process, variables: Variables, actor: Actor, at: dt.datetime
    ) -> None:
        """Check that an actor may start a version with these variables."""
        ...


@runtime_checkable
class ChoicePolicy(Protocol):
    """A policy that decides on `activate` by the ad-hoc sub-process; it is asked this way instead."""

    def check_choice(
        self, session: Session, process: Process, instance: Instance, actor: Actor, at: dt.datetime, *, element_id: str
    ) -> None:
        """Check that an actor may begin work in an ad-hoc sub-process of a run, or say that it is done."""
        ...


class DueDateCalendar(Protocol):
    """Turns the due-date text of a user task into a moment (the host may know working days)."""

    def resolve(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:
        """Return the due moment (UTC) of an evaluated due date: ISO text, a date value or the host's own form."""
        ...


@runtime_checkable
class SpelledDueDates(DueDateCalendar, Protocol):
    """What a calendar may add: due dates as events tell them, with what they were counted by."""

    def spell(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> object:
        """Return a due date that says by itself what it depends on, such as the unit whose working days count.

        It is asked first, with the same moment; `resolve` gets what it has answered.
        """
        ...


class WorkingCalendar(Protocol):
    """Counts working days for expressions: `add working days`, `working days between` (docs/feel.md)."""

    def add(self, session: Session, day: dt.date, count: int, unit: str) -> dt.date:
        """Return the day so many working days of a unit after a day; before it, where negative."""
        ...

    def between(self, session: Session, start: dt.date, end: dt.date, unit: str) -> int:
        """Return how many working days of a unit lie after a day up to and with another; negative backwards."""
        ...


@dataclass(frozen=True, slots=True)
class FinishedTask:
    """The user task from which a run goes on, and what its outcomes were called there, by code."""

    id: str
    words: Mapping[str, str]


@dataclass(slots=True)
class HandlerContext:
    """What a service-task handler gets; it works in the engine's transaction and must not talk to the network.

    The dict that the handler returns becomes the element's result variables (through its output mappings, if any).
    It may raise `BpmnError(code, message, variables)` to reach an error event; any other exception becomes an incident.
    """

    session: Session
    now: dt.datetime
    actor: Actor
    instance_id: str
    process_id: str
    business_key: str | None
    element_id: str
    element_name: str | None
    variables: Variables  # the input mappings' result, else everything visible in scope
    headers: Mapping[str, str]
    after: FinishedTask | None = None  # where the work follows a person's step at once
    process: Process | None = None  # the version that runs
    process_of: Callable[[int], Process] | None = None  # the version on which another run stands, by its id


class BpmnError(Exception):
    """A business error thrown by a handler or worker; caught by error events with the same code."""

    def __init__(self, code: str, message: str = "", variables: Variables | None = None) -> None:
        self.code = code
        self.message = message
        self.variables = dict(variables or {})
        super().__init__(f"{code}: {message}")


TaskHandler = Callable[[HandlerContext], Mapping[str, object] | None]

Inverse = Callable[[HandlerContext], None]
"""Takes back what a handler has written: its variables are what that was told and has answered."""


class DefinitionRule(Protocol):
    """A check of the host on a diagram at deploy: known roles, forms, handlers."""

    def __call__(self, definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
        """Return what is wrong; `resources` are the other files of the bundle by name."""
        ...


class ChangeRule(Protocol):
    """A check of the host at deploy that needs what is installed: its own tables, or the version in force."""

    def __call__(self, session: Session, file: str, process: Process, in_force: Process | None, /) -> Sequence[Problem]:
        """Return what is wrong with a process of a file that is to take the place of the one in force, if any."""
        ...


WithFiles = tuple["Process", Mapping[str, bytes]]
"""A version of a process, and the files beside it by name."""


class VersionRule(Protocol):
    """A check of the host at deploy that compares two versions with their forms and decisions."""

    def __call__(self, file: str, new: WithFiles, in_force: WithFiles, /) -> Sequence[Problem]:
        """Return what is wrong with a version that is to take the place of the one in force."""
        ...


class EventListener(Protocol):
    """Follows what happened, inside the same transaction (the host's clocks, notifications, read models)."""

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Handle one event of engine.events."""
        ...


@runtime_checkable
class HearsMany(EventListener, Protocol):
    """What a listener may also be: it hears of hundreds of facts of one kind at once, and writes them together."""

    def hears_many(self, kind: type) -> bool:
        """Tell whether it does for this kind of event."""
        ...

    def hear_many(self, session: Session, events: Sequence[Any], now: dt.datetime) -> None:
        """Handle several events of the kind, in order."""
        ...


class Duty(Protocol):
    """The host's own work that falls due: done by whoever runs what is due, beside the engine's jobs."""

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return the moment at which something falls due next, None when nothing will."""
        ...

    def run(self, uow: Any) -> int:
        """Do a batch of what is due by `uow.now` in this one unit of work and return how much; 0 when nothing is left.

        `uow` is a `UnitOfWork`; several workers may run a duty at once, so that it claims what it does.
        """
        ...


@runtime_checkable
class AsksWhen(Protocol):
    """What a duty may also be: its question when something falls due then travels with those of the others."""

    def ask_when(self, session: Session) -> None:
        """Put aside, with `Prepared.ahead`, what `earliest` will ask."""
        ...


@dataclass(frozen=True, slots=True)
class LeftOut:
    """A step that a run goes on without: whose it was, why and by which rule, and who asked another for that."""

    instance: Instance  # of a step that calls a process: the run that it has begun
    element_id: str
    name: str
    tasks: tuple[Task, ...]  # that end by it, with what is known there
    reason: str  # empty while somebody only looks what would happen
    basis: str  # empty where nobody decides there and no law asks for it
    asked_by: str
    actor: Actor  # who approves it


class Reserved(Protocol):
    """Steps in which somebody decides: nobody else writes what comes of them, neither by a repair nor otherwise."""

    @property
    def messages(self) -> Collection[str]:
        """The messages that tell what somebody has decided: processes send them, people never."""
        ...

    def steps(self, process: Process) -> Mapping[str, Collection[str]]:
        """Return the steps of a version in which somebody decides, each with the variables that only it writes."""
        ...

    def required(self, process: Process) -> Collection[str]:
        """Return the other steps of a version that a run goes on without only by a law or rule."""
        ...

    def records(self, process: Process) -> Mapping[str, Collection[str]]:
        """Return the work of a version that keeps a decision, each with the steps in which that is taken."""
        ...

    def subjects(self, process: Process) -> Collection[str]:
        """Return the variables of a version that say what is decided on: only its own steps change them."""
        ...

    def awaits_word(self, session: Session, run_id: int, at: Collection[str], old: Process, new: Process) -> str:
        """Return the step among `at` where a run waits to be told a decision that only its old version can take."""
        ...

    def note_skipped(self, session: Session, left_out: LeftOut, now: dt.datetime) -> None:
        """Keep that a step which needs no law for that was not done."""
        ...

    def leave_out(self, session: Session, left_out: LeftOut, now: dt.datetime) -> Variables:
        """Keep that a decision was left out, tell whose it was, and return what the step says instead of an answer."""
        ...


@dataclass(frozen=True, slots=True)
class Ports:
    """All that a host may plug; every default works without a host."""

    clock: Clock | None = None
    identity: IdentityProvider | None = None
    authority: AuthorityPolicy | None = None
    calendar: DueDateCalendar | None = None
    working_days: WorkingCalendar | None = None
    handlers: Mapping[str, TaskHandler] = field(default_factory=dict)
    rules: Sequence[DefinitionRule] = ()
    messages: Collection[str] = ()  # names of those that the host, or a process deployed apart, sends
    listeners: Sequence[EventListener] = ()
    duties: Sequence[Duty] = ()
    reserved: Reserved | None = None
    inverses: Mapping[str, Inverse] = field(default_factory=dict)  # of handlers, by their type of work
    change_rules: Sequence[ChangeRule] = ()
    need_grounds: Collection[str] = ()  # codes of warnings with the fact `name` that a proposal passes only on grounds
    version_rules: Sequence[VersionRule] = ()
    not_approved: Collection[str] = ()  # codes of warnings with which no proposal passes
