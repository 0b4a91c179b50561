"""The data types for migrating an instance to another process version: plans, verdicts and obstacles."""

from __future__ import annotations

import datetime as dt
import hashlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import Final

from saanphaen.engine import codec
from saanphaen.engine.errors import InvalidArgument
from saanphaen.engine.migration.advice import ADVICE
from saanphaen.engine.states import MigrationState


class TimeChoice(StrEnum):
    """How a migration or repair treats a running timer or due date."""

    KEEP = "keep"  #: Keep the current due time.
    RESTART = "restart"  #: Apply the new duration, counted from now.
    REBASE = "rebase"  #: Apply the new duration, counted from the original start.


class ApprovalChoice(StrEnum):
    """How a migration treats an approval, or an automatic step's work, that an instance would pass without doing it."""

    GO_BACK = "go_back"  #: Cancel the steps beyond the approval, and continue at it.
    SKIP = "skip"  #: Leave the approval out, and record that in the audit log.


class ObstacleCode(StrEnum):
    """The stable codes for the reasons that block a migration or repair."""

    # Obstacles in the migration plan.
    UNKNOWN_ELEMENT = "unknown_element"  #: The source or target element does not exist.
    KIND_CHANGED = "kind_changed"
    SCOPE_CHANGED = "scope_changed"  #: The source and target elements are in different sub-processes.
    REPETITION_CHANGED = "repetition_changed"  #: The elements have different loop or multi-instance markers.
    EVENTS_CHANGED = "events_changed"  #: The source and target elements wait for different kinds of event.
    HOST_CHANGED = "host_changed"  #: The boundary events belong to activities that are not mapped to each other.
    DOUBLED = "doubled"  #: Two source elements are mapped to the same target.
    TARGET_GETS_STUCK = "target_gets_stuck"  #: The target version has a stuck path. See `Ports.refuse_stuck`.
    # Obstacles in the state of an instance.
    NOT_RUNNING = "not_running"  #: The instance has ended.
    OTHER_VERSION = "other_version"  #: The instance does not use the plan's source version.
    NOT_AT_REST = "not_at_rest"  #: The instance has a pending delivery or is in the middle of a step.
    NO_PLACE = "no_place"  #: The instance waits at an element that the plan does not map.
    NO_SUCH_STATE = "no_such_state"  #: The new version can never reach the resulting token positions.
    CANNOT_TELL = "cannot_tell"  #: The engine could not determine whether the token positions are reachable.
    JOIN_CHANGED = "join_changed"  #: Tokens wait at a join on flows that the new version does not have.
    INPUTS_CHANGED = "inputs_changed"  #: The new version gives different inputs to an activity that has started.
    ITEMS_CHANGED = "items_changed"  #: A running multi-instance activity would have different items.
    WORK_CHANGED = "work_changed"  #: The new version defines a pending external job differently.
    CALL_CHANGED = "call_changed"  #: A running call activity would call a different process or version.
    CHOICES_CHANGED = "choices_changed"  #: An ad-hoc sub-process offers different activities.
    COMPLEX_GATEWAY = "complex_gateway"  #: Tokens are waiting at a complex gateway.
    UNDOING = "undoing"  #: Compensation is in progress.
    UNDO_CHANGED = "undo_changed"  #: The new version compensates a completed activity differently.
    DECIDED_THERE = "decided_there"  #: The change would bypass a protected decision step or set its result.
    AWAITS_WORD = "awaits_word"  #: The instance still awaits a decision that was made under its current version.
    EXPRESSION_FAILED = "expression_failed"  #: An expression needs data that the instance does not have.
    # Obstacles in the approvals that an instance would pass.
    APPROVAL_UNDECIDED = "approval_undecided"  #: The plan needs an `ApprovalChoice` for the step `to`.
    WOULD_END = "would_end"  #: Leaving the removed step `element_id` may end the instance, so the plan must skip it.
    NO_BASIS = "no_basis"  #: Skipping the step requires a legal `basis`, and none was given.
    MUST_DECIDE = "must_decide"  #: The instance depends on the protected decision `to`, so it cannot skip it.
    CANNOT_GO_BACK = "cannot_go_back"  #: The instance cannot return to the step `to` in a way that can be undone.
    # Obstacles in a running timer or due date.
    TIME_UNDECIDED = "time_undecided"  #: The plan needs a `TimeChoice` for a timer or due date.
    NOTHING_TO_KEEP = "nothing_to_keep"  #: The timer or due date cannot be kept, as it is new or of another kind.
    HAS_FIRED = "has_fired"  #: A repeating timer that has already fired cannot be rebased.
    BEGINNING_UNKNOWN = "beginning_unknown"
    DATE_WAS_SET = "date_was_set"  #: The due date was set explicitly, so it can only be kept.
    # Ways in which the migration would break a `MigrationPromise`.
    OTHER_PLAN = "other_plan"  #: The preview was of another migration plan.
    MISSES_STEP = "misses_step"  #: The instance could now miss a step that it was to do.
    MISSES_VARIABLE = "misses_variable"  #: The instance has left the step that was to supply a variable.
    GAINS_STEP = "gains_step"  #: The instance would now do or repeat a step that the preview did not announce.
    CANCELS_STEP = "cancels_step"  #: The instance has reached a removed step, which the migration would cancel.
    NOT_PREVIEWED = "not_previewed"  #: In a batch, the instance has no promise and keeps none of the others.
    BECOMES_OVERDUE = "becomes_overdue"  #: A changed timer or due date would now lie in the past.
    # Obstacles to a repair. A repair also uses the codes above where they apply.
    MOVED_ON = "moved_on"  #: The instance or a token has advanced since the plan was prepared.
    SUSPENDED = "suspended"
    DECIDED_ON = "decided_on"  #: The variable identifies the subject of a decision; only the process can set it.
    RECORDS_DECISION = "records_decision"
    """The process would record a decision without running its decision step again."""
    NOT_A_PLACE = "not_a_place"
    """The target cannot take a token, such as a boundary event, a join or an ad-hoc activity."""
    NEVER_THERE = "never_there"  #: The instance never reached the element, so it cannot be repeated.
    OTHER_SCOPE = "other_scope"  #: A token cannot leave its sub-process. Move the sub-process's own token.
    IN_A_BODY = "in_a_body"  #: A token cannot enter or leave one iteration of a repeated activity.
    IN_A_RACE = "in_a_race"  #: The token is one of several competing events, which can only move together.
    TRANSACTION = "transaction"  #: The completed work of a transaction sub-process would not be compensated.
    EVENT_HANDLER = "event_handler"  #: An event sub-process can only be started by its event.
    LAST_ONE = "last_one"  #: The last token cannot be dropped. Skip its step or cancel the instance.
    DEAD_JOIN = "dead_join"  #: A joining gateway would wait forever.
    CANNOT_SKIP = "cannot_skip"  #: The token is not waiting for anything that can be skipped.
    NO_SCOPE = "no_scope"  #: The token given as `scope` has no local variables.
    NOTHING_TO_RETRY = "nothing_to_retry"
    NOT_ALONE = "not_alone"  #: `RepairAct.END` cannot be combined with other repair steps.
    IS_CALLED = "is_called"  #: A called instance can only be ended through its parent.
    SKIP_INSIDE = "skip_inside"  #: Another instance is waiting for a message from the called process.


