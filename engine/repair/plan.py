"""The data types for manually repairing a running instance: plans, steps and verdicts."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from http import HTTPStatus
from typing import Final

from saanphaen.engine import codec
from saanphaen.engine.errors import EngineError
from saanphaen.engine.migration.plan import Obstacle, TimeChoice, TimeMove
from saanphaen.engine.states import InstanceState
from saanphaen.engine.views import Task


class RepairAct(StrEnum):
    """The action that a `RepairStep` performs."""

    MOVE = "move"  #: Cancel `tokens` and start one new token at the element `to`.
    REPEAT = "repeat"  #: Like `MOVE`, but to an element that the instance has reached before.
    SKIP = "skip"  #: Treat the step at which a token waits as completed.
    LEAVE_OUT = "leave_out"  #: Skip a protected decision step and record the legal `basis` for doing so.
    DROP = "drop"  #: Remove a token without continuing its path.
    SET = "set"  #: Set `variables` and retry failed steps.
    RETRY = "retry"  #: Retry the failed job of `incident`.
    END = "end"  #: Cancel the instance. This must be the only step of the repair.

    @property
    def asked_as(self) -> str:
        """The operation name that `AuthorityPolicy.check` receives for this action; for most it is `repair`."""
        return _OPERATION_NAMES.get(self, "repair")


_OPERATION_NAMES: Final = {
    RepairAct.LEAVE_OUT: "leave_out",
    RepairAct.SET: "set_variables",
    RepairAct.RETRY: "retry_incident",
    RepairAct.END: "cancel",
}


@dataclass(frozen=True, slots=True)
class RepairStep:
    """One step of a repair plan. Its `act` determines which of the other fields apply."""

    act: RepairAct
    tokens: tuple[str, ...] = ()  #: Token IDs, as returned by `ProcessEngine.tokens`.
    to: str = ""  #: The ID of the element at which the new token starts.
    variables: Mapping[str, object] = field(default_factory=dict)
    """The variables to set, or the result of a skipped step."""
    scope: str = ""  #: The ID of the token whose local variables are set. Empty means the process level.
    incident: int = 0
    basis: str = ""  #: The law or rule that allows a decision step to be skipped.

    def __post_init__(self) -> None:
        object.__setattr__(self, "act", RepairAct(self.act))


@dataclass(frozen=True, slots=True)
class RepairPlan:
    """An ordered list of manual changes to one process instance, with choices for affected timers and due dates."""

    instance_id: str
    steps: tuple[RepairStep, ...]
    times: Mapping[str, TimeChoice] = field(default_factory=dict)  #: The choice by timer event or user task ID.
    revision: int | None = None
    """The revision from a preview. If given, the repair is refused once the instance has changed."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "times", {name: TimeChoice(choice) for name, choice in self.times.items()})

    def written(self) -> str:
        """Serialise the plan to text, for example to store it until it is approved."""
        steps = [codec.fields_of(step) for step in self.steps]
        return codec.dumps({**codec.fields_of(self), "steps": steps}).decode()

    @classmethod
    def read(cls, text: str) -> RepairPlan:
        """Deserialise a plan produced by `written`."""
        fields = codec.loads(text)
        steps = tuple(RepairStep(**{**step, "tokens": tuple(step["tokens"])}) for step in fields["steps"])
        return cls(**{**fields, "steps": steps})


@dataclass(frozen=True, slots=True)
class Waiting:
    """A wait, such as a user task or timer, that a repair ends or starts."""

    kind: str  #: The kind of wait, as in `Token.kind`.
    element_id: str
    due_at: dt.datetime | None = None
    task: Task | None = None
    items: tuple[str, ...] = ()  #: The multi-instance items, as in `Token.items`.


@dataclass(frozen=True, slots=True)
class RepairVerdict:
    """The effect of a repair on an instance, or the obstacles that block it. A preview gives the same result."""

    instance_id: str
    revision: int  #: The instance's revision before the repair, for use as `RepairPlan.revision`.
    obstacles: tuple[Obstacle, ...] = ()
    ended: tuple[Waiting, ...] = ()
    opened: tuple[Waiting, ...] = ()
    times: tuple[TimeMove, ...] = ()
    path: tuple[str, ...] = ()  #: The elements that the instance enters before it waits again.
    state: InstanceState = InstanceState.ACTIVE  #: The state of the instance after the repair.

    @property
    def possible(self) -> bool:
        """Whether the repair is free of obstacles."""
        return not self.obstacles


class RepairRefused(EngineError):
    """Expected a repair that leaves the instance valid, but a problem prevents it; nothing was changed.

    The repair cannot be applied. `verdict.obstacles` lists the reasons.
    """

    code = "repair_refused"
    status = HTTPStatus.CONFLICT

    def __init__(self, verdict: RepairVerdict) -> None:
        self.verdict = verdict
        reasons = "; ".join(f"{obstacle.code}: {obstacle.message}" for obstacle in verdict.obstacles)
        super().__init__(f"Expected a repair that leaves the instance valid, but found: {reasons}")
