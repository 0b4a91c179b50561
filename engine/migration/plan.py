"""A running instance goes on in another version of its process: plan, verdict, and what may stand in the way."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum

from engine import codec
from engine.migration.advice import ADVICE
from engine.states import MigrationState


class TimeChoice(StrEnum):
    """What becomes of a time that runs, a timer or a due date, when its instance goes over to another version."""

    KEEP = "keep"  # it ends when it was to end
    RESTART = "restart"  # as the new version says, counted from the moment of the migration
    REBASE = "rebase"  # as the new version says, counted from when it began


class ObstacleCode(StrEnum):
    """Why a plan does not hold, or an instance cannot go over or be repaired; hosts translate these."""

    # of a plan
    UNKNOWN_ELEMENT = "unknown_element"  # one of the two is not there
    KIND_CHANGED = "kind_changed"
    SCOPE_CHANGED = "scope_changed"  # one is inside a sub-process that the other is not in
    REPETITION_CHANGED = "repetition_changed"  # only one runs several times, or one by one, or as a loop
    EVENTS_CHANGED = "events_changed"  # they wait for events of other kinds
    HOST_CHANGED = "host_changed"  # boundary events of steps that are not each other's
    DOUBLED = "doubled"  # two elements would go to one
    # of an instance
    NOT_RUNNING = "not_running"  # it has ended
    OTHER_VERSION = "other_version"  # it does not run the version that the plan leaves
    NOT_AT_REST = "not_at_rest"  # something is on its way to it, or it is in the middle of a step
    NO_PLACE = "no_place"  # it stands at a step for which the plan names none
    NO_SUCH_STATE = "no_such_state"  # no run of the new version can ever stand where this one would
    CANNOT_TELL = "cannot_tell"  # whether one can was not found out with reasonable effort
    JOIN_CHANGED = "join_changed"  # tokens wait for others at a join, on ways that the new version does not have
    INPUTS_CHANGED = "inputs_changed"  # the step has begun with other data than the new version gives it
    ITEMS_CHANGED = "items_changed"  # a step that runs several times would do so over other items
    WORK_CHANGED = "work_changed"  # work that is with a worker would be other work
    CALL_CHANGED = "call_changed"  # the process that runs below would be another one, or another version
    CHOICES_CHANGED = "choices_changed"  # what may be chosen in an ad-hoc sub-process differs
    COMPLEX_GATEWAY = "complex_gateway"  # tokens wait at one
    UNDOING = "undoing"  # something is being undone
    UNDO_CHANGED = "undo_changed"  # what is done would be undone otherwise than the new version says
    DECIDED_THERE = "decided_there"  # only those who decide at a step write what comes of it, and none leads past it
    AWAITS_WORD = "awaits_word"  # a decision was taken by the rules of its version, and it has not been told yet
    EXPRESSION_FAILED = "expression_failed"  # the new version asks for data that the instance does not have
    # of a time that runs there
    TIME_UNDECIDED = "time_undecided"  # nobody has chosen what becomes of it
    NOTHING_TO_KEEP = "nothing_to_keep"  # it is new, or of another sort
    HAS_FIRED = "has_fired"  # a repeated timer that has come before cannot be counted from its beginning
    BEGINNING_UNKNOWN = "beginning_unknown"
    DATE_WAS_SET = "date_was_set"  # an order, or a person, has set this due date: it stands above the diagram
    # of a repair, beside those above that fit
    MOVED_ON = "moved_on"  # the run, or one of the tokens, is not where it was seen
    SUSPENDED = "suspended"
    DECIDED_ON = "decided_on"  # a variable says what others decide on: only the steps of the process change it
    RECORDS_DECISION = "records_decision"  # from there a decision would be kept that nobody has taken anew
    NOT_A_PLACE = "not_a_place"  # no token can be set there: it belongs to a step, joins others, or is chosen by people
    NEVER_THERE = "never_there"  # what the run has never come to cannot be repeated
    OTHER_SCOPE = "other_scope"  # it would leave a sub-process alone: that as a whole can be moved
    IN_A_BODY = "in_a_body"  # into or out of one of several runs of a step
    IN_A_RACE = "in_a_race"  # one of several events of which the first counts: the whole can be moved
    TRANSACTION = "transaction"  # what a transaction has done would not be undone
    EVENT_HANDLER = "event_handler"  # an event sub-process begins by its event only
    LAST_ONE = "last_one"  # nothing would be left: skip it, or cancel the run
    DEAD_JOIN = "dead_join"  # a join would wait for ever
    CANNOT_SKIP = "cannot_skip"  # there is nothing to be counted as done
    NO_SCOPE = "no_scope"  # no variables of their own are there
    NOTHING_TO_RETRY = "nothing_to_retry"
    NOT_ALONE = "not_alone"  # ending a run goes with no other step
    NO_BASIS = "no_basis"  # a decision is left out by a law or rule, and none is named
    IS_CALLED = "is_called"  # what another run has called ends with that
    SKIP_INSIDE = "skip_inside"  # another run waits for a message from the called process


@dataclass(frozen=True, slots=True)
class Obstacle:
    """One reason, with the element that it is about, the one that it should go to, and a message for administrators."""

    code: ObstacleCode
    element_id: str = ""
    to: str = ""
    message: str = ""  # what is known of this case; it begins with its element, and ends with what to do

    def __post_init__(self) -> None:
        if not self.message.endswith(advice := ADVICE[self.code]):
            object.__setattr__(self, "message", f"{self.message} {advice}".lstrip())
        places = " -> ".join(f"`{one}`" for one in dict.fromkeys((self.element_id, self.to)) if one)
        if places and not self.message.startswith(f"{places}: "):
            object.__setattr__(self, "message", f"{places}: {self.message}")


@dataclass(frozen=True, slots=True)
class MigrationItem:
    """One instance of a batch of migrations, and what was in its way."""

    instance_id: str
    state: MigrationState
    obstacles: tuple[Obstacle, ...]


@dataclass(frozen=True, slots=True)
class MigrationPlan:
    """Which element of one version goes to which of another, and what becomes of the times that run there."""

    source: int  # ids of the two definitions
    target: int
    elements: Mapping[str, str]  # what is left out has no place in the new version
    times: Mapping[str, TimeChoice] = field(default_factory=dict)  # by timer event or user task of the new version

    @property
    def id(self) -> str:
        """Names its content: equal plans have one id, and history tells by it what was carried out."""
        content = [
            self.source,
            self.target,
            dict(self.elements),
            {name: str(kept) for name, kept in self.times.items()},
        ]
        return hashlib.sha256(codec.dumps_canonical(content)).hexdigest()[:16]

    def edited(
        self, elements: Mapping[str, str | None] | None = None, times: Mapping[str, TimeChoice | str] | None = None
    ) -> MigrationPlan:
        """Return the plan with some places picked anew (None takes one out) and some times decided."""
        places = {**self.elements, **(elements or {})}
        decided = {**self.times, **{name: TimeChoice(choice) for name, choice in (times or {}).items()}}
        return replace(self, elements={old: new for old, new in places.items() if new is not None}, times=decided)


@dataclass(frozen=True, slots=True)
class TimeMove:
    """What becomes of one time that runs; None stands for none."""

    element_id: str  # of the new version
    choice: TimeChoice
    before: dt.datetime | None
    after: dt.datetime | None
    at_once: bool = False  # that moment is over: the timer fires, or the task is overdue, as soon as it is done

    @classmethod
    def seen_at(
        cls,
        now: dt.datetime,
        element_id: str,
        choice: TimeChoice,
        before: dt.datetime | None,
        after: dt.datetime | None,
    ) -> TimeMove:
        """Return one that is done at this moment."""
        return cls(element_id, choice, before, after, at_once=after is not None and after <= now)


@dataclass(frozen=True, slots=True)
class MigrationVerdict:
    """What a plan does to one instance, or why it cannot be carried out there; a dry run and the act itself agree."""

    instance_id: str
    plan_id: str
    obstacles: tuple[Obstacle, ...] = ()
    steps: tuple[tuple[str, str], ...] = ()  # where it stands, and where it will
    times: tuple[TimeMove, ...] = ()
    passed_over: tuple[str, ...] = ()  # steps that the new version puts before that place and that were never done

    @property
    def fires_at_once(self) -> tuple[str, ...]:
        """The timers and tasks whose time is over as soon as it has gone: the next `run_due` acts on them."""
        return tuple(dict.fromkeys(time.element_id for time in self.times if time.at_once))

    @property
    def moves(self) -> bool:
        """Whether it can go over, or has gone."""
        return not self.obstacles
