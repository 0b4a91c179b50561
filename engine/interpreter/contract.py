"""The types that the interpreter exchanges with the rest of the engine: inputs, waits and effects.

A step runs an instance until every token waits, for example for a user or a timer. The interpreter writes nothing to
the database. It reports what happened as effects, which the engine stores.

Treat these types as immutable. They are not frozen because a step creates dozens, and frozen dataclasses take twice as
long to create.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import TYPE_CHECKING, Any, NotRequired, TypedDict

if TYPE_CHECKING:
    from saanphaen.engine.feel.environment import Evaluation

Variables = dict[str, Any]


class FailedValue(TypedDict):
    """The stored note that an error has produced a variable's value, or a part of it."""

    path: list[str | None]  # the members that lead to the part; None stands for the items of a list
    cause: str
    reason: str
    is_null: bool  # whether the part is null, so that a test for null handles the error
    element: str  # where the error happened
    source: NotRequired[str]  # the expression, or an empty text for a decision, if it can be evaluated again
    target: NotRequired[str]  # the variable or path that received its result


FailedVariables = dict[str, list[FailedValue]]


class WaitKind(StrEnum):
    """The kind of event or work that a token waits for."""

    USER_TASK = "user_task"
    JOB = "job"  # external work: service, send or business rule task without an in-process handler
    TIMER = "timer"
    MESSAGE = "message"
    SIGNAL = "signal"
    CONDITION = "condition"  # triggered by a change to the instance's variables, not from outside
    CHILD = "child"  # a call activity's child instance


@dataclass(slots=True)
class Resumed:
    """The timing of an earlier task, which is carried over when a repair restarts the task."""

    task: str
    since: dt.datetime  # the moment from which the due date is counted
    # due and follow-up dates, if unchanged
    moments: tuple[dt.datetime | None, dt.datetime | None] | None = None


@dataclass(slots=True)
class Wait:
    """An open wait state. `id` survives save and load, and is unique in the instance.

    A token can have several waits.

    `part` names the state part (see ProcessState) that holds the token; `token` groups the waits of one element.
    """

    id: str
    token: str
    part: str
    kind: WaitKind
    element_id: str
    # user task: evaluated settings
    assignee: str | None = None
    candidate_groups: tuple[str, ...] = ()
    candidate_users: tuple[str, ...] = ()
    due_date: object = None  # evaluated, unresolved: the calendar port turns it into a moment
    follow_up_date: object = None
    priority: int | None = None
    form_id: str | None = None
    name: str | None = None
    resumed: Resumed | None = None
    # job
    type: str | None = None
    retries: int | None = None
    headers: Mapping[str, str] = field(default_factory=dict)
    # the input of a job or child instance, or the local variables of a task
    variables: Variables = field(default_factory=dict)
    # timer
    due_at: dt.datetime | None = None
    repeat: int | None = None  # remaining firings of a cycle after this one; None means unlimited
    # message, signal
    message_name: str | None = None
    correlation_key: str | None = None  # None accepts a message with any key
    # child
    process_id: str | None = None
    # how the called version is chosen, such as the latest or by version tag
    binding: str = "latest"
    version_tag: str | None = None
    version: int | None = None
    failed: FailedVariables = field(default_factory=dict)  # among `variables`


class CloseReason(StrEnum):
    """Why a wait is over."""

    COMPLETED = "completed"
    CANCELLED = "cancelled"


@dataclass(slots=True)
class WaitOpened:
    """A new wait state."""

    wait: Wait


@dataclass(slots=True)
class WaitClosed:
    """A wait state has ended. `wait_id` identifies the database rows to close."""

    wait_id: str
    kind: WaitKind
    reason: CloseReason


@dataclass(slots=True)
class ElementEntered:
    """A token arrived at an element."""

    element_id: str
    token: str
    is_repetition: bool = False  # one pass of a multi-instance activity or loop, and not the activity as a whole


@dataclass(slots=True)
class ElementLeft:
    """A token left an element: completed, or cancelled by an interruption."""

    element_id: str
    token: str
    cancelled: bool = False


@dataclass(slots=True)
class FlowTaken:
    """A token went along a sequence flow."""

    flow_id: str


@dataclass(slots=True)
class VariableChanged:
    """A variable was set. `scope_element_id` is the process, sub-process or activity that owns the scope."""

    scope: str
    scope_element_id: str
    name: str
    value: object


@dataclass(slots=True)
class MessageThrown:
    """The instance threw a message, which the engine must publish."""

    element_id: str
    name: str
    correlation_key: str
    variables: Variables
    time_to_live: dt.timedelta | None = None


