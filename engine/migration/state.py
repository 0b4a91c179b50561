"""The door for migrations: a run in memory goes over to another version of its process, or the reasons why it cannot.

Nothing is written, so that a dry run and the migration itself are the same up to here.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from engine.bpmn.model import Expression
from engine.interpreter.contract import Effect, ProcessState, StateChange, StepContext, StepFailed, Wait
from engine.interpreter.expressions import condition
from engine.interpreter.process import LoadedProcess
from engine.interpreter.scheduler import RunningInstance
from engine.interpreter.state_codec import load_head, write_parts
from engine.interpreter.state_parts import Parts
from engine.migration.plan import Obstacle, TimeChoice
from engine.migration.positions import Position, positions_of
from engine.migration.route import Route
from engine.migration.settled_conditions import Evaluate
from engine.migration.tokens import TokenPlacement
from engine.migration.waits import Kept, WaitUpdate

__all__ = ["Kept", "Migrated", "Route", "migrate"]


@dataclass(frozen=True, slots=True)
class Migrated:
    """What a migration comes to; where there are obstacles, nothing else counts."""

    obstacles: Sequence[Obstacle]
    steps: tuple[tuple[str, str], ...] = ()  # where the run stands, and where it will
    passed_over: tuple[str, ...] = ()
    process: LoadedProcess | None = None  # in its new version
    effects: Sequence[Effect] = ()  # waits that end and begin, variables that get a first value
    change: StateChange | None = None
    kept: Sequence[Kept] = ()
    begun: Mapping[str, tuple[TimeChoice, dt.datetime]] = field(default_factory=dict)  # new timers by wait
    counted: Mapping[str, Wait] = field(default_factory=dict)  # tasks as the old version counts them, by wait
    has_to_look: bool = False  # a condition may hold already: the run has to be taken up
    before: frozenset[Position] = frozenset()  # the tokens in the old version
    after: frozenset[Position] = frozenset()
    entered: Collection[str] = ()  # the elements of the old version that the run has visited
    places: Mapping[str, str] = field(default_factory=dict)  # the mapping without the redirected steps
    evaluate: Evaluate | None = None
    stuck: Mapping[str, str] = field(default_factory=dict)  # by token: the element at which it can try again


def migrate(state: ProcessState, route: Route, context: StepContext) -> Migrated:
    """Take a run from its stored state to another version; the parts of all its tokens are read for it."""
    parts = Parts(state)
    old = RunningInstance(route.source, context, parts)
    load_head(old)
    seats = TokenPlacement(old, route)
    if not seats.look():
        return Migrated(seats.obstacles, tuple(seats.steps))
    before = positions_of(old)
    seats.move()
    write_parts(old)
    new = RunningInstance(route.target, context, parts)
    load_head(new)
    settled = WaitUpdate(new, route, seats.before)
    is_settled = settled.settle()
    after = positions_of(new)  # the task that replaces a removed step still counts as ahead
    if not (is_settled and settled.open_tasks(seats.starting)):
        return Migrated(settled.obstacles, tuple(seats.steps))
    process = LoadedProcess(new)
    effects = [*old.effects, *process.drain()]
    return Migrated(
        (),
        tuple(seats.steps),
        tuple(seats.passed_over),
        process,
        effects,
        process.change(),
        settled.kept,
        settled.begun,
        seats.counted,
        new.to_look or bool(new.moving) or (bool(seats.stuck) and not new.parked),
        before=before,
        after=after,
        places=route.places,
        entered=route.entered,
        evaluate=partial(_holds, new),
        stuck=seats.stuck,
    )


def _holds(instance: RunningInstance, expression: Expression) -> bool | None:
    try:
        return condition(expression, instance.scope, instance.context, "")
    except StepFailed:
        return None
