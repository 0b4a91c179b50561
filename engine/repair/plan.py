"""A running instance is put right by hand: what is to be done with it, and what comes of that."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final

from engine import codec
from engine.errors import EngineError
from engine.migration.plan import Obstacle, TimeChoice, TimeMove
from engine.states import InstanceState
from engine.views import Task


class RepairAct(StrEnum):
    """What one step of a repair does."""

    MOVE = "move"  # tokens end where they stand, and one begins elsewhere
    REPEAT = "repeat"  # the same, at an element to which the run has come before
    SKIP = "skip"  # what a token waits for counts as done
    LEAVE_OUT = "leave_out"  # somebody decides there, and does not: that is kept, and the run goes on without them
    DROP = "drop"  # a token ends, and nothing follows it
    SET = "set"  # variables get values, and whatever is stuck tries again
    RETRY = "retry"  # the failed work of an incident is tried again
    END = "end"  # the whole run is cancelled; this is a repair by itself

    @property
    def asked_as(self) -> str:
        """What the policy is asked about it: some are verbs of their own, the others are `repair`."""
        return _ASKED_AS.get(self, "repair")


_ASKED_AS: Final = {
    RepairAct.LEAVE_OUT: "leave_out",
    RepairAct.SET: "set_variables",
    RepairAct.RETRY: "retry_incident",
    RepairAct.END: "cancel",
}


@dataclass(frozen=True, slots=True)
class RepairStep:
    """One step of a repair; which fields count depends on its act."""

    act: RepairAct
    tokens: tuple[str, ...] = ()  # by id, as `ProcessEngine.tokens` tells them
    to: str = ""  # the element at which one begins
    variables: Mapping[str, object] = field(default_factory=dict)  # that are set, or that a skipped step hands on
    scope: str = ""  # of the variables: a token with variables of its own; empty for the process
    incident: int = 0
    basis: str = ""  # the law or rule by which a decision is left out

    def __post_init__(self) -> None:
        object.__setattr__(self, "act", RepairAct(self.act))


@dataclass(frozen=True, slots=True)
class RepairPlan:
    """What is to be done with one run, in order, and what becomes of the times that begin again by it."""

    instance_id: str
    steps: tuple[RepairStep, ...]
    times: Mapping[str, TimeChoice] = field(default_factory=dict)  # by timer event or user task
    revision: int | None = None  # of the run as it was seen, refused when it has moved on; None takes it as it is

    def __post_init__(self) -> None:
        object.__setattr__(self, "times", {name: TimeChoice(choice) for name, choice in self.times.items()})

    def written(self) -> str:
        """Return the plan as a text, from which `read` makes it again: it can wait for somebody."""
        steps = [codec.fields_of(step) for step in self.steps]
        return codec.dumps({**codec.fields_of(self), "steps": steps}).decode()

    @classmethod
    def read(cls, text: str) -> RepairPlan:
        """Return a plan that was written."""
        found = codec.loads(text)
        steps = tuple(RepairStep(**{**step, "tokens": tuple(step["tokens"])}) for step in found["steps"])
        return cls(**{**found, "steps": steps})


@dataclass(frozen=True, slots=True)
class Waiting:
    """Something that a run waits for."""

    kind: str  # as that of a token
    element_id: str
    due_at: dt.datetime | None = None
    task: Task | None = None
    items: tuple[str, ...] = ()  # as those of a token


@dataclass(frozen=True, slots=True)
class RepairVerdict:
    """What a repair does to a run, or why it cannot be done; a preview and the act itself agree."""

    instance_id: str
    revision: int  # of the run as it was seen
    obstacles: tuple[Obstacle, ...] = ()
    ended: tuple[Waiting, ...] = ()
    opened: tuple[Waiting, ...] = ()
    times: tuple[TimeMove, ...] = ()
    path: tuple[str, ...] = ()  # elements that the run enters by it, up to where it waits again
    state: InstanceState = InstanceState.ACTIVE  # afterwards

    @property
    def possible(self) -> bool:
        """Whether it can be done, or has been."""
        return not self.obstacles


class RepairRefused(EngineError):
    """Expected a repair after which the run is sound, but something is in the way; nothing was changed."""

    code = "repair_refused"

    def __init__(self, verdict: RepairVerdict) -> None:
        self.verdict = verdict
        found = "; ".join(f"{one.code}: {one.message}" for one in verdict.obstacles)
        super().__init__(f"Expected a repair after which the run is sound, but found: {found}")