@dataclass(slots=True)
class SignalThrown:
    """The instance threw a signal for other instances. Its own listeners have already received it."""

    element_id: str
    name: str
    variables: Variables


@dataclass(slots=True)
class ErrorUncaught:
    """Nothing caught the error of an end event. Its token has ended, and administrators must be notified."""

    element_id: str
    code: str
    message: str = ""


@dataclass(slots=True)
class EscalationUncaught:
    """Nothing in the instance caught an escalation. It goes to the calling instance, if there is one."""

    element_id: str
    code: str
    variables: Variables = field(default_factory=dict)  # the event's payload
    outputs: Variables = field(default_factory=dict)  # process variables, for the caller's output mappings


@dataclass(slots=True)
class DecisionMade:
    """A business rule task made a decision. `details` has the version, matched rules and result for history."""

    element_id: str
    details: Mapping[str, object]


class EndKind(StrEnum):
    """How an instance ended."""

    COMPLETED = "completed"
    TERMINATED = "terminated"
    ERROR = "error"  # an error left the instance (its caller must catch it)


@dataclass(slots=True)
class InstanceEnded:
    """The instance has no tokens left. `variables` are the final process variables."""

    kind: EndKind
    variables: Variables
    error_code: str | None = None
    error_message: str = ""
    error_variables: Variables = field(default_factory=dict)  # the error's payload
    failed: FailedVariables = field(default_factory=dict)  # among `variables`


Effect = (
    WaitOpened
    | WaitClosed
    | ElementEntered
    | ElementLeft
    | FlowTaken
    | VariableChanged
    | MessageThrown
    | SignalThrown
    | ErrorUncaught
    | EscalationUncaught
    | DecisionMade
    | InstanceEnded
)


@dataclass
class StepFailed(Exception):
    """The interpreter cannot go on at an element: a failed expression, mapping, handler, or a join that can never fire.

    The caller must discard the in-memory process. The database still holds the last good state. If one token caused the
    failure, `token` names it, so that the step can be repeated without it.
    """

    element_id: str
    code: str  # expression_error, no_flow, mapping_error, handler_error, timer_error, dead_join, item_limit …
    message: str
    token: str | None = None

    def blame(self, token: str) -> None:
        """Attribute the failure to a token, unless it is already attributed to one."""
        self.token = self.token or token


# An in-process handler call: (element_id, work type, headers, input variables) -> result variables. A result of None
# means that no handler has this type, so the work becomes a job. May raise engine.ports.BpmnError.
CallHandler = Callable[[str, str, Mapping[str, str], Variables], Variables | None]
HasHandler = Callable[[str], bool]


@dataclass(slots=True)
class DecisionCall:
    """A business rule task's request to evaluate a version of a decision with these variables."""

    element_id: str
    decision_id: str
    binding: str  # latest | deployment | versionTag
    version_tag: str | None
    variables: Variables
    checked: Evaluation  # the same variables, with a fault for each failed value
    result_as: str = ""  # the shape of the result, such as `singleEntry`; empty leaves it unchanged


# Evaluates a decision and returns its result, the errors in it and the details for history.
# Raises StepFailed on failure.
CallDecision = Callable[[DecisionCall], tuple[object, list[FailedValue], Mapping[str, object]]]


@dataclass(slots=True)
class StepContext:
    """The current time, limits and callbacks that the engine provides for one step."""

    now: dt.datetime
    has_handler: HasHandler
    call_handler: CallHandler
    zone: dt.tzinfo = dt.UTC  # zone of local dates and times without an offset
    max_items: int = 10_000  # per multi-instance activity
    repeated_sends: int = 1_000  # the messages that repetitions of send tasks may publish in one step
    call_decision: CallDecision | None = None
    functions: Mapping[str, Callable[..., Any]] | None = None  # the host application's FEEL functions
    called: bool = False  # whether a call activity waits for the instance, and may catch its errors


@dataclass(slots=True)
class ProcessState:
    """The stored state, as named parts.

    Part `""` is the head. Each running body of a parallel multi-instance activity has its own part.

    A part is bytes in the codec's own versioned format. A step reads the head and the parts on the path of its token;
    others come through `load_part` only when an interruption or a completion condition needs them.
    """

    parts: dict[str, bytes]
    load_part: Callable[[str], bytes] | None = None
    load_parts: Callable[[Sequence[str]], Mapping[str, bytes]] | None = None  # bulk loading, if supported


@dataclass(slots=True)
class StateChange:
    """The state parts to write and to delete after a step."""

    written: Mapping[str, bytes]
    removed: tuple[str, ...]