APPROVAL_QUESTIONS: Final = frozenset({ObstacleCode.APPROVAL_UNDECIDED, ObstacleCode.WOULD_END})


@dataclass(frozen=True, slots=True)
class Obstacle:
    """One reason that blocks a migration or repair. `element_id` is the affected element and `to` is its target."""

    code: ObstacleCode
    element_id: str = ""
    to: str = ""
    message: str = ""  #: An explanation for administrators that names the element and says what to do.

    def __post_init__(self) -> None:
        if not self.message.endswith(advice := ADVICE[self.code]):
            object.__setattr__(self, "message", f"{self.message} {advice}".lstrip())
        location = " -> ".join(
            f"`{element_id}`" for element_id in dict.fromkeys((self.element_id, self.to)) if element_id
        )
        if location and not self.message.startswith(f"{location}: "):
            object.__setattr__(self, "message", f"{location}: {self.message}")


@dataclass(frozen=True, slots=True)
class MigrationItem:
    """The state of one process instance in a migration batch, with any obstacles that blocked it."""

    instance_id: str
    state: MigrationState
    obstacles: tuple[Obstacle, ...]


@dataclass(frozen=True, slots=True)
class MigrationPlan:
    """A mapping of elements from one process version to another, with choices for times and approvals."""

    source: int  #: The definition ID of the old version. `target` is that of the new version.
    target: int
    elements: Mapping[str, str]  #: The target element ID for each mapped source element ID.
    times: Mapping[str, TimeChoice] = field(default_factory=dict)
    """The choice for each timer event or user task, by its ID in the new version."""
    approvals: Mapping[str, ApprovalChoice] = field(default_factory=dict)
    """The choice for each approval, by its ID in the new version, and for each removed last step, by its old ID."""
    legal_bases: Mapping[str, str] = field(default_factory=dict)
    """The law or rule that allows each protected approval to be skipped, by its ID in the new version."""

    @property
    def id(self) -> str:
        """A hash of the plan's content, which identifies the plan in the audit log."""
        content = [
            self.source,
            self.target,
            dict(self.elements),
            {element_id: str(choice) for element_id, choice in self.times.items()},
        ]
        if self.approvals:  # A plan without them keeps the ID that stored promises have.
            content.append({element_id: str(choice) for element_id, choice in self.approvals.items()})
        if self.legal_bases:
            content.append(dict(self.legal_bases))
        return hashlib.sha256(codec.dumps_canonical(content)).hexdigest()[:16]

    def edited(
        self,
        elements: Mapping[str, str | None] | None = None,
        times: Mapping[str, TimeChoice | str] | None = None,
        approvals: Mapping[str, ApprovalChoice | str] | None = None,
        legal_bases: Mapping[str, str] | None = None,
    ) -> MigrationPlan:
        """Return a copy with updated element mappings and choices. Mapping an element to None unmaps it."""
        element_map = {**self.elements, **(elements or {})}
        return replace(
            self,
            elements={old: new for old, new in element_map.items() if new is not None},
            times={**self.times, **{name: TimeChoice(choice) for name, choice in (times or {}).items()}},
            approvals={
                **self.approvals,
                **{name: ApprovalChoice(choice) for name, choice in (approvals or {}).items()},
            },
            legal_bases={**self.legal_bases, **(legal_bases or {})},
        )


@dataclass(frozen=True, slots=True)
class TimeMove:
    """The due time of a timer or task `before` and `after` a migration or repair. None means no due time."""

    element_id: str  #: The ID of the timer event or task in the new version.
    choice: TimeChoice
    before: dt.datetime | None
    after: dt.datetime | None
    at_once: bool = False  #: Whether the new time has passed, so the timer fires or the task is overdue at once.

    @classmethod
    def seen_at(
        cls,
        now: dt.datetime,
        element_id: str,
        choice: TimeChoice,
        before: dt.datetime | None,
        after: dt.datetime | None,
    ) -> TimeMove:
        """Create a `TimeMove`, computing `at_once` relative to `now`."""
        return cls(element_id, choice, before, after, at_once=after is not None and after <= now)


class StepOutlook(StrEnum):
    """Whether an instance reaches a step after a migration."""

    WILL = "will"  #: It cannot finish without reaching the step.
    MAY = "may"  #: It depends on a later choice or event.
    IF_RETURNED = "if_returned"  #: It is past the step, and reaches it only if it is sent back.
    PASSED = "passed"  #: It is past the step, and no path leads back.
    OFF_ROUTE = "off_route"  #: An earlier choice or its variables rule the step out.
    LOST = "lost"  #: It could reach the step in the old version, but cannot in the new one.


@dataclass(frozen=True, slots=True)
class StepChange:
    """A step that is new, or whose outlook a migration changes for one instance."""

    element_id: str  #: The ID in the new version or, for a lost step, in the old version.
    name: str
    outlook: StepOutlook
    is_new: bool = False  #: Whether no step of the old version is mapped to it.
    again: bool = False  #: Whether the instance has been at the step before, so the outlook is that of a repetition.
    calls: tuple[str, ...] = ()  #: For a step of a called process, the call activities that lead to it.


@dataclass(frozen=True, slots=True)
class MigrationPromise:
    """What a preview said about one instance. A migration that is given the promise keeps it or changes nothing."""

    plan_id: str
    changes: tuple[StepChange, ...] = ()
    cancelled: tuple[str, ...] = ()  #: The removed steps that the migration cancels.
    overdue: tuple[str, ...] = ()  #: The timers and tasks whose due time the migration moves into the past.
    variables: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    """The variables that the instance is yet to get, each with the steps that supply it. The application adds these."""

    def to_text(self) -> str:
        """Return the promise as JSON without the names of steps, to be stored or sent with a form."""
        changes = [[step.element_id, str(step.outlook), step.is_new, step.again, step.calls] for step in self.changes]
        return json.dumps([self.plan_id, changes, self.cancelled, self.overdue, dict(self.variables)])

    @classmethod
    def from_text(cls, text: str) -> MigrationPromise:
        """Read the result of `to_text`.

        Raises:
            InvalidArgument: The text is not a promise.
        """
        try:
            plan_id, steps, cancelled, overdue, variables = json.loads(text)
            changes = tuple(
                StepChange(str(step), "", StepOutlook(outlook), bool(is_new), bool(again), _ids(calls))
                for step, outlook, is_new, again, calls in steps
            )
            sources = {name: _ids(suppliers) for name, suppliers in variables.items()}
            return cls(str(plan_id), changes, _ids(cancelled), _ids(overdue), sources)
        except (AttributeError, RecursionError, TypeError, ValueError) as error:
            raise InvalidArgument("Expected the text of `MigrationPromise.to_text`, but got another.") from error


def _ids(values: Iterable[object]) -> tuple[str, ...]:
    return tuple(map(str, values))


@dataclass(frozen=True, slots=True)
class MigrationVerdict:
    """The effect of a migration on one instance, or the obstacles that block it. A dry run gives the same result."""

    instance_id: str
    plan_id: str
    obstacles: tuple[Obstacle, ...] = ()
    steps: tuple[tuple[str, str], ...] = ()  #: The old and new ID of each element at which the instance waits.
    times: tuple[TimeMove, ...] = ()
    passed_over: tuple[str, ...] = ()  #: Earlier steps of the new version that this instance never executed.
    changes: tuple[StepChange, ...] = ()  #: The steps that the instance gains, misses or loses.
    resumes_at: tuple[str, ...] = ()  #: The elements of the new version at which a stuck instance can try again.
    redirected: tuple[tuple[str, str], ...] = ()
    """The pairs in `steps` whose step is cancelled, so that the other element starts instead."""
    skipped: tuple[str, ...] = ()  #: The approvals of the new version that the instance skips on record.
    final_steps: tuple[str, ...] = ()  #: The removed steps that it skips on record, after which it may end.
    protected: tuple[str, ...] = ()  #: The passed approvals that can be skipped only with a legal basis.

    @property
    def undecided_approvals(self) -> tuple[str, ...]:
        """The steps that still need a choice in `MigrationPlan.approvals`."""
        return tuple(
            obstacle.to if obstacle.code is ObstacleCode.APPROVAL_UNDECIDED else obstacle.element_id
            for obstacle in self.obstacles
            if obstacle.code in APPROVAL_QUESTIONS
        )

    @property
    def fires_at_once(self) -> tuple[str, ...]:
        """The IDs of the timers and tasks whose new due time has passed. The next `run_due` acts on them."""
        return tuple(dict.fromkeys(time.element_id for time in self.times if time.at_once))

    @property
    def promise(self) -> MigrationPromise:
        """What this preview promises. Pass it to `migrate` if the instance may advance in the meantime."""
        cancelled = tuple(step for step, _destination in self.redirected)
        overdue = (time.element_id for time in self.times if time.at_once and time.after != time.before)
        return MigrationPromise(self.plan_id, self.changes, cancelled, tuple(dict.fromkeys(overdue)))

    @property
    def moves(self) -> bool:
        """Whether the migration is possible or, after `migrate`, has succeeded."""
        return not self.obstacles
